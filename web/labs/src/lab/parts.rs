//! Chooses the visible pane when text and run do not fit side by side.

use yew::prelude::*;

/// The panes that are visible in a narrow window.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Parts {
    Text,
    /// The text above, the run below.
    Both,
    Run,
}

impl Parts {
    pub fn class(self) -> &'static str {
        match self {
            Parts::Text => "only-text",
            Parts::Both => "both",
            Parts::Run => "only-run",
        }
    }
}

/// Renders the pane switcher, which is visible only in narrow windows.
pub fn choose_parts(parts: &UseStateHandle<Parts>) -> Html {
    let one = |part: Parts, word: &'static str| {
        let set = parts.setter();
        let pressed = if **parts == part { "true" } else { "false" };
        html! { <button key={word} type="button" class="button quiet" aria-pressed={pressed} onclick={move |_| set.set(part)}>{ word }</button> }
    };
    html! {
        <div class="parts" role="group" aria-label="In sight">
            { one(Parts::Text, "Text") }{ one(Parts::Both, "Both") }{ one(Parts::Run, "Run") }
        </div>
    }
}
