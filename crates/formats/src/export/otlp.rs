//! Exports a run as OpenTelemetry spans in OTLP JSON (a `TracesData` message).
//!
//! Each node is a service, and each event a span:
//!
//! - A client operation is a root span, from its call to its return.
//! - A handled message is a child of the event that sent it, and so belongs to the trace of the operation that it
//!   serves.
//! - A timer, a start or a crash begins a trace of its own. A timer links to the event that set it.
//! - A lost message is an event inside the span that sent it.
//!
//! Span ids derive from event ids, so they are the same in every export of a scenario. A run begins at [`EPOCH`], since
//! viewers treat a time of 0 as missing. Each service's spans are in chronological order.
//!
//! [`imported`] handles the spans of an imported trace.

mod imported;

use std::collections::BTreeMap;
use std::hash::Hasher;

use lightcone_sim::hash::PortableHasher;
use lightcone_sim::ids::EventId;
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::trace::{Cause, EventKind, EventRecord, FateKind};
use lightcone_sim::{Ns, Session};
use serde_json::{Value, json};

use self::imported::Imported;
use super::{events, heading, service_names, summary};
use crate::lines::{Line, Lines};
use crate::text::to_hex;

/// The start time of an exported run, in Unix ns: 2000-01-01 00:00 UTC.
pub const EPOCH: u64 = 946_684_800_000_000_000;

/// Values of OTLP's `SpanKind`.
const INTERNAL: u8 = 1;
const CLIENT: u8 = 3;
const CONSUMER: u8 = 5;

pub(super) fn write(session: &dyn Session, until: Ns) -> String {
    let trace = session.trace();
    let ids = Ids::new(session);
    let roots = roots(session, until);
    let imported = Imported::of(session, until, &ids);
    let mut losses = losses(session, until);
    // As text, spans take a tenth of the memory that JSON values do.
    let mut lanes = vec![String::new(); trace.nodes().len()];
    for (id, event) in events(session, until) {
        let Some(lane) = trace.nodes().index(id.node).and_then(|index| lanes.get_mut(index)) else {
            continue;
        };
        let lost = losses.remove(&id).unwrap_or_default();
        let span = match &imported {
            Some(imported) => imported.span(session, id, event),
            None => span(session, (id, event), (&ids, &roots), lost, until),
        };
        lane.extend([if lane.is_empty() { "" } else { "," }, &span.to_string()]);
    }
    let scope = json!({"name": "lightcone", "version": env!("CARGO_PKG_VERSION")});
    let mut out = String::from(r#"{"resourceSpans":["#);
    for ((node, name), spans) in trace.nodes().iter().zip(service_names(session)).zip(lanes) {
        let mut attributes = vec![text("service.name", &name)];
        if imported.is_none() {
            attributes.push(text("service.namespace", &heading(session, until)));
            attributes.push(text("service.instance.id", &node.to_string()));
        }
        let (comma, resource) =
            (if out.ends_with('[') { "" } else { "," }, json!({"attributes": attributes}));
        let head = format!(r#"{comma}{{"resource":{resource},"scopeSpans":[{{"scope":{scope},"spans":["#);
        out.extend([&head, &spans, "]}]}"]);
    }
    out + "]}\n"
}

fn roots(session: &dyn Session, until: Ns) -> BTreeMap<EventId, EventId> {
    let mut roots = BTreeMap::new();
    for (id, event) in events(session, until) {
        let parent = parent(session, id, event);
        let root = parent.and_then(|parent| roots.get(&parent).copied()).unwrap_or(id);
        roots.insert(id, root);
    }
    roots
}

fn parent(session: &dyn Session, id: EventId, event: &EventRecord) -> Option<EventId> {
    if matches!(event.cause, Cause::Message(_)) { session.trace().cause(id) } else { None }
}

fn span(
    session: &dyn Session,
    (id, event): (EventId, &EventRecord),
    (ids, roots): (&Ids, &BTreeMap<EventId, EventId>),
    lost: Vec<Value>,
    until: Ns,
) -> Value {
    let trace_of = |id: EventId| ids.trace(roots.get(&id).copied().unwrap_or(id));
    let (kind, end) = match event.kind {
        EventKind::Message => (CONSUMER, None),
        EventKind::Op => (CLIENT, returned(session, id, event)),
        _ => (INTERNAL, None),
    };
    let mut span = json!({
        "traceId": trace_of(id),
        "spanId": ids.span(id),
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
        span["parentSpanId"] = json!(ids.span(parent));
        let others = session.trace().received_at(id).filter_map(|message| session.trace().sender(message));
        let others = others.filter(|&other| other != parent);
        let links: Vec<Value> =
            others.map(|other| json!({"traceId": trace_of(other), "spanId": ids.span(other)})).collect();
        if !links.is_empty() {
            span["links"] = Value::Array(links);
        }
    } else if let Some(setter) = session.trace().cause(id) {
        span["links"] = json!([{"traceId": trace_of(setter), "spanId": ids.span(setter)}]);
    }
    if !lost.is_empty() {
        span["events"] = Value::Array(lost);
    }
    if session.trace().violations().iter().any(|violation| violation.event == id) {
        span["status"] = json!({"code": 2, "message": "an invariant broke here"});
    }
    span
}

fn returned(session: &dyn Session, id: EventId, event: &EventRecord) -> Option<Ns> {
    let Cause::Op(position) = event.cause else { return None };
    let trace = session.trace();
    let index = trace.lane(id.node)?.ops.get(position as usize)?.returned?;
    Some(trace.event(EventId { index, ..id })?.at())
}

fn losses(session: &dyn Session, until: Ns) -> BTreeMap<EventId, Vec<Value>> {
    let mut losses: BTreeMap<EventId, Vec<Value>> = BTreeMap::new();
    for line in Lines::new(session.trace(), until) {
        let Line::Fate(id, message, Some(at)) = line else { continue };
        if message.fate.kind == FateKind::Delivered {
            continue;
        }
        let label = session.written_label(id).unwrap_or_else(|| id.to_string());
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

/// Derives span and trace ids from the run and the event id. They are never all zero, which is invalid in OTLP.
struct Ids {
    /// A text that identifies the run: its seed and protocol, or the hash of an imported log.
    run: String,
}

impl Ids {
    fn new(session: &dyn Session) -> Ids {
        let scenario = session.scenario();
        let log = ["log", "kept", "text"].iter().find_map(|name| scenario.params.get(*name)?.as_str());
        match log.filter(|_| is_recorded(scenario)) {
            Some(log) => Ids { run: hashed(log, 16) },
            None => Ids { run: format!("{} {}", scenario.seed, scenario.protocol) },
        }
    }

    fn span(&self, id: EventId) -> String {
        hashed(&format!("span {id} {}", self.run), 8)
    }

    fn trace(&self, root: EventId) -> String {
        hashed(&format!("trace {root} {}", self.run), 16)
    }
}

fn hashed(text: &str, bytes: usize) -> String {
    let mut hasher = PortableHasher::default();
    hasher.write(text.as_bytes());
    let mut hash = hasher.finish_all();
    hash[0] |= 1;
    to_hex(&hash[..bytes])
}
