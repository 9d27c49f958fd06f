//! Adds timer bars and clock ticks to a board, for runs in which durations matter. Lengths are in em.
//!
//! Distances in a story are normally not durations. The exception is the wait for a *deciding timer*: one whose timeout
//! leads to the column's outcome while a clock is wrong, or that ends a lease or a commit wait (`content/waits.rs`).
//! That wait is drawn as a bar, and the marks within it are spaced in proportion to time.
//!
//! While any clock is wrong, lanes also get ticks at regular readings of their own node's clock. If B's clock runs
//! twice as fast as A's, B's ticks are twice as dense.

use lightcone_sim::order::Key;
use lightcone_sim::skew::{Skew, reading};
use lightcone_sim::trace::Trace;
use lightcone_sim::{LocalNs, NodeId, Ns};

use crate::base::place::{Place, at};
use crate::content::cast::key_of;
use crate::content::waits::Wait;
use crate::layout::Layout;
use crate::layout::story::Fold;
use crate::layout::story::board::{Board, Part};
use crate::layout::ticks::nice_step;

/// The minimum distance between a correct clock's ticks in a column's longest `Stretch`, which determines the interval
/// between ticks. Ticks that would be closer than `MIN_GAP` are not drawn at all.
const USUAL_GAP: f64 = 2.6;
const MIN_GAP: f64 = 0.25;

/// The clock ticks and timer bars of a whole board. Positions are in px.
#[derive(Debug, Default)]
pub(crate) struct Clocks {
    pub ticks: Vec<Tick>,
    pub bars: Vec<Bar>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Tick {
    pub node: NodeId,
    pub x: f64,
    pub at: Ns,
    pub reading: LocalNs,
    pub is_wrong: bool,
}

#[derive(Debug)]
pub(crate) struct Bar {
    pub wait: Wait,
    pub from: f64,
    pub to: f64,
    /// Whether the timer was set in a column that has slid off, so that the bar's real start is not shown.
    pub has_slid_off: bool,
    /// The position from which the bar is drawn to scale, and the simulated time that passes from there to its end.
    /// `None` if the bar is not to scale.
    pub scale: Option<(f64, Ns)>,
}

impl Part {
    /// The span that the column draws to scale: the wait for its deciding timer, as far as it lies in this column.
    fn scaled_time(&self, trace: &Trace) -> Option<(Key, Key)> {
        let wait = self.waits.first()?;
        let span = (key_of(trace, wait.set).max(self.after), key_of(trace, wait.end));
        (span.0.at < span.1.at).then_some(span)
    }

    /// Sets `share` for each mark within the span that is drawn to scale. Marks up to `drawn` are left alone, because
    /// the reader has seen them and they must not move.
    pub(crate) fn share_time(&mut self, trace: &Trace, drawn: Key) {
        let Some((start, end)) = self.scaled_time(trace) else { return };
        let mut before = start.at;
        for mark in self.marks.iter_mut().filter(|mark| start < mark.at && mark.at <= end) {
            if mark.at > drawn {
                mark.share = mark.at.at.since(before).0 as f64 / end.at.since(start.at).0 as f64;
            }
            before = mark.at.at;
        }
    }

    fn bars(&self, trace: &Trace, board: &Board, em: f64) -> impl Iterator<Item = Bar> {
        let is_whole = self.marks.iter().map(|mark| mark.share).sum::<f64>() > 0.95;
        let placed = self.waits.iter().filter(|wait| self.marks.iter().any(|mark| mark.event == wait.end));
        placed.map(move |wait| {
            let [from, to] = [wait.set, wait.end].map(|id| board.x_of(key_of(trace, id)) * em);
            let time = self.scaled_time(trace).filter(|_| is_whole && wait.set.node == wait.end.node);
            let scale = time.map(|(start, end)| (from.max(self.from * em), end.at.since(start.at)));
            let has_slid_off =
                board.parts[0].fold() == Fold::Strip && key_of(trace, wait.set) <= board.parts[0].end;
            Bar { wait: wait.clone(), from, to, has_slid_off, scale }
        })
    }

    /// The intervals between the column's consecutive marks at whose start some node's clock is wrong.
    fn stretches(&self, trace: &Trace) -> Vec<Stretch> {
        let placed = self.marks.iter().map(|mark| (mark.at.at, mark.x));
        let points: Vec<(Ns, f64)> = [(self.after.at, self.from)].into_iter().chain(placed).collect();
        let all = points.windows(2).map(|pair| Stretch { from: pair[0], to: pair[1] });
        all.filter(|it| it.from.0 < it.to.0 && Skew::all(trace, Key::end_of(it.from.0)).next().is_some())
            .collect()
    }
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

impl Layout {
    /// Each timer bar, with two opposite corners of its rectangle. A bar lies above its lane, or to the left if time
    /// runs down. The ticks are on the other side.
    pub(crate) fn timer_bars(&self) -> impl Iterator<Item = (&Bar, (Place, Place))> {
        let em = self.view.text_px;
        self.tail.clocks.bars.iter().filter_map(move |bar| {
            let lane = self.lanes.across(bar.wait.set.node)?;
            Some((bar, (at(bar.from, lane - 1.85 * em), at(bar.to, lane - 0.45 * em))))
        })
    }

    pub(super) fn clocks_of(&self, trace: &Trace, board: &Board) -> Clocks {
        let em = self.view.text_px;
        let mut clocks = Clocks::default();
        for part in &board.parts {
            clocks.bars.extend(part.bars(trace, board, em));

            let stretches = part.stretches(trace);
            let Some(widest) = stretches.iter().max_by(|one, other| one.length().total_cmp(&other.length()))
            else {
                continue;
            };
            let step =
                nice_step((USUAL_GAP * widest.duration() / widest.length()).clamp(1e6, 1e15)) as LocalNs;
            if stretches.iter().map(Stretch::duration).sum::<f64>() < step as f64 {
                continue;
            }

            // A client's calls are drawn where the ticks would go, so it gets ticks only if its own clock is ever
            // wrong.
            for &node in
                self.lanes.shown().iter().filter(|&&it| !it.is_client() || Skew::onset(trace, it).is_some())
            {
                clocks.ticks.extend(stretches.iter().flat_map(|it| it.ticks(trace, node, step, em)));
            }
        }
        clocks
    }
}
