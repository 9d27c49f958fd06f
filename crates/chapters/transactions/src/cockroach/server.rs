//! A replica of a range. The one that has the lease answers clients (§3).

use itertools::Itertools;
use lightcone_building_blocks::hybrid::Hybrid;
use lightcone_building_blocks::replicated::Record;
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::txn::items::{Items, Key};
use lightcone_building_blocks::txn::outcome::{AbortReason, Txn};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, Event, NodeId, Ns};

use super::describe::verdict;
use super::messages::{Age, Answer, Entry, Fate, Intent, Question, Reply, Writes};
use super::store::Store;
use super::{Cockroach, Timer, Variant};
use crate::groups::asking::{Call, GroupMsg, Leaders, colour};
use crate::groups::{Replica, words};

pub(super) const OLDER_IN_THE_WAY: &str = "an older transaction was in the way";

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub replica: Replica,
    pub store: Store,
    pub lease: Lease,
    pub leaders: Leaders,
    /// Questions that cannot be answered yet, oldest first.
    pub waiting: Vec<Waiting>,
    pub(super) clock: Hybrid,
}

/// The leaseholder's unreplicated state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Lease {
    pub(super) ballot: Option<Ballot>,
    /// The timestamp cache (§3.3): the latest reads of each item. Other transactions must write above them.
    read: Map<Items, LastRead>,
    /// Writes must be above this timestamp, since an earlier leaseholder may have served reads up to it.
    pub(super) start: Hybrid,
    /// The end of the most recently proposed lease.
    pub(super) proposed: Option<Hybrid>,
    /// The monotonic time at which this server became leader.
    pub(super) led_since: Ns,
    /// The transactions with a log entry in flight, and the keys that each entry writes.
    under_way: Map<Txn, Vec<Key>>,
    /// When each blocking transaction was pushed. If its record is in this range, this is the first push, for the idle
    /// timeout. Otherwise it is the last push sent, for rate limiting.
    since: Map<Txn, Ns>,
    /// The blocking transactions already pushed on behalf of an older one.
    urged: Set<Txn>,
    /// Whether `Timer::Push` is set.
    is_pushing: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct LastRead {
    at: Hybrid,
    by: Txn,
    /// The latest read by any transaction other than `by`.
    others: Hybrid,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Waiting {
    pub from: NodeId,
    pub call: Call,
    pub question: Question,
}

impl Lease {
    pub(super) fn new(ballot: Option<Ballot>, start: Hybrid, led_since: Ns) -> Lease {
        Lease { ballot, start, led_since, ..Lease::default() }
    }

    /// The intents that are on their way into the log.
    pub(super) fn proposed_intents(&self) -> impl Iterator<Item = (Txn, &Key)> {
        self.under_way.iter().flat_map(|(txn, keys)| keys.iter().map(move |key| (*txn, key)))
    }

    fn is_under_way(&self, items: &Items) -> bool {
        self.under_way.values().flatten().any(|key| items.has(key))
    }

    /// Returns the latest timestamp at which another transaction may have read `key`. Never less than the lease's
    /// start.
    fn last_read(&self, key: &Key, txn: Txn) -> Hybrid {
        let reads = self.read.iter().filter(|(items, _)| items.has(key));
        let others = reads.map(|(_, last)| if last.by == txn { last.others } else { last.at });
        others.max().unwrap_or_default().max(self.start)
    }

    fn reads(&mut self, items: &Items, at: Hybrid, txn: Txn) {
        let last =
            self.read.get_or_insert(items.clone(), LastRead { at, by: txn, others: Hybrid::default() });
        if last.by == txn {
            last.at = last.at.max(at);
        } else if at > last.at {
            *last = LastRead { at, by: txn, others: last.at };
        } else {
            last.others = last.others.max(at);
        }
    }
}

pub(super) struct Step<'a, 'c> {
    pub cockroach: &'a Cockroach,
    pub server: &'a mut Server,
    pub ctx: &'a mut Ctx<'c, Cockroach>,
    /// The request that this step has received for the first time. Any other that it serves has had to wait.
    pub arrived: Option<Call>,
}

impl Server {
    pub(super) fn start(cockroach: &Cockroach, ctx: &mut Ctx<'_, Cockroach>) -> Server {
        let mut server = Server {
            replica: Replica::start(cockroach, ctx),
            store: Store::default(),
            lease: Lease::default(),
            leaders: Leaders::default(),
            waiting: Vec::new(),
            clock: Hybrid::default(),
        };
        Step { cockroach, server: &mut server, ctx, arrived: None }.settle();
        server
    }
}

impl Step<'_, '_> {
    pub(super) fn on(&mut self, event: Event<'_, Cockroach>) {
        let me = self.ctx.me();
        match event {
            Event::Message { from, msg: GroupMsg::Log(msg) } => {
                self.server.replica.on_message(self.cockroach, from, msg, self.ctx);
            }
            Event::Message { from, msg: GroupMsg::Ask(call, question) } => {
                if let Some(at) = question.timestamp() {
                    self.hear(at);
                }
                let question = Waiting { from, call: *call, question: question.clone() };
                if self.server.waiting.contains(&question) {
                    self.ctx.note(|| format!("{me} has this request already, and still cannot answer it."));
                } else {
                    self.arrived = Some(*call);
                    self.server.waiting.push(question);
                }
            }
            Event::Message { msg: GroupMsg::NotLeader(_, Some(leader)), .. } if !leader.is_client() => {
                self.ctx.note(|| format!("{me} remembers that {leader} leads that range."));
                self.server.leaders.learn(*leader, &self.cockroach.groups);
            }
            Event::Message { msg: GroupMsg::NotLeader(..), .. } => {
                return self.ctx.note(|| format!("{me} learns nothing about that range's leader."));
            }
            Event::Timer(Timer::Log(timer)) => self.server.replica.on_timer(self.cockroach, timer, self.ctx),
            Event::Timer(Timer::Push) => {
                let count = self.server.waiting.len();
                self.ctx.note(|| match count {
                    0 => format!("{me} has no blocked request left."),
                    _ => format!("{me} tries its blocked requests again."),
                });
                self.server.lease.is_pushing = false;
            }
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
        self.server.clock = self.server.clock.max(Hybrid { wall: self.ctx.now(), count: 0 });
        loop {
            while let Some((_, record)) = self.server.replica.next(&self.ctx.stable().log) {
                if let Some(entry) = record.get::<Entry>() {
                    self.tell_entry(entry);
                    self.server.store.take(entry);
                    self.on_entry(entry);
                }
            }
            self.take_lease();
            for waiting in std::mem::take(&mut self.server.waiting) {
                if !self.answer(&waiting) {
                    self.server.waiting.push(waiting);
                }
            }
            self.renew_lease();
            if !self.server.replica.has_next(&self.ctx.stable().log) {
                break;
            }
        }
        if !self.server.waiting.is_empty() && !self.server.lease.is_pushing {
            self.server.lease.is_pushing = true;
            self.ctx.set_timer_after(Timer::Push, self.cockroach.params.patience);
        }
    }

    /// Advances the clock past a timestamp that this server has learned of (§4.1). A duplicate message changes nothing.
    fn hear(&mut self, at: Hybrid) {
        self.server.clock = self.server.clock.max(at.next());
    }

    fn on_entry(&mut self, entry: &Entry) {
        let at = match entry {
            Entry::Write(intents) => intents.values().map(|intent| intent.at).max(),
            Entry::Record(_, fate) | Entry::Resolve(_, fate) => fate.timestamp(),
            // The lease's end is in the future. Subtract the span to get the holder's clock at the time of the
            // proposal.
            Entry::Lease(lease) => Some(lease.end.later(-self.cockroach.lease_span())),
        };
        if let Some(at) = at {
            self.hear(at);
        }
        if let Some(txn) = entry.txn() {
            self.server.lease.under_way.remove(&txn);
            self.server.lease.since.remove(&txn);
            self.server.lease.urged.remove(&txn);
        }
    }

    /// Proposes a log entry. Reads and writes of `keys` block until it is applied.
    fn write(&mut self, txn: Txn, keys: Vec<Key>, entry: Entry) {
        self.server.lease.under_way.insert(txn, keys);
        let record = Record::new(entry, Some(colour(txn.client)));
        self.server.replica.write(self.cockroach, record, self.ctx);
    }

    fn reply(&mut self, to: NodeId, call: &Call, answer: Answer) -> bool {
        self.ctx.send(to, GroupMsg::Answer(*call, Reply { answer, clock: self.server.clock }));
        true
    }

    /// Handles a request. Returns false if the request must wait.
    fn answer(&mut self, Waiting { from, call, question }: &Waiting) -> bool {
        if self.server.replica.is_taking_office() {
            return false;
        }

        let me = self.ctx.me();
        if self.server.replica.leads().is_none() {
            let leader = self.server.replica.leader(me).filter(|&leader| leader != me);
            self.ctx.note(|| words::not_leader(me, leader));
            self.ctx.send(*from, GroupMsg::NotLeader(*call, leader));
            return true;
        }
        if !self.has_lease() {
            return false;
        }

        let txn = call.txn();
        match question {
            Question::Read(items, at, limit, age) => self.read(*from, call, items, (*at, *limit), *age),
            Question::Write { .. } if !self.may_write() => false,
            Question::Write { age, at, anchor, writes } => {
                self.lay_intents(*from, call, (*age, *at, *anchor), writes)
            }
            Question::Refresh(items, from_then, at) => self.refresh(*from, call, items, *from_then, *at),
            Question::End(fate) => self.end(*from, call, fate),
            Question::Push(is_older) => self.pushed(Some(*from), txn, *is_older),
            Question::Resolve(fate) => {
                let store = &self.server.store;
                if self.server.lease.under_way.contains_key(&txn) {
                    return false;
                }
                if store.resolved.contains_key(&txn) {
                    self.ctx.note(|| format!("{me} has resolved {}'s intents already.", txn.client));
                } else {
                    self.ctx.note(|| {
                        format!(
                            "{me} learns how {}'s transaction has ended, and \
                        proposes to resolve its intents.",
                            txn.client
                        )
                    });
                    self.write(txn, Vec::new(), Entry::Resolve(txn, fate.clone()));
                }
                true
            }
        }
    }

    /// Serves a read (§3.3, §4.2). It waits for other transactions' intents up to `limit`. A version between `at` and
    /// `limit` may predate the transaction, which must then restart above it. Returns false if the read must wait.
    fn read(
        &mut self,
        from: NodeId,
        call: &Call,
        items: &Items,
        (at, limit): (Hybrid, Hybrid),
        age: Option<Age>,
    ) -> bool {
        let txn = call.txn();
        let variant = self.cockroach.params.variant;
        let limit = if variant == Variant::NoUncertainty { at } else { limit.max(at) };
        if !self.may_read(at) || self.server.lease.is_under_way(items) {
            return false;
        }
        if let Some(intent) = self.server.store.intent(items, limit, txn).cloned() {
            return self.push(&intent, age);
        }

        let store = &self.server.store;
        if let Some(newer) = store.versions.newest_between(items, at, limit) {
            self.tell_uncertain(call, items, at, newer);
            return self.reply(from, call, Answer::Uncertain(newer));
        }

        let seen = store.versions.as_of(items, at);
        if variant != Variant::NoTimestampCache {
            self.server.lease.reads(items, at, txn);
        }
        self.tell_read(call, items, at);
        self.reply(from, call, Answer::Values(seen))
    }

    /// Writes intents at a timestamp above all committed versions and other transactions' reads of the keys (§3.3).
    /// Returns false if the request must wait.
    fn lay_intents(
        &mut self,
        from: NodeId,
        call: &Call,
        (age, at, anchor): (Age, Hybrid, u16),
        writes: &Writes,
    ) -> bool {
        let me = self.ctx.me();
        let txn = call.txn();
        let server = &*self.server;
        if server.store.resolved.contains_key(&txn) {
            let why = AbortReason::Other(OLDER_IN_THE_WAY.to_owned());
            self.ctx.note(|| format!("{me} rejects the write: {}'s transaction has ended here.", txn.client));
            return self.reply(from, call, Answer::Ended(Fate::Aborted(why)));
        }

        // A restarted transaction keeps its intents, so that no other writer overtakes it, and overwrites their values.
        // Each attempt's timestamp is above the previous attempt's intents, so a late write from an earlier attempt
        // replaces nothing.
        let mine = |key: &Key| {
            let intent = server.store.intents.get(key)?;
            (intent.txn == txn && intent.at >= at).then_some(intent.at)
        };
        let laid: Option<Vec<Hybrid>> = writes.keys().map(mine).collect();
        if let Some(written) = laid.and_then(|laid| laid.into_iter().max()) {
            self.tell_intents(txn, at, written);
            return self.reply(from, call, Answer::Written(written));
        }

        let keys = writes.keys().cloned().collect_vec();
        if keys.iter().any(|key| server.lease.is_under_way(&Items::One(key.clone()))) {
            return false;
        }
        let others = keys.iter().filter_map(|key| server.store.intents.get(key));
        if let Some(intent) = others.into_iter().find(|intent| intent.txn != txn).cloned() {
            return self.push(&intent, Some(age));
        }

        let above = |key: &Key| {
            let newest = server.store.versions.newest_between(
                &Items::One(key.clone()),
                Hybrid::default(),
                Hybrid::MAX,
            );
            newest.unwrap_or_default().max(server.lease.last_read(key, txn)).next()
        };
        let asked = at;
        let at = keys.iter().map(above).fold(at, Hybrid::max);
        self.hear(at);
        if at > self.server.store.lease.end {
            return false;
        }

        self.note_proposed_intents(txn, writes, asked, at);
        let intent = |value: &Option<_>| Intent { txn, age, at, anchor, value: value.clone() };
        let intents = writes.iter().map(|(key, value)| (key.clone(), intent(value))).collect();
        self.write(txn, keys, Entry::Write(intents));
        // Keep the request waiting. It is answered once the entry is applied.
        false
    }

    /// §3.4: a transaction that commits later than its read timestamp checks that nothing has changed in between.
    fn refresh(&mut self, from: NodeId, call: &Call, all: &[Items], since: Hybrid, at: Hybrid) -> bool {
        let txn = call.txn();
        if !self.may_read(at) || all.iter().any(|items| self.server.lease.is_under_way(items)) {
            return false;
        }

        let store = &self.server.store;
        let is_changed = |items: &Items| {
            store.versions.newest_between(items, since, at).is_some()
                || store.intent(items, at, txn).is_some()
        };
        let is_fresh = !all.iter().any(is_changed);
        if is_fresh {
            for items in all.iter() {
                self.server.lease.reads(items, at, txn);
            }
        }
        self.tell_refresh(txn, all, at, is_fresh);
        self.reply(from, call, Answer::Refreshed(is_fresh))
    }

    /// Writes the transaction record unless one exists, and answers with the recorded outcome once it is applied.
    fn end(&mut self, from: NodeId, call: &Call, fate: &Fate) -> bool {
        let me = self.ctx.me();
        let txn = call.txn();
        if let Some(fate) = self.server.store.records.get(&txn).cloned() {
            self.ctx.note(|| {
                format!("{me} answers with {}'s record, which says {}.", txn.client, verdict(&fate))
            });
            return self.reply(from, call, Answer::Ended(fate));
        }

        if !self.server.lease.under_way.contains_key(&txn) {
            self.ctx.note(|| {
                format!("{me} proposes {}'s transaction record, which says {}.", txn.client, verdict(fate))
            });
            self.write(txn, Vec::new(), Entry::Record(txn, fate.clone()));
        }
        false
    }

    /// Asks the anchor range for the outcome of the transaction that owns a blocking intent. `age` is the blocked
    /// transaction's age, if it writes. Always returns false: the request must wait.
    fn push(&mut self, intent: &Intent, age: Option<Age>) -> bool {
        let Intent { txn, anchor, .. } = *intent;
        // Two transactions with intents could deadlock, so the older aborts the younger.
        let question = Question::Push(age.is_some_and(|age| age < intent.age));
        if anchor == self.cockroach.groups.of(self.ctx.me()) {
            self.pushed(None, txn, question == Question::Push(true));
            return false;
        }

        let now = self.ctx.monotonic();
        let patience = self.cockroach.params.patience;
        let since = self.server.lease.since.get(&txn).copied();
        // An older transaction's first push bypasses the rate limit.
        let is_urgent = question == Question::Push(true) && self.server.lease.urged.insert(txn);
        if !is_urgent && since.is_some_and(|since| now < since + patience) {
            return false;
        }

        let me = self.ctx.me();
        self.ctx.note(|| {
            format!(
                "{me} meets an intent of {}, and asks the range with its record how it has ended.",
                txn.client
            )
        });
        self.server.lease.since.insert(txn, now);
        if since.is_none() || is_urgent {
            let leader = self.server.leaders.of(anchor, &self.cockroach.groups);
            self.ctx.send(leader, GroupMsg::Ask(Call::about(txn), question));
        } else {
            // Retry at all replicas, since the leader may have changed.
            for server in self.cockroach.groups.members(anchor) {
                self.ctx.send(server, GroupMsg::Ask(Call::about(txn), question.clone()));
            }
        }
        false
    }

    /// Handles a push of `txn`, whose record belongs in this range. Aborts `txn` if it is younger than the waiter or
    /// has blocked others for `params.idle`. Returns false if the push must wait for the log.
    fn pushed(&mut self, from: Option<NodeId>, txn: Txn, is_older: bool) -> bool {
        let me = self.ctx.me();
        if let Some(fate) = self.server.store.records.get(&txn).cloned() {
            if let Some(from) = from {
                self.ctx.note(|| {
                    format!("{me} tells {from} that {}'s record says {}.", txn.client, verdict(&fate))
                });
                self.ctx.send(from, GroupMsg::Ask(Call::about(txn), Question::Resolve(fate)));
            }
            return true;
        }
        if self.server.lease.under_way.contains_key(&txn) {
            return false;
        }

        let now = self.ctx.monotonic();
        let first = *self.server.lease.since.get_or_insert(txn, now);
        if is_older || now >= first + self.cockroach.params.idle {
            let why = if is_older { OLDER_IN_THE_WAY } else { "it took too long to commit" };
            self.ctx
                .note(|| format!("{me} proposes an abort record for {}'s transaction: {why}.", txn.client));
            self.write(
                txn,
                Vec::new(),
                Entry::Record(txn, Fate::Aborted(AbortReason::Other(why.to_owned()))),
            );
            return false;
        }

        if from.is_some() {
            self.ctx.note(|| {
                format!("{me} has no record for {} yet, so the other transaction must wait.", txn.client)
            });
        }
        true
    }
}
