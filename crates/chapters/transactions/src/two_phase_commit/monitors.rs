//! Invariant monitors: AC1 to AC3 of §7.3.

use itertools::Itertools;
use lightcone_building_blocks::commit::Decision;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::{Map, Set};

use super::messages::{Record, Txn};
use super::participant::Uncertain;
use super::{State, TwoPhaseCommit, Variant};

/// A monitor's read position in each process's log.
#[derive(Clone, Debug, Default)]
struct Reading {
    read: Map<NodeId, usize>,
}

impl Reading {
    /// Returns the records that a process has logged since the last call. The position resets if the log is lost.
    fn new_records(&mut self, seen: &Seen<'_, TwoPhaseCommit>) -> Vec<Record> {
        let log = &seen.stable.dt_log;
        let read = self.read.insert(seen.event.node, log.len()).unwrap_or(0);
        (read..log.len()).filter_map(|index| log.get(index).copied()).collect_vec()
    }
}

/// AC1 and AC2: *all processes that reach a decision reach the same one*, and none reverses its own.
///
/// A decision counts from the moment it is logged, even if the disk is later lost. An unlogged decision of the
/// coordinator counts as soon as it contradicts a logged one.
#[derive(Clone, Debug, Default)]
pub struct Atomicity {
    reading: Reading,
    first: Map<Txn, (Decision, EventId)>,
    broken: bool,
}

impl Monitor<TwoPhaseCommit> for Atomicity {
    fn name(&self) -> &'static str {
        "atomicity"
    }

    fn observe(&mut self, seen: Seen<'_, TwoPhaseCommit>, report: &mut Report<'_>) {
        let mut records = self.reading.new_records(&seen);
        if let Some(State::Coordinator(coordinator)) =
            seen.state.filter(|_| seen.protocol.params.variant == Variant::DecisionNotForced)
        {
            let logged = coordinator.open.keys().filter(|txn| self.first.contains_key(txn));
            records.extend(
                logged.filter_map(|&txn| {
                    Some(Record::Decided { txn, decision: *coordinator.decided.get(&txn)? })
                }),
            );
        }

        for record in records {
            let Record::Decided { txn, decision } = record else { continue };
            let &mut (first, event) = self.first.get_or_insert(txn, (decision, seen.event));
            if first == decision || self.broken {
                continue;
            }
            self.broken = true;
            let (one, other) = (event.node, seen.event.node);
            let text = if one == other {
                format!("{one} decided to {first} {txn}, and later to {decision} it.")
            } else {
                format!("{one} decided to {first} {txn}, but {other} decided to {decision} it.")
            };
            report.violated(text, [event]);
        }
    }
}

/// AC3: *the commit decision can only be reached if all processes voted yes*.
///
/// A vote counts even if it was not logged.
#[derive(Clone, Debug, Default)]
pub struct Unanimity {
    reading: Reading,
    uncertain: Map<NodeId, Map<Txn, Uncertain>>,
    /// The transactions on which each participant has not voted yet. Kept only if votes are not logged.
    working: Map<NodeId, Vec<Txn>>,
    yes: Map<Txn, Set<NodeId>>,
    broken: bool,
}

impl Unanimity {
    fn note_votes(&mut self, node: NodeId, uncertain: &Map<Txn, Uncertain>) {
        let last = self.uncertain.or_default(node);
        if last == uncertain {
            return;
        }
        for &txn in uncertain.keys().filter(|txn| !last.contains_key(txn)) {
            self.yes.or_default(txn).insert(node);
        }
        *last = uncertain.clone();
    }
}

impl Monitor<TwoPhaseCommit> for Unanimity {
    fn name(&self) -> &'static str {
        "unanimity"
    }

    fn observe(&mut self, seen: Seen<'_, TwoPhaseCommit>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if let Some(State::Participant(participant)) = seen.state {
            self.note_votes(node, &participant.uncertain);
            if seen.protocol.params.variant == Variant::VoteNotPersisted {
                self.working.insert(node, participant.working.keys().copied().collect());
            }
        } else {
            // The participant may have sent an unlogged yes in the step in which it crashed.
            for txn in self.working.remove(&node).unwrap_or_default() {
                self.yes.or_default(txn).insert(node);
            }
        }

        for record in self.reading.new_records(&seen) {
            // If a participant crashes during the step in which it votes, only its log shows the vote.
            if let Record::Yes { txn } = record {
                self.yes.or_default(txn).insert(node);
            }
            let Record::Decided { txn, decision: Decision::Commit } = record else { continue };
            let yes = self.yes.or_default(txn);
            // A given vote counts before its participant has started.
            let is_given = |node| seen.protocol.given_log(node).contains(&Record::Yes { txn });
            let missing =
                seen.protocol.participants().into_iter().find(|node| !yes.contains(node) && !is_given(*node));
            if let Some(missing) = missing.filter(|_| !self.broken) {
                self.broken = true;
                report.violated(
                    format!("{node} decided to commit {txn}, though {missing} never voted yes."),
                    [],
                );
            }
        }
    }
}
