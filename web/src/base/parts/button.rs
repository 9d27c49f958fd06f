//! A button with an icon, and a visible or screen-reader label.

use yew::prelude::*;

use crate::base::dom;
use crate::base::icons::{Sign, icon};

/// A button builder. Not a component, because there are hundreds and none has state. Boxed, so that each method moves
/// only a pointer.
#[must_use = "a button stands on the page only as HTML"]
pub struct Button(Box<Parts>);

struct Parts {
    sign: Sign,
    label: AttrValue,
    onclick: Callback<MouseEvent>,
    text: Option<AttrValue>,
    hint: Option<&'static str>,
    class: &'static str,
    disabled: bool,
    pressed: Option<bool>,
    expanded: Option<bool>,
}

impl Button {
    /// Creates an icon button. `label` is its accessible name and tooltip.
    pub fn new(sign: Sign, label: impl Into<AttrValue>, onclick: Callback<MouseEvent>) -> Button {
        Button(Box::new(Parts {
            sign,
            label: label.into(),
            onclick,
            text: None,
            hint: None,
            class: "",
            disabled: false,
            pressed: None,
            expanded: None,
        }))
    }

    pub fn text(mut self, text: impl Into<AttrValue>) -> Button {
        self.0.text = Some(text.into());
        self
    }

    /// Shows the label beside the icon.
    pub fn worded(mut self) -> Button {
        self.0.text = Some(self.0.label.clone());
        self
    }

    /// Appends to the tooltip, such as a shortcut key.
    pub fn hint(mut self, hint: &'static str) -> Button {
        self.0.hint = Some(hint);
        self
    }

    pub fn class(mut self, class: &'static str) -> Button {
        self.0.class = class;
        self
    }

    pub fn disabled(mut self, disabled: bool) -> Button {
        self.0.disabled = disabled;
        self
    }

    pub fn pressed(mut self, pressed: bool) -> Button {
        self.0.pressed = Some(pressed);
        self
    }

    pub fn expanded(mut self, expanded: bool) -> Button {
        self.0.expanded = Some(expanded);
        self
    }

    pub fn html(self) -> Html {
        let parts = *self.0;
        let title = match parts.hint {
            Some(hint) => AttrValue::from(format!("{} ({})", parts.label, dom::shortcut(hint))),
            None => parts.label.clone(),
        };
        // Voice control needs the accessible name to contain the visible text.
        let name = match &parts.text {
            Some(text) if !parts.label.contains(text.trim_end_matches('…')) => {
                AttrValue::from(format!("{}: {text}", parts.label))
            }
            _ => parts.label,
        };
        let state = |state: Option<bool>| state.map(|on| if on { "true" } else { "false" });
        html! {
            <button type="button" class={classes!("button", parts.class)} {title} aria-label={name}
                disabled={parts.disabled} aria-pressed={state(parts.pressed)} aria-expanded={state(parts.expanded)}
                onclick={parts.onclick}>
                { icon(parts.sign) }
                if let Some(text) = parts.text {
                    <span class="button-text">{ text }</span>
                }
            </button>
        }
    }
}
