//! A server's database, and how it acquires writes.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::register::{Op, Ret};
use lightcone_building_blocks::tree::TreeSet;
use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::{Rank, View};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId};

use super::{Msg, RequestId, Session};

/// A version vector. An entry `(server, n)` stands for the first n writes that `server` accepted.
pub type Vector = Map<NodeId, u32>;

fn has_all(vector: &Vector, other: &Vector) -> bool {
    other.iter().all(|(server, count)| vector.get(server).is_some_and(|has| has >= count))
}

/// Names the last write of each server: `A's write 2, B's write 1`.
pub(super) fn last_writes<'a>(vector: impl IntoIterator<Item = (&'a NodeId, &'a u32)>) -> String {
    vector.into_iter().map(|(server, count)| format!("{server}'s write {count}")).join_or(", ", "nothing")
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
    /// Names the values of `other` that a merge takes: `x=1, y=2`, or `3 values`.
    fn news_in(&self, other: &Database) -> Option<String> {
        let newer = other
            .registers
            .iter()
            .filter(|(key, (wid, _))| self.registers.get(*key).is_none_or(|(had, _)| had < wid));
        let values = newer.map(|(key, (_, value))| format!("{key}={value}")).collect_vec();
        match values.len() {
            0 => None,
            1 | 2 => Some(values.join(", ")),
            count => Some(format!("{count} values")),
        }
    }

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
        return ctx.note(|| format!("{me} ignores the duplicate: it has already answered this write."));
    }

    let had = ctx.stable().has.clone();
    if !has_all(&had, needs) {
        let lacked = || {
            last_writes(
                needs.iter().filter(|(server, count)| had.get(*server).is_none_or(|has| has < *count)),
            )
        };
        ctx.note(|| {
            format!("{me} is behind, and refuses: it lacks {}, which the session requires.", lacked())
        });
        if is_write {
            ctx.persist(|database| {
                database.settled.insert(which);
            });
        }
        ctx.send(from, Msg::Behind(which));
        return ctx.headline(Rank::Turn, ("behind", which.0), || {
            format!("{me} refuses {from}: it lacks {}", lacked())
        });
    }

    let (ret, wid) = match op {
        Op::Get(key) => {
            let (wid, value) = ctx.stable().registers.get(key).cloned().unzip();
            ctx.note(|| {
                let reason = if needs.is_empty() {
                    "The session requires no write"
                } else {
                    "It has every write that the session requires"
                };
                format!(
                    "{me} answers {key}={} from its own copy. {reason}.",
                    value.as_deref().unwrap_or("nil")
                )
            });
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

            ctx.note(|| {
                format!("{me} stores {key}={value} with version {}.{me}, and answers at once.", wid.clock)
            });
            ctx.headline(Rank::Step, ("write", wid), || {
                format!("{me} accepts {key}={value}: with version {}.{me}", wid.clock)
            });
            (Ret::Ok, Some(wid))
        }
    };
    ctx.send(from, Msg::Done(which, ret, wid, had));
}

pub(super) fn gossip(ctx: &mut Ctx<'_, Session>) {
    let me = ctx.me();
    let peers = ctx.peers().collect_vec();
    let all = Database { settled: TreeSet::new(), ..ctx.stable().clone() };
    if let Some(&peer) = peers.get(ctx.pick(peers.len() as u64) as usize).filter(|_| all.clock > 0) {
        ctx.note(|| format!("{me} picks {peer} at random, and sends it all its data (anti-entropy)."));
        ctx.send(peer, Msg::All(all));
    } else {
        ctx.note(|| format!("{me} has nothing to pass on to another server."));
    }
}

/// Merges another server's database atomically, keeping the latest write of each key.
pub(super) fn merge(from: NodeId, theirs: &Database, ctx: &mut Ctx<'_, Session>) {
    let me = ctx.me();
    if has_all(&ctx.stable().has, &theirs.has) {
        return ctx.note(|| format!("{me} already has all the writes that {from} has."));
    }

    let news = if ctx.is_inspected() { ctx.stable().news_in(theirs) } else { None };
    ctx.persist(|database| {
        database.clock = database.clock.max(theirs.clock);
        join(&mut database.has, &theirs.has);
        for (key, (wid, value)) in &theirs.registers {
            if database.registers.get(key).is_none_or(|(had, _)| had < wid) {
                database.registers.insert(key.clone(), (*wid, value.clone()));
            }
        }
    });

    ctx.note(|| match &news {
        Some(news) => format!("{me} merges {from}'s data into its own, and takes {news}."),
        None => format!(
            "{me} merges {from}'s data, but keeps its own values: none of {from}'s has a higher version."
        ),
    });
    ctx.headline(Rank::Step, ("anti-entropy", &theirs.has), || match &news {
        Some(news) => format!("{me} learns {news}: anti-entropy from {from}"),
        None => format!("{me} keeps its values: {from}'s versions are no higher"),
    });
}
