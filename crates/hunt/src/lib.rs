//! Tries to break a protocol: runs many hostile variations of a scenario, judges each on what the protocol promises, and
//! shrinks the first failure to a short story.
//!
//! | step | where |
//! |---|---|
//! | what to hunt | [`Hunt`] |
//! | draw a system, then add faults at moments of its run | `draw` |
//! | go on from runs that reached something new | [`Block`], `coverage` |
//! | judge invariants, clients' history, convergence, and service during and after faults | [`judge`] |
//! | remove all that the failure does not need | [`Shrinker`] |
//! | tell it | [`story`] |
//!
//! [`Block`] and [`Shrinker`] work one run at a time, so that a page stays responsive. [`Hunt::search`] spreads blocks over
//! threads. The hunter knows no protocol and no variant: it reads roles, epochs and kinds of messages from the run.
//!
//! Each run has its own mix of faults (Groce et al., *Swarm Testing*, ISSTA 2012).

mod block;
mod compat;
mod convergence;
mod coverage;
mod dice;
mod draw;
mod history;
mod hunt;
mod quorum;
mod script;
mod search;
mod service;
mod shrink;
mod story;
mod trial;

pub use block::{BLOCK, Block, Tally};
pub use draw::setting_value;
pub use hunt::{FixedParts, Hunt};
pub use script::count_faults;
pub use search::HuntResult;
pub use shrink::Shrinker;
pub use story::{Line, story, system};
pub use trial::{Failure, Finding, Judgement, judge};

#[doc(hidden)]
pub use self::compat::{Fixed, Outcome};
