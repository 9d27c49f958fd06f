//! The glossary: what the field's terms mean, each in a sentence. A term is explained where it first stands in a lab.

use std::ops::Range;
use std::sync::OnceLock;

use serde::Deserialize;

use crate::lab::Lab;
use crate::prose::{Block, Inline};

/// A term of the glossary.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Term {
    /// The term, and its other forms: `quorum`, `quorums`.
    pub names: Vec<String>,
    /// What it means, in a sentence.
    pub meaning: String,
}

#[derive(Deserialize)]
struct Glossary {
    term: Vec<Term>,
}

/// Every term, in the order of the alphabet.
pub fn glossary() -> &'static [Term] {
    static GLOSSARY: OnceLock<Vec<Term>> = OnceLock::new();
    GLOSSARY.get_or_init(|| {
        // A test reads the file, so that it is never without terms.
        toml::from_str(include_str!("glossary.toml")).map(|read: Glossary| read.term).unwrap_or_default()
    })
}

impl Term {
    /// Where a text has this term first, as a whole word.
    pub fn place_in(&self, text: &str) -> Option<Range<usize>> {
        let small = text.to_ascii_lowercase();
        let is_word = |c: char| c.is_alphanumeric() || c == '-';
        let places = self.names.iter().filter_map(|name| {
            let name = name.to_ascii_lowercase();
            let mut found = small.match_indices(&name).map(|(at, name)| at..at + name.len());
            found.find(|at| !small[..at.start].ends_with(is_word) && !small[at.end..].starts_with(is_word))
        });
        // Of two that begin there, the longer one is meant.
        places.min_by_key(|at| (at.start, usize::MAX - at.end))
    }
}

/// The terms that a step is the first to use, by the part of it in which they stand.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewTerms {
    /// In what introduces the lab, before its first step.
    pub lead: Vec<&'static Term>,
    /// In what the step tells.
    pub prose: Vec<&'static Term>,
    /// In its question.
    pub question: Vec<&'static Term>,
    /// In its task.
    pub goal: Vec<&'static Term>,
    /// In what follows these.
    pub after: Vec<&'static Term>,
}

/// The terms that are to be explained in a step, counted from 0.
pub fn explained(lab: &Lab, step: usize) -> NewTerms {
    let mut open: Vec<&'static Term> = glossary().iter().collect();
    let mut take = |texts: Vec<&str>| -> Vec<&'static Term> {
        let (found, rest) =
            open.iter().partition(|term| texts.iter().any(|text| term.place_in(text).is_some()));
        open = rest;
        found
    };
    let lead = take(marked(lab.lead()).chain(texts(&lab.intro)).collect());
    let mut explained = NewTerms::default();
    for of in lab.steps.iter().take(step + 1) {
        explained = NewTerms {
            lead: Vec::new(),
            prose: take(texts(&of.prose)),
            question: take(of.prediction.iter().flat_map(|asks| marked(&asks.question)).collect()),
            goal: take(of.task.iter().flat_map(|task| marked(&task.goal)).collect()),
            after: take(texts(&of.after)),
        };
    }
    NewTerms { lead: if step == 0 { lead } else { Vec::new() }, ..explained }
}

/// The parts of a short text between its signs for code and emphasis.
fn marked(text: &str) -> impl Iterator<Item = &str> {
    text.split(['*', '`'])
}

/// The words of prose in which terms are explained: links lead elsewhere, and code is code.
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
            Inline::Code(_) | Inline::Link { .. } => {}
        }
    }
    words
}
