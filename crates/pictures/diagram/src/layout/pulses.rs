//! Places the marks for folded routine messages.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::trace::{EventKind, Trace};

use crate::content::fold::{Folds, Stretch};
use crate::layout::event_layout::EventLayout;
use crate::layout::lanes::Lanes;
use crate::layout::measures::CHUNK;
use lightcone_sim::sorted;

/// The mark for a series of folded messages, or for one part of a long series.
#[derive(Clone, Debug)]
pub(crate) struct Pulse {
    pub stretch: Stretch,
    pub lane: usize,
    pub x: f64,
    /// Whether the messages are retries rather than routine messages.
    pub is_retry: bool,
    /// The offset from the lane in an overlay, in px. See `Arrow::lift`.
    pub lift: f64,
}

/// A series longer than this many px gets several marks, so that one is always visible.
const MAX_PULSE_LENGTH_PX: f64 = 280.0;

/// Places the marks of all folded series, sorted by position.
pub(crate) fn pulses(folds: &Folds, trace: &Trace, lanes: &Lanes, event_layout: &EventLayout) -> Vec<Pulse> {
    let mut pulses = Vec::new();
    for stretch in &folds.stretches {
        let Some(lane) = trace.nodes().index(stretch.node) else { continue };
        let Some(record) = trace.lane(stretch.node) else { continue };
        if lanes.across_at(lane).is_none() {
            continue;
        }
        let mut open: Option<(Pulse, f64)> = None;
        for index in stretch.events.0..=stretch.events.1 {
            let (Some(x), Some(event)) =
                (event_layout.event(lane, index), record.events.get(index as usize - 1))
            else {
                continue;
            };
            let sends = trace.sends(EventId { node: stretch.node, index });
            if event.kind != EventKind::Timer || sends.is_empty() {
                continue;
            }
            let id = MsgId::new(stretch.node, sends.start);
            let summary = folds.summary(lane, id);
            let epoch = summary.and_then(|summary| summary.epoch);
            let is_retry = summary.is_some_and(|summary| !summary.routine);
            let fits = open.as_ref().is_some_and(|(pulse, from)| {
                x - from < MAX_PULSE_LENGTH_PX && pulse.stretch.epoch == epoch && pulse.is_retry == is_retry
            });
            if !fits {
                pulses.extend(open.take().map(|(pulse, _)| pulse));
                let part = Stretch {
                    first: id,
                    epoch,
                    rounds: 0,
                    messages: 0,
                    from: event.key.instant(),
                    ..stretch.clone()
                };
                open = Some((Pulse { stretch: part, lane, x, is_retry, lift: 0.0 }, x));
            }
            if let Some((pulse, from)) = &mut open {
                pulse.stretch.rounds += 1;
                pulse.stretch.messages += sends.len() as u32;
                pulse.stretch.to = event.key.instant();
                pulse.x = (*from + x) / 2.0;
            }
        }
        pulses.extend(open.map(|(pulse, _)| pulse));
    }
    for pulse in &mut pulses {
        // Move the mark away from the middle of an axis break, where the zigzag would cross it.
        let breaks = &event_layout.axis.breaks;
        let gap = breaks.get(breaks.partition_point(|gap| gap.to <= pulse.x));
        if let Some(gap) = gap.filter(|gap| gap.from < pulse.x) {
            let middle = (gap.from + gap.to) / 2.0;
            let side = if pulse.x < middle { -1.0 } else { 1.0 };
            pulse.x = middle + side * (middle - pulse.x).abs().max((gap.to - gap.from) * 0.28);
        }
    }
    sorted::sort_by(&mut pulses, |one, other| one.x < other.x);
    pulses
}

pub(crate) fn pulses_in(pulses: &[Pulse], chunk: usize) -> &[Pulse] {
    let from = pulses.partition_point(|pulse| pulse.x < chunk as f64 * CHUNK);
    let to = pulses.partition_point(|pulse| pulse.x < (chunk + 1) as f64 * CHUNK);
    &pulses[from..to]
}
