//! Describes a node's status as text: crashed, paused or Byzantine, and the error of its clock.

use lightcone_sim::clock::Segment;
use lightcone_sim::order::Key;
use lightcone_sim::trace::{EventKind, Lane, Trace};
use lightcone_sim::{NodeId, Ns, Session};

use crate::base::text::brief;

use crate::base::view::View;

/// A node's [`clock_error`] with its noun: `clock +40 ms`. Empty for an accurate clock.
pub fn clock_words(trace: &Trace, node: NodeId, now: Key) -> String {
    clock_label(&clock_error(trace, node, now))
}

pub(crate) fn clock_label(error: &str) -> String {
    if error.is_empty() { String::new() } else { format!("clock {error}") }
}

/// Describes the error of a node's clock at `now`, or returns an empty string if it has none. If the node corrects its
/// clock, describes the corrected clock rather than the hardware clock.
pub fn clock_error(trace: &Trace, node: NodeId, now: Key) -> String {
    let Some(clock) = trace.lane(node).map(|lane| &lane.clock) else { return String::new() };
    let corrected = trace.correction(node, now).map(|by| {
        let beyond = clock.wall(now.at, now.rank).saturating_add(by).saturating_sub(now.at.0 as i64);
        // Round the offset so that it stays readable while it changes.
        let step = if beyond.abs() < 1_000_000 { 1_000 } else { 100_000 };
        (beyond + beyond.signum() * step / 2) / step * step
    });
    words_of(clock.segment(now.at, now.rank), now.at, corrected)
}

/// Whether to show clock readings. With a focus and more than three inaccurate clocks, they appear only if the view
/// asks for `clock`.
pub(crate) fn tells_clocks(trace: &Trace, view: &View) -> bool {
    let is_off = |segment: &Segment| !words_of(segment, segment.from, None).is_empty();
    let mut off = trace.lanes().filter(|(_, lane)| lane.clock.segments().iter().any(is_off));
    let is_named = view.state.iter().flatten().any(|name| name == "clock");
    view.focus.is_none() || is_named || off.nth(3).is_none()
}

/// The maximum text length of a clock offset that is shown exactly. A longer offset is rounded, since the user is
/// unlikely to have typed it.
const MAX_EXACT_OFFSET_LENGTH: usize = 10;

pub(crate) fn words_of(segment: &Segment, now: Ns, corrected: Option<i64>) -> String {
    // Include the drift accumulated before this segment, so that a clock set to true time shows no offset.
    let drifted = (segment.monotonic as i64).saturating_sub(segment.from.0 as i64);
    let offset = corrected.unwrap_or_else(|| segment.offset_at(now).saturating_add(drifted));
    let drift_ppm = segment.drift_ppm;
    let mut parts = Vec::new();
    match segment.rate_ppm {
        _ if segment.stands => parts.push("stopped".to_owned()),
        -1_000_000 => parts.push("stopped".to_owned()),
        ..-1_000_000 => parts.push("backward".to_owned()),
        _ => {}
    }
    if drift_ppm != 0 {
        let sign = if drift_ppm < 0 { '−' } else { '+' };
        let percent = drift_ppm.unsigned_abs() as f64 / 1e4;
        let amount = if percent >= 0.1 {
            let text = format!("{percent:.1}");
            format!("{} %", text.trim_end_matches('0').trim_end_matches('.'))
        } else {
            format!("{} ppm", drift_ppm.unsigned_abs())
        };
        parts.push(format!("{sign}{amount}"));
    }
    if offset != 0 {
        let sign = if offset < 0 { '−' } else { '+' };
        let exact = Ns(offset.unsigned_abs());
        let is_short = exact.to_string().len() <= MAX_EXACT_OFFSET_LENGTH;
        parts.push(format!("{sign}{}", if is_short { exact.to_string() } else { brief(exact) }));
    }
    if segment.uncertainty != 0 {
        parts.push(format!("±{}", Ns(segment.uncertainty)));
    }
    if corrected.is_some() {
        parts.push("set".to_owned());
    }
    parts.join(", ")
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Condition {
    Healthy,
    NotStarted,
    Down,
    DiskLost,
    /// At least one of the nodes that share a lane is down.
    SomeDown,
    Paused,
    Byzantine,
    /// The node acts as leader, but a later epoch has another.
    Stale,
}

impl Condition {
    pub fn is_down(self) -> bool {
        matches!(self, Condition::Down | Condition::DiskLost)
    }

    pub fn words(self) -> &'static str {
        match self {
            Condition::Healthy => "",
            Condition::NotStarted => "not started yet",
            Condition::Down => "down",
            Condition::DiskLost => "down, disk lost",
            Condition::SomeDown => "some are down",
            Condition::Paused => "paused",
            Condition::Byzantine => "byzantine",
            Condition::Stale => "stale",
        }
    }
}

/// The condition in which a node's faults have left it.
pub(crate) fn condition(trace: &Trace, node: NodeId, now: Key) -> Condition {
    Faults::default().condition(trace, node, now)
}

/// A server's role, if it has had no other up to `now`. `None` if all servers began with that role.
pub(crate) fn lasting_role(trace: &Trace, node: NodeId, now: Key) -> Option<&'static str> {
    let first_role = |lane: &Lane| lane.statuses.iter().find_map(|&(_, status)| Some(status?.role));
    let lane = trace.lane(node).filter(|_| !node.is_client())?;
    let role = first_role(lane)?;

    let count = trace.node_count_until(node, now);
    let mut past = lane.statuses.iter().take_while(|&&(from, _)| from <= count);
    let has_lasted = past.all(|(_, status)| status.is_none_or(|status| status.role == role));

    let servers = trace.lanes().filter(|(other, _)| !other.is_client());
    let is_shared = servers.filter_map(|(_, lane)| first_role(lane)).all(|other| other == role);
    (has_lasted && !is_shared).then_some(role)
}

/// The events that change one node's condition, among its first `scanned` events.
#[derive(Debug, Default)]
pub(crate) struct Faults {
    scanned: usize,
    /// Indices into the lane's events, ascending.
    places: Vec<usize>,
}

impl Faults {
    pub fn condition(&mut self, trace: &Trace, node: NodeId, now: Key) -> Condition {
        use EventKind::{Amnesia, Boot, Byzantine, Crash, Honest, Pause, Recover, Resume};
        let events = trace.lane(node).map_or(&[][..], |lane| &lane.events);
        let count = events.len().min(trace.node_count_until(node, now) as usize);
        self.places.extend((self.scanned..count).filter(|&index| {
            matches!(
                events[index].kind,
                Boot | Crash | Amnesia | Recover | Pause | Resume | Byzantine | Honest
            )
        }));
        self.scanned = self.scanned.max(count);
        let past = self.places.iter().filter(|&&index| index < count).map(|&index| events[index].kind);
        let last = |honesty| past.clone().rfind(|kind| matches!(kind, Byzantine | Honest) == honesty);
        match (last(false), last(true)) {
            (Some(Crash), _) => Condition::Down,
            (Some(Amnesia), _) => Condition::DiskLost,
            (Some(Pause), _) => Condition::Paused,
            (_, Some(Byzantine)) => Condition::Byzantine,
            _ => Condition::Healthy,
        }
    }
}

pub(crate) fn status_text(session: &dyn Session, node: &str, line: &Lane, status: usize) -> String {
    match line.statuses[status].1 {
        None => format!("{node} is down"),
        Some(status) if status.role.is_empty() => node.to_owned(),
        Some(status) => format!("{node}, {}", session.role_words(status)),
    }
}
