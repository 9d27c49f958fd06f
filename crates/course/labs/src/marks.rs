//! An author's marks. `<page>…</page>` surrounds a *direction*: text that tells the reader how to work the page, such
//! as "Click A". `<!-- fold: limits -->` precedes an *aside*, which the page folds away.

use std::collections::BTreeMap;

use pulldown_cmark::{Event, Tag, TagEnd};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::asides::Aside;
use crate::error::TextError;
use crate::lab::Step;
use crate::prose::{Builder, Inline, plain};

const OPEN: &str = "<page>";
const CLOSE: &str = "</page>";

/// The tags around a direction for the page. They are no part of a lab's text.
pub(crate) const DIRECTION_TAGS: [&str; 2] = [OPEN, CLOSE];

const UNCLOSED_TAG_ERROR: &str = "this `<page>` is not closed: write `</page>` in the same paragraph";
const UNOPENED_TAG_ERROR: &str = "this `</page>` has no `<page>` before it";
const NESTED_TAG_ERROR: &str = "`<page>` and `</page>` cannot stand inside a heading, a link or emphasis";
const TAG_ALONE_ERROR: &str = "write `<page>` and `</page>` on the same line as the direction's words";
const STRAY_FOLD: &str =
    "a fold's mark goes on a line of its own, before a paragraph or a whole list of a step";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Markup {
    Direction,
    /// The start of a direction that was guessed from its wording, in a lab of format 1, which has no marks.
    GuessedDirection,
    DirectionEnd,
    Fold(Aside),
    /// Marks a paragraph inside a list that is folded away as a whole.
    ListFold(Aside),
}

/// For each text of a question or a task that contains directions, maps the plain text to the same text with its marks.
pub(crate) type MarkedTexts = BTreeMap<String, Vec<Inline>>;

/// Reads the marks among a lab's Markdown events. Positions are byte offsets in the Markdown.
#[derive(Default)]
pub(crate) struct MarkReader {
    /// The position of the `<page>` that is still to be closed.
    open: Option<usize>,
    /// A fold that waits for its block, and its position.
    fold: Option<(Aside, usize)>,
    /// The number of open elements that cannot hold a mark.
    depth: usize,
}

impl MarkReader {
    /// Returns whether the event was a mark, and so is no text. `source` is the event's Markdown.
    pub fn read(
        &mut self,
        event: &Event<'_>,
        source: &str,
        at: usize,
        prose: &mut Builder,
    ) -> Result<bool, TextError> {
        match event {
            Event::InlineHtml(tag) if DIRECTION_TAGS.contains(&&**tag) => {
                prose.inline(self.tag(tag, at)?);
                return Ok(true);
            }
            Event::Start(Tag::Heading { .. }) if has_tag(source) => return Err(error(at, NESTED_TAG_ERROR)),
            Event::Html(line) if has_tag(line) => return Err(error(at, TAG_ALONE_ERROR)),
            Event::Html(line) | Event::InlineHtml(line) if line.contains("<!-- fold:") => {
                return Err(error(at, STRAY_FOLD));
            }

            Event::Start(Tag::Emphasis | Tag::Strong | Tag::Link { .. }) => self.depth += 1,
            Event::End(TagEnd::Emphasis | TagEnd::Strong | TagEnd::Link) => self.depth -= 1,
            Event::Start(Tag::Paragraph | Tag::List(_)) if self.fold.is_some() => {
                prose.fold = self.fold.take().map(|(aside, _)| aside);
            }
            Event::Start(_) | Event::End(_) => self.finish()?,
            _ => {}
        }
        Ok(false)
    }

    pub fn fold(&mut self, name: &str, at: usize) -> Result<(), TextError> {
        self.finish()?;
        self.fold = Some((Aside::named(name).map_err(|why| error(at, &why))?, at));
        Ok(())
    }

    /// Fails if a mark is incomplete.
    pub fn finish(&self) -> Result<(), TextError> {
        match (self.open, self.fold) {
            (Some(at), _) => Err(error(at, UNCLOSED_TAG_ERROR)),
            (_, Some((_, at))) => Err(error(at, STRAY_FOLD)),
            _ => Ok(()),
        }
    }

    fn tag(&mut self, tag: &str, at: usize) -> Result<Inline, TextError> {
        if self.depth > 0 {
            return Err(error(at, NESTED_TAG_ERROR));
        }
        if tag == CLOSE {
            self.open.take().ok_or_else(|| error(at, UNOPENED_TAG_ERROR))?;
            return Ok(Inline::Mark(Markup::DirectionEnd));
        }

        self.finish()?;
        self.open = Some(at);
        Ok(Inline::Mark(Markup::Direction))
    }
}

/// Checks the marks in the TOML of a head or a block.
pub(crate) fn check_toml(source: &str) -> Result<(), TextError> {
    // The block's own reader reports bad TOML.
    let Some(Ok(table)) = has_tag(source).then(|| DeTable::parse(source)) else { return Ok(()) };
    table.get_ref().iter().try_for_each(|(key, value)| check_value(key.get_ref(), value))
}

fn check_value(key: &str, value: &Spanned<DeValue<'_>>) -> Result<(), TextError> {
    let at = value.span().start;
    match (key, value.get_ref()) {
        ("scenario" | "params" | "script" | "also" | "solution" | "if" | "when" | "that", _) => Ok(()),
        ("question" | "because" | "ask" | "goal" | "hint", DeValue::String(text)) => {
            parse_text(text).map(drop).map_err(|bad| error(at, &bad.text))
        }
        (_, DeValue::String(text)) if has_tag(text) => Err(error(
            at,
            &format!("`{key}` takes no `<page>`: only `question`, `because`, `ask`, `goal` and `hint` do"),
        )),
        (_, DeValue::Array(values)) => values.iter().try_for_each(|value| check_value(key, value)),
        (_, DeValue::Table(table)) => {
            table.iter().try_for_each(|(key, value)| check_value(key.get_ref(), value))
        }
        _ => Ok(()),
    }
}

/// Parses the marks in a text that is not Markdown.
pub(crate) fn parse_text(text: &str) -> Result<Vec<Inline>, TextError> {
    let mut reader = MarkReader::default();
    let mut content = Vec::new();
    for part in text.split_inclusive('>') {
        let tag = DIRECTION_TAGS.into_iter().find(|tag| part.ends_with(tag));
        content.push(Inline::Text(part[..part.len() - tag.map_or(0, str::len)].to_owned()));
        content.extend(tag.map(|tag| reader.tag(tag, 0)).transpose()?);
    }
    reader.finish()?;
    Ok(content)
}

impl Step {
    /// Visits each text of the question and the task that may have directions.
    fn each_text(&mut self, mut visit: impl FnMut(&mut String, &mut MarkedTexts)) {
        if let Some(prediction) = &mut self.prediction {
            let reasons = prediction.choices.iter_mut().map(|choice| &mut choice.because);
            for text in reasons.chain([&mut prediction.question]) {
                visit(text, &mut prediction.marked_texts);
            }
        }
        if let Some(task) = &mut self.task {
            let optional = [&mut task.hint, &mut task.question, &mut task.because, &mut task.success];
            for text in optional.into_iter().flatten().chain([&mut task.goal]) {
                visit(text, &mut task.marked_texts);
            }
        }
    }

    /// Calls `find` on each text of the question and the task. If the result marks a direction, stores it among the
    /// marked texts, and replaces the text with its plain form.
    pub(crate) fn mark_texts(&mut self, find: impl Fn(&str) -> Option<Vec<Inline>>) {
        self.each_text(|text, marked| {
            if let Some(content) = find(text).filter(|it| it.contains(&Inline::Mark(Markup::DirectionEnd))) {
                *text = plain(&content);
                marked.insert(text.clone(), content);
            }
        });
    }
}

fn has_tag(text: &str) -> bool {
    DIRECTION_TAGS.iter().any(|tag| text.contains(tag))
}

fn error(at: usize, text: &str) -> TextError {
    TextError { at: Some(at), text: text.to_owned() }
}
