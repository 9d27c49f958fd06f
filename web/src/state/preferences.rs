//! The reader's preferences, persisted in local storage. They belong to the device, so forgetting a student keeps them.

use std::rc::Rc;

use lightcone_diagram::{MIN_TEXT_PX, PRESENTER_TEXT_PX};
use serde::{Deserialize, Serialize};
use yew::hook;

use crate::base::hooks::media::{DARK, use_media};
use crate::base::store::Reducer;
use crate::state::storage::Store;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Shade {
    #[default]
    Auto,
    Light,
    Dark,
}

#[hook]
pub fn use_dark(shade: Shade) -> bool {
    let is_system_dark = use_media(DARK);
    shade == Shade::Dark || (shade == Shade::Auto && is_system_dark)
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Preferences {
    pub shade: Shade,
    pub large: bool,
    /// Simulated seconds per real second.
    pub speed: f64,
    /// The names of the folded panels. For a panel in `FOLDED_UNLESS_LISTED`, being listed means unfolded instead, so
    /// use [`Preferences::is_folded`].
    pub folded: Vec<String>,
    /// Whether the side panels are hidden, except those in use.
    pub aside: bool,
    /// Whether the diagram's toolbar is visible.
    pub tools: bool,
    /// Whether compared branches are overlaid rather than side by side.
    pub over: bool,
    /// Disables single-character shortcuts, which speech input or stray presses could trigger.
    pub keyless: bool,
    /// Whether a plain scenario opens as a story rather than with all messages.
    pub story: bool,
    /// Whether these preferences came from the storage, so that changes go back there.
    #[serde(skip)]
    is_stored: bool,
}

impl Default for Preferences {
    fn default() -> Preferences {
        Preferences {
            shade: Shade::Auto,
            large: false,
            speed: USUAL_SPEED,
            folded: ["setup", "explore", "saw"].map(str::to_owned).to_vec(),
            aside: true,
            tools: false,
            over: false,
            keyless: false,
            story: true,
            is_stored: false,
        }
    }
}

pub const USUAL_SPEED: f64 = 0.1;
pub const SPEEDS: [f64; 9] = [0.02, 0.05, 0.1, 0.25, 0.5, 1.0, 2.0, 5.0, 10.0];

#[derive(Clone, Debug)]
pub enum PreferencesAction {
    Shade(Shade),
    Large(bool),
    /// Toggles `large`.
    Enlarge,
    Speed(f64),
    /// Selects the next faster (`true`) or slower speed.
    Faster(bool),
    /// Folds or unfolds the named panel.
    Fold(String),
    Aside,
    Tools,
    Over(bool),
    /// Toggles `over`.
    TurnOver,
    Keyless(bool),
    Story(bool),
}

/// Panels that start folded, and are unfolded only if [`Preferences::folded`] lists them.
///
/// Add a new panel here to make it start folded: changing the default list would not affect readers with stored
/// preferences. Never add or remove an already released panel, because that would invert its stored state.
const FOLDED_UNLESS_LISTED: &[&str] = &["hunt"];

impl Preferences {
    pub fn recall() -> Preferences {
        let mut preferences: Preferences =
            Store::Preferences.get().and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default();
        if !SPEEDS.contains(&preferences.speed) {
            preferences.speed = Preferences::default().speed;
        }
        Preferences { is_stored: true, ..preferences }
    }

    /// Size of the smallest text in the diagram.
    pub fn text_px(&self) -> f64 {
        if self.large { PRESENTER_TEXT_PX } else { MIN_TEXT_PX }
    }

    pub fn is_folded(&self, panel: &str) -> bool {
        self.folded.iter().any(|name| name == panel) != FOLDED_UNLESS_LISTED.contains(&panel)
    }

    /// Applies an action. Toggles are relative to `shows`, the preferences displayed in the acting tab.
    fn after(mut self, action: &PreferencesAction, shows: &Preferences) -> Preferences {
        match *action {
            PreferencesAction::Shade(shade) => self.shade = shade,
            PreferencesAction::Large(large) => self.large = large,
            PreferencesAction::Enlarge => self.large = !shows.large,
            PreferencesAction::Speed(speed) => self.speed = speed,
            PreferencesAction::Faster(faster) => self.speed = adjacent_speed(shows.speed, faster),
            PreferencesAction::Fold(ref panel) => {
                self.folded.retain(|name| name != panel);
                if !shows.folded.contains(panel) {
                    self.folded.push(panel.clone());
                }
            }
            PreferencesAction::Aside => self.aside = !shows.aside,
            PreferencesAction::Tools => self.tools = !shows.tools,
            PreferencesAction::Over(over) => self.over = over,
            PreferencesAction::TurnOver => self.over = !shows.over,
            PreferencesAction::Keyless(keyless) => self.keyless = keyless,
            PreferencesAction::Story(story) => self.story = story,
        }
        self
    }
}

impl Reducer for Preferences {
    type Action = PreferencesAction;

    fn reduce(self: Rc<Self>, action: PreferencesAction) -> Rc<Self> {
        if self.is_stored {
            // Apply the action to freshly loaded preferences, so that changes stored by other tabs are not overwritten.
            let stored = Preferences::recall().after(&action, &self);
            if let Ok(text) = serde_json::to_string(&stored) {
                Store::Preferences.set(&text);
            }
        }
        Rc::new((*self).clone().after(&action, &self))
    }
}

fn adjacent_speed(speed: f64, faster: bool) -> f64 {
    let index = SPEEDS.iter().position(|&other| other >= speed).unwrap_or(0);
    let next = if faster { index + 1 } else { index.saturating_sub(1) };
    SPEEDS.get(next).copied().unwrap_or(speed)
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test(unsupported = test)]
    fn a_stored_list_of_panels_keeps_its_meaning() {
        let folds = |stored: &str| {
            let preferences: Preferences = serde_json::from_str(stored).expect("stored preferences");
            ["nodes", "setup", "hunt"].map(|panel| preferences.is_folded(panel))
        };
        assert_eq!(folds("{}"), [false, true, true]);
        assert_eq!(folds(r#"{"folded": ["nodes"]}"#), [true, false, true]);
        assert_eq!(folds(r#"{"folded": ["setup", "hunt"]}"#), [false, true, false]);
    }
}
