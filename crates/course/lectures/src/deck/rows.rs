//! The figures of a story in rows. Its slides are one picture, revealed. When a slide is full, the next begins with the last
//! move, and with those that hold a cause or evidence.

use lightcone_diagram::Theme;
use lightcone_formats::drawing::Drawing;
use lightcone_formats::picture::{PictureLayout, Screen, Size};
use lightcone_formats::slides::{MIN_TEXT_PX, Slide};
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

use super::SlideMaker;
use super::draft::Draft;
use super::fit::for_slide;
use super::upright::{PHONE, upright};

impl SlideMaker<'_> {
    /// One slide for each draft.
    pub(super) async fn rows(
        &self,
        run: &dyn Session,
        story: &Story,
        screen: &Screen,
        drafts: &[Draft],
    ) -> Vec<Slide> {
        self.revealed(run, story, drafts, &|drafts| for_slide(screen, figure_room(drafts), MIN_TEXT_PX)).await
    }

    /// Like `rows`, for a phone. A picture whose lanes need more width than the phone has is wider, and scrolls sideways.
    pub(super) async fn upright_rows(
        &self,
        run: &dyn Session,
        story: &Story,
        screen: &Screen,
        drafts: &[Draft],
    ) -> Vec<Slide> {
        let mut screen = upright(screen, PHONE);
        screen.shows_rule = false;
        let end = drafts.last().map_or(Key::START, |draft| draft.now);
        screen.picture.size = Size::Wide(PHONE.0 as u32);
        let width = screen.lay_rows(run, story, (screen.picture.start(), end), None, None).across();
        let mut slides = self.revealed(run, story, drafts, &|_| upright(&screen, (width, PHONE.1))).await;
        slides.iter_mut().for_each(|slide| slide.is_upright = true);
        slides
    }

    /// `screen_of` gives the screen of a picture that some drafts share.
    async fn revealed(
        &self,
        run: &dyn Session,
        story: &Story,
        drafts: &[Draft],
        screen_of: &dyn Fn(&[Draft]) -> Screen,
    ) -> Vec<Slide> {
        let mut slides = Vec::new();
        let mut known = None;
        while slides.len() < drafts.len() {
            let rest = &drafts[slides.len()..];
            let told = drafts[..slides.len()].iter().map(|it| it.now).rfind(|&now| now < rest[0].now);
            let lay = |count: usize| {
                let screen = screen_of(&rest[..count]);
                let after = screen.picture.start();
                screen.lay_rows(
                    run,
                    story,
                    (after, rest[count - 1].now),
                    told.or(Some(after)),
                    known.as_ref(),
                )
            };

            let mut shared = None;
            for count in 2..=rest.len() {
                (self.pause)(slides.len(), drafts.len()).await;
                let layout = lay(count);
                if !layout.is_roomy() {
                    break;
                }
                shared = Some((layout, count));
            }

            let (mut layout, count) = shared.unwrap_or_else(|| (lay(1), 1));
            layout.hide_empty_rule();
            for draft in &rest[..count] {
                (self.pause)(slides.len(), drafts.len()).await;
                slides.push(with_figure(run, draft, &layout, self.theme));
            }
            known = Some(layout);
        }
        slides
    }
}

fn with_figure(run: &dyn Session, draft: &Draft, layout: &PictureLayout, theme: Theme) -> Slide {
    let (scene, sheet) = layout.shapes(run, draft.now);
    let mut slide = widened(draft.slide.clone());
    slide.sign = draft.screen.sign(run);
    slide.figure = Some(Drawing::of(&scene, &sheet, theme));
    let lack = "A part of the evidence is only on earlier slides.";
    slide.notes.extend(layout.lacks_evidence().then(|| lack.to_owned()));
    slide.unplaced = layout.unplaced(run, draft.now);
    slide
}

/// The slide's whole width, and the height that the longest text of the `drafts` leaves.
fn figure_room(drafts: &[Draft]) -> (f64, f64) {
    let (width, most) = widened(Slide::default()).room();
    (width, drafts.iter().map(|draft| draft.slide.room().1).fold(most, f64::min))
}

fn widened(mut slide: Slide) -> Slide {
    slide.is_wide = true;
    slide
}
