//! The replica role: storage, hinted handoff and anti-entropy.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId, Ns};

use super::coordinator::ring;
use super::facts::ReplicaFact as Fact;
use super::merkle::{Place, Trees};
use super::{Dynamo, Msg, Params, Timer, Written};

pub(super) fn boot(params: &Params, ctx: &mut Ctx<'_, Dynamo>) {
    if params.exchange > Ns::ZERO {
        ctx.set_timer(Timer::Exchange, Ns(params.exchange.0 / 2), params.exchange);
    }
    if !ctx.stable().hints.is_empty() {
        ctx.set_timer_after(Timer::HandOver, params.retry);
    }
}

pub(super) fn on_message(params: &Params, from: NodeId, msg: &Msg, ctx: &mut Ctx<'_, Dynamo>) {
    let me = ctx.me();
    match msg {
        Msg::Write { id, key, written, home } => {
            write(params, key, written, *home, ctx);
            ctx.report(Fact::Acknowledges);
            ctx.send(from, Msg::Stored(*id));
        }
        Msg::Read(id, key) => {
            let newest = newest(key, ctx);
            ctx.report(Fact::TellsValue { key, newest: newest.as_ref() });
            ctx.send(from, Msg::Value(*id, newest));
        }
        Msg::Repair { key, written, home } => repair(params, key, written, *home, ctx),
        Msg::HandOver(key, written) => {
            ctx.report(Fact::TakesHandoff);
            let is_new = keep(params, key, written, me, ctx);
            ctx.report(Fact::HasTakenHandoff { from, key, written, is_new });
            ctx.send(from, Msg::Taken(key.clone(), written.stamp));
        }
        Msg::Taken(key, stamp) => {
            let hint = (from, key.clone());
            if ctx.stable().hints.get(&hint).is_none_or(|kept| kept.stamp != *stamp) {
                return ctx.report(Fact::LacksHint { key });
            }

            ctx.report(Fact::DeletesHint { from, key });
            ctx.persist(|disk| {
                disk.hints.remove(&hint);
            });
        }
        Msg::Exchange(theirs) => merge(params, from, theirs, ctx),
        Msg::Hashes(theirs) => {
            let (below, leaves) = Trees::of(&ctx.stable().store, ctx.server_count()).differences(theirs);
            if below.is_empty() && leaves.is_empty() {
                ctx.report(Fact::Agrees { from });
            }
            if !below.is_empty() {
                ctx.report(Fact::SendsNextLevel);
                ctx.send(from, Msg::Hashes(below));
            }
            if !leaves.is_empty() {
                ctx.report(Fact::SendsLeaves);
                let ours = at_leaves(&leaves, ctx);
                ctx.send(from, Msg::Differ(leaves, ours));
            }
        }
        Msg::Differ(leaves, theirs) => {
            let ours = at_leaves(leaves, ctx).into_iter();
            let ours: Map<EcoString, Written> =
                ours.filter(|(key, mine)| theirs.get(key).is_none_or(|other| other < mine)).collect();
            merge(params, from, theirs, ctx);
            if !ours.is_empty() {
                ctx.report(Fact::SendsNewer { from, ours: &ours });
                ctx.send(from, Msg::Exchange(ours));
            }
        }
        Msg::Ask(..) | Msg::Answer(_) | Msg::Stored(_) | Msg::Value(..) => {}
    }
}

fn at_leaves(leaves: &[Place], ctx: &Ctx<'_, Dynamo>) -> Map<EcoString, Written> {
    let servers = ctx.server_count();
    let there = ctx.stable().store.iter().filter(|(key, _)| leaves.contains(&Place::of(key, servers)));
    there.map(|(key, written)| (key.clone(), written.clone())).collect()
}

pub(super) fn newest(key: &EcoString, ctx: &Ctx<'_, Dynamo>) -> Option<Written> {
    let kept = ctx.stable().hints.iter().filter(|((_, kept), _)| kept == key).map(|(_, written)| written);
    kept.chain(ctx.stable().store.get(key)).max().cloned()
}

/// Stores a coordinator's write, as the replica `home` or as its stand-in.
pub(super) fn write(
    params: &Params,
    key: &EcoString,
    written: &Written,
    home: NodeId,
    ctx: &mut Ctx<'_, Dynamo>,
) {
    let me = ctx.me();
    if keep(params, key, written, home, ctx) && home != me {
        ctx.report(Fact::StandsIn { home, key, written });
    }
}

/// Stores the latest version that a read has found.
pub(super) fn repair(
    params: &Params,
    key: &EcoString,
    written: &Written,
    home: NodeId,
    ctx: &mut Ctx<'_, Dynamo>,
) {
    if keep(params, key, written, home, ctx) {
        ctx.report(Fact::IsRepaired { key, written });
    }
}

/// Stores the versions of `from` that are newer, in anti-entropy.
fn merge(params: &Params, from: NodeId, theirs: &Map<EcoString, Written>, ctx: &mut Ctx<'_, Dynamo>) {
    let me = ctx.me();
    let mut first = None;
    let mut count = 0;
    for (key, written) in theirs.iter() {
        if keep(params, key, written, me, ctx) {
            first.get_or_insert((key, written));
            count += 1;
        }
    }

    if let Some((key, written)) = first {
        ctx.report(Fact::HasMerged { from, key, written, count });
    }
}

/// Stores a version if it is newer: in the store if `home` is this server, otherwise as a hint. Returns whether it was
/// newer.
fn keep(
    params: &Params,
    key: &EcoString,
    written: &Written,
    home: NodeId,
    ctx: &mut Ctx<'_, Dynamo>,
) -> bool {
    let me = ctx.me();
    let is_mine = home == me;
    let hint = (home, key.clone());
    let had = if is_mine { ctx.stable().store.get(key) } else { ctx.stable().hints.get(&hint) };
    let is_newer = had.is_none_or(|had| had < written);
    let own = had.map(|had| had.stamp);
    if !is_newer {
        ctx.report(Fact::KeepsOwn { key, written, own });
        return false;
    }

    if is_mine {
        ctx.report(Fact::Stores { key, written, own });
        ctx.persist(|disk| {
            disk.store.insert(key.clone(), written.clone());
        });
        return true;
    }

    ctx.report(Fact::StoresHint { home, key, written, own });
    if ctx.stable().hints.is_empty() {
        ctx.set_timer_after(Timer::HandOver, params.retry);
    }
    ctx.persist(|disk| {
        disk.hints.insert(hint, written.clone());
    });
    true
}

pub(super) fn on_timer(params: &Params, timer: Timer, ctx: &mut Ctx<'_, Dynamo>) {
    match timer {
        Timer::HandOver => {
            let hints = ctx.stable().hints.clone();
            for ((home, key), written) in &hints {
                ctx.report(Fact::HandsOver { home: *home, key, written });
                ctx.send(*home, Msg::HandOver(key.clone(), written.clone()));
            }
            if hints.is_empty() {
                ctx.report(Fact::HasNoHints);
            } else {
                ctx.set_timer_after(Timer::HandOver, params.retry);
            }
        }
        Timer::Exchange => {
            ctx.set_timer(Timer::Exchange, Ns(params.exchange.0 / 2), params.exchange);
            let peers = ctx.peers().collect_vec();
            let Some(&peer) = peers.get(ctx.pick(peers.len() as u64) as usize) else { return };
            ctx.report(Fact::PicksPeer { peer });

            let servers = ctx.server_count();
            if params.merkle {
                let roots = Trees::of(&ctx.stable().store, servers).roots(ctx.me(), peer, params.n, servers);
                if !roots.is_empty() {
                    ctx.send(peer, Msg::Hashes(roots));
                }
                return;
            }

            let concerns =
                |key: &EcoString| ring(key, servers).take(params.n.into()).any(|node| node == peer);
            let ours = ctx.stable().store.iter().filter(|(key, _)| concerns(key));
            let ours: Map<EcoString, Written> = ours.map(|(key, it)| (key.clone(), it.clone())).collect();
            if !ours.is_empty() {
                ctx.send(peer, Msg::Exchange(ours));
            }
        }
        Timer::Patience | Timer::Silent(_) => {}
    }
}
