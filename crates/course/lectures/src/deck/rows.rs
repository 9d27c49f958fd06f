//! The figures of a story in rows. Its slides are one picture, revealed. When a slide is full, the next begins with the last
//! move, and with those that hold a cause or evidence.

use lightcone_diagram::Theme;
use lightcone_formats::drawing::Drawing;
use lightcone_formats::picture::{Screen, Size};
use lightcone_formats::slides::{MIN_TEXT_PX, Slide};
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

use super::draft::Draft;
use super::fit::for_slide;
use super::upright::{PHONE, upright};

/// One slide for each draft.
pub(super) fn slides(
    run: &dyn Session,
    story: &Story,
    screen: &Screen,
    drafts: &[Draft],
    theme: Theme,
) -> Vec<Slide> {
    revealed(run, story, drafts, theme, &|drafts| for_slide(screen, figure_room(drafts), MIN_TEXT_PX))
}

/// Like `slides`, for a phone. A picture whose lanes need more width than the phone has is wider, and scrolls sideways.
pub(super) fn upright_slides(
    run: &dyn Session,
    story: &Story,
    screen: &Screen,
    drafts: &[Draft],
    theme: Theme,
) -> Vec<Slide> {
    let mut screen = upright(screen, PHONE);
    screen.shows_rule = false;
    let end = drafts.last().map_or(Key::START, |draft| draft.now);
    screen.picture.size = Size::Wide(PHONE.0 as u32);
    let width = screen.lay_rows(run, story, (screen.picture.start(), end), None, None).across();
    let mut slides = revealed(run, story, drafts, theme, &|_| upright(&screen, (width, PHONE.1)));
    slides.iter_mut().for_each(|slide| slide.is_upright = true);
    slides
}

/// `screen_of` gives the screen of a picture that some drafts share.
fn revealed(
    run: &dyn Session,
    story: &Story,
    drafts: &[Draft],
    theme: Theme,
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
