//! The figures of a story in rows. Its slides are one picture, revealed. When a slide is full, the next begins with as many
//! of the last moves as fit.

use lightcone_diagram::{Flow, Theme};
use lightcone_formats::drawing::Drawing;
use lightcone_formats::picture::{PictureLayout, Screen};
use lightcone_formats::slides::{MIN_TEXT_PX, Slide};
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

use super::draft::Draft;
use super::episodes::{figure_room, widened};
use super::fit::for_slide;

/// One slide for each draft.
pub(super) fn slides(
    run: &dyn Session,
    story: &Story,
    screen: &Screen,
    drafts: &[Draft],
    theme: Theme,
) -> Vec<Slide> {
    let mut screen = for_slide(screen, figure_room(drafts), MIN_TEXT_PX);
    screen.picture.view.flow = Flow::TopToBottom;
    let lay = |after: Key, end: &Draft| screen.lay_rows(run, story, after, end.now, true);

    let mut slides = Vec::new();
    let mut after = Key::START;
    while let Some((first, rest)) = drafts[slides.len()..].split_first() {
        // A further slide joins the picture as long as that still begins before the news of its first slide.
        let told = slides.len().checked_sub(1).map_or(Key::START, |index| drafts[index].now);
        let mut layout = lay(after, first);
        let keeps_news = |next: &PictureLayout| next.start() <= told && next.text_px() >= MIN_TEXT_PX - 0.01;
        let mut count = 1;
        for next in rest.iter().map(|draft| lay(after, draft)).take_while(keeps_news) {
            (layout, count) = (next, count + 1);
        }

        after = layout.start();
        layout.hide_empty_rule();
        let draw = |draft: &Draft| {
            let (scene, sheet) = layout.shapes(run, draft.now);
            let mut slide = widened(draft.slide.clone());
            slide.sign = draft.screen.sign(run);
            slide.figure = Some(Drawing::of(&scene, &sheet, theme));
            slide.unplaced = layout.unplaced(run, draft.now);
            slide
        };
        slides.extend(drafts[slides.len()..][..count].iter().map(draw).collect::<Vec<_>>());
    }
    slides
}
