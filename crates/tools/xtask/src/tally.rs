//! Counts passed, failed and skipped tests by parsing test output.

use std::fmt;
use std::ops::AddAssign;

use crate::command::without_colour;

/// The prefix with which `lightcone-test-data` reports a skipped test.
const SKIPPED_LINE_PREFIX: &str = "SKIPPED ";

/// Test counts. A step without individual tests counts as one test.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    pub passed: u64,
    pub failed: u64,
    pub skipped: u64,
}

impl Tally {
    pub const PASS: Tally = Tally { passed: 1, failed: 0, skipped: 0 };
    pub const FAIL: Tally = Tally { passed: 0, failed: 1, skipped: 0 };
    pub const SKIP: Tally = Tally { passed: 0, failed: 0, skipped: 1 };
}

/// Counts tests in the output of `cargo test`, of wasm-bindgen's runner, or of node.
#[derive(Debug, Default)]
pub struct Counter {
    /// The sum of all summaries so far.
    pub tally: Tally,
    /// The current binary's tests that were skipped for lack of data. Its summary line counts them as passed.
    without_data: u64,
}

impl Counter {
    pub fn read(&mut self, line: &str) {
        let line = without_colour(line);
        let line = line.trim();
        if line.starts_with(SKIPPED_LINE_PREFIX) {
            self.without_data += 1;
        } else if let Some(summary) = line.strip_prefix("test result: ") {
            let without_data = std::mem::take(&mut self.without_data);
            self.tally += Tally {
                passed: number_before(summary, "passed").saturating_sub(without_data),
                failed: number_before(summary, "failed"),
                skipped: number_before(summary, "ignored") + without_data,
            };
        } else if let Some(summary) = line.strip_prefix("ℹ ").or_else(|| line.strip_prefix("# ")) {
            match summary.split_once(' ') {
                Some(("pass", count)) => self.tally.passed += number(count),
                // A cancelled test has proved nothing, so count it as failed.
                Some(("fail" | "cancelled", count)) => self.tally.failed += number(count),
                Some(("skipped" | "todo", count)) => self.tally.skipped += number(count),
                _ => {}
            }
        }
    }
}

impl AddAssign for Tally {
    fn add_assign(&mut self, other: Tally) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.skipped += other.skipped;
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} passed, {} failed, {} skipped", self.passed, self.failed, self.skipped)
    }
}

/// The number in front of a word, as in "3 passed;".
fn number_before(summary: &str, word: &str) -> u64 {
    let words: Vec<&str> = summary.split([' ', ';', '.']).filter(|word| !word.is_empty()).collect();
    words.windows(2).find(|pair| pair[1] == word).map_or(0, |pair| number(pair[0]))
}

fn number(text: &str) -> u64 {
    text.trim().parse().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counted(output: &str) -> String {
        let mut counter = Counter::default();
        output.lines().for_each(|line| counter.read(line));
        counter.tally.to_string()
    }

    #[test]
    fn summaries_of_cargo_test_are_counted() {
        let line = "test result: FAILED. 12 passed; 3 failed; 1 ignored; 0 measured; 0 filtered out; finished in 0.01s";
        assert_eq!(counted(line), "12 passed, 3 failed, 1 skipped");
        let coloured = "test result: \u{1b}[32mok\u{1b}[0m. 2 passed; 0 failed; 0 ignored; 0 measured";
        assert_eq!(counted(coloured), "2 passed, 0 failed, 0 skipped");
    }

    #[test]
    fn a_test_without_its_data_is_skipped_and_not_passed() {
        let output = "SKIPPED files::judged: the test data has no histories\n\
            test files::judged ... ok\n\
            test result: ok. 5 passed; 0 failed; 1 ignored; 0 measured\n\
            test result: ok. 2 passed; 0 failed; 0 ignored; 0 measured";
        assert_eq!(counted(output), "6 passed, 0 failed, 2 skipped");
    }

    #[test]
    fn summaries_of_node_are_counted() {
        let output =
            "ℹ tests 12\nℹ pass 4\nℹ fail 2\nℹ cancelled 1\nℹ skipped 3\nℹ todo 2\nℹ duration_ms 12.5";
        assert_eq!(counted(output), "4 passed, 3 failed, 5 skipped");
        assert_eq!(counted("# pass 5"), "5 passed, 0 failed, 0 skipped");
    }

    #[test]
    fn other_lines_count_nothing() {
        let output = "\nrunning 3 tests\ntest a_test ... ok\n3 passed\n# passage 4\n\u{1b}[";
        assert_eq!(counted(output), "0 passed, 0 failed, 0 skipped");
    }
}
