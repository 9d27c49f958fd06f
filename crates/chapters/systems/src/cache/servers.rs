//! The cache and the database. They never talk to each other.

use ecow::EcoString;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, Event, Ns};

use super::describe::pair;
use super::{Body, Cache, Msg, Params, Timer, Value};

/// The duration of a lease. The paper's servers grant one token per key every 10 s.
const LEASE: Ns = Ns::s(1);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Slot {
    Filled(Value),
    Leased(u64),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Memcache {
    pub(super) slots: TreeMap<EcoString, Slot>,
    pub(super) gets: u64,
    pub(super) hits: u64,
}

impl Memcache {
    pub(super) fn on(&mut self, params: &Params, event: Event<'_, Cache>, ctx: &mut Ctx<'_, Cache>) {
        let me = ctx.me();
        let (from, Msg { call, key, body }) = match event {
            Event::Message { from, msg } => (from, msg),
            Event::Timer(Timer::Expire(key)) => {
                let Some(slot) = self.slots.remove(&key) else { return };
                let expired = || match &slot {
                    Slot::Filled(value) => format!("{} expires: its time to live is over", pair(&key, value)),
                    Slot::Leased(token) => format!("Lease {token} expires: nobody has set {key}"),
                };
                ctx.note(|| expired() + ".");
                return ctx.headline(Rank::Step, ("expire", &key, &slot), expired);
            }
            Event::Timer(_) | Event::Op { .. } => return,
        };

        let body = match body {
            Body::Get => self.get(params, *call, key, ctx),
            Body::Set(value, token) => {
                let is_leased = token.is_some_and(|token| self.slots.get(key) == Some(&Slot::Leased(token)));
                if params.leases && !is_leased {
                    ctx.headline(Rank::Turn, ("set", call), || {
                        format!("{me} rejects {}: {from} has no valid lease", pair(key, value))
                    });
                    return ctx
                        .note(|| format!("{me} rejects the set: {from} holds no valid lease on {key}."));
                }
                return self.fill(params, *call, key, value.clone(), ctx);
            }
            Body::Replace(value) => {
                self.fill(params, *call, key, Some(value.clone()), ctx);
                Body::Done
            }
            Body::Delete => {
                let slot = self.slots.remove(key);
                ctx.cancel(Timer::Expire(key.clone()));

                let deleted = || match &slot {
                    Some(Slot::Filled(value)) => {
                        format!("{me} deletes {}: for {from}, so the next read misses", pair(key, value))
                    }
                    Some(Slot::Leased(token)) => format!("{me} cancels lease {token}: {from} deletes {key}"),
                    None => format!("{from} deletes {key}: {me} did not have it"),
                };
                ctx.note(|| match &slot {
                    Some(Slot::Filled(value)) => {
                        format!("{me} deletes {}, so the next read misses.", pair(key, value))
                    }
                    _ => deleted() + ".",
                });
                ctx.headline(Rank::Step, ("delete", call), deleted);
                Body::Done
            }
            _ => return,
        };
        ctx.send(from, Msg { call: *call, key: key.clone(), body });
    }

    fn get(&mut self, params: &Params, call: OpId, key: &EcoString, ctx: &mut Ctx<'_, Cache>) -> Body {
        let me = ctx.me();
        let reader = call.client;

        self.gets += 1;
        match self.slots.get(key) {
            Some(Slot::Filled(value)) => {
                ctx.note(|| format!("{me} has {}, so the read is a hit.", pair(key, value)));
                ctx.headline(Rank::Step, ("hit", call), || {
                    format!("{reader} hits {}: {me} has it", pair(key, value))
                });
                self.hits += 1;
                Body::Hit(value.clone())
            }
            Some(Slot::Leased(token)) => {
                ctx.note(|| {
                    format!("{me} tells {reader} to wait: an earlier read has lease {token} on {key}.")
                });
                ctx.headline(Rank::Step, ("wait", key, token), || {
                    format!("{reader} has to wait for {key}: lease {token} is out")
                });
                Body::Wait
            }
            None if params.leases => {
                ctx.persist(|disk| disk.token += 1);
                let token = ctx.stable().token;
                self.slots.insert(key.clone(), Slot::Leased(token));
                ctx.set_timer_after(Timer::Expire(key.clone()), LEASE);

                ctx.note(|| format!("{me} lacks {key}, and grants {reader} lease {token} to fill it."));
                ctx.headline(Rank::Step, ("miss", call), || {
                    format!("{reader} misses {key}: {me} grants lease {token}")
                });
                Body::Miss(Some(token))
            }
            None => {
                ctx.note(|| format!("{me} lacks {key}, so the read is a miss."));
                ctx.headline(Rank::Step, ("miss", call), || {
                    format!("{reader} misses {key}: {me} does not have it")
                });
                Body::Miss(None)
            }
        }
    }

    fn fill(&mut self, params: &Params, call: OpId, key: &EcoString, value: Value, ctx: &mut Ctx<'_, Cache>) {
        let me = ctx.me();
        ctx.note(|| format!("{me} stores {} for later reads.", pair(key, &value)));
        ctx.headline(Rank::Step, ("set", call), || {
            format!("{me} stores {}: from {}", pair(key, &value), call.client)
        });

        self.slots.insert(key.clone(), Slot::Filled(value));
        match params.ttl {
            Ns::ZERO => ctx.cancel(Timer::Expire(key.clone())),
            ttl => ctx.set_timer_after(Timer::Expire(key.clone()), ttl),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Database {
    /// Unfinished queries, oldest first. The first `workers` of them are running.
    pub(super) backlog: Vec<(OpId, EcoString)>,
    pub(super) queries: u64,
}

impl Database {
    pub(super) fn on(&mut self, params: &Params, event: Event<'_, Cache>, ctx: &mut Ctx<'_, Cache>) {
        match event {
            Event::Message { msg: Msg { call, key, body: Body::Query }, .. } => {
                self.query(params, *call, key, ctx)
            }
            Event::Message { from, msg: Msg { call, key, body: Body::Write(value) } } => {
                let me = ctx.me();
                if ctx.stable().writes.contains(call) {
                    ctx.note(|| format!("{me} has already made this write, and only confirms it."));
                } else {
                    ctx.persist(|disk| {
                        disk.writes.insert(*call);
                        disk.rows.insert(key.clone(), value.clone());
                    });
                    ctx.note(|| format!("{me} writes {key}={value}. It does not tell the cache."));
                    ctx.headline(Rank::Step, ("write", call), || {
                        format!("{me} writes {key}={value}: the cache is not told")
                    });
                }
                ctx.send(from, Msg { call: *call, key: key.clone(), body: Body::Written });
            }
            Event::Timer(Timer::Finish(call)) => {
                let Some(index) = self.backlog.iter().position(|(other, _)| *other == call) else { return };
                answer(call, self.backlog.remove(index).1, ctx);
                if let Some((next, _)) = self.backlog.get(usize::from(params.workers) - 1) {
                    ctx.set_timer_after(Timer::Finish(*next), params.query);
                }
            }
            _ => {}
        }
    }

    fn query(&mut self, params: &Params, call: OpId, key: &EcoString, ctx: &mut Ctx<'_, Cache>) {
        let me = ctx.me();
        if self.backlog.iter().any(|(other, _)| *other == call) {
            return ctx.note(|| format!("{me} ignores the duplicate: it already has this query."));
        }

        self.queries += 1;
        if params.query == Ns::ZERO {
            return answer(call, key.clone(), ctx);
        }
        if self.backlog.len() >= usize::from(params.backlog) {
            ctx.note(|| format!("{me} refuses the query: its backlog of {} is full.", params.backlog));
            ctx.headline(Rank::Turn, "overload", || {
                format!("{me} refuses a query: its backlog of {} is full", params.backlog)
            });
            return ctx.send(call.client, Msg { call, key: key.clone(), body: Body::Overloaded });
        }

        self.backlog.push((call, key.clone()));
        if self.backlog.len() <= usize::from(params.workers) {
            ctx.note(|| format!("{me} starts the query for {key}, which takes {}.", params.query));
            ctx.set_timer_after(Timer::Finish(call), params.query);
        } else {
            ctx.note(|| {
                format!("{me} is busy, and puts the query at place {} of its backlog.", self.backlog.len())
            });
        }
    }
}

fn answer(call: OpId, key: EcoString, ctx: &mut Ctx<'_, Cache>) {
    let me = ctx.me();
    let value = ctx.stable().rows.get(&key).cloned();
    ctx.note(|| format!("{me} answers {}'s query with {}.", call.client, pair(&key, &value)));
    ctx.send(call.client, Msg { call, key, body: Body::Row(value) });
}
