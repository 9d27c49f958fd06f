//! Guesses from an author's English what a text is about. No format of labs has a mark for these things, and released
//! labs rely on the guesses, so the rules do not change.

use crate::lab::Step;
use crate::prose::paragraphs;

/// Some of a step's texts in lower case, with a space before and after each word.
pub(crate) struct Mentions(String);

impl Mentions {
    /// The prose, the question and the goal.
    pub fn at_opening(step: &Step) -> Mentions {
        let mut texts = paragraphs(&step.prose);
        texts.extend(step.prediction.iter().map(|prediction| prediction.question.clone()));
        texts.extend(step.task.iter().map(|task| task.goal.clone()));
        Mentions(padded_lowercase_words(&texts.join(" ")))
    }

    /// The closing prose, the choices with their explanations, and the hint.
    pub fn after_answer(step: &Step) -> Mentions {
        let choices = step.prediction.iter().flat_map(|prediction| &prediction.choices);

        let mut texts = paragraphs(&step.after);
        texts.extend(choices.flat_map(|choice| [choice.text.clone(), choice.because.clone()]));
        texts.extend(step.task.iter().filter_map(|task| task.hint.clone()));
        Mentions(padded_lowercase_words(&texts.join(" ")))
    }

    /// The words of a step's whole text, with its question and its task.
    pub fn of_all(step: &Step) -> Mentions {
        let of_task =
            step.task.iter().flat_map(|task| [task.question.as_deref(), task.because.as_deref()]).flatten();
        let rest = Mentions::of(&of_task.collect::<Vec<_>>().join(" "));
        Mentions([Mentions::at_opening(step).0, Mentions::after_answer(step).0, rest.0].concat())
    }

    fn of(text: &str) -> Mentions {
        Mentions(padded_lowercase_words(text))
    }

    /// Whether a number has a unit of time. The `s` of `c1's` is none.
    pub fn has_time(&self) -> bool {
        const UNITS: [&str; 9] =
            ["ns", "µs", "us", "ms", "s", "second", "seconds", "millisecond", "milliseconds"];
        let words: Vec<&str> = self.0.split_whitespace().chain([""]).collect();
        words.windows(2).filter(|pair| pair[0].starts_with(|it: char| it.is_ascii_digit())).any(|pair| {
            match pair[0].trim_start_matches(|it: char| it.is_ascii_digit()) {
                "" => UNITS.contains(&pair[1]),
                unit => UNITS.contains(&unit),
            }
        })
    }

    pub fn has_clients(&self) -> bool {
        self.0.contains(" client")
    }

    pub fn has_name(&self, name: &str) -> bool {
        self.0.contains(&padded_lowercase_words(name))
    }
}

pub(crate) fn mentions_table(sentence: &str) -> bool {
    let sentence = sentence.to_lowercase();
    sentence.contains("the table") || sentence.contains("this table")
}

fn padded_lowercase_words(text: &str) -> String {
    let is_gap = |it: char| it.is_ascii_punctuation() || it.is_whitespace() || "’“”".contains(it);
    format!(" {} ", text.to_ascii_lowercase().replace(is_gap, " "))
}
