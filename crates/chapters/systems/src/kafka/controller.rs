//! The controller: chooses the leader, and has the last word on the ISR.

use lightcone_sim::sorted::Set;
use lightcone_sim::{Ctx, Event, NodeId};

use super::{Kafka, Metadata, Msg, SESSION, Timer, headlines};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Controller {
    alive: Set<NodeId>,
}

impl Controller {
    pub(super) fn boot(kafka: &Kafka, ctx: &mut Ctx<'_, Kafka>) -> Controller {
        kafka.all_brokers().for_each(|broker| ctx.set_timer_after(Timer::Silent(broker), SESSION));
        Controller { alive: kafka.all_brokers().collect() }
    }

    pub(super) fn on(&mut self, kafka: &Kafka, event: Event<'_, Kafka>, ctx: &mut Ctx<'_, Kafka>) {
        let me = ctx.me();
        let mut next = ctx.stable().metadata.clone();
        match event {
            Event::Message { from, msg: &Msg::Register(booted) } => {
                self.hear(from, ctx);
                ctx.note(|| format!("{me} learns that {from} has lost its disk."));
                fence(from, &mut next);
                // Start a new epoch to invalidate in-flight fetches and ISR proposals that assume the broker still has
                // its records.
                next.epoch += 1;
                self.decide(kafka, next, ctx);
                return ctx.send(from, Msg::Registered(ctx.stable().metadata.clone(), booted));
            }
            Event::Message { from, msg: Msg::Heartbeat(version) } => {
                self.hear(from, ctx);
                if *version != next.version {
                    ctx.send(from, Msg::Metadata(next.clone()));
                }
            }
            Event::Message { from, msg: Msg::AlterIsr(version, isr) }
                if *version == next.version && next.leader == Some(from) =>
            {
                next.isr = isr.clone();
            }
            Event::Message { from, msg: Msg::AlterIsr(..) } => {
                return ctx
                    .note(|| format!("{me} ignores the request: {from} does not know its latest decision."));
            }
            Event::Timer(Timer::Silent(broker)) => {
                ctx.note(|| {
                    format!("{me}'s timer of {SESSION} for {broker} fires, so it takes {broker} to be down.")
                });
                self.alive.remove(&broker);
                fence(broker, &mut next);
            }
            _ => return,
        }
        self.decide(kafka, next, ctx);
    }

    fn hear(&mut self, broker: NodeId, ctx: &mut Ctx<'_, Kafka>) {
        self.alive.insert(broker);
        ctx.set_timer_after(Timer::Silent(broker), SESSION);
    }

    fn decide(&self, kafka: &Kafka, mut next: Metadata, ctx: &mut Ctx<'_, Kafka>) {
        if next.leader.is_none() {
            self.elect(kafka, &mut next, ctx);
        }
        publish(kafka, next, ctx);
    }

    fn elect(&self, kafka: &Kafka, next: &mut Metadata, ctx: &mut Ctx<'_, Kafka>) {
        next.leader = self.alive.iter().copied().find(|broker| next.isr.contains(broker));
        if next.leader.is_none()
            && kafka.params.unclean
            && let Some(&broker) = self.alive.iter().next()
        {
            let me = ctx.me();
            ctx.note(|| format!("{me} hears no in-sync replica, and elects {broker}: an unclean election."));
            (next.leader, next.isr) = (Some(broker), Set::from([broker]));
        }
    }
}

fn fence(broker: NodeId, next: &mut Metadata) {
    // The last in-sync replica stays in the set: no other is known to have all committed records.
    if next.isr.len() > 1 {
        next.isr.remove(&broker);
    }
    next.leader = next.leader.filter(|leader| *leader != broker);
}

fn publish(kafka: &Kafka, mut next: Metadata, ctx: &mut Ctx<'_, Kafka>) {
    let current = &ctx.stable().metadata;
    if next == *current {
        return;
    }
    next.version += 1;
    if next.leader != current.leader {
        next.epoch = current.epoch + 1;
    }

    let old = current.clone();
    ctx.persist(|disk| disk.metadata = next.clone());
    headlines::decided(&old, &next, ctx);
    kafka.all_brokers().for_each(|broker| ctx.send(broker, Msg::Metadata(next.clone())));
}
