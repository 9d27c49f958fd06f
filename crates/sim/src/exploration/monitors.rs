//! Monitors that follow from what a protocol says of itself for the search through its schedules: so an invariant is written
//! once, as an [`Explored`] property, and watched in runs as well.
//!
//! A run shows no more than states and disks: what a property says of timers and clocks ([`Local::timers`], [`Local::clock`])
//! is not seen here.

use std::sync::Arc;

use super::explored::{Broken, Explored, Milestone, World};
use super::single_step::Local;
use crate::ids::{EventId, NodeId};
use crate::monitor::{Monitor, Report, Seen};
use crate::sorted::{Map, Set};

/// A monitor for each property of a protocol: the answer to [`crate::protocol::Protocol::monitors`].
///
/// What two milestones contradict is reported once. What a state breaks is reported when it breaks, and not again before it has
/// held in between.
pub fn monitors<P: Explored>() -> Vec<Box<dyn Monitor<P>>> {
    P::PROPERTIES.iter().map(|property| Box::new(Watch::<P>::new(property)) as Box<dyn Monitor<P>>).collect()
}

/// Watches one property.
struct Watch<P: Explored> {
    property: &'static str,
    /// Every node as it was last seen, servers first, and the event since which it has been so.
    nodes: Vec<(Arc<Local<P>>, Option<EventId>)>,
    milestones: Milestones,
    is_broken: bool,
}

impl<P: Explored> Clone for Watch<P> {
    fn clone(&self) -> Watch<P> {
        let Watch { property, nodes, milestones, is_broken } = self;
        Watch { property, nodes: nodes.clone(), milestones: milestones.clone(), is_broken: *is_broken }
    }
}

impl<P: Explored> Watch<P> {
    fn new(property: &'static str) -> Watch<P> {
        Watch { property, nodes: Vec::new(), milestones: Milestones::default(), is_broken: false }
    }

    /// The whole, without some nodes.
    fn world<'a>(&'a self, protocol: &'a P, names: &[NodeId], without: &[usize]) -> World<'a, P> {
        let nodes = names.iter().zip(&self.nodes).enumerate();
        let nodes = nodes.filter(|(place, _)| !without.contains(place));
        let nodes = nodes.map(|(_, (name, (local, _)))| (*name, &**local)).collect();
        World { protocol, nodes, milestones: self.milestones.reached.keys().collect() }
    }

    /// What the whole breaks, and since which events the nodes that it takes for that have been as they are.
    fn broken(&self, protocol: &P, names: &[NodeId], changed: usize) -> Option<(Broken, Vec<EventId>)> {
        let holds = |without: &[usize]| protocol.holds(self.property, &self.world(protocol, names, without));
        let mut broken = holds(&[]).err()?;
        let mut without = Vec::new();
        for place in (0..names.len()).rev().filter(|&place| place != changed) {
            without.push(place);
            match holds(&without) {
                Err(still) => broken = still,
                Ok(()) => {
                    without.pop();
                }
            }
        }
        let needed = self.nodes.iter().enumerate().filter(|(place, _)| !without.contains(place));
        Some((broken, needed.filter_map(|(_, (_, since))| *since).collect()))
    }
}

impl<P: Explored> Monitor<P> for Watch<P> {
    fn name(&self) -> &'static str {
        self.property
    }

    fn observe(&mut self, seen: Seen<'_, P>, report: &mut Report<'_>) {
        let (protocol, event) = (seen.protocol, seen.event);
        if self.nodes.is_empty() {
            let fresh = |node| (Arc::new(Local::new(protocol, node)), None);
            self.nodes = report.nodes().iter().map(fresh).collect();
        }
        let Some(place) = report.nodes().index(event.node) else { return };
        let known = &self.nodes[place].0;
        if known.state.as_ref() == seen.state && known.stable == *seen.stable {
            return;
        }
        let names: Vec<NodeId> = report.nodes().iter().collect();
        let local = Arc::new(Local::observed(seen.state.cloned(), seen.stable.clone()));
        let reached = protocol.milestones(event.node, &local);
        let reached: Vec<Milestone> = reached
            .into_iter()
            .filter(|milestone| !self.milestones.reached.contains_key(milestone))
            .collect();
        let before = P::LOOKS_BETWEEN.then(|| self.clone());
        self.nodes[place] = (local, Some(event));
        for milestone in reached {
            if let Some((text, other)) = self.milestones.add(self.property, milestone, event) {
                report.violated(text, [other]);
            }
        }
        let mut found = if P::LOOKS_AT_ALL { self.broken(protocol, &names, place) } else { None };
        if let Some(before) = before.filter(|_| found.is_none()) {
            let step =
                protocol.between(&before.world(protocol, &names, &[]), &self.world(protocol, &names, &[]));
            let broken = step.err().filter(|broken| broken.property == self.property);
            found = broken.map(|broken| (broken, Vec::new()));
        }
        let is_new = !std::mem::replace(&mut self.is_broken, found.is_some());
        if let Some((broken, evidence)) = found.filter(|_| is_new) {
            report.violated(broken.text, evidence);
        }
    }
}

/// All that has been so once.
#[derive(Clone, Default)]
struct Milestones {
    /// How many were reached before, and the event at which it was.
    reached: Map<Milestone, (usize, EventId)>,
    /// What contradictions were reported about.
    reported: Set<u64>,
}

impl Milestones {
    /// Something has become so. What it contradicts of this property, if that has not been reported: a sentence, and the event
    /// at which the other became so.
    fn add(&mut self, property: &str, milestone: Milestone, event: EventId) -> Option<(String, EventId)> {
        let Milestone { about, is, .. } = milestone;
        let first = Milestone { is: 0, text: String::new(), ..milestone.clone() };
        let same = self
            .reached
            .range(first..)
            .take_while(|(other, _)| (other.property, other.about) == (milestone.property, about));
        let contradicted = same.filter(|(other, _)| other.is != is).min_by_key(|(_, (before, _))| *before);
        let found = contradicted
            .filter(|_| milestone.property == property && !self.reported.contains(&about))
            .map(|(other, (_, since))| (format!("{}, and {}.", other.text, milestone.text), *since));
        if found.is_some() {
            self.reported.insert(about);
        }
        self.reached.insert(milestone, (self.reached.len(), event));
        found
    }
}
