//! The application server, which keeps the cache consistent with the database. Its calls can run concurrently.

use lightcone_building_blocks::register::{Op, PATIENCE, Ret};
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, Ns};

use super::describe::pair;
use super::{Body, Cache, Msg, Timer, Variant};

/// The delay before a reader retries when another reader holds the lease.
const LEASE_WAIT: Ns = Ns::ms(50);
const INVALID: &str = "invalid";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Phase {
    Get,
    /// Holds the lease token, if the cache granted one.
    Query(Option<u64>),
    Write,
    Invalidate,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Client {
    pub(super) calls: Map<OpId, (Op, Phase)>,
}

impl Client {
    pub(super) fn on(&mut self, cache: &Cache, event: Event<'_, Cache>, ctx: &mut Ctx<'_, Cache>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, .. } => {
                let phase = match op {
                    Op::Get(_) => {
                        ctx.set_timer_after(Timer::Patience(id), PATIENCE);
                        Phase::Get
                    }
                    Op::Put(..) if cache.is(Variant::DeleteFirst) => Phase::Invalidate,
                    Op::Put(..) => Phase::Write,
                };
                self.calls.insert(id, (op, phase));
                self.request(cache, id, phase, ctx);
            }
            Event::Message { msg, .. } => self.on_answer(cache, msg, ctx),
            Event::Timer(Timer::Patience(id)) => {
                ctx.note(|| format!("{me} has no value after {PATIENCE}, and gives up the read."));
                self.finish(id, Ret::NoAnswer, ctx);
            }
            // Never resend a database query: a reply to an earlier query could hold a value from before the reader's
            // lease.
            Event::Timer(Timer::Retry(id)) => match self.calls.get(&id) {
                Some((_, Phase::Query(_))) | None => {}
                Some(&(_, phase)) => self.request(cache, id, phase, ctx),
            },
            Event::Timer(_) => {}
        }
    }

    fn request(&mut self, cache: &Cache, call: OpId, next: Phase, ctx: &mut Ctx<'_, Cache>) {
        let Some((op, phase)) = self.calls.get_mut(&call) else { return };
        *phase = next;
        let key = op.key().clone();
        let (to, body) = match (&*op, next) {
            (Op::Get(_), Phase::Query(_)) => (cache.database(), Body::Query),
            (Op::Get(_), _) => (cache.cache_of(&key), Body::Get),
            (Op::Put(_, value), Phase::Write) => (cache.database(), Body::Write(value.clone())),
            (Op::Put(_, value), _) if cache.is(Variant::SetOnWrite) => {
                (cache.cache_of(&key), Body::Replace(value.clone()))
            }
            (Op::Put(..), _) => (cache.cache_of(&key), Body::Delete),
        };

        let me = ctx.me();
        ctx.note(|| match &body {
            Body::Get => format!("{me} asks {to} whether {key} is cached."),
            Body::Query => format!("{me} has no value from the cache, and queries the database for {key}."),
            Body::Write(value) => format!("{me} asks the database to write {key}={value}."),
            Body::Replace(value) => format!("{me} asks {to} to hold {key}={value}."),
            _ => format!("{me} asks {to} to delete {key}, so that readers fetch it anew."),
        });
        ctx.send(to, Msg { call, key, body });
        if matches!(op, Op::Put(..)) {
            ctx.set_timer_after(Timer::Retry(call), PATIENCE);
        }
    }

    fn on_answer(&mut self, cache: &Cache, Msg { call, key, body }: &Msg, ctx: &mut Ctx<'_, Cache>) {
        let me = ctx.me();
        let Some(&(_, phase)) = self.calls.get(call) else {
            return ctx.note(|| format!("{me} ignores the answer: that call is over."));
        };

        let id = *call;
        let deletes_first = cache.is(Variant::DeleteFirst);
        let tell_cache = |body, ctx: &mut Ctx<'_, Cache>| {
            ctx.send(cache.cache_of(key), Msg { call: id, key: key.clone(), body });
        };
        match (phase, body) {
            (Phase::Get, Body::Hit(Some(value))) if value == INVALID => {
                ctx.note(|| {
                    format!("{me} rejects the invalid value: it deletes {key}, and queries the database.")
                });
                tell_cache(Body::Delete, ctx);
                self.request(cache, id, Phase::Query(None), ctx);
            }
            (Phase::Get, Body::Hit(value)) => {
                ctx.note(|| format!("{me} returns {}, without asking the database.", pair(key, value)));
                self.finish(id, Ret::Value(value.clone()), ctx);
            }
            (Phase::Get, Body::Miss(token)) => self.request(cache, id, Phase::Query(*token), ctx),
            (Phase::Get, Body::Wait) => {
                ctx.note(|| format!("{me} leaves the query to the lease's holder, and waits {LEASE_WAIT}."));
                ctx.set_timer_after(Timer::Retry(id), LEASE_WAIT);
            }
            (Phase::Query(token), Body::Row(value)) => {
                ctx.note(|| format!("{me} returns {}, and sends it to the cache.", pair(key, value)));
                tell_cache(Body::Set(value.clone(), token), ctx);
                self.finish(id, Ret::Value(value.clone()), ctx);
            }
            (Phase::Query(_), Body::Overloaded) => {
                if cache.is(Variant::DeleteOnError) {
                    ctx.note(|| format!("{me} treats the error like an invalid value, and deletes {key}."));
                    tell_cache(Body::Delete, ctx);
                    ctx.headline(Rank::Step, ("error", id), || {
                        format!("{me} gets an error: and deletes {key}, though it may be good")
                    });
                } else {
                    ctx.note(|| format!("{me}'s read fails: the database is overloaded."));
                }
                self.finish(id, Ret::Refused("overloaded".into()), ctx);
            }
            (Phase::Write, Body::Written) if !deletes_first => {
                self.request(cache, id, Phase::Invalidate, ctx)
            }
            (Phase::Invalidate, Body::Done) if deletes_first => self.request(cache, id, Phase::Write, ctx),
            (Phase::Write, Body::Written) | (Phase::Invalidate, Body::Done) => {
                ctx.note(|| format!("{me}'s write is done: the database and the cache have both confirmed."));
                self.finish(id, Ret::Ok, ctx);
            }
            _ => ctx.note(|| format!("{me} ignores the answer: its call is past that step.")),
        }
    }

    fn finish(&mut self, id: OpId, ret: Ret, ctx: &mut Ctx<'_, Cache>) {
        if self.calls.remove(&id).is_some() {
            ctx.cancel(Timer::Patience(id));
            ctx.cancel(Timer::Retry(id));
            ctx.reply(id, ret);
        }
    }
}
