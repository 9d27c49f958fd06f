//! Traces as the page of Jaeger saves them: `{"data": [{"spans": […], "processes": {…}}]}`, or one such trace alone.
//! Several of either may follow each other.
//!
//! Times are in µs. A span names its process, and refers to those from which it follows (`CHILD_OF`, `FOLLOWS_FROM`).

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;

use super::attributes::{is_true, push};
use super::json::Json;
use super::lax::{or_default, text, us_as_ns};
use super::spans::{Id, Span, trace};
use super::{BadTrace, Lanes, Outside};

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
    /// Older versions had it in the place of a reference.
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

/// Something that happened during a span.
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
    /// The service, and what tells this instance of it from others.
    fn name(&self) -> (String, &str) {
        let keys = ["service.instance.id", "k8s.pod.name", "host.name", "hostname", "ip"];
        let instance = keys.iter().find_map(|key| self.tags.iter().find(|tag| tag.key == *key));
        let instance = instance.map_or("", |tag| tag.value.as_str());
        (format!("{} {instance}", self.service_name).trim().to_owned(), &self.service_name)
    }
}

impl JaegerSpan {
    fn tag(&self, key: &str) -> &str {
        self.tags.iter().find(|tag| tag.key == key).map_or("", |tag| tag.value.as_str())
    }

    /// Its tags, then the fields of its logs. Stack traces are left out: they are longer than all else.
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
            is_detached: self.tag("span.kind") == "consumer",
            failed: is_true(self.tag("error")) || self.tag("otel.status_code") == "ERROR",
            attributes: self.attributes(),
            name: self.operation_name,
        }
    }
}

/// Reads traces.
pub(super) async fn read(text: &str, pause: &impl AsyncFn()) -> Result<Outside, BadTrace> {
    let (mut json, mut lanes, mut spans) = (Json::new(text), Lanes::default(), Vec::new());
    let mut services = BTreeMap::new();
    let unknown = Process { service_name: "unknown".to_owned(), ..Process::default() };
    let mut each = |json: &mut Json<'_>| {
        let line = json.line();
        let Trace { spans: all, processes } = json.value()?;
        for span in all {
            let process = span.process.as_ref().or_else(|| processes.get(&span.process_id));
            let (name, service) = process.unwrap_or(&unknown).name();
            let lane = lanes.place(&name);
            services.entry(name).or_insert_with(|| service.to_owned());
            spans.push(span.into_span(lane, line));
        }
        Ok(())
    };
    while !json.is_over() {
        let start = json.clone();
        if !(json.list(pause, &mut each).await? || json.list_named("data", pause, &mut each).await?) {
            json = start;
            each(&mut json)?;
        }
    }
    if spans.is_empty() {
        return Err(BadTrace::new(None, "there is no span in it: was the trace found when this was saved?"));
    }
    trace(lanes.named(&services), spans, pause).await
}
