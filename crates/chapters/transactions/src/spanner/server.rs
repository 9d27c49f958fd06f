//! A replica of a group: applies the agreed log, and answers requests as soon as it can.

use std::fmt;

use lightcone_building_blocks::replicated::Record;
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::txn::items::Items;
use lightcone_building_blocks::txn::outcome::Txn;
use lightcone_sim::{Ctx, Event, LocalNs, NodeId, Ns};

use super::leader::LeaderState;
use super::messages::{Answer, Entry, Fate, Question, Timestamp};
use super::store::Store;
use super::{Spanner, Timer, Variant};
use crate::groups::asking::{Call, GroupMsg, Leaders, colour};
use crate::groups::{Replica, words};

/// The minimum delay before commit wait checks the clock again.
const LOOK_AGAIN: Ns = Ns::us(100);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub replica: Replica,
    pub store: Store,
    pub office: LeaderState,
    pub leaders: Leaders,
    /// The next log entry, while commit wait holds it back.
    held: Option<Record>,
    /// Whether `Timer::CommitWait` is set.
    waits: bool,
    /// Questions that cannot be answered yet, oldest first.
    pub waiting: Vec<Waiting>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Waiting {
    pub from: NodeId,
    pub call: Call,
    pub question: Question,
}

/// A log entry tagged with the ballot of the leader that proposed it. A group's first leader leaves its entries
/// untagged.
#[derive(Hash)]
struct Signed(Ballot, Entry);

impl fmt::Display for Signed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.1.fmt(f)
    }
}

/// Returns a record's entry, or `None` if the leader has changed since it was proposed. Paxos can choose such a record
/// late, when its locks are gone and reads may have been served above its timestamp.
pub(super) fn current_entry(record: &Record, successor: Option<Ballot>) -> Option<&Entry> {
    match successor {
        None => record.get::<Entry>(),
        Some(ballot) => record.get::<Signed>().filter(|signed| signed.0 == ballot).map(|signed| &signed.1),
    }
}

pub(super) struct Step<'a, 'c> {
    pub spanner: &'a Spanner,
    pub server: &'a mut Server,
    pub ctx: &'a mut Ctx<'c, Spanner>,
    /// The request that this step has received for the first time. Any other that it serves has had to wait.
    pub arrived: Option<Call>,
}

impl Server {
    pub(super) fn is_in_commit_wait(&self) -> bool {
        self.held.is_some() && self.replica.leads().is_some()
    }

    pub(super) fn start(spanner: &Spanner, ctx: &mut Ctx<'_, Spanner>) -> Server {
        let mut server = Server {
            replica: Replica::start(spanner, ctx),
            store: Store::default(),
            office: LeaderState::default(),
            leaders: Leaders::default(),
            held: None,
            waits: false,
            waiting: Vec::new(),
        };
        Step { spanner, server: &mut server, ctx, arrived: None }.settle();
        server
    }
}

impl Step<'_, '_> {
    pub(super) fn on(&mut self, event: Event<'_, Spanner>) {
        let me = self.ctx.me();
        match event {
            Event::Message { from, msg: GroupMsg::Log(msg) } => {
                self.server.replica.on_message(self.spanner, from, msg, self.ctx);
            }
            Event::Message { from, msg: GroupMsg::Ask(call, question) } => {
                let question = Waiting { from, call: *call, question: question.clone() };
                if self.server.waiting.contains(&question) {
                    // This is a retry. The earlier `Advance` request may have been lost, so allow it to be sent again.
                    self.server.office.asked = Timestamp::MIN;
                    self.ctx.note(|| format!("{me} has this request already, and still cannot answer it."));
                } else {
                    self.arrived = Some(*call);
                    self.server.waiting.push(question);
                }
            }
            Event::Message { msg: GroupMsg::NotLeader(_, Some(leader)), .. } if !leader.is_client() => {
                self.ctx.note(|| format!("{me} remembers that {leader} leads that group."));
                self.server.leaders.learn(*leader, &self.spanner.groups);
            }
            Event::Message { msg: GroupMsg::NotLeader(..), .. } => {
                return self.ctx.note(|| format!("{me} learns nothing about that group's leader."));
            }
            Event::Timer(Timer::Log(timer)) => self.server.replica.on_timer(self.spanner, timer, self.ctx),
            Event::Timer(Timer::Tidy) => self.tidy(),
            Event::Timer(Timer::CommitWait) => self.server.waits = false,
            Event::Message { .. } | Event::Timer(_) | Event::Op { .. } => return,
        }
        self.settle();

        // Waiting requests are tried again at every step, so tell of a wait only when it begins.
        if let Some(waiting) =
            self.server.waiting.last().filter(|last| Some(last.call) == self.arrived).cloned()
        {
            self.tell_waiting(&waiting);
        }
    }

    fn settle(&mut self) {
        loop {
            self.take_log();
            self.update_leadership();
            for waiting in std::mem::take(&mut self.server.waiting) {
                if !self.answer(&waiting) {
                    self.server.waiting.push(waiting);
                }
            }
            if self.server.held.is_some() || !self.server.replica.has_next(&self.ctx.stable().log) {
                break;
            }
        }
        self.plan_to_tidy();
    }

    /// Applies chosen log entries. Stops at a commit whose timestamp may not have passed, so that it stays invisible
    /// (commit wait, §4.2.1).
    fn take_log(&mut self) {
        loop {
            let next = self.server.held.take();
            let next = next.or_else(|| Some(self.server.replica.next(&self.ctx.stable().log)?.1));
            let Some(record) = next else { return };
            let successor = self.server.replica.successor(&self.ctx.stable().log);
            let Some(entry) = current_entry(&record, successor) else { continue };
            if let Entry::End(txn, Fate::Committed(at), _) = entry
                && self.wait_for(*txn, *at)
            {
                self.server.held = Some(record);
                return;
            }

            self.server.store.take(entry);
            self.tell_entry(entry);
            self.on_entry(entry);
        }
    }

    /// Returns true, and starts the commit-wait timer, if `at` may not have passed yet.
    fn wait_for(&mut self, txn: Txn, at: Timestamp) -> bool {
        let (earliest, _) = self.ctx.interval();
        if !self.spanner.params.commit_wait || earliest > at {
            return false;
        }
        if !std::mem::replace(&mut self.server.waits, true) {
            let left = (Ns(at.saturating_sub(earliest) as u64) + Ns(1)).max(LOOK_AGAIN);
            self.ctx.set_timer_after(Timer::CommitWait, left);
            self.tell_commit_wait(txn, at, earliest);
        }
        true
    }

    /// Handles a request. Returns false if the request must wait.
    fn answer(&mut self, Waiting { from, call, question }: &Waiting) -> bool {
        if self.server.replica.is_taking_office() {
            return false;
        }
        if let Question::ReadAt(items, at) = question {
            return self.read_at(*from, call, items, *at);
        }
        if self.server.replica.leads().is_none() {
            self.redirect(*from, call);
            return true;
        }
        self.answer_as_leader(*from, call, question)
    }

    fn redirect(&mut self, from: NodeId, call: &Call) {
        let me = self.ctx.me();
        let leader = self.server.replica.leader(me).filter(|&leader| leader != me);
        self.ctx.note(|| words::not_leader(me, leader));
        self.ctx.send(from, GroupMsg::NotLeader(*call, leader));
    }

    /// Serves a lock-free snapshot read (§4.1.3). With `behind` set, any sufficiently up-to-date replica can do so.
    /// Returns false if the read must wait.
    fn read_at(&mut self, from: NodeId, call: &Call, items: &Items, at: Timestamp) -> bool {
        let is_hasty = self.spanner.params.variant == Variant::ReadPastPrepared;
        if self.server.replica.leads().is_some() {
            // The leader promises to assign only timestamps above `at` from now on. That is safe only if its lease
            // covers `at`.
            let (earliest, _) = self.ctx.interval();
            let span = Ns(at.saturating_sub(earliest).max(0) as u64);
            if !self.server.replica.leads_alone(self.spanner, span, self.ctx) {
                return false;
            }
            self.server.office.last = self.server.office.last.max(at);
            if !is_hasty && self.server.office.may_write(items, at) {
                return false;
            }
        } else if self.spanner.params.behind == Ns::ZERO {
            self.redirect(from, call);
            return true;
        } else if self.server.store.safe < at {
            self.ask_to_advance(at);
            return false;
        }
        if !is_hasty && self.server.store.may_change(items, at) {
            return false;
        }

        let seen = self.server.store.versions.as_of(items, at);
        self.ctx.send(from, GroupMsg::Answer(*call, Answer::Values(seen)));
        self.tell_snapshot(call, items, at);
        true
    }

    fn ask_to_advance(&mut self, at: Timestamp) {
        let me = self.ctx.me();
        if let Some(leader) = self.server.replica.leader(me).filter(|_| self.server.office.asked < at) {
            self.server.office.asked = at;
            let call = Call::about(Txn { client: me, number: 0 });
            self.ctx.send(leader, GroupMsg::Ask(call, Question::Advance(at)));
        }
    }

    pub(super) fn write(&mut self, entry: Entry) {
        let epoch = match &entry {
            Entry::Prepare(txn, _) | Entry::End(txn, ..) => Some(colour(txn.client)),
            Entry::Safe(_) => None,
        };
        let record = match self.server.replica.successor(&self.ctx.stable().log) {
            None => Record::new(entry, epoch),
            Some(ballot) => Record::new(Signed(ballot, entry), epoch),
        };
        self.server.replica.write(self.spanner, record, self.ctx);
    }

    pub(super) fn send_to_leader(&mut self, group: u16, txn: Txn, question: Question) {
        let leader = self.server.leaders.of(group, &self.spanner.groups);
        self.ctx.send(leader, GroupMsg::Ask(Call::about(txn), question));
    }

    pub(super) fn latest(&self) -> LocalNs {
        self.ctx.interval().1
    }
}
