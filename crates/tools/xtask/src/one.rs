//! Builds the whole page as one classic script, with the WebAssembly inlined. This works where modules and fetches are
//! forbidden: in sandboxed frames, and in saved HTML files (`lightcone_formats::page`).
//!
//! The first line holds the script's hash, which a saved file's Content Security Policy uses to allow only this script.

use std::fs;
use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest, Sha256};

use flate2::Compression;
use serde_json::Value;

use crate::course;
use crate::failure::Failure;
use crate::pack::gzip;
use crate::program::Program;
use crate::project::Project;

/// The suffix of the script's file name. Must match web/early.js.
pub const ENDING: &str = "-one.js";
const HEAD_SCRIPT: &str = include_str!("one.js");

/// The single-script build without its WebAssembly. `write` compresses and adds the WebAssembly, which takes seconds.
#[must_use]
pub struct OneScript {
    pub file_name: String,
    pub code: String,
}

impl OneScript {
    pub fn write(&self, folder: &Path, program: &Program, compression: Compression) -> Result<(), Failure> {
        let packed =
            program.files().map(|(name, bytes)| (name.to_owned(), STANDARD.encode(gzip(bytes, compression))));
        let script = format!(
            "(() => {{\n\"use strict\";\nconst PACKED = {};\n{}",
            Value::from_iter(packed),
            self.code
        );
        let hash = STANDARD.encode(Sha256::digest(&script));

        let path = folder.join(&self.file_name);
        fs::write(&path, format!("//sha256-{hash}\n{script}")).map_err(|source| Failure::File {
            doing: "write",
            path,
            source,
        })
    }
}

/// Returns the script's JavaScript, which comes after the inlined WebAssembly.
pub fn code(project: &Project, program: &Program, sheet: &str, scripts: &str) -> Result<String, Failure> {
    let labs = course::labs(project)?.into_iter().map(|(path, text)| (course::id(&path), text));
    let labs = STANDARD.encode(gzip(Value::from_iter(labs).to_string().as_bytes(), Compression::default()));
    let parts = [
        &format!("const SHEET = {};", literal(&sheet.into())),
        &format!("const LABS = \"{labs}\";"),
        scripts,
        HEAD_SCRIPT,
        "globalThis.LIGHTCONE_PAGE = async () => {\nawait ended();",
        &program.classic(),
        "return begin(wasm_bindgen);\n};\n})();",
        &project.read("web/early.js")?,
        &project.read("web/translation.js")?,
        &project.read("web/start.js")?,
    ];
    inlinable(&parts.join("\n"))
}

fn inlinable(script: &str) -> Result<String, Failure> {
    // Git on Windows checks files out with CRLF. A browser would drop the CR, and the hash would be wrong.
    let script = script.replace("\r\n", "\n");
    // The script is inlined in HTML, where these strings would break the `<script>` element.
    let lower = script.to_ascii_lowercase();
    if let Some(bad) = ["</script", "<script", "<!--", "\r"].into_iter().find(|bad| lower.contains(bad)) {
        return Err(Failure::Page(format!("its scripts contain {bad:?}")));
    }
    Ok(script)
}

/// Formats a JavaScript literal with `<` escaped, so that it is safe to inline in HTML.
pub fn literal(value: &Value) -> String {
    value.to_string().replace('<', "\\u003c")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_text_ends_the_script_that_it_stands_in() {
        assert_eq!(literal(&"a</script>\n\"\\".into()), r#""a\u003c/script>\n\"\\""#);
        assert_eq!(literal(&serde_json::json!({ "a": "<!--" })), r#"{"a":"\u003c!--"}"#);
        assert!(inlinable("</SCRIPT>").is_err());
    }

    #[test]
    fn a_checkout_with_windows_line_ends_gives_the_same_script() {
        assert_eq!(inlinable("one();\r\ntwo();\r\n").unwrap(), inlinable("one();\ntwo();\n").unwrap());
    }
}
