//! Reports search progress on standard error.

use std::io::{self, IsTerminal, Write};
use std::time::{Duration, Instant};

use lightcone_explore::Report;

use crate::memory::resident;

const REPORT_INTERVAL: Duration = Duration::from_secs(1);

/// Prints a line per update with `--progress`. Otherwise, on a terminal, rewrites one line in place.
#[expect(clippy::disallowed_types, reason = "how long an exploration takes is no part of a run")]
pub(super) struct Progress {
    begin: Instant,
    shown: Option<Instant>,
    in_lines: bool,
    on_terminal: bool,
}

#[expect(clippy::disallowed_types, reason = "how long an exploration takes is no part of a run")]
impl Progress {
    pub fn new(in_lines: bool) -> Progress {
        let on_terminal = !in_lines && io::stderr().is_terminal();
        Progress { begin: Instant::now(), shown: None, in_lines, on_terminal }
    }

    pub fn seconds(&self) -> f64 {
        self.begin.elapsed().as_secs_f64()
    }

    /// Prints the progress, at most once per `REPORT_INTERVAL`.
    pub fn show(&mut self, report: impl FnOnce() -> Report, err: &mut dyn Write) {
        // With `--progress`, print the first line at once. Otherwise wait a second, so that short searches print
        // nothing.
        let last = self.shown.or((!self.in_lines).then_some(self.begin));
        let is_due = last.is_none_or(|last| last.elapsed() >= REPORT_INTERVAL);
        if !is_due || !(self.in_lines || self.on_terminal) {
            return;
        }
        self.shown = Some(Instant::now());
        let Report { distinct, depth, frontier, .. } = report();
        let megabytes = resident("VmRSS:").map(|bytes| format!(", {} MB", bytes / 1_000_000));
        let text = format!(
            "{:.0} s: {distinct} states, depth {depth}, {frontier} still to expand{}",
            self.seconds(),
            megabytes.unwrap_or_default()
        );
        let _ = if self.in_lines { writeln!(err, "{text}") } else { write!(io::stderr(), "\r\x1b[K{text}") };
    }

    pub fn end(&self) {
        if self.on_terminal && self.shown.is_some() {
            let _ = write!(io::stderr(), "\r\x1b[K");
        }
    }
}
