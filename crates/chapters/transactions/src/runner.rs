//! Shared client logic: runs a transaction step by step against groups of servers.
//!
//! A protocol implements [`Runs`] to define how to read, commit and abort. This module queues transactions, runs their
//! steps, retries requests and replies to the caller.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::txn::items::{Items, Seen};
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::{AbortReason, Ret, TxnOutcome, shown};
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::{Status, View, Weight};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId, Ns, Protocol};

use crate::groups::asking::{self, GroupMsg, PendingRequests};
use crate::groups::{Grouped, words};
use crate::program::{Next, Program};

/// The protocol-independent part of a client's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Runner<Q> {
    pub me: NodeId,
    pub calls: Calls<Op>,
    pub program: Option<Program>,
    pub phase: Phase,
    /// The current transaction's number, from 1.
    pub txn: u32,
    pub asking: PendingRequests<Q>,
    /// The values received so far for the current read.
    pub seen: Seen,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// Pausing for a `wait` step.
    Think,
    Read(Items),
    Commit,
}

impl<Q> Runner<Q> {
    pub fn new(me: NodeId) -> Runner<Q> {
        Runner {
            me,
            calls: Calls::new(NodeId::server(0)),
            program: None,
            phase: Phase::Think,
            txn: 0,
            asking: PendingRequests::default(),
            seen: Seen::default(),
        }
    }
}

impl<Q> Runner<Q> {
    pub fn status(&self) -> Status {
        match &self.program {
            Some(_) => Status { role: "active", weight: Weight::Thick, epoch: Some(asking::colour(self.me)) },
            None => Status { role: "client", weight: Weight::Thin, epoch: None },
        }
    }

    pub fn view(&self) -> View {
        let view = View::default().field("waiting", self.calls.waiting());
        let Some(program) = &self.program else { return view };
        let doing = match &self.phase {
            Phase::Think => "waits".to_owned(),
            Phase::Read(items) => format!("reads {items}"),
            Phase::Commit => "commits".to_owned(),
        };
        program.writes.iter().fold(view.field("transaction", doing), |view, (key, value)| {
            view.field("will write", format!("{key} = {}", shown(value.as_ref())))
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// The retry timeout.
    Patience,
    /// Ends a `wait` step.
    Think,
}

impl Timer {
    pub fn name(self) -> &'static str {
        match self {
            Timer::Patience => "no answer",
            Timer::Think => "thinking",
        }
    }
}

pub struct Parts<'a, 'c, P: Protocol, Q> {
    pub protocol: &'a P,
    pub runner: &'a mut Runner<Q>,
    pub ctx: &'a mut Ctx<'c, P>,
}

/// A client's transaction driver. A protocol implements the hooks, and the provided methods call them.
pub trait Runs<'c, P, Q: Clone + 'static, A: 'static>
where
    P: Grouped<Op = Op, Ret = Ret, Msg = GroupMsg<Q, A>>,
{
    fn parts(&mut self) -> Parts<'_, 'c, P, Q>;
    /// Sets a timer, or cancels it if `span` is `None`.
    fn time(&mut self, timer: Timer, span: Option<Ns>);
    /// Called when a transaction begins. Must persist a new transaction number and return it.
    fn begins(&mut self) -> u32;
    fn reads(&mut self, items: Items);
    fn commits(&mut self);
    /// Called when the transaction aborts, to release anything that it holds.
    fn gives_up(&mut self);
    /// Called just before the reply to the caller.
    fn ended(&mut self, outcome: &TxnOutcome);

    fn submit(&mut self, id: OpId, op: Op, at: Option<NodeId>) {
        let Parts { runner, ctx, .. } = self.parts();
        if runner.program.is_some() {
            ctx.note(|| words::queued_call(runner.me));
        }
        runner.calls.submit(Call { id, op, at });
        self.start_next();
    }

    fn start_next(&mut self) {
        if self.parts().runner.calls.start_next().is_some() {
            self.begin(Program::default());
        }
    }

    /// Begins a transaction. After an explicit `commit`, `program` continues with the remaining steps.
    fn begin(&mut self, program: Program) {
        self.parts().runner.program = Some(program);
        let txn = self.begins();
        self.parts().runner.txn = txn;
        self.run();
    }

    fn run(&mut self) {
        let Parts { runner, ctx, .. } = self.parts();
        let (Some(call), Some(program)) = (runner.calls.current(), &mut runner.program) else { return };
        match program.next(&call.op, ctx) {
            Next::Read(items) => {
                runner.phase = Phase::Read(items.clone());
                runner.seen = Seen::default();
                self.reads(items);
            }
            Next::Wait(span) => {
                ctx.note(|| format!("{} pauses for {span} in the middle of its transaction.", runner.me));
                runner.phase = Phase::Think;
                self.time(Timer::Think, Some(span));
            }
            Next::GiveUp => {
                ctx.note(|| format!("{} aborts its own transaction.", runner.me));
                self.give_up(AbortReason::Wanted);
            }
            Next::Commit => {
                runner.phase = Phase::Commit;
                self.commits();
            }
        }
    }

    /// Starts a round of (group, request) pairs, sending each request to its group's leader.
    fn ask(&mut self, questions: Vec<(u16, Q)>) {
        self.parts().runner.asking.round.begin(questions);
        self.ask_again();
    }

    /// Abandons the pending requests, so that late answers are ignored.
    fn forget(&mut self) {
        self.time(Timer::Patience, None);
        self.parts().runner.asking.round.begin([]);
    }

    fn ask_again(&mut self) {
        let Parts { protocol, runner, ctx } = self.parts();
        if !runner.asking.round.is_over() {
            runner.asking.send(runner.txn, protocol.groups(), ctx);
            let patience = protocol.patience();
            self.time(Timer::Patience, Some(patience));
        }
    }

    /// Handles a timeout by retrying at other servers.
    fn doubt(&mut self) {
        let Parts { protocol, runner, ctx } = self.parts();
        runner.asking.doubt(protocol.groups());
        ctx.note(|| runner.asking.retry_note(runner.me, protocol.groups()));
        self.ask_again();
    }

    fn redirect(&mut self, call: &asking::Call, leader: Option<NodeId>) {
        let Parts { protocol, runner, ctx } = self.parts();
        if call.txn == runner.txn {
            runner.asking.redirect(call, leader, protocol.groups(), ctx);
        } else {
            ctx.note(|| words::late_answer(runner.me));
        }
    }

    /// Marks a request as answered, and returns its group and the request. Returns `None` for a stale or duplicate
    /// answer.
    fn close(&mut self, from: NodeId, call: &asking::Call) -> Option<(u16, Q)> {
        let Parts { protocol, runner, ctx } = self.parts();
        let Some(group) = runner.asking.round.group(call).filter(|_| call.txn == runner.txn) else {
            ctx.note(|| words::late_answer(runner.me));
            return None;
        };

        let question = runner.asking.round.close(call)?;
        runner.asking.leaders.learn(from, protocol.groups());
        let is_over = runner.asking.round.is_over();
        if is_over {
            self.time(Timer::Patience, None);
        }
        Some((group, question))
    }

    /// Adds one group's values to the current read. Returns the full result once all groups have answered.
    fn add_values(&mut self, seen: &Seen) -> Option<(Items, Seen)> {
        let Parts { protocol, runner, ctx } = self.parts();
        runner.seen.extend(seen.iter().map(|(key, value)| (key.clone(), value.clone())));
        if !runner.asking.round.is_over() {
            ctx.note(|| {
                format!("{} still waits for {}.", runner.me, runner.asking.receivers(protocol.groups()))
            });
        }

        let Phase::Read(items) = runner.phase.clone() else { return None };
        runner.asking.round.is_over().then(|| (items, std::mem::take(&mut runner.seen)))
    }

    /// Resumes the program with the result of a read.
    fn proceed(&mut self, seen: Seen) {
        if let Some(program) = &mut self.parts().runner.program {
            program.answer(seen);
            self.run();
        }
    }

    /// Finishes a committed transaction. Any steps after an explicit `commit` run as a new transaction.
    fn committed(&mut self) {
        let runner = self.parts().runner;
        let (Some(call), Some(program)) = (runner.calls.current(), &mut runner.program) else { return };
        if program.is_over(&call.op) {
            return self.end(&TxnOutcome::Committed);
        }
        let mut program = std::mem::take(program);
        program.writes = Map::default();
        self.forget();
        self.begin(program);
    }

    fn give_up(&mut self, why: AbortReason) {
        self.gives_up();
        self.end(&TxnOutcome::Aborted(why));
    }

    fn end(&mut self, outcome: &TxnOutcome) {
        self.forget();
        self.ended(outcome);
        let Parts { runner, ctx, .. } = self.parts();
        if let (Some(call), Some(program)) = (runner.calls.finish(), runner.program.take()) {
            ctx.reply(call.id, program.end(outcome));
        }
        self.start_next();
    }
}
