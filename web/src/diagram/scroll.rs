//! Scrolling: the part of the diagram that is in sight, and the playhead kept in it.

use gloo::events::EventListener;
use gloo::render::request_animation_frame;
use lightcone_diagram::{Flow, Layout};
use lightcone_sim::order::Key;
use lightcone_sim::time::Ns;
use web_sys::Element;
use yew::prelude::*;

use crate::diagram::cut::hide_cut_words;
use crate::diagram::plan::Plan;
use crate::diagram::zoom::use_zoom;
use crate::hooks::latest::use_latest;
use crate::hooks::layout::use_layout_effect;
use crate::store::Store;
use crate::hooks::measure::use_size;
use crate::store::look::Look;

/// The viewport is reported in steps of this many px, so that scrolling redraws only occasionally.
const STEP: f64 = 256.0;
/// While playing, the playhead comes no farther than this part of what is in sight.
const FAR: f64 = 0.72;
/// While it stands still, no farther than this.
const NEAR_END: f64 = 0.92;

/// While the future is hidden, what is past takes this part of what is in sight.
const PAST: f64 = 0.6;
/// So much before the time at which a link has it begin is in sight, in px.
const LEAD: f64 = 12.0;
/// Half the width of the time above the playhead, in heights of the text: it is not cut off by the heads.
const CLOCK: f64 = 3.2;

/// What stays in its place of the window when the layout changes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Anchor {
    /// A time, and how far from the edge of the window it stands; set by the wheel and by two fingers.
    pub pointed: Option<(Ns, f64)>,
    /// Whether wheel or fingers are still at it: what is pointed at then outlasts a layout that comes for another reason.
    pub held: bool,
    /// How far from the edge of the window the playhead stands.
    pub now: f64,
    /// The number of the link that was followed last, and the playhead then. While that stays where it was, so does what is
    /// in sight, though the layout may only come to rest.
    pub opened: Option<(u32, Key)>,
    /// How often the playhead had been sent somewhere when that was last followed, and where it was then.
    pub gone: Option<(u32, Key)>,
}

/// What is kept in sight.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Playing {
    /// The playhead.
    pub now: Key,
    /// How often it was sent somewhere.
    pub gone: u32,
    /// Whether it moves by itself.
    pub playing: bool,
    /// Whether all before it is to be in sight too.
    pub fits: bool,
    /// Where a link has what is in sight begin, and the number of that link: it counts once.
    pub opens: (Option<Ns>, u32),
    /// Whether the viewport depends only on the playhead's target, not on the previous viewport, so that a revisited step
    /// looks the same.
    pub steady: bool,
}

/// What is in sight along the time axis, in px of the body.
#[hook]
pub fn use_scroll(
    node: &NodeRef,
    plan: Option<Plan>,
    flow: Flow,
    playing: Playing,
    look: Store<Look>,
) -> Option<(f64, f64)> {
    let seen = use_state_eq(|| None::<(f64, f64)>);
    let size = use_size(node);
    let anchor = use_mut_ref(Anchor::default);
    let latest = use_mut_ref(|| None::<Plan>);
    latest.borrow_mut().clone_from(&plan);
    let before = use_mut_ref(|| None::<Plan>);

    // A new layout is drawn at once where it will be scrolled to, and not first where the one before it was.
    let ahead = plan.as_ref().and_then(|plan| {
        let known = before.borrow();
        let first = known.is_none();
        known.as_ref().is_none_or(|known| known != plan).then_some(())?;
        let (element, pointed) = (node.cast::<Element>()?, anchor.borrow().pointed.is_some());
        let whole = room(&element, flow, 0.0);
        let to = kept_at(*anchor.borrow(), plan, playing, (true, first), whole - plan.0.pinned())?;
        let last = (plan.0.length() + plan.0.pinned() - whole).max(0.0);
        let to = to.clamp(0.0, last);
        // Report the final viewport, after following the playhead.
        let x = plan.0.x_of(playing.now.instant());
        let room = room(&element, flow, plan.0.pinned());
        let to = followed(x, (to, room), reach(plan, playing.playing)).filter(|_| !pointed).unwrap_or(to);
        Some(about(to.clamp(0.0, last), whole))
    });
    use_layout_effect((plan.clone(), playing), {
        let (node, anchor) = (node.clone(), anchor.clone());
        move |(plan, playing)| {
            if let (Some(element), Some(plan)) = (node.cast::<Element>(), plan) {
                let before = before.replace(Some(plan.clone()));
                scroll_for(&element, &mut anchor.borrow_mut(), (before.as_ref(), plan), *playing);
            }
        }
    });
    // After the scrolling, so that it is not measured where it is no longer.
    use_layout_effect((plan, flow, size), {
        let (node, set) = (node.clone(), seen.setter());
        move |(_, flow, _)| {
            if let Some(element) = node.cast::<Element>() {
                set.set(Some(in_sight(&element, *flow)));
            }
        }
    });
    let edges = use_mut_ref(|| None);
    let tidy = {
        let (node, latest) = (node.clone(), latest.clone());
        move || {
            if let (Some(element), Some(plan)) = (node.cast(), latest.borrow().clone()) {
                let flow = plan.0.view().flow;
                let now = Some((plan.clone(), offset(&element, flow), room(&element, flow, 0.0)));
                hide_cut_words(&element, &plan.0, edges.replace(now.clone()) != now);
            }
        }
    };
    // Layers are drawn after the pane, so their words are measured just before the next frame.
    use_effect_with((latest.borrow().clone(), playing.now, *seen, size), {
        let tidy = tidy.clone();
        move |_| {
            let frame = request_animation_frame(move |_| tidy());
            move || drop(frame)
        }
    });
    // Turning the diagram scrolls it, and after a slow render that event comes before any effect.
    let latest_flow = use_latest(flow);
    use_effect_with((), {
        let (node, set) = (node.clone(), seen.setter());
        move |()| {
            let listener = node.cast::<Element>().map(|element| {
                EventListener::new(&element.clone(), "scroll", move |_| {
                    set.set(Some(in_sight(&element, *latest_flow.borrow())));
                    tidy();
                })
            });
            move || drop(listener)
        }
    });
    use_zoom(node, flow, latest, anchor, look);
    ahead.or(*seen)
}

/// Scrolls as a new layout or a move of the playhead asks for, and notes in the anchor where that leaves it.
fn scroll_for(
    element: &Element,
    anchor: &mut Anchor,
    (before, plan): (Option<&Plan>, &Plan),
    playing: Playing,
) {
    let (flow, is_new) = (plan.0.view().flow, before != Some(plan));
    // A zoom beyond its limit brings no new layout, so what it pointed at is still there.
    anchor.pointed = anchor.pointed.filter(|_| is_new || anchor.held);
    let x = plan.0.x_of(playing.now.instant());
    let whole = room(element, flow, plan.0.pinned());
    if let Some(to) = kept_at(*anchor, plan, playing, (is_new, before.is_none()), whole) {
        scroll_to(element, flow, to);
    }
    if anchor.gone.is_none_or(|(gone, _)| gone != playing.gone) {
        anchor.gone = Some((playing.gone, playing.now));
    }
    if anchor.pointed.is_none() {
        follow(element, flow, plan, x, playing.playing);
    }
    anchor.pointed = anchor.pointed.filter(|_| anchor.held);
    if anchor.opened.is_none_or(|(number, _)| number != playing.opens.1) {
        anchor.opened = Some((playing.opens.1, playing.now));
    }
    anchor.now = x - offset(element, flow);
}

/// Where it is scrolled to so that what is anchored stays in its place, if anything has to be done for that.
fn kept_at(
    anchor: Anchor,
    plan: &Plan,
    playing: Playing,
    (is_new, first): (bool, bool),
    room: f64,
) -> Option<f64> {
    if let Some((from, _)) = plan.0.window().filter(|_| anchor.pointed.is_none()) {
        return is_new.then_some(from);
    }
    let is_sent =
        || anchor.gone.is_none_or(|(gone, now)| gone != playing.gone || (is_new && now == playing.now));
    if playing.steady && anchor.pointed.is_none() && is_sent() {
        let x = plan.0.x_of(playing.now.instant());
        let from = playing.opens.0.map_or(0.0, |from| begin(plan, from, x, room)).max(0.0);
        let is_seen = (0.0..=room * NEAR_END).contains(&(x - from));
        let before = if is_seen { from.min(x - plan.0.view().text_px * CLOCK) } else { x - room * 0.5 };
        return Some(cleared(plan, before, x, room));
    }
    if let (Some(from), number) = playing.opens
        && anchor.pointed.is_none()
        && (anchor.opened.is_none_or(|(opened, _)| opened != number)
            || (is_new && anchor.opened == Some((number, playing.now))))
    {
        let x = plan.0.x_of(playing.now.instant());
        let from = begin(plan, from, x, room);
        let clock = plan.0.view().text_px * CLOCK;
        return Some(cleared(
            plan,
            if (from..from + clock).contains(&x) { x - clock } else { from },
            x,
            room,
        ));
    }
    match anchor.pointed {
        Some((time, away)) => Some(plan.0.x_of((time, 0)) - away),
        None if is_new && playing.fits => Some(0.0),
        None if is_new && !first => {
            let least = if playing.steady { plan.0.view().text_px * CLOCK } else { 0.0 };
            Some(plan.0.x_of(playing.now.instant()) - anchor.now.max(least))
        }
        None => None,
    }
}

/// Where what is in sight begins if it is to begin at a time. While the future is hidden, its room is for what led here.
fn begin(plan: &Plan, from: Ns, now: f64, room: f64) -> f64 {
    let from = plan.0.x_of((from, 0)) - LEAD;
    if plan.0.view().hide_future { from.min(now - room * PAST) } else { from }
}

/// Begins a little sooner where that cuts off no word, if the playhead stays in sight.
fn cleared(plan: &Plan, from: f64, now: f64, room: f64) -> f64 {
    let sooner = plan.0.clear_edge(from);
    if now - sooner > room * NEAR_END { from } else { sooner }
}

/// How far it is scrolled along time.
pub fn offset(element: &Element, flow: Flow) -> f64 {
    f64::from(if flow == Flow::LeftToRight { element.scroll_left() } else { element.scroll_top() })
}

/// Scrolls along time to a place.
pub fn scroll_to(element: &Element, flow: Flow, to: f64) {
    let to = to.max(0.0).round() as i32;
    if flow == Flow::LeftToRight {
        element.set_scroll_left(to);
    } else {
        element.set_scroll_top(to);
    }
}

/// How much of the time axis is in sight.
pub fn room(element: &Element, flow: Flow, gutter: f64) -> f64 {
    f64::from(if flow == Flow::LeftToRight { element.client_width() } else { element.client_height() })
        - gutter
}

/// From when to when the run is in sight.
pub fn span_in_sight(element: &Element, layout: &Layout) -> (Ns, Ns) {
    let from = offset(element, layout.view().flow);
    let to = from + room(element, layout.view().flow, layout.pinned());
    (layout.time_at(from), layout.time_at(to.min(layout.length())))
}

fn in_sight(element: &Element, flow: Flow) -> (f64, f64) {
    about(offset(element, flow), room(element, flow, 0.0))
}

fn about(from: f64, room: f64) -> (f64, f64) {
    let to = from + room;
    (((from / STEP).floor() - 1.0) * STEP, ((to / STEP).ceil() + 1.0) * STEP)
}

/// Keeps the playhead in sight.
fn follow(element: &Element, flow: Flow, plan: &Plan, x: f64, playing: bool) {
    let sight = (offset(element, flow), room(element, flow, plan.0.pinned()));
    if let Some(to) = followed(x, sight, reach(plan, playing)) {
        scroll_to(element, flow, to);
    }
}

/// How far the playhead comes in what is in sight, and where it stands after it had to be followed, as parts of that.
fn reach(plan: &Plan, playing: bool) -> (f64, f64) {
    match (playing, plan.0.view().hide_future) {
        // A scene stays as it was framed.
        _ if plan.0.window().is_some() => (1.0, NEAR_END),
        (true, _) => (FAR, FAR),
        // What is past tells what happens, and what comes needs no room.
        (false, true) => (NEAR_END, FAR),
        (false, false) => (NEAR_END, 0.5),
    }
}

/// Where it has to be scrolled to for a place to be in sight, if it is not.
fn followed(x: f64, (offset, room): (f64, f64), (farthest, then): (f64, f64)) -> Option<f64> {
    let at = x - offset;
    if at > room * farthest {
        Some(x - room * then)
    } else if at < 0.0 {
        Some(x - room * then.min(0.5))
    } else {
        None
    }
}
