//! Checks that cargo does not silently skip any test.

use std::fs;
use std::path::{Path, PathBuf};

fn files(path: &Path) -> Vec<PathBuf> {
    match fs::read_dir(path) {
        Ok(entries) => entries.flat_map(|entry| files(&entry.unwrap().path())).collect(),
        Err(_) => vec![path.to_owned()],
    }
}

fn has_line(file: &Path, wanted: &str) -> bool {
    fs::read_to_string(file).is_ok_and(|text| text.lines().any(|line| line.trim() == wanted))
}

/// Libraries without unit tests set `test = false` to save a compilation, so a test added there would never run.
#[test]
fn no_unit_test_stands_in_a_library_that_runs_none() {
    let all = files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../crates"));
    let manifests = all.iter().filter(|file| file.ends_with("Cargo.toml") && has_line(file, "test = false"));
    let sources: Vec<PathBuf> =
        manifests.flat_map(|manifest| files(&manifest.with_file_name("src"))).collect();
    assert!(sources.len() > 100);
    let skipped: Vec<_> = sources.iter().filter(|file| has_line(file, "#[test]")).collect();
    assert!(skipped.is_empty(), "remove `test = false` from the manifest of {skipped:?}");
}
