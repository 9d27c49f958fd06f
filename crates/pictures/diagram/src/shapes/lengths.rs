//! Draws each tracing span of a log as a strip beside its lane, labelled if there is room. Children lie below their
//! parents.

use crate::base::place::{PlacedText, at};
use crate::base::scene::Target;
use crate::layout::measures::CHUNK;
use crate::layout::strips::Strip;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// Draws the strips clipped to a chunk. They have no border, so the pieces join seamlessly across chunks.
pub(crate) fn chunk(
    pen: &mut Pen,
    moment: &Moment<'_>,
    strips: &[Strip],
    chunk: usize,
    known: f64,
    text: f64,
) {
    let (from, to) = (chunk as f64 * CHUNK, (chunk + 1) as f64 * CHUNK);
    let here = || strips.iter().filter(|strip| strip.from < to && strip.to > from && moment.shows(strip.at));
    for strip in here() {
        let (begin, end) = (strip.from.max(from), strip.to.min(to).min(known));
        if begin >= end {
            continue;
        }
        let words = moment.session.words(strip.event).unwrap_or_default();
        let (class, failed) = if strip.has_failed { ("lasted failed", ", failed") } else { ("lasted", "") };
        pen.rect(format!("{}l", strip.event), class, at(begin, strip.near), at(end, strip.far), 0.0)
            .hue(Some(strip.hue))
            .target(Target::Event(strip.event))
            .title(format!("{words}: {}{failed}", strip.lasted));
    }
    for strip in here().filter(|strip| strip.from >= from) {
        let Some(content) = strip.name(moment.session, pen.flow, text, known) else { continue };
        let (x, y) = (strip.from + text * 0.35, strip.far - text * 0.3);
        let words = PlacedText { x, y, ..PlacedText::unplaced(content, text, false) };
        pen.words(format!("{}w", strip.event), "lasted-word", &words).target(Target::Event(strip.event));
    }
}
