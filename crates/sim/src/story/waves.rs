//! Assigns each step to a wave, and tracks how many of each wave's messages are in flight.
//!
//! A call, a timer or a boot starts a wave. A step that handles a message, or that continues after a disk write,
//! belongs to the wave that sent the message or began the write. A client's retry timer starts another wave, so one
//! call may have several waves: its *attempts*.

use std::collections::VecDeque;
use std::ops::{Index, IndexMut};

use super::Declaration;
use crate::ids::{EventId, MsgId};
use crate::order::Key;
use crate::trace::{Cause, EventKind, EventRecord, FateKind, OpRecord, Trace};
use crate::{NodeId, Nodes};

/// A wave keeps at least this many of its latest unclaimed messages, and at most twice as many. The limit is needed
/// because some waves never end, such as that of a circling token.
const UNCLAIMED_MESSAGES_KEPT: usize = 200;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct WaveId(u32);

#[derive(Debug)]
pub(super) struct Wave {
    pub first: EventId,
    pub last: EventId,
    /// The client call that this wave tries to complete.
    pub call: Option<OpRecord>,
    /// The same call's previous attempt.
    pub earlier: Option<WaveId>,
    /// The wave's messages that no outcome has claimed yet.
    pub unclaimed: Vec<MsgId>,
    /// The latest count, wait or setback declared in this wave, with its event. It explains the stall if the wave ends
    /// without the outcome. Nothing replaces a setback.
    pub progress: Option<(EventId, Declaration)>,
    pub has_lost: bool,
    /// The number of messages in flight, not counting duplicates, plus the number of unfinished disk writes.
    pub in_flight: u32,
    /// The first moment at which nothing was in flight, and whether a message had been lost by then.
    ended: Option<(Key, bool)>,
}

#[derive(Debug)]
pub(super) struct Waves {
    nodes: Nodes,
    all: Vec<Wave>,
    /// The wave of each event, indexed by lane and then by event. `None` for a fault, which belongs to no wave.
    ids: Vec<Vec<Option<WaveId>>>,
    /// For each client's lane, the latest attempt at one of its calls.
    attempts: Vec<Option<WaveId>>,
    /// For each lane, the latest message sent to its node.
    incoming: Vec<Option<MsgId>>,
    /// The messages in flight that the trace shows will be lost: the moment of each loss and its wave, sorted by
    /// moment.
    losses: VecDeque<(Key, WaveId)>,
}

impl Wave {
    /// The wave's call, if it has no answer at `now`.
    pub fn open_call(&self, trace: &Trace, now: Key) -> Option<OpRecord> {
        self.call.filter(|call| {
            let answer = call.returned.and_then(|index| trace.event(EventId { node: call.id.client, index }));
            answer.is_none_or(|answer| answer.key > now)
        })
    }

    pub fn is_unfinished(&self, trace: &Trace, now: Key) -> bool {
        self.ended.is_none_or(|(at, has_lost)| at > now || !has_lost && self.open_call(trace, now).is_some())
    }

    pub fn end(&self) -> Option<Key> {
        self.ended.map(|(at, _)| at)
    }

    /// Returns whether nothing is in flight at `now`, and remembers the first such moment.
    pub fn settle(&mut self, now: Key) -> bool {
        if self.in_flight == 0 {
            self.ended.get_or_insert((now, self.has_lost));
        }
        self.in_flight == 0
    }
}

impl Waves {
    pub fn new(nodes: Nodes) -> Waves {
        Waves {
            nodes,
            all: Vec::new(),
            ids: vec![Vec::new(); nodes.len()],
            attempts: vec![None; nodes.len()],
            incoming: vec![None; nodes.len()],
            losses: VecDeque::new(),
        }
    }

    pub fn id_of(&self, event: EventId) -> Option<WaveId> {
        *self.ids[self.nodes.index(event.node)?].get(event.index.checked_sub(1)? as usize)?
    }

    pub fn attempt_of(&self, client: NodeId) -> Option<WaveId> {
        self.attempts[self.nodes.index(client)?]
    }

    /// Whether the latest message to `client` is still in flight. That message may be the answer to its call even if
    /// another wave sent it, so the call must not count as stalled yet.
    pub fn is_sending_to(&self, trace: &Trace, client: NodeId, now: Key) -> bool {
        let latest = self.nodes.index(client).and_then(|lane| trace.message(self.incoming[lane]?));
        latest.is_some_and(|message| message.is_under_way(now.instant()))
    }

    /// Records the run's next event. Returns `None` for a fault. For a step, returns the wave that triggered the step,
    /// and the wave to which the step and the messages it sends belong.
    ///
    /// The two differ when another wave reaches a client that has an unanswered call. If c1's unlock makes the server
    /// grant the lock to c2, then c1's wave triggers c2's step, but whatever c2 sends next belongs to c2's own attempt.
    pub fn enter(&mut self, trace: &Trace, id: EventId, event: &EventRecord) -> Option<[WaveId; 2]> {
        let lane = self.nodes.index(id.node)?;
        if !event.kind.is_activation() {
            self.ids[lane].push(None);
            return None;
        }

        let cause = trace.cause(id).and_then(|cause| self.id_of(cause));
        let trigger = match (event.cause, cause) {
            (Cause::Message(message), Some(wave)) if message.is_copy() => wave,
            (Cause::Message(_) | Cause::Write(_), Some(wave)) => {
                self[wave].in_flight = self[wave].in_flight.saturating_sub(1);
                wave
            }
            _ => self.start(trace, id, event, cause),
        };

        let is_own = self[trigger].call.is_some_and(|call| call.id.client == id.node);
        if is_own && self[trigger].first == id {
            self.attempts[lane] = Some(trigger);
        }
        let attempt =
            self.attempts[lane].filter(|&attempt| self[attempt].open_call(trace, event.key).is_some());
        let wave = attempt.filter(|_| !is_own).unwrap_or(trigger);

        // Another wave has woken a waiting call, for example by granting it a lock. Move that message to the call's own
        // wave, so that it appears in the call's episode.
        if let Cause::Message(message) = event.cause
            && wave != trigger
            && self.claim(trace, message)
        {
            self[wave].unclaimed.push(message);
        }

        self.ids[lane].push(Some(wave));
        self[wave].last = id;
        self[wave].in_flight += u32::from(trace.begins_write(id));
        for seq in trace.sends(id) {
            self.send(trace, wave, MsgId::new(id.node, seq), event.key);
        }
        Some([trigger, wave])
    }

    /// Starts a wave at the event `id`. If the event is a client's timer, and the call during which the timer was set
    /// is still unanswered, the wave is another attempt at that call.
    fn start(&mut self, trace: &Trace, id: EventId, event: &EventRecord, cause: Option<WaveId>) -> WaveId {
        let earlier = cause.filter(|_| id.node.is_client());
        let call = match event.cause {
            Cause::Op(index) => trace.lane(id.node).and_then(|lane| lane.ops.get(index as usize).copied()),
            _ => earlier.and_then(|earlier| self[earlier].call).filter(|call| {
                call.id.client == id.node && call.returned.is_none_or(|returned| returned >= id.index)
            }),
        };

        self.all.push(Wave {
            first: id,
            last: id,
            call,
            earlier: call.and(earlier),
            unclaimed: Vec::new(),
            progress: None,
            has_lost: false,
            in_flight: 0,
            ended: None,
        });
        WaveId(self.all.len() as u32 - 1)
    }

    fn send(&mut self, trace: &Trace, wave: WaveId, id: MsgId, sent: Key) {
        let Wave { unclaimed, in_flight, .. } = &mut self[wave];
        if unclaimed.len() == 2 * UNCLAIMED_MESSAGES_KEPT {
            unclaimed.drain(..UNCLAIMED_MESSAGES_KEPT);
        }
        unclaimed.push(id);
        *in_flight += 1;
        if let Some(lane) = trace.message(id).and_then(|message| self.nodes.index(message.to)) {
            self.incoming[lane] = Some(id);
        }

        // Queue the loss of a message that will never arrive. A message that was replaced by a forgery is not lost: the
        // forgery travels in its place, so the wave has not stalled.
        if let Some(message) = trace.message(id)
            && !matches!(message.fate.kind, FateKind::Delivered | FateKind::InFlight)
            && trace.replaced_by(id).is_none()
        {
            let lost = Key::fate(message.fate.lost.min(message.fate.at), message.to, id).max(sent);
            let lost = if message.fate.kind == FateKind::Cut { after_cuts(trace, lost) } else { lost };
            self.losses.insert(self.losses.partition_point(|&(at, _)| at <= lost), (lost, wave));
        }
    }

    /// Applies the next queued loss before `limit` to its wave, and returns its moment and that wave.
    pub fn next_loss(&mut self, limit: Key) -> Option<(Key, WaveId)> {
        let (at, id) = self.losses.front().copied().filter(|&(at, _)| at < limit)?;
        self.losses.pop_front();
        self[id].in_flight = self[id].in_flight.saturating_sub(1);
        self[id].has_lost = true;
        Some((at, id))
    }

    /// Removes a message from the unclaimed messages of its sender's wave, so that only one outcome shows it. Returns
    /// false if the message is not among them, usually because another outcome has claimed it.
    pub fn claim(&mut self, trace: &Trace, message: MsgId) -> bool {
        let Some(id) = trace.sender(message).and_then(|sender| self.id_of(sender)) else { return false };
        let unclaimed = &mut self[id].unclaimed;
        unclaimed.iter().rposition(|&it| it == message).map(|index| unclaimed.remove(index)).is_some()
    }
}

/// Delays the loss of a message that a partition catches in flight until just after the partition's last event. A
/// partition has one event at each node, and the stall that it causes must come after all of them.
fn after_cuts(trace: &Trace, lost: Key) -> Key {
    let later = trace.order()[trace.count_until(lost)..].iter().filter_map(|&id| trace.event(id));
    let of_instant = later.take_while(|event| event.key.instant() == lost.instant());
    of_instant.filter(|event| event.kind == EventKind::Cut).last().map_or(lost, |cut| cut.key.followed())
}

impl Index<WaveId> for Waves {
    type Output = Wave;

    fn index(&self, id: WaveId) -> &Wave {
        &self.all[id.0 as usize]
    }
}

impl IndexMut<WaveId> for Waves {
    fn index_mut(&mut self, id: WaveId) -> &mut Wave {
        &mut self.all[id.0 as usize]
    }
}
