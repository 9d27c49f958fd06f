//! The spots at which a text can stand where time runs down: a label along its arrow, and a note beside its dot. Lengths are in em.

use crate::base::place::PlacedText;
use crate::base::scene::Anchor;
use crate::base::text::{BOLD, widest, wrap_evenly, wrap_into};
use crate::layout::geometry::{Area, Line};

/// The height of one line's letters, and the distance between the lines of a label.
const LETTERS: f64 = 1.04;
pub(super) const PITCH: f64 = 1.1;
/// The sine of the steepest arrow that can carry a label.
const MAX_SLOPE: f64 = 0.66;
/// The distances between a label and its arrow. The larger ones clear a head or a cross, and a violation's ring.
const LIFTS: [f64; 3] = [0.14, 0.45, 1.0];
/// A label's positions within the room that its bay leaves, in the order of preference.
const SHIFTS: [f64; 5] = [0.5, 0.25, 0.75, 0.0, 1.0];

/// A shorter arrow has a level label.
pub(super) const SHORT: f64 = 1.5;

/// A text's lines, with the area that they would take.
pub(super) struct Spot<'a> {
    pub area: Area,
    lines: &'a [String],
    anchor: Anchor,
    /// Whether time runs down, so that `area` is in the coordinates of the page.
    is_down: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Side {
    Above,
    Below,
    /// Level, before the start of a very short arrow.
    AtStart,
    /// Level, below the arrow's end: for an arrow that is too short or too steep. Above a short one, if that is taken.
    AtEnd,
}

pub(super) fn half_size(lines: &[String]) -> (f64, f64) {
    (widest(lines) * BOLD / 2.0, (LETTERS + PITCH * (lines.len().max(1) - 1) as f64) / 2.0)
}

/// The ways to break a text for a bay of this width: into the fewest lines, and into one more.
pub(super) fn forms(words: &str, room: f64) -> Vec<Vec<String>> {
    let fewest = wrap_evenly(words, BOLD, room - 0.2);
    let narrower = wrap_into(words, fewest.len() + 1);
    let is_worth_it = widest(&fewest) > room / 2.0 && widest(&narrower) < widest(&fewest) * 0.8;
    [fewest].into_iter().chain(is_worth_it.then_some(narrower)).collect()
}

/// The spots within `bay` for an arrow's label.
pub(super) fn spots(arrow: Line, bay: (f64, f64), side: Side, lines: &[String]) -> Vec<Spot<'_>> {
    match side {
        Side::Above | Side::Below => return along(arrow, bay, side, lines).collect(),
        Side::AtStart => return beside(arrow.from, bay, lines).collect(),
        Side::AtEnd => {}
    }

    let half = half_size(lines);
    let x = arrow.to.0.min(bay.1 - half.0).max(bay.0 + half.0);
    let spot =
        |y| Spot { area: Area::upright(x, y, half.0, half.1), lines, anchor: Anchor::Middle, is_down: true };
    let is_at_end = bay.0 - 1.0 < arrow.to.0 && arrow.to.0 < bay.1 + 1.0;
    let below = [0.55, 1.0].map(|away| arrow.to.1 + away + half.1);
    let above = ((arrow.to.0 - arrow.from.0).abs() < SHORT).then_some(arrow.from.1 - 0.3 - half.1);
    below.into_iter().chain(above).map(spot).filter(|_| is_at_end).collect()
}

fn along(arrow: Line, bay: (f64, f64), side: Side, lines: &[String]) -> impl Iterator<Item = Spot<'_>> {
    let (left, right) =
        if arrow.from.0 < arrow.to.0 { (arrow.from, arrow.to) } else { (arrow.to, arrow.from) };
    let turn @ (cos, sin) = Area::along(Line { from: left, to: right }).turn;
    let half = half_size(lines);
    let reach = Area { x: 0.0, y: 0.0, half, turn }.reach().0;
    let spare = bay.1 - bay.0 - 2.0 * reach;

    let places = LIFTS.into_iter().flat_map(|lift| SHIFTS.map(|shift| (lift, shift)));
    places.filter(move |_| spare >= 0.0 && sin.abs() <= MAX_SLOPE).filter_map(move |(lift, shift)| {
        let x = bay.0 + reach + spare * shift;
        let away = (half.1 + lift) / cos * if side == Side::Above { -1.0 } else { 1.0 };
        let y = left.1 + (x - left.0) * sin / cos + away;
        let is_on_arrow = left.0 < x - half.0 / 2.0 && x + half.0 / 2.0 < right.0;
        is_on_arrow.then_some(Spot {
            area: Area { x, y, half, turn },
            lines,
            anchor: Anchor::Middle,
            is_down: true,
        })
    })
}

/// The spots in `bay` beside a point at its left or right edge: level with it, just below and just above.
pub(super) fn beside(
    (x, y): (f64, f64),
    bay: (f64, f64),
    lines: &[String],
) -> impl Iterator<Item = Spot<'_>> {
    let half = half_size(lines);
    let (x, anchor) =
        if x < bay.0 { (bay.0 + 0.2 + half.0, Anchor::Start) } else { (bay.1 - 0.2 - half.0, Anchor::End) };
    let fits = 2.0 * half.0 + 0.2 <= bay.1 - bay.0 + 1e-6;
    let shifts =
        [0.0, half.1 - LETTERS / 2.0, half.1 + 0.1, -half.1 - 0.15].into_iter().filter(move |_| fits);
    shifts.map(move |shift| Spot {
        area: Area::upright(x, y + shift, half.0, half.1),
        lines,
        anchor,
        is_down: true,
    })
}

impl<'a> Spot<'a> {
    pub fn centred(area: Area, lines: &'a [String], is_down: bool) -> Spot<'a> {
        Spot { area, lines, anchor: Anchor::Middle, is_down }
    }

    pub fn texts(&self) -> Vec<PlacedText> {
        let Area { x, y, half, turn: (cos, sin) } = self.area;
        let ((x, y), half) = if self.is_down { ((x, y), half) } else { ((y, x), (half.1, half.0)) };
        let along = match self.anchor {
            Anchor::Start => -half.0,
            Anchor::Middle => 0.0,
            Anchor::End => half.0,
        };
        let line = |(row, content): (usize, &String)| {
            let down = 0.86 + PITCH * row as f64 - half.1;
            PlacedText {
                x: x + along * cos - down * sin,
                y: y + along * sin + down * cos,
                anchor: self.anchor,
                rotate: sin.atan2(cos).to_degrees(),
                ..PlacedText::unplaced(content.as_str(), 1.0, true)
            }
        };
        self.lines.iter().enumerate().map(line).collect()
    }
}
