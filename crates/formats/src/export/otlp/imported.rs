//! Re-exports the spans of an imported trace with their original ids, parents, durations, errors and attributes.
//!
//! A recording stores attributes as text, and counts time from its first event. So value types and the date are lost.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_sim::ids::EventId;
use lightcone_sim::session::SpanView;
use lightcone_sim::trace::EventRecord;
use lightcone_sim::{Ns, Session};
use serde_json::{Value, json};

use super::{INTERNAL, Ids, text, unix};
use crate::export::{events, summary};
use crate::spans::{object, pairs};

/// The names of OTLP's `SpanKind` values 1 to 5.
const KINDS: [&str; 5] = ["internal", "server", "client", "producer", "consumer"];

/// The trace id and the span id of each event.
pub(super) struct Imported(BTreeMap<EventId, (String, String)>);

/// Returns the id in the attribute `key`, zero-padded to `digits`. `None` if it is missing, too long or not hex.
fn hex_id_attribute(span: &SpanView<'_>, key: &str, digits: usize) -> Option<String> {
    let (_, id) = pairs(span).rfind(|&(known, _)| known == key)?;
    (id.len() <= digits && id.bytes().all(|byte| byte.is_ascii_hexdigit())).then(|| format!("{id:0>digits$}"))
}

impl Imported {
    /// Assigns ids to a run's events. `None` if the run has no imported spans.
    pub fn of(session: &dyn Session, until: Ns, ids: &Ids) -> Option<Imported> {
        events(session, until).find_map(|(id, _)| session.spans().span(id))?;
        let (mut all, mut taken) = (BTreeMap::<EventId, (String, String)>::new(), BTreeSet::new());
        for (id, _) in events(session, until) {
            let span = session.spans().span(id).unwrap_or_default();
            let inherited = span.parent.and_then(|parent| all.get(&parent)).map(|(trace, _)| trace.clone());
            let trace = inherited.or_else(|| root_trace(session, id, ids)).unwrap_or_else(|| ids.trace(id));
            // In Zipkin, a client span and its server spans share an id. OTLP needs unique ids, so only the first span
            // keeps it.
            let own = hex_id_attribute(&span, "span_id", 16)
                .filter(|own| taken.insert((trace.clone(), own.clone())));
            all.insert(id, (trace, own.unwrap_or_else(|| ids.span(id))));
        }
        Some(Imported(all))
    }

    pub fn span(&self, session: &dyn Session, id: EventId, event: &EventRecord) -> Value {
        let view = session.spans().span(id).unwrap_or_default();
        let (trace_id, span_id) = &self.0[&id];
        let mut span = json!({
            "traceId": trace_id,
            "spanId": span_id,
            "name": summary(session, id, event),
            "startTimeUnixNano": unix(event.at()),
            "endTimeUnixNano": unix(Ns(event.at().0.saturating_add(view.lasted.map_or(0, |lasted| lasted.0)))),
        });
        let parent = view.parent.and_then(|parent| Some(self.0.get(&parent)?.1.clone()));
        let parent = parent.or_else(|| hex_id_attribute(&view, "parent_span_id", 16));
        let senders = session
            .trace()
            .received_at(id)
            .filter_map(|message| self.0.get(&session.trace().sender(message)?));
        let others = senders.filter(|(trace, span)| trace != trace_id || Some(span) != parent.as_ref());
        let links: Vec<Value> =
            others.map(|(trace, span)| json!({"traceId": trace, "spanId": span})).collect();
        if !links.is_empty() {
            span["links"] = Value::Array(links);
        }
        parent.into_iter().for_each(|parent| span["parentSpanId"] = parent.into());
        add_span_attributes(&mut span, &view);
        span
    }
}

/// Returns a span's trace id by following its parents to the root. With clock skew, the root may come later in the run
/// and have no id assigned yet.
fn root_trace(session: &dyn Session, mut id: EventId, ids: &Ids) -> Option<String> {
    /// A damaged trace may have a cycle of parents.
    const MAX_DEPTH: usize = 1_000;
    for _ in 0..MAX_DEPTH {
        let span = session.spans().span(id)?;
        match span.parent {
            Some(parent) => id = parent,
            None => return Some(hex_id_attribute(&span, "trace_id", 32).unwrap_or_else(|| ids.trace(id))),
        }
    }
    None
}

/// Moves the attributes in `view` into the OTLP `span`: as its kind, status and events where they apply, and otherwise
/// as plain attributes.
fn add_span_attributes(span: &mut Value, view: &SpanView<'_>) {
    let (mut kind, mut message, mut events, mut rest) = (None, None, Vec::<Value>::new(), Vec::new());
    for (key, value) in pairs(view) {
        match (key, events.last_mut().and_then(|event| event["attributes"].as_array_mut())) {
            ("trace_id" | "span_id" | "parent_span_id", _) => {}
            ("kind" | "span.kind", _) if kind.is_none() && KINDS.contains(&value) => {
                kind = KINDS.iter().zip(1u8..).find(|(name, _)| **name == value).map(|(_, number)| number);
            }
            ("status", _) if view.failed && message.is_none() => message = Some(value),
            ("event", _) => events
                .push(json!({"name": value, "timeUnixNano": span["startTimeUnixNano"], "attributes": []})),
            (_, Some(attributes)) if key.starts_with("exception.") => attributes.push(text(key, value)),
            _ => rest.push((key, value)),
        }
    }
    let attribute = |(key, value): (String, Value)| match value {
        Value::Array(values) => {
            let values: Value = values.into_iter().map(|value| json!({"stringValue": value})).collect();
            json!({"key": key, "value": {"arrayValue": {"values": values}}})
        }
        value => json!({"key": key, "value": {"stringValue": value}}),
    };
    span["kind"] = kind.unwrap_or(INTERNAL).into();
    span["attributes"] = object(rest.into_iter()).into_iter().map(attribute).collect();
    if !events.is_empty() {
        span["events"] = Value::Array(events);
    }
    if view.failed {
        span["status"] = json!({"code": 2, "message": message.unwrap_or_default()});
    }
}
