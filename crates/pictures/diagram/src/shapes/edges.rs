//! Leaves out the texts that a window's edge would cut.

use std::rc::Rc;
use std::sync::LazyLock;

use crate::base::classes::LayerKind;
use crate::base::palette::rules;
use crate::base::place::PlacedText;
use crate::base::scene::{Geometry, Layer, Scene, Shape, Target};
use crate::base::view::Flow;
use crate::layout::geometry::Area;

/// Whether one of the window's two edges passes through `area`.
pub(crate) fn is_cut(flow: Flow, area: &Area, window: (f64, f64)) -> bool {
    let (from, to) = area.corners(flow);
    [window.0, window.1].into_iter().any(|edge| from.along + 0.5 < edge && edge < to.along - 0.5)
}

/// Removes the labels and numbers that the window's edges would cut.
pub(crate) fn drop_cut_words(layers: &mut [Layer], flow: Flow, window: (f64, f64)) {
    let kinds = [
        LayerKind::Labels,
        LayerKind::LabelsAbove,
        LayerKind::LengthWords,
        LayerKind::Axis,
        LayerKind::Breaks,
    ];
    let has_words = |layer: &&mut Layer| kinds.iter().any(|&kind| layer.is(kind));

    for layer in layers.iter_mut().filter(has_words) {
        layer.drop_cut_words(flow, window);
    }
}

impl Layer {
    /// Removes each text that the window's edges would cut, with all its parts. Never removes the playhead's time
    /// label. An unaffected layer keeps its `Rc`.
    pub fn drop_cut_words(&mut self, flow: Flow, window: (f64, f64)) {
        let is_cut = |shape: &&Shape| {
            shape.is_text_near(flow, window)
                && shape.target != Some(Target::Now)
                && shape.text_area().is_some_and(|area| is_cut(flow, &area, window))
        };

        let cut: Vec<&str> = self.shapes.iter().filter(is_cut).map(Shape::text_key).collect();
        if !cut.is_empty() {
            let whole = self.shapes.iter().filter(|shape| !cut.contains(&shape.text_key()));
            self.shapes = Rc::new(whole.cloned().collect());
        }
    }
}

impl Scene {
    /// The span along the time axis of each line of text that belongs to one of these marks, in px of the body.
    pub fn text_spans(&self, marks: &[Target]) -> Vec<(f64, f64)> {
        let shapes = self.layers.iter().flat_map(|layer| layer.shapes.iter());
        let own = shapes.filter(|shape| shape.target.is_some_and(|target| marks.contains(&target)));
        let corners = own.filter_map(Shape::text_area).map(|area| area.corners(self.flow));
        corners.map(|(from, to)| (from.along, to.along)).collect()
    }
}

impl Shape {
    /// The shape as a line of text in regular weight.
    pub(crate) fn words(&self) -> Option<PlacedText> {
        let &Geometry::Text { x, y, anchor, rotate, size, ref content } = &self.geometry else { return None };
        Some(PlacedText { x, y, anchor, rotate, size, bold: false, content: content.clone() })
    }

    /// Whether the shape is a text that may reach one of the window's edges. This cheap test avoids measuring most
    /// texts during scrolling.
    fn is_text_near(&self, flow: Flow, window: (f64, f64)) -> bool {
        let &Geometry::Text { x, y, size, ref content, .. } = &self.geometry else { return false };
        let along = flow.place(x, y).along;
        (along - window.0).abs().min((along - window.1).abs()) < size * (content.len() + 2) as f64
    }

    pub(crate) fn text_area(&self) -> Option<Area> {
        let words = self.words()?;
        Some(Area::of(&PlacedText { bold: is_bold(self), ..words }))
    }

    /// The part of a key that all lines of a text share with its leader line and its frame.
    pub(crate) fn text_key(&self) -> &str {
        self.key.split('~').next().unwrap_or_default()
    }
}

/// Whether the style sheet makes the shape bold, whatever weight the layout assumed.
fn is_bold(shape: &Shape) -> bool {
    static WEIGHTS: LazyLock<Weights> = LazyLock::new(|| Weights::of(rules()));
    WEIGHTS.is_bold(shape)
}

/// Each selector of a style sheet that sets a weight, as its classes and whether the weight is bold.
pub(crate) struct Weights(Vec<(String, bool)>);

impl Weights {
    pub fn of(css: &str) -> Weights {
        let mut weights = Vec::new();
        for (selectors, body) in css.lines().filter_map(|rule| rule.split_once('{')) {
            let Some((_, weight)) = body.split_once("font-weight: ") else { continue };
            let classes = selectors.split(',').filter_map(|selector| selector.split_once("text."));
            weights.extend(classes.map(|(_, classes)| (classes.trim().to_owned(), weight >= "600")));
        }
        Weights(weights)
    }

    pub fn is_bold(&self, shape: &Shape) -> bool {
        let has = |class: &str| shape.class.split(' ').any(|own| own == class);
        let matching = self.0.iter().rfind(|(classes, _)| classes.split('.').all(has));
        matching.is_some_and(|&(_, is_bold)| is_bold)
    }
}
