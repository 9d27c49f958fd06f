//! The project's own binaries that are needed to build the page. They are compiled with the same features as the tests,
//! so that cargo reuses the tests' libraries.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, ExitStatus};
use std::{env, io};

use crate::command;
use crate::failure::Failure;
use crate::project::Project;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Binary {
    Bundler,
    Splitter,
    /// The `lightcone` command-line program, which draws the labs' figures.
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

    /// Returns a command that runs the binary as it was last compiled. It avoids `cargo run`, which would wait for any
    /// build in the background.
    pub fn command(self, project: &Project) -> Command {
        let mut command = Command::new(self.path(project));
        command.current_dir(project.root());
        command
    }
}

/// Returns the command that compiles `binaries`. It has no `-p`, because selecting a package would change the features
/// of the libraries, and cargo would compile them again.
pub fn compiler(project: &Project, binaries: &[Binary]) -> Command {
    let mut cargo = command::cargo();
    cargo.args(["build", "--locked", "--features", "lightcone-sim/planted"]);
    cargo.args(binaries.iter().flat_map(|binary| ["--bin", binary.name()])).current_dir(project.root());
    cargo
}

/// Compiles the `lightcone` binary, and runs it with the arguments `words` in the current folder.
pub fn run_command_line(
    project: &Project,
    words: impl Iterator<Item = OsString>,
) -> Result<ExitCode, Failure> {
    command::run(compiler(project, &[Binary::Lightcone]).arg("--quiet"))?;

    let mut lightcone = Command::new(Binary::Lightcone.path(project));
    lightcone.args(words);
    // As `cargo run` does, replace this process with `lightcone`, so that signals go straight to `lightcone`.
    #[cfg(unix)]
    let status: io::Result<ExitStatus> = Err(std::os::unix::process::CommandExt::exec(&mut lightcone));
    #[cfg(not(unix))]
    let status: io::Result<ExitStatus> = lightcone.status();

    let status = status.map_err(|source| Failure::NotStarted { command: "lightcone".to_owned(), source })?;
    Ok(status.code().map_or(ExitCode::FAILURE, |code| ExitCode::from(code as u8)))
}

/// Whether both exist, and `output` was written after `input`.
pub fn is_newer(output: &Path, input: &Path) -> bool {
    let modified = |path: &Path| path.metadata().and_then(|about| about.modified()).ok();
    modified(output).zip(modified(input)).is_some_and(|(output, input)| output > input)
}
