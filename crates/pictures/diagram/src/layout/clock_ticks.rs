//! While any clock is wrong, a story's lanes get ticks at regular readings of their own node's clock. If B's clock runs
//! twice as fast as A's, B's ticks are twice as dense. Lengths are in em.

use lightcone_sim::order::Key;
use lightcone_sim::skew::{Skew, reading};
use lightcone_sim::trace::Trace;
use lightcone_sim::{LocalNs, NodeId, Ns};

use crate::layout::ticks::nice_step;

/// The minimum distance between a correct clock's ticks in the longest `Stretch`, which determines the interval
/// between ticks. Ticks that would be closer than `MIN_GAP` are not drawn at all.
const USUAL_GAP: f64 = 2.6;
const MIN_GAP: f64 = 0.25;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Tick {
    pub node: NodeId,
    pub x: f64,
    pub at: Ns,
    pub reading: LocalNs,
    pub is_wrong: bool,
}

/// The ticks between consecutive marks, each given as (time, position). All have one interval.
pub(crate) fn ticks(trace: &Trace, lanes: &[NodeId], marks: &[(Ns, f64)], em: f64) -> Vec<Tick> {
    let stretches = marks.windows(2).map(|pair| Stretch { from: pair[0], to: pair[1] });
    let stretches: Vec<Stretch> = stretches
        .filter(|it| it.from.0 < it.to.0 && Skew::all(trace, Key::end_of(it.from.0)).next().is_some())
        .collect();
    let Some(widest) = stretches.iter().max_by(|one, other| one.length().total_cmp(&other.length())) else {
        return Vec::new();
    };
    let step = nice_step((USUAL_GAP * widest.duration() / widest.length()).clamp(1e6, 1e15)) as LocalNs;
    if stretches.iter().map(Stretch::duration).sum::<f64>() < step as f64 {
        return Vec::new();
    }

    // A client's calls are drawn where the ticks would go, so it gets ticks only if its own clock is ever wrong.
    let nodes = lanes.iter().filter(|&&it| !it.is_client() || Skew::onset(trace, it).is_some());
    nodes.flat_map(|&node| stretches.iter().flat_map(move |it| it.ticks(trace, node, step, em))).collect()
}

/// The interval between two consecutive marks, each given as (time, position). Time passes linearly within it.
#[derive(Clone, Copy)]
struct Stretch {
    from: (Ns, f64),
    to: (Ns, f64),
}

impl Stretch {
    fn length(&self) -> f64 {
        self.to.1 - self.from.1
    }

    fn duration(&self) -> f64 {
        self.to.0.since(self.from.0).0 as f64
    }

    /// One tick wherever `node`'s clock reads a multiple of `step`. Empty if the ticks would be too close to tell
    /// apart.
    fn ticks(self, trace: &Trace, node: NodeId, step: LocalNs, em: f64) -> Vec<Tick> {
        let read = |at| reading(trace, node, Key::end_of(at)).unwrap_or_default();
        let (first, last) = (read(self.from.0), read(self.to.0.since(Ns(1))));
        let gone = last.saturating_sub(first) as f64;
        if gone <= 0.0 || self.length() * step as f64 / gone < MIN_GAP {
            return Vec::new();
        }

        let counts = first.saturating_sub(1).div_euclid(step) + 1..=last.div_euclid(step);
        let all = counts.map(|count| {
            let part = (count * step - first) as f64 / gone;
            let at = self.from.0 + Ns((part * self.duration()) as u64);
            let is_wrong = Skew::of(trace, node, Key::end_of(at)).is_some();
            Tick { node, x: (self.from.1 + part * self.length()) * em, at, reading: count * step, is_wrong }
        });
        // The ticks are interpolated, but the node may have corrected its clock at an event that is not drawn. Drop
        // each tick that disagrees with the clock's actual reading.
        all.filter(|tick| read(tick.at).abs_diff(tick.reading) < step as u64 / 100).collect()
    }
}
