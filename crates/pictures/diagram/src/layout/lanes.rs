//! Lane order and positions.

use lightcone_sim::trace::Trace;
use lightcone_sim::{NodeId, Nodes};

use crate::base::view::{Flow, Space, View};
use crate::content::groups::Group;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Lanes {
    nodes: Nodes,
    shown: Vec<NodeId>,
    /// Each lane's across coordinate, by `Nodes::index`. `None` if hidden.
    across: Vec<Option<f64>>,
    /// For each node index, the index of the first node that shares its lane.
    rows: Vec<usize>,
    /// The distance between adjacent lanes, in px.
    pub gap: f64,
    /// Replaces `gap` for clients, if their lanes are thinner.
    client_gap: Option<f64>,
    /// The distance in px that a message keeps from each lane at which it has not arrived. Less than half of any gap.
    pub clearance: f64,
    /// `from` and `to` bound the lanes across the time axis, without margins.
    pub from: f64,
    pub to: f64,
    /// The total size across, including margins.
    pub size: f64,
}

/// Extra space between groups of nodes, and between servers and clients, in lane gaps.
const GROUPS_APART: f64 = 0.35;

/// Extra space after the last client for its call bars, in lane gaps.
const CALL_BAR_ROOM: f64 = 0.3;

/// The least distance between vertical lanes at which a call's bar and the word `down` fit, in em.
const MIN_VERTICAL_GAP_EM: f64 = 2.9;

/// The height of a thin client lane in em, enough for its head and one row of calls.
const THIN_LANE_EM: f64 = 3.4;

/// A client with more calls than this keeps a full lane, for its rows of concurrent calls.
const MAX_THIN_LANE_CALLS: usize = 200;

/// Whether a boundary lies just before the lane at `index`: between servers and clients, or at either end of a group of
/// lanes.
fn begins_a_group(shown: &[NodeId], belong: &[Group], index: usize) -> bool {
    let group = |index: usize| {
        let node = shown.get(index)?;
        belong.iter().position(|group| group.nodes.contains(node))
    };
    let are_one = |one: usize, other: usize| group(one).is_some() && group(one) == group(other);
    let parts = shown[index - 1].is_client() != shown[index].is_client();
    parts
        || !are_one(index - 1, index)
            && (index > 1 && are_one(index - 2, index - 1) || are_one(index, index + 1))
}

impl Lanes {
    /// Places the lanes of a view. `before` and `after` are the margins, and the groups in `belong` are set apart by
    /// extra space.
    pub fn new(
        nodes: Nodes,
        belong: &[Group],
        view: &View,
        space: &Space,
        (before, after): (f64, f64),
        is_log: bool,
    ) -> Lanes {
        let shown = shown(nodes, view);
        let begins = |position: usize| position > 0 && begins_a_group(&shown, belong, position);
        let groups = (1..shown.len()).filter(|&position| begins(position)).count();
        let calls = if shown.last().is_some_and(|node| node.is_client()) { CALL_BAR_ROOM } else { 0.0 };
        let steps = shown.len() as f64 + groups as f64 * GROUPS_APART + calls;
        let room = (space.across_px - before - after).max(0.0);
        let mut least = least_gap(view, shown.len(), is_log);
        // Vertical lanes move a little closer if all of them then fit a phone.
        if view.flow == Flow::TopToBottom && room >= steps * view.text_px * MIN_VERTICAL_GAP_EM {
            least = least.min(view.text_px * MIN_VERTICAL_GAP_EM);
        }
        // The maximum gap, which is smaller for vertical lanes.
        let most = view.text_px * if view.flow == Flow::TopToBottom { 16.0 } else { 24.0 };
        let most = most.max(least).max(view.lane_gap_px);
        // Round down to 1/64 px, so that the gaps cannot add up to more than the room.
        let gap = ((room / steps.max(1.0) * 64.0).floor() / 64.0).clamp(least, most);
        let mut across = vec![None; nodes.len()];
        let mut next = before + gap / 2.0;
        for (position, &node) in shown.iter().enumerate() {
            if begins(position) {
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
            let Some(first) = places().find(|&position| across[position].is_some()) else { continue };
            for position in places().filter(|&position| across[position].is_none()).collect::<Vec<_>>() {
                (across[position], rows[position]) = (across[first], first);
            }
        }
        let to = (next - gap / 2.0 + gap * calls).max(before);
        let clearance = view.text_px * 0.75;
        Lanes {
            nodes,
            shown,
            across,
            rows,
            gap,
            client_gap: None,
            clearance,
            from: before,
            to,
            size: to + after,
        }
    }

    /// Lanes at the given positions, which lie between `from` and `size`.
    pub fn at(nodes: Nodes, lanes: &[(NodeId, f64)], gap: f64, (from, size): (f64, f64), em: f64) -> Lanes {
        let position = |node| lanes.iter().find(|(own, _)| *own == node).map(|&(_, across)| across);
        Lanes {
            nodes,
            shown: lanes.iter().map(|&(node, _)| node).collect(),
            across: nodes.iter().map(position).collect(),
            rows: (0..nodes.len()).collect(),
            gap,
            client_gap: None,
            clearance: em * 0.75,
            from,
            to: size,
            size,
        }
    }

    /// In a live view, gives the servers the room that mostly idle clients do not need.
    pub fn with_thin_clients(mut self, trace: &Trace, view: &View) -> Lanes {
        let (thin, before) = (THIN_LANE_EM * view.text_px, self.gap);
        let clients = self.shown.iter().filter(|node| node.is_client()).count();
        let servers = self.shown.len() - clients;
        let applies = view.is_live() && view.flow == Flow::LeftToRight && view.groups.is_empty();
        if !applies
            || before <= thin
            || servers == 0
            || trace.lanes().any(|(_, lane)| lane.ops.len() > MAX_THIN_LANE_CALLS)
        {
            return self;
        }
        self.gap += (before - thin) * clients as f64 / servers as f64;
        self.client_gap = Some(thin);
        let mut shift = 0.0;
        for &node in &self.shown {
            let growth = self.gap_of(node) - before;
            if let Some(across) = self.nodes.index(node).and_then(|index| self.across[index].as_mut()) {
                *across += shift + growth / 2.0;
            }
            shift += growth;
        }
        self
    }

    /// The room of a node's lane across the time axis, in px.
    pub fn gap_of(&self, node: NodeId) -> f64 {
        self.client_gap.filter(|_| node.is_client()).unwrap_or(self.gap)
    }

    /// Adds `room` before the first lane.
    pub fn shifted(mut self, room: f64) -> Lanes {
        self.across.iter_mut().flatten().for_each(|across| *across += room);
        Lanes { to: self.to + room, size: self.size + room, ..self }
    }

    /// Restricts the lanes to `nodes`, keeping their positions.
    pub fn only(&self, nodes: Nodes) -> Lanes {
        let across = nodes.iter().map(|node| self.across(node)).collect();
        let shown = self.shown.iter().copied().filter(|&node| nodes.index(node).is_some()).collect();
        let row = |index: usize| {
            let first = self.nodes.index(nodes.at(index)).map(|index| self.nodes.at(self.rows[index]));
            first.and_then(|first| nodes.index(first)).unwrap_or(index)
        };
        let rows = (0..nodes.len()).map(row).collect();
        Lanes { nodes, shown, across, rows, ..*self }
    }

    /// Moves the lanes apart, if their gap is smaller than `gap`.
    pub fn widened(mut self, gap: f64) -> Lanes {
        if gap <= self.gap {
            return self;
        }
        let moved = |across: f64| self.from + (across - self.from) * gap / self.gap;
        self.across.iter_mut().flatten().for_each(|across| *across = moved(*across));
        let to = moved(self.to);
        Lanes { gap, to, size: self.size + to - self.to, ..self }
    }

    /// The across coordinate of a node's lane. `None` if hidden.
    pub fn across(&self, node: NodeId) -> Option<f64> {
        self.nodes.index(node).and_then(|index| self.across[index])
    }

    pub fn across_at(&self, index: usize) -> Option<f64> {
        self.across.get(index).copied().flatten()
    }

    /// The space between a lane and the next lane or the axis.
    pub fn below(&self, across: f64) -> f64 {
        self.gap.min(self.to - across)
    }

    /// The index of the first node that shares a lane with node `index`.
    pub fn row(&self, index: usize) -> usize {
        self.rows.get(index).copied().unwrap_or(index)
    }

    pub fn rows(&self) -> &[usize] {
        &self.rows
    }

    /// All nodes on the lane of `node`, including itself.
    pub fn together(&self, node: NodeId) -> Vec<NodeId> {
        let Some(row) = self.nodes.index(node).map(|index| self.row(index)) else { return vec![node] };
        self.rows
            .iter()
            .enumerate()
            .filter(|(_, other)| **other == row)
            .map(|(position, _)| self.nodes.at(position))
            .collect()
    }

    /// The visible nodes in lane order. A shared lane is represented by its first node.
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

/// The minimum distance between lanes. Shrinks as their number grows, but always fits a line of text.
fn least_gap(view: &View, count: usize, is_log: bool) -> f64 {
    let text = view.text_px;
    match (view.flow, count) {
        // Vertical lanes are meant for narrow phone screens, so allow smaller gaps.
        (Flow::TopToBottom, _) => view.lane_gap_px.min(48.0).min(text * 3.4).max(text * 2.0),
        // Allow tighter lanes for logs, since two compared logs share one viewport.
        (_, 0..=40) if is_log && view.lane_gap_px < text * 2.8 => view.lane_gap_px.max(text * 2.0),
        (_, 0..=12) => view.lane_gap_px.max(text * 2.8),
        (_, 13..=40) => text * 2.8,
        _ => text * 2.0,
    }
}

pub(crate) fn shown(nodes: Nodes, view: &View) -> Vec<NodeId> {
    let mut covered = view.hidden_nodes.clone();
    let known = view.order.iter().copied().filter(|&node| nodes.index(node).is_some());
    let mut lanes = Vec::new();
    for node in known.chain(nodes.iter()) {
        if covered.insert(node) {
            lanes.push(node);
            // The other nodes of the group share this lane.
            covered.extend(view.groups.iter().filter(|group| group.contains(&node)).flatten().copied());
        }
    }
    lanes
}
