//! Starts runs of the nodes in `tests/nodes`.

use std::io::{self, Write};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::{env, fs, process};

use lightcone_check::OpStatus;
use lightcone_maelstrom::options::Options;
use lightcone_maelstrom::record::{Entry, Record};
use lightcone_maelstrom::report::{self, Report};
use lightcone_maelstrom::run::{self, Console};

/// Default flags with long timeouts. Each test can override them.
const PATIENT: &str = "test -w echo --node-count 1 --seed 1 --rate 1000 --op-limit 3 --time-limit 300 --timeout 120 \
                       --init-timeout 120 --recovery-time 0 --nemesis-interval 1000000";

pub struct Folder(pub PathBuf);

impl Folder {
    pub fn new() -> Folder {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let name = format!("lightcone-maelstrom-{}-{}", process::id(), COUNT.fetch_add(1, Ordering::Relaxed));
        let path = env::temp_dir().join(name);
        fs::create_dir_all(&path).unwrap();
        Folder(path)
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

pub struct Run {
    pub record: Record,
    pub folder: Folder,
}

impl Run {
    pub fn report(&self) -> Report {
        report::write(&self.record, &self.folder.0, None).unwrap()
    }

    pub fn completions(&self) -> impl Iterator<Item = &Entry> {
        self.record.history.iter().filter(|entry| entry.process.is_some() && entry.outcome.is_some())
    }

    pub fn count(&self, outcome: OpStatus) -> usize {
        self.completions().filter(|entry| entry.outcome == Some(outcome)).count()
    }

    pub fn log(&self, node: &str) -> String {
        fs::read_to_string(self.folder.0.join(format!("node-logs/{node}.log"))).unwrap()
    }

    pub fn sentences(&self) -> String {
        self.record.problems.iter().map(|problem| format!("{}\n", problem.sentence)).collect()
    }
}

/// The command line of a script in `tests/nodes`, such as `right echo`.
pub fn node(line: &str) -> Vec<String> {
    let (script, arguments) = line.split_once(' ').unwrap();
    let start = ["node".to_owned(), format!("{}/tests/nodes/{script}.mjs", env!("CARGO_MANIFEST_DIR"))];
    start.into_iter().chain(arguments.split(' ').map(str::to_owned)).collect()
}

pub fn shell(script: &str) -> Vec<String> {
    ["sh", "-c", script].map(str::to_owned).into()
}

pub fn run(program: Vec<String>, flags: &str) -> Run {
    run_until(program, flags, None)
}

/// Runs `program`. If `text` is given, interrupts the run as soon as that text is printed.
pub fn run_until(program: Vec<String>, flags: &str, text: Option<&str>) -> Run {
    let words =
        PATIENT.split_whitespace().chain(flags.split_whitespace()).chain(["--bin", &program[0], "--"]);
    let options = Options::parse(words.chain(program[1..].iter().map(String::as_str))).unwrap();
    let (folder, interrupt) = (Folder::new(), AtomicBool::new(false));
    let mut watcher = Watcher { text, interrupt: &interrupt };
    let record = run::run(&options, &folder.0, &interrupt, Console::new(&mut watcher, false)).unwrap();
    Run { record, folder }
}

struct Watcher<'a> {
    text: Option<&'a str>,
    interrupt: &'a AtomicBool,
}

impl Write for Watcher<'_> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        if self.text.is_some_and(|text| String::from_utf8_lossy(line).contains(text)) {
            self.interrupt.store(true, Ordering::Relaxed);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
