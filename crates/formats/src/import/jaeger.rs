//! Imports traces saved from the Jaeger UI: `{"data": [{"spans": […], "processes": {…}}]}`, or a single trace. A file
//! may concatenate several of either.
//!
//! Times are in µs. A span names its process, and refers to its causes with `CHILD_OF` and `FOLLOWS_FROM`.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;

use super::attributes::{is_true, push};
use super::json::Json;
use super::lax::{or_default, text, us_as_ns};
use super::spans::{Id, Processes, Span, UNKNOWN, trace};
use super::{BadTrace, ExternalTrace};

#[derive(Deserialize)]
struct Trace {
    #[serde(default, deserialize_with = "or_default")]
    spans: Vec<JaegerSpan>,
    #[serde(default, deserialize_with = "or_default")]
    processes: BTreeMap<String, Process>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct JaegerSpan {
    #[serde(default, deserialize_with = "text", rename = "traceID", alias = "traceId")]
    trace: String,
    #[serde(deserialize_with = "text", rename = "spanID", alias = "spanId")]
    span: String,
    /// Older Jaeger versions use this instead of a reference.
    #[serde(default, deserialize_with = "text", rename = "parentSpanID", alias = "parentSpanId")]
    parent: String,
    #[serde(default, deserialize_with = "text")]
    operation_name: String,
    #[serde(default, deserialize_with = "or_default")]
    references: Vec<Reference>,
    #[serde(default)]
    start_time: Value,
    #[serde(default)]
    duration: Value,
    #[serde(default, deserialize_with = "text", rename = "processID", alias = "processId")]
    process_id: String,
    process: Option<Process>,
    #[serde(default, deserialize_with = "or_default")]
    tags: Vec<Tag>,
    #[serde(default, deserialize_with = "or_default")]
    logs: Vec<Log>,
}

#[derive(Deserialize)]
struct Log {
    #[serde(default, deserialize_with = "or_default")]
    fields: Vec<Tag>,
}

#[derive(Deserialize)]
struct Reference {
    #[serde(default, deserialize_with = "text", rename = "refType")]
    kind: String,
    #[serde(default, deserialize_with = "text", rename = "traceID", alias = "traceId")]
    trace: String,
    #[serde(default, deserialize_with = "text", rename = "spanID", alias = "spanId")]
    span: String,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Process {
    #[serde(default, deserialize_with = "text")]
    service_name: String,
    #[serde(default, deserialize_with = "or_default")]
    tags: Vec<Tag>,
}

#[derive(Deserialize)]
struct Tag {
    #[serde(default, deserialize_with = "text")]
    key: String,
    #[serde(default, deserialize_with = "text")]
    value: String,
}

impl Process {
    fn index_of(&self, processes: &mut Processes) -> u32 {
        let tag = |key: &str| self.tags.iter().find(|tag| tag.key == key).map(|tag| tag.value.clone());
        processes.of_resource(&self.service_name, tag)
    }
}

impl JaegerSpan {
    fn tag(&self, key: &str) -> &str {
        self.tags.iter().find(|tag| tag.key == key).map_or("", |tag| tag.value.as_str())
    }

    /// The span's tags, then its log fields. Stack traces are omitted as too long.
    fn attributes(&self) -> String {
        let mut lines = String::new();
        let logged = self.logs.iter().flat_map(|log| &log.fields);
        let logged = logged.filter(|field| !matches!(field.key.as_str(), "stack" | "exception.stacktrace"));
        self.tags.iter().chain(logged).for_each(|tag| push(&mut lines, &tag.key, &tag.value));
        lines
    }

    fn into_span(self, lane: u32, line: u32) -> Span {
        let id_of = |reference: &Reference| {
            Id::new(if reference.trace.is_empty() { &self.trace } else { &reference.trace }, &reference.span)
        };
        let (followed, parents): (Vec<_>, Vec<_>) =
            self.references.iter().partition(|reference| reference.kind == "FOLLOWS_FROM");
        let parents = parents.into_iter().filter_map(id_of);
        let mut parents = Id::new(&self.trace, &self.parent).into_iter().chain(parents);
        let ns = |us: &Value| us_as_ns(us).and_then(|ns| u64::try_from(ns).ok());
        Span {
            lane,
            at: ns(&self.start_time),
            lasted: ns(&self.duration),
            line,
            id: Id::new(&self.trace, &self.span).unwrap_or_default(),
            parent: parents.next(),
            links: parents.chain(followed.into_iter().filter_map(id_of)).collect(),
            // Spans that came from Zipkin's clients may share an id.
            is_shared: self.tag("span.kind") == "server",
            is_fragment: false,
            is_detached: self.tag("span.kind") == "consumer",
            failed: is_true(self.tag("error")) || self.tag("otel.status_code") == "ERROR",
            attributes: self.attributes(),
            name: self.operation_name,
        }
    }
}

pub(super) async fn read(text: &str, pause: &impl AsyncFn()) -> Result<ExternalTrace, BadTrace> {
    let (mut json, mut processes, mut spans) = (Json::new(text), Processes::default(), Vec::new());
    let unknown = processes.of_resource(UNKNOWN, |_| None);
    let mut each = |json: &mut Json<'_>| {
        let line = json.line();
        let trace: Trace = json.value()?;
        let listed: BTreeMap<&String, u32> =
            trace.processes.iter().map(|(id, process)| (id, process.index_of(&mut processes))).collect();
        for span in trace.spans {
            let own = span.process.as_ref().map(|process| process.index_of(&mut processes));
            let process = own.or_else(|| listed.get(&span.process_id).copied()).unwrap_or(unknown);
            spans.push(span.into_span(process, line));
        }
        Ok(())
    };
    while !json.is_over() {
        let start = json.clone();
        let read = match json.begins(b'[') {
            true => json.list(pause, &mut each).await,
            false => json.list_named("data", pause, &mut each).await,
        };
        let read = read.and_then(|is_list| {
            if is_list {
                return Ok(());
            }
            json = start.clone();
            each(&mut json)
        });
        read.or_else(|error| json.recover(start, error))?;
    }
    json.cuts.check(spans.len())?;
    if spans.is_empty() {
        return Err(BadTrace::new(None, "there is no span in it: was the trace found when this was saved?"));
    }
    Ok(json.cuts.noted(trace(&processes, spans, pause).await?))
}
