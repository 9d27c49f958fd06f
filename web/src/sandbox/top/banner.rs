//! Errors and notices, which lie over the diagram, and a quiz's banner above it.

use yew::prelude::*;

use crate::base::icons::{Sign, icon};
use crate::base::parts::button::Button;
use crate::base::parts::retry::Retry;
use crate::state::actions::Actions;
use crate::state::doc::{self, BannerAction, Banners, DocumentAction, OpenDocument, PresentingAction, Wait};
use crate::state::view_state::{ViewAction, ViewState};
use crate::state::words;

pub fn banners(actions: &Actions, doc: &OpenDocument) -> Html {
    let Banners { trouble, awaited, left, .. } = &doc.banners;
    let trouble = trouble.as_ref();
    let retry = trouble.and_then(|trouble| trouble.retry.as_ref());
    let notices = html! {
        <div class="banners notices">
            <div class="banner trouble" role="alert" hidden={trouble.is_none()}>
                { icon(Sign::Alert) }
                <span class="banner-text">{ trouble.map(|trouble| with_code(&trouble.text)).unwrap_or_default() }</span>
                <span class="banner-retry">{ retry.map(|retry| html! { <Retry again={again(actions, retry)} /> }) }</span>
                { Button::new(Sign::Cross, "Dismiss", actions.on_document_action(DocumentAction::Banner(BannerAction::Dismiss))).class("quiet").html() }
            </div>
            <div class="banner" role="status" hidden={awaited.is_none()}>
                { waiting(actions, *awaited) }
            </div>
            <div class="banner left" role="status" hidden={left.is_none()}>
                <span class="banner-text">{ left.map(|title| format!("The run of “{title}” is kept, with your edits.")).unwrap_or_default() }</span>
                { Button::new(Sign::Undo, "Go back to it", actions.back.reform(|_| ())).worded().html() }
                { Button::new(Sign::Cross, "Stay here", actions.on_document_action(DocumentAction::Banner(BannerAction::Forget))).class("quiet").html() }
            </div>
        </div>
    };
    let question = html! {
        <div class="banners">
            <section class="banner quiz" aria-label="Quiz" hidden={!doc.presenting.quiz || doc.narration.is_some()}>
                { icon(Sign::Eye) }
                <span class="banner-text">{ "What happens next? The rest of this run is hidden." }</span>
                { Button::new(Sign::Eye, "Reveal", actions.on_document_action(DocumentAction::Presenting(PresentingAction::Reveal))).worded().html() }
            </section>
        </div>
    };
    html! { <>{ question }{ notices }</> }
}

fn waiting(actions: &Actions, wait: Option<Wait>) -> Html {
    let text = match wait {
        Some(Wait::Code(title)) => format!("Loading {title}…"),
        Some(Wait::Moves(_)) => "Playing the moves…".to_owned(),
        None => String::new(),
    };
    let actions = actions.clone();
    html! {
        <>
            <span class="banner-text">{ text }</span>
            if let Some(Wait::Moves(percent)) = wait {
                <progress max="100" value={percent.to_string()} aria-label="Playing the moves" />
                { Button::new(Sign::Cross, "Cancel", Callback::from(move |_| actions.stop_waiting())).worded().hint("Esc").html() }
            }
        </>
    }
}

/// Names the lanes that the reader has hidden, with the way back. A scene hides lanes too, and has its own button.
pub fn hidden_lanes(actions: &Actions, doc: &OpenDocument, view_state: &ViewState) -> Html {
    let hidden = view_state.view.hidden_nodes.clone();
    let is_shown = !hidden.is_empty() && view_state.view.focus.is_none() && !actions.config.is_hosted;
    let sign = is_shown.then(|| {
        let names: Vec<_> = hidden.iter().map(|&node| words::name(&doc.scenario, node)).collect();
        let text = format!("Hidden: {}. A dashed arrow goes via a hidden lane.", names.join(", "));
        let view_state = actions.view_state.clone();
        let show = Callback::from(move |_| {
            hidden.iter().for_each(|&node| view_state.dispatch(ViewAction::Lane(node, false)));
        });
        html! {
            <div class="banner" role="status">
                <span class="banner-text">{ text }</span>
                { Button::new(Sign::Eye, "Show all lanes", show).worded().html() }
            </div>
        }
    });
    html! { <div class="banners">{ sign }</div> }
}

/// Renders a message, formatting text between backticks as code.
pub fn with_code(text: &str) -> Html {
    if text.matches('`').count() % 2 == 1 {
        return text.into();
    }
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => html! { <span key={index}>{ part }</span> },
        _ => html! { <code key={index} translate="no">{ part }</code> },
    };
    text.split('`').enumerate().map(part).collect()
}

fn again(actions: &Actions, retry: &doc::Retry) -> Option<Callback<MouseEvent>> {
    let doc::Retry::Open(missed) = retry.clone() else { return None };
    Some(actions.open.reform(move |_| (*missed).clone()))
}
