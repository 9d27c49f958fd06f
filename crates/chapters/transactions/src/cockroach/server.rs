//! A replica of a range. The one that has the lease answers clients (§3).

use itertools::Itertools;
use lightcone_kit::hybrid::Hybrid;
use lightcone_kit::replicated::Record;
use lightcone_kit::synod::Ballot;
use lightcone_kit::txn::items::{Items, Key};
use lightcone_kit::txn::outcome::{AbortReason, Txn};
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::{Ctx, Event};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::time::Ns;

use super::messages::{Age, Answer, Entry, Fate, Intent, Question, Reply, Writes};
use super::store::Store;
use super::{Cockroach, Timer, Variant};
use crate::groups::Replica;
use crate::groups::asking::{Call, GroupMsg, Leaders, colour};

/// A server's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    /// Its part in the log.
    pub replica: Replica,
    /// What the log says.
    pub store: Store,
    /// What only a leaseholder knows.
    pub lease: Lease,
    /// Who holds the leases of other ranges.
    pub leaders: Leaders,
    /// Questions that cannot be answered yet, oldest first.
    pub waiting: Vec<Waiting>,
    /// Its hybrid logical clock.
    pub(super) clock: Hybrid,
}

/// What only a leaseholder knows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Lease {
    pub(super) ballot: Option<Ballot>,
    /// What was read, and when last: nobody writes below that (§3.3, the *timestamp cache*).
    read: Map<Items, LastRead>,
    /// Nobody writes below this, since an earlier leaseholder may have read there.
    pub(super) start: Hybrid,
    /// The end of the lease that it has last proposed.
    pub(super) proposed: Option<Hybrid>,
    /// When it began to lead, by its monotonic clock.
    pub(super) led_since: Ns,
    /// Entries under way, by transaction, and the items that they write.
    under_way: Map<Txn, Vec<Key>>,
    /// When an intent was first in somebody's way.
    since: Map<Txn, Ns>,
    /// Which of them were asked to make way for an older transaction.
    urged: Set<Txn>,
    /// Whether the timer is set that asks again how transactions have ended.
    is_pushing: bool,
}

/// Who has read some items last.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct LastRead {
    at: Hybrid,
    by: Txn,
    /// When anybody else has done so.
    others: Hybrid,
}

/// A question that waits.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Waiting {
    /// Who asks.
    pub from: NodeId,
    /// Which question it is.
    pub call: Call,
    /// What.
    pub question: Question,
}

impl Lease {
    pub(super) fn new(ballot: Option<Ballot>, start: Hybrid, led_since: Ns) -> Lease {
        Lease { ballot, start, led_since, ..Lease::default() }
    }

    fn is_under_way(&self, items: &Items) -> bool {
        self.under_way.values().flatten().any(|key| items.has(key))
    }

    /// The greatest timestamp at which anybody but this transaction has read an item.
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

/// One activation of a server.
pub(super) struct Step<'a, 'c> {
    pub cockroach: &'a Cockroach,
    pub server: &'a mut Server,
    pub ctx: &'a mut Ctx<'c, Cockroach>,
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
        Step { cockroach, server: &mut server, ctx }.settle();
        server
    }
}

impl Step<'_, '_> {
    pub(super) fn on(&mut self, event: Event<'_, Cockroach>) {
        match event {
            Event::Message { from, msg: GroupMsg::Log(msg) } => {
                self.server.replica.on_message(self.cockroach, from, msg, self.ctx);
            }
            Event::Message { from, msg: GroupMsg::Ask(call, question) } => {
                if let Some(at) = question.timestamp() {
                    self.hear(at);
                }
                let question = Waiting { from, call: *call, question: question.clone() };
                if !self.server.waiting.contains(&question) {
                    self.server.waiting.push(question);
                }
            }
            Event::Message { msg: GroupMsg::NotLeader(_, Some(leader)), .. } if !leader.is_client() => {
                self.server.leaders.learn(*leader, &self.cockroach.groups);
            }
            Event::Timer(Timer::Log(timer)) => self.server.replica.on_timer(self.cockroach, timer, self.ctx),
            Event::Timer(Timer::Push) => self.server.lease.is_pushing = false,
            // Clients are asked nothing, and answer nothing.
            Event::Message { .. } | Event::Timer(_) | Event::Op { .. } => return,
        }
        self.settle();
    }

    /// Does all that can be done.
    fn settle(&mut self) {
        self.server.clock = self.server.clock.max(Hybrid { wall: self.ctx.now(), count: 0 });
        loop {
            while let Some((_, record)) = self.server.replica.next(&self.ctx.stable().log) {
                if let Some(entry) = record.get::<Entry>() {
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
            // Its end lies in the future. This is the holder's clock when it proposed the lease.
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

    /// Writes into the range's log. Until it is agreed on, nobody reads or writes these items.
    fn write(&mut self, txn: Txn, keys: Vec<Key>, entry: Entry) {
        self.server.lease.under_way.insert(txn, keys);
        let record = Record::new(entry, Some(colour(txn.client)));
        self.server.replica.write(self.cockroach, record, self.ctx);
    }

    fn reply(&mut self, to: NodeId, call: &Call, answer: Answer) -> bool {
        self.ctx.send(to, GroupMsg::Answer(*call, Reply { answer, clock: self.server.clock }));
        true
    }

    /// Answers a question, or says that it cannot be answered yet.
    fn answer(&mut self, Waiting { from, call, question }: &Waiting) -> bool {
        if self.server.replica.is_taking_office() {
            return false;
        }
        if self.server.replica.leads().is_none() {
            let me = self.ctx.me();
            let leader = self.server.replica.leader(me).filter(|&leader| leader != me);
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
                if !store.resolved.contains_key(&txn) {
                    self.write(txn, Vec::new(), Entry::Resolve(txn, fate.clone()));
                }
                true
            }
        }
    }

    /// §3.3 and §4.2: a read waits for intents below its timestamp. A value just above it may have been there when the transaction
    /// began, by another clock: then the transaction has to begin again above that value.
    fn read(
        &mut self,
        from: NodeId,
        call: &Call,
        items: &Items,
        (at, limit): (Hybrid, Hybrid),
        age: Option<Age>,
    ) -> bool {
        let (txn, variant) = (call.txn(), self.cockroach.params.variant);
        let limit = if variant == Variant::NoUncertainty { at } else { limit.max(at) };
        if !self.may_read(at) || self.server.lease.is_under_way(items) {
            return false;
        }
        if let Some(intent) = self.server.store.intent(items, limit, txn).cloned() {
            return self.push(&intent, age);
        }
        let store = &self.server.store;
        if let Some(newer) = store.versions.newest_between(items, at, limit) {
            self.ctx.note(|| format!("The value from {newer} lies in the read's uncertainty interval: it may be older than the transaction."));
            return self.reply(from, call, Answer::Uncertain(newer));
        }
        let seen = store.versions.as_of(items, at);
        if variant != Variant::NoTimestampCache {
            self.server.lease.reads(items, at, txn);
        }
        self.reply(from, call, Answer::Values(seen))
    }

    /// §3.3: a write goes above all that was read and committed there.
    fn lay_intents(
        &mut self,
        from: NodeId,
        call: &Call,
        (age, at, anchor): (Age, Hybrid, u16),
        writes: &Writes,
    ) -> bool {
        let (txn, server) = (call.txn(), &*self.server);
        if server.store.resolved.contains_key(&txn) {
            let why = AbortReason::Other("an older transaction was in the way".to_owned());
            return self.reply(from, call, Answer::Ended(Fate::Aborted(why)));
        }
        // Where the transaction begins again, its intents stay, so that nobody gets ahead of it. They get other values.
        // Each attempt has a timestamp above the intents of the last, so a late write of an earlier attempt replaces nothing.
        let mine = |key: &Key| {
            let intent = server.store.intents.get(key)?;
            (intent.txn == txn && intent.at >= at).then_some(intent.at)
        };
        let laid: Option<Vec<Hybrid>> = writes.keys().map(mine).collect();
        if let Some(at) = laid.and_then(|laid| laid.into_iter().max()) {
            return self.reply(from, call, Answer::Written(at));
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
        let at = keys.iter().map(above).fold(at, Hybrid::max);
        self.hear(at);
        if at > self.server.store.lease.end {
            return false;
        }
        let intent = |value: &Option<_>| Intent { txn, age, at, anchor, value: value.clone() };
        let intents = writes.iter().map(|(key, value)| (key.clone(), intent(value))).collect();
        self.write(txn, keys, Entry::Write(intents));
        // The answer follows when the range has agreed on it.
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
        self.reply(from, call, Answer::Refreshed(is_fresh))
    }

    /// A client ends its transaction, unless others have done so.
    fn end(&mut self, from: NodeId, call: &Call, fate: &Fate) -> bool {
        let txn = call.txn();
        if let Some(fate) = self.server.store.records.get(&txn).cloned() {
            return self.reply(from, call, Answer::Ended(fate));
        }
        if !self.server.lease.under_way.contains_key(&txn) {
            self.write(txn, Vec::new(), Entry::Record(txn, fate.clone()));
        }
        false
    }

    /// An intent is in the way of a transaction; of this age, if it has intents or lays them. Asks the range with the record how the other one ends.
    /// Always `false`: it has to wait.
    fn push(&mut self, intent: &Intent, age: Option<Age>) -> bool {
        let Intent { txn, anchor, .. } = *intent;
        // Two that have intents could wait for each other. So the younger one has to give way.
        let question = Question::Push(age.is_some_and(|age| age < intent.age));
        if anchor == self.cockroach.groups.of(self.ctx.me()) {
            self.pushed(None, txn, question == Question::Push(true));
            return false;
        }
        let (now, patience) = (self.ctx.monotonic(), self.cockroach.params.patience);
        let since = self.server.lease.since.get(&txn).copied();
        // An older one need not wait because a younger one has asked just before.
        let is_urgent = question == Question::Push(true) && self.server.lease.urged.insert(txn);
        if !is_urgent && since.is_some_and(|since| now < since + patience) {
            return false;
        }
        self.server.lease.since.insert(txn, now);
        if since.is_none() || is_urgent {
            let leader = self.server.leaders.of(anchor, &self.cockroach.groups);
            self.ctx.send(leader, GroupMsg::Ask(Call::about(txn), question));
        } else {
            // Somebody else may lead there by now.
            for server in self.cockroach.groups.members(anchor) {
                self.ctx.send(server, GroupMsg::Ask(Call::about(txn), question.clone()));
            }
        }
        false
    }

    /// Somebody waits for a transaction whose record is here. It is aborted for one that is older, or if it has not ended for long.
    fn pushed(&mut self, from: Option<NodeId>, txn: Txn, is_older: bool) -> bool {
        if let Some(fate) = self.server.store.records.get(&txn).cloned() {
            if let Some(from) = from {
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
            let why =
                if is_older { "an older transaction was in the way" } else { "it took too long to commit" };
            self.write(
                txn,
                Vec::new(),
                Entry::Record(txn, Fate::Aborted(AbortReason::Other(why.to_owned()))),
            );
            return false;
        }
        true
    }
}
