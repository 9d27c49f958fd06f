//! Reproduces an install from a git URL: copies this checkout to its own repository, and has cargo build the program
//! outside any checkout.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::failure::Failure;
use crate::project::Project;
use crate::{command, package};

/// Pushes the checkout, including uncommitted edits, to a local repository and returns its URL. Untracked files are
/// left out.
pub fn repository(project: &Project) -> Result<String, Failure> {
    let folder = project.target().join("repositories");
    if folder.exists() {
        fs::remove_dir_all(&folder).map_err(|source| Failure::File {
            doing: "clear",
            path: folder.clone(),
            source,
        })?;
    }
    let git = |folder: &Path| {
        let mut git = Command::new("git");
        git.arg("-C").arg(folder);
        git
    };
    // `git stash create` prints a commit with the uncommitted edits, or nothing if there are none.
    let named = ["-c", "user.name=xtask", "-c", "user.email=xtask@localhost", "stash", "create"];
    let edited = command::output(git(project.root()).args(named)).filter(|commit| !commit.trim().is_empty());
    let commit = edited.or_else(|| command::output(git(project.root()).args(["rev-parse", "HEAD"])));
    let commit = commit.as_deref().map_or("HEAD", str::trim);
    // Each commit gets its own URL. Otherwise an installer may take an earlier commit from its cache.
    let folder = folder.join(format!("{commit}.git"));
    command::run(
        Command::new("git").args(["init", "--quiet", "--bare", "--initial-branch=main"]).arg(&folder),
    )?;
    // CI checkouts are often shallow.
    command::run(git(&folder).args(["config", "receive.shallowUpdate", "true"]))?;
    let push = ["push", "--quiet", "--no-verify"];
    command::run(git(project.root()).args(push).arg(&folder).arg(format!("{commit}:refs/heads/main")))?;
    Ok(file_url(&folder.to_string_lossy()))
}

/// The URL of an absolute path, which on Windows begins with a drive and has backslashes.
fn file_url(path: &str) -> String {
    if path.starts_with('/') {
        format!("file://{path}")
    } else {
        format!("file:///{}", path.replace('\\', "/"))
    }
}

/// Runs `cargo install` from `repository` with the built page embedded, and returns the binary's path. For speed, the
/// binary is not optimised.
pub fn program(project: &Project, repository: &str) -> Result<PathBuf, Failure> {
    let root = project.target().join("installed");
    let mut install = command::cargo();
    install.args(["install", "--locked", "--force", "--debug", "--git", repository, "lightcone-cli"]);
    install.arg("--root").arg(&root).env("LIGHTCONE_PAGE", package::packed_page(project)?);
    // Cargo assumes that the files of its git checkouts never change, so in a target folder that stays it would reuse
    // the crates of another commit. Without this variable it builds in a temporary folder.
    command::run(install.env_remove("CARGO_TARGET_DIR").current_dir(env::temp_dir()))?;
    Ok(root.join("bin/lightcone").with_extension(env::consts::EXE_EXTENSION))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_of_unix_and_windows_become_urls() {
        assert_eq!(file_url("/home/me/packages.git"), "file:///home/me/packages.git");
        assert_eq!(file_url(r"C:\Users\me\packages.git"), "file:///C:/Users/me/packages.git");
    }
}
