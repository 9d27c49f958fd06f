//! The primary's role, and failover.

use ecow::EcoString;
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::register::{Answer, Op, Ret};
use lightcone_building_blocks::words::{self, TextOr};
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId};

use super::log::{Entry, Version};
use super::{BEAT, Backup, MISSED, Msg, Params, Replication, Timer, refuse};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Primary {
    /// For each backup: its acknowledged log length in this epoch, and its number of unanswered heartbeats.
    backups: Map<NodeId, (u64, u32)>,
    /// The log length that every backup has acknowledged. `u64::MAX` if there are no backups.
    pub(super) everywhere: u64,
    /// Deferred replies, each with the log index that all backups must reach first.
    pub(super) waiting: List<(u64, Answer<Version>)>,
}

/// Primaries rotate by epoch: A leads epoch 1, B epoch 2, and so on.
pub(super) fn primary_of(epoch: u32, servers: usize) -> NodeId {
    NodeId::server((epoch.saturating_sub(1) % servers.max(1) as u32) as u16)
}

impl Primary {
    pub(super) fn begin(ctx: &mut Ctx<'_, Backup>) -> Primary {
        let mut primary = Primary::default();
        primary.beat(ctx);
        primary.answer(ctx);
        primary
    }

    /// Takes over with the local log, in the next epoch that belongs to this server.
    pub(super) fn take_over(ctx: &mut Ctx<'_, Backup>) -> Primary {
        let me = ctx.me();
        let servers = ctx.server_count();
        let last = ctx.stable().log.epoch;
        let silent = primary_of(last, servers);
        let epoch =
            (last.saturating_add(1)..).find(|&epoch| primary_of(epoch, servers) == me).unwrap_or(last);

        ctx.note(|| {
            format!("{me} times out waiting for {silent}, and takes over as the primary of epoch {epoch}.")
        });
        ctx.persist(|disk| disk.log.epoch = epoch);
        ctx.headline(Rank::Turn, ("takeover", epoch), || {
            format!("{me} takes over: it presumes {silent} is down")
        });
        Primary::begin(ctx)
    }

    pub(super) fn away(&self) -> impl Iterator<Item = NodeId> {
        self.backups.iter().filter(|(_, (_, missed))| *missed >= MISSED).map(|(&node, _)| node)
    }

    pub(super) fn beat(&mut self, ctx: &mut Ctx<'_, Backup>) {
        for peer in ctx.peers() {
            self.backups.or_default(peer).1 += 1;
            ctx.send(peer, Msg::Copy(ctx.stable().log.clone(), false));
        }
        ctx.set_timer_after(Timer::Beat, BEAT);
    }

    pub(super) fn on_has(&mut self, from: NodeId, (epoch, count): Version, ctx: &mut Ctx<'_, Backup>) {
        let me = ctx.me();
        // Ignore acknowledgements from other epochs: the backup's log may have been replaced since.
        if epoch != ctx.stable().log.epoch {
            return ctx.note(|| format!("{me} ignores this acknowledgement: it is for epoch {epoch}."));
        }

        let (has, missed) = self.backups.or_default(from);
        let had = *has;
        *has = count.max(had);
        *missed = 0;

        if count > had {
            for (place, answer) in self.waiting.iter().filter(|(place, _)| (had + 1..=count).contains(place))
            {
                self.tell_wait(*place, answer.id, ctx);
            }
        }
        self.answer(ctx);
        ctx.note(|| format!("{me} hears from {from}, which has its log up to entry {count}."));
    }

    /// Counts this step toward the deferred reply to `id`, if a backup has yet to acknowledge the entry at `index`.
    fn tell_wait(&self, index: u64, id: OpId, ctx: &mut Ctx<'_, Backup>) {
        let me = ctx.me();
        let behind = || self.backups.iter().filter(|(_, (has, _))| *has < index).map(|(node, _)| node);
        if behind().next().is_some() {
            let entry = entry_text(index, ctx);
            let count = || Count::all_but(self.backups.keys().copied(), behind().copied());
            ctx.count(("answer", id), count, || {
                format!("{me} waits for {}: all must have {entry}", words::servers(behind()))
            });
        }
    }

    /// Sends the deferred replies whose entries have reached every backup.
    fn answer(&mut self, ctx: &mut Ctx<'_, Backup>) {
        let me = ctx.me();
        self.everywhere = self.backups.values().map(|(has, _)| *has).min().unwrap_or(u64::MAX);

        for (index, answer) in &std::mem::take(&mut self.waiting) {
            if *index > self.everywhere {
                self.waiting.push_back((*index, answer.clone()));
                continue;
            }

            let client = answer.id.client;
            let entry = entry_text(*index, ctx);
            ctx.note(|| format!("Every backup has {entry}, so {me} answers {client}."));
            ctx.send(client, Msg::Answer(answer.clone()));
            ctx.headline(Rank::Step, ("answer", answer.id), || match answer.ret {
                Ret::Ok => format!("{me} acknowledges {entry}: every backup has it"),
                _ => format!("{me} returns {entry}: every backup has it"),
            });
        }
    }

    pub(super) fn write(
        &mut self,
        params: &Params,
        id: OpId,
        (key, value): (&EcoString, &EcoString),
        ctx: &mut Ctx<'_, Backup>,
    ) {
        let me = ctx.me();
        let is_sync = params.replication == Replication::Sync;
        if let Some(away) = self.away().next().filter(|_| is_sync) {
            let why = format!("{away} does not answer, and all must have it");
            ctx.note(|| format!("{me} refuses {key}={value}: {why}."));
            refuse(id, &Op::Put(key.clone(), value.clone()), why, ctx);
            return ctx.headline(Rank::Turn, "refusal", || {
                format!("{me} refuses {key}={value}: {away} does not answer")
            });
        }

        let epoch = ctx.stable().log.epoch;
        ctx.persist(|disk| {
            disk.asked.insert(id);
            disk.log.entries.push_back(Entry { epoch, key: key.clone(), value: value.clone() });
        });

        let index = ctx.stable().log.len();
        let answer = Answer { id, ret: Ret::Ok, version: Some((epoch, index)) };
        if is_sync {
            ctx.note(|| {
                format!("{me} logs {key}={value}, and holds its answer back until every backup has it.")
            });
            self.tell_wait(index, id, ctx);
            self.waiting.push_back((index, answer));
        } else {
            ctx.note(|| format!("{me} logs {key}={value}, and acknowledges it before the backups have it."));
            ctx.send(id.client, Msg::Answer(answer));
            ctx.headline(Rank::Step, ("answer", id), || {
                format!("{me} acknowledges {key}={value}: no backup has it yet")
            });
        }

        for peer in ctx.peers() {
            ctx.send(peer, Msg::Copy(ctx.stable().log.clone(), true));
        }
        self.answer(ctx);
    }

    pub(super) fn read(&mut self, params: &Params, id: OpId, key: &EcoString, ctx: &mut Ctx<'_, Backup>) {
        let me = ctx.me();
        let answer = ctx.stable().log.read(id, key);
        let index = answer.version.map_or(0, |(_, index)| index);
        if params.replication == Replication::Async || index <= self.everywhere {
            ctx.note(|| format!("{me} acts as the primary, and answers {key}={} from its log.", answer.ret));
            return ctx.send(id.client, Msg::Answer(answer));
        }

        if self.away().next().is_some() {
            let why = "not every backup has what I would tell".to_owned();
            ctx.note(|| {
                format!("{me} refuses the read: a backup is silent, and not all have {key}={}.", answer.ret)
            });
            return refuse(id, &Op::Get(key.clone()), why, ctx);
        }

        ctx.note(|| format!("{me} delays the read until every backup has {key}={}.", answer.ret));
        self.tell_wait(index, id, ctx);
        self.waiting.push_back((index, answer));
    }
}

/// The log's entry at `position`, from 1, as text. Empty unless the step is inspected.
fn entry_text(position: u64, ctx: &Ctx<'_, Backup>) -> String {
    let index = position.checked_sub(1).filter(|_| ctx.is_inspected());
    index.and_then(|index| ctx.stable().log.entries.get(index as usize)).text_or("")
}
