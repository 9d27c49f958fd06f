//! Imports traces of the P checker: a JSON list of steps with vector clocks.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;

use super::json::Json;
use super::lax::whole;
use super::lenient::Contradictions;
use super::{BadTrace, Event, ExternalTrace, Lanes};

#[derive(Deserialize)]
struct LoggedEvent {
    #[serde(rename = "type")]
    kind: String,
    details: Details,
}

#[derive(Deserialize)]
struct Details {
    log: Option<String>,
    error: Option<String>,
    id: Option<String>,
    sender: Option<String>,
    monitor: Option<String>,
    clock: Option<BTreeMap<String, Value>>,
}

/// Reads a trace, or the list of traces that `--verbose` writes.
pub(super) async fn read(
    text: &str,
    contradictions: Contradictions,
    pause: &impl AsyncFn(),
) -> Result<Vec<ExternalTrace>, BadTrace> {
    let (mut json, mut traces) = (Json::new(text), Vec::new());
    let mut inner = json.clone();
    if inner.takes(b'[') && inner.begins(b'[') {
        json = inner;
        while !json.takes(b']') && !json.is_over() {
            traces.push(schedule(&mut json, contradictions, pause).await?);
            json.takes(b',');
        }
    } else {
        traces.push(schedule(&mut json, contradictions, pause).await?);
    }
    if json.is_over() { Ok(traces) } else { Err(json.expected("nothing more")) }
}

/// Reads one list of steps. Steps without a clock, such as the checker's strategy, are skipped. The first failed
/// assertion becomes the trace's `about`.
async fn schedule(
    json: &mut Json<'_>,
    contradictions: Contradictions,
    pause: &impl AsyncFn(),
) -> Result<ExternalTrace, BadTrace> {
    let (mut lanes, mut events, mut about) = (Lanes::default(), Vec::new(), None);
    let mut each = |json: &mut Json<'_>| {
        let line = json.line();
        let LoggedEvent { kind, details } = json.value()?;
        let log = details.log.unwrap_or_default();
        if kind == "AssertionFailure" && about.is_none() {
            about = details.error.into_iter().chain([log.clone()]).find(|why| !why.is_empty());
        }
        let Some(clock) = details.clock else { return Ok(()) };
        // Find the clock's owner as the checker does. `monitor` comes before `sender`, since a monitor's step has both.
        let Some(who) = details.id.or(details.monitor).or(details.sender) else {
            let text =
                format!("`{}` has neither `id` nor `monitor` nor `sender`", crate::text::excerpt(&kind));
            return Err(BadTrace::new(line, text));
        };
        // The lane already shows the machine's name.
        let rest = log.strip_prefix(&who).map_or(log.as_str(), str::trim_start);
        let label = if rest.is_empty() { kind } else { rest.to_owned() };
        let event = Event { lane: lanes.index_of(&who), label, at: None, line };
        let count = |(name, count): (&String, &Value)| Some((lanes.index_of(name), whole(count)?));
        let Some(clock) = clock.iter().map(count).collect() else {
            return Err(BadTrace::new(line, "a vector clock has a whole number for each machine"));
        };
        events.push((event, clock));
        Ok(())
    };
    let start = json.clone();
    match json.list(pause, &mut each).await {
        Ok(true) => {}
        Ok(false) => return Err(json.expected("a list of steps")),
        Err(error) => json.recover(start, error)?,
    }
    json.cuts.check(events.len())?;
    let trace = contradictions.trace(lanes, events, pause).await?;
    Ok(json.cuts.noted(ExternalTrace { about, ..trace }))
}
