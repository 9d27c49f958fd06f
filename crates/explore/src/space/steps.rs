//! Generates the successors of a state.
//!
//! Generation only reads the caches, so several threads can run it at once. Cache misses are recorded as `CacheMiss`;
//! the caller resolves them and retries.

use super::batch::{Batch, CacheMiss};
use super::change::{Cause, SourceState, Trigger};
use super::{BITS, StateSpace, TooBig};
use crate::assumptions::{Kind, Network};
use crate::choice::{Intervention, Move};
use crate::tables::{Input, LOST, WAITS};

impl StateSpace {
    pub(super) fn activate(
        &self,
        state: &[u32],
        index: usize,
        input: Input,
        deed: Intervention,
        out: &mut Batch,
    ) {
        let Some(mut number) = self.find(state, index, input, out) else { return };
        self.come_out(state, index, input, number, deed, out);
        while !self.tables.outcome(number).is_last && !out.is_endless {
            number += 1;
            self.come_out(state, index, input, number, deed, out);
        }
    }

    pub(super) fn come_out(
        &self,
        state: &[u32],
        index: usize,
        input: Input,
        number: u32,
        deed: Intervention,
        out: &mut Batch,
    ) {
        let outcome = self.tables.outcome(number);
        let mut next = out.copy(state);
        let may = outcome.crash_after.is_none() || self.spend(&mut next, Kind::Inside);
        if may && self.set_local(&mut next, index, outcome.local, out) {
            if outcome.replies > 0 {
                let at = self.at_client(index - self.servers());
                next[at] += u32::from(outcome.replies);
            }
            if !self.is_judged() || self.see(&mut next, index, input, number, out) {
                let led = Move { deed, outcome: Some(number) };
                self.send_all(&mut next, index, number, 0, led, out);
            }
        }
        out.give_back(next);
    }

    /// Returns a step's first outcome, or records a cache miss. Hot path: runs for every message and timer in every
    /// state.
    #[inline(always)]
    fn find(&self, state: &[u32], index: usize, input: Input, out: &mut Batch) -> Option<u32> {
        let found = self.tables.find(state[index], input);
        if found.is_none() {
            out.missing.push(CacheMiss::Step { index, local: state[index], input });
        }
        found
    }

    /// Sets a node's state and updates the history. Returns false on a cache miss.
    fn set_local(&self, state: &mut [u32], index: usize, local: u32, out: &mut Batch) -> bool {
        let at = self.at_history();
        let history = self.history_with(state[at], local);
        match history {
            Some(history) => (state[index], state[at]) = (local, history),
            None => out.missing.push(CacheMiss::History { history: state[at], local }),
        }
        history.is_some()
    }

    /// Adds a client step's invocation and responses to the history. Returns false on a cache miss.
    fn see(&self, state: &mut [u32], index: usize, input: Input, outcome: u32, out: &mut Batch) -> bool {
        let Some(client) = index.checked_sub(self.servers()) else { return true };
        let call = match input {
            Input::Op(number) => Some(Self::call_of(client, number)),
            _ => None,
        };
        let answers = self.tables.returned(outcome).iter().map(|&ret| Self::answer_to(client, ret));
        let at = self.at_history();
        for by in call.into_iter().chain(answers) {
            match self.history_seen(state[at], by) {
                Some(history) => state[at] = history,
                None => {
                    out.missing.push(CacheMiss::Explanations { history: state[at], by });
                    return false;
                }
            }
        }
        true
    }

    /// Applies a crash or a clock tick to a node. Returns false on a cache miss.
    fn befall(&self, state: &mut [u32], index: usize, what: Input, out: &mut Batch) -> bool {
        let first = self.find(state, index, what, out);
        first.is_some_and(|first| self.set_local(state, index, self.tables.outcome(first).local, out))
    }

    /// Sends an outcome's messages from index `first` on, and adds the resulting successors. A receiver with immediate
    /// delivery takes its step right away.
    fn send_all(
        &self,
        state: &mut Vec<u32>,
        from: usize,
        outcome: u32,
        first: usize,
        led: Move,
        out: &mut Batch,
    ) {
        for index in first..self.tables.sends(outcome).len() {
            let message = self.tables.sends(outcome)[index];
            let to = usize::from(self.tables.ends(message).1);
            if to >= self.len() || self.is_cut(state, from, to) {
                continue;
            }
            if !self.tables.sees_at_once(to) {
                let fixed = self.fixed();
                self.rules.network.add(state, fixed, message, &self.tables);
                continue;
            }
            if !self.tables.about(state[to]).is_up {
                continue;
            }
            // The receiver's step may have several outcomes, so send the remaining messages once for each.
            let Some(mut ways) = out.nested() else {
                out.is_endless = true;
                return;
            };
            self.activate(state, to, Input::AtOnce(message), led.deed, &mut ways);
            if ways.is_endless {
                out.is_endless = true;
                return;
            }
            for way_of_it in 0..ways.len() {
                let mut next = ways.get(way_of_it).0.to_vec();
                self.send_all(&mut next, from, outcome, index + 1, led, out);
                if out.is_endless {
                    return;
                }
            }
            out.missing.append(&mut ways.missing);
            return;
        }
        self.forget(state, out);
        out.push(state, led);
    }

    /// In a narrowed search, removes the messages that can never arrive.
    fn forget(&self, state: &mut Vec<u32>, out: &mut Batch) {
        if !self.rules.is_narrowed {
            return;
        }
        let (fixed, mut kept) = (self.fixed(), self.fixed());
        for index in fixed..state.len() {
            let message = state[index];
            let to = usize::from(self.tables.ends(message).1);
            match self.may_arrive(state[to], message) {
                Some(true) => {
                    state[kept] = message;
                    kept += 1;
                }
                Some(false) => {}
                None => out.missing.push(CacheMiss::Arrival { to, local: state[to], message }),
            }
        }
        state.truncate(kept);
    }

    fn is_cut(&self, state: &[u32], from: usize, to: usize) -> bool {
        let cut = state[self.at_cut()];
        // Clients are always on the side that is not in the mask.
        let side = |index: usize| index < self.servers() && cut >> index & 1 == 1;
        cut != 0 && side(from) != side(to)
    }

    pub(super) fn is_spent(&self, state: &[u32], kind: Kind) -> bool {
        let spent = state[self.at_spent()] >> (kind as u32 * BITS) & ((1 << BITS) - 1);
        self.rules.budgets.most(kind).is_some_and(|most| spent >= u32::from(most))
    }

    /// Charges one unit to a budget. Returns false if it is used up.
    pub(super) fn spend(&self, state: &mut [u32], kind: Kind) -> bool {
        let may = !self.is_spent(state, kind);
        if may && self.rules.budgets.most(kind).is_some() {
            state[self.at_spent()] += 1 << (kind as u32 * BITS);
        }
        may
    }

    /// Computes all successors as full states, in a deterministic order.
    pub fn successors(&mut self, state: &[u32], out: &mut Batch) {
        self.look_ahead(state, out);
        self.write_all(out);
    }

    /// Computes all successors, as deltas where possible.
    pub fn look_ahead(&mut self, state: &[u32], out: &mut Batch) {
        while !self.look_up(state, out) {
            if out.is_endless {
                self.is_endless = true;
                return;
            }
            self.learn(&mut out.missing);
        }
    }

    /// Computes the successors from the caches alone. Returns false if they are incomplete: see `out.missing` and
    /// `out.is_endless`.
    pub fn look_up(&self, state: &[u32], out: &mut Batch) -> bool {
        out.begin(state);
        let before = self.before(state);
        self.messages(before, out);
        self.timers(before, out);
        self.calls(before, out);
        self.faults(state, out);
        self.clocks(state, out);
        out.missing.is_empty() && !out.is_endless
    }

    /// Fails if an endless chain of immediate deliveries was found.
    pub fn check_ends(&self) -> Result<(), TooBig> {
        let text = "on the network `shared`, these messages trigger one another without end";
        if self.is_endless { Err(TooBig(text.to_owned())) } else { Ok(()) }
    }

    fn messages(&self, before: SourceState<'_>, out: &mut Batch) {
        let now = before.state;
        let network = &now[self.fixed()..];
        for (index, &message) in network.iter().enumerate() {
            if !self.rules.network.is_next(network, index, &self.tables) {
                continue;
            }
            let to = usize::from(self.tables.ends(message).1);
            let input = Input::Message(message);
            let Some(first) = self.find(now, to, input, out) else { continue };
            // In a `Set` network, delivery does not remove the message.
            let taken = (self.rules.network != Network::Set).then_some(index as u32);
            let (deed, cause) = (Intervention::Deliver(message), Cause { taken, ..Cause::default() });
            match first {
                WAITS => {}
                LOST => {
                    let mut next = out.copy(now);
                    self.apply(&mut next, to, cause);
                    out.push(&next, Move { deed, outcome: None });
                    out.give_back(next);
                }
                _ => self.set_going(before, Trigger { index: to, input, deed, cause }, first, out),
            }
        }
    }

    fn timers(&self, before: SourceState<'_>, out: &mut Batch) {
        let now = before.state;
        if self.is_spent(now, Kind::Timer) {
            return;
        }
        let cause = Cause { is_timer: true, ..Cause::default() };
        for (index, &local) in now[..self.len()].iter().enumerate() {
            for &timer in self.tables.timers_set(local) {
                let (input, deed) =
                    (Input::Timer(timer), Intervention::Fire(self.tables.nodes.at(index), timer));
                if let Some(first) = self.find(now, index, input, out) {
                    self.set_going(before, Trigger { index, input, deed, cause }, first, out);
                }
            }
        }
    }

    fn clocks(&self, now: &[u32], out: &mut Batch) {
        if self.rules.is_synchronous {
            return self.advance_time(now, out);
        }
        let Some(ticks) = self.rules.ticks else { return };
        let ticking = if ticks.clients { self.len() } else { self.servers() };
        let shown = |index: usize| u16::from(self.tables.about(now[index]).ticks);
        let least = (0..ticking).map(shown).min().unwrap_or(0);
        let (most, apart) = (u16::from(ticks.most), u16::from(ticks.apart));
        if apart == 0 && least < most {
            let mut next = out.copy(now);
            if (0..ticking).all(|index| self.befall(&mut next, index, Input::Tick, out)) {
                out.push(&next, Move { deed: Intervention::Tick(None), outcome: None });
            }
            return out.give_back(next);
        }
        for index in 0..ticking {
            let then = shown(index) + 1;
            if then <= most && then <= least + apart {
                let mut next = out.copy(now);
                if self.befall(&mut next, index, Input::Tick, out) {
                    let deed = Intervention::Tick(Some(self.tables.nodes.at(index)));
                    out.push(&next, Move { deed, outcome: None });
                }
                out.give_back(next);
            }
        }
    }

    /// On a synchronous network, advances time once no message is in flight. The only effect is to enable waiting
    /// timers.
    fn advance_time(&self, now: &[u32], out: &mut Batch) {
        if now.len() > self.fixed() {
            return;
        }
        let mut next = out.copy(now);
        if (0..self.len()).all(|index| self.befall(&mut next, index, Input::Tick, out)) && next != now {
            out.push(&next, Move { deed: Intervention::Tick(None), outcome: None });
        }
        out.give_back(next);
    }

    fn calls(&self, before: SourceState<'_>, out: &mut Batch) {
        let now = before.state;
        let cause = Cause { is_call: true, ..Cause::default() };
        for client in 0..self.tables.calls.len() {
            let (index, at) = (self.servers() + client, self.at_client(client));
            // The upper 16 bits count the client's calls, and the lower 16 their responses.
            let (called, answered) = (now[at] >> 16, now[at] & 0xffff);
            let has_more = (called as usize) < self.tables.calls[client];
            if called == answered && has_more && self.tables.about(now[index]).is_up {
                let (input, deed) =
                    (Input::Op(called), Intervention::Call(self.tables.nodes.at(index), called));
                if let Some(first) = self.find(now, index, input, out) {
                    self.set_going(before, Trigger { index, input, deed, cause }, first, out);
                }
            }
        }
    }

    fn faults(&self, now: &[u32], out: &mut Batch) {
        let fixed = self.fixed();
        // A `Set` network needs no drops, since a message that is never delivered is effectively lost.
        let drops = self.rules.network != Network::Set && !self.is_spent(now, Kind::Drop);
        let doubles = matches!(self.rules.network, Network::Multiset | Network::Fifo)
            && !self.is_spent(now, Kind::Duplicate);
        for index in 0..if drops || doubles { now.len() - fixed } else { 0 } {
            if !self.rules.network.is_next(&now[fixed..], index, &self.tables) {
                continue;
            }
            let message = now[fixed + index];
            let mut next = out.copy(now);
            if drops && self.spend(&mut next, Kind::Drop) {
                next.remove(fixed + index);
                out.push(&next, Move { deed: Intervention::Drop(message), outcome: None });
            }
            out.give_back(next);
            let mut next = out.copy(now);
            if doubles && self.spend(&mut next, Kind::Duplicate) {
                next.insert(fixed + index, message);
                out.push(&next, Move { deed: Intervention::Duplicate(message), outcome: None });
            }
            out.give_back(next);
        }
        self.lies(now, out);
        let may_crash = !self.is_spent(now, Kind::Crash) || !self.is_spent(now, Kind::Amnesia);
        for index in 0..self.servers() {
            if may_crash || !self.tables.about(now[index]).is_up {
                self.crashes(now, index, out);
            }
        }
        self.cuts(now, out);
    }

    fn crashes(&self, now: &[u32], index: usize, out: &mut Batch) {
        let me = self.tables.nodes.at(index);
        if !self.tables.about(now[index]).is_up {
            return self.activate(now, index, Input::Boot, Intervention::Restart(me), out);
        }
        let kinds = [
            (Kind::Crash, Input::Crash, Intervention::Crash(me)),
            (Kind::Amnesia, Input::Amnesia, Intervention::Amnesia(me)),
        ];
        for (kind, what, deed) in kinds.into_iter().filter(|(kind, ..)| !self.is_spent(now, *kind)) {
            let mut next = out.copy(now);
            if self.spend(&mut next, kind) && self.befall(&mut next, index, what, out) {
                out.push(&next, Move { deed, outcome: None });
            }
            out.give_back(next);
        }
    }

    fn cuts(&self, now: &[u32], out: &mut Batch) {
        let (at, fixed) = (self.at_cut(), self.fixed());
        if now[at] != 0 {
            let mut next = out.copy(now);
            next[at] = 0;
            out.push(&next, Move { deed: Intervention::Heal, outcome: None });
            return out.give_back(next);
        }
        if self.is_spent(now, Kind::Cut) {
            return;
        }
        // Enumerate all two-way splits of the servers. Keeping the last server out of the mask avoids mirror images.
        for side in 1..1_u32 << self.servers().saturating_sub(1) {
            let mut next = out.copy(now);
            self.spend(&mut next, Kind::Cut);
            next[at] = side;
            next.truncate(fixed);
            // Messages in flight across the cut are lost.
            for &message in &now[fixed..] {
                let (from, to) = self.tables.ends(message);
                if !self.is_cut(&next, usize::from(from), usize::from(to)) {
                    next.push(message);
                }
            }
            out.push(&next, Move { deed: Intervention::Cut(side), outcome: None });
            out.give_back(next);
        }
    }
}
