//! The replica: it answers at once, and buffers writes that arrive before their dependencies.

use itertools::Itertools;
use lightcone_kit::register::{Op, Ret};
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::{Ctx, Event};
use lightcone_sim::stamp::version::Dot;

use super::{Causal, Conflict, Context, Disk, Msg, Params, Timer, Write, WriteId};

pub use crate::compat::causal_replica::*;

/// A client's request, delayed until the replica has its dependencies.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct WaitingRequest {
    client: NodeId,
    id: OpId,
    op: Op,
    pub context: Context,
}

pub(super) fn boot(params: &Params, ctx: &mut Ctx<'_, Causal>) {
    if !ctx.stable().unheard.is_empty() {
        ctx.set_timer_after(Timer::Resend, params.resend);
    }
}

pub(super) fn on(
    params: &Params,
    asked: &mut Vec<WaitingRequest>,
    event: Event<'_, Causal>,
    ctx: &mut Ctx<'_, Causal>,
) {
    let me = ctx.me();
    match event {
        Event::Message { from: client, msg: Msg::Ask(id, op, context) } => {
            let request = WaitingRequest { client, id: *id, op: op.clone(), context: context.clone() };
            match ctx.stable().applied.lacks(context).filter(|_| params.dependencies) {
                Some((_, key)) => {
                    ctx.note(|| {
                        format!(
                            "{client} must wait: it has seen a write of {key} that {me} does not have yet."
                        )
                    });
                    asked.push(request);
                }
                None => answer(params, request, ctx),
            }
        }
        Event::Message { from, msg: Msg::Replicate(write) } => {
            hear(params, write, ctx);
            ctx.send(from, Msg::Heard(write.id));
            let (now, later) = std::mem::take(asked)
                .into_iter()
                .partition(|request| ctx.stable().applied.lacks(&request.context).is_none());
            *asked = later;
            let now: Vec<WaitingRequest> = now;
            for request in now {
                answer(params, request, ctx);
            }
        }
        Event::Message { from, msg: Msg::Heard(id) } => heard(from, *id, ctx),
        Event::Timer(Timer::Resend) => {
            let unheard = ctx.stable().unheard.clone();
            for (write, peers) in unheard.values() {
                for &peer in peers {
                    ctx.send(peer, Msg::Replicate(write.clone()));
                }
            }
            if !unheard.is_empty() {
                ctx.set_timer_after(Timer::Resend, params.resend);
            }
        }
        _ => {}
    }
}

fn answer(
    params: &Params,
    WaitingRequest { client, id, op, context }: WaitingRequest,
    ctx: &mut Ctx<'_, Causal>,
) {
    let (key, value) = match op {
        Op::Put(key, value) => (key, value),
        Op::Get(key) => {
            let write = ctx.stable().store.get(&key);
            let (value, write) = (write.map(|write| write.value.clone()), write.map(|write| write.id));
            return ctx.send(client, Msg::Answer(id, Ret::Value(value), write));
        }
    };
    let me = ctx.me();
    if ctx.stable().taken.contains(&id) {
        return ctx.note(|| format!("{me} ignores the duplicate write."));
    }
    let disk = ctx.stable();
    let number = Dot { by: me, count: disk.applied.all.count(me) + 1 };
    let write = Write { id: number, time: disk.time + 1, key, value, after: context };
    let peers = ctx.peers().collect_vec();
    if ctx.stable().unheard.is_empty() && !peers.is_empty() {
        ctx.set_timer_after(Timer::Resend, params.resend);
    }
    ctx.persist(|disk| {
        disk.taken.insert(id);
        disk.apply(params, &write);
        if !peers.is_empty() {
            disk.unheard.insert(write.id, (write.clone(), peers.iter().copied().collect()));
        }
    });
    ctx.send(client, Msg::Answer(id, Ret::Ok, Some(write.id)));
    for peer in peers {
        ctx.send(peer, Msg::Replicate(write.clone()));
    }
}

/// Applies a replicated write and any that it unblocks, or buffers it if a dependency is missing (`put_after` and
/// `dep_check`, §4.3).
fn hear(params: &Params, write: &Write, ctx: &mut Ctx<'_, Causal>) {
    let me = ctx.me();
    let disk = ctx.stable();
    if disk.applied.has(write.id) || disk.waiting.contains_key(&write.id) {
        return ctx.note(|| format!("{me} already has {write}."));
    }
    if let Some((id, key)) = disk.applied.lacks(&write.after) {
        let is_kept = params.dependencies;
        let then = if is_kept { "hides it" } else { "shows it anyway" };
        ctx.note(|| {
            format!("{write} depends on a write of {key} ({id}) that {me} does not have yet. {me} {then}.")
        });
        if is_kept {
            return ctx.persist(|disk| {
                disk.waiting.insert(write.id, write.clone());
            });
        }
    }
    let mut disk = ctx.stable().clone();
    disk.apply(params, write);
    while let Some(next) = disk.ready() {
        disk.waiting.remove(&next.id);
        disk.apply(params, &next);
        ctx.note(|| format!("{me} has all dependencies of {next}, and shows it."));
    }
    ctx.persist(|now| *now = disk);
}

fn heard(peer: NodeId, id: WriteId, ctx: &mut Ctx<'_, Causal>) {
    if !ctx.stable().unheard.get(&id).is_some_and(|(_, peers)| peers.contains(&peer)) {
        return;
    }
    ctx.persist(|disk| {
        if let Some((_, peers)) = disk.unheard.get_mut(&id) {
            peers.remove(&peer);
            if peers.is_empty() {
                disk.unheard.remove(&id);
            }
        }
    });
    if ctx.stable().unheard.is_empty() {
        ctx.cancel(Timer::Resend);
    }
}

impl Disk {
    fn ready(&self) -> Option<Write> {
        self.waiting.values().find(|write| self.applied.lacks(&write.after).is_none()).cloned()
    }

    fn apply(&mut self, params: &Params, write: &Write) {
        self.time = self.time.max(write.time);
        self.applied.insert(write.id);
        let stays = |had: &Write| params.conflict == Conflict::Latest && had.version() > write.version();
        if !self.store.get(&write.key).is_some_and(stays) {
            self.store.insert(write.key.clone(), write.clone());
        }
    }
}
