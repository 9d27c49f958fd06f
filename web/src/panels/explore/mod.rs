//! "Can this ever happen?": explores every schedule from the start or the playhead, in time slices that keep the page
//! responsive.

mod answer;
mod form;
mod job;
mod panel;
mod written;

use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Scenario;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::actions::Actions;
use crate::dom;
use crate::lazy;
use crate::store::look::Look;
use crate::store::run::Run;

lazy::chunk! {
    /// "Can this ever happen?"
    pub static EXPLORE: explore(ExploreProps) = panel;
}

fn panel(props: &ExploreProps) -> Html {
    let key = format!("{} {}", props.number, props.scenario.protocol);
    match &props.written {
        Some(words) => html! { <written::Written key={format!("{key} {words}")} ..props.clone() /> },
        None => html! { <panel::Explore {key} ..props.clone() /> },
    }
}

/// What sets the panel to begin at the playhead.
const HERE: &str = ".explore-here";
/// How often that is looked for, 50 ms apart.
const PATIENCE: u32 = 200;

/// Opens the panel, with the playhead as where to begin, wherever the window keeps it: put away, under a tab, or folded.
pub fn explore_here(actions: &Actions) {
    actions.pop.set(None);
    unfold(Some(HERE));
}

/// Opens the panel with the question that a link brings.
#[hook]
pub fn use_written(look: &Look) {
    use_effect_with((look.replaced, look.written.clone()), |(_, written)| {
        if written.is_some() {
            unfold(None);
        }
    });
}

/// Opens the panel, and presses something in it.
fn unfold(then: Option<&'static str>) {
    spawn_local(async move {
        // The panels may be hidden, the right tab closed, and this panel folded: open one after another.
        for selector in [
            ".no-side .bar [aria-label=\"Show panels\"]",
            ".tabs:not([hidden]) .tab:last-child",
            "[data-panel=explore] .fold[aria-expanded=false]",
        ] {
            dom::press(selector);
            TimeoutFuture::new(0).await;
        }
        if let Some(then) = then {
            // The panel itself may still be on its way.
            for _ in 0..PATIENCE {
                if dom::middle(then).is_some() {
                    break;
                }
                TimeoutFuture::new(50).await;
            }
            dom::press(then);
        }
        dom::look_at("[data-panel=explore] .fold");
    });
}

/// Properties of [`Explore`].
#[derive(Clone, Properties, PartialEq)]
pub struct ExploreProps {
    /// The number of the document.
    pub number: u32,
    /// The run, which knows what servers show.
    pub run: Run,
    /// The scenario.
    pub scenario: Rc<Scenario>,
    /// The playhead.
    pub now: Key,
    /// The question that a link brought, as one writes it after `lightcone explore`.
    pub written: Option<Rc<str>>,
}
