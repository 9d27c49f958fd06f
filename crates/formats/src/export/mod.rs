//! Exports a run in other tools' text formats. Exports are pure functions of the run and an end time, so the page and
//! the command line produce the same bytes.
//!
//! - Mermaid and PlantUML are for slides and READMEs, and TikZ is for papers. They only draw the run.
//! - ShiViz, OTLP, Chrome (Perfetto) and JSON lines keep the full happens-before relation. [`import`](crate::import)
//!   reads them back.
//! - [`Format::RustTest`] writes a regression test for this repository.

mod chrome;
mod mermaid;
mod otlp;
mod plantuml;
mod rust_test;
mod sequence;
mod shiviz;
mod tikz;

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::EventRecord;
use lightcone_sim::{NodeId, Ns, Session};

use crate::hosts::Hosts;

pub use self::otlp::EPOCH;
pub(crate) use self::shiviz::PARSER;
pub use self::tikz::tikz;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    Mermaid,
    PlantUml,
    Tikz,
    ShiViz,
    Otlp,
    Chrome,
    /// One JSON object per line, as `lightcone run --format json` prints.
    Jsonl,
    RustTest,
}

impl Format {
    /// In the order shown to the user.
    pub const ALL: [Format; 8] = [
        Format::Mermaid,
        Format::PlantUml,
        Format::Tikz,
        Format::ShiViz,
        Format::Otlp,
        Format::Chrome,
        Format::Jsonl,
        Format::RustTest,
    ];

    /// The name used on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Format::Mermaid => "mermaid",
            Format::PlantUml => "plantuml",
            Format::Tikz => "tikz",
            Format::ShiViz => "shiviz",
            Format::Otlp => "otlp",
            Format::Chrome => "chrome",
            Format::Jsonl => "jsonl",
            Format::RustTest => "rust-test",
        }
    }

    pub const fn title(self) -> &'static str {
        match self {
            Format::Mermaid => "Mermaid",
            Format::PlantUml => "PlantUML",
            Format::Tikz => "LaTeX (TikZ)",
            Format::ShiViz => "ShiViz",
            Format::Otlp => "OpenTelemetry",
            Format::Chrome => "Perfetto",
            Format::Jsonl => "JSON lines",
            Format::RustTest => "Rust test",
        }
    }

    pub const fn about(self) -> &'static str {
        match self {
            Format::Mermaid => {
                "A sequence diagram for Markdown, wikis and slides. It has an arrow a row: not when a message was sent, which others it crossed, or how long anything took."
            }
            Format::PlantUml => {
                "A sequence diagram for documents. It has an arrow a row: not when a message was sent, which others it crossed, or how long anything took."
            }
            Format::Tikz => {
                "The diagram for a paper, to be compiled or included. It stands still. Under Picture, you can choose its size and its part of the run."
            }
            Format::ShiViz => {
                "A log with vector clocks. ShiViz shows what happened before what, and neither times nor lost messages."
            }
            Format::Otlp => {
                "Spans for a trace viewer such as Jaeger, as OTLP JSON. A viewer shows who called whom; lost messages are events."
            }
            Format::Chrome => {
                "A trace for ui.perfetto.dev and Chrome: a track a node, an arrow a message that arrived."
            }
            Format::Jsonl => "Everything, an event a line, for programs of your own.",
            Format::RustTest => {
                "A test for this repository: it runs the scenario again, and holds it to what happened."
            }
        }
    }

    /// Returns a warning if the target tool will reject the exported text, or if a limit of that tool changed the picture.
    pub fn warning(self, text: &str) -> Option<String> {
        if self == Format::Tikz {
            let comments = text.lines().filter(|line| {
                *line == tikz::TOO_LONG
                    || line.starts_with(tikz::NEEDS_FONT)
                    || line.contains(crate::picture::TOO_FULL)
            });
            let warnings: Vec<&str> = comments.filter_map(|line| line.strip_prefix("% ")).collect();
            return (!warnings.is_empty()).then(|| warnings.join(". "));
        }
        // Mermaid measures the length as JavaScript does, in UTF-16 code units.
        let length = (self == Format::Mermaid).then(|| text.encode_utf16().count())?;
        (length > mermaid::MAX_TEXT).then(|| {
            format!(
                "Mermaid draws at most 50,000 characters unless its `maxTextSize` is raised, and this has {length}: export a shorter run"
            )
        })
    }

    pub const fn extension(self) -> &'static str {
        match self {
            Format::Mermaid => "mmd",
            Format::PlantUml => "puml",
            Format::Tikz => "tex",
            Format::ShiViz => "log",
            Format::Otlp | Format::Chrome => "json",
            Format::Jsonl => "jsonl",
            Format::RustTest => "rs",
        }
    }
}

pub fn export(session: &dyn Session, format: Format, until: Ns) -> String {
    export_with_state(session, format, until, None)
}

/// Like `export`, with a choice of [state pictures](lightcone_diagram::View::state). Only [`Format::Tikz`] draws them.
pub(crate) fn export_with_state(
    session: &dyn Session,
    format: Format,
    until: Ns,
    state: Option<Vec<String>>,
) -> String {
    match format {
        Format::Mermaid => mermaid::write(session, until),
        Format::PlantUml => plantuml::write(session, until),
        Format::Tikz => tikz::write(session, until, state),
        Format::ShiViz => shiviz::write(session, until),
        Format::Otlp => otlp::write(session, until),
        Format::Chrome => chrome::write(session, until),
        Format::Jsonl => jsonl(session, until),
        Format::RustTest => rust_test::write(session, until),
    }
}

fn jsonl(session: &dyn Session, until: Ns) -> String {
    let mut out = Vec::new();
    // Writing to a `Vec` cannot fail, and JSON is UTF-8.
    let _ = crate::lines::write_json(session, until, &mut out);
    String::from_utf8(out).unwrap_or_default()
}

fn events(session: &dyn Session, until: Ns) -> impl Iterator<Item = (EventId, &EventRecord)> {
    let trace = session.trace();
    let events = trace.order().iter().filter_map(|&id| Some((id, trace.event(id)?)));
    events.take_while(move |(_, event)| event.at() <= until)
}

fn lane_name(session: &dyn Session, node: NodeId) -> String {
    match session.scenario().names.get(&node) {
        Some(name) => format!("{} ({node})", plain(name)),
        None => node.to_string(),
    }
}

/// The lane names for trace viewers. The hosts of an imported log keep their own names.
fn service_names(session: &dyn Session) -> Vec<String> {
    match session.trace().features().has_host_names {
        true => Hosts::of(session, " ").names().to_vec(),
        false => session.trace().nodes().iter().map(|node| lane_name(session, node)).collect(),
    }
}

/// A one-line description of an event: `got vote? 2`, `crash`.
fn summary(session: &dyn Session, id: EventId, event: &EventRecord) -> String {
    use lightcone_sim::trace::EventKind;
    let label = plain(&crate::lines::label(session, id, event));
    match event.kind {
        _ if session.words(id).is_some() => label,
        EventKind::Message => format!("got {label}"),
        EventKind::Timer => format!("timer: {label}"),
        _ => label,
    }
}

fn plain(text: &str) -> String {
    text.chars().map(|c| if c.is_control() || "\u{2028}\u{2029}".contains(c) { ' ' } else { c }).collect()
}

fn heading(session: &dyn Session, until: Ns) -> String {
    let scenario = session.scenario();
    let servers = if scenario.nodes == 1 { "server" } else { "servers" };
    format!(
        "{}, {} {servers}, seed {}, until {}",
        plain(&scenario.protocol),
        scenario.nodes,
        scenario.seed,
        until.min(scenario.until)
    )
}
