//! Imports OpenTelemetry spans in OTLP JSON: a single `TracesData`, one per line (from the collector's file exporter),
//! or a list. Also accepts the variants of Grafana Tempo (`batches`, `trace`) and of Jaeger's API v3 (`result`).
//!
//! Fields may have their current or former JSON names, or their protobuf names (`span_id`). Ids may be hex or base64.
//!
//! Metrics and logs in the same file are ignored. Lines that are not JSON are skipped with a warning.

pub(super) mod console;
pub(super) mod node;

use lightcone_sim::pauses;
use serde::Deserialize;
use serde_json::Value;

use super::attributes::{push, push_value};
use super::json::Json;
use super::kind::has_key;
use super::lax::{or_default, text, whole};
use super::spans::{Id, Processes, Span, trace};
use super::{BadTrace, ExternalTrace, counted, not_json};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ResourceSpans {
    #[serde(default, deserialize_with = "or_default")]
    resource: Resource,
    #[serde(
        default,
        deserialize_with = "or_default",
        alias = "scope_spans",
        alias = "instrumentationLibrarySpans",
        alias = "instrumentation_library_spans"
    )]
    scope_spans: Vec<ScopeSpans>,
}

#[derive(Default, Deserialize)]
struct Resource {
    #[serde(default, deserialize_with = "or_default")]
    attributes: Vec<Attribute>,
}

#[derive(Deserialize)]
struct Attribute {
    #[serde(default, deserialize_with = "text")]
    key: String,
    #[serde(default)]
    value: Value,
}

#[derive(Deserialize)]
struct ScopeSpans {
    #[serde(default, deserialize_with = "or_default")]
    spans: Vec<OtlpSpan>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct OtlpSpan {
    #[serde(default, deserialize_with = "text", alias = "trace_id")]
    trace_id: String,
    #[serde(deserialize_with = "text", alias = "span_id")]
    span_id: String,
    #[serde(default, deserialize_with = "text", alias = "parent_span_id")]
    parent_span_id: String,
    #[serde(default, deserialize_with = "text")]
    name: String,
    #[serde(default, alias = "start_time_unix_nano")]
    start_time_unix_nano: Value,
    #[serde(default, alias = "end_time_unix_nano")]
    end_time_unix_nano: Value,
    #[serde(default, deserialize_with = "or_default")]
    links: Vec<Link>,
    #[serde(default, deserialize_with = "text")]
    kind: String,
    #[serde(default, deserialize_with = "or_default")]
    status: Status,
    #[serde(default, deserialize_with = "or_default")]
    attributes: Vec<Attribute>,
    #[serde(default, deserialize_with = "or_default")]
    events: Vec<SpanEvent>,
}

#[derive(Default, Deserialize)]
struct Status {
    #[serde(default, deserialize_with = "text")]
    code: String,
    #[serde(default, deserialize_with = "text")]
    message: String,
}

#[derive(Deserialize)]
struct SpanEvent {
    #[serde(default, deserialize_with = "text")]
    name: String,
    #[serde(default, deserialize_with = "or_default")]
    attributes: Vec<Attribute>,
}

impl OtlpSpan {
    /// The kind may be a number or, in protobuf's JSON mapping, a name.
    fn is_of_kind(&self, number: &str, name: &str) -> bool {
        self.kind == number || self.kind.ends_with(name)
    }

    fn failed(&self) -> bool {
        self.status.code == "2" || self.status.code.ends_with("ERROR")
    }

    fn details(&self) -> String {
        let mut lines = String::new();
        let kinds = [("2", "SERVER"), ("3", "CLIENT"), ("4", "PRODUCER"), ("5", "CONSUMER")];
        let kind = kinds.iter().find(|(number, name)| self.is_of_kind(number, name));
        push(&mut lines, "kind", &kind.map(|(_, name)| name.to_ascii_lowercase()).unwrap_or_default());
        push(&mut lines, "status", &self.status.message);
        for attribute in &self.attributes {
            push_value(&mut lines, &attribute.key, &attribute.plain());
        }
        for event in &self.events {
            push(&mut lines, "event", &event.name);
            // Omit stack traces: they are long, and say little about the distributed system.
            for attribute in
                event.attributes.iter().filter(|attribute| attribute.key != "exception.stacktrace")
            {
                push_value(&mut lines, &attribute.key, &attribute.plain());
            }
        }
        lines
    }
}

impl Attribute {
    /// Returns the value without its type wrapper, such as `{"intValue": "5"}`.
    fn plain(&self) -> Value {
        unwrapped(&self.value)
    }
}

fn unwrapped(value: &Value) -> Value {
    let Some((name, inner)) =
        value.as_object().filter(|parts| parts.len() == 1).and_then(|parts| parts.iter().next())
    else {
        return value.clone();
    };
    match name.as_str() {
        "arrayValue" | "array_value" => {
            let values = inner["values"].as_array().map(|values| values.iter().map(unwrapped).collect());
            Value::Array(values.unwrap_or_default())
        }
        "kvlistValue" | "kvlist_value" => {
            let values = inner["values"].as_array().into_iter().flatten();
            let pair = |value: &Value| Some((value["key"].as_str()?.to_owned(), unwrapped(&value["value"])));
            Value::Object(values.filter_map(pair).collect())
        }
        name if name.ends_with("Value") || name.ends_with("_value") => inner.clone(),
        _ => value.clone(),
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Link {
    #[serde(default, deserialize_with = "text", alias = "trace_id")]
    trace_id: String,
    #[serde(default, deserialize_with = "text", alias = "span_id")]
    span_id: String,
}

pub(super) const LISTS: [&str; 3] = ["resourceSpans", "resource_spans", "batches"];

pub(super) async fn read(text: &str, pause: &impl AsyncFn()) -> Result<ExternalTrace, BadTrace> {
    let (mut json, mut spans) = (Json::new(text), Spans::default());
    let has_list = LISTS[..2].iter().any(|list| has_key(text, list));
    let is_console = !has_list && console::is_console(|key| has_key(text, key));
    if !has_list && !is_console && node::is_node(text) {
        return node::read(text, pause).await;
    }
    while !json.is_over() {
        let start = json.clone();
        if opens(json.rest(), '{', ['"', '}']) {
            let read = spans.object(&mut json, is_console, pause).await;
            read.or_else(|error| json.recover(start, error))?;
        } else if opens(json.rest(), '[', ['{', ']']) {
            let read = spans.list(&mut json, is_console, pause).await;
            read.or_else(|error| json.recover(start, error))?;
        } else {
            let line = json.line();
            if LISTS[..2].iter().any(|list| has_key(json.rest().lines().next().unwrap_or_default(), list)) {
                return Err(BadTrace::new(
                    line,
                    "other text stands before the spans on this line: remove it",
                ));
            }
            spans.skipped.push(line);
            json.skip_line();
        }
    }
    json.cuts.check(spans.spans.len())?;
    if spans.spans.is_empty() {
        return Err(match super::foreign(text) {
            Some(what) => BadTrace::new(None, what),
            None if spans.has_list => BadTrace::new(None, "there is no span in it, only empty lists"),
            None => BadTrace::new(1, "spans stand in an object with a list `resourceSpans`"),
        });
    }
    let mut trace = json.cuts.noted(trace(&spans.processes, spans.spans, pause).await?);
    if let Some(first) = spans.skipped.first() {
        let lines = counted(spans.skipped.len(), "line without JSON was", "lines without JSON were");
        trace.note(format!("{lines} left out, from line {first} on"));
    }
    Ok(trace)
}

/// Whether `text` starts with `bracket` followed by one of `next`. This tells JSON from `[INFO] …` or Python's `{'a':
/// 1}`.
fn opens(text: &str, bracket: char, next: [char; 2]) -> bool {
    text.strip_prefix(bracket).is_some_and(|rest| rest.trim_start().starts_with(next))
}

#[derive(Default)]
struct Spans {
    processes: Processes,
    spans: Vec<Span>,
    has_list: bool,
    /// The numbers of the lines that are not JSON.
    skipped: Vec<u32>,
}

impl Spans {
    async fn list(
        &mut self,
        json: &mut Json<'_>,
        is_console: bool,
        pause: &impl AsyncFn(),
    ) -> Result<(), BadTrace> {
        json.takes(b'[');
        while !json.takes(b']') {
            if !json.begins(b'{') {
                return Err(json.expected("an object with a list `resourceSpans`, or `]`,"));
            }
            self.object(json, is_console, pause).await?;
            json.takes(b',');
        }
        Ok(())
    }

    /// Reads one export, or one span that a console exporter printed.
    async fn object(
        &mut self,
        json: &mut Json<'_>,
        is_console: bool,
        pause: &impl AsyncFn(),
    ) -> Result<(), BadTrace> {
        if !is_console {
            let mut each = |json: &mut Json<'_>| {
                let line = json.line();
                self.resource(json.value()?, line)
            };
            let has_list = json.list_under(&LISTS, &["trace", "result"], pause, &mut each).await?;
            self.has_list |= has_list;
            return Ok(());
        }
        let line = json.line();
        let Some(resource) = console::resource_spans(&json.value()?) else { return Ok(()) };
        self.has_list = true;
        pauses::after(self.spans.len(), pause).await;
        self.resource(serde_json::from_value(resource).map_err(|error| not_json(line, &error))?, line)
    }

    fn resource(
        &mut self,
        ResourceSpans { resource, scope_spans }: ResourceSpans,
        line: u32,
    ) -> Result<(), BadTrace> {
        let service = resource.text("service.name").unwrap_or_else(|| "unknown_service".to_owned());
        let lane = self.processes.of_resource(&service, |key| resource.text(key));
        for span in scope_spans.into_iter().flat_map(|scope| scope.spans) {
            let at = time(&span, line)?;
            let lasted = whole(&span.end_time_unix_nano).zip(at).and_then(|(end, at)| end.checked_sub(at));
            let link = |link: &Link| {
                Id::new(if link.trace_id.is_empty() { &span.trace_id } else { &link.trace_id }, &link.span_id)
            };
            self.spans.push(Span {
                lane,
                at,
                lasted,
                line,
                id: Id::new(&span.trace_id, &span.span_id).unwrap_or_default(),
                parent: Id::new(&span.trace_id, &span.parent_span_id),
                links: span.links.iter().filter_map(link).collect(),
                is_shared: false,
                is_fragment: false,
                is_detached: span.is_of_kind("5", "CONSUMER"),
                failed: span.failed(),
                attributes: span.details(),
                name: span.name,
            });
        }
        Ok(())
    }
}

impl Resource {
    fn text(&self, key: &str) -> Option<String> {
        match self.attributes.iter().find(|attribute| attribute.key == key)?.plain() {
            Value::String(text) => Some(text),
            Value::Number(number) => Some(number.to_string()),
            _ => None,
        }
    }
}

fn time(span: &OtlpSpan, line: u32) -> Result<Option<u64>, BadTrace> {
    if span.start_time_unix_nano.is_null() {
        return Ok(None);
    }
    whole(&span.start_time_unix_nano).map(Some).ok_or_else(|| {
        let at = span.start_time_unix_nano.to_string();
        let [at, span] = [at.trim_matches('"'), &span.span_id].map(crate::text::excerpt);
        BadTrace::new(line, format!("`{at}`, the start of span `{span}`, is no number of nanoseconds"))
    })
}
