//! A page in one classic script, its WebAssembly inside. It starts where neither modules nor fetches are allowed: in a frame
//! that is sandboxed, and in a file on a disk, of which it is the body (`lightcone_formats::page`).
//!
//! Its first line is its hash, by which the policy of such a file lets in this script and no other.

use std::fmt::Write;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest, Sha256};

use flate2::Compression;

use crate::course;
use crate::failure::Failure;
use crate::pack::gzip;
use crate::program::Program;
use crate::project::Project;

/// What such a script is called: as the page's own, but for this ending. web/start.js knows it.
pub const ENDING: &str = "-one.js";
/// What stands at its beginning.
const HEAD: &str = include_str!("one.js");

/// The script of a page with this program and style sheet.
pub fn script(project: &Project, program: &Program, sheet: &str) -> Result<String, Failure> {
    let packed = program.files().map(|(name, bytes)| (name.to_owned(), packed(bytes)));
    let labs = course::labs(project)?.into_iter().map(|(path, text)| (course::id(&path), text));
    let parts = [
        "(() => {\n\"use strict\";",
        &format!("const PACKED = {};", object(packed)),
        &format!("const SHEET = {};", quoted(sheet)),
        &format!("globalThis.LIGHTCONE_LABS = {};", object(labs)),
        HEAD,
        "globalThis.LIGHTCONE_PAGE = async () => {\nawait ended();",
        &program.classic(),
        "return begin(wasm_bindgen);\n};\n})();",
        &project.read("web/start.js")?,
    ];
    let script = parts.join("\n");
    // It stands in a page, where these would end it, or hide its end.
    let lower = script.to_ascii_lowercase();
    if let Some(bad) = ["</script", "<script", "<!--", "\r"].into_iter().find(|bad| lower.contains(bad)) {
        return Err(Failure::Page(format!("its scripts contain {bad:?}")));
    }
    let hash = STANDARD.encode(Sha256::digest(&script));
    Ok(format!("//sha256-{hash}\n{script}"))
}

fn packed(bytes: &[u8]) -> String {
    STANDARD.encode(gzip(bytes, Compression::best()))
}

/// An object of texts, as a script has it.
fn object(texts: impl Iterator<Item = (String, String)>) -> String {
    let mut object = "{".to_owned();
    for (name, text) in texts {
        // Writing into a string cannot fail.
        let _ = write!(object, "{}:{},", quoted(&name), quoted(&text));
    }
    object + "}"
}

/// A text as a script has it, and as it may stand in a page: no tag can come of it.
fn quoted(text: &str) -> String {
    let mut quoted = "\"".to_owned();
    for sign in text.chars() {
        match sign {
            '"' | '\\' => quoted.extend(['\\', sign]),
            '<' | '\0'..='\x1f' | '\u{2028}' | '\u{2029}' => {
                let _ = write!(quoted, "\\u{:04x}", u32::from(sign));
            }
            _ => quoted.push(sign),
        }
    }
    quoted + "\""
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_text_ends_the_script_that_it_stands_in() {
        assert_eq!(quoted("a</script>\n\"\\"), r#""a\u003c/script>\u000a\"\\""#);
        assert_eq!(object([("a".to_owned(), "<!--".to_owned())].into_iter()), r#"{"a":"\u003c!--",}"#);
    }
}
