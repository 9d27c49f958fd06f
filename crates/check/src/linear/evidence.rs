//! Shrinks a history to the smallest part that is still impossible.
//!
//! An operation is made weaker by forgetting its answer and its end: it may then take effect at any time after it began, or
//! never. As long as no order is possible, that goes on; the operations that are left contradict each other, whatever became of
//! all others.
//!
//! If values repeat, every earlier write of a stale value stays, since a weakened one could take effect late. So the evidence
//! against linearizability may start at an *anchor*: an operation after which the state is known. Operations that had ended
//! before it began cannot matter, and are left out.

use super::constraints::{Constraints, Link, constraints};
use super::search::{Call, Search, SearchResult};
use super::sequential::StateAfter;
use super::table::{Fact, Steps};
use crate::judge::Budget;

/// Evidence of at most so many operations needs no anchor.
const SHORT: usize = 3;
/// So many of the latest anchors are all tried. Beyond them, the distance doubles.
const NEAR_ANCHORS: usize = 16;

/// Finds out with a limited effort whether calls are impossible though only some of them are required.
struct Trial<'a> {
    steps: &'a mut dyn Steps,
    calls: &'a [Call],
    begin: &'a [u32],
    budget: Budget,
}

impl Trial<'_> {
    /// False if that takes too long to find out, too: then nothing is made weaker.
    fn is_impossible(&mut self, required: &[bool]) -> bool {
        let setup = 1 + self.calls.len() as u64 / 8;
        if self.budget.steps <= setup {
            return false;
        }
        self.budget.steps -= setup;
        // No trial may eat up all that is left.
        let share = self.budget.steps / 8 + 1;
        let mut mine = Budget { steps: share, ..self.budget };
        let constraints = constraints(self.steps, self.calls, self.begin, required, &mut mine);
        let found = match constraints {
            Constraints::Circle(..) => SearchResult::None,
            constraints => {
                Search::new(self.steps, self.calls, self.begin, required).with(constraints).run(&mut mine)
            }
        };
        self.budget.steps -= share - mine.steps;
        found == SearchResult::None
    }

    /// Calls that are impossible together by what was read, if that shows it.
    fn core(&mut self, required: &[bool]) -> Option<Vec<bool>> {
        let Constraints::Circle(_, reasons) =
            constraints(self.steps, self.calls, self.begin, required, &mut self.budget)
        else {
            return None;
        };
        let mut core = vec![false; required.len()];
        reasons.iter().for_each(|&at| core[at as usize] = required[at as usize]);
        Some(core)
    }

    /// The first end of a call with which there is no order any more.
    fn first_end(mut self) -> u32 {
        let mut ends: Vec<u32> =
            self.calls.iter().filter(|call| call.with_answer.is_some()).map(|call| call.ended).collect();
        ends.sort_unstable();
        let all = self.calls;
        let first = ends.partition_point(|&end| {
            self.calls = &all[..all.partition_point(|call| call.began < end)];
            let required: Vec<bool> = self.calls.iter().map(|call| call.ended <= end).collect();
            !self.is_impossible(&required)
        });
        // The last one is impossible, even if it took too long to find that out again.
        ends.get(first).or(ends.last()).copied().unwrap_or(0)
    }

    /// Makes calls weaker as long as they stay impossible: the oldest first, since what happened long ago matters least.
    fn shrink(&mut self, mut required: Vec<bool>) -> Vec<bool> {
        let mut size = left(&required).len().div_ceil(2);
        while size > 0 {
            for some in left(&required).chunks(size) {
                some.iter().for_each(|&at| required[at as usize] = false);
                if !self.is_impossible(&required) {
                    some.iter().for_each(|&at| required[at as usize] = true);
                }
            }
            size = if size == 1 { 0 } else { size.div_ceil(2) };
        }
        required
    }
}

/// The places of what is still required.
fn left(required: &[bool]) -> Vec<u32> {
    (0..).zip(required).filter(|&(_, &required)| required).map(|(at, _)| at).collect()
}

/// A fair price for finding out more than whether: what the verdict cost some times over, and a little.
fn price(spent: u64, whole: Budget) -> Budget {
    Budget { steps: (spent.saturating_mul(4)).saturating_add(200_000).min(whole.steps), ..whole }
}

/// The first end of a call with which calls are impossible.
pub(super) fn first_end(
    steps: &mut dyn Steps,
    calls: &[Call],
    begin: &[u32],
    spent: u64,
    whole: Budget,
) -> u32 {
    // Each round of the bisection may pass through all calls, however cheap the verdict was.
    let budget = price(spent.saturating_add(16 * calls.len() as u64), whole);
    Trial { steps, calls, begin, budget }.first_end()
}

/// What is left of impossible calls when nothing more can be made weaker.
pub(super) struct Smallest {
    /// Places in the calls, in the order in which they began.
    pub left: Vec<u32>,
    /// How they contradict each other, if what was read shows it.
    pub circle: Vec<Link>,
}

/// Makes impossible calls weaker as long as they stay impossible.
pub(super) fn smallest(
    steps: &mut dyn Steps,
    calls: &[Call],
    begin: &[u32],
    spent: u64,
    whole: Budget,
) -> Smallest {
    let mut trial = Trial { steps, calls, begin, budget: price(spent, whole) };
    let mut required: Vec<bool> = calls.iter().map(|call| call.with_answer.is_some()).collect();
    // What never came out of a queue is no call that could be among them: so they may not be enough.
    if let Some(core) = trial.core(&required).filter(|core| trial.is_impossible(core)) {
        required = core;
    }
    required = trial.shrink(required);
    let circle = match constraints(trial.steps, calls, begin, &required, &mut whole.clone()) {
        Constraints::Circle(circle, _) => circle,
        _ => Vec::new(),
    };
    Smallest { left: left(&required), circle }
}

/// Evidence from the latest anchor after which one object's calls are not linearizable, if it is clearer than `plain`.
pub(super) fn anchored(
    steps: &mut dyn Steps,
    calls: &[Call],
    plain: &Smallest,
    spent: u64,
    whole: Budget,
) -> Option<Smallest> {
    let last = calls.iter().filter(|call| call.with_answer.is_some()).max_by_key(|call| call.ended)?;
    // A wrong `cas` is always shown with the value that it should have found.
    if plain.left.len() <= SHORT && !is_write(steps, last) {
        return None;
    }
    let mut budget = price(spent, whole);
    for (anchor, state) in anchors(steps, calls, last) {
        let (places, rest) = after(calls, anchor);
        let required: Vec<bool> = rest.iter().map(|call| call.with_answer.is_some()).collect();
        let mut trial = Trial { steps, calls: &rest, begin: &[state], budget };
        if trial.is_impossible(&required) {
            let others = left(&trial.shrink(required)).into_iter().map(|at| places[at as usize]);
            let left: Vec<u32> = [anchor].into_iter().chain(others).collect();
            return (left.len() <= plain.left.len().max(2)).then_some(Smallest { left, circle: Vec::new() });
        }
        budget = trial.budget;
    }
    None
}

fn is_write(steps: &dyn Steps, call: &Call) -> bool {
    call.with_answer.is_some_and(|call| matches!(steps.fact(call).leaves, StateAfter::This(_)))
}

/// The anchors to try, each with the state after it: the latest write before `last`, then writes and reads backwards.
fn anchors(steps: &dyn Steps, calls: &[Call], last: &Call) -> Vec<(u32, u32)> {
    let earlier = calls.iter().enumerate().rev().filter(|(_, call)| call.ended < last.began);
    let all = earlier.filter_map(|(at, call)| match steps.fact(call.with_answer?) {
        Fact { leaves: StateAfter::This(state), .. }
        | Fact { leaves: StateAfter::Same, needs: Some(state) } => Some((at as u32, state)),
        _ => None,
    });
    let write = all.clone().find(|&(at, _)| is_write(steps, &calls[at as usize]));
    let spaced =
        all.enumerate().filter(|(distance, _)| *distance < NEAR_ANCHORS || distance.is_power_of_two());
    write.into_iter().chain(spaced.map(|(_, anchor)| anchor)).collect()
}

/// The calls that can take effect after an anchor, with their places. Those that overlap it need not, and are weakened.
fn after(calls: &[Call], anchor: u32) -> (Vec<u32>, Vec<Call>) {
    let Call { began, ended, .. } = calls[anchor as usize];
    let rest = (0_u32..).zip(calls).filter(|&(at, call)| at != anchor && call.ended >= began);
    rest.map(|(at, call)| {
        (at, Call { with_answer: call.with_answer.filter(|_| call.began > ended), ..*call })
    })
    .unzip()
}
