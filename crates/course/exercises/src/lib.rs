//! Exercises and homework: generates exercises, parses assignments and grades hand-ins. Start with `exercise.rs`.
//! `docs/reference/homework.md` describes the file formats.
//!
//! - An [`Exercise`] is a random sketch with questions. Its run decides the answers. [`sheet`] lays it out for paper.
//! - A [`question::Question`] is an exercise from a table of cases. A run of moves or a sketch gives its answers.
//! - A [`program::Problem`] asks for a protocol in JavaScript, and a [`program::Check`] tests one.
//! - A [`puzzle::Referee`] judges the moves with which a student tries to break a protocol.
//! - An [`Assignment`] names labs, exercises and puzzles, and may carry a lecturer's own.
//! - A student's [`HandIn`] holds answers and edits, and no verdicts.
//! - A [`Grader`] replays hand-ins, and collects their marks in [`Grades`]. An [`Upload`] unpacks a zip archive of
//!   them.
//!
//! This crate is internal to Lightcone: its names can change in any release.

mod any_exercise;
mod assignment;
mod causality;
mod exercise;
mod grade;
mod grades;
mod hand_in;
mod history;
mod marks;
mod points;
pub mod program;
pub mod puzzle;
pub mod question;
pub mod sheet;
mod upload;

pub use any_exercise::AnyExercise;
pub use assignment::{Assignment, BadLine, Linked, Part, exercise_seed};
pub use exercise::{Blank, Exercise, Form};
pub use grade::{Cell, Grader, Item, MAX_EVENTS, Mark, PartScore, Score, Subject};
pub use grades::{Grades, Row};
pub use hand_in::{Edits, HandIn, MAX_BYTES, tidy};
pub use points::Points;
pub use upload::Upload;

/// The version of hand-ins. An assignment has its own: [`Assignment::version`].
pub const VERSION: u32 = 1;

pub const CAVEAT: &str = "A student can look up the answers to a lab's questions and the solutions of its tasks: the lab shows \
    them. Exercises differ by name, but Lightcone can solve them too. The solutions of the programming exercises are \
    public. Use this for practice, not for exams.";
