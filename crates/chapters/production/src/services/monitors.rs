//! Invariants: no request gets lost inside a node or ends twice, and the description's bounds hold.

use lightcone_sim::monitor::{Monitor, Report, Seen};

use super::system::Role;
use super::{Node, Services};

/// A per-node invariant. Only its first violation is reported.
#[derive(Clone)]
struct Invariant {
    name: &'static str,
    /// Describes the violation, if any, as text to follow the node's name.
    fault: fn(&Role, &Node) -> Option<String>,
    is_broken: bool,
}

pub(super) fn all() -> Vec<Box<dyn Monitor<Services>>> {
    vec![
        Box::new(Invariant { name: "each request ends once", fault: miscounted, is_broken: false }),
        Box::new(Invariant { name: "bounds hold", fault: out_of_bounds, is_broken: false }),
    ]
}

impl Monitor<Services> for Invariant {
    fn name(&self) -> &'static str {
        self.name
    }

    fn observe(&mut self, seen: Seen<'_, Services>, report: &mut Report<'_>) {
        let node = seen.state.filter(|_| !self.is_broken);
        if let Some(fault) = node.and_then(|node| (self.fault)(seen.protocol.role(node), node)) {
            self.is_broken = true;
            report.violated(format!("{} {fault}.", seen.event.node), []);
        }
    }
}

fn miscounted(_: &Role, node: &Node) -> Option<String> {
    let (begun, ended) = (node.counts.arrivals, node.counts.successes + node.counts.failures);
    // Each open call of a client has at least one leg, so the number of legs is an upper bound on its open calls.
    let held = node.server.load() as u64;
    let legs = if node.is_client { node.caller.legs.len() as u64 } else { 0 };
    (!(ended + held..=ended + held + legs).contains(&begun))
        .then(|| format!("has got {begun} requests, has ended {ended}, and holds {}", held + legs))
}

fn out_of_bounds(role: &Role, node: &Node) -> Option<String> {
    let (tier, server) = (&role.tier, &node.server);
    let own = [
        (
            "waiting requests",
            server.queue.len(),
            tier.queue.map(|bound| bound.max(u32::from(tier.batch > 1))),
        ),
        ("busy workers", server.busy_workers as usize, tier.workers),
        ("requests", server.load(), tier.memory),
    ];
    let links = node.caller.links.iter().zip(&role.routes);
    let limits = links.map(|(link, route)| ("calls under way", link.under_way as usize, Some(route.limit)));
    own.into_iter().chain(limits).find_map(|(what, count, bound)| {
        let bound = bound.filter(|&bound| count > bound as usize)?;
        Some(format!("has {count} {what}, and may have {bound}"))
    })
}
