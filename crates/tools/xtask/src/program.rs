//! A page's program: the output of `lightcone-bundle`, and the scripts that load it.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use serde_json::json;

use crate::binary::{self, Binary};
use crate::command;
use crate::disk;
use crate::failure::Failure;
use crate::project::Project;

/// Fetches chunks when they are needed.
const CHUNKS: &str = include_str!("chunks.js");
/// Fetches a program file from the script's folder.
const MODULE_LOADER_SCRIPT: &str = include_str!("module.js");
/// Starts web workers. When the script runs inside a worker, it answers the page's requests.
const WORKER_SCRIPT: &str = include_str!("worker.js");

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// For a page, as one WebAssembly module without chunks.
    Whole,
    /// For a page, as a main module and chunks. The chunks hold the code that the first view does not need.
    Split,
    Node,
}

/// Replaces `folder` with the files of a compiled program. The bundler must be compiled, and for `Split` the splitter too.
pub fn bundle(project: &Project, kind: Kind, compiled: &Path, folder: &Path) -> Result<(), Failure> {
    disk::clear(folder)?;
    let bind = |word, module: &Path| {
        command::run(Binary::Bundler.command(project).arg(word).arg(module).arg(folder))
    };
    match kind {
        Kind::Whole => bind("whole", compiled),
        Kind::Node => bind("node", compiled),
        Kind::Split => {
            command::run(Binary::Splitter.command(project).arg(compiled).arg(folder))?;
            let main = folder.join("main.wasm");
            bind("split", &main)?;
            fs::remove_file(&main).map_err(|source| Failure::File { doing: "remove", path: main, source })
        }
    }
}

/// Whether the unsplit bundle in `folder` is newer than `compiled`.
pub fn is_bundled(compiled: &Path, folder: &Path) -> bool {
    // The bundler writes the script last.
    binary::is_newer(&folder.join("program.js"), compiled)
}

#[derive(Debug, Default)]
pub struct Program {
    /// The JavaScript side of the main module: a classic script that defines `wasm_bindgen`.
    script: String,
    main: Vec<u8>,
    /// The modules that chunks consist of, by name.
    parts: BTreeMap<String, Vec<u8>>,
    /// The names of each chunk's parts.
    chunks: BTreeMap<String, Vec<String>>,
}

impl Program {
    pub fn unsplit(script: String, main: Vec<u8>) -> Program {
        Program { script, main, ..Program::default() }
    }

    pub fn read(folder: &Path) -> Result<Program, Failure> {
        let unread = |source| Failure::File { doing: "read", path: folder.to_owned(), source };
        let mut program = Program::default();
        for entry in fs::read_dir(folder).map_err(unread)? {
            let path = entry.map_err(unread)?.path();
            let bytes = fs::read(&path).map_err(unread)?;
            match path.file_name().and_then(|name| name.to_str()).unwrap_or_default() {
                "program.js" => program.script = String::from_utf8_lossy(&bytes).into_owned(),
                "program_bg.wasm" => program.main = bytes,
                "chunks.json" => {
                    let chunks = serde_json::from_slice(&bytes);
                    program.chunks = chunks.map_err(|bad| unread(io::Error::other(bad)))?;
                }
                name => {
                    program.parts.insert(name.trim_end_matches(".wasm").to_owned(), bytes);
                }
            }
        }
        Ok(program)
    }

    /// Returns the script as an ES module that loads its files from its own folder.
    pub fn module(&self) -> String {
        let module = if self.chunks.is_empty() { "" } else { MODULE_LOADER_SCRIPT };
        compact(&format!("{module}{WORKER_SCRIPT}{}export default wasm_bindgen;\n", self.classic()))
    }

    /// Returns the script as a classic script. The surrounding code must define a function `bytes` that loads the
    /// files.
    pub fn classic(&self) -> String {
        if self.chunks.is_empty() {
            return self.script.clone();
        }
        format!("const CHUNKS = {};\n{CHUNKS}{}", json!(self.chunks), self.script)
    }

    /// Returns the WebAssembly files by name: `main`, then the parts.
    pub fn files(&self) -> impl Iterator<Item = (&str, &[u8])> {
        let parts = self.parts.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice()));
        std::iter::once(("main", self.main.as_slice())).chain(parts)
    }

    /// Lists the chunks, separated by spaces, each with the other files that it needs: `paxos+shared`.
    pub fn chunks(&self) -> String {
        let files = |name: &String, parts: &[String]| {
            let others = parts.iter().map(String::as_str).filter(|part| part != name);
            std::iter::once(name.as_str()).chain(others).collect::<Vec<_>>().join("+")
        };
        self.chunks.iter().map(|(name, parts)| files(name, parts)).collect::<Vec<_>>().join(" ")
    }
}

/// Strips indentation, and the comments that begin a line. Assumes that no string has several lines.
pub fn compact(script: &str) -> String {
    let (mut rest, mut code) = (script.trim_start(), String::new());
    while !rest.is_empty() {
        let end = if rest.starts_with("/*") { "*/" } else { "\n" };
        let (part, after) = rest.split_once(end).unwrap_or((rest, ""));
        if !part.starts_with("/*") && !part.starts_with("//") {
            code.extend([part.trim_end(), "\n"]);
        }
        rest = after.trim_start();
    }
    code
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scratch::Scratch;

    #[test]
    fn a_program_is_read_with_its_chunks() {
        let folder = Scratch::new("program");
        for (name, text) in [
            ("program.js", "let wasm_bindgen;\n"),
            ("program_bg.wasm", "main"),
            ("shared.wasm", "both"),
            ("table.wasm", "table"),
            ("chunks.json", r#"{"help":["help"],"table":["shared","table"]}"#),
        ] {
            fs::write(folder.join(name), text).unwrap();
        }
        let program = Program::read(&folder).unwrap();
        assert_eq!(program.chunks(), "help table+shared");
        assert_eq!(program.files().map(|(name, _)| name).collect::<Vec<_>>(), ["main", "shared", "table"]);
        let module = program.module();
        assert!(module.contains(r#"const CHUNKS = {"help":["help"],"table":["shared","table"]};"#));
        assert!(module.ends_with("let wasm_bindgen;\nexport default wasm_bindgen;\n"), "{module}");
        let whole = Program { script: "let wasm_bindgen;\n".to_owned(), ..Program::default() };
        assert_eq!(
            whole.module(),
            compact(WORKER_SCRIPT) + "let wasm_bindgen;\nexport default wasm_bindgen;\n"
        );
    }

    #[test]
    fn a_compact_script_keeps_its_code() {
        let script = "/**\n * Doubles.\n */\nfunction f(x) {\n  // Twice.\n\n  /** @type {number} */ const y = x\n    * 2;\n}\n";
        assert_eq!(compact(script), "function f(x) {\nconst y = x\n* 2;\n}\n");
    }
}
