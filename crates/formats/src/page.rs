//! Saves a run as a self-contained HTML file that works offline.
//!
//! The file embeds the single-script build of the page, which `cargo xtask build` writes to
//! `dist/lightcone-web-…-one.js`. Its content security policy allows only that script, and no network requests.

use std::fmt;

use lightcone_diagram::escape_markup;

/// The maximum URL fragment length in bytes. Browsers truncate or reject longer URLs.
pub const MAX_FRAGMENT: usize = 1_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BadPage {
    NotThePage,
    TooLong,
}

impl fmt::Display for BadPage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            BadPage::NotThePage => "this is not the page in one script, whose first line is its hash",
            BadPage::TooLong => "this run has too many edits for a page; a saved file holds them all",
        })
    }
}

impl std::error::Error for BadPage {}

/// Builds an HTML file that opens the run in `fragment` (without `#`).
///
/// # Errors
/// If `script` is not the single-script build of the page, or the fragment is longer than [`MAX_FRAGMENT`].
pub fn html(script: &str, title: &str, fragment: &str) -> Result<String, BadPage> {
    if fragment.len() > MAX_FRAGMENT {
        return Err(BadPage::TooLong);
    }
    let (hash, script) = script
        .strip_prefix("//")
        .and_then(|script| script.split_once('\n'))
        .filter(|(hash, _)| is_hash(hash))
        .ok_or(BadPage::NotThePage)?;
    let (title, run) = (escape_markup(title), escape_markup(fragment));
    Ok(format!(
        r#"<!DOCTYPE html>
<html lang="en" data-run="{run}">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src '{hash}' 'wasm-unsafe-eval'; img-src data: blob:; base-uri 'none'; form-action 'none'">
<title>{title}</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<script>{script}</script>
<body>
<div class="starting" id="starting">
<h1>Lightcone</h1>
<p id="starting-line" role="status">Loading the simulator…</p>
<noscript><p>This file holds a simulation and needs JavaScript and WebAssembly. Please allow scripts for it and reload it.</p></noscript>
</div>
</body>
</html>
"#
    ))
}

/// Whether this is a well-formed CSP hash, and so cannot inject other directives into the policy.
fn is_hash(hash: &str) -> bool {
    let base64 = |byte: u8| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte);
    hash.strip_prefix("sha256-").is_some_and(|hash| hash.len() == 44 && hash.bytes().all(base64))
}
