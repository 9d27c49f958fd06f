//! Stops that each have their own scene: the beats of a lab or a lecture.

use std::rc::Rc;

use lightcone_formats::link::Document;
use lightcone_lectures::Beat;
use yew::Callback;

use super::{Player, Stops, obey, toggle_presenting};
use crate::base::store::Store;
use crate::state::actions::Actions;
use crate::state::lecture::Order;
use crate::state::work::Work;

pub struct Beats {
    /// Never empty.
    pub beats: Rc<[Beat]>,
    /// The index of the current beat.
    pub position: Store<usize>,
    pub scene: Callback<Beat, Option<Document>>,
}

impl Stops for Beats {
    fn count(&self, _: &Work) -> usize {
        self.beats.len()
    }

    fn index(&self, _: &Work) -> usize {
        *self.position.get()
    }

    fn show(&self, actions: &Actions, index: usize) {
        actions.end_detour();
        self.position.set(index);
        if let Some(scene) = self.scene.emit(self.beats[index].clone()) {
            actions.open_scene(&scene);
        }
    }

    fn keeps_edits(&self) -> bool {
        false
    }
}

impl Player<Beats> {
    pub fn beats(&self) -> &[Beat] {
        &self.stops.beats
    }

    pub fn beat(&self) -> &Beat {
        &self.beats()[self.index()]
    }

    /// Carries out an order in a presentation.
    pub fn obey(&self, order: Order) {
        let is_on_detour = self.is_on_detour();
        match order {
            Order::Step | Order::Highlight(true) if !is_on_detour => self.advance(true),
            Order::StepBack | Order::Highlight(false) if !is_on_detour => self.advance(false),
            Order::ToStart if !is_on_detour => self.go(0),
            Order::Detour if self.has_tools() => self.begin_detour(&self.actions.work.get()),
            Order::Present | Order::Back if self.actions.lecture.get().black => self.obey(Order::Black),
            Order::Back if is_on_detour => self.actions.return_to_beat(),
            Order::Present | Order::Back => toggle_presenting(&self.actions),
            _ => obey(&self.actions, order),
        }
    }
}
