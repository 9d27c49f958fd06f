//! An editor for the run's moves as text. The run is recomputed as the reader types.

use gloo::timers::callback::Timeout;
use lightcone_moves::{BadMoves, has_random_delays, read_over, with_random_delays, write};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Scenario;
use yew::prelude::*;

use crate::base::hooks::store::use_store;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::sandbox::parts::lines::Lines;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::Editing;
use crate::state::keep;
use crate::state::opening::Opening;
use crate::state::run::{protocol, protocols};
use crate::state::view_state::ViewAction;

/// The delay from the last keystroke to replaying the moves. Each replay is one undo step.
const TYPING_MS: u32 = 400;

const EXAMPLES: &[(&str, &str)] = &[
    ("A times out", ""),
    ("A's heartbeat fires", "any timer"),
    ("put x 1 at A", "a call"),
    ("…, reaching B C", "or nobody"),
    ("…, its accepts late", "or lost"),
    ("the late messages arrive", ""),
    ("D times out at once", "a rival"),
    ("A crashes", "or recovers"),
    ("A crashes after round 2", ""),
    ("partition A B | C", "or heal"),
    ("A's clock is 1 s ahead", ""),
    ("time passes", "or 2 s pass"),
];

/// The text as the reader typed it. The editor shows it for as long as the run's own text equals `of`.
#[derive(Clone, PartialEq)]
struct Draft {
    text: String,
    of: String,
    error: Option<BadMoves>,
}

#[component]
pub fn Editor() -> Html {
    let actions = use_actions();
    let doc = use_store(&actions.doc);
    let field = use_node_ref();
    let written = use_memo(doc.scenario.clone(), |scenario| text_of(scenario));
    let has_storage = actions.config.has_storage;
    let state = use_state_eq(|| {
        let text = keep::draft(doc.number, &written).filter(|_| has_storage)?;
        Some(Draft { text, of: (*written).clone(), error: None })
    });
    let draft = (*state).clone().filter(|draft| draft.of == *written);

    use_effect_with(draft.as_ref().map(|draft| draft.text.clone()), {
        let actions = actions.clone();
        let state = state.setter();
        move |text| {
            let timer =
                text.clone().map(|text| Timeout::new(TYPING_MS, move || play(&actions, text, &state)));
            move || drop(timer)
        }
    });
    let ontext = {
        let number = doc.number;
        let of = written.clone();
        Callback::from(move |text: String| {
            if has_storage {
                keep::keep_draft(number, &of, &text);
            }
            state.set(Some(Draft { text, of: (*of).clone(), error: None }));
        })
    };

    let delays = has_random_delays(&doc.scenario).map(|is_on| {
        let actions = actions.clone();
        let onclick = Callback::from(move |_| {
            actions.apply(with_random_delays((*actions.doc.get().scenario).clone(), !is_on))
        });
        Button::new(Sign::Dice, "Random delays", onclick)
            .worded()
            .hint("real networks are not tidy")
            .pressed(is_on)
            .html()
    });
    let begun = doc.run.session().trace().moves().partition_point(|it| it.at <= doc.now.at);
    let lit = draft.is_none().then_some(begun + 1);
    let (text, error) = draft.map_or(((*written).clone(), None), |draft| (draft.text, draft.error));

    style::adopt_file("sketch.css");
    html! {
        <section class="sketch moves" aria-label="Moves">
            <div class="row">
                { delays }
                { Button::new(Sign::Cross, "Close the text", actions.on_view_action(ViewAction::Text(false))).class("quiet").html() }
            </div>
            <Lines label="Text of the moves" examples={EXAMPLES} {field} {text} {ontext} {lit} wrong={error.as_ref().map(|bad| bad.line)} />
            <p role="status" class="wrong">{ error.map(|bad| format!("Line {}: {}.", bad.line, bad.text)) }</p>
        </section>
    }
}

fn text_of(scenario: &Scenario) -> String {
    let text = protocol(&scenario.protocol).map(|entry| write(scenario, entry));
    text.map(|text| text.unwrap_or_else(|why| format!("# {why}"))).unwrap_or_default()
}

/// Parses the text, and replaces the run with its moves. If the text has an error, the run is left unchanged.
fn play(actions: &Actions, text: String, draft: &UseStateSetter<Option<Draft>>) {
    let old = actions.doc.get().scenario.clone();
    match read_over(&text, &protocols(), Some(&old)) {
        Err(bad) => draft.set(Some(Draft { text, of: text_of(&old), error: Some(bad) })),
        Ok(new) if new.protocol != old.protocol || !Editing::of(&new).has_text => {
            actions.open.emit(Opening::Moves(text))
        }
        Ok(new) if new == *old => {}
        Ok(new) => {
            let end = Key::end_of(new.until);
            let of = text_of(&new);
            if actions.config.has_storage {
                keep::keep_draft(actions.doc.get().number, &of, &text);
            }
            draft.set(Some(Draft { text, of, error: None }));
            actions.apply(new);
            actions.go(end);
        }
    }
}
