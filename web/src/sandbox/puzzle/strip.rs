//! The strip below a puzzle's diagram. It introduces the puzzle, and then gives hints, a broken rule or the success.

use lightcone_sim::{Scenario, rules};
use yew::prelude::*;

use super::frame::{Game, Play};
use super::{ROUTE, moves};
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::{dom, site};
use crate::state::opening::Opening;
use crate::state::run::protocols;

const UNSAVED: &str = "This browser does not save your moves: its storage is full or switched off.";

pub(super) fn strip(play: &Play<'_>) -> Html {
    let puzzle = &play.game.referee.puzzle;
    let hint = play.hints.checked_sub(1).and_then(|index| puzzle.hints.get(index));
    let (class, lead, text) = match (play.verdict, play.solved_in(), hint) {
        (Err(why), ..) => ("wrong", "That does not count.".to_owned(), format!("Undo it, or retry: {why}.")),
        (Ok(_), Some(count), _) => ("solved", success(play, count), puzzle.lesson.clone()),
        (Ok(_), None, _) if play.is_given_away() => (
            "",
            "This is a solution.".to_owned(),
            "Step through it with Next. It does not count as yours.".to_owned(),
        ),
        (Ok(_), None, Some(hint)) => {
            ("", format!("Hint {} of {}.", **play.hints, puzzle.hints.len()), hint.clone())
        }
        (Ok(verdict), None, None) => {
            (if verdict.count > 0 { "begun" } else { "" }, puzzle.rules(), puzzle.opening.clone())
        }
    };

    let buttons = if play.solved_in().is_some() { onward(play) } else { help(play) };
    html! {
        <section class={classes!("puzzle-strip", class)} aria-label="Puzzle">
            <p role="status">
                <b>{ lead }</b>{ " " }<span>{ text }</span>
                <span class="wrong" hidden={!play.is_unsaved}>{ " " }{ UNSAVED }</span>
            </p>
            <div class="puzzle-keys">{ buttons }</div>
        </section>
    }
}

fn success(play: &Play<'_>, count: usize) -> String {
    let par = play.game.referee.puzzle.par;
    match () {
        () if play.is_given_away() => "That is the goal. Press Retry to reach it yourself.".to_owned(),
        () if count < par => format!("Solved in {}, below the par of {par}.", moves(count)),
        () if count == par => format!("Solved in {}, at par.", moves(count)),
        () => format!("Solved in {}. It can be done in {par}.", moves(count)),
    }
}

/// The buttons while the puzzle is unsolved.
fn help(play: &Play<'_>) -> Html {
    let puzzle = &play.game.referee.puzzle;
    let shown = **play.hints;
    let next = (shown + 1) % (puzzle.hints.len() + 1);
    let label = match (shown, next) {
        (0, _) => "Hint",
        (_, 0) => "Hide the hints",
        _ => "Next hint",
    };
    let hints = play.hints.setter();
    let hint = Button::new(Sign::Help, label, Callback::from(move |_| hints.set(next)));

    let has_solution = puzzle.has_solution() || play.game.rung.is_some();
    let best = play.best.clone().map(|(count, text)| {
        let onclick = play.opening(move |game| game.referee.play(&text));
        Button::new(Sign::Check, format!("Your best: {}", moves(count)), onclick)
            .worded()
            .class("quiet")
            .html()
    });
    html! {
        if !play.is_given_away() {
            <>{ best }</>
            <span hidden={puzzle.hints.is_empty()}>{ hint.worded().html() }</span>
            <span hidden={!has_solution}>{ Button::new(Sign::Eye, "Show a solution", play.opening(solution)).worded().hint("it does not count").class("quiet").html() }</span>
        }
    }
}

fn solution(Game { referee, rung, .. }: &Game) -> Result<Scenario, String> {
    let whole = rung.as_ref().map_or(&referee.puzzle, |rung| &rung.puzzle);
    referee.puzzle.with_solution_of(whole, &protocols()).map_err(|bad| bad.to_string())
}

/// The buttons after a success.
fn onward(&Play { actions, doc, game, .. }: &Play<'_>) -> Html {
    let endings = rules::sign(&*doc.run.session()).map(|_| {
        let is_shown = actions.view_state.get().before.is_some();
        let actions = actions.clone();
        let button =
            Button::new(Sign::Split, "Put the rule back", Callback::from(move |_| actions.toggle_endings()));
        button.worded().hint("your moves, with the rule and without").pressed(is_shown).html()
    });

    let has_site = !actions.config.is_hosted && !actions.config.arranges_views && !dom::is_saved_file();
    let lab = game.referee.puzzle.lab.as_deref().map(site::in_labs);
    let next = game.rung.as_ref().map(|rung| match rung.next() {
        Some(next) => {
            let onclick = actions.open.reform(move |_| Opening::Moves(next.puzzle.for_students()));
            Button::new(Sign::Next, "Next puzzle", onclick).worded().class("strong").html()
        }
        None => html! { <a class="button strong" href={site::in_labs(ROUTE)}>{ "All puzzles" }</a> },
    });
    html! {
        <>
            <>{ endings }</>
            if has_site {
                <a class="button" hidden={lab.is_none()} href={lab.clone()}>{ "Open the lab" }</a>
                <>{ next }</>
            }
        </>
    }
}
