//! Runs the benchmarks, natively and in WebAssembly.

use std::fs;
use std::path::PathBuf;

use crate::binary::{self, Binary};
use crate::command;
use crate::failure::Failure;
use crate::program::{self, Kind};
use crate::project::Project;
use crate::system::{self, Program};
use crate::tools;

/// A package of benchmarks: its name, and its folder in `tests`.
type Package = (&'static str, &'static str);

/// The benchmark of runs and the explorer.
const ENGINE_BENCHMARK: Package = ("lightcone-bench", "bench");
/// The benchmark of the history checkers, which needs no protocols.
const CHECKER_BENCHMARK: Package = ("lightcone-bench-check", "bench-check");
/// The benchmark of runs without a trace.
const LOAD_BENCHMARK: Package = ("lightcone-bench-load", "bench-load");
/// The Node.js script that runs a benchmark's WebAssembly build.
const SCRIPT: &str = "run.cjs";

pub fn run(project: &Project) -> Result<(), Failure> {
    in_turn(project, ENGINE_BENCHMARK, "engine")?;
    in_turn(project, ENGINE_BENCHMARK, "programs")
}

/// Benchmarks the explorer, then compares it with Stateright.
pub fn explore(project: &Project) -> Result<(), Failure> {
    in_turn(project, ENGINE_BENCHMARK, "explore")?;
    println!("The explorer beside Stateright (some minutes).");
    let mut beside = command::cargo();
    // No `--locked`: this workspace's lock file also lists our crates' dependencies, and no test keeps it up to date.
    beside.args(["run", "--release", "--manifest-path"]).arg(project.bench_explore());
    // This is a separate workspace, so give it its own target folder.
    beside.arg("--target-dir").arg(project.target().join("bench-explore"));
    command::run(beside.current_dir(project.root()))
}

/// Benchmarks the history checkers against naive implementations.
pub fn check(project: &Project) -> Result<(), Failure> {
    in_turn(project, CHECKER_BENCHMARK, "check")
}

/// Benchmarks an untraced queue simulation against a traced run and SimPy.
pub fn load(project: &Project) -> Result<(), Failure> {
    in_turn(project, LOAD_BENCHMARK, "load")
}

fn in_turn(project: &Project, package: Package, bench: &str) -> Result<(), Failure> {
    system::get([Program::Node])?;
    tools::wasm_target()?;
    let script = build(project, package)?;
    let mut native = command::cargo();
    native.args(["bench", "--locked", "-p", package.0, "--bench", bench]).env("LIGHTCONE_BENCH_WASM", script);
    command::run(native.current_dir(project.root()))
}

/// Builds the benchmark for Node.js and returns the path of the script that runs it.
fn build(project: &Project, (name, folder): Package) -> Result<PathBuf, Failure> {
    println!("Building the benchmark for WebAssembly (the first time takes a minute or two).");
    let target = project.target();
    let mut library = command::cargo();
    library.args(["build", "--locked", "--release", "--lib", "-p", name, "--target", tools::WASM]);
    // Set the target folder explicitly, so that cargo's configuration cannot move the output.
    library.arg("--target-dir").arg(&target);
    command::run(library.current_dir(project.root()))?;

    let compiled =
        target.join(tools::WASM).join("release").join(name.replace('-', "_")).with_extension("wasm");
    let out = target.join("bench-wasm");
    command::run(&mut binary::compiler(project, &[Binary::Bundler]))?;
    program::bundle(project, Kind::Node, &compiled, &out)?;
    let script = out.join(SCRIPT);
    match fs::copy(project.bench(folder).join(SCRIPT), &script) {
        Ok(_) => Ok(script),
        Err(source) => Err(Failure::File { doing: "write", path: script, source }),
    }
}
