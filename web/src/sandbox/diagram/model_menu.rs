//! Additional menu items: clock faults, slow steps, slow disks and Byzantine behaviour for nodes, and field rewriting
//! for messages.

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{How, offers};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Action, NodeId, Ns, Session};
use web_sys::Element;
use yew::prelude::*;

use crate::base::dom;
use crate::base::parts::pick_list::PickList;
use crate::state::actions::Actions;
use crate::state::doc::Intervention;
use crate::state::run::Run;

/// The maximum number of messages scanned for fields that a node could lie about.
const LOOKED_AT: usize = 400;

/// Renders a labelled row of buttons. Each applies its action at `when`, or at the playhead if that is `None`.
fn row(actions: &Actions, when: Option<Ns>, name: &'static str, deeds: Vec<(&'static str, Action)>) -> Html {
    let id = name.replace(' ', "-");
    let button = |(word, action): (&'static str, Action)| {
        html! { <button key={word} type="button" class="button small-button" onclick={actions.acting(Intervention::at(when, action))}>{ word }</button> }
    };
    html! {
        <>
            <span class="menu-label" id={id.clone()}>{ name }</span>
            <span class="row" role="group" aria-labelledby={id}>{ for deeds.into_iter().map(button) }</span>
        </>
    }
}

fn clock_action(node: NodeId, change: impl FnOnce(&mut Change)) -> Action {
    let mut with = Change::default();
    change(&mut with);
    let Change { offset, over, rate_ppm, uncertainty } = with;
    Action::Clock { node, offset, over, drift_ppm: None, rate_ppm, uncertainty, uncertainty_ppm: None }
}

#[derive(Default)]
struct Change {
    offset: Option<i64>,
    over: Option<Ns>,
    rate_ppm: Option<i64>,
    uncertainty: Option<Ns>,
}

/// Renders the collapsible section of a node's menu.
pub fn models(actions: &Actions, node: NodeId, (run, now): (&Run, Key), when: Option<Ns>) -> Html {
    let session = run.session();
    let shown = session.trace().lane(node).map_or(0, |lane| {
        let segment = lane.clock.segment(now.at, now.rank);
        segment.offset_at(now.at)
    });
    let wall = |offset: i64, over: Option<Ns>| {
        clock_action(node, |change| (change.offset, change.over) = (Some(offset), over))
    };
    let leap = shown.saturating_sub(1_000_000_000);
    let clocks = vec![
        ("leap second", wall(leap, None)),
        ("smeared", wall(leap, Some(Ns::s(2)))),
        ("slewed true", wall(0, Some(Ns::s(1)))),
    ];
    let rates = vec![
        ("stopped", clock_action(node, |change| change.rate_ppm = Some(-1_000_000))),
        ("backward", clock_action(node, |change| change.rate_ppm = Some(-1_500_000))),
        ("running", clock_action(node, |change| change.rate_ppm = Some(0))),
    ];
    let bound = |ms: u64| clock_action(node, |change| change.uncertainty = Some(Ns::ms(ms)));
    let bounds = vec![("0", bound(0)), ("10 ms", bound(10)), ("100 ms", bound(100))];
    // The section may expand past the bottom of the menu.
    let ontoggle = Callback::from(|event: Event| {
        if let Some(part) = event.target_dyn_into::<Element>() {
            part.scroll_into_view_with_bool(false);
        }
    });
    html! {
        <details class="menu-more" {ontoggle}>
            <summary ~style="padding: 4px 0">{ "Clocks, slowness and lies" }</summary>
            <div class="menu-clock">
                { row(actions, when, "wall clock", clocks) }
                { row(actions, when, "it is", rates) }
                { row(actions, when, "believes ±", bounds) }
                { for offers(node).into_iter().map(|offer| row(actions, when, offer.name, offer.choices)) }
            </div>
            <Lies actions={actions.clone()} {node} {when} numbers={numbers(&*session, node)} recipients={recipients(&*session, node)} />
        </details>
    }
}

/// Returns the numeric fields in a node's first `LOOKED_AT` messages, each with its last value.
fn numbers(session: &dyn Session, node: NodeId) -> Vec<(&'static str, i64)> {
    let mut found: Map<&'static str, i64> = Map::new();
    let count = session.trace().lane(node).map_or(0, |lane| lane.messages.len());
    for seq in 1..=count.min(LOOKED_AT) as u32 {
        for (name, value) in session.simulation().facts(MsgId::new(node, seq)) {
            found.insert(name, value);
        }
    }
    found.iter().map(|(&name, &value)| (name, value)).collect()
}

fn number_field(label: String, value: i64, onwritten: impl Fn(i64) + 'static) -> Html {
    let onchange = Callback::from(move |event: Event| {
        if let Ok(written) = dom::value(&event).trim().parse::<i64>() {
            onwritten(written);
        }
    });
    html! {
        <label key={label.clone()} class="value-row"><span>{ label }</span><input type="number" step="1" value={value.to_string()} {onchange} /></label>
    }
}

fn recipients(session: &dyn Session, node: NodeId) -> Vec<(AttrValue, AttrValue)> {
    let named =
        |other: NodeId| (other.to_string().into(), session.scenario().named_of_all(other.to_string()).into());
    session.trace().nodes().iter().filter(|&other| other != node).map(named).collect()
}

#[derive(Properties, PartialEq)]
struct LiesProps {
    actions: Actions,
    node: NodeId,
    when: Option<Ns>,
    numbers: Vec<(&'static str, i64)>,
    recipients: Vec<(AttrValue, AttrValue)>,
}

const EVERYBODY: &str = "everybody";

/// A form that makes a node send a false value in a message field, to all nodes or to one.
#[component]
fn Lies(props: &LiesProps) -> Html {
    let recipient = use_state_eq(|| EVERYBODY.to_owned());
    let (node, when, to) = (props.node, props.when, recipient.parse::<NodeId>().ok());
    let lie = |&(field, value): &(&'static str, i64)| {
        let actions = props.actions.clone();
        number_field(format!("says {field} is"), value, move |value| {
            let (field, value) = (Some(field.to_owned()), Some(value));
            let action = Action::Byzantine { node, how: How::Lie, to, field, value, until: None };
            actions.act(Intervention::at(when, action));
        })
    };
    let mut choices = vec![(AttrValue::from(EVERYBODY), AttrValue::from(EVERYBODY))];
    choices.extend(props.recipients.iter().cloned());
    let set = recipient.setter();
    html! {
        <div hidden={props.numbers.is_empty()}>
            <PickList label="lies to" {choices} value={(*recipient).clone()} onpick={Callback::from(move |name| set.set(name))} />
            <div>{ for props.numbers.iter().map(lie) }</div>
        </div>
    }
}

/// Renders an input for each numeric field of a message, to alter it in flight.
pub(crate) fn rewrite_rows(
    session: &dyn Session,
    id: MsgId,
    act: impl Fn(Action) + Clone + 'static,
) -> Vec<Html> {
    let field = |(name, value): (&'static str, i64)| {
        let act = act.clone();
        number_field(format!("alter {name}"), value, move |value| {
            act(Action::Rewrite { message: id, field: name.to_owned(), value });
        })
    };
    session.simulation().facts(id).into_iter().map(field).collect()
}
