//! The command line of `lightcone maelstrom`: Maelstrom's flags with their defaults, and Lightcone's own.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Parser, Subcommand, value_parser};

use crate::options::{Distribution, MAX_NODES, Nemesis, Topology};
use crate::record::{Availability, Workload};

/// Run a program that was written for Maelstrom, judge it, and explain its failures.
///
/// Exit codes: 0 valid, 1 invalid, 2 unknown, 254 bad arguments, 255 a node crashed or did not start.
#[derive(Debug, Parser)]
#[command(name = "lightcone maelstrom", bin_name = "lightcone maelstrom", no_binary_name = true)]
#[command(args_override_self = true, arg_required_else_help = false)]
pub(crate) struct CommandLine {
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Start the nodes, send them requests, and judge their replies.
    ///
    /// Programs run in real time, so a run is a recording: the seed fixes the workload and the faults, not the outcome.
    Test(Box<Flags>),
    /// Judge a saved run again, with the flags that it had, and rewrite its results.
    Analyze(Analysis),
    /// Serve the saved runs to the browser, on this machine only.
    Serve {
        /// The port.
        #[arg(short, long, default_value_t = 8080)]
        port: u16,
        /// The folder of the runs.
        #[arg(long, value_name = "FOLDER", default_value = "store")]
        store: PathBuf,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Analysis {
    /// The run's folder, or its index: 0 is the first run, -1 the latest.
    #[arg(short, long, value_name = "INDEX_OR_PATH", default_value = "-1", allow_negative_numbers = true)]
    pub test: PathBuf,
    /// Judge transactions by these models instead, separated by commas.
    #[arg(long, value_name = "MODELS")]
    pub consistency_models: Option<String>,
    #[command(flatten)]
    pub leniency: Leniency,
    /// Show the run in the browser.
    #[arg(long)]
    pub open: bool,
    /// The folder of the runs.
    #[arg(long, value_name = "FOLDER", default_value = "store")]
    pub store: PathBuf,
    /// The folder of a built page, for the HTML file [default: the page in this program]
    #[arg(long, value_name = "FOLDER")]
    pub page: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(crate) struct Flags {
    /// The program that runs a node.
    #[arg(long, value_name = "FILE")]
    pub bin: PathBuf,
    /// Arguments for the program. Put `--` before those that begin with a dash.
    #[arg(value_name = "ARGUMENT")]
    pub arguments: Vec<OsString>,
    /// The requests that clients send.
    #[arg(short, long, value_name = "NAME", default_value = "lin-kv", value_parser = workload())]
    pub workload: Workload,
    /// The number of nodes, named from n0 [default: five nodes, n1 to n5]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=MAX_NODES as i64))]
    pub node_count: Option<u32>,
    /// A node's name. Repeat it for each node.
    #[arg(short, long, value_name = "NAME")]
    pub node: Vec<String>,
    /// The nodes' names, separated by commas.
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    pub nodes: Vec<String>,
    /// A file with one node's name on each line.
    #[arg(long, value_name = "FILE")]
    pub nodes_file: Option<PathBuf>,
    /// The number of workers; 2n is twice the number of nodes [default: 1n, and 2n for lin-kv]
    #[arg(long, value_name = "N")]
    pub concurrency: Option<String>,
    /// How long clients send requests.
    #[arg(long, value_name = "SECONDS", default_value = "60", value_parser = positive_seconds)]
    pub time_limit: Duration,
    /// Requests a second, over all workers. 0 sends none.
    #[arg(long, default_value = "5", value_parser = rate)]
    pub rate: f64,
    /// Repeat the test this often, until one is not valid.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = value_parser!(u32).range(1..))]
    pub test_count: u32,
    /// The mean latency between nodes and services.
    #[arg(long, value_name = "MILLISECONDS", default_value_t = 0)]
    pub latency: u32,
    /// The distribution of latencies.
    #[arg(long, value_name = "NAME", value_enum, default_value_t = Distribution::Constant)]
    pub latency_dist: Distribution,
    /// Faults, separated by commas: partition, kill, pause, one-way, loss, duplicate, reorder.
    #[arg(long, value_name = "FAULTS", value_delimiter = ',', value_parser = nemesis)]
    pub nemesis: Vec<Nemesis>,
    /// The mean time between a fault's start and its end, and between its end and the next start.
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = positive_seconds)]
    pub nemesis_interval: Duration,
    /// The neighbours that the broadcast workload suggests to the nodes.
    #[arg(long, value_name = "NAME", value_enum, default_value_t = Topology::Grid)]
    pub topology: Topology,
    /// The share of operations that must succeed: `total`, or a number from 0 to 1.
    #[arg(long, value_name = "SHARE", value_parser = availability)]
    pub availability: Option<Availability>,
    /// The models that transactions must satisfy, separated by commas.
    #[arg(long, value_name = "MODELS", default_value = "strict-serializable")]
    pub consistency_models: String,
    /// The number of keys in use at a time, for transactions and kafka.
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = value_parser!(u32).range(1..=1_000_000))]
    pub key_count: u32,
    /// The most reads and writes in one transaction.
    #[arg(long, value_name = "N", default_value_t = 4, value_parser = value_parser!(u32).range(1..=10_000))]
    pub max_txn_length: u32,
    /// The number of writes after which a fresh key replaces a key.
    #[arg(long, value_name = "N", default_value_t = 16, value_parser = value_parser!(u32).range(1..))]
    pub max_writes_per_key: u32,
    /// Print the nodes' standard error.
    #[arg(long)]
    pub log_stderr: bool,
    /// Print each message when it is sent.
    #[arg(long)]
    pub log_net_send: bool,
    /// Print each message when it is delivered.
    #[arg(long)]
    pub log_net_recv: bool,
    #[command(flatten)]
    _ignored: Ignored,
    #[command(flatten)]
    pub own: ExtraFlags,
}

#[derive(Debug, Args)]
pub(crate) struct Leniency {
    /// Pass a run despite the faults that Maelstrom overlooks.
    #[arg(long, overrides_with = "strict")]
    pub lenient: bool,
    /// Fail a run for every fault that was found. This is the default.
    #[arg(long, overrides_with = "lenient")]
    pub strict: bool,
}

/// The flags that Maelstrom lacks.
#[derive(Debug, Args)]
#[command(next_help_heading = "Only in Lightcone")]
pub(crate) struct ExtraFlags {
    /// Fill in the flags of a challenge of Gossip Glomers, and say whether its marks are met.
    #[arg(long, value_name = "NAME", value_parser = PossibleValuesParser::new(CHALLENGES.map(|(name, _)| name)))]
    pub challenge: Option<String>,
    #[command(flatten)]
    pub leniency: Leniency,
    /// Show the run in the browser.
    #[arg(long)]
    pub open: bool,
    /// The seed of the workload and the faults [default: from the clock]
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// End the workload after this many operations, if the time limit has not ended it.
    #[arg(long, value_name = "N")]
    pub op_limit: Option<u64>,
    /// The share of messages that `loss`, `duplicate` and `reorder` affect while they last.
    #[arg(long, value_name = "SHARE", default_value = "0.2", value_parser = share)]
    pub nemesis_share: f64,
    /// How long to wait between healing and the final reads.
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = seconds)]
    pub recovery_time: Duration,
    /// How long a client waits for a reply [default: 5; for lin-kv, 1 or ten latencies]
    #[arg(long, value_name = "SECONDS", value_parser = positive_seconds)]
    pub timeout: Option<Duration>,
    /// How long a node may take to answer `init`.
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = positive_seconds)]
    pub init_timeout: Duration,
    /// The folder of the runs.
    #[arg(long, value_name = "FOLDER", default_value = "store")]
    pub store: PathBuf,
    /// The folder of a built page, for the HTML file [default: the page in this program]
    #[arg(long, value_name = "FOLDER")]
    pub page: Option<PathBuf>,
}

/// Jepsen's flags, which Maelstrom accepts. They have no effect here.
#[derive(Debug, Args)]
struct Ignored {
    #[arg(long, hide = true)]
    logging_json: bool,
    #[arg(long, hide = true)]
    leave_db_running: bool,
    #[arg(long, hide = true)]
    no_ssh: bool,
    #[arg(long, hide = true)]
    strict_host_key_checking: bool,
    #[arg(long, hide = true)]
    username: Option<String>,
    #[arg(long, hide = true)]
    password: Option<String>,
    #[arg(long, hide = true)]
    ssh_private_key: Option<String>,
}

const CHALLENGES: [(&str, &str); 14] = [
    ("1", "-w echo --node-count 1 --time-limit 10"),
    (
        "2",
        "-w unique-ids --time-limit 30 --rate 1000 --node-count 3 --availability total --nemesis partition",
    ),
    ("3a", "-w broadcast --node-count 1 --time-limit 20 --rate 10"),
    ("3b", "-w broadcast --node-count 5 --time-limit 20 --rate 10"),
    ("3c", "-w broadcast --node-count 5 --time-limit 20 --rate 10 --nemesis partition"),
    ("3d", "-w broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100"),
    ("3e", "-w broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100"),
    ("4", "-w g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition"),
    ("5a", "-w kafka --node-count 1 --concurrency 2n --time-limit 20 --rate 1000"),
    ("5b", "-w kafka --node-count 2 --concurrency 2n --time-limit 20 --rate 1000"),
    ("5c", "-w kafka --node-count 2 --concurrency 2n --time-limit 20 --rate 1000"),
    (
        "6a",
        "-w txn-rw-register --node-count 1 --time-limit 20 --rate 1000 --concurrency 2n \
         --consistency-models read-uncommitted --availability total",
    ),
    (
        "6b",
        "-w txn-rw-register --node-count 2 --time-limit 20 --rate 1000 --concurrency 2n \
         --consistency-models read-uncommitted --availability total --nemesis partition",
    ),
    (
        "6c",
        "-w txn-rw-register --node-count 2 --time-limit 20 --rate 1000 --concurrency 2n \
         --consistency-models read-committed --availability total --nemesis partition",
    ),
];

/// Parses the arguments after `maelstrom`. A challenge's flags go first, so that the user's own override them.
pub(crate) fn parse(arguments: &[OsString]) -> Result<Command, clap::Error> {
    let command = CommandLine::try_parse_from(arguments)?.command;
    let Command::Test(flags) = &command else { return Ok(command) };
    let challenge = CHALLENGES.iter().find(|(name, _)| flags.own.challenge.as_deref() == Some(name));
    let Some((_, filled)) = challenge else { return Ok(command) };
    let filled = ["test"].into_iter().chain(filled.split_whitespace()).map(OsString::from);
    Ok(CommandLine::try_parse_from(filled.chain(arguments[1..].iter().cloned()))?.command)
}

/// Formats a clap error as one line, keeping any tip.
pub(crate) fn sentence(error: &clap::Error) -> String {
    let text = error.to_string();
    let paragraphs =
        text.split("\n\n").take_while(|part| !part.starts_with("Usage") && !part.starts_with("For more"));
    let paragraphs = paragraphs.map(|part| part.split_whitespace().collect::<Vec<_>>().join(" "));
    paragraphs.collect::<Vec<_>>().join("; ").trim_start_matches("error: ").to_owned()
}

fn workload() -> impl TypedValueParser<Value = Workload> {
    PossibleValuesParser::new(Workload::ALL.map(Workload::name))
        .map(|name| Workload::ALL.into_iter().find(|workload| workload.name() == name).unwrap_or_default())
}

fn nemesis(text: &str) -> Result<Nemesis, String> {
    let found = Nemesis::ALL.into_iter().find(|nemesis| nemesis.name() == text.trim());
    found.ok_or_else(|| format!("the faults are {}", Nemesis::ALL.map(Nemesis::name).join(", ")))
}

fn number(text: &str, max: f64) -> Result<f64, String> {
    let number = text.parse().ok().filter(|number| (0.0..=max).contains(number));
    number.ok_or_else(|| format!("it must be a number from 0 to {max}"))
}

fn seconds(text: &str) -> Result<Duration, String> {
    number(text, 1e6).map(Duration::from_secs_f64)
}

fn positive_seconds(text: &str) -> Result<Duration, String> {
    let span = seconds(text).ok().filter(|span| span.as_millis() > 0);
    span.ok_or_else(|| "it must be a number of seconds from 0.001 to 1000000".to_owned())
}

fn rate(text: &str) -> Result<f64, String> {
    number(text, 1e9)
}

fn share(text: &str) -> Result<f64, String> {
    number(text, 1.0)
}

fn availability(text: &str) -> Result<Availability, String> {
    if text == "total" {
        return Ok(Availability::Total);
    }
    share(text).map(Availability::AtLeast).map_err(|sentence| format!("{sentence}, or `total`"))
}
