//! Prepared states to start from: figures of the Raft paper, and common exam questions.

use lightcone_sim::protocol::given::Given;
use lightcone_sim::scenario::Entry;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

/// An initial state of the servers, with a question for the reader about it.
#[derive(Debug, PartialEq, Eq)]
pub struct PreparedState {
    pub protocol: &'static str,
    pub title: &'static str,
    pub question: &'static str,
    fields: &'static [&'static str],
    /// One row for each server, with a value for each name in `fields`.
    servers: &'static [&'static [&'static str]],
    down: Option<NodeId>,
    /// A call of the first client, and the server that it asks.
    call: Option<(&'static str, NodeId)>,
    switches: &'static [(&'static str, bool)],
}

impl PreparedState {
    pub fn scenario(&self) -> Scenario {
        let mut scenario =
            Scenario { until: Ns::s(3), ..Scenario::new(self.protocol, self.servers.len() as u16) };
        let mut given = Given::default();
        for (number, row) in (0..).zip(self.servers) {
            for (field, text) in self.fields.iter().zip(*row) {
                given.set(NodeId::server(number), field, text);
            }
        }
        given.write_to(&mut scenario);
        for &(name, is_on) in self.switches {
            scenario.params.insert(name.to_owned(), is_on.into());
        }
        if let Some(node) = self.down {
            // Rank 1 makes the crash happen after the node's first boot, which is also at time 0.
            let id = scenario.next_entry();
            scenario.script.push(Entry { id, at: Ns::ZERO, rank: 1, action: Action::Crash { node } });
        }
        if let Some((op, node)) = self.call {
            scenario.push(
                Ns::ms(100),
                Action::Op { client: NodeId::client(0), op: op.to_owned(), node: Some(node) },
            );
        }
        scenario
    }
}

const A: NodeId = NodeId::server(0);
const E: NodeId = NodeId::server(4);

const BLANK: PreparedState = PreparedState {
    protocol: "",
    title: "",
    question: "",
    fields: &[],
    servers: &[],
    down: None,
    call: None,
    switches: &[],
};
/// The defaults for Raft's prepared states. `noop` is off, because the leaders in the paper's figures append no no-op.
const RAFT_DEFAULTS: PreparedState = PreparedState {
    protocol: "raft",
    fields: &["log", "term", "vote", "role", "commit"],
    switches: &[("noop", false)],
    ..BLANK
};
const PAXOS_DEFAULTS: PreparedState = PreparedState {
    protocol: "paxos",
    fields: &["promised", "accepted"],
    call: Some(("propose milk", E)),
    ..BLANK
};
const TWO_PHASE_COMMIT_DEFAULTS: PreparedState = PreparedState {
    protocol: "2pc",
    fields: &["log"],
    down: Some(A),
    switches: &[("cooperative", true)],
    ..BLANK
};

/// The Raft paper's figures show logs and leaders. The other fields are filled in to fit them.
pub const PREPARED_STATES: &[PreparedState] = &[
    PreparedState {
        title: "Figure 7",
        question: "From the Raft paper: A has just won term 8, and B to G are the followers (a) to (f). Which entries will A overwrite? Who else could be elected?",
        servers: &[
            &["1 1 1 4 4 5 5 6 6 6", "8", "A", "leader"],
            &["1 1 1 4 4 5 5 6 6"],
            &["1 1 1 4"],
            &["1 1 1 4 4 5 5 6 6 6 6", "", "none"],
            &["1 1 1 4 4 5 5 6 6 6 7 7", "", "none"],
            &["1 1 1 4 4 4 4"],
            &["1 1 1 2 2 2 3 3 3 3 3"],
        ],
        call: Some(("put x 1", A)),
        ..RAFT_DEFAULTS
    },
    PreparedState {
        title: "Figure 8 (a)",
        question: "From the Raft paper, with A to E for S1 to S5: A leads term 2, and has copied entry 2 only to B. Who can be elected if A crashes?",
        servers: &[&["1 2", "2", "A", "leader", "1"], &["1 2"], &["1"], &["1"], &["1"]],
        ..RAFT_DEFAULTS
    },
    PreparedState {
        title: "Figure 8 (b)",
        question: "A has crashed. E has won term 3 with the votes of C and D, and has accepted a different entry 2. Can A's entry still win?",
        servers: &[&["1 2", "2"], &["1 2", "2"], &["1"], &["1"], &["1 3", "3", "E", "leader", "1"]],
        down: Some(A),
        ..RAFT_DEFAULTS
    },
    PreparedState {
        title: "Figure 8 (c)",
        question: "E has crashed, A leads term 4, and a majority stores A's entry 2. Is that entry committed? If E can be elected, it overwrites the entry, as in (d).",
        servers: &[&["1 2 4", "4", "A", "leader", "1"], &["1 2"], &["1 2"], &["1"], &["1 3", "3"]],
        down: Some(E),
        ..RAFT_DEFAULTS
    },
    PreparedState {
        title: "Figure 8 (e)",
        question: "A has copied an entry of its own term to a majority, which commits entry 2 as well. Can E still be elected?",
        servers: &[&["1 2 4", "4", "A", "leader", "3"], &["1 2 4"], &["1 2 4"], &["1"], &["1 3", "3"]],
        down: Some(E),
        ..RAFT_DEFAULTS
    },
    PreparedState {
        title: "Three have accepted",
        question: "Three of five acceptors have accepted tea in one ballot, but nobody knows that yet. A client asks E for milk. Which value will E propose?",
        servers: &[&["1.A", "tea 1.A"], &["1.A", "tea 1.A"], &["1.A", "tea 1.A"], &["none"], &["none"]],
        ..PAXOS_DEFAULTS
    },
    PreparedState {
        title: "Two values, no majority",
        question: "A has accepted tea, and B coffee. A client asks E for milk. Which promises must reach E first for each of the three values to win?",
        servers: &[&["1.A", "tea 1.A"], &["2.B", "coffee 2.B"], &["2.B"], &["2.B"], &["2.B"]],
        ..PAXOS_DEFAULTS
    },
    PreparedState {
        title: "All are uncertain",
        question: "Both participants have voted yes, and the coordinator is down. They may ask each other. Can they decide?",
        servers: &[&["start-2pc t1, commit t1"], &["yes t1"], &["yes t1"]],
        ..TWO_PHASE_COMMIT_DEFAULTS
    },
    PreparedState {
        title: "One knows the decision",
        question: "The coordinator is down, and only B has heard its decision. The participants may ask each other. Can C decide?",
        servers: &[&["start-2pc t1, commit t1"], &["yes t1, commit t1"], &["yes t1"]],
        ..TWO_PHASE_COMMIT_DEFAULTS
    },
];
