//! Represents successors as deltas from their parent state.
//!
//! Nine in ten steps lead to an already visited state. The successor's fingerprint can be computed from the parent's,
//! so the full state is built only if it is new. This works for steps that simply add messages to the network. In other
//! cases (immediate delivery, partitions, FIFO links), successors are always built in full.

use super::batch::{Batch, CacheMiss};
use super::{BITS, StateSpace, counter_print};
use crate::assumptions::{Kind, Network};
use crate::choice::{Intervention, Move};
use crate::tables::{Input, Transition};

/// The changes to the system state that come from the event that triggers a step, not from the step's handler: for
/// example, the removal of the delivered message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Cause {
    /// The index, in the in-flight list, of the message to remove.
    pub taken: Option<u32>,
    pub is_timer: bool,
    pub is_call: bool,
}

/// The event that makes a node take a step.
#[derive(Clone, Copy, Debug)]
pub(super) struct Trigger {
    /// The index of the node.
    pub index: usize,
    pub input: Input,
    pub deed: Intervention,
    pub cause: Cause,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct SourceState<'a> {
    pub state: &'a [u32],
    /// The state's fingerprint, or 0 if deltas are disabled.
    pub print: u64,
}

/// The delta between a state and one of its successors.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Change {
    /// The successor's fingerprint.
    pub print: u64,
    cause: Cause,
    index: u32,
    local: u32,
    history: u32,
}

/// The increment for one call in a client's progress word, whose upper 16 bits count calls.
const CALL_INCREMENT: u32 = 1 << 16;

impl StateSpace {
    pub(super) fn is_changed_simply(&self) -> bool {
        self.rules.network != Network::Fifo && !self.rules.is_narrowed && !self.is_judged()
    }

    pub(super) fn before<'a>(&self, state: &'a [u32]) -> SourceState<'a> {
        SourceState { state, print: if self.changes_simply { self.print(state) } else { 0 } }
    }

    /// Adds a successor for each outcome of a step. `first` is the number of the first outcome.
    #[inline(always)]
    pub(super) fn set_going(&self, before: SourceState<'_>, trigger: Trigger, first: u32, out: &mut Batch) {
        let mut number = first;
        loop {
            let outcome = self.tables.outcome(number);
            if self.changes_simply && outcome.is_plain && before.state[self.at_cut()] == 0 {
                self.push_change(before, trigger, number, out);
            } else {
                self.push_state(before.state, trigger, number, out);
            }
            if outcome.is_last {
                return;
            }
            number += 1;
        }
    }

    fn push_state(&self, before: &[u32], trigger: Trigger, number: u32, out: &mut Batch) {
        let Trigger { index, input, deed, cause } = trigger;
        let mut state = out.copy(before);
        self.apply(&mut state, index, cause);
        self.come_out(&state, index, input, number, deed, out);
        out.give_back(state);
    }

    #[inline(always)]
    fn push_change(&self, before: SourceState<'_>, trigger: Trigger, number: u32, out: &mut Batch) {
        let (Trigger { index: place, deed, cause, .. }, state) = (trigger, before.state);
        let outcome = self.tables.outcome(number);
        let (local, mut history) = (outcome.local, state[self.at_history()]);
        let led = Move { deed, outcome: Some(number) };
        // A node ignores most copies of a message that it has already handled.
        if outcome.is_silent && local == state[place] && cause == Cause::default() {
            let change = Change { print: before.print, cause, index: place as u32, local, history };
            return out.push_change(change, led, true);
        }

        let mut print = before.print.wrapping_add(self.network_change(state, cause, number));
        let mut replace = |was: u64, is: u64| print = print.wrapping_sub(was).wrapping_add(is);
        if local != state[place] {
            replace(self.tables.locals.print(state[place]), self.tables.locals.print(local));
        }
        let Some(after) = self.history_with(history, local) else {
            return out.missing.push(CacheMiss::History { history, local });
        };
        if after != history {
            replace(self.histories.print(history), self.histories.print(after));
            history = after;
        }
        let (at, spent) = (self.at_spent(), self.spent_by(state, cause));
        if spent != state[at] {
            replace(counter_print(at, state[at]), counter_print(at, spent));
        }
        if progress_increment(cause, outcome) > 0 {
            let at = self.at_client(place - self.servers());
            replace(
                counter_print(at, state[at]),
                counter_print(at, state[at] + progress_increment(cause, outcome)),
            );
        }
        let change = Change { print, cause, index: place as u32, local, history };
        out.push_change(change, led, print == before.print);
    }

    /// Returns the amount by which a step changes the fingerprint of the messages in flight.
    #[inline(always)]
    fn network_change(&self, before: &[u32], cause: Cause, number: u32) -> u64 {
        let (network, envelopes) = (&before[self.fixed()..], &self.tables.envelopes);
        let mut change =
            cause.taken.map_or(0, |taken| envelopes.print(network[taken as usize]).wrapping_neg());
        let is_set = matches!(self.rules.network, Network::Set | Network::InboxSet);
        for &message in self.tables.sends(number) {
            // In a set network, resending a message in flight adds nothing, unless this step consumed it.
            let there = if is_set { network.binary_search(&message).ok() } else { None };
            if there.is_none_or(|there| cause.taken == Some(there as u32)) {
                change = change.wrapping_add(envelopes.print(message));
            }
        }
        change
    }

    /// Returns the word of a state that counts the spent budgets, with one more timer firing if `cause` is a timer and
    /// timers are limited.
    fn spent_by(&self, before: &[u32], cause: Cause) -> u32 {
        let counts = cause.is_timer && self.rules.budgets.timers.is_some();
        before[self.at_spent()] + (u32::from(counts) << (Kind::Timer as u32 * BITS))
    }

    /// Applies a trigger's direct effect: updates the counters and removes the delivered message.
    pub(super) fn apply(&self, state: &mut Vec<u32>, index: usize, cause: Cause) {
        self.count(state, index, cause);
        if let Some(taken) = cause.taken {
            state.remove(self.fixed() + taken as usize);
        }
    }

    fn count(&self, state: &mut [u32], index: usize, cause: Cause) {
        state[self.at_spent()] = self.spent_by(state, cause);
        if cause.is_call {
            state[self.at_client(index - self.servers())] += CALL_INCREMENT;
        }
    }

    /// Appends the full state of a successor to `to`.
    pub fn append_successor(&self, batch: &Batch, index: usize, to: &mut Vec<u32>) {
        let Some((change, led)) = batch.change(index) else {
            return to.extend_from_slice(batch.get(index).0);
        };
        let Change { cause, index, local, history, .. } = *change;
        let (index, begin, fixed) = (index as usize, to.len(), self.fixed());
        match cause.taken {
            Some(taken) => {
                let (before, after) = batch.before.split_at(fixed + taken as usize);
                to.extend_from_slice(before);
                to.extend_from_slice(&after[1..]);
            }
            None => to.extend_from_slice(&batch.before),
        }
        let state = &mut to[begin..];
        self.count(state, index, cause);
        (state[index], state[self.at_history()]) = (local, history);
        let Some(number) = led.outcome else { return };
        let replies = self.tables.outcome(number).replies;
        if replies > 0 {
            state[self.at_client(index - self.servers())] += u32::from(replies);
        }
        for &message in self.tables.sends(number) {
            self.rules.network.add(to, begin + fixed, message, &self.tables);
        }
    }

    pub fn write_all(&self, batch: &mut Batch) {
        let mut state = batch.copy(&[]);
        for index in 0..batch.len() {
            if batch.change(index).is_some() {
                state.clear();
                self.append_successor(batch, index, &mut state);
                batch.write(index, &state);
            }
        }
        batch.give_back(state);
    }

    /// Returns whether a successor differs from its parent. `room` is a scratch buffer.
    pub fn moves(&self, batch: &Batch, index: usize, room: &mut Vec<u32>) -> bool {
        if let Some((change, _)) = batch.change(index)
            && change.local != batch.before[change.index as usize]
        {
            return true;
        }
        room.clear();
        self.append_successor(batch, index, room);
        *room != batch.before
    }

    pub fn print_of(&self, batch: &Batch, index: usize) -> u64 {
        batch.change(index).map_or_else(|| self.print(batch.get(index).0), |(change, _)| change.print)
    }

    /// Returns whether a successor is within the search bounds, given that its parent is.
    pub fn stays_within(&self, batch: &Batch, index: usize) -> bool {
        match batch.change(index) {
            Some((change, _)) => self.tables.about(change.local).is_within,
            None => self.is_within(batch.get(index).0),
        }
    }
}

/// Returns the amount to add to a client's progress word (its counts of calls and responses) for one step.
fn progress_increment(cause: Cause, outcome: Transition) -> u32 {
    u32::from(cause.is_call) * CALL_INCREMENT + u32::from(outcome.replies)
}
