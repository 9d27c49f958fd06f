//! `lightcone export`

use std::path::Path;

use lightcone_formats::export::{Format, export};
use lightcone_formats::picture::Screen;

use crate::Streams;
use crate::failure::{Code, Failure, unless_closed};
use crate::files::earlier;
use crate::simulation::Simulation;

pub(super) fn run(
    simulation: &Simulation<'_>,
    format: Format,
    output: Option<&Path>,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let (per_event, per_message) = bytes_per_item(format, simulation.session.trace().nodes().len() as u64);
    simulation.needs(per_event, per_message, "export it")?;
    let (session, document) = (simulation.session.as_ref(), &simulation.document);
    let text = match Screen::of(&document.view, document.quiz) {
        Ok(screen) if format == Format::Tikz => {
            // A diagram without a focus shows the whole run, wherever the link's playhead stands.
            let is_whole = screen.picture.view.focus.is_none() && screen.is_diagram(session);
            screen.tikz(session, document.playhead.filter(|_| !is_whole).unwrap_or(simulation.end()))
        }
        _ => export(session, format, simulation.until()),
    };
    if let Some(warning) = format.warning(&text) {
        let flag = if format == Format::Mermaid { " with --until" } else { "" };
        writeln!(streams.err, "lightcone: {warning}{flag}")?;
    }
    match output.filter(|output| output.as_os_str() != "-") {
        Some(output) => streams.files.write(output, text, earlier::export)?,
        None => {
            let written = streams.out.write_all(text.as_bytes()).and_then(|()| streams.out.flush());
            unless_closed(written)?;
        }
    }
    Ok(simulation.conclude(streams.err)?)
}

/// Estimates an export's memory use as (bytes per event, bytes per message). Allows for the output buffer doubling as
/// it grows.
fn bytes_per_item(format: Format, nodes: u64) -> (u64, u64) {
    // A vector clock has an entry for each node.
    let clock = 24 * nodes;
    match format {
        Format::RustTest => (0, 0),
        Format::Mermaid | Format::PlantUml => (100, 150),
        Format::ShiViz => (150 + clock, 0),
        Format::Jsonl => (500 + clock, 300),
        Format::Chrome => (450, 500),
        Format::Otlp => (1_800, 100),
        Format::Tikz => (500, 500),
    }
}
