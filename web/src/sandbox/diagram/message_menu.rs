//! The menu of message actions on an arrow.

use lightcone_moves::Fault;
use lightcone_sim::ask::{Question, Subject};
use lightcone_sim::ids::MsgId;
use lightcone_sim::scenario::Words;
use lightcone_sim::words::Names;
use lightcone_sim::{Action, Ns};
use yew::prelude::*;

use crate::base::dom;
use crate::base::hooks::store::Handle;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::ask;
use crate::sandbox::diagram::model_menu::rewrite_rows;
use crate::sandbox::moves::menus::{broadcast_buttons, fate_buttons};
use crate::sandbox::parts::pop::Sheet;
use crate::state::actions::use_actions;
use crate::state::doc::{Intervention, OpenDocument};
use crate::state::words;

#[derive(Clone, Properties, PartialEq)]
pub struct MessageMenuProps {
    pub id: MsgId,
    /// The menu's position in the window.
    pub at: (f64, f64),
    pub doc: Handle<OpenDocument>,
}

/// A message's menu. Actions apply at the playhead if the message is in flight, and otherwise just after it was sent.
#[component]
pub(crate) fn MessageMenu(props: &MessageMenuProps) -> Html {
    let actions = use_actions();
    let (id, doc) = (props.id, &props.doc);
    let session = doc.run.session();
    let Some(record) = session.trace().message(id).copied() else { return html! { <span /> } };
    let wrong = use_state_eq(String::new);
    let does = {
        let actions = actions.clone();
        let at = doc.time_to_change(id);
        move |action: Action| {
            actions.pop.set(None);
            actions.act(Intervention::at(at, action));
        }
    };
    let duplicate = {
        let does = does.clone();
        Callback::from(move |_| does(Action::Duplicate { message: id }))
    };
    let onchange = {
        let (actions, wrong, sent) = (actions.clone(), wrong.setter(), record.sent.0);
        Callback::from(move |event: Event| match words::time(&dom::value(&event)) {
            Ok(at) if at > sent => {
                actions.pop.set(None);
                actions.act(Intervention::Arrive(id, at));
            }
            Ok(_) => wrong.set(format!("It is sent at {sent} and cannot arrive before.")),
            Err(why) => wrong.set(why),
        })
    };
    let hidden = doc.hides() && record.fate.at > doc.now.instant();
    let arrives =
        if hidden || record.fate.at.0 == Ns::NEVER { String::new() } else { record.fate.at.0.to_string() };
    if !doc.editing().can_intervene {
        let title = words::message(id, &doc.scenario, &*session);
        return html! { <Sheet key={id.to_string()} {title} name="message" at={props.at}><p>{ words::unchangeable(&doc.scenario) }</p></Sheet> };
    }

    let why = actions.can_ask_why().then(|| {
        ask::button(
            "Why?",
            "Why was it sent, and what became of it?",
            actions.asking(Question::Why(Subject::Message(id))),
        )
    });
    let has_times = doc.editing().has_times;
    let title =
        if has_times { words::message(id, &doc.scenario, &*session) } else { Names(&*session).message(id) };
    html! {
        <Sheet key={id.to_string()} {title} name="message" at={props.at}>
            { fate_buttons(&actions, doc, id) }
            <>{ doc.puzzle.as_ref().and_then(|_| broadcast_buttons(&actions, doc, id)) }</>
            if has_times {
                <label class="value-row"><span>{ "arrives at" }</span><input type="text" value={arrives} {onchange} /></label>
                <p class="wrong" role="alert" hidden={wrong.is_empty()}>{ (*wrong).clone() }</p>
            }
            <div class="menu-life">{ Button::new(Sign::Copy, "Duplicate", duplicate).worded().disabled(!doc.allows(Fault::Duplicate)).html() }{ why }</div>
            if has_times { <>{ for rewrite_rows(&*session, id, does) }</> }
        </Sheet>
    }
}
