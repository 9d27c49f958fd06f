//! The native tests. A test's name decides which stages run it: see docs/contributing/testing.md.

use std::env;
use std::path::PathBuf;
use std::process::Command;

use super::{SAMPLE, StageResult, counted};
use crate::command;
use crate::failure::Failure;
use crate::package;
use crate::program::{self, Kind};
use crate::project::Project;
use crate::system::{self, Program};

const SLOW: &str = "::slow_";
const HEAVY: &str = "::heavy_";
const SWEEP: &str = "sweep_";
const LONG_SWEEP: &str = "long_sweep_";

/// The cargo profile of `sample` and `slow`, which share their test binaries.
const QUICK: &str = "quick";
/// The cargo profile for tests that compute for longer than it takes to optimise them.
const OPTIMISED: &str = "test";

pub(super) fn sample_stage(project: &Project) -> StageResult {
    let mut tests = workspace_tests(project, QUICK);
    tests.env(SAMPLE, "1").args(["--", "--skip", SLOW, "--skip", HEAVY]);
    counted(&mut tests).and(bundler_tests(project, Kind::Whole))
}

pub(super) fn slow_stage(project: &Project) -> StageResult {
    let mut tests = workspace_tests(project, QUICK);
    tests.args(["--tests", "--", SLOW, SWEEP, "--skip", LONG_SWEEP]);
    counted(&mut tests).and(bundler_tests(project, Kind::Split))
}

pub(super) fn seeds_stage(project: &Project) -> StageResult {
    counted(workspace_tests(project, OPTIMISED).args(["--tests", "--", HEAVY, LONG_SWEEP]))
}

pub(super) fn native_stage(project: &Project) -> StageResult {
    counted(&mut workspace_tests(project, OPTIMISED)).and(bundler_tests(project, Kind::Split))
}

/// Runs the native test that writes the scenarios for tests/browser/golden.test.mjs.
pub(super) fn write_golden_cases(project: &Project) -> StageResult {
    counted(workspace_tests(project, QUICK).args([
        "--test",
        "hashes",
        "--",
        "golden::the_scenarios_are_written",
    ]))
}

/// Builds the tests' `lightcone` with the page inside, and returns its path. Only the command line's crate is compiled again.
pub(super) fn tested_program(project: &Project) -> Result<PathBuf, Failure> {
    let mut build = workspace_tests(project, OPTIMISED);
    // Cargo builds a package's binary along with any of its integration tests.
    build.args(["--no-run", "--test", "readers"]).env("LIGHTCONE_PAGE", package::packed_page(project)?);
    command::run(&mut build)?;
    Ok(project.target().join("debug/lightcone").with_extension(env::consts::EXE_EXTENSION))
}

pub(super) fn native_tests(project: &Project, scope: &[&str]) -> StageResult {
    counted(&mut cargo_test(project, scope))
}

/// Tests the bundler apart from the workspace, so that cargo reuses the libraries that it was compiled with.
fn bundler_tests(project: &Project, kind: Kind) -> StageResult {
    counted(&mut program::cargo_on_bundler(project, "test", kind))
}

/// Returns the command that tests the workspace. All stages use it, because selecting different packages would change
/// the features and force a rebuild.
fn workspace_tests(project: &Project, profile: &str) -> Command {
    // The picture tests use librsvg if it is installed, and require it in CI.
    if let Err(missing) = system::get([Program::RsvgConvert]) {
        println!("{missing}");
    }
    let scope = ["--locked", "--profile", profile, "--workspace", "--exclude", "lightcone-bundle"];
    let mut tests = cargo_test(project, &scope);

    // Incremental compilation makes the first build of a crate up to a third slower.
    tests.env("CARGO_INCREMENTAL", env::var_os("CARGO_INCREMENTAL").unwrap_or_else(|| "0".into()));
    tests
}

fn cargo_test(project: &Project, scope: &[&str]) -> Command {
    let mut tests = command::cargo();
    tests.args(["test", "--no-fail-fast"]).args(scope).env_remove(SAMPLE).current_dir(project.root());
    tests
}
