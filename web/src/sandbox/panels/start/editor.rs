//! The *Start from…* sheet: ready-made states, the table of servers, the verdict on the edited state, and the buttons
//! that use that state.

use std::rc::Rc;

use lightcone_exercises::question::{Part, judgements};
use lightcone_protocols::exploration::{PREPARED_STATES, PreparedState};
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, Scenario};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::style;
use crate::sandbox::panels::start::draft::Draft;
use crate::sandbox::panels::start::stored::{self, use_draft};
use crate::sandbox::panels::start::table::{SERVERS_MAX, Table, help};
use crate::sandbox::parts::unfold::{explore_here, unfold};
use crate::state::actions::{Actions, use_actions};
use crate::state::requests::Request;
use crate::state::run::{Run, is_same_run};
use crate::state::view_state::ViewAction;

#[derive(Properties, PartialEq)]
pub struct EditorProps {
    pub scenario: Rc<Scenario>,
}

#[component]
pub(crate) fn Editor(props: &EditorProps) -> Html {
    style::adopt_file("start.css");
    let actions = use_actions();
    let original = use_memo((), |()| Draft::quiet(&props.scenario));
    let draft = use_draft(&actions, &original);
    let is_unchanged = is_same_run(&draft.scenario(), &original.scenario());
    let is_resumed = *use_memo((), |()| !is_unchanged);

    let preview = draft.preview();
    // Remember the last valid preview, so that the other fields keep their pictures while one field's text is invalid.
    let last_valid = use_mut_ref(|| None::<Run>);
    if let Ok(run) = &preview {
        last_valid.replace(Some(run.clone()));
    }
    let error = preview.as_ref().err().map(String::as_str);
    let table = Table { draft: &draft, run: last_valid.borrow().clone(), error };

    let discard = table.editing(move |draft, _: MouseEvent| draft.clone_from(&original));
    let edit = |sign, label: &'static str, change: fn(&mut Draft)| {
        Button::new(sign, label, table.editing(move |draft, _: MouseEvent| change(draft)))
            .worded()
            .class("quiet")
    };
    let finish = |sign, label: &'static str, then: fn(&Actions)| {
        let (actions, draft) = (actions.clone(), draft.clone());
        let onclick = Callback::from(move |_| {
            start(&actions, &draft);
            then(&actions);
        });
        Button::new(sign, label, onclick).worded().disabled(error.is_some())
    };
    html! {
        <div class="given">
            { prepared_state_buttons(&draft, is_resumed && !is_unchanged) }
            { table.html() }
            <div class="row">
                { edit(Sign::Plus, "Add a server", |draft| draft.base.nodes += 1).disabled(draft.base.nodes >= SERVERS_MAX).html() }
                { edit(Sign::Minus, "Remove the last", Draft::remove_server).disabled(draft.base.nodes <= 2).html() }
                { edit(Sign::Reset, "Clear", Draft::clear).html() }
                { Button::new(Sign::Undo, "Discard changes", discard).worded().class("quiet").disabled(is_unchanged).html() }
            </div>
            <p class="small">{ help(&draft.base.protocol) }</p>
            <div class="given-judged">{ preview.as_ref().ok().and_then(|run| state_questions(&draft, run)) }</div>
            <div class="given-foot">
                <div class="given-verdict" role="status">{ verdict(&preview) }</div>
                <div class="row">
                    if draft.base.protocol == "raft" {
                        { finish(Sign::Help, "Who can be elected?", |actions| unfold(actions, "explore", Some(Request::FindElectable))).html() }
                    }
                    { finish(Sign::Eye, "Explore", explore_here).hint("search every schedule from this state").html() }
                    { finish(Sign::Go, "Start here", |_| {}).class("given-go").html() }
                </div>
            </div>
        </div>
    }
}

fn start(actions: &Actions, draft: &Draft) {
    stored::forget(actions, draft);
    actions.pop.set(None);
    actions.apply(draft.scenario());
    actions.go(Key::end_of(Ns::ZERO));
    let logs: String = draft.servers().map(|server| draft.given.get(server, "log")).collect();
    if draft.base.protocol == "raft" && !logs.is_empty() {
        // If no log entry has a command, show only the terms. The full log would label every entry "no-op".
        let picture = if logs.contains(':') { "log" } else { "terms" };
        actions.view_state.dispatch(ViewAction::State(vec![picture.to_owned()]));
    }
}

fn prepared_state_buttons(draft: &UseStateHandle<Draft>, is_resumed: bool) -> Html {
    let scenario = draft.scenario();
    let states = || PREPARED_STATES.iter().filter(|state| state.protocol == scenario.protocol);
    let chosen = states().find(|state| state.scenario() == scenario);
    let button = |state: &'static PreparedState| {
        let draft = draft.clone();
        let onclick = Callback::from(move |_: MouseEvent| draft.set(Draft::of(state.scenario())));
        html! { <button type="button" class="button" aria-pressed={(chosen == Some(state)).to_string()} {onclick}>{ state.title }</button> }
    };
    let invitation = if is_resumed {
        "This is your earlier draft. “Discard changes” returns to the state of the open run."
    } else {
        "Choose a prepared state, or click a field and type. The run begins with this state at time 0, without calls or later faults."
    };
    html! {
        <>
            <div class="row" role="group" aria-label="Prepared states">{ for states().map(button) }</div>
            <p class="given-question">{ chosen.map_or(invitation, |state| state.question) }</p>
        </>
    }
}

/// Renders questions about the state, each with its solution collapsed so that a student can answer first.
fn state_questions(draft: &Draft, run: &Run) -> Option<Html> {
    let down: Vec<_> = draft.servers().filter(|&server| draft.is_down(server)).collect();
    let (assumptions, parts) = judgements(&*run.session(), &down)?;
    let part = |part: &Part| {
        html! {
            <details>
                <summary>{ &part.label }</summary>
                <p><strong>{ part.solution() }{ ". " }</strong>{ part.reasons.join(" ") }</p>
                <p class="small">{ "This assumes that a run can reach the state. " }{ assumptions }</p>
            </details>
        }
    };
    Some(parts.iter().map(part).collect())
}

fn verdict(preview: &Result<Run, String>) -> Html {
    let session = match preview {
        Ok(run) => run.session(),
        Err(why) => {
            return html! { <p class="given-bad">{ format!("{}.", why.trim_start_matches("start: ")) }</p> };
        }
    };
    let violations = session.trace().violations();
    if violations.is_empty() {
        return html! {
            <>
                <p><strong>{ "Checked: " }</strong>{ "the invariants hold at time 0." }</p>
                <p><strong>{ "Not checked: " }</strong>{ "whether any run can reach this state." }</p>
            </>
        };
    }
    let first = |name: &str| violations.iter().find(|violation| violation.monitor == name);
    let lines = session.simulation().monitors().into_iter().filter_map(first).map(|violation| {
        html! { <p class="given-bad"><strong>{ format!("Breaks “{}”: ", violation.monitor) }</strong>{ &violation.text }</p> }
    });
    lines.collect()
}
