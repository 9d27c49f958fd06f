//! `cargo bench -p lightcone-maelstrom --bench runner -- [speed] [figures]`
//!
//! `speed` measures how many messages the runner routes in a second of its own processor time. `figures` repeats the broadcast runs
//! of Maelstrom's guide (chapter 3, *Performance*), and takes three minutes. The nodes are this program, with the argument `node`.

#![allow(clippy::unwrap_used)]

#[cfg(not(unix))]
fn main() {
    println!("The runner needs Linux or macOS.");
}

#[cfg(unix)]
fn main() {
    let words: Vec<String> = std::env::args().skip(1).filter(|word| !word.starts_with('-')).collect();
    let wants = |part: &str| words.is_empty() || words.iter().any(|word| word == part);
    if words.first().is_some_and(|word| word == "node") {
        return node::serve(words.get(1).map_or(0, |tokens| tokens.parse().unwrap()));
    }
    if wants("speed") {
        measure::speed();
    }
    if wants("figures") {
        measure::figures();
    }
}

#[cfg(unix)]
mod measure {
    use std::sync::atomic::AtomicBool;
    use std::{env, fs, io, process};

    use lightcone_maelstrom::judge::{Element, Figures, judge};
    use lightcone_maelstrom::options::Options;
    use lightcone_maelstrom::record::{Ending, Record};
    use lightcone_maelstrom::run::{self, Console};
    use rustix::time::{ClockId, clock_gettime};

    /// The guide's runs: the flags, then messages per operation, and median and maximum stable latency in ms.
    const GUIDE: [(&str, [&str; 3]); 8] = [
        ("--node-count 5", ["2.94", "-", "-"]),
        ("--topology line", ["12.01", "-", "-"]),
        ("--topology line --latency 10", ["-", "86", "224"]),
        ("--latency 10", ["-", "11", "72"]),
        ("--latency 100", ["-", "452", "791"]),
        ("--latency 100 --latency-dist exponential", ["-", "229", "630"]),
        ("--topology total --latency 100", ["290.56", "77", "97"]),
        ("--topology tree4 --latency 100", ["11.99", "386", "505"]),
    ];

    /// Runs a test. Returns its record and the runner's CPU time in seconds.
    fn record(flags: &str) -> (Record, f64) {
        let processor = || std::time::Duration::try_from(clock_gettime(ClockId::ProcessCPUTime)).unwrap();
        let (this, folder) =
            (env::current_exe().unwrap(), env::temp_dir().join(format!("lightcone-bench-{}", process::id())));
        let words = ["test", "--seed", "1", "--bin", this.to_str().unwrap(), "node"];
        let options = Options::parse(words.into_iter().chain(flags.split(' '))).unwrap();
        let before = processor();
        let record =
            run::run(&options, &folder, &AtomicBool::new(false), Console::new(&mut io::sink(), false))
                .unwrap();
        let seconds = (processor() - before).as_secs_f64();
        fs::remove_dir_all(folder).unwrap();
        assert_eq!((record.ending, &record.problems[..]), (Ending::Finished, &[][..]));
        (record, seconds)
    }

    pub fn speed() {
        println!(
            "| load | messages | per second of the runner's processor time | first request after |\n|---|---|---|---|"
        );
        for (load, flags) in [
            ("echo, 1 node, 1 request at a time", "--node-count 1 --rate 1e9"),
            ("echo, 5 nodes, 50 requests at a time", "--node-count 5 --concurrency 10n --rate 1e9"),
            ("a ring of 5 nodes with 50 messages", "10 --node-count 5"),
            ("a ring of 25 nodes with 25 messages", "1 --node-count 25"),
            ("a ring of 25 nodes with 25,000 messages, latency 100 ms", "1000 --node-count 25 --latency 100"),
        ] {
            let (record, seconds) = record(&format!("-w echo --time-limit 3 --op-limit 150000 {flags}"));
            let messages = record.journal.clients.received + record.journal.servers.received;
            let ready = record
                .journal
                .messages
                .iter()
                .rfind(|message| message.body.contains("init_ok"))
                .unwrap()
                .sent;
            let first_ms = (record.history[0].time - ready) as f64 / 1e6;
            println!("| {load} | {messages} | {:.0} | {first_ms:.2} ms |", messages as f64 / seconds);
        }
    }

    pub fn figures() {
        println!("| flags | messages an operation | median | maximum | lag, 99 % |\n|---|---|---|---|---|");
        for (flags, [messages, median, maximum]) in GUIDE {
            let (record, _) = record(&format!(
                "-w broadcast --node-count 25 --time-limit 20 --rate 100 --recovery-time 3 {flags}"
            ));
            let judgement = judge(&record);
            let Figures::Set(set) = &judgement.workload.figures else {
                panic!("broadcast has the figures of a set")
            };
            let [_, our_median, _, _, our_maximum] = Element::quantiles(&set.stable).unwrap();
            let our_messages = judgement.stats.per_operation(record.journal.servers.sent).unwrap();
            let lag_ms = record.lag.p99 as f64 / 1e6;
            println!(
                "| `{flags}` | {our_messages:.2} ({messages}) | {our_median} ({median}) | {our_maximum} ({maximum}) | {lag_ms:.1} ms |"
            );
        }
    }
}

#[cfg(unix)]
mod node {
    use std::collections::BTreeSet;
    use std::io::{self, BufRead, BufReader, BufWriter, Write};

    use serde_json::{Value, json};

    /// Echoes, floods a broadcast to all neighbours but its sender, and passes tokens around a ring. `tokens` is the
    /// number of tokens that this node sends on `init`.
    pub fn serve(tokens: usize) {
        let (mut input, mut output) =
            (BufReader::new(io::stdin().lock()), BufWriter::new(io::stdout().lock()));
        let (mut line, mut next, mut neighbours) = (String::new(), Value::Null, Vec::new());
        let mut messages = BTreeSet::new();
        while input.read_line(&mut line).unwrap() > 0 {
            let message: Value = serde_json::from_str(&line).unwrap();
            let (src, this, body) = (&message["src"], &message["dest"], &message["body"]);
            let mut send = |dest: &Value, body: &Value| {
                writeln!(output, r#"{{"src":{this},"dest":{dest},"body":{body}}}"#).unwrap()
            };
            let kind = body["type"].as_str().unwrap();
            let mut reply = json!({"type": format!("{kind}_ok"), "in_reply_to": body["msg_id"]});
            match kind {
                "init" => {
                    let nodes = body["node_ids"].as_array().unwrap();
                    next = nodes[(nodes.iter().position(|node| node == this).unwrap() + 1) % nodes.len()]
                        .clone();
                    (0..tokens).for_each(|token| send(&next, &json!({"type": "token", "number": token})));
                }
                "token" => send(&next, body),
                "echo" => reply["echo"] = body["echo"].clone(),
                "topology" => {
                    neighbours.clone_from(body["topology"][this.as_str().unwrap()].as_array().unwrap())
                }
                "broadcast" if messages.insert(body["message"].as_u64().unwrap()) => {
                    let gossip = json!({"type": "broadcast", "message": body["message"]});
                    neighbours
                        .iter()
                        .filter(|&neighbour| neighbour != src)
                        .for_each(|neighbour| send(neighbour, &gossip));
                }
                "read" => reply["messages"] = json!(messages),
                _ => {}
            }
            if body.get("msg_id").is_some() {
                send(src, &reply);
            }
            if input.buffer().is_empty() {
                output.flush().unwrap();
            }
            line.clear();
        }
    }
}
