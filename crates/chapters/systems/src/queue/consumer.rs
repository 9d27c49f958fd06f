//! The consumer: works on one message at a time, and applies it to the database.

use lightcone_kit::register::PATIENCE;
use lightcone_kit::tree::TreeSet;
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::{Ctx, Event};
use lightcone_sim::scenario::Latency;
use lightcone_sim::time::Ns;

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
        match event {
            Event::Message { from, msg: Msg::Deliver(message) } => self.receive(queue, from, message, ctx),
            Event::Message { msg: Msg::Applied(id, _), .. } if self.is_applying => {
                let Some((from, message)) = self.inbox.first().filter(|(_, message)| message.id == *id)
                else {
                    return;
                };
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
                let me = ctx.me();
                ctx.note(|| format!("{me} has no answer from the database, and drops the message."));
                self.move_on(queue, ctx);
            }
            Event::Timer(_) => self.apply(queue, ctx),
            _ => {}
        }
    }

    fn receive(&mut self, queue: &Queue, from: NodeId, message: &Message, ctx: &mut Ctx<'_, Queue>) {
        if self.inbox.len() >= CAPACITY {
            return;
        }
        let is_applied = self.applied.contains(&message.id);
        if is_applied || queue.params.ack == Ack::Before {
            ctx.send(from, Msg::Ack(message.clone()));
        }
        if is_applied || self.inbox.iter().any(|(_, other)| other.id == message.id) {
            return;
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
