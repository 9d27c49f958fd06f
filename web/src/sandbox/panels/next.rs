//! The *Next* panel: in-flight messages and pending timers, with buttons to deliver, drop, delay or hold them.

use std::rc::Rc;

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::session::{Pending, PendingItem};
use lightcone_sim::{Action, Ns, Scenario};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::render::epoch;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::Intervention;
use crate::state::panels::waiting::{Conditions, waits_for};
use crate::state::pick::Pick;
use crate::state::run::Run;
use crate::state::{gesture, words};

/// The maximum number of rows.
const MAX_ROWS: usize = 24;
/// A timer further ahead than this is shown as waiting, since in practice it only fires by hand.
const MAX_SHOWN_TIMER_DELAY: Ns = Ns::s(3_600);
/// The number of rows visible without scrolling.
const IN_SIGHT: usize = 5;

#[derive(Properties, PartialEq)]
pub struct NextProps {
    pub run: Run,
    pub scenario: Rc<Scenario>,
    pub now: Key,
    pub pick: Option<Pick>,
    /// Whether to hide when each item is due.
    pub quiz: bool,
    /// On a phone, the list is as high as its rows and does not scroll.
    pub narrow: bool,
}

#[component]
pub fn Next(props: &NextProps) -> Html {
    let actions = use_actions();
    let open = use_state_eq(|| None::<PendingItem>);
    let conditions = use_memo(props.run.clone(), |_| Conditions::default());
    let is_scrolled = use_state_eq(|| false);
    let onscroll = use_callback(is_scrolled.setter(), |_: Event, is_scrolled| is_scrolled.set(true));
    let session = props.run.session();
    let mut pending = gesture::pending(&*session, props.now);
    if props.quiz {
        // Sort by id, so that the order does not reveal which comes first.
        pending.sort_by_key(|pending| pending.what);
    }
    let row = |pending: &Pending| {
        let what = pending.what;
        let is_open = *open == Some(what);
        let held = match what {
            PendingItem::Message { id, .. } => {
                session.trace().message(id).is_some_and(|message| message.is_held())
            }
            PendingItem::Timer(_) => pending.due.is_none(),
        };
        let cut = match what {
            PendingItem::Message { id, .. } => gesture::is_cut(&*session, id, props.now),
            PendingItem::Timer(_) => false,
        };
        let (key, way) = match what {
            PendingItem::Message { id, to } => (id.to_string(), words::route(&props.scenario, id, to)),
            PendingItem::Timer(id) => (id.to_string(), words::name(&props.scenario, id.node)),
        };
        let is_picked = matches!((what, props.pick), (PendingItem::Message { id, .. }, Some(Pick::Message(other))) if id == other);
        let waits = waits_for(&*session, &props.scenario, pending, props.now, props.quiz, &conditions);
        let row = Row {
            waits,
            key,
            way,
            pending,
            held,
            cut,
            now: props.now.at,
            quiz: props.quiz,
            is_open,
            is_picked,
            open: open.setter(),
        };
        row.html(&actions)
    };
    let count = pending.len();
    let waits = gesture::holds_all(&*session, props.now);
    // Every row is re-rendered at every step, so a long list renders only its top rows until it is first scrolled.
    let is_whole = *is_scrolled || waits || props.narrow || count <= 3 * IN_SIGHT;
    let rows = if is_whole { MAX_ROWS } else { IN_SIGHT + 2 };
    let counted = if count <= if waits { 2 * IN_SIGHT } else { IN_SIGHT } {
        String::new()
    } else if count <= MAX_ROWS {
        format!("{count} in all; scroll for the rest")
    } else {
        format!("{count} in all; the first {MAX_ROWS} are listed")
    };
    let nothing = if session.trace().last_event(props.now).is_none() {
        "The run begins with the first step."
    } else if waits {
        "Nothing is under way. A client's request or a fired timer would set something in motion."
    } else {
        "Nothing is under way and no timer is set."
    };
    html! {
        <div class={classes!("next", waits.then_some("waits"))}>
            <p class="next-ask" hidden={!waits || pending.is_empty()}>{ "Everything waits. Choose what happens next." }</p>
            <p class="small" hidden={!pending.is_empty()}>{ nothing }</p>
            <ul class="next-list" aria-label="What may happen next" {onscroll}>{ for pending.iter().take(rows).map(row) }</ul>
            <p class="small next-count">{ counted }</p>
        </div>
    }
}

struct Row<'a> {
    key: String,
    waits: String,
    pending: &'a Pending,
    way: String,
    held: bool,
    cut: bool,
    now: Ns,
    quiz: bool,
    is_open: bool,
    is_picked: bool,
    open: UseStateSetter<Option<PendingItem>>,
}

impl Row<'_> {
    fn html(&self, actions: &Actions) -> Html {
        let pending = self.pending;
        let due = match pending.due {
            Some(_) if self.quiz => String::new(),
            Some(due) if due.0.since(self.now) > MAX_SHOWN_TIMER_DELAY => "waits".to_owned(),
            Some(due) if due.0 >= self.now => format!("in {}", words::span(due.0.since(self.now))),
            // Held, or overdue because the node is paused or busy.
            Some(_) | None => "waits".to_owned(),
        };
        let (kind, id) = match pending.what {
            PendingItem::Message { id, .. } => ("message", id.to_string()),
            PendingItem::Timer(id) => ("timer", id.to_string()),
        };
        let doomed = self.cut || (pending.doomed && !self.quiz);
        let doom = match (self.cut, doomed) {
            (true, _) => "its link is cut",
            (false, true) => "will be lost",
            (false, false) => "",
        };
        let class = classes!(
            "next-row",
            kind,
            epoch::class_in(&*actions.doc.get().run.session(), pending.epoch),
            self.held.then_some("held"),
            doomed.then_some("doomed"),
            self.is_picked.then_some("picked")
        );
        let acts =
            ActsProps { what: pending.what, cut: self.cut, is_open: self.is_open, open: self.open.clone() };
        html! {
            <li key={self.key.clone()} {class} data-pending={id}>
                <div class="next-line">
                    { self.head(actions) }
                    <button type="button" class="next-due" aria-expanded={self.is_open.to_string()} title={format!("Why not yet? {}", self.waits)} onclick={acts.toggle()}>{ if doomed { doom.to_owned() } else { due } }</button>
                    <Acts ..acts.clone() />
                </div>
                if self.is_open {
                    <div class="next-more">
                        <p class="small">{ &self.waits }</p>
                        if let PendingItem::Message { id, .. } = pending.what { { more_message(actions, id, self.held) } }
                    </div>
                }
            </li>
        }
    }

    fn head(&self, actions: &Actions) -> Html {
        let words = html! {
            <><span class="next-way" translate="no">{ &self.way }</span><span class="next-label">{ &self.pending.label }</span></>
        };
        match self.pending.what {
            PendingItem::Message { id, .. } => html! {
                <button type="button" class="next-head" title="Inspect this message" onclick={actions.picking(Some(Pick::Message(id)))}>{ words }</button>
            },
            PendingItem::Timer(_) => html! { <span class="next-head">{ words }</span> },
        }
    }
}

#[derive(Clone, Properties, PartialEq)]
struct ActsProps {
    what: PendingItem,
    cut: bool,
    is_open: bool,
    open: UseStateSetter<Option<PendingItem>>,
}

/// A row's buttons. A separate component avoids rendering them again at every step.
#[component]
fn Acts(props: &ActsProps) -> Html {
    let actions = use_actions();
    html! { <span class="next-acts">{ for props.buttons(&actions) }</span> }
}

impl ActsProps {
    fn toggle(&self) -> Callback<MouseEvent> {
        let (open, row) = (self.open.clone(), (!self.is_open).then_some(self.what));
        Callback::from(move |_| open.set(row))
    }

    fn buttons(&self, actions: &Actions) -> Vec<Html> {
        let quiet = |sign, label: &'static str, onclick| Button::new(sign, label, onclick).class("quiet");
        match self.what {
            PendingItem::Message { id, .. } => vec![
                quiet(Sign::Go, "Deliver next", actions.acting(Intervention::Deliver(id)))
                    .text("Deliver")
                    .disabled(self.cut)
                    .html(),
                quiet(Sign::Cross, "Lost", actions.now(Action::Drop { message: id })).html(),
                quiet(Sign::Later, "Delay, copy, hold", self.toggle()).expanded(self.is_open).html(),
            ],
            PendingItem::Timer(timer) => vec![
                quiet(Sign::Go, "Fire now", actions.acting(Intervention::Fire(timer))).text("Fire").html(),
                quiet(Sign::Cross, "Suppress", actions.now(Action::Suppress { timer })).html(),
            ],
        }
    }
}

const DELAYS: [Ns; 4] = [Ns::ms(20), Ns::ms(100), Ns::ms(500), Ns::s(2)];

pub(crate) fn more_message(actions: &Actions, id: MsgId, held: bool) -> Html {
    more_message_at(actions, id, held, None)
}

/// Like `more_message`, but holds or duplicates at `at` (`None` for the playhead).
pub(super) fn more_message_at(actions: &Actions, id: MsgId, held: bool, at: Option<Ns>) -> Html {
    let act = |action| actions.acting(Intervention::at(at, action));
    let delay = |by: Ns| {
        let words = format!("+{by}");
        html! {
            <button key={by.0.to_string()} type="button" class="button small-button" title={format!("Arrive {} later", words::span(by))} onclick={actions.acting(Intervention::Delay(id, by))}>{ words }</button>
        }
    };
    let (sign, word) = if held { (Sign::Play, "Arrives") } else { (Sign::Hold, "Late") };
    let hold = if held { Action::Release { message: id } } else { Action::Hold { message: id } };
    html! {
        <div class="row">
            <span class="row" role="group" aria-label="Delay">{ for DELAYS.into_iter().map(delay) }</span>
            { Button::new(sign, word, act(hold)).worded().disabled(held && at.is_some()).html() }
            { Button::new(Sign::Copy, "Duplicate", act(Action::Duplicate { message: id })).worded().html() }
        </div>
    }
}
