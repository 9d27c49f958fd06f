//! State invariants and a small model for the explorer.

use itertools::Itertools;
use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_building_blocks::declare::numbered;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, Milestone, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;

use super::{Commit, Params, Variant};

/// All managers reach the same outcome for a transaction (*consistency*, §2).
const ATOMICITY: &str = "atomicity";
/// A transaction commits only if all managers were prepared (*stability* and the rules of §2).
const UNANIMITY: &str = "unanimity";

const COMMITTED: &str = "a transaction commits";
/// Some schedule aborts, although no manager voted no.
const ABORTED: &str = "a transaction aborts";

/// Packs a transaction and a manager into the `Milestone::about` key of that manager's vote.
fn vote_subject(txn: u64, manager: NodeId) -> u64 {
    txn << 16 | u64::from(manager.number())
}

impl Explored for Commit {
    const PROPERTIES: &'static [&'static str] = &[ATOMICITY, UNANIMITY];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[COMMITTED, ABORTED];

    fn milestones(&self, me: NodeId, local: &Local<Commit>) -> Vec<Milestone> {
        let decided = local.stable.decisions.iter().map(|(txn, decision)| Milestone {
            property: ATOMICITY,
            about: txn.as_number(),
            is: u64::from(*decision == Decision::Commit),
            text: format!("{me} decided to {decision} {txn}"),
        });
        let voted = local.stable.votes.iter().map(|(txn, vote)| Milestone {
            property: UNANIMITY,
            about: vote_subject(txn.as_number(), me),
            is: u64::from(*vote == Vote::Yes),
            text: format!("{me} said {vote} to {txn}"),
        });
        decided.chain(voted).collect_vec()
    }

    fn always(&self, world: &World<'_, Commit>) -> Result<(), Broken> {
        let of = |property| world.milestones.iter().filter(move |milestone| milestone.property == property);
        for committed in of(ATOMICITY).filter(|decided| decided.is == 1) {
            let is_prepared = |manager: &NodeId| {
                of(UNANIMITY)
                    .any(|vote| vote.is == 1 && vote.about == vote_subject(committed.about, *manager))
            };
            if let Some(missing) = Commit::all(&self.managers).find(|manager| !is_prepared(manager)) {
                let text = format!("{}, though {missing} was not prepared.", committed.text);
                return Err(Broken { property: UNANIMITY, text });
            }
        }
        Ok(())
    }

    // `always` reads only milestones, never local state.
    fn looks_alike(&self, _: &Local<Commit>, _: &Local<Commit>) -> bool {
        true
    }

    fn sometimes(&self, _: NodeId, local: &Local<Commit>) -> Vec<&'static str> {
        let of = |decision: &Decision| if *decision == Decision::Commit { COMMITTED } else { ABORTED };
        local.stable.decisions.values().map(of).collect_vec()
    }
}

impl Modelled for Commit {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "servers", 3),
        ("managers", "resource managers among them", 2),
        ("faults", "acceptors that may fail: F failures need 2F + 1 acceptors", 1),
        (
            "variant",
            "the rule that is left out: 0 none, 1 ignore-accepted, 2 accept-old-ballot, 3 quorum-too-small",
            0,
        ),
        ("timeouts", "timers that may fire, in all; 0: any number", 1),
        ("idle", "whether to deliver messages that change nothing; 0: they stay under way", 0),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 1), ("timeouts", 2)], ATOMICITY), (&[("variant", 3), ("timeouts", 2)], ATOMICITY)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Commit>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let count = |name: &str| u16::try_from(set(name)).map_err(|_| format!("`{name}` is too large"));
        let params =
            Params { variant, managers: count("managers")?, faults: count("faults")?, ..Params::default() };
        Ok(System { params, servers: set("nodes"), calls: vec![vec!["run".to_owned()]] })
    }
}
