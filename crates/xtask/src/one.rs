//! Builds the whole page as one classic script, with the WebAssembly inlined. This works where modules and fetches are
//! forbidden: in sandboxed frames, and in saved HTML files (`lightcone_formats::page`).
//!
//! The first line holds the script's hash, which a saved file's Content Security Policy uses to allow only this script.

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
const HEAD: &str = include_str!("one.js");

pub fn script(
    project: &Project,
    program: &Program,
    sheet: &str,
    editor: &str,
    compression: Compression,
) -> Result<String, Failure> {
    let packed =
        program.files().map(|(name, bytes)| (name.to_owned(), STANDARD.encode(gzip(bytes, compression))));
    let labs = course::labs(project)?.into_iter().map(|(path, text)| (course::id(&path), text));
    let parts = [
        "(() => {\n\"use strict\";",
        &format!("const PACKED = {};", literal(&packed.collect())),
        &format!("const SHEET = {};", literal(&sheet.into())),
        &format!("globalThis.LIGHTCONE_LABS = {};", literal(&labs.collect())),
        editor,
        HEAD,
        "globalThis.LIGHTCONE_PAGE = async () => {\nawait ended();",
        &program.classic(),
        "return begin(wasm_bindgen);\n};\n})();",
        &project.read("web/early.js")?,
        &project.read("web/translation.js")?,
        &project.read("web/start.js")?,
    ];
    with_hash(&parts.join("\n"))
}

fn with_hash(script: &str) -> Result<String, Failure> {
    // Git on Windows checks files out with CRLF. A browser would drop the CR, and the hash would be wrong.
    let script = script.replace("\r\n", "\n");
    // The script is inlined in HTML, where these strings would break the `<script>` element.
    let lower = script.to_ascii_lowercase();
    if let Some(bad) = ["</script", "<script", "<!--", "\r"].into_iter().find(|bad| lower.contains(bad)) {
        return Err(Failure::Page(format!("its scripts contain {bad:?}")));
    }
    let hash = STANDARD.encode(Sha256::digest(&script));
    Ok(format!("//sha256-{hash}\n{script}"))
}

/// Formats a JavaScript literal with `<` escaped, so that it is safe to inline in HTML.
fn literal(value: &Value) -> String {
    value.to_string().replace('<', "\\u003c")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_text_ends_the_script_that_it_stands_in() {
        assert_eq!(literal(&"a</script>\n\"\\".into()), r#""a\u003c/script>\n\"\\""#);
        assert_eq!(literal(&serde_json::json!({ "a": "<!--" })), r#"{"a":"\u003c!--"}"#);
        assert!(with_hash("</SCRIPT>").is_err());
    }

    #[test]
    fn a_checkout_with_windows_line_ends_gives_the_same_script() {
        assert_eq!(with_hash("one();\r\ntwo();\r\n").unwrap(), with_hash("one();\ntwo();\n").unwrap());
    }
}
