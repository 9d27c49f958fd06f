//! Collects the licences of Lightcone, its fonts and its Rust dependencies in one file, which every package carries.
//!
//! `cargo install --git` and `npm install git+…` also build the page, so this needs no tool but cargo.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::command;
use crate::failure::Failure;
use crate::project::Project;

pub const FILE: &str = "licences.txt";

const PREAMBLE: &str = "\
Lightcone is under the MIT licence or Apache-2.0, at your option. So is Rust's standard library, by The Rust Project Contributors.
This file has the licences of Lightcone, its fonts, and the Rust crates in its page and in its program for any system.
The libraries of the editor are in editor-licences.txt.
";

/// The title and path of each licence in the checkout.
const IN_CHECKOUT: [(&str, &str); 4] = [
    ("Lightcone: MIT", "LICENSE-MIT"),
    ("Lightcone: Apache-2.0", "LICENSE-APACHE"),
    ("The font Lightcone Sans", "LICENSE-OFL"),
    ("The font DejaVu Sans", "crates/pictures/raster/fonts/LICENSE"),
];

/// The cargo arguments that list the crates linked into the `lightcone` binary or the page. `cargo metadata` alone
/// would also include the features that only tests enable.
const CARGO_TREE_ARGS: &str = "tree --locked -p lightcone-cli -p lightcone-web-page --all-features --target all \
                    --edges normal,no-proc-macro --prefix none --color never";
const CARGO_METADATA_ARGS: &str = "metadata --locked --all-features --format-version 1";

/// The beginnings of licence files' names, in lower case.
const LICENCE_FILE_PREFIXES: [&str; 5] = ["licen", "unlicense", "copying", "copyright", "notice"];

/// Writes the file into dist/.
pub fn write(project: &Project) -> Result<(), Failure> {
    let mut text = PREAMBLE.to_owned();
    for (title, path) in IN_CHECKOUT {
        text += &section(title, &project.read(path)?);
    }
    text += &crate_sections(&linked_crates(project)?)?;

    let path = project.dist().join(FILE);
    fs::write(&path, text).map_err(|source| Failure::File { doing: "write", path, source })
}

fn section(title: &str, text: &str) -> String {
    format!("\n== {title} ==\n\n{}\n", text.trim())
}

/// Returns cargo's metadata of each linked crate from outside the workspace.
fn linked_crates(project: &Project) -> Result<Vec<Value>, Failure> {
    let missing = |words: &str| Failure::Missing {
        thing: "the list of dependencies".to_owned(),
        remedy: format!("`cargo {words}` says why"),
    };
    let cargo = |words: &str| {
        command::output(command::cargo().args(words.split(' ')).current_dir(project.root()))
            .ok_or_else(|| missing(words))
    };

    let tree = cargo(CARGO_TREE_ARGS)?;
    let linked: BTreeSet<&str> = tree.lines().filter_map(|line| line.split(" (").next()).collect();

    let metadata: Value = serde_json::from_str(&cargo(CARGO_METADATA_ARGS)?).unwrap_or_default();
    let packages = metadata["packages"].as_array().ok_or_else(|| missing(CARGO_METADATA_ARGS))?;
    let is_wanted =
        |package: &&Value| !package["source"].is_null() && linked.contains(label(package).as_str());
    Ok(packages.iter().filter(is_wanted).cloned().collect())
}

fn field<'a>(package: &'a Value, name: &str) -> &'a str {
    package[name].as_str().unwrap_or_default()
}

/// Names a crate as `cargo tree` does.
fn label(package: &Value) -> String {
    format!("{} v{}", field(package, "name"), field(package, "version"))
}

/// Returns a list of the crates, and then each distinct licence text once, headed by the crates that use it.
fn crate_sections(packages: &[Value]) -> Result<String, Failure> {
    let mut list = String::new();
    let mut crates_by_text: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for package in packages {
        list +=
            &format!("{} ({}) {}\n", label(package), field(package, "license"), field(package, "repository"));

        let mut texts = licence_texts(&Path::new(field(package, "manifest_path")).with_file_name(""))?;
        if texts.is_empty() {
            texts.push(notice_from_manifest(package)?);
        }
        for text in texts {
            crates_by_text.entry(text).or_default().insert(label(package));
        }
    }

    let mut sections = section("Rust crates", &list);
    for (text, crates) in crates_by_text {
        sections += &section(&Vec::from_iter(crates).join(", "), &text);
    }
    Ok(sections)
}

/// Reads a crate's licence files: those in its top folder, and those below `src`, which cover code copied from other
/// projects.
fn licence_texts(folder: &Path) -> Result<Vec<String>, Failure> {
    let unread = |source| Failure::File { doing: "read", path: folder.to_owned(), source };
    let is_licence = |path: &&String| {
        let name = path.rsplit('/').next().unwrap_or_default().to_lowercase();
        let is_shipped = !path.contains('/') || path.starts_with("src/");
        is_shipped
            && !name.ends_with(".rs")
            && LICENCE_FILE_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
    };

    let mut texts = Vec::new();
    for path in lightcone_server::list(folder).map_err(unread)?.iter().filter(is_licence) {
        let bytes = fs::read(folder.join(path)).map_err(unread)?;
        // Many copies of a licence differ only in their indentation.
        let text = String::from_utf8_lossy(&bytes);
        texts.push(text.trim().lines().map(str::trim).collect::<Vec<_>>().join("\n"));
    }
    Ok(texts)
}

/// Credits a crate that was published without a licence file. Fails unless it offers the MIT licence, whose terms we have.
fn notice_from_manifest(package: &Value) -> Result<String, Failure> {
    let licence = field(package, "license");
    if licence.contains(" AND ") || !licence.split([' ', '/']).any(|name| name == "MIT") {
        return Err(Failure::Missing {
            thing: format!("the licence file of {}", label(package)),
            remedy: "packages must carry it, so use a version of the crate that has one".to_owned(),
        });
    }

    let mut notice =
        "Published without a licence file. The terms of the MIT licence, above, apply.".to_owned();
    for author in package["authors"].as_array().into_iter().flatten().filter_map(Value::as_str) {
        notice += &format!("\nAuthor: {author}");
    }
    Ok(notice)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::scratch::Scratch;

    #[test]
    fn a_crate_needs_a_licence_file_unless_it_offers_mit() {
        let folder = Scratch::new("licences");
        let manifest = folder.join("Cargo.toml");
        let sections = |licence: &str| {
            let package = |name| json!({ "name": name, "version": "1", "license": licence, "authors": ["A team"], "manifest_path": manifest });
            crate_sections(&["a", "b"].map(package))
        };

        assert!(sections("Zlib OR MIT").unwrap().contains("Author: A team"));
        for licence in ["Zlib", "MIT AND Zlib", ""] {
            assert!(sections(licence).unwrap_err().to_string().contains("the licence file of a v1"));
        }

        fs::write(folder.join("COPYING"), "The terms.").unwrap();
        assert!(sections("Zlib").unwrap().ends_with("== a v1, b v1 ==\n\nThe terms.\n"));
    }
}
