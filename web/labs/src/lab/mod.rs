//! One lab: its text beside the sandbox.

pub mod acts;
mod build_up;
pub mod charts;
pub mod controls;
pub mod fetched;
pub(crate) mod focus;
mod judging;
pub mod keys;
mod lead;
mod mine;
mod open_answer;
pub mod page;
pub(crate) mod phrases;
pub(crate) mod prediction;
mod presenting;
pub mod prose;
pub mod sandbox;
pub(crate) mod share;
pub mod staging;
mod steps;
pub mod table;
mod task;
mod tools;
mod unread;
pub mod verdict;
