//! Searches for an order of calls that explains every result.
//!
//! The search extends a prefix one call at a time, and never revisits the same set of calls with the same object states
//! (Wing and Gong, *Testing and Verifying Concurrent Objects*, 1993, section 4, with Lowe's memoization, *Testing for
//! Linearizability*, 2017, section 3). It adds these optimizations:
//!
//! - A read is applied as soon as it is valid, since delaying it never helps.
//! - Among equal calls, the one that ends first goes first.
//! - The search does not leave a state that a remaining call needs, unless some call can restore it.
//! - All strings that cannot grow into a needed string count as one state.
//! - A call with an unknown outcome (a *spare*) is tried last, and only if it affects the next call on its object. A
//!   configuration is skipped if it was already reached with fewer spares (see `Visited`).

use std::collections::BTreeMap;

use super::constraints::Constraints;
use super::needs::{Needs, UNSEEN};
use super::sequential::StateAfter;
use super::table::{Fact, Steps};
use super::visited::Visited;
use crate::judge::Budget;

/// The `ended` value of an operation that never returned.
pub(super) const NEVER: u32 = u32::MAX;
const NONE: u32 = u32::MAX;

#[derive(Clone, Copy, Debug)]
pub(super) struct Call {
    /// The index of the operation in the history.
    pub operation: u32,
    pub object: u32,
    /// The interned call with its result, or `None` if the outcome is unknown.
    pub with_answer: Option<u32>,
    /// The interned call without its result. `None` if such a call has no effect, or if `Parts::forget` has yet to
    /// compute it.
    pub without_answer: Option<u32>,
    pub began: u32,
    pub ended: u32,
    /// The ordering group: non-overlapping calls in one group keep their order. Linearizability uses a single group,
    /// sequential consistency one per process.
    pub line: u32,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum SearchResult {
    /// A valid order, as indices into the calls.
    Order(Vec<u32>),
    None,
    /// The step budget ran out.
    TooLong,
    /// The memory budget ran out.
    TooLarge,
}

/// Partitions the required calls into *chains*: sequences of non-overlapping calls from one ordering group
/// (`Call::line`). A call is *required* if the order must include it, with its result.
pub(super) fn chains(calls: &[Call], required: &[bool]) -> Vec<Vec<u32>> {
    let mut chains: Vec<Vec<u32>> = Vec::new();
    let mut by_line: BTreeMap<u32, Vec<usize>> = BTreeMap::new();
    for (at, call) in
        (0..).zip(calls).filter(|(at, call)| required[*at as usize] && call.with_answer.is_some())
    {
        let mine = by_line.entry(call.line).or_default();
        let has_ended = |&&chain: &&usize| {
            chains[chain].last().is_some_and(|&last| calls[last as usize].ended < call.began)
        };
        match mine.iter().find(has_ended) {
            Some(&chain) => chains[chain].push(at),
            None => {
                mine.push(chains.len());
                chains.push(vec![at]);
            }
        }
    }
    chains
}

/// A group of identical optional calls: each may or may not have taken effect.
pub(super) struct Spare {
    pub object: u32,
    pub call: u32,
    /// The `(began, line, index)` of each call, in invocation order.
    pub members: Vec<(u32, u32, u32)>,
}

#[derive(Clone, Copy)]
struct Move {
    /// The index of a chain, or the number of chains plus the index of a spare.
    which: u32,
    /// The object's state after the move.
    next: u32,
}

struct Undo {
    which: u32,
    object: u32,
    before: u32,
    /// The value to pass to `Needs::undo`.
    spot: u32,
    last: Option<(u32, u32)>,
}

pub(super) struct Search<'a> {
    steps: &'a mut dyn Steps,
    calls: &'a [Call],
    /// The required calls, split into sequences of non-overlapping calls.
    chains: Vec<Vec<u32>>,
    spares: Vec<Spare>,
    /// The current configuration: the progress of each chain, then the state of each object. With several objects, a
    /// last entry names the object that the next call must use.
    place: Vec<u32>,
    /// The number of calls applied from each `Spare`.
    spent: Vec<u32>,
    /// If the last move applied an optional call (a `Spare`), holds the call's object and that object's previous state.
    last: Option<(u32, u32)>,
    left: usize,
    needs: Needs,
    has_several: bool,
    /// For each ordering group (`Call::line`), the earliest end among the required calls not yet applied.
    first_end: Vec<u32>,
    /// For each call and chain, the number of that chain's calls that must be applied first. Empty if no constraints
    /// were derived.
    first: Vec<u32>,
}

impl<'a> Search<'a> {
    /// `begin` holds the initial state of each object. Calls not marked in `required` are treated as if their outcome
    /// were unknown.
    pub fn new(steps: &'a mut dyn Steps, calls: &'a [Call], begin: &[u32], required: &[bool]) -> Search<'a> {
        let chains = chains(calls, required);
        let mut spares: Vec<Spare> = Vec::new();
        let mut by_call = BTreeMap::new();
        for (at, call) in (0..).zip(calls) {
            let is_spare = !required[at as usize] || call.with_answer.is_none();
            let Some(without_answer) = call.without_answer.filter(|_| is_spare) else { continue };
            let spare = *by_call.entry((call.object, without_answer)).or_insert_with(|| {
                spares.push(Spare { object: call.object, call: without_answer, members: Vec::new() });
                spares.len() - 1
            });
            spares[spare].members.push((call.began, call.line, at));
        }
        let left = chains.iter().map(Vec::len).sum();
        let lines = calls.iter().map(|call| call.line + 1).max().unwrap_or(0);
        let mut place = vec![0; chains.len()];
        place.extend(begin);
        place.extend((begin.len() > 1).then_some(NONE));
        let spent = vec![0; spares.len()];
        let first_end = vec![NEVER; lines as usize];
        let is_required = |at: usize| required[at];
        let needs = Needs::new(steps, calls, is_required, &spares, begin);
        Search {
            steps,
            calls,
            chains,
            spares,
            place,
            spent,
            last: None,
            left,
            needs,
            has_several: begin.len() > 1,
            first_end,
            first: Vec::new(),
        }
    }

    /// Enables pruning by `constraints` and by `Needs::find_sources`.
    pub fn with(mut self, constraints: Constraints) -> Search<'a> {
        self.needs.find_sources(self.steps);
        if let Constraints::Order(first) = constraints {
            self.first = first;
        }
        self
    }

    /// Returns whether the derived constraints still block the next call of a chain.
    fn must_wait(&self, chain: usize) -> bool {
        let width = self.chains.len();
        let Some(&at) = self.chains[chain].get(self.place[chain] as usize) else { return true };
        let start = at as usize * width;
        let first = self.first.get(start..start + width).unwrap_or_default();
        first.iter().zip(&self.place).any(|(first, done)| first > done)
    }

    /// Returns the budget cost of one step, which grows with the number of choices.
    pub fn cost(&self) -> u64 {
        1 + (self.chains.len() + self.spares.len()) as u64 / 16
    }

    /// Searches for a valid order, and deducts the steps used from `budget`.
    pub fn run(mut self, budget: &mut Budget) -> SearchResult {
        if self.left == 0 {
            return SearchResult::Order(Vec::new());
        }
        if self.needs.is_hopeless() {
            return SearchResult::None;
        }
        let each = self.cost();
        let mut visited = Visited::new(self.place.len(), self.spent.len());
        visited.visit(&self.place, &self.spent);
        let mut moves: Vec<Move> = Vec::new();
        let mut frames = vec![0];
        let mut made: Vec<Undo> = Vec::new();
        self.expand(&mut moves);
        while let Some(&start) = frames.last() {
            if moves.len() == start {
                frames.pop();
                if let Some(made) = made.pop() {
                    self.take_back(&made);
                }
                continue;
            }
            let Some(next) = moves.pop() else { break };
            let (undo, is_lost) = self.make(next);
            if self.left == 0 {
                made.push(undo);
                return SearchResult::Order(self.order(&made));
            }
            if is_lost {
                self.take_back(&undo);
                continue;
            }
            let (is_new, looked) = visited.visit(&self.place, &self.spent);
            let cost = each + looked / 16;
            if budget.steps < cost {
                budget.steps = 0;
                return SearchResult::TooLong;
            }
            budget.steps -= cost;
            if visited.bytes() + self.steps.bytes() > budget.bytes {
                return SearchResult::TooLarge;
            }
            if !is_new {
                self.take_back(&undo);
                continue;
            }
            made.push(undo);
            frames.push(moves.len());
            self.expand(&mut moves);
        }
        SearchResult::None
    }

    fn state(&self, object: u32) -> u32 {
        self.place[self.chains.len() + object as usize]
    }

    fn head(&self, chain: usize) -> Option<&'a Call> {
        let calls = self.calls;
        self.chains[chain].get(self.place[chain] as usize).map(|&at| &calls[at as usize])
    }

    fn find_first_ends(&mut self) {
        self.first_end.fill(NEVER);
        for chain in 0..self.chains.len() {
            if let Some(head) = self.head(chain) {
                let first = &mut self.first_end[head.line as usize];
                *first = head.ended.min(*first);
            }
        }
    }

    /// Pushes the possible next moves, the most promising last.
    fn expand(&mut self, moves: &mut Vec<Move>) {
        self.find_first_ends();
        let start = moves.len();
        self.expand_spares(moves);
        let required = moves.len();
        for chain in 0..self.chains.len() {
            let Some(&Call { object, with_answer: Some(with_answer), began, line, .. }) = self.head(chain)
            else {
                continue;
            };
            if began > self.first_end[line as usize] || self.last.is_some_and(|(last, _)| last != object) {
                continue;
            }
            if self.must_wait(chain) {
                continue;
            }
            let state = self.state(object);
            let Some(next) = self.step(object, state, with_answer) else { continue };
            if next == state && self.steps.fact(with_answer).leaves == StateAfter::Same {
                moves.truncate(start);
                moves.push(Move { which: chain as u32, next });
                return;
            }
            if !self.is_same_without(with_answer, next) {
                moves.push(Move { which: chain as u32, next });
            }
        }
        let end = |mv: &Move| self.head(mv.which as usize).map_or(NEVER, |head| head.ended);
        moves[required..].sort_by_key(|mv| std::cmp::Reverse(end(mv)));
    }

    /// Pushes a move for each optional call that would have an observable effect.
    fn expand_spares(&mut self, moves: &mut Vec<Move>) {
        for at in 0..self.spares.len() {
            let Spare { object, call, ref members } = self.spares[at];
            if self.last.is_some_and(|(last, _)| last != object) {
                continue;
            }
            let spent = self.spent[at] as usize;
            let can_be = |&&(began, line, _): &&(u32, u32, u32)| began <= self.first_end[line as usize];
            if members.iter().filter(can_be).nth(spent).is_none() {
                continue;
            }
            let state = self.state(object);
            let Some(next) = self.step(object, state, call) else { continue };
            let is_idle = next == state || self.is_same_without(call, next);
            if !is_idle && !self.needs.is_unseen(self.steps, object, next) {
                moves.push(Move { which: (self.chains.len() + at) as u32, next });
            }
        }
    }

    /// Returns whether `call` would lead to `next` even without the optional call applied just before it. If so, that
    /// optional call is redundant.
    fn is_same_without(&mut self, call: u32, next: u32) -> bool {
        self.last.is_some_and(|(object, before)| self.step(object, before, call) == Some(next))
    }

    fn step(&mut self, object: u32, state: u32, call: u32) -> Option<u32> {
        let next = match state {
            UNSEEN => match self.steps.fact(call) {
                Fact { needs: Some(_), .. } => return None,
                Fact { leaves: StateAfter::This(written), .. } => written,
                _ => UNSEEN,
            },
            _ => self.steps.step(state, call)?,
        };
        Some(if next == state { state } else { self.needs.merged(self.steps, object, next) })
    }

    /// Applies a move. Returns its undo record, and whether a needed state has become unreachable.
    fn make(&mut self, Move { which, next }: Move) -> (Undo, bool) {
        let chain = which as usize;
        let (call, object, is_spare) = match chain.checked_sub(self.chains.len()) {
            None => {
                let at = self.chains[chain][self.place[chain] as usize] as usize;
                self.place[chain] += 1;
                self.left -= 1;
                (at, self.calls[at].object, false)
            }
            Some(spare) => {
                self.spent[spare] += 1;
                (self.calls.len() + spare, self.spares[spare].object, true)
            }
        };
        let state = self.chains.len() + object as usize;
        let before = std::mem::replace(&mut self.place[state], next);
        let (spot, is_lost) = self.needs.apply(self.steps, call, object, before, next);
        let made = Undo { which, object, before, spot, last: self.last };
        self.last = is_spare.then_some((object, before));
        self.write_last();
        (made, is_lost)
    }

    fn take_back(&mut self, made: &Undo) {
        let chain = made.which as usize;
        let call = match chain.checked_sub(self.chains.len()) {
            None => {
                self.place[chain] -= 1;
                self.left += 1;
                self.chains[chain][self.place[chain] as usize] as usize
            }
            Some(spare) => {
                self.spent[spare] -= 1;
                self.calls.len() + spare
            }
        };
        self.needs.undo(call, made.object, made.spot);
        self.place[self.chains.len() + made.object as usize] = made.before;
        self.last = made.last;
        self.write_last();
    }

    /// If the last move applied an optional call, records its object in `place`, since the next call must use the same
    /// object. Does nothing if there is only one object.
    fn write_last(&mut self) {
        if self.has_several {
            let last = self.last.map_or(NONE, |(object, _)| object);
            if let Some(place) = self.place.last_mut() {
                *place = last;
            }
        }
    }

    /// Converts the moves into call indices. From a group of identical optional calls, picks the first that is
    /// eligible.
    fn order(&mut self, made: &[Undo]) -> Vec<u32> {
        self.place[..self.chains.len()].fill(0);
        let mut done = vec![Vec::new(); self.spares.len()];
        let mut order = Vec::new();
        for &Undo { which, .. } in made {
            let chain = which as usize;
            if let Some(spare) = chain.checked_sub(self.chains.len()) {
                self.find_first_ends();
                let free = |&&(began, line, at): &&(u32, u32, u32)| {
                    began <= self.first_end[line as usize] && !done[spare].contains(&at)
                };
                if let Some(&(.., at)) = self.spares[spare].members.iter().find(free) {
                    done[spare].push(at);
                    order.push(at);
                }
            } else {
                order.push(self.chains[chain][self.place[chain] as usize]);
                self.place[chain] += 1;
            }
        }
        order
    }
}
