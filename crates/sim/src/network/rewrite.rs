//! Messages that do not say what their sender said: forged by a person, by a node that lies, or by a network that alters them.
//!
//! A forged form is numbered as copies are, and its content is kept beside the originals. The message itself is lost where
//! the form takes its place, so that a node's own record goes on saying what it really sent.

use crate::chance::{Draw, below};
use crate::engine::{Form, Machine};
use crate::ids::{EntryId, NodeId};
use crate::scenario::How;
use crate::trace::{Instant, MessageRecord};

use rand_xoshiro::rand_core::Rng;

/// What is put into a form of a message.
#[derive(Debug)]
pub(crate) enum Lie<'a> {
    /// This number, under this name; without a name it is the message's first, without a value one more than the truth.
    Fact { field: Option<&'a str>, value: Option<i64> },
    /// One number altered at random.
    Noise(Draw),
    /// What the sender last said to this message's receiver before it.
    Before,
    /// What the other form says.
    Same,
}

/// Makes forms of one message.
pub(crate) trait Rewrites {
    /// Makes form number `to` out of form `from` (1 is the message itself). Whether there is such a form: a message
    /// need not have that number, and a lie must differ from the truth.
    fn rewrite(&mut self, from: u32, to: u32, lie: Lie<'_>) -> bool;
}

/// Makes forms of one message of a node.
pub(crate) struct Rewriter<'a> {
    pub machine: &'a mut Machine,
    /// The node's lane.
    pub index: usize,
    /// The message.
    pub seq: u32,
    /// What became of what the node sent before.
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
                let before = before.map(|place| Form { seq: place as u32 + 1, copy: 1 });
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

    /// One bit of one number is turned over, among the lowest eight; where that changes nothing, the lowest.
    fn alter(&mut self, from: Form, to: Form, mut draw: Draw) -> bool {
        let facts = self.machine.facts(self.index, from);
        let Some(&(name, truth)) = facts.get(below(&mut draw, facts.len() as u64) as usize) else {
            return false;
        };
        let bits = [1 << (draw.next_u64() % 8), 1];
        bits.into_iter().any(|bit| self.machine.rewrite(self.index, from, to, name, truth ^ bit))
    }
}

/// A span in which what leaves a node is not what the node says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ByzantineSpan {
    pub from: Instant,
    /// Until when, this instant not included.
    pub until: Instant,
    pub entry: EntryId,
    /// The entry that ended it, if another one did.
    pub ended_by: Option<EntryId>,
    pub how: How,
    /// Only what goes to this node; `None`: to all.
    pub to: Option<NodeId>,
    pub field: Option<String>,
    pub value: Option<i64>,
}

impl ByzantineSpan {
    /// Whether it concerns what `me`, one of so many servers, sends to a node at a time. Of an equivocator's peers the
    /// second half is lied to: of B, C and D only D, of B, C, D and E the last two.
    pub fn concerns(&self, me: NodeId, to: NodeId, servers: u16, at: Instant) -> bool {
        let is_now = self.from <= at && at < self.until && self.to.is_none_or(|only| only == to);
        let second_half = || {
            let others = servers - u16::from(!me.is_client() && me.number() < servers);
            let place = to.number() - u16::from(!me.is_client() && me.number() < to.number());
            !to.is_client() && place >= others - others / 2
        };
        is_now && (self.how != How::Equivocate || self.to.is_some() || second_half())
    }
}
