//! What comes of looking up what may happen next.

use super::change::Change;
use crate::choice::Move;
use crate::tables::Input;

/// The states that may come next, each with what leads to it. A state stands here in full, or as what a step changes.
#[derive(Debug, Default)]
pub(crate) struct Batch {
    /// States in full, one behind the other.
    words: Vec<u32>,
    entries: Vec<Entry>,
    /// What has not been worked out so far: while there is any, states are missing, too.
    pub missing: Vec<CacheMiss>,
    /// How many steps that were set off at once, one by the other, lie around what is looked up here.
    depth: u32,
    /// Whether steps set one another off without end.
    pub is_endless: bool,
    /// The state before them all, which changes are made to.
    pub before: Vec<u32>,
    /// Room for states that are being changed.
    spare: Vec<Vec<u32>>,
}

/// No more steps than this set one another off at once.
const MOST_AT_ONCE: u32 = 200;

#[derive(Clone, Copy, Debug)]
struct Entry {
    led: Move,
    /// Where the state begins and ends among the words.
    from: u32,
    to: u32,
    /// What the step changes, as long as the state does not stand there.
    change: Option<Change>,
}

/// Something that has not been worked out so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CacheMiss {
    /// A step of the node at a place, in a state.
    Step { place: usize, local: u32, input: Input },
    /// What has been so once, once a node is in a state.
    History { history: u32, local: u32 },
    /// What has been seen once a client has called or was told something.
    Explanations { history: u32, by: u32 },
    /// What a message can be turned into by a lie.
    Lies { message: u32 },
    /// Whether a message may still arrive at the node at a place, in a state.
    Arrival { to: usize, local: u32, message: u32 },
}

impl Batch {
    /// A state in full.
    pub fn push(&mut self, state: &[u32], led: Move) {
        let from = self.words.len() as u32;
        self.words.extend_from_slice(state);
        self.entries.push(Entry { led, from, to: self.words.len() as u32, change: None });
    }

    /// A state as what a step changes.
    #[inline(always)]
    pub fn push_change(&mut self, change: Change, led: Move) {
        self.entries.push(Entry { led, from: 0, to: 0, change: Some(change) });
    }

    /// Makes room for what comes after a state.
    pub fn begin(&mut self, before: &[u32]) {
        self.clear();
        self.before.clear();
        self.before.extend_from_slice(before);
    }

    pub fn clear(&mut self) {
        self.words.clear();
        self.entries.clear();
        self.missing.clear();
        self.is_endless = false;
    }

    /// Room for what a message sets off that is seen at once; `None`: it goes on so without end.
    pub fn nested(&self) -> Option<Batch> {
        let depth = self.depth + 1;
        (depth <= MOST_AT_ONCE).then(|| Batch { depth, ..Batch::default() })
    }

    /// How many there are.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// A state that stands here in full, and what led to it.
    pub fn get(&self, place: usize) -> (&[u32], Move) {
        let Entry { led, from, to, change } = self.entries[place];
        debug_assert!(change.is_none(), "not written out: {led:?}");
        (&self.words[from as usize..to as usize], led)
    }

    /// What a step changes, where the state does not stand here in full.
    pub fn change(&self, place: usize) -> Option<(&Change, Move)> {
        let entry = &self.entries[place];
        entry.change.as_ref().map(|change| (change, entry.led))
    }

    /// The fingerprint of a state, where it is known already.
    pub fn print(&self, place: usize) -> Option<u64> {
        self.entries[place].change.as_ref().map(|change| change.print)
    }

    /// Whether a step is known to change nothing.
    pub fn is_idle(&self, place: usize) -> bool {
        self.entries[place].change.as_ref().is_some_and(|change| change.is_idle)
    }

    /// Writes out a state that was a change.
    pub fn write(&mut self, place: usize, state: &[u32]) {
        let from = self.words.len() as u32;
        self.words.extend_from_slice(state);
        let entry = &mut self.entries[place];
        (entry.from, entry.to, entry.change) = (from, self.words.len() as u32, None);
    }

    /// A copy of a state, to be changed.
    pub fn copy(&mut self, state: &[u32]) -> Vec<u32> {
        let mut copy = self.spare.pop().unwrap_or_default();
        copy.clear();
        copy.extend_from_slice(state);
        copy
    }

    /// Takes back what was copied.
    pub fn give_back(&mut self, copy: Vec<u32>) {
        self.spare.push(copy);
    }
}
