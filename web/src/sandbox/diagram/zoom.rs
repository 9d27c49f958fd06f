//! Zooms around a point with Ctrl+wheel, a pinch, or a double click in the overview. The wheel alone scrolls along
//! time.
//!
//! A new layout takes longer than a frame, so a gesture only stretches the current picture, which is redrawn when the
//! gesture pauses. The overview is redrawn immediately.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use lightcone_diagram::Flow;
use lightcone_sim::Ns;
use wasm_bindgen::JsCast;
use web_sys::{Element, MouseEvent, SvgElement, TouchEvent, WheelEvent};
use yew::prelude::*;

use crate::base::idle;
use crate::base::store::Store;
use crate::sandbox::diagram::scroll::{Anchor, offset, scroll_to};
use crate::state::shown::Plan;
use crate::state::view_state::{ViewAction, ViewState};

/// A pinch is ignored until the distance between the fingers changes by this fraction.
const MIN_PINCH_FRACTION: f64 = 0.02;
/// The delay from the last zoom input to the redraw.
const REST_MS: u32 = 90;
/// A picture stretched or shrunk by more than this is redrawn at once.
const MAX_STRETCH_FACTOR: f64 = 3.0;

struct Zoom {
    element: Element,
    flow: Flow,
    plan: Rc<RefCell<Option<Plan>>>,
    anchor: Rc<RefCell<Anchor>>,
    view_state: Store<ViewState>,
    /// During a pinch: the finger distance at the last zoom step, and the time at the pinch's centre.
    pinch: Cell<Option<(f64, Ns)>>,
    /// The scale factor applied by CSS since the last redraw.
    stretched: Cell<f64>,
    rest: RefCell<Option<Timeout>>,
}

#[hook]
pub(crate) fn use_zoom(
    node: &NodeRef,
    flow: Flow,
    plan: Rc<RefCell<Option<Plan>>>,
    anchor: Rc<RefCell<Anchor>>,
    view_state: Store<ViewState>,
) {
    use_effect_with((node.clone(), flow), move |(node, flow)| {
        let flow = *flow;
        let listeners = node.cast::<Element>().map(|element| {
            let options = EventListenerOptions::enable_prevent_default();
            let zoom = Rc::new(Zoom {
                element,
                flow,
                plan,
                anchor,
                view_state,
                pinch: Cell::new(None),
                stretched: Cell::new(1.0),
                rest: RefCell::new(None),
            });
            ["wheel", "touchstart", "touchmove", "touchend", "dblclick"].map(|name| {
                let zoom = zoom.clone();
                EventListener::new_with_options(&zoom.element.clone(), name, options, move |event| {
                    if let Some(wheel) = event.dyn_ref::<WheelEvent>() {
                        zoom.wheel(wheel);
                    } else if let Some(touch) = event.dyn_ref::<TouchEvent>() {
                        zoom.touch(touch);
                    } else if let Some(click) = event.dyn_ref::<MouseEvent>() {
                        zoom.come_near(click);
                    }
                })
            })
        });
        move || drop(listeners)
    });
}

impl Zoom {
    /// Converts client coordinates to a distance from the start of the visible time axis.
    fn away(&self, plan: &Plan, (x, y): (f64, f64)) -> f64 {
        let bounds = self.element.get_bounding_client_rect();
        let away = if self.flow == Flow::LeftToRight { x - bounds.left() } else { y - bounds.top() };
        away - plan.0.gutter()
    }

    /// Returns the zoom centre as (time, distance). While the picture is stretched, keeps the previous centre.
    fn about(&self, plan: &Plan, away: f64) -> (Ns, f64) {
        match self.anchor.borrow().pointed {
            Some(about) if self.stretched.get() != 1.0 => about,
            _ => (plan.0.time_at(offset(&self.element, self.flow) + away), away),
        }
    }

    /// Zooms by `factor`, keeping `time` at `away` px from the start of the visible time axis.
    fn by(self: &Rc<Zoom>, plan: &Plan, factor: f64, (time, away): (Ns, f64)) {
        self.anchor.borrow_mut().pointed = Some((time, away));
        if plan.0.is_overview() {
            return self.view_state.dispatch(ViewAction::Zoom(factor));
        }
        let stretched = self.stretched.get() * factor;
        self.stretched.set(stretched);
        self.anchor.borrow_mut().held = true;
        if !(MAX_STRETCH_FACTOR.recip()..MAX_STRETCH_FACTOR).contains(&stretched) {
            return self.draw_anew();
        }
        // Scale around the position of `time`.
        let (x, scroll) = (plan.0.x_of((time, 0)), offset(&self.element, self.flow));
        let shift = scroll + away - x * stretched;
        let transform = match self.flow {
            Flow::LeftToRight => format!("matrix({stretched}, 0, 0, 1, {shift}, 0)"),
            Flow::TopToBottom => format!("matrix(1, 0, 0, {stretched}, 0, {shift})"),
        };
        self.transform(&transform);
        let zoom = self.clone();
        *self.rest.borrow_mut() = Some(idle::defer(REST_MS, move || zoom.draw_anew()));
    }

    /// Replaces the CSS stretch with a real zoom.
    fn draw_anew(&self) {
        self.rest.borrow_mut().take();
        let stretched = self.stretched.replace(1.0);
        // The new layout renders before the next frame, so removing the transform does not flicker.
        self.transform("");
        let mut anchor = self.anchor.borrow_mut();
        anchor.held = false;
        if stretched == 1.0 {
            anchor.pointed = None;
            return;
        }
        drop(anchor);
        self.view_state.dispatch(ViewAction::Zoom(stretched));
    }

    fn transform(&self, transform: &str) {
        let body = self.element.query_selector("svg.body").ok().flatten();
        let Some(body) = body.and_then(|body| body.dyn_into::<SvgElement>().ok()) else { return };
        let _ = body.style().set_property("transform-origin", "0 0");
        let _ = body.style().set_property("transform", transform);
    }

    /// Zooms from the overview to the natural scale, around a double click.
    fn come_near(&self, event: &MouseEvent) {
        let Some(plan) = self.plan.borrow().clone().filter(|plan| plan.0.is_overview()) else { return };
        let away = self.away(&plan, (f64::from(event.client_x()), f64::from(event.client_y())));
        let time = plan.0.time_at(offset(&self.element, self.flow) + away);
        self.anchor.borrow_mut().pointed = Some((time, away));
        self.view_state.dispatch(ViewAction::Natural);
    }

    fn wheel(self: &Rc<Zoom>, event: &WheelEvent) {
        let Some(plan) = self.plan.borrow().clone() else { return };
        if event.ctrl_key() {
            event.prevent_default();
            let away = self.away(&plan, (f64::from(event.client_x()), f64::from(event.client_y())));
            let about = self.about(&plan, away);
            return self.by(&plan, (-event.delta_y() * 0.002).exp(), about);
        }
        // In an unfocused embed, the wheel scrolls the host page.
        if self.element.closest(".embed:not(.held)").ok().flatten().is_some() {
            return;
        }
        let fits = self.element.scroll_height() <= self.element.client_height();
        if self.flow == Flow::LeftToRight && fits && event.delta_x() == 0.0 {
            event.prevent_default();
            let lines = if event.delta_mode() == WheelEvent::DOM_DELTA_LINE { 30.0 } else { 1.0 };
            scroll_to(&self.element, self.flow, offset(&self.element, self.flow) + event.delta_y() * lines);
        }
    }

    /// Handles pinch zoom around the fingers' midpoint. One finger scrolls natively.
    fn touch(self: &Rc<Zoom>, event: &TouchEvent) {
        let touches = event.touches();
        let finger =
            |index| touches.item(index).map(|at| (f64::from(at.client_x()), f64::from(at.client_y())));
        let (Some(one), Some(other), None) = (finger(0), finger(1), finger(2)) else {
            self.pinch.set(None);
            return self.draw_anew();
        };
        event.prevent_default();
        let Some(plan) = self.plan.borrow().clone() else { return };
        let apart = (one.0 - other.0).hypot(one.1 - other.1).max(1.0);
        let away = self.away(&plan, ((one.0 + other.0) / 2.0, (one.1 + other.1) / 2.0));
        match self.pinch.get() {
            Some((before, time)) if event.type_() == "touchmove" => {
                if (apart / before - 1.0).abs() >= MIN_PINCH_FRACTION {
                    self.pinch.set(Some((apart, time)));
                    self.by(&plan, apart / before, (time, away));
                }
            }
            _ => {
                let time = plan.0.time_at(offset(&self.element, self.flow) + away);
                self.pinch.set(Some((apart, time)));
            }
        }
    }
}
