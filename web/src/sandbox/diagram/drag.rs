//! Handles dragging of the playhead, arrivals, edges, lane spans, partitions and clocks. A drag shows a preview of its
//! effect, and Escape cancels it.

use std::cell::Cell;
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::document;
use lightcone_diagram::{Flow, Layout};
use lightcone_sim::order::Key;
use lightcone_sim::{Scenario, Session};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

use crate::render::target;
use crate::sandbox::diagram::click::place;
use crate::sandbox::diagram::grasp::{Ghost, Handle, Outcome, Place, Proposal, Pull, handle, propose};
use crate::state::actions::{Actions, Pop};
use crate::state::doc::{DocumentAction, OpenDocument};
use crate::state::run::Run;
use crate::state::shown::Plan;

/// The pointer movement in px that still counts as a click.
const CLICK_TOLERANCE_PX: f64 = 4.0;

#[derive(Clone)]
pub struct Drag {
    pull: Option<Pull>,
    moved: Rc<Cell<bool>>,
    /// Attach all four handlers to the diagram's container.
    pub onpointerdown: Callback<PointerEvent>,
    pub onpointermove: Callback<PointerEvent>,
    pub onpointerup: Callback<PointerEvent>,
    pub oncancel: Callback<PointerEvent>,
}

impl Drag {
    /// Whether the last press became a drag, in which case its click should be ignored.
    pub fn has_moved(&self) -> bool {
        self.moved.get()
    }

    /// Returns the drag in progress, or `None` if nothing or only the playhead is being dragged.
    pub fn pull(&self) -> Option<Pull> {
        self.pull.filter(|pull| pull.handle != Handle::Now && self.has_moved())
    }

    pub fn preview(&self, layout: &Layout, session: &dyn Session, scenario: &Scenario, now: Key) -> Html {
        let proposal = self.pull().and_then(|pull| propose(&pull, layout, session, scenario, now));
        match proposal.map(|proposal| proposal.ghost) {
            None | Some(Ghost::Words) => html! { <g key="still" /> },
            Some(Ghost::Line(along)) => {
                let ends = (Place { along, across: 0.0 }, Place { along, across: layout.across() });
                stroke(layout, "drag-line", ends)
            }
            Some(Ghost::Arrow(from, to)) => html! {
                <g key="arrow">{ stroke(layout, "drag-line", (from, to)) }{ tip(layout, to) }</g>
            },
            Some(Ghost::Area(from, to)) => area(layout, from, to),
        }
    }

    pub fn words(&self, layout: &Layout, session: &dyn Session, scenario: &Scenario, now: Key) -> Html {
        let proposal = self.pull().and_then(|pull| propose(&pull, layout, session, scenario, now));
        let words = proposal.map(|proposal| proposal.words).unwrap_or_default();
        html! { <p key="proposal" class="proposal" hidden={words.is_empty()}>{ words }</p> }
    }
}

fn xy(layout: &Layout, place: Place) -> (String, String) {
    let (along, across) = (place.along.to_string(), place.across.to_string());
    if layout.view().flow == Flow::LeftToRight { (along, across) } else { (across, along) }
}

fn stroke(layout: &Layout, class: &'static str, (from, to): (Place, Place)) -> Html {
    let ((x1, y1), (x2, y2)) = (xy(layout, from), xy(layout, to));
    html! { <line key="line" {class} {x1} {y1} {x2} {y2} /> }
}

fn tip(layout: &Layout, at: Place) -> Html {
    let (cx, cy) = xy(layout, at);
    html! { <circle key="tip" class="drag-tip" {cx} {cy} r="5" /> }
}

fn area(layout: &Layout, one: Place, other: Place) -> Html {
    let low = Place { along: one.along.min(other.along), across: one.across.min(other.across) };
    let size = Place { along: (one.along - other.along).abs(), across: (one.across - other.across).abs() };
    let ((x, y), (width, height)) = (xy(layout, low), xy(layout, size));
    html! { <rect key="area" class="drag-area" {x} {y} {width} {height} rx="4" /> }
}

/// The diagram state that a drag reads, and the actions that it triggers.
#[derive(Clone, PartialEq)]
pub struct DragContext {
    pub plan: Option<Plan>,
    pub run: Run,
    pub scenario: Rc<Scenario>,
    pub now: Key,
    pub actions: Actions,
}

impl DragContext {
    pub fn of(doc: &OpenDocument, plan: Option<Plan>, actions: &Actions) -> DragContext {
        let (run, scenario) = (doc.run.clone(), doc.scenario.clone());
        DragContext { plan, run, scenario, now: doc.now, actions: actions.clone() }
    }

    fn propose(&self, pull: &Pull) -> Option<Proposal> {
        let plan = self.plan.as_ref()?;
        propose(pull, &plan.0, &*self.run.session(), &self.scenario, self.now)
    }

    fn place(&self, node: &NodeRef, event: &PointerEvent) -> Option<Place> {
        let layout = &self.plan.as_ref()?.0;
        let (x, y) = place(node, f64::from(event.client_x()), f64::from(event.client_y()))?;
        Some(match layout.view().flow {
            Flow::LeftToRight => Place { along: x, across: y },
            Flow::TopToBottom => Place { along: y, across: x },
        })
    }

    fn let_go(&self, pull: &Pull, at: (f64, f64)) {
        match self.propose(pull).map(|proposal| proposal.outcome) {
            Some(Outcome::Do(intervention)) => self.actions.act(intervention),
            Some(Outcome::Ask(node, from, to)) => self.actions.pop.set(Some(Pop::Span(node, from, to, at))),
            Some(Outcome::Go(_)) => self.actions.doc.dispatch(DocumentAction::Pause),
            None => {}
        }
    }
}

#[hook]
pub(crate) fn use_drag(node: &NodeRef, ground: DragContext) -> Drag {
    let pull = use_state_eq(|| None::<Pull>);
    let moved = use_memo((), |()| Rc::new(Cell::new(false)));
    let moved = (*moved).clone();
    use_escape(&pull);

    let onpointerdown = {
        let (pull, moved, node, ground) = (pull.setter(), moved.clone(), node.clone(), ground.clone());
        Callback::from(move |event: PointerEvent| {
            moved.set(false);
            // A second finger starts a zoom, which cancels the drag.
            if !event.is_primary() || event.button() != 0 {
                return pull.set(None);
            }
            let (Some(plan), Some(from)) = (&ground.plan, ground.place(&node, &event)) else { return };
            // Release the borrow of the session before acting: a borrowed session cannot be computed further.
            let held = {
                let session = ground.run.session();
                let target = target::pointed_at(&event, session.trace());
                let (fine, in_heads) = (event.pointer_type() != "touch", target::is_in_heads(event.target()));
                handle(target, from, &plan.0, &*session, (fine, in_heads))
            };
            // Dragging a clock needs Shift, because its handle, the lane's name, is easily grabbed by accident, as when
            // drawing a partition.
            if let Some(handle) = held.filter(|it| event.shift_key() || !matches!(it, Handle::Clock(_))) {
                pull.set(Some(Pull { handle, from, to: from }));
            }
        })
    };
    let onpointermove = {
        let (pull, moved, node, ground) = (pull.clone(), moved.clone(), node.clone(), ground.clone());
        Callback::from(move |event: PointerEvent| {
            let (Some(held), Some(to)) = (*pull, ground.place(&node, &event)) else { return };
            let away = (to.along - held.from.along).hypot(to.across - held.from.across);
            if !moved.get() && away > CLICK_TOLERANCE_PX {
                moved.set(true);
                // Keep receiving moves when the pointer leaves the diagram.
                if let Some(element) = node.cast::<Element>() {
                    let _ = element.set_pointer_capture(event.pointer_id());
                }
            }
            if moved.get() {
                let held = Pull { to, ..held };
                pull.set(Some(held));
                if held.handle == Handle::Now
                    && let Some(Outcome::Go(now)) = ground.propose(&held).map(|proposal| proposal.outcome)
                {
                    ground.actions.doc.dispatch(DocumentAction::Drag(now));
                }
            }
        })
    };
    let onpointerup = {
        let (pull, moved, ground) = (pull.clone(), moved.clone(), ground.clone());
        Callback::from(move |event: PointerEvent| {
            if let (Some(held), true) = (*pull, moved.get()) {
                ground.let_go(&held, (f64::from(event.client_x()), f64::from(event.client_y())));
            }
            pull.set(None);
        })
    };
    let oncancel = {
        let pull = pull.setter();
        Callback::from(move |_| pull.set(None))
    };
    Drag { pull: *pull, moved, onpointerdown, onpointermove, onpointerup, oncancel }
}

#[hook]
fn use_escape(pull: &UseStateHandle<Option<Pull>>) {
    let set = pull.setter();
    use_effect_with(pull.is_some(), move |&held| {
        let options =
            EventListenerOptions { phase: gloo::events::EventListenerPhase::Capture, passive: false };
        let listener = held.then(|| {
            EventListener::new_with_options(&document(), "keydown", options, move |event| {
                if event.dyn_ref::<KeyboardEvent>().is_some_and(|event| event.key() == "Escape") {
                    event.prevent_default();
                    set.set(None);
                }
            })
        });
        move || drop(listener)
    });
}
