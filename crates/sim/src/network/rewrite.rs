//! Forged messages: altered by the script, by a Byzantine node, or by network corruption.
//!
//! A forgery is numbered like a copy, and its payload is stored separately. The original counts as lost where the
//! forgery replaces it, so the sender's record still shows what it really sent.

use crate::NodeId;
use crate::chance::{Draw, below};
use crate::engine::{Form, Machine};
use crate::ids::EntryId;
use crate::scenario::How;
use crate::trace::{Instant, MessageRecord};

use rand_xoshiro::rand_core::Rng;

#[derive(Debug)]
pub(crate) enum Lie<'a> {
    /// Sets one of the message's numeric fields (`Forgery::facts`). `field` defaults to the first of them, and `value`
    /// to the true value plus one.
    Fact { field: Option<&'a str>, value: Option<i64> },
    /// One number altered at random.
    Noise(Draw),
    /// Replays the sender's previous message to the same receiver.
    Before,
    /// Copies the message's payload unchanged.
    Same,
}

pub(crate) trait Rewrites {
    /// Creates the message's copy number `to` from its copy number `from` (1 is the original). Returns false if `lie`
    /// cannot be applied, for example if the message lacks the field or the field would not change.
    fn rewrite(&mut self, from: u32, to: u32, lie: Lie<'_>) -> bool;
}

pub(crate) struct Rewriter<'a> {
    pub machine: &'a mut Machine,
    /// The node's lane.
    pub index: usize,
    pub seq: u32,
    /// The records of the node's earlier messages.
    pub before: &'a [MessageRecord],
    pub to: NodeId,
}

impl Rewrites for Rewriter<'_> {
    fn rewrite(&mut self, from: u32, to: u32, lie: Lie<'_>) -> bool {
        let [from, to] = [from, to].map(|copy| Form { seq: self.seq, copy });
        match lie {
            Lie::Fact { field, value } => self.lie(from, to, field, value),
            Lie::Noise(draw) => self.alter(from, to, draw),
            Lie::Before => {
                let before = self.before.iter().rposition(|message| message.to == self.to);
                let before = before.map(|index| Form { seq: index as u32 + 1, copy: 1 });
                before.is_some_and(|before| self.machine.repeat_form(self.index, before, to))
            }
            Lie::Same => self.machine.repeat_form(self.index, from, to),
        }
    }
}

impl Rewriter<'_> {
    fn lie(&mut self, from: Form, to: Form, field: Option<&str>, value: Option<i64>) -> bool {
        let facts = self.machine.facts(self.index, from);
        let fact = facts.iter().find(|(name, _)| field.is_none_or(|field| field == *name));
        fact.is_some_and(|&(name, truth)| {
            let value = value.unwrap_or(truth.wrapping_add(1));
            self.machine.rewrite(self.index, from, to, name, value)
        })
    }

    /// Flips one of the lowest eight bits of a random numeric field. If that has no effect, tries the lowest bit.
    fn alter(&mut self, from: Form, to: Form, mut draw: Draw) -> bool {
        let facts = self.machine.facts(self.index, from);
        let Some(&(name, truth)) = facts.get(below(&mut draw, facts.len() as u64) as usize) else {
            return false;
        };
        let bits = [1 << (draw.next_u64() % 8), 1];
        bits.into_iter().any(|bit| self.machine.rewrite(self.index, from, to, name, truth ^ bit))
    }
}

/// A period in which a node is Byzantine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ByzantineSpan {
    pub from: Instant,
    /// The end of the period, exclusive.
    pub until: Instant,
    pub entry: EntryId,
    /// The later entry that ended the period, if any.
    pub ended_by: Option<EntryId>,
    pub how: How,
    /// The only receiver affected; `None`: all receivers.
    pub to: Option<NodeId>,
    pub field: Option<String>,
    pub value: Option<i64>,
}

impl ByzantineSpan {
    /// Whether this period affects a message from `me` to `to` sent at `at`. An equivocating node lies only to the
    /// second half of its peers, rounded down: with peers B, C and D, it lies only to D.
    pub fn concerns(&self, me: NodeId, to: NodeId, servers: u16, at: Instant) -> bool {
        let is_now = self.from <= at && at < self.until && self.to.is_none_or(|only| only == to);
        let second_half = || {
            let others = servers - u16::from(!me.is_client() && me.number() < servers);
            let index = to.number() - u16::from(!me.is_client() && me.number() < to.number());
            !to.is_client() && index >= others - others / 2
        };
        is_now && (self.how != How::Equivocate || self.to.is_some() || second_half())
    }
}
