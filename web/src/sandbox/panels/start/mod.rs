//! *Start from…*: edits the servers' state at time 0.

mod draft;
mod editor;
mod stored;
mod table;

use std::rc::Rc;

use lightcone_sim::Scenario;
use yew::prelude::*;

use crate::base::lazy;

lazy::chunk! {
    pub(crate) static START_FROM: start_from(Rc<Scenario>) = |scenario| html! { <editor::Editor scenario={scenario.clone()} /> };
}

/// Whether the editor knows the state of this protocol.
pub fn is_offered(scenario: &Scenario) -> bool {
    matches!(scenario.protocol.as_str(), "raft" | "paxos" | "2pc")
}
