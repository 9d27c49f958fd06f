//! The client: runs one transaction after another.

use lightcone_building_blocks::client::{Call, Caller, Calls, Fallback, Timeout};
use lightcone_building_blocks::commit::{Decision, Op};
use lightcone_sim::ids::OpId;
use lightcone_sim::{Ctx, NodeId};

use super::Commit;
use super::messages::{Msg, Ret, Timer, Txn};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub calls: Calls<Op>,
    pub txn: Option<Txn>,
}

impl Default for Client {
    fn default() -> Client {
        Client { calls: Calls::new(NodeId::server(0)), txn: None }
    }
}

impl Client {
    pub(super) fn on_op(
        &mut self,
        commit: &Commit,
        id: OpId,
        op: Op,
        at: Option<NodeId>,
        ctx: &mut Ctx<'_, Commit>,
    ) {
        let at = at.filter(|&node| Commit::plays(&commit.managers, node));
        self.submit_call(commit, Call { id, op, at }, ctx);
    }

    pub(super) fn on_outcome(
        &mut self,
        commit: &Commit,
        txn: Txn,
        decision: Decision,
        ctx: &mut Ctx<'_, Commit>,
    ) {
        let me = ctx.me();
        if self.txn != Some(txn) {
            return ctx.note(|| format!("{me} no longer waits for {txn}, and ignores the reply."));
        }

        ctx.note(|| format!("{me} learns the outcome of {txn}: {decision}."));
        self.txn = None;
        self.answer(commit, Ret { txn, decision }, ctx);
    }
}

impl Caller<Commit> for Client {
    type Config = Commit;

    fn calls(&mut self) -> &mut Calls<Op> {
        &mut self.calls
    }

    /// Retries with the next manager. Any manager can report the outcome, and the transaction number prevents a second
    /// run.
    fn timeout(commit: &Commit, _: &Ctx<'_, Commit>) -> Timeout<Timer> {
        Timeout::new(Timer::Retry, commit.params.client_timeout, Fallback::Next(commit.managers.len()))
    }

    fn message(&self) -> Option<Msg> {
        let Op::Run { no } = &self.calls.current()?.op;
        Some(Msg::Run { txn: self.txn?, no: no.clone() })
    }

    /// Persists the transaction number before it is sent, so that it is never reused.
    fn prepare(&mut self, _: &Commit, ctx: &mut Ctx<'_, Commit>) {
        ctx.persist(|disk| disk.last = disk.last.saturating_add(1));
        self.txn = Some(Txn { number: ctx.stable().last, client: ctx.me() });
    }
}
