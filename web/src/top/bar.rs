//! The bar: which protocol, which example, which seed; undo, share, look, help.

use std::rc::Rc;

use lightcone_labs::OFFERED;
use lightcone_protocols::all;
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::Scenario;
use web_sys::FileList;
use yew::prelude::*;

use crate::actions::{Actions, Goes, Pop, use_actions};
use crate::dom;
use crate::icons::{Sign, icon};
use crate::lecture::stage;
use crate::parts::button::Button;
use crate::parts::file_field::FileField;
use crate::parts::pick_list::PickList;
use crate::store::opening::Opening;
use crate::store::preferences::{Preferences, PreferencesAction, Shade};
use crate::store::run::protocol;
use crate::store::work::WorkAction;
use crate::top::teach;

/// The entry in the list of protocols that opens the search. No protocol has this name.
const SEARCH: &str = "?";

/// Properties of [`Bar`].
#[derive(Properties, PartialEq)]
pub struct BarProps {
    /// What runs.
    pub scenario: Rc<Scenario>,
    /// As it was when it was opened.
    pub origin: Rc<Scenario>,
    /// Whether there is something to undo.
    pub can_undo: bool,
    /// Whether there is something to redo.
    pub can_redo: bool,
    /// What stays with the reader.
    pub preferences: Rc<Preferences>,
    /// What is open.
    pub pop: Option<Pop>,
    /// The lesson that is told.
    pub lesson: Option<String>,
}

/// The bar.
#[component]
pub fn Bar(props: &BarProps) -> Html {
    let actions = use_actions();
    let preferences = &props.preferences;
    let (shade, next, word) = match preferences.shade {
        Shade::Auto => (Sign::Half, Shade::Light, "automatic"),
        Shade::Light => (Sign::Sun, Shade::Dark, "light"),
        Shade::Dark => (Sign::Moon, Shade::Auto, "dark"),
    };
    let large = if preferences.large { "Usual text" } else { "Large text" };
    let aside = if preferences.aside { "Show panels" } else { "Hide panels" };
    let onfiles = {
        let actions = actions.clone();
        Callback::from(move |files: Option<FileList>| actions.take(files, Goes::Here))
    };
    let toggles = |pop: Pop| actions.popping((props.pop.as_ref() != Some(&pop)).then_some(pop));
    html! {
        <header class="bar">
            <h1 class="brand">{ "Lightcone" }</h1>
            { chooser(&actions, &props.scenario, &props.origin, &props.lesson) }
            <a class="button labs-link" href="labs/" title="Labs: lessons on a run">{ icon(Sign::Flask) }<span class="button-text">{ "Labs" }</span></a>
            <span class="wide-only"><FileField label="Open" hint="a run, or the log or trace of a real system" {onfiles} /></span>
            <span class="bar-gap"></span>
            <div class="bar-group" role="group" aria-label="History">
                { Button::new(Sign::Undo, "Undo", actions.working(WorkAction::Undo)).worded().hint("u, Ctrl+Z").disabled(!props.can_undo).html() }
                { Button::new(Sign::Redo, "Redo", actions.working(WorkAction::Redo)).worded().hint("Ctrl+Shift+Z").disabled(!props.can_redo).html() }
            </div>
            <div class="bar-group" role="group" aria-label="Page" data-pops="">
                { Button::new(Sign::Link, "Share", toggles(Pop::Share)).worded().hint("s").expanded(props.pop == Some(Pop::Share)).html() }
                { Button::new(Sign::Screen, "Present", presenting(&actions)).hint("v: only the diagram, large").class("wide-only present").html() }
                { Button::new(Sign::Large, large, actions.preferring(PreferencesAction::Large(!preferences.large))).hint("t, for a lecture hall").class("wide-only").pressed(preferences.large).html() }
                { Button::new(shade, format!("Colours: {word}"), actions.preferring(PreferencesAction::Shade(next))).class("shade").html() }
                { Button::new(Sign::Panel, aside, actions.preferring(PreferencesAction::Aside)).hint("h").class("wide-only").pressed(!preferences.aside).html() }
                { Button::new(Sign::Help, "Help", toggles(Pop::Help)).hint("?").expanded(props.pop == Some(Pop::Help)).html() }
            </div>
        </header>
    }
}

fn presenting(actions: &Actions) -> Callback<MouseEvent> {
    let actions = actions.clone();
    Callback::from(move |_| stage::toggle(&actions, false))
}

/// Which protocol, which example, which seed.
fn chooser(actions: &Actions, scenario: &Rc<Scenario>, origin: &Scenario, lesson: &Option<String>) -> Html {
    let recorded = is_recorded(scenario).then(|| title(scenario));
    // Chapters stand in the order in which their first protocols are registered.
    let mut entries: Vec<&ProtocolEntry> = all().iter().collect();
    entries.sort_by_key(|entry| all().iter().position(|first| first.chapter == entry.chapter));
    let mut choices: Vec<(AttrValue, AttrValue)> =
        entries.iter().map(|entry| (entry.name.into(), entry.title.into())).collect();
    let mut groups: Vec<AttrValue> = entries.iter().map(|entry| entry.chapter.into()).collect();
    if let Some(title) = &recorded {
        choices.insert(0, (scenario.protocol.clone().into(), title.clone()));
        groups.insert(0, "Recorded".into());
    }
    // A browser shows the first entry while it has no choice, so that must be a protocol.
    choices.push((SEARCH.into(), "Search by topic…".into()));
    groups.push("Search".into());
    let onpick = {
        let actions = actions.clone();
        Callback::from(move |name: String| match name.as_str() {
            SEARCH => actions.pop.set(Some(Pop::Topics)),
            _ => actions.open.emit(Opening::Link(name)),
        })
    };
    let seed = format!("seed {}", scenario.seed);
    let seed =
        Button::new(Sign::Dice, "New seed", dice(actions, scenario)).text(seed).hint("another random run");
    let reset = Button::new(Sign::Reset, "Reset", actions.working(WorkAction::Reset));
    let examples = protocol(&scenario.protocol).map(|entry| (entry.examples)()).unwrap_or_default();
    html! {
        <div class="chooser" role="group" aria-label="Document">
            <PickList label="Protocol" labelled={false} {choices} {groups} value={scenario.protocol.clone()} {onpick} name="protocol" />
            if recorded.is_none() {
                { list_of(actions, examples, origin, lesson) }
                { seed.class("quiet seed").html() }
                { reset.hint("back to the run as you opened it").class("quiet").html() }
            }
        </div>
    }
}

/// What a recording is called.
fn title(scenario: &Scenario) -> AttrValue {
    let title = scenario.params.get("title").and_then(|title| title.as_str());
    AttrValue::from(title.unwrap_or("A recorded run").to_owned())
}

/// Opens one of the protocol's examples, or a lesson.
fn list_of(
    actions: &Actions,
    examples: Vec<(&'static str, Scenario)>,
    origin: &Scenario,
    lesson: &Option<String>,
) -> Html {
    let open = examples.iter().position(|(_, scenario)| scenario == origin).map(|place| place.to_string());
    let open = lesson.clone().or(open).unwrap_or_default();
    let first: (AttrValue, AttrValue) = ("".into(), "Examples".into());
    let rest =
        examples.iter().enumerate().map(|(place, (title, _))| (place.to_string().into(), (*title).into()));
    let mut choices: Vec<(AttrValue, AttrValue)> = std::iter::once(first).chain(rest).collect();
    let mut groups = vec![AttrValue::default(); choices.len()];
    choices.extend(OFFERED.iter().map(|&(name, title)| (name.into(), title.into())));
    groups.resize(choices.len(), "Teach this".into());
    let onpick = {
        let actions = actions.clone();
        Callback::from(move |value: String| match value.parse::<usize>() {
            Ok(place) => {
                if let Some((_, scenario)) = examples.get(place) {
                    actions.open_scenario(scenario.clone());
                }
            }
            Err(_) => teach::open(&actions, &value),
        })
    };
    html! {
        <PickList label="Examples" labelled={false} {choices} {groups} value={open} {onpick} name="examples" />
    }
}

/// A callback for another run by chance, from its beginning.
pub fn dice(actions: &Actions, scenario: &Rc<Scenario>) -> Callback<MouseEvent> {
    let (actions, scenario) = (actions.clone(), scenario.clone());
    Callback::from(move |_| {
        actions.apply(Scenario { seed: dom::chance(), ..(*scenario).clone() });
        actions.work.dispatch(WorkAction::Restart);
    })
}
