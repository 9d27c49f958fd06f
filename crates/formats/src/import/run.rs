//! Converts an imported trace to a scenario.

use lightcone_sim::ids::EventId;
use lightcone_sim::recorded::{self, Detail, LoggedEvent, Message, Recording};
use lightcone_sim::validate::{BadScenario, MAX_TEXT};
use lightcone_sim::{Action, NodeId, Ns, Scenario, pauses};
use serde_json::{Map, Value};

use super::{BadTrace, ExternalTrace};
use crate::text::exact_time;

#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ImportedRun {
    pub scenario: Scenario,
    /// Warnings about guessed, moved or skipped input: one sentence each, without a full stop.
    pub notes: Vec<String>,
    /// Suggested view options: the true time scale if events have durations.
    pub view: Map<String, Value>,
    /// The time range to show first, if one stands out.
    pub notable: Option<(Ns, Ns)>,
}

/// Converts a trace to a scenario that opens like any other run. `title` is usually the file name.
pub fn scenario(trace: &ExternalTrace, title: &str) -> Result<Scenario, BadTrace> {
    pauses::at_once(scenario_with_pauses(trace, title, &pauses::none))
}

pub async fn scenario_with_pauses(
    trace: &ExternalTrace,
    title: &str,
    pause: &impl AsyncFn(),
) -> Result<Scenario, BadTrace> {
    opened(trace, title, pause).await.map(|opened| opened.scenario)
}

/// Converts a trace to a scenario, with warnings and display hints. The trace's `about` becomes a note on its last
/// event.
pub async fn opened(
    trace: &ExternalTrace,
    title: &str,
    pause: &impl AsyncFn(),
) -> Result<ImportedRun, BadTrace> {
    let recording = recording(trace, pause).await.map_err(|bad| BadTrace::new(None, bad.to_string()))?;
    let (recording, moved) = recording;
    // A trace with a violation should open at its last event, which is the default.
    let densest = || recording.densest_exchange().filter(|_| trace.about().is_none());
    let notable = recording.notable().or_else(|| recording.first_error()).or_else(densest);
    let mut notes = trace.notes.clone();
    notes.extend(clocks(trace, &moved));
    notes.extend(steps_back(trace));
    let mut scenario = recorded::scenario_with_pauses(recording, title, pause).await;
    let last = trace.events.len().checked_sub(1);
    let repeated = trace.repeats_from.map(|event| event as usize).filter(|&event| Some(event) != last);
    let repeated = repeated.map(|event| (event, "The loop begins here, and repeats for ever."));
    for (position, text) in last.zip(trace.about()).into_iter().chain(repeated) {
        let event = EventId {
            node: NodeId::server(trace.events[position].lane as u16),
            index: trace.places[position],
        };
        let end = (0..=text.len().min(MAX_TEXT)).rev().find(|&end| text.is_char_boundary(end));
        scenario.push(Ns::ZERO, Action::Note { event, text: text[..end.unwrap_or(0)].to_owned() });
    }
    let scale = || ("scale".to_owned(), Value::from("true"));
    let view = trace.details.iter().any(|detail| detail.lasted.is_some()).then(scale).into_iter().collect();
    Ok(ImportedRun { scenario, notes, view, notable })
}

/// Warns about timestamps that go backwards on one host. Spans have a separate warning.
fn steps_back(trace: &ExternalTrace) -> Option<String> {
    if !trace.details.is_empty() || !trace.is_timed() {
        return None;
    }
    let mut lines = Vec::new();
    for lane in &trace.lines {
        let mut latest = None;
        for event in lane.iter().map(|&event| &trace.events[event as usize]) {
            lines.extend((event.at < latest).then_some(event.line));
            latest = latest.max(event.at);
        }
    }
    let first = lines.iter().min()?;
    let more = if lines.len() > 1 { format!("; so were {} more", lines.len() - 1) } else { String::new() };
    Some(format!(
        "the time of line {first} went back, and was moved to that of the host's event before it{more}"
    ))
}

/// Warns about clocks that were shifted forward so that no message arrives before it is sent.
fn clocks(trace: &ExternalTrace, moved: &[Ns]) -> Option<String> {
    const NAMED: usize = 5;
    let all = || trace.lanes.iter().zip(moved).filter(|&(_, &by)| by > Ns::ZERO);
    let name = |(lane, &by): (&String, &Ns)| {
        format!("`{}` by {}", crate::text::excerpt(lane), exact_time(rounded(by)))
    };
    let mut named: Vec<String> = all().take(NAMED).map(name).collect();
    let others = all().count().saturating_sub(NAMED);
    if others > 0 {
        named.push(format!("{others} others"));
    }
    let clocks = if named.len() == 1 { "a clock was" } else { "clocks were" };
    (!named.is_empty()).then(|| {
        format!(
            "{clocks} behind, and set forward so that no message arrives before it was sent: {}",
            named.join(", ")
        )
    })
}

fn rounded(time: Ns) -> Ns {
    let step = match time.0 {
        1_000_000_000.. => 1_000_000,
        1_000_000.. => 1_000,
        _ => 1,
    };
    Ns(time.0.saturating_add(step / 2) / step * step)
}

async fn recording(
    trace: &ExternalTrace,
    pause: &impl AsyncFn(),
) -> Result<(Recording, Vec<Ns>), BadScenario> {
    // Keep the file's interleaving of lanes, but put each lane's events in causal order.
    let mut lines: Vec<_> = trace.lines.iter().map(|line| line.iter()).collect();
    let order: Vec<u32> =
        trace.events.iter().filter_map(|event| lines[event.lane as usize].next().copied()).collect();
    let mut places = vec![0; order.len()];
    order.iter().zip(0..).for_each(|(&event, place)| places[event as usize] = place);
    let to_logged = |&event: &u32| {
        let event = &trace.events[event as usize];
        LoggedEvent { lane: event.lane, at: event.at, words: &event.label }
    };
    let logged: Vec<LoggedEvent<'_>> = order.iter().map(to_logged).collect();
    let message = |&(from, to): &Message| (places[from as usize], places[to as usize]);
    let messages: Vec<Message> = trace.messages.iter().map(message).collect();
    let place = |event: u32| places.get(event as usize).copied();
    let details = trace.details.iter().filter_map(|detail| {
        let (event, parent) = (place(detail.event)?, detail.parent.and_then(place));
        let super::Detail { lasted, failed, ref attributes, .. } = *detail;
        let is_known = lasted.is_some() || parent.is_some() || failed || !attributes.is_empty();
        is_known.then_some(Detail { event, lasted, parent, failed, attributes })
    });
    let details: Vec<Detail<'_>> = details.collect();
    pause().await;
    Recording::with_details(trace.lanes.clone(), &logged, &details, &messages, pause).await
}
