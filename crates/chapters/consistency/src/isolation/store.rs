//! The store, which isolates transactions by locks or by versions, depending on the level.

use itertools::Itertools;
use lightcone_building_blocks::txn::items::{Items, Key, Seen, Value};
use lightcone_building_blocks::txn::language::ReadMode;
use lightcone_building_blocks::txn::outcome::{AbortReason, Request, Txn, TxnOutcome};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId};

use super::levels::{Duration, Level, LockRequest, Mode};
use super::messages::{Answer, Body, Msg, Timer};
use super::{Params, TxnStore, headlines};

/// The store's volatile state. A crash aborts all open transactions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Store {
    pub open: Map<NodeId, OpenTxn>,
    /// The requests waiting for locks, with their clients, in order of arrival.
    pub waiting: Vec<(NodeId, Request)>,
    /// The uncommitted writes of each key, oldest first. There is at most one per transaction, and with long write
    /// locks at most one in total.
    pub written: Map<Key, Vec<(NodeId, Value)>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct OpenTxn {
    pub txn: u32,
    /// The number of requests answered.
    pub(super) done: u32,
    /// The last reply, kept for retransmission.
    pub(super) answer: Option<Answer>,
    /// The value of `Disk::commits` when the transaction began.
    pub(super) snapshot: u32,
    pub locks: Map<Items, Mode>,
    cursor: Option<Items>,
}

impl Store {
    /// Handles a client's request. Duplicate and stale requests are not executed again.
    pub(super) fn on_ask(
        &mut self,
        params: &Params,
        client: NodeId,
        msg: &Msg,
        request: &Request,
        ctx: &mut Ctx<'_, TxnStore>,
    ) {
        let me = ctx.me();
        let life = ctx.stable().life;
        let txn = msg.txn.number;
        if let Some((ended, outcome)) = ctx.stable().ended.get(&client).filter(|(ended, _)| txn <= *ended) {
            // Only a repeated `Commit` may be told "committed". Any other request may come from a client that lost its
            // disk and reuses the number.
            let is_other = *outcome == TxnOutcome::Committed && *request != Request::Commit;
            let is_known = txn == *ended && !is_other;
            let outcome =
                if is_known { outcome.clone() } else { TxnOutcome::Aborted(AbortReason::NumberedBefore) };
            ctx.note(|| match &outcome {
                TxnOutcome::Committed => {
                    format!("{me} has already committed this transaction, and says so again.")
                }
                TxnOutcome::Aborted(why) => format!("{me} answers that this transaction is aborted: {why}."),
            });
            return ctx.send(client, Msg { life, body: Body::Answer(Answer::Ended(outcome)), ..msg.clone() });
        }

        let open = self.open.get(&client).map(|open| (open.txn, open.done));
        match open {
            Some((now, _)) if txn < now => {
                ctx.note(|| format!("{me} ignores this request of an earlier transaction."))
            }
            Some((now, done)) if txn == now && (msg.life == 0 || msg.life == life) => {
                let is_waiting = self.waiting.iter().any(|(waiting, _)| *waiting == client);
                if msg.place == done {
                    ctx.note(|| format!("{me} has already executed this request, and repeats its answer."));
                    self.say_again(client, ctx);
                } else if msg.place != done + 1 {
                    ctx.note(|| format!("{me} ignores this request: it is not {client}'s next step."));
                } else if is_waiting {
                    ctx.note(|| format!("{me} ignores the duplicate: the request still waits for a lock."));
                } else {
                    self.serve(params, client, request.clone(), ctx);
                }
            }
            _ if msg.life > 0 => {
                // The crash lost the transaction's locks and writes.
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

    /// Moves the cursor for a cursor read. Returns whether this released the previous item's read lock.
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

    /// Returns the clients whose locks conflict with the request.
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

    /// Queues a request behind conflicting locks, or aborts its transaction if waiting would deadlock.
    fn wait(&mut self, params: &Params, client: NodeId, request: Request, ctx: &mut Ctx<'_, TxnStore>) {
        let others = self.in_the_way(params.level, client, &request).collect_vec();
        self.waiting.push((client, request));

        if let Some(&other) = others.iter().find(|&&other| self.waits_for(params.level, other, client)) {
            ctx.note(|| format!("{client} and {other} would wait for each other for ever: a deadlock."));
            return self.abort(params, client, AbortReason::Deadlock(other), true, ctx);
        }

        ctx.note(|| {
            format!(
                "{client} has to wait: its request conflicts with a lock of {}.",
                others.iter().join(" and ")
            )
        });
        self.tell_wait(params.level, &others, ctx);
    }

    /// Whether `one` waits for `other`, directly or transitively.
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

    /// Executes the waiting requests that have become unblocked, in order of arrival.
    fn wake(&mut self, params: &Params, ctx: &mut Ctx<'_, TxnStore>) {
        let mut index = 0;
        while let Some((client, request)) = self.waiting.get(index).cloned() {
            if self.in_the_way(params.level, client, &request).next().is_some() {
                index += 1;
            } else {
                self.waiting.remove(index);
                self.perform(params, client, request, ctx);
            }
        }
    }

    fn perform(&mut self, params: &Params, client: NodeId, request: Request, ctx: &mut Ctx<'_, TxnStore>) {
        let need = params.level.needs(&request);
        let answer = match &request {
            Request::Write(key, value) => self.write(client, key.clone(), Value::Number(*value)),
            Request::Append(key, element) => {
                let before = self.visible(params, client, ReadMode::Plainly, key, ctx);
                self.write(client, key.clone(), before.unwrap_or(Value::Number(0)).with(*element))
            }
            Request::Read(how, items) => Answer::Read(self.read(params, client, *how, items, ctx)),
            Request::Commit | Request::Abort => return,
        };
        if let Some(open) = self.open.get_mut(&client) {
            open.lock(need, params.level, &answer);
        }

        self.tell_step(params.level, client, &request, &answer, ctx);
        self.answer(params, client, answer, ctx);
    }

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

    /// Returns the value of `key` that a transaction sees. With a snapshot, this is its own write or else the
    /// snapshot's version. Without, it is the latest write, committed or not: only locks prevent dirty reads.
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
            _ => (params.level == Level::SnapshotIsolation).then_some(began),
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

    /// Commits a transaction in one disk write, unless the first-committer-wins rule aborts it.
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
            let Some(index) = written.iter().position(|(by, _)| *by == client) else { continue };
            writes.push((key.clone(), written.remove(index).1));
            if !is_snapshot {
                // Drop other transactions' earlier uncommitted writes, which this one overwrote. They exist only at
                // degree 0.
                written.drain(..index);
            }
        }

        let Some(open) = self.open.remove(&client) else { return };
        let needs_versions = is_snapshot || params.behind > 0;
        let snapshots = self.open.values().filter(|_| needs_versions).map(|open| open.snapshot).min();
        let writes_text = headlines::writes_text(&open, &writes, ctx);
        ctx.persist(|disk| {
            let next = disk.commits + u32::from(!writes.is_empty());
            let oldest = snapshots.unwrap_or(next).saturating_sub(params.behind);
            disk.commit(client, writes, oldest);
            disk.ended.insert(client, (open.txn, TxnOutcome::Committed));
        });
        headlines::tell_commit(client, open.txn, &writes_text, ctx);

        self.end(params, client, &open, Some(TxnOutcome::Committed), ctx);
    }

    /// Aborts a transaction and discards its writes. Notifies the client if `tells` is set.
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

        let outcome = TxnOutcome::Aborted(why.clone());
        ctx.persist(|disk| {
            disk.ended.insert(client, (open.txn, outcome.clone()));
        });
        headlines::tell_abort(client, open.txn, &why, ctx);

        self.end(params, client, &open, tells.then_some(outcome), ctx);
    }

    /// Cleans up after a commit or abort: sends the client the outcome `told`, if any, and wakes the requests that
    /// waited for the transaction's locks.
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

    fn say_again(&self, client: NodeId, ctx: &mut Ctx<'_, TxnStore>) {
        let Some(open) = self.open.get(&client) else { return };
        if let Some(answer) = &open.answer {
            let (life, body) = (ctx.stable().life, Body::Answer(answer.clone()));
            let txn = Txn { client, number: open.txn };
            ctx.send(client, Msg { txn, place: open.done, life, body });
        }
    }

    pub(super) fn on_silence(&mut self, params: &Params, client: NodeId, ctx: &mut Ctx<'_, TxnStore>) {
        let me = ctx.me();
        if self.waiting.iter().any(|(waiting, _)| *waiting == client) {
            ctx.note(|| {
                format!("{client} is silent only because it waits for a lock, so {me} does not abort it.")
            });
            return ctx.set_timer_after(Timer::Silence(client), params.idle);
        }
        ctx.note(|| {
            format!("{me} aborts {client}'s transaction: its timer of {} for {client} fires.", params.idle)
        });
        self.abort(params, client, AbortReason::Silence, false, ctx);
    }
}

impl OpenTxn {
    fn holds_off(&self, need: &LockRequest) -> bool {
        let is_shared = |mode: Mode| mode == Mode::Read && need.mode == Mode::Read;
        self.locks.iter().any(|(items, mode)| !is_shared(*mode) && items.meet(&need.items))
    }

    /// Records the locks that are held beyond this step. If a predicate lock is only short, each item that it matched
    /// still gets the level's usual read lock.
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

    /// Returns a key in this transaction's write set that another transaction has committed since its snapshot.
    fn is_late(&self, ctx: &Ctx<'_, TxnStore>) -> Option<Key> {
        let items = &ctx.stable().items;
        let since = items
            .iter()
            .filter(|(_, versions)| versions.last().is_some_and(|version| version.commit > self.snapshot));
        let mut keys = since.map(|(key, _)| key);
        keys.find(|key| self.locks.keys().any(|written| written.has(key))).cloned()
    }
}
