//! Test helpers that run a scenario and query the result.

use lightcone_consensus::raft::{Params, Raft, Server, Stable, State};
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::session::Progress;
use lightcone_sim::trace::EventKind;
use lightcone_sim::{Action, Cursor, NodeId, Ns, Run, Scenario, Session};
use serde_json::Value;

pub const A: NodeId = NodeId::server(0);
pub const B: NodeId = NodeId::server(1);
pub const C: NodeId = NodeId::server(2);
pub const D: NodeId = NodeId::server(3);
pub const E: NodeId = NodeId::server(4);
pub const C1: NodeId = NodeId::client(0);

/// A run, played to its end.
pub struct Stage {
    pub run: Run<Raft>,
}

pub fn play(scenario: Scenario) -> Stage {
    let until = scenario.until;
    let mut run = Run::start(scenario).unwrap_or_else(|bad| panic!("{bad}"));
    assert_eq!(run.run_until(until, 10_000_000), Progress::Done);
    Stage { run }
}

/// The default scenario without a workload. C wins the first election, at 202 ms.
pub fn quiet(nodes: u16) -> Scenario {
    let mut scenario = Raft::scenario(Some(nodes));
    scenario.workload.ops.clear();
    scenario
}

/// The default scenario: C leads from 202 ms on, and a client writes and reads.
pub fn usual(nodes: u16) -> Scenario {
    Raft::scenario(Some(nodes))
}

/// Replaces the scenario's parameters with the defaults, modified by `change`.
pub fn with(mut scenario: Scenario, change: impl FnOnce(&mut Params)) -> Scenario {
    let mut params = Params::default();
    change(&mut params);
    match serde_json::to_value(params) {
        Ok(Value::Object(params)) => scenario.params = params,
        other => panic!("parameters are an object: {other:?}"),
    }
    scenario
}

pub fn op(text: &str, node: NodeId) -> Action {
    Action::Op { client: C1, op: text.to_owned(), node: Some(node) }
}

impl Stage {
    /// Returns a server's volatile state (`None` if it is down) and its disk at time `at`.
    pub fn server(&self, node: NodeId, at: Ns) -> (Option<Server>, Stable) {
        let mut cursor = Cursor::new(&self.run);
        cursor.seek(&self.run, Key::end_of(at));
        match cursor.state(&self.run, node) {
            Some((Some(State::Server(server)), stable)) => (Some(server.clone()), stable.clone()),
            Some((None, stable)) => (None, stable.clone()),
            other => panic!("{node} is no server: {other:?}"),
        }
    }

    pub fn log(&self, node: NodeId, at: Ns) -> Vec<String> {
        let view = self.run.node(node, Key::end_of(at)).and_then(|node| node.view).unwrap_or_default();
        assert_eq!(view.log_before, 0, "the log is shown whole");
        view.log.into_iter().map(|item| item.text).collect()
    }

    pub fn field(&self, node: NodeId, name: &str, at: Ns) -> String {
        let view = self.run.node(node, Key::end_of(at)).and_then(|node| node.view).unwrap_or_default();
        let field = view.fields.into_iter().find(|field| field.name == name);
        field.unwrap_or_else(|| panic!("{node} has no field {name}")).value
    }

    /// Servers that lead at a moment, with their terms.
    pub fn leaders(&self, at: Ns) -> Vec<(NodeId, u64)> {
        let trace = self.run.trace();
        let status = |node| trace.status(node, Key::end_of(at)).filter(|status| status.role == "leader");
        trace.nodes().iter().filter_map(|node| Some((node, status(node)?.epoch?))).collect()
    }

    pub fn leader(&self, at: Ns) -> NodeId {
        match self.leaders(at).as_slice() {
            &[(leader, _)] => leader,
            others => panic!("not one leader at {at}: {others:?}"),
        }
    }

    pub fn answers(&self) -> Vec<(String, Option<String>)> {
        self.run.trace().ops().filter_map(|op| self.run.op(op.id)).collect()
    }

    pub fn answered(&self) -> usize {
        self.run.trace().ops().filter(|op| op.returned.is_some()).count()
    }

    pub fn answered_after(&self, moment: Ns) -> usize {
        let trace = self.run.trace();
        let returned = trace.ops().filter_map(|op| Some(EventId { node: op.id.client, index: op.returned? }));
        returned.filter(|&id| trace.event(id).is_some_and(|event| event.at() > moment)).count()
    }

    /// Returns the messages of this kind whose label matches, ordered by sender.
    pub fn messages(&self, kind: &str, label: impl Fn(&str) -> bool) -> Vec<MsgId> {
        let view = |id| self.run.message(id).filter(|view| view.kind == kind && label(&view.label));
        self.run.trace().messages().map(|(id, _)| id).filter(|&id| view(id).is_some()).collect()
    }

    pub fn next_candidate(&self, after: Ns) -> Option<NodeId> {
        let trace = self.run.trace();
        let calls = |id: &EventId| {
            trace.event(*id).is_some_and(|event| {
                let role = trace.status(id.node, event.key).map(|status| status.role);
                event.at() > after && event.kind == EventKind::Timer && role == Some("candidate")
            })
        };
        trace.order().iter().copied().find(calls).map(|id| id.node)
    }

    pub fn notes(&self) -> String {
        let order = self.run.trace().order().iter();
        let notes = order.filter_map(|&id| Some((id.node, self.run.explain(id)?.notes)));
        notes
            .flat_map(|(node, notes)| notes.into_iter().map(move |note| format!("{node}: {note}\n")))
            .collect()
    }

    pub fn assert_safe(&self) {
        assert_eq!(self.run.trace().violations(), []);
    }
}
