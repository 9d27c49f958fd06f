//! The search index: a run's searchable content as one text.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::trace::{FateKind, Instant, Trace};
use lightcone_sim::{Ns, Session};

use crate::content::critical::requests;
use crate::content::search::motif::Motif;
use crate::content::search::occurrences::occurrences;
use crate::content::search::pattern;
use crate::content::search::query::{Criterion, Query, Term, Trait};
use crate::content::table::{SORTS, is_error};
use lightcone_sim::words::sentence;

/// The results of a query, in run order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Matches {
    /// All events of all matches.
    pub events: Vec<EventId>,
    /// The first event of each match. Matches that begin at one event count as one.
    pub starts: Vec<EventId>,
}

/// The lower-cased text of all events of a run, and other data that queries need.
#[derive(Debug)]
pub struct Index {
    events: Vec<EventId>,
    text: String,
    /// The end offset of each event in `text`.
    ends: Vec<usize>,
    /// Message fates after this key are treated as unknown.
    known: Key,
    /// Requests with their durations, in run order.
    requests: Vec<(EventId, Ns)>,
}

impl Index {
    /// Indexes the events up to `until`. Later message fates are treated as unknown.
    pub fn new(session: &dyn Session, until: Key) -> Index {
        let trace = session.trace();
        let events = trace.order()[..trace.count_until(until)].to_vec();
        let (mut text, mut ends) = (String::new(), Vec::with_capacity(events.len()));
        for &event in &events {
            push_lower(&mut text, &sentence(session, event, until));
            // Skip the random span ids, which would match searches such as `db` or `500` by chance.
            let attributes =
                session.spans().span(event).map(|span| span.attributes).unwrap_or_default().lines();
            for line in attributes
                .filter(|line| !line.starts_with("span_id=") && !line.starts_with("parent_span_id="))
            {
                text.push('\n');
                push_lower(&mut text, line);
            }
            // Queries contain no NUL, so a match cannot span two events.
            text.push('\0');
            ends.push(text.len());
        }
        let is_known = |&(event, lasted): &(EventId, Ns)| {
            trace.event(event).is_some_and(|event| event.key <= until && event.at() + lasted <= until.at)
        };
        let requests = requests(session).into_iter().filter(is_known).collect();
        Index { events, text, ends, known: until, requests }
    }

    pub fn find(&self, session: &dyn Session, query: &Query) -> Vec<EventId> {
        self.matches(session, query).events
    }

    pub fn matches(&self, session: &dyn Session, query: &Query) -> Matches {
        if query.is_empty() {
            return Matches { events: self.events.clone(), starts: self.events.clone() };
        }
        let steps: Vec<_> = query.steps.iter().map(|step| self.matching(session, &step.terms)).collect();
        let links: Vec<_> = query.steps.iter().skip(1).map(|step| step.link).collect();
        let found = match &query.motif {
            Some(motif) => self.occurring(session.trace(), motif, &steps[0]),
            None => pattern::joined(session.trace(), &self.events, steps, &links),
        };
        let among = |steps: &[Vec<bool>]| {
            let places = (0..self.events.len()).filter(|&index| steps.iter().any(|step| step[index]));
            places.map(|index| self.events[index]).collect()
        };
        Matches { events: among(&found), starts: among(&found[..1]) }
    }

    /// Returns two masks over the events: those that start an occurrence of `motif`, and those that are part of one. An
    /// occurrence must contain a `wanted` event.
    fn occurring(&self, trace: &Trace, motif: &Motif, wanted: &[bool]) -> Vec<Vec<bool>> {
        let place = |&id: &EventId| Some(trace.count_until(trace.event(id)?.key) - 1);
        let is_wanted = |events: &[EventId]| events.iter().filter_map(place).any(|place| wanted[place]);
        let (mut starts, mut all) = (vec![false; self.events.len()], vec![false; self.events.len()]);
        for events in occurrences(trace, &self.events, motif, &is_wanted) {
            let places = events.iter().filter_map(place).inspect(|&place| all[place] = true);
            if let Some(first) = places.min() {
                starts[first] = true;
            }
        }
        vec![starts, all]
    }

    /// For each event, whether it matches all `terms`.
    fn matching(&self, session: &dyn Session, terms: &[Term]) -> Vec<bool> {
        let mut found = vec![true; self.events.len()];
        // Check cheap terms first; each text term takes one pass over the whole index.
        let (texts, others): (Vec<&Term>, Vec<&Term>) =
            terms.iter().partition(|term| matches!(term.what, Criterion::Text(_)));
        for term in others {
            let slowest = self.slowest();
            for (found, &event) in found.iter_mut().zip(&self.events) {
                *found = *found && self.is(session, event, &term.what, slowest) != term.not;
            }
        }
        for term in texts {
            let Criterion::Text(text) = &term.what else { continue };
            let has = self.with_text(text);
            for (found, has) in found.iter_mut().zip(has) {
                *found = *found && has != term.not;
            }
        }
        found
    }

    /// For each event, whether its text contains `text`.
    fn with_text(&self, text: &str) -> Vec<bool> {
        let mut has = vec![false; self.ends.len()];
        let (mut from, mut event) = (0, 0);
        while let Some(index) = self.text.get(from..).and_then(|rest| rest.find(text)) {
            let index = from + index;
            event += self.ends[event..].partition_point(|&end| end <= index);
            let Some(&end) = self.ends.get(event) else { break };
            has[event] = true;
            from = end;
        }
        has
    }

    fn slowest(&self) -> Option<EventId> {
        let longest = self.requests.iter().map(|&(_, lasted)| lasted).max()?;
        self.requests.iter().find(|&&(_, lasted)| lasted == longest).map(|&(event, _)| event)
    }

    fn is(&self, session: &dyn Session, id: EventId, what: &Criterion, slowest: Option<EventId>) -> bool {
        let trace = session.trace();
        let Some(event) = trace.event(id) else { return false };
        match what {
            Criterion::Text(_) => false,
            Criterion::Host(hosts) => hosts.contains(&id.node),
            Criterion::Kind(kinds) => kinds.iter().any(|&kind| SORTS[kind].1.contains(&event.kind)),
            Criterion::After(time) => event.at() >= *time,
            Criterion::Before(time) => event.at() < *time,
            Criterion::Longer(length) => self.lasted(session, id).is_some_and(|lasted| lasted > *length),
            Criterion::Shorter(length) => self.lasted(session, id).is_some_and(|lasted| lasted < *length),
            Criterion::Is(Trait::Error) => {
                is_error(session, id) || trace.violations().iter().any(|violation| violation.event == id)
            }
            Criterion::Is(Trait::Lost) => has_lost(trace, id, self.known.instant()),
            Criterion::Is(Trait::Request) => self.request(trace, id).is_some(),
            Criterion::Is(Trait::Slowest) => slowest == Some(id),
        }
    }

    /// The duration of a span or a client's call.
    fn lasted(&self, session: &dyn Session, id: EventId) -> Option<Ns> {
        session.spans().lasted(id).or_else(|| self.request(session.trace(), id))
    }

    fn request(&self, trace: &Trace, id: EventId) -> Option<Ns> {
        let key = |id: EventId| trace.event(id).map(|event| event.key);
        let found = self.requests.binary_search_by_key(&key(id), |&(event, _)| key(event)).ok()?;
        Some(self.requests[found].1)
    }
}

/// Whether any message that the event sent was lost by the time `known`.
fn has_lost(trace: &Trace, id: EventId, known: Instant) -> bool {
    let messages = trace.sends(id).filter_map(|seq| trace.message(MsgId::new(id.node, seq)));
    let mut fates = messages.map(|message| message.fate_at(known));
    fates.any(|fate| matches!(fate, FateKind::Dropped | FateKind::Cut | FateKind::ToCrashed))
}

fn push_lower(to: &mut String, text: &str) {
    if text.is_ascii() {
        let from = to.len();
        to.push_str(text);
        to[from..].make_ascii_lowercase();
    } else {
        to.push_str(&text.to_lowercase());
    }
}
