//! Lists a run in total order: events, message fates and invariant violations.
//!
//! A message's fate comes just before the event that handles it, or at the time of its loss. Messages still in flight
//! come last. A violation follows the event that caused it.

mod json;
mod people;

use std::io;
use std::iter::Peekable;
use std::slice;

use lightcone_sim::ids::{EventId, MsgId, TimerId};
use lightcone_sim::monitor::Violation;
use lightcone_sim::order::Key;
use lightcone_sim::trace::{Cause, EventRecord, FateKind, MessageRecord, Trace};
use lightcone_sim::{Ns, Session};

#[derive(Clone, Copy, Debug)]
pub enum Line<'a> {
    Event(EventId, &'a EventRecord),
    /// A message's delivery or loss. The time is `None` if the message is still in flight.
    Fate(MsgId, &'a MessageRecord, Option<Ns>),
    Violation(&'a Violation),
}

/// Iterates over the computed part of a run, up to a given time.
pub struct Lines<'a> {
    trace: &'a Trace,
    events: slice::Iter<'a, EventId>,
    violations: Peekable<slice::Iter<'a, Violation>>,
    /// In total order, with in-flight messages last.
    fates: Peekable<std::vec::IntoIter<(Key, MsgId)>>,
    /// The most recently returned event.
    last: Option<EventId>,
}

impl<'a> Lines<'a> {
    pub fn new(trace: &'a Trace, until: Ns) -> Lines<'a> {
        let end = until.min(trace.reached());
        let events = trace.order()[..trace.count_until(Key::end_of(end))].iter();
        let sent = trace.messages().filter(|(_, message)| message.sent.0 <= end);
        let mut fates: Vec<(Key, MsgId)> = sent
            .map(|(id, message)| {
                let over = message.fate.kind != FateKind::InFlight && message.fate.at.0 <= end;
                (if over { Key::fate(message.fate.at, message.to, id) } else { UNDER_WAY }, id)
            })
            .collect();
        fates.sort();
        let violations = trace.violations().iter().peekable();
        Lines { trace, events, violations, fates: fates.into_iter().peekable(), last: None }
    }

    fn fate_before(&mut self, key: Key) -> Option<Line<'a>> {
        let (at, id) = self.fates.next_if(|&(at, _)| at < key)?;
        let message = self.trace.message(id)?;
        Some(Line::Fate(id, message, (at != UNDER_WAY).then_some(at.at)))
    }
}

/// The sort key of in-flight messages: after all events.
const UNDER_WAY: Key = Key::end_of(Ns(u64::MAX - 1));

impl<'a> Iterator for Lines<'a> {
    type Item = Line<'a>;

    fn next(&mut self) -> Option<Line<'a>> {
        if let Some(violation) = self.violations.next_if(|violation| Some(violation.event) == self.last) {
            return Some(Line::Violation(violation));
        }
        let Some(&id) = self.events.as_slice().first() else {
            return self.fate_before(Key::end_of(Ns::NEVER));
        };
        let event = self.trace.event(id)?;
        if let Some(fate) = self.fate_before(event.key) {
            return Some(fate);
        }
        self.events.next();
        self.last = Some(id);
        Some(Line::Event(id, event))
    }
}

pub fn write_json(session: &dyn Session, until: Ns, to: &mut dyn io::Write) -> io::Result<()> {
    Lines::new(session.trace(), until).try_for_each(|line| json::write(session, line, to))
}

/// Writes a run as readable text: one line per event, lost message and violation.
pub fn write_text(session: &dyn Session, until: Ns, to: &mut dyn io::Write) -> io::Result<()> {
    let columns = people::Columns::of(session, until);
    Lines::new(session.trace(), until).try_for_each(|line| columns.write(session, line, to))
}

/// A short label for an event: its message, timer, request or log text. Does not recompute the node's state.
pub(crate) fn label(session: &dyn Session, id: EventId, event: &EventRecord) -> String {
    if let Some(words) = session.words(id) {
        return words.to_owned();
    }
    let node = id.node;
    match event.cause {
        Cause::Message(id) => session.written_label(id),
        Cause::Timer(seq) => session.simulation().timer(TimerId { node, seq }),
        Cause::Op(index) => {
            let op = session.trace().lane(node).and_then(|lane| lane.ops.get(index as usize));
            op.and_then(|op| session.op(op.id)).map(|(request, _)| request)
        }
        _ => None,
    }
    .unwrap_or_else(|| event.kind.name().to_owned())
}
