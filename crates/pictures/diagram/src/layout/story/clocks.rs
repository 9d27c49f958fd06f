//! Adds timer bars and clock ticks to a board, for runs in which durations matter. Lengths are in em.
//!
//! Distances in a story are normally not durations. The exception is the wait for a *deciding timer*: one whose timeout
//! leads to the column's outcome while a clock is wrong, or that ends a lease or a commit wait (`content/waits.rs`).
//! That wait is drawn as a bar, and the marks within it are spaced in proportion to time.

use lightcone_sim::Ns;
use lightcone_sim::order::Key;
use lightcone_sim::trace::Trace;

use crate::base::place::{Place, at};
use crate::content::cast::key_of;
use crate::content::waits::Wait;
use crate::layout::Layout;
use crate::layout::clock_ticks::{Tick, ticks};
use crate::layout::story::Fold;
use crate::layout::story::board::{Board, Part};

/// The clock ticks and timer bars of a whole board. Positions are in px.
#[derive(Debug, Default)]
pub(crate) struct Clocks {
    pub ticks: Vec<Tick>,
    pub bars: Vec<Bar>,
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

            let marks = part.marks.iter().map(|mark| (mark.at.at, mark.x));
            let points: Vec<(Ns, f64)> = [(part.after.at, part.from)].into_iter().chain(marks).collect();
            clocks.ticks.extend(ticks(trace, self.lanes.shown(), &points, em));
        }
        clocks
    }
}
