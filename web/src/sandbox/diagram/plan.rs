//! Decides when the layout of the pane is computed.

use std::rc::Rc;

use lightcone_diagram::{
    Flow, Layout, Space, Stamps, Telling, View, can_format, format_logical_clock, with_ghosts,
};
use lightcone_sim::session::Session;
use lightcone_sim::story::Story;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::lazy;
use crate::sandbox::diagram::scene;
use crate::state::actions::{Actions, use_actions};
use crate::state::look::LookAction;
use crate::state::run::Run;
use crate::state::shown::Plan;
use crate::state::work::{Work, WorkAction};

/// Returns the factor that stretches a short run to fill the window, making room for labels. Edits do not recompute it,
/// because they must not shift past events.
#[hook]
pub fn use_stretch(work: &Work, view: &View, size: Option<(f64, f64)>, natural: f64) -> f64 {
    // A run with more events never fits in a window.
    const SHORT: usize = 1_000;
    let run = work.run.clone();
    let whole = run.is_done() && !work.is_story();
    // Refit a sketch as it grows.
    let end = run.session().trace().is_sketch().then_some(work.scenario.until);
    *use_memo(((work.number, end), whole, size, view.clone()), move |(_, whole, size, view)| match size {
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

lazy::chunk! {
    /// Draws nothing, and installs the formatter for dotted version vectors and interval tree clocks.
    static GHOSTS: ghosts(()) = |()| {
        with_ghosts(format_logical_clock);
        Html::default()
    };
}

/// Whether the chosen stamps can be formatted. Loads the formatter if they need it.
#[hook]
pub fn use_ghosts(stamps: Stamps, actions: &Actions) -> bool {
    let fetched = use_state_eq(|| false);
    use_effect_with(stamps, {
        let (fetched, work) = (fetched.setter(), actions.work.clone());
        move |&stamps| {
            if can_format(stamps) {
                return;
            }
            spawn_local(async move {
                match GHOSTS.fetch().await {
                    Ok(draw) => {
                        let _ = draw(&());
                        fetched.set(true);
                    }
                    Err(_) => work.dispatch(WorkAction::NotLoaded(
                        "These clocks could not be loaded: a download failed. Nothing else has changed."
                            .to_owned(),
                    )),
                }
            });
        }
    });
    *fetched || can_format(stamps)
}

/// Lays out the run. Returns `None` until the available space is known.
#[hook]
pub fn use_plan(run: &Run, view: View, space: Option<Space>, has_formatter: bool) -> Option<Plan> {
    let before = use_mut_ref(|| None::<(Run, Plan)>);
    let plan = use_memo((run.clone(), view, space, has_formatter), |(run, view, space, _)| {
        let mut before = before.borrow_mut();
        let session = run.session();
        let layout = match (before.take(), (*space)?) {
            (_, space) if view.focus.is_some() => (scene::code()?.framed)(&*session, view, space),
            // Zooming lays out the same run repeatedly, so reuse the previous layout.
            (Some((known, Plan(layout))), space) if known == *run => layout.again(&*session, view, space),
            (Some((known, Plan(layout))), space) => layout.edited(&*known.session(), &*session, view, space),
            (None, space) => Layout::new(&*session, view, space),
        };
        let plan = Plan(Rc::new(layout));
        *before = Some((run.clone(), plan.clone()));
        Some(plan)
    });
    (*plan).clone()
}

type LayStory = fn(Option<&Layout>, &dyn Session, &Story, &Telling, &View, Space) -> Layout;

lazy::chunk! {
    /// The welcome and the labs show scenes, and so do without a story's layout.
    static STORY: story(()) -> LayStory = |()| Layout::story;
}

const NO_STORY: &str = "The story could not be loaded: a download failed. The diagram shows all messages.";

/// Fetches the code of a story's layout if it is needed. Returns `None` until it is here.
#[hook]
fn use_story_code(is_needed: bool) -> Option<LayStory> {
    let actions = use_actions();
    let redraw = use_force_update();
    use_effect_with(is_needed && STORY.get().is_none(), move |&is_missing| {
        if is_missing {
            spawn_local(async move {
                if STORY.fetch().await.is_ok() {
                    return redraw.force_update();
                }
                actions.look.dispatch(LookAction::AllMessages);
                actions.work.dispatch(WorkAction::NotLoaded(NO_STORY.to_owned()));
            });
        }
    });
    STORY.get().map(|code| code(&()))
}

/// Lays out the story up to the playhead.
#[hook]
pub fn use_story_plan(run: &Run, view: View, wanted: Option<(Telling, Space)>) -> Option<Plan> {
    let before = use_mut_ref(|| None::<(Run, Plan)>);
    let lay = use_story_code(wanted.is_some());
    let plan = use_memo((run.clone(), view, lay.and(wanted)), |(run, view, wanted)| {
        let known = before.take().filter(|(known, _)| known == run).map(|(_, plan)| plan.0);
        let (telling, space) = (*wanted)?;
        let plan =
            Plan(Rc::new(lay?(known.as_deref(), &*run.session(), &run.story(), &telling, view, space)));
        before.replace(Some((run.clone(), plan.clone())));
        Some(plan)
    });
    (*plan).clone()
}
