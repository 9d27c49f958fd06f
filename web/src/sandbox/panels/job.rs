//! Background search support shared by the *Explore* and *Try to break it* panels.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use gloo::utils::window;
use web_sys::Element;
use yew::prelude::*;

use crate::base::hooks::reveal::reveal;

pub const CSS: &str = "explore.css";

/// The duration of one slice of a search, which bounds input latency.
pub(crate) const SLICE_MS: f64 = 16.0;
pub(crate) const PROGRESS_INTERVAL_MS: f64 = 150.0;
/// A result is scrolled into view only if it starts within this many px below the window.
const MAX_SCROLL_DISTANCE_PX: f64 = 160.0;

/// Controls the search of a panel. A panel runs one at a time.
#[derive(Debug, Default)]
pub struct Job {
    number: u32,
    is_cancelled: bool,
}

impl Job {
    /// Abandons the search, discarding its result.
    pub fn stop(&mut self) {
        self.number += 1;
    }

    /// Asks the search to stop and report its partial result.
    pub fn cancel(&mut self) {
        self.is_cancelled = true;
    }

    /// Abandons any running search, and returns a token for the new one.
    pub fn begin(job: &Rc<RefCell<Job>>) -> JobToken {
        let number = job.borrow().number + 1;
        job.replace(Job { number, is_cancelled: false });
        JobToken { job: job.clone(), number }
    }
}

/// Tells a search whether it should go on.
#[derive(Clone, Debug)]
pub struct JobToken {
    job: Rc<RefCell<Job>>,
    number: u32,
}

impl JobToken {
    /// Yields to the browser. Returns `None` if the search was abandoned meanwhile.
    pub async fn pause(&self) -> Option<()> {
        TimeoutFuture::new(0).await;
        self.is_wanted().then_some(())
    }

    /// False once the search was abandoned.
    pub fn is_wanted(&self) -> bool {
        self.job.borrow().number == self.number
    }

    pub(crate) fn is_cancelled(&self) -> bool {
        self.job.borrow().is_cancelled
    }
}

/// A panel's job. Closing the panel stops it.
#[hook]
pub(crate) fn use_job() -> Rc<RefCell<Job>> {
    let job = use_mut_ref(Job::default);
    use_effect_with((), {
        let job = job.clone();
        move |()| move || job.borrow_mut().stop()
    });
    job
}

pub fn facts(facts: &[(&'static str, String)]) -> Html {
    let fact = |(name, value): &(&'static str, String)| {
        html! { <div key={*name} class="fact"><dt>{ *name }</dt><dd>{ value }</dd></div> }
    };
    html! { <dl class="explore-facts">{ for facts.iter().map(fact) }</dl> }
}

/// Scrolls a result into view, unless the reader has scrolled away.
pub(crate) fn bring_into_sight(answer: &Element) {
    let height = window().inner_height().ok().and_then(|height| height.as_f64()).unwrap_or_default();
    let top = answer.get_bounding_client_rect().top();
    if (0.0..height + MAX_SCROLL_DISTANCE_PX).contains(&top) {
        reveal(answer);
    }
}
