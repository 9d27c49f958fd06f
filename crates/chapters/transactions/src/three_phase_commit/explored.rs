//! State invariants, and a small system in which all schedules are searched. By default its network is synchronous, as
//! the protocol assumes.

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Explored, Milestone, Modelled, Setting, System};
use lightcone_sim::exploration::single_step::Local;

use super::{Params, Phase, ThreePhaseCommit, Variant};

/// No two servers decide differently, and no server changes its decision (AC1 and AC2, §7.3).
const ATOMICITY: &str = "atomicity";
const COMMITTED: &str = "a transaction is committed";
const ABORTED: &str = "a transaction is aborted";

impl Explored for ThreePhaseCommit {
    const PROPERTIES: &'static [&'static str] = &[ATOMICITY];
    const SOMETIMES: &'static [&'static str] = &[COMMITTED, ABORTED];

    fn milestones(&self, me: NodeId, local: &Local<ThreePhaseCommit>) -> Vec<Milestone> {
        let decided = local.stable.phases.iter().filter(|(_, phase)| phase.is_final());
        let milestone = |(txn, phase): (&super::Txn, &Phase)| {
            let is_committed = *phase == Phase::Committed;
            let text =
                format!("{me} has {} transaction {txn}", if is_committed { "committed" } else { "aborted" });
            let about = u64::from(txn.by.number()) << 32 | u64::from(txn.number);
            Milestone { property: ATOMICITY, about, is: u64::from(is_committed), text }
        };
        decided.map(milestone).collect_vec()
    }

    fn sometimes(&self, _: NodeId, local: &Local<ThreePhaseCommit>) -> Vec<&'static str> {
        let phases = local.stable.phases.values();
        phases
            .filter_map(|phase| match phase {
                Phase::Committed => Some(COMMITTED),
                Phase::Aborted => Some(ABORTED),
                _ => None,
            })
            .collect_vec()
    }
}

impl Modelled for ThreePhaseCommit {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "servers", 3),
        ("variant", "the rule that is left out: 0 none, 1 decide-alone, 2 no-pre-commit", 0),
        ("synchronous", "0: messages may also arrive too late, which the protocol does not allow for", 1),
        ("crashes", "crashes that keep the disk", 1),
        ("inside", "crashes between two effects of one step", 1),
        ("timeouts", "timers that may fire, in all", 4),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] = &[
        (&[("variant", 1)], ATOMICITY),
        (&[("variant", 2)], ATOMICITY),
        (&[("synchronous", 0), ("crashes", 0), ("inside", 0)], ATOMICITY),
    ];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<ThreePhaseCommit>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let params = Params { variant, ..Params::default() };
        Ok(System { params, servers: set("nodes"), calls: vec![vec!["run".to_owned()]] })
    }
}
