//! Labs: data files that tell a story over a run, ask for predictions, and judge what the reader does.
//!
//! A lab is Markdown with a TOML head and fenced blocks of TOML. `docs/labs.md` describes the whole format, and [`TEMPLATE`] is a
//! commented lab.
//!
//! - [`read`] turns a file into a [`Lab`]. It trusts nothing: HTML is plain text, and a [`BadLab`] names the line.
//! - [`check`](fn@check) runs a lab's scenarios and verifies every claim.
//! - [`Scenes`] gives a step's picture at each beat: its run, its moment and its focus.
//! - [`Judge`] evaluates a [`Predicate`] on a run.
//! - [`Beat`] is what one press of a clicker shows in a lecture.
//! - [`lessons`](fn@lessons) are runs for a lecturer in a hurry, with notes.
//! - [`glossary`](fn@glossary) has the field's terms. [`explained`] tells which of them a step is the first to use.

mod beats;
mod blocks;
mod catalog;
mod causal;
mod changes;
mod chart;
mod check;
mod compat;
mod control;
mod error;
mod evidence;
mod feedback;
mod glossary;
mod head;
mod history;
mod judge;
mod lab;
mod lessons;
mod measure;
mod missing;
mod panels;
mod place;
mod practice;
pub mod predicate;
mod prose;
mod quantity;
mod read;
mod runs;
mod scenario;
mod scene;
mod search;
mod shuffle;
mod strict;
mod summary;
mod table;
mod world;

pub use beats::Beat;
pub use catalog::{CHAPTERS, course};
#[cfg(feature = "texts")]
pub use catalog::{catalog, find};
pub use chart::StepChart;
pub use check::{CheckReport, Claim, check, check_strictly, right};
pub use control::{Control, Report, Setting};
pub use error::BadLab;
pub use glossary::{NewTerms, Term, explained, glossary};
pub use judge::{Judge, end};
pub use lab::{AnswerView, Choice, Lab, Look, Miss, Prediction, Selection, Step, Task, TaskKind};
pub use lessons::{Lesson, OFFERED, Stop, lessons};
pub use measure::{Calls, Measure};
pub use place::Place;
pub use practice::{ExerciseKind, Practice};
pub use predicate::{Bound, Predicate};
pub use prose::{Block, Inline, Target, linked, paragraphs, summed_up};
pub use quantity::Quantity;
pub use read::read;
pub use scene::{Room, Scene, Scenes};
pub use search::{find_labs, find_lessons, find_protocols};
pub use summary::{Outline, Summary};
pub use table::{Case, Cell, CellQuery, Row, Table};
pub use world::moment_of;

#[doc(hidden)]
pub use self::compat::{Asks, Checked, Explained, Outcome};

/// The version of the lab format that this release reads.
pub const FORMAT: u32 = 1;

/// A lab to begin with, commented.
pub const TEMPLATE: &str = include_str!("template.md");
