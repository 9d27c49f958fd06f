//! A server's database, and how it acquires writes.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_kit::register::{Op, Ret};
use lightcone_kit::tree::TreeSet;
use lightcone_kit::words::JoinOr;
use lightcone_sim::ids::NodeId;
use lightcone_sim::pictures::{Item, Picture};
use lightcone_sim::protocol::{Ctx, View};
use lightcone_sim::sorted::Map;

use super::{Msg, RequestId, Session};

/// A version vector. An entry `(server, n)` stands for the first n writes that `server` accepted.
pub type Vector = Map<NodeId, u32>;

fn has_all(vector: &Vector, other: &Vector) -> bool {
    other.iter().all(|(server, count)| vector.get(server).is_some_and(|has| has >= count))
}

pub(super) fn join(vector: &mut Vector, other: &Vector) {
    for (&server, &count) in other {
        let has = vector.or_default(server);
        *has = count.max(*has);
    }
}

/// A write's ID (the paper's *WID*). The derived ordering is the write order on all servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Wid {
    /// The accepting server's Lamport time.
    pub clock: u64,
    pub server: NodeId,
    /// The accepting server's sequence number, from 1.
    pub number: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Database {
    clock: u64,
    /// The writes that this database reflects.
    pub(super) has: Vector,
    registers: Map<EcoString, (Wid, EcoString)>,
    /// The write requests already executed or refused, to detect duplicates.
    settled: TreeSet<RequestId>,
}

impl Database {
    pub(super) fn picture(&self) -> Picture {
        let register = |(key, (wid, value)): (&EcoString, &(Wid, EcoString))| {
            Item::new(format!("{key}={value}")).version(format!("{}.{}", wid.clock, wid.server))
        };
        Picture::set("store", self.registers.iter().map(register))
    }

    pub(super) fn view(&self) -> View {
        let view = View::default().durable("has", in_words(&self.has));
        let register = |view: View, (key, (wid, value)): (&EcoString, &(Wid, EcoString))| {
            view.durable("register", format!("{key}={value}, at {}.{}", wid.clock, wid.server))
        };
        self.registers.iter().fold(view, register)
    }
}

pub(super) fn dots(vector: &Vector) -> impl Iterator<Item = Item> {
    vector.iter().map(|(server, count)| Item::new(format!("{server}:{count}")))
}

pub(super) fn in_words(vector: &Vector) -> String {
    let counts = vector.iter().map(|(server, count)| format!("{server}'s first {count}"));
    counts.join_or(", ", "nothing")
}

pub(super) fn serve(from: NodeId, which: RequestId, (op, needs): (&Op, &Vector), ctx: &mut Ctx<'_, Session>) {
    let me = ctx.me();
    let is_write = matches!(op, Op::Put(..));
    if is_write && ctx.stable().settled.contains(&which) {
        return ctx.note(|| format!("{me} ignores the duplicate write."));
    }
    let had = ctx.stable().has.clone();
    if !has_all(&had, needs) {
        ctx.note(|| {
            format!("{me} is behind: it has {}, and the session needs {}.", in_words(&had), in_words(needs))
        });
        if is_write {
            ctx.persist(|database| {
                database.settled.insert(which);
            });
        }
        return ctx.send(from, Msg::Behind(which));
    }
    let (ret, wid) = match op {
        Op::Get(key) => {
            let (wid, value) = ctx.stable().registers.get(key).cloned().unzip();
            (Ret::Value(value), wid)
        }
        Op::Put(key, value) => {
            let server = me;
            let number = had.get(&server).map_or(0, |count| *count) + 1;
            let wid = Wid { clock: ctx.stable().clock + 1, server, number };
            ctx.persist(|database| {
                database.clock = wid.clock;
                database.has.insert(server, number);
                database.registers.insert(key.clone(), (wid, value.clone()));
                database.settled.insert(which);
            });
            (Ret::Ok, Some(wid))
        }
    };
    ctx.send(from, Msg::Done(which, ret, wid, had));
}

pub(super) fn gossip(ctx: &mut Ctx<'_, Session>) {
    let peers = ctx.peers().collect_vec();
    let all = Database { settled: TreeSet::new(), ..ctx.stable().clone() };
    if let Some(&peer) = peers.get(ctx.pick(peers.len() as u64) as usize).filter(|_| all.clock > 0) {
        ctx.send(peer, Msg::All(all));
    }
}

/// Merges another server's database atomically, keeping the latest write of each key.
pub(super) fn merge(theirs: &Database, ctx: &mut Ctx<'_, Session>) {
    if has_all(&ctx.stable().has, &theirs.has) {
        return;
    }
    ctx.persist(|database| {
        database.clock = database.clock.max(theirs.clock);
        join(&mut database.has, &theirs.has);
        for (key, (wid, value)) in &theirs.registers {
            if database.registers.get(key).is_none_or(|(had, _)| had < wid) {
                database.registers.insert(key.clone(), (*wid, value.clone()));
            }
        }
    });
}
