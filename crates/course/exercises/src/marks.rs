//! Draws the evidence for an answer on a picture.

use std::rc::Rc;

use itertools::Itertools;
use lightcone_check::{Evidence, Relation, Verdict};
use lightcone_diagram::witness::{Effect, Extent, Precedence, Ring, Surface, Witness, witness};
use lightcone_diagram::{Flow, Geometry, Layer, LayerKind, Scene, Target};
use lightcone_sim::ids::{EventId, OpId};

/// Marks on the calls and events of a picture.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Marks {
    pub rings: Vec<Target>,
    /// Each arrow has a label, and points to the one that must come later.
    pub arrows: Vec<(Target, Target, String)>,
    /// These are numbered from 1.
    pub order: Vec<Target>,
}

impl Marks {
    pub fn around(events: impl IntoIterator<Item = EventId>) -> Marks {
        Marks { rings: events.into_iter().map(Target::Event).collect(), ..Marks::default() }
    }

    /// The order that explains a history, or the calls that contradict each other. `calls` are its operations.
    pub fn of_verdict(verdict: &Verdict, calls: &[OpId]) -> Marks {
        let bar = |index: u32| Target::Op(calls[index as usize]);
        match verdict {
            Verdict::Unknown(_) => Marks::default(),
            Verdict::Holds(points) => {
                Marks { order: points.iter().map(|point| bar(point.operation)).collect(), ..Marks::default() }
            }
            Verdict::Violated(Evidence { operations, cycle, .. }) => Marks {
                rings: operations.iter().map(|&index| bar(index)).collect(),
                arrows: cycle
                    .iter()
                    .map(|edge| (bar(edge.from), bar(edge.to), label(edge.relation)))
                    .collect(),
                order: Vec::new(),
            },
        }
    }

    /// `window` is the range that is drawn along the time axis.
    pub fn draw_on(&self, scene: &mut Scene, window: (f64, f64), text_px: f64) {
        if *self == Marks::default() {
            return;
        }

        let drawn = scene.layers.iter().flat_map(|layer| layer.shapes.iter());
        let extents = drawn.filter_map(|shape| Some((shape.target?, extent(&shape.geometry, scene.flow)?)));
        let extents = extents.collect_vec();
        let number = |target: &Target| extents.iter().position(|(it, _)| it == target).map(|it| it as u32);

        let ring = |operation| Ring { operation, tag: String::new(), title: String::new() };
        let edge = |(from, to, label): &(Target, Target, String)| {
            Some(Precedence {
                from: number(from)?,
                to: number(to)?,
                label: label.clone(),
                title: label.clone(),
            })
        };
        let order = self.order.iter().filter_map(number).collect_vec();
        let bars = order.iter().map(|&number| extents[number as usize].1).collect_vec();
        let places = [1.5, 0.2].into_iter().find_map(|gap| rising_places(&bars, gap * text_px));
        let point = |(rank, &operation): (usize, &u32)| Effect {
            operation,
            along: places.as_ref().map(|places| places[rank]),
            place: rank as u32 + 1,
        };
        let marks = Witness {
            rings: self.rings.iter().filter_map(number).unique().map(ring).collect(),
            edges: self.arrows.iter().filter_map(edge).collect(),
            points: order.iter().enumerate().map(point).collect(),
            text: String::new(),
        };

        let size = match scene.flow {
            Flow::LeftToRight => (scene.width, scene.height),
            Flow::TopToBottom => (scene.height, scene.width),
        };
        let surface = Surface { flow: scene.flow, text_px, size, window };
        let shapes = witness(&marks, &|number| Some(extents.get(number as usize)?.1), &surface);
        scene.layers.push(Layer { name: LayerKind::Witness.name(), chunk: 0, shapes: Rc::new(shapes) });
    }
}

/// A place within each bar, each at least `gap` px after the one before. `None` if the order goes against time.
fn rising_places(bars: &[Extent], gap: f64) -> Option<Vec<f64>> {
    let mut last = 0.0_f64;
    let place = |bar: &Extent| {
        last = last.max(bar.from) + gap;
        (last <= bar.to).then_some(last)
    };
    bars.iter().map(place).collect()
}

/// The bounds of a call's bar or an event's dot.
fn extent(geometry: &Geometry, flow: Flow) -> Option<Extent> {
    let [left, top, right, bottom] = match *geometry {
        Geometry::Rect { x, y, width, height, .. } => [x, y, x + width, y + height],
        Geometry::Circle { cx, cy, r } => [cx - r, cy - r, cx + r, cy + r],
        _ => return None,
    };
    Some(match flow {
        Flow::LeftToRight => Extent { from: left, to: right, near: top, far: bottom },
        Flow::TopToBottom => Extent { from: top, to: bottom, near: left, far: right },
    })
}

/// The label of an arrow from an operation to one that must come after it.
fn label(relation: Relation) -> String {
    match relation {
        Relation::WriteWrite => "overwritten by",
        Relation::WriteRead => "read by",
        Relation::ReadWrite => "misses",
        Relation::Session | Relation::RealTime | Relation::Causal => "before",
    }
    .to_owned()
}
