//! One lab: its text beside the sandbox.

pub(crate) mod acts;
mod build_up;
pub mod fetched;
pub(crate) mod focus;
mod further;
mod judging;
mod lead;
mod mine;
mod open_answer;
pub(crate) mod origin;
mod outcome;
pub mod page;
pub(crate) mod prediction;
mod presenting;
pub(crate) mod share;
pub(crate) mod staging;
mod steps;
mod task;
mod tools;
mod unread;
pub mod verdict;
