//! Every node's state at the playhead, and what the last step changed in it.

use lightcone_diagram::clock_words;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::{LogItem, View};
use lightcone_sim::session::Condition;
use lightcone_sim::{NodeId, Session};
use yew::prelude::*;

use crate::base::icons::{Sign, icon};
use crate::render::epoch;
use crate::sandbox::program::Variable;
use crate::state::actions::{Pop, use_actions};
use crate::state::doc::OpenDocument;
use crate::state::run::{Run, is_program};
use crate::state::words;

/// A log entry of up to this many bytes fits any card. Only longer ones are clipped, which is slow to paint.
const SHORT_ENTRY: usize = 16;

pub fn nodes(doc: &OpenDocument, lanes: &[NodeId]) -> Html {
    let session = doc.run.session();
    let before = session.trace().step_back(doc.now);
    let card = |&node: &NodeId| {
        let trace = session.trace();
        let last = trace
            .event(EventId { node, index: trace.node_count_until(node, doc.now) })
            .map(|event| event.key);
        let before = before.filter(|&before| has_moved(&*session, node, before, doc.now));
        html! {
            <Card key={node.to_string()} run={doc.run.clone()} {node} name={words::name(&doc.scenario, node)} {last} {before} skew={clock_words(trace, node, doc.now)} />
        }
    };
    html! { <div class="cards">{ for lanes.iter().map(card) }</div> }
}

fn has_moved(session: &dyn Session, node: NodeId, before: Key, now: Key) -> bool {
    session.trace().node_count_until(node, before) != session.trace().node_count_until(node, now)
}

#[derive(Properties, PartialEq)]
struct CardProps {
    node: NodeId,
    name: String,
    run: Run,
    /// The node's last event up to the playhead. Passed instead of the playhead, so that a step replays only the
    /// affected node.
    last: Option<Key>,
    /// The moment before the last step, or `None` if that step did not involve this node.
    before: Option<Key>,
    skew: String,
}

#[component]
fn Card(props: &CardProps) -> Html {
    let actions = use_actions();
    let (session, node) = (props.run.session(), props.node);
    let Some(state) = session.node(node, props.last.unwrap_or(Key::START)) else { return html! { <div /> } };
    let old = props.before.and_then(|before| session.node(node, before)?.view);
    let (role, epoch) = state.status.map_or(("", None), |status| (status.role, status.epoch));
    let (condition, word) = match state.condition {
        Condition::Up => ("up", role),
        Condition::Paused => ("paused", "stands still"),
        Condition::Down if props.last.is_none() => ("unborn", "not started yet"),
        Condition::Down => ("down", "is down"),
    };
    let colour = epoch::class_in(&*session, epoch).or_else(|| epoch::host_class(&*session, node));
    let epoch_name = epoch.map(|epoch| session.simulation().epoch_name(epoch)).unwrap_or_default();
    let epoch = epoch.map(|epoch| epoch.to_string());
    let programmed = (is_program(session.scenario()) && !node.is_client()).then_some(node);
    let onmenu = Callback::from(move |event: MouseEvent| {
        actions.pop.set(Some(Pop::Lane(
            node,
            (f64::from(event.client_x()), f64::from(event.client_y())),
            None,
        )));
    });
    html! {
        <article class={classes!("card", condition, colour)} data-node={node.to_string()}
            data-role={role} data-epoch={epoch.clone()} data-condition={condition} aria-label={format!("State of {}", props.name)}>
            <header class="card-head">
                <button type="button" class="card-name" translate="no" data-pops="" title={format!("What to do with {}", props.name)} onclick={onmenu}>{ &props.name }</button>
                <span class="card-role">{ word }</span>
                <span class="card-epoch" hidden={epoch.is_none()}>{ epoch_name }</span>
                <span class="card-skew">{ &props.skew }</span>
            </header>
            <div class="card-body">
                if let Some(view) = &state.view {
                    { fields(view, old.as_ref(), programmed) }
                    { log(&*session, view, old.as_ref()) }
                }
            </div>
        </article>
    }
}

/// `programmed` is the node, if its fields are a program's variables.
fn fields(view: &View, old: Option<&View>, programmed: Option<NodeId>) -> Html {
    let field = |(index, field): (usize, &lightcone_sim::protocol::Field)| {
        // Fields can share a name, such as the round-trip time to each peer, so pair them by occurrence.
        let same = |other: &&lightcone_sim::protocol::Field| other.name == field.name;
        let nth = view.fields[..index].iter().filter(same).count();
        let was = old.and_then(|old| old.fields.iter().filter(same).nth(nth));
        let was = was.filter(|was| was.value != field.value).map(|was| was.value.clone());
        html! {
            <div key={index} class={classes!("field", was.is_some().then_some("changed"))} data-field={field.name}>
                <dt>
                    if let Some(node) = programmed {
                        <Variable {node} {index} name={field.name} />
                    } else {
                        { field.name }
                    }
                    if field.durable {
                        <span class="durable" title="on disk: survives a crash">{ icon(Sign::Disk) }<span class="unseen">{ "on disk" }</span></span>
                    }
                </dt>
                <dd>
                    if let Some(was) = was {
                        <><del>{ value_or_dash(&was) }</del>{ " → " }</>
                    }
                    <span class="value">{ value_or_dash(&field.value) }</span>
                </dd>
            </div>
        }
    };
    html! { <dl class="fields" translate="no">{ for view.fields.iter().enumerate().map(field) }</dl> }
}

fn value_or_dash(value: &str) -> String {
    if value.is_empty() { "–".to_owned() } else { value.to_owned() }
}

fn log(session: &dyn Session, view: &View, old: Option<&View>) -> Html {
    let item = |item: &LogItem| {
        let is_new = old.is_some_and(|old| !old.log.contains(item));
        let committed = if item.committed { "committed" } else { "not known to be committed" };
        html! {
            <li key={item.index.to_string()} class={classes!("log-item", epoch::class_in(session, item.epoch), item.committed.then_some("committed"), is_new.then_some("changed"), (item.text.len() > SHORT_ENTRY).then_some("long"))}
                title={format!("entry {}{}: {}, {committed}", item.index, item.epoch.map(|epoch| format!(", epoch {epoch}")).unwrap_or_default(), item.text)}
                data-index={item.index.to_string()} data-committed={item.committed.to_string()}>
                { &item.text }
            </li>
        }
    };
    let empty = view.log.is_empty() && view.log_before == 0;
    html! {
        <ol class="log" hidden={empty} aria-label="Log">
            if view.log_before > 0 {
                <li key="before" class="log-before">{ format!("{} earlier", view.log_before) }</li>
            }
            // Wrap the entries in a fragment: Yew matches by key only if all siblings have one.
            <>{ for view.log.iter().map(item) }</>
        </ol>
    }
}
