//! Names commands in the few words that fit a story's heading.

use lightcone_building_blocks::replicated::{Command, Op, command_text};
use lightcone_sim::protocol::call_words;

use crate::raft::Raft;

/// A whole call: `write x=1`. Raft takes every call that the other logs take, so its words serve all.
pub(crate) fn call(op: &Op) -> String {
    call_words::<Raft>(op)
}

pub(crate) fn command(command: &Command) -> String {
    match command {
        Command::Client(request) if request.op.is_read() => call(&request.op),
        Command::Members(members) => format!("{{{}}}", members.config),
        _ => command_text(command),
    }
}
