//! Draws how a run ends before and after an edit, as one scene: a board with a title for each, one above the other.

use std::fmt::Write;
use std::rc::Rc;

use lightcone_sim::ask::Endings;
use lightcone_sim::{Session, decimal, rules};

use crate::base::classes::{Class, LayerKind};
use crate::base::place::{PlacedText, at, px};
use crate::base::scene::{Geometry, Layer, Scene};
use crate::base::text::{BOLD, LEADING, wrap};
use crate::base::view::{Flow, Frame, Space, View};
use crate::layout::Layout;
use crate::layout::story::headings::{LINES, row};
use crate::layout::story::pair;
use crate::shapes::pen::Pen;

/// The space before a name, in em.
const INDENT: f64 = 0.9;

#[derive(Debug)]
#[non_exhaustive]
pub struct BothEndings {
    /// All shapes are in the body. The scene exceeds its room if the smallest type needs more.
    pub scene: Scene,
    /// The boards before and after the edit, each in its own coordinates.
    pub boards: [Layout; 2],
    /// The required texts that have no room.
    pub unplaced: Vec<String>,
}

impl BothEndings {
    /// Draws both boards. `after` is the edited run, for which `endings` were computed.
    pub fn draw(
        endings: &Endings,
        after: &dyn Session,
        view: &View,
        (width, height): (f64, f64),
    ) -> BothEndings {
        let half = view.flow.place(width, (height / 2.0).floor());
        let space =
            Space { along_px: half.along, across_px: half.across, px_per_s: Layout::natural_zoom(after) };
        let boards = pair::lay(endings, after, view, space);

        let mut scene = Scene {
            width,
            height: 0.0,
            gutter: 0.0,
            flow: Flow::LeftToRight,
            title: "Both endings".to_owned(),
            desc: endings.sentence.clone(),
            heads: Vec::new(),
            layers: Vec::new(),
        };
        let mut unplaced = Vec::new();
        for (((layout, now), session), name) in
            boards.iter().zip([&*endings.before, after]).zip(&endings.names)
        {
            let frame = Frame::at(*now);
            unplaced.extend(layout.unplaced(session, &frame));
            let short = if rules::sign(session).is_some() { "Without the rule" } else { "After the change" };
            scene.append_name([name, short], layout);
            scene.append_board(&layout.scene(session, &frame));
        }
        BothEndings { scene, boards: boards.map(|(layout, _)| layout), unplaced }
    }
}

fn wrapped(text: &str, em: f64, width: f64) -> Vec<String> {
    wrap(text, em * BOLD, width - 1.5 * INDENT * em)
}

impl Scene {
    /// Writes the title of the next board: in the corner above horizontal lanes, and otherwise in lines of its own.
    fn append_name(&mut self, [name, short]: [&str; 2], board: &Layout) {
        let em = board.view.text_px;
        let is_down = board.view.flow == Flow::TopToBottom;
        let width = if is_down { self.width } else { board.gutter };
        let mut lines = wrapped(name, em, width);
        if lines.len() > LINES {
            lines = wrapped(short, em, width);
        }

        let mut pen = Pen::new(Flow::LeftToRight);
        if self.height > 0.0 {
            pen.line("rule", "ending-rule", at(0.0, 0.0), at(self.width, 0.0));
        }
        for (index, line) in lines.iter().enumerate() {
            let y = (1.2 + LEADING * index as f64) * em;
            let words = PlacedText { x: INDENT * em, y, ..PlacedText::unplaced(line.as_str(), em, true) };
            pen.words(format!("line~{index}"), "ending-name", &words);
        }
        self.append(&Layer { name: "ending", chunk: 0, shapes: Rc::new(pen.shapes) }, (0.0, 0.0));
        if is_down {
            self.height += (row(lines.len()) * em).ceil();
        }
    }

    fn append_board(&mut self, board: &Scene) {
        let along = |px: f64| board.flow.xy(at(px, 0.0));
        // A board goes on past its outcome, so its last event is not the important one. Omit the layer that emphasizes
        // that event.
        board
            .layers
            .iter()
            .filter(|layer| !layer.is(LayerKind::Current))
            .for_each(|layer| self.append(layer, along(board.gutter)));
        for mut heads in board.names().iter().cloned() {
            // Drop the count of texts that were left out, since the board's name stands in the same corner.
            Rc::make_mut(&mut heads.shapes).retain(|shape| !shape.has(Class::LeftOut));
            self.append(&heads, (0.0, 0.0));
        }
        if let Some((tail, _)) = board.tail() {
            self.append(tail, along(board.flow.place(board.width, board.height).along));
        }

        let (wider, higher) = along(board.gutter + board.tail().map_or(0.0, |(_, length)| length));
        self.width = self.width.max((board.width + wider).floor());
        self.height += (board.height + higher).ceil();
    }

    /// Adds a layer whose origin is at this offset from the scene's lower left corner.
    fn append(&mut self, layer: &Layer, (right, down): (f64, f64)) {
        let mut shapes = layer.shapes.to_vec();
        shapes.iter_mut().for_each(|shape| shift(&mut shape.geometry, [right, self.height + down]));
        self.layers.push(Layer {
            name: layer.name,
            chunk: self.layers.len() as u32,
            shapes: Rc::new(shapes),
        });
    }
}

fn shift(geometry: &mut Geometry, by: [f64; 2]) {
    let coordinates: Vec<&mut f64> = match geometry {
        Geometry::Line { x1, y1, x2, y2 } => vec![x1, y1, x2, y2],
        Geometry::Circle { cx: x, cy: y, .. } | Geometry::Rect { x, y, .. } | Geometry::Text { x, y, .. } => {
            vec![x, y]
        }
        Geometry::Rects(rects) => rects.iter_mut().flat_map(|rect| &mut rect[..2]).collect(),
        Geometry::Lines(lines) => lines.iter_mut().flatten().collect(),
        Geometry::Path(path) => {
            *path = shifted_path(path, by);
            return;
        }
    };
    for (coordinate, by) in coordinates.into_iter().zip(by.iter().cycle()) {
        *coordinate = px(*coordinate + by);
    }
}

/// Moves SVG path data by the offset `by`. Assumes that each absolute command takes only pairs of x and y, which holds
/// for those that a [`Pen`] writes.
fn shifted_path(path: &str, by: [f64; 2]) -> String {
    let is_command = |letter: char| letter.is_ascii_alphabetic();
    let mut shifted = String::new();
    for (command, numbers) in path.matches(is_command).zip(path.split(is_command).skip(1)) {
        shifted += command;
        if command.starts_with(|letter: char| letter.is_ascii_lowercase()) {
            shifted += numbers;
            continue;
        }
        for (index, number) in numbers.split(' ').filter_map(decimal::read).enumerate() {
            let _ = write!(shifted, "{}{}", if index > 0 { " " } else { "" }, px(number + by[index % 2]));
        }
    }
    shifted
}
