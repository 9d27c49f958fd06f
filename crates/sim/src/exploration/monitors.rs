//! Derives monitors from a protocol's [`Explored`] properties, so that an invariant is written once for searches and
//! runs.
//!
//! Monitors see only states and disks, not [`Local::timers`] or [`Local::clock`].

use std::any::Any;
use std::rc::Rc;

use super::explored::{Broken, Explored, Milestone, World};
use super::single_step::Local;
use crate::ids::EventId;
use crate::monitor::{Monitor, Report, Seen};
use crate::protocol::any::cast;
use crate::sorted::{Map, Set};
use crate::{NodeId, Nodes};

/// Returns one monitor per property, for use in [`crate::Protocol::monitors`].
///
/// A milestone conflict is reported once per subject. An invariant is reported each time that it goes from holding to
/// broken.
pub fn monitors<P: Explored>() -> Vec<Box<dyn Monitor<P>>> {
    let mut monitors: Vec<Box<dyn Monitor<P>>> = Vec::new();
    for property in P::PROPERTIES {
        monitors.push(Box::new(Watch::new(property, P::LOOKS_AT_ALL, P::LOOKS_BETWEEN)));
    }
    monitors
}

/// A [`Local`] without its type, so that [`Watch`] is compiled once for all protocols.
type AnyLocal = Rc<dyn Any>;

/// A [`World`] without its types.
struct AnyWorld<'a> {
    nodes: Vec<(NodeId, &'a dyn Any)>,
    milestones: Vec<&'a Milestone>,
}

impl<'a> AnyWorld<'a> {
    fn typed<P: Explored>(&self, protocol: &'a P) -> World<'a, P> {
        let mut world = World { protocol, nodes: Vec::new(), milestones: self.milestones.clone() };
        for &(node, local) in &self.nodes {
            world.nodes.push((node, cast(local)));
        }
        world
    }
}

/// The type-erased part of `Explored` that a monitor needs.
trait Properties {
    fn before_start(&self, node: NodeId) -> AnyLocal;
    fn reached(&self, node: NodeId, local: &dyn Any) -> Vec<Milestone>;
    fn check_state(&self, property: &str, world: &AnyWorld<'_>) -> Result<(), Broken>;
    fn check_step(&self, before: &AnyWorld<'_>, after: &AnyWorld<'_>) -> Result<(), Broken>;
}

// The `const` conditions avoid compiling the checks for protocols that do not use them.
impl<P: Explored> Properties for P {
    fn before_start(&self, node: NodeId) -> AnyLocal {
        erase_local(Local::new(self, node))
    }

    fn reached(&self, node: NodeId, local: &dyn Any) -> Vec<Milestone> {
        self.milestones(node, cast(local))
    }

    fn check_state(&self, property: &str, world: &AnyWorld<'_>) -> Result<(), Broken> {
        if const { P::LOOKS_AT_ALL } { self.holds(property, &world.typed(self)) } else { Ok(()) }
    }

    fn check_step(&self, before: &AnyWorld<'_>, after: &AnyWorld<'_>) -> Result<(), Broken> {
        if const { P::LOOKS_BETWEEN } {
            self.between(&before.typed(self), &after.typed(self))
        } else {
            Ok(())
        }
    }
}

#[derive(Clone)]
struct Watch {
    property: &'static str,
    checks_states: bool,
    checks_steps: bool,
    /// Each node's latest state, servers first, and the event that last changed it.
    nodes: Vec<(AnyLocal, Option<EventId>)>,
    milestones: Milestones,
    is_broken: bool,
}

impl<P: Explored> Monitor<P> for Watch {
    fn name(&self) -> &'static str {
        self.property
    }

    fn observe(&mut self, seen: Seen<'_, P>, report: &mut Report<'_>) {
        let (protocol, node) = (seen.protocol, seen.event.node);
        let Some((index, known)) = self.last_seen(protocol, node, report.nodes()) else { return };
        let known = cast::<Local<P>>(known);
        if known.state.as_ref() != seen.state || known.stable != *seen.stable {
            let local = erase_local(Local::<P>::observed(seen.state, seen.stable));
            self.update(protocol, index, local, report);
        }
    }
}

fn erase_local<P: Explored>(local: Local<P>) -> AnyLocal {
    Rc::new(local)
}

impl Watch {
    fn new(property: &'static str, checks_states: bool, checks_steps: bool) -> Watch {
        Watch {
            property,
            checks_states,
            checks_steps,
            nodes: Vec::new(),
            milestones: Milestones::default(),
            is_broken: false,
        }
    }

    fn last_seen(
        &mut self,
        protocol: &dyn Properties,
        node: NodeId,
        names: Nodes,
    ) -> Option<(usize, &dyn Any)> {
        if self.nodes.is_empty() {
            self.nodes.extend(names.iter().map(|node| (protocol.before_start(node), None)));
        }
        names.index(node).map(|index| (index, &*self.nodes[index].0))
    }

    fn world(&self, names: Nodes, without: &[usize]) -> AnyWorld<'_> {
        let nodes = self.nodes.iter().enumerate().filter(|(index, _)| !without.contains(index));
        let nodes = nodes.map(|(index, (local, _))| (names.at(index), &**local)).collect();
        AnyWorld { nodes, milestones: self.milestones.reached.keys().collect() }
    }

    /// The violation in this state, if any, and the last change of each node that it involves.
    fn broken(
        &self,
        protocol: &dyn Properties,
        names: Nodes,
        changed: usize,
    ) -> Option<(Broken, Vec<EventId>)> {
        let holds = |without: &[usize]| protocol.check_state(self.property, &self.world(names, without));
        let mut broken = holds(&[]).err()?;
        let mut without = Vec::new();
        for index in (0..names.len()).rev().filter(|&index| index != changed) {
            without.push(index);
            match holds(&without) {
                Err(still) => broken = still,
                Ok(()) => {
                    without.pop();
                }
            }
        }
        let needed = self.nodes.iter().enumerate().filter(|(index, _)| !without.contains(index));
        Some((broken, needed.filter_map(|(_, (_, since))| *since).collect()))
    }

    /// Stores the new state of the node at `index`, and reports any violations.
    fn update(&mut self, protocol: &dyn Properties, index: usize, local: AnyLocal, report: &mut Report<'_>) {
        let (names, event) = (report.nodes(), report.event);
        let mut reached = protocol.reached(event.node, &*local);
        reached.retain(|milestone| !self.milestones.reached.contains_key(milestone));
        let before = self.checks_steps.then(|| self.clone());
        self.nodes[index] = (local, Some(event));
        for milestone in reached {
            if let Some((text, other)) = self.milestones.add(self.property, milestone, event) {
                report.violated(text, [other]);
            }
        }
        let mut found = if self.checks_states { self.broken(protocol, names, index) } else { None };
        if let Some(before) = before.filter(|_| found.is_none()) {
            let step = protocol.check_step(&before.world(names, &[]), &self.world(names, &[]));
            let broken = step.err().filter(|broken| broken.property == self.property);
            found = broken.map(|broken| (broken, Vec::new()));
        }
        let is_new = !std::mem::replace(&mut self.is_broken, found.is_some());
        if let Some((broken, evidence)) = found.filter(|_| is_new) {
            report.violated(broken.text, evidence);
        }
    }
}

#[derive(Clone, Default)]
struct Milestones {
    /// For each milestone reached: the number of milestones reached before it, and the event that reached it.
    reached: Map<Milestone, (usize, EventId)>,
    /// The subjects (`about`) for which a conflict has been reported.
    reported: Set<u64>,
}

impl Milestones {
    /// Records a milestone. If it causes an unreported conflict in `property`, returns a description and the earlier
    /// milestone's event.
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
