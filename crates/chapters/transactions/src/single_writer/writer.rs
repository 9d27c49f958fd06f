//! The writer and its standbys.

use lightcone_building_blocks::list::List;
use lightcone_building_blocks::txn::language::Op;
use lightcone_building_blocks::txn::outcome::{AbortReason, Request, TxnOutcome};
use lightcone_building_blocks::txn::progress::{Next, Progress};
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, Event, NodeId};

use super::{Database, Msg, Record, STORAGE, SingleWriter, Timer, Topic, Variant};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Writer {
    /// The newest record received from the storage.
    pub record: Record,
    /// Whether this server believes that it is the writer.
    pub writes: bool,
    /// On a standby: the number of consecutive heartbeats that the writer has missed.
    pub missed: u32,
    /// The record's (epoch, beats) at the previous heartbeat timer.
    before: (u32, u32),
    pub queue: List<Task>,
    pub current: Option<Current>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Task {
    pub id: OpId,
    op: Op,
    /// The steps that the client has already run locally.
    progress: Progress,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Current {
    /// The original request, kept in case the transaction must be rerun.
    pub task: Task,
    progress: Progress,
    /// The database with this transaction's changes.
    pub next: Database,
    /// Whether `next` has been sent to the storage.
    pub is_sent: bool,
}

impl Current {
    /// The `t` of the database on which the transaction runs. `next.t` is raised only when the transaction has ended.
    fn base(&self) -> u32 {
        if self.is_sent { self.next.t - 1 } else { self.next.t }
    }
}

impl SingleWriter {
    pub(super) fn on_writer(
        &self,
        writer: &mut Writer,
        event: Event<'_, SingleWriter>,
        ctx: &mut Ctx<'_, SingleWriter>,
    ) {
        match event {
            Event::Message { from, msg: Msg::Transact(id, op, progress) } => {
                let task = Task { id: *id, op: op.clone(), progress: progress.clone() };
                self.on_transact(writer, from, task, ctx);
            }
            Event::Message { msg: Msg::Is(record, _), .. } => self.on_record(writer, record, ctx),
            Event::Timer(Timer::Heartbeat) => self.on_heartbeat(writer, ctx),
            Event::Timer(Timer::Work) => self.run(writer, ctx),
            Event::Timer(Timer::Patience) => {
                ctx.note(|| {
                    "The storage has not answered, so the writer sends the database again.".to_owned()
                });
                self.store(writer, ctx);
            }
            Event::Message { .. } | Event::Op { .. } => {}
        }
    }

    fn on_transact(&self, writer: &mut Writer, from: NodeId, task: Task, ctx: &mut Ctx<'_, SingleWriter>) {
        let me = ctx.me();
        if !writer.writes {
            ctx.note(|| format!("{me} only stands by, so it sends {from} the last record that it has read."));
            return ctx.send(from, Msg::Is(writer.record.clone(), Topic::Writer));
        }
        if self.has_run(writer, task.id) {
            ctx.note(|| {
                format!(
                    "{me} finds this transaction in {}, and does not run it again.",
                    writer.record.database
                )
            });
            return ctx.send(from, Msg::News(writer.record.database.clone()));
        }

        let is_known = writer.queue.iter().chain(writer.current.iter().map(|current| &current.task));
        if is_known.into_iter().all(|known| known.id != task.id) {
            if writer.current.is_some() {
                ctx.note(|| format!("{me} queues the transaction, because it runs only one at a time."));
                ctx.headline(Rank::Step, ("queued", task.id), || {
                    format!("{from} has to queue: {me} runs one at a time")
                });
            }
            writer.queue.push_back(task);
            self.start_next(writer, ctx);
        } else {
            ctx.note(|| format!("{me} ignores the duplicate: the transaction is running or queued."));
        }
    }

    fn has_run(&self, writer: &Writer, id: OpId) -> bool {
        writer.record.database.ended.contains_key(&id) && self.params.variant != Variant::RunTwice
    }

    fn start_next(&self, writer: &mut Writer, ctx: &mut Ctx<'_, SingleWriter>) {
        while writer.current.is_none() {
            let Some(task) = writer.queue.pop_front() else { return };
            // Another writer may have run the task in the meantime.
            if !self.has_run(writer, task.id) {
                self.start(writer, task, ctx);
            }
        }
    }

    fn start(&self, writer: &mut Writer, task: Task, ctx: &mut Ctx<'_, SingleWriter>) {
        let (progress, next) = (task.progress.clone(), writer.record.database.clone());
        writer.current = Some(Current { task, progress, next, is_sent: false });
        if self.params.work.0 > 0 {
            ctx.note(|| {
                format!("The writer begins the next transaction, which takes it {}.", self.params.work)
            });
            return ctx.set_timer_after(Timer::Work, self.params.work);
        }
        self.run(writer, ctx);
    }

    fn run(&self, writer: &mut Writer, ctx: &mut Ctx<'_, SingleWriter>) {
        let Some(current) = writer.current.as_mut().filter(|current| !current.is_sent) else { return };
        let outcome = loop {
            let request = match current.progress.next(&current.task.op, ctx) {
                Next::Wait(span) => {
                    ctx.note(|| format!("The transaction waits for {span}, and so do all behind it."));
                    return ctx.set_timer_after(Timer::Work, span);
                }
                Next::Ask(request) => request,
            };
            match request {
                Request::Commit => break TxnOutcome::Committed,
                Request::Abort => break TxnOutcome::Aborted(AbortReason::Wanted),
                _ => {}
            }
            let seen = request.perform(&mut current.next.items);
            current.progress.record(request, &seen);
        };

        let Current { task, progress, next, .. } = current;
        if outcome != TxnOutcome::Committed {
            next.items = writer.record.database.items.clone();
        }
        // Store the result in the database, even for an abort, so that a duplicate request is recognised.
        next.t += 1;
        next.last = Some(task.id);
        next.ended.insert(task.id, progress.clone().end(&outcome));
        current.is_sent = true;

        let me = ctx.me();
        let client = task.id.client;
        ctx.note(|| {
            format!(
                "{me} has run {client}'s transaction, and asks the storage to store the result as {next}."
            )
        });
        ctx.headline(Rank::Step, ("run", task.id, next.t), || {
            format!("{me} runs {client}'s txn: the result is {next}, a new version")
        });
        if self.params.variant == Variant::AnswerEarly {
            self.publish(&Msg::News(next.clone()), ctx);
        }
        self.store(writer, ctx);
    }

    fn store(&self, writer: &Writer, ctx: &mut Ctx<'_, SingleWriter>) {
        let Some(current) = writer.current.as_ref().filter(|current| current.is_sent) else { return };
        ctx.send(STORAGE, Msg::Store(current.next.clone()));
        ctx.set_timer_after(Timer::Patience, self.params.patience);
    }

    fn publish(&self, news: &Msg, ctx: &mut Ctx<'_, SingleWriter>) {
        for client in (0..self.nodes.clients).map(NodeId::client) {
            ctx.send(client, news.clone());
        }
    }

    /// Handles a record from the storage: updates this server's role, and completes or reruns the current transaction.
    fn on_record(&self, writer: &mut Writer, record: &Record, ctx: &mut Ctx<'_, SingleWriter>) {
        let me = ctx.me();
        let is_first = record.writer.is_none() && me == NodeId::server(STORAGE.number() + 1);
        if is_first {
            ctx.note(|| format!("The storage names no writer yet, so {me} asks to become the writer."));
            return ctx.send(STORAGE, Msg::TakeOver(record.epoch, record.beats));
        }
        if !record.is_newer_than(&writer.record) {
            return ctx.note(|| format!("{me} learns nothing new from this record."));
        }

        writer.record = record.clone();
        let wrote = std::mem::replace(&mut writer.writes, record.writer == Some(me));
        if !writer.writes {
            if wrote {
                ctx.note(|| format!("Another server is the writer, so {me} stands by."));
                ctx.headline(Rank::Turn, ("standby", record.epoch), || {
                    format!("{me} stands by: {} is the writer", record.writer.text_or("nobody"))
                });
                writer.queue = List::new();
                writer.current = None;
                ctx.cancel(Timer::Work);
                ctx.cancel(Timer::Patience);
            } else {
                ctx.note(|| {
                    format!(
                        "{me} stands by, and sees that {} is the writer.",
                        record.writer.text_or("nobody")
                    )
                });
            }
            return;
        }

        if !wrote {
            writer.missed = 0;
            ctx.note(|| format!("{me} is the writer: the storage's record names it."));
            ctx.headline(Rank::Turn, ("writer", record.epoch), || {
                format!("{me} becomes the writer: it starts from {}, the stored version", record.database)
            });
            self.publish(&Msg::Heartbeat(record.database.clone()), ctx);
        }

        let Some(current) = writer.current.as_ref() else { return };
        if record.database.last == Some(current.task.id) && current.is_sent {
            ctx.note(|| format!("{} is stored, so {me} sends it to all clients.", record.database));
            ctx.cancel(Timer::Patience);
            writer.current = None;
            self.publish(&Msg::News(record.database.clone()), ctx);
            self.start_next(writer, ctx);
        } else if record.database.t > current.base() {
            ctx.note(|| format!("The database has changed, so {me} runs the transaction again."));
            let task = current.task.clone();
            writer.current = None;
            if !self.has_run(writer, task.id) {
                return self.start(writer, task, ctx);
            }
            self.start_next(writer, ctx);
        }
    }

    /// The writer sends heartbeats. A standby polls the storage, and tries to take over after too many missed
    /// heartbeats.
    fn on_heartbeat(&self, writer: &mut Writer, ctx: &mut Ctx<'_, SingleWriter>) {
        ctx.set_timer_after(Timer::Heartbeat, self.params.heartbeat);
        let Record { epoch, beats, ref database, .. } = writer.record;
        if writer.writes {
            self.publish(&Msg::Heartbeat(database.clone()), ctx);
            return ctx.send(STORAGE, Msg::Look(None));
        }
        let is_silent = std::mem::replace(&mut writer.before, (epoch, beats)) == (epoch, beats);
        writer.missed = if is_silent { writer.missed + 1 } else { 0 };
        if writer.missed < self.params.missed {
            return ctx.send(STORAGE, Msg::Look(None));
        }
        let me = ctx.me();
        ctx.note(|| {
            format!("{me} tries to take over: it sees no heartbeat. The writer or the storage may be down.")
        });
        writer.missed = 0;
        ctx.send(STORAGE, Msg::TakeOver(epoch, beats));
        ctx.headline(Rank::Turn, ("silence", epoch), || {
            format!("{me} tries to take over: it sees no heartbeat")
        });
    }
}
