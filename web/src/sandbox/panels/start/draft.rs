//! The state that is being edited, and its run at time 0.

use lightcone_formats::link::quiet;
use lightcone_protocols::exploration::PREPARED_STATES;
use lightcone_sim::protocol::given::Given;
use lightcone_sim::scenario::Entry;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use crate::state::run::{Run, is_same_run};

#[derive(Clone, PartialEq)]
pub struct Draft {
    /// The rest of the scenario. Any initial state in it is overridden by `given`.
    pub base: Scenario,
    pub given: Given,
}

impl Draft {
    pub fn of(mut base: Scenario) -> Draft {
        let mut given = Given::of(&base).unwrap_or_default();
        // Raft's parameter `logs` gives a part of the same state, and cannot be combined with it.
        let logs = base.params.remove("logs").unwrap_or_default();
        for (number, log) in (0..).zip(logs.as_array().into_iter().flatten()) {
            given.set(NodeId::server(number), "log", log.to_string().replace(['[', ',', ']'], " ").trim());
        }
        Draft { base, given }
    }

    /// Builds a draft with the scenario's state at time 0, but without its calls and later faults. A scenario from
    /// `PREPARED_STATES` is kept whole, with its one call.
    pub fn quiet(scenario: &Scenario) -> Draft {
        let whole = Draft::of(scenario.clone());
        if PREPARED_STATES.iter().any(|state| is_same_run(&state.scenario(), scenario)) {
            return whole;
        }

        let mut draft = Draft::of(quiet(scenario.clone()));
        whole.servers().for_each(|node| draft.set_down(node, whole.is_down(node)));
        draft
    }

    pub fn scenario(&self) -> Scenario {
        let mut scenario = self.base.clone();
        self.given.write_to(&mut scenario);
        scenario
    }

    /// Starts all servers, without faults and without letting time pass.
    pub fn preview(&self) -> Result<Run, String> {
        Run::whole(&Scenario { until: Ns::ZERO, script: Vec::new(), faults: Vec::new(), ..self.scenario() })
    }

    pub fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.base.nodes).map(NodeId::server)
    }

    pub fn is_down(&self, node: NodeId) -> bool {
        self.base.script.iter().any(|entry| is_first_crash(entry, node))
    }

    pub(crate) fn set_down(&mut self, node: NodeId, is_down: bool) {
        self.base.script.retain(|entry| !is_first_crash(entry, node));
        if is_down {
            // Rank 1 orders the crash after the node's boot, which is also at time 0.
            let id = self.base.next_entry();
            self.base.script.push(Entry { id, at: Ns::ZERO, rank: 1, action: Action::Crash { node } });
        }
    }

    pub fn clear(&mut self) {
        self.given = Given::default();
        self.servers().for_each(|node| self.set_down(node, false));
    }

    pub(crate) fn remove_server(&mut self) {
        self.base.nodes -= 1;
        let removed = NodeId::server(self.base.nodes);
        self.base.script.retain(|entry| !entry.action.target().concerns(removed));
    }
}

fn is_first_crash(entry: &Entry, node: NodeId) -> bool {
    entry.at == Ns::ZERO && entry.rank > 0 && entry.action == Action::Crash { node }
}
