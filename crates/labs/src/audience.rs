//! A lab's text for slides and handouts: without the sentences that tell a reader how to work the page.

use std::slice;

use crate::lab::{Lab, Step};
use crate::prose::{Block, Inline, plain};

/// These count only as an order, at the start of a sentence. "A user clicks twice" is part of a story.
const GESTURES: [&str; 4] = ["click ", "press ", "drag ", "select "];
const PAGE_PARTS: [&str; 6] = [
    "the button ",
    "the panel ",
    "the slider",
    "below the diagram",
    "the list *Next*",
    "*Choose the next message*",
];

impl Lab {
    /// Returns the lab without its directions for the page. A paragraph may become empty, but keeps its place, since
    /// pauses, controls and charts count paragraphs.
    pub fn for_audience(&self) -> Lab {
        Filter::default().lab(self.clone())
    }

    /// The sentences that [`Lab::for_audience`] takes for directions.
    pub fn directions(&self) -> Vec<String> {
        let mut filter = Filter::default();
        filter.lab(self.clone());
        filter.directions
    }
}

#[derive(Default)]
struct Filter {
    /// Whether the present step has controls.
    has_controls: bool,
    directions: Vec<String>,
}

impl Filter {
    fn lab(&mut self, mut lab: Lab) -> Lab {
        self.blocks(&mut lab.intro);
        for step in &mut lab.steps {
            self.has_controls = !step.controls.is_empty();
            self.step(step);
        }
        lab
    }

    fn step(&mut self, step: &mut Step) {
        self.blocks(&mut step.prose);
        self.blocks(&mut step.after);

        if let Some(prediction) = &mut step.prediction {
            self.shorten(&mut prediction.question);
            for choice in &mut prediction.choices {
                self.shorten(&mut choice.because);
            }
        }
        if let Some(task) = &mut step.task {
            self.shorten(&mut task.goal);
            task.hint = task.hint.as_deref().and_then(|hint| self.rest(hint));
        }
    }

    /// A text that has only directions stays whole: a slide needs its question or goal.
    fn shorten(&mut self, text: &mut String) {
        if let Some(rest) = self.rest(text) {
            *text = rest;
        }
    }

    fn rest(&mut self, text: &str) -> Option<String> {
        let mut content = vec![Inline::Text(text.to_owned())];
        self.paragraph(&mut content);
        (!content.is_empty()).then(|| plain(&content).trim_end().to_owned())
    }

    fn blocks(&mut self, blocks: &mut [Block]) {
        for block in blocks {
            match block {
                Block::Paragraph(content) => self.paragraph(content),
                Block::Quote(blocks) => self.blocks(blocks),
                Block::List { items, .. } => {
                    items.iter_mut().for_each(|item| self.blocks(item));
                    items.retain(|item| *item != [Block::Paragraph(Vec::new())]);
                }
                Block::Code(_) | Block::Heading(_) => {}
            }
        }
    }

    fn paragraph(&mut self, content: &mut Vec<Inline>) {
        let mut sentences = sentences(content);
        let mut is_changed = false;
        for sentence in &mut sentences {
            if !self.is_direction(sentence) {
                continue;
            }

            self.directions.push(plain(sentence).trim().to_owned());
            // A link without words is a pause.
            sentence.retain(|inline| matches!(inline, Inline::Link { content, .. } if content.is_empty()));
            is_changed = true;
        }
        if is_changed {
            *content = sentences.concat();
        }
    }

    fn is_direction(&self, sentence: &[Inline]) -> bool {
        let mut text = plain(sentence);
        if let Some(initial) = text.get_mut(..1) {
            initial.make_ascii_lowercase();
        }

        let is_trial = text.starts_with("switch ")
            || text.contains(", and watch ")
            || (text.starts_with("try ") && !text.starts_with("try to "));
        (self.has_controls && is_trial)
            || is_gesture(&text)
            || PAGE_PARTS.iter().any(|part| text.contains(part))
    }
}

/// Recognises "click it", "first click it" and "to crash A, click it".
fn is_gesture(sentence: &str) -> bool {
    let order = match sentence.split_once(' ') {
        Some(("first" | "then" | "or", rest)) => rest,
        Some(("to", rest)) => rest.split_once(", ").map_or(sentence, |(_, order)| order),
        _ => sentence,
    };
    GESTURES.iter().any(|gesture| order.starts_with(gesture))
}

/// Each sentence includes the space after it.
fn sentences(content: &[Inline]) -> Vec<Vec<Inline>> {
    let words = content.iter().flat_map(|inline| match inline {
        Inline::Text(text) => text.split_inclusive(' ').map(|word| Inline::Text(word.to_owned())).collect(),
        other => vec![other.clone()],
    });

    let mut sentences = Vec::new();
    let mut sentence = Vec::new();
    let mut text = String::new();
    for word in words {
        text += &plain(slice::from_ref(&word));
        sentence.push(word);
        if [". ", "? ", "! ", ".” ", ".) "].iter().any(|end| text.ends_with(end)) {
            sentences.push(std::mem::take(&mut sentence));
            text.clear();
        }
    }
    sentences.push(sentence);
    sentences
}
