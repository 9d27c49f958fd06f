//! The systems that can be explored by name: which protocol, of what size, on which network, and what may go wrong.
//!
//! A model is a protocol and a [`Question`]: settings as they are written on the command line, of which some are the model's
//! own (`rms=3`) and the others say what may go wrong (`crashes=1`). A new one is a line in `own.rs`, where the protocol brings a
//! small system of its own, or else an entry of the list in `catalogue.rs`.

mod catalogue;
mod from_run;
mod model;
mod narrowed;
mod own;
mod query;
mod settings;
mod written;

pub use self::catalogue::{all, find};
pub use self::from_run::{Askable, RunQuestion, ask, ask_synchronous, askable, assumes_synchrony, few};
pub use self::model::Model;
pub use self::query::{Exploring, Query};
pub use self::settings::{FAULTS, Question, Setting, Settings};
pub use self::written::ask_written;
#[doc(hidden)]
pub use self::{Query as Asked, RunQuestion as Asking};
