//! The item being dragged in the diagram, and a preview of what dropping it would do.

use lightcone_diagram::{Layout, Target};
use lightcone_sim::ids::{EntryId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::trace::Cause;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

use crate::sandbox::diagram::edges::{find, moved, with_end, with_start};
use crate::state::doc::{Editing, Intervention};
use crate::state::words;

/// A press within this many px of a lane grabs the lane.
const ON_LANE: f64 = 8.0;
/// The change in a clock's offset per px dragged, in ns. `DRIFT_PER_PX` is the change in its drift, in ppm.
const SKEW_PER_PX: i64 = 5_000_000;
const DRIFT_PER_PX: i64 = 5_000;
/// A partition dragged out at least this many px along the time axis gets an end time. A shorter drag makes it
/// open-ended.
const MIN_TIMED_PARTITION_PX: f64 = 24.0;

/// A point in the diagram's body, in px along the time axis and across the lanes.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Place {
    pub along: f64,
    pub across: f64,
}

/// The item being dragged.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Handle {
    /// The playhead.
    Now,
    /// A message's arrowhead.
    Head(MsgId),
    /// The start of a script entry with a duration, such as a cut.
    Begin(EntryId),
    /// The end of a script entry with a duration.
    End(EntryId),
    /// An event caused by a script entry, and the node on whose lane it is drawn.
    Intervention(EntryId, NodeId),
    /// A span of a lane.
    Lane(NodeId),
    /// A node's clock, dragged with Shift by the name at the head of its lane.
    Clock(NodeId),
    /// The empty space between lanes. Dragging there creates a partition.
    Field,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Pull {
    pub handle: Handle,
    pub from: Place,
    pub to: Place,
}

/// The action to take on drop.
#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    Go(Key),
    Do(Intervention),
    /// Opens the menu of faults for a node between two times.
    Ask(NodeId, Ns, Ns),
}

/// The preview shape of a drag.
#[derive(Clone, Debug, PartialEq)]
pub enum Ghost {
    /// No shape, only the description.
    Words,
    /// A line across all lanes.
    Line(f64),
    Arrow(Place, Place),
    /// A span of a lane, or of several: from, to.
    Area(Place, Place),
}

/// The effect of dropping at the current position, with its preview and description.
#[derive(Clone, Debug, PartialEq)]
pub struct Proposal {
    pub outcome: Outcome,
    pub ghost: Ghost,
    pub words: String,
}

/// Returns the item that a press grabs. Only a `fine` pointer (mouse or pen) grabs lanes, clocks and empty space; a
/// finger scrolls there.
pub fn handle(
    target: Option<Target>,
    place: Place,
    layout: &Layout,
    session: &dyn Session,
    (fine, in_heads): (bool, bool),
) -> Option<Handle> {
    if !Editing::of(session.scenario()).can_intervene {
        return (target == Some(Target::Now)).then_some(Handle::Now);
    }
    let lane = Handle::Lane;
    let held = match target {
        Some(Target::Lane(node)) if in_heads => Handle::Clock(node),
        _ if in_heads => return None,
        Some(Target::Now) => return Some(Handle::Now),
        Some(Target::Head(id)) => return Some(Handle::Head(id)),
        Some(Target::Begin(id)) => return Some(Handle::Begin(id)),
        Some(Target::End(id)) => return Some(Handle::End(id)),
        Some(Target::Event(id)) => match session.trace().event(id).map(|event| event.cause) {
            Some(Cause::Entry(entry)) => return Some(Handle::Intervention(entry, id.node)),
            _ => lane(id.node),
        },
        Some(Target::Lane(node)) => lane(node),
        _ => {
            let near = layout.lane_at(place.across).filter(|&node| {
                layout.lane_y(node).is_some_and(|lane| (lane - place.across).abs() < ON_LANE)
            });
            near.map_or(Handle::Field, lane)
        }
    };
    fine.then_some(held)
}

pub fn propose(
    pull: &Pull,
    layout: &Layout,
    session: &dyn Session,
    scenario: &Scenario,
    now: Key,
) -> Option<Proposal> {
    let at = |along: f64| snapped(layout, along);
    let there = at(pull.to.along);
    let change = |entry: Entry, place: f64| Proposal {
        ghost: Ghost::Line(place),
        words: format!("{}: {}", words::clock(entry.at), words::action(&entry.action, scenario, session)),
        outcome: Outcome::Do(Intervention::Change(entry)),
    };
    Some(match pull.handle {
        Handle::Now => Proposal {
            outcome: Outcome::Go(Key::end_of(layout.time_at(pull.to.along.max(0.0)))),
            ghost: Ghost::Words,
            words: String::new(),
        },
        Handle::Head(message) => propose_arrival(message, there, layout, session, scenario)?,
        Handle::Begin(id) => change(with_start(find(scenario, id)?, there), pull.to.along),
        Handle::End(id) => change(with_end(find(scenario, id)?, there), pull.to.along),
        Handle::Intervention(id, _) => change(moved(find(scenario, id)?, there), pull.to.along),
        Handle::Lane(node) if layout.lane_at(pull.to.across) != Some(node) => {
            let edge = layout.lane_y(node)? - (pull.to.across - pull.from.across).signum();
            return propose_partition(
                &Pull { from: Place { across: edge, ..pull.from }, ..*pull },
                layout,
                scenario,
                now,
            );
        }
        Handle::Lane(node) => {
            let (from, to) = ordered(at(pull.from.along), there);
            let across = layout.lane_y(node)?;
            Proposal {
                outcome: Outcome::Ask(node, from, to),
                ghost: Ghost::Area(
                    Place { along: pull.from.along, across: across - ON_LANE },
                    Place { along: pull.to.along, across: across + ON_LANE },
                ),
                words: format!(
                    "{}, {} to {}: crash, pause or cut it off",
                    words::name(scenario, node),
                    words::clock(from),
                    words::clock(to)
                ),
            }
        }
        Handle::Clock(node) => clock(node, pull, session, scenario, now),
        Handle::Field => propose_partition(pull, layout, scenario, now)?,
    })
}

/// Proposes that a message arrives at `at`, but no earlier than just after it was sent.
fn propose_arrival(
    message: MsgId,
    at: Ns,
    layout: &Layout,
    session: &dyn Session,
    scenario: &Scenario,
) -> Option<Proposal> {
    let record = session.trace().message(message)?;
    let at = at.max(record.sent.0 + Ns(1));
    let ((x, y), (u, v)) = layout.message_at(session, message)?;
    let flow = layout.view().flow;
    let place = |x, y| match flow {
        lightcone_diagram::Flow::LeftToRight => Place { along: x, across: y },
        lightcone_diagram::Flow::TopToBottom => Place { along: y, across: x },
    };
    let (from, to) = (place(x, y), place(u, v));
    let late = at.since(record.sent.0);
    let first = if late <= Ns(1) {
        "as soon as it is sent".to_owned()
    } else {
        format!("after {}", words::span(late))
    };
    Some(Proposal {
        outcome: Outcome::Do(Intervention::Arrive(message, at)),
        ghost: Ghost::Arrow(from, Place { along: layout.x_on(record.to, (at, 0)), ..to }),
        words: format!(
            "{} arrives at {}, {first}",
            words::message(message, scenario, session),
            words::clock(at)
        ),
    })
}

/// Dragging along the time axis changes a clock's offset. Dragging across changes its drift.
fn clock(node: NodeId, pull: &Pull, session: &dyn Session, scenario: &Scenario, now: Key) -> Proposal {
    let (along, across) = (pull.to.along - pull.from.along, pull.from.across - pull.to.across);
    let clock = session.trace().lane(node).map(|lane| *lane.clock.segment(now.at, now.rank));
    let set = clock.map_or((0, 0), |segment| (segment.offset, segment.drift_ppm));
    let (offset, drift_ppm) = if along.abs() >= across.abs() {
        let offset = set.0 + (along / 2.0).round() as i64 * 2 * SKEW_PER_PX;
        (Some(offset), None)
    } else {
        (None, Some((set.1 + (across / 2.0).round() as i64 * 2 * DRIFT_PER_PX).max(-900_000)))
    };
    let action = Action::clock(node, offset, drift_ppm);
    Proposal {
        words: format!("{}, from {} on", words::action(&action, scenario, session), words::clock(now.at)),
        outcome: Outcome::Do(Intervention::Now(action)),
        ghost: Ghost::Words,
    }
}

/// Proposes a partition between the lanes that the drag covers and the rest. A drag along the gap between two lanes
/// splits the nodes at that gap.
fn propose_partition(pull: &Pull, layout: &Layout, scenario: &Scenario, now: Key) -> Option<Proposal> {
    let (low, high) = ordered_px(pull.from.across, pull.to.across);
    let is_long = (pull.to.along - pull.from.along).abs() >= MIN_TIMED_PARTITION_PX;
    let mut lanes = scenario.node_set().iter().filter_map(|node| layout.lane_y(node));
    let is_line = is_long && !lanes.any(|lane| low <= lane && lane <= high);

    let low = if is_line { f64::NEG_INFINITY } else { low };
    let swept = |&node: &NodeId| layout.lane_y(node).is_some_and(|lane| low <= lane && lane <= high);
    let nodes = scenario.node_set();
    let inside: Vec<NodeId> = nodes.iter().filter(swept).collect();
    // Unless the drag covers a client, clients can still reach all servers, as when a switch between machine rooms
    // fails.
    let clients = inside.iter().any(|node| node.is_client());
    let outside: Vec<NodeId> =
        nodes.iter().filter(|node| !swept(node) && (clients || !node.is_client())).collect();
    if inside.is_empty() || outside.is_empty() {
        return None;
    }

    // A story draws nothing beyond the playhead, so a partition that started later would be invisible. Start it at the
    // playhead instead.
    let (from, to) = ordered(snapped(layout, pull.from.along), snapped(layout, pull.to.along));
    let is_now = !Editing::of(scenario).has_times || layout.is_story() && (is_line || from >= now.at);
    let until = (is_long && !is_now).then_some(to);
    let ending = until.map_or("until it is healed".to_owned(), |to| format!("to {}", words::clock(to)));
    let start = if is_now { "from now".to_owned() } else { words::clock(from) };
    Some(Proposal {
        ghost: match until {
            _ if is_line => Ghost::Arrow(pull.from, pull.to),
            Some(_) => Ghost::Area(pull.from, pull.to),
            None => Ghost::Area(pull.from, Place { along: layout.length(), ..pull.to }),
        },
        words: format!(
            "{} cut off from {}, {start} {ending}",
            words::list(&inside, scenario),
            words::list(&outside, scenario)
        ),
        outcome: Outcome::Do(Intervention::at(
            (!is_now).then_some(from),
            Action::Partition { groups: vec![inside, outside], until, one_way: false },
        )),
    })
}

fn ordered(a: Ns, b: Ns) -> (Ns, Ns) {
    if a <= b { (a, b) } else { (b, a) }
}

fn ordered_px(a: f64, b: f64) -> (f64, f64) {
    if a <= b { (a, b) } else { (b, a) }
}

/// Returns the time at a position, rounded to the largest power of ten that fits in one px, so that dragged times are
/// readable in the script.
pub(crate) fn snapped(layout: &Layout, along: f64) -> Ns {
    let along = along.max(0.0);
    let at = layout.time_at(along);
    let wide = layout.time_at(along + 1.0).since(at).0;
    let mut unit = 1;
    while unit * 10 <= wide {
        unit *= 10;
    }
    Ns((at.0 + unit / 2) / unit * unit)
}
