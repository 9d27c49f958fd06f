//! A lab's text for slides and handouts: without the sentences that tell a reader how to work the page.

use crate::lab::{Lab, Step};
use crate::marks::{MarkedTexts, Markup};
use crate::prose::{Block, Inline, paragraphs, plain};

impl Lab {
    /// Returns the lab without its directions for the page. A paragraph may become empty, but keeps its place, since
    /// pauses, controls and charts count paragraphs.
    pub fn for_audience(&self) -> Lab {
        Filter::default().lab(self.clone())
    }

    /// The sentences that [`Lab::for_audience`] leaves out.
    pub fn directions(&self) -> Vec<String> {
        let mut filter = Filter::default();
        filter.lab(self.clone());
        filter.directions
    }

    /// A warning for exports that lists the sentences left out because they look like directions. Only a lab of format
    /// 1 has such guesses. `None` if there are none.
    pub fn export_warning(&self) -> Option<String> {
        let mut filter = Filter::default();
        filter.lab(self.clone());
        (filter.has_guesses && !filter.directions.is_empty()).then(|| {
            format!(
                "The slides leave out these sentences, which read like directions for the page: “{}” To choose \
                 yourself, set `format = 2` and write <page>…</page> around each direction.",
                filter.directions.join("” “")
            )
        })
    }
}

#[derive(Default)]
struct Filter {
    directions: Vec<String>,
    has_guesses: bool,
}

impl Filter {
    fn lab(&mut self, mut lab: Lab) -> Lab {
        self.blocks(&mut lab.intro);
        for step in &mut lab.steps {
            self.step(step);
        }
        lab
    }

    fn step(&mut self, step: &mut Step) {
        self.blocks(&mut step.prose);
        self.blocks(&mut step.after);

        if let Some(prediction) = &mut step.prediction {
            self.shorten(&mut prediction.question, &prediction.marked_texts);
            for choice in &mut prediction.choices {
                self.shorten(&mut choice.because, &prediction.marked_texts);
            }
        }
        if let Some(task) = &mut step.task {
            self.shorten(&mut task.goal, &task.marked_texts);
            for text in [&mut task.hint, &mut task.question, &mut task.because] {
                *text = text.as_deref().and_then(|text| self.rest(text, &task.marked_texts));
            }
        }
    }

    /// Removes the directions for the page from a question or a goal. If nothing would remain, the text stays whole,
    /// because the slide needs it.
    fn shorten(&mut self, text: &mut String, marked: &MarkedTexts) {
        let count = self.directions.len();
        match self.rest(text, marked) {
            Some(rest) => *text = rest,
            None => self.directions.truncate(count),
        }
    }

    fn rest(&mut self, text: &str, marked: &MarkedTexts) -> Option<String> {
        let mut content = marked.get(text).cloned().unwrap_or_else(|| vec![Inline::Text(text.to_owned())]);
        self.paragraph(&mut content);
        Some(plain(&content).trim_end().to_owned()).filter(|rest| !rest.is_empty())
    }

    fn blocks(&mut self, blocks: &mut [Block]) {
        for block in blocks {
            match block {
                Block::Paragraph(content) => self.paragraph(content),
                Block::Quote(blocks) => self.blocks(blocks),
                Block::List { items, .. } => {
                    items.iter_mut().for_each(|item| self.blocks(item));
                    items.retain(|item| item.is_empty() || !paragraphs(item).is_empty());
                }
                Block::Code(_) | Block::Heading(_) => {}
            }
        }
    }

    fn paragraph(&mut self, content: &mut Vec<Inline>) {
        let mut is_after_space = true;
        let mut inlines = std::mem::take(content).into_iter().peekable();
        while let Some(inline) = inlines.next() {
            if !matches!(inline, Inline::Mark(Markup::Direction | Markup::GuessedDirection)) {
                let last = plain(std::slice::from_ref(&inline)).pop();
                is_after_space = last.map_or(is_after_space, char::is_whitespace);
                content.push(inline);
                continue;
            }

            let end = Inline::Mark(Markup::DirectionEnd);
            let mut direction: Vec<Inline> = inlines.by_ref().take_while(|inline| *inline != end).collect();
            self.directions.push(plain(&direction).trim().to_owned());
            self.has_guesses |= inline == Inline::Mark(Markup::GuessedDirection);

            // Keep the folds and the pauses that were inside the direction.
            direction.retain(|inline| match inline {
                Inline::Link { content, .. } => content.is_empty(),
                other => matches!(other, Inline::Mark(_)),
            });
            content.extend(direction);
            if is_after_space && let Some(Inline::Text(next)) = inlines.peek_mut() {
                *next = next.trim_start().to_owned();
            }
        }
        content.retain(|inline| !matches!(inline, Inline::Text(text) if text.is_empty()));
    }
}
