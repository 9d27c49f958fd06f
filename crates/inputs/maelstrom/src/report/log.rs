//! `jepsen.log`: the operations, the results, and Jepsen's verdict as the last line. Scripts read it with `tail` and `grep`.

use std::io::{self, Write};
use std::path::Path;
use std::time::{Duration, UNIX_EPOCH};

use super::{edn, results, shortened, summary};
use crate::judge::{Judgement, Validity};
use crate::record::{Ending, Nanos, Record};
use crate::store::log_time;

pub(super) fn write(
    record: &Record,
    judgement: &Judgement,
    folder: &Path,
    to: &mut dyn Write,
) -> io::Result<()> {
    // The record has no wall-clock time. Use the mtime of `node-logs`, whose files are created as the run starts.
    let start = folder.join("node-logs").metadata().and_then(|logs| logs.modified());
    let start = start.ok().and_then(|time| time.duration_since(UNIX_EPOCH).ok()).unwrap_or_default();
    let mut line = |time: Nanos, source: &str, text: &str| {
        writeln!(to, "{}{{GMT}}\t{source}: {text}", log_time(start + Duration::from_nanos(time)))
    };
    let core = "INFO\t[jepsen test runner] jepsen.core";
    line(0, core, &format!("Command line:\n{}", shortened(&record.test.command, usize::MAX)))?;
    let first_final = record.history.iter().position(|entry| entry.is_final);
    for (position, entry) in record.history.iter().enumerate() {
        if Some(position) == first_final {
            // `lightcone check` recognises the final reads by this line.
            let healed = record.history[position.saturating_sub(1)].time;
            line(healed, "INFO\t[jepsen test runner] maelstrom.core", "Waiting for recovery...")?;
        }
        let worker = entry.process.map_or("nemesis".to_owned(), |process| record.worker(process).to_string());
        line(entry.time, &format!("INFO\t[jepsen worker {worker}] jepsen.util"), &edn::columns(entry))?;
    }
    for problem in &record.problems {
        line(
            record.ended,
            "WARN\t[jepsen test runner] maelstrom.process",
            &shortened(&problem.sentence, 1_000),
        )?;
    }
    let verdict = match judgement.validity {
        _ if record.ending == Ending::Aborted => summary::ABORTED,
        Validity::Valid => "Everything looks good! ヽ(‘ー`)ノ",
        Validity::Unknown => "Errors occurred during analysis, but no anomalies found. ಠ~ಠ",
        Validity::Invalid => "Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻",
    };
    line(record.ended, core, &format!("{}\n\n{verdict}", results::text(record, judgement)))
}
