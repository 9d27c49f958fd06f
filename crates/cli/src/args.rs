//! The commands and their arguments.

mod grade;
pub(crate) mod help;
mod measure;
mod options;
pub(crate) mod values;

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Parser, Subcommand};
use lightcone_formats::export::Format as Export;
use lightcone_formats::schema::Schema;
use lightcone_sim::Ns;

pub(crate) use self::grade::GradeArgs;
pub(crate) use self::measure::{MeasureArgs, quantity};
pub(crate) use self::options::{
    Budget, CheckArgs, ExploreArgs, Format, HuntArgs, LogArgs, Picture, SearchOrder, SourceArgs, Transport,
};
use self::values::{SCHEMAS, choice, export};

/// Simulate distributed systems. The same scenario gives the same run on every machine.
///
/// SCENARIO is one of these: the name of a protocol (see `lightcone list`), a scenario file, a link from the page, the log of a
/// real system, or `-` for any of them on standard input.
///
/// For the guide and the reference, run `lightcone serve` and choose Manual.
///
/// Exit codes: 0 fine, 1 an invariant or a promised consistency model was violated, 2 bad input, 3 not finished.
#[derive(Debug, Parser)]
#[command(name = "lightcone", version, max_term_width = 100, arg_required_else_help = false)]
pub(crate) struct Cli {
    #[command(subcommand)]
    pub(crate) command: Command,
    /// Replace a file even if it is no earlier output. An input of the command is never replaced.
    #[arg(long, global = true, display_order = 900)]
    pub(crate) force: bool,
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
    /// Print a run's story: what was decided, and when.
    ///
    /// Faults have a *, and violations a !.
    Story {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
        /// Print one JSON object.
        #[arg(long)]
        json: bool,
        /// Explain each heading: a sentence, and what became of each node's part.
        #[arg(long)]
        why: bool,
    },
    /// Print every node's state at a moment, with its timers and the messages in flight.
    State {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
        /// The moment: all that happens up to this time has happened [default: the end of the run]
        #[arg(long, value_name = "TIME")]
        at: Option<Ns>,
        /// Print one JSON object.
        #[arg(long)]
        json: bool,
    },
    /// Draw a run as a space-time diagram: SVG, PNG, PDF, TikZ, a GIF that plays, or slides.
    Draw {
        #[command(flatten)]
        source: SourceArgs,
        #[command(flatten)]
        budget: Budget,
        #[command(flatten)]
        picture: Box<Picture>,
    },
    /// Write a run as a sequence diagram, LaTeX, a log, a trace or a Rust test.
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
    /// Show how the log of a real system is read, and which lines are no events.
    // `mut_arg` moves an argument to the end, so apply it to `more` too, to keep the positional order.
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
    /// Search all schedules of a small system for the shortest one that breaks it.
    ///
    /// Exit codes: 0 nothing can break, 1 something can break, 2 bad input, 3 not finished, or a program's promise was not checked.
    Explore {
        #[command(flatten)]
        args: ExploreArgs,
    },
    /// Run a protocol under many random faults, and shrink the first failure.
    ///
    /// Each run has its own faults, options, size and operations, except those that the flags or a scenario file fix. It is judged
    /// on what the protocol promises: its invariants, a consistency model, and service during and after faults.
    ///
    /// Exit codes: 0 nothing found, 1 found, 2 bad input.
    #[command(mut_arg("scenario", |arg| arg.required(false).default_value("").hide_default_value(true).help("A protocol's name, a scenario file, a link, or `-` for standard input")))]
    #[command(mut_arg("more", |arg| arg.hide(true)))]
    #[command(mut_arg("seed", |arg| arg.help("The seed of the first run. The next runs have the next seeds, in blocks of 2000 that share nothing")))]
    #[command(mut_args(|arg| if arg.get_help_heading() == Some("Logs") { arg.hide(true) } else { arg }))]
    Hunt {
        #[command(flatten)]
        args: HuntArgs,
    },
    /// Measure percentiles, throughput, errors and gauges, over time or over a parameter.
    #[command(mut_arg("scenario", |arg| arg.help("A protocol's name, a scenario file, a link, or `-` for standard input")))]
    #[command(mut_arg("more", |arg| arg.hide(true)))]
    #[command(mut_args(|arg| if arg.get_help_heading() == Some("Logs") { arg.hide(true) } else { arg }))]
    Measure {
        #[command(flatten)]
        args: Box<MeasureArgs>,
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
    /// Print the clients' calls and results as JSON lines (see `lightcone schema history`).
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
    /// Check a history against consistency models, and explain every violation.
    ///
    /// Exit codes: 0 all models hold, 1 one is violated, 2 bad input, 3 one is unknown and the others hold.
    Check {
        #[command(flatten)]
        args: CheckArgs,
    },
    /// Run your own program in Maelstrom's workloads, judge it, and explain its failures.
    // This command parses its own arguments, because it uses Maelstrom's exit codes.
    #[command(disable_help_flag = true)]
    Maelstrom {
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<OsString>,
    },
    /// Print sheets of practice questions, with their keys.
    Exercise {
        #[command(flatten)]
        args: crate::commands::exercise::ExerciseArgs,
    },
    /// Check a puzzle, judge moves for it, or write it for students.
    ///
    /// Exit codes: 0 fine, 1 the moves do not solve it or a search has beaten the par, 2 bad input.
    Puzzle {
        #[command(flatten)]
        args: crate::commands::puzzle::PuzzleArgs,
    },
    /// Check a programming exercise, or save a program for Maelstrom.
    Program {
        #[command(subcommand)]
        command: crate::commands::program::ProgramCommand,
    },
    /// Write, check and draw labs.
    Lab {
        #[command(subcommand)]
        command: LabCommand,
    },
    /// Check lectures, and export them for students.
    Lecture {
        #[command(subcommand)]
        command: crate::commands::lecture::LectureCommand,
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
        /// Write a smaller folder, with only the figures of the labs that this deck names. May be repeated.
        #[arg(long = "for", value_name = "DECK")]
        decks: Vec<PathBuf>,
    },
    /// Open the page in the browser. It works offline, and only this machine can reach it.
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

/// The arguments of `lab figures`.
#[derive(Debug, clap::Args)]
pub(crate) struct FiguresArgs {
    /// The folder to write them into.
    #[arg(value_name = "FOLDER")]
    pub folder: PathBuf,
    /// Files, or ids of labs of the course. Without any, all labs of the course.
    #[arg(value_name = "LAB")]
    pub labs: Vec<String>,
    /// The room to draw for.
    #[arg(long, value_enum, default_value = "slide")]
    pub size: FigureSize,
    /// Leave the step's heading and text out of the file.
    #[arg(long)]
    pub no_caption: bool,
    /// Also draw where each answer and solution stops: 2-answer.svg, 3-solution.svg.
    #[arg(long)]
    pub answers: bool,
}

/// The arguments of `lab sheet`.
#[derive(Debug, clap::Args)]
pub(crate) struct SheetArgs {
    /// A file, the id of a lab of the course, or `-` for standard input.
    #[arg(value_name = "LAB")]
    pub lab: String,
    /// The PNG file to write.
    #[arg(short, long, value_name = "FILE")]
    pub output: PathBuf,
    /// Draw only these steps, such as 2,3.
    #[arg(long, value_name = "NUMBERS", value_delimiter = ',')]
    pub steps: Vec<usize>,
}

/// The room of a lab's figure.
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
pub(crate) enum FigureSize {
    /// 960 px wide, for pages and slides.
    Slide,
    /// As in a lab on a screen of 1280×720.
    Desk,
    /// As in a lab on a screen of 390×844.
    Phone,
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
        /// Also fail if a picture is crowded or hard to read, an answer is visible too soon, or a challenge opens too late.
        #[arg(long)]
        strict: bool,
        /// Like --strict, and also fail on the findings about a picture's texts that --strict only warns of.
        #[arg(long)]
        audit: bool,
        /// Also fail if one of the lab's slides has a subject without a label, or only a part of a broadcast.
        #[arg(long)]
        slides: bool,
        /// Also try single crashes and isolations and near misses of the solution on each task, and list those that solve it.
        #[arg(long)]
        single_faults: bool,
    },
    /// Write an assignment's file for students, without hidden cases and solutions, and print their link.
    Assign {
        /// Your assignment. The folders of your own exercises are beside it.
        assignment: PathBuf,
        /// The file for students; by default, week3.txt gives week3.students.txt. `-` prints it instead of the link.
        #[arg(short, long, value_name = "FILE")]
        output: Option<PathBuf>,
    },
    /// Replay students' hand-ins, and print who solved what. Exit code 1: a file was not graded.
    Grade(GradeArgs),
    /// Draw every step of some labs, or of the course's: FOLDER/raft/election/1.svg, ….
    Figures(FiguresArgs),
    /// Draw a lab on one sheet: each step's text beside its figures and slides.
    Sheet(SheetArgs),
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
