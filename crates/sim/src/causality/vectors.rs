//! The vector clocks of a whole run, in memory proportional to the entries that change.
//!
//! A vector is an immutable tree with fan-out 4, and shares unchanged subtrees with earlier vectors of any node. An
//! event that learns nothing costs one number. A receive copies one path from the root, plus the subtrees in which each
//! side has news for the other. With 1,000 nodes, a hop in a token ring or a reply from a hub costs five tree nodes
//! instead of 1,000 entries.
//!
//! A receive merges only the entries that changed at the sender since the receiver last heard from it (Singhal and
//! Kshemkalyani, *An efficient implementation of vector clocks*, 1992). This needs no extra state: the receiver's entry
//! for the sender identifies the sender's earlier vector.
//!
//! A node's own entry is not read from the tree: it is the node's activation count.

/// The base-2 logarithm of the tree's fan-out.
const FAN_OUT_BITS: u32 = 2;
const FAN_OUT: usize = 1 << FAN_OUT_BITS;

pub(crate) const ZERO: u32 = 0;

/// The arena that holds all tree nodes of a run. A vector is the index of its root, stored in a
/// [`Lane`](crate::trace::Lane).
#[derive(Clone, Debug)]
pub(crate) struct Vectors {
    /// Inner nodes hold child indices, and leaves hold entries. Node 0 is all zeros, so it serves as the zero subtree
    /// at every level.
    tree: Vec<[u32; FAN_OUT]>,
    /// The number of levels above the leaves.
    height: u32,
}

/// A lane's index, and the root of its vector after each activation.
#[derive(Clone, Copy)]
pub(crate) struct Line<'a> {
    pub lane: usize,
    pub roots: &'a [u32],
}

/// The root of a lane's vector after `activations` activations.
pub(crate) fn after(roots: &[u32], activations: u32) -> u32 {
    activations.checked_sub(1).and_then(|index| roots.get(index as usize)).copied().unwrap_or(ZERO)
}

impl Vectors {
    pub fn new(entries: usize) -> Vectors {
        let mut height = 0;
        while entries > FAN_OUT << (FAN_OUT_BITS * height) {
            height += 1;
        }
        Vectors { tree: vec![[ZERO; FAN_OUT]], height }
    }

    /// The number of tree nodes. The arena is append-only.
    pub fn len(&self) -> usize {
        self.tree.len()
    }

    pub fn bytes(&self) -> usize {
        size_of_val(&self.tree[..])
    }

    pub fn head(&self, len: usize) -> Vectors {
        Vectors { tree: crate::engine::head(&self.tree, len), height: self.height }
    }

    pub fn get(&self, root: u32, entry: usize) -> u32 {
        (0..=self.height).rev().fold(root, |node, level| self.tree[node as usize][child_slot(entry, level)])
    }

    pub fn row(&self, root: u32, entries: usize) -> Vec<u32> {
        (0..entries).map(|entry| self.get(root, entry)).collect()
    }

    /// Returns the receiver's vector after a message from the sender's activation number `activations`.
    pub fn heard(&mut self, receiver: Line<'_>, sender: Line<'_>, activations: u32) -> u32 {
        let mine = receiver.roots.last().copied().unwrap_or(ZERO);
        let known = self.get(mine, sender.lane);
        if known >= activations || receiver.lane == sender.lane {
            return mine;
        }
        let theirs = after(sender.roots, activations);
        let mine_then = after(receiver.roots, self.get(theirs, receiver.lane));
        let four = [mine, theirs, mine_then, after(sender.roots, known)];
        self.merge(four, self.height, Some((sender.lane, activations)))
    }

    /// Returns the entry-wise maximum of the vectors `mine` and `theirs`, with the (index, value) in `set` written over
    /// it. `mine_then` and `theirs_then` are earlier versions of the two that the other side already knows: `mine_then
    /// ≤ theirs` and `theirs_then ≤ mine`. So a subtree that equals its earlier version can be skipped.
    #[inline(always)]
    fn merge(&mut self, four: [u32; 4], level: u32, set: Option<(usize, u32)>) -> u32 {
        let [mine, theirs, mine_then, theirs_then] = four;
        let greater = if theirs == mine || theirs == theirs_then {
            mine
        } else if mine == mine_then {
            theirs
        } else if level == 0 {
            return self.mix_leaves(mine, theirs, set);
        } else {
            return self.mix(four, level, set);
        };
        set.map_or(greater, |(entry, value)| self.set(greater, level, entry, value))
    }

    /// Merges two inner nodes child by child, when neither is known to dominate.
    fn mix(&mut self, four: [u32; 4], level: u32, set: Option<(usize, u32)>) -> u32 {
        let node = |index: usize| self.tree[four[index] as usize];
        let (a, b, c, d) = (node(0), node(1), node(2), node(3));
        let mut both = a;
        for index in 0..FAN_OUT {
            let set = set.filter(|&(entry, _)| child_slot(entry, level) == index);
            both[index] = self.merge([a[index], b[index], c[index], d[index]], level - 1, set);
        }
        self.shared(both, [(a, four[0]), (b, four[1])])
    }

    #[inline(always)]
    fn mix_leaves(&mut self, mine: u32, theirs: u32, set: Option<(usize, u32)>) -> u32 {
        let (a, b) = (self.tree[mine as usize], self.tree[theirs as usize]);
        let mut both = std::array::from_fn(|index| a[index].max(b[index]));
        if let Some((entry, value)) = set {
            both[child_slot(entry, 0)] = value;
        }
        self.shared(both, [(a, mine), (b, theirs)])
    }

    #[inline(always)]
    fn shared(&mut self, node: [u32; FAN_OUT], known: [([u32; FAN_OUT], u32); 2]) -> u32 {
        match known {
            [(same, index), _] | [_, (same, index)] if same == node => index,
            _ => self.add(node),
        }
    }

    fn set(&mut self, node: u32, level: u32, entry: usize, value: u32) -> u32 {
        let mut parts = self.tree[node as usize];
        let index = child_slot(entry, level);
        parts[index] = match level.checked_sub(1) {
            None => value,
            Some(below) => self.set(parts[index], below, entry, value),
        };
        self.add(parts)
    }

    fn add(&mut self, node: [u32; FAN_OUT]) -> u32 {
        self.tree.push(node);
        self.tree.len() as u32 - 1
    }
}

/// Builds vector clocks incrementally. Events must be added in causal order.
#[derive(Clone, Debug)]
pub struct Pasts {
    vectors: Vectors,
    /// For each line (one process's sequence of events), the root of its vector after each event.
    lines: Vec<Vec<u32>>,
}

impl Default for Pasts {
    fn default() -> Pasts {
        Pasts::new(0)
    }
}

impl Pasts {
    pub fn new(lines: usize) -> Pasts {
        Pasts { vectors: Vectors::new(lines), lines: vec![Vec::new(); lines] }
    }

    /// Adds an event to a line. `incoming` lists the events that it receives from, as (line, index from 1).
    pub fn add(&mut self, line: usize, incoming: impl IntoIterator<Item = (usize, u32)>) {
        let before = self.lines[line].last().copied().unwrap_or(ZERO);
        self.lines[line].push(before);
        for (sender, index) in incoming {
            let [mine, theirs] = [line, sender].map(|lane| Line { lane, roots: &self.lines[lane] });
            let vector = self.vectors.heard(mine, theirs, index);
            self.lines[line].last_mut().into_iter().for_each(|last| *last = vector);
        }
    }

    /// The entry for line `of` in the vector clock of event `(line, index)`; 0 if either line does not exist.
    pub fn vector_entry(&self, (line, index): (usize, u32), of: usize) -> u32 {
        match self.lines.get(line) {
            Some(_) if line == of => index,
            Some(roots) if of < self.lines.len() => self.vectors.get(after(roots, index), of),
            _ => 0,
        }
    }
}

/// The child slot that leads to `entry` at this level.
fn child_slot(entry: usize, level: u32) -> usize {
    entry >> (FAN_OUT_BITS * level) & (FAN_OUT - 1)
}
