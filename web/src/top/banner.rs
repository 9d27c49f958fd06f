//! The error banner above the diagram, and the hint for newcomers.

use lightcone_sim::recorded::is_recorded;
use yew::prelude::*;

use crate::actions::{Actions, Pop};
use crate::dom;
use crate::icons::{Sign, icon};
use crate::parts::button::Button;
use crate::parts::retry::Retry;
use crate::store::preferences::PreferencesAction;
use crate::store::work::{Work, WorkAction};

/// Lines above the diagram: what could not be done, that the future is hidden, and the hint, unless it was put away
/// or the run was recorded: nobody can crash anything in that.
pub fn banner(actions: &Actions, work: &Work, hinted: bool, narrow: bool) -> Html {
    let (trouble, left, quiz) = (work.trouble.as_ref(), work.left, work.quiz);
    html! {
        <div class="banners">
            <div class="banner trouble" role="alert" hidden={trouble.is_none()}>
                { icon(Sign::Alert) }
                <span class="banner-text">{ trouble.map(|trouble| with_code(&trouble.text)).unwrap_or_default() }</span>
                <span class="banner-retry">{ trouble.filter(|_| work.is_unloaded).map(|_| html! { <Retry again={again(actions, work)} /> }) }</span>
                { Button::new(Sign::Cross, "Dismiss", actions.working(WorkAction::Dismiss)).class("quiet").html() }
            </div>
            <div class="banner" role="status" hidden={work.awaited.is_none()}>
                <span class="banner-text">{ work.awaited.map(|title| format!("Loading {title}…")).unwrap_or_default() }</span>
            </div>
            <div class="banner left" role="status" hidden={left.is_none()}>
                <span class="banner-text">{ left.map(|title| format!("Your {title} run is kept, with your edits.")).unwrap_or_default() }</span>
                { Button::new(Sign::Undo, "Go back to it", Callback::from(|_| dom::back())).worded().html() }
                { Button::new(Sign::Cross, "Stay here", actions.working(WorkAction::Forget)).class("quiet").html() }
            </div>
            <section class="banner quiz" aria-label="Quiz" hidden={!quiz}>
                { icon(Sign::Eye) }
                <span class="banner-text">{ "What happens next? The rest of this run is hidden." }</span>
                { Button::new(Sign::Eye, "Reveal", actions.working(WorkAction::Reveal)).worded().html() }
            </section>
            <section class="banner hint" aria-label="Hint" hidden={hinted || is_recorded(&work.scenario)}>
                <span class="banner-text">
                    if narrow {
                        <span>{ "Step moves one event. Tap a lane to crash or cut it off." }</span>
                    } else {
                        <span>
                            <kbd>{ "Space" }</kbd>{ " plays, " }<kbd>{ "→" }</kbd>{ " steps one event, click a lane to crash it or cut it off, click an arrow to see what it says." }
                        </span>
                    }
                </span>
                <span class="wide-only">{ Button::new(Sign::Help, "All keys", actions.popping(Some(Pop::Help))).worded().class("quiet").html() }</span>
                { Button::new(Sign::Cross, "Dismiss the hint", actions.preferring(PreferencesAction::Hinted)).class("quiet").html() }
            </section>
        </div>
    }
}

/// A message in which text between backticks is set as code.
fn with_code(text: &str) -> Html {
    if text.matches('`').count() % 2 == 1 {
        return text.into();
    }
    let part = |(place, part): (usize, &str)| match place % 2 {
        0 => html! { <span key={place}>{ part }</span> },
        _ => html! { <code key={place}>{ part }</code> },
    };
    text.split('`').enumerate().map(part).collect()
}

/// A callback that opens once more what could not be opened.
fn again(actions: &Actions, work: &Work) -> Option<Callback<MouseEvent>> {
    let missed = work.missed.clone()?;
    Some(actions.open.reform(move |_| (*missed).clone()))
}
