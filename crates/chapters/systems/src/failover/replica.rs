//! A replica copies and applies the primary's log, and takes part in an election when the primary falls silent.

use lightcone_consistency::backup::log::{Log, Version};
use lightcone_kit::list::List;
use lightcone_kit::register::{self, Answer, Ret};
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::{Ctx, Event};
use lightcone_sim::sorted::Set;
use lightcone_sim::time::Ns;

use super::{Disk, Failover, Msg, Op, Timer, Variant, read};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The number of writes that are visible to reads.
    pub(super) applied: u64,
    is_applying: bool,
    misses_primary: bool,
    /// The epoch that this replica is a candidate for, and the votes received.
    candidacy: Option<(u32, Set<NodeId>)>,
    /// Whether this replica keeps writes that the primary lacks, and so cannot follow it.
    pub(super) has_diverged: bool,
}

impl Replica {
    pub(super) fn begin(protocol: &Failover, ctx: &mut Ctx<'_, Failover>) -> Replica {
        ctx.set_timer_after(Timer::Silence, protocol.params.down_after);
        Replica { applied: ctx.stable().log.len(), ..Replica::default() }
    }

    /// Returns the epoch that this replica has won, unless it has since moved to a later epoch.
    pub(super) fn elected(&self, protocol: &Failover, disk: &Disk) -> Option<u32> {
        let (epoch, votes) = self.candidacy.as_ref()?;
        (votes.len() >= protocol.majority() && *epoch >= disk.epoch).then_some(*epoch)
    }

    pub(super) fn on(
        &mut self,
        protocol: &Failover,
        event: Event<'_, Failover>,
        ctx: &mut Ctx<'_, Failover>,
    ) {
        match event {
            Event::Message { from, msg } => match msg {
                Msg::Ask(id, op) => self.on_call(protocol, from, *id, op, ctx),
                Msg::Copy(log, _) => self.on_copy(protocol, log, ctx),
                Msg::Elect(epoch, reach) => self.on_elect(protocol, from, *epoch, *reach, ctx),
                Msg::Vote(epoch) => {
                    if let Some((_, votes)) = self.candidacy.as_mut().filter(|(wanted, _)| wanted == epoch) {
                        votes.insert(from);
                    }
                }
                _ => {}
            },
            Event::Timer(Timer::Silence) => self.on_silence(protocol, ctx),
            Event::Timer(Timer::Apply) => {
                (self.applied, self.is_applying) = ((self.applied + 1).min(ctx.stable().log.len()), false);
                self.apply_and_confirm(protocol, ctx);
            }
            _ => {}
        }
    }

    fn on_call(&self, protocol: &Failover, from: NodeId, id: OpId, op: &Op, ctx: &mut Ctx<'_, Failover>) {
        let primary = protocol.primary_of(ctx.stable().epoch);
        if let Op::Register(register::Op::Get(key)) = op {
            ctx.send(id.client, read(&ctx.stable().log, self.applied, id, key));
        } else if ctx.stable().taken.contains(&id) {
            let me = ctx.me();
            ctx.note(|| format!("{me} has handled this write before, and ignores the duplicate."));
        } else if from.is_client() && primary != ctx.me() {
            if *op != Op::Tally {
                ctx.persist(|disk| {
                    disk.taken.insert(id);
                });
            }
            ctx.send(primary, Msg::Ask(id, op.clone()));
        } else {
            // Report an unknown outcome, not a refusal: a duplicate of the request may have reached a primary.
            ctx.send(id.client, Msg::Answer(Answer { id, ret: Ret::NoAnswer, version: None }));
        }
    }

    fn on_copy(&mut self, protocol: &Failover, log: &Log, ctx: &mut Ctx<'_, Failover>) {
        let (me, params, own) = (ctx.me(), &protocol.params, ctx.stable().log.clone());
        (self.misses_primary, self.candidacy) = (false, None);
        ctx.set_timer_after(Timer::Silence, params.down_after);
        if log.epoch > own.epoch {
            let common = own.entries.iter().zip(&log.entries).take_while(|(one, other)| one == other).count();
            let is_ahead = common < own.entries.len();
            self.has_diverged = is_ahead && !params.discard;
            if self.has_diverged {
                return ctx
                    .note(|| format!("{me} has writes that the primary lacks, and refuses to follow."));
            }
            if is_ahead {
                ctx.note(|| format!("{me} discards the writes that the new primary lacks."));
            }
            self.applied = self.applied.min(common as u64);
            ctx.persist(|disk| {
                disk.log.clone_from(log);
                if is_ahead {
                    disk.discarded = List::new();
                    own.entries.iter().skip(common).for_each(|entry| disk.discarded.push_back(entry.clone()));
                }
            });
        } else if log.reach() > own.reach() {
            ctx.persist(|disk| disk.log.clone_from(log));
        }
        self.apply_and_confirm(protocol, ctx);
    }

    fn apply_and_confirm(&mut self, protocol: &Failover, ctx: &mut Ctx<'_, Failover>) {
        let (apply, (epoch, received)) = (protocol.params.apply, ctx.stable().log.reach());
        if apply == Ns::ZERO {
            self.applied = received;
        } else if self.applied < received && !self.is_applying {
            self.is_applying = true;
            ctx.set_timer_after(Timer::Apply, apply);
        }
        ctx.send(protocol.primary_of(epoch), Msg::Has(epoch, received, self.applied));
    }

    /// Handles a timeout on the primary. If the next epoch belongs to this replica, it asks for votes at once.
    /// Otherwise it waits for a second, random timeout.
    fn on_silence(&mut self, protocol: &Failover, ctx: &mut Ctx<'_, Failover>) {
        let (me, known, wait) = (ctx.me(), ctx.stable().epoch, protocol.params.down_after);
        let epoch = (known + 1..).find(|&epoch| protocol.primary_of(epoch) == me).unwrap_or(known);
        if self.misses_primary || epoch == known + 1 {
            self.candidacy = Some((epoch, [me].into_iter().collect()));
            for peer in ctx.peers() {
                ctx.send(peer, Msg::Elect(epoch, ctx.stable().log.reach()));
            }
        }
        self.misses_primary = true;
        ctx.set_timer(Timer::Silence, Ns(wait.0 / 2), wait);
    }

    fn on_elect(
        &self,
        protocol: &Failover,
        from: NodeId,
        epoch: u32,
        reach: Version,
        ctx: &mut Ctx<'_, Failover>,
    ) {
        let me = ctx.me();
        if !self.misses_primary {
            return ctx.note(|| format!("{me} does not vote: it has heard from the primary lately."));
        }
        if reach < ctx.stable().log.reach() && protocol.params.variant != Variant::PromoteAny {
            return ctx.note(|| format!("{me} does not vote: its log is further than {from}'s."));
        }
        ctx.persist(|disk| disk.epoch = epoch);
        ctx.send(from, Msg::Vote(epoch));
        // Give the candidate time to win before competing with it.
        let wait = protocol.params.down_after;
        ctx.set_timer(Timer::Silence, wait, wait + wait);
    }
}
