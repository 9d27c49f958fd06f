//! A reusable buffer for the successors of a state.

use super::change::Change;
use crate::choice::Move;
use crate::tables::Input;

/// The successors of a state, each with the move that leads to it. A successor is stored in full or as a `Change`.
#[derive(Debug, Default)]
pub(crate) struct Batch {
    /// The full states, concatenated.
    words: Vec<u32>,
    entries: Vec<Entry>,
    /// The indices of the successors, except for those that are known to equal their parent.
    active: Vec<u32>,
    /// The cache misses. The list of successors is incomplete unless this is empty.
    pub missing: Vec<CacheMiss>,
    /// The nesting depth of immediate deliveries.
    depth: u32,
    /// Whether a chain of immediate deliveries exceeded `MAX_AT_ONCE`.
    pub is_endless: bool,
    /// The parent state, to which the changes apply.
    pub before: Vec<u32>,
    /// Reusable state buffers.
    spare: Vec<Vec<u32>>,
}

/// The maximum nesting depth of immediate deliveries. A deeper chain counts as endless.
const MAX_AT_ONCE: u32 = 200;

#[derive(Clone, Copy, Debug)]
struct Entry {
    led: Move,
    /// The state is `words[from..to]`, unless `change` is set.
    from: u32,
    to: u32,
    /// The delta from the parent, until the state is written out in full.
    change: Option<Change>,
}

/// A cache miss: a result that `StateSpace::learn` must compute.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CacheMiss {
    Step {
        index: usize,
        local: u32,
        input: Input,
    },
    History {
        history: u32,
        local: u32,
    },
    /// The history after the encoded invocation or response `by`.
    Explanations {
        history: u32,
        by: u32,
    },
    Lies {
        message: u32,
    },
    Arrival {
        to: usize,
        local: u32,
        message: u32,
    },
}

impl Batch {
    pub fn push(&mut self, state: &[u32], led: Move) {
        let from = self.words.len() as u32;
        self.words.extend_from_slice(state);
        self.active.push(self.entries.len() as u32);
        self.entries.push(Entry { led, from, to: self.words.len() as u32, change: None });
    }

    #[inline(always)]
    pub fn push_change(&mut self, change: Change, led: Move, is_idle: bool) {
        if !is_idle {
            self.active.push(self.entries.len() as u32);
        }
        self.entries.push(Entry { led, from: 0, to: 0, change: Some(change) });
    }

    pub fn begin(&mut self, before: &[u32]) {
        self.clear();
        self.before.clear();
        self.before.extend_from_slice(before);
    }

    pub fn clear(&mut self) {
        self.words.clear();
        self.entries.clear();
        self.active.clear();
        self.missing.clear();
        self.is_endless = false;
    }

    /// Returns an empty batch for an immediate delivery, or `None` if the nesting is too deep.
    pub fn nested(&self) -> Option<Batch> {
        let depth = self.depth + 1;
        (depth <= MAX_AT_ONCE).then(|| Batch { depth, ..Batch::default() })
    }

    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns a successor and its move. The successor must be stored in full.
    pub fn get(&self, index: usize) -> (&[u32], Move) {
        let Entry { led, from, to, change } = self.entries[index];
        debug_assert!(change.is_none(), "not written out: {led:?}");
        (&self.words[from as usize..to as usize], led)
    }

    /// Returns a successor's delta, or `None` if it is stored in full.
    pub fn change(&self, index: usize) -> Option<(&Change, Move)> {
        let entry = &self.entries[index];
        entry.change.as_ref().map(|change| (change, entry.led))
    }

    /// The indices of the successors that may differ from their parent.
    pub fn active(&self) -> &[u32] {
        &self.active
    }

    /// The precomputed fingerprints of the active successors. Only deltas have one.
    pub fn prints(&self) -> impl Iterator<Item = u64> {
        self.active.iter().filter_map(|&index| Some(self.entries[index as usize].change.as_ref()?.print))
    }

    pub fn write(&mut self, index: usize, state: &[u32]) {
        let from = self.words.len() as u32;
        self.words.extend_from_slice(state);
        let entry = &mut self.entries[index];
        (entry.from, entry.to, entry.change) = (from, self.words.len() as u32, None);
    }

    /// Copies a state into a pooled buffer.
    pub fn copy(&mut self, state: &[u32]) -> Vec<u32> {
        let mut copy = self.spare.pop().unwrap_or_default();
        copy.clear();
        copy.extend_from_slice(state);
        copy
    }

    pub fn give_back(&mut self, copy: Vec<u32>) {
        self.spare.push(copy);
    }
}
