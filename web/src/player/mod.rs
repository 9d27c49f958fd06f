//! The player: executes the commands (`Order`s) from clickers, keys, buttons and the presenter window.
//!
//! [`obey`] moves through the displayed run. If a lesson is open, its beats serve as that run's highlights.
//!
//! A [`Player`] moves through beats that each have their own scene: a presented lab, a lecture, or an embedded lab.
//! Editing such a scene starts a detour, during which commands go to [`obey`] until the presenter returns to the beat.

pub mod channel;
pub mod choices;
pub mod mine;
pub mod notes;
pub mod stage;
pub mod state;

use std::rc::Rc;

use lightcone_formats::link::Document;
use lightcone_lectures::{Beat, Content};
use serde::{Deserialize, Serialize};
use yew::Callback;

use self::channel::{NOT_OPENED, open_window};
use self::state::Lecture;
use crate::actions::Actions;
use crate::dom;
use crate::store::Store;
use crate::store::work::WorkAction;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// The presenter window asks for the current state.
    #[serde(rename = "Tell")]
    ReportState,
    Step,
    StepBack,
    /// A clicker's key: forward if `true`. In a run it goes from highlight to highlight.
    Highlight(bool),
    /// Plays or pauses.
    Play,
    ToStart,
    /// Toggles the dark screen.
    Black,
    /// Toggles the red pointer dot.
    Laser,
    /// Opens the presenter window.
    Notes,
    /// Starts or ends the presentation.
    Present,
    /// Returns from a detour, or else ends the presentation.
    Back,
}

/// Carries out an order on the run that is on the screen.
pub fn obey(actions: &Actions, order: Order) {
    let (lecture, work) = (*actions.lecture.get(), &actions.work);
    match order {
        Order::ReportState => {}
        Order::Step => work.dispatch(WorkAction::Step),
        Order::StepBack => work.dispatch(WorkAction::StepBack),
        Order::Highlight(on) => work.dispatch(WorkAction::Highlight(on)),
        Order::Play => work.dispatch(WorkAction::TogglePlay),
        Order::ToStart => work.dispatch(WorkAction::ToStart),
        // The presenter window may darken the screen before the presentation has started.
        Order::Black => actions.lecture.set(Lecture { on: true, black: !lecture.black, ..lecture }),
        Order::Laser => actions.lecture.set(Lecture { laser: !lecture.laser, ..lecture }),
        Order::Notes => {
            let number = lecture.window.unwrap_or_else(dom::chance);
            let is_open = open_window(number);
            let window = lecture.window.or(is_open.then_some(number));
            actions.lecture.set(Lecture { window, is_blocked: !is_open, ..lecture });
            if !is_open {
                work.dispatch(WorkAction::Complain(NOT_OPENED.to_owned()));
            }
        }
        Order::Present | Order::Back => {
            work.dispatch(WorkAction::Pause);
            work.dispatch(WorkAction::Present(!lecture.on));
            toggle_presenting(actions);
        }
    }
}

fn toggle_presenting(actions: &Actions) {
    let Lecture { on, window, .. } = *actions.lecture.get();
    actions.pop.set(None);
    actions.pick.set(None);
    actions.lecture.set(Lecture { on: !on, window, ..Lecture::default() });
    dom::full_screen(!on);
}

/// Plays a list of beats in a sandbox. Clones share their position, and are equal.
#[derive(Clone)]
pub struct Player {
    pub actions: Actions,
    /// Never empty.
    pub beats: Rc<[Beat]>,
    /// The index of the current beat.
    pub position: Store<usize>,
    pub scene: Callback<Beat, Option<Document>>,
}

impl PartialEq for Player {
    fn eq(&self, other: &Player) -> bool {
        self.position == other.position
    }
}

impl Player {
    pub fn beat(&self) -> &Beat {
        &self.beats[*self.position.get()]
    }

    /// Shows the beat at this index, or the last one. Its scene replaces any edits.
    pub fn go(&self, index: usize) {
        self.position.set(index.min(self.beats.len() - 1));
        if let Some(scene) = self.scene.emit(self.beat().clone()) {
            self.actions.open_scene(&scene);
        }
    }

    pub fn advance(&self, is_forward: bool) {
        let next = self.position.get().checked_add_signed(if is_forward { 1 } else { -1 });
        if let Some(next) = next.filter(|&next| next < self.beats.len()) {
            self.go(next);
        }
    }

    pub fn is_on_detour(&self) -> bool {
        !matches!(self.beat().content, Content::Words { .. }) && self.actions.is_scene_edited()
    }

    pub fn obey(&self, order: Order) {
        let is_on_detour = self.is_on_detour();
        match order {
            Order::Step | Order::Highlight(true) if !is_on_detour => self.advance(true),
            Order::StepBack | Order::Highlight(false) if !is_on_detour => self.advance(false),
            Order::ToStart => self.go(0),
            Order::Present | Order::Back if self.actions.lecture.get().black => self.obey(Order::Black),
            Order::Back if is_on_detour => self.go(*self.position.get()),
            Order::Present | Order::Back => toggle_presenting(&self.actions),
            _ => obey(&self.actions, order),
        }
    }
}
