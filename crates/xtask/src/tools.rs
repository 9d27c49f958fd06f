//! The parts of the Rust toolchain that some installations lack, and the program that runs tests compiled for WebAssembly.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::command;
use crate::failure::Failure;
use crate::project::Project;

/// The target that the page is compiled for.
pub const WASM: &str = "wasm32-unknown-unknown";

/// What runs tests compiled for WebAssembly.
const TEST_RUNNER: &str = "wasm-bindgen-test-runner";

/// The test runner is compiled once and goes through a dozen programs of 30 MB and more: compiling it well would take a
/// quarter of an hour, and unoptimised it would take three times as long for each of them.
const QUICK_PROFILE: [(&str, &str); 5] = [
    ("CARGO_PROFILE_RELEASE_OPT_LEVEL", "1"),
    ("CARGO_PROFILE_RELEASE_LTO", "off"),
    ("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16"),
    ("CARGO_PROFILE_RELEASE_DEBUG", "0"),
    ("CARGO_PROFILE_RELEASE_STRIP", "true"),
];

/// The program that runs tests compiled for WebAssembly: found on PATH or where it was installed before, else installed. The
/// library in the tests and this program understand each other only in equal versions.
pub fn wasm_test_runner(project: &Project) -> Result<PathBuf, Failure> {
    wasm_target()?;
    let version = project.locked_version("wasm-bindgen")?;
    // Other versions may be there for other checkouts.
    let root = project.tools().join(format!("wasm-bindgen-cli-{version}"));
    let mut folders = std::iter::once(root.join("bin")).chain(command::path_folders());
    if let Some(runner) = folders.find_map(|folder| runner_in(&folder, &version)) {
        return Ok(runner);
    }
    println!("Installing {TEST_RUNNER} {version} into {} (once, about 2 minutes).", root.display());
    let build = project.target().join("tools");
    let mut install = command::cargo();
    install.args(["install", "--locked", "--no-default-features", "--bin", TEST_RUNNER]);
    // What lies there does not work.
    install.arg("--force").arg("--root").arg(&root).arg(format!("wasm-bindgen-cli@{version}"));
    install.env("CARGO_TARGET_DIR", &build).envs(QUICK_PROFILE).current_dir(project.root());
    command::run(&mut install)?;
    // A rest of what it was compiled from harms nobody.
    let _ = fs::remove_dir_all(build);
    runner_in(&root.join("bin"), &version).ok_or_else(|| Failure::Missing {
        thing: TEST_RUNNER.to_owned(),
        remedy: format!("remove the folder {} and run this again", root.display()),
    })
}

fn runner_in(folder: &Path, version: &str) -> Option<PathBuf> {
    let path = command::in_folder(folder, TEST_RUNNER)?;
    let answer = command::output(Command::new(&path).arg("--version"))?;
    (answer.split_whitespace().nth(1) == Some(version)).then_some(path)
}

/// A part of the Rust toolchain that some installations lack, such as clippy.
pub fn component(name: &str, subcommand: &str) -> Result<(), Failure> {
    if command::succeeds(command::cargo().args([subcommand, "--version"])) {
        return Ok(());
    }
    rustup(&format!("cargo {subcommand}"), &["component", "add", name])
}

/// The standard library for WebAssembly, installed if it is missing.
pub fn wasm_target() -> Result<(), Failure> {
    let rustc = env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
    let libraries = command::output(Command::new(rustc).args(["--print", "target-libdir", "--target", WASM]));
    if libraries.is_some_and(|folder| Path::new(folder.trim()).is_dir()) {
        return Ok(());
    }
    rustup(&format!("the Rust target {WASM}"), &["target", "add", WASM])
}

fn rustup(thing: &str, words: &[&str]) -> Result<(), Failure> {
    if command::on_path("rustup").is_none() {
        let remedy =
            format!("install it the way this Rust was installed (with rustup: `rustup {}`)", words.join(" "));
        return Err(Failure::Missing { thing: thing.to_owned(), remedy });
    }
    println!("Installing {thing}.");
    command::run(Command::new("rustup").args(words))
}
