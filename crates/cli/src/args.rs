//! The commands and their options.

use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Parser, Subcommand, ValueEnum, value_parser};
use lightcone_check::Data;
use lightcone_check::read::Format as HistoryFormat;
use lightcone_diagram::{Flow, Labels, Stamps, Theme, TimeScale};
use lightcone_explore::Network;
use lightcone_formats::export::Format as Export;
use lightcone_formats::picture::Size;
use lightcone_formats::schema::Schema;
use lightcone_sim::time::Ns;
use lightcone_sim::validate::MAX_SERVERS;

/// Simulate distributed systems. The same scenario gives the same run on every machine.
///
/// SCENARIO is one of these: the name of a protocol (see `lightcone list`), a scenario file, a link from the page, the log of a
/// real system, or `-` for any of them on standard input.
///
/// Exit codes: 0 fine, 1 an invariant was violated, 2 bad input, 3 not finished.
#[derive(Debug, Parser)]
#[command(name = "lightcone", version, max_term_width = 100, arg_required_else_help = false)]
pub(crate) struct Cli {
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// List the protocols with their parameters and operations.
    List,
    /// Print a complete scenario as JSON, to edit.
    Scenario {
        #[command(flatten)]
        source: SourceArgs,
    },
    /// Print a JSON Schema.
    Schema {
        /// The format: a scenario file, a line of `run --format json`, or a line of a client history.
        #[arg(value_parser = choice(SCHEMAS))]
        of: Schema,
    },
    /// Run a scenario and print what happens, one line per event.
    Run {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
        /// Text, or JSON lines (see `lightcone schema event`).
        #[arg(long, value_enum, default_value_t = Format::Text)]
        format: Format,
    },
    /// Draw a run as a space-time diagram: SVG, PNG, PDF, or a GIF that plays.
    Draw {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
        #[command(flatten)]
        picture: Picture,
    },
    /// Write a run for other tools: as a sequence diagram, LaTeX, a log, a trace or a Rust test.
    Export {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
        /// The format. `otlp` is for OpenTelemetry, `chrome` for Perfetto, `jsonl` the same as `run --format json`, and
        /// `rust-test` a test for Lightcone's repository.
        #[arg(long, value_name = "FORMAT", value_parser = export())]
        format: Export,
        /// The file to write [default: standard output]
        #[arg(short, long, value_name = "FILE")]
        output: Option<PathBuf>,
    },
    /// Show how the log of a real system is read: its events, and why other lines are not events.
    // An argument that is changed goes behind the others: so that of further files is changed as well.
    #[command(mut_arg("scenario", |arg| arg.value_name("LOG").help("A log, or `-` for standard input. It may be compressed with gzip")))]
    #[command(mut_arg("more", |arg| arg))]
    Import {
        #[command(flatten)]
        source: SourceArgs,
        /// The number of events to show of each execution.
        #[arg(long, value_name = "N", default_value_t = 10)]
        events: usize,
    },
    /// Print the SHA-256 of a run. It is the same on every machine.
    Hash {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
    },
    /// Search all schedules of a small system, and show the shortest one in which something breaks.
    ///
    /// Exit codes: 0 nothing can break, 1 something can break, 2 bad input, 3 not finished.
    Explore {
        #[command(flatten)]
        args: ExploreArgs,
    },
    /// Report which calls were answered in time, by server, with yield, harvest and Apdex.
    Availability {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
        /// Count only calls from this time on.
        #[arg(long, value_name = "TIME", default_value = "0s")]
        from: Ns,
        /// Count only calls before this time [default: the end of the run]
        #[arg(long, value_name = "TIME")]
        to: Option<Ns>,
        /// How long clients wait. A later answer does not count.
        #[arg(long, value_name = "TIME", default_value = "500ms")]
        within: Ns,
    },
    /// Print what the clients of a run called and what was returned, as JSON lines (see `lightcone schema history`).
    ///
    /// A history in another format, such as Jepsen's, is printed as JSON lines, too. `lightcone check` needs the type of the data as
    /// --data: kv for `raft`, register-map for `get` and `put` of other protocols, rw-register or list-append for `txn`, consensus for
    /// `propose`, and counter for `add`. Other operations, such as `enter` of `mutex`, have no type.
    History {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
    },
    /// Check a history of clients against consistency models, and explain every violation.
    ///
    /// Exit codes: 0 all models hold, 1 one is violated, 2 bad input, 3 one is unknown and the others hold.
    Check {
        #[command(flatten)]
        args: CheckArgs,
    },
    /// Write, check and draw labs.
    Lab {
        #[command(subcommand)]
        command: LabCommand,
    },
    /// Write protocols of your own.
    Protocol {
        #[command(subcommand)]
        command: ProtocolCommand,
    },
    /// Print a link to a run: the part after the page's address.
    Link {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
        /// The moment at which the page opens the run.
        #[arg(long, value_name = "TIME")]
        at: Option<Ns>,
    },
    /// Save a run and the whole page in one HTML file, which opens without a network.
    Save {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
        /// The moment at which the file opens the run.
        #[arg(long, value_name = "TIME")]
        at: Option<Ns>,
        /// The page that `cargo xtask build` made: its folder, or the script in it that ends in -one.js [default: the page in this
        /// program, or else dist/ of the surrounding checkout]
        #[arg(long, value_name = "PATH")]
        page: Option<PathBuf>,
        /// The file to write, or `-` for standard output.
        #[arg(short, long, value_name = "FILE")]
        output: PathBuf,
    },
    /// Write the page to a folder: for any static host, or to take along with slides.
    Page {
        /// The folder: an empty one, one that does not exist yet, or one with an earlier page.
        #[arg(value_name = "FOLDER")]
        folder: PathBuf,
        /// The folder of a built page to copy [default: the page in this program, or else dist/ of the surrounding checkout]
        #[arg(long, value_name = "FOLDER")]
        page: Option<PathBuf>,
    },
    /// Open the page in the browser. It needs no network, and only this machine can reach it.
    ///
    /// Prints the address, and serves the page there until you press Ctrl+C.
    Serve {
        /// The port [default: 8080, or a free one if that is taken]. 0 takes any free port.
        #[arg(long, value_name = "N")]
        port: Option<u16>,
        /// The folder of a built page [default: the page in this program, or else dist/ of the surrounding checkout]
        #[arg(long, value_name = "FOLDER")]
        page: Option<PathBuf>,
        /// Do not open the browser.
        #[arg(long)]
        no_open: bool,
    },
}

/// What to explore.
#[derive(Debug, Args)]
pub(crate) struct ExploreArgs {
    /// The model's name (see `--list`).
    #[arg(value_name = "MODEL", required_unless_present = "list")]
    pub(crate) model: Option<String>,
    /// List the models and their settings.
    #[arg(long)]
    pub(crate) list: bool,
    /// Set a number of the model (`rms=3`), allow faults (`crashes=1`), or bound the delay of messages (`synchronous=1`: each
    /// arrives before any timer fires that was set after it was sent).
    #[arg(long = "set", value_name = "KEY=N")]
    pub(crate) settings: Vec<String>,
    /// How messages arrive [default: depends on the model]
    #[arg(long, value_name = "NETWORK", value_parser = choice(NETWORKS))]
    pub(crate) network: Option<Network>,
    /// Check only this property.
    #[arg(long, value_name = "PROPERTY")]
    pub(crate) property: Option<String>,
    /// The number of threads [default: all cores]. The answer does not depend on it. `--symmetry`, `--por`, `--search depth` and
    /// `--search random` use one.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub(crate) threads: Option<u16>,
    /// Stop after this many distinct states, with exit code 3.
    #[arg(long, value_name = "N")]
    pub(crate) max_states: Option<u64>,
    /// Stop at this depth, with exit code 3.
    #[arg(long, value_name = "N")]
    pub(crate) max_depth: Option<u32>,
    /// Stop at about this much memory, with exit code 3 [default: nearly all that is free]
    #[arg(long, value_name = "MB")]
    pub(crate) max_memory: Option<u64>,
    /// The order of the search. `breadth` finds the shortest violations.
    #[arg(long, value_enum, default_value_t = SearchOrder::Breadth)]
    pub(crate) search: SearchOrder,
    /// The number of random walks. Each has `--max-depth` states, or 1000.
    #[arg(long, value_name = "N", default_value_t = 1_000)]
    pub(crate) walks: u64,
    /// The seed of random walks.
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub(crate) seed: u64,
    /// Merge states that differ only in the names of interchangeable nodes.
    #[arg(long)]
    pub(crate) symmetry: bool,
    /// Partial-order reduction: do not try commuting steps in every order. Violations may then not be the shortest.
    #[arg(long)]
    pub(crate) por: bool,
    /// Print the progress to standard error every second, as lines. On a terminal it is shown without this.
    #[arg(long)]
    pub(crate) progress: bool,
    /// Print one JSON object.
    #[arg(long)]
    pub(crate) json: bool,
}

/// What to check, and how.
#[derive(Debug, Args)]
pub(crate) struct CheckArgs {
    /// A history, or `-` for standard input. It may be compressed with gzip.
    #[arg(value_name = "FILE")]
    pub(crate) file: String,
    /// The type of the data [default: recognised from the operations]
    #[arg(long, value_name = "TYPE", value_parser = data())]
    pub(crate) data: Option<Data>,
    /// Check only these models, separated by commas [default: all models of the type]
    #[arg(long, value_name = "MODELS", value_delimiter = ',')]
    pub(crate) models: Option<Vec<String>>,
    /// The initial value [default: depends on the type]
    #[arg(long, value_name = "JSON", allow_hyphen_values = true)]
    pub(crate) initial: Option<String>,
    /// The format: JSON lines, Jepsen's EDN, or a Jepsen log of etcd [default: recognised from the content]
    #[arg(long, value_name = "FORMAT", value_parser = choice(HISTORIES))]
    pub(crate) format: Option<HistoryFormat>,
    /// Print one JSON object.
    #[arg(long)]
    pub(crate) json: bool,
}

/// A parser that takes the names of data alone.
fn data() -> impl TypedValueParser<Value = Data> {
    PossibleValuesParser::new(Data::all().map(Data::name)).try_map(|name| name.parse())
}

/// A parser that takes the names of formats for other tools.
fn export() -> impl TypedValueParser<Value = Export> {
    PossibleValuesParser::new(Export::ALL.map(Export::name)).map(|name| {
        let format = Export::ALL.into_iter().find(|format| format.name() == name);
        format.unwrap_or(Export::ALL[0])
    })
}

/// The order in which states are searched.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum SearchOrder {
    /// Level by level.
    Breadth,
    /// The latest state first.
    Depth,
    /// Random walks. They prove nothing.
    Random,
}

/// The commands for labs.
#[derive(Debug, Subcommand)]
pub(crate) enum LabCommand {
    /// List the labs of the course.
    List,
    /// Print a commented lab to start from.
    New,
    /// Run a lab's scenarios and verify everything that it claims. Exit code 1: a claim fails.
    Check {
        /// Files, ids of labs of the course (see `lightcone lab list`), or `-` for standard input.
        #[arg(value_name = "LAB", required = true)]
        labs: Vec<String>,
        /// Print only claims that fail.
        #[arg(long)]
        quiet: bool,
    },
    /// Draw every step of the course's labs: FOLDER/raft/election/1.svg, ….
    Figures {
        /// The folder to write them into.
        #[arg(value_name = "FOLDER")]
        folder: PathBuf,
    },
    /// Draw a preview of each of the course's labs, for sites that show one: FOLDER/raft/election/cover.png, ….
    Covers {
        /// The folder to write them into.
        #[arg(value_name = "FOLDER")]
        folder: PathBuf,
    },
    /// Write the text of each of the course's labs as HTML: FOLDER/raft/election.html, ….
    Texts {
        /// The folder to write them into.
        #[arg(value_name = "FOLDER")]
        folder: PathBuf,
    },
    /// Write a small page about each of the course's labs, from which other sites make a preview.
    Cards {
        /// The folder of the built page. It has the labs' figures in `figures`.
        #[arg(value_name = "FOLDER")]
        folder: PathBuf,
        /// The address at which the folder is published. oEmbed needs it.
        #[arg(long, value_name = "URL")]
        address: Option<String>,
    },
}

/// The commands for protocols.
#[derive(Debug, Subcommand)]
pub(crate) enum ProtocolCommand {
    /// Write a commented protocol to start from into a checkout of Lightcone, and register it.
    New {
        /// The protocol's name: small letters and digits, with `_` between words.
        #[arg(value_name = "NAME")]
        name: String,
        /// The folder of the chapter that it belongs to: nodes, clocks, consistency, avoiding_consensus, consensus or transactions.
        #[arg(long, value_name = "CHAPTER", default_value = "consensus")]
        chapter: String,
        /// The checkout [default: the one around the current folder]
        #[arg(long, value_name = "FOLDER")]
        checkout: Option<PathBuf>,
    },
}

/// A scenario, and changes to it.
#[derive(Debug, Args)]
pub(crate) struct SourceArgs {
    /// A protocol's name, a scenario file, a link, a log, or `-` for standard input.
    #[arg(value_name = "SCENARIO")]
    pub(crate) scenario: String,
    /// More files of the same log, if each process wrote its own.
    #[arg(value_name = "MORE")]
    pub(crate) more: Vec<String>,
    #[command(flatten)]
    pub(crate) log: LogArgs,
    /// The number of servers.
    #[arg(long, value_name = "N", value_parser = value_parser!(u16).range(1..=i64::from(MAX_SERVERS)))]
    pub(crate) nodes: Option<u16>,
    /// The seed of all random choices.
    #[arg(long, value_name = "S")]
    pub(crate) seed: Option<u64>,
    /// The end of the run: 150ms, 3s, or whole nanoseconds.
    #[arg(long, value_name = "TIME")]
    pub(crate) until: Option<Ns>,
    /// How messages travel. Connections add parameters: rto, retries, window, read, resend.
    #[arg(long, value_enum)]
    pub(crate) transport: Option<Transport>,
    /// Set a parameter of the protocol. The value is JSON, a time such as 150ms, or plain text.
    #[arg(long = "set", value_name = "KEY=VALUE")]
    pub(crate) settings: Vec<String>,
}

/// How to read a log.
#[derive(Debug, Args)]
pub(crate) struct LogArgs {
    /// A regular expression that finds events, with the groups `host`, `clock` and `event`, as in ShiViz [default: the one at the
    /// head of the log, or a guess]
    #[arg(long, value_name = "REGEX", help_heading = "Logs")]
    pub(crate) parser: Option<String>,
    /// A regular expression that separates the executions of a log, with the group `trace` for their names.
    #[arg(long, value_name = "REGEX", requires = "parser", help_heading = "Logs")]
    pub(crate) delimiter: Option<String>,
    /// The execution to open, by name or number.
    #[arg(long, value_name = "NAME", help_heading = "Logs")]
    pub(crate) execution: Option<String>,
    /// Leave out events whose vector clocks contradict others, and name their lines. Without this, such a log is refused.
    #[arg(long, help_heading = "Logs")]
    pub(crate) skip_contradictions: bool,
}

/// How messages travel.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Transport {
    /// Each message on its own. The network can lose, copy and reorder them.
    Datagrams,
    /// In order and once, until the connection breaks.
    Connections,
}

/// How far to compute.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct Budget {
    /// Stop after this many events, with exit code 3.
    #[arg(long, value_name = "N", default_value_t = 10_000_000)]
    pub(crate) max_events: u64,
}

/// How a run is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    /// For people: one line per event.
    Text,
    /// For programs: one JSON object per line.
    Json,
}

/// How to draw.
#[derive(Debug, Args)]
pub(crate) struct Picture {
    /// The file to write. Its name ends with .svg, .png, .pdf or .gif; `-` writes SVG to standard output.
    #[arg(short, long, value_name = "FILE")]
    pub(crate) output: PathBuf,
    /// The playhead. Later events are drawn faintly [default: the end of the run]
    #[arg(long, value_name = "TIME")]
    pub(crate) at: Option<Ns>,
    /// Draw one picture per step, all of the same size: FILE-0001.svg, FILE-0002.svg, ….
    #[arg(long, conflicts_with = "at")]
    pub(crate) frames: bool,
    /// The start of the picture [default: the start of the run]
    #[arg(long, value_name = "TIME")]
    pub(crate) from: Option<Ns>,
    /// The end of the picture [default: the end of the run]. `--until` instead ends the run itself.
    #[arg(long, value_name = "TIME")]
    pub(crate) to: Option<Ns>,
    /// The size: `slide` (16:9), `column` or `page` of a paper, or WIDTHxHEIGHT in px [default: as large as the run needs]
    #[arg(long, value_name = "SIZE", conflicts_with = "width")]
    pub(crate) size: Option<Size>,
    /// Pixels per px of the picture, for PNG and GIF. Use 2 or 3 for print and large screens.
    #[arg(long, value_name = "N", default_value_t = 1.0, value_parser = density)]
    pub(crate) density: f32,
    /// The time axis: `true` to scale, `warped` with less room for quiet times, or `logical` by cause and effect.
    #[arg(long, value_parser = choice(SCALES), value_name = "SCALE")]
    pub(crate) scale: Option<TimeScale>,
    /// Fit the whole run into this width: exactly with `--scale true`, otherwise as closely as readable marks allow [default:
    /// 1600, or more if messages need it]
    #[arg(long, value_name = "PX", value_parser = value_parser!(u32).range(100..=1_000_000))]
    pub(crate) width: Option<u32>,
    /// Draw a long run as bars that count events, in true time.
    #[arg(long)]
    pub(crate) overview: bool,
    /// The direction of time: left to right, or top to bottom.
    #[arg(long, value_parser = choice(FLOWS), value_name = "FLOW")]
    pub(crate) flow: Option<Flow>,
    /// Light or dark colours. With `auto`, an SVG follows the reader's system.
    #[arg(long, value_parser = choice(THEMES), value_name = "THEME", default_value = "light")]
    pub(crate) theme: Theme,
    /// The labels on arrows.
    #[arg(long, value_parser = choice(LABELS), value_name = "LABELS")]
    pub(crate) labels: Option<Labels>,
    /// A logical clock to show at each event.
    #[arg(long, value_parser = choice(STAMPS), value_name = "CLOCK")]
    pub(crate) stamps: Option<Stamps>,
}

/// Words and their values.
type Choices<T> = &'static [(&'static str, T)];

const SCHEMAS: Choices<Schema> = &[
    (Schema::Scenario.name(), Schema::Scenario),
    (Schema::Event.name(), Schema::Event),
    (Schema::History.name(), Schema::History),
];
const HISTORIES: Choices<HistoryFormat> = &[
    (HistoryFormat::Jsonl.name(), HistoryFormat::Jsonl),
    (HistoryFormat::Edn.name(), HistoryFormat::Edn),
    (HistoryFormat::Etcd.name(), HistoryFormat::Etcd),
];
const SCALES: Choices<TimeScale> =
    &[("true", TimeScale::True), ("warped", TimeScale::Warped), ("logical", TimeScale::Logical)];
const FLOWS: Choices<Flow> = &[("lr", Flow::LeftToRight), ("tb", Flow::TopToBottom)];
const THEMES: Choices<Theme> = &[("light", Theme::Light), ("dark", Theme::Dark), ("auto", Theme::Auto)];
const LABELS: Choices<Labels> = &[("none", Labels::None), ("kinds", Labels::Kinds), ("full", Labels::Full)];
const NETWORKS: Choices<Network> = &[
    (Network::Multiset.name(), Network::Multiset),
    (Network::Set.name(), Network::Set),
    (Network::Fifo.name(), Network::Fifo),
    (Network::InboxSet.name(), Network::InboxSet),
    (Network::Shared.name(), Network::Shared),
];
const STAMPS: Choices<Stamps> = &[
    ("none", Stamps::None),
    ("lamport", Stamps::Lamport),
    ("vector", Stamps::Vector),
    ("dotted", Stamps::Dotted),
    ("tree", Stamps::Tree),
];

/// Reads `--density`.
fn density(given: &str) -> Result<f32, String> {
    let density = given.parse().ok().filter(|density| (0.1..=16.0).contains(density));
    density.ok_or_else(|| "give a number from 0.1 to 16, such as 2".to_owned())
}

/// A parser for these words only, so that help and errors can list them.
fn choice<T: Copy + Send + Sync + 'static>(choices: Choices<T>) -> impl TypedValueParser<Value = T> {
    let words = choices.iter().map(|&(word, _)| word);
    PossibleValuesParser::new(words).map(move |given| {
        let chosen = choices.iter().find(|&&(word, _)| word == given);
        chosen.unwrap_or(&choices[0]).1
    })
}
