//! Groups of options. Several commands share some of them.

use std::path::PathBuf;

use clap::{Args, ValueEnum, value_parser};
use lightcone_check::Data;
use lightcone_check::read::Format as HistoryFormat;
use lightcone_diagram::{Flow, Labels, Stamps, Theme, TimeScale};
use lightcone_explore::Network;
use lightcone_formats::picture::Size;
use lightcone_hunt::Strategy;
use lightcone_sim::Ns;
use lightcone_sim::ask::Question;
use lightcone_sim::validate::MAX_SERVERS;

use super::values::{
    FLOWS, HISTORIES, LABELS, NETWORKS, SCALES, STAMPS, STRATEGIES, THEMES, choice, data, density,
};

/// What to explore.
#[derive(Debug, Args)]
pub(crate) struct ExploreArgs {
    /// The model's name (see `--list`), or a program (`.js`). A program has the settings `servers`, `clients` and `calls`.
    #[arg(value_name = "MODEL", required_unless_present = "list")]
    pub(crate) model: Option<String>,
    /// List the models and their settings.
    #[arg(long)]
    pub(crate) list: bool,
    /// Set a number of the model (`rms=3`), allow faults (`crashes=1`), or bound the delay of messages (`synchronous=1`: each
    /// arrives before any timer fires that was set after it was sent). `values.NAME=VALUE` sets a `param` of a program.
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

/// What to hunt, and for how long.
#[derive(Debug, Args)]
pub(crate) struct HuntArgs {
    #[command(flatten)]
    pub(crate) source: SourceArgs,
    /// The number of runs [default: 5000]. The result does not depend on the number of threads.
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..))]
    pub(crate) runs: Option<u64>,
    /// Hunt for this long instead: 30s. Shrinking stops about 10 s after that time.
    #[arg(long, value_name = "TIME", conflicts_with = "runs")]
    pub(crate) time: Option<Ns>,
    /// The number of threads [default: all cores]
    #[arg(long, value_name = "N", value_parser = value_parser!(u16).range(1..=256))]
    pub(crate) threads: Option<u16>,
    /// Also use faults that the protocol does not promise to tolerate, and say which assumption the found run broke.
    #[arg(long)]
    pub(crate) beyond: bool,
    /// Draw timed runs, runs that put messages and timers in any order, or runs with long faults and bursts. `both` draws all.
    #[arg(long, value_name = "KIND", default_value = "both", value_parser = choice(STRATEGIES), conflicts_with = "replay")]
    pub(crate) strategy: Strategy,
    /// Judge this one run, and hunt no others.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["runs", "time"])]
    pub(crate) replay: Option<String>,
    /// Print one JSON object.
    #[arg(long)]
    pub(crate) json: bool,
    /// Write the shrunk run to this scenario file.
    #[arg(short, long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
}

/// What to check, and how.
#[derive(Debug, Args)]
pub(crate) struct CheckArgs {
    /// A history, a sketch with operations, or `-` for standard input. It may be compressed with gzip.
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

/// A scenario, and changes to it.
#[derive(Clone, Debug, Args)]
pub(crate) struct SourceArgs {
    /// A protocol's name, a program (`.js`), a scenario file, a text of moves, a link, an exported picture, a log, or `-` for standard input.
    #[arg(value_name = "SCENARIO")]
    pub(crate) scenario: String,
    /// More files of the same log, if each process wrote its own.
    #[arg(value_name = "MORE")]
    pub(crate) more: Vec<String>,
    /// The sequence diagram to open, if the file has several: its number, or words of its title or heading.
    #[arg(long, value_name = "NAME")]
    pub(crate) diagram: Option<String>,
    /// A text of moves to play with SCENARIO, which is a program.
    #[arg(long, value_name = "FILE")]
    pub(crate) moves: Option<String>,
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
    /// Set a parameter of the protocol, `load`, or a path such as `tiers.db.workers` or `network.loss_ppm`.
    /// The value is JSON, a time such as 150ms, or plain text.
    #[arg(long = "set", value_name = "KEY=VALUE")]
    pub(crate) settings: Vec<String>,
}

/// How to read a log.
#[derive(Clone, Debug, Args)]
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
    /// Stop after this many events, with exit code 3. More than the default also lets a program go on that seems endless.
    #[arg(long, value_name = "N", default_value_t = Budget::USUAL.max_events)]
    pub(crate) max_events: u64,
}

impl Budget {
    pub(crate) const USUAL: Budget = Budget { max_events: 10_000_000 };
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
    /// The file to write. Its name ends with .svg, .png, .pdf, .gif, .tex or .pptx; `-` writes SVG to standard output.
    #[arg(short, long, value_name = "FILE")]
    pub(crate) output: PathBuf,
    /// The playhead. Later events are drawn faintly [default: the end of the run]
    #[arg(long, value_name = "TIME")]
    pub(crate) at: Option<Ns>,
    /// Draw one picture per step, all of the same size: FILE-0001.svg, FILE-0002.svg, ….
    #[arg(long, conflicts_with = "at")]
    pub(crate) frames: bool,
    /// Write one PDF of slides for Beamer, and print the LaTeX that pages through it. As with .pptx, each episode gets a
    /// slide, or with --frames each step, and SCENARIO can be a lab.
    #[arg(long, conflicts_with = "chart")]
    pub(crate) pages: bool,
    /// The address at which the page is published. Each slide of a deck then links to its live run.
    #[arg(long, value_name = "URL", value_parser = crate::commands::slides::address)]
    pub(crate) address: Option<String>,
    /// The view: `story`, `states`, `space-time` for all messages, `cluster`, `logs`, `table`, or one that the protocol has: `ring`, `tree`,
    /// `grid`, `intervals`, `tiers` or `cut` [default: the saved view, or else `story` on slides]
    #[arg(long, value_name = "VIEW")]
    pub(crate) view: Option<String>,
    /// Draw the rule that the last event followed beside the view.
    #[arg(long)]
    pub(crate) rule: bool,
    /// The start of the picture [default: the start of the run]
    #[arg(long, value_name = "TIME")]
    pub(crate) from: Option<Ns>,
    /// The end of the picture [default: the end of the run]. `--until` instead ends the run itself.
    #[arg(long, value_name = "TIME")]
    pub(crate) to: Option<Ns>,
    /// What the picture is about, such as `RequestVote from B`, `call c1` or `violation`; `auto` for what happened last. It
    /// fills the picture, and the rest is left out. It is looked for between --from and --to. Can be repeated.
    #[arg(long, value_name = "SUBJECT", conflicts_with = "overview")]
    pub(crate) focus: Vec<String>,
    /// Shade the past and the future of this event, such as `B:12`. `lightcone run` lists the events.
    #[arg(long, value_name = "EVENT")]
    pub(crate) light_cone: Option<lightcone_sim::ids::EventId>,
    /// Further kinds of marks for a focus or a story: background, axis, ticks, playhead, bars, lanes, roles, changes, timers,
    /// or all.
    #[arg(long, value_name = "KIND,…", value_delimiter = ',', value_parser = lightcone_diagram::Ink::named)]
    pub(crate) ink: Vec<lightcone_diagram::Ink>,
    /// Draw a chart of this quantity over time instead: `p99`, `goodput:within=1s`. Can be repeated. Or a whole chart, as JSON or
    /// a .json file.
    #[arg(long, value_name = "QUANTITY", conflicts_with_all = ["frames", "focus", "overview"])]
    pub(crate) chart: Vec<String>,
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
    /// Leave out the background of an SVG, a PNG or a PDF. Choose the --theme that suits what lies behind it.
    #[arg(long, conflicts_with = "pages")]
    pub(crate) transparent: bool,
    /// Leave the run out of an SVG or a PNG, so that the picture cannot be opened as a SCENARIO.
    #[arg(long)]
    pub(crate) no_run: bool,
    /// The labels on arrows.
    #[arg(long, value_parser = choice(LABELS), value_name = "LABELS")]
    pub(crate) labels: Option<Labels>,
    /// A question for the picture to answer: `why`, `why A:12`, `why A#7`, `as A`, `clocks` or `order A:3 B:2`.
    #[arg(long, value_name = "QUESTION")]
    pub(crate) ask: Option<Question>,
    /// A logical clock to show at each event.
    #[arg(long, value_parser = choice(STAMPS), value_name = "CLOCK")]
    pub(crate) stamps: Option<Stamps>,
    /// Pictures of state to draw at the lanes' ends, such as `log,election timer`. A field of a node's state can be named, too.
    #[arg(long, value_delimiter = ',', value_name = "NAME,…")]
    pub(crate) state: Option<Vec<String>>,
}
