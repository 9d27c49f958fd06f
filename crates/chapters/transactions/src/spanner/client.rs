//! The client runs a transaction and drives its two-phase commit. It contacts each group directly, which saves a
//! wide-area hop (§4.2.1).

use itertools::Itertools;
use lightcone_building_blocks::readings::ms;
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::txn::items::{Items, Seen};
use lightcone_building_blocks::txn::outcome::TxnOutcome;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId, Ns};

use super::describe::written;
use super::messages::{Age, Answer, Commit, Fate, Question, Timestamp, Writes};
use super::{Spanner, Timer};
use crate::groups::Groups;
use crate::groups::asking::{self, GroupMsg, Leaders};
use crate::runner::{self, Parts, Phase, Runner, Runs};
use crate::snapshots::Reads;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub runner: Runner<Question>,
    /// The transaction under way, or the last one.
    pub txn: Txn,
    /// The client keeps two tables of servers to contact: the leaders, and the nearest replicas for stale reads. The
    /// runner holds the table in use, and this is the other one. They are swapped when `is_near` changes.
    others: Leaders,
    is_near: bool,
    /// The number of finished calls, and the last one's timestamp if it committed.
    pub told: (u32, Option<Timestamp>),
    /// Whether the last committed transaction was read-only. If so, it skipped commit wait, and its timestamp may still
    /// be in the future.
    pub has_only_read: bool,
    /// The highest timestamp of this client's transactions. Lets it read its own writes even if its clock is wrong.
    known: Timestamp,
    pub(super) last_reads: Reads<Timestamp>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Txn {
    age: Option<Age>,
    /// The snapshot timestamp of a read-only transaction; `None` for a read-write one.
    pub at: Option<Timestamp>,
    /// The groups where the transaction holds locks, with the ballot of the leader that granted them.
    touched: Map<u16, Ballot>,
    /// All of the transaction's reads, for the snapshot invariant.
    pub snapshot: Vec<(Items, Seen)>,
}

impl Client {
    pub(super) fn new(me: NodeId, groups: &Groups) -> Client {
        // Client n is nearest to replica n (modulo the group size) of each group.
        let mut others = Leaders::default();
        for group in 0..groups.count() {
            let members = groups.members(group).collect_vec();
            others.learn(members[usize::from(me.number()) % members.len()], groups);
        }
        let (runner, txn) = (Runner::new(me), Txn::default());
        Client {
            runner,
            txn,
            others,
            is_near: false,
            told: (0, None),
            has_only_read: false,
            known: 0,
            last_reads: Reads::default(),
        }
    }
}

pub(super) struct Step<'a, 'c> {
    pub spanner: &'a Spanner,
    pub client: &'a mut Client,
    pub ctx: &'a mut Ctx<'c, Spanner>,
}

impl<'c> Runs<'c, Spanner, Question, Answer> for Step<'_, 'c> {
    fn parts(&mut self) -> Parts<'_, 'c, Spanner, Question> {
        Parts { protocol: self.spanner, runner: &mut self.client.runner, ctx: self.ctx }
    }

    fn time(&mut self, timer: runner::Timer, span: Option<Ns>) {
        match span {
            Some(span) => self.ctx.set_timer_after(Timer::Client(timer), span),
            None => self.ctx.cancel(Timer::Client(timer)),
        }
    }

    fn begins(&mut self) -> u32 {
        self.ctx.persist(|disk| disk.begun += 1);
        let behind = self.spanner.params.behind;
        let only_reads = self.client.runner.calls.current().is_some_and(|call| call.op.writes_nothing());
        // Every commit acknowledged so far has a timestamp below TT.now().latest (§4.2.2).
        let latest = self.ctx.interval().1.max(self.client.known);
        let at = only_reads.then(|| latest - behind.0 as Timestamp);
        let age = Some((self.ctx.now(), self.client.runner.me));
        self.client.txn = Txn { age, at, ..Txn::default() };
        if self.client.is_near != (only_reads && behind > Ns::ZERO) {
            self.client.is_near = !self.client.is_near;
            std::mem::swap(&mut self.client.others, &mut self.client.runner.asking.leaders);
        }
        self.ctx.stable().begun
    }

    fn reads(&mut self, items: Items) {
        let (groups, txn) = (&self.spanner.groups, &self.client.txn);
        let question = |group: u16| match (txn.at, txn.age) {
            (None, Some(age)) => {
                Question::Read { age, items: items.clone(), again: txn.touched.get(&group).copied() }
            }
            (at, _) => Question::ReadAt(items.clone(), at.unwrap_or_default()),
        };
        let questions = groups.having(&items).into_iter().map(|group| (group, question(group)));
        let questions = questions.collect_vec();
        self.ask(questions);

        let Client { runner, txn, .. } = &*self.client;
        self.ctx.note(|| {
            let me = runner.me;
            let servers = runner.asking.receivers(groups);
            match txn.at {
                Some(at) => format!(
                    "{me} only reads, so it needs no locks: it asks {servers} for {items} as of {}.",
                    ms(at)
                ),
                None => format!("{me} asks {servers} to lock and read {items}."),
            }
        });
    }

    /// Starts two-phase commit among all groups that were read or written. The lowest group coordinates. A read-only
    /// transaction commits at once.
    fn commits(&mut self) {
        let (groups, txn) = (&self.spanner.groups, &self.client.txn);
        let (Some(program), Some(age), None) = (&self.client.runner.program, txn.age, txn.at) else {
            return self.committed_at(txn.at);
        };
        let mut parts: Map<u16, Writes> =
            txn.touched.keys().map(|&group| (group, Writes::default())).collect();
        for (key, value) in program.writes.iter() {
            parts.or_default(key.shard(groups.count())).insert(key.clone(), value.clone());
        }
        let all = parts.keys().copied().collect_vec();
        let Some(&coordinator) = all.first() else { return self.committed_at(None) };
        let commit = |(&group, writes): (&u16, &Writes)| {
            let (writes, again) = (writes.clone(), txn.touched.get(&group).copied());
            (group, Question::Commit(Commit { age, writes, again, coordinator, groups: all.clone() }))
        };
        let questions = parts.iter().map(commit).collect_vec();

        let runner = &self.client.runner;
        self.ctx.note(|| {
            let me = runner.me;
            let leader = runner.asking.leaders.of(coordinator, groups);
            let writes = written(&program.writes);
            let writes = if writes.is_empty() { "its reads".to_owned() } else { writes };
            match all.len() {
                1 => format!("{me} asks {leader} to commit {writes}. No other group takes part."),
                count => {
                    format!("{me} asks {count} groups to commit {writes}, with {leader} as the coordinator.")
                }
            }
        });
        self.ask(questions);
    }

    /// Asks the groups to release the transaction's locks. If the message is lost, the locks expire after `idle`.
    fn gives_up(&mut self) {
        let runner = &self.client.runner;
        if runner.phase == Phase::Commit {
            return;
        }
        for &group in self.client.txn.touched.keys() {
            let call = asking::Call { client: runner.me, txn: runner.txn, round: 0, part: group };
            let leader = runner.asking.leaders.of(group, &self.spanner.groups);
            self.ctx.send(leader, GroupMsg::Ask(call, Question::Abandon));
        }
    }

    fn ended(&mut self, outcome: &TxnOutcome) {
        if *outcome != TxnOutcome::Committed {
            self.client.told = (self.client.told.0 + 1, None);
        }
    }
}

impl Step<'_, '_> {
    pub(super) fn on(&mut self, event: Event<'_, Spanner>) {
        match event {
            Event::Op { id, op, at } => self.submit(id, op, at),
            Event::Message { from, msg: GroupMsg::Answer(call, answer) } => {
                if let Some((group, _)) = self.close(from, call) {
                    self.on_answer(group, answer);
                }
            }
            Event::Message { msg: GroupMsg::NotLeader(call, leader), .. } => self.redirect(call, *leader),
            Event::Timer(Timer::Client(runner::Timer::Patience)) => self.doubt(),
            Event::Timer(Timer::Client(runner::Timer::Think)) => self.run(),
            Event::Message { .. } | Event::Timer(_) => {}
        }
    }

    fn on_answer(&mut self, group: u16, answer: &Answer) {
        let seen = match answer {
            Answer::Values(seen) => seen,
            Answer::Locked(seen, ballot) => {
                self.client.txn.touched.insert(group, *ballot);
                seen
            }
            // Only the coordinator answers a commit, so do not wait for the other groups.
            Answer::Ended(Fate::Committed(at)) => return self.committed_at(Some(*at)),
            Answer::Ended(Fate::Aborted(why)) => {
                let me = self.ctx.me();
                self.ctx.note(|| format!("{me} reports that its transaction is aborted: {why}."));
                return self.give_up(why.clone());
            }
        };
        if let Some((items, seen)) = self.add_values(seen) {
            self.client.txn.snapshot.push((items, seen.clone()));
            if let Some(at) = self.client.txn.at {
                self.client.last_reads = Reads { at, results: self.client.txn.snapshot.clone() };
            }
            self.proceed(seen);
        }
    }

    fn committed_at(&mut self, at: Option<Timestamp>) {
        let me = self.ctx.me();
        let is_read_only = self.client.txn.at.is_some();
        self.ctx.note(|| match at {
            Some(at) if is_read_only => {
                format!("{me} has read its whole snapshot of {}, and needs no commit.", ms(at))
            }
            Some(at) => format!("{me} knows that its transaction has committed at {}.", ms(at)),
            None => format!("{me} has nothing to commit."),
        });

        let is_last = self.client.runner.program.as_ref().zip(self.client.runner.calls.current());
        if is_last.is_some_and(|(program, call)| program.is_over(&call.op)) {
            self.client.told = (self.client.told.0 + 1, at);
            self.client.has_only_read = is_read_only;
        }
        self.client.known = self.client.known.max(at.unwrap_or(0));
        self.committed();
    }
}
