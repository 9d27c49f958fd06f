//! Looks up explorable systems by name, and builds searches of them for the command line and the web page.
//!
//! A [`Model`] describes how to explore one protocol, and is defined next to that protocol in its chapter's crate. A
//! [`Question`] holds the command-line settings: the model's own (`rms=3`) and the fault budgets (`crashes=1`). Read
//! `written.rs` first, which turns such settings into a search; `from_run.rs` builds a search from a scenario.

mod election;
mod from_run;
mod prepared;
mod written;

use std::sync::LazyLock;

pub use lightcone_building_blocks::model::{Exploring, FAULTS, Model, Query, Question, Setting, Settings};

pub use self::election::{ask_election, election_question, refusers};
pub use self::from_run::{
    Capabilities, RunQuestion, ask, ask_program, ask_synchronous, askable, askable_in, assumes_synchrony, few,
};
pub use self::prepared::{PREPARED_STATES, PreparedState};
pub use self::written::ask_written;

/// Returns all models, in display order.
pub fn all() -> &'static [Model] {
    static ALL: LazyLock<Vec<Model>> = LazyLock::new(crate::models);
    &ALL
}

/// The model of the protocol with this name, in any of its spellings.
pub fn find(name: &str) -> Option<&'static Model> {
    let name = crate::one_name(name);
    all().iter().find(|model| model.name == name)
}
