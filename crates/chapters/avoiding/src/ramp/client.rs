//! A client: runs one transaction after another. It first reads (`GET_ALL`), and then writes (`PUT_ALL`).

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::txn::items::{Items, Key};
use lightcone_building_blocks::txn::whole::{ActionResult, Ret};
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::protocol::{Rank, View};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId};

use super::{
    Algorithm, Answer, ItemRequest, Msg, Op, Params, Ramp, Request, Stamp, Timer, Variant, Version,
    VersionQuery, home,
};

/// The number of timeouts in one phase before a client aborts. The commit phase retries for ever.
const TRIES: u16 = 5;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    calls: Calls<Op>,
    /// The highest timestamp that this client has read or assigned.
    clock: u64,
    phase: Phase,
    requests: u16,
    /// The requests in flight, by request number.
    waits: Map<u16, (Key, ItemRequest)>,
    /// The number of timeouts in the current phase.
    tries: u16,
    /// The timestamps returned by RAMP-Small's first round.
    stamps: Vec<Stamp>,
    /// The versions that the current transaction has read so far.
    read: Map<Key, Option<Version>>,
    /// The result of the last completed read phase, with an entry for every requested key.
    pub(super) result: Map<Key, Option<Version>>,
    /// The timestamp and writes of the latest transaction, set when its prepare phase starts.
    pub(super) written: Option<(Stamp, Vec<(Key, EcoString)>)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Phase {
    #[default]
    Idle,
    First,
    Second,
    Prepare,
    Commit,
}

impl Default for Client {
    fn default() -> Client {
        Client {
            calls: Calls::new(NodeId::server(0)),
            clock: 0,
            phase: Phase::Idle,
            requests: 0,
            waits: Map::new(),
            tries: 0,
            stamps: Vec::new(),
            read: Map::new(),
            result: Map::new(),
            written: None,
        }
    }
}

impl Client {
    pub(super) fn on(&mut self, params: &Params, event: Event<'_, Ramp>, ctx: &mut Ctx<'_, Ramp>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, at } => {
                ctx.note(|| match self.phase {
                    Phase::Idle if op.reads.is_empty() => {
                        format!("{me} first prepares each write at the item's server.")
                    }
                    Phase::Idle => format!("{me} asks the servers of all items that it reads, at once."),
                    _ => format!("{me} queues the transaction: it runs one at a time."),
                });
                self.calls.submit(Call { id, op, at });
                self.start_next(params, ctx);
            }
            Event::Timer(Timer::Resend) => self.ask_again(params, ctx),
            Event::Message { from, msg } => {
                let open_requests = self.waits.len();
                if let Msg::Answer(request, answer) = msg
                    && let Some(key) = self.answered(*request, params)
                {
                    self.take(key, answer);
                    if self.waits.is_empty() {
                        ctx.cancel(Timer::Resend);
                        self.next_phase(params, ctx);
                    } else {
                        ctx.note(|| format!("{me} still waits for the answer about {}.", self.unanswered()));
                    }
                } else {
                    ctx.note(|| {
                        format!("This answer is late or a duplicate, so {me} does not use its content.")
                    });
                    if self.waits.len() < open_requests {
                        ctx.headline(Rank::Turn, ("old reply", from), || {
                            format!("{me} counts {from}'s old reply: for a new request")
                        });
                    }
                }
            }
        }
    }

    /// Closes a request and returns its key, or `None` for a duplicate or stale reply. The call ID must match too,
    /// because each transaction numbers its requests from 1.
    fn answered(&mut self, (id, number): Request, params: &Params) -> Option<Key> {
        if self.calls.current().is_some_and(|call| call.id == id) {
            return self.waits.remove(&number).map(|(key, _)| key);
        }
        if params.variant == Variant::LateAnswerCounts {
            self.waits.remove(&number);
        }
        None
    }

    fn take(&mut self, key: Key, answer: &Answer) {
        match answer {
            Answer::Done => {}
            Answer::Stamped(stamp) => self.stamps.extend(*stamp),
            Answer::Found(Some(version)) => {
                self.clock = self.clock.max(version.stamp.0);
                self.read.insert(key, Some(version.clone()));
            }
            // The server has no such version. Keep the result of the first round, if any.
            Answer::Found(None) => {
                self.read.get_or_insert(key, None);
            }
        }
    }

    fn start_next(&mut self, params: &Params, ctx: &mut Ctx<'_, Ramp>) {
        if self.calls.start_next().is_none() {
            return;
        }
        (self.requests, self.read, self.written) = (0, Map::new(), None);
        self.stamps.clear();
        let reads = self.calls.current().map_or(Vec::new(), |call| call.op.reads.clone());
        if reads.is_empty() {
            return self.prepare(params, ctx);
        }
        let is_small = params.algorithm == Algorithm::Small && params.variant != Variant::OneRound;
        let wanted = if is_small { VersionQuery::Stamp } else { VersionQuery::Latest };
        let all = reads.into_iter().map(|key| (key, ItemRequest::Get(wanted.clone()))).collect_vec();
        self.ask(Phase::First, all, params, ctx);
    }

    fn ask(&mut self, phase: Phase, all: Vec<(Key, ItemRequest)>, params: &Params, ctx: &mut Ctx<'_, Ramp>) {
        let Some(id) = self.calls.current().map(|call| call.id) else { return };
        (self.phase, self.tries) = (phase, 0);
        for (key, ask) in all {
            self.requests += 1;
            ctx.send(home(&key, ctx.server_count()), Msg::Ask((id, self.requests), key.clone(), ask.clone()));
            self.waits.insert(self.requests, (key, ask));
        }
        ctx.set_timer_after(Timer::Resend, params.resend);
    }

    fn ask_again(&mut self, params: &Params, ctx: &mut Ctx<'_, Ramp>) {
        let Some(id) = self.calls.current().map(|call| call.id) else { return };
        let me = ctx.me();
        self.tries += 1;

        if self.tries >= TRIES && self.phase != Phase::Commit {
            ctx.note(|| {
                if params.variant == Variant::CommitAtOnce {
                    format!("{me} gives up. Any of its writes that reached a server stay visible.")
                } else {
                    format!("{me} aborts. Nobody will see any write of this transaction.")
                }
            });
            ctx.headline(Rank::Turn, ("gives up", id), || {
                format!("{me} gives up: no answer about {}", self.unanswered())
            });
            self.waits = Map::new();
            self.read = Map::new();
            return self.finish(Ret::NoAnswer, params, ctx);
        }

        ctx.note(|| format!("{me} has no answer about {}, and asks again.", self.unanswered()));
        for (number, (key, ask)) in &self.waits {
            ctx.send(home(key, ctx.server_count()), Msg::Ask((id, *number), key.clone(), ask.clone()));
        }
        ctx.set_timer_after(Timer::Resend, params.resend);
    }

    /// The keys of the requests in flight.
    fn unanswered(&self) -> String {
        self.waits.values().map(|(key, _)| key).join(", ")
    }

    fn next_phase(&mut self, params: &Params, ctx: &mut Ctx<'_, Ramp>) {
        match self.phase {
            Phase::Idle => {}
            Phase::First => self.second_round(params, ctx),
            Phase::Second => self.prepare(params, ctx),
            Phase::Prepare => self.commit(params, ctx),
            Phase::Commit => self.done(params, ctx),
        }
    }

    fn second_round(&mut self, params: &Params, ctx: &mut Ctx<'_, Ramp>) {
        let missed: Vec<(Key, ItemRequest)> = match params.algorithm {
            _ if params.variant == Variant::OneRound => Vec::new(),
            Algorithm::Fast => {
                let missed = self.missed().into_iter();
                missed.map(|(key, stamp)| (key, ItemRequest::Get(VersionQuery::Exactly(stamp)))).collect_vec()
            }
            Algorithm::Small if self.stamps.is_empty() => Vec::new(),
            Algorithm::Small => {
                let reads = self.calls.current().map_or(Vec::new(), |call| call.op.reads.clone());
                let get = ItemRequest::Get(VersionQuery::OneOf(self.stamps.clone()));
                reads.into_iter().map(|key| (key, get.clone())).collect_vec()
            }
        };
        if missed.is_empty() {
            return self.prepare(params, ctx);
        }

        let me = ctx.me();
        let topic = ("second round", self.calls.current().map(|call| call.id));
        if params.algorithm == Algorithm::Fast {
            ctx.note(|| {
                format!(
                    "{me} may have read only part of a transaction, and asks for the rest in a second round."
                )
            });
            ctx.headline(Rank::Turn, topic, || {
                format!(
                    "{me} has part of a write: it asks again for {}",
                    missed.iter().map(|(key, _)| key).join(", ")
                )
            });
        } else {
            ctx.note(|| format!("{me} has the timestamps, and asks for the latest versions among them."));
            ctx.headline(Rank::Step, topic, || {
                format!("{me} has the timestamps: it asks for their versions")
            });
        }
        self.ask(Phase::Second, missed, params, ctx);
    }

    /// Returns the keys that were read in too old a version, each with the timestamp to fetch. A key is too old if
    /// another version that was read lists it in `beside` and has a later timestamp.
    fn missed(&self) -> Map<Key, Stamp> {
        let mut missed: Map<Key, Stamp> = Map::new();
        for version in self.read.values().flatten() {
            for key in &version.beside {
                let had = self.read.get(key);
                let is_older =
                    had.is_some_and(|had| had.as_ref().is_none_or(|had| had.stamp < version.stamp));
                if is_older && missed.get(key).is_none_or(|other| *other < version.stamp) {
                    missed.insert(key.clone(), version.stamp);
                }
            }
        }
        missed
    }

    /// Ends the read phase and starts the first round of the write, which stores the versions without making them
    /// visible.
    fn prepare(&mut self, params: &Params, ctx: &mut Ctx<'_, Ramp>) {
        let Some(call) = self.calls.current() else { return };
        let found = |key: &Key| (key.clone(), self.read.get(key).cloned().flatten());
        self.result = call.op.reads.iter().map(found).collect();
        let writes = call.op.writes.clone();
        if writes.is_empty() {
            return self.done(params, ctx);
        }

        let me = ctx.me();
        ctx.note(|| format!("{me} gives its writes one timestamp, and sends them to be prepared."));

        // The wall clock only helps later writes to win. Read atomicity does not depend on it.
        self.clock = (self.clock + 1).max(u64::try_from(ctx.now()).unwrap_or(0));
        let stamp = (self.clock, call.id);
        self.written = Some((stamp, writes.clone()));
        let all = writes.iter().map(|(key, _)| key.clone()).collect_vec();
        let prepare = |(key, value): (Key, EcoString)| {
            let others = all.iter().filter(|other| **other != key && params.algorithm == Algorithm::Fast);
            let version = Version { stamp, value, beside: others.cloned().collect_vec() };
            (key, ItemRequest::Prepare(version))
        };
        self.ask(Phase::Prepare, writes.into_iter().map(prepare).collect_vec(), params, ctx);
    }

    fn commit(&mut self, params: &Params, ctx: &mut Ctx<'_, Ramp>) {
        let Some((stamp, writes)) = self.written.clone().filter(|_| params.variant != Variant::CommitAtOnce)
        else {
            return self.done(params, ctx);
        };

        let me = ctx.me();
        ctx.note(|| format!("All of {me}'s writes are prepared, so it tells the servers to commit them."));
        let commit = writes.into_iter().map(|(key, _)| (key, ItemRequest::Commit(stamp))).collect_vec();
        self.ask(Phase::Commit, commit, params, ctx);
    }

    fn done(&mut self, params: &Params, ctx: &mut Ctx<'_, Ramp>) {
        let Some(op) = self.calls.current().map(|call| &call.op) else { return };
        let me = ctx.me();
        ctx.note(|| format!("{me} has every answer that it waited for, and the transaction returns."));

        let read = |key: &Key| {
            let version = self.result.get(key).and_then(Option::as_ref);
            let value = version.map(|version| (key.clone(), version.value.clone()));
            (Items::One(key.clone()), ActionResult::Read(value.into_iter().collect()))
        };
        let reads = op.reads.iter().map(read);
        let writes = op
            .writes
            .iter()
            .map(|(key, value)| (Items::One(key.clone()), ActionResult::Write(value.clone())));
        let ret = Ret::Done(reads.chain(writes).collect_vec(), op.is_single());
        self.finish(ret, params, ctx);
    }

    fn finish(&mut self, ret: Ret, params: &Params, ctx: &mut Ctx<'_, Ramp>) {
        self.phase = Phase::Idle;
        if let Some(call) = self.calls.finish() {
            ctx.reply(call.id, ret);
        }
        self.start_next(params, ctx);
    }

    pub(super) fn view(&self) -> View {
        let call = self.calls.current().map(|call| &call.op).text_or("none");
        let phase = match self.phase {
            Phase::Idle => "idle",
            Phase::First => "reads",
            Phase::Second => "reads what it has missed",
            Phase::Prepare => "prepares",
            Phase::Commit => "commits",
        };
        let view = View::default().field("call", call).field("phase", phase);
        let read = self.read.iter().filter_map(|(key, version)| Some((key, version.as_ref()?)));
        read.fold(view, |view, (key, version)| view.field("has read", format!("{key}={}", version.value)))
    }
}
