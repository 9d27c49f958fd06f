//! The lazily linked layers for state pictures. See `LazyFn`.

use lightcone_sim::session::Session;

use crate::base::late::LazyFn;
use crate::base::scene::Layer;
use crate::base::view::Frame;
use crate::layout::Layout;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;
use crate::shapes::state::lanes::{reasons, spans};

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

/// Enables a view's focus and state pictures. Needed only with the feature `split`.
pub fn load_scenes() {
    crate::layout::late::load();
    LAYERS.load(linked());
}

pub(crate) fn layers() -> Option<Layers> {
    LAYERS.or_linked(linked)
}
