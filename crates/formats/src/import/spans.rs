//! Derives happens-before from the spans (calls and their parts) of distributed traces in any format.
//!
//! An instance of a service is a lane and a span is an event, at its start, with its length. An instance's spans follow each other by time, and
//! where that is equal as they stand in the file. A span happens after its parent and after those to which it links.

use std::collections::BTreeMap;

use lightcone_sim::pauses;

use super::attributes::push;
use super::{BadTrace, Detail, Event, Lanes, Outside};

/// A span.
#[derive(Debug, Default)]
pub(super) struct Span {
    pub lane: u32,
    /// When it began, in ns.
    pub at: Option<u64>,
    /// How long it took, in ns.
    pub lasted: Option<u64>,
    pub line: u32,
    pub name: String,
    pub id: Id,
    /// The span that called it.
    pub parent: Option<Id>,
    /// Other spans from which it follows.
    pub links: Vec<Id>,
    /// Whether its parent went on without it, as who sends a message into a queue does.
    pub is_detached: bool,
    pub failed: bool,
    /// What else is known of it, a line of `key=value` each.
    pub attributes: String,
    /// It is the server's half of a span whose other half is the client's: Zipkin has both under one number.
    pub is_shared: bool,
}

/// What tells a span from all others: its trace and its number there.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Id {
    trace: String,
    span: String,
}

impl Id {
    /// The trace, as other tools show it.
    fn trace(&self) -> String {
        let is_number = !self.trace.is_empty() && self.trace.bytes().all(|byte| byte.is_ascii_hexdigit());
        match self.trace.len() {
            1..=16 if is_number => format!("{:0>16}", self.trace),
            17..=32 if is_number => format!("{:0>32}", self.trace),
            _ => self.trace.clone(),
        }
    }

    /// From texts as files have them; `None`: there is none.
    pub fn new(trace: &str, span: &str) -> Option<Id> {
        let span = plain(span);
        (!span.is_empty()).then(|| Id { trace: plain(trace), span })
    }
}

/// Digits of base 16 are the same in any case, and with zeros before them: some write 128 bits where others write 64. All else is
/// base 64, where case counts.
fn plain(id: &str) -> String {
    let id = id.trim();
    if id.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        let id = id.trim_start_matches('0');
        return id.to_ascii_lowercase();
    }
    id.to_owned()
}

/// Of each number the client's half, and the server's.
type Known<'a> = BTreeMap<&'a Id, [Option<u32>; 2]>;

/// The span of this number: of its two halves the one on this lane, else the server's.
fn half(spans: &[Span], known: &Known<'_>, id: &Id, lane: u32) -> Option<u32> {
    let &[client, server] = known.get(id)?;
    server
        .filter(|&server| spans[server as usize].lane == lane)
        .or(client.filter(|_| server.is_none()))
        .or(server)
}

/// The span that waits for each: the client's half of the same call, else its parent.
fn parents(spans: &[Span], known: &Known<'_>) -> Vec<Option<u32>> {
    let parent = |(span, place): (&Span, u32)| {
        let client = known.get(&span.id).and_then(|&[client, _]| client).filter(|_| span.is_shared);
        let parent = || half(spans, known, span.parent.as_ref()?, span.lane);
        client.or_else(parent).filter(|&parent| parent != place && !span.is_detached)
    };
    spans.iter().zip(0..).map(parent).collect()
}

/// The trace of spans.
pub(super) async fn trace(
    lanes: Lanes,
    mut spans: Vec<Span>,
    pause: &impl AsyncFn(),
) -> Result<Outside, BadTrace> {
    spans.sort_by_key(|span| (span.lane, span.at));
    pause().await;
    // Of a shared span both halves, the client's first.
    let mut known: Known<'_> = BTreeMap::new();
    for (span, place) in spans.iter().zip(0..) {
        pauses::after(place as usize, pause).await;
        known.entry(&span.id).or_default()[usize::from(span.is_shared)] = Some(place);
    }
    let mut messages = Vec::new();
    for (span, to) in spans.iter().zip(0..) {
        pauses::after(to as usize, pause).await;
        let client = known.get(&span.id).and_then(|[client, _]| *client).filter(|_| span.is_shared);
        if let Some(from) = client {
            messages.extend((spans[from as usize].lane != span.lane).then_some((from, to)));
            continue;
        }
        // A parent that is in another file is no fault, and the order within an instance is that of its clock.
        let causes =
            span.parent.iter().chain(&span.links).filter_map(|id| half(&spans, &known, id, span.lane));
        messages.extend(causes.filter(|&from| spans[from as usize].lane != span.lane).map(|from| (from, to)));
    }
    messages.sort_unstable();
    messages.dedup();
    let untimed = spans.iter().filter(|span| span.at.is_none()).count();
    let line = spans.iter().find(|span| span.at.is_none()).map_or(0, |span| span.line);
    let note = (untimed > 0).then(|| {
        let spans = if untimed == 1 { "a span has".to_owned() } else { format!("{untimed} spans have") };
        format!("{spans} no time, the first on line {line}: so only the order of events is known")
    });
    let parents = parents(&spans, &known);
    drop(known);
    pause().await;
    let detail = |((span, parent), event): ((&mut Span, Option<u32>), u32)| {
        let mut attributes = std::mem::take(&mut span.attributes);
        // It leads to the same request in other tools, and stands once.
        if parent.is_none() {
            push(&mut attributes, "trace_id", &span.id.trace());
        }
        Detail { event, lasted: span.lasted.filter(|&ns| ns > 0), parent, failed: span.failed, attributes }
    };
    let details = spans.iter_mut().zip(parents).zip(0..).map(detail).collect();
    let event = |span: Span| Event { lane: span.lane, label: span.name, at: span.at, line: span.line };
    let mut trace =
        Outside::of_messages(lanes, spans.into_iter().map(event).collect(), messages, pause).await?;
    trace.details = details;
    trace.notes.extend(note);
    Ok(trace)
}
