//! Scenarios that a test writes step by step.

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Latency;
use lightcone_sim::session::PendingItem;
use lightcone_sim::{Action, NodeId, Ns, ProtocolEntry, Scenario};
use serde_json::Value;

use crate::{Played, open_with, with};

/// Builds a scenario in chronological order, with times in milliseconds. Timers are looked up by purpose and messages
/// by kind, and a failed lookup panics.
pub struct Script(pub Scenario, ProtocolEntry);

impl Script {
    /// Three idle clients, and messages that take 10 ms.
    pub fn new(protocol: ProtocolEntry, servers: u16) -> Script {
        let mut scenario = Scenario { seed: 1, ..Scenario::new(protocol.name, servers) };
        scenario.network.latency = Latency::Constant(Ns::ms(10));
        scenario.workload.clients = 3;
        Script(scenario, protocol)
    }

    pub fn set(self, name: &str, value: impl Into<Value>) -> Script {
        Script(with(self.0, name, value), self.1)
    }

    pub fn play(&self, until: u64) -> Played {
        open_with(&self.1, Scenario { until: Ns::ms(until), ..self.0.clone() }).unwrap()
    }

    pub fn act(&mut self, at: u64, action: Action) {
        self.0.push(Ns::ms(at), action);
    }

    pub fn op(&mut self, at: u64, client: NodeId, op: &str, node: NodeId) {
        self.act(at, Action::Op { client, op: op.to_owned(), node: Some(node) });
    }

    pub fn cut(&mut self, at: u64, from: NodeId, to: NodeId, until: u64) {
        self.act(at, Action::Cut { from, to, until: Some(Ns::ms(until)) });
    }

    pub fn partition(&mut self, at: u64, one: &[NodeId], other: &[NodeId], until: u64) {
        let groups = vec![one.to_vec(), other.to_vec()];
        self.act(at, Action::Partition { groups, until: Some(Ns::ms(until)), one_way: false });
    }

    pub fn restart(&mut self, at: u64, node: NodeId, back: u64) {
        self.act(at, Action::Crash { node });
        self.act(back, Action::Recover { node });
    }

    pub fn fire(&mut self, at: u64, node: NodeId, purpose: &str) {
        let pending = self.play(at).session().pending(Key::end_of(Ns::ms(at)));
        let timer = pending.into_iter().find_map(|one| match one.what {
            PendingItem::Timer(timer) if timer.node == node && one.label.contains(purpose) => Some(timer),
            _ => None,
        });
        let timer = timer.unwrap_or_else(|| panic!("at {at} ms, {node} has no timer `{purpose}`"));
        self.act(at, Action::Fire { timer });
    }

    /// Finds the first message of `kind` that `from` sends at or after `since`, and returns the next whole millisecond
    /// after it is sent.
    pub fn after_next(&self, since: u64, from: NodeId, kind: &str) -> u64 {
        let story = self.play(since + 5_000);
        let is_of_kind = |id| story.session().message(id).is_some_and(|view| view.kind == kind);
        let sent = story.session().trace().messages().filter(|&(id, _)| id.node == from && is_of_kind(id));
        let next = sent.map(|(_, message)| message.sent.0).filter(|&at| at >= Ns::ms(since)).min();
        next.unwrap_or_else(|| panic!("{from} sends no {kind} after {since} ms")).0 / 1_000_000 + 1
    }

    pub fn hold(&mut self, at: u64, from: NodeId, to: NodeId, kind: &str) -> MsgId {
        let story = self.play(at);
        let is_of_kind = |id| story.session().message(id).is_some_and(|view| view.kind == kind);
        let pending = story.session().pending(Key::end_of(Ns::ms(at)));
        let message = pending.into_iter().find_map(|one| match one.what {
            PendingItem::Message { id, to: receiver }
                if (id.node, receiver) == (from, to) && is_of_kind(id) =>
            {
                Some(id)
            }
            _ => None,
        });
        let message = message.unwrap_or_else(|| panic!("at {at} ms, no {kind} goes from {from} to {to}"));
        self.act(at, Action::Hold { message });
        message
    }

    pub fn release(&mut self, at: u64, message: MsgId) {
        self.act(at, Action::Release { message });
    }
}

pub fn answers(story: &Played) -> Vec<String> {
    story.answers().into_iter().map(|answer| answer.unwrap_or_else(|| "–".to_owned())).collect()
}
