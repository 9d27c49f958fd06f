//! A replicated log, and the key-value store that executes it: what Raft, Multi-Paxos, PBFT and others agree on.

mod config;
mod entry;
mod log;
mod machine;
mod record;

pub use config::{Change, Changes, Config, Refused};
pub use entry::{
    Command, Entry, Index, LastMembers, Members, Request, Sent, Serial, Snapshot, Term, command_text,
    command_words,
};
pub use log::Log;
pub use machine::{ApplyResult, Machine, NIL, Op, Ret, store};
pub use record::Record;
