//! A failure and its evidence, as the view option `failure` of a link or a file.
//!
//! The failure is stored because it cannot always be derived from the run: only the exercise knows which answers a
//! named scenario expects.

use std::hash::Hasher;

use lightcone_diagram::View;
use lightcone_sim::ask::{Question, Subject};
use lightcone_sim::hash::PortableHasher;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::program;
use lightcone_sim::sorted::Set;
use lightcone_sim::{NodeId, Ns, Scenario};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::link::Document;

const FAILURE_OPTION_KEY: &str = "failure";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    pub sentence: String,
    /// The moment at which the failure shows.
    pub symptom: Key,
    /// The first moment known to have gone wrong, which may be `symptom` itself. The run opens with its playhead here.
    pub first_sign: Key,
    /// A story keeps these events, and the messages between them.
    pub events: Set<EventId>,
    /// The beginning of a call that lacks its answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unanswered: Option<EventId>,
    /// The last step that a server took for that call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_handler: Option<EventId>,
    /// The clients whose lanes the story leaves out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bystanders: Vec<NodeId>,
    fingerprint: u32,
}

impl Evidence {
    /// A failure of this run, without any events.
    pub fn new(scenario: &Scenario, sentence: String, symptom: Key) -> Evidence {
        Evidence {
            sentence,
            symptom,
            first_sign: symptom,
            events: Set::new(),
            unanswered: None,
            last_handler: None,
            bystanders: Vec::new(),
            fingerprint: fingerprint(scenario),
        }
    }

    pub fn read(options: &Map<String, Value>) -> Option<Evidence> {
        serde_json::from_value(options.get(FAILURE_OPTION_KEY)?.clone()).ok()
    }

    pub fn write(&self, options: &mut Map<String, Value>) {
        options.insert(FAILURE_OPTION_KEY.to_owned(), json!(self));
    }

    /// Makes the failing run's document open at the first sign, with this evidence.
    pub fn attach_to(&self, document: &mut Document) {
        self.write(&mut document.view);
        document.playhead = Some(self.first_sign);
        if let Some(question) = self.question().filter(|_| self.first_sign == self.symptom) {
            document.view.insert("ask".to_owned(), question.to_string().into());
        }
    }

    /// Whether this evidence was collected for `scenario`. False after an edit of the program or the scenario, which
    /// may have fixed the failure.
    pub fn is_of(&self, scenario: &Scenario) -> bool {
        self.fingerprint == fingerprint(scenario)
    }

    /// The question “Why not?” about the call that got no answer, if there is such a call.
    pub fn question(&self) -> Option<Question> {
        self.unanswered.map(|call| Question::Why(Subject::Event(call)))
    }

    pub fn keep_in(&self, view: &mut View) {
        view.unfolded.extend(self.events.iter().copied());
        view.hidden_nodes.extend(self.bystanders.iter().copied());
    }
}

/// A hash of the scenario. Unlike a run's hash, it covers the program's text, and is known before the run is computed.
fn fingerprint(scenario: &Scenario) -> u32 {
    let program = [program::SOURCE, program::VALUES].map(|name| scenario.params.get(name));
    let world = Scenario { until: Ns::ZERO, params: Map::new(), ..scenario.clone() };

    let mut hasher = PortableHasher::default();
    hasher.write(json!([program, world]).to_string().as_bytes());
    hasher.finish() as u32
}
