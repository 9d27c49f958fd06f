//! A chain server: receives updates from its predecessor and forwards them to its successor.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::register::{Answer, Op, Ret};
use lightcone_sim::ids::OpId;
use lightcone_sim::{Ctx, Event, NodeId, Ns};

use super::facts::server::{MemberFact, Place, UpdateFact};
use super::{BEAT, Chain, Config, History, Msg, RESEND, Stable, Timer, Update, Variant};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub me: NodeId,
    /// The start of the lease: the local send time of the latest heartbeat that the master answered.
    pub confirmed: Option<Ns>,
    /// Whether the successor has sent an `Ack` in this epoch.
    pub is_heard: bool,
    /// Variant `no-resend` only: updates up to this number are not resent.
    pub skipped: u64,
}

pub(super) struct Step<'a, 'c> {
    pub chain: &'a Chain,
    pub server: &'a mut Server,
    pub ctx: &'a mut Ctx<'c, Chain>,
}

impl Chain {
    pub(super) fn boot_server(&self, ctx: &mut Ctx<'_, Chain>) -> Server {
        let mut server = Server { me: ctx.me(), confirmed: None, is_heard: false, skipped: 0 };
        let mut step = Step { chain: self, server: &mut server, ctx };
        step.beat();
        // A newly joined tail may still be waiting for this server's history.
        let config = step.config();
        let joined = config.chain.last().filter(|tail| tail.since > 1).map(|tail| tail.node);
        let may_copy = joined.is_some() && joined == config.successor(step.ctx.me());
        if may_copy || step.disk().acked < step.disk().history.last() {
            step.hand_on();
        }
        server
    }
}

impl Step<'_, '_> {
    pub(super) fn disk(&self) -> &Stable {
        self.ctx.stable()
    }

    pub(super) fn config(&self) -> &Config {
        &self.disk().config
    }

    pub(super) fn is_tail(&self) -> bool {
        self.config().tail() == Some(self.ctx.me())
    }

    pub(super) fn on(&mut self, event: Event<'_, Chain>) {
        match event {
            Event::Message { from, msg } => self.on_message(from, msg),
            Event::Timer(Timer::Beat) => self.beat(),
            Event::Timer(Timer::Resend) => {
                self.ctx.report(UpdateFact::TimesOut);
                self.hand_on();
            }
            // Only clients and the master get these events.
            Event::Timer(Timer::Patience | Timer::Silent(_)) | Event::Op { .. } => {}
        }
    }

    fn on_message(&mut self, from: NodeId, msg: &Msg) {
        match msg {
            Msg::Ask(id, Op::Put(key, value)) => self.write(*id, key, value, false),
            Msg::PassedOn(id, Op::Put(key, value)) => self.write(*id, key, value, true),
            Msg::Ask(id, Op::Get(key)) => self.read(*id, key, false),
            Msg::PassedOn(id, Op::Get(key)) => self.read(*id, key, true),
            Msg::Which(id, key) => self.which(from, *id, key),
            Msg::Version(id, number) => self.version(*id, *number),
            Msg::Chain { config, at } => self.on_config(config, *at),
            Msg::Forward { epoch, .. } | Msg::Ack { epoch, .. } | Msg::Missing { epoch, .. }
                if *epoch != self.config().epoch =>
            {
                self.ctx.report(UpdateFact::IgnoresEpoch { from, epoch: *epoch });
            }
            Msg::Forward { before, updates, .. } => self.take(from, *before, updates),
            Msg::Ack { number, .. } => self.acked(from, *number),
            Msg::Missing { last, .. } => {
                self.ctx.report(UpdateFact::IsAskedForMissing);
                self.send_after(from, *last);
            }
            // These are for clients and for the master.
            Msg::Answer(_) | Msg::Alive { .. } => {}
        }
    }

    fn beat(&mut self) {
        self.ctx.report(MemberFact::Beats);

        let disk = self.disk();
        let at = self.ctx.monotonic();
        let alive =
            Msg::Alive { epoch: disk.config.epoch, since: disk.since, is_complete: disk.is_complete, at };
        self.ctx.send(self.chain.master(), alive);
        self.ctx.set_timer_after(Timer::Beat, BEAT);
    }

    /// Handles a configuration from the master. A reply to a heartbeat (`at` is set) also renews the lease.
    fn on_config(&mut self, config: &Config, at: Option<Ns>) {
        let me = self.ctx.me();
        let epoch = config.epoch;
        let renews = at.is_some();
        self.server.confirmed = self.server.confirmed.max(at);
        if epoch <= self.config().epoch {
            return self.ctx.report(MemberFact::KnowsChain { epoch, renews, lease: self.chain.params.lease });
        }

        let since = config.since(me);
        let joins = since.is_some_and(|since| since != self.disk().since);
        if joins && (since == Some(1) || config.tail() != Some(me)) {
            // A server only ever joins at the tail and after epoch 1, so this one was already a member and has lost its
            // disk. It stays in epoch 0, so that its heartbeats reveal the loss to the master.
            return self.ctx.report(MemberFact::StaysOut { epoch, renews });
        }

        let had = self.config().successor(me);
        self.ctx.report(MemberFact::Adopts { epoch, renews, joins });
        self.adopt(config, joins);

        let successor = self.config().successor(me);
        self.server.is_heard = false;
        if successor != had && self.chain.is(Variant::NoResend) {
            self.server.skipped = self.disk().history.last();
        }
        if since.is_none() || successor.is_none() {
            self.ctx.cancel(Timer::Resend);
        }
        match successor {
            Some(next) => {
                self.ctx.report(MemberFact::HandsOn);
                self.hand_on();
                if successor != had && self.disk().acked < self.disk().history.last() {
                    self.ctx.report(MemberFact::HasNewSuccessor {
                        successor: next,
                        skipped: self.server.skipped,
                    });
                }
            }
            None if since.is_some() => {
                self.ctx.report(MemberFact::IsTail);
                self.settle();
            }
            None => {}
        }
    }

    fn adopt(&mut self, config: &Config, joins: bool) {
        let me = self.ctx.me();
        // The broken variant marks a new tail as complete before it has copied the history.
        let is_complete = self.chain.is(Variant::TailBeforeCopy);
        let old = Place::of(me, self.config());

        self.ctx.persist(|disk| {
            disk.config = config.clone();
            if joins {
                // Discard the old history: it may hold updates that never committed.
                disk.history = History::default();
                disk.acked = 0;
                disk.since = config.since(me).unwrap_or_default();
                disk.is_complete = is_complete;
            }
        });

        self.ctx.report(MemberFact::TakesPlace { old, joins });
    }

    /// Handles a client's write (§3). The head numbers the update, and other servers forward it to the head.
    fn write(&mut self, id: OpId, key: &EcoString, value: &EcoString, is_passed_on: bool) {
        let me = self.ctx.me();
        match self.config().head() {
            Some(head) if head != me && !is_passed_on => {
                self.ctx.report(UpdateFact::ForwardsToHead { key, value, head });
                self.ctx.send(head, Msg::PassedOn(id, Op::Put(key.clone(), value.clone())));
            }
            Some(head) if head == me && self.disk().is_complete => {
                if self.disk().history.has(id) {
                    return self.ctx.report(UpdateFact::IgnoresDuplicate);
                }

                let number = self.disk().history.last() + 1;
                self.ctx.report(UpdateFact::Numbers { key, value, number });
                self.add(vec![Update { number, id, key: key.clone(), value: value.clone() }]);
            }
            _ => self.ctx.report(UpdateFact::Drops { key, value }),
        }
    }

    fn take(&mut self, from: NodeId, before: u64, updates: &[Update]) {
        let me = self.ctx.me();
        let last = self.disk().history.last();
        let epoch = self.config().epoch;
        if self.config().predecessor(me) != Some(from) {
            return self.ctx.report(UpdateFact::IgnoresUpdates { from });
        }

        // `no-resend` leaves gaps, so skip the gap check in that variant.
        if before > last && !self.chain.is(Variant::NoResend) {
            self.ctx.report(UpdateFact::AsksForMissing { from, before });
            return self.ctx.send(from, Msg::Missing { epoch, last });
        }

        let is_joining = !self.disk().is_complete;
        let fresh = updates.iter().filter(|update| update.number > last).cloned().collect_vec();
        self.ctx.report(UpdateFact::Takes { from, before, fresh: &fresh });
        if !fresh.is_empty() {
            return self.add(fresh);
        }

        if is_joining {
            self.ctx.persist(|disk| disk.is_complete = true);
            self.ctx.report(UpdateFact::HasCaughtUp);
        }
        // No new updates. Acknowledge again, since the earlier `Ack` may have been lost.
        self.settle();
        let acked = self.disk().acked;
        if acked == self.disk().history.last() {
            self.ctx.send(from, Msg::Ack { epoch, number: acked });
        }
    }

    /// Appends updates and forwards them to the successor. The tail commits them instead.
    fn add(&mut self, updates: Vec<Update>) {
        let before = self.disk().history.last();
        let is_joining = !self.disk().is_complete;

        // Use a single disk write, so that a crash cannot leave a new tail marked complete without its history.
        self.ctx.persist(|disk| {
            updates.iter().for_each(|update| disk.history.append(update.clone()));
            disk.is_complete = true;
        });
        if is_joining {
            self.ctx.report(UpdateFact::HasCaughtUp);
        }

        match self.config().successor(self.ctx.me()) {
            Some(successor) => {
                let epoch = self.config().epoch;
                self.ctx.send(successor, Msg::Forward { epoch, before, updates });
                self.ctx.set_timer_after(Timer::Resend, RESEND);
            }
            None => self.settle(),
        }
    }

    /// At the tail, commits all received updates, replies to their clients and acknowledges to the predecessor.
    fn settle(&mut self) {
        if !self.is_tail() || !self.disk().is_complete {
            return;
        }
        let done = self.disk().history.after(self.disk().acked);
        if done.is_empty() {
            return;
        }

        self.ctx.report(UpdateFact::Commits { done: &done });
        self.ctx.persist(|disk| disk.acked = disk.history.last());

        for update in done {
            let answer = Answer { id: update.id, ret: Ret::Ok, version: Some(update.number) };
            self.ctx.send(update.id.client, Msg::Answer(answer));
        }
        self.acknowledge();
    }

    fn acknowledge(&mut self) {
        let (epoch, number) = (self.config().epoch, self.disk().acked);
        if let Some(predecessor) = self.config().predecessor(self.ctx.me()) {
            self.ctx.send(predecessor, Msg::Ack { epoch, number });
        }
    }

    /// Handles an acknowledgement: updates up to `number` leave the paper's `Sent` list (§3.1).
    fn acked(&mut self, from: NodeId, number: u64) {
        let me = self.ctx.me();
        if self.config().successor(me) != Some(from) {
            return self.ctx.report(UpdateFact::IgnoresAck { from });
        }

        self.server.is_heard = true;
        let last = self.disk().history.last();
        let number = number.min(last);
        if number > self.disk().acked {
            self.ctx.report(UpdateFact::TakesAck { from, number });
            self.ctx.persist(|disk| disk.acked = number);
            self.acknowledge();
        } else {
            self.ctx.report(UpdateFact::HasAckAlready { from });
        }

        if self.disk().acked == last {
            self.ctx.cancel(Timer::Resend);
        }
    }

    /// Sends the unacknowledged updates (`Sent`) to the successor. Retries until the successor has replied and all
    /// updates are acknowledged.
    fn hand_on(&mut self) {
        if let Some(successor) = self.config().successor(self.ctx.me())
            && (!self.server.is_heard || self.disk().acked < self.disk().history.last())
        {
            self.send_after(successor, self.disk().acked.max(self.server.skipped));
            self.ctx.set_timer_after(Timer::Resend, RESEND);
        }
    }

    fn send_after(&mut self, to: NodeId, before: u64) {
        if self.config().successor(self.ctx.me()) == Some(to) {
            let epoch = self.config().epoch;
            let updates = self.disk().history.after(before);
            self.ctx.report(UpdateFact::Resends { successor: to, before, updates: &updates });
            self.ctx.send(to, Msg::Forward { epoch, before, updates });
        }
    }
}
