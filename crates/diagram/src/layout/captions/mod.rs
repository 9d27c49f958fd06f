//! Collects a chunk's captions and places them.
//!
//! Captions depend only on the run and the view, so stepping never moves them. Outside a focus window or a sketch, a
//! caption stays within its chunk, so chunks are laid out independently.

mod arrows;
mod calls;
mod changes;
mod spans;
mod stamps;
mod state;
mod whole;
pub(crate) mod writer;

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::session::Session;

use crate::base::view::Stamps;
use crate::layout::captions::writer::Writer;
use crate::layout::event_layout::Chunk;
use crate::layout::labels::{Caption, Occupancy};
use crate::layout::measures::CHUNK;
use crate::layout::{Layout, late};

impl Layout {
    /// The range whose captions are placed together: the focus window, or a whole sketch.
    fn placed_together(&self, session: &dyn Session) -> Option<(f64, f64)> {
        self.window().or(session.trace().is_sketch().then_some((0.0, self.length())))
    }

    /// The captions of the focus window or the sketch.
    pub(crate) fn framed_captions(&self, session: &dyn Session) -> Rc<Vec<Caption>> {
        let Some(span) = self.placed_together(session) else { return Rc::default() };
        let known = self.cache.borrow().framed.clone();
        let framed = known.unwrap_or_else(|| Rc::new(write(self, session, span)));
        self.cache.borrow_mut().framed = Some(framed.clone());
        framed
    }

    pub(crate) fn captions(&self, session: &dyn Session, chunk: usize) -> Rc<Vec<Caption>> {
        let known = self.cache.borrow().captions.get(&(chunk as u32)).cloned();
        known.unwrap_or_else(|| {
            let placed = Rc::new(captions(self, session, chunk));
            self.cache.borrow_mut().captions.insert(chunk as u32, placed.clone());
            placed
        })
    }
}

/// Places a chunk's captions. The captions of a focus window or a sketch are placed together, and each belongs to the
/// chunk in which it ends.
fn captions(layout: &Layout, session: &dyn Session, chunk: usize) -> Vec<Caption> {
    let (from, to) = (chunk as f64 * CHUNK, (chunk + 1) as f64 * CHUNK);
    let Some(window) = layout.placed_together(session).filter(|window| window.0 < to && window.1 > from)
    else {
        return write(layout, session, (from, to));
    };
    let framed = layout.framed_captions(session);
    let ends_here = |caption: &&Caption| {
        let area = caption.area();
        let end = layout.view.flow.place(area.x + area.reach().0, area.y + area.reach().1).along;
        (from..to).contains(&end.min(window.1 - 0.1))
    };
    let beside = [(from, window.0), (window.1, to)].into_iter().filter(|(from, to)| from < to);
    framed
        .iter()
        .filter(ends_here)
        .cloned()
        .chain(beside.flat_map(|span| write(layout, session, span)))
        .collect()
}

/// Places all captions for a range of the axis, most important first.
fn write(layout: &Layout, session: &dyn Session, span: (f64, f64)) -> Vec<Caption> {
    let begin = || {
        let mut writer = Writer::between(layout, session, span);
        writer.take_obstacles();
        writer.take_spans();
        writer.violations();
        writer
    };
    let about_events = |writer: &mut Writer<'_>| {
        writer.events();
        writer.notes();
        writer.stamps();
        writer.log_words();
        writer.bands();
        writer.pulses();
    };
    let mut writer = begin();
    if layout.event_layout.chunks.get(writer.chunk).is_some_and(Chunk::is_dense) {
        writer.bands();
        writer.density_caption();
        return writer.captions;
    }
    if session.trace().is_sketch() {
        // Short texts come first, since they must stand closest to their marks.
        writer.take_sketch_marks();
        writer.stamps();
        writer.events();
        writer.log_words();
        writer.arrows();
        writer.notes();
        writer.calls();
        writer.remarks();
        writer.bands();
        return writer.captions;
    }
    // A label along its arrow has fewer places to choose from than a role has.
    let arrows_first = layout.view.is_live() && layout.view.stamps == Stamps::None;
    if arrows_first {
        writer.arrows();
    }
    about_events(&mut writer);
    if !arrows_first && writer.arrows() > 0 {
        // Some message labels of the focus did not fit beside their arrows, so start over and place them first.
        writer = begin();
        writer.arrows();
        about_events(&mut writer);
    }
    late::steps().inspect(|steps| (steps.reasons)(&mut writer));
    writer.calls();
    writer.remarks();
    writer.clocks();
    writer.causes();
    writer.captions
}

/// Places the captions of two overlaid runs. The second run skips the events for which `has_caption` is true.
pub(crate) fn captions_of_two(
    first: (&Layout, &dyn Session),
    second: (&Layout, &dyn Session),
    has_caption: &dyn Fn(EventId) -> bool,
    chunk: usize,
) -> [Vec<Caption>; 2] {
    let mut two = [Writer::new(first.0, first.1, chunk), Writer::new(second.0, second.1, chunk)];
    two[1].has_caption = Some(has_caption);
    let is_dense =
        [first.0, second.0].map(|layout| layout.event_layout.chunks.get(chunk).is_some_and(Chunk::is_dense));
    // The writers share one map of occupied space and take turns, the first run going first.
    let mut turn = |writes: &dyn Fn(&mut Writer<'_>, bool)| {
        for (place, dense) in is_dense.into_iter().enumerate() {
            writes(&mut two[place], dense);
            let occupancy =
                std::mem::replace(&mut two[place].occupancy, Occupancy::new((0.0, 0.0, 0.0, 0.0)));
            two[1 - place].occupancy = occupancy;
        }
    };
    turn(&|writer, _| writer.take_obstacles());
    turn(&|writer, _| writer.violations());
    turn(&|writer, dense| {
        if !dense {
            writer.events()
        }
    });
    turn(&|writer, _| writer.notes());
    turn(&|writer, _| writer.bands());
    turn(&|writer, dense| if dense { writer.density_caption() } else { writer.pulses() });
    turn(&|writer, dense| {
        if !dense {
            writer.arrows();
        }
    });
    two.map(|writer| writer.captions)
}
