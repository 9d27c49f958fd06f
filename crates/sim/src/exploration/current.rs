//! The state of the whole system at the moment that a run has reached. The explorer can start from there.

use crate::engine::Engine;
use crate::ids::{MsgId, NodeId, TimerId};
use crate::order::Key;
use crate::protocol::Protocol;
use crate::protocol::any::cast;
use crate::run::Run;
use crate::session::{PendingWhat, Session};
use crate::single_step::Local;

/// The state of the whole, where a run has come to.
pub struct Here<P: Protocol> {
    /// Every node, servers first. Clocks stand at 0: where there is no time, they show none.
    pub nodes: Vec<Local<P>>,
    /// Messages that may yet arrive, in the order in which they were sent: from whom, to whom, what they say.
    pub under_way: Vec<(NodeId, NodeId, P::Msg)>,
    /// The servers that are cut off from the others, one bit each.
    pub cut_off: u32,
    /// Of each client, whether it waits for an answer.
    pub asking: Vec<bool>,
}

impl<P: Protocol> Run<P> {
    /// A node as it is at the moment that the run has reached.
    pub fn local(&self, node: NodeId) -> Option<Local<P>> {
        let index = self.trace().nodes().index(node)?;
        let memory = self.engine.machine.memory(index);
        let state = memory.state().map(cast::<P::State>).cloned();
        let mut local = Local::observed(state, cast::<P::Stable>(memory.stable()).clone());
        for &seq in &self.engine.nodes[index].timers {
            local.timers.push(self.timer_for(TimerId { node, seq })?.clone());
        }
        Some(local)
    }

    /// The state of the whole at the moment that the run has reached, or why the explorer cannot start from it.
    pub fn here(&self) -> Result<Here<P>, String> {
        self.engine.check_idle()?;
        let (cut_off, asking) = (self.engine.cut_off()?, self.engine.waiting_clients());
        let mut here = Here { nodes: Vec::new(), under_way: Vec::new(), cut_off, asking };
        for node in self.trace().nodes().iter() {
            if let Some(local) = self.local(node) {
                here.nodes.push(local);
            }
        }
        for (id, to) in self.engine.deliverable() {
            if let Some(msg) = self.payload(id) {
                here.under_way.push((id.node, to, msg.clone()));
            }
        }
        Ok(here)
    }
}

impl Engine {
    /// Schedules have no time, so no node may be paused or busy.
    fn check_idle(&self) -> Result<(), String> {
        for (live, node) in self.nodes.iter().zip(self.trace.nodes().iter()) {
            if live.is_paused {
                return Err(format!("{node} is paused at this moment"));
            }
            if !live.backlog.is_empty() {
                return Err(format!("{node} is busy at this moment, and messages wait for it"));
            }
        }
        Ok(())
    }

    /// The messages that may yet arrive and their receivers, in the order of sending.
    fn deliverable(&self) -> Vec<(MsgId, NodeId)> {
        let pending = self.pending(Key::end_of(self.trace.reached())).into_iter();
        let mut messages: Vec<_> = pending
            .filter_map(|pending| match pending.what {
                PendingWhat::Message { id, to } if !pending.doomed => Some((id, to)),
                _ => None,
            })
            .collect();
        messages.sort_by_key(|&(id, _)| (self.trace.message(id).map(|record| record.sent), id));
        messages
    }

    /// Of each client, whether it waits for an answer.
    fn waiting_clients(&self) -> Vec<bool> {
        let clients = self.trace.lanes.iter().skip(usize::from(self.trace.nodes().servers));
        clients.map(|lane| lane.ops.last().is_some_and(|op| op.returned.is_none())).collect()
    }

    /// The servers on one side of the cut, if there is one; the other side is that of the clients, or of the last server.
    fn cut_off(&self) -> Result<u32, String> {
        let (trace, nodes) = (self.trace(), self.trace().nodes());
        let now = Key::end_of(trace.reached()).instant();
        let is_cut = |from: NodeId, to: NodeId| {
            trace
                .cuts()
                .iter()
                .any(|cut| (cut.sender, cut.receiver) == (from, to) && cut.from <= now && now < cut.to)
        };
        let Some(last) = nodes.iter().last() else { return Ok(0) };
        let away = |node: NodeId| !node.is_client() && node != last && is_cut(node, last);
        for from in nodes.iter() {
            for to in nodes.iter().filter(|&to| to != from) {
                if is_cut(from, to) != (away(from) != away(to)) {
                    return Err(format!(
                        "the links that are cut at this moment do not split the servers in two: {from} → {to} is {}",
                        if is_cut(from, to) { "cut" } else { "whole" }
                    ));
                }
            }
        }
        Ok(nodes.iter().filter(|&node| away(node)).fold(0, |side, node| side | 1 << node.number()))
    }
}
