//! How fast runs are, natively and in WebAssembly.

use std::fs;
use std::path::PathBuf;

use crate::command;
use crate::failure::Failure;
use crate::program::{self, Kind};
use crate::project::Project;
use crate::system::{self, Program};
use crate::tools;

/// A package of benchmarks: its name, and its folder in `tests`.
type Package = (&'static str, &'static str);

/// The benchmark of runs and the explorer.
const RUNS: Package = ("lightcone-bench", "bench");
/// The benchmark of the checkers of histories, which needs no protocol.
const CHECKERS: Package = ("lightcone-bench-check", "bench-check");
/// The benchmark of runs without a trace.
const LOAD: Package = ("lightcone-bench-load", "bench-load");
/// The script with which node runs a package's library.
const SCRIPT: &str = "run.cjs";

/// Compiles the simulation's work for WebAssembly, and has it measured in turn with the native one.
pub fn run(project: &Project) -> Result<(), Failure> {
    in_turn(project, RUNS, "engine")
}

/// The same of the explorer; then it is measured beside another one.
pub fn explore(project: &Project) -> Result<(), Failure> {
    in_turn(project, RUNS, "explore")?;
    println!("The explorer beside Stateright (some minutes).");
    let mut beside = command::cargo();
    // Not locked: its lock file lists our crates' dependencies too, and no test notices when those change.
    beside.args(["run", "--release", "--manifest-path"]).arg(project.bench_explore());
    // A workspace of its own keeps what it builds apart.
    beside.arg("--target-dir").arg(project.target().join("bench-explore"));
    command::run(beside.current_dir(project.root()))
}

/// The same of the checkers of histories, beside the straightforward way.
pub fn check(project: &Project) -> Result<(), Failure> {
    in_turn(project, CHECKERS, "check")
}

/// The same of a queue that is only measured, beside a traced run and SimPy.
pub fn load(project: &Project) -> Result<(), Failure> {
    in_turn(project, LOAD, "load")
}

fn in_turn(project: &Project, package: Package, bench: &str) -> Result<(), Failure> {
    system::get([Program::Node])?;
    tools::wasm_target()?;
    let script = build(project, package)?;
    let mut native = command::cargo();
    native.args(["bench", "--locked", "-p", package.0, "--bench", bench]).env("LIGHTCONE_BENCH_WASM", script);
    command::run(native.current_dir(project.root()))
}

/// Builds the benchmark for node, and tells the script that runs it.
fn build(project: &Project, (name, folder): Package) -> Result<PathBuf, Failure> {
    println!("Building the benchmark for WebAssembly (the first time takes a minute or two).");
    let target = project.target();
    let mut library = command::cargo();
    library.args(["build", "--locked", "--release", "--lib", "-p", name, "--target", tools::WASM]);
    // Said aloud, so that the library is where we look for it whatever cargo's own settings are.
    library.arg("--target-dir").arg(&target);
    command::run(library.current_dir(project.root()))?;

    let compiled =
        target.join(tools::WASM).join("release").join(name.replace('-', "_")).with_extension("wasm");
    let out = target.join("bench-wasm");
    program::bundle(project, Kind::Node, &compiled, &out)?;
    let script = out.join(SCRIPT);
    match fs::copy(project.bench(folder).join(SCRIPT), &script) {
        Ok(_) => Ok(script),
        Err(source) => Err(Failure::File { doing: "write", path: script, source }),
    }
}
