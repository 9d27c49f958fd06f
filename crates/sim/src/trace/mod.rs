//! The record of a run: events, messages and their fates, timers, operations, clocks and violations.
//!
//! A trace is independent of the protocol, and holds only IDs and times. Payloads come from the
//! [`Session`](crate::Session).

pub mod compare;
mod fog;
pub mod landmarks;
mod records;

use std::sync::OnceLock;

use crate::causality::vectors::Vectors;
use crate::clock::Clock;
use crate::ids::{EntryId, EventId, MsgId, TimerId};
use crate::monitor::Violation;
use crate::order::Key;
use crate::protocol::headline::Observed;
use crate::protocol::{Headline, Status};
use crate::scenario::moves::PlayedMove;
use crate::scenario::{CHANCE_COPY, Features};
use crate::sorted::{Map, Set};
use crate::{NodeId, Nodes, Ns};

pub use self::records::{
    Cause, CutSpan, EventKind, EventRecord, Fate, FateKind, MessageRecord, OpRecord, TimerRecord, WriteRecord,
};

/// Everything that happened, up to [`Trace::reached`].
#[derive(Clone, Debug)]
pub struct Trace {
    pub(crate) nodes: Nodes,
    pub(crate) lanes: Vec<Lane>,
    pub(crate) order: Vec<EventId>,
    pub(crate) violations: Vec<Violation>,
    pub(crate) findings: OnceLock<Vec<Violation>>,
    pub(crate) observed: Vec<Observed>,
    pub(crate) cuts: Vec<CutSpan>,
    pub(crate) held: Vec<(Instant, Instant)>,
    pub(crate) acted: Set<EntryId>,
    pub(crate) reached: Ns,
    pub(crate) is_timed: bool,
    pub(crate) is_sketch: bool,
    pub(crate) features: &'static Features,
    pub(crate) revised: Option<Key>,
    pub(crate) marks: Vec<Mark>,
    pub(crate) vectors: Vectors,
    pub(crate) fog: Option<fog::Fog>,
    pub(crate) moves: Option<Vec<PlayedMove>>,
}

/// The number of events between marks, a sparse index that speeds up seeking in long runs.
pub(crate) const MARK_EVERY: usize = 128;

/// An index entry, recorded after every `MARK_EVERY` events.
#[derive(Clone, Debug)]
pub(crate) struct Mark {
    /// The key of the last event before the mark.
    pub key: Key,
    /// Each node's event count at the mark.
    pub counts: Vec<u32>,
}

/// A true time and a rank.
pub type Instant = (Ns, u32);

pub(crate) const NEVER: Instant = (Ns::NEVER, u32::MAX);

/// One node's worldline.
#[derive(Clone, Debug)]
pub struct Lane {
    /// The node's events, `A:1` first.
    pub events: Vec<EventRecord>,
    /// The messages sent, `A#1` first.
    pub messages: Vec<MessageRecord>,
    /// Duplicates and forgeries of the node's messages, by (seq, copy).
    pub copies: Map<(u32, u32), MessageRecord>,
    /// The timers set, `A@1` first.
    pub timers: Vec<TimerRecord>,
    /// A client's operations, in call order.
    pub ops: Vec<OpRecord>,
    /// The writes to a slow disk, in order.
    pub writes: Vec<WriteRecord>,
    /// Changes of role or epoch, as (event index, new status); `None` while the node is down.
    pub statuses: Vec<(u32, Option<Status>)>,
    /// Changes of the node's own wall clock correction, as (event index, ns).
    pub corrections: Vec<(u32, i64)>,
    pub clock: Clock,
    /// The outcomes, counts and other headlines that the node reported, in order.
    pub headlines: Vec<Headline>,
    /// The vector clock after each activation, as a root in `Trace::vectors`.
    pub(crate) vectors: Vec<u32>,
    /// Messages received in addition to an event's cause, as (event index, message). A logged event can receive
    /// several.
    pub(crate) also: Vec<(u32, MsgId)>,
}

impl Lane {
    pub(crate) fn new(clock: Clock) -> Lane {
        Lane {
            events: Vec::new(),
            messages: Vec::new(),
            copies: Map::default(),
            timers: Vec::new(),
            ops: Vec::new(),
            writes: Vec::new(),
            statuses: Vec::new(),
            corrections: Vec::new(),
            headlines: Vec::new(),
            clock,
            vectors: Vec::new(),
            also: Vec::new(),
        }
    }

    pub(crate) fn message(&self, id: MsgId) -> Option<&MessageRecord> {
        if id.is_copy() {
            self.copies.get(&(id.seq, id.copy))
        } else {
            self.messages.get(id.seq.checked_sub(1)? as usize)
        }
    }
}

impl Trace {
    /// The first step that called [`Ctx::mark_revised`](crate::Ctx::mark_revised).
    pub fn revised(&self) -> Option<Key> {
        self.revised
    }

    pub fn nodes(&self) -> Nodes {
        self.nodes
    }

    /// The time up to which the run has been computed.
    pub fn reached(&self) -> Ns {
        self.reached
    }

    pub fn features(&self) -> &'static Features {
        self.features
    }

    /// Whether event times are real durations. If not, they only give the order.
    pub fn is_timed(&self) -> bool {
        self.is_timed
    }

    /// Whether this is the trace of a sketch, whose unit of time is one [`STEP`](crate::recorded::STEP).
    pub fn is_sketch(&self) -> bool {
        self.is_sketch
    }

    /// Formats a time for display: normally `2.31 s`, `event 12` for a log without timestamps, and `time 2.5` in a
    /// sketch.
    pub fn when(&self, at: Ns) -> String {
        if self.is_timed {
            return at.to_string();
        }
        if self.is_sketch {
            let tenths = at.0 / (crate::recorded::STEP.0 / 10);
            return match (tenths / 10, tenths % 10) {
                (whole, 0) => format!("time {whole}"),
                (whole, tenth) => format!("time {whole}.{tenth}"),
            };
        }
        let last = self.order.last().and_then(|&last| self.event(last)).map_or(Ns::ZERO, |last| last.at());
        format!("event {}", at.min(last).0 / crate::recorded::STEP.0)
    }

    /// All events in total order.
    pub fn order(&self) -> &[EventId] {
        &self.order
    }

    pub fn lane(&self, node: NodeId) -> Option<&Lane> {
        self.lanes.get(self.nodes.index(node)?)
    }

    /// All worldlines: servers, then clients.
    pub fn lanes(&self) -> impl Iterator<Item = (NodeId, &Lane)> {
        self.nodes.iter().zip(&self.lanes)
    }

    pub fn event(&self, id: EventId) -> Option<&EventRecord> {
        self.lane(id.node)?.events.get(id.index.checked_sub(1)? as usize)
    }

    pub fn message(&self, id: MsgId) -> Option<&MessageRecord> {
        self.lane(id.node)?.message(id)
    }

    /// Every message and copy, by sender.
    pub fn messages(&self) -> impl Iterator<Item = (MsgId, &MessageRecord)> {
        self.lanes().flat_map(|(node, lane)| {
            let originals =
                lane.messages.iter().zip(1..).map(move |(message, seq)| (MsgId::new(node, seq), message));
            originals.chain(
                lane.copies.iter().map(move |(&(seq, copy), message)| (MsgId { node, seq, copy }, message)),
            )
        })
    }

    /// The forged or corrupted variant that replaced this message, if any.
    pub fn replaced_by(&self, id: MsgId) -> Option<MsgId> {
        let fate = self.message(id)?.fate;
        let lane = self.lane(id.node).filter(|_| fate.kind == FateKind::Dropped && fate.lost < fate.at)?;
        let mut forms = lane.copies.range((id.seq, 0)..=(id.seq, u32::MAX));
        let form = forms.find(|&(&(_, copy), form)| copy != CHANCE_COPY && form.sent == fate.lost);
        form.map(|(&(_, copy), _)| MsgId { copy, ..id })
    }

    pub fn timer(&self, id: TimerId) -> Option<&TimerRecord> {
        self.lane(id.node)?.timers.get(id.seq.checked_sub(1)? as usize)
    }

    /// Operations of all clients, each client's in the order of its calls.
    pub fn ops(&self) -> impl Iterator<Item = &OpRecord> {
        self.lanes.iter().flat_map(|lane| &lane.ops)
    }

    /// Broken invariants, in the order in which they broke.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    pub fn cuts(&self) -> &[CutSpan] {
        &self.cuts
    }

    /// The hold-all periods, in which all messages and timers wait.
    pub fn held_spans(&self) -> &[(Instant, Instant)] {
        &self.held
    }

    /// Whether a script entry found its target in this run; an inert one is shown greyed out.
    pub fn has_acted(&self, entry: EntryId) -> bool {
        self.acted.contains(&entry)
    }

    /// The sequence numbers of the messages that an event sent.
    pub fn sends(&self, id: EventId) -> std::ops::Range<u32> {
        let Some(event) = self.event(id) else { return 1..1 };
        let before = self.event(EventId { index: id.index - 1, ..id }).map_or(0, |event| event.sent);
        before + 1..event.sent + 1
    }

    pub fn begins_write(&self, id: EventId) -> bool {
        let writes = self.lane(id.node).map_or(&[][..], |lane| &lane.writes);
        writes.binary_search_by_key(&id.index, |write| write.event).is_ok()
    }

    /// Whether this event is a crash during a write to a slow disk.
    pub(crate) fn loses_write(&self, id: EventId) -> bool {
        let writes = self.lane(id.node).map_or(&[][..], |lane| &lane.writes);
        let earlier = &writes[..writes.partition_point(|write| write.event < id.index)];
        earlier.last().is_some_and(|write| write.over == id.index && !write.is_done)
    }

    /// The sequence numbers of the timers that an event set.
    pub fn timers_set(&self, id: EventId) -> std::ops::Range<u32> {
        let Some(event) = self.event(id) else { return 1..1 };
        let before = self.event(EventId { index: id.index - 1, ..id }).map_or(0, |event| event.timers);
        before + 1..event.timers + 1
    }

    /// The event that caused this one by sending its message, setting its timer or starting its disk write. For a
    /// logged event without a message, the host's previous event.
    pub fn cause(&self, id: EventId) -> Option<EventId> {
        match self.event(id)?.cause {
            Cause::Message(message) => {
                let sender = self.message(message.original())?;
                Some(EventId { node: message.node, index: sender.event })
            }
            Cause::Timer(seq) => {
                let timer = self.timer(TimerId { node: id.node, seq })?;
                Some(EventId { node: id.node, index: timer.event })
            }
            Cause::Write(position) => {
                let write = self.lane(id.node)?.writes.get(position as usize)?;
                Some(EventId { index: write.event, ..id })
            }
            Cause::Local => {
                let before = id.index.checked_sub(1).filter(|&before| before > 0)?;
                Some(EventId { index: before, ..id })
            }
            Cause::Start | Cause::Op(_) | Cause::Entry(_) | Cause::Chance => None,
        }
    }

    /// The event that sent a message or, for a copy, its original.
    pub fn sender(&self, id: MsgId) -> Option<EventId> {
        let message = self.message(id.original())?;
        Some(EventId { node: id.node, index: message.event })
    }

    /// The messages that an event received: at most one in a simulated run, any number in a recording.
    pub fn received_at(&self, id: EventId) -> impl Iterator<Item = MsgId> + '_ {
        let also = self.lane(id.node).map_or(&[][..], |lane| &lane.also);
        let first = also.partition_point(|&(index, _)| index < id.index);
        let also = also[first..]
            .iter()
            .take_while(move |&&(index, _)| index == id.index)
            .map(|&(_, message)| message);
        let cause = self.event(id).and_then(|event| match event.cause {
            Cause::Message(message) => Some(message),
            _ => None,
        });
        also.chain(cause)
    }

    pub(crate) fn marks_until(&self, now: Key) -> usize {
        self.marks.partition_point(|mark| mark.key <= now)
    }

    /// The number of events at or before `now`.
    pub fn count_until(&self, now: Key) -> usize {
        let first = self.marks_until(now) * MARK_EVERY;
        let last = (first + MARK_EVERY).min(self.order.len());
        first
            + self.order[first..last]
                .partition_point(|&id| self.event(id).is_some_and(|event| event.key <= now))
    }

    /// The number of a node's events at or before `now`.
    pub fn node_count_until(&self, node: NodeId, now: Key) -> u32 {
        let Some(index) = self.nodes.index(node) else { return 0 };
        let (marks, events) = (self.marks_until(now), &self.lanes[index].events);
        let first = marks.checked_sub(1).map_or(0, |before| self.marks[before].counts[index] as usize);
        let last = self.marks.get(marks).map_or(events.len(), |after| after.counts[index] as usize);
        (first + events[first..last].partition_point(|event| event.key <= now)) as u32
    }

    /// Fills `counts` with each node's number of events at or before `now`, and returns their sum.
    pub(crate) fn counts_until(&self, now: Key, counts: &mut Vec<u32>) -> usize {
        let (marks, sum) = (self.marks_until(now), self.count_until(now));
        counts.clear();
        match marks.checked_sub(1) {
            Some(before) => counts.extend_from_slice(&self.marks[before].counts),
            None => counts.resize(self.lanes.len(), 0),
        }
        for event in &self.order[marks * MARK_EVERY..sum] {
            if let Some(index) = self.nodes.index(event.node) {
                counts[index] = event.index;
            }
        }
        sum
    }

    pub fn last_event(&self, now: Key) -> Option<EventId> {
        self.count_until(now).checked_sub(1).map(|index| self.order[index])
    }

    /// The playhead's next position. Simultaneous events that one script entry causes are passed together.
    pub fn step(&self, now: Key) -> Option<Key> {
        self.stop(self.count_until(now))
    }

    /// The playhead one step back: just before the last event happened.
    pub fn step_back(&self, now: Key) -> Option<Key> {
        let mut index = self.count_until(now).checked_sub(1)?;
        while index > 0 && self.belongs_together(index - 1, index) {
            index -= 1;
        }
        Some(match index.checked_sub(1) {
            Some(before) => self.stop(before)?,
            None => Key::START,
        })
    }

    /// The playhead's position just after an event, and after any simultaneous events that `Trace::step` passes
    /// together with it.
    pub(crate) fn end_of_step(&self, id: EventId) -> Option<Key> {
        self.stop(self.count_until(self.event(id)?.key).checked_sub(1)?)
    }

    fn stop(&self, first: usize) -> Option<Key> {
        let mut index = first;
        self.order.get(index)?;
        while index + 1 < self.order.len() && self.belongs_together(index, index + 1) {
            index += 1;
        }
        self.event(self.order[index]).map(|event| event.key)
    }

    fn belongs_together(&self, one: usize, next: usize) -> bool {
        let (Some(one), Some(next)) = (self.event(self.order[one]), self.event(self.order[next])) else {
            return false;
        };
        let same_entry = matches!((one.cause, next.cause), (Cause::Entry(a), Cause::Entry(b)) if a == b);
        let both_start = one.cause == Cause::Start && next.cause == Cause::Start;
        one.key.instant() == next.key.instant() && (same_entry || both_start)
    }

    /// A node's own wall clock correction at a moment, in ns; `None` before its first correction.
    pub fn correction(&self, node: NodeId, now: Key) -> Option<i64> {
        let corrections = &self.lane(node)?.corrections;
        let index = corrections.len().min(1) as u32 * self.node_count_until(node, now);
        Some(corrections[..corrections.partition_point(|&(from, _)| from <= index)].last()?.1)
    }

    /// The node's role and epoch at a moment; `None` while it is down.
    pub fn status(&self, node: NodeId, now: Key) -> Option<Status> {
        let lane = self.lane(node)?;
        let index = self.node_count_until(node, now);
        let position = lane.statuses.partition_point(|&(from, _)| from <= index);
        lane.statuses[..position].last()?.1
    }

    pub(crate) fn is_paused(&self, node: NodeId, now: Key) -> bool {
        use EventKind::{Amnesia, Crash, Pause, Resume};

        let count = self.node_count_until(node, now) as usize;
        let past = self.lane(node).into_iter().flat_map(|lane| lane.events.iter().take(count));
        // A paused node takes no step, so the search ends at the latest one.
        let decides =
            |kind: &EventKind| kind.is_activation() || matches!(kind, Pause | Resume | Crash | Amnesia);
        past.map(|event| event.kind).rfind(decides) == Some(Pause)
    }
}
