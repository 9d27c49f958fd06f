//! Reports disk usage, and whether a full disk caused a failure.

use std::env::consts::EXE_SUFFIX;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::command;
use crate::failure::Failure;
use crate::project::Project;

/// Below this much free space, in kB, a failure is probably due to the full disk. The linker then reports only a bus
/// error.
const NEARLY_FULL_FREE_KB: u64 = 1_000_000;

/// Below this much free space, in kB, `--lean` deletes build output that later stages do not need.
const LEAN_MIN_FREE_KB: u64 = 25_000_000;

/// Whether the disk may be too full for all stages' build output. True if the free space is unknown.
pub fn is_scarce(project: &Project) -> bool {
    free(project).is_none_or(|free| free < LEAN_MIN_FREE_KB)
}

fn free(project: &Project) -> Option<u64> {
    free_kb(&command::output(Command::new("df").arg("-Pk").arg(project.root()))?)
}

/// Returns a warning if the disk is full enough to explain a failure.
pub fn warning(project: &Project) -> Option<String> {
    let free = free(project)?;
    (free < NEARLY_FULL_FREE_KB).then(|| {
        format!(
            "only {} MB are free on this disk, which may be why: a clean checkout needs about 5 GB",
            free / 1_000
        )
    })
}

fn free_kb(table: &str) -> Option<u64> {
    table.lines().last()?.split_whitespace().nth(3)?.parse().ok()
}

/// Removes folders recursively. Errors are ignored, since a leftover only wastes space.
pub fn remove(folders: impl IntoIterator<Item = PathBuf>) {
    for folder in folders {
        let _ = fs::remove_dir_all(folder);
    }
}

/// Removes a folder, and fails if it cannot. Use this instead of `remove` where leftover files would end up in a build.
pub fn clear(folder: &Path) -> Result<(), Failure> {
    if !folder.exists() {
        return Ok(());
    }
    fs::remove_dir_all(folder).map_err(|source| Failure::File {
        doing: "clear",
        path: folder.to_owned(),
        source,
    })
}

/// Removes the test programs from the folder of a cargo profile. Each is `build/PACKAGE/HASH/out/NAME-HASH`.
pub fn remove_tests(profile: &Path) {
    let entries = |folder: PathBuf| fs::read_dir(folder).into_iter().flatten().flatten();
    let units = entries(profile.join("build")).flat_map(|package| entries(package.path()));
    for unit in units {
        let ending = format!("-{}{EXE_SUFFIX}", unit.file_name().display());
        let files = entries(unit.path().join("out"));
        for file in files.filter(|file| file.file_name().to_string_lossy().ends_with(&ending)) {
            let _ = fs::remove_file(file.path());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scratch::Scratch;

    #[test]
    fn the_free_room_is_read_from_the_table() {
        let table = "Filesystem 1024-blocks Used Available Capacity Mounted on\n/dev/vda 263174212 52428800 41943040 56% /\n";
        assert_eq!(free_kb(table), Some(41_943_040));
        assert_eq!(free_kb(""), None);
        assert_eq!(free_kb("df: no such file"), None);
    }

    #[test]
    fn the_tests_that_cargo_built_go_and_the_library_stays() {
        let scratch = Scratch::new("disk");
        fs::write(
            scratch.join("Cargo.toml"),
            "[workspace]\n[package]\nname = 'toy'\n[lib]\npath = 'toy.rs'\n",
        )
        .unwrap();
        fs::write(scratch.join("toy.rs"), "").unwrap();
        let is_up_to_date = |target| {
            let mut build = command::cargo();
            build.args(["build", "--message-format=json", "--target-dir=target", target]);
            let messages = command::output(build.current_dir(&*scratch)).unwrap();
            !messages.contains(r#""fresh":false"#)
        };
        assert!(!is_up_to_date("--all-targets"));

        remove_tests(&scratch.join("target/debug"));
        assert!(is_up_to_date("--lib"));
        assert!(!is_up_to_date("--tests"));
    }
}
