//! What the page offers after a download has failed: another attempt or, if the site has been deployed anew, a reload.
//!
//! The files of a build have hashes in their names. So a tab that was opened before a deployment asks for files that are gone,
//! and another attempt cannot help.

use gloo::utils::{document, window};
use lightcone_sim::recorded::is_kept;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::address::scenario_at_start;
use crate::icons::Sign;
use crate::lab::text::fetched;
use crate::parts::button::Button;
use crate::{dom, embed};

/// Properties of [`Retry`].
#[derive(Properties, PartialEq)]
pub struct RetryProps {
    /// Tries the download again. Without it, only the reload is ever offered.
    #[prop_or_default]
    pub again: Option<Callback<MouseEvent>>,
}

/// *Try again*, or *Reload*. It asks the host for its build, so show it only after a failure.
#[component]
pub fn Retry(props: &RetryProps) -> Html {
    let is_outdated = use_state_eq(|| false);
    let check = {
        let set = is_outdated.setter();
        move || {
            let set = set.clone();
            spawn_local(async move { set.set(has_another_build().await == Some(true)) });
        }
    };
    use_effect_with((), {
        let check = check.clone();
        move |()| check()
    });
    let (text, button) = if *is_outdated {
        (
            updated(),
            Some(Button::new(Sign::Reset, "Reload", Callback::from(|_| drop(window().location().reload())))),
        )
    } else {
        let again = props.again.as_ref().map(|again| {
            again.reform(move |event| {
                check();
                event
            })
        });
        ("", again.map(|again| Button::new(Sign::Reset, "Try again", again)))
    };
    html! {
        <span class="retry" hidden={button.is_none()}>
            <span hidden={text.is_empty()}>{ text }</span>
            <span>{ button.map(|button| button.worded().html()) }</span>
        </span>
    }
}

/// Says that the site was updated, and what a reload does to the run.
fn updated() -> &'static str {
    if embed::is_requested() {
        // A page inside another keeps nothing.
        "This site was updated."
    } else if scenario_at_start().is_some_and(|scenario| is_kept(&scenario)) {
        "This site was updated. After a reload, open your log again."
    } else {
        "This site was updated. A reload keeps your run."
    }
}

/// Whether the host serves another build than the one of this page. `None` if that is unknown.
async fn has_another_build() -> Option<bool> {
    // A page on a disk or in a sandboxed frame may not fetch.
    if window().origin() == "null" {
        return None;
    }
    let ours = document().document_element()?.get_attribute("data-build")?;
    // No cache has this address, and the service worker leaves a build that is not its own to the network.
    let page = fetched(&format!("{}?build=latest{}", dom::page(), dom::chance())).await.ok()?;
    let (_, rest) = page.split_once("data-build=\"")?;
    Some(!rest.starts_with(&ours))
}
