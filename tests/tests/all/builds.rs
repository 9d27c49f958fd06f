//! The ordinary commands of a contributor cover the workspace, and share one build.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");

/// The packages that cargo selects with these options, and their dependencies. Each line is a name, a version and features.
fn tree(options: &str) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--locked", "--prefix", "none", "--format", "{p} {f}"]);
    let output = cargo.args(options.split_whitespace()).current_dir(ROOT).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let text = String::from_utf8(output.stdout).unwrap();
    text.lines().filter(|line| !line.is_empty()).map(|line| line.replace(" (*)", "")).collect()
}

#[test]
fn the_command_line_and_single_crates_have_the_features_of_plain_cargo_test() {
    // A library can be compiled twice: for macros, and for our crates. So compare the second kind alone as well.
    for edges in ["", "--edges no-build,no-proc-macro"] {
        let tested = tree(edges);
        for command in
            ["--edges no-dev --features lightcone-sim/planted", "-p lightcone-sim -p lightcone-features"]
        {
            let used = tree(&format!("{edges} {command}"));
            let others: Vec<_> = used.difference(&tested).collect();
            assert!(
                others.is_empty(),
                "with `{command}`, these lack features. Add those to tests/features: {others:#?}"
            );
        }
    }
}

#[test]
fn plain_cargo_test_covers_exactly_the_crates_without_yew() {
    let ours = |options: &str| -> BTreeSet<String> {
        let names = tree(options).into_iter().map(|line| line.split(' ').next().unwrap().to_owned());
        names.filter(|name| name != "yew").collect()
    };
    let left_out = &ours("--workspace --depth 0") - &ours("--depth 0");
    assert_eq!(left_out, ours("--workspace --invert yew"));
}

#[test]
fn every_workflow_uses_the_rust_of_the_manifest() {
    let setting = format!("RUST: \"{}\"", env!("CARGO_PKG_RUST_VERSION"));
    let image = format!("image: rust:{}-", env!("CARGO_PKG_RUST_VERSION"));
    for file in fs::read_dir(format!("{ROOT}/.github/workflows")).unwrap() {
        let path = file.unwrap().path();
        let text = fs::read_to_string(&path).unwrap();
        let only_calls_others = !text.contains("runs-on:");
        assert!(only_calls_others || text.contains(&setting) || text.contains(&image), "{}", path.display());
    }
}

fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let sources = paths.filter(|path| !path.ends_with("node_modules") && !path.ends_with("target"));
    let files = sources.flat_map(|path| if path.is_dir() { rust_files(&path) } else { vec![path] });
    files.filter(|path| path.extension().is_some_and(|ending| ending == "rs")).collect()
}

/// Stages select these tests by name. So one that is only ignored would never run.
#[test]
fn a_test_is_ignored_as_slow_or_heavy_exactly_if_its_name_says_so() {
    for path in ["crates", "tests", "web"].iter().flat_map(|folder| rust_files(&Path::new(ROOT).join(folder)))
    {
        let source = fs::read_to_string(&path).unwrap();
        for test in source.split("#[test]").skip(1) {
            let Some((attributes, name)) = test.split_once("fn ") else { continue };
            for kind in ["slow", "heavy"] {
                let is_ignored = attributes.contains(&format!("ignore = \"{kind}\""));
                let is_named = name.starts_with(&format!("{kind}_"));
                assert_eq!(is_ignored, is_named, "{}: {:?}", path.display(), name.lines().next());
            }
        }
    }
}
