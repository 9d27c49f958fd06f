//! Chooses the inputs of tests. `sample` shortens a sweep, and `input` locates the project's own files.
//!
//! `find` locates third-party test data: histories, logs and etcd's scripts. That data is not in the repository, but
//! in `../shared/data`, or in the folder named by `LIGHTCONE_TEST_DATA`.

mod sample;

use std::cell::Cell;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, thread};

pub use sample::{is_sample, sample, sample_step};

thread_local! {
    /// Whether the running test has reported its skip. Each test has a thread of its own.
    static IS_SKIPPED: Cell<bool> = const { Cell::new(false) };
}

/// Returns the path of a file or folder in `tests/inputs`.
pub fn input(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("inputs").join(name)
}

/// Reads a file in `tests/inputs`.
///
/// # Panics
///
/// If the file is missing, or is not UTF-8.
pub fn input_text(name: &str) -> String {
    fs::read_to_string(input(name)).unwrap_or_else(|error| panic!("tests/inputs/{name}: {error}"))
}

/// Returns the path of a third-party file or folder. If it is missing, reports the test as skipped, and the caller should
/// return.
///
/// Rust's test harness cannot skip a running test, and counts it as passed. `cargo xtask test` reads the report and
/// corrects the count.
pub fn find(name: &str) -> Option<PathBuf> {
    let beside = || Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared/data");
    let path = env::var_os("LIGHTCONE_TEST_DATA").map_or_else(beside, PathBuf::from).join(name);
    if path.exists() {
        return Some(path);
    }
    report_skip(&format!("the test data has no {name}"));
    None
}

/// Ends the running test as skipped, unless Node.js is installed.
#[macro_export]
macro_rules! needs_node {
    () => {
        if !$crate::has_node() {
            return;
        }
    };
}

/// Reports the test as skipped if Node.js is missing. In CI, that is a failure.
pub fn has_node() -> bool {
    let is_installed = Command::new("node").arg("--version").output().is_ok();
    if !is_installed {
        assert!(env::var_os("CI").is_none(), "Node.js is missing");
        report_skip("install Node.js to run it");
    }
    is_installed
}

fn report_skip(reason: &str) {
    if !IS_SKIPPED.replace(true) {
        let test = thread::current().name().unwrap_or_default().to_owned();
        // Write to stdout directly, because the harness captures `println!`.
        let _ = writeln!(io::stdout(), "\nSKIPPED {test}: {reason}");
    }
}
