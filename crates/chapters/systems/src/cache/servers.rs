//! The cache and the database. They never talk to each other.

use ecow::EcoString;
use lightcone_kit::tree::TreeMap;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::{Ctx, Event};
use lightcone_sim::time::Ns;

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
        let (from, Msg { call, key, body }) = match event {
            Event::Message { from, msg } => (from, msg),
            Event::Timer(Timer::Expire(key)) => {
                self.slots.remove(&key);
                return;
            }
            Event::Timer(_) | Event::Op { .. } => return,
        };
        let body = match body {
            Body::Get => self.get(params, key, ctx),
            Body::Set(value, token) => {
                let is_leased = token.is_some_and(|token| self.slots.get(key) == Some(&Slot::Leased(token)));
                if params.leases && !is_leased {
                    let me = ctx.me();
                    return ctx
                        .note(|| format!("{me} rejects the set: {from} holds no valid lease on {key}."));
                }
                return self.fill(params, key, value.clone(), ctx);
            }
            Body::Replace(value) => {
                self.fill(params, key, Some(value.clone()), ctx);
                Body::Done
            }
            Body::Delete => {
                self.slots.remove(key);
                ctx.cancel(Timer::Expire(key.clone()));
                Body::Done
            }
            _ => return,
        };
        ctx.send(from, Msg { call: *call, key: key.clone(), body });
    }

    fn get(&mut self, params: &Params, key: &EcoString, ctx: &mut Ctx<'_, Cache>) -> Body {
        self.gets += 1;
        match self.slots.get(key) {
            Some(Slot::Filled(value)) => {
                self.hits += 1;
                Body::Hit(value.clone())
            }
            Some(Slot::Leased(_)) => Body::Wait,
            None if params.leases => {
                ctx.persist(|disk| disk.token += 1);
                let token = ctx.stable().token;
                self.slots.insert(key.clone(), Slot::Leased(token));
                ctx.set_timer_after(Timer::Expire(key.clone()), LEASE);
                Body::Miss(Some(token))
            }
            None => Body::Miss(None),
        }
    }

    fn fill(&mut self, params: &Params, key: &EcoString, value: Value, ctx: &mut Ctx<'_, Cache>) {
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
                if !ctx.stable().writes.contains(call) {
                    ctx.persist(|disk| {
                        disk.writes.insert(*call);
                        disk.rows.insert(key.clone(), value.clone());
                    });
                }
                ctx.send(from, Msg { call: *call, key: key.clone(), body: Body::Written });
            }
            Event::Timer(Timer::Finish(call)) => {
                let Some(place) = self.backlog.iter().position(|(other, _)| *other == call) else { return };
                answer(call, self.backlog.remove(place).1, ctx);
                if let Some((next, _)) = self.backlog.get(usize::from(params.workers) - 1) {
                    ctx.set_timer_after(Timer::Finish(*next), params.query);
                }
            }
            _ => {}
        }
    }

    fn query(&mut self, params: &Params, call: OpId, key: &EcoString, ctx: &mut Ctx<'_, Cache>) {
        if self.backlog.iter().any(|(other, _)| *other == call) {
            return;
        }
        self.queries += 1;
        if params.query == Ns::ZERO {
            return answer(call, key.clone(), ctx);
        }
        if self.backlog.len() >= usize::from(params.backlog) {
            return ctx.send(call.client, Msg { call, key: key.clone(), body: Body::Overloaded });
        }
        self.backlog.push((call, key.clone()));
        if self.backlog.len() <= usize::from(params.workers) {
            ctx.set_timer_after(Timer::Finish(call), params.query);
        }
    }
}

fn answer(call: OpId, key: EcoString, ctx: &mut Ctx<'_, Cache>) {
    let body = Body::Row(ctx.stable().rows.get(&key).cloned());
    ctx.send(call.client, Msg { call, key, body });
}
