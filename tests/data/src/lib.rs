//! Files of others that some tests read: histories, logs and etcd's scripts. They are not part of the repository. They lie beside
//! it in `../shared/data`, or in the folder that the variable `LIGHTCONE_TEST_DATA` names.

use std::cell::Cell;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::{env, thread};

thread_local! {
    /// Whether the running test has reported its skip. Each test has a thread of its own.
    static IS_SKIPPED: Cell<bool> = const { Cell::new(false) };
}

/// A file or folder of the data. If it is missing, the test is reported as skipped, and should return.
///
/// Rust's test harness cannot skip a test that has begun, and counts it as passed. `cargo xtask test` reads the report and
/// corrects the count.
pub fn find(name: &str) -> Option<PathBuf> {
    let beside = || Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared/data");
    let path = env::var_os("LIGHTCONE_TEST_DATA").map_or_else(beside, PathBuf::from).join(name);
    if path.exists() {
        return Some(path);
    }
    if !IS_SKIPPED.replace(true) {
        let test = thread::current().name().unwrap_or_default().to_owned();
        // The harness hides what a passing test prints with `println!`.
        let _ = writeln!(io::stdout(), "\nSKIPPED {test}: the test data has no {name}");
    }
    None
}
