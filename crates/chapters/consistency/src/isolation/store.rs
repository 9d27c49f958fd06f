//! The store: locks or versions, whichever the isolation level is made of.

use itertools::Itertools;
use lightcone_kit::txn::items::{Items, Key, Seen, Value};
use lightcone_kit::txn::language::ReadMode;
use lightcone_kit::txn::outcome::{AbortReason, Request, Txn, TxnOutcome};
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::Ctx;
use lightcone_sim::sorted::Map;

use super::levels::{Duration, Level, LockRequest, Mode};
use super::messages::{Answer, Body, Msg, Timer};
use super::{Params, TxnStore};

#[doc(hidden)]
pub use crate::compat::isolation_store::*;

/// The store's memory. A crash ends all transactions that are open.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Store {
    /// Each client's open transaction.
    pub open: Map<NodeId, OpenTxn>,
    /// Who waits for locks, and what for, in the order in which they came.
    pub waiting: Vec<(NodeId, Request)>,
    /// What open transactions have written, by item and in the order of their writes. Where write locks are held until the
    /// end there is one such write of an item at most; snapshots have one each.
    pub written: Map<Key, Vec<(NodeId, Value)>>,
}

/// An open transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct OpenTxn {
    /// Which of its client's.
    pub txn: u32,
    /// How many of its requests were answered.
    done: u32,
    /// The last answer, should it be lost.
    answer: Option<Answer>,
    /// How many transactions had committed a write when it began.
    snapshot: u32,
    /// What it has locked.
    pub locks: Map<Items, Mode>,
    /// Where its cursor is.
    cursor: Option<Items>,
}

impl Store {
    /// A client asks. Whatever comes twice or late does nothing new.
    pub(super) fn on_ask(
        &mut self,
        params: &Params,
        client: NodeId,
        msg: &Msg,
        request: &Request,
        ctx: &mut Ctx<'_, TxnStore>,
    ) {
        let me = ctx.me();
        let (life, txn) = (ctx.stable().life, msg.txn.number);
        if let Some((ended, outcome)) = ctx.stable().ended.get(&client).filter(|(ended, _)| txn <= *ended) {
            // What committed had its last request: another one is of a client that has lost its memory, and counts anew.
            let is_other = *outcome == TxnOutcome::Committed && *request != Request::Commit;
            let is_known = txn == *ended && !is_other;
            let outcome =
                if is_known { outcome.clone() } else { TxnOutcome::Aborted(AbortReason::NumberedBefore) };
            return ctx.send(client, Msg { life, body: Body::Answer(Answer::Ended(outcome)), ..msg.clone() });
        }
        let open = self.open.get(&client).map(|open| (open.txn, open.done));
        match open {
            Some((now, _)) if txn < now => {}
            Some((now, done)) if txn == now && (msg.life == 0 || msg.life == life) => {
                let is_waiting = self.waiting.iter().any(|(waiting, _)| *waiting == client);
                if msg.place == done {
                    self.say_again(client, ctx);
                } else if msg.place == done + 1 && !is_waiting {
                    self.serve(params, client, request.clone(), ctx);
                }
            }
            _ if msg.life > 0 => {
                // What it has read is not locked any more, and what it has written is gone.
                ctx.note(|| format!("{me} aborts {client}'s transaction: {me} has crashed since it began."));
                let done = msg.place.saturating_sub(1);
                self.open.insert(client, OpenTxn { txn, done, ..OpenTxn::default() });
                self.abort(params, client, AbortReason::Forgotten, true, ctx);
            }
            _ => {
                if open.is_some() {
                    ctx.note(|| {
                        format!("{client} begins another transaction, so {me} aborts its previous one.")
                    });
                    self.abort(params, client, AbortReason::Silence, false, ctx);
                }
                let snapshot = ctx.stable().commits;
                self.open.insert(client, OpenTxn { txn, snapshot, ..OpenTxn::default() });
                self.serve(params, client, request.clone(), ctx);
            }
        }
    }

    /// Does what a transaction asks for, unless it has to wait.
    fn serve(&mut self, params: &Params, client: NodeId, request: Request, ctx: &mut Ctx<'_, TxnStore>) {
        match request {
            Request::Commit => return self.commit(params, client, ctx),
            Request::Abort => return self.abort(params, client, AbortReason::Wanted, true, ctx),
            _ => {}
        }
        let has_moved = self.move_cursor(params.level, client, &request);
        if self.in_the_way(params.level, client, &request).next().is_none() {
            self.perform(params, client, request, ctx);
        } else {
            self.wait(params, client, request, ctx);
        }
        if has_moved {
            self.wake(params, ctx);
        }
    }

    /// A cursor that moves on lets go of where it was. Tells whether it did.
    fn move_cursor(&mut self, level: Level, client: NodeId, request: &Request) -> bool {
        let Request::Read(ReadMode::ByCursor, items) = request else { return false };
        let Some(open) = self.open.get_mut(&client) else { return false };
        let before = open.cursor.replace(items.clone()).filter(|before| before != items);
        let Some(before) = before.filter(|_| level.reads(ReadMode::ByCursor) == Duration::Cursor) else {
            return false;
        };
        // Items that were also written stay locked.
        open.locks.get(&before) == Some(&Mode::Read) && open.locks.remove(&before).is_some()
    }

    /// Whose locks are in the way of a request.
    fn in_the_way(
        &self,
        level: Level,
        client: NodeId,
        request: &Request,
    ) -> impl Iterator<Item = NodeId> + use<'_> {
        let need = level
            .needs(request)
            .filter(|need| !matches!(need.duration, Duration::None | Duration::Validated));
        let others = self.open.iter().filter(move |(other, _)| **other != client);
        others
            .filter(move |(_, open)| need.as_ref().is_some_and(|need| open.holds_off(need)))
            .map(|(other, _)| *other)
    }

    /// A request waits for others' locks; but if one of those waits for this very transaction, they would wait for ever.
    fn wait(&mut self, params: &Params, client: NodeId, request: Request, ctx: &mut Ctx<'_, TxnStore>) {
        let others = self.in_the_way(params.level, client, &request).collect_vec();
        ctx.note(|| format!("{client} has to wait: {} holds a lock.", others.iter().join(" and ")));
        self.waiting.push((client, request));
        if let Some(other) = others.into_iter().find(|&other| self.waits_for(params.level, other, client)) {
            ctx.note(|| format!("{client} and {other} would wait for each other for ever: a deadlock."));
            self.abort(params, client, AbortReason::Deadlock(other), true, ctx);
        }
    }

    /// Whether one transaction waits for another, perhaps by way of others.
    fn waits_for(&self, level: Level, one: NodeId, other: NodeId) -> bool {
        let (mut met, mut next) = (vec![one], 0);
        while let Some(&client) = met.get(next) {
            next += 1;
            for (_, request) in self.waiting.iter().filter(|(waiting, _)| *waiting == client) {
                for holder in self.in_the_way(level, client, request) {
                    if holder == other {
                        return true;
                    }
                    if !met.contains(&holder) {
                        met.push(holder);
                    }
                }
            }
        }
        false
    }

    /// Locks were released: resume, in arrival order, the transactions that waited for no other locks.
    fn wake(&mut self, params: &Params, ctx: &mut Ctx<'_, TxnStore>) {
        let mut place = 0;
        while let Some((client, request)) = self.waiting.get(place).cloned() {
            if self.in_the_way(params.level, client, &request).next().is_some() {
                place += 1;
            } else {
                self.waiting.remove(place);
                self.perform(params, client, request, ctx);
            }
        }
    }

    /// Nobody is in the way: locks what is to be locked, and reads or writes.
    fn perform(&mut self, params: &Params, client: NodeId, request: Request, ctx: &mut Ctx<'_, TxnStore>) {
        let need = params.level.needs(&request);
        let answer = match request {
            Request::Write(key, value) => self.write(client, key, Value::Number(value)),
            Request::Append(key, element) => {
                let before = self.visible(params, client, ReadMode::Plainly, &key, ctx);
                self.write(client, key, before.unwrap_or(Value::Number(0)).with(element))
            }
            Request::Read(how, items) => Answer::Read(self.read(params, client, how, &items, ctx)),
            Request::Commit | Request::Abort => return,
        };
        if let Some(open) = self.open.get_mut(&client) {
            open.lock(need, params.level, &answer);
        }
        self.answer(params, client, answer, ctx);
    }

    /// What a transaction sees of some items.
    fn read(
        &self,
        params: &Params,
        client: NodeId,
        how: ReadMode,
        items: &Items,
        ctx: &Ctx<'_, TxnStore>,
    ) -> Seen {
        let keys = ctx.stable().items.keys().chain(self.written.keys()).filter(|key| items.has(key));
        keys.filter_map(|key| Some((key.clone(), self.visible(params, client, how, key, ctx)?))).collect()
    }

    /// What a transaction sees of an item: its own write; else by its snapshot, or else whatever was written last. Where that
    /// must be committed, a lock has seen to it.
    fn visible(
        &self,
        params: &Params,
        client: NodeId,
        how: ReadMode,
        key: &Key,
        ctx: &Ctx<'_, TxnStore>,
    ) -> Option<Value> {
        let began = self.open.get(&client).map_or(0, |open| open.snapshot);
        let snapshot = match how {
            ReadMode::LookingBack => Some(began.saturating_sub(params.behind)),
            _ => Some(began).filter(|_| params.level == Level::SnapshotIsolation),
        };
        let written = self.written.get(key).map(Vec::as_slice).unwrap_or_default();
        let mut last = written.iter().rev().filter(|(by, _)| snapshot.is_none() || *by == client);
        let last = last.next().map(|(_, value)| value);
        let committed = || ctx.stable().as_of(key, snapshot.unwrap_or(u32::MAX));
        last.or_else(|| committed().map(|version| &version.value)).cloned()
    }

    fn write(&mut self, client: NodeId, key: Key, value: Value) -> Answer {
        let written = self.written.or_default(key);
        written.retain(|(by, _)| *by != client);
        written.push((client, value));
        Answer::Written
    }

    /// A transaction ends well: what it wrote becomes what there is, in one write to the disk.
    fn commit(&mut self, params: &Params, client: NodeId, ctx: &mut Ctx<'_, TxnStore>) {
        let is_snapshot = params.level == Level::SnapshotIsolation;
        if let Some(key) = self.open.get(&client).filter(|_| is_snapshot).and_then(|open| open.is_late(ctx)) {
            ctx.note(|| {
                format!("First committer wins: another transaction has committed {key} since {client} began.")
            });
            return self.abort(params, client, AbortReason::FirstCommitterWins(key), true, ctx);
        }
        let mut writes = Vec::new();
        for (key, written) in self.written.iter_mut() {
            let Some(place) = written.iter().position(|(by, _)| *by == client) else { continue };
            writes.push((key.clone(), written.remove(place).1));
            if !is_snapshot {
                // What others wrote before it was overwritten (and that happens only without write locks).
                written.drain(..place);
            }
        }
        let Some(open) = self.open.remove(&client) else { return };
        let needs_versions = is_snapshot || params.behind > 0;
        let snapshots = self.open.values().filter(|_| needs_versions).map(|open| open.snapshot).min();
        ctx.persist(|disk| {
            let next = disk.commits + u32::from(!writes.is_empty());
            let oldest = snapshots.unwrap_or(next).saturating_sub(params.behind);
            disk.commit(client, writes, oldest);
            disk.ended.insert(client, (open.txn, TxnOutcome::Committed));
        });
        self.end(params, client, &open, Some(TxnOutcome::Committed), ctx);
    }

    /// A transaction ends, and what it wrote is gone. Its client is told if it waits for an answer.
    fn abort(
        &mut self,
        params: &Params,
        client: NodeId,
        why: AbortReason,
        tells: bool,
        ctx: &mut Ctx<'_, TxnStore>,
    ) {
        for (_, written) in self.written.iter_mut() {
            written.retain(|(by, _)| *by != client);
        }
        self.waiting.retain(|(waiting, _)| *waiting != client);
        let Some(open) = self.open.remove(&client) else { return };
        let outcome = TxnOutcome::Aborted(why);
        ctx.persist(|disk| {
            disk.ended.insert(client, (open.txn, outcome.clone()));
        });
        self.end(params, client, &open, Some(outcome).filter(|_| tells), ctx);
    }

    /// Tells a client how its transaction ended, and lets go of all that it had locked.
    fn end(
        &mut self,
        params: &Params,
        client: NodeId,
        open: &OpenTxn,
        told: Option<TxnOutcome>,
        ctx: &mut Ctx<'_, TxnStore>,
    ) {
        let written = self.written.iter().filter(|(_, written)| written.is_empty());
        let nobody_writes = written.map(|(key, _)| key.clone()).collect_vec();
        nobody_writes.iter().for_each(|key| {
            self.written.remove(key);
        });
        if let Some(outcome) = told {
            let body = Body::Answer(Answer::Ended(outcome));
            let life = ctx.stable().life;
            let txn = Txn { client, number: open.txn };
            ctx.send(client, Msg { txn, place: open.done + 1, life, body });
        }
        if params.idle.0 > 0 {
            ctx.cancel(Timer::Silence(client));
        }
        self.wake(params, ctx);
    }

    fn answer(&mut self, params: &Params, client: NodeId, answer: Answer, ctx: &mut Ctx<'_, TxnStore>) {
        let Some(open) = self.open.get_mut(&client) else { return };
        open.done += 1;
        open.answer = Some(answer);
        self.say_again(client, ctx);
        if params.idle.0 > 0 {
            ctx.set_timer_after(Timer::Silence(client), params.idle);
        }
    }

    /// Says the last answer, perhaps again.
    fn say_again(&self, client: NodeId, ctx: &mut Ctx<'_, TxnStore>) {
        let Some(open) = self.open.get(&client) else { return };
        if let Some(answer) = &open.answer {
            let (life, body) = (ctx.stable().life, Body::Answer(answer.clone()));
            let txn = Txn { client, number: open.txn };
            ctx.send(client, Msg { txn, place: open.done, life, body });
        }
    }

    /// Nothing was heard of a client's transaction for long. One that waits for a lock is not silent.
    pub(super) fn on_silence(&mut self, params: &Params, client: NodeId, ctx: &mut Ctx<'_, TxnStore>) {
        let me = ctx.me();
        if self.waiting.iter().any(|(waiting, _)| *waiting == client) {
            return ctx.set_timer_after(Timer::Silence(client), params.idle);
        }
        ctx.note(|| format!("{me} aborts {client}'s transaction after {} of silence.", params.idle));
        self.abort(params, client, AbortReason::Silence, false, ctx);
    }
}

impl OpenTxn {
    /// Whether one of its locks keeps others from what they need.
    fn holds_off(&self, need: &LockRequest) -> bool {
        let is_shared = |mode: Mode| mode == Mode::Read && need.mode == Mode::Read;
        self.locks.iter().any(|(items, mode)| !is_shared(*mode) && items.meet(&need.items))
    }

    /// Keeps the locks that are kept; and, of what was read by a predicate, those of the items.
    fn lock(&mut self, need: Option<LockRequest>, level: Level, answer: &Answer) {
        let Some(need) = need else { return };
        let mut keep = |items: Items, mode: Mode, duration: Duration| {
            if matches!(duration, Duration::Cursor | Duration::Long | Duration::Validated) {
                let before = self.locks.get(&items).copied().unwrap_or(mode);
                self.locks.insert(items, before.max(mode));
            }
        };
        if let (Items::All(_), Answer::Read(seen)) = (&need.items, answer) {
            for key in seen.keys().filter(|_| need.duration == Duration::Short) {
                keep(Items::One(key.clone()), need.mode, level.reads(ReadMode::Plainly));
            }
        }
        keep(need.items, need.mode, need.duration);
    }

    /// What it wrote and another has committed since it began.
    fn is_late(&self, ctx: &Ctx<'_, TxnStore>) -> Option<Key> {
        let items = &ctx.stable().items;
        let since = items
            .iter()
            .filter(|(_, versions)| versions.last().is_some_and(|version| version.commit > self.snapshot));
        let mut keys = since.map(|(key, _)| key);
        keys.find(|key| self.locks.keys().any(|written| written.has(key))).cloned()
    }
}
