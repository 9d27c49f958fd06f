//! The client: runs one transaction at a time, and retries until it learns the outcome.

use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::commit::{Decision, Op};
use lightcone_sim::ids::OpId;
use lightcone_sim::{Ctx, NodeId};

use super::messages::{Msg, Ret, Timer, Txn};
use super::{COORDINATOR, TwoPhaseCommit};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
}

impl Default for Client {
    fn default() -> Client {
        Client { calls: Calls::new(COORDINATOR) }
    }
}

impl Client {
    /// Submits a call to the coordinator, even if `at` names another server.
    pub(super) fn on_op(
        &mut self,
        protocol: &TwoPhaseCommit,
        id: OpId,
        op: Op,
        at: Option<NodeId>,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        if let Some(other) = at.filter(|&node| node != COORDINATOR) {
            let me = ctx.me();
            ctx.note(|| format!("{other} is not the coordinator, so {me} asks {COORDINATOR}."));
        }
        self.submit_call(protocol, Call { id, op, at: None }, ctx);
    }

    pub(super) fn on_outcome(
        &mut self,
        protocol: &TwoPhaseCommit,
        op: OpId,
        txn: Txn,
        decision: Decision,
        ctx: &mut Ctx<'_, TwoPhaseCommit>,
    ) {
        if self.calls.current().is_none_or(|call| call.id != op) {
            return; // A duplicate reply.
        }
        self.answer(protocol, Ret { txn, decision }, ctx);
    }
}

impl Caller<TwoPhaseCommit> for Client {
    type Config = TwoPhaseCommit;

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    fn timeout(protocol: &TwoPhaseCommit, _: &Ctx<'_, TwoPhaseCommit>) -> Timeout<Timer> {
        Timeout::new(Timer::Outcome, protocol.params.client_timeout, Fallback::Same).with_jitter()
    }

    /// The coordinator deduplicates calls by id, so retries are safe.
    fn message(&self) -> Option<Msg> {
        let Call { id, op: Op::Run { no }, .. } = self.calls.current()?;
        Some(Msg::Run { op: *id, no: no.clone() })
    }
}
