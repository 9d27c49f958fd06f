//! The drawing pad for search patterns. Each change goes into the search field as text.

use lightcone_diagram::search::{Item, LANES, MAX_ITEMS, Motif, PATTERN_KEY};
use web_sys::Element;
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::sandbox::parts::pop::Sheet;
use crate::state::actions::use_actions;
use crate::state::search::SearchAction;
use crate::state::view_state::ViewAction;

const SHAPES: [(&str, &str); 3] =
    [("Request and response", "a>b,b>a"), ("Broadcast", "a>b,a>c"), ("Gather", "b>a,c>a")];
/// The height of a lane in px, as in `find.css`.
const LANE_HEIGHT_PX: usize = 44;
const DRAWING_HELP: &str = "Click a lane to add an event. Drag from lane to lane to add a message, or press the sender's letter and then the receiver's. Lanes stand for any distinct hosts.";

#[derive(Clone, Properties, PartialEq)]
pub struct PadProps {
    pub query: AttrValue,
}

#[component]
pub(crate) fn Pad(props: &PadProps) -> Html {
    let actions = use_actions();
    let earlier = use_mut_ref(Vec::<AttrValue>::new);
    let motif = motif_in(&props.query);
    let used = motif.0.iter().map(|item| item.from.max(item.to) + 1).max().unwrap_or(0).max(2);
    let wanted = use_state_eq(|| 3);
    let lanes = used.max(*wanted);
    let write = Callback::from(move |text| {
        actions.view_state.dispatch(ViewAction::Search(SearchAction::Write(text)))
    });
    let set = write.reform({
        let (query, earlier) = (props.query.clone(), earlier.clone());
        move |motif: Motif| {
            earlier.borrow_mut().push(query.clone());
            with_motif(&query, &motif).into()
        }
    });
    let onadd = Callback::from({
        let (set, motif) = (set.clone(), motif.clone());
        move |item| {
            if motif.0.len() < MAX_ITEMS {
                set.emit(Motif([&motif.0[..], &[item]].concat()));
            }
        }
    });
    let cannot_undo = earlier.borrow().is_empty();
    let undo = Callback::from(move |_| {
        let query = earlier.borrow_mut().pop();
        query.into_iter().for_each(|query| write.emit(query));
    });
    let shape = |&(name, text): &(&'static str, &'static str)| {
        let onclick = set.reform(move |_| text.parse().unwrap_or_default());
        html! { <button key={name} type="button" class="button" {onclick}>{ name }</button> }
    };
    let resize = |sign, label: &'static str, to: usize| {
        let wanted = wanted.setter();
        let is_possible = (used..=LANES.len()).contains(&to);
        Button::new(sign, label, Callback::from(move |_| wanted.set(to))).disabled(!is_possible).html()
    };
    html! {
        <Sheet title="Draw a pattern" name="pattern">
            <p class="small">{ DRAWING_HELP }</p>
            <div class="row">{ for SHAPES.iter().map(shape) }</div>
            <Lanes motif={motif.clone()} {lanes} {onadd} />
            <div class="row">
                { Button::new(Sign::Undo, "Undo", undo).worded().disabled(cannot_undo).html() }
                { Button::new(Sign::Cross, "Clear", set.reform(|_| Motif::default())).worded().disabled(motif.0.is_empty()).html() }
                { resize(Sign::Minus, "Remove a lane", lanes - 1) }
                { resize(Sign::Plus, "Add a lane", lanes + 1) }
            </div>
            <p class="small" role="status">{ status(&motif) }</p>
        </Sheet>
    }
}

fn motif_in(query: &str) -> Motif {
    query.split(' ').find_map(|term| term.strip_prefix(PATTERN_KEY)?.parse().ok()).unwrap_or_default()
}

fn with_motif(query: &str, motif: &Motif) -> String {
    let others: Vec<&str> = query.split(' ').filter(|term| !term.starts_with(PATTERN_KEY)).collect();
    let own = if motif.0.is_empty() { String::new() } else { format!("{PATTERN_KEY}{motif}") };
    format!("{own} {}", others.join(" ").trim()).trim().to_owned()
}

fn status(motif: &Motif) -> String {
    match motif.0.len() {
        0 => "The pattern is empty.".to_owned(),
        _ if !motif.is_connected() => "Join all lanes that you use by messages.".to_owned(),
        MAX_ITEMS => format!("Searching for {motif}. The pattern is full."),
        _ => format!("Searching for {motif}"),
    }
}

#[derive(Properties, PartialEq)]
struct LanesProps {
    motif: Motif,
    lanes: usize,
    onadd: Callback<Item>,
}

/// The lanes with the pattern on them. Lanes and their letters are buttons, so the keyboard can draw too.
#[component]
fn Lanes(props: &LanesProps) -> Html {
    let (node, lanes) = (use_node_ref(), props.lanes);
    let chosen = use_state_eq(|| None::<usize>);
    let sender = chosen.filter(|&lane| lane < lanes);
    let drag = use_state_eq(|| None::<Item>);
    // Touch events all go to the element touched first, so derive the lane from the y coordinate.
    let pointer = |act: fn(&UseStateHandle<Option<Item>>, usize, &Callback<Item>)| {
        let (node, drag, onadd) = (node.clone(), drag.clone(), props.onadd.clone());
        Callback::from(move |event: PointerEvent| {
            let top = node.cast::<Element>().map_or(0.0, |pad| pad.get_bounding_client_rect().top());
            act(
                &drag,
                ((f64::from(event.client_y()) - top) as usize / LANE_HEIGHT_PX).min(lanes - 1),
                &onadd,
            );
        })
    };
    let onpointerdown = pointer(|drag, lane, _| drag.set(Some(Item { from: lane, to: lane })));
    let onpointermove = pointer(|drag, to, _| drag.set(drag.map(|item| Item { to, ..item })));
    let onpointerleave = pointer(|drag, _, _| drag.set(None));
    let onpointerup = pointer(|drag, to, onadd| {
        if let Some(item) = drag.filter(|item| item.from != to) {
            onadd.emit(Item { to, ..item });
        }
        drag.set(None);
    });
    let press = |to: usize, is_letter: bool| {
        let (chosen, onadd) = (chosen.setter(), props.onadd.clone());
        Callback::from(move |_: MouseEvent| {
            chosen.set((is_letter && sender.is_none()).then_some(to));
            match sender {
                Some(from) if from != to => onadd.emit(Item { from, to }),
                None if !is_letter => onadd.emit(Item { from: to, to }),
                _ => {}
            }
        })
    };
    let dragged = drag.filter(|item| !item.is_local());
    let items: Vec<Item> = props.motif.0.iter().copied().chain(dragged).collect();
    html! {
        <div class="pad" ref={node.clone()} {onpointerdown} {onpointermove} {onpointerup} {onpointerleave}>
            <div>{ for (0..lanes).map(|index| lane(index, sender, press(index, true), press(index, false))) }</div>
            <svg aria-hidden="true">{ for items.iter().enumerate().map(|(index, &item)| mark(item, index, items.len())) }</svg>
        </div>
    }
}

/// Renders a lane and its letter. Once a sender is chosen, clicking either makes this lane the receiver.
fn lane(
    index: usize,
    sender: Option<usize>,
    onletter: Callback<MouseEvent>,
    online: Callback<MouseEvent>,
) -> Html {
    let (name, is_sender) = (LANES[index], sender == Some(index));
    let (letter, line) = match sender {
        Some(_) if !is_sender => (format!("Message to {name}"), format!("End the message on {name}")),
        Some(_) => (format!("Message from {name}"), "Cancel the message".to_owned()),
        None => (format!("Message from {name}"), format!("Add an event on {name}")),
    };
    html! {
        <div key={index} class="pad-lane">
            <button type="button" class="button" title={letter.clone()} aria-label={letter} aria-pressed={is_sender.to_string()} onclick={onletter}>{ name }</button>
            <button type="button" class="pad-line" aria-label={line} onclick={online} />
        </div>
    }
}

fn mark(item: Item, index: usize, count: usize) -> Html {
    let left = format!("{}%", (index * 100 + 50) / count.max(5));
    let (from, to) =
        (item.from * LANE_HEIGHT_PX + LANE_HEIGHT_PX / 2, item.to * LANE_HEIGHT_PX + LANE_HEIGHT_PX / 2);
    let back = if to > from { -10 } else { 10 };
    let arrow =
        if item.is_local() { String::new() } else { format!("M0 {from}V{to}m-5 {back}L0 {to}l5 {back}") };
    html! { <svg key={index} x={left}><circle cy={from.to_string()} r="4.5" /><path d={arrow} /></svg> }
}
