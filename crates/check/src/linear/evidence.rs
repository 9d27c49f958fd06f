//! Shrinks a history to the smallest part that is still impossible.
//!
//! To *weaken* an operation is to drop its response: it may then take effect at any time after it began, or never.
//! Operations are weakened as long as no valid order exists. The remaining ones contradict each other, regardless of
//! the outcomes of the rest.
//!
//! If a stale value was written several times, none of those writes can be weakened, since it could then take effect
//! late and explain the read. To stay short, the evidence against linearizability may start at an *anchor*: an
//! operation after which the state is known. Operations that had ended before it began cannot matter, and are left out.

use super::constraints::{Constraints, Link, constraints};
use super::search::{Call, Search, SearchResult};
use super::sequential::StateAfter;
use super::table::{Fact, Steps};
use crate::judge::Budget;

/// Evidence with at most this many operations needs no anchor.
const MAX_UNANCHORED_OPERATIONS: usize = 3;
/// The number of most recent anchors that are tried one by one. Older anchors are only sampled, at doubling distances.
const NEAR_ANCHORS: usize = 16;

/// Tests, within a budget, whether the calls still have no valid order when only some of them are required.
struct Trial<'a> {
    steps: &'a mut dyn Steps,
    calls: &'a [Call],
    begin: &'a [u32],
    budget: Budget,
}

impl Trial<'_> {
    /// Returns whether no valid order exists. Also returns false if the budget runs out, so that no call is weakened
    /// without proof.
    fn is_impossible(&mut self, required: &[bool]) -> bool {
        let setup = 1 + self.calls.len() as u64 / 8;
        if self.budget.steps <= setup {
            return false;
        }
        self.budget.steps -= setup;
        // A single trial must not use up the remaining budget.
        let share = self.budget.steps / 8 + 1;
        let mut mine = Budget { steps: share, ..self.budget };
        let constraints = constraints(self.steps, self.calls, self.begin, required, &mut mine);
        let found = match constraints {
            Constraints::Cycle(..) => SearchResult::None,
            constraints => {
                Search::new(self.steps, self.calls, self.begin, required).with(constraints).run(&mut mine)
            }
        };
        self.budget.steps -= share - mine.steps;
        found == SearchResult::None
    }

    /// If the ordering constraints form a cycle, returns a mask of the required calls that cause it.
    fn core(&mut self, required: &[bool]) -> Option<Vec<bool>> {
        let Constraints::Cycle(_, reasons) =
            constraints(self.steps, self.calls, self.begin, required, &mut self.budget)
        else {
            return None;
        };
        let mut core = vec![false; required.len()];
        reasons.iter().for_each(|&at| core[at as usize] = required[at as usize]);
        Some(core)
    }

    /// Bisects for the position of the first response after which no valid order exists.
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
        // Fall back to the last response: the whole history is known to be invalid, even if this trial ran out of
        // budget.
        ends.get(first).or(ends.last()).copied().unwrap_or(0)
    }

    /// Weakens calls as long as no valid order exists. Starts with the oldest, which matter least.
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

fn left(required: &[bool]) -> Vec<u32> {
    (0..).zip(required).filter(|&(_, &required)| required).map(|(at, _)| at).collect()
}

/// Returns the budget for finding evidence: four times the cost of the verdict plus a constant, capped at `whole`.
fn evidence_budget(spent: u64, whole: Budget) -> Budget {
    Budget { steps: (spent.saturating_mul(4)).saturating_add(200_000).min(whole.steps), ..whole }
}

pub(super) fn first_end(
    steps: &mut dyn Steps,
    calls: &[Call],
    begin: &[u32],
    spent: u64,
    whole: Budget,
) -> u32 {
    // Add to the budget in proportion to the number of calls: each round of the bisection may pass through all of them,
    // however cheap the verdict was.
    let budget = evidence_budget(spent.saturating_add(16 * calls.len() as u64), whole);
    Trial { steps, calls, begin, budget }.first_end()
}

/// A set of contradictory calls that could not be shrunk further.
pub(super) struct Smallest {
    /// Indices into the calls, in invocation order.
    pub left: Vec<u32>,
    /// The cycle of ordering constraints among these calls. Empty if none was found.
    pub cycle: Vec<Link>,
}

pub(super) fn smallest(
    steps: &mut dyn Steps,
    calls: &[Call],
    begin: &[u32],
    spent: u64,
    whole: Budget,
) -> Smallest {
    let mut trial = Trial { steps, calls, begin, budget: evidence_budget(spent, whole) };
    let mut required: Vec<bool> = calls.iter().map(|call| call.with_answer.is_some()).collect();
    // Verify that the core (the calls that cause the cycle) has no valid order on its own. The cycle may rely on a
    // value never being dequeued, which depends on calls outside the core.
    if let Some(core) = trial.core(&required).filter(|core| trial.is_impossible(core)) {
        required = core;
    }
    required = trial.shrink(required);
    let cycle = match constraints(trial.steps, calls, begin, &required, &mut whole.clone()) {
        Constraints::Cycle(cycle, _) => cycle,
        _ => Vec::new(),
    };
    Smallest { left: left(&required), cycle }
}

/// Looks for evidence that starts at an anchor (see the module docs), trying recent anchors first. Returns it only if
/// it has at most two calls or is no longer than `plain`, the evidence without an anchor. `calls` must all be on one
/// object.
pub(super) fn anchored(
    steps: &mut dyn Steps,
    calls: &[Call],
    plain: &Smallest,
    spent: u64,
    whole: Budget,
) -> Option<Smallest> {
    let last = calls.iter().filter(|call| call.with_answer.is_some()).max_by_key(|call| call.ended)?;
    // Short evidence needs no anchor, unless it ends in a wrong `cas`: there the anchor shows the value that the `cas`
    // should have found.
    if plain.left.len() <= MAX_UNANCHORED_OPERATIONS && !is_write(steps, last) {
        return None;
    }
    let mut budget = evidence_budget(spent, whole);
    for (anchor, state) in anchors(steps, calls, last) {
        let (places, rest) = calls_after_anchor(calls, anchor);
        let required: Vec<bool> = rest.iter().map(|call| call.with_answer.is_some()).collect();
        let mut trial = Trial { steps, calls: &rest, begin: &[state], budget };
        if trial.is_impossible(&required) {
            let others = left(&trial.shrink(required)).into_iter().map(|at| places[at as usize]);
            let left: Vec<u32> = [anchor].into_iter().chain(others).collect();
            return (left.len() <= plain.left.len().max(2)).then_some(Smallest { left, cycle: Vec::new() });
        }
        budget = trial.budget;
    }
    None
}

fn is_write(steps: &dyn Steps, call: &Call) -> bool {
    call.with_answer.is_some_and(|call| matches!(steps.fact(call).leaves, StateAfter::This(_)))
}

/// Returns the anchors to try, as (call index, state after the call). The latest write before `last` comes first,
/// followed by writes and reads from newest to oldest.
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

/// Returns the indices and copies of the calls that can take effect after an anchor. Calls that overlap the anchor may
/// also precede it, so they are weakened.
fn calls_after_anchor(calls: &[Call], anchor: u32) -> (Vec<u32>, Vec<Call>) {
    let Call { began, ended, .. } = calls[anchor as usize];
    let rest = (0_u32..).zip(calls).filter(|&(at, call)| at != anchor && call.ended >= began);
    rest.map(|(at, call)| {
        (at, Call { with_answer: call.with_answer.filter(|_| call.began > ended), ..*call })
    })
    .unzip()
}
