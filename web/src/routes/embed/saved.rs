//! Saves the reader's work in a frame as text, and restores it in another frame of the same address.
//!
//! The text is a line with the index of the step, a line with a link to the run, and the undo history.

use lightcone_formats::link::Document;

use crate::player::{Player, Sequence};
use crate::routes::embed::message::LONGEST;
use crate::state::doc::{DocumentAction, OpenDocument};
use crate::state::view_state::{ViewAction, ViewState};
use crate::state::{keep, link};

/// Returns `None` if the text would not fit into a message.
pub fn save(player: &Player<dyn Sequence>) -> Option<String> {
    let doc = player.actions.doc.get();
    let document = Document {
        playhead: Some(doc.now),
        view: player.actions.view_state.get().to_map(),
        quiz: doc.presenting.quiz,
        ..Document::from((*doc.scenario).clone())
    };

    let history = keep::text_of(doc.history(), usize::MAX);
    let text = format!("{}\n{}\n{history}", player.index(), link::private_fragment(&document));
    (text.len() <= LONGEST).then_some(text)
}

/// Returns `None` if the text is damaged, or belongs to another protocol.
pub fn restore(player: &Player<dyn Sequence>, text: &str) -> Option<()> {
    let mut parts = text.splitn(3, '\n');
    let index = parts.next()?.parse().ok()?;
    let document = link::from_link(parts.next()?).ok()?;
    let history = keep::history_from(parts.next()?)?;

    // Each step of a lab has its own run, and the saved edits were made to that run, so open the step first.
    if !player.sequence.keeps_edits() && player.index() != index {
        player.go(index);
    }
    let actions = &player.actions;
    let unedited = actions.doc.get();
    if unedited.scenario.protocol != document.scenario.protocol {
        return None;
    }

    let mut doc = OpenDocument::open(
        unedited.number,
        document.scenario,
        document.playhead,
        document.quiz,
        unedited.run.clock(),
    )
    .ok()?;
    doc.origin = unedited.origin.clone();
    doc.playback.wants_story = unedited.playback.wants_story;
    doc.playback.gone = unedited.playback.gone + 1;
    doc.remember(history);
    actions.doc.dispatch(DocumentAction::Replace(Box::new(doc)));

    let view_state = actions.view_state.get();
    if view_state.to_map() != document.view {
        let view_state =
            ViewState { bare: true, opens: view_state.opens, ..ViewState::from_map(&document.view) };
        actions.view_state.dispatch(ViewAction::Replace(Box::new(view_state)));
    }
    Some(())
}
