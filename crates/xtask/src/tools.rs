//! Installs missing parts of the Rust toolchain, and the WebAssembly test runner.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::command;
use crate::failure::Failure;
use crate::project::Project;

pub const WASM: &str = "wasm32-unknown-unknown";

const TEST_RUNNER: &str = "wasm-bindgen-test-runner";

/// Light optimisation for the test runner, which processes a dozen binaries of over 30 MB. A fully optimised build
/// would take 15 minutes, and an unoptimised runner is three times slower.
const QUICK_PROFILE: [(&str, &str); 5] = [
    ("CARGO_PROFILE_RELEASE_OPT_LEVEL", "1"),
    ("CARGO_PROFILE_RELEASE_LTO", "off"),
    ("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16"),
    ("CARGO_PROFILE_RELEASE_DEBUG", "0"),
    ("CARGO_PROFILE_RELEASE_STRIP", "true"),
];

/// Finds or installs the WebAssembly test runner. Its version must exactly match wasm-bindgen in Cargo.lock.
pub fn wasm_test_runner(project: &Project) -> Result<PathBuf, Failure> {
    wasm_target()?;
    let version = project.locked_version("wasm-bindgen")?;
    // One folder per version, because other checkouts may need other versions.
    let root = project.tools().join(format!("wasm-bindgen-cli-{version}"));
    let mut folders = std::iter::once(root.join("bin")).chain(command::path_folders());
    if let Some(runner) = folders.find_map(|folder| runner_in(&folder, &version)) {
        return Ok(runner);
    }
    println!("Installing {TEST_RUNNER} {version} into {} (once, about 2 minutes).", root.display());
    let build = project.target().join("tools");
    let mut install = command::cargo();
    install.args(["install", "--locked", "--no-default-features", "--bin", TEST_RUNNER]);
    // Overwrite any existing install, which failed the check above.
    install.arg("--force").arg("--root").arg(&root).arg(format!("wasm-bindgen-cli@{version}"));
    install.env("CARGO_TARGET_DIR", &build).envs(QUICK_PROFILE).current_dir(project.root());
    command::run(&mut install)?;
    // Leftover build files are harmless, so ignore errors.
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

pub fn component(name: &str, subcommand: &str) -> Result<(), Failure> {
    if command::succeeds(command::cargo().args([subcommand, "--version"])) {
        return Ok(());
    }
    rustup(&format!("cargo {subcommand}"), &["component", "add", name])
}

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
