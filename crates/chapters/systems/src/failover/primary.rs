//! The primary takes writes, and decides when to acknowledge them.

use itertools::Itertools;
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::register::{self, Answer, Ret};
use lightcone_building_blocks::words::{TextOr, servers};
use lightcone_consistency::backup::log::Entry;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId, Ns};

use super::{BEAT, Failover, Msg, Op, Params, Timer, read};
use crate::captions::{agreeing, counted};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Primary {
    /// For each replica: (writes confirmed in this epoch, unanswered heartbeats). The second number is `u64::MAX` until
    /// the replica first answers.
    replicas: Map<NodeId, (u64, u64)>,
    /// Writes that are not acknowledged yet, with their places in the log.
    waiting: List<(u64, OpId)>,
    /// Whether the primary has fallen back to asynchronous replication until the replicas catch up.
    is_degraded: bool,
}

impl Primary {
    pub(super) fn begin(ctx: &mut Ctx<'_, Failover>) -> Primary {
        ctx.set_timer_after(Timer::Beat, BEAT);
        Primary {
            replicas: ctx.peers().map(|peer| (peer, (0, u64::MAX))).collect(),
            waiting: List::new(),
            is_degraded: false,
        }
    }

    pub(super) fn take_over(epoch: u32, ctx: &mut Ctx<'_, Failover>) -> Primary {
        let me = ctx.me();
        ctx.note(|| format!("{me} has a majority, and takes over with the writes that it has."));
        ctx.persist(|disk| {
            disk.epoch = epoch;
            disk.log.epoch = epoch;
        });
        let writes = ctx.stable().log.len();
        ctx.headline(Rank::Turn, ("elect", epoch), || {
            format!("{me} becomes primary: in epoch {epoch}, with {}", counted(writes, "write"))
        });

        ctx.cancel(Timer::Silence);
        ctx.cancel(Timer::Apply);
        send_log(false, ctx);
        Primary::begin(ctx)
    }

    pub(super) fn on(&mut self, params: &Params, event: Event<'_, Failover>, ctx: &mut Ctx<'_, Failover>) {
        let me = ctx.me();
        let log = ctx.stable().log.clone();
        match event {
            Event::Message { msg: Msg::Ask(id, op), .. } => match op {
                Op::Register(register::Op::Get(key)) => {
                    ctx.note(|| format!("{me} is a primary, and reads {key} from its whole log."));
                    ctx.send(id.client, read(&log, log.len(), *id, key));
                }
                Op::Register(register::Op::Put(key, value)) => {
                    self.write(
                        params,
                        *id,
                        Entry { epoch: log.epoch, key: key.clone(), value: value.clone() },
                        ctx,
                    );
                }
                Op::Tally => {
                    ctx.note(|| format!("{me} answers with its whole log: {}.", counted(log.len(), "write")));
                    ctx.send(id.client, Msg::Contents(*id, log));
                }
            },
            Event::Message { from, msg: &Msg::Has(epoch, received, applied) } if epoch == log.epoch => {
                let (confirmed, missed) = self.replicas.or_default(from);
                let before = *confirmed;
                *confirmed = before.max(if params.wait_applied { applied } else { received });
                *missed = 0;

                let news = before + 1..=*confirmed;
                if let Some(&(index, id)) = self.waiting.get(0).filter(|(index, _)| news.contains(index)) {
                    let replicas = ctx.peers();
                    let count =
                        || Count::new(replicas, self.confirmers(index).copied(), params.wait_for.into());
                    ctx.count(("acknowledge", id), count, || {
                        let entry = log.entries.get(index as usize - 1).text_or("a write");
                        format!("{me} holds back {entry}: {}", self.copies(params, index))
                    });
                }

                self.is_degraded &= self.confirmed(params) < log.len();
                self.acknowledge(params, ctx);
            }
            Event::Timer(Timer::Beat) => {
                self.replicas.iter_mut().for_each(|(_, (_, missed))| *missed = missed.saturating_add(1));
                send_log(false, ctx);
                ctx.set_timer_after(Timer::Beat, BEAT);
            }
            Event::Timer(Timer::WaitMax) => {
                ctx.note(|| format!("{me} stops waiting for replicas, and goes on asynchronously."));
                ctx.headline(Rank::Turn, ("time-out", log.len()), || {
                    format!("{me} stops waiting: after {}", params.wait_max)
                });
                self.is_degraded = true;
                self.acknowledge(params, ctx);
            }
            Event::Message { from, msg: Msg::Elect(epoch, _) } => {
                ctx.refusal(("elect", epoch), || format!("{me} is a primary"));
                ctx.note(|| format!("{me} does not vote for {from}: it is a primary itself."));
            }
            Event::Message { msg: Msg::Vote(_), .. } => {
                ctx.note(|| format!("{me} needs no more votes: it is already a primary."));
            }
            _ => {}
        }
    }

    fn write(&mut self, params: &Params, id: OpId, entry: Entry, ctx: &mut Ctx<'_, Failover>) {
        let me = ctx.me();
        if ctx.stable().taken.contains(&id) {
            return ctx.note(|| format!("{me} has handled this write before, and ignores the duplicate."));
        }

        let missed_max = params.max_lag.0.div_ceil(BEAT.0);
        let recent = self.replicas.values().filter(|(_, missed)| *missed < missed_max).count();
        let is_refused = recent < usize::from(params.min_replicas);
        let write = if ctx.is_inspected() { entry.to_string() } else { String::new() };
        ctx.persist(|disk| {
            disk.taken.insert(id);
            if !is_refused {
                disk.log.entries.push_back(entry);
            }
        });

        if is_refused {
            let needed = params.min_replicas;
            ctx.note(|| {
                format!(
                    "{me} refuses {write}: it has a recent answer from {}, and needs {needed}.",
                    counted(recent, "replica")
                )
            });
            ctx.headline(Rank::Turn, ("refuse", id), || {
                format!("{me} refuses {write}: {} answered lately", counted(recent, "replica"))
            });
            let ret = Ret::Refused("too few replicas".into());
            return ctx.send(id.client, Msg::Answer(Answer { id, ret, version: None }));
        }

        if params.wait_for > 0 && !self.is_degraded {
            announce_wait(params, id, &write, ctx);
        }
        self.waiting.push_back((ctx.stable().log.len(), id));
        self.acknowledge(params, ctx);
        if self.waiting.len() == 1 && params.wait_max > Ns::ZERO {
            ctx.set_timer_after(Timer::WaitMax, params.wait_max);
        }
        send_log(true, ctx);
    }

    /// Returns the number of writes that at least `wait_for` replicas have confirmed, or `u64::MAX` if `wait_for` is 0.
    fn confirmed(&self, params: &Params) -> u64 {
        let Some(place) = usize::from(params.wait_for).checked_sub(1) else { return u64::MAX };
        self.replicas.values().map(|(confirmed, _)| *confirmed).sorted().nth_back(place).unwrap_or(0)
    }

    fn confirmers(&self, index: u64) -> impl Iterator<Item = &NodeId> {
        self.replicas
            .iter()
            .filter(move |(_, (confirmed, _))| *confirmed >= index)
            .map(|(replica, _)| replica)
    }

    /// Says which replicas have confirmed the write at `index`.
    fn copies(&self, params: &Params, index: u64) -> String {
        let replicas = self.confirmers(index).collect_vec();
        if replicas.is_empty() {
            return "no replica has confirmed it".to_owned();
        }

        let has = agreeing(replicas.len(), "has", "have");
        let done = if params.wait_applied { "applied" } else { "received" };
        format!("{} {has} {done} it", servers(replicas))
    }

    fn acknowledge(&mut self, params: &Params, ctx: &mut Ctx<'_, Failover>) {
        let me = ctx.me();
        let before = self.waiting.len();
        let epoch = ctx.stable().log.epoch;
        let confirmed = if self.is_degraded { u64::MAX } else { self.confirmed(params) };
        while let Some(&(index, id)) = self.waiting.get(0).filter(|(index, _)| *index <= confirmed) {
            self.waiting.pop_front();
            ctx.send(id.client, Msg::Answer(Answer { id, ret: Ret::Ok, version: Some((epoch, index)) }));

            let entry = ctx
                .is_inspected()
                .then(|| ctx.stable().log.entries.get(index as usize - 1).text_or("a write"));
            let text = || {
                format!(
                    "{me} acknowledges {}: {}",
                    entry.as_deref().unwrap_or_default(),
                    self.copies(params, index)
                )
            };
            ctx.note(|| text() + ".");
            ctx.headline(Rank::Step, ("acknowledge", id), text);
        }

        if self.waiting.len() < before && params.wait_max > Ns::ZERO {
            if self.waiting.is_empty() {
                ctx.cancel(Timer::WaitMax);
            } else {
                ctx.set_timer_after(Timer::WaitMax, params.wait_max);
            }
        }
    }
}

fn announce_wait(params: &Params, id: OpId, write: &str, ctx: &mut Ctx<'_, Failover>) {
    let me = ctx.me();
    let replicas = || counted(params.wait_for, "replica");
    let verb = if params.wait_applied { "apply" } else { "receive" };

    ctx.note(|| format!("{me} logs {write}, and waits for {} to {verb} it.", replicas()));
    ctx.headline(Rank::Step, ("wait", id), || match params.wait_max {
        Ns::ZERO => format!("{me} waits for {}: to {verb} {write}", replicas()),
        limit => format!("{me} waits for {}: at most {limit}", replicas()),
    });
}

fn send_log(is_new: bool, ctx: &mut Ctx<'_, Failover>) {
    for peer in ctx.peers() {
        ctx.send(peer, Msg::Copy(ctx.stable().log.clone(), is_new));
    }
}
