//! The layout that the pane shows: when it is computed, and how others read it.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_diagram::{
    Flow, Layout, Space, Stamps, TimeScale, View, can_format, format_logical_clock, with_ghosts,
};
use lightcone_sim::order::Key;
use lightcone_sim::time::Ns;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::actions::Actions;
use crate::diagram::scene;
use crate::lazy;
use crate::store::run::Run;
use crate::store::work::{Work, WorkAction};

/// The most simulated time that one playback frame skips in a break of the axis.
const LEAP: Ns = Ns::ms(250);

#[derive(Clone)]
pub struct Plan(pub Rc<Layout>);

impl PartialEq for Plan {
    fn eq(&self, other: &Plan) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// The displayed layout and its scale in px per second, shared with playback.
#[derive(Clone, Default)]
pub struct Shown(Rc<RefCell<Option<(Plan, f64)>>>);

impl PartialEq for Shown {
    fn eq(&self, other: &Shown) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Shown {
    pub fn show(&self, plan: Option<Plan>, px_per_s: f64) {
        *self.0.borrow_mut() = plan.map(|plan| (plan, px_per_s));
    }

    pub fn plan(&self) -> Option<Plan> {
        self.0.borrow().as_ref().map(|(plan, _)| plan.clone())
    }

    /// Removes the layout, so that playback runs at an even pace.
    pub fn clear(&self) {
        self.0.borrow_mut().take();
    }

    /// Returns the simulated time that passes from `now` when the playhead advances by `share` of the screen distance
    /// between `from` and `to`.
    pub fn share(&self, (from, to): (Key, Key), now: Key, share: f64) -> Ns {
        let evenly = Ns((to.at.since(from.at).0 as f64 * share) as u64 + 1);
        let Some(Plan(layout)) = self.plan() else { return evenly };
        let x = |moment: Key| layout.x_of(moment.instant());
        let passed = layout.time_at(x(now) + (x(to) - x(from)) * share).since(now.at);
        // Always make progress, even where the axis gives time no width.
        passed.max(Ns(evenly.0 / 3 + 1))
    }

    /// Adjusts the simulated time `passed` in one playback frame, to speed through breaks in the axis.
    pub fn pace(&self, now: Key, passed: Ns) -> Ns {
        let shown = self.0.borrow();
        let Some((Plan(layout), px_per_s)) = shown.as_ref() else { return passed };
        if layout.view().scale != TimeScale::Warped {
            return passed;
        }
        let x = layout.x_of(now.instant()) + passed.as_secs_f64() * px_per_s;
        passed.max(layout.time_at(x).since(now.at).min(LEAP))
    }
}

/// Returns the factor that stretches a short run to fill the window, making room for labels. Edits do not recompute it,
/// because they must not shift past events.
#[hook]
pub fn use_stretch(work: &Work, view: &View, size: Option<(f64, f64)>, natural: f64) -> f64 {
    // A run with more events never fits in a window.
    const SHORT: usize = 1_000;
    let run = work.run.clone();
    let whole = run.is_done();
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
