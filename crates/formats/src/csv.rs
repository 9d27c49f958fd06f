//! Writes the text cells of every CSV file (RFC 4180), so that a spreadsheet shows them as text.

/// A cell that is in quotes only if it needs them.
pub fn cell(text: &str) -> String {
    // A spreadsheet may split at semicolons or tabs too, depending on its locale.
    if text.contains([',', ';', '\t', '"', '\n', '\r']) { quoted_cell(text) } else { without_formula(text) }
}

pub fn quoted_cell(text: &str) -> String {
    format!("\"{}\"", without_formula(text).replace('"', "\"\""))
}

/// Puts an apostrophe before a text that a spreadsheet would read as a formula. A lone dash is none, and Moodle needs
/// it back as its empty date.
fn without_formula(text: &str) -> String {
    let is_formula =
        text != "-" && text.trim_start().starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
    if is_formula { format!("'{text}") } else { text.to_owned() }
}
