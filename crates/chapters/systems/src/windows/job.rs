//! The Dataflow model, without any networking: assigns events to windows, merges sessions, and emits panes.

use lightcone_sim::Ns;
use lightcone_sim::sorted::Map;

use super::{Op, Pane, Params, Time, Timing, Window};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Sum {
    pub(super) all: u64,
    /// The part of `all` that has been added since the window's last pane.
    pub(super) unreported: u64,
    /// The log offset of the event that started this window's early-pane timer, if one is running.
    pub(super) trigger: Option<usize>,
}

/// The worker's state. A checkpoint is a copy of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Job {
    /// The number of log entries read.
    pub(super) offset: usize,
    pub(super) watermark: Time,
    pub(super) windows: Map<Window, Sum>,
    pub(super) panes: u64,
    /// The panes that the sink has not confirmed.
    pub(super) outbox: Vec<Pane>,
    /// The sum of the events that came too late.
    pub(super) dropped: u64,
    /// The total of all expired windows.
    pub(super) closed: u64,
}

impl Job {
    pub(super) fn read(&mut self, params: &Params, entry: Op) {
        match entry {
            Op::Event(value, time) => self.add(params, u64::from(value), time),
            Op::Watermark(time) => self.advance(params, time),
        }
        self.offset += 1;
    }

    fn add(&mut self, params: &Params, value: u64, time: Time) {
        let own = window_of(params, time);
        if is_expired(params, own, self.watermark) {
            self.dropped += value;
            return;
        }

        // Merge overlapping windows. Only sessions can grow this way, since different fixed windows never overlap.
        let mut window = own;
        let mut sum = Sum { all: value, unreported: value, trigger: None };
        self.windows.retain(|other, part| {
            let overlaps = other.start < own.end && own.start < other.end;
            if overlaps {
                window = Window { start: window.start.min(other.start), end: window.end.max(other.end) };
                sum.all += part.all;
                sum.unreported += part.unreported;
                sum.trigger = sum.trigger.into_iter().chain(part.trigger).min();
            }
            !overlaps
        });

        sum.trigger = sum.trigger.or((params.early != Ns::ZERO).then_some(self.offset));
        self.windows.insert(window, sum);
        if window.end <= self.watermark {
            self.fire(params, window, Timing::Late);
        }
    }

    fn advance(&mut self, params: &Params, time: Time) {
        let is_passed = |window: &Window| self.watermark < window.end && window.end <= time;
        for window in self.windows.keys().copied().filter(is_passed).collect::<Vec<_>>() {
            self.fire(params, window, Timing::OnTime);
        }
        self.watermark = self.watermark.max(time);
        self.windows.retain(|window, sum| {
            let is_expired = is_expired(params, *window, self.watermark);
            self.closed += if is_expired { sum.all } else { 0 };
            !is_expired
        });
    }

    /// Returns the window whose early-pane timer was started by the event at `offset`.
    pub(super) fn triggered_by(&self, offset: usize) -> Option<Window> {
        self.windows.iter().find(|(_, sum)| sum.trigger == Some(offset)).map(|(window, _)| *window)
    }

    pub(super) fn fire(&mut self, params: &Params, window: Window, timing: Timing) {
        let Some(state) = self.windows.get_mut(&window) else { return };
        let sum = if params.discarding { state.unreported } else { state.all };
        state.unreported = 0;
        state.trigger = None;

        self.panes += 1;
        self.outbox.push(Pane { number: self.panes, window, sum, timing });
    }

    /// Returns the sum of all events read, including dropped ones.
    pub(super) fn total(&self) -> u64 {
        self.dropped + self.closed + self.windows.values().map(|sum| sum.all).sum::<u64>()
    }
}

/// An event's own window, before any merge.
pub(super) fn window_of(params: &Params, time: Time) -> Window {
    let length = u64::from(params.window);
    let start = if params.sessions { time.0 } else { time.0 - time.0 % length };
    Window { start: Time(start), end: Time(start + length) }
}

pub(super) fn is_expired(params: &Params, window: Window, watermark: Time) -> bool {
    window.end.0 + u64::from(params.lateness) <= watermark.0
}
