//! Redraws the diagrams of finished slides for a phone, where time runs down. The slides keep their number and their words.
//! A story needs none of this: `rows.rs` draws it for the phone at once.

use lightcone_diagram::{Flow, MIN_TEXT_PX, Sheet};
use lightcone_formats::drawing::Drawing;
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::Slide;
use lightcone_sim::Session;

use super::SlideMaker;
use super::draft::Draft;
use super::fit::for_slide;

/// The width and height of a figure on a phone, in px.
pub(super) const PHONE: (f64, f64) = (360.0, 440.0);

impl SlideMaker<'_> {
    /// Draws each diagram upright, if it fits a phone's screen that way. Such slides are not for PowerPoint or PDF.
    #[must_use]
    pub fn for_phone(self) -> Self {
        SlideMaker { is_for_phone: true, ..self }
    }

    /// Replaces the figure of each slide with the upright figure of its draft. Does nothing unless the slides are for a phone.
    pub(super) fn turn_upright(&self, run: &dyn Session, drafts: &[Draft], slides: &mut [Slide]) {
        for (draft, slide) in drafts.iter().zip(slides).filter(|_| self.is_for_phone) {
            let mut layout = upright(&draft.screen, PHONE).still(run, draft.now);
            // Keep the wide figure if the upright one would have to shrink, or would lack a text that the wide one has.
            let lacks_text = layout.unplaced(run, draft.now).iter().any(|it| !slide.unplaced.contains(it));
            if layout.text_px().round() < MIN_TEXT_PX || lacks_text {
                continue;
            }

            layout.hide_empty_rule();
            let (scene, sheet) = layout.shapes(run, draft.now);
            slide.figure = Some(Drawing::of(&scene, &Sheet { size: PHONE, ..sheet }, self.theme));
            slide.is_upright = true;
            slide.omitted.clear();
        }
    }
}

pub(super) fn upright(screen: &Screen, room: (f64, f64)) -> Screen {
    let mut screen = for_slide(screen, room, MIN_TEXT_PX);
    screen.picture.view.flow = Flow::TopToBottom;
    screen
}
