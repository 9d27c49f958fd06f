//! The producer: finds the leader, and keeps a ledger of its writes.

use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::register::PATIENCE;
use lightcone_sim::sorted::Set;
use lightcone_sim::{Ctx, Event, NodeId};

use super::{Answer, Kafka, Msg, Op, Timer};
use crate::tally::Tally;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Producer {
    pub(super) calls: Calls<Op>,
    /// Whether the current call has followed a leader hint. Only one is followed, because two brokers can name each
    /// other.
    is_redirected: bool,
    pub(super) tally: Option<Tally>,
}

impl Default for Producer {
    fn default() -> Producer {
        Producer { calls: Calls::new(NodeId::server(0)), is_redirected: false, tally: None }
    }
}

impl Producer {
    pub(super) fn on(&mut self, kafka: &Kafka, event: Event<'_, Kafka>, ctx: &mut Ctx<'_, Kafka>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, at } => {
                self.calls.submit(Call { id, op, at: at.filter(|node| *node < kafka.controller()) });
            }
            Event::Timer(_) => {
                ctx.note(|| format!("{me} has no answer after {PATIENCE}, and gives up the call."));
                self.give_up(kafka, "no answer", ctx);
            }
            Event::Message { msg: Msg::Answer(id, answer), .. }
                if self.calls.current().is_some_and(|call| call.id == *id) =>
            {
                self.on_answer(kafka, answer, ctx);
            }
            Event::Message { .. } => ctx.note(|| format!("{me} ignores the answer: that call is over.")),
        }

        if let Some(call) = self.calls.start_next() {
            if let Op::Send(value) = &call.op {
                ctx.persist(|disk| disk.ledger.attempt(value));
            }
            self.is_redirected = false;
            ctx.set_timer_after(Timer::Patience, PATIENCE);
            self.send(ctx);
        }
    }

    fn on_answer(&mut self, kafka: &Kafka, answer: &Answer, ctx: &mut Ctx<'_, Kafka>) {
        let me = ctx.me();
        match answer {
            Answer::Stored(offset, record) => {
                ctx.note(|| format!("{me} counts {} as acknowledged.", record.value));
                ctx.persist(|disk| {
                    disk.ledger.acknowledge(&record.value);
                    disk.acknowledged = Some((*offset, record.clone()));
                });
                self.finish("ok".to_owned(), ctx);
            }
            // Ignore a deposed leader's answer. The call times out, and the next call goes to another broker.
            Answer::Log(epoch, _)
                if ctx.stable().acknowledged.as_ref().is_some_and(|(_, record)| record.epoch > *epoch) =>
            {
                ctx.note(|| {
                    format!(
                        "{me} ignores the log of epoch {epoch}: it has an acknowledgement from a later epoch."
                    )
                });
            }
            Answer::Log(_, log) => {
                ctx.note(|| format!("{me} looks for its acknowledged records in the committed log."));
                let values: Set<_> = log.iter().map(|record| &record.value).collect();
                let tally = ctx.stable().ledger.tally(|value| values.contains(&value));
                self.tally = Some(tally);
                self.finish(tally.to_string(), ctx);
            }
            Answer::NotLeader(hint) => {
                if !self.is_redirected && self.calls.redirect(*hint, usize::from(kafka.brokers)) {
                    self.is_redirected = true;
                    self.send(ctx);
                } else {
                    ctx.note(|| format!("{me} has found no leader, and waits for its time-out."));
                }
            }
            Answer::TooFewReplicas => {
                ctx.note(|| format!("{me}'s call fails: too few replicas are in sync."));
                // Switch brokers: this one may have been deposed without knowing it.
                self.give_up(kafka, "refused: too few replicas", ctx);
            }
        }
    }

    fn send(&self, ctx: &mut Ctx<'_, Kafka>) {
        if let Some(call) = self.calls.current() {
            let me = ctx.me();
            ctx.note(|| {
                format!("{me} takes {} for the leader, and asks it to {}.", self.calls.server(), call.op)
            });
            ctx.send(self.calls.server(), Msg::Request(call.id, call.op.clone()));
        }
    }

    /// Ends the call without success. The next call goes to another broker.
    fn give_up(&mut self, kafka: &Kafka, answer: &str, ctx: &mut Ctx<'_, Kafka>) {
        self.calls.seek_leader(usize::from(kafka.brokers));
        ctx.cancel(Timer::Patience);
        if let Some(call) = self.calls.abandon() {
            ctx.reply(call.id, answer.to_owned());
        }
    }

    fn finish(&mut self, answer: String, ctx: &mut Ctx<'_, Kafka>) {
        ctx.cancel(Timer::Patience);
        if let Some(call) = self.calls.finish() {
            ctx.reply(call.id, answer);
        }
    }
}
