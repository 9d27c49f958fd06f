//! Keyboard shortcuts of a lab or a lecture. Other keys go to the sandbox, even while the lab's text has the focus.

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use gloo::utils::{body, document, document_element};
use lightcone_sim::ask::Question;
use lightcone_web::base::hooks::latest::use_latest;
use lightcone_web::state::actions::Actions;
use lightcone_web::state::lecture::PlayerCommand;
use lightcone_web::state::requests::Request;
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

/// Maps a key to a command. In a presentation, a clicker's keys move between beats, while j, k and l still control the
/// run.
fn command_for_key(key: &str, presenting: bool) -> Option<PlayerCommand> {
    Some(match (key, presenting) {
        ("v", _) => PlayerCommand::Present,
        ("Escape", true) => PlayerCommand::Back,
        ("n", false) | ("ArrowRight" | " ", true) => PlayerCommand::Step,
        ("N", false) | ("ArrowLeft", true) => PlayerCommand::StepBack,
        ("PageDown", true) => PlayerCommand::Beat(true),
        ("PageUp", true) => PlayerCommand::Beat(false),
        ("Home", true) => PlayerCommand::ToStart,
        ("b" | ".", true) => PlayerCommand::Black,
        ("i", true) => PlayerCommand::Detour,
        ("o", true) => PlayerCommand::Laser,
        ("n", true) => PlayerCommand::Notes,
        _ => return None,
    })
}

/// Passes the lab's key commands to `execute`. Controls in the lab's text get a key first, then the lab, then the sandbox.
#[hook]
pub fn use_keys(sandbox: &Actions, execute: Callback<PlayerCommand>) {
    let execute = use_latest(execute);
    use_memo(sandbox.clone(), move |sandbox| {
        [(EventListenerPhase::Capture, true), (EventListenerPhase::Bubble, false)].map(
            |(phase, is_for_sandbox)| {
                let (sandbox, execute) = (sandbox.clone(), execute.clone());
                let options = EventListenerOptions { phase, passive: false };
                EventListener::new_with_options(&document_element(), "keydown", options, move |event| {
                    let (Some(event), Some(target)) =
                        (event.dyn_ref::<KeyboardEvent>(), event.target_dyn_into::<Element>())
                    else {
                        return;
                    };
                    let is_inside = target == *body()
                        || sandbox.root.get().is_some_and(|root| root.contains(Some(&target)));
                    if is_inside != is_for_sandbox {
                        return;
                    }
                    // An open popover takes all keys: the browser closes it on Escape.
                    let is_covered =
                        document().query_selector(":popover-open").is_ok_and(|open| open.is_some());
                    let (is_typed, execute) = (is_typed(event, &target), execute.borrow().clone());
                    if !is_covered && !is_typed && handle(event, &sandbox, &execute) {
                        event.prevent_default();
                    } else if is_covered || (!is_inside && (is_typed || is_for_text(event))) {
                        event.stop_propagation();
                    }
                })
            },
        )
    });
}

/// Handles a key if it is one of the lab's shortcuts, and returns whether it was.
fn handle(event: &KeyboardEvent, sandbox: &Actions, execute: &Callback<PlayerCommand>) -> bool {
    let is_asking = matches!(sandbox.view_state.get().question, Some(Question::Why(_) | Question::Order(..)));
    let closes_menu = event.key() == "Escape" && (sandbox.pop.get().is_some() || is_asking);
    if event.default_prevented() || event.ctrl_key() || event.meta_key() || event.alt_key() || closes_menu {
        return false;
    }
    let presenting = sandbox.lecture.get().on;
    let answer = |number| sandbox.requests.send(Request::Answer(number));
    let has_answered =
        !presenting && !sandbox.preferences.get().keyless && event.key().parse().is_ok_and(answer);
    // During a detour, leave the keys to the sandbox, except those that end the presentation or open the presenter
    // window.
    let is_ours = |order: &PlayerCommand| {
        sandbox.detour().is_none() || matches!(order, PlayerCommand::Present | PlayerCommand::Notes)
    };
    has_answered
        || command_for_key(&event.key(), presenting)
            .filter(is_ours)
            .map(|order| execute.emit(order))
            .is_some()
}

/// Whether the key edits the focused field. A slider takes only the arrow keys, Home and End.
fn is_typed(event: &KeyboardEvent, target: &Element) -> bool {
    if target.get_attribute("type").as_deref() == Some("range") {
        return event.key().starts_with("Arrow") || matches!(event.key().as_str(), "Home" | "End");
    }
    matches!(target.tag_name().as_str(), "INPUT" | "TEXTAREA" | "SELECT")
        || target.has_attribute("data-writes")
}

/// Whether the browser needs the key to scroll the lab's text or to activate a control in it.
fn is_for_text(event: &KeyboardEvent) -> bool {
    event.key() == "Enter" || (matches!(event.key().as_str(), "ArrowUp" | "ArrowDown") && !event.shift_key())
}
