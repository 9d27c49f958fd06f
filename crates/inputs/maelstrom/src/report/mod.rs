//! Reports on a run: judges it, builds the summary, and writes these files to the store.
//!
//! | file | |
//! |---|---|
//! | `results.edn`, `history.edn`, `history.txt`, `jepsen.log` | as Maelstrom writes them |
//! | `run.html` | the page, with the run in it |
//! | `story.svg` | the messages that explain a failure |
//! | `messages.svg` | the first messages of the workload |
//! | `latency.svg`, `rate.svg` | charts over time, with the faults |

mod carriers;
mod charts;
mod deltas;
mod edn;
mod faults;
mod log;
mod pictures;
mod recording;
mod results;
mod selection;
mod spread;
mod stale;
mod story;
mod summary;

use std::fs::{self, File};
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use self::selection::Selection;
use self::story::Diagnosis;
use crate::judge::{Judgement, judge};
use crate::numbers;
use crate::record::{Nanos, Record};

/// A caveat that applies to every picture of a run.
const CAVEATS: [&str; 2] = [
    "This run is a recording: the seed fixes the workload and the faults, not the outcome.",
    "An arrow's cause is inferred, unless in_reply_to gives it.",
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    pub text: String,
    /// Maelstrom's exit code: 0 valid, 1 invalid, 2 unknown, 255 aborted.
    pub exit_code: u8,
    /// The path of `run.html`, or `None` if it was not written.
    pub html: Option<PathBuf>,
}

/// Judges a run and writes its files into the folder `store`. `page` is the single-script build of the page.
///
/// # Errors
/// Fails if a file cannot be written. The error names the file.
pub fn write(record: &Record, store: &Path, page: Option<&str>) -> io::Result<Report> {
    let judgement = judge(record);
    let story = Diagnosis::of(record, &judgement);
    // The history files are large, so write them in parallel with the pictures.
    let (histories, files) = std::thread::scope(|scope| {
        let histories = scope.spawn(|| {
            stream(&store.join("history.edn"), |to| edn::history(record, to))?;
            stream(&store.join("jepsen.log"), |to| log::write(record, &judgement, store, to))?;
            stream(&store.join("history.txt"), |to| edn::history_text(record, to))
        });
        let files = write_files(record, &judgement, story.as_ref(), store, page);
        (histories.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)), files)
    });
    let files = histories.and(files)?;
    let html = files.iter().any(|(name, _)| *name == HTML).then_some(store.join(HTML));
    let text = summary::text(record, &judgement, story.as_ref(), store, &files);
    Ok(Report { text, exit_code: judgement.exit_code, html })
}

const HTML: &str = "run.html";

/// Writes the results and pictures. Returns (file name, description) pairs for the summary.
fn write_files(
    record: &Record,
    judgement: &Judgement,
    story: Option<&Diagnosis>,
    store: &Path,
    page: Option<&str>,
) -> io::Result<Vec<(&'static str, String)>> {
    let put = |name: &str, text: &str| fs::write(store.join(name), text).map_err(about(&store.join(name)));
    put("results.edn", &results::text(record, judgement))?;
    put("latency.svg", &charts::latency(record, &judgement.calls))?;
    put("rate.svg", &charts::rate(record, &judgement.calls))?;
    // Remove the files of an earlier analysis, which may show a different verdict.
    for name in [HTML, "story.svg"] {
        let _ = fs::remove_file(store.join(name));
    }
    let mut files = Vec::new();
    let no_page = || "this lightcone was built without its page (docs/reference/installing.md)".to_owned();
    match page.ok_or_else(no_page).and_then(|page| pictures::html(record, judgement, story, page)) {
        Ok((html, part)) => {
            put(HTML, &html)?;
            files.push((HTML, format!("the diagram, which --open shows: {part}")));
        }
        Err(why) => files.push(("no run.html", why)),
    }
    let first = ("messages.svg", "the first messages", Selection::beginning(record), None);
    let told = story
        .map(|story| ("story.svg", "the messages of the story", Selection::of(record, story), Some(story)));
    for (name, what, selection, story) in told.into_iter().chain([first]) {
        match pictures::svg(record, &judgement.calls, &selection, story) {
            Ok(svg) => {
                put(name, &svg)?;
                files.push((name, what.to_owned()));
            }
            Err(why) => files.push((name, format!("not drawn: {why}"))),
        }
    }
    files.push(("latency.svg, rate.svg", "charts over time".to_owned()));
    files.push(("results.edn, history.edn", "as Maelstrom writes them".to_owned()));
    files.push(("jepsen.log", "the operations, the results and the verdict".to_owned()));
    Ok(files)
}

fn stream(path: &Path, write: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
    let mut file = BufWriter::new(File::create(path).map_err(about(path))?);
    write(&mut file).and_then(|()| file.flush()).map_err(about(path))
}

fn about(path: &Path) -> impl FnOnce(io::Error) -> io::Error {
    move |error| io::Error::new(error.kind(), format!("cannot write {}: {error}", path.display()))
}

/// Truncates a program's output to `most` characters, and replaces control characters so that it is safe to print.
fn shortened(text: &str, most: usize) -> String {
    let text = numbers::unmarked(text);
    let mut chars = text.chars().map(|c| if c.is_control() { ' ' } else { c });
    let short: String = chars.by_ref().take(most).collect();
    if chars.next().is_some() { short + "…" } else { short }
}

pub(crate) fn excerpt(text: &str) -> String {
    shortened(text, 80)
}

fn moment(time: Nanos) -> String {
    format!("{:.3} s", seconds(time))
}

fn seconds(time: Nanos) -> f64 {
    time as f64 / 1e9
}
