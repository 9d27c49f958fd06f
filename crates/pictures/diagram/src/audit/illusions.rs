//! Finds the arrows that suggest something that did not happen.

use std::fmt;

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{NodeId, decimal};

use crate::audit::collisions::DOTS;
use crate::audit::reading::AuditedShape;
use crate::base::classes::{Class, LayerKind};
use crate::base::scene::{Geometry, Scene, Shape, Target, shapes};
use crate::layout::geometry::{Area, Line};

/// Half the width of a shaft, in px.
const HALF_SHAFT: f64 = 1.0;

/// An arrow's tip seems to touch a lane if it is closer than this, as a fraction of the font size of the lanes' names.
const TOUCHING_DISTANCE_EM: f64 = 0.5;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Illusion {
    /// The arrow runs through the dot of a third node, which seems to forward the message.
    ThroughDot { message: MsgId, event: EventId },
    /// The message is in flight, held or lost, but its arrow ends on a lane.
    FalseArrival { message: MsgId, lane: NodeId },
    /// A delivered message's arrow crosses a partition's wall where that has no gap.
    ThroughWall { message: MsgId },
}

impl fmt::Display for Illusion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Illusion::ThroughDot { message, event } => write!(f, "{message} runs through the dot of {event}"),
            Illusion::FalseArrival { message, lane } => write!(f, "{message} seems to arrive at {lane}"),
            Illusion::ThroughWall { message } => write!(f, "{message} crosses a wall without a gap"),
        }
    }
}

struct Dot {
    event: EventId,
    centre: (f64, f64),
    radius: f64,
}

impl Dot {
    fn of(shape: &Shape) -> Option<Dot> {
        let Some(Target::Event(event)) = shape.target else { return None };
        let bounds = shape.has_any(&DOTS).then(|| AuditedShape::of(shape).bounds())?;
        let (wide, high) = bounds.reach();
        Some(Dot { event, centre: (bounds.x, bounds.y), radius: wide.min(high) })
    }

    /// Whether `shaft` runs through this dot. A shaft that begins or ends at the dot, as at its own send or receive
    /// event, does not count.
    fn is_passed_by(&self, shaft: Line) -> bool {
        let line = Area::along(shaft);
        let reach = self.radius + HALF_SHAFT;
        let is_away = |end| Area::point(end).distance(self.centre) >= reach;
        line.distance(self.centre) < reach && is_away(shaft.from) && is_away(shaft.to)
    }
}

/// Lists the illusions of a space-time diagram, those of faint arrows too. Reads only the scene's shapes.
pub fn illusions(scene: &Scene) -> Vec<Illusion> {
    let across = |(x, y)| scene.flow.place(x, y).across;
    let dots: Vec<Dot> = shapes(scene).filter_map(Dot::of).collect();
    let lane = |shape: &Shape| match shape.target? {
        Target::Lane(node) if shape.has(Class::Lane) => Some((node, across(as_line(shape)?.from))),
        _ => None,
    };
    let lanes: Map<NodeId, f64> = shapes(scene).filter_map(lane).collect();
    let name = shapes(scene).filter(|shape| shape.has(Class::HeadName)).find_map(Shape::words);
    let touching = TOUCHING_DISTANCE_EM * name.map_or(12.0, |name| name.size);

    let areas =
        |class| shapes(scene).filter(move |shape| shape.has(class)).flat_map(outlines).collect::<Vec<_>>();
    let [walls, gaps] = [Class::Wall, Class::Gate].map(areas);

    let mut found = Set::new();
    for layer in &scene.layers {
        let is_under_way = matches!(
            layer.kind(),
            Some(LayerKind::UnderWay | LayerKind::FirstRunUnderWay | LayerKind::SecondRunUnderWay)
        );
        for shape in layer.shapes.iter().filter(|shape| shape.has(Class::Arrow) && !shape.has(Class::Far)) {
            let Some((Target::Message(message), shaft)) = shape.target.zip(as_line(shape)) else { continue };
            // A message to its own sender travels along the lane.
            if across(shaft.from) == across(shaft.to) {
                continue;
            }

            let lies_between = |dot: &&Dot| {
                let [from, to] = [shaft.from, shaft.to].map(|end| across(end) - across(dot.centre));
                from * to < 0.0 && dot.event.node != message.node
            };
            let passed = dots.iter().filter(lies_between).filter(|dot| dot.is_passed_by(shaft));
            found.extend(passed.map(|dot| Illusion::ThroughDot { message, event: dot.event }));

            let crossings = walls.iter().filter_map(|wall| wall.clip(shaft)).map(|within| within.point(0.5));
            let is_closed = |point| gaps.iter().all(|gap| gap.distance(point) > 0.0);
            if shape.has(Class::Delivered) && crossings.into_iter().any(is_closed) {
                found.insert(Illusion::ThroughWall { message });
            }

            let is_stopped = shape.has_any(&[Class::Held, Class::Dropped, Class::Cut]);
            if is_stopped || is_under_way {
                let touches = |end, lane: f64| (across(end) - lane).abs() < touching;
                let touched =
                    lanes.iter().filter(|&(_, &at)| touches(shaft.to, at) && !touches(shaft.from, at));
                found.extend(touched.map(|(&lane, _)| Illusion::FalseArrival { message, lane }));
            }
        }
    }
    found.iter().copied().collect()
}

/// The bounds of each closed outline of a path that has only absolute points.
fn outlines(shape: &Shape) -> Vec<Area> {
    let Geometry::Path(path) = &shape.geometry else { return Vec::new() };
    let bounds = |outline: &str| {
        let numbers: Vec<f64> = outline.split(['L', 'Z', 'z', ' ']).filter_map(decimal::read).collect();
        Area::enclosing(numbers.as_chunks().0.iter().map(|&[x, y]| Area::point((x, y))))
    };
    path.split('M').skip(1).map(bounds).collect()
}

fn as_line(shape: &Shape) -> Option<Line> {
    let Geometry::Line { x1, y1, x2, y2 } = shape.geometry else { return None };
    Some(Line { from: (x1, y1), to: (x2, y2) })
}
