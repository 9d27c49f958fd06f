//! Decides whether and where the protocol's pseudocode stands: a strip below the diagram, or a card beside it. Both load
//! on demand. A sign names the rule that is switched off.

mod card;
mod event;
mod sign;
mod strip;
mod violation;

use gloo::utils::document;
use yew::prelude::*;

use self::card::RuleCard;
pub use self::card::{CSS, line};
pub use self::event::use_explained_event;
pub use self::sign::RuleSign;
use self::strip::RuleStrip;
use crate::base::lazy::{self, Lazy};
use crate::state::config::Config;
use crate::state::doc::OpenDocument;
use crate::state::picture::Picture;
use crate::state::view_state::ViewState;

/// The card's name among a lab's or a link's panels.
const PANEL: &str = "rule";

lazy::chunk! {
    /// The whole card (`true`), or its deciding lines.
    static CARD: rule_card(bool) = |&is_whole| if is_whole { html! { <RuleCard /> } } else { html! { <RuleStrip /> } };
}

/// The number of columns that fit beside a diagram without crowding it.
pub fn spare_columns(width_px: f64) -> u8 {
    u8::from(width_px >= 1_100.0) + u8::from(width_px >= 1_700.0)
}

/// Whether the reader, a link or a lab asks for the card. `by_default` applies if none of them says.
pub fn is_wanted(doc: &OpenDocument, view_state: &ViewState, is_cramped: bool, by_default: bool) -> bool {
    let is_listed = view_state.panels.iter().flatten().any(|name| name == PANEL);
    view_state.rule.unwrap_or(by_default || (is_listed && !is_cramped))
        && doc.run.session().pseudocode().is_some()
}

/// Whether the strip of pseudocode is shown by default: in the diagram of a single run that nobody has prepared. In a
/// prepared scene, the author has chosen what is shown.
pub fn is_usual(config: &Config, doc: &OpenDocument, view_state: &ViewState) -> bool {
    let is_prepared = config.is_hosted || view_state.panels.is_some() || view_state.lesson.is_some();
    !is_prepared && Picture::of(doc, view_state).is_diagram() && doc.branches.shown().is_none()
}

pub fn is_shown() -> bool {
    document().query_selector(".rule-place, .rule-strip, .programming").is_ok_and(|place| place.is_some())
}

/// The card's box, for a `.main` in a page of class `ruled`. It has its size before the card has loaded.
pub fn place() -> Html {
    html! { <div class="rule-place"><Lazy part={CARD.with(true)} /></div> }
}

/// The box of the deciding lines, which stands beside the sentence.
pub fn strip() -> Html {
    html! { <div class="rule-strip" role="group" aria-label="Deciding rule"><Lazy part={CARD.with(false)} /></div> }
}
