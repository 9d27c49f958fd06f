//! The client reads from its in-memory database, and sends writing transactions to the writer.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::{AbortReason, Request, Ret, TxnOutcome};
use lightcone_building_blocks::txn::progress::{Next, Progress};
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, Event, NodeId};

use super::{Database, Msg, STORAGE, SingleWriter, Timer, Topic, Variant};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// The pending transactions, and the presumed writer.
    pub calls: Calls<Op>,
    /// The newest database received. `None` just after boot.
    pub database: Option<Database>,
    pub running: Option<Running>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Running {
    progress: Progress,
    /// The snapshot that the transaction reads. `None` while waiting for the storage.
    pub snapshot: Option<Database>,
    /// Whether the remaining steps have been sent to the writer.
    is_sent: bool,
}

impl Client {
    pub(super) fn new() -> Client {
        let writer = NodeId::server(STORAGE.number() + 1);
        Client { calls: Calls::new(writer), database: None, running: None }
    }
}

impl SingleWriter {
    pub(super) fn on_client(
        &self,
        client: &mut Client,
        event: Event<'_, SingleWriter>,
        ctx: &mut Ctx<'_, SingleWriter>,
    ) {
        let is_message = matches!(event, Event::Message { .. });
        let before = client.database.as_ref().map(|database| database.t);
        match event {
            // Ignore the requested server: there is only one writer.
            Event::Op { id, op, .. } => {
                if client.running.is_some() {
                    ctx.note(|| {
                        "The call waits until the client's earlier transactions have ended.".to_owned()
                    });
                }
                client.calls.submit(Call { id, op, at: None });
            }
            Event::Message { msg: Msg::Is(record, about), .. } => {
                if client.database.is_none() {
                    ctx.cancel(Timer::Patience);
                }
                client.learn(&record.database, &self.params.variant);
                self.on_writer_known(client, record.writer, ctx);
                self.on_answer(client, *about, ctx);
            }
            Event::Message { from, msg: Msg::News(database) | Msg::Heartbeat(database) } => {
                client.learn(database, &self.params.variant);
                self.on_writer_known(client, Some(from), ctx);
            }
            Event::Timer(Timer::Work) => self.proceed(client, ctx),
            Event::Timer(_) => self.ask_again(client, ctx),
            Event::Message { .. } => {}
        }
        self.finish_what_is_stored(client, ctx);
        while client.database.is_some() && client.running.is_none() && client.calls.start_next().is_some() {
            client.running = Some(Running { progress: Progress::default(), snapshot: None, is_sent: false });
            self.take_snapshot(client, ctx);
        }

        let me = ctx.me();
        let Some(database) = &client.database else {
            return ctx.note(|| format!("{me} has no copy of the database yet, so its calls wait."));
        };
        if before != Some(database.t) {
            ctx.note(|| format!("{me} takes {database} as its copy of the database."));
        } else if is_message {
            ctx.note(|| format!("{me} keeps its copy of the database, {database}."));
        }
    }

    fn take_snapshot(&self, client: &mut Client, ctx: &mut Ctx<'_, SingleWriter>) {
        let (Some(call), Some(running)) = (client.calls.current(), &mut client.running) else { return };
        // Writing transactions need no sync: the writer runs them on the latest database.
        let asks = self.params.sync && call.op.writes_nothing();
        if asks {
            ctx.note(|| "The client asks the storage for the latest database before it reads.".to_owned());
            ctx.send(STORAGE, Msg::Look(Some(call.id)));
            return ctx.set_timer_after(Timer::Patience, self.params.patience);
        }
        running.snapshot.clone_from(&client.database);
        self.proceed(client, ctx);
    }

    /// Resumes a `sync` read. The storage's answer includes every commit from before the transaction began.
    fn on_answer(&self, client: &mut Client, about: Topic, ctx: &mut Ctx<'_, SingleWriter>) {
        let is_waited_for = client.calls.current().is_some_and(|call| about == Topic::Transaction(call.id));
        let Some(running) =
            client.running.as_mut().filter(|running| is_waited_for && running.snapshot.is_none())
        else {
            return;
        };
        running.snapshot.clone_from(&client.database);
        ctx.cancel(Timer::Patience);
        self.proceed(client, ctx);
    }

    /// Runs reads against the local snapshot. An operation can hold several transactions; if it has any writes, the
    /// last transaction is sent to the writer.
    fn proceed(&self, client: &mut Client, ctx: &mut Ctx<'_, SingleWriter>) {
        let (Some(call), Some(running)) = (client.calls.current(), &mut client.running) else { return };
        let op = &call.op;
        let outcome = loop {
            if running.progress.is_in_last(op) && !op.writes_nothing() {
                running.is_sent = true;
                return self.transact(client, ctx);
            }
            let request = match running.progress.next(op, ctx) {
                Next::Wait(span) => {
                    ctx.note(|| {
                        format!("The transaction waits for {span}, and keeps its snapshot meanwhile.")
                    });
                    return ctx.set_timer_after(Timer::Work, span);
                }
                Next::Ask(request) => request,
            };
            let Some(snapshot) = &running.snapshot else { return };
            match &request {
                Request::Read(_, items) => {
                    let seen = snapshot.read(items);
                    running.progress.record(request, &seen);
                }
                Request::Commit if !running.progress.is_over(op) => {
                    running.snapshot.clone_from(&client.database)
                }
                Request::Commit => break TxnOutcome::Committed,
                // Only the writer can execute writes.
                Request::Abort | Request::Write(..) | Request::Append(..) => {
                    break TxnOutcome::Aborted(AbortReason::Wanted);
                }
            }
        };

        let me = ctx.me();
        if let Some(snapshot) = &running.snapshot {
            ctx.note(|| format!("{me} answers from {snapshot} in its own memory, without the writer."));
            ctx.headline(Rank::Step, ("read", call.id), || format!("{me} reads its copy, {snapshot}"));
        }
        let ret = running.progress.clone().end(&outcome);
        self.finish(client, ret, ctx);
    }

    fn transact(&self, client: &Client, ctx: &mut Ctx<'_, SingleWriter>) {
        let (Some(call), Some(running)) = (client.calls.current(), &client.running) else { return };
        ctx.note(|| {
            format!(
                "The transaction writes, so the client sends it to the writer that it knows, {}.",
                client.calls.server()
            )
        });
        ctx.send(client.calls.server(), Msg::Transact(call.id, call.op.clone(), running.progress.clone()));
        ctx.set_timer_after(Timer::Patience, self.params.patience);
    }

    fn finish_what_is_stored(&self, client: &mut Client, ctx: &mut Ctx<'_, SingleWriter>) {
        let is_sent = client.running.as_ref().is_some_and(|running| running.is_sent);
        let (Some(call), Some(database)) = (client.calls.current(), &client.database) else { return };
        if let Some(ret) = database.ended.get(&call.id).cloned().filter(|_| is_sent) {
            ctx.note(|| {
                format!("The client finds the result of its transaction in {database}, so the call ends.")
            });
            ctx.cancel(Timer::Patience);
            self.finish(client, ret, ctx);
        }
    }

    fn finish(&self, client: &mut Client, ret: Ret, ctx: &mut Ctx<'_, SingleWriter>) {
        client.running = None;
        if let Some(call) = client.calls.finish() {
            ctx.reply(call.id, ret);
        }
    }

    /// If the writer has changed, resends the pending transaction to the new one.
    fn on_writer_known(&self, client: &mut Client, writer: Option<NodeId>, ctx: &mut Ctx<'_, SingleWriter>) {
        if client.calls.redirect(writer, ctx.server_count())
            && client.running.as_ref().is_some_and(|running| running.is_sent)
        {
            self.transact(client, ctx);
        }
    }

    /// Retries after a timeout. Also asks the storage, in case the writer has changed.
    fn ask_again(&self, client: &Client, ctx: &mut Ctx<'_, SingleWriter>) {
        match &client.running {
            Some(running) if running.is_sent => {
                ctx.note(|| {
                    "The client has no answer. It sends its transaction again, and asks the storage who \
                     writes."
                        .to_owned()
                });
                ctx.send(STORAGE, Msg::Look(None));
                return self.transact(client, ctx);
            }
            Some(running) if running.snapshot.is_none() => {
                ctx.note(|| {
                    "The storage has not answered, so the client asks again, and its read waits.".to_owned()
                });
                ctx.send(STORAGE, Msg::Look(client.calls.current().map(|call| call.id)));
            }
            None if client.database.is_none() => ctx.send(STORAGE, Msg::Look(None)),
            _ => return, // The call has already been answered.
        }
        ctx.set_timer_after(Timer::Patience, self.params.patience);
    }
}

impl Client {
    fn learn(&mut self, database: &Database, variant: &Variant) {
        let is_newer = self.database.as_ref().is_none_or(|known| known.t < database.t);
        if is_newer || *variant == Variant::AnySnapshot {
            self.database = Some(database.clone());
        }
    }
}
