//! The diagram's options sheet: direction of time, hidden items and lane order.

use lightcone_diagram::groups::{Group, groups};
use lightcone_diagram::{Flow, Stamps, lane_order};
use lightcone_sim::NodeId;
use lightcone_sim::sorted;
use yew::prelude::*;

use crate::base::dom;
use crate::base::hooks::store::Handle;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::parts::pick_list::PickList;
use crate::base::store::Store;
use crate::sandbox::parts::pop::Sheet;
use crate::sandbox::rule;
use crate::sandbox::top::state::StateChoice;
use crate::state::actions::Actions;
use crate::state::doc::OpenDocument;
use crate::state::preferences::{Preferences, PreferencesAction, Shade};
use crate::state::view_state::{ViewAction, ViewState};
use crate::state::words;

#[derive(Clone, PartialEq)]
pub struct Options {
    pub actions: Actions,
    pub view_state: Handle<ViewState>,
    pub doc: Handle<OpenDocument>,
    pub lanes: Vec<NodeId>,
    pub large: bool,
    /// Whether single-character shortcuts are disabled.
    pub keyless: bool,
    pub shade: Shade,
}

pub fn options(shown: &Options) -> Html {
    let (actions, view_state) = (&shown.actions, &shown.view_state);
    let turn = match (view_state.turned, view_state.view.flow) {
        (false, _) => "auto",
        (true, Flow::LeftToRight) => "across",
        (true, Flow::TopToBottom) => "down",
    };
    let onturn = {
        let view_state = actions.view_state.clone();
        Callback::from(move |value: String| {
            view_state.dispatch(ViewAction::Turn(match value.as_str() {
                "across" => Some(Flow::LeftToRight),
                "down" => Some(Flow::TopToBottom),
                _ => None,
            }));
        })
    };
    let onfold = {
        let view_state = actions.view_state.clone();
        Callback::from(move |event: Event| view_state.dispatch(ViewAction::Fold(dom::ticked(&event))))
    };
    let onlocal = {
        let view_state = actions.view_state.clone();
        Callback::from(move |event: Event| view_state.dispatch(ViewAction::FoldLocal(dom::ticked(&event))))
    };
    let onlarge = {
        let preferences = actions.preferences.clone();
        Callback::from(move |event: Event| {
            preferences.dispatch(PreferencesAction::Large(dom::ticked(&event)))
        })
    };
    let onkeys = {
        let preferences = actions.preferences.clone();
        Callback::from(move |event: Event| {
            preferences.dispatch(PreferencesAction::Keyless(!dom::ticked(&event)))
        })
    };
    let (clock, clocks, onclock) = clocks(&actions.view_state, view_state.view.stamps);
    let (shade, shades, onshade) = shades(&actions.preferences, shown.shade);
    let turns = vec![
        ("auto".into(), "to suit the window".into()),
        ("across".into(), "left to right".into()),
        ("down".into(), "top to bottom".into()),
    ];
    html! {
        <Sheet key="options" title="Diagram" name="options">
            <PickList label="Time runs" choices={turns} value={turn} onpick={onturn} name="flow" />
            <PickList label="Clocks at events" choices={clocks} value={clock} onpick={onclock} name="stamps" />
            <label class="tick"><input type="checkbox" checked={view_state.view.fold_routine} onchange={onfold} /><span>{ "Fold routine messages, such as heartbeats" }</span></label>
            if shown.doc.scenario.features().has_event_texts {
                <label class="tick"><input type="checkbox" checked={view_state.view.fold_local} onchange={onlocal} /><span>{ "Fold events between two messages into one mark" }</span></label>
            }
            { story_tick(actions) }
            { rule_tick(shown) }
            <label class="tick"><input type="checkbox" checked={shown.large} onchange={onlarge} /><span>{ "Large text, for a lecture hall" }</span></label>
            <label class="tick"><input type="checkbox" checked={!shown.keyless} onchange={onkeys} /><span>{ "Single-key shortcuts, such as c for a crash" }</span></label>
            <PickList label="Colours" choices={shades} value={shade} onpick={onshade} name="shade" />
            <StateChoice run={shown.doc.run.clone()} view_state={view_state.clone()} />
            <h3>{ "Messages" }</h3>
            <div class="ticks">{ for kinds(&shown.doc).iter().map(|kind| kind_tick(&actions.view_state, view_state, kind)) }</div>
            <h3>{ "Lanes" }</h3>
            <div class="ticks">{ for groups(&shown.doc.scenario).into_iter().map(|group| group_tick(actions, shown, group)) }</div>
            <ol class="lane-list">{ for (0..shown.lanes.len()).map(|index| lane_row(actions, shown, index)) }</ol>
        </Sheet>
    }
}

fn story_tick(actions: &Actions) -> Option<Html> {
    let preferences = actions.preferences.clone();
    let checked = preferences.get().story;
    let onchange = move |event: Event| preferences.dispatch(PreferencesAction::Story(dom::ticked(&event)));
    (!actions.config.arranges_views).then(|| html! {
        <label class="tick"><input type="checkbox" {checked} {onchange} /><span>{ "Open each run as a story" }</span></label>
    })
}

fn rule_tick(shown: &Options) -> Option<Html> {
    shown.doc.run.session().simulation().pseudocode()?;
    let (view_state, checked) =
        (shown.actions.view_state.clone(), shown.view_state.rule.unwrap_or_else(rule::is_shown));
    let onchange = move |event: Event| view_state.dispatch(ViewAction::Rule(Some(dom::ticked(&event))));
    Some(html! {
        <label class="tick"><input type="checkbox" {checked} {onchange} /><span>{ "Pseudocode, with the rule that fired" }</span></label>
    })
}

type Choices = Vec<(AttrValue, AttrValue)>;

fn clocks(view_state: &Store<ViewState>, shown: Stamps) -> (&'static str, Choices, Callback<String>) {
    const ALL: [(Stamps, &str); 5] = [
        (Stamps::None, "none"),
        (Stamps::Lamport, "Lamport clock"),
        (Stamps::Vector, "vector clock"),
        (Stamps::Dotted, "dotted version vector"),
        (Stamps::Tree, "interval tree clock"),
    ];
    let view_state = view_state.clone();
    let onpick = Callback::from(move |value: String| {
        if let Some(&(stamps, _)) = ALL.iter().find(|(_, word)| *word == value) {
            view_state.dispatch(ViewAction::Stamps(stamps));
        }
    });
    let word = ALL.iter().find(|(stamps, _)| *stamps == shown).map_or("none", |(_, word)| word);
    (word, ALL.map(|(_, word)| (word.into(), word.into())).to_vec(), onpick)
}

fn shades(preferences: &Store<Preferences>, shade: Shade) -> (&'static str, Choices, Callback<String>) {
    let preferences = preferences.clone();
    let all = [(Shade::Auto, "as in the system"), (Shade::Light, "light"), (Shade::Dark, "dark")];
    let word = |shade: Shade| all.iter().find(|other| other.0 == shade).map_or("", |other| other.1);
    let onpick = Callback::from(move |value: String| {
        if let Some(&(shade, _)) = all.iter().find(|(_, word)| *word == value) {
            preferences.dispatch(PreferencesAction::Shade(shade));
        }
    });
    (word(shade), all.map(|(_, word)| (word.into(), word.into())).to_vec(), onpick)
}

fn kind_tick(dispatcher: &Store<ViewState>, view_state: &ViewState, kind: &'static str) -> Html {
    let dispatcher = dispatcher.clone();
    let onchange = Callback::from(move |event: Event| {
        dispatcher.dispatch(ViewAction::Kind(kind.to_owned(), !dom::ticked(&event)));
    });
    html! {
        <label key={kind} class="tick">
            <input type="checkbox" checked={!view_state.view.hidden_kinds.contains(kind)} {onchange} /><span>{ kind }</span>
        </label>
    }
}

fn group_tick(actions: &Actions, shown: &Options, Group { name, nodes }: Group) -> Html {
    let (count, is_one) = (nodes.len(), shown.view_state.view.groups.contains(&nodes));
    let onchange = {
        let view_state = actions.view_state.clone();
        Callback::from(move |event: Event| {
            view_state.dispatch(ViewAction::Group(nodes.clone(), dom::ticked(&event)));
        })
    };
    html! {
        <label key={name.clone()} class="tick">
            <input type="checkbox" checked={is_one} {onchange} /><span>{ format!("{name} ({count}) in one lane") }</span>
        </label>
    }
}

fn lane_row(actions: &Actions, shown: &Options, index: usize) -> Html {
    let node = shown.lanes[index];
    let name = words::name(&shown.doc.scenario, node);
    let hidden = shown.view_state.view.hidden_nodes.contains(&node);
    let onchange = {
        let view_state = actions.view_state.clone();
        Callback::from(move |event: Event| view_state.dispatch(ViewAction::Lane(node, !dom::ticked(&event))))
    };
    let moved = |by: isize| actions.on_view_action(ViewAction::Order(moved(&shown.lanes, index, by)));
    html! {
        <li key={node.to_string()} class="row">
            <label class="tick"><input type="checkbox" checked={!hidden} {onchange} /><span translate="no">{ name.clone() }</span></label>
            { Button::new(Sign::Up, format!("Move {name} up"), moved(-1)).class("quiet").disabled(index == 0).html() }
            { Button::new(Sign::Down, format!("Move {name} down"), moved(1)).class("quiet").disabled(index + 1 == shown.lanes.len()).html() }
        </li>
    }
}

pub fn moved(lanes: &[NodeId], index: usize, by: isize) -> Vec<NodeId> {
    let mut lanes = lanes.to_vec();
    let to = index.saturating_add_signed(by).min(lanes.len().saturating_sub(1));
    if index < lanes.len() {
        let node = lanes.remove(index);
        lanes.insert(to, node);
    }
    lanes
}

/// The lane order: the user's, or else grouped by the sides of partitions.
pub fn order(view_state: &ViewState, doc: &OpenDocument) -> Vec<NodeId> {
    lane_order(&*doc.run.session(), &view_state.view)
}

/// The sorted message kinds in a run, sampled from 5,000 messages at most.
fn kinds(doc: &OpenDocument) -> Vec<&'static str> {
    let session = doc.run.session();
    let messages = session.trace().messages().take(5_000);
    let mut kinds: Vec<&'static str> =
        messages.filter_map(|(id, _)| session.message(id)).map(|view| view.kind).collect();
    sorted::sort(&mut kinds);
    kinds.dedup();
    kinds
}
