//! Shortens the gaps between the times of a script: long faults, and idle time.

use std::cmp::Reverse;

use lightcone_sim::scenario::Latency;
use lightcone_sim::{Ns, Scenario};

use super::edit::Edit;
use super::size::ORDINARY_LATENCY;
use crate::script;

/// The length that remains of a gap that is shortened to 0 percent.
const CLOSED_GAP_LENGTH: Ns = Ns::ms(20);

/// Gaps that are not closed entirely shrink by multiples of this time, so that later faults keep their timing relative
/// to typical heartbeats.
const GAP_SHRINK_STEP: Ns = Ns::ms(100);

/// The percentages of a gap's length to try keeping, in order. From 6% on, each fraction is about the square root of
/// the one before, which makes a binary search on a logarithmic scale. The shortest come first, because short runs are
/// cheap.
const KEPT_GAP_PERCENTAGES: [u64; 7] = [0, 6, 25, 50, 71, 84, 92];

#[derive(Clone, Copy)]
struct Gap {
    end: Ns,
    length: Ns,
}

/// Returns the gaps that end by the time `fails`, in time order. If the run fails at its very end, that includes the
/// gap between the script's last time and that end.
fn gaps(scenario: &Scenario, fails: Ns) -> Vec<Gap> {
    let times = scenario.script.iter().flat_map(|entry| [entry.at, script::last_time(entry)]);
    let mut times: Vec<Ns> = times.chain([Ns::ZERO, scenario.until]).filter(|&at| at <= fails).collect();
    times.sort_unstable();
    times.windows(2).map(|pair| Gap { end: pair[1], length: pair[1] - pair[0] }).collect()
}

/// Returns edits for the gaps longer than `least`: first one that shortens them all, then edits for each gap, longest
/// first.
pub(super) fn edits(scenario: &Scenario, fails: Ns, least: Ns) -> Vec<Edit> {
    let mut long: Vec<_> =
        gaps(scenario, fails).into_iter().enumerate().filter(|(_, gap)| gap.length > least).collect();
    long.sort_by_key(|(_, gap)| Reverse(gap.length));

    let all = (long.len() > 1).then_some(Edit::LimitGaps(least));
    let each = long
        .into_iter()
        .flat_map(|(gap, _)| KEPT_GAP_PERCENTAGES.map(|percent| Edit::ShortenGap { gap, percent }));
    all.into_iter().chain(each).collect()
}

pub(super) fn limit(scenario: &mut Scenario, fails: Ns, most: Ns) {
    for gap in gaps(scenario, fails).into_iter().rev().filter(|gap| gap.length > most) {
        take_from(scenario, gap, gap.length - most, GAP_SHRINK_STEP);
    }
}

pub(super) fn shorten(scenario: &mut Scenario, fails: Ns, index: usize, percent: u64) -> Option<()> {
    let gap = *gaps(scenario, fails).get(index)?;
    match percent {
        0 => take_from(scenario, gap, gap.length.since(CLOSED_GAP_LENGTH), Ns::ms(1)),
        _ => take_from(scenario, gap, Ns(gap.length.0 / 100 * (100 - percent)), GAP_SHRINK_STEP),
    }
    Some(())
}

fn take_from(scenario: &mut Scenario, gap: Gap, time: Ns, unit: Ns) {
    shift(scenario, gap.end, |at| at.since(Ns(time.0 / unit.0 * unit.0)));
}

/// If the latency exceeds `ORDINARY_LATENCY`, lowers it to that, and scales the script's times down by the same factor.
pub(super) fn speed_up(scenario: &mut Scenario) {
    let mean = match scenario.network.latency {
        Latency::Constant(latency) => latency,
        Latency::Uniform { min, max } => Ns(min.0.midpoint(max.0)),
        _ => return,
    };
    if mean > ORDINARY_LATENCY {
        let until = scenario.until;
        let faster = |at: Ns| (u128::from(at.0) * u128::from(ORDINARY_LATENCY.0)).div_ceil(mean.0.into());
        shift(scenario, Ns::ZERO, |at| Ns(faster(at) as u64));
        scenario.network.latency = Latency::Constant(ORDINARY_LATENCY);
        // Keep the run's length, because the protocol's timeouts are not scaled.
        scenario.until = until;
    }
}

/// Moves all times at or after `from`, the run's end too.
pub(super) fn shift(scenario: &mut Scenario, from: Ns, moved: impl Fn(Ns) -> Ns) {
    let moved = |at: Ns| if at >= from { moved(at) } else { at };
    for entry in &mut scenario.script {
        entry.at = moved(entry.at);
        if let Some(Some(until)) = script::end_of(&mut entry.action) {
            *until = moved(*until).max(entry.at);
        }
    }
    scenario.until = moved(scenario.until);
}
