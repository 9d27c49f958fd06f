//! Lays out a *focus* as a story: the *board* of a lab's step or of a slide. Its author picks a time range and its
//! *subjects*, the events and messages that the reader should look at. They are drawn strong, and never fold away.

use std::fmt;

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_sim::{Ns, Session};

use super::plan::Source;
use super::{Height, Rows};
use crate::base::ink::Ink;
use crate::base::view::{Space, TimeScale, View};
use crate::content::cast::key_of;
use crate::content::focus::gather;
use crate::layout::Layout;
use crate::layout::framing::most_screens;

/// A focus with more episodes or more events than this fits no viewport. It is refused before any layout work.
const MAX_EPISODES: usize = 40;
const MAX_EVENTS: usize = 300;

/// The reason why a focus cannot be drawn on the board.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum NoBoard {
    NoStory,
    OtherView,
    TooLong,
    Undrawn(MsgId),
}

impl fmt::Display for NoBoard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NoBoard::NoStory => f.write_str("the run has no story in this span"),
            NoBoard::OtherView => f.write_str("the board has no time scale, no merged lanes and no fog"),
            NoBoard::TooLong => f.write_str("the subjects and their episodes do not fit on the board"),
            NoBoard::Undrawn(id) => write!(f, "the board cannot draw the message {id}"),
        }
    }
}

impl std::error::Error for NoBoard {}

impl Layout {
    /// Lays out the view's focus as a story, from its first subject to its end. If time runs down, the result may be up to
    /// twice as long as the viewport.
    ///
    /// # Errors
    /// If the run or the view does not allow a story, or the board cannot show all subjects. [`Layout::framed`] can
    /// draw such a focus on a time axis.
    pub fn board(
        session: &dyn Session,
        story: &Story,
        view: &View,
        space: Space,
        has_headings: bool,
        ink: Ink,
    ) -> Result<Layout, NoBoard> {
        let trace = session.trace();
        let is_usual = view.scale == TimeScale::Warped && view.groups.is_empty() && trace.viewer().is_none();
        let focus = view.focus.as_ref().filter(|_| is_usual).ok_or(NoBoard::OtherView)?;
        if story.is_empty() || !trace.features().has_story {
            return Err(NoBoard::NoStory);
        }

        let mut subjects = gather(session, focus).0;
        subjects.events.extend(view.marked);
        let end = Key::end_of(focus.to.unwrap_or(subjects.span.1).min(trace.reached()));
        let kept = subjects.events.iter().chain(&view.unfolded);
        let start = kept.map(|&id| key_of(trace, id).at).fold(subjects.span.0.min(end.at), Ns::min);
        let after = start.0.checked_sub(1).map_or(Key::START, |before| Key::end_of(Ns(before)));
        if subjects.events.len() > MAX_EVENTS
            || story.episodes(end).len() > story.episodes(after).len() + MAX_EPISODES
        {
            return Err(NoBoard::TooLong);
        }

        let rows = Rows { told: after, height: Height::AtLeast, ink, has_headings, ..Rows::of(after, end) };
        let source = Source { subjects: Some(&subjects), ..Source::new(session, story, rows, view, space) };
        let layout = Layout::fitted_rows(None, &source);
        let pieces = layout.rows.as_ref().map(|rows| &rows.pieces).filter(|it| !it.events.is_empty());
        let pieces = pieces.ok_or(NoBoard::NoStory)?;

        let is_undrawn = |&&id: &&MsgId| {
            trace.sender(id).is_some_and(|sender| key_of(trace, sender) <= end)
                && layout.event_layout.arrow(trace, id).is_none()
                && pieces.meshes.iter().all(|mesh| !mesh.messages.contains(&id))
        };
        if let Some(&id) = subjects.messages.iter().find(is_undrawn) {
            return Err(NoBoard::Undrawn(id));
        }
        let is_too_long = layout.length() > (layout.room() * most_screens(&layout.view)).ceil();
        if is_too_long { Err(NoBoard::TooLong) } else { Ok(layout) }
    }
}
