//! The script panel: lists the run's interventions for editing or removal.

use std::rc::Rc;

use lightcone_sim::ids::EntryId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::scenario::postpone::postponements;
use lightcone_sim::{Action, Ns, Scenario};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::{lazy, style};
use crate::sandbox::panels::entry::Editor;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::Intervention;
use crate::state::run::Run;
use crate::state::words;

lazy::chunk! {
    pub static SCRIPT: script(ScriptProps) = |props| html! { <Script ..props.clone() /> };
}

#[derive(Clone, Properties, PartialEq)]
pub struct ScriptProps {
    pub run: Run,
    pub scenario: Rc<Scenario>,
    pub now: Key,
    /// While the future is hidden, the scenario as it was opened. Its entries are listed only once they have passed.
    pub veiled: Option<Rc<Scenario>>,
}

#[component]
pub fn Script(props: &ScriptProps) -> Html {
    style::adopt_file("script.css");
    let actions = use_actions();
    let open = use_state_eq(|| None::<EntryId>);
    let session = props.run.session();
    let postponements = postponements(&*session);
    let mut entries: Vec<&Entry> =
        props.scenario.script.iter().filter(|entry| !postponements.contains(&entry.id)).collect();
    entries.sort_by_key(|entry| (entry.at, entry.rank, entry.id));
    let is_ahead = |entry: &Entry| match entry.action {
        Action::Note { event, .. } => session.trace().event(event).is_none_or(|event| event.key > props.now),
        _ => (entry.at, entry.rank) > props.now.instant(),
    };
    let count = entries.len();
    entries.retain(|entry| {
        !(props.veiled.as_ref().is_some_and(|it| it.script.contains(entry)) && is_ahead(entry))
    });
    let has_hidden = entries.len() < count;
    let row = |entry: &Entry| {
        let id = entry.id;
        let is_open = *open == Some(id);
        let set = open.setter();
        let onopen = Callback::from(move |_| set.set((!is_open).then_some(id)));
        let reached = entry.at <= session.trace().reached();
        let inert = reached && !matches!(entry.action, Action::Note { .. }) && !session.trace().has_acted(id);
        let words = words::action(&entry.action, &props.scenario, &*session);
        // Show a note at its event's time rather than the entry's.
        let at = match &entry.action {
            Action::Note { event, .. } => session.trace().event(*event).map_or(entry.at, |event| event.at()),
            _ => entry.at,
        };
        let ahead = at > props.now.at;
        let when = words::moment(session.trace(), at);
        Row { entry, at, when, scenario: &props.scenario, words, inert, ahead, is_open, onopen }
            .html(&actions)
    };
    html! {
        <div class="script">
            <ul class="script-list" aria-label="Script">{ for entries.into_iter().map(row) }</ul>
            <p class="small" hidden={!has_hidden}>{ "Later entries are hidden with the future." }</p>
        </div>
    }
}

struct Row<'a> {
    entry: &'a Entry,
    at: Ns,
    when: String,
    scenario: &'a Rc<Scenario>,
    words: String,
    inert: bool,
    ahead: bool,
    is_open: bool,
    onopen: Callback<MouseEvent>,
}

impl Row<'_> {
    fn html(self, actions: &Actions) -> Html {
        let (entry, words) = (self.entry, self.words);
        let pen = Button::new(Sign::Pen, format!("Change: {words}"), self.onopen)
            .class("quiet")
            .expanded(self.is_open);
        let out = Button::new(
            Sign::Cross,
            format!("Remove: {words}"),
            actions.acting(Intervention::Remove(entry.id)),
        );
        let goto = {
            let (actions, at) = (actions.clone(), self.at);
            let pick = words::target(entry);
            Callback::from(move |_| {
                actions.go(Key::end_of(at));
                if pick.is_some() {
                    actions.pick.set(pick);
                }
            })
        };
        html! {
            <li key={entry.id.to_string()} class={classes!("script-row", self.inert.then_some("inert"), self.ahead.then_some("ahead"))} data-entry={entry.id.to_string()} data-inert={self.inert.to_string()}>
                <div class="script-line">
                    <button type="button" class="script-time" title="Go to this moment" onclick={goto}>{ self.when }</button>
                    <span class="script-words">{ words }</span>
                    { pen.html() }
                    { out.class("quiet").html() }
                </div>
                <p class="small" hidden={!self.inert}>{ "Its target does not exist in this run." }</p>
                <div class="script-more" hidden={!self.is_open}>
                    if self.is_open { <Editor entry={entry.clone()} scenario={self.scenario.clone()} /> }
                </div>
            </li>
        }
    }
}
