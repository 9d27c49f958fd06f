//! What the clients of the run on the page saw, up to the playhead.

use std::rc::Rc;

use lightcone_check::runs::history_of;
use lightcone_sim::order::Key;
use yew::prelude::*;

use crate::desk::use_desk;
use crate::panels::saw::served::Served;
use crate::panels::saw::verdicts::Judged;
use crate::panels::saw::{CSS, Chosen, SharedHistory};
use crate::store::run::Run;
use crate::style;

/// More operations than this are judged again only when the run stands still.
const MANY: usize = 300;

/// What [`Panel`] is drawn from.
#[derive(Clone, Properties, PartialEq)]
pub struct PanelProps {
    /// The run.
    pub run: Run,
    /// The playhead.
    pub now: Key,
    /// Whether it moves by itself.
    pub playing: bool,
}

/// What clients saw.
#[component]
pub fn Panel(props: &PanelProps) -> Html {
    let desk = use_desk();
    let seen = use_seen(props);
    let onchoose = use_callback(desk.chosen.clone(), |chosen: Option<Chosen>, set| set.set(chosen));
    if seen.0.history.operations.is_empty() {
        return html! { <p class="small">{ "No client has asked for anything before the playhead." }</p> };
    }
    style::adopt(CSS);
    html! {
        <div class="saw">
            <Judged {seen} {onchoose} />
            <Served ..props.clone() />
        </div>
    }
}

/// The history up to the playhead; the very same as before while nobody has asked or heard more.
#[hook]
fn use_seen(props: &PanelProps) -> SharedHistory {
    let before = use_mut_ref(|| None::<SharedHistory>);
    let seen = use_memo(props.clone(), |props| {
        let mut before = before.borrow_mut();
        if let Some(seen) = before.as_ref().filter(|seen| props.playing && seen.0.ids.len() > MANY) {
            return seen.clone();
        }
        let new = history_of(&*props.run.session(), props.now);
        let same = before.take().filter(|seen| *seen.0 == new);
        let seen = same.unwrap_or_else(|| SharedHistory(Rc::new(new)));
        *before = Some(seen.clone());
        seen
    });
    (*seen).clone()
}
