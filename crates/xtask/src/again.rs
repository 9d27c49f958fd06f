//! Finds failed browser tests in node's summary so that they can be rerun.
//!
//! A browser on a busy machine may answer too late for a test, and a test that fails for another reason fails again.

use std::collections::BTreeSet;

/// More than this many are no accident.
const FEW: u64 = 5;

/// What has been heard of failed tests.
#[derive(Debug, Default)]
pub struct Failed {
    /// The file of the next one that is named.
    file: Option<String>,
    files: BTreeSet<String>,
    names: Vec<String>,
}

impl Failed {
    /// Takes a line of node's output.
    pub fn hear(&mut self, line: &str) {
        if let Some(place) = line.strip_prefix("test at ") {
            self.file = place.split(':').next().map(str::to_owned);
        } else if let (Some(name), Some(file)) = (line.strip_prefix("✖ "), self.file.take()) {
            let name = name.rsplit_once(" (").map_or(name, |(name, _)| name);
            self.names.push(name.to_owned());
            self.files.insert(file);
        }
    }

    /// Arguments that make node rerun just these, if they are all that failed, and few.
    pub fn again(&self, failed: u64) -> Option<Vec<String>> {
        let is_known = self.names.len() as u64 == failed;
        let patterns = self.names.iter().map(|name| format!("--test-name-pattern=^{}$", escaped(name)));
        (is_known && (1..=FEW).contains(&failed))
            .then(|| patterns.chain(self.files.iter().cloned()).collect())
    }
}

/// A text as a regular expression that matches it alone.
fn escaped(text: &str) -> String {
    text.chars().fold(String::new(), |mut out, c| {
        if c.is_ascii_punctuation()
            && !matches!(
                c,
                '-' | '_'
                    | ','
                    | '\''
                    | '"'
                    | ':'
                    | ';'
                    | '%'
                    | '&'
                    | '#'
                    | '!'
                    | '@'
                    | '~'
                    | '`'
                    | '<'
                    | '>'
                    | '='
            )
        {
            out.push('\\');
        }
        out.push(c);
        out
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAID: &str = "✖ a node (b) fails (12.5ms)\n✔ another (1ms)\nℹ fail 1\n\n✖ failing tests:\n\ntest at tests/a.test.mjs:62:1\n✖ a node (b) fails (12.5ms)\n  Error";

    #[test]
    fn what_failed_is_run_again_by_its_name() {
        let mut failed = Failed::default();
        SAID.lines().for_each(|line| failed.hear(line));
        let again = ["--test-name-pattern=^a node \\(b\\) fails$", "tests/a.test.mjs"].map(str::to_owned);
        assert_eq!(failed.again(1), Some(again.to_vec()));
        assert_eq!(failed.again(2), None, "something else failed as well");
        assert_eq!(Failed::default().again(0), None);
    }
}
