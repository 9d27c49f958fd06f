//! The producer: numbers its messages, and repeats each until a queue has it.

use ecow::EcoString;
use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::register::PATIENCE;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::{Ctx, Event, NodeId};

use super::messages::Stream;
use super::{Id, Message, Msg, Op, Queue, Timer};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Outbox {
    /// The index of the queue to send to.
    pub(super) queue: u16,
    /// Each key's last sequence number.
    numbers: TreeMap<EcoString, u64>,
    /// The message that no queue has confirmed. Losing it would leave a gap in the numbers.
    pub(super) unconfirmed: Option<Message>,
}

impl Outbox {
    /// For each of this producer's streams, the last number that a queue has confirmed.
    pub(super) fn confirmed(&self, producer: NodeId) -> impl Iterator<Item = (Stream, u64)> {
        self.numbers.iter().map(move |(key, last)| {
            let is_open = self.unconfirmed.as_ref().is_some_and(|message| message.id.stream.1 == *key);
            ((producer, key.clone()), last - u64::from(is_open))
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Producer {
    calls: Calls<Op>,
}

impl Producer {
    pub(super) fn boot(ctx: &mut Ctx<'_, Queue>) -> Producer {
        let producer = Producer { calls: Calls::new(NodeId::server(0)) };
        producer.send(ctx);
        producer
    }

    pub(super) fn on(&mut self, queue: &Queue, event: Event<'_, Queue>, ctx: &mut Ctx<'_, Queue>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, .. } => self.calls.submit(Call { id, op, at: None }),
            Event::Timer(_) => {
                ctx.note(|| format!("{me} has no answer from the queue, and sends its request again."));
                self.send(ctx);
            }
            Event::Message { from, msg: Msg::Queued(id) }
                if ctx.stable().outbox.unconfirmed.as_ref().is_some_and(|message| message.id == *id) =>
            {
                ctx.note(|| format!("{me} deletes its own copy: {from} has accepted the message."));
                ctx.persist(|disk| disk.outbox.unconfirmed = None);
                self.finish("ok", ctx);
            }
            Event::Message { msg: Msg::Attached(id), .. }
                if self.calls.current().is_some_and(|call| call.id == *id) =>
            {
                ctx.note(|| format!("{me} learns that the queue has changed its consumers."));
                self.finish("ok", ctx);
            }
            Event::Message { .. } => ctx.note(|| format!("{me} ignores the answer: that call is over.")),
        }

        while ctx.stable().outbox.unconfirmed.is_none()
            && let Some(call) = self.calls.start_next().cloned()
        {
            self.start(queue, call.op, ctx);
        }
    }

    fn start(&mut self, queue: &Queue, op: Op, ctx: &mut Ctx<'_, Queue>) {
        let me = ctx.me();
        match op {
            Op::Switch(to) | Op::Attach(to, _) if to.number() >= queue.params.queues => {
                ctx.note(|| format!("{me} refuses: {to} is not a queue."));
                self.finish("refused: there is only one queue", ctx);
            }
            Op::Switch(to) => {
                ctx.note(|| format!("{me} sends its later messages to {to}."));
                ctx.persist(|disk| disk.outbox.queue = to.number());
                self.finish("ok", ctx);
            }
            Op::Attach(to, is_attached) => {
                let verb = if is_attached { "attach" } else { "detach" };
                ctx.note(|| format!("{me} asks {to} to {verb} its consumers."));
                self.send(ctx);
            }
            Op::Send(key, value, work) => {
                let number = ctx.stable().outbox.numbers.get(&key).map_or(1, |last| last + 1);
                ctx.note(|| {
                    format!("{me} gives {key}={value} number {number}, and keeps it until a queue has it.")
                });
                let id = Id { stream: (me, key.clone()), number };
                ctx.persist(|disk| {
                    disk.outbox.numbers.insert(key, number);
                    disk.outbox.unconfirmed = Some(Message { id, value, work });
                });
                self.send(ctx);
            }
        }
    }

    fn send(&self, ctx: &mut Ctx<'_, Queue>) {
        let outbox = &ctx.stable().outbox;
        let (to, msg) = match (&outbox.unconfirmed, self.calls.current()) {
            (Some(message), _) => (NodeId::server(outbox.queue), Msg::Publish(message.clone())),
            (None, Some(&Call { id, op: Op::Attach(to, is_attached), .. })) => {
                (to, Msg::Attach(id, is_attached))
            }
            (None, _) => return,
        };
        ctx.send(to, msg);
        ctx.set_timer_after(Timer::Resend, PATIENCE);
    }

    fn finish(&mut self, answer: &'static str, ctx: &mut Ctx<'_, Queue>) {
        ctx.cancel(Timer::Resend);
        if let Some(call) = self.calls.finish() {
            ctx.reply(call.id, answer);
        }
    }
}
