//! Places the bands for script entries. A partition is a wall between its sides, a single cut is a small band at the
//! receiver, and a load change is a band beside the clients.

use lightcone_sim::ids::EntryId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{FateKind, Instant, Trace};
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use crate::base::palette::hue;
use crate::base::place::{Place, at};
use crate::base::view::View;
use crate::content::names::name_of_cut;
use crate::content::sides::{Sides, cut_spans, in_focus, lie_together, sides_of, talks};
use crate::layout::event_layout::{Arrow, EventLayout};
use crate::layout::lanes::Lanes;
use crate::layout::shaft::Shaft;

/// The hues for a partition's sides when their epochs do not tell them apart. The first two differ from the hues of a
/// run's earliest epochs.
const FALLBACK_SIDE_HUES: [usize; 4] = [3, 4, 6, 5];

#[derive(Clone, Debug)]
pub(crate) struct Band {
    pub entry: EntryId,
    pub from: Instant,
    /// `Ns::NEVER` if it never heals.
    pub to: Instant,
    pub name: String,
    pub kind: BandKind,
    pub strips: Vec<Strip>,
    /// The tinted areas of a partition's sides, as (hue, extent). Empty if walls are drawn between the sides instead.
    pub islands: Vec<(usize, Strip)>,
    pub gates: Vec<Gate>,
    /// Whether to place the band's ends with `Axis::first_x_of`. Set in a story, where the present instant covers a
    /// range of positions.
    pub is_early: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BandKind {
    Partition { one_way: bool },
    CutLink,
    Load,
}

impl BandKind {
    pub fn is_partition(self) -> bool {
        matches!(self, BandKind::Partition { .. })
    }
}

/// An opening in a wall, for a message whose link the partition does not cut.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Gate {
    pub sent: Instant,
    /// The points at which the message crosses the wall's two edges.
    pub way: [Place; 2],
}

/// A band's extent across the lanes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Strip {
    /// The lanes to either side, by `Nodes::index`.
    pub lanes: (usize, usize),
    pub near: f64,
    pub far: f64,
}

pub(crate) fn bands(scenario: &Scenario, trace: &Trace, lanes: &Lanes, view: &View) -> Vec<Band> {
    let spans = cut_spans(trace);
    scenario
        .script
        .iter()
        .filter_map(|entry| {
            if matches!(entry.action, Action::Load { .. }) {
                return load_band(scenario, trace, (lanes, view.text_px), entry);
            }
            let &(from, to) = spans.get(&entry.id)?;
            let name = name_of_cut(scenario, &entry.action)?;
            let (strips, mut islands) = match &entry.action {
                Action::Partition { groups, .. } => partition_strips(
                    trace,
                    lanes,
                    &sides_of(groups),
                    view.focus.as_ref().map(|focus| [(from, to), in_focus((from, to), focus)]),
                ),
                Action::Cut { from, to, .. } => {
                    (strip_at(trace, lanes, *from, *to, view.text_px).into_iter().collect(), Vec::new())
                }
                _ => return None,
            };
            if let Action::Partition { groups, .. } = &entry.action {
                let hues = hues(trace, groups, to, view);
                islands.iter_mut().for_each(|(side, _)| *side = hues[*side]);
            }
            let kind = match entry.action {
                Action::Partition { one_way, .. } => BandKind::Partition { one_way },
                _ => BandKind::CutLink,
            };
            Some(Band {
                entry: entry.id,
                from,
                to,
                name,
                kind,
                strips,
                islands,
                gates: Vec::new(),
                is_early: false,
            })
        })
        .collect()
}

/// The band of a load change. It ends at its `until` or at the next open-ended change for the same clients, whichever
/// is first.
fn load_band(
    scenario: &Scenario,
    trace: &Trace,
    (lanes, text): (&Lanes, f64),
    entry: &Entry,
) -> Option<Band> {
    let Action::Load { percent, client, until, .. } = entry.action else { return None };
    let overrules = |next: &&Entry| {
        next.at > entry.at
            && matches!(next.action, Action::Load { client: of, until: None, .. } if of == client)
    };
    let end = scenario
        .script
        .iter()
        .filter(overrules)
        .map(|next| next.at)
        .fold(until.unwrap_or(Ns::NEVER), Ns::min);
    let node = client.or_else(|| lanes.shown().iter().copied().find(|node| node.is_client()))?;
    let (lane, across) = (trace.nodes().index(node)?, lanes.across(node)?);
    Some(Band {
        entry: entry.id,
        from: (entry.at, 0),
        to: (end, 0),
        name: format!("load {percent} %"),
        kind: BandKind::Load,
        strips: vec![Strip { lanes: (lane, lane), near: across - text * 2.1, far: across - text * 0.6 }],
        islands: Vec::new(),
        gates: Vec::new(),
        is_early: false,
    })
}

/// The hue of each side. Uses the hue of each side's latest epoch if these are all different, and otherwise hues from
/// `FALLBACK_SIDE_HUES`.
fn hues(trace: &Trace, groups: &[Vec<NodeId>], healed: Instant, view: &View) -> Vec<usize> {
    let end = view.focus.as_ref().and_then(|focus| focus.to).or((!view.hide_future).then_some(Ns::NEVER));
    let epoch = |group: &Vec<NodeId>| {
        let now = Key::end_of(end?.min(healed.0.since(Ns(1))));
        let servers = group.iter().filter(|node| !node.is_client());
        servers.filter_map(|&node| trace.status(node, now)?.epoch).max().map(|epoch| usize::from(hue(epoch)))
    };
    let own: Set<usize> = groups.iter().filter_map(epoch).collect();
    if own.len() == groups.len() {
        return groups.iter().filter_map(epoch).collect();
    }
    (0..groups.len()).map(|side| FALLBACK_SIDE_HUES[side % FALLBACK_SIDE_HUES.len()]).collect()
}

/// Adjacent lanes on one side of a partition, as (side, first index, last index) among the shown lanes.
type Run = (usize, usize, usize);

/// Returns a partition's walls, or else a strip and the tinted area of each side.
///
/// If a side is not contiguous, or a message delivered within the focus would cross a wall, a single strip before the
/// first lane replaces the walls. `spans` are the whole partition and its part in focus. Without a focus, the walls stay
/// in place during edits, and get openings for such messages.
fn partition_strips(
    trace: &Trace,
    lanes: &Lanes,
    sides: &Sides,
    spans: Option<[(Instant, Instant); 2]>,
) -> (Vec<Strip>, Vec<(usize, Strip)>) {
    let shown = lanes.shown();
    let lane = |index: usize| trace.nodes().index(shown[index]).unwrap_or(0);
    let across = |index: usize| lanes.across_at(lane(index)).unwrap_or(0.0);
    // The boundary between the lane at `index` and the previous one.
    let border = |index: usize| match index {
        0 => lanes.from,
        _ if index == shown.len() => (across(index - 1) + lanes.gap_of(shown[index - 1]) / 2.0).max(lanes.to),
        _ => (across(index - 1) + across(index)) / 2.0,
    };
    let mut runs: Vec<Run> = Vec::new();
    for (index, &side) in shown.iter().enumerate().filter_map(|(index, node)| Some((index, sides.get(node)?)))
    {
        match runs.last_mut() {
            Some(run) if run.0 == side && run.2 + 1 == index => run.2 = index,
            _ => runs.push((side, index, index)),
        }
    }
    if runs.iter().all(|run| run.0 == runs[0].0) {
        return (Vec::new(), Vec::new());
    }
    let half = (lanes.gap * 0.19).min(14.0);
    let wall = |index: usize| Strip {
        lanes: (lane(index - 1), lane(index)),
        near: border(index) - half,
        far: border(index) + half,
    };
    // Prefer walls that no message of the whole partition crosses: a client that is silent in the focus may show its
    // side later. Fall back to the messages in the focus.
    if let Some(walls) = (0..2).find_map(|index| walls(trace, lanes, &runs, spans.map(|it| it[index]))) {
        return (walls.into_iter().map(wall).collect(), Vec::new());
    }

    let strips = vec![Strip { lanes: (lane(0), lane(0)), near: lanes.from, far: lanes.from + half * 1.8 }];
    let island = |&(side, first, last): &Run| {
        (side, Strip { lanes: (lane(first), lane(last)), near: border(first), far: border(last + 1) })
    };
    (strips, runs.iter().map(island).collect())
}

/// The indices of the shown lanes that have a wall before them. `None` if walls would mislead.
fn walls(trace: &Trace, lanes: &Lanes, runs: &[Run], span: Option<(Instant, Instant)>) -> Option<Vec<usize>> {
    if !lie_together(runs.iter().map(|run| run.0)) {
        return None;
    }
    let ways = span
        .into_iter()
        .flat_map(|span| talks(trace, span))
        .filter_map(|(from, to)| lanes.across(from).zip(lanes.across(to)));
    let ways: Vec<(f64, f64)> = ways.map(|(one, other)| (one.min(other), one.max(other))).collect();
    let is_free = |&index: &usize| {
        let across = lanes.across(lanes.shown()[index]).unwrap_or(0.0);
        !ways.iter().any(|&(near, far)| near < across && across <= far)
    };
    let borders = runs.windows(2).filter(|pair| pair[0].0 != pair[1].0);
    borders.map(|pair| (pair[0].2 + 1..=pair[1].1).find(is_free)).collect()
}

fn strip_at(trace: &Trace, lanes: &Lanes, from: NodeId, to: NodeId, text: f64) -> Option<Strip> {
    let (sender, receiver) = (lanes.across(from)?, lanes.across(to)?);
    let side = if sender < receiver { -1.0 } else { 1.0 };
    let index = trace.nodes().index(to)?;
    let (one, other) = (receiver + side * text * 0.7, receiver + side * text * 1.4);
    Some(Strip { lanes: (index, index), near: one.min(other), far: one.max(other) })
}

impl Band {
    /// A strip's (start, end) along the axis, on its near and on its far side.
    pub fn span(&self, strip: &Strip, event_layout: &EventLayout) -> [(f64, f64); 2] {
        [strip.lanes.0, strip.lanes.1].map(|lane| {
            let x = |at| {
                if self.is_early {
                    event_layout.axis.first_x_of(at)
                } else {
                    event_layout.axis.x_on(lane, at)
                }
            };
            let end = if self.to.0 == Ns::NEVER { f64::INFINITY } else { x(self.to) };
            (x(self.from), end.min(event_layout.end))
        })
    }
}

/// Ends each cut message at the edge of the band that cuts it, and opens a gate in the wall for each delivered message.
/// Keeps the crosses of all lost messages off the lanes.
pub(crate) fn stop_at_bands(
    bands: &mut [Band],
    trace: &Trace,
    lanes: &Lanes,
    event_layout: &mut EventLayout,
) {
    let nodes = trace.nodes();
    let mut arrows = std::mem::take(&mut event_layout.arrows);
    let is_stopped = |arrow: &Arrow| arrow.held || matches!(arrow.fate, FateKind::Cut | FateKind::Dropped);
    for arrow in arrows.iter_mut().filter(|arrow| is_stopped(arrow) && !arrow.hidden) {
        let link = (nodes.at(arrow.from), nodes.at(arrow.to));
        let mut cuts = trace.cuts().iter().filter(|cut| (cut.sender, cut.receiver) == link);
        let cut = cuts.find(|cut| match arrow.fate {
            FateKind::Cut => cut.from <= arrow.over && arrow.over < cut.to,
            _ => arrow.sent < cut.to && event_layout.axis.x_on(arrow.to, cut.from) < arrow.x1,
        });
        let wall = cut.and_then(|cut| {
            let band = bands.iter().find(|band| band.entry == cut.entry)?;
            let (y0, y1) = (lanes.across_at(arrow.from)?, lanes.across_at(arrow.to)?);
            crossing(band, event_layout, (arrow.x0, y0), (arrow.x1, y1))
        });

        let Some(shaft) = Shaft::of(arrow, lanes) else { continue };
        arrow.wall = wall.map(|wall| shaft.beside_lanes(wall, lanes));
        if !arrow.held {
            arrow.part = shaft.beside_lanes(arrow.part, lanes);
        }
        if arrow.fate == FateKind::Cut {
            arrow.part = *arrow.wall.get_or_insert(arrow.part);
        }
    }
    event_layout.arrows = arrows;
    open_gates(bands, lanes, event_layout);
}

pub(crate) fn open_gates(bands: &mut [Band], lanes: &Lanes, event_layout: &EventLayout) {
    for band in bands.iter_mut().filter(|band| band.kind.is_partition()) {
        band.gates = band.strips.iter().flat_map(|strip| gates(band, strip, lanes, event_layout)).collect();
    }
}

fn gates(band: &Band, strip: &Strip, lanes: &Lanes, event_layout: &EventLayout) -> Vec<Gate> {
    let [(begin, end), _] = band.span(strip, event_layout);
    let gate = |arrow: &Arrow| {
        let (y0, y1) = (lanes.across_at(arrow.from)? + arrow.lift.0, lanes.across_at(arrow.to)?);
        let meets = |across: f64| at(arrow.x0 + (arrow.x1 - arrow.x0) * (across - y0) / (y1 - y0), across);
        let way = (y0.min(y1) < strip.near && strip.far < y0.max(y1))
            .then(|| [meets(strip.near), meets(strip.far)])?;
        way.iter().any(|place| (begin..end).contains(&place.along)).then_some(Gate { sent: arrow.sent, way })
    };
    let drawn = event_layout
        .arrows
        .iter()
        .filter(|arrow| arrow.fate == FateKind::Delivered && !arrow.hidden && !arrow.folded);
    drawn.filter_map(gate).collect()
}

/// The fraction of an arrow at which it meets the band.
fn crossing(
    band: &Band,
    event_layout: &EventLayout,
    (x0, y0): (f64, f64),
    (x1, y1): (f64, f64),
) -> Option<f64> {
    let meets = band.strips.iter().filter_map(|strip| {
        let edge = if y0 < y1 { strip.near } else { strip.far };
        let part = (edge - y0) / (y1 - y0);
        if !(0.0..=1.0).contains(&part) {
            return None;
        }
        let [(begin, _), _] = band.span(strip, event_layout);
        // A message sent before the cut travels at least until the cut begins.
        let late = if x1 > x0 && event_layout.axis.is_timed() { (begin - x0) / (x1 - x0) } else { 0.0 };
        Some(part.max(late).clamp(0.1, 0.94))
    });
    meets.min_by(f64::total_cmp)
}
