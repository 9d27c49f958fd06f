//! Saves the reader's work in a frame as text, and restores it in another frame of the same address.
//!
//! The text is a line with the index of the step, a line with a link to the run, and the undo history.

use lightcone_formats::link::Document;

use crate::player::{Player, Stops};
use crate::routes::embed::message::LONGEST;
use crate::state::look::{Look, LookAction};
use crate::state::work::{Work, WorkAction};
use crate::state::{keep, link};

/// Returns `None` if the text would not fit into a message.
pub fn save(player: &Player<dyn Stops>) -> Option<String> {
    let work = player.actions.work.get();
    let document = Document {
        playhead: Some(work.now),
        view: player.actions.look.get().to_map(),
        quiz: work.quiz,
        ..Document::from((*work.scenario).clone())
    };

    let history = keep::text_of(work.history(), usize::MAX);
    let text = format!("{}\n{}\n{history}", player.index(), link::fragment(&document));
    (text.len() <= LONGEST).then_some(text)
}

/// Returns `None` if the text is damaged, or belongs to another protocol.
pub fn restore(player: &Player<dyn Stops>, text: &str) -> Option<()> {
    let mut parts = text.splitn(3, '\n');
    let index = parts.next()?.parse().ok()?;
    let document = link::from_link(parts.next()?).ok()?;
    let history = keep::history_from(parts.next()?)?;

    // Each step of a lab has a run of its own, which is the origin of the edits.
    if !player.stops.keeps_edits() && player.index() != index {
        player.go(index);
    }
    let actions = &player.actions;
    let unedited = actions.work.get();
    if unedited.scenario.protocol != document.scenario.protocol {
        return None;
    }

    let mut work = Work::open(
        unedited.number,
        document.scenario,
        document.playhead,
        document.quiz,
        unedited.run.clock(),
    )
    .ok()?;
    work.origin = unedited.origin.clone();
    work.wants_story = unedited.wants_story;
    work.gone = unedited.gone + 1;
    work.remember(history);
    actions.work.dispatch(WorkAction::Replace(Box::new(work)));

    let look = actions.look.get();
    if look.to_map() != document.view {
        let look = Look { bare: true, opens: look.opens, ..Look::from_map(&document.view) };
        actions.look.dispatch(LookAction::Replace(Box::new(look)));
    }
    Some(())
}
