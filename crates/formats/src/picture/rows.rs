//! Lays out a run's story in rows, as a picture in which time runs down.

use lightcone_diagram::{AUTO_STATE, Height, Layout, Rows};
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

use super::screen::Extras;
use super::{Picture, PictureLayout, Screen, fit};

/// The width of a picture whose size is not given, in em.
const NATURAL_WIDTH_EM: f64 = 72.0;

impl Screen {
    /// Whether this screen's story is drawn in rows. States, answers, a selection and a failure's evidence have columns.
    pub fn has_rows(&self, session: &dyn Session) -> bool {
        !self.shows_states
            && self.question.is_none()
            && self.selected.is_none()
            && self.failure(session).is_none()
            && Rows::serves(session, &self.picture.sized_view())
    }

    /// Lays out the story of the moments after `after` and up to `end`. A picture of a fixed size folds its earliest moves
    /// away until the rest fits. With `is_revealed`, it is for slides that show it at earlier moments too.
    pub fn lay_rows(
        &self,
        session: &dyn Session,
        story: &Story,
        after: Key,
        end: Key,
        is_revealed: bool,
    ) -> PictureLayout {
        let height = match self.picture.size.room() {
            None => Height::Any,
            Some((_, false)) => Height::AtMost,
            Some((_, true)) => Height::Exactly,
        };
        let rows = Rows { after, end, height, ink: self.ink, is_revealed };
        self.lay_by(session, |picture| picture.lay_rows(session, story, rows))
    }
}

impl Picture {
    fn lay_rows(&self, session: &dyn Session, story: &Story, rows: Rows) -> PictureLayout {
        let mut view = self.sized_view();
        view.state.get_or_insert_with(|| vec![AUTO_STATE.to_owned()]);
        let room = self.size.room();
        let mut space = fit::frame(session, &view, room, None);
        if room.is_none() {
            space.across_px = self.size.width().unwrap_or(NATURAL_WIDTH_EM * view.text_px);
        }

        let layout = Layout::rows(session, story, rows, &view, space);
        let sheet = room.map(|(room, fills)| fit::sheet(&layout, (None, None), room, fills));
        PictureLayout {
            part: fit::part(&layout, (None, None)),
            sheet: sheet.map(|(width, height)| (width, height.ceil())),
            ends: (layout.told_rows().map_or(rows.after, |told| told.after), rows.end),
            layout,
            theme: self.theme,
            extras: Extras { latest: Some(rows.end), ..Extras::default() },
        }
    }
}

impl PictureLayout {
    /// The moment after which the picture begins.
    pub fn start(&self) -> Key {
        self.ends.0
    }
}
