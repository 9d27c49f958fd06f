//! A run as OpenTelemetry spans, in OTLP's JSON (a `TracesData` message), which trace viewers open.
//!
//! Each node is a service, each event a span:
//!
//! - a client's operation is the root of a trace, from its call to its return;
//! - a handled message is a child of the event that sent it, and so belongs to the trace of the operation that it serves;
//! - a timer, a start, a crash is the root of a trace of its own; a timer links to the event that set it;
//! - a message that was lost is an event inside the span that sent it.
//!
//! Identities follow from causal ones: the same event has the same span in every export of the scenario. A run begins at
//! [`EPOCH`], since viewers take a time of 0 for none. Spans of a service stand in the order in which they happened.

use std::collections::BTreeMap;
use std::hash::Hasher;

use lightcone_sim::hash::PortableHasher;
use lightcone_sim::ids::EventId;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::{Cause, EventKind, EventRecord, FateKind};
use serde_json::{Value, json};

use super::{events, heading, lane_name, summary};
use crate::lines::{Line, Lines};
use crate::text::to_hex;

/// When a run begins, in ns of Unix time: the first moment of the year 2000.
pub const EPOCH: u64 = 946_684_800_000_000_000;

/// `SpanKind`, as the protocol numbers it.
const INTERNAL: u8 = 1;
const CLIENT: u8 = 3;
const CONSUMER: u8 = 5;

pub(super) fn write(session: &dyn Session, until: Ns) -> String {
    let trace = session.trace();
    let roots = roots(session, until);
    let mut losses = losses(session, until);
    let mut lanes: Vec<Vec<Value>> = vec![Vec::new(); trace.nodes().len()];
    for (id, event) in events(session, until) {
        let Some(lane) = trace.nodes().index(id.node).and_then(|place| lanes.get_mut(place)) else {
            continue;
        };
        let lost = losses.remove(&id).unwrap_or_default();
        lane.push(span(session, (id, event), &roots, lost, until));
    }
    let version = json!({"name": "lightcone", "version": env!("CARGO_PKG_VERSION")});
    let services = trace.nodes().iter().zip(lanes).map(|(node, spans)| {
        let attributes = [
            text("service.name", &lane_name(session, node)),
            text("service.namespace", &heading(session, until)),
            text("service.instance.id", &node.to_string()),
        ];
        json!({
            "resource": {"attributes": attributes},
            "scopeSpans": [{"scope": version, "spans": spans}],
        })
    });
    let services: Vec<Value> = services.collect();
    format!("{}\n", json!({ "resourceSpans": services }))
}

/// For each event the one at which its trace begins.
fn roots(session: &dyn Session, until: Ns) -> BTreeMap<EventId, EventId> {
    let mut roots = BTreeMap::new();
    for (id, event) in events(session, until) {
        let parent = parent(session, id, event);
        let root = parent.and_then(|parent| roots.get(&parent).copied()).unwrap_or(id);
        roots.insert(id, root);
    }
    roots
}

/// The event whose span holds this one's: that which sent the message.
fn parent(session: &dyn Session, id: EventId, event: &EventRecord) -> Option<EventId> {
    if matches!(event.cause, Cause::Message(_)) { session.trace().cause(id) } else { None }
}

fn span(
    session: &dyn Session,
    (id, event): (EventId, &EventRecord),
    roots: &BTreeMap<EventId, EventId>,
    lost: Vec<Value>,
    until: Ns,
) -> Value {
    let trace_of = |id: EventId| trace_id(session, roots.get(&id).copied().unwrap_or(id));
    let (kind, end) = match event.kind {
        EventKind::Message => (CONSUMER, None),
        EventKind::Op => (CLIENT, returned(session, id, event)),
        _ => (INTERNAL, None),
    };
    let mut span = json!({
        "traceId": trace_of(id),
        "spanId": span_id(session, id),
        "name": summary(session, id, event),
        "kind": kind,
        "startTimeUnixNano": unix(event.at()),
        "endTimeUnixNano": unix(end.unwrap_or(event.at()).min(until)),
        "attributes": [
            text("lightcone.event", &id.to_string()),
            text("lightcone.kind", event.kind.name()),
            text("lightcone.local_ns", &event.local.to_string()),
        ],
    });
    if let Some(parent) = parent(session, id, event) {
        span["parentSpanId"] = json!(span_id(session, parent));
        let others = session.trace().received_at(id).filter_map(|message| session.trace().sender(message));
        let others = others.filter(|&other| other != parent);
        let links: Vec<Value> = others
            .map(|other| json!({"traceId": trace_of(other), "spanId": span_id(session, other)}))
            .collect();
        if !links.is_empty() {
            span["links"] = Value::Array(links);
        }
    } else if let Some(setter) = session.trace().cause(id) {
        span["links"] = json!([{"traceId": trace_of(setter), "spanId": span_id(session, setter)}]);
    }
    if !lost.is_empty() {
        span["events"] = Value::Array(lost);
    }
    if session.trace().violations().iter().any(|violation| violation.event == id) {
        span["status"] = json!({"code": 2, "message": "an invariant broke here"});
    }
    span
}

/// When an operation returned that was called at this event.
fn returned(session: &dyn Session, id: EventId, event: &EventRecord) -> Option<Ns> {
    let Cause::Op(place) = event.cause else { return None };
    let trace = session.trace();
    let index = trace.lane(id.node)?.ops.get(place as usize)?.returned?;
    Some(trace.event(EventId { index, ..id })?.at())
}

/// Messages that were lost, as events of the spans that sent them.
fn losses(session: &dyn Session, until: Ns) -> BTreeMap<EventId, Vec<Value>> {
    let mut losses: BTreeMap<EventId, Vec<Value>> = BTreeMap::new();
    for line in Lines::new(session.trace(), until) {
        let Line::Fate(id, message, Some(at)) = line else { continue };
        if message.fate.kind == FateKind::Delivered {
            continue;
        }
        let label = session.message(id).map_or_else(|| id.to_string(), |view| view.label);
        let attributes =
            [text("lightcone.message", &id.to_string()), text("lightcone.to", &message.to.to_string())];
        let name = format!("{}: {label}", message.fate.kind.name());
        let lost = json!({"timeUnixNano": unix(at), "name": name, "attributes": attributes});
        losses.entry(EventId { node: id.node, index: message.event }).or_default().push(lost);
    }
    losses
}

fn text(key: &str, value: &str) -> Value {
    json!({"key": key, "value": {"stringValue": value}})
}

/// 64-bit numbers are strings in the protocol's JSON.
fn unix(at: Ns) -> String {
    EPOCH.saturating_add(at.0).to_string()
}

/// 8 bytes that follow from the scenario's protocol and seed and the event's identity; never all zero, which would be none.
fn span_id(session: &dyn Session, id: EventId) -> String {
    identity(session, "span", id, 8)
}

/// 16 bytes of the same kind.
fn trace_id(session: &dyn Session, root: EventId) -> String {
    identity(session, "trace", root, 16)
}

fn identity(session: &dyn Session, what: &str, id: EventId, bytes: usize) -> String {
    let scenario = session.scenario();
    let mut hasher = PortableHasher::default();
    hasher.write(format!("{what} {id} {} {}", scenario.seed, scenario.protocol).as_bytes());
    let mut hash = hasher.finish_all();
    hash[0] |= 1;
    to_hex(&hash[..bytes])
}
