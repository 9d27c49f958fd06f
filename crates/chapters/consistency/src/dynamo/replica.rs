//! The replica role: storage, hinted handoff and anti-entropy.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::Ctx;
use lightcone_sim::sorted::Map;
use lightcone_sim::time::Ns;

use super::coordinator::ring;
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
            keep(params, key, written, *home, ctx);
            ctx.send(from, Msg::Stored(*id));
        }
        Msg::Read(id, key) => ctx.send(from, Msg::Value(*id, newest(key, ctx))),
        Msg::Repair { key, written, home } => keep(params, key, written, *home, ctx),
        Msg::HandOver(key, written) => {
            keep(params, key, written, me, ctx);
            ctx.send(from, Msg::Taken(key.clone(), written.stamp));
        }
        Msg::Taken(key, stamp) => {
            let hint = (from, key.clone());
            if ctx.stable().hints.get(&hint).is_some_and(|kept| kept.stamp == *stamp) {
                ctx.note(|| format!("{from} has its copy of {key}, so {me} deletes the hint."));
                ctx.persist(|disk| {
                    disk.hints.remove(&hint);
                });
            }
        }
        Msg::Exchange(theirs) => {
            for (key, written) in theirs.iter() {
                keep(params, key, written, me, ctx);
            }
        }
        Msg::Hashes(theirs) => {
            let (below, leaves) = Trees::of(&ctx.stable().store, ctx.server_count()).differences(theirs);
            if below.is_empty() && leaves.is_empty() {
                ctx.note(|| format!("All hashes are equal: {me} and {from} have the same data."));
            }
            if !below.is_empty() {
                ctx.note(|| format!("The hashes differ, so {me} sends the next level of its Merkle tree."));
                ctx.send(from, Msg::Hashes(below));
            }
            if !leaves.is_empty() {
                let ours = at_leaves(&leaves, ctx);
                ctx.send(from, Msg::Differ(leaves, ours));
            }
        }
        Msg::Differ(leaves, theirs) => {
            let ours = at_leaves(leaves, ctx).into_iter();
            let ours: Map<EcoString, Written> =
                ours.filter(|(key, mine)| theirs.get(key).is_none_or(|other| other < mine)).collect();
            for (key, written) in theirs.iter() {
                keep(params, key, written, me, ctx);
            }
            if !ours.is_empty() {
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

/// Stores a version if it is newer: in the store if `home` is this server, otherwise as a hint.
pub(super) fn keep(
    params: &Params,
    key: &EcoString,
    written: &Written,
    home: NodeId,
    ctx: &mut Ctx<'_, Dynamo>,
) {
    let me = ctx.me();
    let is_mine = home == me;
    let hint = (home, key.clone());
    let had = if is_mine { ctx.stable().store.get(key) } else { ctx.stable().hints.get(&hint) };
    if had.is_some_and(|had| had >= written) {
        return ctx.note(|| format!("{me} already has {key}={}, or a newer version.", written.value));
    }
    if is_mine {
        return ctx.persist(|disk| {
            disk.store.insert(key.clone(), written.clone());
        });
    }
    ctx.note(|| format!("{me} keeps {key}={} as a hint for {home}, until {home} is back.", written.value));
    if ctx.stable().hints.is_empty() {
        ctx.set_timer_after(Timer::HandOver, params.retry);
    }
    ctx.persist(|disk| {
        disk.hints.insert(hint, written.clone());
    });
}

pub(super) fn on_timer(params: &Params, timer: Timer, ctx: &mut Ctx<'_, Dynamo>) {
    match timer {
        Timer::HandOver => {
            let hints = ctx.stable().hints.clone();
            for ((home, key), written) in &hints {
                ctx.send(*home, Msg::HandOver(key.clone(), written.clone()));
            }
            if !hints.is_empty() {
                ctx.set_timer_after(Timer::HandOver, params.retry);
            }
        }
        Timer::Exchange => {
            ctx.set_timer(Timer::Exchange, Ns(params.exchange.0 / 2), params.exchange);
            let peers = ctx.peers().collect_vec();
            let Some(&peer) = peers.get(ctx.pick(peers.len() as u64) as usize) else { return };
            let (servers, n) = (ctx.server_count(), usize::from(params.n));
            if params.merkle {
                let roots = Trees::of(&ctx.stable().store, servers).roots(ctx.me(), peer, params.n, servers);
                if !roots.is_empty() {
                    ctx.send(peer, Msg::Hashes(roots));
                }
                return;
            }
            let concerns = |key: &EcoString| ring(key, servers).take(n).any(|node| node == peer);
            let ours = ctx.stable().store.iter().filter(|(key, _)| concerns(key));
            let ours: Map<EcoString, Written> = ours.map(|(key, it)| (key.clone(), it.clone())).collect();
            if !ours.is_empty() {
                ctx.send(peer, Msg::Exchange(ours));
            }
        }
        Timer::Patience | Timer::Silent(_) => {}
    }
}
