//! The scene as plain values: a list of shapes in painter's order, for the page and for files alike.
//!
//! A scene says nothing of colours or fonts: a shape carries semantic classes, and [`css`](crate::palette::css)
//! gives them their look in a light and in a dark theme.

use std::fmt::Write;
use std::rc::Rc;

use lightcone_sim::NodeId;
use lightcone_sim::ids::{EntryId, EventId, MsgId, OpId, TimerId};

use crate::base::classes::{Class, LayerKind};
use crate::base::view::Flow;

/// A picture of a run at one moment.
///
/// A scene has two parts, each with its own origin. The **body** scrolls along the time axis. The **heads** (the lanes'
/// names, roles and clocks) stay fixed. When time runs left to right, the heads fill a gutter left of the body and
/// share its y. When time runs top to bottom, they fill a strip above the body and share its x.
#[derive(Clone, Debug, PartialEq)]
pub struct Scene {
    /// Width of the body in px.
    pub width: f64,
    /// Height of the body in px.
    pub height: f64,
    /// The size of the heads in px: their width if time runs left to right, and otherwise their height.
    pub gutter: f64,
    pub flow: Flow,
    pub title: String,
    /// A description in a few sentences, for screen readers.
    pub desc: String,
    /// The lanes' heads, in coordinates of their own. The last layer may be the [tail](Scene::tail).
    pub heads: Vec<Layer>,
    /// The body, in painter's order.
    pub layers: Vec<Layer>,
}

impl Scene {
    /// Sentences for the author about the texts and state pictures that have no room.
    pub fn remarks(&self) -> Vec<String> {
        let own = shapes(self).filter(|shape| shape.is_for_author());
        let mut remarks: Vec<String> = own.filter_map(|shape| shape.title.clone()).collect();
        remarks.dedup();
        remarks
    }

    pub fn names(&self) -> &[Layer] {
        &self.heads[..self.heads.len() - usize::from(self.tail().is_some())]
    }

    /// Returns the layer of state pictures at the lanes' ends, and its length along the time axis in px. The layer
    /// stays fixed like the heads and uses their coordinates, starting at the end of the gutter. The renderer must
    /// shift it by the visible length of the body.
    pub fn tail(&self) -> Option<(&Layer, f64)> {
        let layer = self.heads.last().filter(|layer| layer.is(LayerKind::Tail))?;
        let Geometry::Rect { width, height, .. } = layer.shapes.first()?.geometry else { return None };
        Some((layer, self.flow.place(width, height).along))
    }
}

/// A group of shapes. A layer that is unchanged since the layout's previous scene shares its `Rc`, so a renderer can
/// compare pointers and skip it.
#[derive(Clone, Debug)]
pub struct Layer {
    /// The name, such as `lanes` or `arrows`. Also gives the group's CSS class: `layer-lanes`.
    pub name: &'static str,
    /// The chunk of the time axis, for layers that are split into chunks. (name, chunk) is unique in a scene.
    pub chunk: u32,
    pub shapes: Rc<Vec<Shape>>,
}

impl PartialEq for Layer {
    fn eq(&self, other: &Layer) -> bool {
        self.name == other.name
            && self.chunk == other.chunk
            && (Rc::ptr_eq(&self.shapes, &other.shapes) || self.shapes == other.shapes)
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Shape {
    /// A key for rendering keyed lists. It is unique within the layer, and stable between scenes.
    pub key: String,
    pub geometry: Geometry,
    /// Semantic CSS classes, such as `lane thick` or `arrow cut`. Test for one with [`Shape::has`].
    pub class: String,
    /// An index into the palette of epochs, below `palette::EPOCHS`. Rendered as a class such as `e3`.
    pub epoch: Option<u8>,
    /// The object that the shape represents, if the user can point at it.
    pub target: Option<Target>,
    /// Tooltip and accessible name.
    pub title: Option<String>,
}

impl Shape {
    /// Whether only the maker of the picture needs the shape. Such a shape's title is a [remark](Scene::remarks).
    pub fn is_for_author(&self) -> bool {
        self.has(Class::ForAuthor)
    }

    /// The value of the `class` attribute: the semantic classes, plus the class of the epoch's hue.
    pub fn classes(&self) -> String {
        match self.epoch {
            Some(hue) => format!("{} e{hue}", self.class),
            None => self.class.clone(),
        }
    }
}

/// Primitives that both SVG and canvas support. Coordinates and lengths are in px.
#[derive(Clone, Debug, PartialEq)]
pub enum Geometry {
    Line {
        x1: f64,
        y1: f64,
        x2: f64,
        y2: f64,
    },
    /// SVG path data (absolute and relative M, L, H, V, C, Q, A, Z).
    Path(String),
    Circle {
        cx: f64,
        cy: f64,
        r: f64,
    },
    Rect {
        x: f64,
        y: f64,
        width: f64,
        height: f64,
        /// The corner radius.
        rx: f64,
    },
    /// A batch of rectangles in one style, each as `[x, y, width, height]`.
    Rects(Vec<[f64; 4]>),
    /// A batch of lines in one style, each as `[x1, y1, x2, y2]`.
    Lines(Vec<[f64; 4]>),
    Text {
        x: f64,
        /// The baseline at the anchor.
        y: f64,
        anchor: Anchor,
        /// Degrees clockwise about (x, y).
        rotate: f64,
        size: f64,
        content: String,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anchor {
    Start,
    Middle,
    End,
}

impl Geometry {
    /// Converts `Rects` or `Lines` to a single SVG path. Returns `None` for other variants.
    pub fn as_path(&self) -> Option<String> {
        let mut path = String::new();
        match self {
            Geometry::Rects(rects) => {
                for &[x, y, width, height] in rects {
                    let _ = write!(path, "M{x} {y}h{width}v{height}h{}z", -width);
                }
            }
            Geometry::Lines(lines) => {
                for &[x1, y1, x2, y2] in lines {
                    let _ = write!(path, "M{x1} {y1}L{x2} {y2}");
                }
            }
            _ => return None,
        }
        Some(path)
    }
}

impl Anchor {
    /// The value of SVG's `text-anchor`.
    pub const fn name(self) -> &'static str {
        match self {
            Anchor::Start => "start",
            Anchor::Middle => "middle",
            Anchor::End => "end",
        }
    }
}

/// The object that a shape represents, for clicks and drags.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Target {
    /// An event's mark, or the ring that shows a violation at that event.
    Event(EventId),
    /// A message's arrow, or a fold of routine messages that begins with this message.
    Message(MsgId),
    /// The end of a message's arrow: dragging it along the time axis moves the arrival.
    Head(MsgId),
    Lane(NodeId),
    /// A pending timer, drawn at its due time.
    Timer(TimerId),
    Op(OpId),
    /// A script entry: a partition's band, a cut's mark, a crash, a note, ….
    Entry(EntryId),
    /// The edge at which a band begins: dragging it moves the entry.
    Begin(EntryId),
    /// The edge at which a band ends: dragging it changes the end time.
    End(EntryId),
    /// The playhead's line and time label, which can be dragged.
    Now,
}

/// The shapes of a scene, heads and body, in painter's order.
pub fn shapes(scene: &Scene) -> impl Iterator<Item = &Shape> {
    scene.layers.iter().chain(&scene.heads).flat_map(|layer| layer.shapes.iter())
}
