//! Collects a chunk's captions and places them.
//!
//! A chunk's captions depend on the run and the view alone, never on the playhead: a step moves no word. No caption
//! reaches beyond its chunk, so chunks need not know of each other.

mod changes;
mod spans;
mod stamps;
mod writer;

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::session::Session;

use crate::layout::Layout;
use crate::layout::captions::writer::Writer;
use crate::layout::labels::{Caption, Ground};
use crate::layout::weave::Chunk;

impl Layout {
    /// A chunk's captions, placed when first asked for.
    pub(crate) fn captions(&self, session: &dyn Session, chunk: usize) -> Rc<Vec<Caption>> {
        let known = self.cache.borrow().captions.get(&(chunk as u32)).cloned();
        known.unwrap_or_else(|| {
            let placed = Rc::new(captions(self, session, chunk));
            self.cache.borrow_mut().captions.insert(chunk as u32, placed.clone());
            placed
        })
    }
}

/// Finds room for all that is to be said in a chunk, the most important first.
pub(crate) fn captions(layout: &Layout, session: &dyn Session, chunk: usize) -> Vec<Caption> {
    let mut writer = Writer::new(layout, session, chunk);
    writer.take_obstacles();
    writer.violations();
    if layout.weave.chunks.get(chunk).is_some_and(Chunk::is_dense) {
        writer.bands();
        writer.density_caption();
        return writer.captions;
    }
    writer.events();
    writer.notes();
    writer.stamps();
    writer.log_words();
    writer.bands();
    writer.pulses();
    writer.arrows();
    writer.clocks();
    writer.captions
}

/// Finds room in one picture for what two runs have to say. Of the second only what the first does not say.
pub(crate) fn captions_of_two(
    first: (&Layout, &dyn Session),
    second: (&Layout, &dyn Session),
    has_caption: &dyn Fn(EventId) -> bool,
    chunk: usize,
) -> [Vec<Caption>; 2] {
    let mut two = [Writer::new(first.0, first.1, chunk), Writer::new(second.0, second.1, chunk)];
    two[1].has_caption = Some(has_caption);
    let is_dense =
        [first.0, second.0].map(|layout| layout.weave.chunks.get(chunk).is_some_and(Chunk::is_dense));
    // Both write on one ground, each thing of the first before the same of the second.
    let mut turn = |writes: &dyn Fn(&mut Writer<'_>, bool)| {
        for (place, dense) in is_dense.into_iter().enumerate() {
            writes(&mut two[place], dense);
            let ground = std::mem::replace(&mut two[place].ground, Ground::new((0.0, 0.0, 0.0, 0.0)));
            two[1 - place].ground = ground;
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
            writer.arrows()
        }
    });
    two.map(|writer| writer.captions)
}
