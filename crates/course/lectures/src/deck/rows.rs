//! The figures of a story in rows. Its slides are one picture, revealed. When a slide is full, the next begins with the last
//! move, and with those that hold a cause or evidence.

use lightcone_diagram::{Flow, Theme};
use lightcone_formats::drawing::Drawing;
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::{MIN_TEXT_PX, Slide};
use lightcone_sim::Session;
use lightcone_sim::story::Story;

use super::draft::Draft;
use super::fit::for_slide;

/// One slide for each draft.
pub(super) fn slides(
    run: &dyn Session,
    story: &Story,
    screen: &Screen,
    drafts: &[Draft],
    (flow, theme): (Flow, Theme),
) -> Vec<Slide> {
    let mut slides = Vec::new();
    let mut known = None;
    let after = screen.picture.start();
    while slides.len() < drafts.len() {
        let rest = &drafts[slides.len()..];
        let told = drafts[..slides.len()].iter().map(|it| it.now).rfind(|&now| now < rest[0].now);
        let lay = |count: usize| {
            let mut screen = for_slide(screen, figure_room(&rest[..count]), MIN_TEXT_PX);
            screen.picture.view.flow = flow;
            screen.lay_rows(run, story, (after, rest[count - 1].now), told.or(Some(after)), known.as_ref())
        };

        let shared = (2..=rest.len()).map(|count| (lay(count), count)).take_while(|(it, _)| it.is_roomy());
        let (mut layout, count) = shared.last().unwrap_or_else(|| (lay(1), 1));
        layout.hide_empty_rule();
        let draw = |draft: &Draft| {
            let (scene, sheet) = layout.shapes(run, draft.now);
            let mut slide = widened(draft.slide.clone());
            slide.sign = draft.screen.sign(run);
            slide.figure = Some(Drawing::of(&scene, &sheet, theme));
            let lack = "A part of the evidence is only on earlier slides.";
            slide.notes.extend(layout.lacks_evidence().then(|| lack.to_owned()));
            slide.unplaced = layout.unplaced(run, draft.now);
            slide
        };
        slides.extend(rest[..count].iter().map(draw));
        known = Some(layout);
    }
    slides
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
