//! Measures the parts of a figure that distract a class.

use lightcone_diagram::{Class, Geometry, Scene, Shape, shapes};

/// The total length of the lines that tie labels to their marks, in px.
pub(super) fn leaders_px(scene: &Scene) -> f64 {
    let length = |shape: &Shape| match shape.geometry {
        Geometry::Line { x1, y1, x2, y2 } => ((x2 - x1) * (x2 - x1) + (y2 - y1) * (y2 - y1)).sqrt(),
        _ => 0.0,
    };
    shapes(scene).filter(|shape| shape.has(Class::Leader)).map(length).sum()
}
