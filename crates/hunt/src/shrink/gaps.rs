//! Shortens the gaps between the times of a script: long faults, and idle time.

use std::cmp::Reverse;

use lightcone_sim::scenario::{Latency, Scenario};
use lightcone_sim::time::Ns;

use super::edit::Edit;
use super::size::ORDINARY_LATENCY;
use crate::script;

/// The length of a closed gap.
const CLOSED: Ns = Ns::ms(20);

/// Other gaps shrink by multiples of this time, so that faults keep their place between usual heartbeats.
const UNIT: Ns = Ns::ms(100);

/// The percentages of a gap that are kept in turn. Each is about the root of the one before, so they make a binary
/// search in the logarithm of the length. Short runs are cheap, and come first.
const SHARES: [u64; 7] = [0, 6, 25, 50, 71, 84, 92];

#[derive(Clone, Copy)]
struct Gap {
    end: Ns,
    length: Ns,
}

/// The gaps that end by the time `fails`, in their order. A run that is judged at its end has one before that end.
fn gaps(scenario: &Scenario, fails: Ns) -> Vec<Gap> {
    let times = scenario.script.iter().flat_map(|entry| [entry.at, script::last_time(entry)]);
    let mut times: Vec<Ns> = times.chain([Ns::ZERO, scenario.until]).filter(|&at| at <= fails).collect();
    times.sort_unstable();
    times.windows(2).map(|pair| Gap { end: pair[1], length: pair[1] - pair[0] }).collect()
}

/// Returns edits of the gaps that exceed `least`: first of all at once, then of each, from the longest.
pub(super) fn edits(scenario: &Scenario, fails: Ns, least: Ns) -> Vec<Edit> {
    let mut long: Vec<_> =
        gaps(scenario, fails).into_iter().enumerate().filter(|(_, gap)| gap.length > least).collect();
    long.sort_by_key(|(_, gap)| Reverse(gap.length));

    let all = (long.len() > 1).then_some(Edit::LimitGaps(least));
    let each = long.into_iter().flat_map(|(gap, _)| SHARES.map(|percent| Edit::ShortenGap { gap, percent }));
    all.into_iter().chain(each).collect()
}

pub(super) fn limit(scenario: &mut Scenario, fails: Ns, most: Ns) {
    for gap in gaps(scenario, fails).into_iter().rev().filter(|gap| gap.length > most) {
        take_from(scenario, gap, gap.length - most, UNIT);
    }
}

pub(super) fn shorten(scenario: &mut Scenario, fails: Ns, place: usize, percent: u64) -> Option<()> {
    let gap = *gaps(scenario, fails).get(place)?;
    match percent {
        0 => take_from(scenario, gap, gap.length.since(CLOSED), Ns::ms(1)),
        _ => take_from(scenario, gap, Ns(gap.length.0 / 100 * (100 - percent)), UNIT),
    }
    Some(())
}

fn take_from(scenario: &mut Scenario, gap: Gap, time: Ns, unit: Ns) {
    shift(scenario, gap.end, |at| at.since(Ns(time.0 / unit.0 * unit.0)));
}

/// Makes a slow latency ordinary, and the script faster by the same factor.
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
        // Timeouts take as long as before.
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
