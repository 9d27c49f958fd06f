//! Finds a quorum that still works during a permanent fault.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::trace::Trace;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use crate::coverage::servers;

/// The number of servers that may crash for good.
pub(crate) fn most_faulty(promises: &Promises, servers: u16) -> usize {
    promises.faulty.unwrap_or(servers.saturating_sub(1) / 2).into()
}

pub(crate) fn groups(trace: &Trace, promises: &Promises) -> (Vec<Vec<NodeId>>, usize) {
    let count = trace.nodes().servers;
    let (needed, group) = promises.quorum.unwrap_or((count / 2 + 1, count));
    let all: Vec<NodeId> = servers(trace).collect();
    (all.chunks(group.max(1).into()).map(<[NodeId]>::to_vec).collect(), needed.into())
}

/// Finds a quorum of running servers that are fully connected to each other and have no link to any other running
/// server.
///
/// A partly connected server can depose leaders forever, so a partial partition leaves no such quorum.
pub(crate) fn find(trace: &Trace, promises: &Promises, from: Ns) -> Option<Vec<NodeId>> {
    let (groups, needed) = groups(trace, promises);
    let up: Vec<NodeId> =
        servers(trace).filter(|&node| trace.status(node, Key::end_of(from)).is_some()).collect();
    up.iter().find_map(|&first| {
        let side: Vec<NodeId> = up
            .iter()
            .copied()
            .filter(|&other| links_stay_uncut(trace, first, other, from) == [true; 2])
            .collect();
        let has_enough =
            |group: &Vec<NodeId>| group.iter().filter(|node| side.contains(node)).count() >= needed;
        let is_apart = |&member: &NodeId| {
            up.iter().all(|other| links_stay_uncut(trace, member, *other, from) == [side.contains(other); 2])
        };
        (groups.iter().all(has_enough) && side.iter().all(is_apart)).then_some(side)
    })
}

/// Whether, after time `from`, `client` is connected to every member of `quorum` and has no scripted call to a server
/// outside it.
pub(crate) fn is_open_to(
    trace: &Trace,
    scenario: &Scenario,
    quorum: &[NodeId],
    client: NodeId,
    from: Ns,
) -> bool {
    let is_sent_elsewhere = scenario.script.iter().any(|entry| match entry.action {
        Action::Op { client: caller, node: Some(server), .. } => {
            entry.at > from && caller == client && !quorum.contains(&server)
        }
        _ => false,
    });
    !is_sent_elsewhere
        && quorum.iter().all(|&server| links_stay_uncut(trace, client, server, from) == [true; 2])
}

/// Whether the links `one` → `other` and `other` → `one`, in that order, stay uncut from time `from` on.
fn links_stay_uncut(trace: &Trace, one: NodeId, other: NodeId, from: Ns) -> [bool; 2] {
    [(one, other), (other, one)]
        .map(|link| trace.cuts().iter().all(|cut| (cut.sender, cut.receiver) != link || cut.to.0 <= from))
}
