//! The past, derived again: a node's state at any of its events, from the nearest checkpoint.
//!
//! Nodes are isolated, so one node's past needs only that node's inputs. The cost does not depend on how long the run
//! is: at most [`CHECKPOINT_EVERY`] activations are run again.

use std::hash::Hasher;
use std::rc::Rc;

use super::machine::{EffectInWords, Input};
use super::memory::Memory;
use super::{Activation, CHECKPOINT_EVERY, Engine, input};
use crate::ids::{EventId, NodeId};
use crate::order::Key;
use crate::protocol::any_ctx::{AnyCtx, Detail};
use crate::trace::{EventKind, EventRecord};

/// A node as it was after one of its events.
#[derive(Clone)]
pub(crate) struct Past {
    pub is_up: bool,
    pub is_paused: bool,
    pub memory: Memory,
}

/// A node that is kept whole, for replays to begin from.
#[derive(Clone)]
pub(super) struct Checkpoint {
    pub past: Past,
    /// The timers that were set, by their numbers.
    pub timers: Box<[u32]>,
}

impl Engine {
    /// The node after the first `count` of its events.
    pub(super) fn node_after(&self, index: usize, count: u32) -> Past {
        self.replay(index, count, &mut self.machine.new_ctx())
    }

    fn replay(&self, index: usize, count: u32, ctx: &mut AnyCtx) -> Past {
        let mut past = self.recall(index, count);
        for event in count - count % CHECKPOINT_EVERY..count {
            self.repeat(index, event + 1, &mut past, ctx, Detail::State);
        }
        past
    }

    /// The last checkpoint among a node's first `count` events.
    fn checkpoint(&self, index: usize, count: u32) -> Option<&Checkpoint> {
        self.checkpoints[index].get(((count / CHECKPOINT_EVERY) as usize).checked_sub(1)?)
    }

    /// The node at that checkpoint, or before it first started.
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
        let later = set_by(count - count % CHECKPOINT_EVERY) + 1..=set_by(count);
        earlier
            .copied()
            .chain(later)
            .filter(move |&seq| !(1..=count).contains(&lane.timers[seq as usize - 1].over))
    }

    /// Reads what is needed to take a node from its event `from` on to `to`, to bring it into the caches.
    fn prefetch(&self, index: usize, from: u32, to: u32, reader: &mut Reader) {
        if let Some(checkpoint) = self.checkpoint(index, from) {
            reader.write_u64(u64::from(checkpoint.past.is_up));
        }
        for event in &self.trace.lanes[index].events[from as usize..to as usize] {
            match input(&self.trace, event.cause) {
                Input::Message { sender, form, .. } => self.machine.hash_message(sender, form, reader),
                Input::Op(place) => {
                    let call = &self.machine.lines[index].calls[place as usize];
                    reader.write_usize(Rc::strong_count(&call.op));
                }
                Input::Boot | Input::Timer(_) => {}
            }
        }
    }

    /// Takes a node through one of its events again.
    #[inline]
    fn repeat(&self, index: usize, event: u32, past: &mut Past, ctx: &mut AnyCtx, detail: Detail) {
        let record = &self.trace.lanes[index].events[event as usize - 1];
        match record.kind {
            kind if kind.is_activation() => {
                let &EventRecord { key, cause, activation: number, .. } = record;
                let (input, setting) = self.setting(Activation { index, event, key, cause, number }, detail);
                ctx.setting = setting;
                self.machine.repeat(&mut past.memory, index, input, ctx);
                past.is_up = setting.crash_after.is_none();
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

    /// What an event did, with the node's own notes on why.
    pub(super) fn effects_of(&self, event: EventId) -> Vec<EffectInWords> {
        let activation = self.trace.event(event).filter(|record| record.kind.is_activation());
        let Some(index) = activation.and(self.trace.nodes.index(event.node)) else { return Vec::new() };
        let mut ctx = self.machine.new_ctx();
        let mut past = self.replay(index, event.index - 1, &mut ctx);
        self.repeat(index, event.index, &mut past, &mut ctx, Detail::Notes);
        self.machine.in_words(&ctx)
    }
}

/// Reads all that it is given, and keeps next to nothing of it.
struct Reader(u64);

impl Hasher for Reader {
    fn write(&mut self, bytes: &[u8]) {
        self.0 ^= bytes.first().map_or(0, |&byte| u64::from(byte));
    }

    fn write_u64(&mut self, value: u64) {
        self.0 ^= value;
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

/// All nodes of a run at a playhead that moves. Near steps cost one activation, far ones a few dozen a node.
pub(crate) struct Playback {
    /// How many events each node has had, and the node after them.
    nodes: Vec<(u32, Past)>,
    /// How many events of each node stand before the playhead.
    counts: Vec<u32>,
    moves: Vec<Move>,
    ctx: AnyCtx,
}

/// One node, to be taken from one of its events on to another: from where it is, or from a checkpoint.
struct Move {
    index: usize,
    from: u32,
    to: u32,
}

impl Playback {
    /// Before the first event.
    pub fn new(engine: &Engine) -> Playback {
        let nodes = (0..engine.trace.nodes.len()).map(|index| (0, engine.recall(index, 0))).collect();
        Playback { nodes, counts: Vec::new(), moves: Vec::new(), ctx: engine.machine.new_ctx() }
    }

    /// Moves to where all at or before `now` has happened.
    pub fn seek(&mut self, engine: &Engine, now: Key) {
        engine.trace.counts_until(now, &mut self.counts);
        self.moves.clear();
        for (index, ((current, _), &to)) in self.nodes.iter().zip(&self.counts).enumerate() {
            if *current != to {
                let kept = to - to % CHECKPOINT_EVERY;
                let from = if (kept..=to).contains(current) { *current } else { kept };
                self.moves.push(Move { index, from, to });
            }
        }
        // After a jump in a long run all of this lies in cold memory. Read beforehand, and not one after another by handlers
        // that wait for each, it comes at once.
        if self.moves.len() > 1 {
            let mut reader = Reader(0);
            for &Move { index, from, to } in &self.moves {
                engine.prefetch(index, from, to, &mut reader);
            }
            std::hint::black_box(reader.0);
        }
        for &Move { index, from, .. } in &self.moves {
            let (count, past) = &mut self.nodes[index];
            if *count != from {
                *past = engine.recall(index, from);
            }
        }
        for &Move { index, from, to } in &self.moves {
            let (count, past) = &mut self.nodes[index];
            for event in from..to {
                engine.repeat(index, event + 1, past, &mut self.ctx, Detail::State);
            }
            *count = to;
        }
    }

    /// A node at the playhead.
    pub fn node(&self, engine: &Engine, node: NodeId) -> Option<&Past> {
        Some(&self.nodes.get(engine.trace.nodes.index(node)?)?.1)
    }
}
