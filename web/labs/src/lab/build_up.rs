//! Shows a step part by part: each press adds text, and plays the run to the next pause.

use gloo::utils::window;
use lightcone_web::actions::Actions;
use lightcone_web::hooks::store::use_store;
use lightcone_web::lab::stage;
use lightcone_web::store::Store;
use web_sys::Element;
use yew::prelude::*;

use crate::course::LoadedLab;
use crate::lab::unread::page_down;

/// The height in px of the button and the padding below the last paragraph.
const FOOT_PX: i32 = 64;

#[derive(Clone, PartialEq)]
pub struct BuildUp {
    sandbox: Actions,
    known: LoadedLab,
    pub step: usize,
    /// The number of text blocks before each pause.
    pauses: Vec<usize>,
    /// The index of the latest part, or `None` if the step is shown all at once.
    part: Store<Option<usize>>,
    divider: NodeRef,
}

/// A step that the reader has seen, or whose link carries a run, opens whole.
#[hook]
pub fn use_build_up(sandbox: &Actions, known: &LoadedLab, step: usize, is_seen: bool) -> BuildUp {
    let build_up = use_memo((known.clone(), step), |_| {
        let pauses: Vec<usize> = known.lab.steps[step].pauses().iter().map(|pause| pause.blocks).collect();
        let has_run = window().location().hash().is_ok_and(|hash| hash.contains('?'));
        let part = Store::new((!pauses.is_empty() && !is_seen && !has_run).then_some(0));
        BuildUp {
            sandbox: sandbox.clone(),
            known: known.clone(),
            step,
            pauses,
            part,
            divider: NodeRef::default(),
        }
    });
    let part = *use_store(&build_up.part);
    use_effect_with((build_up.divider.clone(), part), |(divider, _)| {
        divider.cast::<Element>().iter().for_each(Element::scroll_into_view);
    });
    (*build_up).clone()
}

impl BuildUp {
    /// The index of the pause at which the text ends, or `None` if all of it is shown.
    pub fn pause(&self) -> Option<usize> {
        self.part.get().filter(|&part| part < self.pauses.len())
    }

    pub fn previous(&self) -> Option<usize> {
        (*self.part.get())?.checked_sub(1)
    }

    /// Moves by one part. Returns `false` if the step has none in that direction.
    pub fn advance(&self, is_forward: bool) -> bool {
        let part = if is_forward { self.pause().map(|pause| pause + 1) } else { self.previous() };
        // Scroll first, so that the picture does not run ahead of the reader.
        if part.is_some() && !(is_forward && page_down(FOOT_PX)) {
            self.show(part);
        }
        part.is_some()
    }

    fn show(&self, part: Option<usize>) {
        self.part.set(part);
        self.sandbox.open_scene(&stage::until(&self.known.lab, self.step, self.pause()));
    }

    /// Renders the line above the latest part, if that begins after so many blocks.
    pub fn divider(&self, blocks: usize) -> Option<Html> {
        (self.pauses.get(self.previous()?) == Some(&blocks))
            .then(|| html! { <hr ref={self.divider.clone()} class="latest-part" /> })
    }

    /// Renders the button that skips the pauses, or returns to the first.
    pub fn switch(&self) -> Option<Html> {
        let parts = self.pauses.len() + 1;
        let (count, label, part) = match self.pause() {
            Some(pause) => (format!("Part {} of {parts} · ", pause + 1), "Show the whole step", None),
            None => (String::new(), "Replay this step part by part", Some(0)),
        };
        let build_up = self.clone();
        let onclick = move |_: MouseEvent| build_up.show(part);
        (parts > 1).then(|| html! { <p class="small build-up">{ count }<button type="button" class="spot" {onclick}>{ label }</button></p> })
    }
}
