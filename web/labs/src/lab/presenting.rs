//! Moves through a lab: by steps for a reader, and by beats in a presentation. The address names the step in both cases.

use gloo::events::EventListener;
use gloo::utils::window;
use lightcone_web::base::hooks::latest::use_latest;
use lightcone_web::player::Player;
use lightcone_web::routes::lab::place::Place;
use lightcone_web::state::lecture::PlayerCommand;
use yew::prelude::*;

use crate::base::course::LoadedLab;
use crate::lab::lead::Lead;
use crate::reader::way::Course;
use crate::slide::use_presenter_window;
use crate::step::keys::use_keys;

/// Listens to the keys and the presenter window, and returns the callback for buttons. `onpresent` is called just before a
/// presentation replaces the reader's run.
#[hook]
pub fn use_key_commands(
    player: &Player,
    known: &LoadedLab,
    lead: &Lead,
    onpresent: Callback<()>,
) -> Callback<PlayerCommand> {
    let lead = use_latest(lead.clone());
    let execute = use_callback(
        (player.clone(), known.clone(), onpresent),
        move |command, (player, known, onpresent)| {
            // Read the step from the URL, which may be ahead of the last render, so that rapid key presses are not
            // lost.
            let Some(step) = step_in_address(known) else { return };
            let go = |step| Place::Lab { id: known.id.to_string(), step }.go();
            let lead = lead.borrow().clone();
            let is_rendered = lead.build_up.step == step;

            match command {
                _ if player.actions.lecture.get().on => {
                    player.execute(command);
                    step_of(player).filter(|&shown| shown != step).into_iter().for_each(go);
                    if !player.actions.lecture.get().on {
                        present_step(player, step);
                    }
                }
                PlayerCommand::Present | PlayerCommand::Black => {
                    onpresent.emit(());
                    player.execute(command);
                    present_step(player, step);
                }
                // Ignore the key until this step has rendered, since the reader cannot have seen it yet.
                PlayerCommand::Step if is_rendered => lead.advance(),
                PlayerCommand::StepBack if is_rendered && lead.build_up.advance(false) => {}
                PlayerCommand::Beat(true) if step + 1 < known.lab.steps.len() => go(step + 1),
                PlayerCommand::Beat(true) if Course::Whole.has(&known.id) => lead.exit().go(),
                PlayerCommand::StepBack | PlayerCommand::Beat(false) if step > 0 => go(step - 1),
                PlayerCommand::ToStart => go(0),
                _ => {}
            }
        },
    );
    use_memo((player.clone(), known.clone()), |given| {
        let (player, known) = given.clone();
        EventListener::new(&window(), "hashchange", move |_| {
            if let Some(step) = step_in_address(&known).filter(|&step| Some(step) != step_of(&player)) {
                present_step(&player, step);
            }
        })
    });
    use_keys(&player.actions, execute.clone());
    use_presenter_window(player, "lab", place_of, execute.clone());
    execute
}

fn step_in_address(known: &LoadedLab) -> Option<usize> {
    let Place::Lab { id, step } = Place::current() else { return None };
    (*id == *known.id).then(|| step.min(known.lab.steps.len() - 1))
}

fn step_of(player: &Player) -> Option<usize> {
    Some(player.beat().in_lab()?.step)
}

/// Moves the player to a step's first beat. Outside a presentation, only the presenter window shows that beat.
fn present_step(player: &Player, step: usize) {
    let index = player.beats().partition_point(|beat| beat.in_lab().is_some_and(|beat| beat.step < step));
    if player.actions.lecture.get().on { player.go(index) } else { player.sequence.position.set(index) }
}

fn place_of(player: &Player) -> String {
    let Some(beat) = player.beat().in_lab() else { return String::new() };
    let (parts, pauses) = (beat.source().beats(), beat.source().pauses().len());
    let part = beat.pause.unwrap_or(pauses) + parts.iter().position(|&part| part == beat.part).unwrap_or(0);
    format!("step {} of {}, {} of {}", beat.step + 1, beat.lab.steps.len(), part + 1, pauses + parts.len())
}
