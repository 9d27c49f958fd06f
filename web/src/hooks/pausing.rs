//! Pauses the run while a menu is open, because menu actions apply to one moment.

use yew::prelude::*;

use crate::actions::{Actions, Pop};
use crate::store::work::WorkAction;

/// Pauses the run when a menu opens that changes it.
#[hook]
pub fn use_pausing(actions: &Actions, pop: &Option<Pop>) {
    let changes = matches!(
        pop,
        Some(Pop::Lane(..) | Pop::Span(..) | Pop::Message(..) | Pop::Crash | Pop::Skew | Pop::Partition(..))
    );
    use_effect_with(changes, {
        let work = actions.work.clone();
        move |&changes| {
            if changes {
                work.dispatch(WorkAction::Pause);
            }
        }
    });
}
