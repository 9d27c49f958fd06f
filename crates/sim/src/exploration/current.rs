//! The state of the whole system at the moment that a run has reached. The explorer can start from there.

use std::any::Any;

use crate::engine::Engine;
use crate::exploration::single_step::Local;
use crate::ids::MsgId;
use crate::order::Key;
use crate::protocol::any::{cast, cast_some};
use crate::session::PendingItem;
use crate::{NodeId, Protocol, Run, Session};

/// The global state at the moment that a run has reached.
pub struct GlobalState<P: Protocol> {
    /// Every node, servers first. Clocks are reset to 0, because schedules have no time.
    pub nodes: Vec<Local<P>>,
    /// Messages that may still arrive, as (sender, receiver, payload), in send order.
    pub under_way: Vec<(NodeId, NodeId, P::Msg)>,
    /// The servers that are cut off from the others, one bit each.
    pub cut_off: u32,
    /// For each client, whether it is waiting for an answer.
    pub asking: Vec<bool>,
}

struct AnyNodeState<'a> {
    state: Option<&'a dyn Any>,
    stable: &'a dyn Any,
    timers: Vec<&'a dyn Any>,
}

/// The part of a [`GlobalState`] that does not depend on the protocol's types.
#[derive(Clone, Debug)]
pub struct Traffic {
    /// Messages that may yet arrive and their receivers, in the order in which they were sent.
    pub under_way: Vec<(MsgId, NodeId)>,
    /// The servers that are cut off from the others, one bit each.
    pub cut_off: u32,
    /// For each client, whether it is waiting for an answer.
    pub asking: Vec<bool>,
}

impl<P: Protocol> Run<P> {
    /// A node as it is at the moment that the run has reached.
    pub fn local(&self, node: NodeId) -> Option<Local<P>> {
        let held = self.engine.held_by(node)?;
        let mut local = Local::observed(cast_some(held.state), cast(held.stable));
        for &timer in &held.timers {
            local.timers.push(cast::<P::Timer>(timer).clone());
        }
        Some(local)
    }

    /// Returns the current global state, or the reason why the explorer cannot start from it.
    pub fn here(&self) -> Result<GlobalState<P>, String> {
        let Traffic { under_way, cut_off, asking } = self.traffic()?;
        let mut here = GlobalState { nodes: Vec::new(), under_way: Vec::new(), cut_off, asking };
        for node in self.trace().nodes().iter() {
            if let Some(local) = self.local(node) {
                here.nodes.push(local);
            }
        }
        for (id, to) in under_way {
            if let Some(msg) = self.payload(id) {
                here.under_way.push((id.node, to, msg.clone()));
            }
        }
        Ok(here)
    }

    /// Like `here`, but without node states and message payloads.
    pub fn traffic(&self) -> Result<Traffic, String> {
        self.engine.traffic()
    }
}

impl Engine {
    fn traffic(&self) -> Result<Traffic, String> {
        self.check_idle()?;
        Ok(Traffic {
            under_way: self.deliverable(),
            cut_off: self.cut_off()?,
            asking: self.waiting_clients(),
        })
    }

    fn held_by(&self, node: NodeId) -> Option<AnyNodeState<'_>> {
        let index = self.trace.nodes.index(node)?;
        let (memory, line) = (self.machine.memory(index), &self.machine.lines[index]);
        let timers = self.nodes[index].timers.iter().filter_map(|&seq| line.timer(seq)).collect();
        Some(AnyNodeState { state: memory.state(), stable: memory.stable(), timers })
    }

    /// Fails if a node is paused or has a backlog. The explorer does not model time, so it cannot start from such a
    /// state.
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

    fn deliverable(&self) -> Vec<(MsgId, NodeId)> {
        let pending = self.pending(Key::end_of(self.trace.reached())).into_iter();
        let mut messages: Vec<_> = pending
            .filter_map(|pending| match pending.what {
                PendingItem::Message { id, to } if !pending.doomed => Some((id, to)),
                _ => None,
            })
            .collect();
        messages.sort_by_key(|&(id, _)| (self.trace.message(id).map(|record| record.sent), id));
        messages
    }

    fn waiting_clients(&self) -> Vec<bool> {
        let clients = self.trace.lanes.iter().skip(usize::from(self.trace.nodes().servers));
        clients.map(|lane| lane.ops.last().is_some_and(|op| op.returned.is_none())).collect()
    }

    /// A bit mask of the servers that are partitioned from the last node (a client, if there are any). Fails unless the
    /// cut links form a clean two-way partition.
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
        if let Some(node) = nodes.iter().find(|&node| away(node) && u32::from(node.number()) >= u32::BITS) {
            return Err(format!("{node} is cut off at this moment, and only the first 32 servers may be"));
        }
        Ok(nodes.iter().filter(|&node| away(node)).fold(0, |side, node| side | 1 << node.number()))
    }
}
