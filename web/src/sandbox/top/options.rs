//! The diagram's options sheet: direction of time, hidden items and lane order.

use lightcone_diagram::groups::{Group, groups};
use lightcone_diagram::{Flow, Stamps, lane_order};
use lightcone_sim::ids::NodeId;
use lightcone_sim::recorded::is_recorded;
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
use crate::state::look::{Look, LookAction};
use crate::state::preferences::{Preferences, PreferencesAction, Shade};
use crate::state::words;
use crate::state::work::Work;

#[derive(Clone, PartialEq)]
pub struct Options {
    pub actions: Actions,
    pub look: Handle<Look>,
    pub work: Handle<Work>,
    pub lanes: Vec<NodeId>,
    pub large: bool,
    /// Whether single-character shortcuts are disabled.
    pub keyless: bool,
    pub shade: Shade,
}

pub fn options(shown: &Options) -> Html {
    let (actions, look) = (&shown.actions, &shown.look);
    let turn = match (look.turned, look.view.flow) {
        (false, _) => "auto",
        (true, Flow::LeftToRight) => "across",
        (true, Flow::TopToBottom) => "down",
    };
    let onturn = {
        let look = actions.look.clone();
        Callback::from(move |value: String| {
            look.dispatch(LookAction::Turn(match value.as_str() {
                "across" => Some(Flow::LeftToRight),
                "down" => Some(Flow::TopToBottom),
                _ => None,
            }));
        })
    };
    let onfold = {
        let look = actions.look.clone();
        Callback::from(move |event: Event| look.dispatch(LookAction::Fold(dom::ticked(&event))))
    };
    let onlocal = {
        let look = actions.look.clone();
        Callback::from(move |event: Event| look.dispatch(LookAction::FoldLocal(dom::ticked(&event))))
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
    let (clock, clocks, onclock) = clocks(&actions.look, look.view.stamps);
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
            <label class="tick"><input type="checkbox" checked={look.view.fold_routine} onchange={onfold} /><span>{ "Fold routine messages, such as heartbeats" }</span></label>
            if is_recorded(&shown.work.scenario) {
                <label class="tick"><input type="checkbox" checked={look.view.fold_local} onchange={onlocal} /><span>{ "Fold events between two messages into one mark" }</span></label>
            }
            { story_tick(actions) }
            { rule_tick(shown) }
            <label class="tick"><input type="checkbox" checked={shown.large} onchange={onlarge} /><span>{ "Large text, for a lecture hall" }</span></label>
            <label class="tick"><input type="checkbox" checked={!shown.keyless} onchange={onkeys} /><span>{ "Single-key shortcuts, such as c for a crash" }</span></label>
            <PickList label="Colours" choices={shades} value={shade} onpick={onshade} name="shade" />
            <StateChoice run={shown.work.run.clone()} look={look.clone()} />
            <h3>{ "Messages" }</h3>
            <div class="ticks">{ for kinds(&shown.work).iter().map(|kind| kind_tick(&actions.look, look, kind)) }</div>
            <h3>{ "Lanes" }</h3>
            <div class="ticks">{ for groups(&shown.work.scenario).into_iter().map(|group| group_tick(actions, shown, group)) }</div>
            <ol class="lane-list">{ for (0..shown.lanes.len()).map(|place| lane_row(actions, shown, place)) }</ol>
        </Sheet>
    }
}

fn story_tick(actions: &Actions) -> Option<Html> {
    let preferences = actions.preferences.clone();
    let checked = preferences.get().story;
    let onchange = move |event: Event| preferences.dispatch(PreferencesAction::Story(dom::ticked(&event)));
    (!actions.offer.arranges_views).then(|| html! {
        <label class="tick"><input type="checkbox" {checked} {onchange} /><span>{ "Open each scenario as a story" }</span></label>
    })
}

fn rule_tick(shown: &Options) -> Option<Html> {
    shown.work.run.session().pseudocode()?;
    let (look, checked) = (shown.actions.look.clone(), shown.look.rule.unwrap_or_else(rule::is_shown));
    let onchange = move |event: Event| look.dispatch(LookAction::Rule(Some(dom::ticked(&event))));
    Some(html! {
        <label class="tick"><input type="checkbox" {checked} {onchange} /><span>{ "Pseudocode, with the rule that fired" }</span></label>
    })
}

type Choices = Vec<(AttrValue, AttrValue)>;

fn clocks(look: &Store<Look>, shown: Stamps) -> (&'static str, Choices, Callback<String>) {
    const ALL: [(Stamps, &str); 5] = [
        (Stamps::None, "none"),
        (Stamps::Lamport, "Lamport clock"),
        (Stamps::Vector, "vector clock"),
        (Stamps::Dotted, "dotted version vector"),
        (Stamps::Tree, "interval tree clock"),
    ];
    let look = look.clone();
    let onpick = Callback::from(move |value: String| {
        if let Some(&(stamps, _)) = ALL.iter().find(|(_, word)| *word == value) {
            look.dispatch(LookAction::Stamps(stamps));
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

fn kind_tick(dispatcher: &Store<Look>, look: &Look, kind: &'static str) -> Html {
    let dispatcher = dispatcher.clone();
    let onchange = Callback::from(move |event: Event| {
        dispatcher.dispatch(LookAction::Kind(kind.to_owned(), !dom::ticked(&event)));
    });
    html! {
        <label key={kind} class="tick">
            <input type="checkbox" checked={!look.view.hidden_kinds.contains(kind)} {onchange} /><span>{ kind }</span>
        </label>
    }
}

fn group_tick(actions: &Actions, shown: &Options, Group { name, nodes }: Group) -> Html {
    let (count, is_one) = (nodes.len(), shown.look.view.groups.contains(&nodes));
    let onchange = {
        let look = actions.look.clone();
        Callback::from(move |event: Event| {
            look.dispatch(LookAction::Group(nodes.clone(), dom::ticked(&event)));
        })
    };
    html! {
        <label key={name.clone()} class="tick">
            <input type="checkbox" checked={is_one} {onchange} /><span>{ format!("{name} ({count}) in one lane") }</span>
        </label>
    }
}

fn lane_row(actions: &Actions, shown: &Options, place: usize) -> Html {
    let node = shown.lanes[place];
    let name = words::name(&shown.work.scenario, node);
    let hidden = shown.look.view.hidden_nodes.contains(&node);
    let onchange = {
        let look = actions.look.clone();
        Callback::from(move |event: Event| look.dispatch(LookAction::Lane(node, !dom::ticked(&event))))
    };
    let moved = |by: isize| actions.looking(LookAction::Order(moved(&shown.lanes, place, by)));
    html! {
        <li key={node.to_string()} class="row">
            <label class="tick"><input type="checkbox" checked={!hidden} {onchange} /><span translate="no">{ name.clone() }</span></label>
            { Button::new(Sign::Up, format!("Move {name} up"), moved(-1)).class("quiet").disabled(place == 0).html() }
            { Button::new(Sign::Down, format!("Move {name} down"), moved(1)).class("quiet").disabled(place + 1 == shown.lanes.len()).html() }
        </li>
    }
}

pub fn moved(lanes: &[NodeId], place: usize, by: isize) -> Vec<NodeId> {
    let mut lanes = lanes.to_vec();
    let to = place.saturating_add_signed(by).min(lanes.len().saturating_sub(1));
    if place < lanes.len() {
        let node = lanes.remove(place);
        lanes.insert(to, node);
    }
    lanes
}

/// The lane order: the user's, or else grouped by the sides of partitions.
pub fn order(look: &Look, work: &Work) -> Vec<NodeId> {
    lane_order(&*work.run.session(), &look.view)
}

/// The sorted message kinds in a run, sampled from 5,000 messages at most.
fn kinds(work: &Work) -> Vec<&'static str> {
    let session = work.run.session();
    let messages = session.trace().messages().take(5_000);
    let mut kinds: Vec<&'static str> =
        messages.filter_map(|(id, _)| session.message(id)).map(|view| view.kind).collect();
    kinds.sort();
    kinds.dedup();
    kinds
}
