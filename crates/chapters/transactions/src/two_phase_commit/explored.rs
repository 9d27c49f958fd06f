//! State invariants for the explorer: AC1 to AC3 of §7.3.

use itertools::Itertools;
use lightcone_building_blocks::commit::Decision;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, Milestone, World};
use lightcone_sim::exploration::single_step::Local;

use super::messages::Record;
use super::{State, TwoPhaseCommit};

/// AC1 and AC2: all processes that reach a decision reach the same one, and none reverses its own.
const ATOMICITY: &str = "atomicity";
/// AC3: the commit decision can only be reached if all processes voted yes.
const UNANIMITY: &str = "unanimity";

/// Packs a transaction and a voter into a key for [`Milestone::about`].
fn vote(txn: u64, node: NodeId) -> u64 {
    txn << 16 | u64::from(node.number())
}

const COMMITTED: &str = "a transaction commits";
const ABORTED: &str = "a transaction aborts";

impl Explored for TwoPhaseCommit {
    const PROPERTIES: &'static [&'static str] = &[ATOMICITY, UNANIMITY];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[COMMITTED, ABORTED];

    fn milestones(&self, me: NodeId, local: &Local<TwoPhaseCommit>) -> Vec<Milestone> {
        let yes = |txn: u64| Milestone {
            property: UNANIMITY,
            about: vote(txn, me),
            is: 1,
            text: format!("{me} voted yes on t{txn}"),
        };
        let of = |record: &Record| match *record {
            Record::Decided { txn, decision } => Some(Milestone {
                property: ATOMICITY,
                about: txn.0,
                is: u64::from(decision == Decision::Commit),
                text: format!("{me} decided to {decision} {txn}"),
            }),
            Record::Yes { txn } => Some(yes(txn.0)),
            Record::Start { .. } | Record::End { .. } => None,
        };
        // A vote counts even if it was not logged.
        let uncertain = match &local.state {
            Some(State::Participant(participant)) => Some(participant.uncertain.keys()),
            _ => None,
        };
        let uncertain = uncertain.into_iter().flatten().map(|txn| yes(txn.0));
        local.stable.dt_log.iter().filter_map(of).chain(uncertain).collect_vec()
    }

    fn sometimes(&self, _: NodeId, local: &Local<TwoPhaseCommit>) -> Vec<&'static str> {
        let of = |record: &Record| match record {
            Record::Decided { decision: Decision::Commit, .. } => Some(COMMITTED),
            Record::Decided { .. } => Some(ABORTED),
            _ => None,
        };
        local.stable.dt_log.iter().filter_map(of).collect_vec()
    }

    // `always` reads only milestones, never local states.
    fn looks_alike(&self, _: &Local<TwoPhaseCommit>, _: &Local<TwoPhaseCommit>) -> bool {
        true
    }

    fn always(&self, world: &World<'_, TwoPhaseCommit>) -> Result<(), Broken> {
        let of = |property| world.milestones.iter().filter(move |milestone| milestone.property == property);
        for decided in of(ATOMICITY).filter(|decided| decided.is == 1) {
            let voted = |node: &NodeId| of(UNANIMITY).any(|yes| yes.about == vote(decided.about, *node));
            if let Some(missing) = self.participants().iter().find(|node| !voted(node)) {
                let text = format!("{}, though {missing} never voted yes.", decided.text);
                return Err(Broken { property: UNANIMITY, text });
            }
        }
        Ok(())
    }
}
