//! A static picture of a frame for printing, because off-screen frames are not drawn and printed ones are clipped.

use lightcone_diagram::Caption;
use lightcone_formats::picture::{Picture, Size};
use lightcone_sim::time::Ns;

use crate::store::look::Look;
use crate::store::work::Work;

/// The room for it, in px.
const ROOM: Size = Size::Box(960, 720);
/// Smaller text is hard to read, in px.
const SMALL_PX: f64 = 10.0;
/// A run with more events takes too long to lay out beside everything else.
const MANY: usize = 3_000;
/// So often the part that is shown is halved at most.
const HALVINGS: usize = 10;

/// The run around its playhead, as much of it as can be read, with a caption below.
pub fn figure(work: &Work, look: &Look, caption: Caption<'_>) -> Option<String> {
    if work.run.events() > MANY {
        return None;
    }
    let mut picture = Picture::of(&look.to_map(), work.quiz).ok()?;
    picture.size = ROOM;
    let session = work.run.session();
    let now = work.now.at;
    let (mut from, mut to) = (Ns::ZERO, work.scenario.until.max(now));
    let mut parts = vec![picture.lay(&*session)];
    while parts.len() <= HALVINGS && parts.last()?.text_px() < SMALL_PX {
        let (before, after) = (now.0 - from.0, to.0 - now.0);
        if after >= before {
            to = Ns(now.0 + after / 2);
        } else {
            from = Ns(now.0 - before / 2);
        }
        (picture.from, picture.to) = ((from > Ns::ZERO).then_some(from), Some(to));
        parts.push(picture.lay(&*session));
    }
    // Many lanes make the text small as well, and a shorter part does not help there.
    let largest = parts.iter().map(|laid| laid.text_px()).fold(0.0, f64::max);
    let laid = parts.iter().find(|laid| laid.text_px() >= largest * 0.95)?;
    Some(laid.figure(&*session, work.now, caption))
}
