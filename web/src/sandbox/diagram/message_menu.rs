//! The menu of message actions on an arrow.

use lightcone_sim::ask::{Question, Subject};
use lightcone_sim::ids::MsgId;
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::scenario::{Action, Words};
use lightcone_sim::time::Ns;
use lightcone_sim::words::Names;
use yew::prelude::*;

use crate::base::dom;
use crate::base::hooks::store::Handle;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::ask;
use crate::sandbox::diagram::model_menu::rewrite_rows;
use crate::sandbox::moves::menus::fate_buttons;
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
pub fn MessageMenu(props: &MessageMenuProps) -> Html {
    let actions = use_actions();
    let (id, doc) = (props.id, &props.doc);
    let session = doc.run.session();
    let Some(record) = session.trace().message(id).copied() else { return html! { <span /> } };
    let wrong = use_state_eq(String::new);
    let under_way = record.is_under_way(doc.now.instant());
    let does = {
        let actions = actions.clone();
        move |action: Action| {
            actions.pop.set(None);
            actions.act(if under_way {
                Intervention::Now(action)
            } else {
                Intervention::At(record.sent.0 + Ns(1), action)
            });
        }
    };
    let act = |sign: Sign, word: &'static str, action: Action| {
        let does = does.clone();
        let onclick = Callback::from(move |_| does(action.clone()));
        html! { <key={word}>{ Button::new(sign, word, onclick).worded().html() }</> }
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
    let hold = if record.is_held() {
        act(Sign::Play, "Release", Action::Release { message: id })
    } else {
        act(Sign::Hold, "Hold", Action::Hold { message: id })
    };
    if is_recorded(&doc.scenario) {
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
    if !doc.editing().has_times {
        return html! {
            <Sheet key={id.to_string()} title={Names(&*session).message(id)} name="message" at={props.at}>
                { fate_buttons(&actions, doc, id) }
                <div class="menu-life">{ act(Sign::Copy, "Duplicate", Action::Duplicate { message: id }) }{ why }</div>
            </Sheet>
        };
    }
    html! {
        <Sheet key={id.to_string()} title={words::message(id, &doc.scenario, &*session)} name="message" at={props.at}>
            <label class="value-row"><span>{ "arrives at" }</span><input type="text" value={arrives} {onchange} /></label>
            <p class="wrong" role="alert" hidden={wrong.is_empty()}>{ (*wrong).clone() }</p>
            <div class="menu-life" role="group" aria-label="What happens to it">
                { act(Sign::Cross, "Drop", Action::Drop { message: id }) }
                { act(Sign::Copy, "Duplicate", Action::Duplicate { message: id }) }
                { hold }
                { why }
            </div>
            { for rewrite_rows(&*session, id, does.clone()) }
        </Sheet>
    }
}
