//! Counts of a run.

use std::io;
use std::path::{Path, PathBuf};

use crate::record::{Ending, Record};

/// The result of a run.
pub struct Report {
    /// The text to print.
    pub text: String,
    /// Maelstrom's exit code.
    pub exit_code: u8,
    /// The run as one HTML file.
    pub html: Option<PathBuf>,
}

/// Counts the operations and messages. A run that is not judged is unknown.
pub fn write(record: &Record, _: &Path, _: Option<&str>) -> io::Result<Report> {
    let count = |outcome| {
        record.history.iter().filter(|entry| entry.process.is_some() && entry.outcome == outcome).count()
    };
    let (invoked, ok) = (count(None), count(Some(lightcone_check::Outcome::Ok)));
    let (servers, lag, problems) = (record.journal.servers, record.lag, &record.problems);
    let text = format!("{ok} of {invoked} ok, {servers:?}, {lag:?}, {problems:#?}\n");
    Ok(Report { text, exit_code: if record.ending == Ending::Aborted { 255 } else { 2 }, html: None })
}
