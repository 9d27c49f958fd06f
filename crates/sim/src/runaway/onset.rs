//! Distinguishes a runaway, whose work loops or multiplies without end, from a run that is only large. The evidence is
//! the shape of the tree of causes.
//!
//! Each event has at most one cause, so the ancestors of a node's pending timers or messages form trees. The Strahler
//! number of a tree is the height of the largest full binary tree within it. A retry loop adds one to that number,
//! however long it lasts, and so does a burst, however wide. Work that multiplies adds one in every generation.

use std::collections::{BTreeMap, BTreeSet};
use std::iter;

use super::{Runaway, WINDOW};
use crate::NodeId;
use crate::ids::EventId;
use crate::trace::{EventKind, FateKind, Trace};

/// The lowest Strahler number that counts as multiplying work. Nested retries for each peer, value and batch reach only
/// 5.
const MIN_STRAHLER_NUMBER: u8 = 6;

/// A node's timers count as a runaway if at least this many pending ones come from trees whose Strahler number reaches
/// `MIN_STRAHLER_NUMBER`. `MANY_MESSAGES` is the same limit for messages. The limit for timers is lower, because each pending
/// JavaScript promise slows down every step.
pub(super) const MANY_TIMERS: usize = 250;
const MANY_MESSAGES: usize = 2_000;

/// A chain of events, each caused by the one before, counts as a loop if it reaches this length within one [`WINDOW`].
const LONG_CHAIN: usize = 2_000;

/// `Onset::event` comes after this many forks, or iterations of a loop, so that a reader can see the pattern.
const REPEATS_BEFORE_ONSET: usize = 8;

/// The beginning of a runaway.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Onset {
    pub runaway: Runaway,
    /// An event of the loop or the multiplication, after its first few repeats.
    pub event: EventId,
}

impl Onset {
    /// Examines a run that was stopped at a limit. Returns `None` if the run is only large.
    pub fn find(trace: &Trace) -> Option<Onset> {
        of_timers(trace, MANY_TIMERS).or_else(|| of_messages(trace, MANY_MESSAGES)).or_else(|| of_loop(trace))
    }

    /// Examines a run of any size, for a program that is known to run away.
    pub fn find_early(trace: &Trace) -> Option<Onset> {
        let smallest_tree = 1 << (MIN_STRAHLER_NUMBER - 1);
        of_timers(trace, smallest_tree)
            .or_else(|| of_messages(trace, smallest_tree))
            .or_else(|| of_loop(trace))
    }
}

pub(super) fn of_timers(trace: &Trace, many: usize) -> Option<Onset> {
    trace.lanes().find_map(|(node, lane)| {
        let pending = lane.timers.iter().filter(|timer| timer.over == 0);
        let event = early_fork(trace, node, pending.map(|timer| timer.event).collect(), many)?;
        Some(Onset { runaway: Runaway::ForkingTimers, event })
    })
}

fn of_messages(trace: &Trace, many: usize) -> Option<Onset> {
    trace.lanes().find_map(|(node, lane)| {
        let pending = lane.messages.iter().filter(|message| message.fate.kind == FateKind::InFlight);
        let event = early_fork(trace, node, pending.map(|message| message.event).collect(), many)?;
        Some(Onset { runaway: Runaway::ForkingMessages, event })
    })
}

fn of_loop(trace: &Trace) -> Option<Onset> {
    let is_recent =
        |&id: &EventId| trace.event(id).is_some_and(|event| event.at() + WINDOW > trace.reached());
    let ancestors = iter::successors(trace.order().last().copied(), |&id| trace.cause(id));
    let chain: Vec<EventId> = ancestors.take_while(is_recent).collect();
    if chain.len() < LONG_CHAIN {
        return None;
    }

    let event = chain[chain.len() - REPEATS_BEFORE_ONSET];
    let is_timer = trace.event(event)?.kind == EventKind::Timer;
    Some(Onset { runaway: if is_timer { Runaway::TimerLoop } else { Runaway::MessageLoop }, event })
}

/// A summary of the tree of causes below one event. The leaves are pending timers or messages.
#[derive(Clone, Copy, Default)]
struct Tree {
    leaves: usize,
    /// The two highest Strahler numbers of the branches.
    highest: u8,
    second: u8,
}

impl Tree {
    const LEAF: Tree = Tree { leaves: 1, highest: 0, second: 0 };

    fn strahler(self) -> u8 {
        self.highest.max(self.second + 1)
    }

    fn add(&mut self, branch: Tree) {
        self.leaves += branch.leaves;
        self.second = self.second.max(self.highest.min(branch.strahler()));
        self.highest = self.highest.max(branch.strahler());
    }
}

/// `creators` holds, for each pending timer or message, the index of the event of `node` that created it. If at least
/// `many` of these items come from trees that multiply, returns one of the first forks of those trees.
fn early_fork(trace: &Trace, node: NodeId, creators: Vec<u32>, many: usize) -> Option<EventId> {
    if creators.len() < many {
        return None;
    }

    let mut trees: BTreeMap<EventId, Tree> = BTreeMap::new();
    for index in creators {
        trees.entry(EventId { node, index }).or_default().add(Tree::LEAF);
    }

    let mut multiplied = 0;
    for &event in trace.order().iter().rev() {
        let Some(&tree) = trees.get(&event) else { continue };
        match trace.cause(event) {
            Some(cause) => trees.entry(cause).or_default().add(tree),
            None if tree.strahler() >= MIN_STRAHLER_NUMBER => multiplied += tree.leaves,
            None => {}
        }
    }
    if multiplied < many {
        return None;
    }

    // Find the earliest fork at which the Strahler number reaches `MIN_STRAHLER_NUMBER`. Then skip `REPEATS_BEFORE_ONSET` of the forks that
    // descend from it, and return the next one.
    let is_origin = |tree: &Tree| tree.second + 1 >= MIN_STRAHLER_NUMBER;
    let origin = trace.order().iter().position(|event| trees.get(event).is_some_and(is_origin))?;
    let mut family = BTreeSet::from([trace.order()[origin]]);
    let descendants = trace.order()[origin..].iter().copied().filter(|&event| {
        trace.cause(event).is_some_and(|cause| family.contains(&cause)) && family.insert(event)
    });
    descendants.filter(|event| trees.get(event).is_some_and(|tree| tree.second > 0)).nth(REPEATS_BEFORE_ONSET)
}
