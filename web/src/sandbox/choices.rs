//! Lists pending messages and timers for an audience to choose from, in views that cannot show them as buttons at the
//! lanes.

use gloo::utils::document;
use lightcone_sim::Action;
use lightcone_sim::session::{Pending, PendingItem};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::render::epoch;
use crate::state::actions::Actions;
use crate::state::doc::{Intervention, OpenDocument};
use crate::state::{gesture, words};

/// The maximum number of choices listed.
const MAX_LISTED_CHOICES: usize = 60;

/// Renders the list. Clicking a choice delivers the message or fires the timer.
pub fn choices(actions: &Actions, doc: &OpenDocument) -> Html {
    let session = doc.run.session();
    let row = |pending: &Pending| {
        let (key, way, is_cut, happen, (word, lose)) = match pending.what {
            PendingItem::Message { id, to } => (
                id.to_string(),
                words::route(&doc.scenario, id, to),
                gesture::is_cut(&*session, id, doc.now),
                Intervention::Deliver(id),
                ("Lose", Action::Drop { message: id }),
            ),
            PendingItem::Timer(timer) => (
                timer.to_string(),
                words::name(&doc.scenario, timer.node),
                false,
                Intervention::Fire(timer),
                ("Suppress", Action::Suppress { timer }),
            ),
        };
        html! {
            <li {key} class={classes!(epoch::class_in(&*session, pending.epoch), matches!(pending.what, PendingItem::Timer(_)).then_some("timer"))}>
                <button type="button" class="next-choice" disabled={is_cut} onclick={actions.acting(happen)}>
                    <b translate="no">{ &way }</b>{ " " }<bdi>{ &pending.label }</bdi>
                </button>
                { Button::new(Sign::Cross, format!("{word} {way} {}", pending.label), actions.now(lose)).class("quiet").html() }
            </li>
        }
    };
    let pending = gesture::pending(&*session, doc.now);
    html! {
        <section key="choices" class="next-choices" aria-label="Choose the next message">
            <h2>{ if pending.is_empty() { "Nothing is under way." } else { "What happens next?" } }</h2>
            <ul>{ for pending.iter().take(MAX_LISTED_CHOICES).map(row) }</ul>
        </section>
    }
}

/// Focuses the next or previous choice, in the first list that has any.
pub(crate) fn focus_choice(is_down: bool) {
    let lists = [
        ".sheet .inbox-choice:enabled",
        ".inbox-choice:enabled",
        ".next-choice:enabled",
        // The buttons of the *Next* panel. Skip them during a presentation, which hides that panel.
        ".page:not(.presenting) .waits .next-acts > :first-child:enabled",
    ];
    let mut lists = lists.into_iter().filter_map(|selector| document().query_selector_all(selector).ok());
    let Some(all) = lists.find(|all| all.length() > 0) else { return };
    let (count, focused) = (all.length(), document().active_element());
    let is_focused = |&index: &u32| all.get(index).as_ref() == focused.as_deref();
    let next = match (0..count).find(is_focused) {
        Some(index) => (index + if is_down { 1 } else { count - 1 }) % count,
        None if is_down => 0,
        None => count.saturating_sub(1),
    };
    if let Some(choice) = all.get(next).and_then(|choice| choice.dyn_into::<HtmlElement>().ok()) {
        let _ = choice.focus();
    }
}
