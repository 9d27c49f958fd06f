//! A *what-if*: the reader's own changes to the run of an embedded lab or deck. Meanwhile, *Next* and *Back* move
//! through the changed run, and the embed's step number does not change.

use yew::prelude::*;

use crate::base::dom;
use crate::routes::embed::host::HostChannel;
use crate::routes::embed::message::Notice;
use crate::routes::embed::view::Ask;
use crate::state::actions::Actions;
use crate::state::doc::{BannerAction, DocumentAction, OpenDocument};
use crate::state::lecture::PlayerCommand;
use crate::state::view_state::{ViewAction, ViewState};

const NO_FULL_SCREEN: &str =
    "The page around this diagram does not allow full screen: its frame needs allow=\"fullscreen\".";

/// Carries out a command on the run that is on the screen.
pub fn execute(ask: &Ask, actions: &Actions) {
    let dispatch = |action| actions.doc.dispatch(action);
    match *ask {
        Ask::Next | Ask::Previous => step_to_adjacent_beat(actions, *ask == Ask::Next),
        Ask::Play(wanted) if wanted != Some(actions.doc.get().playback.playing) => {
            actions.command(PlayerCommand::Play)
        }
        Ask::Undo => dispatch(DocumentAction::Undo),
        Ask::Redo => dispatch(DocumentAction::Redo),
        Ask::FillScreen => {
            let is_allowed = dom::full_screen(!dom::fills_screen());
            if !is_allowed {
                actions.complain(NO_FULL_SCREEN);
            }
        }
        _ => {}
    }
}

/// A warning stays only until the reader's next command.
pub(crate) fn dismiss_warning(ask: &Ask, actions: &Actions) {
    if !matches!(ask, Ask::ReportState | Ask::Figure) {
        actions.doc.dispatch(DocumentAction::Banner(BannerAction::Dismiss));
    }
}

fn step_to_adjacent_beat(actions: &Actions, is_forward: bool) {
    close_menus(actions);
    // The author's focus covers only its own step, so switch to the sandbox's default view before moving.
    if actions.view_state.get().view.focus.is_some() {
        actions.explain_detour();
        actions.view_state.set(ViewState { bare: true, ..(*actions.view_state.get()).clone() });
    }
    actions.command(PlayerCommand::Beat(is_forward));
}

pub(crate) fn close_menus(actions: &Actions) {
    actions.pop.set(None);
    actions.pick.set(None);
    actions.view_state.dispatch(ViewAction::Ask(None));
}

pub fn caption(doc: &OpenDocument) -> AttrValue {
    doc.notice.clone().unwrap_or_else(|| doc.sentence_at(doc.now).into())
}

/// Tells the host page when a what-if begins or ends, so that a slide deck can forward its navigation keys to the frame
/// meanwhile.
#[hook]
pub(crate) fn use_notice(host: &HostChannel, on: bool) {
    use_effect_with(on.then(|| host.clone()), |host| {
        let host = host.clone();
        let tell = move |on| host.iter().for_each(|host| host.send(&Notice::WhatIf { on }, None));
        tell(true);
        move || tell(false)
    });
}
