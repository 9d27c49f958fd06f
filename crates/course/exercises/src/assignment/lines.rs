//! The lines of an assignment's file.

use std::fmt;

use crate::hand_in::tidy;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadLine {
    /// Counted from 1.
    pub line: usize,
    pub text: String,
}

impl fmt::Display for BadLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.text)
    }
}

impl std::error::Error for BadLine {}

/// Returns each line's number, lowercase keyword and remaining text. Skips blank lines and comments.
pub(super) fn lines(text: &str) -> impl Iterator<Item = (usize, String, &str)> {
    let lines =
        (1..).zip(text.lines().map(str::trim)).filter(|(_, line)| !line.is_empty() && !line.starts_with('#'));
    lines.map(|(number, line)| {
        let (keyword, rest) = line.split_once(|c: char| c.is_whitespace() || c == ':').unwrap_or((line, ""));
        (number, keyword.to_lowercase(), rest.trim().trim_start_matches(':').trim())
    })
}

/// Normalizes the text after a line's keyword: lower case, single spaces, and no trailing comment.
pub(super) fn bare(rest: &str) -> String {
    tidy(rest.split('#').next().unwrap_or_default()).to_lowercase()
}
