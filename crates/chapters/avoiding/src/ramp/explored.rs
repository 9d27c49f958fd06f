//! Atomic reads, and a small system in which all schedules are searched.

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_building_blocks::digest::digest;
use lightcone_building_blocks::txn::items::Key;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Explored, Milestone, Modelled, Setting, System};
use lightcone_sim::exploration::single_step::Local;

use super::{Algorithm, Params, Ramp, Stamp, State, Variant};

/// Read atomic isolation (§3.1): a reader that sees one write of transaction T sees T's version, or a newer one, of
/// every other key that T wrote.
const ATOMIC_READS: &str = "atomic reads";
const READ: &str = "a client reads two items of one transaction";

/// A claim about whether transaction `stamp` wrote `key`. The writer claims `true`, and a reader that got an older
/// version claims `false`. Conflicting claims mean a fractured read.
fn wrote(stamp: Stamp, key: &Key, is: bool, text: String) -> Milestone {
    Milestone { property: ATOMIC_READS, about: digest((stamp, key)), is: is.into(), text }
}

impl Explored for Ramp {
    const PROPERTIES: &'static [&'static str] = &[ATOMIC_READS];
    const SOMETIMES: &'static [&'static str] = &[READ];

    fn milestones(&self, me: NodeId, local: &Local<Ramp>) -> Vec<Milestone> {
        let Some(State::Client(client)) = &local.state else { return Vec::new() };
        let mut all = Vec::new();
        if let Some((stamp, writes)) = &client.written {
            let items = writes.iter().map(|(key, value)| format!("{key}={value}")).join(" and ");
            for (key, _) in writes {
                all.push(wrote(*stamp, key, true, format!("{me} writes {items} in one transaction")));
            }
        }
        for (one, version) in &client.result {
            let Some(version) = version else { continue };
            for (key, other) in client.result.iter().filter(|(key, _)| *key != one) {
                if other.as_ref().is_none_or(|other| other.stamp < version.stamp) {
                    let text =
                        format!("{me} reads {one}={} but misses the {key} written with it", version.value);
                    all.push(wrote(version.stamp, key, false, text));
                }
            }
        }
        all
    }

    fn sometimes(&self, _: NodeId, local: &Local<Ramp>) -> Vec<&'static str> {
        let Some(State::Client(client)) = &local.state else { return Vec::new() };
        let found = client.result.values().flatten().count();
        if found > 1 { vec![READ] } else { Vec::new() }
    }

    // The invariant depends only on milestones.
    fn looks_alike(&self, _: &Local<Ramp>, _: &Local<Ramp>) -> bool {
        true
    }
}

impl Modelled for Ramp {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "servers", 2),
        ("algorithm", "0 fast, 1 small", 0),
        (
            "variant",
            "the rule that is left out: 0 none, 1 one-round, 2 commit-at-once, 3 late-answer-counts",
            0,
        ),
        ("reads", "how often the reader reads both items", 1),
        ("timeouts", "timers that may fire, in all; 0: any number", 1),
        ("idle", "whether to deliver messages that change nothing; 0: they stay under way", 0),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] = &[
        (&[("variant", 1)], ATOMIC_READS),
        (&[("variant", 2)], ATOMIC_READS),
        (&[("variant", 2), ("algorithm", 1)], ATOMIC_READS),
        (&[("variant", 3), ("reads", 2)], ATOMIC_READS),
    ];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Ramp>, String> {
        let algorithm = numbered("algorithms", set("algorithm"), &[Algorithm::Fast, Algorithm::Small])?;
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let reads = match set("reads") {
            reads @ 1..=9 => vec!["txn r x, r y".to_owned(); reads as usize],
            _ => return Err("`reads` must be from 1 to 9".to_owned()),
        };
        let params = Params { algorithm, variant, ..Params::default() };
        let calls = vec![vec!["txn w x 1, w y 1".to_owned()], vec!["txn w x 2, w y 2".to_owned()], reads];
        Ok(System { params, servers: set("nodes"), calls })
    }
}
