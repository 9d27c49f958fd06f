//! Imports traces from Zipkin's UI and API: a list of spans, or a list of such lists. A file may concatenate several
//! lists or single spans.
//!
//! Times are in µs. A call has a client half and a server half with the same span id, and the server half sets
//! `shared`. In the v1 format, one entry holds both halves, and annotations tell them apart. An entry without a
//! timestamp adds to the span with the same id. Endpoints with different addresses are different hosts.

use serde::Deserialize;
use serde_json::{Map, Value};

use super::attributes::{push, push_value};
use super::json::Json;
use super::lax::{or_default, text, us_as_ns};
use super::spans::{Id, Processes, Span, UNKNOWN, trace};
use super::{BadTrace, ExternalTrace};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ZipkinSpan {
    #[serde(default, deserialize_with = "text")]
    trace_id: String,
    #[serde(deserialize_with = "text")]
    id: String,
    #[serde(default, deserialize_with = "text")]
    parent_id: String,
    #[serde(default, deserialize_with = "text")]
    name: String,
    #[serde(default)]
    timestamp: Value,
    #[serde(default)]
    duration: Value,
    #[serde(default, deserialize_with = "or_default")]
    local_endpoint: Endpoint,
    #[serde(default, deserialize_with = "or_default")]
    shared: bool,
    #[serde(default, deserialize_with = "or_default")]
    annotations: Vec<Annotation>,
    #[serde(default, deserialize_with = "text")]
    kind: String,
    #[serde(default, deserialize_with = "or_default")]
    tags: Map<String, Value>,
    /// Tags in the v1 format.
    #[serde(default, deserialize_with = "or_default")]
    binary_annotations: Vec<Annotation>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Endpoint {
    #[serde(default, deserialize_with = "text")]
    service_name: String,
    #[serde(default, deserialize_with = "text")]
    ipv4: String,
    #[serde(default, deserialize_with = "text")]
    ipv6: String,
    #[serde(default, deserialize_with = "text")]
    port: String,
}

/// Client ports from this number up are chosen per connection, so they do not identify a process.
const MIN_EPHEMERAL_PORT: u16 = 32_768;

impl Endpoint {
    fn name(&self) -> Option<&str> {
        [self.service_name.as_str(), &self.ipv4, &self.ipv6].into_iter().find(|name| !name.is_empty())
    }

    fn named(&self) -> Option<&Endpoint> {
        self.name().map(|_| self)
    }

    fn parts(&self, is_server: bool) -> Vec<String> {
        let address = if self.ipv4.is_empty() { &self.ipv6 } else { &self.ipv4 };
        let port = self
            .port
            .parse::<u16>()
            .ok()
            .filter(|&port| port > 0 && (is_server || port < MIN_EPHEMERAL_PORT));
        let port = port.map(|port| format!(":{port}")).unwrap_or_default();
        vec![self.name().unwrap_or(UNKNOWN).to_owned(), address.clone(), port]
    }
}

/// An event within a span. In the v1 format it also names the service, and is a tag if it has a key.
#[derive(Deserialize)]
struct Annotation {
    #[serde(default, deserialize_with = "text")]
    key: String,
    #[serde(default, deserialize_with = "text")]
    value: String,
    #[serde(default)]
    timestamp: Value,
    #[serde(default, deserialize_with = "or_default")]
    endpoint: Endpoint,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Entry {
    Trace(Vec<ZipkinSpan>),
    Span(Box<ZipkinSpan>),
}

pub(super) async fn read(text: &str, pause: &impl AsyncFn()) -> Result<ExternalTrace, BadTrace> {
    let (mut json, mut processes, mut spans) = (Json::new(text), Processes::with_gaps(), Vec::new());
    let mut each = |json: &mut Json<'_>| {
        let line = json.line();
        let entry = json.value()?;
        let all = match entry {
            Entry::Trace(spans) => spans,
            Entry::Span(span) => vec![*span],
        };
        all.iter().for_each(|span| push_span_halves(span, line, &mut processes, &mut spans));
        Ok(())
    };
    while !json.is_over() {
        let start = json.clone();
        let read = match json.begins(b'{') {
            true => each(&mut json).map(|()| true),
            false => json.list(pause, &mut each).await,
        };
        if !read.or_else(|error| json.recover(start, error).map(|()| true))? {
            return Err(json.expected("a list of spans"));
        }
    }
    json.cuts.check(spans.len())?;
    if spans.is_empty() {
        return Err(BadTrace::new(None, "there is no span in it"));
    }
    Ok(json.cuts.noted(trace(&processes, spans, pause).await?))
}

fn ns(us: &Value) -> Option<u64> {
    us_as_ns(us).and_then(|ns| u64::try_from(ns).ok())
}

/// The part of a span that one service recorded.
struct SpanHalf<'a> {
    endpoint: &'a Endpoint,
    at: Option<u64>,
    lasted: Option<u64>,
    is_server: bool,
    is_fragment: bool,
}

impl ZipkinSpan {
    fn time_of(&self, value: &str) -> Option<u64> {
        ns(&self.annotations.iter().find(|annotation| annotation.value == value)?.timestamp)
    }

    fn halves(&self) -> Vec<SpanHalf<'_>> {
        // In the v1 format, `cs` and `cr` (client send, receive) bound the client half, and `sr` and `ss` the server
        // half.
        let side = |begin: &str, end: &str| {
            let annotation = self.annotations.iter().find(|annotation| annotation.value == begin)?;
            let at = ns(&annotation.timestamp);
            let lasted = self.time_of(end).zip(at).and_then(|(end, at)| end.checked_sub(at));
            Some(SpanHalf {
                endpoint: annotation.endpoint.named()?,
                at,
                lasted,
                is_server: begin == "sr",
                is_fragment: false,
            })
        };
        let mut halves: Vec<SpanHalf<'_>> = side("cs", "cr").into_iter().chain(side("sr", "ss")).collect();
        if halves.is_empty() {
            // The tags `ca`, `sa` and `ma` name the remote endpoint.
            let tags = self.binary_annotations.iter().filter(|tag| !matches!(&*tag.key, "ca" | "sa" | "ma"));
            let annotated =
                || self.annotations.iter().chain(tags).find_map(|annotation| annotation.endpoint.named());
            let first = || self.annotations.iter().filter_map(|annotation| ns(&annotation.timestamp)).min();
            halves.push(SpanHalf {
                endpoint: self.local_endpoint.named().or_else(annotated).unwrap_or(&self.local_endpoint),
                is_fragment: ns(&self.timestamp).is_none_or(|ns| ns == 0),
                at: ns(&self.timestamp).or_else(first),
                lasted: None,
                // Not every library sets `shared`.
                is_server: self.shared || self.kind.eq_ignore_ascii_case("server"),
            });
        }
        halves[0].lasted = ns(&self.duration).or(halves[0].lasted);
        halves
    }

    fn attributes(&self) -> String {
        let mut lines = String::new();
        push(&mut lines, "kind", &self.kind.to_ascii_lowercase());
        self.tags.iter().for_each(|(key, value)| push_value(&mut lines, key, value));
        self.binary_annotations.iter().for_each(|tag| push(&mut lines, &tag.key, &tag.value));
        let events =
            self.annotations.iter().filter(|event| !matches!(&*event.value, "cs" | "cr" | "sr" | "ss"));
        events.for_each(|event| push(&mut lines, "event", &event.value));
        lines
    }
}

fn push_span_halves(span: &ZipkinSpan, line: u32, processes: &mut Processes, spans: &mut Vec<Span>) {
    // An `error` tag means failure, whatever its value.
    let failed =
        span.tags.contains_key("error") || span.binary_annotations.iter().any(|tag| tag.key == "error");
    for SpanHalf { endpoint, at, lasted, is_server, is_fragment } in span.halves() {
        spans.push(Span {
            lane: processes.index_of(endpoint.parts(is_server)),
            at,
            lasted,
            line,
            name: span.name.clone(),
            id: Id::new(&span.trace_id, &span.id).unwrap_or_default(),
            parent: Id::new(&span.trace_id, &span.parent_id),
            links: Vec::new(),
            is_shared: is_server,
            is_fragment,
            is_detached: span.kind.eq_ignore_ascii_case("consumer"),
            failed,
            attributes: span.attributes(),
        });
    }
}
