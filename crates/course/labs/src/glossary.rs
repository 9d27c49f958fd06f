//! The glossary: one-sentence definitions of the field's terms. A lab explains each term at its first use.

use std::ops::Range;
use std::sync::OnceLock;

use serde::Deserialize;

use crate::lab::Lab;
use crate::prose::{Block, Inline};

/// Terms that labs do not mark. They are everyday words, and often part of a name that means something else, such as
/// "commit wait" or "leader epoch".
const UNMARKED: [&str; 3] = ["commit", "leader", "majority"];

#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Term {
    /// The term, and its other forms: `quorum`, `quorums`.
    pub names: Vec<String>,
    pub meaning: String,
}

#[derive(Deserialize)]
struct Glossary {
    term: Vec<Term>,
}

/// All terms, in alphabetical order.
pub fn glossary() -> &'static [Term] {
    static GLOSSARY: OnceLock<Vec<Term>> = OnceLock::new();
    GLOSSARY.get_or_init(|| {
        // A test ensures that the file parses.
        toml::from_str(include_str!("glossary.toml")).map(|read: Glossary| read.term).unwrap_or_default()
    })
}

impl Term {
    /// The byte range of the term's first whole-word occurrence in `text`.
    pub fn place_in(&self, text: &str) -> Option<Range<usize>> {
        let small = text.to_ascii_lowercase();
        let is_word = |c: char| c.is_alphanumeric() || c == '-';
        let places = self.names.iter().filter_map(|name| {
            let name = name.to_ascii_lowercase();
            let mut found = small.match_indices(&name).map(|(at, name)| at..at + name.len());
            found.find(|at| !small[..at.start].ends_with(is_word) && !small[at.end..].starts_with(is_word))
        });
        // Prefer the earliest match, then the longest.
        places.min_by_key(|at| (at.start, usize::MAX - at.end))
    }
}

/// The glossary terms that a step introduces, grouped by the part of the step that uses them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewTerms {
    /// Terms in the lab's introduction. Empty except for the first step.
    pub lead: Vec<&'static Term>,
    pub prose: Vec<&'static Term>,
    pub question: Vec<&'static Term>,
    pub goal: Vec<&'static Term>,
    pub after: Vec<&'static Term>,
}

/// Returns the terms first used in a step. `step` counts from 0.
pub fn explained(lab: &Lab, step: usize) -> NewTerms {
    let is_marked = |term: &&Term| !term.names.iter().any(|name| UNMARKED.contains(&name.as_str()));
    let mut open: Vec<&'static Term> = glossary().iter().filter(is_marked).collect();
    let mut take = |texts: Vec<&str>| -> Vec<&'static Term> {
        let (found, rest) =
            open.iter().partition(|term| texts.iter().any(|text| term.place_in(text).is_some()));
        open = rest;
        found
    };
    let lead = take(split_at_markup(lab.lead()).chain(texts(&lab.intro)).collect());
    let mut explained = NewTerms::default();
    for of in lab.steps.iter().take(step + 1) {
        explained = NewTerms {
            lead: Vec::new(),
            prose: take(texts(&of.prose)),
            question: take(of.prediction.iter().flat_map(|asks| split_at_markup(&asks.question)).collect()),
            goal: take(of.task.iter().flat_map(|task| split_at_markup(&task.goal)).collect()),
            after: take(texts(&of.after)),
        };
    }
    NewTerms { lead: if step == 0 { lead } else { Vec::new() }, ..explained }
}

fn split_at_markup(text: &str) -> impl Iterator<Item = &str> {
    text.split(['*', '`'])
}

/// Collects the text in which terms may be explained, which excludes links and code.
fn texts(prose: &[Block]) -> Vec<&str> {
    prose.iter().flat_map(texts_of).collect()
}

fn texts_of(block: &Block) -> Vec<&str> {
    match block {
        Block::Paragraph(content) | Block::Heading(content) => words_of(content),
        Block::Quote(blocks) => texts(blocks),
        Block::List { items, .. } => items.iter().flat_map(|item| texts(item)).collect(),
        Block::Code(_) => Vec::new(),
    }
}

fn words_of(content: &[Inline]) -> Vec<&str> {
    let mut words = Vec::new();
    for inline in content {
        match inline {
            Inline::Text(text) => words.push(text.as_str()),
            Inline::Emphasis(content) | Inline::Strong(content) => words.extend(words_of(content)),
            Inline::Code(_) | Inline::Link { .. } | Inline::Mark(_) => {}
        }
    }
    words
}
