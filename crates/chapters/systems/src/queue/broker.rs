//! The queue: keeps messages on disk, and gives each consumer one at a time.

use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, Event, NodeId};

use super::messages::Stream;
use super::{Ack, CAPACITY, Id, Message, Msg, Queue, Routing, Timer};
use crate::captions::counted;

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
        let me = ctx.me();
        let mut accepted = None;
        match event {
            Event::Message { from, msg: Msg::Publish(message) } => {
                accepted = accept(from, message, ctx).then_some(message);
            }
            Event::Message { from, msg: Msg::Ack(message) } => {
                if forget(&message.id, ctx) {
                    ctx.note(|| format!("{me} deletes {message} from its disk: {from} has acknowledged it."));
                    ctx.headline(Rank::Step, ("forget", &message.id), || {
                        format!("{me} forgets {message}: {from} has acked it")
                    });
                } else {
                    ctx.note(|| format!("{me} has already forgotten {message}."));
                }
                self.delivered.retain(|consumer, id| {
                    if *id == message.id {
                        ctx.cancel(Timer::Redeliver(*consumer));
                    }
                    *id != message.id
                });
            }
            Event::Message { from, msg: &Msg::Attach(call, is_attached) } => {
                if ctx.stable().backlog.obeyed.contains(&call) {
                    ctx.note(|| format!("{me} has already made this change, and only confirms it."));
                } else {
                    ctx.persist(|disk| {
                        disk.backlog.obeyed.insert(call);
                        disk.backlog.is_detached = !is_attached;
                    });

                    let left = ctx.stable().backlog.messages.len();
                    let verb = if is_attached { "start" } else { "stop" };
                    let change =
                        || format!("Consumers {verb} reading {me}: it holds {}", counted(left, "message"));
                    ctx.note(|| change() + ".");
                    ctx.headline(Rank::Turn, ("attach", call), change);
                }
                ctx.send(from, Msg::Attached(call));
            }
            Event::Timer(Timer::Redeliver(consumer)) => {
                ctx.note(|| {
                    format!("{me} has no ack from {consumer}, and cannot tell whether the work was done.")
                });
                let id = self.delivered.remove(&consumer);
                ctx.headline(Rank::Turn, ("time-out", consumer, id), || {
                    format!("{me} times out on {consumer}: no ack for {}", queue.params.redeliver)
                });
                self.pass_turn(queue, consumer);
            }
            _ => {}
        }

        self.deliver(queue, ctx);
        if let Some(message) = accepted {
            self.announce(queue, message, ctx);
        }
    }

    /// Says what has become of a message that has just been accepted.
    fn announce(&self, queue: &Queue, message: &Message, ctx: &mut Ctx<'_, Queue>) {
        let me = ctx.me();
        let is_detached = ctx.stable().backlog.is_detached;
        let delivery = || self.delivered.iter().find(|(_, id)| **id == message.id);
        let is_sent_once = !is_detached && queue.params.ack == Ack::Never;
        let fate = || match delivery() {
            Some((consumer, _)) => format!("and gives it to {consumer}"),
            None if is_detached => "no consumer is attached".to_owned(),
            None if is_sent_once => "and sends it only once".to_owned(),
            None if queue.params.routing == Routing::Any => "every consumer is busy".to_owned(),
            None => format!("{} is busy", queue.owner(&message.id.stream.1)),
        };

        ctx.note(|| match fate() {
            fate if is_sent_once || delivery().is_some() => {
                format!("{me} stores {message} on its disk, {fate}.")
            }
            fate => format!("{me} stores {message} on its disk. It has to wait: {fate}."),
        });
        ctx.headline(Rank::Step, ("queue", &message.id), || format!("{me} stores {message}: {}", fate()));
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

/// Returns whether the message is new, and has found room.
fn accept(producer: NodeId, message: &Message, ctx: &mut Ctx<'_, Queue>) -> bool {
    let me = ctx.me();
    let Id { stream, number } = &message.id;
    let backlog = &ctx.stable().backlog;
    let is_new = backlog.accepted.get(stream).is_none_or(|last| last < number);

    if !is_new {
        ctx.note(|| format!("{me} has already accepted number {number} of this key, and only confirms it."));
    } else if backlog.messages.len() >= CAPACITY {
        ctx.note(|| format!("{me} drops {message}: it is full, with {CAPACITY} messages."));
        return false;
    } else {
        ctx.persist(|disk| {
            disk.backlog.accepted.insert(stream.clone(), *number);
            disk.backlog.messages.push(message.clone());
        });
    }
    ctx.send(producer, Msg::Queued(message.id.clone()));
    is_new
}

/// Returns whether the queue still had the message.
fn forget(id: &Id, ctx: &mut Ctx<'_, Queue>) -> bool {
    let is_stored = ctx.stable().backlog.messages.iter().any(|message| message.id == *id);
    if is_stored {
        ctx.persist(|disk| disk.backlog.messages.retain(|message| message.id != *id));
    }
    is_stored
}
