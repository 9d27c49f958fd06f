//! Reconstructs a node's state at any of its events by replaying from the previous checkpoint.
//!
//! Nodes are isolated, so one node's past needs only that node's inputs. The cost does not depend on how long the run
//! is: at most one [`checkpoint_interval`] is run again.

use std::hash::Hasher;
use std::sync::Arc;

use super::machine::EffectInWords;
use super::memory::Memory;
use super::{Activation, Engine};
use crate::NodeId;
use crate::ids::EventId;
use crate::order::Key;
use crate::protocol::Effect;
use crate::protocol::any::Reader;
use crate::protocol::any_ctx::{AnyCtx, Detail};
use crate::trace::{Cause, EventKind, EventRecord, Trace};

/// The number of a node's events between checkpoints. A shorter interval costs memory, and a longer one makes seeking
/// slower. Clients get a shorter interval: they have small states and few events, so their checkpoints cost less.
pub(super) fn checkpoint_interval(node: NodeId) -> u32 {
    if node.is_client() { 10 } else { 27 }
}

/// A node as it was after one of its events.
#[derive(Clone)]
pub(crate) struct Past {
    pub is_up: bool,
    pub is_paused: bool,
    pub memory: Memory,
}

/// A full copy of a node, from which replays start.
#[derive(Clone)]
pub(super) struct Checkpoint {
    pub past: Past,
    /// The timers that were set, by their numbers.
    pub timers: Box<[u32]>,
}

impl Engine {
    pub(super) fn node_after(&self, index: usize, count: u32) -> Past {
        self.replay(index, count, &mut self.machine.replay_ctx())
    }

    fn replay(&self, index: usize, count: u32, ctx: &mut AnyCtx) -> Past {
        let mut past = self.recall(index, count);
        self.repeat(Move { index, from: self.checkpointed(index, count), to: count }, &mut past, ctx);
        past
    }

    /// Rounds a node's event count down to a checkpoint.
    fn checkpointed(&self, index: usize, count: u32) -> u32 {
        count - count % checkpoint_interval(self.trace.nodes.at(index))
    }

    /// The last checkpoint among a node's first `count` events.
    fn checkpoint(&self, index: usize, count: u32) -> Option<&Checkpoint> {
        let taken = count / checkpoint_interval(self.trace.nodes.at(index));
        self.checkpoints[index].get((taken as usize).checked_sub(1)?)
    }

    /// The node at its last checkpoint within the first `count` events, or before boot if there is none.
    fn recall(&self, index: usize, count: u32) -> Past {
        match self.checkpoint(index, count) {
            Some(checkpoint) => checkpoint.past.clone(),
            None => {
                let memory = Memory::before_start(&*self.machine.protocol, self.trace.nodes.at(index));
                Past { is_up: false, is_paused: false, memory }
            }
        }
    }

    /// The timers that are set after the first `count` of a node's events, by their numbers.
    pub(super) fn timers_after(&self, index: usize, count: u32) -> impl Iterator<Item = u32> {
        let lane = &self.trace.lanes[index];
        let set_by = |count: u32| count.checked_sub(1).map_or(0, |last| lane.events[last as usize].timers);
        let earlier = self.checkpoint(index, count).into_iter().flat_map(|checkpoint| &checkpoint.timers);
        let later = set_by(self.checkpointed(index, count)) + 1..=set_by(count);
        earlier
            .copied()
            .chain(later)
            .filter(move |&seq| !(1..=count).contains(&lane.timers[seq as usize - 1].over))
    }

    /// Touches the inputs of a replay, to bring them into the CPU caches.
    fn prefetch(&self, Move { index, from, to }: Move, reader: &mut Reader) {
        if let Some(checkpoint) = self.checkpoint(index, from) {
            reader.write_u64(u64::from(checkpoint.past.is_up));
        }
        for event in &self.trace.lanes[index].events[from as usize..to as usize] {
            match event.cause {
                Cause::Message(id) => {
                    let sender = self.trace.nodes.index(id.node).unwrap_or(index);
                    let (column, position) = self.machine.lines[sender].find(id.into());
                    column.read_at(position, reader);
                }
                Cause::Op(position) => {
                    let call = &self.machine.lines[index].calls[position as usize];
                    reader.write_usize(Arc::strong_count(&call.op));
                }
                _ => {}
            }
        }
    }

    fn repeat(&self, Move { index, from, to }: Move, past: &mut Past, ctx: &mut AnyCtx) {
        let (node, lane) = (self.trace.nodes.at(index), &self.trace.lanes[index]);
        for (record, event) in lane.events[from as usize..to as usize].iter().zip(from + 1..) {
            match record.kind {
                kind if kind.is_activation() => {
                    let &EventRecord { key, cause, activation: number, .. } = record;
                    let activation = Activation {
                        event: EventId { node, index: event },
                        at: key.instant(),
                        cause,
                        number,
                    };
                    let cause = activation.prepare(&self.plan, lane, &mut ctx.setting);
                    self.machine.repeat(&mut past.memory, index, cause, ctx);
                    past.is_up = ctx.setting.crash_after.is_none();
                    if !past.is_up {
                        past.memory.crash();
                    }
                }
                EventKind::Crash => {
                    (past.is_up, past.is_paused) = (false, false);
                    past.memory.crash();
                }
                EventKind::Amnesia => {
                    (past.is_up, past.is_paused) = (false, false);
                    past.memory.wipe(&*self.machine.protocol);
                }
                EventKind::Pause => past.is_paused = true,
                EventKind::Resume => past.is_paused = false,
                _ => {}
            }
        }
    }

    /// An event's effects and notes in order, except that notes about bookkeeping come last.
    pub(super) fn effects_of(&self, event: EventId) -> Vec<EffectInWords> {
        let Some(ctx) = self.repeated(event) else { return Vec::new() };
        let is_bookkeeping =
            |it: &EffectInWords| matches!(it, Effect::Note(note) if ctx.bookkeeping.contains(note));
        let (last, mut effects): (Vec<_>, Vec<_>) =
            self.machine.in_words(&ctx).into_iter().partition(is_bookkeeping);
        effects.extend(last);
        effects
    }

    /// Replays an activation, and returns its context with all effects and notes. `None` for other events.
    pub(super) fn repeated(&self, event: EventId) -> Option<AnyCtx> {
        let activation = self.trace.event(event).filter(|record| record.kind.is_activation());
        let index = activation.and(self.trace.nodes.index(event.node))?;
        let mut ctx = self.machine.replay_ctx();
        let mut past = self.replay(index, event.index - 1, &mut ctx);
        ctx.setting.detail = Detail::Notes;
        ctx.served = Some(Vec::new());
        ctx.headlines = Some(Vec::new());
        self.repeat(Move { index, from: event.index - 1, to: event.index }, &mut past, &mut ctx);
        Some(ctx)
    }
}

/// The states of all nodes at a movable playhead. A step forward replays one activation; a jump, up to a few dozen per
/// node.
pub(crate) struct Playback {
    /// Each node's event count, and its state after those events.
    nodes: Vec<(u32, Past)>,
    /// The number of events before the playhead.
    position: usize,
    /// The number of each node's events before the playhead.
    counts: Vec<u32>,
    moves: Vec<Move>,
    ctx: AnyCtx,
}

/// The range `from..to` of one node's events to replay.
#[derive(Clone, Copy)]
struct Move {
    index: usize,
    from: u32,
    to: u32,
}

impl Playback {
    /// Before the first event.
    pub fn new(engine: &Engine) -> Playback {
        let nodes = (0..engine.trace.nodes.len()).map(|index| (0, engine.recall(index, 0))).collect();
        let counts = vec![0; engine.trace.nodes.len()];
        Playback { nodes, position: 0, counts, moves: Vec::new(), ctx: engine.machine.replay_ctx() }
    }

    /// Moves the playhead to just after the last event at or before `now`.
    pub fn seek(&mut self, engine: &Engine, now: Key) {
        if !self.count_nearby(&engine.trace, now) {
            self.position = engine.trace.counts_until(now, &mut self.counts);
        }
        self.moves.clear();
        for (index, ((current, _), &to)) in self.nodes.iter().zip(&self.counts).enumerate() {
            if *current != to {
                let kept = engine.checkpointed(index, to);
                let from = if (kept..=to).contains(current) { *current } else { kept };
                self.moves.push(Move { index, from, to });
            }
        }
        // After a jump in a long run, the inputs are not in the CPU caches. Touching them up front lets the misses
        // overlap.
        if self.moves.len() > 1 {
            let mut reader = Reader::default();
            self.moves.iter().for_each(|&each| engine.prefetch(each, &mut reader));
            std::hint::black_box(reader.finish());
        }
        for &Move { index, from, .. } in &self.moves {
            let (count, past) = &mut self.nodes[index];
            if *count != from {
                *past = engine.recall(index, from);
            }
        }
        for &each in &self.moves {
            let (count, past) = &mut self.nodes[each.index];
            engine.repeat(each, past, &mut self.ctx);
            *count = each.to;
        }
    }

    /// If `now` is at most one event away from the playhead, updates the nodes' event counts without a search, and
    /// returns true.
    fn count_nearby(&mut self, trace: &Trace, now: Key) -> bool {
        let has_happened = |position: usize| {
            let event = trace.order.get(position).and_then(|&event| trace.event(event));
            event.is_some_and(|event| event.key <= now)
        };
        let (position, is_forward) = match self.position {
            next if has_happened(next) => (next, true),
            0 => return true,
            next if has_happened(next - 1) => return true,
            next => (next - 1, false),
        };
        let is_last = if is_forward {
            !has_happened(position + 1)
        } else {
            position == 0 || has_happened(position - 1)
        };
        let moved = trace.order.get(position).filter(|_| is_last);
        let Some((event, index)) = moved.and_then(|event| Some((event, trace.nodes.index(event.node)?)))
        else {
            return false;
        };
        self.counts[index] = event.index - u32::from(!is_forward);
        self.position = position + usize::from(is_forward);
        true
    }

    pub fn node(&self, engine: &Engine, node: NodeId) -> Option<&Past> {
        Some(&self.nodes.get(engine.trace.nodes.index(node)?)?.1)
    }
}
