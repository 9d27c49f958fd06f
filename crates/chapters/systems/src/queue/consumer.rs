//! The consumer: works on one message at a time, and applies it to the database.

use lightcone_building_blocks::register::PATIENCE;
use lightcone_building_blocks::tree::TreeSet;
use lightcone_sim::protocol::Rank;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Ctx, Event, NodeId, Ns};

use super::{Ack, CAPACITY, Dedupe, Id, Message, Msg, Queue, Timer};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Consumer {
    /// Messages with the queues that they came from. The consumer works on the first.
    pub(super) inbox: Vec<(NodeId, Message)>,
    /// Whether the first message is processed and the consumer is waiting for the database.
    is_applying: bool,
    /// The ids of applied messages. Used only with `dedupe=in-memory`.
    applied: TreeSet<Id>,
}

impl Consumer {
    pub(super) fn on(&mut self, queue: &Queue, event: Event<'_, Queue>, ctx: &mut Ctx<'_, Queue>) {
        let me = ctx.me();
        match event {
            Event::Message { from, msg: Msg::Deliver(message) } => self.receive(queue, from, message, ctx),
            Event::Message { msg: Msg::Applied(id, _), .. } if self.is_applying => {
                let Some((from, message)) = self.inbox.first().filter(|(_, message)| message.id == *id)
                else {
                    return ctx
                        .note(|| format!("{me} ignores the answer: it has moved on to another message."));
                };
                ctx.note(|| match queue.params.ack {
                    Ack::After => format!("{me} acknowledges {message}, since the database has answered."),
                    Ack::Before | Ack::Never => format!("{me} is done with {message}."),
                });

                match queue.params.dedupe {
                    Dedupe::InMemory => {
                        self.applied.insert(id.clone());
                    }
                    Dedupe::AfterEffect => ctx.send(queue.database(), Msg::Mark(message.clone())),
                    Dedupe::WithEffect | Dedupe::None => {}
                }
                if queue.params.ack == Ack::After {
                    ctx.send(*from, Msg::Ack(message.clone()));
                }
                self.move_on(queue, ctx);
            }
            Event::Timer(_) if self.is_applying => {
                ctx.note(|| format!("{me} has no answer from the database, and drops the message."));
                if let Some((_, message)) = self.inbox.first() {
                    ctx.headline(Rank::Turn, ("drop", &message.id), || {
                        format!("{me} gives up on {message}: the database is silent")
                    });
                }
                self.move_on(queue, ctx);
            }
            Event::Timer(_) => self.apply(queue, ctx),
            _ => ctx.note(|| format!("{me} ignores the answer: it is not waiting for the database.")),
        }
    }

    fn receive(&mut self, queue: &Queue, from: NodeId, message: &Message, ctx: &mut Ctx<'_, Queue>) {
        let me = ctx.me();
        if self.inbox.len() >= CAPACITY {
            return ctx.note(|| format!("{me} drops {message}: its inbox is full."));
        }

        let is_applied = self.applied.contains(&message.id);
        if is_applied || queue.params.ack == Ack::Before {
            ctx.send(from, Msg::Ack(message.clone()));
        }
        if is_applied {
            ctx.note(|| format!("{me} remembers that it has applied {message}, and only acknowledges it."));
            return ctx.headline(Rank::Turn, ("skip", &message.id), || {
                format!("{me} skips {message}: it remembers the id")
            });
        }
        if self.inbox.iter().any(|(_, other)| other.id == message.id) {
            return ctx.note(|| format!("{me} ignores the duplicate: {message} is already in its inbox."));
        }

        let work = || {
            let about = if queue.params.work_varies { "about " } else { "" };
            format!("{about}{} of work", message.work.unwrap_or(queue.params.work))
        };
        // The time makes a redelivery an outcome of its own, so that the story keeps its arrow.
        let topic = ("take", &message.id, ctx.monotonic());
        if queue.params.ack == Ack::Before {
            ctx.note(|| format!("{me} acknowledges {message} at once, before its {}.", work()));
            ctx.headline(Rank::Step, topic, || format!("{me} acks {message}: before the work"));
        } else {
            ctx.note(|| format!("{me} takes {message}, which needs {}.", work()));
            ctx.headline(Rank::Step, topic, || format!("{me} takes {message}: {}", work()));
        }

        self.inbox.push((from, message.clone()));
        if self.inbox.len() == 1 {
            self.work(queue, ctx);
        }
    }

    fn work(&mut self, queue: &Queue, ctx: &mut Ctx<'_, Queue>) {
        let Some((_, message)) = self.inbox.first() else { return ctx.cancel(Timer::Work) };
        let mean = message.work.unwrap_or(queue.params.work);
        if mean == Ns::ZERO {
            return self.apply(queue, ctx);
        }
        let time = if queue.params.work_varies {
            ctx.sample(&Latency::Exponential { min: Ns::ZERO, mean })
        } else {
            mean
        };
        ctx.set_timer_after(Timer::Work, time);
    }

    fn apply(&mut self, queue: &Queue, ctx: &mut Ctx<'_, Queue>) {
        let Some((_, message)) = self.inbox.first() else { return };
        let me = ctx.me();
        ctx.note(|| format!("{me} has done the work for {message}, and asks the database to apply it."));
        self.is_applying = true;
        ctx.send(queue.database(), Msg::Apply(message.clone()));
        ctx.set_timer_after(Timer::Work, PATIENCE);
    }

    fn move_on(&mut self, queue: &Queue, ctx: &mut Ctx<'_, Queue>) {
        self.is_applying = false;
        self.inbox.remove(0);
        self.work(queue, ctx);
    }
}
