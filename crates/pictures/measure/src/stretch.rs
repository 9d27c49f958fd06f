//! Shows one request of a run that is too long to trace.
//!
//! The run is computed without a trace. Only the spans around the request are kept, and they become a recording.

use lightcone_diagram::chart::Cause;
use lightcone_sim::ids::OpId;
use lightcone_sim::measured::{Call, Measured, Observer};
use lightcone_sim::protocol::numbers::{CallResult, Served};
use lightcone_sim::recorded::{self, Detail, LoggedEvent, Recording};
use lightcone_sim::session::Progress;
use lightcone_sim::{NodeId, Ns, Scenario, pauses};

const MAX_OTHER_CALLS: usize = 300;

/// Replays a run to collect the spans of a chart point's example request, and of other calls in the same period.
pub struct Stretch {
    run: Measured,
    collector: SpanCollector,
}

struct SpanCollector {
    cause: Cause,
    spans: Vec<Span>,
    /// Spans of other calls in the same period.
    others: Vec<Span>,
}

struct Span {
    node: NodeId,
    from: Ns,
    lasted: Ns,
    words: String,
    failed: bool,
    /// The index of the enclosing span.
    parent: Option<usize>,
    /// Whether this is work for another request, which is drawn in a separate lane.
    is_other: bool,
}

impl Span {
    fn new(node: NodeId, from: Ns, lasted: Ns, words: &str) -> Span {
        Span { node, from, lasted, words: words.to_owned(), failed: false, parent: None, is_other: false }
    }

    fn ended(self, CallResult { error, .. }: CallResult) -> Span {
        let words = error.map(|error| format!("{}: {error}", self.words)).unwrap_or(self.words);
        Span { words, failed: error.is_some(), ..self }
    }
}

fn call_span(id: OpId, from: Ns, to: Ns) -> Span {
    Span::new(id.client, from, to.since(from), &format!("call {id}"))
}

impl Observer for SpanCollector {
    fn ended(&mut self, call: Call, now: Ns, outcome: CallResult) {
        let span = || call_span(call.id, call.at, now).ended(outcome);
        if Some(call.id) == self.cause.call {
            self.spans.push(span());
        } else if self.cause.call.is_none()
            && call.at >= self.cause.from
            && self.others.len() < MAX_OTHER_CALLS
        {
            self.others.push(span());
        }
    }

    fn served(&mut self, node: NodeId, now: Ns, Served { call, took, waited, worked, outcome }: Served) {
        let arrived = now.since(took);
        if call.is_some() && call == self.cause.call {
            let parent = Some(self.spans.len());
            self.spans.push(Span::new(node, arrived, took, "the request").ended(outcome));
            let parts = [(arrived, waited, "waits"), (arrived + waited, worked, "works")];
            for (from, lasted, words) in parts.into_iter().filter(|part| part.1 > Ns::ZERO) {
                self.spans.push(Span { parent, ..Span::new(node, from, lasted, words) });
            }
        } else if arrived + waited >= self.cause.from
            && worked > Ns::ZERO
            && self.others.len() < MAX_OTHER_CALLS
        {
            let span = Span::new(node, arrived + waited, worked, "works on another request");
            self.others.push(Span { is_other: self.cause.call.is_some(), ..span });
        }
    }
}

impl Stretch {
    /// `run` must not have started yet.
    pub fn new(run: Measured, cause: Cause) -> Stretch {
        Stretch { run, collector: SpanCollector { cause, spans: Vec::new(), others: Vec::new() } }
    }

    /// Computes at most `max_events` more events. Returns whether the replay has reached the end of the request.
    pub fn advance(&mut self, max_events: u64) -> bool {
        self.run.run_until(self.collector.cause.to, max_events, &mut self.collector) == Progress::Done
    }

    pub fn events(&self) -> u64 {
        self.run.events()
    }

    /// Returns a recorded scenario that shows the request, and its servers' other work in the same period.
    pub fn recording(mut self) -> Result<Scenario, String> {
        let call = self.collector.cause.call;
        for node in self.run.scenario().node_set().iter() {
            let own = self.run.unfinished(node).into_iter().filter(|span| span.call == call);
            own.for_each(|span| self.collector.served(node, self.run.reached(), span));
        }
        let SpanCollector { cause, mut spans, mut others } = self.collector;
        let open = self.run.open().find(|call| Some(call.id) == cause.call);
        spans.extend(open.map(|call| call_span(call.id, call.at, cause.to)));
        others.retain(|other| cause.call.is_none() || spans.iter().any(|span| span.node == other.node));
        spans.append(&mut others);
        if spans.is_empty() {
            return Err(format!("no request ends between {} and {}", cause.from, cause.to));
        }
        let scenario = self.run.scenario();
        let recording = record(scenario, &spans)?;
        Ok(recorded::scenario(
            recording,
            &format!("{} from {} to {}", scenario.protocol, cause.from, cause.to),
        ))
    }
}

fn record(scenario: &Scenario, spans: &[Span]) -> Result<Recording, String> {
    let row = |span: &Span| (span.node, span.is_other);
    let mut rows: Vec<(NodeId, bool)> = spans.iter().map(row).collect();
    rows.sort_by_key(|&(node, is_other)| (!node.is_client(), node, is_other));
    rows.dedup();
    let lane = |span: &Span| rows.iter().position(|&other| other == row(span)).unwrap_or(0) as u32;
    // A lane's events must be in time order.
    let mut order: Vec<usize> = (0..spans.len()).collect();
    order.sort_by_key(|&index| spans[index].from);
    let event = |index| order.iter().position(|&other| other == index).map(|event| event as u32);
    let (mut logged, mut details) = (Vec::new(), Vec::new());
    for (span, number) in order.iter().map(|&index| &spans[index]).zip(0..) {
        logged.push(LoggedEvent { lane: lane(span), at: Some(span.from.0), words: &span.words });
        let (lasted, parent) = (Some(span.lasted.0), span.parent.and_then(event));
        details.push(Detail { event: number, lasted, parent, failed: span.failed, attributes: "" });
    }
    let name = |(node, is_other): &(NodeId, bool)| {
        let name = scenario.names.get(node).cloned().unwrap_or_else(|| node.to_string());
        if *is_other { format!("{name}, others") } else { name }
    };
    let lanes = rows.iter().map(name).collect();
    let recording = pauses::at_once(Recording::with_details(lanes, &logged, &details, &[], &pauses::none));
    recording.map(|(recording, _)| recording).map_err(|bad| bad.to_string())
}
