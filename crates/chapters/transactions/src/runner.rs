//! Shared client logic: runs a transaction step by step against groups of servers.
//!
//! A protocol says how to read, how to commit, and how to give up ([`Runs`]). The rest is here: one transaction after another, its
//! steps, and its answer.

use lightcone_kit::client::{Call, Calls};
use lightcone_kit::txn::items::{Items, Seen};
use lightcone_kit::txn::language::Op;
use lightcone_kit::txn::outcome::{AbortReason, Ret, TxnOutcome, shown};
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::{Ctx, Protocol, Status, View, Weight};
use lightcone_sim::sorted::Map;
use lightcone_sim::time::Ns;

use crate::groups::Grouped;
use crate::groups::asking::{self, GroupMsg, PendingRequests};
use crate::program::{Next, Program};

/// A client's memory, but for what its protocol adds.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Runner<Q> {
    /// Who it is.
    pub me: NodeId,
    /// The transactions that it was asked for.
    pub calls: Calls<Op>,
    /// The steps of the one under way.
    pub program: Option<Program>,
    /// What it is doing.
    pub phase: Phase,
    /// Which of its transactions it is, from 1.
    pub txn: u32,
    /// What it has asked, and whom.
    pub asking: PendingRequests<Q>,
    /// What this round has read so far.
    pub seen: Seen,
}

/// What a transaction is doing.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// It waits, as its text says.
    Think,
    /// It reads.
    Read(Items),
    /// It commits.
    Commit,
}

impl<Q> Runner<Q> {
    /// A client that has done nothing.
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
    /// Its lane: thick, and in its own colour, while a transaction is under way.
    pub fn status(&self) -> Status {
        match &self.program {
            Some(_) => Status { role: "active", weight: Weight::Thick, epoch: Some(asking::colour(self.me)) },
            None => Status { role: "client", weight: Weight::Thin, epoch: None },
        }
    }

    /// Its state for the inspector.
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

/// What a client's timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// No answer came.
    Patience,
    /// A transaction waits, as its text says.
    Think,
}

impl Timer {
    /// In a few words.
    pub fn name(self) -> &'static str {
        match self {
            Timer::Patience => "no answer",
            Timer::Think => "thinking",
        }
    }
}

/// Everything that one activation of a client works on.
pub struct Parts<'a, 'c, P: Protocol, Q> {
    /// The protocol.
    pub protocol: &'a P,
    /// The client.
    pub runner: &'a mut Runner<Q>,
    /// What it may do.
    pub ctx: &'a mut Ctx<'c, P>,
}

/// One activation of a client.
pub trait Runs<'c, P, Q: Clone + 'static, A: 'static>
where
    P: Grouped<Op = Op, Ret = Ret, Msg = GroupMsg<Q, A>>,
{
    /// What it works on.
    fn parts(&mut self) -> Parts<'_, 'c, P, Q>;
    /// Sets or cancels a timer.
    fn time(&mut self, timer: Timer, span: Option<Ns>);
    /// A transaction begins, and gets a number that is on disk before it is used.
    fn begins(&mut self) -> u32;
    /// It reads.
    fn reads(&mut self, items: Items);
    /// All its steps are done.
    fn commits(&mut self);
    /// It ends without any effect.
    fn gives_up(&mut self);
    /// It has ended.
    fn ended(&mut self, outcome: &TxnOutcome);

    /// Somebody wants a transaction.
    fn submit(&mut self, id: OpId, op: Op, at: Option<NodeId>) {
        self.parts().runner.calls.submit(Call { id, op, at });
        self.start_next();
    }

    /// Begins the next transaction, if none is under way.
    fn start_next(&mut self) {
        if self.parts().runner.calls.start_next().is_some() {
            self.begin(Program::default());
        }
    }

    /// Begins a transaction, or what is left of one after a `commit` in the middle.
    fn begin(&mut self, program: Program) {
        self.parts().runner.program = Some(program);
        let txn = self.begins();
        self.parts().runner.txn = txn;
        self.run();
    }

    /// Takes the next steps.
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
                runner.phase = Phase::Think;
                self.time(Timer::Think, Some(span));
            }
            Next::GiveUp => self.give_up(AbortReason::Wanted),
            Next::Commit => {
                runner.phase = Phase::Commit;
                self.commits();
            }
        }
    }

    /// Asks all these, each the leader of a group.
    fn ask(&mut self, questions: Vec<(u16, Q)>) {
        self.parts().runner.asking.round.begin(questions);
        self.ask_again();
    }

    /// Answers to what is still open come too late.
    fn forget(&mut self) {
        self.time(Timer::Patience, None);
        self.parts().runner.asking.round.begin([]);
    }

    /// Sends what has no answer.
    fn ask_again(&mut self) {
        let Parts { protocol, runner, ctx } = self.parts();
        if !runner.asking.round.is_over() {
            runner.asking.send(runner.txn, protocol.groups(), ctx);
            let patience = protocol.patience();
            self.time(Timer::Patience, Some(patience));
        }
    }

    /// No answer came for long.
    fn doubt(&mut self) {
        let Parts { protocol, runner, .. } = self.parts();
        runner.asking.doubt(protocol.groups());
        self.ask_again();
    }

    /// A server does not lead.
    fn redirect(&mut self, call: &asking::Call, leader: Option<NodeId>) {
        let Parts { protocol, runner, ctx } = self.parts();
        if call.txn == runner.txn {
            runner.asking.redirect(call, leader, protocol.groups(), ctx);
        }
    }

    /// An answer has come. Tells what was asked, and which group, if the question is still open.
    fn close(&mut self, from: NodeId, call: &asking::Call) -> Option<(u16, Q)> {
        let Parts { protocol, runner, .. } = self.parts();
        let group = runner.asking.round.group(call).filter(|_| call.txn == runner.txn)?;
        let question = runner.asking.round.close(call)?;
        runner.asking.leaders.learn(from, protocol.groups());
        let is_over = runner.asking.round.is_over();
        if is_over {
            self.time(Timer::Patience, None);
        }
        Some((group, question))
    }

    /// Something was read. Once all is, the transaction goes on, and this is what it has read.
    fn add_values(&mut self, seen: &Seen) -> Option<(Items, Seen)> {
        let runner = self.parts().runner;
        runner.seen.extend(seen.iter().map(|(key, value)| (key.clone(), value.clone())));
        let Phase::Read(items) = runner.phase.clone() else { return None };
        runner.asking.round.is_over().then(|| (items, std::mem::take(&mut runner.seen)))
    }

    /// Goes on with what was read.
    fn proceed(&mut self, seen: Seen) {
        if let Some(program) = &mut self.parts().runner.program {
            program.answer(seen);
            self.run();
        }
    }

    /// It is committed. After a `commit` in the middle, the rest is another transaction.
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

    /// It has no effect.
    fn give_up(&mut self, why: AbortReason) {
        self.gives_up();
        self.end(&TxnOutcome::Aborted(why));
    }

    /// Replies to the caller.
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
