//! Stateless randomness: every draw is a function of the seed and of a key that says what it is for.
//!
//! With one random stream per run, an extra draw at one node would change the draws of all others. Here the draw for
//! the n-th message of a link depends only on (seed, link, n), so an edit elsewhere cannot affect it.

use rand::RngExt;
use rand::SeedableRng;
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::Rng;

use crate::ids::MsgId;
use crate::scenario::Reorder;
use crate::{NodeId, Ns};

/// Part of a draw's key, so that draws for different purposes are independent.
#[derive(Clone, Copy, Debug)]
enum Purpose {
    Latency = 1,
    Loss,
    Duplicate,
    Pick,
    Workload,
    Reorder,
    Step,
    Corrupt,
    Fault,
    Write,
}

/// The source of all randomness in a run.
#[derive(Clone, Copy, Debug)]
pub struct Chance {
    seed: u64,
}

/// A generator seeded for one random decision.
pub(crate) type Draw = SplitMix64;

impl Chance {
    pub fn new(seed: u64) -> Chance {
        Chance { seed }
    }

    fn draw(self, purpose: Purpose, words: [u64; 3]) -> Draw {
        // Mix the key through SplitMix64 for each word, so that similar keys give unrelated draws.
        let mut key = self.seed ^ ((purpose as u64) << 56);
        for word in words {
            key = SplitMix64::seed_from_u64(key).next_u64() ^ word;
        }
        SplitMix64::seed_from_u64(key)
    }

    fn link(from: NodeId, to: NodeId) -> u64 {
        u64::from(from.raw()) << 32 | u64::from(to.raw())
    }

    /// The generator for the latency of a link's n-th message. Each copy gets its own.
    pub(crate) fn latency(self, id: MsgId, to: NodeId, n: u32) -> Draw {
        self.draw(Purpose::Latency, [Self::link(id.node, to), u64::from(n), u64::from(id.copy)])
    }

    /// Whether the n-th message of a link is lost, with a probability in parts per million.
    pub(crate) fn is_lost(self, id: MsgId, to: NodeId, n: u32, ppm: u32) -> bool {
        ppm > 0
            && below(
                &mut self.draw(Purpose::Loss, [Self::link(id.node, to), u64::from(n), u64::from(id.copy)]),
                1_000_000,
            ) < u64::from(ppm)
    }

    /// Whether the network makes a copy of the n-th message of a link.
    pub(crate) fn is_duplicated(self, from: NodeId, to: NodeId, n: u32, ppm: u32) -> bool {
        ppm > 0
            && below(&mut self.draw(Purpose::Duplicate, [Self::link(from, to), u64::from(n), 0]), 1_000_000)
                < u64::from(ppm)
    }

    /// The extra delay that lets other messages overtake a link's n-th message; zero if it is not reordered.
    pub(crate) fn held_back(self, id: MsgId, to: NodeId, n: u32, reorder: Reorder) -> Ns {
        if reorder.ppm == 0 {
            return Ns::ZERO;
        }
        let mut draw =
            self.draw(Purpose::Reorder, [Self::link(id.node, to), u64::from(n), u64::from(id.copy)]);
        let is_held_back = below(&mut draw, 1_000_000) < u64::from(reorder.ppm);
        Ns(if is_held_back { 1 + below(&mut draw, reorder.by.0) } else { 0 })
    }

    /// The generator for the duration of a node's step at this activation.
    pub(crate) fn step(self, node: NodeId, activation: u32) -> Draw {
        self.draw(Purpose::Step, [u64::from(node.raw()), u64::from(activation), 0])
    }

    /// The generator for the duration of the n-th disk write of the step that began at this activation.
    pub(crate) fn write(self, node: NodeId, activation: u32, n: u32) -> Draw {
        self.draw(Purpose::Write, [u64::from(node.raw()), u64::from(activation), u64::from(n)])
    }

    /// The generator for corrupting a link's n-th message; `None` if the message stays intact.
    pub(crate) fn corrupts(self, from: NodeId, to: NodeId, n: u32, ppm: u32) -> Option<Draw> {
        if ppm == 0 {
            return None;
        }
        let mut draw = self.draw(Purpose::Corrupt, [Self::link(from, to), u64::from(n), 0]);
        (below(&mut draw, 1_000_000) < u64::from(ppm)).then_some(draw)
    }

    /// The generator for one kind of random fault on a node or link, in one time slot.
    pub(crate) fn fault(self, from: NodeId, to: NodeId, kind: u64, slot: u64) -> Draw {
        self.draw(Purpose::Fault, [Self::link(from, to), kind, slot])
    }

    /// A node's n-th `pick` in one of its activations: a number below `bound`.
    pub fn pick(self, node: NodeId, activation: u32, n: u32, bound: u64) -> u64 {
        below(&mut self.of_pick(node, activation, n), bound)
    }

    /// The generator for a node's n-th `pick` in an activation.
    pub(crate) fn of_pick(self, node: NodeId, activation: u32, n: u32) -> Draw {
        self.draw(Purpose::Pick, [u64::from(node.raw()), u64::from(activation), u64::from(n)])
    }

    /// The generator for one random choice about a client's n-th operation. `question` identifies the choice: which
    /// operation, its time, or one of its keys.
    pub(crate) fn workload(self, client: NodeId, n: u32, question: u32) -> Draw {
        self.draw(Purpose::Workload, [u64::from(client.raw()), u64::from(n), u64::from(question)])
    }
}

/// Draws a number below `bound`; 0 if `bound` is 0.
pub(crate) fn below(draw: &mut Draw, bound: u64) -> u64 {
    if bound <= 1 { 0 } else { draw.random_range(0..bound) }
}
