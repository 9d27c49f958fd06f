//! Invariant monitors: stamps capture causal knowledge exactly, and no part of the interval has two owners.

use lightcone_sim::NodeId;
use lightcone_sim::causality::stamp::Relation;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::sorted::{Map, Set};

use super::Itc;
use super::messages::Knowledge;

/// Each node's last observed knowledge, and the event that produced it.
type Latest = Map<NodeId, (Knowledge, EventId)>;

/// Records the knowledge of the node's process. Returns whether it changed.
fn update(latest: &mut Latest, seen: &Seen<'_, Itc>) -> bool {
    let Some(life) = &seen.stable.life else { return false };
    let node = seen.event.node;
    if latest.get(&node).is_some_and(|(known, _)| *known == life.knows) {
        return false;
    }
    latest.insert(node, (life.knows.clone(), seen.event));
    true
}

/// Checks that any two processes' stamps compare in the same way as their vector clocks, which track causality exactly.
#[derive(Clone, Debug, Default)]
pub struct Agreement {
    latest: Latest,
    found: Set<(NodeId, NodeId)>,
}

impl Monitor<Itc> for Agreement {
    fn name(&self) -> &'static str {
        "stamps tell who knows what"
    }

    fn observe(&mut self, seen: Seen<'_, Itc>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if !update(&mut self.latest, &seen) {
            return;
        }
        let Some((mine, _)) = self.latest.get(&node) else { return };
        for (other, (theirs, event)) in &self.latest {
            let (says, is) = (mine.stamp.compare(&theirs.stamp), mine.vector.compare(&theirs.vector));
            if *other == node || says == is || !self.found.insert((node, *other)) {
                continue;
            }
            let text = format!(
                "By their stamps, {} and {}, {node} {} {other}; but what it has heard of says that it {} {other}.",
                mine.stamp,
                theirs.stamp,
                word(says),
                word(is)
            );
            report.violated(text, [*event]);
        }
    }
}

fn word(relation: Relation) -> &'static str {
    match relation {
        Relation::Before => "knows less than",
        Relation::After => "knows more than",
        Relation::Equal => "knows the same as",
        Relation::Concurrent => "is concurrent to",
    }
}

#[derive(Clone, Debug, Default)]
pub struct OneOwner {
    alive: Latest,
    found: Set<(NodeId, NodeId)>,
}

impl Monitor<Itc> for OneOwner {
    fn name(&self) -> &'static str {
        "no point has two owners"
    }

    fn observe(&mut self, seen: Seen<'_, Itc>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if seen.stable.life.is_none() {
            self.alive.remove(&node);
            return;
        }
        if !update(&mut self.alive, &seen) {
            return;
        }
        let Some((mine, _)) = self.alive.get(&node) else { return };
        for (other, (theirs, event)) in &self.alive {
            let both = *other != node && mine.stamp.id().overlaps(theirs.stamp.id());
            if both && self.found.insert((node, *other)) {
                let text = format!(
                    "{node} owns {} and {other} owns {}: what one of them counts the other takes for its own.",
                    mine.stamp.id(),
                    theirs.stamp.id()
                );
                report.violated(text, [*event]);
            }
        }
    }
}
