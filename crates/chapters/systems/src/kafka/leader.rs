//! The leader: appends records, serves fetches, and moves the high watermark.

use lightcone_building_blocks::words::servers;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, Event, NodeId};

use super::broker::{end_of_epoch, epoch_before};
use super::{Acks, Answer, Fetch, Kafka, MAX_LAG, Msg, Op, Record, Stable, Timer, Variant};
use crate::captions::{agreeing, counted, few};

/// The maximum number of records in a fetch response.
const BATCH: usize = 64;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Follower {
    /// The number of records that the follower has replicated.
    offset: usize,
    /// The length of the leader's log at the follower's previous fetch. The follower counts as caught up once it
    /// reaches this length.
    target: usize,
    /// A fetch that is held until there are new records.
    waiting: Option<Fetch>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Leader {
    followers: Map<NodeId, Follower>,
    /// The log's length when this broker became leader. Records below it may be committed even if the local watermark
    /// is lower.
    start: usize,
    /// The calls that wait for the high watermark, by the offsets of their records.
    pending: Map<usize, OpId>,
    /// Each client's pending `count` call, and the high watermark needed before it can be answered.
    counts: Map<NodeId, (OpId, usize)>,
}

fn watch(follower: NodeId, ctx: &mut Ctx<'_, Kafka>) {
    ctx.set_timer_after(Timer::Lag(follower), MAX_LAG);
}

/// Asks the controller to add a follower to the ISR or to drop it, unless another request is open.
fn propose(kafka: &Kafka, follower: NodeId, is_in_sync: bool, ctx: &mut Ctx<'_, Kafka>) {
    let disk = ctx.stable();
    if disk.proposed.is_some() || disk.metadata.isr.contains(&follower) == is_in_sync {
        return;
    }

    let others = disk.metadata.isr.iter().copied().filter(|other| *other != follower);
    let isr: Set<NodeId> = others.chain(is_in_sync.then_some(follower)).collect();
    let request = Msg::AlterIsr(disk.metadata.version, isr.clone());

    let me = ctx.me();
    ctx.note(|| {
        if is_in_sync {
            format!("{follower} has caught up, so {me} asks the controller to add it to the in-sync replicas.")
        } else {
            format!("{follower} has lagged for {MAX_LAG}, so {me} asks the controller to drop it from the in-sync replicas.")
        }
    });
    ctx.persist(|disk| disk.proposed = Some(isr));
    ctx.send(kafka.controller(), request);
}

impl Leader {
    /// `previous` is this broker's leader state if it also led the last epoch. Its pending acknowledgements carry over.
    pub(super) fn new(kafka: &Kafka, previous: Option<Leader>, ctx: &mut Ctx<'_, Kafka>) -> Leader {
        let me = ctx.me();
        let followers: Map<NodeId, Follower> = kafka
            .all_brokers()
            .filter(|broker| *broker != me)
            .map(|broker| (broker, Follower::default()))
            .collect();
        followers.keys().for_each(|follower| watch(*follower, ctx));
        let pending = previous.map(|leader| leader.pending).unwrap_or_default();
        Leader { followers, start: ctx.stable().log.len(), pending, counts: Map::default() }
    }

    pub(super) fn on(&mut self, kafka: &Kafka, event: Event<'_, Kafka>, ctx: &mut Ctx<'_, Kafka>) {
        match event {
            Event::Message { msg: Msg::Request(id, op), .. } => self.request(kafka, *id, op, ctx),
            Event::Message { from, msg: msg @ (Msg::Fetch(fetch) | Msg::Poll(fetch)) }
                if fetch.epoch == ctx.stable().metadata.epoch =>
            {
                self.fetch(kafka, from, *fetch, matches!(msg, Msg::Poll(_)), ctx);
            }
            Event::Message { msg: Msg::Fetch(fetch) | Msg::Poll(fetch), .. } => {
                let me = ctx.me();
                let epoch = ctx.stable().metadata.epoch;
                ctx.note(|| {
                    format!("{me} ignores a fetch of epoch {}: it leads epoch {epoch}.", fetch.epoch)
                });
            }
            // Restart the timer even for a follower outside the ISR, because the controller may be about to add that
            // follower.
            Event::Timer(Timer::Lag(follower)) => {
                propose(kafka, follower, false, ctx);
                let me = ctx.me();
                ctx.note(|| format!("{me} has not seen {follower} catch up for {MAX_LAG}."));
                watch(follower, ctx);
            }
            Event::Timer(Timer::Beat) => {
                if let Some(isr) = ctx.stable().proposed.clone() {
                    ctx.send(kafka.controller(), Msg::AlterIsr(ctx.stable().metadata.version, isr));
                }
            }
            _ => {}
        }

        self.commit(kafka, ctx);
        self.answer_counts(ctx);
        let length = ctx.stable().log.len();
        for (node, follower) in self.followers.iter_mut() {
            if let Some(fetch) = follower.waiting.take_if(|fetch| fetch.offset < length) {
                send_records(*node, fetch, ctx);
            }
        }
    }

    fn request(&mut self, kafka: &Kafka, id: OpId, op: &Op, ctx: &mut Ctx<'_, Kafka>) {
        let me = ctx.me();
        let disk = ctx.stable();
        let in_sync = disk.metadata.isr.len();
        let answer = match op {
            // Defer the answer until the high watermark covers every acknowledged record. Otherwise some would count as
            // lost.
            Op::Count => {
                let acknowledged = if kafka.params.acks == Acks::All { self.start } else { disk.log.len() };
                self.counts.insert(id.client, (id, acknowledged));
                return ctx.note(|| {
                    format!(
                        "{me} sends the committed log, once its high watermark is at least {acknowledged}."
                    )
                });
            }
            Op::Send(value) if kafka.params.acks == Acks::All && !has_enough_replicas(kafka, ctx) => {
                let refusal =
                    || format!("{me} refuses {value}: {in_sync} in sync, {} needed", kafka.params.min_insync);
                ctx.note(|| refusal() + ".");
                ctx.headline(Rank::Turn, ("refuse", id), refusal);
                Answer::TooFewReplicas
            }
            Op::Send(value) => {
                let offset = disk.log.len();
                let record = Record { epoch: disk.metadata.epoch, value: value.clone() };
                ctx.persist(|disk| disk.log.push_back(record.clone()));

                if kafka.params.acks == Acks::All {
                    ctx.note(|| {
                        format!(
                            "{me} appends {value}, and acknowledges it once every in-sync replica has it."
                        )
                    });
                    if in_sync > 1 {
                        ctx.headline(Rank::Step, ("append", id), || {
                            format!("{me} appends {value}: it waits for {}", counted(in_sync - 1, "follower"))
                        });
                    }
                    self.pending.insert(offset, id);
                    return;
                }
                ctx.note(|| {
                    format!("{me} appends {value}, and acknowledges it without waiting for a follower.")
                });
                ctx.headline(Rank::Step, ("append", id), || {
                    format!("{me} acknowledges {value}: no follower has it")
                });
                Answer::Stored(offset, record)
            }
        };
        ctx.send(id.client, Msg::Answer(id, answer));
    }

    fn answer_counts(&mut self, ctx: &mut Ctx<'_, Kafka>) {
        let epoch = ctx.stable().metadata.epoch;
        let watermark = ctx.stable().watermark;
        self.counts.retain(|client, (id, awaited)| {
            if *awaited <= watermark {
                ctx.send(
                    *client,
                    Msg::Answer(*id, Answer::Log(epoch, ctx.stable().log.beginning(watermark))),
                );
            }
            *awaited > watermark
        });
    }

    fn fetch(&mut self, kafka: &Kafka, from: NodeId, fetch: Fetch, is_poll: bool, ctx: &mut Ctx<'_, Kafka>) {
        let Some(follower) = self.followers.get_mut(&from) else { return };
        let me = ctx.me();
        let log = &ctx.stable().log;
        let watermark = ctx.stable().watermark;
        let length = log.len();

        let ignores_epochs = kafka.params.variant == Variant::TruncateToWatermark;
        if fetch.offset > length || !ignores_epochs && epoch_before(log, fetch.offset) != fetch.last_epoch {
            let end = if ignores_epochs { length } else { end_of_epoch(log, fetch.last_epoch) };
            let epoch = if ignores_epochs { fetch.last_epoch } else { epoch_before(log, end) };
            ctx.note(|| {
                format!("{me} lacks {from}'s last record, and tells it to cut its log to at most {end}.")
            });
            return ctx.send(from, Msg::Diverged { fetch, epoch, end });
        }

        let is_progress = fetch.offset > follower.offset.max(watermark);
        if fetch.offset >= follower.target {
            watch(from, ctx);
        }
        *follower = Follower { offset: fetch.offset, target: length, waiting: Some(fetch) };
        if is_poll && fetch.offset == length {
            send_records(from, fetch, ctx);
        }
        if fetch.offset >= watermark.max(self.start) {
            propose(kafka, from, true, ctx);
        }

        if !is_poll {
            ctx.note(|| {
                format!(
                    "{me} learns from the fetch that {from} has {} of its {}.",
                    fetch.offset,
                    counted(length, "record")
                )
            });
        }
        if is_progress {
            self.count_toward(fetch.offset, ctx);
        }
    }

    /// Counts a fetch toward the commit of the first `length` records.
    fn count_toward(&self, length: usize, ctx: &mut Ctx<'_, Kafka>) {
        let me = ctx.me();
        let disk = ctx.stable();
        let topic = ("commit", disk.metadata.epoch, length);
        let mut records = String::new();
        let mut in_sync = Set::new();
        if ctx.is_inspected() {
            records = uncommitted(disk, length);
            in_sync.extend(disk.metadata.isr.iter().chain(disk.proposed.iter().flatten()).copied());
        }

        let all = in_sync.len();
        let has_it = |replica: &NodeId| self.followers.get(replica).is_none_or(|it| it.offset >= length);
        let confirmed = || in_sync.iter().copied().filter(has_it);
        let count = || Count::new(in_sync.iter().copied(), confirmed(), all);
        ctx.count(topic, count, || {
            format!(
                "{me} cannot commit {records}: it counts {} of {all} in-sync replicas",
                confirmed().count()
            )
        });
    }

    /// Advances the high watermark to the lowest offset in the current and proposed ISR, and acknowledges the records
    /// below it.
    fn commit(&mut self, kafka: &Kafka, ctx: &mut Ctx<'_, Kafka>) {
        let disk = ctx.stable();
        let replicas = disk.metadata.isr.iter().chain(disk.proposed.iter().flatten());
        let offsets =
            replicas.filter_map(|replica| self.followers.get(replica)).map(|follower| follower.offset);
        let watermark = offsets.fold(disk.log.len(), usize::min);
        if watermark <= disk.watermark || !has_enough_replicas(kafka, ctx) {
            return;
        }

        let me = ctx.me();
        let topic = ("commit", disk.metadata.epoch, watermark);
        let text = ctx.is_inspected().then(|| {
            let isr = &disk.metadata.isr;
            let records = uncommitted(disk, watermark);
            match isr.len() {
                1 => format!("{me} commits {records}: only {me} is in sync"),
                _ => format!(
                    "{me} commits {records}: {} have {}",
                    servers(isr),
                    agreeing(watermark - disk.watermark, "it", "them")
                ),
            }
        });
        ctx.persist(|disk| disk.watermark = watermark);
        ctx.note(|| {
            format!(
                "{me} moves its high watermark to {watermark}: every in-sync replica has that many records."
            )
        });
        ctx.headline(Rank::Step, topic, || text.unwrap_or_default());

        self.pending.retain(|offset, id| {
            if *offset < watermark
                && let Some(record) = ctx.stable().log.get(*offset).cloned()
            {
                ctx.send(id.client, Msg::Answer(*id, Answer::Stored(*offset, record)));
            }
            *offset >= watermark
        });
    }
}

/// Names the records from the high watermark up to `length`.
fn uncommitted(disk: &Stable, length: usize) -> String {
    few(disk.log.iter().take(length).skip(disk.watermark).map(|record| &record.value), "record")
}

fn has_enough_replicas(kafka: &Kafka, ctx: &Ctx<'_, Kafka>) -> bool {
    ctx.stable().metadata.isr.len() >= usize::from(kafka.params.min_insync)
}

fn send_records(to: NodeId, fetch: Fetch, ctx: &mut Ctx<'_, Kafka>) {
    let disk = ctx.stable();
    let records =
        (fetch.offset..fetch.offset + BATCH).map_while(|offset| disk.log.get(offset).cloned()).collect();
    ctx.send(to, Msg::Records(fetch, records, disk.watermark));
}
