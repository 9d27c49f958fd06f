//! *Choose the next message*: shows each waiting message as a button at its receiver's lane. The buttons at one lane
//! form a *stack*. A stack that is too tall *folds* its oldest messages into one button.

use std::rc::Rc;

use lightcone_diagram::text::width;
use lightcone_diagram::{Class, Flow, Layer, Layout, Shape, Target};
use lightcone_sim::ids::MsgId;
use lightcone_sim::session::PendingItem;
use lightcone_sim::{Action, NodeId, Session};
use yew::prelude::*;

use crate::base::hooks::media::matches;
use crate::base::hooks::store::Handle;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::{lazy, style};
use crate::render::epoch;
use crate::sandbox::parts::pop::Sheet;
use crate::sandbox::transport::verbs::offered_calls;
use crate::state::actions::{Actions, Pop, use_actions};
use crate::state::doc::{Intervention, OpenDocument};
use crate::state::shown::Plan;
use crate::state::{gesture, words};

/// The width of a button's text, the height of a line of it, and the button's padding plus margin, all in em. See
/// `inbox.css`.
const TEXT_WIDTH: f64 = 11.5;
const LINE_HEIGHT_EM: f64 = 1.2;
const PADDING_EM: f64 = 0.75;
/// The gap between the *Time out* button and the first stack, and the gap between two stacks, in em.
const TIME_OUT_GAP_EM: f64 = 0.4;
const STACK_GAP_EM: f64 = 0.5;
/// The least height of a button, for a mouse and for a finger.
const TARGET_PX: f64 = 32.0;
const FINGER_PX: f64 = 44.0;
/// The most messages that one lane shows unfolded.
const MAX_UNFOLDED_MESSAGES: usize = 8;
/// The most buttons below a vertical lane, and the least distance between lanes that they need, in em.
const MAX_UNFOLDED_BELOW: usize = 3;
const MIN_CARD_WIDTH: f64 = 8.5;

/// The context that tells a pane whether to show the waiting messages.
#[derive(Clone, Copy, PartialEq)]
pub struct HasInboxes(pub bool);

#[derive(PartialEq)]
pub enum Waiting {
    Lanes(Handle<OpenDocument>, Plan),
    /// The menu of the messages to one node (`None`: those that would change nothing), and its position.
    Messages(Actions, Handle<OpenDocument>, Option<NodeId>, (f64, f64)),
    Timers(Actions, Handle<OpenDocument>, (f64, f64)),
}

lazy::chunk! {
    pub static INBOX: inbox(Waiting) = |waiting| {
        style::adopt_file("inbox.css");
        match waiting {
            Waiting::Lanes(doc, plan) => html! { <Inboxes doc={doc.clone()} plan={plan.clone()} /> },
            Waiting::Messages(actions, doc, node, at) => message_menu(actions, doc, *node, *at),
            Waiting::Timers(actions, doc, at) => timer_menu(actions, doc, *at),
        }
    };
}

/// The number of messages that a vertical lane shows unfolded. A phone's lanes are too close together for any.
fn unfolded_below(layout: &Layout) -> usize {
    if layout.lane_gap() >= MIN_CARD_WIDTH * layout.view().text_px { MAX_UNFOLDED_BELOW } else { 0 }
}

/// The px that the rows of buttons take if time runs down: those of a stack, and one for the timers.
pub(crate) fn rows_px(layout: &Layout) -> f64 {
    (unfolded_below(layout).max(1) + 1) as f64 * (target_px() + 4.0) + layout.view().text_px
}

/// Removes the arrows of held messages, since their buttons stand for them.
pub(crate) fn hide_held(session: &dyn Session, layers: &mut [Layer]) {
    let is_held = |shape: &Shape| match shape.target {
        Some(Target::Message(id)) => session.trace().message(id).is_some_and(|message| message.is_held()),
        _ => shape.has_any(&[Class::HeldGround, Class::HeldBars, Class::Ghost]),
    };
    for layer in layers.iter_mut().filter(|layer| layer.shapes.iter().any(is_held)) {
        Rc::make_mut(&mut layer.shapes).retain(|shape| !is_held(shape));
    }
}

struct Message {
    id: MsgId,
    to: NodeId,
    label: String,
    /// Sender and receiver, as in `A→B`.
    route: String,
    is_cut: bool,
    /// Whether its arrival would change nothing.
    is_futile: bool,
    epoch: Option<u64>,
}

impl Message {
    /// The receiver, at whose lane the message's button is shown. `None` if the message would change nothing: such
    /// messages share the menu “no effect”.
    fn lane(&self) -> Option<NodeId> {
        (!self.is_futile).then_some(self.to)
    }

    fn kind(&self) -> &str {
        self.label.split(' ').next().unwrap_or_default()
    }

    /// The button's height, in em.
    fn height(&self) -> f64 {
        let length = width(&self.label, 1.14) + width(&self.route, 1.0) + 0.3;
        (length / TEXT_WIDTH).ceil() * LINE_HEIGHT_EM + PADDING_EM
    }
}

/// The waiting messages, oldest first.
fn messages(doc: &OpenDocument) -> Vec<Message> {
    let session = doc.run.session();
    let messages = session.pending(doc.now).into_iter().filter_map(|pending| {
        let PendingItem::Message { id, to } = pending.what else { return None };
        let is_cut = gesture::is_cut(&*session, id, doc.now);
        let route = format!("{}→{}", words::name(&doc.scenario, id.node), words::name(&doc.scenario, to));
        Some(Message { id, to, label: pending.label, route, is_cut, is_futile: is_cut, epoch: pending.epoch })
    });
    let mut messages: Vec<_> = messages.collect();
    messages.sort_by_key(|message| session.trace().message(message.id).map(|record| record.sent));

    let futile = doc.futile(messages.iter().filter(|message| !message.is_cut).map(|message| message.id));
    messages.iter_mut().for_each(|message| message.is_futile |= futile.contains(&message.id));
    messages
}

/// Groups values by name, in the order in which the names first occur.
fn grouped<'a, T>(values: impl Iterator<Item = (&'a str, T)>) -> Vec<(&'a str, Vec<T>)> {
    let mut groups: Vec<(&str, Vec<T>)> = Vec::new();
    for (name, value) in values {
        match groups.iter_mut().find(|group| group.0 == name) {
            Some(group) => group.1.push(value),
            None => groups.push((name, vec![value])),
        }
    }
    groups
}

/// The buttons at one lane. Lengths are in em.
struct Stack<'a> {
    node: NodeId,
    lane: f64,
    top: f64,
    messages: Vec<&'a Message>,
    /// The number of oldest messages that share one button.
    folded: usize,
    /// The least height of a button with its margin.
    row: f64,
}

impl Stack<'_> {
    fn height(&self) -> f64 {
        let shown: f64 =
            self.messages[self.folded..].iter().map(|message| message.height().max(self.row)).sum();
        shown + if self.folded > 0 || self.messages.is_empty() { self.row } else { 0.0 }
    }
}

fn target_px() -> f64 {
    if matches("(any-pointer: coarse)") { FINGER_PX } else { TARGET_PX }
}

/// Returns a stack for each lane with something to choose, from top to bottom.
fn stacks<'a>(
    actions: &Actions,
    layout: &Layout,
    doc: &OpenDocument,
    messages: &'a [Message],
) -> Vec<Stack<'a>> {
    let session = doc.run.session();
    let text = layout.view().text_px;
    let row = ((target_px() + 4.0) / text).max(LINE_HEIGHT_EM + PADDING_EM);
    let is_down = layout.view().flow == Flow::TopToBottom;
    let most = if is_down { unfolded_below(layout) } else { MAX_UNFOLDED_MESSAGES };
    let is_at_rest = messages.iter().all(|message| message.is_futile);

    let stack = |node: NodeId| {
        let messages: Vec<_> = messages.iter().filter(|message| message.lane() == Some(node)).collect();
        let can_start = if node.is_client() {
            // An author's scene has no call buttons below the diagram, so offer a call at the lane of each idle client.
            actions.config.arranges_views
                && session.trace().lane(node)?.ops.last().is_none_or(|op| op.returned.is_some())
        } else {
            is_at_rest
        };
        let lane = layout.lane_y(node)? / text;
        // Below a lane, the button of the folded messages takes the place of one.
        let folded = (messages.len() + usize::from(is_down && messages.len() > most))
            .saturating_sub(most)
            .min(messages.len());
        (can_start || !messages.is_empty()).then_some(Stack { node, lane, top: 0.0, messages, folded, row })
    };
    let mut stacks: Vec<_> = doc.run.nodes().iter().filter_map(stack).collect();
    stacks.sort_by(|one, other| one.lane.total_cmp(&other.lane));
    if is_down {
        return stacks;
    }

    let mut end = layout.across() / text;
    while let Some(crowded) = pack(&mut stacks, end) {
        stacks[crowded].folded = (stacks[crowded].folded + 1).max(2);
    }
    // Centre each stack on its lane, as far as its neighbours allow.
    for stack in stacks.iter_mut().rev() {
        stack.top = (stack.lane - stack.height() / 2.0).min(end - stack.height()).max(stack.top);
        end = stack.top - STACK_GAP_EM;
    }
    stacks
}

/// Places each stack as high as possible while it still touches its lane. The stacks above may push it further down,
/// which is acceptable because each button names its receiver. If a stack is pushed beyond `end`, returns the index of
/// the stack that must fold a message.
fn pack(stacks: &mut [Stack<'_>], end: f64) -> Option<usize> {
    // `first` is the latest stack that was not pushed down by the one above it. Folding an earlier stack would not move
    // the current one up.
    let (mut free, mut first) = (TIME_OUT_GAP_EM + stacks.first()?.row, 0);
    for index in 0..stacks.len() {
        let stack = &mut stacks[index];
        stack.top = free.max(stack.lane - stack.height() + STACK_GAP_EM);
        if stack.top > free {
            first = index;
        }
        free = stack.top + stack.height() + STACK_GAP_EM;
        if free > end + STACK_GAP_EM {
            let foldable = (first..=index).filter(|&it| stacks[it].folded.max(1) < stacks[it].messages.len());
            if let Some(fullest) = foldable.max_by_key(|&it| stacks[it].messages.len() - stacks[it].folded) {
                return Some(fullest);
            }
        }
    }
    None
}

#[derive(Properties, PartialEq)]
struct InboxesProps {
    doc: Handle<OpenDocument>,
    plan: Plan,
}

#[component]
fn Inboxes(InboxesProps { doc, plan: Plan(layout) }: &InboxesProps) -> Html {
    let actions = use_actions();
    let pointed = use_state_eq(Vec::<MsgId>::new);
    let onpoint = use_callback(pointed.setter(), |ids: Vec<MsgId>, pointed| pointed.set(ids));
    let messages = use_memo((doc.run.clone(), doc.now), |_| messages(doc));
    let futile = messages.iter().filter(|message| message.is_futile).count();
    let text = layout.view().text_px;
    let now = layout.present_end(doc.now);

    let mut end = 0.0;
    let lane = |stack: Stack<'_>| {
        // Place the stacks with margins rather than absolute positions, so that a stack that is taller than estimated
        // pushes the next one down instead of covering it.
        let style = format!(
            "--margin: {}em; --height: {}em; --lane: {}em",
            stack.top - end,
            stack.height(),
            stack.lane
        );
        end = stack.top + stack.height();
        html! {
            <ul key={stack.node.to_string()} class="inbox" aria-label={format!("Waiting for {}", words::name(&doc.scenario, stack.node))} ~style={style}>
                { buttons(&actions, doc, &stack, layout.view().flow, &onpoint) }
            </ul>
        }
    };
    let lanes: Html = stacks(&actions, layout, doc, &messages).into_iter().map(lane).collect();
    let ways: Html = messages
        .iter()
        .filter(|message| pointed.contains(&message.id))
        .filter_map(|message| waiting_message_line(layout, doc, message))
        .collect();
    // Keep clicks and presses on these buttons from reaching the diagram beneath.
    let onclick = Callback::from(|event: MouseEvent| event.stop_propagation());
    let onpointerdown = Callback::from(|event: PointerEvent| event.stop_propagation());
    let style = format!(
        "font-size: {text}px; --heads: {}px; --now: {now}px; --tail: {}px; --target: {}px; --rows: {}px; --gap: {}px",
        layout.gutter().ceil(),
        layout.tail(),
        target_px(),
        rows_px(layout),
        layout.lane_gap()
    );
    html! {
        <div class="inboxes" ~style={style} role="group" aria-label="Waiting messages" oncontextmenu={onclick.clone()} {onclick} {onpointerdown}>
            <svg class="inbox-way" aria-hidden="true">{ ways }</svg>
            <div class="inbox-column">
                <div>{ lanes }</div>
                <div class="inbox-timers">
                    if futile > 0 {
                        { menu_button(&actions, format!("{futile} no effect…"), |at| Pop::Inbox(None, at)) }
                    }
                    { menu_button(&actions, "Time out…".to_owned(), Pop::Timers) }
                </div>
            </div>
        </div>
    }
}

fn buttons(
    actions: &Actions,
    doc: &OpenDocument,
    stack: &Stack<'_>,
    flow: Flow,
    onpoint: &Callback<Vec<MsgId>>,
) -> Html {
    let node = stack.node;
    if stack.messages.is_empty() && !node.is_client() {
        return call_and_timer_buttons(actions, doc, node, flow);
    }
    if stack.messages.is_empty() {
        return html! { <li>{ menu_button(actions, "Call…".to_owned(), move |at| Pop::Lane(node, at, None)) }</li> };
    }
    let (folded, shown) = stack.messages.split_at(stack.folded);
    let kinds = grouped(folded.iter().map(|message| (message.kind(), ())));
    let kinds =
        kinds.iter().map(|(kind, all)| format!("{} {kind}", all.len())).collect::<Vec<_>>().join(", ");
    let to = words::name(&doc.scenario, node);
    let summary = match flow {
        Flow::TopToBottom if shown.is_empty() => format!("{}…", folded.len()),
        Flow::TopToBottom => format!("{} more…", folded.len()),
        _ if width(&format!("{kinds} to {to}"), 1.0) <= TEXT_WIDTH => format!("{kinds} to {to}…"),
        _ => format!("{} {} to {to}…", folded.len(), if shown.is_empty() { "messages" } else { "more" }),
    };
    let fold = (!folded.is_empty()).then(|| {
        let ids = || folded.iter().map(|message| message.id).collect::<Vec<_>>();
        html! {
            <li key="folded" title={kinds}
                onpointerenter={pointing::<PointerEvent>(onpoint, ids())} onpointerleave={pointing::<PointerEvent>(onpoint, Vec::new())}
                onfocusin={pointing::<FocusEvent>(onpoint, ids())} onfocusout={pointing::<FocusEvent>(onpoint, Vec::new())}>
                { menu_button(actions, summary, move |at| Pop::Inbox(Some(node), at)) }
            </li>
        }
    });
    fold.into_iter().chain(shown.iter().map(|message| card(actions, doc, message, onpoint))).collect()
}

/// The buttons that start activity at a server: one makes the first offered call, and one fires the server's first
/// timer.
fn call_and_timer_buttons(actions: &Actions, doc: &OpenDocument, node: NodeId, flow: Flow) -> Html {
    let session = doc.run.session();
    let name = words::name(&doc.scenario, node);
    let button = |text: String, onclick: Callback<MouseEvent>| {
        let label = format!("{text} at {name}");
        html! { <button type="button" class="inbox-choice inbox-more" aria-label={label.clone()} title={label} {onclick}>{ text }</button> }
    };

    let call = offered_calls(actions, doc).into_iter().next().map(|verb| {
        let actions = actions.clone();
        let op = verb.fresh_op(&*session);
        button(verb.name, Callback::from(move |_| actions.call(op.clone(), node)))
    });
    let timer = session.pending(doc.now).into_iter().find_map(|pending| match pending.what {
        PendingItem::Timer(id) if id.node == node && flow == Flow::LeftToRight => Some(button(
            format!("Fire {}", pending.label),
            intervention_callback(actions, Intervention::Fire(id)),
        )),
        _ => None,
    });
    html! { <li class="inbox-starters">{ call }{ timer }</li> }
}

/// Returns a listener that draws a line to each of these messages' buttons from the point at which it was sent.
fn pointing<E: 'static>(onpoint: &Callback<Vec<MsgId>>, ids: Vec<MsgId>) -> Callback<E> {
    onpoint.reform(move |_: E| ids.clone())
}

/// A button that opens a menu below itself.
fn menu_button(actions: &Actions, text: String, menu: impl Fn((f64, f64)) -> Pop + 'static) -> Html {
    let pop = actions.pop.clone();
    let onclick = Callback::from(move |event: MouseEvent| {
        let bounds = event.target_unchecked_into::<web_sys::Element>().get_bounding_client_rect();
        pop.set(Some(menu((bounds.left(), bounds.bottom()))));
    });
    html! { <button type="button" class="inbox-choice inbox-more" aria-haspopup="dialog" {onclick}>{ text }</button> }
}

fn intervention_callback(actions: &Actions, choice: Intervention) -> Callback<MouseEvent> {
    let actions = actions.clone();
    Callback::from(move |_| {
        actions.pop.set(None);
        actions.act(choice.clone());
    })
}

fn card(actions: &Actions, doc: &OpenDocument, message: &Message, onpoint: &Callback<Vec<MsgId>>) -> Html {
    let id = message.id;
    let [from, to] = [id.node, message.to].map(|node| words::name(&doc.scenario, node));
    let name = format!("{} from {from} to {to}", message.label);
    let title = if message.is_cut { "The link is cut, so this message cannot arrive" } else { "Deliver" };
    let lose = intervention_callback(actions, Intervention::Now(Action::Drop { message: id }));
    html! {
        <li key={id.to_string()} class={classes!("inbox-card", epoch::class_in(&*doc.run.session(), message.epoch))}
            onpointerenter={pointing::<PointerEvent>(onpoint, vec![id])} onpointerleave={pointing::<PointerEvent>(onpoint, Vec::new())}
            onfocusin={pointing::<FocusEvent>(onpoint, vec![id])} onfocusout={pointing::<FocusEvent>(onpoint, Vec::new())}>
            <button type="button" class="inbox-choice" aria-label={format!("Deliver {name}")} {title} disabled={message.is_cut} onclick={intervention_callback(actions, Intervention::Deliver(id))}>
                <span>{ &message.route }</span>{ " " }<b>{ &message.label }</b>
            </button>
            { Button::new(Sign::Cross, format!("Lose {name}"), lose).class("quiet").html() }
        </li>
    }
}

/// The line from where a message was sent to where it waits.
fn waiting_message_line(layout: &Layout, doc: &OpenDocument, message: &Message) -> Option<Html> {
    let (sender, sent) = (message.id.node, doc.run.session().trace().message(message.id)?.sent);
    let ends = [
        (layout.x_on(sender, sent), layout.lane_y(sender)?),
        (layout.present_end(doc.now) + 8.0, layout.lane_y(message.to)?),
    ];
    let [(x, y), (u, v)] =
        ends.map(
            |(along, across)| {
                if layout.view().flow == Flow::LeftToRight { (along, across) } else { (across, along) }
            },
        );
    let d = format!("M{x} {y}L{u} {v}");
    Some(html! { <path class={epoch::class_in(&*doc.run.session(), message.epoch)} {d} /> })
}

fn message_menu(actions: &Actions, doc: &OpenDocument, node: Option<NodeId>, at: (f64, f64)) -> Html {
    let messages = messages(doc);
    let own = messages.iter().filter(|message| message.lane() == node);
    let kinds = grouped(own.map(|message| (message.kind(), card(actions, doc, message, &Callback::noop()))));
    let title = node.map(|node| format!("Waiting for {}", words::name(&doc.scenario, node)));
    menu(title.unwrap_or_else(|| "These would change nothing now".to_owned()), at, kinds)
}

fn timer_menu(actions: &Actions, doc: &OpenDocument, at: (f64, f64)) -> Html {
    let session = doc.run.session();
    let mut pending = session.pending(doc.now);
    pending.sort_by_key(|pending| pending.what);
    let timers = pending.iter().filter_map(|pending| {
        let PendingItem::Timer(id) = pending.what else { return None };
        let name = words::name(&doc.scenario, id.node);
        let role = session.trace().status(id.node, doc.now).map(|status| session.role_words(status));
        let button = html! {
            <li class="inbox-card">
                <button type="button" class="inbox-choice" aria-label={format!("Fire {} at {name}", pending.label)} onclick={intervention_callback(actions, Intervention::Fire(id))}>
                    <b translate="no">{ &name }</b>{ " " }<span>{ role }</span>
                </button>
            </li>
        };
        Some((pending.label.as_str(), button))
    });
    menu("Time out".to_owned(), at, grouped(timers))
}

fn menu(title: String, at: (f64, f64), groups: Vec<(&str, Vec<Html>)>) -> Html {
    html! {
        <Sheet {title} name="inbox" {at}>
            <p hidden={!groups.is_empty()}>{ "Nothing is waiting." }</p>
            { for groups.into_iter().map(|(name, buttons)| html! { <section><h3>{ name }</h3><ul>{ for buttons }</ul></section> }) }
        </Sheet>
    }
}
