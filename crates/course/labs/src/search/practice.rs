//! Finds the topics of practice that a question asks for.

use std::cmp::Reverse;

use crate::{Practice, labs_practising};

use crate::search::words::{Term, Vocabulary, split};

/// Words that ask for practice. They are not stemmed, because "practical" has the stem of "practice".
const TRIGGERS: &str = "practice practise practising practicing exam exams midterm quiz quizzes drill drills exercise exercises revise";
/// An unfinished last word counts as a trigger from this many letters on.
const SHORTEST_START: usize = 5;
/// Phrases in which a trigger means something else.
const OTHER_MEANINGS: [&str; 3] = ["in practice", "best practice", "programming exercise"];
/// Words that name no topic.
const FILLERS: &str = "answer distributed final mock problem question sample system test";

/// The topics that match best, or `None` if the question does not ask for practice. A question such as "exam
/// questions" asks for practice, and names no topic.
pub fn practice_topics(question: &str) -> Option<Vec<Practice>> {
    let mut words = split(question);
    let text = format!(" {}", words.join(" "));
    if OTHER_MEANINGS.iter().any(|phrase| text.contains(&format!(" {}", split(phrase).join(" ")))) {
        return None;
    }

    let triggers = split(TRIGGERS);
    let is_start =
        |word: &mut String| word.len() >= SHORTEST_START && triggers.iter().any(|it| it.starts_with(&*word));
    let count = words.len();
    words.pop_if(is_start);
    words.retain(|word| !triggers.contains(word));
    (words.len() < count).then(|| best_topics(&words.join(" ")))
}

/// The topics that have the most words of `subject` in their own title or in their labs' titles and keywords. Those
/// with more words in their own title come first.
fn best_topics(subject: &str) -> Vec<Practice> {
    let mut vocabulary = Vocabulary::new();
    let fillers = vocabulary.add(FILLERS);
    let mut wanted = vocabulary.add(subject);
    wanted.retain(|term| !fillers.contains(term));
    let matches = |terms: &[Term]| wanted.iter().filter(|term| terms.contains(term)).count();

    let mut ranked = Vec::new();
    for practice in Practice::all() {
        let mut terms = vocabulary.add(&format!("{} {}", practice.title(), practice.name()));
        let own = matches(&terms);
        for lab in labs_practising(practice) {
            terms.extend(vocabulary.add(&format!("{} {}", lab.title, lab.keywords.join(" "))));
        }
        ranked.push((matches(&terms), own, practice));
    }

    let most = ranked.iter().map(|&(all, ..)| all).max().unwrap_or_default();
    ranked.retain(|&(all, ..)| all > 0 && all == most);
    ranked.sort_by_key(|&(_, own, _)| Reverse(own));
    ranked.into_iter().map(|(.., practice)| practice).collect()
}
