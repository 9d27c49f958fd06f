//! The native tests. A test's name decides which stages run it: see docs/contributing/testing.md.

use std::env;
use std::path::PathBuf;
use std::process::Command;

use super::first_tier::CORE_TESTS;
use super::{FEATURES, StageResult, counted};
use crate::command;
use crate::failure::Failure;
use crate::package;
use crate::project::Project;
use crate::system::{self, Program};

const SLOW_TEST_FILTER: &str = "::slow_";
const HEAVY_TEST_FILTER: &str = "::heavy_";
const SWEEP_TEST_FILTER: &str = "sweep_";
const LONG_SWEEP: &str = "long_sweep_";

/// The environment variable and value that make `sweep_…` tests go through all their cases instead of a sample.
const WHOLE_SWEEPS_ENV: (&str, &str) = ("LIGHTCONE_SWEEPS", "whole");

/// The cargo profile of plain `cargo test`.
const QUICK_PROFILE: &str = "test";
/// The optimised cargo profile, for tests that run so long that optimising saves more time than it costs.
const OPTIMISED_PROFILE: &str = "heavy";

/// Runs plain `cargo test`. Slow and heavy tests are filtered out, so that they do not count as skipped.
pub(super) fn sample_stage(project: &Project) -> StageResult {
    counted(workspace_tests(project, QUICK_PROFILE).args([
        "--",
        "--skip",
        SLOW_TEST_FILTER,
        "--skip",
        HEAVY_TEST_FILTER,
    ]))
}

pub(super) fn core_stage(project: &Project) -> StageResult {
    let mut result = counted(whole_tests(project, QUICK_PROFILE).arg("--exact").args(CORE_TESTS));

    // Cargo ignores a name that matches no test.
    let found = result.tally.passed + result.tally.skipped;
    if result.passed() && found < CORE_TESTS.len() as u64 {
        result = result.and(StageResult::of_step(Err(Failure::Missing {
            thing: "a test of the stage `core`".to_owned(),
            remedy: "correct its name in crates/tools/xtask/src/test/first_tier.rs".to_owned(),
        })));
    }
    result
}

pub(super) fn slow_stage(project: &Project) -> StageResult {
    counted(whole_tests(project, QUICK_PROFILE).args([
        SLOW_TEST_FILTER,
        SWEEP_TEST_FILTER,
        "--skip",
        LONG_SWEEP,
    ]))
}

pub(super) fn seeds_stage(project: &Project) -> StageResult {
    counted(whole_tests(project, OPTIMISED_PROFILE).args([HEAVY_TEST_FILTER, LONG_SWEEP]))
}

pub(super) fn native_stage(project: &Project) -> StageResult {
    counted(
        workspace_tests(project, OPTIMISED_PROFILE)
            .envs([WHOLE_SWEEPS_ENV])
            .args(["--", "--include-ignored"]),
    )
}

pub(super) fn yew_stage(project: &Project) -> StageResult {
    let packages = ["lightcone-web", "lightcone-web-labs", FEATURES];
    let mut tests = cargo_test(project, &["--locked"]);
    tests.args(packages.iter().flat_map(|package| ["-p", package]));
    counted(tests.envs([WHOLE_SWEEPS_ENV]).args(["--", "--include-ignored"]))
}

/// Runs the native test that writes the scenarios for tests/browser/golden.test.mjs.
pub(super) fn write_golden_cases(project: &Project) -> StageResult {
    counted(workspace_tests(project, QUICK_PROFILE).args([
        "--test",
        "hashes",
        "--",
        "golden::the_scenarios_are_written",
    ]))
}

/// Builds the `lightcone` binary of the optimised tests with the page embedded, and returns its path. Only
/// `lightcone-cli` is compiled again.
pub(super) fn tested_program(project: &Project) -> Result<PathBuf, Failure> {
    let mut build = workspace_tests(project, OPTIMISED_PROFILE);
    // Cargo builds a package's binary along with any of its integration tests.
    build.args(["--no-run", "--test", "readers"]).env("LIGHTCONE_PAGE", package::packed_page(project)?);
    command::run(&mut build)?;
    Ok(project.target().join("heavy/lightcone").with_extension(env::consts::EXE_EXTENSION))
}

pub(super) fn native_tests(project: &Project, scope: &[&str]) -> StageResult {
    counted(&mut cargo_test(project, scope))
}

/// Returns the command that runs the tests including the ignored ones, with `sweep_…` tests going through all their
/// cases. The caller may append test filters.
fn whole_tests(project: &Project, profile: &str) -> Command {
    let mut tests = workspace_tests(project, profile);
    tests.envs([WHOLE_SWEEPS_ENV]).args(["--tests", "--", "--include-ignored"]);
    tests
}

/// Returns the command that tests every crate that does not use Yew. A different selection of packages would change the
/// libraries' features and force a rebuild.
fn workspace_tests(project: &Project, profile: &str) -> Command {
    // The picture tests use librsvg if it is installed, and require it in CI.
    if let Err(missing) = system::get([Program::RsvgConvert]) {
        println!("{missing}");
    }
    cargo_test(project, &["--locked", "--profile", profile])
}

fn cargo_test(project: &Project, scope: &[&str]) -> Command {
    let mut tests = command::cargo();
    tests.args(["test", "--no-fail-fast"]).args(scope).current_dir(project.root());
    tests
}
