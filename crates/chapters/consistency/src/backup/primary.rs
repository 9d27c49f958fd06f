//! The primary's role, and failover.

use ecow::EcoString;
use lightcone_kit::list::List;
use lightcone_kit::register::{Answer, Op, Ret};
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;
use lightcone_sim::sorted::Map;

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
        let (me, servers, last) = (ctx.me(), ctx.server_count(), ctx.stable().log.epoch);
        let epoch =
            (last.saturating_add(1)..).find(|&epoch| primary_of(epoch, servers) == me).unwrap_or(last);
        ctx.note(|| {
            format!("{me} hears nothing from {}, and takes over as the primary.", primary_of(last, servers))
        });
        ctx.persist(|disk| disk.log.epoch = epoch);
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
        // Ignore acknowledgements from other epochs: the backup's log may have been replaced since.
        if epoch == ctx.stable().log.epoch {
            let (has, missed) = self.backups.or_default(from);
            (*has, *missed) = (count.max(*has), 0);
            self.answer(ctx);
        }
    }

    /// Sends the deferred replies whose entries have reached every backup.
    fn answer(&mut self, ctx: &mut Ctx<'_, Backup>) {
        self.everywhere = self.backups.values().map(|(has, _)| *has).min().unwrap_or(u64::MAX);
        for (place, answer) in &std::mem::take(&mut self.waiting) {
            match *place <= self.everywhere {
                true => ctx.send(answer.id.client, Msg::Answer(answer.clone())),
                false => self.waiting.push_back((*place, answer.clone())),
            }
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
            return refuse(id, &Op::Put(key.clone(), value.clone()), why, ctx);
        }
        let epoch = ctx.stable().log.epoch;
        ctx.persist(|disk| {
            disk.asked.insert(id);
            disk.log.entries.push_back(Entry { epoch, key: key.clone(), value: value.clone() });
        });
        let place = ctx.stable().log.len();
        let answer = Answer { id, ret: Ret::Ok, version: Some((epoch, place)) };
        if is_sync {
            ctx.note(|| format!("{me} acknowledges the write when every backup has it."));
            self.waiting.push_back((place, answer));
        } else {
            ctx.note(|| format!("{me} acknowledges the write before the backups have it."));
            ctx.send(id.client, Msg::Answer(answer));
        }
        for peer in ctx.peers() {
            ctx.send(peer, Msg::Copy(ctx.stable().log.clone(), true));
        }
        self.answer(ctx);
    }

    pub(super) fn read(&mut self, params: &Params, id: OpId, key: &EcoString, ctx: &mut Ctx<'_, Backup>) {
        let me = ctx.me();
        let answer = ctx.stable().log.read(id, key);
        let place = answer.version.map_or(0, |(_, place)| place);
        if params.replication == Replication::Async || place <= self.everywhere {
            return ctx.send(id.client, Msg::Answer(answer));
        }
        if self.away().next().is_some() {
            let why = "not every backup has what I would tell".to_owned();
            return refuse(id, &Op::Get(key.clone()), why, ctx);
        }
        ctx.note(|| format!("{me} delays the read until every backup has the value."));
        self.waiting.push_back((place, answer));
    }
}
