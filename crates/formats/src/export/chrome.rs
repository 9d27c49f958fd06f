//! Exports a run as Chrome's trace-event JSON, which Perfetto and `chrome://tracing` open.
//!
//! Lanes become threads, events become slices, and messages become flows. Client operations become asynchronous slices,
//! and lost messages become instants. Times are in µs.
//!
//! Flows are numbered, because viewers draw only flows with numeric or hex ids. The message id is in the flow's
//! arguments.
//!
//! Handlers take no simulated time, but a flow can only bind to a slice with a duration. So slices last up to
//! [`MAX_INSTANT_SLICE_NS`], and a node's simultaneous events are spaced by [`SLICE_SPACING_NS`]. The exact time is in the slice's arguments.
//!
//! An imported span keeps its duration and attributes. A thread's slices must nest, so a span that outlasts the
//! enclosing one becomes a short slice plus an asynchronous slice of its full duration.

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::{EventRecord, FateKind};
use lightcone_sim::{NodeId, Ns, Session};
use serde_json::{Value, json};

use super::{events, heading, service_names, summary};
use crate::lines::{Line, Lines};
use crate::spans;

/// The maximum slice duration for an instantaneous event, in ns.
const MAX_INSTANT_SLICE_NS: u64 = 100_000;
/// The spacing of simultaneous slices, in ns. Large enough to survive a viewer's rounding.
const SLICE_SPACING_NS: u64 = 10;
/// A span that overruns the enclosing one by at most this many ns is trimmed to fit, since [`SLICE_SPACING_NS`] may have delayed
/// its start.
const MAX_OVERRUN_NS: u64 = 1_000;

/// The trace events written so far, one per line. As text, they take a tenth of the memory of JSON values.
struct Entries(String);

impl Entries {
    fn push(&mut self, entry: Value) {
        let comma = if self.0.ends_with('[') { "" } else { "," };
        self.0.extend([comma, "\n", &entry.to_string()]);
    }
}

pub(super) fn write(session: &dyn Session, until: Ns) -> String {
    let trace = session.trace();
    let starts = starts(session, until);
    let thread = |node: NodeId| trace.nodes().index(node).unwrap_or_default() + 1;
    let start = |id: EventId| {
        let lane = starts.get(thread(id.node) - 1)?;
        lane.get(id.index as usize - 1).copied()
    };
    let (mut out, mut flow) = (Entries("{\"displayTimeUnit\": \"ns\", \"traceEvents\": [".to_owned()), 0u32);
    // The end times of each lane's open slices.
    let mut open = vec![Vec::new(); starts.len()];
    out.push(json!({"ph": "M", "name": "process_name", "pid": 1, "args": {"name": heading(session, until)}}));
    for (name, tid) in service_names(session).into_iter().zip(1..) {
        out.push(json!({"ph": "M", "name": "thread_name", "pid": 1, "tid": tid, "args": {"name": name}}));
        out.push(
            json!({"ph": "M", "name": "thread_sort_index", "pid": 1, "tid": tid, "args": {"sort_index": tid}}),
        );
    }
    for (id, event) in events(session, until) {
        let Some(at) = start(id) else { continue };
        let next = start(EventId { index: id.index + 1, ..id }).unwrap_or(u64::MAX);
        // Perfetto drops a slice that overlaps the one before it, even by a rounding error.
        let short = (next - at).saturating_sub(SLICE_SPACING_NS / 2).min(MAX_INSTANT_SLICE_NS);
        let (tid, lasted) = (thread(id.node), session.spans().lasted(id).map(|lasted| lasted.0));
        let (length, is_whole) = nest(&mut open[tid - 1], at, lasted, short);
        let slice = slice(session, (id, event), tid, (at, length));
        if let Some(lasted) = lasted.filter(|_| !is_whole) {
            for (phase, at) in [("b", at), ("e", at.saturating_add(lasted))] {
                out.push(json!({"ph": phase, "cat": "span", "name": slice["name"], "id": id, "pid": 1, "tid": tid, "ts": us(at), "args": slice["args"]}));
            }
        }
        out.push(slice);
        for message in trace.received_at(id) {
            let Some(sent) = trace.sender(message).and_then(start) else { continue };
            flow += 1;
            let (name, args) = ("message", json!({"message": message}));
            out.push(json!({"ph": "s", "cat": "message", "name": name, "id": flow, "pid": 1, "tid": thread(message.node), "ts": us(sent), "args": args}));
            out.push(json!({"ph": "f", "bp": "e", "cat": "message", "name": name, "id": flow, "pid": 1, "tid": thread(id.node), "ts": us(at)}));
        }
    }
    losses(session, until, &thread, &mut out);
    ops(session, until, &thread, &mut out);
    out.0 + "\n]}\n"
}

/// Fits a slice inside the open slices, whose end times are in `open`. Returns its length, and whether the span's
/// duration `lasted` fits.
fn nest(open: &mut Vec<u64>, at: u64, lasted: Option<u64>, short: u64) -> (u64, bool) {
    while open.pop_if(|end| *end <= at).is_some() {}
    // End slightly before the enclosing slice, so that a viewer's rounding cannot break the nesting.
    let room = open.last().map_or(u64::MAX, |end| (end - at).saturating_sub(2));
    let whole = lasted.filter(|&lasted| lasted <= room.saturating_add(MAX_OVERRUN_NS));
    let length = whole.unwrap_or(short).min(room);
    open.push(at.saturating_add(length));
    (length, whole.is_some())
}

/// Returns the start of each event's slice in ns, by lane. A slice starts after the lane's previous slice and after the
/// sends of its messages.
fn starts(session: &dyn Session, until: Ns) -> Vec<Vec<u64>> {
    let trace = session.trace();
    let mut starts: Vec<Vec<u64>> = trace.lanes().map(|_| Vec::new()).collect();
    for (id, event) in events(session, until) {
        let Some(lane) = trace.nodes().index(id.node) else { continue };
        let start = |of: EventId| {
            starts.get(trace.nodes().index(of.node)?)?.get(of.index.checked_sub(1)? as usize).copied()
        };
        let senders = trace.received_at(id).filter_map(|message| start(trace.sender(message)?));
        let before = senders.chain(starts[lane].last().copied()).max();
        let free = before.map_or(0, |before| before.saturating_add(SLICE_SPACING_NS));
        starts[lane].push(event.at().0.max(free));
    }
    starts
}

fn slice(
    session: &dyn Session,
    (id, event): (EventId, &EventRecord),
    thread: usize,
    (at, length): (u64, u64),
) -> Value {
    let mut args = json!({"id": id});
    if let Some(span) = session.spans().span(id) {
        spans::object(spans::pairs(&span)).into_iter().for_each(|(key, value)| args[key] = value);
        span.lasted.into_iter().for_each(|lasted| args["duration_ns"] = json!(lasted));
        if span.failed {
            let message = std::mem::replace(&mut args["error"], json!(true));
            if !message.is_null() && message != "true" {
                args["error.message"] = message;
            }
        }
    }
    (args["true_ns"], args["local_ns"], args["lamport"]) =
        (json!(event.at()), json!(event.local), json!(event.lamport));
    let (name, kind) = (summary(session, id, event), event.kind.name());
    json!({"ph": "X", "cat": kind, "name": name, "pid": 1, "tid": thread, "ts": us(at), "dur": us(length), "args": args})
}

fn losses(session: &dyn Session, until: Ns, thread: &dyn Fn(NodeId) -> usize, out: &mut Entries) {
    for line in Lines::new(session.trace(), until) {
        let Line::Fate(id, message, Some(at)) = line else { continue };
        if message.fate.kind == FateKind::Delivered {
            continue;
        }
        let label = session.written_label(id).unwrap_or_else(|| id.to_string());
        let name = format!("{} from {}: {label}", message.fate.kind.name(), id.node);
        let args = json!({"message": id, "sent_ns": message.sent.0});
        out.push(json!({"ph": "i", "s": "t", "cat": "lost", "name": name, "pid": 1, "tid": thread(message.to), "ts": us(at.0), "args": args}));
    }
}

/// Writes client operations as asynchronous slices. A pending operation has no end.
fn ops(session: &dyn Session, until: Ns, thread: &dyn Fn(NodeId) -> usize, out: &mut Entries) {
    let trace = session.trace();
    for op in trace.ops() {
        let client = op.id.client;
        let time = |index| trace.event(EventId { node: client, index }).map(|event| event.at());
        let Some(called) = time(op.invoked).filter(|&at| at <= until) else { continue };
        let (request, response) = session.op(op.id).unwrap_or_default();
        let mut put = |phase: &str, at: Ns, args: Value| {
            out.push(json!({"ph": phase, "cat": "op", "name": request, "id": op.id, "pid": 1, "tid": thread(client), "ts": us(at.0), "args": args}));
        };
        put("b", called, json!({"client": client}));
        if let Some(returned) = op.returned.and_then(time).filter(|&at| at <= until) {
            put("e", returned, json!({"told": response}));
        }
    }
}

/// Nanoseconds as microseconds; exact below 2⁵³ ns, which is a hundred days.
fn us(ns: u64) -> f64 {
    ns as f64 / 1_000.0
}
