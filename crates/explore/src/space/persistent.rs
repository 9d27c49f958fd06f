//! Partial-order reduction: deeds that commute with all else that can happen first need not be tried in every order.
//!
//! In a state a *persistent set* of deeds is one such that whatever else happens, step by step, commutes with each of them and
//! leaves each possible (Godefroid, *Partial-Order Methods for the Verification of Concurrent Systems*, 1996, §4.1). It is
//! enough to go on from a state by the deeds of one such set, if
//!
//! - no deed in it changes what a property sees (unless a property that is broken once stays broken: a contradiction of
//!   milestones does, and [`always`](lightcone_sim::explored::Explored::always) where [`STAYS_BROKEN`](lightcone_sim::explored::Explored::STAYS_BROKEN) says so), and
//! - at least one of its deeds leads to a state that has never been met: that one is gone on from later, so that nothing is put
//!   off for ever (after Bošnački and Holzmann, *Improving Spin's Partial-Order Reduction for Breadth-First Search*, 2005).
//!
//! Why that is sound: say that a state that is gone on from leads by a sequence of deeds to a broken one. If the sequence has a
//! deed of the set, the first such deed commutes to its front, and a shorter sequence leads on from there. If it has none, all
//! of it can still happen behind the deed that leads to a new state, and ends in a state that is broken as well: as far away,
//! but from a state that is gone on from later, and there are finitely many. The same sequence into a state in which nothing
//! can happen any more ends in that very state. A way to what is broken need no longer be a shortest one.
//!
//! Candidates are the deeds of one node: one of them alone, or all. What else can happen is not known but bounded from above: from
//! the nodes' states and the messages under way on, every node takes every message and timer again and again in all orders,
//! nothing is ever used up, and only the candidate's deeds are left out. Whatever the node can take of this must commute with them,
//! in each of the states that it can thereby come to. Where the bound grows too large, there is no reduction.

use super::{Batch, StateSpace};
use crate::assumptions::{Kind, Network, Watched};
use crate::choice::Intervention;
use crate::tables::{Input, Transition};

/// So many steps are looked at before a candidate is given up.
const MOST: usize = 1_000;

/// The deeds of a candidate, and what they do.
struct Candidate {
    place: usize,
    inputs: Vec<Input>,
    /// What they send.
    sends: Vec<u32>,
}

/// All that can happen without a candidate's deeds, and more.
struct Reachable {
    /// By place: states that the node can come to.
    locals: Vec<Vec<u32>>,
    /// By receiver: messages that can be under way.
    envelopes: Vec<Vec<u32>>,
    /// What a node may yet take, by its state.
    open: Vec<(usize, u32, Input)>,
    steps: usize,
}

impl StateSpace {
    /// Whether nothing can go wrong any more: all that is counted is spent, all nodes are up, and no link is cut. Where
    /// something can, deeds of different nodes do not commute: each may use up the budget of the other.
    fn is_calm(&self, state: &[u32]) -> bool {
        let timers = self.rules.budgets.timers.is_none() || self.is_spent(state, Kind::Timer);
        timers
            && state[self.at_cut()] == 0
            && Kind::ALL.into_iter().all(|kind| kind == Kind::Timer || self.is_spent(state, kind))
            && state[..self.len()].iter().all(|&local| self.tables.about(local).is_up)
    }

    /// The sets of successors of a state that are enough if one of a set is new: by number in the batch. `is_new` tells whether
    /// a successor is. `None`: all of them are needed.
    pub fn enough(
        &mut self,
        state: &[u32],
        batch: &Batch,
        is_new: &mut dyn FnMut(&mut StateSpace, &[u32]) -> bool,
    ) -> Option<Vec<usize>> {
        // Clocks, what is asked to be shown and what clients have seen are seen by no test below.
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
            let (place, input) = self.doer(batch.get(choice).1.deed)?;
            match deeds.iter_mut().find(|(who, what, _)| (*who, *what) == (place, input)) {
                Some((.., choices)) => choices.push(choice),
                None => deeds.push((place, input, vec![choice])),
            }
        }
        let alone = deeds.iter().map(|(place, input, choices)| (*place, vec![*input], choices.clone()));
        let mut candidates: Vec<_> = alone.collect();
        for place in 0..self.len() {
            let of_it = || deeds.iter().filter(|(other, ..)| *other == place);
            if of_it().count() > 1 {
                let inputs = of_it().map(|(_, input, _)| *input).collect();
                candidates.push((
                    place,
                    inputs,
                    of_it().flat_map(|(.., choices)| choices).copied().collect(),
                ));
            }
        }
        candidates.into_iter().find_map(|(place, inputs, choices)| {
            let is_enough = choices.len() < batch.len()
                && choices.iter().all(|&choice| self.is_invisible(state, batch.get(choice).0, place))
                && choices.iter().any(|&choice| is_new(self, batch.get(choice).0))
                && self.is_persistent(state, place, inputs);
            is_enough.then_some(choices)
        })
    }

    /// Who does it, by place, and what sets that node going.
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

    /// Whether it is enough to look at properties later: what is broken stays so, or nothing is watched.
    fn may_look_later(&self) -> bool {
        let traits = &self.rules.traits;
        (traits.stays_broken && !traits.looks_between) || self.tables.watched == Watched::Nothing
    }

    fn is_invisible(&self, before: &[u32], after: &[u32], place: usize) -> bool {
        if !self.is_within(after) {
            return false;
        }
        if self.may_look_later() {
            return true;
        }
        let at = self.at_history();
        before[at] == after[at] && self.model.looks_alike(before[place], after[place])
    }

    /// The same of a deed where other things have happened to the node before.
    fn is_unseen(&mut self, state: &[u32], place: usize, local: u32, deed: Input) -> bool {
        if self.may_look_later() {
            return true;
        }
        let after = self.step(place, local, deed);
        let after = self.tables.outcome(after).local;
        let history = &self.history[state[self.at_history()] as usize].milestones;
        let reached = self.tables.reached(local);
        let is_known = |milestone: &u32| reached.contains(milestone) || history.contains(milestone);
        self.tables.reached(after).iter().all(is_known) && self.model.looks_alike(local, after)
    }

    fn is_persistent(&mut self, state: &[u32], place: usize, inputs: Vec<Input>) -> bool {
        let mut sends = Vec::new();
        for &input in &inputs {
            let mut outcome = self.step(place, state[place], input);
            loop {
                sends.extend(self.tables.sends(outcome));
                if self.tables.outcome(outcome).is_last {
                    break;
                }
                outcome += 1;
            }
        }
        // Who sees at once what is sent to it would be part of the deed.
        let sees = |&envelope: &u32| {
            let to = usize::from(self.tables.ends(envelope).1);
            to < self.len() && self.tables.sees_at_once(to)
        };
        if sends.iter().any(sees) {
            return false;
        }
        let candidate = Candidate { place, inputs, sends };
        let (nodes, fixed) = (self.len(), self.fixed());
        let mut free = Reachable {
            locals: vec![Vec::new(); nodes],
            envelopes: vec![Vec::new(); nodes],
            open: Vec::new(),
            steps: 0,
        };
        for (place, &local) in state[..nodes].iter().enumerate() {
            self.come_to(&mut free, state, place, local);
        }
        let under_way =
            state[fixed..].iter().all(|&envelope| self.set_out(&mut free, &candidate, envelope, true));
        under_way && self.all_commutes(&mut free, &candidate, state)
    }

    fn all_commutes(&mut self, free: &mut Reachable, candidate: &Candidate, state: &[u32]) -> bool {
        while let Some((place, local, input)) = free.open.pop() {
            let is_own = place == candidate.place;
            // A client calls once the call before has its answer.
            let waits = matches!(input, Input::Op(_))
                && candidate.inputs.iter().any(|input| matches!(input, Input::Op(_)));
            if is_own && (waits || candidate.inputs.contains(&input)) {
                continue;
            }
            if let Input::Message(envelope) = input
                && !self.takes(place, local, envelope)
            {
                continue;
            }
            free.steps += 1;
            if free.steps > MOST
                || (is_own
                    && !candidate.inputs.iter().all(|&deed| {
                        self.commute(place, local, deed, input) && self.is_unseen(state, place, local, deed)
                    }))
            {
                return false;
            }
            let mut outcome = self.step(place, local, input);
            loop {
                let (after, crashed) =
                    (self.tables.outcome(outcome).local, self.tables.outcome(outcome).crash_after.is_some());
                if !crashed && self.tables.about(after).is_within {
                    self.come_to(free, state, place, after);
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

    /// A node can be in this state: there it may take whatever can be under way to it.
    fn come_to(&mut self, free: &mut Reachable, state: &[u32], place: usize, local: u32) {
        if free.locals[place].contains(&local) {
            return;
        }
        free.locals[place].push(local);
        free.open
            .extend(free.envelopes[place].iter().map(|&envelope| (place, local, Input::Message(envelope))));
        if !self.is_spent(state, Kind::Timer) {
            let timers = self.tables.timers_set(local).iter();
            free.open.extend(timers.map(|&timer| (place, local, Input::Timer(timer))));
        }
        if let Some(&ops) = place.checked_sub(self.servers()).and_then(|client| self.tables.calls.get(client))
        {
            let called = state[self.at_client(place - self.servers())] >> 16;
            free.open.extend((called..ops as u32).map(|op| (place, local, Input::Op(op))));
        }
    }

    /// A message can be under way. Tells whether that leaves the candidate as it is.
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
            // Sent again while it waits, it is one; sent when it has been taken out, it comes once more.
            return false;
        }
        // Behind one that the candidate takes, it waits.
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

    /// Whether one node can take two things in either order, with the same outcome.
    fn commute(&mut self, place: usize, local: u32, one: Input, other: Input) -> bool {
        let Some((after_one, sent_one)) = self.outcome(place, local, one) else { return false };
        let Some((after_other, sent_other)) = self.outcome(place, local, other) else { return false };
        let both = self.outcome(place, after_one, other);
        let turned = self.outcome(place, after_other, one);
        let (Some((end, then)), Some((turned_end, turned_then))) = (both, turned) else { return false };
        let meets = |&envelope: &u32| {
            let link = self.tables.link(envelope);
            self.rules.network == Network::Fifo
                && sent_other.iter().any(|&other| self.tables.link(other) == link)
        };
        end == turned_end && then == sent_other && turned_then == sent_one && !sent_one.iter().any(meets)
    }

    /// What becomes of a node that takes something, if it can, in the one way in which that comes out: and what it sends.
    fn outcome(&mut self, place: usize, local: u32, input: Input) -> Option<(u32, Vec<u32>)> {
        let can = match input {
            Input::Message(envelope) => self.takes(place, local, envelope),
            Input::Timer(timer) => self.tables.timers_set(local).contains(&timer),
            _ => false,
        };
        if !can {
            return None;
        }
        let outcome = self.step(place, local, input);
        let Transition { local, replies, .. } = self.tables.outcome(outcome);
        let is_plain =
            self.tables.outcome(outcome).is_last && replies == 0 && self.tables.about(local).is_within;
        is_plain.then(|| (local, self.tables.sends(outcome).to_vec()))
    }
}
