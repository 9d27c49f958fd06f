//! Renders a lab's prose from its syntax tree, so a lab cannot inject HTML.

use std::cell::RefCell;
use std::cmp::Reverse;

use lightcone_labs::{Block, Inline, Step, Target, Term};
use lightcone_sim::Ns;
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::routes::lab::place::Place;
use yew::prelude::*;

use crate::step::focus_links::FocusLink;

/// The target of a link into the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Spot {
    Moment(Ns),
    /// An explorer search, given as the arguments of `lightcone explore`.
    Search(String),
}

const EXPLORE_COMMAND_PREFIX: &str = "lightcone explore ";

/// Renders prose, and explains each term at its first use.
pub struct ProseRenderer<'a> {
    onspot: &'a Callback<Spot>,
    /// The terms that are still to be explained.
    terms: RefCell<Vec<&'static Term>>,
    has_links: bool,
    /// The step that the prose belongs to. The blocks that it marks as asides are rendered collapsed.
    step: Option<&'a Step>,
}

impl<'a> ProseRenderer<'a> {
    /// `terms` are the terms that this prose introduces.
    pub fn new(onspot: &'a Callback<Spot>, terms: &[&'static Term]) -> ProseRenderer<'a> {
        ProseRenderer { onspot, terms: RefCell::new(terms.to_vec()), has_links: true, step: None }
    }

    pub fn folding(self, step: &'a Step) -> ProseRenderer<'a> {
        ProseRenderer { step: Some(step), ..self }
    }

    /// Renders blocks keyed by index, which is safe because prose never changes.
    pub fn blocks(&self, blocks: &[Block]) -> Html {
        self.blocks_with(blocks, |_| None)
    }

    /// Like `blocks`, but inserts `between(n)` after the first `n` blocks.
    pub(crate) fn blocks_with(&self, blocks: &[Block], between: impl Fn(usize) -> Option<Html>) -> Html {
        let at = |index: usize| {
            let more =
                between(index).map(|more| html! { <div key={format!("before {index}")}>{ more }</div> });
            more.into_iter().chain(blocks.get(index).map(|one| self.folded(index, one)))
        };
        html! { <div class="blocks">{ for (0..=blocks.len()).flat_map(at) }</div> }
    }

    fn folded(&self, key: usize, block: &Block) -> Html {
        let content = self.block(key, block);
        let Some(label) = self.step.and_then(|step| step.aside(block)) else { return content };
        html! { <details key={key.to_string()} class="aside"><summary>{ label }</summary>{ content }</details> }
    }

    fn block(&self, key: usize, block: &Block) -> Html {
        let key = key.to_string();
        let items = |items: &[Vec<Block>]| -> Html {
            let items = items.iter().enumerate();
            items.map(|(key, item)| html! { <li key={key.to_string()}>{ self.blocks(item) }</li> }).collect()
        };
        match block {
            Block::Paragraph(content) => html! { <p {key}>{ self.inlines(content) }</p> },
            Block::Heading(content) => html! { <h3 {key}>{ self.inlines(content) }</h3> },
            Block::Quote(content) => html! { <blockquote {key}>{ self.blocks(content) }</blockquote> },
            Block::Code(text) => html! { <pre {key} tabindex="0"><code translate="no">{ text }</code></pre> },
            Block::List { ordered: true, items: list } => html! { <ol {key}>{ items(list) }</ol> },
            Block::List { ordered: false, items: list } => html! { <ul {key}>{ items(list) }</ul> },
        }
    }

    pub fn inlines(&self, content: &[Inline]) -> Html {
        let pieces = content.iter().enumerate();
        pieces.map(|(key, one)| html! { <span key={key.to_string()}>{ self.inline(one) }</span> }).collect()
    }

    fn inline(&self, inline: &Inline) -> Html {
        match inline {
            Inline::Text(text) => self.text(text),
            Inline::Code(text) if self.has_links && text.starts_with(EXPLORE_COMMAND_PREFIX) => {
                explore_button(text, self.onspot)
            }
            Inline::Code(text) => html! { <code translate="no">{ text }</code> },
            // A link without text is the author's marker for a pause (see `lab/build_up.rs`), and renders nothing.
            Inline::Mark(_) => Html::default(),
            Inline::Link { content, .. } if content.is_empty() => Html::default(),
            Inline::Emphasis(content) => html! { <em>{ self.inlines(content) }</em> },
            Inline::Strong(content) => html! { <strong>{ self.inlines(content) }</strong> },
            Inline::Link { content, .. } if !self.has_links => self.inlines(content),
            // Explain no terms inside a link: that would nest buttons.
            Inline::Link { to, content } => {
                link(to, ProseRenderer::new(self.onspot, &[]).inlines(content), self.onspot)
            }
        }
    }

    fn text(&self, text: &str) -> Html {
        let found = {
            let terms = self.terms.borrow();
            let places = terms.iter().filter_map(|&term| Some((term.place_in(text)?, term)));
            places.min_by_key(|(at, _)| (at.start, Reverse(at.end)))
        };
        let Some((at, found)) = found else { return html! { <span>{ text }</span> } };
        self.terms.borrow_mut().retain(|term| *term != found);
        let term = term(&text[at.clone()], found);
        html! { <span>{ &text[..at.start] }{ term }{ self.text(&text[at.end..]) }</span> }
    }

    /// Renders a short text, such as a question or an answer. Spans between asterisks or backticks are emphasised.
    pub fn marked(&self, text: &str) -> Html {
        let mut stressed = false;
        let parts = text.split_inclusive(['*', '`']).enumerate().map(|(key, part)| {
            let words = self.text(part.trim_end_matches(['*', '`']));
            let is_stressed = stressed;
            stressed ^= part.ends_with(['*', '`']);
            let key = key.to_string();
            if is_stressed {
                html! { <em {key}>{ words }</em> }
            } else {
                html! { <span {key}>{ words }</span> }
            }
        });
        html! { <span class="marked">{ for parts }</span> }
    }
}

/// Renders `lightcone explore raft --set amnesias=1` as the button "Explore raft, amnesias=1", which runs that search.
fn explore_button(command: &str, onspot: &Callback<Spot>) -> Html {
    let question = command.trim_start_matches(EXPLORE_COMMAND_PREFIX);
    let arguments: Vec<&str> =
        question.split(" --").map(|flag| flag.strip_prefix("set ").unwrap_or(flag)).collect();
    let label = format!("Explore {}", arguments.join(", "));
    let spot = Spot::Search(question.to_owned());
    let onclick = onspot.reform(move |_: MouseEvent| spot.clone());
    html! { <button type="button" class="run-search" title={format!("Runs here. In a terminal: {command}")} {onclick}>{ icon(Sign::Play) }{ label }</button> }
}

/// Renders a term as a button with its definition in a popover.
fn term(word: &str, term: &'static Term) -> Html {
    let name = term.names.first().map_or(word, String::as_str);
    let id = format!("term-{}", name.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "-"));
    html! {
        <>
            <dfn><button type="button" class="spot term" popovertarget={id.clone()} title={term.meaning.clone()}>{ word }</button></dfn>
            <span {id} popover="auto" role="note" class="term-note"><strong>{ name }</strong>{ ": " }{ &term.meaning }</span>
        </>
    }
}

fn link(to: &Target, content: Html, onspot: &Callback<Spot>) -> Html {
    match to {
        &Target::Moment(at) => {
            let onclick = onspot.reform(move |_: MouseEvent| Spot::Moment(at));
            html! { <button type="button" class="spot" title="Move the playhead there" {onclick}>{ content }</button> }
        }
        Target::Event(_) | Target::Focus(_) => html! { <FocusLink to={to.clone()}>{ content }</FocusLink> },
        Target::Lab(id) => {
            let href = Place::Lab { id: id.clone(), step: 0 }.fragment();
            html! { <a {href}>{ content }</a> }
        }
        // The parser accepts only https URLs.
        Target::Web(href) => {
            html! { <a href={href.clone()} target="_blank" rel="noopener">{ content }</a> }
        }
    }
}

pub(crate) fn unlinked(blocks: &[Block]) -> Html {
    let onspot = Callback::noop();
    ProseRenderer { has_links: false, ..ProseRenderer::new(&onspot, &[]) }.blocks(blocks)
}

pub fn marked(text: &str) -> Html {
    explained(text, &[])
}

pub fn explained(text: &str, terms: &[&'static Term]) -> Html {
    ProseRenderer::new(&Callback::noop(), terms).marked(text)
}
