//! Fits an axis to values, and chooses its ticks.

use super::Axis;

#[derive(Clone, Debug, PartialEq)]
pub(super) struct FittedAxis {
    is_logarithmic: bool,
    /// The ends, as logarithms if the axis is logarithmic.
    ends: (f64, f64),
    /// The distance between ticks, in powers of ten if the axis is logarithmic.
    step: f64,
}

impl FittedAxis {
    /// The smallest range between round numbers that holds the values, with about `ticks` ticks.
    pub fn new(axis: &Axis, values: impl Iterator<Item = f64>, ticks: f64) -> FittedAxis {
        let is_logarithmic = axis.is_logarithmic;
        let values = values.filter_map(|value| scaled(value, is_logarithmic));
        let values = values.chain((!is_logarithmic).then_some(0.0)).map(|value| (value, value));
        let (least, most) = values.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1))).unwrap_or_default();
        FittedAxis::around(is_logarithmic, (least, most), ticks)
    }

    /// The range from the least value to the greatest, with about `ticks` ticks.
    pub fn tight(axis: &Axis, values: impl Iterator<Item = f64>, ticks: f64) -> FittedAxis {
        let values =
            values.filter_map(|value| scaled(value, axis.is_logarithmic)).map(|value| (value, value));
        let ends = values.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1))).unwrap_or_default();
        let round = FittedAxis::around(axis.is_logarithmic, ends, ticks);
        if ends.0 < ends.1 { FittedAxis { ends, ..round } } else { round }
    }

    fn around(is_logarithmic: bool, (least, most): (f64, f64), ticks: f64) -> FittedAxis {
        let rough = if most > least { most / ticks - least / ticks } else { 1.0 };
        let power = 10f64.powf(rough.log10().floor());
        let step = [1.0, 2.0, 5.0].into_iter().find(|factor| factor * power >= rough).unwrap_or(10.0) * power;
        let step = if is_logarithmic { step.max(1.0) } else { step };
        let from = (least / step).floor() * step;
        FittedAxis { is_logarithmic, ends: (from, ((most / step).ceil() * step).max(from + step)), step }
    }

    /// The position of a value as a fraction of the axis. `None` if the axis cannot represent the value.
    pub fn share(&self, value: f64) -> Option<f64> {
        let share = (scaled(value, self.is_logarithmic)? - self.ends.0) / (self.ends.1 - self.ends.0);
        share.is_finite().then_some(share)
    }

    /// The inverse of `share`.
    pub fn value(&self, share: f64) -> f64 {
        let at = self.ends.0 + share * (self.ends.1 - self.ends.0);
        if self.is_logarithmic { 10f64.powf(at) } else { at }
    }

    /// The round values in range, as (fraction of the axis, value). A short logarithmic axis also gets 2 and 5 times
    /// each power of ten.
    pub fn round_values(&self) -> Vec<(f64, f64)> {
        let is_short = self.is_logarithmic && self.ends.1 - self.ends.0 <= 2.0;
        let factors: &[f64] = if is_short { &[1.0, 2.0, 5.0] } else { &[1.0] };
        let first = (self.ends.0 / self.step).floor();
        let steps = (0..100).map(|tick| (first + f64::from(tick)) * self.step);
        let values = steps.map(|at| if self.is_logarithmic { 10f64.powf(at) } else { at });
        let values = values.flat_map(|value| factors.iter().map(move |factor| factor * value));
        let placed = values.filter_map(|value| Some((self.share(value)?, value)));
        placed.filter(|(share, _)| (-1e-6..=1.0 + 1e-6).contains(share)).collect()
    }

    /// The ticks, as (fraction of the axis, label).
    pub fn ticks(&self) -> impl Iterator<Item = (f64, String)> {
        let count = ((self.ends.1 - self.ends.0) / self.step).round().clamp(1.0, 100.0);
        (0..=count as u32).map(move |tick| {
            let at = self.ends.0 + self.step * f64::from(tick);
            let (value, precision) =
                if self.is_logarithmic { (10f64.powf(at), at) } else { (at, self.step.log10()) };
            let decimals = (-precision).ceil().max(0.0) as usize;
            let is_long = value.abs() >= 1e7 || decimals > 5;
            (
                f64::from(tick) / count,
                if is_long { format!("{value:.1e}") } else { format!("{value:.decimals$}") },
            )
        })
    }
}

fn scaled(value: f64, is_logarithmic: bool) -> Option<f64> {
    Some(if is_logarithmic { value.log10() } else { value }).filter(|value| value.is_finite())
}
