//! Runs all checks in stages. The lints come first, and no test runs unless they pass. After any other failure the
//! later stages still run, so that one run reports every problem.

mod browsers;
mod first_tier;
mod native;

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fmt;
use std::path::PathBuf;
use std::process::{Command, ExitCode};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use self::browsers::{
    browser_stage, firefox_stage, packages_stage, paths_stage, stories_stage, trunk_stage, wasm_stage,
    webkit_stage,
};
use self::native::{
    core_stage, native_stage, native_tests, sample_stage, seeds_stage, slow_stage, tested_program,
    write_golden_cases, yew_stage,
};
use crate::command;
use crate::disk;
use crate::editor;
use crate::failure::Failure;
use crate::installed;
use crate::page::{self, Quality};
use crate::project::Project;
use crate::quick::Changes;
use crate::system::{self, BrowserTools};
use crate::tally::{Counter, Tally};
use crate::tools;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    Sample,
    Draft,
    Stories,
    Fmt,
    Eslint,
    Types,
    Clippy,
    Doc,
    Core,
    Slow,
    Yew,
    Native,
    Seeds,
    Wasm,
    Page,
    Packages,
    Install,
    Paths,
    Browser,
    Firefox,
    WholeFirefox,
    Webkit,
    Trunk,
}

/// The package that checks runs against their golden hashes.
const DETERMINISM: &str = "lightcone-determinism";

/// A package without tests, whose manifest enables the library features of a plain `cargo test`. Adding it to a
/// selection with `-p` lets cargo reuse the libraries that `cargo test` has compiled.
const FEATURES: &str = "lightcone-features";

/// The browser tests that run in Firefox by default: keyboard input, stepping and editing a run, and frames in slides.
/// Other protocols would exercise no further browser features.
const MAIN_STORIES: [&str; 3] = ["keys", "raft", "slides"];

/// The browser tests that run on the draft. They need no figures and no chunks.
const DRAFT_STORIES: [&str; 3] = ["raft", "stories", "story"];

/// The browser test that computes the golden runs in the page.
const GOLDEN: &str = "golden";

/// The environment variable that makes browser tests run only a sample of their cases.
const SAMPLE: &str = "LIGHTCONE_SAMPLE";

impl Stage {
    /// The stages that run when none is named. They need neither a browser nor Node.js.
    pub const USUAL: [Stage; 1] = [Stage::Sample];

    /// All stages, in the order in which they run.
    pub const ALL: [Stage; 23] = [
        Stage::Fmt,
        Stage::Eslint,
        Stage::Types,
        Stage::Clippy,
        Stage::Doc,
        Stage::Sample,
        Stage::Core,
        Stage::Slow,
        Stage::Yew,
        Stage::Native,
        Stage::Seeds,
        Stage::Wasm,
        Stage::Draft,
        Stage::Stories,
        Stage::Page,
        Stage::Packages,
        Stage::Install,
        Stage::Paths,
        Stage::Browser,
        Stage::Firefox,
        Stage::WholeFirefox,
        Stage::Webkit,
        Stage::Trunk,
    ];

    pub fn named(name: &str) -> Option<Stage> {
        Stage::ALL.into_iter().find(|stage| stage.name() == name)
    }

    /// Whether this stage duplicates tests of other stages. `--all` skips such stages.
    pub fn repeats_others(self) -> bool {
        matches!(self, Stage::Core | Stage::Native | Stage::Install | Stage::Paths | Stage::WholeFirefox)
    }

    fn is_lint(self) -> bool {
        matches!(self, Stage::Fmt | Stage::Eslint | Stage::Types | Stage::Clippy)
    }

    fn name(self) -> &'static str {
        match self {
            Stage::Sample => "sample",
            Stage::Draft => "draft",
            Stage::Stories => "stories",
            Stage::Fmt => "fmt",
            Stage::Eslint => "eslint",
            Stage::Types => "types",
            Stage::Clippy => "clippy",
            Stage::Doc => "doc",
            Stage::Core => "core",
            Stage::Slow => "slow",
            Stage::Yew => "yew",
            Stage::Native => "native",
            Stage::Seeds => "seeds",
            Stage::Wasm => "wasm",
            Stage::Page => "page",
            Stage::Packages => "packages",
            Stage::Install => "install",
            Stage::Paths => "paths",
            Stage::Browser => "browser",
            Stage::Firefox => "firefox",
            Stage::WholeFirefox => "--firefox",
            Stage::Webkit => "webkit",
            Stage::Trunk => "trunk",
        }
    }

    fn description(self) -> &'static str {
        match self {
            Stage::Sample => {
                "the quick native tests of every crate without Yew, the golden runs, and a sample of each sweep"
            }
            Stage::Draft => "the build of the unoptimised page",
            Stage::Stories => "the main stories and a sample of the golden runs, in Chromium",
            Stage::Fmt => "the formatting of Rust",
            Stage::Eslint => "the lints of JavaScript and CSS, also for the oldest supported browsers",
            Stage::Types => "the types of JavaScript",
            Stage::Clippy => "the lints of Rust",
            Stage::Doc => "the libraries' documentation, without warnings",
            Stage::Core => "the most important slow tests and whole sweeps",
            Stage::Slow => "the slow native tests, and whole sweeps over labs, protocols and seeds",
            Stage::Yew => "the native tests of the crates that use Yew",
            Stage::Native => "the tests of sample, slow and seeds, optimised",
            Stage::Seeds => "the heavy native tests and the long sweeps, optimised",
            Stage::Wasm => "lints and unit tests in WebAssembly",
            Stage::Page => "the build of the optimised page",
            Stage::Packages => "each release package, installed in an empty folder",
            Stage::Install => "each release package, with a program that cargo compiles from a git URL",
            Stage::Paths => "the main paths of a lecturer, a student and a slide author, in Chromium",
            Stage::Browser => "the browser tests on the optimised page, in Chromium",
            Stage::Firefox => "the golden runs and the main stories, in Firefox",
            Stage::WholeFirefox => "all browser tests, in Firefox",
            Stage::Webkit => "the golden runs and the main stories, in WebKit",
            Stage::Trunk => "the sites of `trunk serve` and `trunk build --release`, in Chromium",
        }
    }

    /// The earlier stage that builds the page that this stage tests; `None` if this stage needs no such stage.
    fn page_builder(self) -> Option<Stage> {
        match self {
            Stage::Stories => Some(Stage::Draft),
            Stage::Packages
            | Stage::Install
            | Stage::Paths
            | Stage::Browser
            | Stage::Firefox
            | Stage::WholeFirefox
            | Stage::Webkit => Some(Stage::Page),
            _ => None,
        }
    }

    /// The reason why this stage must not run after the `earlier` ones, if there is one.
    fn obstacle(self, earlier: &Report) -> Option<&'static str> {
        let mut failed =
            earlier.iter().filter(|(_, outcome, _)| !outcome.as_ref().is_some_and(StageResult::passed));
        failed.find_map(|(stage, ..)| {
            if stage.is_lint() && !self.is_lint() {
                return Some("mend the lints first");
            }
            // Any page in dist/ is stale, so testing it would be misleading.
            (Some(*stage) == self.page_builder()).then_some("the page was not built")
        })
    }

    /// Runs the stage. `Err` means that it was skipped, not that it failed.
    fn check(self, project: &Project, earlier: &Report) -> Result<StageResult, Failure> {
        let has_run =
            |wanted| earlier.iter().any(|(stage, outcome, _)| *stage == wanted && outcome.is_some());
        let is_tested = has_run(Stage::Sample) || has_run(Stage::Native);
        let golden_cases = || if is_tested { StageResult::default() } else { write_golden_cases(project) };
        // The draft must not replace an optimised page in dist/.
        let draft = project.with_dist(project.target().join("draft-page"));
        Ok(match self {
            Stage::Sample => sample_stage(project),
            Stage::Draft => StageResult::of_step(
                page::compile(&draft, Quality::Draft, &[]).and_then(|()| page::write_draft(&draft)),
            ),
            Stage::Stories => golden_cases().and(stories_stage(&draft)),
            Stage::Fmt => fmt_stage(project),
            Stage::Eslint => eslint_stage(project, &[PathBuf::from(".")]),
            Stage::Types => types_stage(project),
            Stage::Clippy => clippy(project, &["--workspace"]),
            Stage::Doc => doc_stage(project),
            Stage::Core => core_stage(project),
            Stage::Slow => slow_stage(project),
            Stage::Yew => yew_stage(project),
            Stage::Trunk => trunk_stage(project),
            Stage::Native => native_stage(project),
            Stage::Seeds => seeds_stage(project),
            Stage::Wasm => clippy_for_wasm(project).and(wasm_stage(project)),
            Stage::Page => StageResult::of_step(page::build(project)),
            Stage::Packages => packages_stage(project, |_| tested_program(project)),
            Stage::Install => packages_stage(project, |repository| installed::program(project, repository)),
            Stage::Paths => golden_cases().and(paths_stage(project)),
            Stage::Browser => {
                golden_cases().and(browser_stage(project, BrowserTools::get(project), |_| true))
            }
            // If Firefox is unavailable, skip this stage instead of failing it: not every machine can install Firefox.
            Stage::Firefox => {
                let tools = BrowserTools::with_firefox(project)?;
                let main = |name: &str| name == GOLDEN || MAIN_STORIES.contains(&name);
                golden_cases().and(firefox_stage(project, tools, main))
            }
            Stage::WholeFirefox => match BrowserTools::with_firefox(project) {
                Ok(tools) => golden_cases().and(firefox_stage(project, tools, |_| true)),
                Err(missing) => StageResult::of_step(Err(missing)),
            },
            Stage::Webkit => {
                let tools = BrowserTools::with_webkit(project)?;
                golden_cases().and(webkit_stage(project, tools))
            }
        })
    }
}

impl fmt::Display for Stage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

#[derive(Debug, Default)]
pub struct StageResult {
    tally: Tally,
    failures: Vec<Failure>,
}

impl StageResult {
    /// Counts a step without individual tests as one test.
    fn of_step(result: Result<(), Failure>) -> StageResult {
        match result {
            Ok(()) => StageResult { tally: Tally::PASS, failures: Vec::new() },
            Err(failure) => StageResult { tally: Tally::FAIL, failures: vec![failure] },
        }
    }

    /// A failure without any failed test, such as a compile error, counts as one failed test.
    fn of_tests(mut tally: Tally, result: Result<(), Failure>) -> StageResult {
        if result.is_err() && tally.failed == 0 {
            tally += Tally::FAIL;
        }
        StageResult { tally, failures: result.err().into_iter().collect() }
    }

    fn and(mut self, other: StageResult) -> StageResult {
        self.tally += other.tally;
        self.failures.extend(other.failures);
        self
    }

    fn passed(&self) -> bool {
        self.failures.is_empty() && self.tally.failed == 0
    }
}

/// Each stage with its result (`None` if skipped) and duration.
type Report = Vec<(Stage, Option<StageResult>, Duration)>;

pub fn quick(project: &Project) -> Result<ExitCode, Failure> {
    let changes = Changes::find(project)?;
    let names = |packages: &BTreeSet<String>| packages.iter().cloned().collect::<Vec<_>>().join(", ");
    println!("Changed packages: {}", names(&changes.packages.union(&changes.page).cloned().collect()));
    let mut report = Report::new();
    let mut run = |stage: Stage, check: &dyn Fn() -> StageResult| {
        println!("\n=== {stage} ===");
        let start = Instant::now();
        let outcome = check();
        outcome.failures.iter().for_each(|failure| println!("{stage}: {failure}"));
        report.push((stage, Some(outcome), start.elapsed()));
    };
    run(Stage::Fmt, &|| fmt_stage(project));
    if !changes.scripts.is_empty() {
        run(Stage::Eslint, &|| eslint_stage(project, &changes.scripts));
        run(Stage::Types, &|| types_stage(project));
    }
    let scope = |packages: &mut dyn Iterator<Item = &String>| {
        packages.flat_map(|name| ["-p".to_owned(), name.clone()]).collect::<Vec<_>>()
    };
    let native = scope(&mut changes.packages.union(&changes.dependents));
    if !native.is_empty() {
        run(Stage::Clippy, &|| clippy(project, &native));
    }
    if !changes.page.is_empty() {
        let target = ["--target".to_owned(), tools::WASM.to_owned()];
        run(Stage::Clippy, &|| clippy(project, &[scope(&mut changes.page.iter()), target.to_vec()].concat()));
    }
    for (package, modules) in &changes.modules {
        run(Stage::Native, &|| quick_tests(project, package, modules));
    }
    Ok(summarise(&report))
}

/// Runs the package's tests whose names contain one of `modules`, or all its tests if none match.
fn quick_tests(project: &Project, package: &str, modules: &BTreeSet<String>) -> StageResult {
    let scope = ["--locked", "-p", package, "-p", FEATURES, "--"];
    let some: Vec<&str> = scope.into_iter().chain(modules.iter().map(String::as_str)).collect();
    let outcome = native_tests(project, &some);
    let is_empty = outcome.tally == Tally::default();
    if is_empty && !modules.is_empty() { native_tests(project, &scope) } else { outcome }
}

/// Runs the stages and prints a summary. If `lean` is set and disk space is low, deletes unneeded build output after
/// each stage.
pub fn run(project: &Project, stages: &[Stage], lean: bool) -> ExitCode {
    let mut report = Report::new();
    let mut compiler = None;
    for (number, &stage) in (1..).zip(stages) {
        println!("\n=== {stage} ===");
        println!("Stage {number} of {}: {}.", stages.len(), stage.description());
        if let Some(obstacle) = stage.obstacle(&report) {
            println!("not run: {obstacle}");
            report.push((stage, None, Duration::ZERO));
            continue;
        }
        let start = Instant::now();
        if !stage.is_lint() && stages[number..].contains(&Stage::Page) {
            compiler = compiler.or_else(|| compile_ahead(project));
        }
        if let Some(compiler) = compiler.take_if(|_| stage == Stage::Page) {
            println!("Waiting for the build that began in the background.");
            let _ = compiler.join();
        }
        let outcome = match stage.check(project, &report) {
            Ok(outcome) => outcome,
            Err(why) => {
                println!("not run: {why}");
                report.push((stage, None, start.elapsed()));
                continue;
            }
        };
        for failure in &outcome.failures {
            println!("{stage}: {failure}");
        }
        if let Some(warning) = disk::warning(project).filter(|_| !outcome.passed()) {
            println!("{stage}: {warning}");
        }
        if lean && disk::is_scarce(project) {
            tidy(project, stage);
        }
        report.push((stage, Some(outcome), start.elapsed()));
    }
    if stages.contains(&Stage::Sample) {
        print!("{}", left_out(stages));
    }
    summarise(&report)
}

/// Lists the stages of `--all` that are not among `stages`.
fn left_out(stages: &[Stage]) -> String {
    let others = Stage::ALL.into_iter().filter(|stage| !stage.repeats_others() && !stages.contains(stage));
    let lines: String = others.map(|stage| format!("{stage:<8} {}\n", stage.description())).collect();
    if lines.is_empty() {
        return lines;
    }
    format!(
        "\n=== left out ===\n{lines}`cargo xtask test STAGE` runs one of these, and `--all` runs every check.\n\
         `cargo xtask test page browser` tests the page in a browser. That needs Chromium and Node.js.\n"
    )
}

/// Compiles the optimised page at a low priority, so that it fills the core that long tests leave idle. The stage `page` reports
/// any errors.
fn compile_ahead(project: &Project) -> Option<JoinHandle<bool>> {
    tools::wasm_target().ok()?;
    let mut compiler = command::in_background(&Quality::Release.compiler(project));
    Some(thread::spawn(move || command::succeeds(&mut compiler)))
}

/// Deletes a stage's build output that later stages do not need.
fn tidy(project: &Project, stage: Stage) {
    let target = project.target();
    match stage {
        // Remove only the test binaries: the figures and the packages still need the libraries.
        Stage::Yew => disk::remove_tests(&target.join("debug")),
        Stage::Native | Stage::Seeds => disk::remove_tests(&target.join("heavy")),
        Stage::Draft => disk::remove([target.join(tools::WASM).join("draft")]),
        Stage::Packages => disk::remove([target.join("heavy")]),
        Stage::Firefox | Stage::WholeFirefox => disk::remove([target.join(tools::WASM).join("debug")]),
        _ => {}
    }
}

fn summarise(report: &Report) -> ExitCode {
    let mut sum = Tally::default();
    let mut all_passed = true;
    println!("\n=== in all ===");
    for (stage, outcome, time) in report {
        match outcome {
            Some(outcome) => {
                let word = if outcome.passed() { "passed" } else { "FAILED" };
                println!("{stage:<8} {word}  {:6.1} s  {}", time.as_secs_f64(), outcome.tally);
                sum += outcome.tally;
                all_passed &= outcome.passed();
            }
            None => {
                println!("{stage:<8} not run");
                sum += Tally::SKIP;
            }
        }
    }
    println!("{sum}");
    if all_passed { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn fmt_stage(project: &Project) -> StageResult {
    StageResult::of_step(tools::component("rustfmt", "fmt").and_then(|()| {
        command::run(command::cargo().args(["fmt", "--all", "--check"]).current_dir(project.root()))?;
        // A macro declares the modules in this folder, so `cargo fmt` does not find them.
        let folder = project.root().join("crates/sim/src/scenario/kinds");
        let files =
            folder.read_dir().map_err(|source| Failure::File { doing: "list", path: folder, source })?;
        command::run(Command::new("rustfmt").arg("--check").args(files.flatten().map(|file| file.path())))
    }))
}

fn eslint_stage(project: &Project, files: &[PathBuf]) -> StageResult {
    let eslint = system::eslint(project);
    StageResult::of_step(eslint.and_then(|mut eslint| command::run(eslint.args(files))))
}

fn types_stage(project: &Project) -> StageResult {
    let check =
        |folder| system::tsc(project).and_then(|mut tsc| command::run(tsc.args(["--project", folder])));
    StageResult::of_step(
        editor::install(project)
            .and_then(|()| check("."))
            .and_then(|()| check("crates/inputs/javascript/programs")),
    )
}

/// Lints the code that compiles only for WebAssembly, or only for a page in chunks.
fn clippy_for_wasm(project: &Project) -> StageResult {
    let packages =
        ["lightcone-web", "lightcone-web-labs", "lightcone-web-page", "lightcone-bench", DETERMINISM];
    let packages: Vec<&str> = packages.into_iter().flat_map(|package| ["-p", package]).collect();
    let page = ["--features", "lightcone-web-page/split", "--target", tools::WASM];
    match tools::wasm_target() {
        Ok(()) => clippy(project, &[&packages[..], &page].concat()),
        Err(missing) => StageResult::of_step(Err(missing)),
    }
}

fn clippy(project: &Project, scope: &[impl AsRef<OsStr>]) -> StageResult {
    StageResult::of_step(tools::component("clippy", "clippy").and_then(|()| {
        let mut clippy = command::cargo();
        clippy.args(["clippy", "--locked", "--all-targets"]);
        clippy.args(scope).args(["--", "-D", "warnings"]);
        command::run(clippy.current_dir(project.root()))
    }))
}

fn doc_stage(project: &Project) -> StageResult {
    let mut doc = command::cargo();
    doc.args(["doc", "--locked", "--no-deps", "--lib", "--keep-going"]).env("RUSTDOCFLAGS", "-D warnings");
    StageResult::of_step(command::run(doc.current_dir(project.root())))
}

fn counted(tests: &mut Command) -> StageResult {
    let mut counter = Counter::default();
    let result = command::run_watched(tests, |line| counter.read(line));
    StageResult::of_tests(counter.tally, result)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn broken() -> Failure {
        Failure::Command { command: "cargo test".to_owned(), status: "exit status: 101".to_owned() }
    }

    #[test]
    fn what_fails_without_a_failed_test_counts_as_one() {
        let outcome = StageResult::of_tests(Tally { passed: 3, failed: 0, skipped: 0 }, Err(broken()));
        assert_eq!(outcome.tally, Tally { passed: 3, failed: 1, skipped: 0 });
        let outcome = StageResult::of_tests(Tally { passed: 3, failed: 2, skipped: 0 }, Err(broken()));
        assert_eq!(outcome.tally, Tally { passed: 3, failed: 2, skipped: 0 });
    }

    #[test]
    fn two_steps_of_a_stage_count_as_two() {
        let outcome = StageResult::of_step(Ok(())).and(StageResult::of_step(Err(broken())));
        assert_eq!(outcome.tally, Tally { passed: 1, failed: 1, skipped: 0 });
        assert!(!outcome.passed());
    }

    #[test]
    fn the_stages_that_were_left_out_are_named() {
        let text = left_out(&Stage::USUAL);
        let names = |stage: &str| text.lines().any(|line| line.starts_with(stage));
        assert!(names("slow") && names("seeds") && names("browser"), "{text}");
        assert!(!names("sample") && !names("native"), "{text}");
        assert_eq!(left_out(&Stage::ALL), "");
    }

    #[test]
    fn a_failed_lint_stops_the_tests_but_no_other_lint() {
        let after = |stage, result| vec![(stage, Some(StageResult::of_step(result)), Duration::ZERO)];
        let failed_lint = after(Stage::Fmt, Err(broken()));
        assert_eq!(Stage::Clippy.obstacle(&failed_lint), None);
        assert_eq!(Stage::Sample.obstacle(&failed_lint), Some("mend the lints first"));
        assert_eq!(Stage::Sample.obstacle(&after(Stage::Fmt, Ok(()))), None);

        assert_eq!(Stage::Core.obstacle(&after(Stage::Sample, Err(broken()))), None);
        assert_eq!(Stage::Paths.obstacle(&after(Stage::Page, Err(broken()))), Some("the page was not built"));
    }

    #[test]
    fn every_stage_answers_to_its_name() {
        for stage in Stage::ALL {
            assert_eq!(Stage::named(stage.name()), Some(stage));
        }
    }
}
