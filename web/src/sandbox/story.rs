//! The choice between the story and all messages.

use yew::prelude::*;

use crate::base::store::Subscription;
use crate::state::actions::Actions;
use crate::state::look::{Look, LookAction};
use crate::state::work::{Work, WorkAction};

impl Actions {
    pub(super) fn prefers_story(&self) -> bool {
        !self.offer.arranges_views && self.preferences.get().story
    }

    /// Chooses the view of a document that names none. The choice is made once, so that no edit turns the story on.
    pub(super) fn with_usual_view(&self, work: &Work, look: Look) -> Look {
        let is_usual = || self.prefers_story() && work.can_be_story();
        Look { story: Some(look.story.unwrap_or_else(is_usual)), ..look }
    }

    /// Keeps `Work::wants_story` equal to `Look::wants_story`.
    pub(super) fn track_story(&self) -> [Subscription; 2] {
        let actions = self.clone();
        let copy = move || {
            let is_wanted = actions.look.get().wants_story();
            if actions.work.get().wants_story != is_wanted {
                actions.work.dispatch(WorkAction::WantStory(is_wanted));
            }
        };
        copy();
        [self.look.subscribe(copy.clone()), self.work.subscribe(copy)]
    }

    /// Shows the story, and ends everything that needs all messages.
    pub(super) fn show_story(&self) {
        self.pick.set(None);
        self.chosen.set(None);
        if self.work.get().changed() == Some(true) {
            self.work.dispatch(WorkAction::Trace);
        }
        self.look.dispatch(LookAction::Story);
    }
}

/// The button that leads to the other view.
pub(super) fn switch(actions: &Actions, is_story: bool) -> Html {
    let (label, hint, onclick) = if is_story {
        (
            "All messages",
            "Draw every message, on an axis that scrolls",
            actions.looking(LookAction::AllMessages),
        )
    } else {
        let actions = actions.clone();
        (
            "Story",
            "Draw the outcomes, and the messages that led to them",
            Callback::from(move |_| actions.show_story()),
        )
    };
    html! { <button type="button" class="story-switch" title={hint} {onclick}>{ label }</button> }
}
