//! Tells the host page which step is on the screen.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use lightcone_sim::time::Ns;
use serde_json::Value;
use yew::prelude::*;

use crate::routes::embed::frame::Opened;
use crate::routes::embed::host::HostChannel;
use crate::routes::embed::message::Notice;
use crate::routes::embed::view::Ask;

/// A request and its id, to be answered once its effect has rendered.
pub type Answer = (Ask, Option<Value>);

/// The state that is reported to the host page.
#[derive(Clone, Copy, PartialEq)]
pub struct Now {
    pub step: usize,
    pub steps: usize,
    pub playing: bool,
    pub at: Ns,
}

/// Notifies the embedding window of the first picture and of each step change, and answers its requests.
#[hook]
pub fn use_reporting(
    host: &HostChannel,
    opened: &Rc<Opened>,
    now: Now,
    requests: (u32, Rc<RefCell<Vec<Answer>>>),
    stands: bool,
) {
    let (request_count, answers) = requests;
    // A hidden frame is never measured, so report it as ready after this delay.
    const HIDDEN_MS: u32 = 300;
    let latest = use_mut_ref(|| now);
    *latest.borrow_mut() = now;
    let is_ready = use_mut_ref(|| false);
    let before = use_mut_ref(|| (now.step, now.steps));
    let title = opened.content.title();
    use_effect_with((now.step, now.steps, request_count), {
        let (host, is_ready, title) = (host.clone(), is_ready.clone(), title.clone());
        move |&(step, steps, _)| {
            let mut is_reported = !*is_ready.borrow();
            for (ask, id) in answers.take() {
                match ask {
                    Ask::GoTo(_) | Ask::Next | Ask::Previous => {
                        is_reported = true;
                        host.send(&Notice::StepChanged { step, steps }, id.as_ref());
                    }
                    _ => {
                        let Now { playing, at, .. } = now;
                        let (title, at) = (title.clone(), at.0.to_string());
                        host.send(&Notice::State { step, steps, title, playing, at }, id.as_ref());
                    }
                }
            }
            if before.replace((step, steps)) != (step, steps) && !is_reported {
                host.send(&Notice::StepChanged { step, steps }, None);
            }
        }
    });
    use_effect_with(stands, {
        let (host, opened) = (host.clone(), opened.clone());
        move |&stands| {
            let timer = Timeout::new(if stands { 0 } else { HIDDEN_MS }, move || {
                if !is_ready.replace(true) {
                    let Now { step, steps, .. } = *latest.borrow();
                    let ready = Notice::Ready { step, steps, title, version: env!("CARGO_PKG_VERSION") };
                    host.send(&ready, opened.id.as_ref());
                }
            });
            move || drop(timer)
        }
    });
}
