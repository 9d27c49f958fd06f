//! Installs missing parts of the Rust toolchain, the WebAssembly test runner and Trunk.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::command;
use crate::failure::Failure;
use crate::project::Project;

pub const WASM: &str = "wasm32-unknown-unknown";

const TEST_RUNNER: &str = "wasm-bindgen-test-runner";

/// Must match `Trunk.toml`.
const TRUNK_VERSION: &str = "0.22.1";

/// Overrides of cargo's release profile for installing tools. Fully optimised, each tool would take a quarter of an
/// hour to compile.
const QUICK_PROFILE: [(&str, &str); 4] = [
    ("CARGO_PROFILE_RELEASE_LTO", "off"),
    ("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16"),
    ("CARGO_PROFILE_RELEASE_DEBUG", "0"),
    ("CARGO_PROFILE_RELEASE_STRIP", "true"),
];

/// A package of programs for `cargo install`.
struct Package {
    name: &'static str,
    version: String,
    opt_level: &'static str,
    /// The features that it cannot do without.
    features: &'static str,
}

pub fn wasm_test_runner(project: &Project) -> Result<PathBuf, Failure> {
    wasm_target()?;
    wasm_bindgen(project)?.program(project, TEST_RUNNER)
}

/// Returns a value for PATH that has Trunk, and the wasm-bindgen that Trunk would otherwise download.
pub fn path_with_trunk(project: &Project) -> Result<OsString, Failure> {
    wasm_target()?;
    let trunk =
        Package { name: "trunk", version: TRUNK_VERSION.to_owned(), opt_level: "0", features: "rustls" };
    let programs =
        [trunk.program(project, "trunk")?, wasm_bindgen(project)?.program(project, "wasm-bindgen")?];

    let folders = programs.iter().filter_map(|program| program.parent()).map(Path::to_owned);
    env::join_paths(folders.chain(command::path_folders())).map_err(|bad| Failure::Missing {
        thing: "a PATH with Trunk".to_owned(),
        remedy: format!("set XDG_CACHE_HOME to another folder ({bad})"),
    })
}

/// The package of wasm-bindgen's programs. Its version must exactly match that of the `wasm-bindgen` library in the
/// lock file. It is built at `opt-level` 1, because unoptimised its programs are three times slower.
fn wasm_bindgen(project: &Project) -> Result<Package, Failure> {
    let version = project.locked_version("wasm-bindgen")?;
    Ok(Package { name: "wasm-bindgen-cli", version, opt_level: "1", features: "" })
}

impl Package {
    /// Finds one of the package's programs in the right version, or installs the package.
    fn program(&self, project: &Project, program: &str) -> Result<PathBuf, Failure> {
        let Package { name, version, opt_level, features } = self;
        // One folder per version, because other checkouts may need other versions.
        let root = project.tools().join(format!("{name}-{version}"));
        let mut folders = std::iter::once(root.join("bin")).chain(command::path_folders());
        if let Some(found) = folders.find_map(|folder| self.program_in(&folder, program)) {
            return Ok(found);
        }

        println!("Installing {name} {version} into {} (once, a few minutes).", root.display());
        let build = project.target().join("tools");
        let mut install = command::cargo();
        // Overwrite any existing install, which failed the check above.
        install.args(["install", "--locked", "--no-default-features", "--features", features, "--force"]);
        install.arg("--root").arg(&root).arg(format!("{name}@{version}"));
        install.envs(QUICK_PROFILE).env("CARGO_PROFILE_RELEASE_OPT_LEVEL", opt_level);
        command::run(install.env("CARGO_TARGET_DIR", &build).current_dir(project.root()))?;

        // Leftover build files are harmless, so ignore errors.
        let _ = fs::remove_dir_all(build);
        self.program_in(&root.join("bin"), program).ok_or_else(|| Failure::Missing {
            thing: program.to_owned(),
            remedy: format!("remove the folder {} and run this again", root.display()),
        })
    }

    fn program_in(&self, folder: &Path, program: &str) -> Option<PathBuf> {
        let path = command::in_folder(folder, program)?;
        let answer = command::output(Command::new(&path).arg("--version"))?;
        (answer.split_whitespace().nth(1) == Some(&self.version)).then_some(path)
    }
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
