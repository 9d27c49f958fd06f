//! Lab errors and their locations.

use std::fmt;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadLab {
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    pub text: String,
}

impl fmt::Display for BadLab {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.text)
    }
}

impl std::error::Error for BadLab {}

/// An error in a piece of text. `at` is the byte offset, if known.
#[derive(Debug)]
pub(crate) struct TextError {
    pub at: Option<usize>,
    pub text: String,
}

impl TextError {
    pub fn new(text: impl Into<String>) -> TextError {
        TextError { at: None, text: text.into() }
    }

    pub fn near(mut self, source: &str, word: &str) -> TextError {
        self.at = self.at.or_else(|| source.find(word));
        self
    }

    /// Converts the byte offset to a line in the file. `source` starts on line `first`.
    pub fn in_file(self, file: &str, first: usize, source: &str) -> BadLab {
        let before = self.at.map_or("", |at| source.get(..at).unwrap_or(source));
        BadLab { file: file.to_owned(), line: first + before.matches('\n').count(), text: self.text }
    }
}

pub(crate) fn instead<'a>(given: &str, known: impl IntoIterator<Item = &'a str>) -> String {
    let known: Vec<&str> = known.into_iter().collect();
    let nearest = known.iter().map(|name| (strsim::normalized_damerau_levenshtein(given, name), *name));
    match nearest.max_by(|left, right| left.0.total_cmp(&right.0)) {
        Some((likeness, name)) if likeness > 0.5 => format!("did you mean `{name}`?"),
        _ if known.is_empty() => "there are none".to_owned(),
        _ => format!(
            "there are {}",
            known.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
        ),
    }
}
