//! Detects a trace's format from its content.

use lightcone_decode::markdown;

use super::{foreign, itf, maelstrom, otlp, pattern, tlc};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A log with vector clocks, found by a regular expression.
    ShiViz,
    P,
    Pgo,
    Otlp,
    Chrome,
    /// A run as `lightcone run --format json` writes it.
    Jsonl,
    Jaeger,
    Zipkin,
    /// An error trace printed by TLC.
    Tlc,
    /// The Informal Trace Format of Apalache and Quint.
    Itf,
    Maelstrom,
}

/// The number of leading bytes searched first. Enough to identify most files.
const HEAD_BYTES: usize = 1 << 16;

pub(super) fn head(text: &str) -> &str {
    let end = (0..=HEAD_BYTES.min(text.len())).rev().find(|&end| text.is_char_boundary(end));
    &text[..end.unwrap_or(0)]
}

fn begins_with_given_state(head: &str) -> bool {
    let before = head.split_once('{').and_then(|(before, _)| before.trim_end().strip_suffix('='));
    before
        .and_then(|before| before.trim_end().strip_suffix("start"))
        .is_some_and(|before| before.trim_end().ends_with(','))
}

impl Kind {
    /// Detects the format. `None` if the text is not a recognised trace.
    pub fn of(text: &str) -> Option<Kind> {
        if crate::link::is_commented_scenario(text) || markdown::has_block(text) {
            return None;
        }
        let text = markdown::bare_data(text);
        let text = text.trim_start();
        let head = head(text);
        // A line of a log may begin with a bracket as well: `[INFO] …`.
        let in_list = head.strip_prefix('[').map(str::trim_start);
        let is_list = in_list.is_some_and(|list| list.is_empty() || list.starts_with(['{', '[', '"', ']']));
        if head.starts_with('{') || is_list {
            // A scenario's parameters may look like a vector clock.
            if is_history(head) || foreign::is_scenario(head) && detect_json_kind(head).is_none() {
                return None;
            }
            let has_clocks = || pattern::of_json(head).map(|_| Kind::ShiViz);
            let has_states = || itf::is_list_of_states(text).then_some(Kind::Itf);
            return detect_json_kind(head)
                .or_else(|| detect_kind_in_rest(&text[head.len()..]))
                .or_else(has_clocks)
                .or_else(has_states);
        }
        let has_parser = head.contains("(?<host>") && head.contains("(?<clock>");
        let has_clock = || head.match_indices('{').any(|(at, _)| is_clock(&head[at + 1..]));
        match () {
            () if has_parser => Some(Kind::ShiViz),
            // A Jepsen log is not a trace, even if node output or errors in it contain JSON that looks like one.
            () if head.contains("\t:invoke\t:") || head.contains("jepsen test runner") => None,
            () if maelstrom::has_message(head) => Some(Kind::Maelstrom),
            () if tlc::has_state(head) => Some(Kind::Tlc),
            () if has_spans(head) => Some(Kind::Otlp),
            // A scenario's latency settings look like vector clocks.
            () if foreign::is_scenario(head) => None,
            // So does a given state in a text of moves: `start = {"C": {"epoch": 0}}`.
            () if begins_with_given_state(head) => None,
            () if has_clock() => Some(Kind::ShiViz),
            // TLC may print a long preamble, so search the whole text.
            () if tlc::has_state(text) => Some(Kind::Tlc),
            () => has_spans(text).then_some(Kind::Otlp),
        }
    }

    pub const fn name(self) -> &'static str {
        match self {
            Kind::ShiViz => "a log with vector clocks",
            Kind::P => "a trace of the P checker",
            Kind::Pgo => "a trace of a system that PGo compiled",
            Kind::Otlp => "OpenTelemetry spans",
            Kind::Chrome => "a trace of Chrome's events",
            Kind::Jsonl => "a run as JSON lines",
            Kind::Jaeger => "spans of Jaeger",
            Kind::Zipkin => "spans of Zipkin",
            Kind::Tlc => "states that TLC printed",
            Kind::Itf => "states in the informal trace format",
            Kind::Maelstrom => "logs of Maelstrom's nodes",
        }
    }
}

/// Whether the text after a `{` starts like a vector clock: `"A": 1`. The quotes may be escaped.
fn is_clock(object: &str) -> bool {
    let object = object.trim_start();
    let Some(rest) = object.strip_prefix('"').or_else(|| object.strip_prefix("\\\"")) else { return false };
    let number = rest.split_once('"').and_then(|(_, rest)| rest.trim_start().strip_prefix(':'));
    number.is_some_and(|number| number.trim_start().starts_with(|c: char| c.is_ascii_digit()))
}

pub(super) fn has_key(text: &str, key: &str) -> bool {
    texts_after_key(text, key).next().is_some()
}

/// The text after each occurrence of a key and its colon.
fn texts_after_key<'a>(text: &'a str, key: &'a str) -> impl Iterator<Item = &'a str> {
    let found = text.match_indices(key).filter(|(at, _)| text[..*at].ends_with('"'));
    found.filter_map(|(at, _)| {
        Some(text[at + key.len()..].strip_prefix('"')?.trim_start().strip_prefix(':')?.trim_start())
    })
}

/// Whether the JSON is a history of client operations. Checked first, since its values and errors may contain any key.
fn is_history(head: &str) -> bool {
    has_key(head, "process") && texts_after_key(head, "type").any(|value| value.starts_with("\"invoke\""))
}

/// Whether the text contains OpenTelemetry spans. Other formats also use the key `batches`, so it counts only together
/// with `resource` or `spans`.
fn has_spans(text: &str) -> bool {
    let has = |key: &str| has_key(text, key);
    let has_batches = || has("batches") && (has("resource") || has("spans"));
    has("resourceSpans")
        || has("resource_spans")
        || has_batches()
        || otlp::console::is_console(has)
        || otlp::node::is_node(text)
}

fn detect_json_kind(head: &str) -> Option<Kind> {
    let has = |key: &str| has_key(head, key);
    // Nested payloads, tags and arguments may contain any key, so keys near the start of the file are the most reliable
    // sign of its format.
    let begins_with =
        |key: &str| texts_after_key(head, key).next().is_some_and(|rest| head.len() - rest.len() < 100);
    let is_list = head.starts_with('[');
    // TLC's `-dumpTrace json`.
    let is_dump =
        begins_with("counterexample") || (begins_with("action") || begins_with("state")) && has("beginLine");
    let is_zipkin = has("localEndpoint") || has("binaryAnnotations");
    match () {
        () if is_list && begins_with("type") && begins_with("details") => Some(Kind::P),
        () if begins_with("traceEvents") || begins_with("ph") => Some(Kind::Chrome),
        () if has("#meta") && has("states") || has("states") && has("vars") => Some(Kind::Itf),
        () if is_dump || has("counterexample") && has("vars") => Some(Kind::Itf),
        () if has_spans(head) || begins_with("batches") => Some(Kind::Otlp),
        () if has("traceId") && has("id") && is_zipkin => Some(Kind::Zipkin),
        // The collector writes metrics, logs and spans to one file, so spans may still follow.
        () if has("resourceMetrics") || has("resourceLogs") => Some(Kind::Otlp),
        () if has("traceEvents") || has("ph") => Some(Kind::Chrome),
        () if has("archetypeName") => Some(Kind::Pgo),
        () if has("true_ns") && has("lamport") => Some(Kind::Jsonl),
        () if (has("spanID") || has("spanId")) && has("operationName") => Some(Kind::Jaeger),
        () if has("traceId") && has("id") && !has("spanId") && is_list => Some(Kind::Zipkin),
        () if is_list && has("details") && has("type") => Some(Kind::P),
        // Jaeger's answer when it found no trace.
        () if begins_with("data") && has("errors") && has("total") => Some(Kind::Jaeger),
        () => None,
    }
}

/// Detects the format from the rest of the file, since long metrics or metadata may come first.
fn detect_kind_in_rest(text: &str) -> Option<Kind> {
    match () {
        () if text.is_empty() => None,
        () if has_spans(text) => Some(Kind::Otlp),
        () => has_key(text, "traceEvents").then_some(Kind::Chrome),
    }
}
