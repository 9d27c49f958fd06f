//! Lays out a run's story in rows, as a picture in which time runs down.

use lightcone_diagram::{AUTO_STATE, Fit, Flow, Height, Layout, Rows, Selected};
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

use super::screen::Extras;
use super::{Picture, PictureLayout, Screen, fit};

/// The width of a picture whose size is not given, in em.
const NATURAL_WIDTH_EM: f64 = 72.0;

impl Screen {
    /// Whether a single picture of this screen's story is drawn in rows. States, and a run as one node sees it, are not.
    pub(super) fn runs_down(&self, session: &dyn Session) -> bool {
        let view = self.picture.sized_view();
        !self.shows_states
            && session.trace().viewer().is_none()
            && view.flow == Flow::TopToBottom
            && Rows::can_run_down(session, &view)
    }

    /// Lays out the story of the moments after `after` and up to `end`. A picture of a fixed size folds moves away until the
    /// rest fits. With `told`, it is for the slides that follow that moment, and reveal it. `known` saves time, and must be an
    /// earlier result for the same run.
    pub fn lay_rows(
        &self,
        session: &dyn Session,
        story: &Story,
        (after, end): (Key, Key),
        told: Option<Key>,
        known: Option<&PictureLayout>,
    ) -> PictureLayout {
        let height = match self.picture.size.room() {
            None => Height::Any,
            Some((_, false)) => Height::AtMost,
            Some((_, true)) => Height::Exactly,
        };
        let rows = Rows {
            after,
            told: told.unwrap_or(end),
            end,
            height,
            ink: self.ink,
            is_revealed: told.is_some(),
            shows_states: self.shows_states,
        };
        self.lay_by(session, |picture| picture.lay_rows(session, story, rows, self.selected, known))
    }
}

impl Picture {
    fn lay_rows(
        &self,
        session: &dyn Session,
        story: &Story,
        rows: Rows,
        selected: Option<Selected>,
        known: Option<&PictureLayout>,
    ) -> PictureLayout {
        let mut view = self.sized_view();
        view.unfolded.extend(selected.and_then(|selected| match selected {
            Selected::Event(id) => Some(id),
            Selected::Message(id) => session.trace().sender(id),
        }));
        view.state.get_or_insert_with(|| vec![AUTO_STATE.to_owned()]);
        let room = self.size.room();
        let mut space = fit::frame(session, &view, room, None);
        if room.is_none() && view.flow == Flow::TopToBottom {
            space.across_px = self.size.width().unwrap_or(NATURAL_WIDTH_EM * view.text_px);
        }

        let layout = Layout::rows(known.map(|it| &it.layout), session, story, rows, &view, space);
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
    /// Whether a story in rows holds its news and their causes with room to spare, in type of the full size.
    pub fn is_roomy(&self) -> bool {
        self.layout.fit() == Some(Fit::Roomy) && self.text_px() >= self.layout.view().text_px - 0.01
    }

    /// Whether a story in rows has had to fold away a part of the evidence of a violation, a failure or an answer.
    pub fn lacks_evidence(&self) -> bool {
        self.layout.fit() == Some(Fit::LacksEvidence)
    }
}
