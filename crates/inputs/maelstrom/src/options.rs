//! The options of one test, validated and with defaults filled in.

use std::ffi::OsString;
use std::fs;
use std::path::PathBuf;
use std::time::{Duration, UNIX_EPOCH};

use clap::ValueEnum;

use crate::flags::{self, Command, Flags};
use crate::judge;
use crate::record::{PartyId, Test, Workload};

/// Each node needs four file descriptors, and the usual limit per process is 1,024.
pub const MAX_NODES: usize = 200;

pub const MAX_WORKERS: usize = 5_000;

pub(crate) const SERVICES: [&str; 4] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];

#[derive(Clone, Debug)]
pub struct Options {
    /// The options that the record keeps.
    pub test: Test,
    pub bin: PathBuf,
    pub arguments: Vec<OsString>,
    /// The distribution of latencies around [`Test::latency`].
    pub distribution: Distribution,
    pub nemeses: Vec<Nemesis>,
    /// The mean time between two actions of a nemesis.
    pub nemesis_interval: Duration,
    /// The share of messages that `loss`, `duplicate` and `reorder` affect.
    pub nemesis_share: f64,
    pub key_count: u32,
    pub max_txn_length: u32,
    pub max_writes_per_key: u32,
    /// The maximum number of operations before the final phase.
    pub op_limit: Option<u64>,
    /// The wait between healing and the final phase.
    pub recovery_time: Duration,
    pub timeout: Duration,
    pub init_timeout: Duration,
    pub log_stderr: bool,
    pub log_net_send: bool,
    pub log_net_recv: bool,
}

/// The distributions of latencies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Distribution {
    /// Always the mean.
    Constant,
    /// From 0 to twice the mean.
    Uniform,
    /// Mostly short, sometimes long.
    Exponential,
}

/// The faults that `--nemesis` can name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Nemesis {
    /// Cuts links in both directions.
    Partition,
    /// Kills nodes, and restarts them.
    Kill,
    /// Stops nodes, and continues them.
    Pause,
    /// Cuts all links from one node, or all links to it.
    OneWay,
    /// Drops messages at random.
    Loss,
    /// Delivers messages twice.
    Duplicate,
    /// Lets later messages overtake earlier ones.
    Reorder,
}

impl Nemesis {
    pub const ALL: [Nemesis; 7] = [
        Nemesis::Partition,
        Nemesis::Kill,
        Nemesis::Pause,
        Nemesis::OneWay,
        Nemesis::Loss,
        Nemesis::Duplicate,
        Nemesis::Reorder,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Nemesis::Partition => "partition",
            Nemesis::Kill => "kill",
            Nemesis::Pause => "pause",
            Nemesis::OneWay => "one-way",
            Nemesis::Loss => "loss",
            Nemesis::Duplicate => "duplicate",
            Nemesis::Reorder => "reorder",
        }
    }
}

/// The graphs that the broadcast workload can suggest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Topology {
    /// A square grid.
    Grid,
    /// A line.
    Line,
    /// Every node is a neighbour of every other.
    Total,
    /// A tree with two children a node; also `tree`.
    #[value(alias = "tree")]
    Tree2,
    /// A tree with three children a node.
    Tree3,
    /// A tree with four children a node.
    Tree4,
}

impl Topology {
    /// The neighbours of each of `count` nodes, in Maelstrom's order.
    pub fn neighbours(self, count: usize) -> Vec<Vec<PartyId>> {
        let side = (count as f64).sqrt().ceil() as usize;
        let tree = |node: usize, width: usize| {
            let parent = node.checked_sub(1).map(|before| before / width);
            [parent].into_iter().chain((1..=width).map(|child| Some(node * width + child))).collect()
        };
        let candidates = |node: usize| -> Vec<Option<usize>> {
            match self {
                Topology::Grid => {
                    let right = (node % side + 1 < side).then_some(node + 1);
                    let left = (!node.is_multiple_of(side)).then(|| node - 1);
                    vec![Some(node + side), node.checked_sub(side), right, left]
                }
                Topology::Line => vec![node.checked_sub(1), Some(node + 1)],
                Topology::Total => (0..count).filter(|&other| other != node).map(Some).collect(),
                Topology::Tree2 => tree(node, 2),
                Topology::Tree3 => tree(node, 3),
                Topology::Tree4 => tree(node, 4),
            }
        };
        let existing = |node| candidates(node).into_iter().flatten().filter(|&other| other < count);
        (0..count).map(|node| existing(node).map(|other| other as PartyId).collect()).collect()
    }
}

impl Options {
    /// Parses the arguments after `lightcone maelstrom`, starting with `test`. Errors are ready to print.
    pub fn parse(arguments: impl IntoIterator<Item = impl Into<OsString>>) -> Result<Options, String> {
        let arguments: Vec<OsString> = arguments.into_iter().map(Into::into).collect();
        match flags::parse(&arguments).map_err(|error| flags::sentence(&error))? {
            Command::Test(flags) => Options::new(&flags, &arguments),
            Command::Analyze(_) | Command::Serve { .. } => Err("only `test` has options".to_owned()),
        }
    }

    pub(crate) fn new(flags: &Flags, arguments: &[OsString]) -> Result<Options, String> {
        let mut nemeses = flags.nemesis.clone();
        nemeses.sort();
        nemeses.dedup();
        let test = test(flags, &nemeses, arguments)?;
        let usual_timeout = match flags.workload {
            Workload::LinKv => (10 * test.latency).max(Duration::from_secs(1)),
            _ => Duration::from_secs(5),
        };
        Ok(Options {
            test,
            bin: flags.bin.clone(),
            arguments: flags.arguments.clone(),
            distribution: flags.latency_dist,
            nemeses,
            nemesis_interval: flags.nemesis_interval,
            nemesis_share: flags.own.nemesis_share,
            key_count: flags.key_count,
            max_txn_length: flags.max_txn_length,
            max_writes_per_key: flags.max_writes_per_key,
            op_limit: flags.own.op_limit,
            recovery_time: flags.own.recovery_time,
            timeout: flags.own.timeout.unwrap_or(usual_timeout),
            init_timeout: flags.own.init_timeout,
            log_stderr: flags.log_stderr,
            log_net_send: flags.log_net_send,
            log_net_recv: flags.log_net_recv,
        })
    }

    /// Returns a warning for each argument of the program that looks like a flag with a typographic dash, as copied
    /// from a web page.
    pub fn warnings(&self) -> Vec<String> {
        let is_dash = |c: char| matches!(c, '-' | '–' | '—' | '−');
        let arguments = self.arguments.iter().map(|argument| argument.to_string_lossy());
        let mistyped = arguments.filter(|text| text.chars().take_while(|&c| is_dash(c)).any(|c| c != '-'));
        let sentence = |text: &str| {
            let flag = text.trim_start_matches(is_dash);
            let effect =
                if flag == "nemesis" { "this flag adds no faults" } else { "it has no effect on the test" };
            format!(
                "`{text}` has an en dash or a similar character in place of a hyphen. As in Maelstrom, it goes to the \
                 program as an argument, and {effect}. Write `--{flag}`."
            )
        };
        mistyped.map(|text| sentence(&text)).collect()
    }
}

fn test(flags: &Flags, nemeses: &[Nemesis], arguments: &[OsString]) -> Result<Test, String> {
    let nodes = node_names(flags)?;
    let is_broadcast = flags.workload == Workload::Broadcast;
    let words = arguments.iter().map(|argument| argument.to_string_lossy());
    Ok(Test {
        command: format!("lightcone maelstrom {}", words.collect::<Vec<_>>().join(" ")),
        workload: flags.workload,
        topology: if is_broadcast { flags.topology.neighbours(nodes.len()) } else { Vec::new() },
        concurrency: concurrency(flags, nodes.len())?,
        nodes,
        rate: flags.rate,
        time_limit: flags.time_limit,
        latency: Duration::from_millis(flags.latency.into()),
        nemeses: nemeses.iter().map(|nemesis| nemesis.name().to_owned()).collect(),
        consistency_models: consistency_models(&flags.consistency_models)?,
        availability: flags.availability,
        lenient: flags.own.leniency.lenient,
        challenge: flags.own.challenge.clone(),
        seed: flags
            .own
            .seed
            .unwrap_or_else(|| UNIX_EPOCH.elapsed().unwrap_or_default().subsec_micros().into()),
    })
}

pub(crate) fn consistency_models(list: &str) -> Result<Vec<String>, String> {
    let known = |name: &str| {
        judge::model(name).map(|_| name.to_owned()).ok_or_else(|| {
            format!(
                "`{name}` is not a consistency model; the usual ones are read-uncommitted, read-committed, \
                 snapshot-isolation, serializable and strict-serializable"
            )
        })
    };
    list.split(',').map(str::trim).map(known).collect()
}

fn node_names(flags: &Flags) -> Result<Vec<String>, String> {
    if let Some(count) = flags.node_count {
        return Ok((0..count).map(|number| format!("n{number}")).collect());
    }
    let file = match &flags.nodes_file {
        Some(path) => {
            let unread = |why: String| format!("cannot read {}: {why}", path.display());
            let bytes = fs::read(path).map_err(|error| unread(error.to_string()))?;
            lightcone_decode::owned(bytes).map_err(|why| unread(why.to_string()))?.text.into_owned()
        }
        None => String::new(),
    };
    let given = file.lines().chain(flags.nodes.iter().chain(&flags.node).map(String::as_str));
    let names: Vec<String> =
        given.map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect();
    if names.len() > MAX_NODES {
        return Err(format!("{} nodes are too many: the limit is {MAX_NODES}", names.len()));
    }
    for (index, name) in names.iter().enumerate() {
        let is_client = name.strip_prefix('c').is_some_and(|number| number.parse::<u64>().is_ok());
        if is_client || SERVICES.contains(&name.as_str()) {
            return Err(format!("a node cannot be named `{name}`: a client or a service has that name"));
        }
        // The name goes into a file name, and into JSON without escapes.
        if !name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c)) {
            return Err(format!("a node cannot be named `{name}`: use letters, digits, `-`, `_` and `.`"));
        }
        if names[..index].contains(name) {
            return Err(format!("two nodes are named `{name}`"));
        }
    }
    Ok(if names.is_empty() { (1..=5).map(|number| format!("n{number}")).collect() } else { names })
}

fn concurrency(flags: &Flags, nodes: usize) -> Result<usize, String> {
    let is_lin_kv = flags.workload == Workload::LinKv;
    let text = flags.concurrency.as_deref().unwrap_or(if is_lin_kv { "2n" } else { "1n" });
    let (digits, factor) = text.strip_suffix('n').map_or((text, 1), |digits| (digits, nodes));
    let workers = digits.parse::<usize>().ok().and_then(|number| number.checked_mul(factor));
    let Some(workers) = workers.filter(|workers| (1..=MAX_WORKERS).contains(workers)) else {
        return Err(format!(
            "--concurrency is `{text}`; write 1 to {MAX_WORKERS} workers as a number, such as 10 or 2n"
        ));
    };
    if is_lin_kv && !workers.is_multiple_of(2 * nodes) {
        return Err(format!(
            "lin-kv gives each key two workers a node, so --concurrency must be a multiple of {}, such as 2n",
            2 * nodes
        ));
    }
    Ok(workers)
}
