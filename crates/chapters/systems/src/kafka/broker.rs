//! A broker: obeys the controller, and follows the leader.

use lightcone_building_blocks::list::List;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, Event, LocalNs};

use super::leader::Leader;
use super::{Answer, BEAT, Fetch, Kafka, Metadata, Msg, Record, Stable, Timer, Variant, headlines};
use crate::captions::few;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Broker {
    /// `None` unless this broker is the leader.
    pub(super) leader: Option<Leader>,
    /// The boot time, if the broker booted with an empty disk and the controller has not yet registered it.
    unregistered: Option<LocalNs>,
}

/// Returns the epoch of the record at index `length - 1`, or 0 if there is none.
pub(super) fn epoch_before(log: &List<Record>, length: usize) -> u64 {
    length.checked_sub(1).and_then(|last| log.get(last)).map_or(0, |record| record.epoch)
}

/// Returns the number of records from `epoch` or earlier.
pub(super) fn end_of_epoch(log: &List<Record>, epoch: u64) -> usize {
    (1..=log.len()).rev().find(|length| epoch_before(log, *length) <= epoch).unwrap_or(0)
}

/// Builds a follower's next fetch. The follower ignores answers to any other fetch, as they may not fit its log.
fn next_fetch(disk: &Stable) -> Fetch {
    let offset = disk.log.len();
    Fetch { epoch: disk.metadata.epoch, offset, last_epoch: epoch_before(&disk.log, offset) }
}

fn fetch(kind: fn(Fetch) -> Msg, ctx: &mut Ctx<'_, Kafka>) {
    if let Some(leader) = ctx.stable().metadata.leader {
        ctx.send(leader, kind(next_fetch(ctx.stable())));
    }
}

fn truncate(length: usize, why: &str, ctx: &mut Ctx<'_, Kafka>) {
    if length >= ctx.stable().log.len() {
        return;
    }

    let me = ctx.me();
    let old = ctx.stable().log.clone();
    ctx.note(|| format!("{me} cuts its log from length {} to {length}: {why}.", old.len()));
    ctx.persist(|disk| {
        disk.log = disk.log.beginning(length);
        disk.watermark = disk.watermark.min(length);
    });

    ctx.headline(Rank::Turn, ("truncate", length, old.len()), || {
        let records = few(old.iter().skip(length).map(|record| &record.value), "record");
        format!("{me} deletes {records}: {why}")
    });
}

impl Broker {
    pub(super) fn boot(kafka: &Kafka, ctx: &mut Ctx<'_, Kafka>) -> Broker {
        ctx.set_timer_after(Timer::Beat, BEAT);
        let unregistered = (ctx.stable().metadata.version == Metadata::NONE).then(|| ctx.now());
        Broker { unregistered, ..Broker::begin_epoch(kafka, None, ctx) }
    }

    fn begin_epoch(kafka: &Kafka, previous: Option<Leader>, ctx: &mut Ctx<'_, Kafka>) -> Broker {
        let leader = ctx.stable().metadata.leader;
        if leader == Some(ctx.me()) {
            return Broker { leader: Some(Leader::new(kafka, previous, ctx)), unregistered: None };
        }
        if leader.is_some() && kafka.params.variant == Variant::TruncateToWatermark {
            truncate(ctx.stable().watermark, "it cuts at its high watermark", ctx);
        }
        fetch(Msg::Fetch, ctx);
        Broker { leader: None, unregistered: None }
    }

    /// Adopts newer metadata. With an empty disk, a broker first waits until the controller has registered it.
    fn adopt(&mut self, kafka: &Kafka, msg: &Msg, ctx: &mut Ctx<'_, Kafka>) {
        let me = ctx.me();
        let metadata = match msg {
            Msg::Registered(metadata, booted) if self.unregistered == Some(*booted) => metadata,
            Msg::Metadata(metadata) | Msg::Registered(metadata, _) if self.unregistered.is_none() => metadata,
            Msg::Metadata(_) | Msg::Registered(..) => {
                return ctx.note(|| {
                    format!("{me} has lost its disk, and waits for the answer to its own registration.")
                });
            }
            _ => return,
        };
        self.unregistered = None;
        let Metadata { version, epoch, .. } = ctx.stable().metadata;
        if metadata.version <= version {
            return ctx.note(|| format!("{me} already knows this decision, or a later one."));
        }

        // Drop any pending ISR proposal. It names an older version, so the controller has either accepted it or never
        // will.
        ctx.persist(|disk| {
            disk.metadata = metadata.clone();
            disk.proposed = None;
        });
        headlines::adopted(metadata, self.leader.is_some(), ctx);

        if metadata.epoch != epoch {
            *self = Broker::begin_epoch(kafka, self.leader.take(), ctx);
        }
    }

    pub(super) fn on(&mut self, kafka: &Kafka, event: Event<'_, Kafka>, ctx: &mut Ctx<'_, Kafka>) {
        match &event {
            Event::Timer(Timer::Beat) => {
                ctx.set_timer_after(Timer::Beat, BEAT);
                let heartbeat = Msg::Heartbeat(ctx.stable().metadata.version);
                ctx.send(kafka.controller(), self.unregistered.map_or(heartbeat, Msg::Register));
            }
            Event::Message { msg, .. } => self.adopt(kafka, msg, ctx),
            _ => {}
        }
        match &mut self.leader {
            Some(leader) => leader.on(kafka, event, ctx),
            None => follow(event, ctx),
        }
    }
}

fn follow(event: Event<'_, Kafka>, ctx: &mut Ctx<'_, Kafka>) {
    let me = ctx.me();
    let (from, msg) = match event {
        Event::Message { from, msg } => (from, msg),
        Event::Timer(Timer::Beat) => return fetch(Msg::Poll, ctx),
        Event::Timer(Timer::Lag(_)) => {
            return ctx.note(|| format!("{me} does not lead, and ignores the timer."));
        }
        Event::Timer(_) | Event::Op { .. } => return,
    };

    match msg {
        Msg::Request(id, _) => {
            ctx.note(|| format!("{me} is a follower, and tells {from} what it knows of the leader."));
            ctx.send(from, Msg::Answer(*id, Answer::NotLeader(ctx.stable().metadata.leader)))
        }
        Msg::Records(asked, records, watermark) if *asked == next_fetch(ctx.stable()) => {
            let watermark = (*watermark).min(asked.offset + records.len()).max(ctx.stable().watermark);
            if !records.is_empty() || watermark > ctx.stable().watermark {
                ctx.persist(|disk| {
                    records.iter().for_each(|record| disk.log.push_back(record.clone()));
                    disk.watermark = watermark;
                });
            }
            if !records.is_empty() {
                ctx.note(|| {
                    let records = few(records.iter().map(|record| &record.value), "record");
                    format!("{me} appends {records}. Its next fetch tells {from} how much it has.")
                });
                fetch(Msg::Fetch, ctx);
            }
        }
        Msg::Diverged { fetch: asked, epoch, end } if *asked == next_fetch(ctx.stable()) => {
            truncate(end_of_epoch(&ctx.stable().log, *epoch).min(*end), "the leader's log differs", ctx);
            fetch(Msg::Fetch, ctx);
        }
        Msg::Records(..) | Msg::Diverged { .. } => {
            ctx.note(|| {
                format!("{me} ignores the answer: its log or its epoch has changed since that fetch.")
            });
        }
        Msg::Fetch(_) | Msg::Poll(_) => ctx.note(|| format!("{me} ignores the fetch: it does not lead.")),
        _ => {}
    }
}
