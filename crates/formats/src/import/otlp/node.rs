//! Spans as the `ConsoleSpanExporter` of Node.js prints them: JavaScript objects, each from a line `{` to a line `}`.
//!
//! Times are in µs, and kinds count from 0 where OTLP counts from 1.

use lightcone_sim::pauses;
use serde_json::{Map, Value, json};

use super::Spans;
use super::console::pairs;
use crate::import::json::cut_off;
use crate::import::lax::us_as_ns;
use crate::import::spans::trace;
use crate::import::{BadTrace, ExternalTrace, not_json};

const MAX_DEPTH: u32 = 32;

pub(in crate::import) fn is_node(text: &str) -> bool {
    ["\n  traceId: '", "\n  id: '", "\n  timestamp: "].iter().all(|field| text.contains(field))
}

pub(super) async fn read(text: &str, pause: &impl AsyncFn()) -> Result<ExternalTrace, BadTrace> {
    let (mut spans, mut cuts) = (Spans::default(), Vec::new());
    // The line on which the open object began, and its text.
    let mut open: Option<(u32, String)> = None;
    let is_span =
        |(_, object): &(u32, String)| object.contains("\n  traceId: ") || object.starts_with("{\n  resource");
    for (number, line) in (1u32..).zip(text.lines()) {
        pauses::after(number as usize, pause).await;
        if line.trim_end() == "{" {
            cuts.extend(open.replace((number, String::new())).filter(is_span).map(|(line, _)| line));
        }
        open.iter_mut().for_each(|(_, object)| object.extend([line, "\n"]));
        let Some((first, object)) = open.take_if(|_| line.trim_end() == "}") else { continue };
        if let Some(resource) = (Reader { rest: &object }).value(0).as_ref().and_then(resource_spans) {
            spans.resource(
                serde_json::from_value(resource).map_err(|error| not_json(first, &error))?,
                first,
            )?;
        }
    }
    cuts.extend(open.filter(is_span).map(|(line, _)| line));
    if spans.spans.is_empty() {
        return Err(BadTrace::new(
            cuts.first().copied(),
            "there is no complete span in this output of Node.js",
        ));
    }
    let mut trace = trace(&spans.processes, spans.spans, pause).await?;
    trace.notes.extend(cuts.first().copied().map(cut_off));
    Ok(trace)
}

/// Converts a printed span to an element of OTLP's `resourceSpans`. `None` if the object is not a span.
fn resource_spans(printed: &Value) -> Option<Value> {
    let (id, start) = (printed["id"].as_str()?, us_as_ns(&printed["timestamp"])?);
    let list = |name: &str| printed[name].as_array().into_iter().flatten();
    let event = |event: &Value| json!({"name": event["name"], "attributes": pairs(&event["attributes"])});
    let object = |value: &Value| value.is_object().then(|| value.clone());
    let span = json!({
        "traceId": printed["traceId"].as_str()?,
        "spanId": id,
        "parentSpanId": printed.get("parentId").unwrap_or(&printed["parentSpanContext"]["spanId"]),
        "name": printed["name"],
        "kind": printed["kind"].as_u64().map(|kind| kind.saturating_add(1)),
        "startTimeUnixNano": start,
        "endTimeUnixNano": us_as_ns(&printed["duration"]).map(|lasted| start.saturating_add(lasted)),
        "status": object(&printed["status"]),
        "attributes": pairs(&printed["attributes"]),
        "events": list("events").map(event).collect::<Value>(),
        "links": list("links").filter_map(|link| object(&link["context"])).collect::<Value>(),
    });
    let resource = pairs(&printed["resource"]["attributes"]);
    Some(json!({"resource": {"attributes": resource}, "scopeSpans": [{"spans": [span]}]}))
}

/// Reads what `console.dir` prints.
struct Reader<'a> {
    rest: &'a str,
}

impl Reader<'_> {
    fn takes(&mut self, mark: char) -> bool {
        self.rest = self.rest.trim_start();
        self.rest.strip_prefix(mark).map(|rest| self.rest = rest).is_some()
    }

    fn value(&mut self, depth: u32) -> Option<Value> {
        if depth > MAX_DEPTH {
            return None;
        }
        if self.takes('{') {
            return self.items('}', depth).map(|(_, fields)| Value::Object(fields));
        }
        if self.takes('[') {
            return self.items(']', depth).map(|(values, _)| Value::Array(values));
        }
        if self.rest.starts_with(['\'', '"', '`']) {
            let mut text = self.text()?;
            // Node prints a long string as several literals joined by `+`.
            while self.takes('+') {
                text.push_str(&self.text()?);
            }
            return Some(Value::String(text));
        }
        let end = self.rest.find([',', ':', '{', '}', '[', ']', '\'', '\n'])?;
        let (word, rest) = self.rest.split_at(end);
        self.rest = rest;
        match word.trim() {
            "" => None,
            // Skip a class name before an object or array.
            _ if rest.starts_with(['{', '[']) => self.value(depth + 1),
            "undefined" => Some(Value::Null),
            word => Some(serde_json::from_str(word).unwrap_or_else(|_| word.into())),
        }
    }

    /// Parses items up to the closing bracket `end`. Returns the plain values and the `key: value` fields separately.
    fn items(&mut self, end: char, depth: u32) -> Option<(Vec<Value>, Map<String, Value>)> {
        let (mut values, mut fields) = (Vec::new(), Map::new());
        while !self.takes(end) {
            let item = self.value(depth + 1)?;
            if self.takes(':') {
                fields.insert(
                    item.as_str().map_or_else(|| item.to_string(), str::to_owned),
                    self.value(depth + 1)?,
                );
            } else {
                values.push(item);
            }
            self.takes(',');
        }
        Some((values, fields))
    }

    fn text(&mut self) -> Option<String> {
        let mut chars = self.rest.trim_start().chars();
        let (quote, mut text) = (chars.next()?, String::new());
        loop {
            match chars.next()? {
                '\\' => text.push(chars.next().map(|c| if "nrt".contains(c) { ' ' } else { c })?),
                c if c == quote => break,
                c => text.push(c),
            }
        }
        self.rest = chars.as_str();
        Some(text)
    }
}
