//! The client runs one transaction at a time, step by step.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::txn::items::Seen;
use lightcone_building_blocks::txn::language::{Op, ReadMode};
use lightcone_building_blocks::txn::outcome::{Request, Txn, TxnOutcome};
use lightcone_building_blocks::txn::progress::{Next, Progress};
use lightcone_sim::ids::OpId;
use lightcone_sim::{Ctx, NodeId};

use super::messages::{Answer, Body, Msg, Timer};
use super::{Params, STORE, TxnStore, describe};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub me: NodeId,
    pub calls: Calls<Op>,
    pub running: Option<Running>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Running {
    pub progress: Progress,
    /// The number of requests sent in this transaction.
    requests: u32,
    /// The store's boot count from its last reply, or 0 before the first reply.
    life: u32,
    /// The request in flight.
    pub(super) asked: Option<Request>,
}

impl Client {
    pub(super) fn new(me: NodeId) -> Client {
        Client { me, calls: Calls::new(STORE), running: None }
    }

    pub(super) fn submit(
        &mut self,
        params: &Params,
        id: OpId,
        op: Op,
        at: Option<NodeId>,
        ctx: &mut Ctx<'_, TxnStore>,
    ) {
        if self.running.is_some() {
            ctx.note(|| format!("{} queues this transaction until its previous one has ended.", self.me));
        }
        self.calls.submit(Call { id, op, at });
        self.start_next(params, ctx);
    }

    fn start_next(&mut self, params: &Params, ctx: &mut Ctx<'_, TxnStore>) {
        if self.calls.start_next().is_some() {
            self.running = Some(Running::default());
            self.begin(params, ctx);
        }
    }

    /// Persists the transaction number before using it, so that it is not reused after a crash.
    fn begin(&mut self, params: &Params, ctx: &mut Ctx<'_, TxnStore>) {
        ctx.persist(|disk| disk.started += 1);
        self.proceed(params, ctx);
    }

    fn proceed(&mut self, params: &Params, ctx: &mut Ctx<'_, TxnStore>) {
        let (Some(call), Some(running)) = (self.calls.current(), &mut self.running) else { return };
        let me = self.me;
        let request = match running.progress.next(&call.op, ctx) {
            Next::Wait(span) => {
                ctx.note(|| format!("{me} pauses for {span} before its next step."));
                return ctx.set_timer_after(Timer::Think, span);
            }
            Next::Ask(Request::Read(_, items)) if params.behind > 0 && call.op.writes_nothing() => {
                Request::Read(ReadMode::LookingBack, items)
            }
            Next::Ask(request) => request,
        };

        ctx.note(|| {
            format!(
                "{me} sends step {} of its transaction: “{}”.",
                running.requests + 1,
                describe::label(&request)
            )
        });
        running.requests += 1;
        running.asked = Some(request);
        running.ask(params, self.calls.server(), ctx);
    }

    pub(super) fn on_answer(
        &mut self,
        params: &Params,
        msg: &Msg,
        answer: &Answer,
        ctx: &mut Ctx<'_, TxnStore>,
    ) {
        let me = self.me;
        let ignores = || format!("{me} ignores this answer: it no longer waits for it.");
        let is_now = msg.txn.number == ctx.stable().started;
        let Some(running) = self.running.as_mut().filter(|running| is_now && running.requests == msg.place)
        else {
            return ctx.note(ignores);
        };
        let Some(asked) = running.asked.take() else { return ctx.note(ignores) };

        let is_over = self.calls.current().is_none_or(|call| running.progress.is_over(&call.op));
        running.life = msg.life;
        if params.patience.0 > 0 {
            ctx.cancel(Timer::Again);
        }

        match answer {
            Answer::Ended(TxnOutcome::Committed) if !is_over => {
                (running.requests, running.life) = (0, 0);
                return self.begin(params, ctx);
            }
            Answer::Ended(outcome) => return self.finish(params, outcome, ctx),
            Answer::Read(seen) => running.progress.record(asked, seen),
            Answer::Written => running.progress.record(asked, &Seen::new()),
        }
        self.proceed(params, ctx);
    }

    fn finish(&mut self, params: &Params, outcome: &TxnOutcome, ctx: &mut Ctx<'_, TxnStore>) {
        let (Some(running), Some(call)) = (self.running.take(), self.calls.finish()) else { return };
        let ret = running.progress.end(outcome);
        ctx.note(|| match outcome {
            TxnOutcome::Committed => format!("{} knows that its transaction has committed.", self.me),
            TxnOutcome::Aborted(_) => format!("{}'s transaction is {ret}.", self.me),
        });
        ctx.reply(call.id, ret);
        self.start_next(params, ctx);
    }

    pub(super) fn on_timer(&mut self, params: &Params, timer: Timer, ctx: &mut Ctx<'_, TxnStore>) {
        match (timer, &self.running) {
            (Timer::Think, _) => self.proceed(params, ctx),
            (_, Some(running)) => {
                self.calls.try_next_server(ctx.server_count());
                ctx.note(|| {
                    format!(
                        "{} has no answer yet, and repeats its request to {}.",
                        self.me,
                        self.calls.server()
                    )
                });
                running.ask(params, self.calls.server(), ctx);
            }
            (_, None) => {}
        }
    }
}

impl Running {
    fn ask(&self, params: &Params, server: NodeId, ctx: &mut Ctx<'_, TxnStore>) {
        let Some(request) = self.asked.clone() else { return };
        let txn = Txn { client: ctx.me(), number: ctx.stable().started };
        ctx.send(server, Msg { txn, place: self.requests, life: self.life, body: Body::Ask(request) });
        if params.patience.0 > 0 {
            ctx.set_timer_after(Timer::Again, params.patience);
        }
    }
}
