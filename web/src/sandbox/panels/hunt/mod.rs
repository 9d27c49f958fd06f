//! "Try to break it": hunts for a run that breaks a promise of the protocol, shrinks it, and opens it.

mod answer;
pub(crate) mod block;
mod panel;
pub(crate) mod search;

use std::rc::Rc;

use lightcone_sim::Scenario;
use lightcone_sim::order::Key;
use yew::prelude::*;

pub use self::block::HUNT_PIECE;
use crate::base::lazy;

lazy::chunk! {
    pub(crate) static HUNT: hunt(HuntProps) = |props| {
        let key = format!("{} {}", props.number, props.scenario.protocol);
        html! { <panel::Panel {key} ..props.clone() /> }
    };
}

#[derive(Clone, Properties, PartialEq)]
pub struct HuntProps {
    pub number: u32,
    pub scenario: Rc<Scenario>,
    pub now: Key,
}
