//! Building the page.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use flate2::Compression;

use crate::binary::{self, Binary};
use crate::command;
use crate::course;
use crate::disk;
use crate::failure::Failure;
use crate::hosts;
use crate::html;
use crate::licences;
use crate::offline::{self, Keep};
use crate::one::OneScript;
use crate::packed;
use crate::program::{self, Kind, Program};
use crate::project::Project;
use crate::sources;
use crate::tools::{self, WASM};

/// The page's cargo package. `index.html` points Trunk to it.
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
pub fn build(project: &Project) -> Result<(), Failure> {
    let version = sources::version(project);
    compile(project, Quality::Release, &[Binary::Lightcone])?;
    println!("Putting the page together, and drawing the labs' figures (about a minute).");
    write(project, &version)
}

/// Writes the whole page into dist/, and records that it was built from `version` of the sources.
pub fn write(project: &Project, version: &str) -> Result<(), Failure> {
    sources::forget_built(project);
    write_release(project, &Quality::Release.program(project)?)?;
    sources::record_built(project, version)
}

/// Writes the whole site into dist/: the pages with the optimised `program`, the assets for other sites, and gzipped
/// copies.
pub fn write_release(project: &Project, program: &Program) -> Result<(), Failure> {
    write_without_assets(project, program, Quality::Release)?;
    hosts::write(project)?;
    packed::write(project)
}

/// Writes the page into dist/, without the labs' figures, texts and cards.
pub fn write_without_assets(project: &Project, program: &Program, quality: Quality) -> Result<(), Failure> {
    write_pages(project, program)?.write(&project.dist(), program, quality.compression())?;
    course::write_names(project)?;
    offline::write(project, Keep::All)?;
    licences::write(project)?;
    hosts::scripts(project)
}

/// Bundles the compiled draft, and writes it into dist/.
pub fn write_draft(project: &Project) -> Result<(), Failure> {
    write_draft_of(project, &Quality::Draft.program(project)?)
}

/// Writes a site for local use into dist/: uncompressed, and with placeholders for the figures.
pub fn write_draft_of(project: &Project, program: &Program) -> Result<(), Failure> {
    begin_draft(project, program)?.write(&project.dist(), program, Quality::Draft.compression())
}

/// Writes a draft except for its single-script build, which is returned. Only saved files and sandboxed frames need
/// that.
pub fn begin_draft(project: &Project, program: &Program) -> Result<OneScript, Failure> {
    let one_script = write_pages(project, program)?;
    offline::write(project, Keep::Nothing)?;
    hosts::scripts(project)?;
    hosts::placeholders(project)?;
    Ok(one_script)
}

/// Replaces dist/ with the sandbox, the labs and their program.
fn write_pages(project: &Project, program: &Program) -> Result<OneScript, Failure> {
    disk::clear(&project.dist())?;
    let one_script = html::write(project, program)?;
    course::write(project)?;
    Ok(one_script)
}

/// Compiles the page, the binaries that bundle it, and the binaries in `more`. The binaries compile in parallel with
/// the page, because the page's last steps leave a core idle.
pub fn compile(project: &Project, quality: Quality, more: &[Binary]) -> Result<(), Failure> {
    compile_with(project, quality, more, command::run)
}

/// Like `compile`, but passes the foreground cargo commands to `run`, which executes them and shows their output.
pub fn compile_with(
    project: &Project,
    quality: Quality,
    more: &[Binary],
    mut run: impl FnMut(&mut Command) -> Result<(), Failure>,
) -> Result<(), Failure> {
    tools::wasm_target()?;
    println!("Compiling {}. The first time, this takes some minutes.", quality.name());

    let mut binaries = binary::compiler(project, &[quality.bundlers(), more].concat());
    let mut background = command::in_background(&binaries);
    thread::scope(|scope| {
        scope.spawn(|| command::succeeds(&mut background));
        run(&mut quality.compiler(project))
    })?;
    // Build the programs again to show any errors. This is a no-op if they compiled.
    run(&mut binaries)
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
            // The page spends little time on hashing runs, so choose the SHA-2 implementation with the least code.
            let small = ["--cfg", "sha2_backend_soft=\"compact\""];
            cargo.env("CARGO_ENCODED_RUSTFLAGS", flags(project.root(), &sources(), &small));
        }
        cargo.current_dir(project.root());
        cargo
    }

    fn kind(self) -> Kind {
        if self == Quality::Release { Kind::Split } else { Kind::Whole }
    }

    pub fn compression(self) -> Compression {
        if self == Quality::Release { Compression::best() } else { Compression::fast() }
    }

    fn bundlers(self) -> &'static [Binary] {
        match self {
            Quality::Release => &[Binary::Splitter, Binary::Bundler],
            Quality::Draft => &[Binary::Bundler],
        }
    }

    /// Bundles the compiled page.
    pub fn program(self, project: &Project) -> Result<Program, Failure> {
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
