//! The areas that marks and texts have taken. The pass asks it whether a further one is clear.

use crate::layout::geometry::{Area, Line};

/// The least distance between an arrow and the centre of a dot that it passes.
const PASSING: f64 = 0.6;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// An event's dot, or the sign at the end of an arrow.
    Dot,
    /// The shaft or the head of an arrow of this round.
    Arrow(usize),
    Text,
    /// The room around a label of this round, in which another arrow would seem to be the label's own.
    Aura(usize),
}

#[derive(Debug, Default)]
pub(super) struct Taken {
    /// Each with the lower edge of it and of all before it, so that a search can stop early.
    all: Vec<(Kind, Area, f64)>,
}

impl Taken {
    pub fn add(&mut self, kind: Kind, area: Area) {
        self.all.push((kind, area, self.floor().max(area.y + area.reach().1)));
    }

    /// The lower edge of all that is taken.
    pub fn floor(&self) -> f64 {
        self.all.last().map_or(0.0, |&(.., floor)| floor)
    }

    pub fn count(&self) -> usize {
        self.all.len()
    }

    /// Forgets all but the first `count` areas.
    pub fn truncate(&mut self, count: usize) {
        self.all.truncate(count);
    }

    fn near(&self, area: &Area) -> impl Iterator<Item = (Kind, &Area)> {
        let top = area.y - area.reach().1 - PASSING;
        self.all
            .iter()
            .rev()
            .take_while(move |&&(.., floor)| floor > top)
            .map(|(kind, area, _)| (*kind, area))
    }

    pub fn is_clear_for_text(&self, text: &Area) -> bool {
        self.near(text).all(|(kind, other)| matches!(kind, Kind::Aura(_)) || !other.overlaps(text))
    }

    /// Whether an arrow stays out of the auras of other rounds, or an aura is free of their arrows.
    pub fn is_apart(&self, kind: Kind, area: &Area) -> bool {
        self.near(area).all(|(other_kind, other)| match (kind, other_kind) {
            (Kind::Arrow(one), Kind::Aura(two)) | (Kind::Aura(one), Kind::Arrow(two)) => {
                one == two || !other.overlaps(area)
            }
            _ => true,
        })
    }

    /// Arrows may cross each other. They keep clear of texts, and of the dots between their ends.
    pub fn is_clear_for_arrow(&self, line: Line) -> bool {
        let shaft = Area::along(line);
        self.near(&shaft).all(|(kind, other)| match kind {
            Kind::Text => !other.overlaps(&shaft),
            Kind::Dot => !passes(&shaft, other),
            Kind::Arrow(_) | Kind::Aura(_) => true,
        })
    }

    pub fn is_clear_of_texts(&self, area: &Area) -> bool {
        self.near(area).all(|(kind, other)| kind != Kind::Text || !other.overlaps(area))
    }

    pub fn is_clear_for_dot(&self, dot: &Area) -> bool {
        self.near(dot).all(|(kind, other)| match kind {
            Kind::Text => !other.overlaps(dot),
            Kind::Dot => other.x == dot.x && other.y != dot.y || !other.overlaps(dot),
            Kind::Arrow(_) => !passes(other, dot),
            Kind::Aura(_) => true,
        })
    }
}

/// Whether a shaft runs through a dot that lies between its ends.
fn passes(shaft: &Area, dot: &Area) -> bool {
    (dot.x - shaft.x).abs() < shaft.reach().0 - PASSING && shaft.distance((dot.x, dot.y)) < PASSING
}
