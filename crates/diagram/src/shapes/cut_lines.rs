//! The marks that only a sketch has: cuts, frames, spans and the ticks of clocks.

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
        let class = if flaw.is_some() { "cut-line flawed" } else { "cut-line" };
        pen.path(number.to_string(), class, way).title(flaw.unwrap_or(&verdict));
    }
}

pub(crate) fn annotations(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, window: (f64, f64)) {
    let all = layout.annotations(moment.session, window);
    for (number, annotation) in all.iter().enumerate().filter(|(_, it)| moment.shows((it.begins, 0))) {
        pen.rect(number.to_string(), annotation.class, annotation.corners.0, annotation.corners.1, 3.0);
        for (row, words) in annotation.words.iter().enumerate() {
            pen.words(format!("{number}-name~{row}"), "role-word", words);
        }
    }
}
