//! The message inspector: content, route, fate and actions.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::scenario::postpone::postponements;
use lightcone_sim::trace::{FateKind, MessageRecord, Trace};
use lightcone_sim::{Action, Ns, Scenario};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::panels::event::going;
use crate::sandbox::panels::next::more_message_at;
use crate::state::actions::Actions;
use crate::state::doc::{Editing, Intervention, OpenDocument};
use crate::state::pick::Pick;
use crate::state::words;

pub fn message(actions: &Actions, doc: &OpenDocument, id: MsgId) -> Html {
    let (scenario, now) = (&*doc.scenario, doc.now);
    let session = doc.run.session();
    let trace = session.trace();
    let Some(record) = trace.message(id).copied() else { return html! { <div /> } };
    let view = session.message(id);
    let kind = view.as_ref().map(|view| view.kind).unwrap_or_default();
    let sender = EventId { node: id.node, index: record.event };
    let decision = session
        .explain(sender)
        .filter(|_| scenario.features().has_causes)
        .and_then(|it| it.notes.into_iter().next());
    let handler = (record.fate.event > 0 && record.fate_at(now.instant()) != FateKind::InFlight)
        .then_some(EventId { node: record.to, index: record.fate.event });
    let under_way = record.is_under_way(now.instant());
    let sent = trace.event(sender).map(|event| event.key);
    // If the message is not in flight at the playhead, actions on it apply just after it was sent.
    let at = (!under_way).then_some(record.sent.0 + Ns(1));
    let drop = Intervention::at(at, Action::Drop { message: id });
    let (deliver_label, deliver) = match at {
        Some(at) => ("Deliver at once", Intervention::Arrive(id, at)),
        None => ("Deliver next", Intervention::Deliver(id)),
    };
    // Find the latest script entry that targets this message.
    let postponements = postponements(&*session);
    let by_hand = |entry: &&Entry| {
        words::target(entry) == Some(Pick::Message(id)) && !postponements.contains(&entry.id)
    };
    let last = scenario.script.iter().filter(by_hand).max_by_key(|entry| entry.id);
    let is_lost = last.is_some_and(|entry| matches!(entry.action, Action::Drop { .. }));
    let is_gone = is_lost || record.never_left() || trace.replaced_by(id).is_some();
    let can_move = under_way || !is_gone && Editing::of(scenario).can_intervene;
    let undo = last.map(|entry| {
        let label = format!("Remove: {}", words::action(&entry.action, scenario, &*session));
        Button::new(Sign::Undo, label, actions.acting(Intervention::Remove(entry.id)))
            .text("Undo this")
            .html()
    });
    html! {
        <div key="message" class="look-message">
            <h3>{ format!("{}  {}", words::route(scenario, id, record.to), view.as_ref().map(|view| view.label.clone()).unwrap_or_default()) }</h3>
            <p class="clocks">{ format!("{} · {kind} · sent at {}", words::message_id(&doc.scenario, id), words::moment(trace, record.sent.0)) }</p>
            <p>{ view.map(|view| view.sentence).unwrap_or_default() }</p>
            <p hidden={decision.is_none()}>{ decision.unwrap_or_default() }</p>
            <p class="fate-line" data-fate={record.fate_at(now.instant()).name()}>{ fate(trace, &record, trace.replaced_by(id).is_some(), scenario, now) }</p>
            <div class="row">
                { Button::new(Sign::StepBack, "The event that sent it", actions.picking(Some(Pick::Event(sender)))).text(format!("sent by {} ({sender})", words::name(scenario, sender.node))).html() }
                if let Some(handler) = handler {
                    { Button::new(Sign::Go, "The event that handled it", actions.picking(Some(Pick::Event(handler)))).text(format!("handled by {} ({handler})", words::name(scenario, handler.node))).html() }
                }
                if let Some(sent) = sent {
                    { Button::new(Sign::Go, "Go to where it was sent", going(actions, sent)).worded().html() }
                }
            </div>
            <div class="row message-acts">
                <span hidden={!can_move}>{ Button::new(Sign::Go, deliver_label, actions.acting(deliver)).worded().html() }</span>
                <span hidden={is_lost}>{ Button::new(Sign::Cross, "Lost", actions.acting(drop)).worded().html() }</span>
                <span hidden={undo.is_none()}>{ undo.unwrap_or_default() }</span>
            </div>
            <div class="message-acts" hidden={!can_move}>
                if can_move { { more_message_at(actions, id, record.is_held(), at) } }
            </div>
        </div>
    }
}

fn fate(trace: &Trace, record: &MessageRecord, is_replaced: bool, scenario: &Scenario, now: Key) -> String {
    let to = words::name(scenario, record.to);
    let network = &scenario.network;
    let has_queue = network.queue.is_some() || network.links.iter().any(|link| link.queue.is_some());
    let by_hand = if record.by_hand { " Its delivery was changed by hand." } else { "" };
    let fate = match record.fate_at(now.instant()) {
        _ if now.instant() < record.sent => "It has not been sent yet.".to_owned(),
        FateKind::InFlight if record.is_held() => "It is held until it is released.".to_owned(),
        FateKind::InFlight => "It is under way.".to_owned(),
        FateKind::Delivered if !trace.is_timed() => {
            format!("{to} handled it at {}.", trace.when(record.fate.at.0))
        }
        FateKind::Delivered => format!(
            "{to} handled it at {}, after {}.",
            words::clock(record.fate.at.0),
            words::span(record.fate.at.0.since(record.sent.0))
        ),
        FateKind::Dropped if is_replaced => "It was altered: a changed copy travels in its place.".to_owned(),
        FateKind::Dropped if record.never_left() && has_queue && !record.by_hand => {
            "The queue at its sender had no room for it.".to_owned()
        }
        FateKind::Dropped if record.never_left() => "It never left: its sender kept it back.".to_owned(),
        FateKind::Dropped => "It was lost on the way.".to_owned(),
        FateKind::Cut => format!("It was stopped: the link to {to} is cut."),
        FateKind::ToCrashed => {
            format!("Nobody received it: {to} was down at {}.", words::clock(record.fate.at.0))
        }
    };
    fate + by_hand
}
