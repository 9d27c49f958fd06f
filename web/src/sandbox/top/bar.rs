//! The top bar: the site's links, the list of protocols, the demos, undo and menus.

use std::rc::Rc;

use lightcone_protocols::{all, reference};
use lightcone_sim::recorded::{is_recorded, is_sketch};
use lightcone_sim::scenario::demo::Narration;
use lightcone_sim::{ProtocolEntry, Scenario, sorted};
use yew::prelude::*;

use crate::base::dom;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::parts::pick_list::PickList;
use crate::base::site::{self, Area};
use crate::sandbox::demos;
use crate::sandbox::top::chrome::Chrome;
use crate::sandbox::transport::verbs::servers_button;
use crate::state::actions::{Actions, Pop, use_actions};
use crate::state::doc::{DocumentAction, OpenDocument};
use crate::state::lecture::PlayerCommand;
use crate::state::opening::Opening;

/// The entry in the list of protocols that opens the search. No protocol has this name.
const SEARCH_OPTION: &str = "?";
/// The entry that opens a sketch with logical clocks. It is listed with the protocols that are about clocks.
const LOGICAL_CLOCKS: &str = "logical-clocks";
const SPECIFICATIONS_GROUP_LABEL: &str = "Specifications, for comparing state counts";

#[derive(Properties, PartialEq)]
pub struct BarProps {
    pub scenario: Rc<Scenario>,
    pub narration: Option<Rc<Narration>>,
    pub can_undo: bool,
    pub can_redo: bool,
    pub chrome: Chrome,
    pub pop: Option<Pop>,
}

#[component]
pub fn Bar(props: &BarProps) -> Html {
    let actions = use_actions();
    let opens = |sign, label: &'static str, pop: Pop| {
        Button::new(sign, label, actions.toggling(&props.pop, &pop)).expanded(props.pop == Some(pop))
    };
    html! {
        <header class="bar">
            if !actions.config.is_hosted && !dom::is_saved_file() {
                { site::links(Some(Area::Sandbox)) }
                { site::menu(Area::Sandbox) }
            }
            <h1 class={classes!("brand", (!dom::is_saved_file()).then_some("unseen"))}>{ "Lightcone" }</h1>
            { chooser(&actions, &props.scenario, &props.pop) }
            <div class="bar-group bar-learn" data-pops="">
                { servers_button(&actions, &props.scenario, &props.pop) }
                { opens(Sign::Lens, "Find a topic", Pop::Topics).hint("labs, demos, protocols, terms, the manual").html() }
            </div>
            <span class="bar-gap">{ props.narration.as_ref().map(|it| html! { <b>{ it.title.clone() }</b> }) }</span>
            <div class="bar-group" role="group" aria-label="History">
                { undo(&actions, props.can_undo) }
                // Redo comes with the first edit, and stays, so that Undo keeps its place while it is pressed.
                if props.can_undo || props.can_redo {
                    { Button::new(Sign::Redo, "Redo", actions.on_document_action(DocumentAction::Redo)).hint("Ctrl+Shift+Z").disabled(!props.can_redo).html() }
                }
            </div>
            <div class="bar-group bar-page" role="group" aria-label="Page" data-pops="">
                { crate::sandbox::program::button(&actions, props.chrome.has_editor) }
                { props.chrome.tools_button(&actions) }
                { props.chrome.panels_button(&actions) }
                { opens(Sign::Link, "Share", Pop::Share).worded().hint("s").html() }
                { Button::new(Sign::Screen, "Present", actions.on_command(PlayerCommand::Present)).worded().hint("v: only the diagram, large").class("present").html() }
            </div>
            <div class="bar-group" data-pops="">
                { opens(Sign::Help, "Help", Pop::Help).hint("?").html() }
                { more_button(&actions, &props.pop) }
            </div>
        </header>
    }
}

/// Renders the buttons that move to the transport when there is no top bar.
pub(crate) fn slim_buttons(
    actions: &Actions,
    chrome: &Chrome,
    doc: &OpenDocument,
    pop: &Option<Pop>,
) -> Html {
    html! {
        <div class="bar-group slim-buttons" data-pops="">
            <span hidden={!chrome.has_verbs}>{ undo(actions, doc.can_undo()) }</span>
            { crate::sandbox::program::button(actions, chrome.has_editor) }
            { chrome.panels_button(actions) }
            { more_button(actions, pop) }
        </div>
    }
}

fn undo(actions: &Actions, can_undo: bool) -> Html {
    let button = Button::new(Sign::Undo, "Undo", actions.on_document_action(DocumentAction::Undo));
    button.hint("u, Ctrl+Z").class("quiet").disabled(!can_undo).html()
}

pub(crate) fn more_button(actions: &Actions, pop: &Option<Pop>) -> Html {
    let button = Button::new(Sign::Dots, "More", actions.toggling(pop, &Pop::More));
    button.class("quiet more-key").expanded(*pop == Some(Pop::More)).html()
}

fn chooser(actions: &Actions, scenario: &Rc<Scenario>, pop: &Option<Pop>) -> Html {
    let recorded = is_recorded(scenario).then(|| title(scenario));
    // Order the chapters by their first registered protocol. The specifications are not for teaching, and come last.
    let is_specification = |entry: &ProtocolEntry| entry.info.chapter == reference::CHAPTER;
    let group = |entry: &ProtocolEntry| {
        if is_specification(entry) { SPECIFICATIONS_GROUP_LABEL } else { entry.info.chapter }
    };
    let mut entries: Vec<&ProtocolEntry> = all().iter().collect();
    sorted::sort_by_key(&mut entries, |entry| {
        (is_specification(entry), all().iter().position(|first| first.info.chapter == entry.info.chapter))
    });
    let mut choices: Vec<(AttrValue, AttrValue)> =
        entries.iter().map(|entry| (entry.name.into(), entry.title.into())).collect();
    let mut groups: Vec<AttrValue> = entries.iter().map(|entry| group(entry).into()).collect();
    if let Some(index) = entries.iter().position(|entry| entry.name == "lww") {
        choices.insert(index, (LOGICAL_CLOCKS.into(), "Logical clocks: Lamport, vector".into()));
        groups.insert(index, groups[index].clone());
    }
    if let Some(title) = &recorded {
        choices.insert(0, (scenario.protocol.clone().into(), title.clone()));
        groups.insert(0, if is_sketch(scenario) { "Drawn" } else { "Recorded" }.into());
    }
    // Search goes last, because a browser shows the first option while none is selected.
    choices.push((SEARCH_OPTION.into(), "Search by topic…".into()));
    groups.push("Search".into());
    let onpick = {
        let actions = actions.clone();
        Callback::from(move |name: String| match name.as_str() {
            SEARCH_OPTION => actions.pop.set(Some(Pop::Topics)),
            LOGICAL_CLOCKS => actions.open.emit(crate::sandbox::sketch::logical_clocks()),
            _ => actions.open.emit(Opening::Protocol(name)),
        })
    };
    html! {
        <div class="chooser" role="group" aria-label="Document">
            <PickList label="Protocol" labelled={false} {choices} {groups} value={scenario.protocol.clone()} {onpick} name="protocol" />
            <div class="bar-group" data-pops="">{ demos::button(actions, scenario, pop) }</div>
        </div>
    }
}

fn title(scenario: &Scenario) -> AttrValue {
    let title = scenario.params.get("title").and_then(|title| title.as_str());
    AttrValue::from(title.unwrap_or(if is_sketch(scenario) { "Sketch" } else { "A recorded run" }).to_owned())
}

pub fn dice(actions: &Actions, scenario: &Rc<Scenario>) -> Callback<MouseEvent> {
    let (actions, scenario) = (actions.clone(), scenario.clone());
    Callback::from(move |_| {
        actions.apply(Scenario { seed: dom::chance(), ..(*scenario).clone() });
        actions.doc.dispatch(DocumentAction::Restart);
    })
}
