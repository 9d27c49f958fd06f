//! The folder of saved runs: `store/WORKLOAD/TIME/`, the `latest` symlinks, and `index.html`.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

use time::OffsetDateTime;

use crate::record::Workload;

/// The start of our `index.html`. An existing file that starts differently is never overwritten.
const INDEX_HTML_HEAD: &str =
    "<!doctype html>\n<meta charset=\"utf-8\">\n<title>Runs of lightcone maelstrom</title>\n";

/// The files that the list links to, if a run has them.
const LINKED_FILES: [&str; 8] = [
    "run.html",
    "story.svg",
    "messages.svg",
    "latency.svg",
    "rate.svg",
    "results.edn",
    "history.txt",
    "jepsen.log",
];

/// Creates the folder of a run, and points `latest` at it.
#[cfg_attr(not(unix), allow(dead_code, reason = "only the runner saves runs"))]
pub(crate) fn create(store: &Path, workload: Workload) -> io::Result<PathBuf> {
    let parent = store.join(workload.name());
    fs::create_dir_all(&parent)?;
    let mut time = UNIX_EPOCH.elapsed().unwrap_or_default();
    loop {
        let name = timestamp(time);
        match fs::create_dir(parent.join(&name)) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => time += Duration::from_millis(1),
            Err(error) => return Err(error),
            Ok(()) => {
                replace_symlink(&parent.join("latest"), Path::new(&name));
                replace_symlink(&store.join("latest"), &Path::new(workload.name()).join(&name));
                return Ok(parent.join(name));
            }
        }
    }
}

/// Replaces a symlink. Ignores errors, because some file systems do not support symlinks.
fn replace_symlink(path: &Path, target: &Path) {
    if path.is_symlink() {
        let _ = fs::remove_file(path);
    }
    #[cfg(unix)]
    let _ = std::os::unix::fs::symlink(target, path);
    #[cfg(not(unix))]
    let _ = target;
}

/// Formats a Unix time as Jepsen's folder name, in UTC: `20230222T171500.123Z`.
fn timestamp(time: Duration) -> String {
    log_time(time).replace(['-', ':'], "").replace(' ', "T").replace(',', ".") + "Z"
}

/// Formats a Unix time as in Jepsen's log, in UTC: `2023-02-22 17:15:00,123`.
pub(crate) fn log_time(time: Duration) -> String {
    let time = OffsetDateTime::UNIX_EPOCH.saturating_add(time.try_into().unwrap_or(time::Duration::MAX));
    let (hour, minute, second, milli) = time.to_hms_milli();
    format!("{} {hour:02}:{minute:02}:{second:02},{milli:03}", time.date())
}

/// The time and the workload of each run, the oldest first.
fn runs(store: &Path) -> Vec<(String, &'static str)> {
    let mut runs = Vec::new();
    for workload in Workload::ALL.map(Workload::name) {
        let entries = fs::read_dir(store.join(workload)).into_iter().flatten().flatten();
        let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
        let is_time = |name: &String| name.chars().all(|c| c.is_ascii_digit() || "TZ.+-".contains(c));
        runs.extend(names.filter(is_time).map(|time| (time, workload)));
    }
    runs.sort();
    runs
}

/// Finds a run's folder by path or index. A negative index counts from the end.
pub(crate) fn find(store: &Path, run: &Path) -> Result<PathBuf, String> {
    let Some(index) = run.to_str().and_then(|text| text.parse::<isize>().ok()) else {
        return Ok(run.parent().filter(|_| run.is_file()).unwrap_or(run).to_owned());
    };
    let runs = runs(store);
    let position = usize::try_from(index).ok().or(runs.len().checked_add_signed(index));
    match position.and_then(|position| runs.get(position)) {
        Some((time, workload)) => Ok(store.join(workload).join(time)),
        None if runs.is_empty() => Err(format!("{} has no runs. Run a test first", store.display())),
        None => Err(format!("{} has no run {index}: its last is {}", store.display(), runs.len() - 1)),
    }
}

/// Writes `index.html`: all runs, the newest first.
pub(crate) fn write_list(store: &Path) -> io::Result<()> {
    let path = store.join("index.html");
    if fs::read(&path).is_ok_and(|old| !old.starts_with(INDEX_HTML_HEAD.as_bytes())) {
        return Ok(());
    }
    let mut html = format!("{INDEX_HTML_HEAD}<h1>Runs</h1>\n<ul>\n");
    for (time, workload) in runs(store).iter().rev() {
        html += &format!("<li>{time} {workload}:");
        for file in LINKED_FILES.iter().filter(|file| store.join(workload).join(time).join(file).is_file()) {
            html += &format!(" <a href=\"{workload}/{time}/{file}\">{file}</a>");
        }
        html += "\n";
    }
    fs::write(path, html + "</ul>\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timestamps_know_leap_years() {
        assert_eq!(timestamp(Duration::ZERO), "19700101T000000.000Z");
        assert_eq!(timestamp(Duration::from_millis(1_709_251_199_007)), "20240229T235959.007Z");
        assert_eq!(timestamp(Duration::from_secs(4_107_542_400)), "21000301T000000.000Z");
    }
}
