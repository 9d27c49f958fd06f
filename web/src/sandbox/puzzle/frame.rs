//! Judges the run on the screen, stops it at the moment of success, and stores the reader's attempts.

use std::rc::Rc;

use lightcone_exercises::Assignment;
use lightcone_exercises::puzzle::{Puzzle, Referee, Rung, Verdict, key};
use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use yew::prelude::*;

use super::attempts::{self, Attempt};
use super::{bar, strip};
use crate::base::hooks::store::use_store;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::sandbox::top::banner::with_code;
use crate::sandbox::transport::verbs::PresentedVerbs;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::OpenDocument;
use crate::state::lecture::PlayerCommand;
use crate::state::run::protocols;
use crate::state::storage::Store;
use crate::state::view_state::ViewAction;

/// A puzzle that is free of errors.
pub(super) struct Game {
    pub referee: Referee,
    pub rung: Option<Rung>,
    /// Whether the open assignment has this puzzle.
    pub is_assigned: bool,
    key: String,
}

/// All that the bar and the strip show.
pub(super) struct Play<'a> {
    pub actions: &'a Actions,
    pub doc: &'a OpenDocument,
    pub game: &'a Rc<Game>,
    pub verdict: &'a Result<Verdict, String>,
    /// The number of hints that the reader has asked for.
    pub hints: &'a UseStateHandle<usize>,
    pub best: Option<(usize, String)>,
    pub is_unsaved: bool,
}

impl Play<'_> {
    /// The number of moves, once the playhead has reached the moment of success.
    pub fn solved_in(&self) -> Option<usize> {
        let verdict = self.verdict.as_ref().ok()?;
        verdict.solved_at.filter(|&at| at <= self.doc.now).map(|_| verdict.count)
    }

    pub fn is_given_away(&self) -> bool {
        self.doc.puzzle.as_ref().is_some_and(|it| it.is_given_away)
    }

    /// A click handler that puts another run of the puzzle on the board, with the playhead after the given moves.
    pub fn opening(&self, run: impl Fn(&Game) -> Result<Scenario, String> + 'static) -> Callback<MouseEvent> {
        let actions = self.actions.clone();
        let game = self.game.clone();
        Callback::from(move |_| match run(&game) {
            Ok(run) => open(&actions, run, Key::end_of(game.referee.start.until)),
            Err(why) => actions.complain(format!("These moves cannot be played: {why}.")),
        })
    }
}

fn open(actions: &Actions, run: Scenario, now: Key) {
    actions.pop.set(None);
    actions.pick.set(None);
    actions.view_state.dispatch(ViewAction::Ask(None));
    if *actions.doc.get().scenario != run {
        actions.apply(run);
    }
    actions.go(now);
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub is_embedded: bool,
}

#[component]
pub fn Frame(&Props { is_embedded }: &Props) -> Html {
    style::adopt_file("puzzle.css");
    let actions = use_actions();
    let doc = use_store(&actions.doc);
    use_store(&actions.pop);
    use_store(&actions.view_state);
    let is_presented = use_store(&actions.lecture).on;

    let text = doc.puzzle.as_ref().map(|puzzle| puzzle.text()).unwrap_or_default();
    let game = use_memo(text.clone(), |text| game(text, actions.config.has_storage));
    let hints = use_state_eq(|| 0);
    use_memo(text, |_| hints.set(0));
    let verdict = use_memo(doc.scenario.clone(), |scenario| game.as_ref().clone()?.referee.judge(scenario));
    use_stop(&actions, doc.now, verdict.as_ref().as_ref().ok().and_then(|it| it.solved_at));

    let has_storage = actions.config.has_storage && !is_presented;
    let stored = game.as_ref().as_ref().ok().filter(|_| has_storage);
    use_resumed(&actions, &doc, stored);
    let is_saved = use_recorded(&doc, stored, &verdict);

    let game = match &*game {
        Ok(game) => game,
        Err(why) => {
            let text = format!("This puzzle has an error in {why}.");
            return html! { <p class="puzzle-bar wrong" role="alert">{ with_code(&text) }</p> };
        }
    };
    let best = stored.and_then(|_| attempts::recall().remove(&game.key)?.best);
    let play = Play {
        actions: &actions,
        doc: &doc,
        game,
        verdict: &verdict,
        hints: &hints,
        best,
        is_unsaved: !is_saved,
    };
    html! {
        <>
            { bar::bar(&play, !is_embedded && !is_presented) }
            { strip::strip(&play) }
            if is_embedded {
                <div class="puzzle-verbs">
                    { Button::new(Sign::Next, "Next", actions.on_command(PlayerCommand::Beat(true))).worded().class("strong").html() }
                    <PresentedVerbs />
                </div>
            }
        </>
    }
}

fn game(text: &str, has_storage: bool) -> Result<Rc<Game>, String> {
    let puzzle = Puzzle::read(text).map_err(|bad| bad.to_string())?;
    let rung = Rung::of(&puzzle);
    let own_key = key(&puzzle);
    if has_storage {
        attempts::migrate(&puzzle);
    }
    let homework =
        has_storage.then(|| Store::Assignment.get()).flatten().and_then(|text| Assignment::read(&text).ok());
    let is_assigned = homework.is_some_and(|it| it.puzzles().iter().any(|assigned| key(assigned) == own_key));
    let referee = Referee::new(puzzle, &protocols()).map_err(|bad| bad.to_string())?;
    Ok(Rc::new(Game { referee, rung, is_assigned, key: own_key }))
}

/// Takes the playhead back to the moment of success, if it has just passed that moment or an edit has put it behind.
#[hook]
fn use_stop(actions: &Actions, now: Key, solved_at: Option<Key>) {
    let actions = actions.clone();
    use_effect_with(solved_at.filter(|&at| at <= now), move |reached| {
        reached.iter().for_each(|&at| actions.go(at))
    });
}

/// Puts the reader's unfinished attempt on the board of a puzzle that has just opened.
#[hook]
fn use_resumed(actions: &Actions, doc: &OpenDocument, game: Option<&Rc<Game>>) {
    let is_fresh = !doc.can_undo() && !doc.can_redo();
    let game = game.filter(|game| is_fresh && game.referee.start.script == doc.scenario.script).cloned();
    let actions = actions.clone();
    use_effect_with(doc.number, move |_| {
        let run = game.and_then(|game| {
            let attempt = attempts::recall().remove(&game.key).filter(|it| it.best.is_none())?;
            game.referee.play(&attempt.last).ok()
        });
        if let Some(run) = run {
            let end = Key::end_of(run.until);
            open(&actions, run, end);
        }
    });
}

/// Stores the moves on the board, unless they came with a link or are the author's. Returns `false` if that failed.
#[hook]
fn use_recorded(doc: &OpenDocument, game: Option<&Rc<Game>>, verdict: &Result<Verdict, String>) -> bool {
    let is_own = doc.puzzle.as_ref().is_some_and(|it| !it.is_given_away)
        && (doc.can_undo() || doc.can_redo() && verdict.as_ref().is_ok_and(|it| it.count == 0));
    let attempt = verdict.as_ref().ok().filter(|_| is_own).map(|verdict| {
        let attempt = Attempt::of(verdict);
        // Until the reader has seen the success, a stored solution would give it away.
        Attempt { best: attempt.best.filter(|_| verdict.solved_at <= Some(doc.now)), ..attempt }
    });
    let wanted = game.map(|game| game.key.clone()).zip(attempt);
    *use_memo(wanted, |wanted| wanted.clone().is_none_or(|(key, attempt)| attempts::record(&key, attempt)))
}
