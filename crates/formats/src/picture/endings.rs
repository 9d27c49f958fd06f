//! Two pictures that replace the diagram, each with an explanatory sentence. One compares a run's endings before and
//! after an edit. The other shows whether the nodes' own clocks put events in their true order.

use lightcone_diagram::{BothEndings, Flow, Layout, Scene, View, by_clocks};
use lightcone_sim::Session;
use lightcone_sim::ask::{Endings, Question};
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

use super::screen::Extras;
use super::sign::Sign;
use super::{PictureLayout, Screen, fit};

/// The width and height of the picture, if none is asked for.
const ACROSS_PX: (f64, f64) = (1_200.0, 720.0);
const DOWN_PX: (f64, f64) = (560.0, 1_200.0);

impl Screen {
    /// Lays out how the run ends before and after an edit. `None` unless the screen has a valid scenario [before the
    /// edit](Screen::before).
    pub(super) fn still_endings(&self, session: &dyn Session) -> Option<PictureLayout> {
        let endings = Endings::of(session, self.before.as_ref()?).ok()?;
        Some(self.still_in_place(session, &endings.sentence, endings.moments[1], |view, size| {
            let view = View { flow: self.flow_of_rows(session), ..view.clone() };
            let BothEndings { scene, boards: [_, (layout, _)], unplaced, .. } =
                BothEndings::draw(&endings, session, &view, size);
            (scene, layout, unplaced)
        }))
    }

    /// Lays out the picture that compares the nodes' clocks with the true order of events. `None` unless the screen's
    /// question is `Question::Clocks` and has an answer.
    pub(super) fn still_clocks(&self, session: &dyn Session, now: Key) -> Option<PictureLayout> {
        let question = self.question.filter(|&it| it == Question::Clocks)?;
        let answer = question.answer(session, &Story::of(session.trace()), now)?;
        Some(self.still_in_place(session, &answer.sentence, now, |view, size| {
            (by_clocks(session, &answer, view.text_px, size), self.lay(session).layout, Vec::new())
        }))
    }

    /// Lays out a picture that replaces the diagram, and appends `sentence`. `draw` returns the scene, a layout of the
    /// run, and the texts that did not fit.
    fn still_in_place(
        &self,
        session: &dyn Session,
        sentence: &str,
        now: Key,
        draw: impl FnOnce(&View, (f64, f64)) -> (Scene, Layout, Vec<String>),
    ) -> PictureLayout {
        let view = self.picture.sized_view();
        let room = self.picture.size.room();
        let (width, height) = if view.flow == Flow::LeftToRight { ACROSS_PX } else { DOWN_PX };
        let wanted = room.map_or((self.picture.size.width().unwrap_or(width), height), |(room, _)| room);

        let sign = self.sign(session).map(|text| Sign::new(&text, view.text_px, wanted.0));
        let sentence_px = Scene::height_of_sentence(sentence, view.text_px, wanted.0);
        let wanted = (wanted.0, wanted.1 - sentence_px - sign.as_ref().map_or(0.0, Sign::height));
        let (mut scene, layout, unplaced) = draw(&view, wanted);

        scene.append_sentence(sentence, view.text_px, wanted.0);
        let part = (0.0, scene.width);
        sign.iter().for_each(|sign| sign.append(&mut scene));

        let size = (scene.width, scene.height);
        PictureLayout {
            layout,
            part,
            sheet: Some(match room {
                Some((room, true)) => room,
                Some((room, false)) => (room.0, size.1 / fit::scale(size, room).max(1.0)),
                None => size,
            }),
            theme: self.picture.theme,
            ends: (now, now),
            extras: Extras { endings: Some((scene, unplaced)), ..Extras::default() },
        }
    }
}
