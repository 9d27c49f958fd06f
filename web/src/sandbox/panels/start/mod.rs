//! *Start from…*: edits the servers' state at time 0.

mod draft;
mod editor;
mod table;

use std::rc::Rc;

use lightcone_sim::scenario::Scenario;
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::lazy;
use crate::base::parts::button::Button;
use crate::state::actions::{Actions, Pop};

lazy::chunk! {
    pub static START_FROM: start_from(Rc<Scenario>) = |scenario| html! { <editor::Editor scenario={scenario.clone()} /> };
}

/// The button that opens the editor, if the protocol can start from a given state.
pub fn button(actions: &Actions, scenario: &Scenario) -> Html {
    if !matches!(scenario.protocol.as_str(), "raft" | "paxos" | "2pc") {
        return Html::default();
    }
    let button = Button::new(Sign::Pen, "Start from…", actions.popping(Some(Pop::Start)));
    button.worded().hint("given logs, votes or promises").class("start-key").html()
}
