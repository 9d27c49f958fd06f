//! Prose: Markdown as a small tree. The renderer builds elements from it, so nothing in it can be interpreted as HTML.

use lightcone_sim::Ns;
use lightcone_sim::ids::EventId;
use pulldown_cmark::{Event, Tag, TagEnd};

use crate::asides::Aside;
use crate::error::TextError;
use crate::marks::Markup;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Block {
    Paragraph(Vec<Inline>),
    List { ordered: bool, items: Vec<Vec<Block>> },
    Quote(Vec<Block>),
    Code(String),
    Heading(Vec<Inline>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Inline {
    Text(String),
    Code(String),
    Emphasis(Vec<Inline>),
    Strong(Vec<Inline>),
    /// Without content, a pause, which is not shown.
    Link {
        to: Target,
        content: Vec<Inline>,
    },
    /// An author's mark, which is not shown.
    Mark(Markup),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// A moment of the run: `[the crash](at:2.4s)`.
    Moment(Ns),
    /// An event of the run: `[C asks](event:C:4)`.
    Event(EventId),
    /// Another route of the labs' page: `[the next](lab:raft/safety)`, `[the manual](manual:logs)`, `[try it](program:abd)`.
    Lab(String),
    /// An external `https` URL.
    Web(String),
    /// Diagram elements to highlight: `[B's requests](focus:RequestVote+from+B)`.
    Focus(Vec<String>),
}

impl Target {
    fn parse(link: &str) -> Result<Target, String> {
        let scheme = link.split_once(':');
        match scheme {
            Some(("at", time)) => Ok(Target::Moment(time.parse()?)),
            Some(("event", event)) => {
                event.parse().map(Target::Event).map_err(|error: lightcone_sim::ids::BadId| error.to_string())
            }
            Some(("focus", list)) if !list.is_empty() => Ok(Target::Focus(subjects(list))),
            Some(("lab", name)) => Ok(Target::Lab(name.to_owned())),
            Some((route @ ("manual" | "program"), name)) => Ok(Target::Lab(format!("{route}/{name}"))),
            Some(("https", _)) => Ok(Target::Web(link.to_owned())),
            _ => Err(format!(
                "`{link}` leads nowhere: links are `at:TIME`, `event:ID`, `focus:SUBJECT`, `lab:NAME`, `manual:PAGE`, `program:EXERCISE` or `https://…`"
            )),
        }
    }
}

/// Splits a `focus:` link at commas outside quotes. `+` stands for a space, and `%2B` for a plus.
fn subjects(list: &str) -> Vec<String> {
    let mut is_quoted = false;
    let parts = list.split(|sign| {
        is_quoted ^= sign == '"';
        sign == ',' && !is_quoted
    });
    parts.map(|subject| subject.replace('+', " ").replace("%2B", "+").trim().to_owned()).collect()
}

/// A Markdown element whose end tag is still to come.
enum OpenElement {
    Blocks(Vec<Block>),
    Items { ordered: bool, items: Vec<Vec<Block>> },
    Inlines(Vec<Inline>),
    Link(Target, Vec<Inline>),
}

pub(crate) struct Builder {
    open: Vec<OpenElement>,
    /// The fold of the outermost block that is being built.
    pub fold: Option<Aside>,
}

impl Builder {
    pub fn new() -> Builder {
        Builder { open: vec![OpenElement::Blocks(Vec::new())], fold: None }
    }

    pub fn is_between_blocks(&self) -> bool {
        self.open.len() == 1
    }

    /// Returns the blocks built since the last call.
    pub fn take(&mut self) -> Vec<Block> {
        match std::mem::replace(&mut self.open, vec![OpenElement::Blocks(Vec::new())]).pop() {
            Some(OpenElement::Blocks(blocks)) => blocks,
            _ => Vec::new(),
        }
    }

    pub fn take_in(&mut self, event: Event<'_>) -> Result<(), TextError> {
        match event {
            Event::Start(tag) => self.begin(tag)?,
            Event::End(tag) => self.end(tag),
            Event::Text(text) | Event::Html(text) | Event::InlineHtml(text) => {
                self.inline(Inline::Text(text.into_string()))
            }
            Event::Code(text) => self.inline(Inline::Code(text.into_string())),
            Event::SoftBreak | Event::HardBreak => self.inline(Inline::Text(" ".to_owned())),
            other => return Err(TextError::new(format!("labs have no {}", name_of(&other)))),
        }
        Ok(())
    }

    fn begin(&mut self, tag: Tag<'_>) -> Result<(), TextError> {
        self.open.push(match tag {
            Tag::List(first) => OpenElement::Items { ordered: first.is_some(), items: Vec::new() },
            Tag::Item | Tag::BlockQuote(_) => OpenElement::Blocks(Vec::new()),
            Tag::Paragraph
            | Tag::Heading { .. }
            | Tag::CodeBlock(_)
            | Tag::Emphasis
            | Tag::Strong
            | Tag::HtmlBlock => OpenElement::Inlines(Vec::new()),
            Tag::Link { dest_url, .. } => {
                let target = Target::parse(&dest_url).map_err(TextError::new)?;
                OpenElement::Link(target, Vec::new())
            }
            other => return Err(TextError::new(format!("labs have no {}", kind_of(&other)))),
        });
        Ok(())
    }

    fn end(&mut self, tag: TagEnd) {
        match (tag, self.open.pop()) {
            (TagEnd::Paragraph | TagEnd::HtmlBlock, Some(OpenElement::Inlines(content))) => {
                self.block(Block::Paragraph(content))
            }
            (TagEnd::Heading(_), Some(OpenElement::Inlines(content))) => self.block(Block::Heading(content)),
            (TagEnd::CodeBlock, Some(OpenElement::Inlines(content))) => {
                self.block(Block::Code(plain(&content)))
            }
            (TagEnd::Emphasis, Some(OpenElement::Inlines(content))) => self.inline(Inline::Emphasis(content)),
            (TagEnd::Strong, Some(OpenElement::Inlines(content))) => self.inline(Inline::Strong(content)),
            (TagEnd::Link, Some(OpenElement::Link(to, content))) => self.inline(Inline::Link { to, content }),
            (TagEnd::BlockQuote(_), Some(OpenElement::Blocks(blocks))) => self.block(Block::Quote(blocks)),
            (TagEnd::List(_), Some(OpenElement::Items { ordered, items })) => {
                self.block(Block::List { ordered, items })
            }
            (TagEnd::Item, Some(OpenElement::Blocks(blocks))) => {
                if let Some(OpenElement::Items { items, .. }) = self.open.last_mut() {
                    items.push(blocks);
                }
            }
            // Cannot happen: the parser emits matching start and end tags.
            _ => {}
        }
    }

    fn block(&mut self, mut block: Block) {
        if self.is_between_blocks()
            && let Some(aside) = self.fold.take()
        {
            aside.mark(&mut block);
        }
        if let Some(OpenElement::Blocks(blocks)) = self.open.last_mut() {
            blocks.push(block);
        }
    }

    pub fn inline(&mut self, inline: Inline) {
        match self.open.last_mut() {
            Some(OpenElement::Inlines(content) | OpenElement::Link(_, content)) => append(content, inline),
            // A tight list has text with no paragraph around it.
            Some(OpenElement::Blocks(blocks)) => match (blocks.last_mut(), inline) {
                (Some(Block::Paragraph(content)), inline) => content.push(inline),
                (_, inline) => blocks.push(Block::Paragraph(vec![inline])),
            },
            _ => {}
        }
    }
}

/// Joins adjacent texts, so that a term of several words is found in one piece.
pub(crate) fn append(content: &mut Vec<Inline>, inline: Inline) {
    match (content.last_mut(), inline) {
        (Some(Inline::Text(before)), Inline::Text(more)) => before.push_str(&more),
        (_, inline) => content.push(inline),
    }
}

pub(crate) fn plain(content: &[Inline]) -> String {
    let text = |inline: &Inline| match inline {
        Inline::Text(text) | Inline::Code(text) => text.clone(),
        Inline::Emphasis(content) | Inline::Strong(content) | Inline::Link { content, .. } => plain(content),
        Inline::Mark(_) => String::new(),
    };
    content.iter().map(text).collect()
}

pub fn paragraphs(prose: &[Block]) -> Vec<String> {
    let of = |block: &Block| match block {
        Block::Paragraph(content) | Block::Heading(content) => vec![plain(content)],
        Block::Code(text) => vec![text.clone()],
        Block::Quote(blocks) => paragraphs(blocks),
        Block::List { items, .. } => items.iter().flat_map(|item| paragraphs(item)).collect(),
    };
    prose.iter().flat_map(of).filter(|text| !text.is_empty()).collect()
}

pub(crate) fn focus_links(block: &Block) -> Vec<&[String]> {
    fn within(inline: &Inline) -> Vec<&[String]> {
        match inline {
            Inline::Link { to: Target::Focus(subjects), .. } => vec![subjects],
            Inline::Emphasis(content) | Inline::Strong(content) => content.iter().flat_map(within).collect(),
            _ => Vec::new(),
        }
    }
    match block {
        Block::Paragraph(content) | Block::Heading(content) => content.iter().flat_map(within).collect(),
        Block::Quote(blocks) => blocks.iter().flat_map(focus_links).collect(),
        Block::List { items, .. } => items.iter().flatten().flat_map(focus_links).collect(),
        Block::Code(_) => Vec::new(),
    }
}

/// Parses only Markdown links of the form `[title](https://…)`. The rest stays plain text.
pub fn linked(text: &str) -> Vec<Inline> {
    const BETWEEN: &str = "](https://";
    let Some(between) = text.find(BETWEEN) else { return vec![Inline::Text(text.to_owned())] };
    let after = between + "](".len();
    let (Some(start), Some(length)) = (text[..between].rfind('['), text[after..].find(')')) else {
        return vec![Inline::Text(text.to_owned())];
    };
    let title = Inline::Text(text[start + 1..between].to_owned());
    let link = Inline::Link { to: Target::Web(text[after..after + length].to_owned()), content: vec![title] };
    let rest = linked(&text[after + length + 1..]);
    [Inline::Text(text[..start].to_owned()), link].into_iter().chain(rest).collect()
}

/// The number of characters that an audience can read at a glance.
const MAX_GLANCE_CHARS: usize = 150;

/// Shortens prose to the first paragraph's opening sentences: as many as fit in 150 characters, and at least one.
/// Always extends to the paragraph's first link to a moment or event, since that sentence describes the picture.
pub fn summed_up(prose: &[Block]) -> String {
    let first = paragraphs(prose).into_iter().next().unwrap_or_default();
    let moment_end = moment_link_text(prose).and_then(|words| Some(first.find(&words)? + words.len()));
    let sentence_end = |at: usize| ends(&first).into_iter().find(|&end| end >= at).unwrap_or(first.len());
    let end = lead_length(&first).max(moment_end.map_or(0, sentence_end));
    first[..end].to_owned()
}

fn moment_link_text(prose: &[Block]) -> Option<String> {
    let Some(Block::Paragraph(content)) = prose.first() else { return None };
    content.iter().find_map(|part| match part {
        Inline::Link { to: Target::Moment(_) | Target::Event(_), content } => Some(plain(content)),
        _ => None,
    })
}

/// The byte offsets at which sentences end.
fn ends(text: &str) -> Vec<usize> {
    let ends = text.match_indices(['.', '?', '!']).map(|(at, _)| at + 1);
    // Require a following space or the end of the text, to skip `1.A` and `2.5 s`.
    ends.filter(|&end| text[end..].chars().next().is_none_or(char::is_whitespace)).collect()
}

/// The byte length of the opening sentences that fit in `MAX_GLANCE_CHARS`, or else of the first sentence.
fn lead_length(first: &str) -> usize {
    let ends = ends(first);
    let end =
        ends.iter().rev().find(|&&end| first[..end].chars().count() <= MAX_GLANCE_CHARS).or(ends.first());
    end.copied().unwrap_or(first.len())
}

fn name_of(event: &Event<'_>) -> &'static str {
    match event {
        Event::Rule => "rules",
        Event::FootnoteReference(_) => "footnotes",
        Event::TaskListMarker(_) => "task lists",
        _ => "formulas",
    }
}

fn kind_of(tag: &Tag<'_>) -> &'static str {
    match tag {
        Tag::Image { .. } => "images: a lab shows the run itself",
        Tag::Table(_) => "tables",
        _ => "such parts",
    }
}
