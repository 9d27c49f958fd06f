//! Guesses properties from the wording of notes and timer descriptions, such as whether a timer is a
//! timeout. This is the fallback for programs, recordings and protocols that do not declare those properties.

use crate::protocol::Awaited;

/// Whether a note has this node as its subject.
pub(crate) fn is_about(note: &str, node: &str) -> bool {
    note.strip_prefix(node).is_some_and(|rest| rest.starts_with([' ', '\'']))
}

pub(crate) fn awaited(description: &str) -> Option<Awaited> {
    let says = |words: &[&str]| words.iter().any(|word| description.contains(word));
    if says(&["timeout", "time-out", "heard", "no answer"]) {
        Some(Awaited::Message)
    } else {
        says(&["retry", "again", "resend"]).then_some(Awaited::Answers)
    }
}

/// A timer's description without nodes and numbers: `ask B again` has the name `ask-again`.
pub(crate) fn timer_name(description: &str) -> String {
    let mut name = String::new();
    for word in description.split(' ') {
        let is_id = word.bytes().any(|byte| byte.is_ascii_digit())
            || !word.bytes().any(|byte| byte.is_ascii_lowercase());
        if is_id || word == "the" {
            continue;
        }
        if !name.is_empty() {
            name.push('-');
        }
        name.extend(word.chars().filter(char::is_ascii_alphabetic).map(|c| c.to_ascii_lowercase()));
    }
    if name.is_empty() { "timer".to_owned() } else { name }
}
