//! The layout on the screen, which playback follows.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_diagram::{Layout, TimeScale};
use lightcone_sim::Ns;
use lightcone_sim::order::Key;

/// The maximum simulated time that one playback frame skips where the time axis compresses an idle period.
const MAX_SKIP_PER_FRAME: Ns = Ns::ms(250);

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

    /// Increases the simulated time `passed` in one playback frame, to speed through idle periods that the time axis
    /// compresses.
    pub fn pace(&self, now: Key, passed: Ns) -> Ns {
        let shown = self.0.borrow();
        let Some((Plan(layout), px_per_s)) = shown.as_ref() else { return passed };
        if layout.view().scale != TimeScale::Warped {
            return passed;
        }
        let x = layout.x_of(now.instant()) + passed.as_secs_f64() * px_per_s;
        passed.max(layout.time_at(x).since(now.at).min(MAX_SKIP_PER_FRAME))
    }
}
