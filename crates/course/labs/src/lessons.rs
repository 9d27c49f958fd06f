//! Ready-made lessons from `lessons.toml`. Each is a run paused at its turning point, with notes for the presenter.

use std::sync::OnceLock;

use lightcone_diagram::{Focus, Ink};
use lightcone_sim::{Ns, ProtocolEntry, Scenario};
use serde::Deserialize;

use crate::blocks::{ink, written};
use crate::predicate::Predicate;
use crate::scenario;

/// Each lesson's `(name, title)`, so the page can list the lessons without parsing them.
pub const OFFERED: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/offered.rs"));

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    /// The identifier used in links.
    pub name: String,
    pub title: String,
    pub keywords: Vec<String>,
    /// A note that tells the presenter what to point out.
    pub point: String,
    pub ask: String,
    pub answer: String,
    /// Whether the beats are drawn on the board, and not on a time axis.
    #[serde(default, rename = "board")]
    pub is_board: bool,
    /// In order. The lesson opens at the first beat.
    #[serde(rename = "stop")]
    pub stops: Vec<Stop>,
    scenario: toml::Table,
}

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stop {
    #[serde(deserialize_with = "written")]
    pub at: Ns,
    /// The caption shown to the class.
    pub says: String,
    /// The start of the time range to show.
    #[serde(deserialize_with = "written")]
    pub from: Ns,
    #[serde(rename = "focus")]
    pub subjects: Vec<String>,
    pub state: Option<Vec<String>>,
    /// The kinds of marks that the caption relies on.
    #[serde(default, deserialize_with = "ink")]
    pub ink: Ink,
    /// The caption's claim, which must hold at this beat.
    pub that: Predicate,
    /// Whether this beat reveals the answer to the lesson's question.
    #[serde(default)]
    pub answers: bool,
}

impl Stop {
    pub fn focus(&self) -> Focus {
        Focus { on: self.subjects.clone(), from: Some(self.from), to: Some(self.at) }
    }
}

#[derive(Deserialize)]
struct Lessons {
    lesson: Vec<Lesson>,
}

impl Lesson {
    pub fn at(&self) -> Ns {
        self.stops.first().map_or(Ns::ZERO, |stop| stop.at)
    }

    pub fn protocol(&self) -> &str {
        self.scenario.get("protocol").and_then(toml::Value::as_str).unwrap_or_default()
    }

    pub fn scenario(&self, registry: &[ProtocolEntry]) -> Result<Scenario, String> {
        scenario::of_protocol(&self.scenario, registry)
            .map(|(scenario, _)| scenario)
            .map_err(|error| error.text)
    }
}

pub fn lessons() -> &'static [Lesson] {
    static LESSONS: OnceLock<Vec<Lesson>> = OnceLock::new();
    LESSONS.get_or_init(|| {
        // A test ensures that the file parses.
        toml::from_str(include_str!("lessons.toml")).map(|read: Lessons| read.lesson).unwrap_or_default()
    })
}
