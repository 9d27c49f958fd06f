//! Console output during a run.

use std::fmt::Display;
use std::io::Write;

use crate::record::Nanos;

/// Prints progress and warnings. Write errors are ignored, so that a closed stream does not stop the run.
pub struct Console<'a> {
    stream: &'a mut dyn Write,
    is_terminal: bool,
    /// Whether the terminal's last line shows progress, which the next text replaces.
    shows_progress: bool,
    next_progress: Nanos,
}

impl<'a> Console<'a> {
    /// On a terminal, progress updates one line in place. Otherwise a new line is printed every 5 s.
    pub fn new(stream: &'a mut dyn Write, is_terminal: bool) -> Console<'a> {
        Console { stream, is_terminal, shows_progress: false, next_progress: 0 }
    }

    pub(super) fn line(&mut self, text: impl Display) {
        self.clear();
        let _ = self.stream.write_all(format!("{text}\n").as_bytes());
    }

    pub(super) fn wants_progress(&self, now: Nanos) -> bool {
        now >= self.next_progress
    }

    pub(super) fn progress(&mut self, now: Nanos, text: &str) {
        if self.is_terminal {
            // Turn off line wrapping while writing, because the next update could not erase a wrapped line.
            let _ = write!(self.stream, "\r\x1b[K\x1b[?7l{text}\x1b[?7h").and_then(|()| self.stream.flush());
            (self.shows_progress, self.next_progress) = (true, now + 200_000_000);
        } else {
            self.line(text);
            self.next_progress = now + 5_000_000_000;
        }
    }

    pub(super) fn clear(&mut self) {
        if std::mem::take(&mut self.shows_progress) {
            let _ = self.stream.write_all(b"\r\x1b[K");
        }
    }
}
