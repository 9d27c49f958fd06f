//! Connects an embed to its host page: reports what is on the screen, answers requests, and passes on keys and swipes.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use lightcone_sim::Ns;
use serde_json::Value;
use yew::prelude::*;

use crate::routes::embed::frame::Opened;
use crate::routes::embed::hold::{use_hold, use_swipes};
use crate::routes::embed::host::HostChannel;
use crate::routes::embed::keys::use_frame_keys;
use crate::routes::embed::message::Notice;
use crate::routes::embed::view::{Ask, Props};
use crate::routes::embed::what_if;

/// A request and its id, to be answered once its effect has rendered.
type Answer = (Ask, Option<Value>);

/// The number of requests so far, and those that await their answers.
type Requests = (u32, Rc<RefCell<Vec<Answer>>>);

/// The state that is reported to the host page.
#[derive(Clone, Copy, PartialEq)]
pub struct Now {
    pub step: usize,
    pub steps: usize,
    pub playing: bool,
    pub at: Ns,
}

/// The embed's current state, and its handlers for the host's commands.
pub struct Shown {
    pub now: Now,
    /// The frame's width, and the height that it asks for.
    pub wanted_size: (f64, u32),
    pub is_measured: bool,
    pub is_what_if: bool,
    /// Whether a swipe scrolls the picture, even if the frame lacks the focus.
    pub takes_swipes: bool,
    pub execute: Callback<Ask>,
    pub snapshots: Rc<dyn Snapshots>,
    /// Closes a menu or leaves *What if*. `None` if there is nothing to close.
    pub onescape: Option<Callback<()>>,
}

/// The copies of an embed that a host asks for: a figure to print, and a text from which the embed can be restored.
pub trait Snapshots {
    fn figure(&self) -> Result<String, &'static str>;

    fn save(&self) -> Result<String, &'static str>;

    /// Returns `None` if the text is damaged, or belongs to another diagram.
    fn restore(&self, saved: &str) -> Option<()>;
}

/// Returns whether the frame has the focus.
#[hook]
pub(crate) fn use_host(embed: &Props, shown: Shown) -> bool {
    let Props { host, opened, keys, .. } = embed;
    use_wanting(host, shown.wanted_size);
    what_if::use_notice(host, shown.is_what_if);

    let requests = use_requests(embed, &shown.execute, shown.snapshots);
    use_reporting(host, opened, shown.now, requests, shown.is_measured);

    use_frame_keys(*keys, host, shown.execute, shown.onescape);
    let held = use_hold();
    use_swipes(*keys, host, held || shown.takes_swipes);
    held
}

/// Notifies the embedding window of the first picture and of each step change, and answers its requests.
#[hook]
fn use_reporting(host: &HostChannel, opened: &Rc<Opened>, now: Now, requests: Requests, stands: bool) {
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

#[hook]
fn use_wanting(host: &HostChannel, size: (f64, u32)) {
    let (width, height) = size;
    use_effect_with((host.clone(), width.round() as u32, height), |(host, width, height)| {
        host.send(&Notice::Resize { width: *width, height: *height }, None);
    });
}

/// Handles the host's requests. `reply` answers some at once. The others go to `execute`, and wait for [`use_reporting`].
#[hook]
fn use_requests(embed: &Props, execute: &Callback<Ask>, snapshots: Rc<dyn Snapshots>) -> Requests {
    let answers = use_mut_ref(Vec::<Answer>::new);
    let count = use_mut_ref(|| 0_u32);
    let requests = (*count.borrow(), answers.clone());

    let render = use_force_update();
    let (host, execute) = (embed.host.clone(), execute.clone());
    *embed.handler.0.borrow_mut() = Some(Callback::from(move |(ask, id): Answer| {
        if let Some(reply) = reply(&ask, &*snapshots) {
            return host.send(&reply, id.as_ref());
        }

        execute.emit(ask.clone());
        answers.borrow_mut().push((ask, id));
        count.replace_with(|count| count.wrapping_add(1));
        render.force_update();
    }));
    requests
}

/// Answers a request that needs no render. `None` leaves the reply until after the next render.
fn reply(ask: &Ask, snapshots: &dyn Snapshots) -> Option<Notice> {
    const NOT_RESTORED: &str = "The saved text is damaged, or belongs to another diagram.";
    match ask {
        Ask::Figure => {
            Some(snapshots.figure().map_or_else(|why| error("figure", why), |svg| Notice::Figure { svg }))
        }
        Ask::Save => {
            Some(snapshots.save().map_or_else(|why| error("save", why), |saved| Notice::Saved { saved }))
        }
        Ask::Restore(saved) => snapshots.restore(saved).is_none().then(|| error("restore", NOT_RESTORED)),
        _ => None,
    }
}

pub fn error(of: &str, text: &str) -> Notice {
    Notice::Error { text: text.to_owned(), of: of.to_owned() }
}
