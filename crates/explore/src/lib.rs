//! A model checker: explores every schedule of a small system, and finds the shortest run that violates a property.
//!
//! The explorer runs the same [`lightcone_sim::Protocol`]s as the simulator, but without time. Any message in
//! flight may arrive next, any pending timer may fire, and any client may make its next call. Within the [`Budgets`],
//! messages are lost or duplicated, nodes crash and links are cut. [`Search`] is breadth first by default, so the first
//! violation that it finds is a shortest one; [`story`] turns that into an ordinary scenario. Read `search.rs` first,
//! then `space/mod.rs`.
//!
//! # States
//!
//! A state holds only the data that affects future behaviour (see [`lightcone_sim::exploration::single_step::Local`]). [`Space`]
//! interns node states, messages and step results. So a system state is a short list of numbers, and each step of a
//! node is computed once and then cached.
//!
//! For an expanded state, the search keeps only a 64-bit fingerprint, its parent, and the choice that led to it. Two
//! states can therefore collide; [`Report::collision_bound`] bounds the probability.
//!
//! The search works only on these numbers, so it is compiled once for all protocols. On a cache miss it calls
//! `typed.rs`, which knows the protocol's types.
//!
//! [`Strategy`] selects depth-first or random search, symmetry reduction and partial-order reduction.

mod assumptions;
mod choice;
mod intern;
pub mod linear;
pub mod minimal;
mod model;
mod network;
mod played;
mod search;
mod space;
mod start;
pub mod story;
mod tables;
mod typed;
pub mod valency;

pub use self::assumptions::{
    ASKED_FOR, AnyAssumptions, Assumptions, Budgets, Narrowed, Network, ROLE, Shown, Ticks, Watched,
};
pub use self::choice::{Choice, Intervention};
pub use self::played::Runs;
pub use self::search::{
    AnySearch, Counterexample, Growth, Limits, Order, Progress, Report, Search, Strategy,
};
pub use self::space::{AnySpace, NEVER_STUCK, Space, TooBig, supports};
pub use self::start::{AnyStart, Start};
pub use self::typed::AnyModel;
