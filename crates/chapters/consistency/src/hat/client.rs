//! The client runs one transaction at a time against one server, and moves to the next server on timeout.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::register::PATIENCE;
use lightcone_building_blocks::txn::items::{Items, Key};
use lightcone_building_blocks::txn::whole::{ActionResult, Op, Ret, Step};
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::{Rank, View};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event};

use super::{Guarantee, Hat, Msg, Params, Stamp, Timer, Version, Write};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    calls: Calls<Op>,
    running: Option<Running>,
    /// The latest transaction's reads, cached for cut isolation and for the monitor.
    seen: Vec<(Items, Vec<Write>)>,
    /// The Lamport clock that timestamps this client's transactions.
    clock: u64,
    /// The latest version of each key read in any transaction.
    read: Map<Key, Version>,
    /// With monotonic writes: this client's last write.
    written: Option<(Key, Version)>,
    /// With monotonic writes: writes that no server acknowledged. They are resent with the next writes, which depend on
    /// them.
    unsure: Map<Version, Write>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Running {
    /// The number of steps started.
    steps: usize,
    /// The number of the latest read request, to detect stale replies.
    asked: u16,
    /// The number of servers that have timed out.
    silent: usize,
    waits: Waits,
    /// Assigned when the first write is sent.
    stamp: Option<Stamp>,
    /// Buffered writes that have not been sent.
    kept: Vec<Write>,
    did: Vec<(Items, ActionResult)>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
enum Waits {
    #[default]
    Nothing,
    Read(Items),
    Written(Map<Version, Write>),
}

impl Client {
    pub(super) fn new(ctx: &Ctx<'_, Hat>) -> Client {
        let servers = ctx.server_count().max(1) as u16;
        let server = lightcone_sim::NodeId::server(ctx.me().number() % servers);
        Client {
            calls: Calls::new(server),
            running: None,
            seen: Vec::new(),
            clock: 0,
            read: Map::new(),
            written: None,
            unsure: Map::new(),
        }
    }

    pub(super) fn on(&mut self, params: &Params, event: Event<'_, Hat>, ctx: &mut Ctx<'_, Hat>) {
        match event {
            Event::Op { id, op, at } => {
                if self.running.is_some() {
                    let me = ctx.me();
                    ctx.note(|| format!("{me} queues this call until its previous one has ended."));
                }
                self.calls.submit(Call { id, op, at: at.filter(|node| !node.is_client()) });
                self.start_next(params, ctx);
            }
            Event::Timer(Timer::Think) => self.proceed(params, ctx),
            Event::Timer(_) => self.next_server(params, ctx),
            // Ignore late replies from a previous server, whose data may be inconsistent with the current one's.
            Event::Message { from, msg: Msg::Found(id, place, found) } if from == self.calls.server() => {
                self.found(params, (*id, *place), found, ctx)
            }
            Event::Message { msg: Msg::Installed(version), .. } => self.installed(params, *version, ctx),
            Event::Message { .. } => ignore(ctx),
        }
    }

    fn start_next(&mut self, params: &Params, ctx: &mut Ctx<'_, Hat>) {
        if self.calls.start_next().is_some() {
            self.clock += 1;
            self.running = Some(Running::default());
            self.seen.clear();
            self.proceed(params, ctx);
        }
    }

    /// Runs steps until one has to wait. After the last step, sends the buffered writes.
    fn proceed(&mut self, params: &Params, ctx: &mut Ctx<'_, Hat>) {
        let me = ctx.me();
        let (Some(call), Some(running)) = (self.calls.current(), &mut self.running) else { return };
        while let Some(step) = call.op.steps.get(running.steps) {
            running.steps += 1;
            match step {
                Step::Wait(span) => {
                    ctx.note(|| format!("{me} pauses for {span} before its next step."));
                    return ctx.set_timer_after(Timer::Think, *span);
                }
                Step::Read(items) => match running.known(params.guarantee, &self.seen, items) {
                    Some(seen) => {
                        ctx.note(|| match running.own_writes(items).next() {
                            Some(_) => {
                                format!("{me} reads {items} without a server, and sees its own writes.")
                            }
                            None => format!("{me} has read {items} before, and uses the same result again."),
                        });
                        running.record_read(items, seen, ctx);
                    }
                    None => {
                        running.waits = Waits::Read(items.clone());
                        running.asked += 1;
                        return self.ask(ctx);
                    }
                },
                Step::Write(key, value) => {
                    running.did.push((Items::One(key.clone()), ActionResult::Write(value.clone())));
                    // `install` fills in the timestamp, because later reads can still advance the clock.
                    let version = ((0, call.id), running.steps as u16);
                    let follows = params.guarantee == Guarantee::WritesFollowReads;
                    let after = if follows { self.read.clone() } else { Map::new() };
                    let write =
                        Write { version, key: key.clone(), value: value.clone(), beside: Vec::new(), after };
                    // Of two writes of one item, only the last is committed.
                    running.kept.retain(|kept| kept.key != write.key);
                    running.kept.push(write);
                    if params.guarantee == Guarantee::ReadUncommitted {
                        return self.install(params.guarantee, ctx);
                    }
                }
            }
        }
        if running.kept.is_empty() {
            return self.done(params, false, ctx);
        }
        self.install(params.guarantee, ctx);
    }

    fn install(&mut self, guarantee: Guarantee, ctx: &mut Ctx<'_, Hat>) {
        let (Some(call), Some(running)) = (self.calls.current(), &mut self.running) else { return };
        let stamp = *running.stamp.get_or_insert((self.clock, call.id));
        let keys = running.kept.iter().map(|write| write.key.clone()).collect_vec();
        let mut writes = std::mem::take(&mut self.unsure);
        for mut write in std::mem::take(&mut running.kept) {
            write.version.0 = stamp;
            write.beside.clone_from(&keys);
            if guarantee == Guarantee::MonotonicWrites {
                write.after.extend(self.written.replace((write.key.clone(), write.version)));
            }
            writes.insert(write.version, write);
        }
        running.waits = Waits::Written(writes);
        self.ask(ctx);
    }

    fn ask(&mut self, ctx: &mut Ctx<'_, Hat>) {
        let (Some(call), Some(running)) = (self.calls.current(), &self.running) else { return };
        let me = ctx.me();
        let server = self.calls.server();
        match &running.waits {
            Waits::Nothing => return,
            Waits::Read(items) => {
                ctx.note(|| format!("{me} asks {server} for {items}."));
                let before = self.read.iter().filter(|(key, _)| items.has(key));
                let before = before.map(|(key, version)| (key.clone(), *version)).collect();
                ctx.send(server, Msg::Read(call.id, running.asked, items.clone(), before));
            }
            Waits::Written(writes) => {
                ctx.note(|| {
                    format!(
                        "{me} sends {} to {server}, one message for each write.",
                        writes.values().join(", ")
                    )
                });
                for write in writes.values() {
                    ctx.send(server, Msg::Install(write.clone()));
                }
            }
        }
        ctx.set_timer_after(Timer::Patience, PATIENCE);
    }

    /// Handles a timeout by moving to the next server. Gives up once all have timed out.
    fn next_server(&mut self, params: &Params, ctx: &mut Ctx<'_, Hat>) {
        let me = ctx.me();
        let Some(running) = &mut self.running else { return };
        running.silent += 1;
        let all = running.silent >= ctx.server_count();
        let silent = self.calls.server();
        self.calls.try_next_server(ctx.server_count());

        let next = self.calls.server();
        if all {
            ctx.note(|| format!("{me} gives up: every server has left it without an answer."));
        } else {
            ctx.note(|| format!("{me} has no answer from {silent}, and asks the next server, {next}."));
            ctx.headline(Rank::Turn, ("move", me, next), || {
                format!("{me} moves to {next}: {silent} does not answer")
            });
        }

        let is_reading = matches!(running.waits, Waits::Read(_));
        if all {
            let waits = std::mem::take(&mut running.waits);
            if let (Guarantee::MonotonicWrites, Waits::Written(writes)) = (params.guarantee, waits) {
                self.unsure = writes;
            }
            self.finish(Ret::NoAnswer, ctx);
            self.start_next(params, ctx);
        } else if params.guarantee == Guarantee::MonotonicAtomicView && is_reading && !self.seen.is_empty() {
            // Restart the transaction: reads from two servers might not form an atomic view.
            let Running { silent, asked, .. } = *running;
            self.seen.clear();
            self.running = Some(Running { silent, asked, ..Running::default() });
            self.proceed(params, ctx);
        } else {
            self.ask(ctx);
        }
    }

    fn found(&mut self, params: &Params, which: (OpId, u16), found: &[Write], ctx: &mut Ctx<'_, Hat>) {
        let (Some(call), Some(running)) = (self.calls.current(), &mut self.running) else {
            return ignore(ctx);
        };
        let Waits::Read(items) = &running.waits else { return ignore(ctx) };
        if which != (call.id, running.asked) {
            return ignore(ctx);
        }

        let items = items.clone();
        running.waits = Waits::Nothing;
        ctx.cancel(Timer::Patience);

        for write in found {
            self.clock = self.clock.max(write.version.0.0 + 1);
            let latest = self.read.get(&write.key).copied().max(Some(write.version));
            self.read.extend(latest.map(|latest| (write.key.clone(), latest)));
        }

        let keeps = params.guarantee == Guarantee::PredicateCutIsolation;
        let found = if keeps { as_before(&self.seen, &items, found) } else { found.to_vec() };
        // A transaction reads its own buffered writes.
        let own = running.kept.iter().filter(|write| items.has(&write.key));
        let seen = found.iter().chain(own).map(|write| (write.key.clone(), write.value.clone())).collect();
        running.record_read(&items, seen, ctx);
        self.seen.push((items, found));
        self.proceed(params, ctx);
    }

    fn installed(&mut self, params: &Params, version: Version, ctx: &mut Ctx<'_, Hat>) {
        let Some(Running { waits: Waits::Written(writes), .. }) = &mut self.running else {
            return ignore(ctx);
        };
        if writes.remove(&version).is_none() {
            return ignore(ctx);
        }
        if !writes.is_empty() {
            let me = ctx.me();
            return ctx
                .note(|| format!("{me} still needs an acknowledgement for {}.", writes.values().join(", ")));
        }

        ctx.cancel(Timer::Patience);
        self.done(params, true, ctx);
    }

    /// Called when all writes are acknowledged, or there are none. Continues with the remaining steps, or completes the
    /// transaction.
    fn done(&mut self, params: &Params, has_written: bool, ctx: &mut Ctx<'_, Hat>) {
        let (Some(call), Some(running)) = (self.calls.current(), &mut self.running) else { return };
        running.waits = Waits::Nothing;
        if has_written && running.steps < call.op.steps.len() {
            return self.proceed(params, ctx);
        }

        let me = ctx.me();
        ctx.note(|| format!("{me} has run all its steps, so its transaction is complete."));
        let ret = Ret::Done(std::mem::take(&mut running.did), call.op.is_single);
        self.finish(ret, ctx);
        self.start_next(params, ctx);
    }

    fn finish(&mut self, ret: Ret, ctx: &mut Ctx<'_, Hat>) {
        self.running = None;
        if let Some(call) = self.calls.finish() {
            ctx.reply(call.id, ret);
        }
    }

    /// Detects a fractured read: this transaction saw one write of some transaction T, but its latest read missed
    /// another write of T. Returns the write seen and the stale value, as text.
    pub(super) fn fractured(&self) -> Option<(String, String)> {
        let (latest, before) = self.seen.split_last()?;
        let earlier = before.iter().flat_map(|(_, writes)| writes);
        earlier.into_iter().find_map(|shown| {
            let missed = shown.beside.iter().filter(|key| latest.0.has(key)).find_map(|key| {
                let read = latest.1.iter().find(|write| write.key == *key);
                let is_older = read.is_none_or(|read| read.version.0 < shown.version.0);
                is_older.then(|| read.map_or(format!("{key}=nil"), Write::to_string))
            });
            Some((shown.to_string(), missed?))
        })
    }

    pub(super) fn view(&self) -> View {
        let call = self.calls.current().map(|call| &call.op).text_or("none");
        let view = View::default()
            .field("asks", self.calls.server())
            .field("call", call)
            .field("waiting calls", self.calls.waiting());
        let kept = self.running.iter().flat_map(|running| &running.kept);
        kept.fold(view, |view, write| view.field("keeps to itself", write))
    }
}

impl Running {
    /// The transaction's writes to `items`, buffered or sent, oldest first.
    fn own_writes(&self, items: &Items) -> impl Iterator<Item = (Key, EcoString)> {
        self.did.iter().filter_map(|action| match action {
            (Items::One(key), ActionResult::Write(value)) if items.has(key) => {
                Some((key.clone(), value.clone()))
            }
            _ => None,
        })
    }

    /// Records a read's result. The transaction's own writes override a cached result, and the answer of a server that
    /// lacks them.
    fn record_read(&mut self, items: &Items, found: Map<Key, EcoString>, ctx: &mut Ctx<'_, Hat>) {
        let mut result = found.clone();
        result.extend(self.own_writes(items));
        if result != found {
            ctx.mark_revised();
        }
        self.did.push((items.clone(), ActionResult::Read(result)));
    }

    /// Answers a read locally, from the transaction's own writes or, with cut isolation, its earlier reads. Returns
    /// `None` if a server must be asked.
    fn known(
        &self,
        guarantee: Guarantee,
        seen: &[(Items, Vec<Write>)],
        items: &Items,
    ) -> Option<Map<Key, EcoString>> {
        let own =
            |key: &Key| self.kept.iter().find(|write| write.key == *key).map(|write| write.value.clone());
        if let Items::One(key) = items
            && let Some(value) = own(key)
        {
            return Some(Map::from_iter([(key.clone(), value)]));
        }
        let is_same = |before: &Items| match (guarantee, items) {
            (Guarantee::PredicateCutIsolation, Items::One(key)) => before.has(key),
            (Guarantee::PredicateCutIsolation | Guarantee::ItemCutIsolation, _) => before == items,
            _ => false,
        };
        let (_, seen) = seen.iter().find(|(before, _)| is_same(before))?;
        let seen = seen.iter().filter(|write| items.has(&write.key));
        Some(seen.map(|write| (write.key.clone(), write.value.clone())).collect())
    }
}

fn ignore(ctx: &mut Ctx<'_, Hat>) {
    let me = ctx.me();
    ctx.note(|| format!("{me} ignores this answer: it no longer waits for it."));
}

/// Predicate cut isolation: keeps the earlier result for every key that an earlier read covered, and takes the other
/// keys from `found`.
fn as_before(seen: &[(Items, Vec<Write>)], items: &Items, found: &[Write]) -> Vec<Write> {
    let is_new = |write: &&Write| !seen.iter().any(|(before, _)| before.has(&write.key));
    let before = seen.iter().flat_map(|(_, writes)| writes).filter(|write| items.has(&write.key));
    let all = before.chain(found.iter().filter(is_new)).map(|write| (write.key.clone(), write.clone()));
    all.collect::<Map<Key, Write>>().values().cloned().collect_vec()
}
