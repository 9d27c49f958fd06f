//! The pen: turns a mouse, a finger or the keys into strokes from one point of the diagram to another.
//!
//! The diagram is unaware of the pen, which intercepts the pointer events for drawing in the capture phase.

use std::cell::Cell;
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use gloo::utils::{document, window};
use lightcone_diagram::{Flow, Layout, Target};
use lightcone_sim::order::Key;
use lightcone_sim::recorded::STEP;
use lightcone_sim::{NodeId, Ns};
use lightcone_sketch::{Point, Time, Tool};
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use crate::base::hooks::latest::use_latest;
use crate::sandbox::diagram::click::NEAR;
use crate::state::run::Run;
use crate::state::shown::Shown;

const BODY_SELECTOR: &str = ".pane svg.body";
/// A pointer movement of fewer px than this is a tap.
const TAP_TOLERANCE_PX: f64 = 6.0;
const KEYBOARD_HELP: &str =
    "Arrow keys move the pen. Enter puts it down, and Enter again ends the stroke. Escape cancels.";

#[derive(Clone, Properties, PartialEq)]
pub struct PenProps {
    /// `None` leaves pointer events to the diagram.
    pub tool: Option<Tool>,
    pub run: Run,
    pub shown: Shown,
    pub onstroke: Callback<(Tool, Point, Point)>,
}

/// The pen's position, and the start of the stroke in progress.
#[derive(Clone, Copy, PartialEq)]
struct Tip {
    at: Point,
    down: Option<Point>,
}

/// Converts between client coordinates and sketch points.
struct DrawingArea<'a> {
    props: &'a PenProps,
    layout: Rc<Layout>,
    body: Element,
}

impl DrawingArea<'_> {
    fn of(props: &PenProps) -> Option<DrawingArea<'_>> {
        Some(DrawingArea {
            props,
            layout: props.shown.plan()?.0,
            body: document().query_selector(BODY_SELECTOR).ok()??,
        })
    }

    /// Turns (x, y) into (along, across), or back.
    fn turned(&self, (one, other): (f64, f64)) -> (f64, f64) {
        if self.layout.view().flow == Flow::LeftToRight { (one, other) } else { (other, one) }
    }

    fn in_body(&self, (x, y): (f64, f64)) -> (f64, f64) {
        let bounds = self.body.get_bounding_client_rect();
        (x - bounds.left(), y - bounds.top())
    }

    /// Returns a point's client coordinates.
    fn place(&self, point: Point) -> Option<(f64, f64)> {
        let along = self.layout.x_on(point.node(), (point.time.ns(), 0));
        let ((x, y), origin) =
            (self.turned((along, self.layout.lane_y(point.node())?)), self.in_body((0.0, 0.0)));
        Some((x - origin.0, y - origin.1))
    }

    /// Returns the endpoints of the message near a position. For an event, both are the same point.
    fn mark(&self, place: (f64, f64)) -> Option<(Point, Point)> {
        let (session, (x, y)) = (self.props.run.session(), self.in_body(place));
        let point = |node: NodeId, at: Ns| Point { time: Time::of(at), lane: usize::from(node.number()) };
        match self.layout.nearest(&*session, Key::end_of(Ns::NEVER), (x, y), NEAR)? {
            Target::Event(id) => {
                session.trace().event(id).map(|event| point(id.node, event.at())).map(|at| (at, at))
            }
            Target::Message(id) => {
                let message = session.trace().message(id)?;
                Some((point(id.node, message.sent.0), point(message.to, message.natural.0)))
            }
            _ => None,
        }
    }

    /// Snaps a position to a nearby event, or else to an integer time on the nearest lane.
    fn point(&self, place: (f64, f64)) -> Option<Point> {
        if let Some((event, _)) = self.mark(place).filter(|(from, to)| from == to) {
            return Some(event);
        }
        let (along, across) = self.turned(self.in_body(place));
        // A cut lies between two integer times and is identified by the earlier one, so bias its rounding downwards.
        let rounding = if self.props.tool == Some(Tool::Cut) { STEP.0 / 8 } else { STEP.0 / 2 };
        let time = Time::of(Ns((self.layout.time_at(along).0 + rounding) / STEP.0 * STEP.0));
        Some(Point { time, lane: usize::from(self.layout.lane_at(across)?.number()) })
    }

    /// Returns the stroke that a tap draws, or `None` if the tap selects a mark or moves the playhead.
    fn tap(&self, tool: Tool, place: (f64, f64)) -> Option<(Point, Point)> {
        let point = self.point(place);
        let away = |point| Some((self.turned(self.place(point)?).1 - self.turned(place).1).abs());
        match (tool, self.mark(place)) {
            (Tool::Pen, Some((from, to))) if from == to => None,
            (Tool::Pen, arrow) => {
                let reach = if arrow.is_some() { TAP_TOLERANCE_PX } else { 2.0 * NEAR };
                point.filter(|&point| away(point).is_some_and(|away| away <= reach)).map(|at| (at, at))
            }
            (Tool::Loss | Tool::Erase, Some(mark)) => Some(mark),
            _ => point.map(|at| (at, at)),
        }
    }

    /// The point that an arrow key leads to. Along a lane, the pen stops at whole times and at events.
    fn step(&self, at: Point, (x, y): (f64, f64)) -> Point {
        let ((along, across), session) = (self.turned((x, y)), self.props.run.session());
        if along == 0.0 {
            let own = self.layout.lane_y(at.node()).unwrap_or_default();
            let ahead =
                |node| Some((node, (self.layout.lane_y(node)? - own) * across)).filter(|(_, way)| *way > 0.0);
            let next = session
                .trace()
                .nodes()
                .iter()
                .filter_map(ahead)
                .min_by(|one, other| one.1.total_cmp(&other.1));
            return next.map_or(at, |(node, _)| Point { lane: usize::from(node.number()), ..at });
        }
        let events = session.trace().lane(at.node()).into_iter().flat_map(|lane| &lane.events);
        let wholes = [Time::whole(at.time.0.saturating_sub(1) / 10), at.time.next()];
        let stops = events.map(|event| Time::of(event.at())).chain(wholes);
        let next = match along > 0.0 {
            true => {
                stops.filter(|&time| time > at.time && time.ns() <= session.scenario().until + STEP).min()
            }
            false => stops.filter(|&time| time < at.time).max(),
        };
        Point { time: next.unwrap_or(at.time), ..at }
    }

    fn reveal(&self, point: Point) -> Option<()> {
        let (scroller, (x, y)) = (self.body.closest(".scroll").ok()??, self.place(point)?);
        let (bounds, (left, top)) =
            (scroller.get_bounding_client_rect(), self.turned((self.layout.gutter(), 0.0)));
        let beyond =
            |at: f64, from: f64, to: f64| (at - from - NEAR).min(0.0) + (at - to + 2.0 * NEAR).max(0.0);
        scroller.scroll_by_with_x_and_y(
            beyond(x, bounds.left() + left, bounds.right()),
            beyond(y, bounds.top() + top, bounds.bottom()),
        );
        Some(())
    }
}

/// The focus target for keyboard drawing, and the preview of a stroke.
#[component]
pub fn Pen(props: &PenProps) -> Html {
    let tip = use_state_eq(|| None::<Tip>);
    let cursor = use_state_eq(|| Tip { at: Point { time: Time::whole(1), lane: 0 }, down: None });
    let has_keys = use_state_eq(|| false);
    use_pointer(props, tip.setter());
    let last_lane = props.run.nodes().len().saturating_sub(1);
    let own = Tip { at: Point { lane: cursor.at.lane.min(last_lane), ..cursor.at }, ..*cursor };
    let onkeydown = {
        let (props, cursor) = (props.clone(), cursor.setter());
        Callback::from(move |event: KeyboardEvent| {
            if let Some(next) = tip_after_key(&props, own, &event.key()) {
                event.prevent_default();
                cursor.set(next);
            }
        })
    };
    let [onfocus, onblur] = [true, false].map(|has| {
        let set = has_keys.setter();
        Callback::from(move |_: FocusEvent| set.set(has))
    });
    let name = |at: Point| {
        format!("{} at {}", props.run.session().scenario().named_of_all(at.node().to_string()), at.time)
    };
    let words = match (*has_keys, own.down) {
        (false, _) => "Draw with the keys".to_owned(),
        (true, None) => format!("{}. Arrows move, Enter begins.", name(own.at)),
        (true, Some(down)) => format!("From {} to {}. Enter ends.", name(down), name(own.at)),
    };
    html! {
        <>
            <div class="small sketch-keys" tabindex="0" role="application" aria-label="Draw with the keys" aria-description={KEYBOARD_HELP} {onkeydown} {onfocus} {onblur}>
                <span aria-live="polite">{ words }</span>
            </div>
            <svg class="sketch-stroke" aria-hidden="true">{ tip.or(has_keys.then_some(own)).and_then(|tip| preview(props, tip)) }</svg>
        </>
    }
}

fn preview(props: &PenProps, tip: Tip) -> Option<Html> {
    let paper = DrawingArea::of(props)?;
    let ((x, y), (from_x, from_y)) = (paper.place(tip.at)?, paper.place(tip.down.unwrap_or(tip.at))?);
    Some(
        html! { <><path d={format!("M{from_x} {from_y}L{x} {y}")} /><circle cx={x.to_string()} cy={y.to_string()} r="7" /></> },
    )
}

/// Returns the pen's state after a key, or `None` if the pen does not handle it.
fn tip_after_key(props: &PenProps, Tip { at, down }: Tip, key: &str) -> Option<Tip> {
    let way = match (key, down) {
        ("Escape", Some(_)) => return Some(Tip { at, down: None }),
        ("Enter" | " ", None) => return Some(Tip { at, down: Some(at) }),
        ("Enter" | " ", Some(from)) => {
            props.onstroke.emit((props.tool.unwrap_or(Tool::Pen), from, at));
            return Some(Tip { at, down: None });
        }
        ("ArrowLeft", _) => (-1.0, 0.0),
        ("ArrowRight", _) => (1.0, 0.0),
        ("ArrowUp", _) => (0.0, -1.0),
        ("ArrowDown", _) => (0.0, 1.0),
        _ => return None,
    };
    let paper = DrawingArea::of(props)?;
    let at = paper.step(at, way);
    paper.reveal(at);
    Some(Tip { at, down })
}

#[derive(Default)]
struct Gesture {
    /// The client coordinates and sketch point of the press.
    down: Cell<Option<((f64, f64), Point)>>,
    /// Whether the gesture drew, in which case the following click is withheld from the diagram.
    has_drawn: Cell<bool>,
}

impl Gesture {
    /// Handles a pointer event, and returns the pen's state to show.
    fn hear(&self, props: &PenProps, event: &MouseEvent) -> Option<Tip> {
        let kind = event.type_();
        if matches!(kind.as_str(), "click" | "pointerdown")
            && self.has_drawn.take()
            && kind == "click"
            && event.detail() > 0
        {
            event.stop_propagation();
        }
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let is_over =
            target.is_some_and(|target| target.closest(BODY_SELECTOR).is_ok_and(|body| body.is_some()));
        let (tool, paper) =
            (props.tool?, (is_over || self.down.get().is_some()).then(|| DrawingArea::of(props))??);
        let place = (f64::from(event.client_x()), f64::from(event.client_y()));
        let at = paper.point(place);
        match kind.as_str() {
            "pointerdown" if event.button() == 0 && self.down.get().is_none() => {
                self.down.set(Some((place, at?)));
                event.stop_propagation();
                // Prevent text selection and focus changes.
                event.prevent_default();
            }
            "pointerup" => {
                let ((x, y), from) = self.down.take()?;
                let is_tap = (place.0 - x).hypot(place.1 - y) < TAP_TOLERANCE_PX;
                let stroke = if is_tap { paper.tap(tool, (x, y)) } else { at.map(|to| (from, to)) };
                self.has_drawn.set(stroke.is_some() || !is_tap);
                stroke.into_iter().for_each(|(from, to)| props.onstroke.emit((tool, from, to)));
                return None;
            }
            "pointermove" => {}
            // A second finger, or the browser, takes the gesture over.
            _ => return self.down.take().and(None),
        }
        at.map(|at| Tip { at, down: self.down.get().map(|(_, down)| down) })
    }
}

#[hook]
fn use_pointer(props: &PenProps, tip: UseStateSetter<Option<Tip>>) {
    let latest = use_latest(props.clone());
    use_effect_with((), move |()| {
        let gesture = Rc::new(Gesture::default());
        let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
        let listeners = ["pointerdown", "pointermove", "pointerup", "pointercancel", "click"].map(|kind| {
            let (gesture, latest, tip) = (gesture.clone(), latest.clone(), tip.clone());
            EventListener::new_with_options(&window(), kind, options, move |event| {
                let props = latest.borrow().clone();
                tip.set(event.dyn_ref::<MouseEvent>().and_then(|event| gesture.hear(&props, event)));
            })
        });
        move || drop(listeners)
    });
}
