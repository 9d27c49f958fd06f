//! The buttons that change the run at the playhead.

use lightcone_sim::recorded::is_recorded;
use lightcone_sim::scenario::{Action, WorkloadMode};
use yew::prelude::*;

use crate::base::icons::{Sign, icon};
use crate::base::parts::button::Button;
use crate::state::actions::{Actions, Pop};
use crate::state::work::{Intervention, Work, WorkAction};
use crate::state::{gesture, words};

/// `pop` is the menu that is currently open.
pub fn verbs(actions: &Actions, work: &Work, pop: &Option<Pop>) -> Html {
    let verb = |sign, label: &'static str, hint, opens: Pop| {
        let button =
            Button::new(sign, label, actions.toggling(pop, &opens)).text(label.trim_end_matches('…'));
        button.hint(hint).expanded(pop.as_ref() == Some(&opens)).html()
    };
    let is_on = gesture::holds_all(&*work.run.session(), work.now);
    let onclick = {
        let actions = actions.clone();
        Callback::from(move |_| hold(&actions, !is_on))
    };
    html! {
        <div class="verbs" role="group" aria-label="Change the run" data-pops="">
            if matches!(work.scenario.workload.mode, WorkloadMode::Poisson(_)) {
                { verb(Sign::Chart, "Load…", "more or fewer calls, for a while", Pop::Load) }
            }
            { verb(Sign::Split, "Partition…", "p", Pop::Partition(None, None)) }
            { verb(Sign::Bolt, "Crash…", "c", Pop::Crash) }
            { verb(Sign::Later, "Skew a clock…", "set it wrong, or make it run fast or slow", Pop::Skew) }
            <button type="button" class="button" role="switch" aria-checked={is_on.to_string()} {onclick}
                title="Nothing arrives, no timer fires and no client calls until you say so (C)">
                { icon(Sign::Pointer) }<span class="button-text">{ "Choose the next message" }</span>
            </button>
        </div>
    }
}

/// Switches *Choose the next message* on or off at the playhead.
pub fn choose(actions: &Actions, work: &Work) {
    if is_recorded(&work.scenario) {
        return actions.work.dispatch(WorkAction::Complain(words::unchangeable(&work.scenario).to_owned()));
    }
    let is_on = gesture::holds_all(&*work.run.session(), work.now);
    hold(actions, !is_on);
}

fn hold(actions: &Actions, on: bool) {
    actions.pop.set(None);
    actions.work.dispatch(WorkAction::Pause);
    actions.act(Intervention::Now(Action::HoldAll { on }));
}
