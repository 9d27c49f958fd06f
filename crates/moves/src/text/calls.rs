//! Translates between a call's *written* form, which the protocol parses (`put x 1`), and its *spoken* form, which a
//! teacher would say (`write x=1`).

use super::Language;

/// The (written, spoken) patterns that apply to every protocol. The spoken verbs are those on the page's buttons.
const COMMON_PATTERNS: &[(&str, &str)] = &[
    ("put {} {}", "write {}={}"),
    ("get {}", "read {}"),
    ("run", "transact"),
    ("run no={}", "transact ({} against)"),
];

impl Language<'_> {
    pub fn spoken(self, op: &str) -> String {
        let mut patterns = self.entry.spoken().iter().chain(COMMON_PATTERNS);
        patterns.find_map(|(written, spoken)| translate(op, written, spoken)).unwrap_or_else(|| op.to_owned())
    }

    pub(super) fn written(self, words: &str) -> Option<String> {
        self.entry
            .spoken()
            .iter()
            .chain(COMMON_PATTERNS)
            .find_map(|(written, spoken)| translate(words, spoken, written))
    }
}

/// Matches `text` against the pattern `from`, and puts the word found at each `{}` into the pattern `to`.
fn translate(text: &str, from: &str, to: &str) -> Option<String> {
    let mut pieces = from.split("{}").zip(to.split("{}"));
    let (start, result) = pieces.next()?;
    let mut result = result.to_owned();
    let mut rest = text.strip_prefix(start)?;

    for (old, new) in pieces {
        let (word, after) = if old.is_empty() { (rest, "") } else { rest.split_once(old)? };
        if word.is_empty() || word.contains(' ') {
            return None;
        }
        result.extend([word, new]);
        rest = after;
    }
    rest.is_empty().then_some(result)
}
