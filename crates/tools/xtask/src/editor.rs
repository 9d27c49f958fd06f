//! Bundles the code editor (web/editor) with CodeMirror. Bundling needs npm. Without npm, the page gets a plain text
//! field instead.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::command;
use crate::failure::Failure;
use crate::project::Project;
use crate::system;

/// The suffix of the script's file name. Must match web/src/sandbox/program/code/rich.rs.
pub const ENDING: &str = "-editor.js";
/// The licences of the bundled libraries. Only a page with the editor has this file.
pub const LICENCES: &str = "editor-licences.txt";
/// The script that tells a page that it was built without the editor.
const NO_EDITOR_SCRIPT: &str = "globalThis.LIGHTCONE_EDITOR = null;\n";

/// Installs the editor's libraries, unless they are there.
pub fn install(project: &Project) -> Result<(), Failure> {
    let npm = command::on_path("npm").ok_or_else(|| Failure::Missing {
        thing: "npm".to_owned(),
        remedy: "install Node.js from https://nodejs.org".to_owned(),
    })?;
    system::install_libraries(&project.editor(), &npm)
}

/// Returns the editor's script, and writes its licences into dist/.
pub fn bundle(project: &Project) -> Result<String, Failure> {
    if let Err(failure) = install(project) {
        println!("The page gets a plain field instead of the editor of programs, because {failure}");
        return Ok(NO_EDITOR_SCRIPT.to_owned());
    }

    let path = project.target().join("editor.js");
    let mut node = Command::new("node");
    node.arg("build.mjs").arg(&path).arg(project.dist().join(LICENCES));
    command::run(node.current_dir(project.editor()))?;
    fs::read_to_string(&path).map_err(|source| Failure::File { doing: "read", path, source })
}

/// Fails if the page in the folder `page` was built without the editor.
pub fn require(page: &Path) -> Result<(), Failure> {
    if page.join(LICENCES).is_file() {
        return Ok(());
    }
    Err(Failure::Missing {
        thing: "the page's editor of programs".to_owned(),
        remedy: "packages must have it, so install npm and run `cargo xtask build` again".to_owned(),
    })
}
