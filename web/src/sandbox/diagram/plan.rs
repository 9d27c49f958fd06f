//! Decides when the layout of the pane is computed.

use std::rc::Rc;

use lightcone_diagram::{Flow, Ink, Layout, Rows, Space, Telling, View};
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use yew::prelude::*;

use super::axis::{Axis, Earlier};
use crate::state::doc::OpenDocument;
use crate::state::run::Run;
use crate::state::shown::Plan;

/// Returns the factor that stretches a short run to fill the window, making room for labels. Edits do not recompute it,
/// because they must not shift past events.
#[hook]
pub(crate) fn use_stretch(
    axis: Option<Axis>,
    doc: &OpenDocument,
    view: &View,
    size: Option<(f64, f64)>,
    natural: f64,
) -> f64 {
    // A run with more events never fits in a window.
    const SHORT: usize = 1_000;
    let run = doc.run.clone();
    let whole = run.is_done() && !doc.is_story();
    // Refit a sketch as it grows.
    let end = run.session().trace().is_sketch().then_some(doc.scenario.until);
    let size = axis.and(size);
    *use_memo(((doc.number, end), whole, size, view.clone()), move |(_, whole, size, view)| {
        match axis.zip(*size) {
            Some((axis, size))
                if *whole && view.focus.is_none() && run.session().trace().order().len() < SHORT =>
            {
                (axis.stretch)(&*run.session(), view, space(size, view.flow, natural))
            }
            _ => 1.0,
        }
    })
}

pub fn space((width, height): (f64, f64), flow: Flow, px_per_s: f64) -> Space {
    match flow {
        Flow::LeftToRight => Space { across_px: height, along_px: width, px_per_s },
        Flow::TopToBottom => Space { across_px: width, along_px: height, px_per_s },
    }
}

/// Lays out the run on the time axis. Returns `None` until the available space is known, and the axis's code is loaded.
#[hook]
pub(crate) fn use_plan(
    axis: Option<Axis>,
    run: &Run,
    view: View,
    ink: Ink,
    space: Option<Space>,
) -> Option<Plan> {
    let before = use_mut_ref(|| None::<Earlier>);
    let plan = use_memo((run.clone(), view, ink, axis.and(space)), |(run, view, ink, space)| {
        let earlier = before.take();
        let plan = Plan(Rc::new((axis?.layout)(earlier, run, view, *ink, (*space)?)));
        before.replace(Some((run.clone(), plan.clone())));
        Some(plan)
    });
    (*plan).clone()
}

pub(super) fn on_axis(earlier: Option<Earlier>, run: &Run, view: &View, ink: Ink, space: Space) -> Layout {
    let session = run.session();
    match earlier {
        _ if view.focus.is_some() => Layout::framed(&*session, view, space, ink),
        // Zooming lays out the same run repeatedly, so reuse the previous layout.
        Some((known, Plan(layout))) if known == *run => layout.again(&*session, view, space),
        Some((known, Plan(layout))) if !run.has_fog() => {
            layout.edited(&*known.session(), &*session, view, space)
        }
        _ => Layout::new(&*session, view, space),
    }
}

/// The view and the space of a story or a board in a pane of this size. Time runs down in it, unless the reader has turned
/// the diagram or the run has too many lanes.
pub fn for_rows(session: &dyn Session, view: &View, is_turned: bool, size: (f64, f64)) -> (View, Space) {
    let is_fixed = is_turned || view.flow == Flow::TopToBottom;
    let flow = if is_fixed { view.flow } else { Rows::usual_flow(session, view) };
    (View { flow, ..view.clone() }, space(size, flow, 1.0))
}

/// Lays out the view's focus as a board. `None` if a board cannot show the focus.
#[hook]
pub(crate) fn use_board_plan(
    run: &Run,
    wanted: Option<(View, Space)>,
    has_headings: bool,
    ink: Ink,
) -> Option<Plan> {
    let wanted = wanted.map(|(view, space)| (run.clone(), view, space, has_headings, ink));
    let plan = use_memo(wanted, |wanted| {
        let (run, view, space, has_headings, ink) = wanted.as_ref()?;
        Layout::board(&*run.session(), &run.story(), view, *space, *has_headings, *ink)
            .ok()
            .map(Rc::new)
            .map(Plan)
    });
    (*plan).clone()
}

/// The latest layout of the story, and the inputs that it was made from.
struct CachedStory {
    document: u32,
    inputs: (Run, View, Space, Telling),
    plan: Plan,
}

/// Lays out the story around the playhead. A step keeps the layout, as long as that reaches far enough. The next one
/// continues it, unless the pane `is_steady`: a step must then look the same however the reader got there.
#[hook]
pub(crate) fn use_story_plan(
    doc: &OpenDocument,
    wanted: Option<(Telling, (View, Space))>,
    is_steady: bool,
) -> Option<Plan> {
    let seen = use_mut_ref(|| None::<CachedStory>);
    let mut seen = seen.borrow_mut();
    let (telling, (view, space)) = wanted?;
    let mut timeless = telling;
    timeless.now = Key::START;
    let inputs = (doc.run.clone(), view, space, timeless);

    let known = seen.as_ref().filter(|it| it.document == doc.number);
    if let Some(known) = known.filter(|it| it.inputs == inputs && it.plan.0.tells(telling.now)) {
        return Some(known.plan.clone());
    }
    let known = known.filter(|_| !is_steady).map(|it| &*it.plan.0);
    let layout = Layout::story(known, &*doc.run.session(), &doc.run.story(), &telling, &inputs.1, space);
    Some(seen.insert(CachedStory { document: doc.number, inputs, plan: Plan(Rc::new(layout)) }).plan.clone())
}
