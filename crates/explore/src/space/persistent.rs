//! Partial-order reduction: skips redundant interleavings of commuting actions.
//!
//! A set of actions is *persistent* in a state if all other actions that can happen first commute with them and keep
//! them enabled (Godefroid, *Partial-Order Methods for the Verification of Concurrent Systems*, 1996, §4.1). It
//! suffices to expand a state by one such set if both conditions hold:
//!
//! - No action in the set is visible to a property. This is not needed if violations are permanent, as they are for
//!   contradictory milestones, and for `Explored::always` with `STAYS_BROKEN`.
//! - At least one action in the set leads to an unvisited state. That state is expanded later, so no action is
//!   postponed forever (after Bošnački and Holzmann, *Improving Spin's Partial-Order Reduction for Breadth-First
//!   Search*, 2005).
//!
//! Soundness: suppose that a path leads from an expanded state to a violation. If the path contains an action of the
//! set, the first such action commutes to the front, which leaves a shorter path from a successor. Otherwise the whole
//! path is still possible from the unvisited successor, and still ends in a violation. That successor is expanded
//! later, and there are finitely many states, so this cannot repeat forever. Deadlocks are preserved too. A
//! counterexample need not be a shortest one.
//!
//! A candidate set is one action of a node, or all of that node's actions. The other possible actions are
//! over-approximated: every node may handle every message and timer except the candidate's, any number of times and in
//! any order. Each such input to the candidate's node must commute with the candidate, in every state that the node can
//! reach that way. If the approximation grows too large, the candidate is rejected.

use super::{Batch, StateSpace};
use crate::assumptions::{Kind, Network, Watched};
use crate::choice::Intervention;
use crate::tables::{Input, Transition};

/// The maximum number of steps examined before a candidate is rejected.
const MAX_EXAMINED_STEPS: usize = 1_000;

/// A candidate persistent set: some inputs to one node.
struct Candidate {
    index: usize,
    inputs: Vec<Input>,
    /// The messages sent in response to `inputs`.
    sends: Vec<u32>,
}

/// An over-approximation of the behaviour that is possible without a candidate's actions.
struct Reachable {
    /// The reachable states of each node.
    locals: Vec<Vec<u32>>,
    /// The messages that can be in flight to each node.
    envelopes: Vec<Vec<u32>>,
    /// The work list of (node, state, input) steps to examine.
    open: Vec<(usize, u32, Input)>,
    steps: usize,
}

impl StateSpace {
    /// Returns whether all budgets are spent, all nodes are up, and no link is cut. Until then, actions of different
    /// nodes may not commute, since they compete for the budgets.
    fn is_calm(&self, state: &[u32]) -> bool {
        let timers = self.rules.budgets.timers.is_none() || self.is_spent(state, Kind::Timer);
        timers
            && state[self.at_cut()] == 0
            && Kind::ALL.into_iter().all(|kind| kind == Kind::Timer || self.is_spent(state, kind))
            && state[..self.len()].iter().all(|&local| self.tables.about(local).is_up)
    }

    /// Returns the batch indices of a persistent set of successors, or `None` if all successors are needed. `is_new`
    /// tells whether a successor is unvisited.
    pub fn enough(
        &mut self,
        state: &[u32],
        batch: &Batch,
        is_new: &mut dyn FnMut(&mut StateSpace, &[u32]) -> bool,
    ) -> Option<Vec<usize>> {
        // The checks below do not account for clocks, `Watched::Shown` goals or linearizability.
        let is_watched_otherwise = matches!(self.tables.watched, Watched::Shown(_)) || self.is_judged();
        let has_time = self.rules.ticks.is_some() || self.rules.is_synchronous;
        if has_time || self.rules.is_narrowed || is_watched_otherwise {
            return None;
        }
        if self.rules.network == Network::Shared || self.rules.idle_waits || !self.is_calm(state) {
            return None;
        }
        let mut deeds: Vec<(usize, Input, Vec<usize>)> = Vec::new();
        for choice in 0..batch.len() {
            let (index, input) = self.doer(batch.get(choice).1.deed)?;
            match deeds.iter_mut().find(|(who, what, _)| (*who, *what) == (index, input)) {
                Some((.., choices)) => choices.push(choice),
                None => deeds.push((index, input, vec![choice])),
            }
        }
        let alone = deeds.iter().map(|(index, input, choices)| (*index, vec![*input], choices.clone()));
        let mut candidates: Vec<_> = alone.collect();
        for index in 0..self.len() {
            let of_it = || deeds.iter().filter(|(other, ..)| *other == index);
            if of_it().count() > 1 {
                let inputs = of_it().map(|(_, input, _)| *input).collect();
                candidates.push((
                    index,
                    inputs,
                    of_it().flat_map(|(.., choices)| choices).copied().collect(),
                ));
            }
        }
        candidates.into_iter().find_map(|(index, inputs, choices)| {
            let is_enough = choices.len() < batch.len()
                && choices.iter().all(|&choice| self.is_invisible(state, batch.get(choice).0, index))
                && choices.iter().any(|&choice| is_new(self, batch.get(choice).0))
                && self.is_persistent(state, index, inputs);
            is_enough.then_some(choices)
        })
    }

    /// Returns the index of the node that an action triggers, and the node's input.
    fn doer(&self, deed: Intervention) -> Option<(usize, Input)> {
        let place = |node| self.tables.nodes.index(node);
        match deed {
            Intervention::Deliver(envelope) => {
                Some((usize::from(self.tables.ends(envelope).1), Input::Message(envelope)))
            }
            Intervention::Fire(node, timer) => Some((place(node)?, Input::Timer(timer))),
            Intervention::Call(node, number) => Some((place(node)?, Input::Op(number))),
            _ => None,
        }
    }

    /// Returns whether property checks can be deferred: violations are permanent, or no property is checked.
    fn may_look_later(&self) -> bool {
        let traits = &self.rules.traits;
        (traits.stays_broken && !traits.looks_between) || self.tables.watched == Watched::Nothing
    }

    fn is_invisible(&self, before: &[u32], after: &[u32], index: usize) -> bool {
        if !self.is_within(after) {
            return false;
        }
        if self.may_look_later() {
            return true;
        }
        let at = self.at_history();
        before[at] == after[at] && self.model.looks_alike(before[index], after[index])
    }

    /// Returns whether the input `deed` is invisible to all properties if the node handles it in `local`, a state that
    /// the node may reach after `state`.
    fn is_unseen(&mut self, state: &[u32], index: usize, local: u32, deed: Input) -> bool {
        if self.may_look_later() {
            return true;
        }
        let after = self.step(index, local, deed);
        let after = self.tables.outcome(after).local;
        let history = &self.history[state[self.at_history()] as usize].milestones;
        let reached = self.tables.reached(local);
        let is_known = |milestone: &u32| reached.contains(milestone) || history.contains(milestone);
        self.tables.reached(after).iter().all(is_known) && self.model.looks_alike(local, after)
    }

    fn is_persistent(&mut self, state: &[u32], index: usize, inputs: Vec<Input>) -> bool {
        let mut sends = Vec::new();
        for &input in &inputs {
            let mut outcome = self.step(index, state[index], input);
            loop {
                sends.extend(self.tables.sends(outcome));
                if self.tables.outcome(outcome).is_last {
                    break;
                }
                outcome += 1;
            }
        }
        // An immediate delivery would involve a second node in the action.
        let sees = |&envelope: &u32| {
            let to = usize::from(self.tables.ends(envelope).1);
            to < self.len() && self.tables.sees_at_once(to)
        };
        if sends.iter().any(sees) {
            return false;
        }
        let candidate = Candidate { index, inputs, sends };
        let (nodes, fixed) = (self.len(), self.fixed());
        let mut free = Reachable {
            locals: vec![Vec::new(); nodes],
            envelopes: vec![Vec::new(); nodes],
            open: Vec::new(),
            steps: 0,
        };
        for (index, &local) in state[..nodes].iter().enumerate() {
            self.come_to(&mut free, state, index, local);
        }
        let under_way =
            state[fixed..].iter().all(|&envelope| self.set_out(&mut free, &candidate, envelope, true));
        under_way && self.all_commutes(&mut free, &candidate, state)
    }

    fn all_commutes(&mut self, free: &mut Reachable, candidate: &Candidate, state: &[u32]) -> bool {
        while let Some((index, local, input)) = free.open.pop() {
            let is_own = index == candidate.index;
            // Later calls cannot overtake the candidate's call, since a client waits for each response.
            let waits = matches!(input, Input::Op(_))
                && candidate.inputs.iter().any(|input| matches!(input, Input::Op(_)));
            if is_own && (waits || candidate.inputs.contains(&input)) {
                continue;
            }
            if let Input::Message(envelope) = input
                && !self.takes(index, local, envelope)
            {
                continue;
            }
            free.steps += 1;
            if free.steps > MAX_EXAMINED_STEPS
                || (is_own
                    && !candidate.inputs.iter().all(|&deed| {
                        self.commute(index, local, deed, input) && self.is_unseen(state, index, local, deed)
                    }))
            {
                return false;
            }
            let mut outcome = self.step(index, local, input);
            loop {
                let (after, crashed) =
                    (self.tables.outcome(outcome).local, self.tables.outcome(outcome).crash_after.is_some());
                if !crashed && self.tables.about(after).is_within {
                    self.come_to(free, state, index, after);
                    for sent in 0..self.tables.sends(outcome).len() {
                        let envelope = self.tables.sends(outcome)[sent];
                        if !self.set_out(free, candidate, envelope, false) {
                            return false;
                        }
                    }
                }
                if self.tables.outcome(outcome).is_last {
                    break;
                }
                outcome += 1;
            }
        }
        true
    }

    /// Records that a node can reach `local`, and queues every input that it could get there.
    fn come_to(&mut self, free: &mut Reachable, state: &[u32], index: usize, local: u32) {
        if free.locals[index].contains(&local) {
            return;
        }
        free.locals[index].push(local);
        free.open
            .extend(free.envelopes[index].iter().map(|&envelope| (index, local, Input::Message(envelope))));
        if !self.is_spent(state, Kind::Timer) {
            let timers = self.tables.timers_set(local).iter();
            free.open.extend(timers.map(|&timer| (index, local, Input::Timer(timer))));
        }
        if let Some(&ops) = index.checked_sub(self.servers()).and_then(|client| self.tables.calls.get(client))
        {
            let called = state[self.at_client(index - self.servers())] >> 16;
            free.open.extend((called..ops as u32).map(|op| (index, local, Input::Op(op))));
        }
    }

    /// Records that a message can be in flight. Returns false if that conflicts with the candidate.
    fn set_out(
        &mut self,
        free: &mut Reachable,
        candidate: &Candidate,
        envelope: u32,
        is_there: bool,
    ) -> bool {
        let to = usize::from(self.tables.ends(envelope).1);
        let is_taken = candidate.inputs.contains(&Input::Message(envelope));
        if self.rules.network == Network::InboxSet
            && (candidate.sends.contains(&envelope) || (is_taken && !is_there))
        {
            // Sending this message again does not commute with delivering it. Before the delivery, the new copy merges
            // with the one in flight; after the delivery, the message arrives a second time.
            return false;
        }
        // On a FIFO link, this message cannot overtake one that the candidate delivers.
        let is_behind = |&input: &Input| match input {
            Input::Message(first) => {
                first != envelope && self.tables.link(first) == self.tables.link(envelope)
            }
            _ => false,
        };
        if self.rules.network == Network::Fifo && candidate.inputs.iter().any(is_behind) {
            return true;
        }
        if to >= self.len() || free.envelopes[to].contains(&envelope) {
            return true;
        }
        free.envelopes[to].push(envelope);
        free.open.extend(free.locals[to].iter().map(|&local| (to, local, Input::Message(envelope))));
        true
    }

    /// Returns whether a node can handle two inputs in either order, with the same result.
    fn commute(&mut self, index: usize, local: u32, one: Input, other: Input) -> bool {
        let Some((after_one, sent_one)) = self.outcome(index, local, one) else { return false };
        let Some((after_other, sent_other)) = self.outcome(index, local, other) else { return false };
        let both = self.outcome(index, after_one, other);
        let turned = self.outcome(index, after_other, one);
        let (Some((end, then)), Some((turned_end, turned_then))) = (both, turned) else { return false };
        let meets = |&envelope: &u32| {
            let link = self.tables.link(envelope);
            self.rules.network == Network::Fifo
                && sent_other.iter().any(|&other| self.tables.link(other) == link)
        };
        end == turned_end && then == sent_other && turned_then == sent_one && !sent_one.iter().any(meets)
    }

    /// Returns a node's next state and sent messages. Returns `None` unless the input is an enabled message or timer
    /// whose step is deterministic, completes no operation, and stays within bounds.
    fn outcome(&mut self, index: usize, local: u32, input: Input) -> Option<(u32, Vec<u32>)> {
        let can = match input {
            Input::Message(envelope) => self.takes(index, local, envelope),
            Input::Timer(timer) => self.tables.timers_set(local).contains(&timer),
            _ => false,
        };
        if !can {
            return None;
        }
        let outcome = self.step(index, local, input);
        let Transition { local, replies, .. } = self.tables.outcome(outcome);
        let is_plain =
            self.tables.outcome(outcome).is_last && replies == 0 && self.tables.about(local).is_within;
        is_plain.then(|| (local, self.tables.sends(outcome).to_vec()))
    }
}
