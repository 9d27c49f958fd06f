//! The pictures of a question: the run that the student is given, and the evidence for the answer.

use std::fmt;

use itertools::Itertools;
use lightcone_diagram::{Flow, LayerKind, Scene, Sheet, Theme, svg_on};
use lightcone_formats::link::Document;
use lightcone_formats::picture::{Screen, Size};
use lightcone_labs::{Room, end};
use lightcone_sim::protocol::Start;
use lightcone_sim::recorded::is_sketch;

use super::{Part, Question};
use crate::marks::Marks;

/// The width in px below which time runs down.
const NARROW_PX: u32 = 560;

/// A run with the options that draw it.
#[derive(Clone)]
pub struct Figure {
    document: Document,
    start: Start,
    source: String,
    pub(super) marks: Marks,
    pub(super) caption: Option<String>,
}

/// The picture for a part, or for one choice of a part that takes several.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Evidence {
    pub part: usize,
    pub choice: Option<String>,
    pub figure: Figure,
}

impl fmt::Debug for Figure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Figure").field("source", &self.source).finish_non_exhaustive()
    }
}

impl PartialEq for Figure {
    fn eq(&self, other: &Figure) -> bool {
        self.document == other.document && self.marks == other.marks
    }
}

impl Question {
    /// The picture that shows the first mistake in `answers`. If there is none, it shows why they are right.
    pub fn evidence(&self, answers: &[String]) -> Option<&Figure> {
        let is_missed = |evidence: &&Evidence| {
            let part = &self.parts[evidence.part];
            let given = answers.get(evidence.part).map_or("", String::as_str);
            match &evidence.choice {
                Some(choice) => part.refutes(choice, given),
                None => !part.accepts(given),
            }
        };
        let missed = self.evidence.iter().filter(is_missed).collect_vec();
        // If each choice has a run of its own, that of a wrong choice would contradict a right answer.
        let has_one_run = self.evidence.iter().map(|it| &it.figure.source).all_equal();
        let fits_answer = |Evidence { part, choice, .. }: &&Evidence| {
            has_one_run || choice.iter().all(|choice| Part::includes(&self.parts[*part].answer, choice))
        };
        let candidates =
            if missed.is_empty() { self.evidence.iter().filter(fits_answer).collect() } else { missed };

        // A mark shows more than a sentence does.
        let marked = candidates.iter().find(|it| it.figure.marks != Marks::default());
        Some(&marked.or(candidates.first()).copied().or(self.evidence.first())?.figure)
    }
}

impl Figure {
    pub(super) fn new(document: Document, start: Start, source: String) -> Figure {
        Figure { document, start, source, marks: Marks::default(), caption: None }
    }

    pub fn run(&self) -> &Document {
        &self.document
    }

    /// The moves or the sketch, for a reader who cannot see the picture.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// The checker's reason, which the marks show.
    pub fn caption(&self) -> Option<&str> {
        self.caption.as_deref()
    }

    /// An SVG for a screen that has `width` px.
    pub fn picture(&self, width: u32, text_px: f64) -> Option<String> {
        let Document { scenario, view, .. } = &self.document;
        let lanes = f64::from(scenario.nodes.max(2));
        let flow = if width < NARROW_PX { Flow::TopToBottom } else { Flow::LeftToRight };
        let height_em = match (flow, is_sketch(scenario)) {
            _ if view.contains_key("as") => 28.0,
            (Flow::TopToBottom, true) => 38.0,
            (Flow::TopToBottom, false) => 44.0,
            (Flow::LeftToRight, true) => 3.0 + 5.6 * lanes,
            (Flow::LeftToRight, false) => 9.0 + 3.6 * lanes,
        };

        let room = Room { width: width.into(), height: height_em * text_px, flow, text_px };
        let (scene, part) = self.shapes(room)?;
        Some(svg_on(&scene, Theme::Auto, part, Some((room.width, room.height))))
    }

    /// The scene, and the range to draw along its time axis.
    pub(super) fn shapes(&self, room: Room) -> Option<(Scene, (f64, f64))> {
        let scenario = &self.document.scenario;
        let mut session = (self.start)(scenario.clone()).ok()?;
        session.run_until(scenario.until, u64::MAX);
        let now = end(&*session);

        let mut screen = Screen::of(&self.document.view, false).ok()?;
        screen.shows_sign = false;
        screen.picture.size = Size::Box(room.width as u32, room.height as u32);
        let view = &mut screen.picture.view;
        view.flow = room.flow;
        view.text_px = room.text_px;
        // Clients only start the moves, unless there is nobody else for a server to talk to.
        view.hidden_nodes
            .extend(scenario.node_set().iter().filter(|node| node.is_client() && scenario.nodes > 1));

        let (mut scene, sheet) = screen.still(&*session, now).shapes(&*session, now);
        scene.layers.retain(|layer| !layer.is(LayerKind::Now));
        if is_sketch(scenario) {
            // A sketch's times only give the order, and could be mistaken for a question's own numbers.
            scene.layers.retain(|layer| !layer.is(LayerKind::Axis));
        }

        let [left, top, width, height] = sheet.part;
        let part = match scene.flow {
            // The layout may leave a few px of the room unused, but figures have one width.
            Flow::LeftToRight => {
                let spare = room.width - Sheet::of(&scene, (left, left + width), None).size.0;
                (left, left + width + spare.max(0.0))
            }
            Flow::TopToBottom => (top, top + height),
        };
        self.marks.draw_on(&mut scene, part, room.text_px);
        Some((scene, part))
    }
}
