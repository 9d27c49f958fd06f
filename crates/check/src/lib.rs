//! Consistency checkers: find one or more orders that explain a client history, or show why none exists.
//!
//! A [`History`] is what clients asked and were told; [`runs`] takes it from a simulated run, [`read`] from files. A [`Model`]
//! says which histories may be; [`judge`] holds a history to models and answers with a [`Verdict`] each: it holds, perhaps with
//! an order that shows it; it is violated, with the operations that show that; or nobody knows within the [`Budget`].
//!
//! | module | what it judges |
//! |---|---|
//! | [`linear`] | one object, one order: linearizable and sequential, for any sequential type |
//! | [`memory`] | registers, an order for each process: causal models, PRAM, session guarantees |
//! | [`transactions`] | list-append and read-write registers: isolation levels, by Adya's phenomena |
//! | [`workloads`] | a few histories that are valid or not by a rule of their own |

pub mod availability;
pub mod history;
pub mod linear;
pub mod map;
pub mod memory;
pub mod model;
pub mod read;
pub mod runs;
pub mod staleness;
pub mod transactions;
pub mod verdict;
pub mod workloads;
pub mod write;

mod compat;
mod judge;
mod objects;
mod value;

pub use history::{History, OpStatus, Operation};
pub use judge::{BadHistory, Budget, Question, Report, judge};
pub use model::{Data, Model};
pub use verdict::{Edge, Evidence, Point, Relation, Verdict};

#[doc(hidden)]
pub use self::compat::Outcome;
