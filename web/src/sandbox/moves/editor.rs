//! An editor for the run's moves as text. The run is recomputed as the reader types.

use gloo::timers::future::TimeoutFuture;
use lightcone_moves::{
    BadMoves, check_with_pauses, has_random_delays, line_of_move, public_text, tidy, with_random_delays,
    write,
};
use lightcone_protocols::chunk;
use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use yew::platform::spawn_local;
use yew::prelude::*;

use super::advice::Advice;
use crate::base::hooks::store::use_store;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::base::task::{self, Task};
use crate::sandbox::parts::lines::Lines;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::Editing;
use crate::state::keep;
use crate::state::opening::Opening;
use crate::state::run::{protocol, protocols};
use crate::state::view_state::ViewAction;

/// The delay from the last keystroke to replaying the moves. Each replay is one undo step.
const TYPING_MS: u32 = 400;

const NO_MOVES_YET: &str =
    "# This run has times in place of moves. Type a move to start it again with moves.\n";

pub const EXAMPLES: &[(&str, &str)] = &[
    ("A times out", ""),
    ("A's heartbeat fires", "any timer"),
    ("put x 1 at A", "a call"),
    ("…, reaching B C", "or nobody"),
    ("…, its accepts late", "or lost"),
    ("the late messages arrive", ""),
    ("D times out at once", "a rival"),
    ("A crashes", "or recovers"),
    ("… after B's yes arrives", "in mid-move"),
    ("partition A B | C", "or heal"),
    ("A's clock is 1 s ahead", ""),
    ("time passes", "or 2 s pass"),
    ("note: A has a majority.", "or title:"),
    ("ask: Who wins?", "above the move that answers it"),
    ("say: Let them vote.", "a private note"),
];

/// The text as the reader typed it. The editor shows it for as long as the run's own text equals `of`.
#[derive(Clone, Default, PartialEq)]
struct Draft {
    text: String,
    of: String,
    /// The errors and warnings stay from one check to the next, so that they do not flicker while the reader types.
    errors: Vec<BadMoves>,
    warnings: Vec<BadMoves>,
}

#[component]
pub(crate) fn Editor() -> Html {
    let actions = use_actions();
    let doc = use_store(&actions.doc);
    let field = use_node_ref();
    let is_presented = use_store(&actions.lecture).on;
    let written = use_memo((doc.scenario.clone(), is_presented), |(scenario, is_presented)| {
        let text = text_of(scenario);
        if *is_presented && scenario.has_private_notes() { public_text(&text, &protocols()) } else { text }
    });
    let has_storage = actions.config.has_storage;
    let state = use_state_eq(|| {
        let text = keep::draft(doc.number, &written).filter(|_| has_storage)?;
        Some(Draft { text, of: (*written).clone(), ..Draft::default() })
    });
    let draft = (*state).clone().filter(|draft| draft.of == *written);

    let fetched = use_state_eq(String::new);
    use_effect_with((draft.as_ref().map(|draft| draft.text.clone()), (*fetched).clone()), {
        let player = Player { actions: actions.clone(), draft: state.setter(), fetched: fetched.setter() };
        move |(text, _)| {
            let playing = text.clone().map(|text| Task::spawn(player.play(text)));
            move || drop(playing)
        }
    });

    let begun = doc.run.session().trace().moves_until(doc.now).len();
    let lit = line_of_move(&written, &protocols(), begun).filter(|_| draft.is_none());
    let shown = draft.unwrap_or_else(|| Draft { text: (*written).clone(), ..Draft::default() });
    let ontext = {
        let number = doc.number;
        let draft = Draft { of: (*written).clone(), ..shown.clone() };
        Callback::from(move |text: String| {
            if has_storage {
                keep::keep_draft(number, &draft.of, &text);
            }
            state.set(Some(Draft { text, ..draft.clone() }));
        })
    };

    let whole_puzzle = doc.puzzle.as_ref().filter(|puzzle| puzzle.has_solution()).map(|puzzle| {
        let text = puzzle.text();
        Button::new(Sign::Pen, "Edit the puzzle", ontext.reform(move |_| text.clone())).worded().html()
    });
    let delays = has_random_delays(&doc.scenario).filter(|_| doc.puzzle.is_none()).map(|is_on| {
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
    let Draft { text, errors, warnings, .. } = shown;
    let lines = |all: &[BadMoves]| all.iter().map(|it| it.line).collect::<Vec<_>>();

    style::adopt_file("sketch.css");
    html! {
        <section class="sketch moves" aria-label="Moves">
            <div class="row">
                { whole_puzzle.or(delays) }
                { Button::new(Sign::Cross, "Close the text", actions.on_view_action(ViewAction::Text(false))).class("quiet").html() }
            </div>
            <Lines label="Text of the moves" examples={EXAMPLES} field={field.clone()} text={text.clone()} ontext={ontext.clone()}
                {lit} wrong={lines(&errors)} doubtful={lines(&warnings)} />
            <Advice {field} {text} {ontext} {errors} {warnings} base={doc.scenario.clone()} />
        </section>
    }
}

fn text_of(scenario: &Scenario) -> String {
    let text = protocol(&scenario.protocol).map(|entry| {
        if Editing::of(scenario).has_text {
            write(scenario, entry)
        } else {
            Ok(write(&tidy(scenario.clone(), entry)?, entry)? + NO_MOVES_YET)
        }
    });
    text.map(|text| text.unwrap_or_else(|why| format!("# {why}"))).unwrap_or_default()
}

struct Player {
    actions: Actions,
    draft: UseStateSetter<Option<Draft>>,
    /// Takes the name of a protocol whose code has arrived. The text is then played again.
    fetched: UseStateSetter<String>,
}

impl Player {
    /// Replaces the run with the text's moves, once the reader has stopped typing. If the text has an error, the run is
    /// left unchanged.
    async fn play(self, text: String) {
        TimeoutFuture::new(TYPING_MS).await;
        let actions = &self.actions;
        let old = actions.doc.get().scenario.clone();
        let pause = task::showing(|_| ());
        task::begin_slice();
        let checked = check_with_pauses(&text, &protocols(), Some(&old), &pause).await;

        match checked.scenario {
            Some(new) if !chunk::is_here(&new) => return self.fetch(new),
            Some(new) if new.protocol != old.protocol || !Editing::of(&new).has_text => {
                // A document that has been read opens at once, so the draft below belongs to its run.
                let read = Opening::Moves(text.clone()).document(&pause).await;
                actions
                    .open
                    .emit(read.map_or_else(Opening::Unreadable, |it| Opening::Document(Box::new(it))));
                actions.view_state.dispatch(ViewAction::Text(true));
            }
            Some(new) if new != *old => {
                let end = Key::end_of(new.until);
                actions.apply(new);
                actions.go(end);
            }
            _ => {}
        }

        let doc = actions.doc.get();
        let of = text_of(&doc.scenario);
        if actions.config.has_storage {
            keep::keep_draft(doc.number, &of, &text);
        }
        self.draft.set(Some(Draft { text, of, errors: checked.errors, warnings: checked.warnings }));
    }

    fn fetch(self, wanted: Scenario) {
        spawn_local(async move {
            match chunk::fetch(&wanted).await {
                Ok(()) => self.fetched.set(wanted.protocol),
                Err(_) => self.actions.complain("This protocol could not be loaded: a download failed."),
            }
        });
    }
}
