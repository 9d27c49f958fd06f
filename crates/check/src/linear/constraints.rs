//! Ordering constraints implied by the values read.
//!
//! If each value of a register is written once, a read identifies the write that it saw. Any other write that precedes
//! the read must then precede that write, and any write that follows that write must follow the read. These rules are
//! applied repeatedly, and a cycle proves that no valid order exists (the saturation of Biswas and Enea, *On the
//! Complexity of Checking Transactional Consistency*, 2019, section 4, for single operations).
//!
//! This takes polynomial time and finds most violations in practice. It cannot prove that a valid order exists, but it
//! prunes the search.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::fifo::Fifo;
use super::search::{Call, chains};
use super::sequential::StateAfter;
use super::table::Steps;
use crate::judge::Budget;

/// The maximum size of the precedence table (nodes × chains). Beyond it, no constraints are derived.
const MAX_TABLE_CELLS: usize = 20_000_000;
/// The approximate number of comparisons that cost as much as one search step.
const COMPARISONS_PER_STEP: usize = 256;
/// The maximum number of inference rounds. The rest is left to the search.
const MAX_INFERENCE_ROUNDS: u32 = 100;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reason {
    /// The first call ended before the second began, in real time or within one process.
    Ended,
    /// The second call read the value that the first wrote.
    Read,
    /// Both calls are writes. Holds a read that comes after the first write but returned the second's value, which
    /// shows that the second write is later.
    Overwrote(usize),
    /// The first call is a read, and the second overwrote the value that it returned. Holds the write of that value, or
    /// `None` for the initial value.
    Overwritten(Option<usize>),
    /// The link follows from a queue's FIFO order. Holds the two calls whose known order implies it, if any.
    Turn(Option<(usize, usize)>),
}

/// The constraint that call `from` precedes call `to`. Both are indices into the calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Link {
    pub from: u32,
    pub to: u32,
    pub why: Reason,
}

pub(super) enum Constraints {
    Nothing,
    /// A cycle of constraints, and all the calls needed to derive those constraints.
    Cycle(Vec<Link>, Vec<u32>),
    /// For each call and chain (a sequence of non-overlapping calls), the number of that chain's calls that must
    /// precede the call.
    Order(Vec<u32>),
}

pub(super) struct Node {
    pub call: u32,
    pub chain: usize,
    /// The 1-based position in the chain.
    index: u32,
    /// The node whose write this call read, if known. `Some(None)` is the initial value.
    pub read_from: Option<Option<usize>>,
    /// The incoming edges: (predecessor, reason, round in which the edge was derived).
    links: Vec<(usize, Reason, u32)>,
}

/// An edge between nodes: (from, to, reason, round in which it was derived).
type DerivedEdge = (usize, usize, Reason, u32);

struct Deduction {
    nodes: Vec<Node>,
    /// The write nodes in order, grouped by object and then by chain.
    writes: BTreeMap<u32, BTreeMap<usize, Vec<usize>>>,
    /// For each node and chain, the number of that chain's calls that precede the node, counting the node itself. A
    /// *chain* is a sequence of non-overlapping calls.
    first: Vec<u32>,
    width: usize,
    fifo: Fifo,
}

/// Maps each (object, state) to the call that produces it, or to `None` for the initial state. Omits objects for which
/// that call is not always unique.
fn makers(
    steps: &dyn Steps,
    calls: &[Call],
    begin: &[u32],
    required: &[bool],
) -> BTreeMap<(u32, u32), Option<u32>> {
    let mut is_clear = vec![true; begin.len()];
    let mut makers: BTreeMap<(u32, u32), Option<u32>> =
        (0..).zip(begin).map(|(object, &state)| ((object, state), None)).collect();
    for (at, call) in (0..).zip(calls) {
        let with_answer = call.with_answer.filter(|_| required[at as usize]);
        let Some(done) = with_answer.or(call.without_answer) else { continue };
        let clear = match steps.fact(done).leaves {
            StateAfter::Same => true,
            StateAfter::This(state) => makers.insert((call.object, state), Some(at)).is_none(),
            StateAfter::Maybe(state) => {
                with_answer.is_none() && makers.insert((call.object, state), Some(at)).is_none()
            }
            StateAfter::In(thing) => makers.insert((call.object, thing), Some(at)).is_none(),
            StateAfter::Out(_) => true,
            StateAfter::Any | StateAfter::More => false,
        };
        is_clear[call.object as usize] &= clear;
    }
    makers.retain(|(object, _), _| is_clear[*object as usize]);
    makers
}

pub(super) fn constraints(
    steps: &dyn Steps,
    calls: &[Call],
    begin: &[u32],
    required: &[bool],
    budget: &mut Budget,
) -> Constraints {
    let makers = makers(steps, calls, begin, required);
    if makers.is_empty() {
        return Constraints::Nothing;
    }
    let mut chains = chains(calls, required);
    let width = chains.len();
    let read_from = |at: u32| {
        let call = &calls[at as usize];
        let fact = steps.fact(call.with_answer.filter(|_| required[at as usize])?);
        let read_from = if let StateAfter::Out(thing) = fact.leaves { thing } else { fact.needs };
        makers.get(&(call.object, read_from?)).copied()
    };
    // An unacknowledged write whose value was read did take effect. Each such call gets its own chain.
    let mut spares: Vec<u32> = chains.iter().flatten().filter_map(|&at| read_from(at).flatten()).collect();
    spares.sort_unstable();
    spares.dedup();
    let is_spare = |&at: &u32| !required[at as usize] || calls[at as usize].with_answer.is_none();
    chains.extend(spares.into_iter().filter(is_spare).map(|at| vec![at]));
    if chains.iter().map(Vec::len).sum::<usize>() * chains.len() > MAX_TABLE_CELLS {
        return Constraints::Nothing;
    }
    let mut deduction = Deduction::new(calls, &chains, width);
    let mut node_of = vec![usize::MAX; calls.len()];
    for (number, node) in deduction.nodes.iter().enumerate() {
        node_of[node.call as usize] = number;
    }
    for number in 0..deduction.nodes.len() {
        let at = deduction.nodes[number].call;
        let call = &calls[at as usize];
        let source = read_from(at).map(|write| write.map(|write| node_of[write as usize]));
        deduction.nodes[number].read_from = source;
        if let Some(Some(write)) = source {
            deduction.nodes[number].links.push((write, Reason::Read, 0));
        }
        let with_answer = call.with_answer.filter(|_| required[at as usize]);
        let leaves = with_answer.or(call.without_answer).map(|done| steps.fact(done).leaves);
        if let Some(StateAfter::This(state) | StateAfter::Maybe(state)) = leaves
            && makers.get(&(call.object, state)) == Some(&Some(at))
        {
            let chain = deduction.nodes[number].chain;
            deduction.writes.entry(call.object).or_default().entry(chain).or_default().push(number);
        }
    }
    deduction.fifo = Fifo::new(&deduction.nodes, |node| {
        let call = &calls[node.call as usize];
        let with_answer = call.with_answer.filter(|_| required[node.call as usize]);
        let is_clear = makers.contains_key(&(call.object, begin[call.object as usize]));
        (
            call.object,
            with_answer.or(call.without_answer).filter(|_| is_clear).map(|done| steps.fact(done).leaves),
        )
    });
    let is_open = |(at, call): (usize, &Call)| {
        let is_spare = call.with_answer.is_none() || !required[at];
        let leaves =
            call.without_answer.filter(|_| is_spare).map(|without_answer| steps.fact(without_answer).leaves);
        (leaves == Some(StateAfter::Out(None))).then_some(call.object)
    };
    calls.iter().enumerate().filter_map(is_open).for_each(|object| deduction.fifo.leave_open(object));
    deduction.conclude(calls, width, budget)
}

impl Deduction {
    fn new(calls: &[Call], chains: &[Vec<u32>], width: usize) -> Deduction {
        let mut nodes: Vec<Node> = Vec::new();
        let mut starts = Vec::new();
        let mut by_line: BTreeMap<u32, Vec<usize>> = BTreeMap::new();
        for (chain, all) in chains.iter().enumerate() {
            starts.push(nodes.len());
            // A call with an unknown outcome never ends, so it precedes no other call.
            if let Some(&first) = all.first().filter(|_| chain < width) {
                by_line.entry(calls[first as usize].line).or_default().push(chain);
            }
            for (index, &call) in (1..).zip(all) {
                nodes.push(Node { call, chain, index, read_from: None, links: Vec::new() });
            }
        }
        for node in &mut nodes {
            let call = &calls[node.call as usize];
            for &chain in by_line.get(&call.line).into_iter().flatten() {
                let has_ended = |&at: &u32| calls[at as usize].ended < call.began;
                if let Some(last) = chains[chain].partition_point(has_ended).checked_sub(1) {
                    node.links.push((starts[chain] + last, Reason::Ended, 0));
                }
            }
        }
        Deduction {
            nodes,
            writes: BTreeMap::new(),
            first: Vec::new(),
            width: chains.len(),
            fifo: Fifo::default(),
        }
    }

    /// Whether one node is known to come before another, or is the same.
    fn is_before(&self, one: usize, other: usize) -> bool {
        let node = &self.nodes[one];
        self.first[other * self.width + node.chain] >= node.index
    }

    /// Derives constraints until no new ones appear. The first `width` chains hold the required calls.
    fn conclude(mut self, calls: &[Call], width: usize, budget: &mut Budget) -> Constraints {
        for round in 1..=MAX_INFERENCE_ROUNDS {
            let links: usize = self.nodes.iter().map(|node| 1 + node.links.len()).sum();
            let cost = 1 + (links * self.width / COMPARISONS_PER_STEP) as u64;
            if budget.steps < cost {
                return Constraints::Nothing;
            }
            budget.steps -= cost;
            if let Err(cycle) = self.sort() {
                let all = self.reasons(&cycle);
                let call = |node: usize| self.nodes[node].call;
                let link = |&(from, to, why, _): &DerivedEdge| {
                    let why = match why {
                        Reason::Overwrote(read) => Reason::Overwrote(call(read) as usize),
                        Reason::Overwritten(write) => {
                            Reason::Overwritten(write.map(|write| call(write) as usize))
                        }
                        Reason::Turn(_) => Reason::Turn(None),
                        why => why,
                    };
                    Link { from: call(from), to: call(to), why }
                };
                return Constraints::Cycle(cycle.iter().map(link).collect(), all);
            }
            let mut links = self.next_links(calls);
            links.extend(self.fifo.links(&self.nodes, |one, other| self.is_before(one, other)));
            if links.is_empty() {
                break;
            }
            for (from, to, why) in links {
                self.nodes[to].links.push((from, why, round));
            }
        }
        let mut first = vec![0; calls.len() * width];
        for (number, node) in self.nodes.iter().enumerate() {
            let from = number * self.width;
            let to = node.call as usize * width;
            first[to..to + width].copy_from_slice(&self.first[from..from + width]);
            if node.chain < width {
                first[to + node.chain] = node.index - 1;
            }
        }
        Constraints::Order(first)
    }

    /// Computes each node's predecessors (`first`) in topological order, or returns a cycle.
    fn sort(&mut self) -> Result<(), Vec<DerivedEdge>> {
        let count = self.nodes.len();
        let mut next = vec![Vec::new(); count];
        let mut left: Vec<usize> = self.nodes.iter().map(|node| node.links.len()).collect();
        for (to, node) in self.nodes.iter().enumerate() {
            node.links.iter().for_each(|&(from, ..)| next[from].push(to));
        }
        self.first = vec![0; count * self.width];
        let mut ready: Vec<usize> = (0..count).filter(|&node| left[node] == 0).collect();
        let mut sorted = 0;
        while let Some(number) = ready.pop() {
            sorted += 1;
            let node = &self.nodes[number];
            for &(from, ..) in &node.links {
                for chain in 0..self.width {
                    let before = self.first[from * self.width + chain];
                    let mine = &mut self.first[number * self.width + chain];
                    *mine = before.max(*mine);
                }
            }
            self.first[number * self.width + node.chain] = node.index;
            for &to in &next[number] {
                left[to] -= 1;
                if left[to] == 0 {
                    ready.push(to);
                }
            }
        }
        if sorted == count { Ok(()) } else { Err(self.cycle(&left)) }
    }

    fn cycle(&self, left: &[usize]) -> Vec<DerivedEdge> {
        // Every unsorted node has an unsorted predecessor, so walking backwards ends in a cycle.
        let mut start = left.iter().position(|&left| left > 0).unwrap_or(0);
        for _ in 0..self.nodes.len() {
            let waits = |&&(from, ..): &&(usize, Reason, u32)| left[from] > 0;
            start = self.nodes[start].links.iter().find(waits).map_or(start, |&(from, ..)| from);
        }
        self.path(start, start, u32::MAX)
    }

    /// Returns the shortest path from `start` to `end`, using only links derived before `round`.
    fn path(&self, start: usize, end: usize, round: u32) -> Vec<DerivedEdge> {
        let mut after: BTreeMap<usize, DerivedEdge> = BTreeMap::new();
        let mut open = VecDeque::from([end]);
        while let Some(to) = open.pop_front().filter(|_| !after.contains_key(&start)) {
            for &(from, why, when) in self.nodes[to].links.iter().filter(|&&(.., when)| when < round) {
                after.entry(from).or_insert_with(|| {
                    open.push_back(from);
                    (from, to, why, when)
                });
            }
        }
        let mut path = Vec::new();
        let mut at = start;
        while let Some(&step) = after.get(&at) {
            path.push(step);
            at = step.1;
            if at == end {
                break;
            }
        }
        path
    }

    /// Returns the calls on a cycle, and the calls from which its links were derived.
    fn reasons(&self, cycle: &[DerivedEdge]) -> Vec<u32> {
        let mut open = cycle.to_vec();
        let mut known = BTreeSet::new();
        let mut nodes = BTreeSet::new();
        while let Some((from, to, why, round)) = open.pop() {
            if !known.insert((from, to)) {
                continue;
            }
            nodes.extend([from, to]);
            match why {
                Reason::Ended | Reason::Read | Reason::Overwritten(None) | Reason::Turn(None) => {}
                Reason::Overwrote(read) => open.extend(self.path(from, read, round)),
                Reason::Turn(Some((one, other))) => open.extend(self.path(one, other, round)),
                Reason::Overwritten(Some(write)) => open.extend(self.path(write, to, round)),
            }
        }
        nodes.into_iter().map(|node| self.nodes[node].call).collect()
    }

    fn next_links(&self, calls: &[Call]) -> Vec<(usize, usize, Reason)> {
        let mut links = Vec::new();
        for (read, node) in self.nodes.iter().enumerate() {
            let Some(read_from) = node.read_from else { continue };
            let Some(writes) = self.writes.get(&calls[node.call as usize].object) else { continue };
            for writes in writes.values() {
                let others = |&&write: &&usize| write != read && Some(write) != read_from;
                if let Some(read_from) = read_from {
                    let before = writes.partition_point(|&write| self.is_before(write, read));
                    let last = writes[..before].iter().rev().find(others);
                    if let Some(&last) = last.filter(|&&last| !self.is_before(last, read_from)) {
                        links.push((last, read_from, Reason::Overwrote(read)));
                    }
                }
                let after = read_from.map_or(0, |read_from| {
                    writes.partition_point(|&write| !self.is_before(read_from, write))
                });
                let next = writes[after..].iter().find(others);
                if let Some(&next) = next.filter(|&&next| !self.is_before(read, next)) {
                    links.push((read, next, Reason::Overwritten(read_from)));
                }
            }
        }
        links
    }
}
