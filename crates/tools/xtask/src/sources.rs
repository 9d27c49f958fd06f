//! The files that the page is built from: whether they have changed, and whether dist/ was built from them.

use std::fs;
use std::path::PathBuf;
use std::time::SystemTime;

use crate::failure::Failure;
use crate::html::hash;
use crate::project::Project;

/// The parts of the checkout that go into the page.
const PAGE_SOURCE_PATHS: [&str; 8] =
    ["crates", "web", "docs", "index.html", "Trunk.toml", "Cargo.toml", "Cargo.lock", ".cargo"];
/// The folders of a package that do not affect the page.
const IGNORED_PACKAGE_FOLDERS: [&str; 4] = ["tests", "benches", "examples", "target"];

/// A hash that changes when a source file is edited, added or removed.
pub fn version(project: &Project) -> String {
    let mut files = Vec::new();
    for part in PAGE_SOURCE_PATHS {
        collect_file_metadata(project.root().join(part), &mut files);
    }
    files.sort();
    hash(&files)
}

fn collect_file_metadata(path: PathBuf, files: &mut Vec<(PathBuf, u64, Option<SystemTime>)>) {
    // An editor may remove a file at any moment.
    let Ok(about) = path.metadata() else { return };
    if !about.is_dir() {
        return files.push((path, about.len(), about.modified().ok()));
    }
    let is_package = path.join("Cargo.toml").is_file();
    for entry in fs::read_dir(&path).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let is_of_editor = name.starts_with(['.', '#']) || name.ends_with('~');
        let is_unused =
            name == "node_modules" || (is_package && IGNORED_PACKAGE_FOLDERS.contains(&name.as_str()));
        if !is_of_editor && !is_unused {
            collect_file_metadata(entry.path(), files);
        }
    }
}

/// Records that dist/ holds the whole optimised page of this version of the sources.
pub fn record_built(project: &Project, version: &str) -> Result<(), Failure> {
    let path = fingerprint_path(project);
    let written = fs::create_dir_all(project.target())
        .and_then(|()| fs::write(&path, build_fingerprint(project, version)));
    written.map_err(|source| Failure::File { doing: "write", path, source })
}

/// Marks dist/ as out of date. Call this before rebuilding, in case the build is interrupted.
pub fn forget_built(project: &Project) {
    // Ignore errors: the file does not exist before the first build.
    let _ = fs::remove_file(fingerprint_path(project));
}

pub fn is_built(project: &Project, version: &str) -> bool {
    fs::read_to_string(fingerprint_path(project))
        .is_ok_and(|recorded| recorded == build_fingerprint(project, version))
}

fn fingerprint_path(project: &Project) -> PathBuf {
    project.target().join("built-page.txt")
}

/// Fingerprints a build. Includes dist/index.html, because the user or Trunk may remove or replace it.
fn build_fingerprint(project: &Project, version: &str) -> String {
    let page = project.dist().join("index.html");
    hash(&(version, fs::read(&page).ok(), page))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scratch::Scratch;
    use std::path::Path;

    fn put(folder: &Path, name: &str, text: &str) {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    #[test]
    fn an_edit_of_the_page_is_another_version_and_other_files_are_not() {
        let folder = Scratch::new("sources");
        let project = Project::within(&folder);
        put(&folder, "crates/sim/Cargo.toml", "");
        let changes = |name: &str, text: &str| {
            let before = version(&project);
            put(&folder, name, text);
            version(&project) != before
        };
        for name in [
            "crates/sim/src/lib.rs",
            "crates/sim/src/tests/mod.rs",
            "web/style/main.css",
            "index.html",
            "docs/a.md",
        ] {
            assert!(changes(name, "added") && changes(name, "and edited"), "{name}");
        }
        for name in [
            "crates/sim/tests/all.rs",
            "web/.main.css.swp",
            "web/main.css~",
            "web/editor/node_modules/a.js",
            "README.md",
            "dist/a.js",
        ] {
            assert!(!changes(name, "added"), "{name}");
        }
        let before = version(&project);
        let file = fs::File::options().write(true).open(folder.join("index.html")).unwrap();
        file.set_modified(SystemTime::UNIX_EPOCH).unwrap();
        assert_ne!(version(&project), before, "an edit that keeps the length");
    }

    #[test]
    fn dist_counts_as_built_until_it_or_the_sources_change() {
        let folder = Scratch::new("built");
        let project = Project::within(&folder);
        put(&folder, "dist/index.html", "page");
        assert!(!is_built(&project, "one"));
        record_built(&project, "one").unwrap();
        assert!(is_built(&project, "one") && !is_built(&project, "two"));
        put(&folder, "dist/index.html", "from Trunk");
        assert!(!is_built(&project, "one"));
        record_built(&project, "one").unwrap();
        forget_built(&project);
        assert!(!is_built(&project, "one"));
    }
}
