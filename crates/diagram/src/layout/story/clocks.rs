//! Puts clocks on a board: a deciding timer gets room in proportion to time, and each lane the ticks of its own clock.
//! Lengths are in em.

use lightcone_sim::ids::NodeId;
use lightcone_sim::order::Key;
use lightcone_sim::skew::{Skew, reading};
use lightcone_sim::time::{LocalNs, Ns};
use lightcone_sim::trace::Trace;

use crate::base::place::{Place, at};
use crate::content::cast::key_of;
use crate::content::waits::Wait;
use crate::layout::Layout;
use crate::layout::story::Fold;
use crate::layout::story::board::{Board, Part};
use crate::layout::ticks::nice_step;

/// The least distance between the ticks of a true clock, and of any clock.
const USUAL_GAP: f64 = 2.6;
const MIN_GAP: f64 = 0.25;

/// The clocks' marks on a whole board. Positions are in px.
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
    /// Whether the timer was set in a column that is not on the board.
    pub has_slid_off: bool,
    /// The start of the part that is drawn to scale, and its true duration.
    pub scale: Option<(f64, Ns)>,
}

impl Part {
    /// The true time that the column draws to scale: that of its deciding timer.
    fn scaled_time(&self, trace: &Trace) -> Option<(Key, Key)> {
        let wait = self.waits.first()?;
        let span = (key_of(trace, wait.set).max(self.after), key_of(trace, wait.end));
        (span.0.at < span.1.at).then_some(span)
    }

    /// Gives each mark after `drawn` its share of that time.
    pub fn share_time(&mut self, trace: &Trace, drawn: Key) {
        let Some((start, end)) = self.scaled_time(trace) else { return };
        let mut before = start.at;
        for stop in self.stops.iter_mut().filter(|stop| start < stop.at && stop.at <= end) {
            if stop.at > drawn {
                stop.share = stop.at.at.since(before).0 as f64 / end.at.since(start.at).0 as f64;
            }
            before = stop.at.at;
        }
    }

    fn bars(&self, trace: &Trace, board: &Board, em: f64) -> impl Iterator<Item = Bar> {
        let is_whole = self.stops.iter().map(|stop| stop.share).sum::<f64>() > 0.95;
        let placed = self.waits.iter().filter(|wait| self.stops.iter().any(|stop| stop.event == wait.end));
        placed.map(move |wait| {
            let [from, to] = [wait.set, wait.end].map(|id| board.x_of(key_of(trace, id)) * em);
            let time = self.scaled_time(trace).filter(|_| is_whole && wait.set.node == wait.end.node);
            let scale = time.map(|(start, end)| (from.max(self.from * em), end.at.since(start.at)));
            let has_slid_off =
                board.parts[0].fold() == Fold::Strip && key_of(trace, wait.set) <= board.parts[0].end;
            Bar { wait: wait.clone(), from, to, has_slid_off, scale }
        })
    }

    /// The stretches between the column's marks in which a clock is wrong.
    fn stretches(&self, trace: &Trace) -> Vec<Stretch> {
        let marks = self.stops.iter().map(|stop| (stop.at.at, stop.x));
        let points: Vec<(Ns, f64)> = [(self.after.at, self.from)].into_iter().chain(marks).collect();
        let all = points.windows(2).map(|pair| Stretch { from: pair[0], to: pair[1] });
        all.filter(|it| it.from.0 < it.to.0 && Skew::all(trace, Key::end_of(it.from.0)).next().is_some())
            .collect()
    }
}

/// Time passes evenly between two marks, each given by its time and position.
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

    /// A tick wherever the clock shows a multiple of `step`. None if they would run together.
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
        // A node may correct its clock in a step that is not drawn.
        all.filter(|tick| read(tick.at).abs_diff(tick.reading) < step as u64 / 100).collect()
    }
}

impl Layout {
    /// Each timer's bar, with two opposite corners. It stands before its lane, and the ticks after it.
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

            // Below a client's lane stand its calls.
            for &node in
                self.lanes.shown().iter().filter(|&&it| !it.is_client() || Skew::onset(trace, it).is_some())
            {
                clocks.ticks.extend(stretches.iter().flat_map(|it| it.ticks(trace, node, step, em)));
            }
        }
        clocks
    }
}
