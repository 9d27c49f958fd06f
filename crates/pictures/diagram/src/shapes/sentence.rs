//! Writes a sentence below an exported picture.

use std::rc::Rc;

use crate::base::classes::LayerKind;
use crate::base::place::{PlacedText, at};
use crate::base::scene::{Layer, Scene};
use crate::base::text::{LEADING, wrap_bold};
use crate::base::view::Flow;
use crate::layout::tail::EDGE;
use crate::shapes::pen::Pen;

impl Scene {
    /// The px that [`Scene::append_sentence`] adds to a picture that is `wide` px wide.
    pub fn height_of_sentence(text: &str, em: f64, wide: f64) -> f64 {
        ((wrap_bold(text, em, wide - 2.0 * EDGE * em).len() as f64 * LEADING + EDGE) * em).ceil()
    }

    /// Makes the scene taller, and writes `text` below it. `wide` is the width of the whole picture.
    pub fn append_sentence(&mut self, text: &str, em: f64, wide: f64) {
        self.append_lines("answer-sentence", text, em, wide);
    }

    /// Like [`Scene::append_sentence`], in the colour of faults.
    pub fn append_warning(&mut self, text: &str, em: f64, wide: f64) {
        self.append_lines("head-condition", text, em, wide);
    }

    fn append_lines(&mut self, class: &'static str, text: &str, em: f64, wide: f64) {
        let added = Scene::height_of_sentence(text, em, wide);
        let top = match self.flow {
            Flow::LeftToRight => self.height,
            Flow::TopToBottom => self.gutter + self.tail().map_or(0.0, |(_, size)| size),
        };

        let mut pen = Pen::new(Flow::LeftToRight);
        if self.flow == Flow::TopToBottom {
            // `Scene::tail` reads the tail's size from the layer's first shape, so this rectangle must come first.
            pen.rect(class, "tail-ground", at(0.0, self.gutter), at(self.width, top + added), 0.0);
            let tail = self.heads.pop_if(|layer| layer.is(LayerKind::Tail));
            pen.shapes.extend(tail.iter().flat_map(|tail| tail.shapes.iter().cloned()));
        }
        for (number, line) in wrap_bold(text, em, wide - 2.0 * EDGE * em).into_iter().enumerate() {
            let y = top + (1.2 + LEADING * number as f64) * em;
            let words = PlacedText { x: EDGE * em, y, ..PlacedText::unplaced(line, em, true) };
            pen.words(format!("{class}~{number}"), class, &words);
        }

        let shapes = Rc::new(pen.shapes);
        if self.flow == Flow::TopToBottom {
            self.heads.push(Layer { name: LayerKind::Tail.name(), chunk: 0, shapes });
        } else {
            self.height += added;
            self.heads.insert(0, Layer { name: class, chunk: 0, shapes });
        }
    }
}
