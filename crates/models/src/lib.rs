//! The systems that can be explored by name: which protocol, of what size, on which network, and what may go wrong.
//!
//! A model is a protocol and a [`Question`]: settings as they are written on the command line, of which some are the model's
//! own (`rms=3`) and the others say what may go wrong (`crashes=1`). Each stands beside its protocol, in its chapter's crate.

mod compat;
mod from_run;
mod written;

use std::sync::LazyLock;

pub use lightcone_kit::model::{Exploring, FAULTS, Model, Query, Question, Setting, Settings};

pub use self::compat::*;
pub use self::from_run::{Capabilities, RunQuestion, ask, ask_synchronous, askable, assumes_synchrony, few};
pub use self::written::ask_written;

/// Every model, in the order in which it is offered.
pub fn all() -> &'static [Model] {
    static ALL: LazyLock<Vec<Model>> = LazyLock::new(lightcone_protocols::models);
    &ALL
}

/// The model of the protocol with this name, in any of its spellings.
pub fn find(name: &str) -> Option<&'static Model> {
    let name = lightcone_protocols::one_name(name);
    all().iter().find(|model| model.name == name)
}
