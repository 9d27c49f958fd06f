//! Lane order and positions.

use lightcone_sim::ids::{NodeId, Nodes};

use crate::base::view::{Flow, Space, View};
use crate::content::groups::Group;

/// The lanes of a view.
#[derive(Clone, Debug)]
pub(crate) struct Lanes {
    nodes: Nodes,
    /// Shown nodes in order.
    shown: Vec<NodeId>,
    /// By `Nodes::index`: how far across; `None`: hidden.
    across: Vec<Option<f64>>,
    /// By `Nodes::index`: the first node on the same lane, by the same.
    rows: Vec<usize>,
    /// From one to the next.
    pub gap: f64,
    /// Where lanes begin and end across, margins not included.
    pub from: f64,
    pub to: f64,
    /// All of it, margins included.
    pub size: f64,
}

/// More room between groups of nodes, and between the servers and the clients, in gaps.
const GROUPS_APART: f64 = 0.35;

/// More room beyond the last client, in gaps: its calls stand there.
const CALLS: f64 = 0.3;

/// Whether this lane is the first of the clients, or a group of several lanes begins or has ended here.
fn begins_a_group(shown: &[NodeId], belong: &[Group], place: usize) -> bool {
    let group = |place: usize| {
        let node = shown.get(place)?;
        belong.iter().position(|group| group.nodes.contains(node))
    };
    let are_one = |one: usize, other: usize| group(one).is_some() && group(one) == group(other);
    let parts = shown[place - 1].is_client() != shown[place].is_client();
    parts
        || !are_one(place - 1, place)
            && (place > 1 && are_one(place - 2, place - 1) || are_one(place, place + 1))
}

impl Lanes {
    /// Places the lanes of a view; `before` and `after` are margins across, and nodes that belong together stand together.
    pub fn new(
        nodes: Nodes,
        belong: &[Group],
        view: &View,
        space: &Space,
        (before, after): (f64, f64),
        is_log: bool,
    ) -> Lanes {
        let shown = shown(nodes, view);
        let begins = |place: usize| place > 0 && begins_a_group(&shown, belong, place);
        let groups = (1..shown.len()).filter(|&place| begins(place)).count();
        let calls = if shown.last().is_some_and(|node| node.is_client()) { CALLS } else { 0.0 };
        let steps = shown.len() as f64 + groups as f64 * GROUPS_APART + calls;
        let room = (space.across_px - before - after).max(0.0);
        let least = least_gap(view, shown.len(), is_log);
        // Names stand side by side above lanes that run down.
        let most = view.text_px * if view.flow == Flow::TopToBottom { 16.0 } else { 24.0 };
        let most = most.max(least).max(view.lane_gap_px);
        // In whole parts of a px: all gaps together are no more than the room.
        let gap = ((room / steps.max(1.0) * 64.0).floor() / 64.0).clamp(least, most);
        let mut across = vec![None; nodes.len()];
        let mut next = before + gap / 2.0;
        for (place, &node) in shown.iter().enumerate() {
            if begins(place) {
                next += gap * GROUPS_APART;
            }
            if let Some(index) = nodes.index(node) {
                across[index] = Some(next);
            }
            next += gap;
        }
        let mut rows: Vec<usize> = (0..nodes.len()).collect();
        for group in &view.groups {
            let visible = || group.iter().filter(|node| !view.hidden_nodes.contains(node));
            let places = || visible().filter_map(|&node| nodes.index(node));
            let Some(first) = places().find(|&place| across[place].is_some()) else { continue };
            for place in places().filter(|&place| across[place].is_none()).collect::<Vec<_>>() {
                (across[place], rows[place]) = (across[first], first);
            }
        }
        let to = (next - gap / 2.0 + gap * calls).max(before);
        Lanes { nodes, shown, across, rows, gap, from: before, to, size: to + after }
    }

    /// The same lanes for a run that has only some of the nodes.
    pub fn only(&self, nodes: Nodes) -> Lanes {
        let across = nodes.iter().map(|node| self.across(node)).collect();
        let shown = self.shown.iter().copied().filter(|&node| nodes.index(node).is_some()).collect();
        let row = |place: usize| {
            let first = self.nodes.index(nodes.at(place)).map(|place| self.nodes.at(self.rows[place]));
            first.and_then(|first| nodes.index(first)).unwrap_or(place)
        };
        let rows = (0..nodes.len()).map(row).collect();
        Lanes { nodes, shown, across, rows, ..*self }
    }

    /// How far across a node's lane is; `None`: it is hidden.
    pub fn across(&self, node: NodeId) -> Option<f64> {
        self.nodes.index(node).and_then(|index| self.across[index])
    }

    /// The same by place among all nodes.
    pub fn across_at(&self, index: usize) -> Option<f64> {
        self.across.get(index).copied().flatten()
    }

    /// How much room there is below a lane until the next one, or the axis.
    pub fn below(&self, across: f64) -> f64 {
        self.gap.min(self.to - across)
    }

    /// The place of the first node on the same lane, by places among all nodes.
    pub fn row(&self, index: usize) -> usize {
        self.rows.get(index).copied().unwrap_or(index)
    }

    /// The same of all nodes.
    pub fn rows(&self) -> &[usize] {
        &self.rows
    }

    /// The nodes that share a lane with this one, which is one of them.
    pub fn together(&self, node: NodeId) -> Vec<NodeId> {
        let Some(row) = self.nodes.index(node).map(|index| self.row(index)) else { return vec![node] };
        self.rows
            .iter()
            .enumerate()
            .filter(|(_, other)| **other == row)
            .map(|(place, _)| self.nodes.at(place))
            .collect()
    }

    /// Shown nodes in order; of a group that shares a lane, the first.
    pub fn shown(&self) -> &[NodeId] {
        &self.shown
    }

    /// The lane nearest to a place, if one is within half a gap.
    pub fn nearest(&self, across: f64) -> Option<NodeId> {
        let distance = |node: NodeId| self.across(node).map_or(f64::INFINITY, |lane| (lane - across).abs());
        let nearest = self.shown.iter().copied().min_by(|&a, &b| distance(a).total_cmp(&distance(b)))?;
        (distance(nearest) <= self.gap / 2.0).then_some(nearest)
    }
}

/// Lanes come closer as there are more of them, but keep room for a line of text each.
fn least_gap(view: &View, count: usize, is_log: bool) -> f64 {
    let text = view.text_px;
    match (view.flow, count) {
        // A phone is narrow.
        (Flow::TopToBottom, _) => view.lane_gap_px.min(48.0).min(text * 3.4).max(text * 2.0),
        // Two logs that are compared share the height of one.
        (_, 0..=40) if is_log && view.lane_gap_px < text * 2.8 => view.lane_gap_px.max(text * 2.0),
        (_, 0..=12) => view.lane_gap_px.max(text * 2.8),
        (_, 13..=40) => text * 2.8,
        _ => text * 2.0,
    }
}

/// The nodes that a view shows, in its order.
pub(crate) fn shown(nodes: Nodes, view: &View) -> Vec<NodeId> {
    let mut covered = view.hidden_nodes.clone();
    let known = view.order.iter().copied().filter(|&node| nodes.index(node).is_some());
    let mut lanes = Vec::new();
    for node in known.chain(nodes.iter()) {
        if covered.insert(node) {
            lanes.push(node);
            // The others of its group stand on its lane.
            covered.extend(view.groups.iter().filter(|group| group.contains(&node)).flatten().copied());
        }
    }
    lanes
}
