//! The words that stand beside an event's dot: its fault, the entries that it deletes, its clock's reading.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::skew::{Skew, timestamp};
use lightcone_sim::trace::{EventKind, EventRecord};
use lightcone_sim::words::earliness;
use lightcone_sim::{Ns, Session};

use crate::content::state::after;
use crate::content::state::cells::lost_entries;
use crate::content::status::clock_words;
use crate::content::titles::lost_its_disk;

/// The CSS class and the words of a fault or of its end. A story also says what a node has forgotten, and how wrong its
/// clock is.
pub(crate) fn fault(session: &dyn Session, id: EventId, is_story: bool) -> Option<(&'static str, String)> {
    let event = session.trace().event(id)?;
    Some(match event.kind {
        EventKind::Crash => ("fault-word", "crash".to_owned()),
        EventKind::Amnesia => ("fault-word", "crash, disk lost".to_owned()),
        EventKind::Pause => ("fault-word", "paused".to_owned()),
        EventKind::SlowDisk => ("fault-word", "slow disk".to_owned()),
        EventKind::Timer => ("fault-word", format!("timer {}", earliness(session, id)?)),
        EventKind::Recover if is_story && let Some(names) = forgotten(session, id) => {
            ("fault-word", format!("back, forgot {names}"))
        }
        EventKind::Recover => ("back-word", recovery(session, id, event.at()).to_owned()),
        _ => return None,
    })
}

/// The words of an event that changes a node's clock or speed.
pub(crate) fn change(session: &dyn Session, id: EventId, is_story: bool) -> Option<String> {
    let event = session.trace().event(id)?;
    match event.kind {
        EventKind::Clock
            if is_story
                && let words = clock_words(session.trace(), id.node, event.key)
                && !words.is_empty() =>
        {
            Some(words)
        }
        EventKind::Clock => Some("clock changed".to_owned()),
        EventKind::Slow => Some("slows down".to_owned()),
        _ => None,
    }
}

/// The entries that a server deletes from its log at an event.
pub(crate) fn deletion(session: &dyn Session, id: EventId) -> Option<String> {
    let [before, now] = [id.index - 1, id.index].map(|count| after(session.trace(), id.node, count));
    Some(match lost_entries(session, id.node, before, now)?.as_slice() {
        [only] => format!("deletes {only}"),
        all => format!("deletes {} entries", all.len()),
    })
}

/// The CSS class and the words of the local time at an event that reads its clock. A true reading is left out, unless
/// `compares` is set and another clock is wrong.
pub(crate) fn reading(session: &dyn Session, id: EventId, compares: bool) -> Option<(&'static str, String)> {
    let trace = session.trace();
    let event = trace.event(id)?;
    let is_true = event.local.abs_diff(event.at().0 as i64) < Ns::ms(10).0;
    let is_news = !is_true || compares && Skew::all(trace, event.key).next().is_some();
    let class = if Skew::of(trace, id.node, event.key).is_none() { "state-text" } else { "clock-reading" };
    (is_news && session.simulation().reads_clock(id))
        .then(|| (class, format!("its clock: {}", timestamp(event.local))))
}

fn has_lost_its_disk(session: &dyn Session, recovery: EventId) -> bool {
    let trace = session.trace();
    trace.nodes().index(recovery.node).is_some_and(|lane| lost_its_disk(trace, lane, recovery.index))
}

/// The names of the fields that the node lost in a restart. Lists only those that the protocol's pseudocode marks as
/// reasons for a decision, with `?name`.
fn forgotten(session: &dyn Session, recovery: EventId) -> Option<String> {
    let events =
        &session.trace().lane(recovery.node).filter(|_| !has_lost_its_disk(session, recovery))?.events;
    let (earlier, later) = events.split_at(recovery.index as usize);
    let crash = earlier.iter().rposition(|event| event.kind == EventKind::Crash)?;
    let view = |event: &EventRecord| session.node(recovery.node, event.key)?.view;
    let before = view(earlier[..crash].last()?)?;
    let after = view(later.first()?)?;

    let rules = session.simulation().pseudocode().unwrap_or_default();
    let is_reason = |name| rules.split_whitespace().any(|word| word.strip_prefix('?') == Some(name));
    let lost =
        before.fields.iter().filter(|it| !it.durable && is_reason(it.name) && !after.fields.contains(it));
    let names: Vec<&str> = lost.map(|field| field.name).collect();
    (!names.is_empty()).then(|| names.join(", "))
}

fn recovery(session: &dyn Session, id: EventId, at: Ns) -> &'static str {
    if has_lost_its_disk(session, id) {
        return "back, disk empty";
    }
    let view = session.node(id.node, Key::end_of(at)).and_then(|node| node.view).unwrap_or_default();
    let keeps_state =
        view.fields.is_empty() || !view.log.is_empty() || view.fields.iter().any(|field| field.durable);
    if keeps_state { "back, disk kept" } else { "restart" }
}
