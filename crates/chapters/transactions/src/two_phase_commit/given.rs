//! Starts two-phase commit from given log records.
//!
//! The processes have not crashed, so they do not recover: they go on from where their logs end. While the coordinator
//! is undecided, the logged votes and the unanswered vote requests are on their way.

use lightcone_building_blocks::commit::{Decision, Vote};
use lightcone_sim::protocol::given::{Flaw, Given};
use lightcone_sim::{Ctx, NodeId};

use super::coordinator::{Coordinator, TxnPhase};
use super::facts::{CoordinatorFact, ParticipantFact};
use super::messages::{Msg, Record, Timer, Txn};
use super::notation::read_log;
use super::participant::{Participant, Uncertain};
use super::{COORDINATOR, Stable, TwoPhaseCommit};

/// Reads each server's log, such as `yes t1, commit t1, yes t2`.
pub(super) fn read(given: &Given, servers: u16) -> Result<Vec<Vec<Record>>, String> {
    given.check_fields(&["log"])?;
    let log =
        |server| given.read(server, "log", |text| read_log(server, text)).map(Option::unwrap_or_default);
    (0..servers).map(NodeId::server).map(log).collect()
}

fn last_record(log: &[Record], txn: Txn) -> Option<Record> {
    log.iter().rev().copied().find(|record| record.txn() == txn)
}

impl TwoPhaseCommit {
    pub(super) fn given_log(&self, node: NodeId) -> &[Record] {
        self.given.get(usize::from(node.number())).filter(|_| !node.is_client()).map_or(&[], Vec::as_slice)
    }

    pub(super) fn given_disk(&self, node: NodeId) -> Stable {
        let mut disk = Stable::default();
        for &record in self.given_log(node) {
            disk.dt_log.push_back(record);
        }
        if node == COORDINATOR {
            disk.last_txn = self.given.iter().flatten().map(|record| record.txn()).max().unwrap_or_default();
        }
        disk
    }

    pub(super) fn resume_coordinator(&self, coordinator: &Coordinator, ctx: &mut Ctx<'_, TwoPhaseCommit>) {
        for (&txn, phase) in coordinator.open.iter() {
            if let TxnPhase::Telling { decision, .. } = phase {
                ctx.report(CoordinatorFact::StartsAsGiven { txn, decision: Some(*decision) });
                ctx.set_timer_after(Timer::Acks(txn), self.params.ack_timeout);
                continue;
            }
            ctx.report(CoordinatorFact::StartsAsGiven { txn, decision: None });
            for node in ctx.peers().filter(|&node| last_record(self.given_log(node), txn).is_none()) {
                ctx.send(node, Msg::VoteRequest { txn });
            }
            ctx.set_timer_after(Timer::Votes(txn), self.params.vote_timeout);
        }
    }

    pub(super) fn resume_participant(
        &self,
        participant: &mut Participant,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        let me = ctx.me();
        for &txn in participant.uncertain.clone().keys() {
            ctx.report(ParticipantFact::StartsUncertain { txn });
            participant.uncertain.insert(txn, Uncertain { since: ctx.now(), asked: 0 });
            ctx.set_timer_after(Timer::Decision(txn), self.params.decision_timeout);
        }
        for txn in
            self.given_log(COORDINATOR).iter().map(|record| record.txn()).filter(|&txn| self.is_voting(txn))
        {
            if let Some(record) = last_record(self.given_log(me), txn) {
                let has_aborted = record == Record::Decided { txn, decision: Decision::Abort };
                ctx.send(
                    COORDINATOR,
                    Msg::Vote { txn, vote: if has_aborted { Vote::No } else { Vote::Yes } },
                );
            } else {
                participant.working.insert(txn, false);
                ctx.set_timer_after(Timer::VoteRequest(txn), self.params.vote_request_timeout);
            }
        }
    }

    fn is_voting(&self, txn: Txn) -> bool {
        matches!(last_record(self.given_log(COORDINATOR), txn), Some(Record::Start { .. }))
    }

    /// Finds a record that lacks its cause in another log. Each process logs before it sends, so no run has one.
    pub(super) fn flaw(&self) -> Option<Flaw> {
        (0..self.servers).map(NodeId::server).find_map(|node| {
            self.given_log(node).iter().find_map(|&record| {
                let text = format!("{node} has logged {record}, but {}.", self.missing_cause(node, record)?);
                Some(Flaw::new("log before sending", node, text))
            })
        })
    }

    fn missing_cause(&self, node: NodeId, record: Record) -> Option<String> {
        let txn = record.txn();
        let has = |node: NodeId, record: Record| self.given_log(node).contains(&record);
        let mut servers = (0..self.servers).map(NodeId::server);
        match record {
            // A vote needs no start record: a coordinator that finds no record presumes abort.
            Record::Start { .. } | Record::Yes { .. } => None,
            Record::Decided { decision: Decision::Commit, .. } => {
                (!has(COORDINATOR, record)).then(|| format!("{COORDINATOR} has not logged {record}"))
            }
            Record::Decided { decision: Decision::Abort, .. } => {
                let has_source = servers.any(|other| has(other, record) && !has(other, Record::Yes { txn }));
                let is_presumed = last_record(self.given_log(COORDINATOR), txn).is_none();
                (!has_source && !is_presumed)
                    .then(|| format!("{node} voted yes, and no process that may abort alone has done so"))
            }
            Record::End { .. } => servers
                .find(|&other| {
                    matches!(last_record(self.given_log(other), txn), None | Some(Record::Yes { .. }))
                })
                .map(|other| format!("{other} has logged no decision to acknowledge")),
        }
    }
}
