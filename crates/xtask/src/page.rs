//! Building the page.

use std::env;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread;

use flate2::Compression;

use crate::command;
use crate::course;
use crate::failure::Failure;
use crate::hosts::{self, FigureTool};
use crate::html;
use crate::licences;
use crate::offline::{self, Keep};
use crate::packed;
use crate::program::{self, Kind, Program};
use crate::project::Project;
use crate::sources;
use crate::tools::{self, WASM};

/// The page's cargo package. Both `index.html` files point Trunk to it.
const PACKAGE: &str = "lightcone-web-page";
/// The name of the page's binary, and the prefix of its built files.
pub const NAME: &str = "lightcone-web";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quality {
    /// Optimised and split into chunks, for publishing.
    Release,
    /// Quick to compile, for a first start and for previewing edits.
    Draft,
}

/// Builds the whole page into dist/, with relative addresses throughout.
pub fn build(project: &Project, figure_tool: FigureTool) -> Result<(), Failure> {
    let version = sources::version(project);
    compile(project, Quality::Release, Some(figure_tool))?;
    println!("Putting the page together, and drawing the labs' figures (about a minute).");
    write(project, figure_tool, &version)
}

/// Writes the whole page into dist/, and records that it was built from `version` of the sources.
pub fn write(project: &Project, figure_tool: FigureTool, version: &str) -> Result<(), Failure> {
    sources::forget_built(project);
    write_without_assets(project, Quality::Release)?;
    hosts::write(project, figure_tool)?;
    packed::write(project)?;
    sources::record_built(project, version)
}

/// Writes the compiled page into dist/, without the labs' figures, texts and cards.
pub fn write_without_assets(project: &Project, quality: Quality) -> Result<(), Failure> {
    write_pages(project, quality)?;
    course::write_names(project)?;
    offline::write(project, Keep::All)?;
    licences::write(project)?;
    hosts::scripts(project)
}

/// Writes the compiled draft into dist/ for local use: uncompressed, and with placeholders for the figures.
pub fn write_draft(project: &Project) -> Result<(), Failure> {
    write_pages(project, Quality::Draft)?;
    offline::write(project, Keep::Nothing)?;
    hosts::scripts(project)?;
    hosts::placeholders(project)
}

/// Replaces dist/ with the sandbox, the labs and their program.
fn write_pages(project: &Project, quality: Quality) -> Result<(), Failure> {
    let program = quality.program(project)?;
    let dist = project.dist();
    if dist.exists() {
        let failed = |source| Failure::File { doing: "clear", path: dist.clone(), source };
        fs::remove_dir_all(&dist).map_err(failed)?;
    }
    let compression = if quality == Quality::Release { Compression::best() } else { Compression::fast() };
    html::write(project, &program, compression)?;
    course::write(project)
}

/// Compiles the page and the bundler silently, and bundles a draft. The later build reports any errors.
pub fn compile_ahead(project: &Project, quality: Quality) {
    let mut bundler = program::compiler_of_bundler(project, quality.kind());
    let is_compiled = command::succeeds(&mut quality.compiler(project)) && command::succeeds(&mut bundler);
    if is_compiled && quality == Quality::Draft {
        let _ = quality.program(project);
    }
}

/// Compiles the page, the bundler and optionally the binary that draws the figures. They build in parallel, because the
/// page's last steps leave a core idle.
pub fn compile(project: &Project, quality: Quality, figure_tool: Option<FigureTool>) -> Result<(), Failure> {
    compile_with(project, quality, figure_tool, command::run)
}

/// Like `compile`, but `run` runs each compiler whose output is shown.
pub fn compile_with(
    project: &Project,
    quality: Quality,
    figure_tool: Option<FigureTool>,
    mut run: impl FnMut(&mut Command) -> Result<(), Failure>,
) -> Result<(), Failure> {
    tools::wasm_target()?;
    println!("Compiling {}. The first time, this takes some minutes.", quality.name());

    let figure_tool = || figure_tool?.compiler(project);
    let tools =
        || std::iter::once(program::compiler_of_bundler(project, quality.kind())).chain(figure_tool());
    thread::scope(|scope| {
        // Discard the output: two progress bars would overwrite each other.
        scope.spawn(|| {
            tools().for_each(|mut tool| {
                let _ = tool.stdout(Stdio::null()).stderr(Stdio::null()).status();
            });
        });
        run(&mut quality.compiler(project))
    })?;
    // Build the tools again to show any errors. This is a no-op if they compiled.
    tools().try_for_each(|mut tool| run(&mut tool))
}

impl Quality {
    fn name(self) -> &'static str {
        match self {
            Quality::Release => "the optimised page",
            Quality::Draft => "a draft of the page",
        }
    }

    fn profile(self) -> &'static str {
        match self {
            Quality::Release => "page",
            Quality::Draft => "draft",
        }
    }

    pub fn compiler(self, project: &Project) -> Command {
        let mut cargo = command::cargo();
        cargo.args(["build", "--locked", "--profile", self.profile(), "--target", WASM, "-p", PACKAGE]);
        if self == Quality::Release {
            cargo.args(["--features", "split"]);
            // Hashing a run is cheap, so prefer the smaller SHA-2 implementation.
            let small = ["--cfg", "sha2_backend_soft=\"compact\""];
            cargo.env("CARGO_ENCODED_RUSTFLAGS", flags(project.root(), &sources(), &small));
        }
        cargo.current_dir(project.root());
        cargo
    }

    fn kind(self) -> Kind {
        if self == Quality::Release { Kind::Split } else { Kind::Whole }
    }

    fn program(self, project: &Project) -> Result<Program, Failure> {
        let compiled = project.target().join(WASM).join(self.profile()).join(NAME).with_extension("wasm");
        let folder = project.target().join("bundle").join(self.profile());
        // Skip bundling a draft whose WebAssembly is unchanged, as after editing only CSS or JavaScript.
        if self == Quality::Release || !program::is_bundled(&compiled, &folder) {
            program::bundle(project, self.kind(), &compiled, &folder)?;
        }
        Program::read(&folder)
    }
}

/// Returns the user's rustc flags, plus `more`, plus path remappings that keep the build machine's paths out of panic
/// messages.
pub fn flags(root: &Path, sources: &[PathBuf], more: &[&str]) -> OsString {
    let mut flags = match (env::var_os("CARGO_ENCODED_RUSTFLAGS"), env::var("RUSTFLAGS")) {
        (Some(encoded), _) => vec![encoded],
        (None, Ok(plain)) => plain.split_whitespace().map(OsString::from).collect(),
        (None, Err(_)) => Vec::new(),
    };
    for (from, to) in sources.iter().map(|source| (source.as_path(), "crates")).chain([(root, "lightcone")]) {
        let mut flag = OsString::from("--remap-path-prefix=");
        flag.push(from);
        flag.push("=");
        flag.push(to);
        flags.push(flag);
    }
    flags.extend(more.iter().map(OsString::from));
    flags.join("\u{1f}".as_ref())
}

/// Returns the folders in which cargo unpacks registry crates.
pub fn sources() -> Vec<PathBuf> {
    let home = env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| env::home_dir().map(|home| home.join(".cargo")));
    let folders = home.and_then(|home| home.join("registry/src").read_dir().ok());
    folders.into_iter().flatten().flatten().map(|folder| folder.path()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_of_the_machine_are_named_by_crate() {
        let flags = flags(
            Path::new("/home/me/lightcone"),
            &[PathBuf::from("/home/me/.cargo/registry/src/mirror-1")],
            &[],
        );
        let flags = flags.to_string_lossy();
        let arguments: Vec<&str> = flags.split('\u{1f}').collect();
        assert!(arguments.contains(&"--remap-path-prefix=/home/me/lightcone=lightcone"), "{arguments:?}");
        assert!(
            arguments.contains(&"--remap-path-prefix=/home/me/.cargo/registry/src/mirror-1=crates"),
            "{arguments:?}"
        );
    }
}
