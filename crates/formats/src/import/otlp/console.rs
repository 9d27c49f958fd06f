//! Spans as OpenTelemetry's console exporters print them: Python's `ConsoleSpanExporter` and Go's `stdouttrace`.
//!
//! Each span is one JSON object with its own resource. Its times are in RFC 3339.

use serde_json::{Value, json};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

pub(in crate::import) fn is_console(has_key: impl Fn(&str) -> bool) -> bool {
    has_key("context") && has_key("span_id") && has_key("start_time")
        || has_key("SpanContext") && has_key("StartTime")
}

/// Converts a printed span to an element of OTLP's `resourceSpans`. `None` if the object is not a span.
pub(super) fn resource_spans(printed: &Value) -> Option<Value> {
    let [trace, span] = ids(printed);
    let start = field(printed, &["start_time", "StartTime"]);
    if !span.is_string() || start.is_null() {
        return None;
    }
    let list = |names: &[&str]| field(printed, names).as_array().into_iter().flatten();
    let link = |link: &Value| {
        let [trace, span] = ids(link);
        json!({"traceId": trace, "spanId": span})
    };
    let event =
        |event: &Value| json!({"name": field(event, &["name", "Name"]), "attributes": attributes(event)});
    let status = field(printed, &["status", "Status"]);
    let code = field(status, &["status_code", "Code"]).as_str().map(str::to_ascii_uppercase);
    let time = |value: &Value| value.as_str().and_then(unix_ns).map_or_else(|| value.clone(), Value::from);
    let span = json!({
        "traceId": trace,
        "spanId": span,
        "parentSpanId": printed.get("parent_id").unwrap_or(&printed["Parent"]["SpanID"]),
        "name": field(printed, &["name", "Name"]),
        "kind": field(printed, &["kind", "SpanKind"]),
        "startTimeUnixNano": time(start),
        "endTimeUnixNano": time(field(printed, &["end_time", "EndTime"])),
        "status": {"code": code, "message": field(status, &["description", "Description"])},
        "attributes": attributes(printed),
        "events": list(&["events", "Events"]).map(event).collect::<Value>(),
        "links": list(&["links", "Links"]).map(link).collect::<Value>(),
    });
    let resource = field(printed, &["resource", "Resource"]);
    let resource = pairs(resource.get("attributes").unwrap_or(resource));
    Some(json!({"resource": {"attributes": resource}, "scopeSpans": [{"spans": [span]}]}))
}

fn field<'a>(object: &'a Value, names: &[&str]) -> &'a Value {
    names.iter().find_map(|name| object.get(*name)).unwrap_or(&Value::Null)
}

fn ids(object: &Value) -> [&Value; 2] {
    let context = field(object, &["context", "SpanContext"]);
    [field(context, &["trace_id", "TraceID"]), field(context, &["span_id", "SpanID"])]
}

fn attributes(object: &Value) -> Value {
    pairs(field(object, &["attributes", "Attributes"]))
}

/// Converts attributes from Python's object or Go's list to OTLP's list of keys and values.
pub(super) fn pairs(attributes: &Value) -> Value {
    let python = attributes.as_object().into_iter().flatten();
    let go = attributes.as_array().into_iter().flatten();
    let python = python.map(|(key, value)| json!({"key": key, "value": value}));
    python.chain(go.map(|pair| json!({"key": pair["Key"], "value": pair["Value"]["Value"]}))).collect()
}

/// Nanoseconds since 1970 of a time such as `2023-09-25T12:42:06.177119576+02:00`.
fn unix_ns(text: &str) -> Option<u64> {
    OffsetDateTime::parse(text, &Rfc3339).ok()?.unix_timestamp_nanos().try_into().ok()
}
