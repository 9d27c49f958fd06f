//! The cuts of a sketch: dashed lines across all lanes, each with its verdict.

use crate::layout::Layout;
use crate::layout::cut_lines::PlacedCut;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// Draws the cuts, except those that reach into a hidden future.
pub(crate) fn draw(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    for PlacedCut { number, cut, corners, flaw, verdict } in layout.cut_lines(moment.session) {
        if !cut.times.iter().all(|&time| moment.shows((time, 0))) {
            continue;
        }
        let way = corners[1..].iter().fold(pen.way().to(corners[0]), |way, &place| way.line(place));
        let (class, word_class) =
            if flaw.is_some() { ("cut-line flawed", "fault-word") } else { ("cut-line", "role-word") };
        pen.path(number.to_string(), class, way).title(flaw.unwrap_or(&verdict.content));
        pen.words(format!("{number}-verdict"), word_class, &verdict);
    }
}
