//! Tracks over time which servers are up, connected to each other, and part of a majority.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_sim::trace::{EventKind, Trace};
use lightcone_sim::{NodeId, Ns};

#[derive(Clone, Copy)]
struct Server {
    is_up: bool,
    /// Identifies the server's connected component, by the index of one of its members.
    side: usize,
    in_majority: bool,
}

/// A server's connectivity throughout a period.
pub(super) struct Connectivity {
    /// Whether the server was connected to a majority of the servers, counting itself.
    pub(super) in_majority: bool,
    /// Whether the server was connected to the `other` server passed to `Conditions::of`.
    pub(super) could_talk: bool,
}

pub(super) struct Conditions<'a> {
    trace: &'a Trace,
    servers: Vec<NodeId>,
    /// The sorted times at which a server or a link went down or came up.
    changes: Vec<Ns>,
    /// For each server, the times at which it went down (`false`) or came up (`true`).
    downs: Vec<Vec<(Ns, bool)>>,
    /// Caches the server states for each span between two changes. Span 0 ends at the first change.
    known: BTreeMap<usize, Vec<Server>>,
}

impl<'a> Conditions<'a> {
    pub(super) fn new(trace: &'a Trace) -> Conditions<'a> {
        let servers: Vec<NodeId> = trace.nodes().iter().filter(|node| !node.is_client()).collect();
        let downs: Vec<Vec<(Ns, bool)>> = servers.iter().map(|&server| downs(trace, server)).collect();
        let cuts = trace.cuts().iter().flat_map(|cut| [cut.from.0, cut.to.0]);
        let mut changes: Vec<Ns> = cuts.chain(downs.iter().flatten().map(|&(at, _)| at)).collect();
        changes.sort();
        changes.dedup();
        Conditions { trace, servers, changes, downs, known: BTreeMap::new() }
    }

    /// Returns the connectivity of `server` during `from..=to`, or `None` if it was down at any point.
    pub(super) fn of(&mut self, server: NodeId, other: NodeId, from: Ns, to: Ns) -> Option<Connectivity> {
        let place = |node| self.servers.iter().position(|&server| server == node);
        let (server, other) = (place(server)?, place(other)?);
        let span = |at| self.changes.partition_point(|&change| change <= at);
        let mut stood = Connectivity { in_majority: true, could_talk: true };
        for span in span(from)..=span(to) {
            if !self.known.contains_key(&span) {
                let during = self.during(span);
                self.known.insert(span, during);
            }
            let during = &self.known[&span];
            if !during[server].is_up {
                return None;
            }
            stood.in_majority &= during[server].in_majority;
            stood.could_talk &= during[server].side == during[other].side;
        }
        Some(stood)
    }

    fn during(&self, span: usize) -> Vec<Server> {
        let at = span.checked_sub(1).map_or(Ns::ZERO, |before| self.changes[before]);
        let is_up = |downs: &Vec<(Ns, bool)>| {
            downs[..downs.partition_point(|&(change, _)| change <= at)].last().is_none_or(|&(_, is_up)| is_up)
        };
        let up: Vec<bool> = self.downs.iter().map(is_up).collect();
        let cuts = self.trace.cuts().iter().filter(|cut| cut.from.0 <= at && at < cut.to.0);
        let cut: BTreeSet<(NodeId, NodeId)> = cuts.map(|cut| (cut.sender, cut.receiver)).collect();
        let can_talk = |one: usize, other: usize| {
            let (one, other) = (self.servers[one], self.servers[other]);
            !cut.contains(&(one, other)) && !cut.contains(&(other, one))
        };
        let alone = |(side, &is_up)| Server { is_up, side, in_majority: false };
        let mut servers: Vec<Server> = up.iter().enumerate().map(alone).collect();
        let mut left: Vec<usize> = (0..up.len()).filter(|&server| up[server]).collect();
        while let Some(first) = left.pop() {
            let mut side = vec![first];
            let mut next = 0;
            while let Some(&from) = side.get(next) {
                next += 1;
                let (near, far) = left.into_iter().partition(|&other| can_talk(from, other));
                side.extend::<Vec<usize>>(near);
                left = far;
            }
            let in_majority = side.len() * 2 > up.len();
            side.into_iter()
                .for_each(|server| servers[server] = Server { is_up: true, side: first, in_majority });
        }
        servers
    }
}

fn downs(trace: &Trace, server: NodeId) -> Vec<(Ns, bool)> {
    let events = trace.lane(server).map_or(&[][..], |lane| &lane.events);
    let change = |kind| match kind {
        EventKind::Crash | EventKind::Amnesia => Some(false),
        EventKind::Recover => Some(true),
        _ => None,
    };
    events.iter().filter_map(|event| Some((event.at(), change(event.kind)?))).collect()
}
