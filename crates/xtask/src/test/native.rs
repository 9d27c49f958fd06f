//! The native tests, run either all at once or in two stages that share their test binaries.

use std::path::PathBuf;
use std::process::Command;

use super::{StageResult, counted};
use crate::command;
use crate::failure::Failure;
use crate::hosts::FigureTool;
use crate::package;
use crate::program::BUNDLER;
use crate::project::Project;
use crate::system::{self, Program};

/// The name filter for slow tests that cannot be split by seed, for example because they assert on totals over all
/// seeds.
const HEAVY: &str = "::heavy_";
/// Matches the tests that split their seeds with `lightcone_tests::run::seeds`.
const SEEDED: &str = "::seeded_";
/// The environment variable that selects which seeds the seeded tests run: `first` or `rest`.
const SEEDS: &str = "LIGHTCONE_SEEDS";

pub(super) fn native_stage(project: &Project) -> StageResult {
    tool_tests(project).and(counted(workspace_tests(project).env_remove(SEEDS)))
}

pub(super) fn sample_stage(project: &Project) -> StageResult {
    tool_tests(project)
        .and(counted(workspace_tests(project).env(SEEDS, "first").args(["--", "--skip", HEAVY])))
}

pub(super) fn seeds_stage(project: &Project) -> StageResult {
    counted(workspace_tests(project).env(SEEDS, "rest").args(["--tests", "--", HEAVY, SEEDED]))
}

/// Runs the native test that writes the scenarios for tests/browser/golden.test.mjs.
pub(super) fn write_golden_cases(project: &Project) -> StageResult {
    counted(workspace_tests(project).args(["--test", "hashes", "--", "golden::the_scenarios_are_written"]))
}

/// Builds the tests' `lightcone` with the page inside, and returns its path. Only the command line's crate is compiled again.
pub(super) fn tested_program(project: &Project) -> Result<PathBuf, Failure> {
    let mut build = workspace_tests(project);
    // Cargo builds a package's binary along with any of its integration tests.
    build.args(["--no-run", "--test", "readers"]).env("LIGHTCONE_PAGE", package::packed_page(project)?);
    command::run(&mut build)?;
    Ok(FigureTool::tested(project))
}

pub(super) fn native_tests(project: &Project, scope: &[&str]) -> StageResult {
    counted(&mut cargo_test(project, scope))
}

/// Tests xtask and the bundler apart from the workspace, so that cargo reuses the libraries that they were compiled with.
fn tool_tests(project: &Project) -> StageResult {
    native_tests(project, &["--locked", "-p", "xtask"]).and(native_tests(project, &BUNDLER))
}

/// Returns the command that tests the workspace. All stages use it, because selecting different packages would change
/// the features and force a rebuild.
fn workspace_tests(project: &Project) -> Command {
    // The picture tests use librsvg if it is installed, and require it in CI.
    if let Err(missing) = system::get([Program::RsvgConvert]) {
        println!("{missing}");
    }
    let scope = ["--locked", "--workspace", "--exclude", "xtask", "--exclude", "lightcone-bundle"];
    cargo_test(project, &scope)
}

fn cargo_test(project: &Project, scope: &[&str]) -> Command {
    let mut tests = command::cargo();
    tests.args(["test", "--no-fail-fast"]).args(scope).current_dir(project.root());
    tests
}
