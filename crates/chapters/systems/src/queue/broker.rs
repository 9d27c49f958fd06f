//! The queue: keeps messages on disk, and gives each consumer one at a time.

use lightcone_kit::tree::TreeMap;
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::{Ctx, Event};
use lightcone_sim::sorted::{Map, Set};

use super::messages::Stream;
use super::{Ack, CAPACITY, Id, Message, Msg, Queue, Routing, Timer};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Backlog {
    /// Unacknowledged messages, oldest first.
    pub(super) messages: Vec<Message>,
    /// The last accepted sequence number of each stream.
    pub(super) accepted: TreeMap<Stream, u64>,
    /// Whether no consumer reads this queue.
    pub(super) is_detached: bool,
    /// The attach and detach calls already applied, so that a late duplicate has no effect.
    obeyed: Set<OpId>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Broker {
    /// The message that each consumer has yet to acknowledge.
    pub(super) delivered: Map<NodeId, Id>,
    /// The number of the consumer to try first.
    turn: u16,
}

impl Broker {
    pub(super) fn boot(queue: &Queue, ctx: &mut Ctx<'_, Queue>) -> Broker {
        let mut broker = Broker::default();
        broker.deliver(queue, ctx);
        broker
    }

    pub(super) fn on(&mut self, queue: &Queue, event: Event<'_, Queue>, ctx: &mut Ctx<'_, Queue>) {
        match event {
            Event::Message { from, msg: Msg::Publish(message) } => accept(from, message, ctx),
            Event::Message { msg: Msg::Ack(message), .. } => {
                forget(&message.id, ctx);
                self.delivered.retain(|consumer, id| {
                    if *id == message.id {
                        ctx.cancel(Timer::Redeliver(*consumer));
                    }
                    *id != message.id
                });
            }
            Event::Message { from, msg: &Msg::Attach(call, is_attached) } => {
                if !ctx.stable().backlog.obeyed.contains(&call) {
                    ctx.persist(|disk| {
                        disk.backlog.obeyed.insert(call);
                        disk.backlog.is_detached = !is_attached;
                    });
                }
                ctx.send(from, Msg::Attached(call));
            }
            Event::Timer(Timer::Redeliver(consumer)) => {
                let me = ctx.me();
                ctx.note(|| {
                    format!("{me} has no ack from {consumer}, and cannot tell whether the work was done.")
                });
                self.delivered.remove(&consumer);
                self.pass_turn(queue, consumer);
            }
            _ => {}
        }
        self.deliver(queue, ctx);
    }

    fn pass_turn(&mut self, queue: &Queue, consumer: NodeId) {
        self.turn = (consumer.number() - queue.params.queues + 1) % queue.consumers;
    }

    fn deliver(&mut self, queue: &Queue, ctx: &mut Ctx<'_, Queue>) {
        while let Some((consumer, message)) = self.next_delivery(queue, &ctx.stable().backlog) {
            self.pass_turn(queue, consumer);
            if queue.params.ack == Ack::Never {
                forget(&message.id, ctx);
            } else {
                self.delivered.insert(consumer, message.id.clone());
                ctx.set_timer_after(Timer::Redeliver(consumer), queue.params.redeliver);
            }
            ctx.send(consumer, Msg::Deliver(message));
        }
    }

    /// A free consumer, and the oldest message that it may take.
    fn next_delivery(&self, queue: &Queue, backlog: &Backlog) -> Option<(NodeId, Message)> {
        let consumers = (0..queue.consumers).map(|step| queue.consumer(self.turn + step));
        consumers.filter(|consumer| !backlog.is_detached && !self.delivered.contains_key(consumer)).find_map(
            |consumer| {
                let next = backlog.messages.iter().find(|message| match queue.params.routing {
                    Routing::ByKey => queue.owner(&message.id.stream.1) == consumer,
                    Routing::Any => self.delivered.values().all(|id| *id != message.id),
                });
                Some((consumer, next?.clone()))
            },
        )
    }
}

fn accept(producer: NodeId, message: &Message, ctx: &mut Ctx<'_, Queue>) {
    let (Id { stream, number }, backlog) = (&message.id, &ctx.stable().backlog);
    if backlog.accepted.get(stream).is_none_or(|last| last < number) {
        if backlog.messages.len() >= CAPACITY {
            return;
        }
        ctx.persist(|disk| {
            disk.backlog.accepted.insert(stream.clone(), *number);
            disk.backlog.messages.push(message.clone());
        });
    }
    ctx.send(producer, Msg::Queued(message.id.clone()));
}

fn forget(id: &Id, ctx: &mut Ctx<'_, Queue>) {
    if ctx.stable().backlog.messages.iter().any(|message| message.id == *id) {
        ctx.persist(|disk| disk.backlog.messages.retain(|message| message.id != *id));
    }
}
