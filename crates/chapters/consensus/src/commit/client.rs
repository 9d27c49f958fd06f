//! The client: runs one transaction after another.

use lightcone_kit::client::{Call, Calls};
use lightcone_kit::commit::{Decision, Op};
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;

use super::Commit;
use super::messages::{Msg, Ret, Timer, Txn};

/// A client's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// The transactions that it was asked to run.
    pub calls: Calls<Op>,
    /// The one under way.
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
        self.calls.submit(Call { id, op, at });
        self.start_next(commit, ctx);
    }

    /// The number is on disk before it is sent, so that no two transactions share one.
    fn start_next(&mut self, commit: &Commit, ctx: &mut Ctx<'_, Commit>) {
        if self.calls.start_next().is_some() {
            ctx.persist(|disk| disk.last = disk.last.saturating_add(1));
            self.txn = Some(Txn { number: ctx.stable().last, client: ctx.me() });
            self.send(commit, ctx);
        }
    }

    fn send(&self, commit: &Commit, ctx: &mut Ctx<'_, Commit>) {
        let (Some(txn), Some(Call { op: Op::Run { no }, .. })) = (self.txn, self.calls.current()) else {
            return;
        };
        ctx.send(self.calls.server(), Msg::Run { txn, no: no.clone() });
        let patience = commit.params.client_timeout;
        ctx.set_timer(Timer::Retry, patience, patience);
    }

    /// Any manager can tell how it ended, and the number keeps it from being run twice.
    pub(super) fn on_timeout(&mut self, commit: &Commit, ctx: &mut Ctx<'_, Commit>) {
        self.calls.try_next_server(commit.managers.len());
        self.send(commit, ctx);
    }

    pub(super) fn on_outcome(
        &mut self,
        commit: &Commit,
        txn: Txn,
        decision: Decision,
        ctx: &mut Ctx<'_, Commit>,
    ) {
        if self.txn != Some(txn) {
            return; // An answer that was given before.
        }
        self.txn = None;
        ctx.cancel(Timer::Retry);
        if let Some(call) = self.calls.finish() {
            ctx.reply(call.id, Ret { txn, decision });
        }
        self.start_next(commit, ctx);
    }
}
