//! A progress indicator above the transport, shown only when a run takes noticeably long.

use lightcone_sim::runaway::Runaway;
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::state::actions::Actions;
use crate::state::doc::DocumentAction;
use crate::state::doc::computing::Computing;

pub fn progress(actions: &Actions, computing: Option<Computing>) -> Html {
    let Computing { percent, is_edit, is_stopped, is_full, runaway, .. } = computing.unwrap_or_default();
    let words = match (is_full, is_stopped) {
        (true, _) => "Out of memory",
        (false, true) => "Computed",
        (false, false) => "Computing",
    };
    let cause = runaway.map(Runaway::headline);
    let status = match (computing.is_some(), is_stopped, is_edit) {
        (true, ..) if is_full => "The page has no memory for more of this run.",
        (false, ..) | (_, true, _) => cause.unwrap_or_default(),
        (true, false, true) => "The run is being recomputed. Escape undoes the edit.",
        (true, false, false) => "The run is being computed. Escape stops that.",
    };
    let way = if is_stopped {
        Button::new(Sign::Play, "Go on", actions.on_document_action(DocumentAction::GoOn))
    } else {
        Button::new(Sign::Cross, "Cancel", actions.on_document_action(DocumentAction::Cancel)).hint("Esc")
    };
    html! {
        <div class="computing-place">
            <div class="computing" role="group" aria-label={words} hidden={computing.is_none()}>
                <span class="computing-words">{ cause.map_or_else(|| format!("{words}: {percent} % of the run"), str::to_owned) }</span>
                <progress max="100" value={percent.to_string()} aria-label={words}></progress>
                { way.worded().html() }
            </div>
            <span class="unseen" role="status">{ status }</span>
        </div>
    }
}
