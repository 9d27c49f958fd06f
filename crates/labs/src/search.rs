//! Search filters that match only if every word of the query occurs. The `find_` functions remain for compatibility
//! with earlier releases: the site itself ranks with `lightcone-search`.

use lightcone_sim::registry::ProtocolEntry;

use crate::catalog::course;
use crate::lessons::{Lesson, lessons};
use crate::summary::Summary;

/// Returns the labs that match all words, best first. An empty query returns all labs in course order.
pub fn find_labs(words: &str) -> Vec<&'static Summary> {
    let is_found = |lab: &&Summary| {
        let steps = lab.steps.iter().map(|step| step.title.as_str());
        let parts = [&lab.id, &lab.title, &lab.chapter, lab.lead(), &lab.claim, &lab.protocol];
        has_all_words(words, parts.into_iter().chain(lab.keywords.iter().map(String::as_str)).chain(steps))
    };
    let mut found: Vec<&Summary> = course().iter().filter(is_found).collect();
    found.sort_by_key(|lab| rank(words, lab));
    found
}

pub fn find_lessons(words: &str) -> Vec<&'static Lesson> {
    let is_found = |lesson: &&Lesson| {
        has_all_words(
            words,
            [&lesson.title, &lesson.point].into_iter().chain(&lesson.keywords).map(String::as_str),
        )
    };
    lessons().iter().filter(is_found).collect()
}

/// Returns the protocols whose description matches all words, then those of matching lessons, then those of `labs`.
pub fn find_protocols<'a>(
    words: &str,
    labs: &[&Summary],
    protocols: &'a [ProtocolEntry],
) -> Vec<&'a ProtocolEntry> {
    let is_found = |entry: &&ProtocolEntry| has_all_words(words, [entry.name, entry.title, entry.summary]);
    let mut found: Vec<&ProtocolEntry> = protocols.iter().filter(is_found).collect();
    let of_lessons = find_lessons(words).into_iter().map(Lesson::protocol);
    for name in of_lessons.chain(labs.iter().map(|lab| lab.protocol.as_str())) {
        if found.iter().all(|entry| entry.name != name) {
            found.extend(protocols.iter().find(|entry| entry.name == name));
        }
    }
    found
}

/// Ranks a matching lab, lowest first: a title match beats a keyword match, and earlier keywords beat later ones.
fn rank(words: &str, lab: &Summary) -> usize {
    let phrase = normalize_for_search(words.trim());
    let about = || std::iter::once(&lab.title).chain(&lab.keywords);
    let place = about().position(|text| normalize_for_search(text).contains(&phrase));
    place.unwrap_or_else(|| about().count())
}

/// Whether each word occurs in one of the texts. Case, hyphens and the spelling of -ise or -ize do not matter.
pub fn has_all_words<'a>(words: &str, texts: impl IntoIterator<Item = &'a str>) -> bool {
    let text = normalize_for_search(&texts.into_iter().collect::<Vec<_>>().join("\n"));
    words.split_whitespace().all(|word| text.contains(&normalize_for_search(word)))
}

fn normalize_for_search(text: &str) -> String {
    text.to_lowercase().replace('-', " ").replace("iz", "is")
}
