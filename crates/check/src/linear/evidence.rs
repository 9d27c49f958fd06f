//! Shrinks a history to the smallest part that is still impossible.
//!
//! An operation is made weaker by forgetting its answer and its end: it may then take effect at any time after it began, or
//! never. As long as no order is possible, that goes on; the operations that are left contradict each other, whatever became of
//! all others.

use super::must::{Link, Must, must};
use super::search::{Call, Search, SearchResult};
use super::table::Steps;
use crate::judge::Budget;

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
        let must = must(self.steps, self.calls, self.begin, required, &mut mine);
        let found = match must {
            Must::Circle(..) => SearchResult::None,
            must => Search::new(self.steps, self.calls, self.begin, required).with(must).run(&mut mine),
        };
        self.budget.steps -= share - mine.steps;
        found == SearchResult::None
    }

    /// Calls that are impossible together by what was read, if that shows it.
    fn core(&mut self, required: &[bool]) -> Option<Vec<bool>> {
        let Must::Circle(_, reasons) = must(self.steps, self.calls, self.begin, required, &mut self.budget)
        else {
            return None;
        };
        let mut core = vec![false; required.len()];
        reasons.iter().for_each(|&at| core[at as usize] = required[at as usize]);
        Some(core)
    }

    /// The first end of a call with which there is no order any more.
    fn first_end(&mut self) -> u32 {
        let mut ends: Vec<u32> =
            self.calls.iter().filter(|call| call.with_answer.is_some()).map(|call| call.ended).collect();
        ends.sort_unstable();
        let first = ends.partition_point(|&end| {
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
    Trial { steps, calls, begin, budget: price(spent, whole) }.first_end()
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
    let circle = match must(trial.steps, calls, begin, &required, &mut whole.clone()) {
        Must::Circle(circle, _) => circle,
        _ => Vec::new(),
    };
    Smallest { left: left(&required), circle }
}
