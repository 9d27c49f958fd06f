//! The nodes' standard error: a file for each node, and lines with times for the record.

use std::collections::VecDeque;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

use super::limits;
use super::problems::{Mistake, Problems, quote};
use super::process::Lines;
use crate::options::Options;
use crate::record::{LogLine, Nanos, PartyId};

/// The number of stderr lines to quote after a crash.
const QUOTED_STDERR_LINES: usize = 32;

struct NodeLog {
    file: File,
    size: usize,
    lines: Lines,
    tail: VecDeque<String>,
}

pub(super) struct Logs {
    pub lines: Vec<LogLine>,
    pub omitted: u64,
    /// The lines for `--log-stderr` that have not been printed.
    pub unprinted: Vec<(PartyId, String)>,
    pub error: Option<io::Error>,
    prints: bool,
    bytes: usize,
    nodes: Vec<NodeLog>,
}

impl Logs {
    pub fn create(options: &Options, folder: &Path) -> io::Result<Logs> {
        fs::create_dir_all(folder)?;
        let log = |name: &String| {
            let file = File::create(folder.join(format!("{name}.log")))?;
            Ok(NodeLog { file, size: 0, lines: Lines::new(limits::MAX_QUOTE_BYTES), tail: VecDeque::new() })
        };
        let nodes = options.test.nodes.iter().map(log).collect::<io::Result<_>>()?;
        let prints = options.log_stderr;
        Ok(Logs {
            lines: Vec::new(),
            omitted: 0,
            unprinted: Vec::new(),
            error: None,
            prints,
            bytes: 0,
            nodes,
        })
    }

    pub fn write(&mut self, problems: &mut Problems, time: Nanos, node: PartyId, bytes: &[u8]) {
        let log = &mut self.nodes[node as usize];
        if let Some(room) = limits::MAX_LOG_FILE_BYTES.checked_sub(log.size) {
            log.size += bytes.len();
            if let Err(error) = log.file.write_all(&bytes[..bytes.len().min(room)]) {
                self.error.get_or_insert(error);
            }
            if bytes.len() > room {
                problems.add(time, node, Mistake::LogFull, []);
            }
        }
        log.lines.feed(bytes, |line, _| {
            let text = quote(line);
            if self.prints {
                self.unprinted.push((node, text.clone()));
            }
            if self.bytes < limits::MAX_STDERR_BYTES {
                self.bytes += text.len() + limits::OVERHEAD_BYTES;
                self.lines.push(LogLine { time, node, text: text.clone() });
            } else {
                self.omitted += 1;
            }
            if log.tail.len() == QUOTED_STDERR_LINES {
                log.tail.pop_front();
            }
            log.tail.push_back(text);
        });
    }

    /// Flushes an unterminated last line after the process has exited.
    pub fn end_line(&mut self, problems: &mut Problems, time: Nanos, node: PartyId) {
        if !self.nodes[node as usize].lines.partial.is_empty() {
            self.write(problems, time, node, b"\n");
        }
    }

    pub fn tail(&self, node: PartyId) -> impl Iterator<Item = &str> {
        self.nodes[node as usize].tail.iter().map(String::as_str)
    }
}
