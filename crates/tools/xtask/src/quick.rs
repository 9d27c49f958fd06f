//! The quick check between edits: the checks and tests of the packages that changed.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use crate::command;
use crate::failure::Failure;
use crate::project::Project;

/// The uncommitted changes, or the last commit's if the working tree is clean.
#[derive(Debug, Default)]
pub struct Changes {
    /// The packages that have a changed file, except the packages that use Yew, which are in `page`.
    pub packages: BTreeSet<String>,
    /// The changed modules of each package. An empty set means that all of its tests must run.
    pub modules: BTreeMap<String, BTreeSet<String>>,
    /// The native packages that depend on `packages`, directly or transitively. Dev-dependencies do not count.
    pub dependents: BTreeSet<String>,
    /// The packages that use Yew and have a changed file.
    pub page: BTreeSet<String>,
    pub scripts: Vec<PathBuf>,
}

impl Changes {
    pub fn find(project: &Project) -> Result<Changes, Failure> {
        let mut files = paths_from_git(project, &["diff", "--name-only", "-z", "HEAD"])?;
        files.extend(paths_from_git(project, &["ls-files", "--others", "--exclude-standard", "-z"])?);
        if files.is_empty() {
            files = paths_from_git(project, &["diff", "--name-only", "-z", "HEAD~1", "HEAD"])?;
        }
        let mut changes = Packages::find(project)?.changes(&files);
        // ESLint fails on the name of a deleted file.
        changes.scripts.retain(|script| project.root().join(script).is_file());
        Ok(changes)
    }
}

fn paths_from_git(project: &Project, words: &[&str]) -> Result<Vec<PathBuf>, Failure> {
    let listed = command::output(Command::new("git").args(words).current_dir(project.root()));
    let listed = listed.ok_or_else(|| Failure::Missing {
        thing: format!("what `git {}` lists", words.join(" ")),
        remedy: "run this in a clone of the repository, with git installed".to_owned(),
    })?;
    Ok(listed.split('\0').filter(|name| !name.is_empty()).map(PathBuf::from).collect())
}

#[derive(Debug)]
struct Package {
    folder: PathBuf,
    uses: BTreeSet<String>,
}

#[derive(Debug)]
struct Packages(BTreeMap<String, Package>);

impl Packages {
    fn find(project: &Project) -> Result<Packages, Failure> {
        let mut metadata = command::cargo();
        metadata.args(["metadata", "--locked", "--no-deps", "--format-version", "1"]);
        let answer = command::output(metadata.current_dir(project.root())).unwrap_or_default();
        let metadata: Value = serde_json::from_str(&answer).unwrap_or_default();
        let packages = Packages::of(project.root(), &metadata);
        if packages.0.is_empty() {
            return Err(Failure::Missing {
                thing: "the list of this project's packages".to_owned(),
                remedy: "run `cargo metadata`, which says why".to_owned(),
            });
        }
        Ok(packages)
    }

    fn of(root: &Path, metadata: &Value) -> Packages {
        let package = |package: &Value| {
            let manifest = Path::new(package["manifest_path"].as_str()?);
            let folder = manifest.parent()?.strip_prefix(root).ok()?.to_owned();
            let uses = package["dependencies"].as_array()?.iter().filter(|used| used["kind"] != "dev");
            let uses = uses.filter_map(|used| used["name"].as_str().map(str::to_owned)).collect();
            Some((package["name"].as_str()?.to_owned(), Package { folder, uses }))
        };
        Packages(metadata["packages"].as_array().into_iter().flatten().filter_map(package).collect())
    }

    fn changes(&self, files: &[PathBuf]) -> Changes {
        let (page, packages): (BTreeSet<_>, BTreeSet<_>) =
            files.iter().filter_map(|file| self.owner(file)).partition(|name| is_of_page(name));
        let mut dependents = BTreeSet::new();
        loop {
            let changed = |name: &String| packages.contains(name) || dependents.contains(name);
            let more = self.0.iter().filter(|(name, package)| {
                !changed(name) && !is_of_page(name) && package.uses.iter().any(changed)
            });
            let more: Vec<String> = more.map(|(name, _)| name.clone()).collect();
            if more.is_empty() {
                break;
            }
            dependents.extend(more);
        }
        let is_script = |file: &&PathBuf| {
            file.extension().is_some_and(|ending| ["js", "mjs", "cjs"].iter().any(|script| ending == *script))
        };
        let scripts = files.iter().filter(is_script).cloned().collect();
        let changed = packages.iter().map(|name| {
            let inside = files.iter().filter(|file| self.owner(file).as_ref() == Some(name));
            let paths = inside.filter_map(|file| file.strip_prefix(&self.0.get(name)?.folder).ok());
            (
                name.clone(),
                paths.map(modules).collect::<Option<Vec<_>>>().into_iter().flatten().flatten().collect(),
            )
        });
        Changes { modules: changed.collect(), packages, dependents, page, scripts }
    }

    /// Returns the innermost package that contains `file`.
    fn owner(&self, file: &Path) -> Option<String> {
        let around = self.0.iter().filter(|(_, package)| file.starts_with(&package.folder));
        let (name, _) = around.max_by_key(|(_, package)| package.folder.components().count())?;
        Some(name.clone())
    }
}

/// Returns the module names to use as test filters: `consensus` and `raft` for `src/consensus/raft/log.rs`, and `raft`
/// for `tests/all/raft.rs`. Returns `None` if the file affects the whole package, like `Cargo.toml`.
fn modules(file: &Path) -> Option<Vec<String>> {
    // Ignore `lib.rs`, which changes whenever a module is added. If it is the only change, all tests run.
    if file == Path::new("src/lib.rs") {
        return Some(Vec::new());
    }
    let mut parts = file.iter().map(|part| part.to_string_lossy());
    let (skipped, taken) = match parts.next()?.as_ref() {
        "src" => (0, 2),
        "tests" => (1, 1),
        _ => return None,
    };
    let names = parts.skip(skipped).take(taken).map(|part| part.trim_end_matches(".rs").to_owned());
    let names: Vec<String> = names.filter(|name| !["lib", "main", "mod"].contains(&name.as_str())).collect();
    (!names.is_empty()).then_some(names)
}

/// Whether the package uses Yew. The quick check lints such a package, but does not run its tests.
fn is_of_page(package: &str) -> bool {
    package.starts_with("lightcone-web") && package != "lightcone-web-state"
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_change_concerns_its_package_and_those_that_use_it() {
        let package = |name: &str, folder: &str, uses: &[&str]| {
            let uses = uses.iter().map(|used| match used.strip_prefix("dev ") {
                Some(name) => json!({ "name": name, "kind": "dev" }),
                None => json!({ "name": used, "kind": null }),
            });
            let uses: Vec<_> = uses.collect();
            json!({ "name": name, "manifest_path": format!("/here/{folder}/Cargo.toml"), "dependencies": uses })
        };
        let metadata = json!({ "packages": [
            package("sim", "crates/sim", &["rand"]),
            package("consensus", "crates/chapters/consensus", &["sim"]),
            package("protocols", "crates/protocols", &["consensus"]),
            package("labs", "crates/course/labs", &["protocols"]),
            package("cli", "crates/cli", &["labs"]),
            package("check", "crates/check", &["dev protocols"]),
            package("lightcone-web", "web", &["protocols"]),
            package("other", "tests", &[]),
            package("bench", "tests/bench", &["sim"]),
        ] });
        let packages = Packages::of(Path::new("/here"), &metadata);
        let files = [
            "crates/protocols/src/consensus/raft/log.rs",
            "crates/protocols/src/lib.rs",
            "tests/bench/run.cjs",
            "web/src/routes/app.rs",
            "README.md",
        ];
        let changes = packages.changes(&files.map(PathBuf::from));
        assert_eq!(Vec::from_iter(&changes.packages), ["bench", "protocols"]);
        assert_eq!(changes.modules["protocols"], BTreeSet::from(["consensus", "raft"].map(str::to_owned)));
        assert!(changes.modules["bench"].is_empty());
        assert_eq!(Vec::from_iter(&changes.dependents), ["cli", "labs"]);
        assert_eq!(Vec::from_iter(&changes.page), ["lightcone-web"]);
        assert_eq!(changes.scripts, [PathBuf::from("tests/bench/run.cjs")]);

        let changes = packages.changes(&[PathBuf::from("crates/chapters/consensus/src/raft/mod.rs")]);
        assert_eq!(Vec::from_iter(&changes.modules["consensus"]), ["raft"]);
        assert_eq!(Vec::from_iter(&changes.dependents), ["cli", "labs", "protocols"]);
    }
}
