//! Names commands and groups of servers in the few words that fit a story's heading.

use itertools::Itertools;
use lightcone_kit::replicated::{Command, command_text};
use lightcone_sim::ids::NodeId;

pub(crate) fn command(command: &Command) -> String {
    match command {
        Command::Client(request) if request.op.is_read() => request.op.to_string(),
        Command::Members(members) => format!("{{{}}}", members.config),
        _ => command_text(command),
    }
}

/// `A, B and D`, or `4 servers`.
pub(crate) fn servers(servers: &[NodeId]) -> String {
    match servers {
        [only] => only.to_string(),
        [others @ .., last] if others.len() < 3 => format!("{} and {last}", others.iter().join(", ")),
        _ => format!("{} servers", servers.len()),
    }
}

/// `A and B promise`, or `A promises`.
pub(crate) fn doing<'a>(group: impl IntoIterator<Item = &'a NodeId>, verb: &str) -> String {
    let group = group.into_iter().copied().collect_vec();
    format!("{} {verb}{}", servers(&group), if group.len() == 1 { "s" } else { "" })
}
