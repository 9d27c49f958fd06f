//! Decides when the layout of the pane is computed.

use std::rc::Rc;

use lightcone_diagram::{Flow, Ink, Layout, Space, Telling, View};
use lightcone_sim::ask::Question;
use lightcone_sim::order::Key;
use yew::prelude::*;

use crate::state::doc::OpenDocument;
use crate::state::run::Run;
use crate::state::shown::Plan;

/// Returns the factor that stretches a short run to fill the window, making room for labels. Edits do not recompute it,
/// because they must not shift past events.
#[hook]
pub(crate) fn use_stretch(doc: &OpenDocument, view: &View, size: Option<(f64, f64)>, natural: f64) -> f64 {
    // A run with more events never fits in a window.
    const SHORT: usize = 1_000;
    let run = doc.run.clone();
    let whole = run.is_done() && !doc.is_story();
    // Refit a sketch as it grows.
    let end = run.session().trace().is_sketch().then_some(doc.scenario.until);
    *use_memo(((doc.number, end), whole, size, view.clone()), move |(_, whole, size, view)| match size {
        Some(size) if *whole && view.focus.is_none() && run.session().trace().order().len() < SHORT => {
            Layout::opening_stretch(&*run.session(), view, space(*size, view.flow, natural))
        }
        _ => 1.0,
    })
}

pub fn space((width, height): (f64, f64), flow: Flow, px_per_s: f64) -> Space {
    match flow {
        Flow::LeftToRight => Space { across_px: height, along_px: width, px_per_s },
        Flow::TopToBottom => Space { across_px: width, along_px: height, px_per_s },
    }
}

/// Lays out the run. Returns `None` until the available space is known.
#[hook]
pub(crate) fn use_plan(run: &Run, view: View, ink: Ink, space: Option<Space>) -> Option<Plan> {
    let before = use_mut_ref(|| None::<(Run, Plan)>);
    let plan = use_memo((run.clone(), view, ink, space), |(run, view, ink, space)| {
        let mut before = before.borrow_mut();
        let session = run.session();
        let layout = match (before.take(), (*space)?) {
            (_, space) if view.focus.is_some() => Layout::framed(&*session, view, space, *ink),
            // Zooming lays out the same run repeatedly, so reuse the previous layout.
            (Some((known, Plan(layout))), space) if known == *run => layout.again(&*session, view, space),
            (Some((known, Plan(layout))), space) if !run.has_fog() => {
                layout.edited(&*known.session(), &*session, view, space)
            }
            (_, space) => Layout::new(&*session, view, space),
        };
        let plan = Plan(Rc::new(layout));
        *before = Some((run.clone(), plan.clone()));
        Some(plan)
    });
    (*plan).clone()
}

/// Lays out the view's focus as a board. The layout is computed once, and then revealed up to the playhead. `None` if a
/// board cannot show the focus.
#[hook]
pub(crate) fn use_board_plan(
    doc: &OpenDocument,
    view: View,
    space: Option<Space>,
    has_headings: bool,
    ink: Ink,
) -> Option<Plan> {
    let space = space.filter(|_| view.focus.is_some());
    let whole = use_memo(space.map(|space| (doc.run.clone(), view, space, has_headings, ink)), |wanted| {
        let (run, view, space, has_headings, ink) = wanted.as_ref()?;
        Layout::board(&*run.session(), &run.story(), view, *space, *has_headings, *ink)
            .ok()
            .map(Rc::new)
            .map(Plan)
    });
    let plan = use_memo(((*whole).clone(), doc.now), |(whole, now)| {
        whole.as_ref()?.0.board_at(&*doc.run.session(), &doc.run.story(), *now).map(Rc::new).map(Plan)
    });
    (*plan).clone()
}

/// Lays out the story up to the playhead. Each layout starts from the previous one, which the reader has seen. If the
/// pane `is_steady`, a step back starts afresh instead, so that a step always looks the same. A layout made for *Why?*
/// or *Which came first?* is not remembered, so the earlier board returns when the answer closes.
#[hook]
pub(crate) fn use_story_plan(
    doc: &OpenDocument,
    view: View,
    wanted: Option<(Telling, Space)>,
    is_steady: bool,
    question: Option<Question>,
) -> Option<Plan> {
    let before = use_mut_ref(|| None::<(u32, Key, Plan)>);
    let plan = use_memo((doc.run.clone(), view, wanted), |(run, view, wanted)| {
        let (telling, space) = (*wanted)?;
        let known = before
            .borrow()
            .clone()
            .filter(|&(number, then, _)| number == doc.number && (then <= telling.now || !is_steady));
        let known = known.as_ref().map(|(.., Plan(layout))| &**layout);

        let plan = Plan(Rc::new(Layout::story(known, &*run.session(), &run.story(), &telling, view, space)));
        if !matches!(question, Some(Question::Why(_) | Question::Order(..))) {
            before.replace(Some((doc.number, telling.now, plan.clone())));
        }
        Some(plan)
    });
    (*plan).clone()
}
