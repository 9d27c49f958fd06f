//! Traces of systems that PGo compiled from a specification: JSON lines with vector clocks, a file for each process.

use lightcone_sim::pauses;
use serde::Deserialize;

use super::json::Cuts;
use super::lenient::Contradictions;
use super::{BadTrace, Event, ExternalTrace, Lanes, numbered};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct LoggedStep {
    archetype_name: String,
    #[serde(rename = "self")]
    own: String,
    clock: Vec<((String, String), u64)>,
    #[serde(default)]
    is_abort: bool,
    #[serde(default)]
    cs_elements: Vec<Element>,
}

#[derive(Deserialize)]
struct Element {
    tag: String,
    name: Name,
    #[serde(default)]
    value: serde_json::Value,
}

#[derive(Deserialize)]
struct Name {
    name: String,
}

/// Reads the concatenated files of all processes.
pub(super) async fn read(
    text: &str,
    contradictions: Contradictions,
    pause: &impl AsyncFn(),
) -> Result<ExternalTrace, BadTrace> {
    let (mut lanes, mut events, mut cuts) = (Lanes::default(), Vec::new(), Cuts::default());
    for (line, step) in numbered(text) {
        pauses::after(line as usize, pause).await;
        let Some(step) = cuts.line::<LoggedStep>(line, step)? else { continue };
        let lane = lanes.index_of(&name(&step.archetype_name, &step.own));
        let event = Event { lane, label: label(&step), at: None, line };
        let clock = step
            .clock
            .iter()
            .map(|((archetype, own), count)| (lanes.index_of(&name(archetype, own)), *count));
        events.push((event, clock.collect()));
    }
    cuts.check(events.len())?;
    Ok(cuts.noted(contradictions.trace(lanes, events, pause).await?))
}

fn name(archetype: &str, own: &str) -> String {
    format!("{archetype}({own})")
}

/// The step's label in the specification (`.pc`), marked if the step aborted.
fn label(step: &LoggedStep) -> String {
    let place = step.cs_elements.iter().find(|element| element.name.name == ".pc" && element.tag == "read");
    let place =
        place.and_then(|place| place.value.as_str()).unwrap_or(&step.archetype_name).trim_matches('"');
    if step.is_abort { format!("{place} (aborted)") } else { place.to_owned() }
}
