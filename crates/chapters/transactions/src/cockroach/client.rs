//! The client coordinates its own transaction (§3.1). In CockroachDB, the node that the client is connected to does
//! this.

use itertools::Itertools;
use lightcone_building_blocks::hybrid::Hybrid;
use lightcone_building_blocks::txn::items::{Items, Seen};
use lightcone_building_blocks::txn::outcome::{AbortReason, TxnOutcome};
use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::protocol::Rank;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId, Ns};

use super::messages::{Age, Answer, Fate, Question, Reply, Writes};
use super::{Cockroach, Timer, Variant};
use crate::groups::asking::{self, GroupMsg};
use crate::program::Program;
use crate::runner::{self, Parts, Runner, Runs};
use crate::snapshots::Reads;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub runner: Runner<Question>,
    /// The transaction under way, or the last one.
    pub txn: Txn,
    pub(super) clock: Hybrid,
    /// The total number of restarts over all transactions.
    pub restarts: u32,
    /// The reads of the last transaction that committed without a record.
    pub(super) last_reads: Reads<Hybrid>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Txn {
    /// The priority in conflicts. Kept across restarts.
    age: Option<Age>,
    /// The program's initial state, kept for restarts.
    first: Program,
    restarts: u32,
    /// The read timestamp.
    pub at: Hybrid,
    /// The end of the uncertainty interval. Later versions were certainly written after the transaction began.
    limit: Hybrid,
    pub read: Vec<(Items, Seen)>,
    /// The range that holds the transaction record.
    anchor: u16,
    written: Vec<u16>,
    /// The provisional commit timestamp. Writes can push it above `at`.
    pub commit: Hybrid,
    /// The transaction's writes, set once it has committed.
    pub committed: Option<Writes>,
}

impl Client {
    pub(super) fn new(me: NodeId) -> Client {
        Client {
            runner: Runner::new(me),
            txn: Txn::default(),
            clock: Hybrid::default(),
            restarts: 0,
            last_reads: Reads::default(),
        }
    }
}

pub(super) struct Step<'a, 'c> {
    pub cockroach: &'a Cockroach,
    pub client: &'a mut Client,
    pub ctx: &'a mut Ctx<'c, Cockroach>,
}

impl<'c> Runs<'c, Cockroach, Question, Reply> for Step<'_, 'c> {
    fn parts(&mut self) -> Parts<'_, 'c, Cockroach, Question> {
        Parts { protocol: self.cockroach, runner: &mut self.client.runner, ctx: self.ctx }
    }

    fn time(&mut self, timer: runner::Timer, span: Option<Ns>) {
        match span {
            Some(span) => self.ctx.set_timer_after(Timer::Client(timer), span),
            None => self.ctx.cancel(Timer::Client(timer)),
        }
    }

    fn begins(&mut self) -> u32 {
        self.ctx.persist(|disk| disk.begun += 1);
        self.client.clock = self.client.clock.tick(self.ctx.now());
        let at = self.client.clock;
        let now = self.ctx.now();
        let first = self.client.runner.program.clone().unwrap_or_default();
        let limit = at.later(self.cockroach.params.max_offset.0 as i64);
        self.client.txn = Txn { age: Some((now, self.client.runner.me)), first, at, limit, ..Txn::default() };
        self.ctx.stable().begun
    }

    fn reads(&mut self, items: Items) {
        let Txn { at, limit, age, .. } = self.client.txn;
        let age = age.filter(|_| !self.client.txn.written.is_empty());
        let groups = self.cockroach.groups.having(&items).into_iter();
        let questions =
            groups.map(|group| (group, Question::Read(items.clone(), at, limit, age))).collect_vec();
        self.ask(questions);

        let runner = &self.client.runner;
        let groups = &self.cockroach.groups;
        self.ctx.note(|| {
            format!(
                "{} asks {} for {items} as of its timestamp, {at}.",
                runner.me,
                runner.asking.receivers(groups)
            )
        });
    }

    fn commits(&mut self) {
        let groups = &self.cockroach.groups;
        let Txn { at, age, .. } = self.client.txn;
        self.client.txn.commit = at;
        let mut parts: Map<u16, Writes> = Map::new();
        for (key, value) in self.client.runner.program.iter().flat_map(|program| program.writes.iter()) {
            parts.or_default(key.shard(groups.count())).insert(key.clone(), value.clone());
        }
        let written = parts.keys().copied().collect_vec();
        let (Some(&anchor), Some(age)) = (written.first(), age) else {
            let me = self.ctx.me();
            self.ctx.note(|| format!("{me} has written nothing, so it commits at {at} without a record."));
            self.client.last_reads = Reads { at, results: self.client.txn.read.clone() };
            return self.committed_at(at);
        };
        self.client.txn.anchor = anchor;
        self.client.txn.written = written;

        let me = self.ctx.me();
        self.ctx.note(|| {
            let keys = parts.values().flat_map(|writes| writes.keys()).join_or(" and ", "nothing");
            format!("{me} begins to commit: it first writes intents on {keys}, at {at} or later.")
        });
        let write = |(&group, writes): (&u16, &Writes)| {
            (group, Question::Write { age, at, anchor, writes: writes.clone() })
        };
        let questions = parts.iter().map(write).collect_vec();
        self.ask(questions);
    }

    fn gives_up(&mut self) {
        let why = AbortReason::Other("its client gave it up".to_owned());
        self.resolve(&Fate::Aborted(why), true);
    }

    fn ended(&mut self, _: &TxnOutcome) {}
}

impl Step<'_, '_> {
    pub(super) fn on(&mut self, event: Event<'_, Cockroach>) {
        match event {
            Event::Op { id, op, at } => self.submit(id, op, at),
            Event::Message { from, msg: GroupMsg::Answer(call, reply) } => {
                if self.close(from, call).is_some() {
                    self.client.clock = self.client.clock.max(reply.clock);
                    self.on_answer(&reply.answer);
                }
            }
            Event::Message { msg: GroupMsg::NotLeader(call, leader), .. } => self.redirect(call, *leader),
            Event::Timer(Timer::Client(runner::Timer::Patience)) => self.doubt(),
            Event::Timer(Timer::Client(runner::Timer::Think)) => self.run(),
            Event::Message { .. } | Event::Timer(_) => {}
        }
    }

    fn on_answer(&mut self, answer: &Answer) {
        let me = self.ctx.me();
        let is_over = self.client.runner.asking.round.is_over();
        match answer {
            Answer::Values(seen) => {
                if let Some((items, seen)) = self.add_values(seen) {
                    self.client.txn.read.push((items, seen.clone()));
                    self.proceed(seen);
                }
            }
            Answer::Uncertain(newer) => {
                self.restart(*newer, AbortReason::Other("its clock was behind".to_owned()), false)
            }
            Answer::Written(at) => {
                self.client.txn.commit = self.client.txn.commit.max(*at);
                if is_over {
                    self.refresh();
                } else {
                    self.ctx.note(|| {
                        format!("{me} has intents at {at} in one more range, and waits for the rest.")
                    });
                }
            }
            Answer::Refreshed(true) if is_over => self.finish(),
            Answer::Refreshed(true) => {
                self.ctx.note(|| format!("{me} still waits for another range to refresh its reads."))
            }
            Answer::Refreshed(false) => {
                let why = AbortReason::Other("others have changed what it has read".to_owned());
                self.restart(self.client.txn.commit, why, false);
            }
            Answer::Ended(Fate::Committed(at)) => {
                self.ctx.note(|| {
                    format!("{me} has committed at {at}. It does not wait for any intents to be resolved.")
                });
                self.resolve(&Fate::Committed(*at), false);
                self.committed_at(*at);
            }
            Answer::Ended(Fate::Aborted(why)) => self.restart(self.client.txn.commit, why.clone(), true),
        }
    }

    /// Called once all intents are written. If the commit timestamp was pushed, revalidates the reads before
    /// committing.
    fn refresh(&mut self) {
        let Txn { at, commit, read, .. } = &self.client.txn;
        let (at, commit) = (*at, *commit);
        if commit == at || read.is_empty() || self.cockroach.params.variant == Variant::NoRefresh {
            return self.finish();
        }
        let mut parts: Map<u16, Vec<Items>> = Map::new();
        for (items, _) in read {
            for group in self.cockroach.groups.having(items) {
                parts.or_default(group).push(items.clone());
            }
        }
        let me = self.ctx.me();
        self.ctx
            .note(|| format!("{me} read at {at} but must commit at {commit}, so it refreshes its reads."));
        let refresh =
            |(&group, items): (&u16, &Vec<Items>)| (group, Question::Refresh(items.clone(), at, commit));
        let questions = parts.iter().map(refresh).collect_vec();
        self.ask(questions);
    }

    /// Writes the transaction record, which commits all intents at once.
    fn finish(&mut self) {
        let Txn { anchor, commit, .. } = self.client.txn;
        let me = self.ctx.me();
        self.ctx.note(|| {
            format!("{me} has all its intents, so it asks to commit its transaction record at {commit}.")
        });
        self.ask(vec![(anchor, Question::End(Fate::Committed(commit)))]);
    }

    fn committed_at(&mut self, at: Hybrid) {
        self.client.clock = self.client.clock.max(at);
        let writes = self.client.runner.program.as_ref().map(|program| program.writes.clone());
        (self.client.txn.commit, self.client.txn.committed) = (at, writes);
        self.committed();
    }

    /// Sends the outcome to the ranges that hold intents. This is best effort: other transactions resolve any intents
    /// left behind.
    fn resolve(&mut self, fate: &Fate, with_record: bool) {
        let Txn { anchor, written, .. } = &self.client.txn;
        let (runner, groups) = (&self.client.runner, &self.cockroach.groups);
        for &group in written.iter().filter(|&&group| with_record || group != *anchor) {
            let call = asking::Call { client: runner.me, txn: runner.txn, round: 0, part: group };
            let question =
                if group == *anchor { Question::End(fate.clone()) } else { Question::Resolve(fate.clone()) };
            self.ctx.send(runner.asking.leaders.of(group, groups), GroupMsg::Ask(call, question));
        }
    }

    /// Restarts the transaction at a timestamp above `at`, or gives up if it has restarted too often. If `is_aborted`
    /// is set, the transaction drops its intents and gets a new number.
    fn restart(&mut self, at: Hybrid, why: AbortReason, is_aborted: bool) {
        let me = self.ctx.me();
        let Txn { restarts, .. } = self.client.txn;
        if restarts >= self.cockroach.params.restarts {
            self.ctx.note(|| format!("{me} may not restart again, so it gives up: {why}."));
            return self.give_up(why);
        }

        self.ctx.note(|| format!("{me} restarts its transaction above {at}: {why}."));
        self.client.restarts += 1;
        self.forget();
        if is_aborted {
            self.resolve(&Fate::Aborted(why), true);
            self.ctx.persist(|disk| disk.begun += 1);
            self.client.runner.txn = self.ctx.stable().begun;
            self.client.txn.written.clear();
        }

        // Restart at the current clock, not just above `at`: there may be newer writes.
        self.client.clock = self.client.clock.hear(at, self.ctx.now());
        let txn = &mut self.client.txn;
        txn.at = self.client.clock;
        txn.restarts = restarts + 1;
        txn.read.clear();
        self.client.runner.program = Some(txn.first.clone());

        let at = txn.at;
        self.ctx.headline(Rank::Turn, ("restart", me, at), || format!("{me} restarts: with timestamp {at}"));
        self.run();
    }
}
