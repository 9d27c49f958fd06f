//! Derives happens-before from the spans (calls and their parts) of distributed traces in any format.
//!
//! An instance of a service is a lane and a span is an event, at its start, with its length. An instance's spans follow each other by time, and
//! where that is equal as they stand in the file. A span happens after its parent and after those to which it links;
//! if the times contradict that, the parents and links count.

mod order;

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use lightcone_sim::pauses;

use super::attributes::push;
use super::{BadTrace, Detail, Event, Lanes, Outside, counted};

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

/// An id as lowercase hex digits without leading zeros: some tools write 128 bits where others write 64. Tempo writes base64.
fn plain(id: &str) -> String {
    let id = id.trim();
    let digits = id.strip_prefix("0x").unwrap_or(id);
    if digits.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return digits.trim_start_matches('0').to_ascii_lowercase();
    }
    let bytes = STANDARD.decode(id).ok().filter(|bytes| matches!(bytes.len(), 8 | 16));
    match bytes.map(|bytes| bytes.iter().fold(0u128, |number, &byte| number << 8 | u128::from(byte))) {
        Some(0) => String::new(),
        Some(number) => format!("{number:x}"),
        None => id.to_owned(),
    }
}

/// Of each number the client's half, and the server's.
type HalvesById<'a> = BTreeMap<&'a Id, [Option<u32>; 2]>;

/// The span of this number: of its two halves the one on this lane, else the server's.
fn half(spans: &[Span], known: &HalvesById<'_>, id: &Id, lane: u32) -> Option<u32> {
    let &[client, server] = known.get(id)?;
    server
        .filter(|&server| spans[server as usize].lane == lane)
        .or(client.filter(|_| server.is_none()))
        .or(server)
}

/// The span that waits for each: the client's half of the same call, else its parent.
fn parents(spans: &[Span], known: &HalvesById<'_>) -> Vec<Option<u32>> {
    let parent = |(span, place): (&Span, u32)| {
        let client = known.get(&span.id).and_then(|&[client, _]| client).filter(|_| span.is_shared);
        let parent = || half(spans, known, span.parent.as_ref()?, span.lane);
        client.or_else(parent).filter(|&parent| parent != place && !span.is_detached)
    };
    spans.iter().zip(0..).map(parent).collect()
}

/// Pairs of cause and effect, and the parent of each span.
async fn causes(spans: &[Span], pause: &impl AsyncFn()) -> (Vec<(u32, u32)>, Vec<Option<u32>>) {
    // Of a shared span both halves, the client's first.
    let mut known: HalvesById<'_> = BTreeMap::new();
    for (span, place) in spans.iter().zip(0..) {
        pauses::after(place as usize, pause).await;
        known.entry(&span.id).or_default()[usize::from(span.is_shared)] = Some(place);
    }
    let mut causes = Vec::new();
    for (span, to) in spans.iter().zip(0..) {
        pauses::after(to as usize, pause).await;
        let client = known.get(&span.id).and_then(|[client, _]| *client).filter(|_| span.is_shared);
        // A parent that is in another file is no fault.
        let find = |id| half(spans, &known, id, span.lane);
        let is_remote = |&from: &u32| spans[from as usize].lane != span.lane;
        // Within an instance the clock gives the order. The parent only breaks ties.
        let is_tied = |&from: &u32| from != to && spans[from as usize].at == span.at;
        let parent = client.or_else(|| find(span.parent.as_ref()?));
        let parent = parent.filter(|from| is_remote(from) || is_tied(from));
        let links = span.links.iter().filter_map(find).filter(is_remote);
        causes.extend(parent.into_iter().chain(links).map(|from| (from, to)));
    }
    (causes, parents(spans, &known))
}

/// The trace of spans.
pub(super) async fn trace(
    lanes: Lanes,
    mut spans: Vec<Span>,
    pause: &impl AsyncFn(),
) -> Result<Outside, BadTrace> {
    spans.sort_by_key(|span| (span.lane, span.at));
    pause().await;
    let (causes, parents) = causes(&spans, pause).await;
    let order::Order { ranks, moved } = order::order(&spans, &causes, pause).await;
    let lane = |span: u32| spans[span as usize].lane;
    let is_forward = |from: u32, to: u32| ranks[from as usize] < ranks[to as usize];
    let mut sorted: Vec<u32> = (0..spans.len() as u32).collect();
    sorted.sort_by_key(|&span| (lane(span), ranks[span as usize]));
    let mut places = vec![0; spans.len()];
    sorted.iter().zip(0..).for_each(|(&span, place)| places[span as usize] = place);
    let cyclic = causes.iter().filter(|&&(from, to)| !is_forward(from, to)).count();
    let messages = causes.into_iter().filter(|&(from, to)| lane(from) != lane(to) && is_forward(from, to));
    let mut messages: Vec<_> =
        messages.map(|(from, to)| (places[from as usize], places[to as usize])).collect();
    messages.sort_unstable();
    messages.dedup();
    let parent = |&span: &u32| {
        let parent =
            parents[span as usize].filter(|&parent| lane(parent) == lane(span) || is_forward(parent, span));
        parent.map(|parent| places[parent as usize])
    };
    let parents: Vec<Option<u32>> = sorted.iter().map(parent).collect();
    let notes = notes(&spans, moved, cyclic);
    let mut spans: Vec<Span> = sorted.iter().map(|&span| std::mem::take(&mut spans[span as usize])).collect();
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
    trace.notes = notes;
    Ok(trace)
}

/// Notes on spans without times, spans out of their clock's order, and references that form a cycle.
fn notes(spans: &[Span], moved: usize, cyclic: usize) -> Vec<String> {
    let mut notes = Vec::new();
    if let Some(Span { line, .. }) = spans.iter().find(|span| span.at.is_none()) {
        let spans = counted(spans.iter().filter(|span| span.at.is_none()).count(), "span has", "spans have");
        notes
            .push(format!("{spans} no time, the first on line {line}: so only the order of events is known"));
    }
    if moved > 0 {
        notes.push(format!(
            "{} ordered by parents and links, against the times: one service may run on hosts whose clocks differ",
            counted(moved, "span is", "spans are")
        ));
    }
    if cyclic > 0 {
        notes.push(format!("{} left out to break a cycle", counted(cyclic, "link was", "links were")));
    }
    notes
}
