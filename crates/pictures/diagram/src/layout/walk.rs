//! Keyboard navigation between marks, along and across lanes, with a one-sentence description of each mark.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::Trace;
use lightcone_sim::words::spoken;
use lightcone_sim::{NodeId, Session};

use crate::base::place::at;
use crate::base::text::grouped;
use crate::base::view::Selected;
use crate::content::names::name_of;
use crate::content::titles::describe_message;
use crate::layout::Layout;
use lightcone_sim::sorted;

/// A direction for keyboard navigation. `On` and `Back` follow time, and `Up` and `Down` cross lanes, whichever way
/// time runs on the screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// The next mark of the lane.
    On,
    /// The previous mark of the lane.
    Back,
    /// The nearest mark of the previous lane.
    Up,
    /// The nearest mark of the next lane.
    Down,
    First,
    Last,
}

impl Layout {
    /// The next mark from `from` in direction `way`, ignoring marks after `until`.
    pub fn walk(&self, trace: &Trace, from: Selected, way: Direction, until: Key) -> Option<Selected> {
        let (node, x) = self.position(trace, from)?;
        // Nodes that share a lane are traversed together.
        let node = self.nodes.index(node).map_or(node, |lane| self.nodes.at(self.lanes.row(lane)));
        let marks = |node| self.marks_of(trace, node, until);
        match way {
            Direction::First => marks(node).first().map(|mark| mark.1),
            Direction::Last => marks(node).last().map(|mark| mark.1),
            Direction::On | Direction::Back => {
                let marks = marks(node);
                let here = marks.iter().position(|mark| mark.1 == from);
                match (here, way) {
                    (Some(here), Direction::On) => marks.get(here + 1),
                    (Some(here), _) => here.checked_sub(1).and_then(|before| marks.get(before)),
                    // A folded event or a single message is not in `marks`, so take the nearest mark in that direction.
                    (None, Direction::On) => marks.iter().find(|mark| mark.0 > x),
                    (None, _) => marks.iter().rev().find(|mark| mark.0 < x),
                }
                .map(|mark| mark.1)
            }
            Direction::Up | Direction::Down => {
                let shown = self.lanes.shown();
                let here = shown.iter().position(|&other| other == node)?;
                let lanes: Vec<NodeId> = match way {
                    Direction::Up => shown[..here].iter().rev().copied().collect(),
                    _ => shown[here + 1..].to_vec(),
                };
                // Skip lanes that have no marks yet.
                lanes.into_iter().find_map(|lane| {
                    let marks = marks(lane);
                    let away = |mark: &&(f64, Selected)| (mark.0 - x).abs();
                    let nearest = marks.iter().min_by(|one, other| away(one).total_cmp(&away(other)));
                    nearest.map(|mark| mark.1)
                })
            }
        }
    }

    /// A mark's (x, y) in the body. For a message, the start of its arrow.
    pub fn mark_at(&self, trace: &Trace, mark: Selected) -> Option<(f64, f64)> {
        let (node, along) = self.position(trace, mark)?;
        Some(self.view.flow.xy(at(along, self.lanes.across(node)?)))
    }

    /// Whether an event has a mark of its own, or a message an arrow.
    pub fn draws(&self, trace: &Trace, mark: Selected) -> bool {
        match mark {
            Selected::Event(id) => {
                self.event_at(id).is_some()
                    && self.nodes.index(id.node).is_some_and(|lane| !self.folds.is_quiet(lane, id.index))
            }
            Selected::Message(id) => self.event_layout.arrow(trace, id).is_some_and(|arrow| !arrow.hidden),
        }
    }

    /// A mark's node and position along the axis.
    pub(crate) fn position(&self, trace: &Trace, mark: Selected) -> Option<(NodeId, f64)> {
        let (node, index) = match mark {
            Selected::Event(id) => (id.node, id.index),
            Selected::Message(id) => {
                if let Some(pulse) = self.pulses.iter().find(|pulse| pulse.stretch.first == id) {
                    return Some((id.node, pulse.x));
                }
                (id.node, trace.message(id)?.event)
            }
        };
        Some((node, self.event_layout.event(self.nodes.index(node)?, index)?))
    }

    /// The marks of a lane, sorted by position: events, and folded series identified by their first message.
    pub(crate) fn marks_of(&self, trace: &Trace, node: NodeId, until: Key) -> Vec<(f64, Selected)> {
        let all =
            self.lanes.together(node).into_iter().flat_map(|node| self.marks_of_one(trace, node, until));
        let mut marks: Vec<(f64, Selected)> = all.collect();
        sorted::sort_by(&mut marks, |one, other| one.0 < other.0);
        marks
    }

    fn marks_of_one(&self, trace: &Trace, node: NodeId, until: Key) -> Vec<(f64, Selected)> {
        let Some(lane) = self.nodes.index(node) else { return Vec::new() };
        let known = trace.node_count_until(node, until);
        let events = (1..=known).filter(|&index| !self.folds.is_quiet(lane, index));
        let mut marks: Vec<(f64, Selected)> = events
            .filter_map(|index| {
                Some((self.event_layout.event(lane, index)?, Selected::Event(EventId { node, index })))
            })
            .collect();
        let pulses = self.pulses.iter().filter(|pulse| pulse.lane == lane);
        let pulses = pulses.filter(|pulse| pulse.stretch.from <= until.instant());
        marks.extend(pulses.map(|pulse| (pulse.x, Selected::Message(pulse.stretch.first))));
        marks
    }

    /// Describes a mark in a sentence. A message's fate is as of `until`.
    pub fn describe(&self, session: &dyn Session, mark: Selected, until: Key) -> String {
        let description = match mark {
            Selected::Event(id) => spoken(session, id),
            Selected::Message(id) => {
                let pulse = self.pulses.iter().find(|pulse| pulse.stretch.first == id);
                match pulse.filter(|pulse| pulse.stretch.messages > 1) {
                    Some(pulse) => Some(format!(
                        "{} sends routine messages {} times, from {} on, {} in all",
                        name_of(session.scenario(), id.node),
                        grouped(pulse.stretch.rounds as usize),
                        pulse.stretch.from.0,
                        grouped(pulse.stretch.messages as usize),
                    )),
                    None => describe_message(session, id, until),
                }
            }
        };
        description.unwrap_or_default()
    }
}
