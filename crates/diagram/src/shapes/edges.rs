//! Leaves out the texts that a window's edge would cut.

use std::rc::Rc;

use crate::base::place::PlacedText;
use crate::base::scene::{Geometry, Layer, Shape};
use crate::base::view::Flow;
use crate::layout::geometry::Area;

/// Whether one of the window's two edges passes through `area`.
pub(crate) fn is_cut(flow: Flow, area: &Area, window: (f64, f64)) -> bool {
    let (from, to) = area.corners(flow);
    [window.0, window.1].into_iter().any(|edge| from.along + 0.5 < edge && edge < to.along - 0.5)
}

/// Removes each text that the window's edges would cut, with all its parts. Unaffected layers keep their `Rc`.
pub(crate) fn drop_cut_words(layers: &mut [Layer], flow: Flow, window: (f64, f64)) {
    let is_cut = |shape: &&Shape| shape.words().is_some_and(|words| is_cut(flow, &Area::of(&words), window));
    let has_words = |layer: &&mut Layer| {
        matches!(layer.name, "labels" | "said" | "op-words" | "length-words" | "axis" | "breaks")
    };

    for layer in layers.iter_mut().filter(has_words) {
        let cut: Vec<&str> = layer.shapes.iter().filter(is_cut).map(Shape::text_key).collect();
        if !cut.is_empty() {
            let whole = layer.shapes.iter().filter(|shape| !cut.contains(&shape.text_key()));
            layer.shapes = Rc::new(whole.cloned().collect());
        }
    }
}

impl Shape {
    /// The shape as a line of text in regular weight.
    pub(crate) fn words(&self) -> Option<PlacedText> {
        let &Geometry::Text { x, y, anchor, rotate, size, ref content } = &self.geometry else { return None };
        Some(PlacedText { x, y, anchor, rotate, size, bold: false, content: content.clone() })
    }

    /// The part of a key that all lines of a text share with its leader line and its frame.
    pub(crate) fn text_key(&self) -> &str {
        self.key.split('~').next().unwrap_or_default()
    }
}
