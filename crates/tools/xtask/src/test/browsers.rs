//! The stages that need a browser: tests compiled to WebAssembly, the built page, and the packages.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use lightcone_server::{Prefix, Server, Site};

use super::first_tier::PATH_FILES;
use super::{DETERMINISM, DRAFT_STORIES, GOLDEN, SAMPLE, StageResult, counted};
use crate::failure::Failure;
use crate::project::Project;
use crate::system::{self, BrowserTools, Program};
use crate::{command, installed, package, quarto, tools};

/// The browser tests serve the page under this prefix, to check that all its URLs are relative.
const SITE_PREFIX: &str = "/some/where/";

/// A dead address, for tests that must not use the page in dist/.
const NO_PAGE: &str = "http://127.0.0.1:9/";

const WASM_RUNNER: &str = "CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER";

/// The test program that hashes random latencies.
const LATENCY_HASH_TEST: &str = "hashes";

pub(super) fn wasm_stage(project: &Project) -> StageResult {
    match wasm_tests(project) {
        Ok(mut tests) => counted(&mut tests),
        Err(failure) => StageResult::of_step(Err(failure)),
    }
}

fn wasm_tests(project: &Project) -> Result<Command, Failure> {
    let runner = tools::wasm_test_runner(project)?;
    let [_, chromedriver] = system::get([Program::Chromium, Program::Chromedriver])?;
    let mut tests = tests_for_wasm(project)?;
    tests.env(WASM_RUNNER, runner).env("CHROMEDRIVER", chromedriver);
    // Run tests in the browser by default, like the page.
    tests.env("WASM_BINDGEN_USE_BROWSER", "1");
    // On a busy machine a browser takes its time to start.
    tests.env("WASM_BINDGEN_TEST_TIMEOUT", "900").env("WASM_BINDGEN_TEST_DRIVER_TIMEOUT", "60");
    tests.env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", project.browser_tests().join("webdriver.json"));
    Ok(tests)
}

/// Returns the command that runs the tests as WebAssembly. Only the crates that sample millions of latencies are
/// optimised. For the rest, optimising would take longer than the tests do.
fn tests_for_wasm(project: &Project) -> Result<Command, Failure> {
    let mut tests = command::cargo();
    tests.args(["test", "--locked", "--no-fail-fast", "--target", tools::WASM]);
    for (package, level) in [(DETERMINISM, 1), ("lightcone-sim", 1), ("libm", 3), ("sha2", 3)] {
        // Fewer codegen units allow more inlining.
        for setting in [format!("opt-level={level}"), "codegen-units=2".to_owned()] {
            tests.arg("--config").arg(format!("profile.test.package.{package}.{setting}"));
        }
    }
    tests.args(project.packages_with_wasm_tests()?.iter().flat_map(|package| ["-p", package]));
    tests.current_dir(project.root());
    Ok(tests)
}

/// Runs the golden hash tests and the `wanted` browser tests in Firefox. Debian does not package the Firefox driver
/// that wasm-bindgen's runner needs, so the browser tests' launcher is used instead.
pub(super) fn firefox_stage(
    project: &Project,
    tools: BrowserTools,
    wanted: impl Fn(&str) -> bool,
) -> StageResult {
    // Use the same command as for Chromium, to reuse its build.
    let hashes =
        match tests_for_wasm(project).and_then(|tests| Ok((tests, tools::wasm_test_runner(project)?))) {
            Ok((mut tests, runner)) => {
                tests.args(["--test", LATENCY_HASH_TEST]);
                // The runner's path is relative to the tested package's folder, because cargo runs tests there.
                tests.env(WASM_RUNNER, "node ../browser/wasm-runner.mjs").env("WASM_TEST_SERVER", runner);
                counted(tools.configure(&mut tests))
            }
            Err(failure) => StageResult::of_step(Err(failure)),
        };
    hashes.and(browser_stage(project, Ok(tools), wanted))
}

/// Builds all packages and tests them. `program` builds the binary to ship, given the URL of a git repository of this checkout.
pub(super) fn packages_stage(
    project: &Project,
    program: impl Fn(&str) -> Result<PathBuf, Failure>,
) -> StageResult {
    let tested = installed::repository(project).and_then(|repository| {
        package::write(project, &program(&repository)?)?;
        Ok(package_tests(project, &repository))
    });
    tested.unwrap_or_else(|failure| StageResult::of_step(Err(failure)))
}

/// Installs each package in an empty folder and tests it in a browser.
fn package_tests(project: &Project, repository: &str) -> StageResult {
    let folder = project.browser_tests().join("packages");
    let ready = BrowserTools::get(project).and_then(|tools| Ok((tools, test_files(&folder, |_| true)?)));
    let quarto = quarto::called(project);
    // Quarto converts figures with rsvg-convert, and the tests render its PDF with pdftoppm.
    if let Some(Err(missing)) =
        quarto.as_ref().map(|_| system::get([Program::RsvgConvert, Program::Pdftoppm]))
    {
        return StageResult::of_step(Err(missing));
    }
    let on = |mut tests: Command| {
        tests.args(NODE_TEST_ARGS).env("LIGHTCONE_REPOSITORY", repository);
        tests.env("LIGHTCONE_PACKAGES", package::folder(project)).current_dir(project.root());
        tests.env("LIGHTCONE_URL", NO_PAGE);
        tests.envs(quarto.as_ref().map(|quarto| ("LIGHTCONE_QUARTO", quarto)));
        tests
    };
    match ready {
        Ok((tools, files)) => counted(on(tools.node()).args(files)),
        Err(failure) => StageResult::of_step(Err(failure)),
    }
}

/// Two test files run at once, because a browser spends much of its time waiting.
const AT_ONCE: &str = "--test-concurrency=2";

/// Arguments for node. The timeout keeps a hung page from blocking the run.
const NODE_TEST_ARGS: [&str; 4] = ["--test", "--test-reporter=spec", "--test-timeout=1200000", AT_ONCE];

pub(super) fn stories_stage(draft: &Project) -> StageResult {
    if draft.built_page().is_err() {
        let remedy = "run `cargo xtask test draft` first".to_owned();
        return StageResult::of_step(Err(Failure::Missing { thing: "the draft".to_owned(), remedy }));
    }
    let tools = BrowserTools::get(draft).map(|tools| tools.with_variable(SAMPLE, "1"));
    browser_stage(draft, tools, |name| name == GOLDEN || DRAFT_STORIES.contains(&name))
}

pub(super) fn paths_stage(project: &Project) -> StageResult {
    let tools = BrowserTools::get(project).map(|tools| tools.with_variable("LIGHTCONE_SWEEPS", "none"));
    browser_stage(project, tools, |name| PATH_FILES.contains(&name))
}

pub(super) fn browser_stage(
    project: &Project,
    tools: Result<BrowserTools, Failure>,
    wanted: impl Fn(&str) -> bool,
) -> StageResult {
    page_tests(project, tools, &project.browser_tests(), wanted)
}

/// Playwright cannot drive Debian's WebKit, so this stage has tests of its own, which use WebDriver.
pub(super) fn webkit_stage(project: &Project, tools: BrowserTools) -> StageResult {
    page_tests(project, Ok(tools), &project.browser_tests().join("webkit"), |_| true)
}

/// The tests start Trunk themselves, as a user would.
pub(super) fn trunk_stage(project: &Project) -> StageResult {
    let tests = BrowserTools::get(project).and_then(|browser| {
        let mut tests = browser.node();
        tests
            .args(["--test", "--test-reporter=spec"])
            .arg(project.browser_tests().join("trunk/trunk.test.mjs"));
        tests
            .env("PATH", tools::path_with_trunk(project)?)
            .env("LIGHTCONE_URL", NO_PAGE)
            .current_dir(project.root());
        Ok(tests)
    });
    tests.map_or_else(|failure| StageResult::of_step(Err(failure)), |mut tests| counted(&mut tests))
}

/// Serves the built page, and runs the `wanted` test files of `folder` on it.
fn page_tests(
    project: &Project,
    tools: Result<BrowserTools, Failure>,
    folder: &Path,
    wanted: impl Fn(&str) -> bool,
) -> StageResult {
    let ready = tools.and_then(|tools| {
        let site = Site::new(project.built_page()?, Prefix::parse(SITE_PREFIX).unwrap_or_else(Prefix::root));
        Ok((tools, test_files(folder, wanted)?, Server::start(site, Some(0))?))
    });
    match ready {
        Ok((tools, files, server)) => counted(on(project, tools.node(), &server).args(files)),
        Err(failure) => StageResult::of_step(Err(failure)),
    }
}

fn on(project: &Project, mut tests: Command, server: &Server) -> Command {
    tests.args(NODE_TEST_ARGS).env("LIGHTCONE_URL", server.address()).current_dir(project.root());
    tests
}

fn test_files(folder: &Path, wanted: impl Fn(&str) -> bool) -> Result<Vec<PathBuf>, Failure> {
    let listed = fs::read_dir(folder).map_err(|source| Failure::File {
        doing: "list",
        path: folder.to_owned(),
        source,
    })?;
    let mut files: Vec<PathBuf> = listed
        .filter_map(|entry| entry.ok().map(|entry| entry.path()))
        .filter(|path| {
            let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
            name.strip_suffix(".test.mjs").is_some_and(&wanted)
        })
        .collect();
    files.sort();
    Ok(files)
}
