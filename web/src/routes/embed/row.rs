//! The row below the diagram: a few buttons, the step, and a caption.

use lightcone_sim::order::Key;
use yew::prelude::*;

use crate::base::dom;
use crate::base::fetch::at_hand;
use crate::base::icons::{Sign, icon};
use crate::base::parts::button::Button;
use crate::routes::embed::content::Content;
use crate::routes::embed::options::Options;
use crate::routes::embed::view::Ask;
use crate::state::doc::OpenDocument;
use crate::state::link;
use crate::state::view_state::ViewState;

/// Above this many steps, the total is not shown.
const MAX_SHOWN_TOTAL: usize = 99;

/// A caption. Any part may be empty.
#[derive(Clone, Default)]
pub struct Words {
    pub heading: String,
    pub text: AttrValue,
    /// A demo's question about the next step.
    pub question: String,
}

pub struct Row<'a> {
    /// (current step from 1, number of steps)
    pub place: (usize, usize),
    /// During a what-if, the label of the button that ends it.
    pub way_back: Option<&'static str>,
    pub now: Key,
    pub playing: bool,
    pub can_undo: bool,
    pub words: Words,
    /// An error to show instead of the caption.
    pub trouble: Option<AttrValue>,
    pub options: &'a Options,
}

/// `whole` returns the URL for the "Open the whole page" link.
pub fn row(shown: Row<'_>, execute: &Callback<Ask>, whole: Callback<(), String>) -> Html {
    let Row {
        place: (step, steps),
        way_back,
        now,
        playing,
        can_undo,
        words: Words { heading, text, question },
        trouble,
        options,
    } = shown;
    let is_bad = trouble.is_some();
    let text = trouble.unwrap_or(text);
    let press = |ask: Ask| {
        let execute = execute.clone();
        Callback::from(move |_: MouseEvent| execute.emit(ask.clone()))
    };
    let (sign, label) = if playing { (Sign::Pause, "Pause") } else { (Sign::Play, "Play") };
    // The URL encodes the current run, so build it on click.
    let onclick = Callback::from(move |event: MouseEvent| {
        if let Some(anchor) =
            event.target_dyn_into::<web_sys::Element>().and_then(|target| target.closest("a").ok()?)
        {
            let _ = anchor.set_attribute("href", &whole.emit(()));
        }
    });
    // Hide the total when it is large, as when every event is a step.
    let place = if steps > MAX_SHOWN_TOTAL { step.to_string() } else { format!("{step} of {steps}") };
    html! {
        <footer class="embed-row" data-now={now.to_string()}>
            <div class="embed-keys" role="group" aria-label="Steps" hidden={!options.controls}>
                { Button::new(Sign::StepBack, "Back", press(Ask::Previous)).hint("←").class("quiet").disabled(step <= 1 && way_back.is_none()).html() }
                { Button::new(sign, label, press(Ask::Play(None))).hint("Space").class("quiet").html() }
                { Button::new(Sign::Step, "Forward", press(Ask::Next)).hint("→").class("quiet").disabled(step >= steps && way_back.is_none()).html() }
                <output class="embed-place" aria-label="Step" hidden={way_back.is_some()}>{ place }</output>
                <span hidden={!can_undo}>{ Button::new(Sign::Undo, "Undo", press(Ask::Undo)).hint("Ctrl+Z").class("quiet").html() }</span>
            </div>
            <button type="button" class="button strong" hidden={way_back.is_none()} onclick={press(Ask::GoTo(step))}>{ way_back }</button>
            <div class="embed-words" hidden={!options.caption && !is_bad} aria-live="polite">
                <b hidden={heading.is_empty() || is_bad}>{ heading }</b>
                <span class={is_bad.then_some("wrong")}>{ text }</span>
                if !question.is_empty() && !is_bad {
                    <strong class="embed-question">{ format!(" {question}") }</strong>
                }
            </div>
            <div class="embed-end" hidden={!options.controls}>
                if dom::has_full_screen() {
                    { Button::new(Sign::Fit, "Full screen", press(Ask::FillScreen)).hint("v").class("quiet").html() }
                }
                <a class="button quiet embed-whole" href={dom::page()} target="_blank" rel="noopener"
                    title="Open the whole page" aria-label="Open the whole page" {onclick}>{ icon(Sign::Go) }</a>
            </div>
        </footer>
    }
}

/// Returns the URL of the full page: the labs page for an unedited lab, and otherwise the sandbox with the current run.
pub fn whole(content: &Content, step: usize, doc: &OpenDocument, states: bool) -> String {
    let page = dom::page();
    match content {
        Content::Lab(id, _) if !doc.can_undo() && at_hand().is_none() => {
            let folder = page.rsplit_once('/').map_or("", |(folder, _)| folder);
            format!("{folder}/labs/#{id}/{}", step + 1)
        }
        Content::Lab(..) => format!("{page}#{}", link::fragment(&link::document(doc, &ViewState::default()))),
        Content::Run(document) => {
            let view_state =
                ViewState { story: Some(doc.is_story()), states, ..ViewState::from_map(&document.view) };
            format!("{page}#{}", link::fragment(&link::document(doc, &view_state)))
        }
    }
}
