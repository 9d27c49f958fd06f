//! Orders the lanes so that the nodes on each side of a partition are adjacent.

use lightcone_sim::ids::EntryId;
use lightcone_sim::sorted::{self, Map, Set};
use lightcone_sim::trace::{FateKind, Instant, Trace};
use lightcone_sim::{Action, NodeId, Ns, Session};

use crate::base::view::{Focus, View};

/// The maximum number of messages to scan for traffic during a partition.
const MAX_SCANNED_MESSAGES: usize = 20_000;

/// The step limit of the search for a lane order.
const MAX_SEARCH_STEPS: usize = 5_000;

/// The number of partitions that a story orders its lanes for.
const LATEST_PARTITIONS: usize = 4;

/// The side of each node that a partition names.
pub(crate) type Sides = Map<NodeId, usize>;

pub(crate) fn sides_of(groups: &[Vec<NodeId>]) -> Sides {
    groups.iter().enumerate().flat_map(|(side, group)| group.iter().map(move |&node| (node, side))).collect()
}

/// The time span during which each script entry cuts links.
pub(crate) fn cut_spans(trace: &Trace) -> Map<EntryId, (Instant, Instant)> {
    let mut spans: Map<EntryId, (Instant, Instant)> = Map::new();
    for cut in trace.cuts() {
        let span = spans.get_or_insert(cut.entry, (cut.from, cut.to));
        *span = (span.0.min(cut.from), span.1.max(cut.to));
    }
    spans
}

/// Intersects a time span with the focus's span. An empty intersection has its end before its start.
pub(crate) fn in_focus((from, to): (Instant, Instant), focus: &Focus) -> (Instant, Instant) {
    (from.max((focus.from.unwrap_or(Ns::ZERO), 0)), to.min((focus.to.unwrap_or(Ns::NEVER), u32::MAX)))
}

/// The sender and the receiver of messages that are sent and delivered within a span.
pub(crate) fn talks(
    trace: &Trace,
    (from, to): (Instant, Instant),
) -> impl Iterator<Item = (NodeId, NodeId)> + '_ {
    let each = MAX_SCANNED_MESSAGES / trace.nodes().len().max(1);
    trace.lanes().flat_map(move |(node, lane)| {
        let later = &lane.messages[lane.messages.partition_point(|message| message.sent < from)..];
        let within = later.iter().take(each).take_while(move |message| message.sent < to);
        let delivered =
            within.filter(move |message| message.fate.kind == FateKind::Delivered && message.fate.at < to);
        delivered.map(move |message| (node, message.to))
    })
}

/// Returns all nodes in lane order. Unless the view sets an order or groups, tries to keep each side of every partition
/// contiguous. With a focus, only the partitions in its time span count.
pub fn lane_order(session: &dyn Session, view: &View) -> Vec<NodeId> {
    let nodes = session.trace().nodes();
    let by_side = (view.order.is_empty() && view.groups.is_empty()).then(|| by_side(session, view)).flatten();
    let first = by_side.unwrap_or_else(|| view.order.clone());
    let mut placed = Set::new();
    first
        .into_iter()
        .chain(nodes.iter())
        .filter(|&node| nodes.index(node).is_some() && placed.insert(node))
        .collect()
}

/// The nodes that get a lane in a story: the servers, and each client that makes a call or sends a message.
pub(crate) fn story_nodes(trace: &Trace, view: &View) -> Vec<NodeId> {
    let acts = trace
        .lanes()
        .filter(|(node, lane)| !node.is_client() || !lane.ops.is_empty() || !lane.messages.is_empty());
    acts.map(|(node, _)| node).filter(|node| !view.hidden_nodes.contains(node)).collect()
}

/// The latest partitions up to `now`, latest first.
pub(crate) fn partitions_until(session: &dyn Session, now: Ns) -> Vec<Sides> {
    let known = session.scenario().script.iter().filter_map(|entry| match &entry.action {
        Action::Partition { groups, .. } if entry.at <= now => Some(sides_of(groups)),
        _ => None,
    });
    known.rev().take(LATEST_PARTITIONS).collect()
}

/// The value of `View::order` for a story. If no order keeps the sides of all `partitions` together, drops partitions
/// from the end of the list until one does.
pub(crate) fn lane_order_for(trace: &Trace, view: &View, partitions: &[Sides]) -> Vec<NodeId> {
    if !view.order.is_empty() || !view.groups.is_empty() {
        return view.order.clone();
    }

    let nodes: Vec<NodeId> = trace.nodes().iter().filter(|node| !view.hidden_nodes.contains(node)).collect();
    (1..=partitions.len())
        .rev()
        .find_map(|count| contiguous_order(&nodes, &partitions[..count]))
        .unwrap_or_default()
}

/// One value of [`View::order`] for several pictures. If no order keeps the sides of all their partitions together, the
/// earlier pictures take priority. `None` if no picture shows a partition.
pub fn shared_lane_order(pictures: &[(&dyn Session, &View)]) -> Option<Vec<NodeId>> {
    let nodes: Vec<NodeId> = pictures.first()?.0.trace().nodes().iter().collect();
    let mut served = Vec::new();
    let mut order = None;
    for sides in pictures.iter().flat_map(|&(session, view)| partitions(session, view)) {
        served.push(sides);
        match contiguous_order(&nodes, &served) {
            Some(found) => order = Some(found),
            None => drop(served.pop()),
        }
    }

    // Drop the end of the list, where the nodes are in their default order anyway. A server that is added later then
    // still comes before the clients there.
    let mut order = order?;
    let place = |node: NodeId| nodes.iter().position(|&it| it == node);
    let last_moved = order.windows(2).rposition(|pair| place(pair[0]) > place(pair[1]));
    order.truncate(last_moved.unwrap_or(0) + 1);
    Some(order)
}

/// The partitions that a view shows.
fn partitions(session: &dyn Session, view: &View) -> Vec<Sides> {
    let (scenario, trace) = (session.scenario(), session.trace());
    let all = scenario.script.iter().filter_map(|entry| match &entry.action {
        Action::Partition { groups, .. } if entry.at <= scenario.until => Some((entry.id, sides_of(groups))),
        _ => None,
    });
    let Some(focus) = &view.focus else { return all.map(|(_, sides)| sides).collect() };
    let spans = cut_spans(trace);
    let within = |(entry, mut sides): (EntryId, Sides)| {
        let span = Some(in_focus(*spans.get(&entry)?, focus)).filter(|(from, to)| from <= to)?;
        // If the partition does not list a node that talks to only one side, put the node on that side. Do this only
        // with a focus: in other views, every edit could then move the node's lane.
        // Messages outside the focus count too, so that a story's scenes keep one order. Those inside it overrule them.
        let listed = sides.clone();
        for span in [*spans.get(&entry)?, span] {
            let mut joins: Map<NodeId, Option<usize>> = Map::new();
            for (node, other) in talks(trace, span).flat_map(|(one, other)| [(one, other), (other, one)]) {
                if let (None, Some(&side)) = (listed.get(&node), listed.get(&other)) {
                    let known = joins.get_or_insert(node, Some(side));
                    *known = known.filter(|&known| known == side);
                }
            }
            for (&node, side) in joins.iter().filter_map(|(node, side)| Some((node, (*side)?))) {
                sides.insert(node, side);
            }
        }
        Some(sides)
    };
    all.filter_map(within).collect()
}

/// Nodes that are on the same side of each partition.
struct Class {
    sides: Vec<Option<usize>>,
    nodes: Vec<NodeId>,
}

/// The nodes whose lanes come first, for a view that sets no order. `None` keeps the default order.
fn by_side(session: &dyn Session, view: &View) -> Option<Vec<NodeId>> {
    let partitions = partitions(session, view);
    if partitions.is_empty() && view.focus.is_some() {
        // With a focus but no partition, group the lanes by their place in the network.
        return Some(
            session.scenario().network.places.iter().flat_map(|place| place.nodes.clone()).collect(),
        );
    }
    let shown: Vec<NodeId> =
        session.trace().nodes().iter().filter(|node| !view.hidden_nodes.contains(node)).collect();
    contiguous_order(&shown, &partitions).filter(|order| *order != shown)
}

/// An order that keeps each side contiguous, preferably the given one. `None` if none is found.
fn contiguous_order(nodes: &[NodeId], partitions: &[Sides]) -> Option<Vec<NodeId>> {
    if partitions.iter().all(|sides| lie_together(nodes.iter().filter_map(|node| sides.get(node).copied()))) {
        return Some(nodes.to_vec());
    }

    let mut classes: Vec<Class> = Vec::new();
    for &node in nodes {
        let sides: Vec<Option<usize>> = partitions.iter().map(|sides| sides.get(&node).copied()).collect();
        match classes.iter_mut().find(|class| class.sides == sides) {
            Some(class) => class.nodes.push(node),
            None => classes.push(Class { sides, nodes: vec![node] }),
        }
    }
    let mut steps = MAX_SEARCH_STEPS;
    if !sort(&mut classes, 0, &mut steps) {
        return None;
    }
    // Put the clients at the outer edge, so that the servers face each other across the partition.
    sorted::sort_by_key(&mut classes.first_mut()?.nodes, |node| !node.is_client());
    Some(classes.into_iter().flat_map(|class| class.nodes).collect())
}

/// Whether each side forms one contiguous run.
pub(crate) fn lie_together(sides: impl Iterator<Item = usize>) -> bool {
    let mut runs: Vec<usize> = sides.collect();
    runs.dedup();
    runs.iter().copied().collect::<Set<usize>>().len() == runs.len()
}

/// Orders `classes[done..]` by backtracking, staying close to the original order. Returns false if no order exists or
/// `steps` runs out.
fn sort(classes: &mut [Class], done: usize, steps: &mut usize) -> bool {
    for next in done..classes.len() {
        if *steps == 0 {
            return false;
        }
        *steps -= 1;
        classes[done..=next].rotate_right(1);
        let (placed, rest) = classes.split_at(done + 1);
        // The order may move on to another side only when no class of the current side remains.
        let serves = |partition: usize| {
            let side = |class: &Class| class.sides[partition];
            let left = placed[..done].iter().rev().find_map(side);
            let leaves = left.is_some() && side(&placed[done]).is_some_and(|own| Some(own) != left);
            !leaves || rest.iter().all(|class| side(class) != left)
        };
        if (0..placed[done].sides.len()).all(serves) && sort(classes, done + 1, steps) {
            return true;
        }
        classes[done..=next].rotate_left(1);
    }
    done == classes.len()
}
