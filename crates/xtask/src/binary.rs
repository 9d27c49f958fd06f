//! The project's own programs that a build of the page runs. They share the tests' build.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::command;
use crate::project::Project;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Binary {
    Bundler,
    Splitter,
    /// The command line, which draws the labs' figures.
    Lightcone,
}

impl Binary {
    fn name(self) -> &'static str {
        match self {
            Binary::Bundler => "lightcone-bundle",
            Binary::Splitter => "lightcone-split",
            Binary::Lightcone => "lightcone",
        }
    }

    pub fn path(self, project: &Project) -> PathBuf {
        project.target().join("debug").join(self.name()).with_extension(env::consts::EXE_EXTENSION)
    }

    /// Runs the program as it was last compiled. `cargo run` would wait for any build in the background.
    pub fn command(self, project: &Project) -> Command {
        let mut command = Command::new(self.path(project));
        command.current_dir(project.root());
        command
    }
}

/// Returns the command that compiles the programs. It names no package, because that would change their libraries' features.
pub fn compiler(project: &Project, binaries: &[Binary]) -> Command {
    let mut cargo = command::cargo();
    cargo.args(["build", "--locked", "--features", "lightcone-sim/planted"]);
    cargo.args(binaries.iter().flat_map(|binary| ["--bin", binary.name()])).current_dir(project.root());
    cargo
}

/// Whether both exist, and `output` was written after `input`.
pub fn is_newer(output: &Path, input: &Path) -> bool {
    let modified = |path: &Path| path.metadata().and_then(|about| about.modified()).ok();
    modified(output).zip(modified(input)).is_some_and(|(output, input)| output > input)
}
