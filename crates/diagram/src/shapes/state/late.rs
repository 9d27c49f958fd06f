//! The layers that only scenes need. See [`LazyFn`].

use lightcone_sim::session::Session;

use crate::base::late::LazyFn;
use crate::base::scene::Layer;
use crate::base::view::Frame;
use crate::layout::Layout;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;
use crate::shapes::state::lanes::{reasons, spans};

/// What draws them.
#[derive(Clone, Copy)]
pub(crate) struct Layers {
    pub spans: fn(&mut Pen, &Layout, &Moment<'_>, (f64, f64)),
    pub reasons: fn(&mut Pen, &Layout, &Moment<'_>),
    pub tail: fn(&Layout, &dyn Session, &Frame) -> Option<Layer>,
}

static LAYERS: LazyFn<Layers> = LazyFn::new();

fn linked() -> Layers {
    Layers { spans, reasons, tail: Layout::state_of }
}

/// Makes a view's focus and pictures of state take effect. Only a program with the feature `split` needs to call it.
pub fn load_scenes() {
    crate::layout::late::load();
    LAYERS.load(linked());
}

/// What draws the layers, unless it is still to be loaded.
pub(crate) fn layers() -> Option<Layers> {
    LAYERS.or_linked(linked)
}
