//! A client as an operator: it sends a change to servers, all at once or as a rollout, and waits for their confirmations.

use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{NodeId, Ns};

use super::Step;
use super::message::{Msg, Timer};
use super::op::{Change, Ret, Word};

/// The timeout for a confirmation, on top of the time that a deploy takes.
const PATIENCE: Ns = Ns::s(2);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Operation {
    sent: Vec<(NodeId, Change)>,
    /// A stack of changes still to be sent.
    planned: Vec<(NodeId, Change)>,
    /// The changes that would undo a rollout so far.
    undo: Vec<(NodeId, Change)>,
    patience: Ns,
    result: Ret,
}

impl Step<'_, '_> {
    pub(super) fn operate(&mut self, call: OpId, name: Word, number: Option<u16>, change: Change) {
        let named = self.system.targets(name, change);
        let deploy_time = named.clone().map(|role| role.tier.drain + role.tier.start + role.tier.bake).max();
        let servers = named.flat_map(|role| role.servers.iter().zip(1..));
        let chosen = servers.filter(|&(_, place)| number.is_none_or(|number| number == place));
        let mut planned: Vec<_> = chosen.map(|(server, _)| (server, change)).collect();
        planned.reverse();
        let at_once = if let Change::Rollout(_) = change { 1 } else { planned.len() };
        let result = if planned.is_empty() { Ret::Unknown } else { Ret::Done };
        let patience = deploy_time.unwrap_or_default() + PATIENCE;
        self.proceed(
            call,
            Operation { sent: Vec::new(), planned, undo: Vec::new(), patience, result },
            at_once,
        );
    }

    fn proceed(&mut self, call: OpId, mut operation: Operation, count: usize) {
        let me = self.ctx.me();
        for (server, change) in std::iter::from_fn(|| operation.planned.pop()).take(count) {
            self.ctx.note(|| format!("{me}, as the operator, sends the change to {server}."));
            self.ctx.send(server, Msg::Change(call, change));
            operation.sent.push((server, change));
        }
        if operation.sent.is_empty() {
            self.ctx.note(|| format!("{me} is done: no further server needs the change."));
            self.ctx.cancel(Timer::Change(call));
            return self.ctx.reply(call, operation.result);
        }
        self.ctx.set_timer_after(Timer::Change(call), operation.patience);
        self.node.operations.insert(call, operation);
    }

    pub(super) fn on_changed(
        &mut self,
        from: NodeId,
        call: OpId,
        change: Change,
        previous: u16,
        is_bad: bool,
    ) {
        let Some(operation) = self.node.operations.get_mut(&call) else { return };
        let Some(index) = operation.sent.iter().position(|&sent| sent == (from, change)) else { return };
        operation.sent.remove(index);
        operation.undo.push((from, Change::Deploy(previous)));
        if is_bad {
            let me = self.ctx.me();
            self.ctx
                .note(|| format!("{me} halts the rollout and rolls back: {from} fails too many requests."));
            self.ctx.headline(Rank::Turn, ("halt", call), || {
                format!("{me} halts the rollout: {from} fails too often")
            });
            (operation.planned, operation.result) = (std::mem::take(&mut operation.undo), Ret::RolledBack);
        }
        if operation.sent.is_empty()
            && let Some(operation) = self.node.operations.remove(&call)
        {
            self.proceed(call, operation, 1);
        }
    }

    pub(super) fn on_change_timeout(&mut self, call: OpId) {
        if self.node.operations.remove(&call).is_some() {
            let me = self.ctx.me();
            self.ctx.note(|| format!("{me} gives up: a server has not confirmed the change in time."));
            self.ctx.reply(call, Ret::Unconfirmed);
        }
    }
}
