//! Reveals a step's text part by part. The author marks *pauses* in the text. Each press of *Continue* shows the text
//! up to the next pause, and plays the run that far.

use std::rc::Rc;

use gloo::utils::window;
use lightcone_lectures::Beat;
use lightcone_web::base::hooks::store::use_store;
use lightcone_web::base::store::Store;
use lightcone_web::player::{Beats, Player};
use lightcone_web::routes::lab::stage;
use lightcone_web::state::actions::Actions;
use web_sys::Element;
use yew::prelude::*;

use crate::base::course::LoadedLab;

#[derive(Clone, PartialEq)]
pub struct BuildUp {
    /// Has a beat for each pause, and one for the whole text.
    player: Player,
    pub step: usize,
    /// The number of text blocks before each pause.
    pauses: Vec<usize>,
    /// Whether the step is shown whole. *Back* then skips the pauses too.
    is_skipped: Store<bool>,
    divider: NodeRef,
}

/// Starts at the step's first part. Shows the whole step at once if the reader has seen it, or if the URL carries a
/// run.
#[hook]
pub(crate) fn use_build_up(sandbox: &Actions, known: &LoadedLab, step: usize, is_seen: bool) -> BuildUp {
    let build_up = use_memo((known.clone(), step), |_| {
        let pauses: Vec<usize> = known.lab.steps[step].pauses().iter().map(|pause| pause.blocks).collect();
        let has_run = window().location().hash().is_ok_and(|hash| hash.contains('?'));
        let is_skipped = is_seen || has_run;

        let beats = Beat::of_lab(&known.id, &known.lab, step..step + 1);
        let parts = Beats {
            beats: beats[..=pauses.len()].into(),
            position: Store::new(if is_skipped { pauses.len() } else { 0 }),
            scene: Callback::from(|beat: Beat| {
                beat.in_lab().map(|beat| stage::until(&beat.lab, beat.step, beat.pause))
            }),
        };
        let player = Player { actions: sandbox.clone(), sequence: Rc::new(parts) };
        BuildUp { player, step, pauses, is_skipped: Store::new(is_skipped), divider: NodeRef::default() }
    });
    use_store(&build_up.is_skipped);
    let part = *use_store(&build_up.player.sequence.position);
    use_effect_with((build_up.divider.clone(), part), |(divider, _)| {
        divider.cast::<Element>().iter().for_each(Element::scroll_into_view);
    });
    (*build_up).clone()
}

impl BuildUp {
    /// The index of the pause at which the text ends, or `None` if all of it is shown.
    pub fn pause(&self) -> Option<usize> {
        self.player.beat().in_lab()?.pause
    }

    pub fn previous(&self) -> Option<usize> {
        self.player.index().checked_sub(1).filter(|_| !*self.is_skipped.get())
    }

    /// Moves by one part. Returns `false` if the step has none in that direction.
    pub fn advance(&self, is_forward: bool) -> bool {
        let has_part = if is_forward { !self.player.is_at_end() } else { self.previous().is_some() };
        if has_part {
            self.player.advance(is_forward);
        }
        has_part
    }

    /// Renders the line above the latest part, if that part begins after the first `blocks` blocks of text.
    pub(crate) fn divider(&self, blocks: usize) -> Option<Html> {
        (self.pauses.get(self.previous()?) == Some(&blocks))
            .then(|| html! { <hr ref={self.divider.clone()} class="latest-part" /> })
    }

    /// Renders the button that shows the whole step, or replays it from its first part.
    pub fn switch(&self) -> Option<Html> {
        let parts = self.player.count();
        let (count, label, part) = match self.pause() {
            Some(pause) => (format!("Part {} of {parts} · ", pause + 1), "Show the whole step", parts - 1),
            None => (String::new(), "Replay this step part by part", 0),
        };
        let build_up = self.clone();
        let onclick = move |_: MouseEvent| {
            build_up.is_skipped.set(part > 0);
            build_up.player.go(part);
        };
        (parts > 1).then(|| html! { <p class="small build-up">{ count }<button type="button" class="spot" {onclick}>{ label }</button></p> })
    }
}
