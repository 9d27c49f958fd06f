//! The spots for texts where time runs across. Arrows are steep there, so a text stands level, beside its arrow or its dot.
//! The areas are in the coordinates of the pass: a text's height is their width. Lengths are in em.

use super::labels::{PITCH, Side, Spot, half_size};
use crate::base::text::{widest, wrap_into};
use crate::layout::geometry::{Area, Line};

/// A text that is narrower than this stays in one line.
const SHORT: f64 = 6.0;
/// The distances between a text and its arrow. The larger one clears a head or a cross.
const LIFTS: [f64; 2] = [0.2, 0.6];
/// A label's positions between two lanes, in the order of preference.
const SHIFTS: [f64; 5] = [0.5, 0.8, 0.2, 1.0, 0.0];

/// A text's lines in a bay of this height.
pub(super) fn form(words: &str, room: f64) -> Vec<String> {
    let most = ((room / PITCH) as usize).clamp(1, 3);
    let mut forms = (1..=most).map(|count| wrap_into(words, count));
    forms.find(|lines| widest(lines) <= SHORT).unwrap_or_else(|| wrap_into(words, most))
}

/// Half a text's height, and half its width with some air.
fn half(lines: &[String]) -> (f64, f64) {
    let (wide, high) = half_size(lines);
    (high, wide + 0.1)
}

/// The spots within `bay` before an arrow, which is `Side::Above`, or after it.
pub(super) fn spots(arrow: Line, bay: (f64, f64), side: Side, lines: &[String]) -> Vec<Spot<'_>> {
    let half = half(lines);
    let (near, far) = (arrow.from.0.min(arrow.to.0), arrow.from.0.max(arrow.to.0));
    let row = |x: f64| arrow.point((x.clamp(near, far) - arrow.from.0) / (arrow.to.0 - arrow.from.0)).1;
    let spare = bay.1 - bay.0 - 2.0 * half.0;

    let places =
        LIFTS.into_iter().flat_map(|lift| SHIFTS.map(|shift| (lift, bay.0 + half.0 + spare * shift)));
    let spot = |(lift, x): (f64, f64)| {
        let [one, other] = [x - half.0, x + half.0].map(row);
        let y =
            if side == Side::Above { one.min(other) - lift - half.1 } else { one.max(other) + lift + half.1 };
        Spot::centred(Area::upright(x, y, half.0, half.1), lines, false)
    };
    places.filter(|&(_, x)| spare >= 0.0 && near < x + half.0 && x - half.0 < far).map(spot).collect()
}

/// The spots in `bay` next to a point at one of its edges: centred on it, after it and before it.
pub(super) fn beside((x, y): (f64, f64), bay: (f64, f64), lines: &[String]) -> Vec<Spot<'_>> {
    let half = half(lines);
    let x = if x < bay.0 { bay.0 + 0.25 + half.0 } else { bay.1 - 0.25 - half.0 };
    let shifts = [0.0, half.1 - 0.4, half.1 + 0.3, -half.1 - 0.3];
    let spot = |shift| Spot::centred(Area::upright(x, y + shift, half.0, half.1), lines, false);
    shifts.into_iter().filter(|_| 2.0 * half.0 + 0.25 <= bay.1 - bay.0).map(spot).collect()
}
