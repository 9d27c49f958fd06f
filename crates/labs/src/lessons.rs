//! Classic lessons for a lecturer in a hurry: each a run, paused at its turning point, with notes for the presenter. They
//! stand in `lessons.toml`.

use std::sync::OnceLock;

use lightcone_diagram::Focus;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::time::Ns;
use serde::Deserialize;

use crate::blocks::written;
use crate::predicate::Predicate;
use crate::scenario;

/// The name and the title of every lesson, in order: what a page offers before it has read them.
pub const OFFERED: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/offered.rs"));

/// A lesson.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    /// Its name in links.
    pub name: String,
    /// What its button says.
    pub title: String,
    /// Other words that a search finds it by.
    pub keywords: Vec<String>,
    /// What the presenter can point at.
    pub point: String,
    /// What to ask the class.
    pub ask: String,
    /// The answer to that.
    pub answer: String,
    /// Never set: each stop is framed by its focus.
    #[doc(hidden)]
    pub zoom: Option<f64>,
    /// The moments of its story, in order. It opens at the first one.
    #[serde(rename = "stop")]
    pub stops: Vec<Stop>,
    scenario: toml::Table,
}

/// A moment of a lesson's story.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stop {
    /// When it is.
    #[serde(deserialize_with = "written")]
    pub at: Ns,
    /// What the class reads there.
    pub says: String,
    /// Where its scene begins.
    #[serde(deserialize_with = "written")]
    pub from: Ns,
    /// The subjects of its sentence.
    #[serde(rename = "focus")]
    pub subjects: Vec<String>,
    /// The pictures of state that it speaks of.
    pub state: Option<Vec<String>>,
    /// What must hold there, for that to be true.
    pub that: Predicate,
    /// Whether the run has answered the lesson's question by then.
    #[serde(default)]
    pub answers: bool,
}

impl Stop {
    /// What its picture is about.
    pub fn focus(&self) -> Focus {
        Focus { on: self.subjects.clone(), from: Some(self.from), to: Some(self.at) }
    }
}

#[derive(Deserialize)]
struct Lessons {
    lesson: Vec<Lesson>,
}

impl Lesson {
    /// Where its run is paused when it opens.
    pub fn at(&self) -> Ns {
        self.stops.first().map_or(Ns::ZERO, |stop| stop.at)
    }

    /// The protocol that it runs.
    pub fn protocol(&self) -> &str {
        self.scenario.get("protocol").and_then(toml::Value::as_str).unwrap_or_default()
    }

    /// What it runs, with the code of its protocol, or what is wrong with it.
    pub fn scenario(&self, registry: &[ProtocolEntry]) -> Result<Scenario, String> {
        scenario::of_protocol(&self.scenario, registry)
            .map(|(scenario, _)| scenario)
            .map_err(|error| error.text)
    }
}

/// Every lesson, in the order in which they are offered.
pub fn lessons() -> &'static [Lesson] {
    static LESSONS: OnceLock<Vec<Lesson>> = OnceLock::new();
    LESSONS.get_or_init(|| {
        // A test reads the file, so that it is never without lessons.
        toml::from_str(include_str!("lessons.toml")).map(|read: Lessons| read.lesson).unwrap_or_default()
    })
}
