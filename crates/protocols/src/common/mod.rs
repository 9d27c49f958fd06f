//! What several protocols share, and how protocols are loaded.

pub mod chunk;
pub mod client;
pub mod connection;
pub(crate) mod digest;
pub mod fifo;
pub(crate) mod hunted;
pub mod hybrid;
pub mod list;
pub(crate) mod readings;
pub(crate) mod recorded;
pub mod register;
pub(crate) mod stack;
pub mod switch;
pub mod tree;
pub(crate) mod waits;
pub(crate) mod words;
