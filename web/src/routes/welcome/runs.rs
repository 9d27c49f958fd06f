//! The welcome's runs: one write to three Raft servers, and a fault. The first plays by itself.

use lightcone_formats::link::Document;
use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use serde_json::json;

use crate::state::run::fitted;

const A: NodeId = NodeId::server(0);
const B: NodeId = NodeId::server(1);
const C: NodeId = NodeId::server(2);
const CLIENT: NodeId = NodeId::client(0);

#[derive(Debug)]
pub struct Trial {
    pub label: &'static str,
    fault: fn() -> (Ns, Action),
    focus: &'static [&'static str],
    from: Ns,
    pub to: Ns,
    /// The caption while the run plays.
    pub opening: &'static str,
    /// The caption at `to`.
    pub outcome: &'static str,
}

pub static FAULTS: [Trial; 2] = [
    Trial {
        label: "Cut the network",
        fault: || {
            (
                Ns::ms(560),
                Action::Partition { groups: vec![vec![A, C], vec![B, CLIENT]], until: None, one_way: false },
            )
        },
        focus: &["\"write x=2\"", "\"append x=2\"", "timer C", "RequestVote", "\"yes\"", "role C"],
        from: Ns::ms(618),
        to: Ns::ms(840),
        opening: "The leader, B, is cut off from the other two servers, and a client asks it to write x=2.",
        outcome: "Now two servers think that they lead. B cannot commit x=2, so the client gets no answer.",
    },
    Trial {
        label: "Crash the leader",
        fault: || (Ns::ms(820), Action::Crash { node: B }),
        focus: &["\"write x=2\"", "crash B", "timer C", "RequestVote", "\"yes\"", "role C"],
        from: Ns::ms(618),
        to: Ns::ms(1_150),
        opening: "The leader, B, crashes after the write.",
        outcome: "C wins an election, and x=2 stays committed (solid). The crashed B has forgotten what is committed (dashed).",
    },
];

impl PartialEq for Trial {
    fn eq(&self, other: &Trial) -> bool {
        self.label == other.label
    }
}

impl Trial {
    /// The run as a board that plays up to its outcome.
    pub fn document(&self) -> Document {
        let mut scenario = Scenario { seed: 6, until: Ns::s(4), ..Scenario::new("raft", 3) };
        // Make heartbeats rare, so that none crosses the write's messages in the diagram.
        let params = [
            ("noop", json!(false)),
            ("heartbeat_interval", json!(Ns::ms(200).0)),
            ("client_timeout", json!(Ns::s(1).0)),
            ("election_timeout_min", json!(Ns::ms(300).0)),
            ("election_timeout_max", json!(Ns::ms(600).0)),
        ];
        scenario.params.extend(params.map(|(name, value)| (name.to_owned(), value)));

        let write = |op: &str| Action::Op { client: CLIENT, op: op.into(), node: Some(B) };
        for (at, action) in [(Ns::ms(420), write("put x 1")), (Ns::ms(620), write("put x 2")), (self.fault)()]
        {
            scenario.push(at, action);
        }

        let mut document = Document::from(fitted(scenario));
        document.playhead = Some(Key::end_of(self.from));
        let view = [
            ("focus", json!({ "on": self.focus, "from": self.from, "to": self.to })),
            ("board", json!(true)),
            ("state", json!(["log"])),
            ("plays", json!(format!("{}ns", self.to.0))),
        ];
        document.view.extend(view.map(|(name, value)| (name.to_owned(), value)));
        document
    }
}

#[cfg(test)]
mod tests {
    use lightcone_sim::trace::landmarks::Landmark;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;
    use crate::state::doc::OpenDocument;

    #[wasm_bindgen_test(unsupported = test)]
    fn each_run_shows_what_its_caption_says() {
        // For each run, within its displayed time span: the node at the first answer, at the first lost message, and at
        // the first new leader. "" means that there is none.
        let expected = [["", "B", "C"], ["c1", "C", "C"]];
        for (trial, expected) in FAULTS.iter().zip(expected) {
            let scenario = trial.document().scenario;
            let doc = OpenDocument::open(1, scenario, None, false, || 0.0).expect("a run");
            let session = doc.run.session();
            let found = [Landmark::Answer, Landmark::Loss, Landmark::Leader].map(|landmark| {
                let next = session.trace().next_landmark(Key::end_of(trial.from), landmark);
                next.filter(|(_, key)| key.at <= trial.to)
                    .map_or(String::new(), |(id, _)| id.node.to_string())
            });
            assert_eq!(found, expected, "{}", trial.label);
        }
    }
}
