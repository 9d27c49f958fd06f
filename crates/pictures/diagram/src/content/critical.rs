//! The critical path of a request: a gapless breakdown of its duration.
//!
//! For a tracing span, the algorithm is that of Jaeger's UI and Uber's CRISP (Zhang et al., *CRISP: Critical Path
//! Analysis of Large-Scale Microservice Architectures*, 2022). Walk back from the end of the span: it waited for the
//! child that finished last, and before that child began, for the child that had finished last by then. The rest is the
//! span's own time. Children are clipped to their parent.
//!
//! For a client's call in a simulated run, the path is the causal chain of messages and waits from the reply back to
//! the call.

use lightcone_sim::ids::{EventId, MsgId, TimerId};
use lightcone_sim::trace::{Cause, OpRecord};
use lightcone_sim::{Ns, Session};

use crate::content::names::name_of;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CriticalPath {
    /// The event at which the request begins: a span, or a client's call.
    pub request: EventId,
    pub from: Ns,
    pub to: Ns,
    /// In time order, without gaps.
    pub sections: Vec<Section>,
}

/// A stretch of time in which a request waited for one thing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Section {
    /// The tracing span that was running, or the event that the request waited for.
    pub event: EventId,
    /// The message in flight, if the request waited for one.
    pub message: Option<MsgId>,
    pub from: Ns,
    pub to: Ns,
    /// A short description of the wait, such as `writes to its disk`.
    pub what: String,
}

/// The total contribution of one span or wait to a request's duration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Share {
    /// The span, or the event that was waited for.
    pub event: EventId,
    /// The message in flight, if the request waited for one.
    pub message: Option<MsgId>,
    pub what: String,
    /// The total length of `times`.
    pub took: Ns,
    /// The (start, end) of each section.
    pub times: Vec<(Ns, Ns)>,
}

impl CriticalPath {
    /// Sums the sections per span or wait, in order of first appearance on the path.
    pub fn shares(&self) -> Vec<Share> {
        let mut shares: Vec<Share> = Vec::new();
        for section in &self.sections {
            let took = section.to.since(section.from);
            let is_same = |share: &&mut Share| {
                share.event == section.event && share.message == section.message && share.what == section.what
            };
            match shares.iter_mut().find(is_same) {
                Some(share) => {
                    share.took = share.took + took;
                    share.times.push((section.from, section.to));
                }
                None => shares.push(Share {
                    event: section.event,
                    message: section.message,
                    what: section.what.clone(),
                    took,
                    times: vec![(section.from, section.to)],
                }),
            }
        }
        shares
    }

    pub fn lasted(&self) -> Ns {
        self.to.since(self.from)
    }
}

/// The critical path of the tracing span or answered client call at `event`. `None` if there is neither.
pub fn critical_path(session: &dyn Session, event: EventId) -> Option<CriticalPath> {
    match session.spans().lasted(event) {
        Some(lasted) => of_span(session, event, lasted),
        None => of_call(session, event),
    }
}

/// The request to which an event belongs: the span at the root of its trace, or the client's call that was under way.
pub fn request_of(session: &dyn Session, event: EventId) -> Option<EventId> {
    if session.spans().lasted(event).is_some() {
        // Bound the loop, since a corrupt trace may contain a cycle.
        let mut root = event;
        for _ in 0..session.trace().order().len() {
            match session.spans().span(root).and_then(|span| span.parent) {
                Some(parent) if parent != event => root = parent,
                _ => break,
            }
        }
        return Some(root);
    }
    let call = call_at(session, event)?;
    Some(EventId { index: call.invoked, ..event })
}

/// All requests (root spans and answered client calls) with their durations, in run order.
pub fn requests(session: &dyn Session) -> Vec<(EventId, Ns)> {
    let trace = session.trace();
    let request = |&id: &EventId| {
        if let Some(span) = session.spans().span(id) {
            return span.lasted.filter(|_| span.parent.is_none()).map(|lasted| (id, lasted));
        }
        let call = call_at(session, id).filter(|call| call.invoked == id.index)?;
        let end = trace.event(EventId { index: call.returned?, ..id })?.at();
        Some((id, end.since(trace.event(id)?.at())))
    };
    trace.order().iter().filter_map(request).collect()
}

/// The slowest request. The first one wins a tie.
pub fn slowest(session: &dyn Session) -> Option<EventId> {
    let requests = requests(session);
    let longest = requests.iter().map(|&(_, lasted)| lasted).max()?;
    requests.into_iter().find(|&(_, lasted)| lasted == longest).map(|(event, _)| event)
}

/// The call in progress at a client's event.
fn call_at(session: &dyn Session, event: EventId) -> Option<OpRecord> {
    let calls = &session.trace().lane(event.node)?.ops;
    let index = calls.partition_point(|call| call.invoked <= event.index).checked_sub(1)?;
    let is_open = |call: &&OpRecord| call.returned.is_none_or(|returned| event.index <= returned);
    calls.get(index).filter(is_open).copied()
}

/// A span that is being walked backwards from its end.
struct OpenSpan {
    event: EventId,
    from: Ns,
    /// The time after this point is already accounted for.
    until: Ns,
    /// The child spans clipped to this span, as (end, start, event), sorted by end.
    parts: Vec<(Ns, Ns, EventId)>,
}

impl OpenSpan {
    fn new(session: &dyn Session, event: EventId, (from, to): (Ns, Ns)) -> OpenSpan {
        let within = |part: EventId| {
            let begin = session.trace().event(part)?.at();
            let end = begin + session.spans().lasted(part)?;
            let (begin, end) = (begin.max(from), end.min(to));
            (begin < end).then_some((end, begin, part))
        };
        let mut parts: Vec<_> = session.spans().parts(event).into_iter().filter_map(within).collect();
        parts.sort_unstable();
        OpenSpan { event, from, until: to, parts }
    }
}

fn of_span(session: &dyn Session, event: EventId, lasted: Ns) -> Option<CriticalPath> {
    let from = session.trace().event(event)?.at();
    let to = from + lasted;
    let mut sections = Vec::new();
    let mut add = |event: EventId, from: Ns, to: Ns| {
        if from < to {
            let what = session.words(event).unwrap_or_default().to_owned();
            sections.push(Section { event, message: None, from, to, what });
        }
    };
    let mut open = vec![OpenSpan::new(session, event, (from, to))];
    while let Some(last) = open.len().checked_sub(1) {
        let part = open[last].parts.pop();
        // Skip cycles in a corrupt trace.
        if part.is_some_and(|(.., part)| open.iter().any(|outer| outer.event == part)) {
            continue;
        }
        let span = &mut open[last];
        match part {
            // This child overlaps one that finished later, so it is off the critical path.
            Some((end, ..)) if end > span.until => {}
            Some((end, begin, part)) => {
                add(span.event, end, span.until);
                span.until = begin;
                open.push(OpenSpan::new(session, part, (begin, end)));
            }
            None => {
                add(span.event, span.from, span.until);
                open.pop();
            }
        }
    }
    sections.reverse();
    Some(CriticalPath { request: event, from, to, sections })
}

const MAX_PATH_STEPS: usize = 10_000;

fn of_call(session: &dyn Session, event: EventId) -> Option<CriticalPath> {
    if !session.trace().features().has_causes {
        return None;
    }
    let trace = session.trace();
    let call = call_at(session, event)?;
    let at = |index| trace.event(EventId { index, ..event }).map(|event| event.at());
    let (from, to) = (at(call.invoked)?, at(call.returned?)?);
    let mut chain = Chain { session, from, until: to, sections: Vec::new() };
    let mut last = EventId { index: call.returned?, ..event };
    for _ in 0..MAX_PATH_STEPS {
        if chain.until <= from {
            break;
        }
        match chain.back(last) {
            Some(cause) => last = cause,
            None => break,
        }
    }
    // The causal chain may start after the call did, with another node's action. Fill that gap.
    chain.add(last, None, from, || "waits for somebody else".to_owned());
    chain.sections.reverse();
    let request = EventId { index: call.invoked, ..event };
    Some(CriticalPath { request, from, to, sections: chain.sections })
}

/// The state of a walk along the causal chain, from a reply back to its call.
struct Chain<'a> {
    session: &'a dyn Session,
    from: Ns,
    /// The time after this point is already accounted for.
    until: Ns,
    sections: Vec<Section>,
}

impl Chain<'_> {
    /// Adds a section from `begin` to `self.until`, clipped to the start of the call.
    fn add(&mut self, event: EventId, message: Option<MsgId>, begin: Ns, what: impl FnOnce() -> String) {
        let from = begin.max(self.from);
        if from < self.until {
            self.sections.push(Section { event, message, from, to: self.until, what: what() });
            self.until = from;
        }
    }

    /// Adds the sections between an event and its cause, and returns the cause.
    fn back(&mut self, id: EventId) -> Option<EventId> {
        let (session, trace) = (self.session, self.session.trace());
        let cause = trace.cause(id)?;
        let begun = trace.event(cause)?.at();
        match trace.event(id)?.cause {
            Cause::Message(message) => {
                let record = trace.message(message)?;
                if record.arrived < self.until {
                    self.add(id, None, record.arrived, || "waits until the node is free".to_owned());
                }
                self.add(id, Some(message), record.sent.0, || {
                    let label = session.message(message).map(|view| view.label).unwrap_or_default();
                    let name = |node| name_of(session.scenario(), node);
                    format!("{label} from {} to {}", name(message.node), name(id.node))
                });
                self.add(cause, None, begun, || "works".to_owned());
            }
            Cause::Timer(seq) => self.add(id, None, begun, || {
                let timer = session.simulation().timer(TimerId { node: id.node, seq }).unwrap_or_default();
                format!("waits for its timer: {timer}")
            }),
            Cause::Write(_) => self.add(id, None, begun, || "writes to its disk".to_owned()),
            _ => self.add(id, None, begun, || "waits".to_owned()),
        }
        Some(cause)
    }
}
