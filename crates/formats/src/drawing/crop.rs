//! Removes the words that a picture of a part of a run does not show. An SVG only clips them, so its text would keep them.

use std::rc::Rc;

use lightcone_diagram::text::bold_width;
use lightcone_diagram::{Geometry, Scene, Shape, Sheet};

use super::{Bounds, Form, bounds};

pub(crate) fn remove_hidden_words(scene: &mut Scene, part: (f64, f64)) {
    let [x, y, wide, high] = Sheet::of(scene, part, None).part;
    let is_hidden = |shape: &Shape| {
        bounds_of_words(shape).is_some_and(|[left, top, right, bottom]| {
            right < x || left > x + wide || bottom < y || top > y + high
        })
    };

    for layer in scene.layers.iter_mut().filter(|layer| layer.shapes.iter().any(is_hidden)) {
        layer.shapes = Rc::new(layer.shapes.iter().filter(|shape| !is_hidden(shape)).cloned().collect());
    }
}

/// `None` unless the shape is a text, or has a title.
fn bounds_of_words(shape: &Shape) -> Option<Bounds> {
    if shape.is_for_author() || shape.title.is_none() && !matches!(shape.geometry, Geometry::Text { .. }) {
        return None;
    }

    Some(match Form::of(shape)?.1 {
        Form::Text(text) => {
            let width = bold_width(&text.content, text.size);
            let corners = [(0.0, -text.size), (width, -text.size), (0.0, 0.0), (width, 0.0)];
            bounds(corners.map(|(along, below)| text.point(width, along, below)))
        }
        form => form.bounds(),
    })
}
