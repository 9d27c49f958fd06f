//! Draws a run "in fog": only the part that one node knows of. That part grows as the node receives messages, so each
//! moment needs its own layout.

use lightcone_sim::Session;
use lightcone_sim::ask::{Knowledge, WholeRun};
use lightcone_sim::order::Key;

use super::{PictureLayout, Screen};

impl Screen {
    /// Whether this screen asks what one node knows, and `session` has not been reduced to that node's knowledge yet.
    pub(super) fn needs_fog(&self, session: &dyn Session) -> bool {
        self.question.is_some_and(|question| question.viewer().is_some())
            && session.trace().viewer().is_none()
    }

    /// The part of the run that the question's node knows of at `now`, and the layout of that part.
    pub(super) fn in_fog<'a>(
        &self,
        session: &'a dyn Session,
        now: Key,
    ) -> Option<(Knowledge<'a>, PictureLayout)> {
        let viewer = self.question.filter(|_| self.needs_fog(session))?.viewer()?;
        let now = self.picture.to.map_or(now, |to| now.min(Key::end_of(to)));
        let knowledge = Knowledge::new(WholeRun::Borrowed(session), viewer, now)?;

        let mut screen = Screen { view: String::new(), selected: None, ..self.clone() };
        screen.picture.view.hide_future = true;
        screen.picture.view.overview = false;
        let layout = screen.still(&knowledge, now);
        Some((knowledge, layout))
    }
}
