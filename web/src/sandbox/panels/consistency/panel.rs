//! The consistency panel: the current run's client history up to the playhead.

use std::rc::Rc;

use lightcone_check::runs::whole_history_of;
use lightcone_sim::order::Key;
use yew::prelude::*;

use crate::base::style;
use crate::sandbox::panels::consistency::CSS;
use crate::sandbox::panels::consistency::served::Served;
use crate::sandbox::panels::consistency::verdicts::Judged;
use crate::state::actions::use_actions;
use crate::state::run::Run;
use crate::state::verdict::{Chosen, SharedHistory};

/// A history with more operations is not rechecked during playback.
const MAX_RECHECKED_OPERATIONS: usize = 300;

#[derive(Clone, Properties, PartialEq)]
pub struct PanelProps {
    pub run: Run,
    pub now: Key,
    pub playing: bool,
}

#[component]
pub fn Panel(props: &PanelProps) -> Html {
    let actions = use_actions();
    let observed = use_history(props);
    let onchoose = use_callback(actions.chosen.clone(), |chosen: Option<Chosen>, set| set.set(chosen));
    if observed.0.history.operations.is_empty() {
        return html! { <p class="small">{ "No client has asked for anything before the playhead." }</p> };
    }
    style::adopt_file(CSS);
    html! {
        <div class="saw">
            <Judged {observed} {onchoose} />
            if !props.run.session().trace().is_sketch() { <Served ..props.clone() /> }
        </div>
    }
}

/// Returns the history up to the playhead, keeping the same `Rc` while it is unchanged.
#[hook]
fn use_history(props: &PanelProps) -> SharedHistory {
    let before = use_mut_ref(|| None::<SharedHistory>);
    let observed = use_memo(props.clone(), |props| {
        let mut before = before.borrow_mut();
        if let Some(observed) = before
            .as_ref()
            .filter(|observed| props.playing && observed.0.ids.len() > MAX_RECHECKED_OPERATIONS)
        {
            return observed.clone();
        }
        let new = whole_history_of(&*props.run.session(), props.now);
        let same = before.take().filter(|observed| *observed.0 == new);
        let observed = same.unwrap_or_else(|| SharedHistory(Rc::new(new)));
        *before = Some(observed.clone());
        observed
    });
    (*observed).clone()
}
