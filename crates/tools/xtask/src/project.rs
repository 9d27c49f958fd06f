//! The checkout: where its parts are, and which versions it pins.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::command;
use crate::failure::Failure;

#[derive(Clone, Debug)]
pub struct Project {
    root: PathBuf,
    dist: PathBuf,
    target: PathBuf,
}

impl Project {
    /// The checkout around the current folder.
    pub fn find() -> Result<Project, Failure> {
        let here = std::env::current_dir().map_err(|source| Failure::File {
            doing: "find",
            path: PathBuf::from("the current folder"),
            source,
        })?;
        match here.ancestors().find(|folder| folder.join("Cargo.lock").is_file()) {
            Some(root) => Ok(Project::at(root)),
            None => Err(Failure::Missing {
                thing: "Cargo.lock".to_owned(),
                remedy: "run this inside a checkout of Lightcone".to_owned(),
            }),
        }
    }

    fn at(root: &Path) -> Project {
        let target = root.join(std::env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()));
        Project { root: root.to_owned(), dist: root.join("dist"), target }
    }

    /// A checkout that writes nothing outside a test's folder.
    #[cfg(test)]
    pub fn within(root: &Path) -> Project {
        Project { target: root.join("target"), ..Project::at(root) }
    }

    pub fn root(&self) -> &Path {
        &self.root
    }

    pub fn with_dist(&self, dist: PathBuf) -> Project {
        Project { dist, ..self.clone() }
    }

    pub fn dist(&self) -> PathBuf {
        self.dist.clone()
    }

    pub fn labs(&self) -> PathBuf {
        self.root.join("web").join("labs")
    }

    pub fn editor(&self) -> PathBuf {
        self.root.join("web").join("editor")
    }

    pub fn course(&self) -> PathBuf {
        self.root.join("crates").join("course").join("labs").join("labs")
    }

    /// Returns the folder for installed tools: the user's cache, shared by all checkouts, or else `.tools` in this one.
    pub fn tools(&self) -> PathBuf {
        let cache = std::env::var_os("XDG_CACHE_HOME").filter(|folder| !folder.is_empty()).map(PathBuf::from);
        let cache = cache.or_else(|| std::env::home_dir().map(|home| home.join(".cache")));
        let shared = cache.filter(|cache| cache.is_absolute()).map(|cache| cache.join("lightcone"));
        let is_ours = |folder: &PathBuf| fs::create_dir_all(folder).is_ok();
        shared.filter(is_ours).unwrap_or_else(|| self.root.join(".tools"))
    }

    pub fn target(&self) -> PathBuf {
        self.target.clone()
    }

    pub fn bench(&self, folder: &str) -> PathBuf {
        self.root.join("tests").join(folder)
    }

    /// The manifest of the benchmark that compares the explorer with Stateright.
    pub fn bench_explore(&self) -> PathBuf {
        self.root.join("tests").join("bench-explore").join("Cargo.toml")
    }

    pub fn browser_tests(&self) -> PathBuf {
        self.root.join("tests").join("browser")
    }

    pub fn built_page(&self) -> Result<PathBuf, Failure> {
        let dist = self.dist();
        if dist.join("index.html").is_file() {
            Ok(dist)
        } else {
            Err(Failure::Missing {
                thing: "dist/index.html".to_owned(),
                remedy: "run `cargo xtask build` first".to_owned(),
            })
        }
    }

    pub fn locked_version(&self, package: &str) -> Result<String, Failure> {
        let id =
            command::output(command::cargo().args(["pkgid", "--locked", package]).current_dir(&self.root));
        let version = id.and_then(|id| Some(id.trim().rsplit_once('@')?.1.to_owned()));
        version.ok_or_else(|| Failure::Missing {
            thing: format!("the package {package} in Cargo.lock"),
            remedy: "restore the committed Cargo.lock".to_owned(),
        })
    }

    /// The packages with tests for WebAssembly: those that depend on wasm-bindgen-test.
    pub fn packages_with_wasm_tests(&self) -> Result<Vec<String>, Failure> {
        let mut cargo = command::cargo();
        cargo.args(["metadata", "--no-deps", "--format-version", "1"]).current_dir(&self.root);
        let metadata = command::output(&mut cargo).and_then(|json| serde_json::from_str::<Value>(&json).ok());
        let metadata = metadata.ok_or_else(|| Failure::Missing {
            thing: "the list of packages".to_owned(),
            remedy: "`cargo metadata --no-deps` says why".to_owned(),
        })?;
        let has_tests = |package: &&Value| {
            let mut dependencies = package["dependencies"].as_array().into_iter().flatten();
            dependencies.any(|dependency| dependency["name"] == "wasm-bindgen-test")
        };
        let packages = metadata["packages"].as_array().into_iter().flatten().filter(has_tests);
        let mut names: Vec<String> =
            packages.filter_map(|package| package["name"].as_str()).map(str::to_owned).collect();
        names.sort();
        Ok(names)
    }

    pub fn read(&self, file: &str) -> Result<String, Failure> {
        let path = self.root.join(file);
        fs::read_to_string(&path).map_err(|source| Failure::File { doing: "read", path, source })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_is_that_of_exactly_the_named_package() {
        let project = Project::find().unwrap();
        let version = project.locked_version("wasm-bindgen").unwrap();
        assert!(project.read("Cargo.toml").unwrap().contains(&format!("wasm-bindgen = \"={version}\"")));
        assert!(project.locked_version("wasm").unwrap_err().to_string().contains("the package wasm "));
    }

    #[test]
    fn packages_with_tests_for_webassembly_are_found() {
        let packages = Project::find().unwrap().packages_with_wasm_tests().unwrap();
        let has = |name: &str| packages.iter().any(|package| package == name);
        assert!(has("lightcone-web") && has("lightcone-determinism") && !has("xtask"), "{packages:?}");
    }
}
