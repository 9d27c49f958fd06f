//! The buttons above two branches that are compared.

use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::state::actions::Actions;
use crate::state::doc::DocumentAction;
use crate::state::preferences::PreferencesAction;

/// Renders the buttons that choose the comparison's layout, switch to the other branch, and end the comparison. `over`
/// is whether the branches are overlaid, or `None` if they cannot be.
pub fn compared(actions: &Actions, over: Option<bool>, id: u32, name: &str) -> Html {
    let close = Button::new(
        Sign::Cross,
        "End the comparison",
        actions.on_document_action(DocumentAction::Beside(None)),
    );
    let go = Button::new(
        Sign::Go,
        format!("Go to {name}"),
        actions.on_document_action(DocumentAction::Switch(id)),
    );
    let as_ = |word: &'static str, is_over: bool| {
        let pressed = if Some(is_over) == over { "true" } else { "false" };
        html! {
            <button type="button" class="sight" aria-pressed={pressed} title={format!("{word} (O)")}
                onclick={actions.preferring(PreferencesAction::Over(is_over))}>{ word }</button>
        }
    };
    html! {
        <span class="compared">
            <span class="sights" role="group" aria-label="Both branches" hidden={over.is_none()}>{ as_("Side by side", false) }{ as_("Over one another", true) }</span>
            { go.text("Go").class("quiet").html() }
            { close.class("quiet").html() }
        </span>
    }
}
