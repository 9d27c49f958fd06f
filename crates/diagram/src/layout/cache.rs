//! The results that a layout keeps from one scene to the next.

use std::rc::Rc;

use lightcone_sim::ids::NodeId;
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Map;

use crate::base::scene::{Layer, Shape};
use crate::base::view::Selected;
use crate::content::related::Related;
use crate::content::stamps::ClockCache;
use crate::content::status::Faults;
use crate::layout::bar_scale::Scale;
use crate::layout::labels::Caption;

/// What scenes of one layout have in common.
#[derive(Debug, Default)]
pub(crate) struct Cache {
    /// By name and chunk: the last shapes of a layer, and what they were drawn for.
    pub layers: Map<(&'static str, u32), CachedLayer>,
    pub captions: Map<u32, Rc<Vec<Caption>>>,
    /// The captions within the frame of a focus.
    pub framed: Option<Rc<Vec<Caption>>>,
    pub related: Option<(Selected, Option<Rc<Related>>)>,
    pub faults: Map<NodeId, Faults>,
    pub overview: Option<CachedWindow>,
    /// Clocks of events, as far as they were asked for.
    pub ghosts: ClockCache,
}

/// A layer as it was last drawn.
pub(crate) type CachedLayer = (LayerInputs, Rc<Vec<Shape>>);

/// What a layer was drawn for: while that is the same, so is the layer.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LayerInputs {
    /// The playhead, if anything in the layer depends on it.
    pub now: Option<Key>,
    pub selected: Option<Selected>,
}

/// A window that has been counted, and what it looked like.
#[derive(Clone, Debug)]
pub(crate) struct CachedWindow {
    pub window: (f64, f64),
    /// The playhead, where the future is hidden.
    pub until: Option<Key>,
    pub ground: Vec<Layer>,
    pub scale: Scale,
}

/// Layers as they were last drawn, by name and chunk, and for which playhead if they depend on it.
pub(super) type LayerCache = Map<(&'static str, u32), (Option<Key>, Rc<Vec<Shape>>)>;
