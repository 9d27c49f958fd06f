//! Compares a typed answer with a right one, which is a number, a list of numbers, or a list of letters.

use itertools::Itertools;
use lightcone_labs::typed::{number, numbers, plain};

/// Words that may surround any answer, as in “node C” or “A, then B”.
const FILLERS: [&str; 6] = ["and", "then", "the", "nodes", "process", "ids"];

/// Signs that change the meaning of what follows them.
const RELATIONS: [char; 5] = ['≤', '≥', '±', '≠', '¬'];

/// Whether `given` says the same as `right`. It may repeat words of the question's `label`.
pub(super) fn means(given: &str, right: &str, label: &str, unit: &str) -> bool {
    let (given_relations, given) = split_relations(&without_fillers(given, label));
    let (relations, right) = split_relations(&plain(right));
    if given_relations != relations {
        return false;
    }

    match numbers(&right).as_deref() {
        Some(&[right]) => amount(&given, unit).is_some_and(|given| (given - right).abs() < 1e-9),
        Some(right) => numbers(&given).is_some_and(|given| given == right),
        None => letters(&given) == letters(&right),
    }
}

fn without_fillers(answer: &str, label: &str) -> String {
    let label = plain(label);
    let in_label = label.split(|sign: char| !sign.is_alphabetic());
    let fillers = in_label.chain(FILLERS).flat_map(|word| [word, word.trim_end_matches('s')]);
    // A single letter names a node, which may be the answer.
    let fillers = fillers.filter(|word| word.len() > 1).collect_vec();

    let mut rest = String::new();
    for (_, run) in &plain(answer).chars().chunk_by(|sign| sign.is_alphabetic()) {
        let run: String = run.collect();
        rest += if fillers.contains(&run.as_str()) { " " } else { &run };
    }
    rest
}

fn split_relations(answer: &str) -> (String, String) {
    answer.chars().partition(|sign| RELATIONS.contains(sign))
}

fn amount(answer: &str, unit: &str) -> Option<f64> {
    let from_seconds = || number(answer, "s").filter(|_| unit == "ms").map(|seconds| seconds * 1000.0);
    number(answer, unit).or_else(from_seconds)
}

/// Drops all separators, so that `B, C` equals `bc`.
fn letters(answer: &str) -> String {
    answer.chars().filter(|sign| sign.is_alphanumeric()).collect()
}
