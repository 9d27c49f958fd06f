//! The results that a layout keeps from one scene to the next.

use std::rc::Rc;

use lightcone_sim::NodeId;
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Map;

use crate::base::scene::{Layer, Shape, Target};
use crate::base::view::Selected;
use crate::content::related::Related;
use crate::content::stamps::ClockCache;
use crate::content::status::Faults;
use crate::layout::bar_scale::Scale;
use crate::layout::placer::Page;

#[derive(Debug, Default)]
pub(crate) struct Cache {
    /// Each layer's last shapes and their inputs, by (name, chunk).
    pub layers: Map<(&'static str, u32), CachedLayer>,
    /// The placed pages, by the px at which they begin.
    pub pages: Map<u32, Rc<Page>>,
    /// The shapes of those marks in a story that look the same at every later playhead position.
    pub finished: Map<Target, Vec<Shape>>,
    pub related: Option<(Selected, Option<Rc<Related>>)>,
    pub faults: Map<NodeId, Faults>,
    pub overview: Option<CachedWindow>,
    pub ghosts: ClockCache,
}

pub(crate) type CachedLayer = (LayerInputs, Rc<Vec<Shape>>);

/// A layer's cache key. The layer is redrawn when this changes.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LayerInputs {
    /// The playhead, if anything in the layer depends on it.
    pub now: Option<Key>,
    pub selected: Option<Selected>,
}

#[derive(Clone, Debug)]
pub(crate) struct CachedWindow {
    pub window: (f64, f64),
    /// The playhead, if the future is hidden.
    pub until: Option<Key>,
    pub ground: Vec<Layer>,
    pub violations: Layer,
    pub scale: Scale,
}

/// Each layer's last shapes by (name, chunk), with the playhead if the layer depends on it.
pub(super) type LayerCache = Map<(&'static str, u32), (Option<Key>, Rc<Vec<Shape>>)>;
