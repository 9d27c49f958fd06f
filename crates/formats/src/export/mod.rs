//! A run in the languages of other tools, as text: pure functions of a run and of how much of it is wanted, the same bytes
//! from the page and from the command line.
//!
//! | format | for | what happened before what |
//! |---|---|---|
//! | [`Format::Mermaid`], [`Format::PlantUml`] | slides and READMEs | what one sees |
//! | [`Format::Tikz`] | papers | what one sees |
//! | [`Format::ShiViz`], [`Format::Otlp`], [`Format::Chrome`], [`Format::Jsonl`] | ShiViz, trace viewers, Perfetto, programs | all of it: [`import`](crate::import) reads it back |
//! | [`Format::RustTest`] | this repository | the run itself |

mod chrome;
mod mermaid;
mod otlp;
mod plantuml;
mod rust_test;
mod sequence;
mod shiviz;
mod tikz;

use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::EventRecord;

use crate::hosts::Hosts;

pub use self::otlp::EPOCH;
pub use self::shiviz::PARSER;
pub use self::tikz::tikz;

/// A language that a run can be written in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// A sequence diagram of Mermaid.
    Mermaid,
    /// A sequence diagram of PlantUML.
    PlantUml,
    /// The space-time diagram as a stand-alone LaTeX document.
    Tikz,
    /// A log with vector clocks that ShiViz opens.
    ShiViz,
    /// OpenTelemetry spans, as OTLP has them in JSON.
    Otlp,
    /// Chrome's trace-event JSON, which Perfetto opens.
    Chrome,
    /// One JSON object a line, as of `lightcone run --format json`.
    Jsonl,
    /// A Rust test that runs the scenario again and holds the run to what it was.
    RustTest,
}

impl Format {
    /// All of them, in the order in which they are offered.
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

    /// Its name on the command line.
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

    /// Its name for people.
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

    /// What it is for, and what it cannot show.
    pub const fn about(self) -> &'static str {
        match self {
            Format::Mermaid => {
                "A sequence diagram for Markdown, wikis and slides. It has an arrow a row: not when a message was sent, which others it crossed, or how long anything took."
            }
            Format::PlantUml => {
                "A sequence diagram for documents. It has an arrow a row: not when a message was sent, which others it crossed, or how long anything took."
            }
            Format::Tikz => "The diagram for a paper, to be compiled or included. It stands still.",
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

    /// Why its tool will refuse this text, if it will.
    pub fn warning(self, text: &str) -> Option<String> {
        // JavaScript counts in UTF-16.
        let length = (self == Format::Mermaid).then(|| text.encode_utf16().count())?;
        (length > mermaid::MAX_TEXT).then(|| {
            format!(
                "Mermaid draws at most 50,000 characters unless its `maxTextSize` is raised, and this has {length}: export a shorter run"
            )
        })
    }

    /// What a file of it is called after the last dot.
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

/// A run up to a time, as text in a format.
pub fn export(session: &dyn Session, format: Format, until: Ns) -> String {
    export_with_state(session, format, until, None)
}

/// The same with these [pictures of state](lightcone_diagram::View::state), in the format that draws them: [`Format::Tikz`].
pub fn export_with_state(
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
    // Memory takes all that is written to it, and JSON is UTF-8.
    let _ = crate::lines::write_json(session, until, &mut out);
    String::from_utf8(out).unwrap_or_default()
}

/// The events of a run up to a time, in total order.
fn events(session: &dyn Session, until: Ns) -> impl Iterator<Item = (EventId, &EventRecord)> {
    let trace = session.trace();
    let events = trace.order().iter().filter_map(|&id| Some((id, trace.event(id)?)));
    events.take_while(move |(_, event)| event.at() <= until)
}

/// What a node is called where people read it; never the same for two.
fn lane_name(session: &dyn Session, node: NodeId) -> String {
    match session.scenario().names.get(&node) {
        Some(name) => format!("{} ({node})", plain(name)),
        None => node.to_string(),
    }
}

/// What each lane is called in a trace viewer. The hosts of a log keep their own names.
fn service_names(session: &dyn Session) -> Vec<String> {
    match is_recorded(session.scenario()) {
        true => Hosts::of(session, " ").names().to_vec(),
        false => session.trace().nodes().iter().map(|node| lane_name(session, node)).collect(),
    }
}

/// What happened, in a few words on one line: `got vote? 2`, `crash`.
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

/// Text on one line.
fn plain(text: &str) -> String {
    text.chars().map(|c| if c.is_control() || "\u{2028}\u{2029}".contains(c) { ' ' } else { c }).collect()
}

/// What a run is, in a few words: `Raft, 5 servers, seed 7, until 2 s`.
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
