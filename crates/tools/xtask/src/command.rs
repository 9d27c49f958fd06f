//! Running other programs, and finding them.

use std::env;
use std::io::{BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};

use crate::failure::Failure;

/// Uses the cargo that launched xtask, so that all steps share one toolchain.
pub fn cargo() -> Command {
    Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
}

/// Returns a quiet, low-priority copy of a cargo command, so that the browser stays responsive.
pub fn in_background(cargo: &Command) -> Command {
    let mut command = match on_path("nice").filter(|_| cfg!(unix)) {
        Some(nice) => {
            let mut nice = Command::new(nice);
            nice.arg(cargo.get_program());
            nice
        }
        None => Command::new(cargo.get_program()),
    };
    #[cfg(windows)]
    {
        const BELOW_NORMAL_PRIORITY_CLASS: u32 = 0x4000;
        std::os::windows::process::CommandExt::creation_flags(&mut command, BELOW_NORMAL_PRIORITY_CLASS);
    }
    command.arg("--quiet").args(cargo.get_args());
    command.envs(cargo.get_envs().filter_map(|(name, value)| Some((name, value?))));
    if let Some(folder) = cargo.get_current_dir() {
        command.current_dir(folder);
    }
    command
}

pub fn run(command: &mut Command) -> Result<(), Failure> {
    let status = command.status().map_err(|source| not_started(command, source))?;
    require_success(command, status)
}

/// Like `run`, but also passes each line of stdout to `watch`.
pub fn run_watched(command: &mut Command, mut watch: impl FnMut(&str)) -> Result<(), Failure> {
    let mut child = command.stdout(Stdio::piped()).spawn().map_err(|source| not_started(command, source))?;
    if let Some(output) = child.stdout.take() {
        for line in BufReader::new(output).split(b'\n').map_while(Result::ok) {
            let line = String::from_utf8_lossy(&line);
            // Ignore a closed stdout: we still need the command's result.
            let _ = writeln!(std::io::stdout(), "{line}");
            watch(&line);
        }
    }
    let status = child.wait().map_err(|source| not_started(command, source))?;
    require_success(command, status)
}

/// The line without terminal colours, which some environments force on.
pub fn without_colour(line: &str) -> String {
    let mut plain = String::with_capacity(line.len());
    let mut rest = line.chars();
    while let Some(next) = rest.next() {
        if next == '\u{1b}' {
            rest.by_ref().find(|c| c.is_ascii_alphabetic());
        } else {
            plain.push(next);
        }
    }
    plain
}

/// Like `run`, but passes each line of stderr to `read`, with its ending. A progress bar ends its lines with `\r`.
pub fn run_reading_stderr(command: &mut Command, mut read: impl FnMut(&str)) -> Result<(), Failure> {
    let mut child = command.stderr(Stdio::piped()).spawn().map_err(|source| not_started(command, source))?;
    if let Some(output) = child.stderr.take() {
        let mut line = Vec::new();
        for byte in BufReader::new(output).bytes().map_while(Result::ok) {
            line.push(byte);
            if matches!(byte, b'\n' | b'\r') {
                read(&String::from_utf8_lossy(&line));
                line.clear();
            }
        }
    }

    let status = child.wait().map_err(|source| not_started(command, source))?;
    require_success(command, status)
}

/// Whether a command runs and succeeds, without showing what it prints.
pub fn succeeds(command: &mut Command) -> bool {
    command.stdout(Stdio::null()).stderr(Stdio::null()).status().is_ok_and(|status| status.success())
}

/// Returns a command's stdout, or `None` if it fails.
pub fn output(command: &mut Command) -> Option<String> {
    let output = command.stderr(Stdio::null()).output().ok().filter(|output| output.status.success())?;
    Some(String::from_utf8_lossy(&output.stdout).into_owned())
}

pub fn on_path(name: &str) -> Option<PathBuf> {
    path_folders().iter().find_map(|folder| in_folder(folder, name))
}

pub fn path_folders() -> Vec<PathBuf> {
    env::split_paths(&env::var_os("PATH").unwrap_or_default()).collect()
}

pub fn in_folder(folder: &Path, name: &str) -> Option<PathBuf> {
    let endings: &[&str] = if cfg!(windows) { &[".exe", ".cmd"] } else { &[""] };
    endings.iter().map(|ending| folder.join(format!("{name}{ending}"))).find(|program| program.is_file())
}

fn require_success(command: &Command, status: ExitStatus) -> Result<(), Failure> {
    if status.success() {
        Ok(())
    } else {
        Err(Failure::Command { command: as_typed(command), status: status.to_string() })
    }
}

fn not_started(command: &Command, source: std::io::Error) -> Failure {
    Failure::NotStarted { command: as_typed(command), source }
}

fn as_typed(command: &Command) -> String {
    let program = Path::new(command.get_program()).file_stem().unwrap_or(command.get_program());
    let words = std::iter::once(program).chain(command.get_args());
    words.map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_command_is_named_as_one_would_type_it() {
        let failure = run(cargo().arg("no-such-subcommand").stderr(Stdio::null())).unwrap_err();
        assert!(failure.to_string().starts_with("`cargo no-such-subcommand` failed"), "{failure}");
    }

    #[test]
    fn every_line_is_seen_by_the_watcher() {
        let mut lines = Vec::new();
        run_watched(cargo().arg("--version"), |line| lines.push(line.to_owned())).unwrap();
        assert!(lines.len() == 1 && lines[0].starts_with("cargo "), "{lines:?}");
    }

    #[test]
    fn a_command_in_the_background_keeps_its_words_folder_and_variables() {
        let mut metadata = cargo();
        metadata
            .args(["metadata", "--no-deps", "--format-version", "1"])
            .env("CARGO_TARGET_DIR", "elsewhere");
        metadata.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
        let printed: serde_json::Value =
            serde_json::from_str(&output(&mut in_background(&metadata)).unwrap()).unwrap();
        assert!(Path::new(printed["target_directory"].as_str().unwrap()).ends_with("src/elsewhere"));
    }

    #[test]
    fn a_program_that_is_not_there_is_not_found() {
        assert_eq!(on_path("no-such-program-anywhere"), None);
    }
}
