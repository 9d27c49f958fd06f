//! Finds or installs Quarto, for the tests of our Quarto extension.

use std::path::Path;
use std::process::Command;

use crate::command;
use crate::project::Project;

const PACKAGE: &str = "quarto=1.9";

/// Returns the command that runs Quarto, one argument per line. If Quarto is not on PATH, tries to install it from
/// conda-forge with micromamba.
pub fn called(project: &Project) -> Option<String> {
    if let Some(quarto) = command::on_path("quarto") {
        return Some(quarto.display().to_string());
    }
    let micromamba = command::on_path("micromamba")?;
    let folder = project.tools().join(PACKAGE.replace('=', "-"));
    if !is_there(&folder) {
        println!("Installing Quarto into {} (once, 500 MB).", folder.display());
        let mut install = Command::new(&micromamba);
        install.args(["create", "--yes", "--quiet", "--channel", "conda-forge", "--prefix"]);
        // Fail fast when offline.
        install.envs([("MAMBA_REMOTE_MAX_RETRIES", "1"), ("MAMBA_REMOTE_CONNECT_TIMEOUT_SECS", "10")]);
        command::run(install.arg(&folder).arg(PACKAGE)).ok()?;
    }
    let words = [&micromamba.display().to_string(), "run", "-p", &folder.display().to_string(), "quarto"];
    Some(words.join("\n"))
}

fn is_there(folder: &Path) -> bool {
    // On Windows, conda installs into `Library/bin`.
    ["bin", "Library/bin"]
        .iter()
        .any(|programs| command::in_folder(&folder.join(programs), "quarto").is_some())
}
