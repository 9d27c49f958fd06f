//! The calling side of a node, client or server: timeouts, retries, hedges, and the policies that guard a dependency.
//!
//! A call has one *leg* for each server of its fan-out. A leg makes *attempts*, one after another, and an attempt has
//! at most two requests in flight: its own and a hedge. Results go to [`Caller::results`], so that cascading failures
//! are handled in a loop instead of by recursion.

use std::collections::VecDeque;

use lightcone_building_blocks::load::agenda::Agenda;
use lightcone_building_blocks::load::backoff::{self, Jitter};
use lightcone_building_blocks::load::chunked::Chunked;
use lightcone_sim::Ns;
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;

use super::Step;
use super::link::{Link, TriedServers};
use super::message::{Answer, Error, Msg, Reason, Request, Tag};
use super::op::Subject;
use super::system::Route;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Caller {
    /// One for each of the role's routes.
    pub links: Vec<Link>,
    pub legs: Chunked<u64, Leg>,
    pub fans: Chunked<u64, Fan>,
    pub timeouts: Agenda,
    pub retries: Agenda,
    pub hedges: Agenda,
    /// Results not yet delivered to their owners, with their attempt counts. Empty between steps.
    pub results: VecDeque<(Origin, Answer, u32)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Owner {
    Client,
    Job(u64),
    Fan(u64),
    Nobody,
}

/// A call's owner, and the context that the call inherits from it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Origin {
    pub owner: Owner,
    pub route: u8,
    pub call: OpId,
    pub subject: Subject,
    pub version: u16,
    pub deadline: Ns,
}

/// A call to one server, with all of its attempts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Leg {
    origin: Origin,
    /// The server of the last attempt.
    server: Option<u16>,
    tried: TriedServers,
    /// The number of attempts made for the current round trip.
    attempts: u32,
    sent: u32,
    items_left: u32,
    /// The (message number, server) of the attempt's request and of its hedge, while unanswered.
    in_flight: [Option<(u32, u16)>; 2],
    /// Whether this leg counts against the concurrency limit.
    is_admitted: bool,
    /// The number of times in a row that the server has had no room for this attempt.
    push_backs: u32,
    timeout_at: Ns,
    hedge_at: Ns,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Fan {
    origin: Origin,
    missing: u16,
    /// The number of further leg failures that the call tolerates.
    spare: u16,
    answer: Answer,
    attempts: u32,
}

impl Caller {
    /// The origin of an attempt's call and the time of its timeout, if this node still waits for the answer.
    pub fn awaited(&self, tag: Tag) -> Option<(Origin, Ns)> {
        let leg = self.legs.get(tag.leg).filter(|leg| leg.origin.call == tag.call)?;
        leg.in_flight.iter().flatten().find(|flight| flight.0 == tag.number)?;
        let origin =
            if let Owner::Fan(id) = leg.origin.owner { self.fans.get(id)?.origin } else { leg.origin };
        Some((origin, leg.timeout_at))
    }
}

impl<'a> Step<'a, '_> {
    fn route(&self, origin: &Origin) -> &'a Route {
        &self.role.routes[usize::from(origin.route)]
    }

    fn link(&mut self, origin: &Origin) -> &mut Link {
        &mut self.node.caller.links[usize::from(origin.route)]
    }

    pub(super) fn call(&mut self, mut origin: Origin) {
        let (route, now, me) = (self.route(&origin), self.now, self.ctx.me());
        if let Some(cache) = &mut self.link(&origin).cache {
            let is_hit = cache.hit(origin.subject.key, now);
            self.node.counts.lookups += 1;
            if is_hit {
                self.node.counts.hits += 1;
                self.ctx.note(|| format!("{me} finds {} in its cache.", origin.subject));
                return self.node.caller.results.push_back((origin, Answer::default(), 1));
            }
        }
        origin.deadline = origin.deadline.min(now + route.call.deadline.unwrap_or(Ns::NEVER));
        if route.fan == 1 {
            return self.begin_leg(origin, None);
        }
        let link = &mut self.node.caller.links[usize::from(origin.route)];
        let servers = link.pick_many(route, origin.subject.key, |bound| self.ctx.pick(bound));
        let Some(spare) = (servers.len() as u16).checked_sub(route.enough) else {
            self.ctx.note(|| format!("{me} knows too few healthy servers of {}.", route.to));
            return self.node.caller.results.push_back((origin, Answer::failure(Error::NoServer), 1));
        };
        let id = self.node.fresh_id();
        let fan = Fan { origin, missing: route.enough, spare, answer: Answer::default(), attempts: 1 };
        self.node.caller.fans.insert(id, fan);
        for server in servers {
            self.begin_leg(Origin { owner: Owner::Fan(id), ..origin }, Some(server));
        }
    }

    fn begin_leg(&mut self, origin: Origin, server: Option<u16>) {
        let (id, route, me) = (self.node.fresh_id(), self.route(&origin), self.ctx.me());
        let mut leg = Leg {
            origin,
            server,
            tried: TriedServers::default(),
            attempts: 0,
            sent: 0,
            items_left: route.call.items,
            in_flight: [None; 2],
            is_admitted: false,
            push_backs: 0,
            timeout_at: Ns::NEVER,
            hedge_at: Ns::NEVER,
        };
        let link = self.link(&origin);
        if link.under_way < route.limit && link.held_back.is_empty() {
            return self.admit(id, leg);
        }
        let full = |limit: u32| format!("{me} is at its limit of {limit} for {}", route.to);
        if let Some(limit) =
            route.fails_at.filter(|&limit| link.under_way + link.held_back.len() as u32 >= limit)
        {
            self.ctx.note(|| format!("{}, so {} fails at once.", full(limit), origin.subject));
            return self.end_leg(&leg, Answer::failure(Error::Limit));
        }
        link.held_back.insert(id, ());
        self.ctx.note(|| format!("{}, so {} waits here.", full(route.limit), origin.subject));
        leg.timeout_at = origin.deadline;
        self.node.caller.timeouts.add(leg.timeout_at, id);
        self.node.caller.legs.insert(id, leg);
    }

    fn admit(&mut self, id: u64, mut leg: Leg) {
        self.link(&leg.origin).under_way += 1;
        leg.is_admitted = true;
        self.attempt(id, leg);
    }

    pub(super) fn admit_held_back(&mut self) -> bool {
        let mut links = self.node.caller.links.iter_mut().zip(&self.role.routes);
        let free = links.find(|(link, route)| !link.held_back.is_empty() && link.under_way < route.limit);
        let Some((id, ())) = free.and_then(|(link, _)| link.held_back.pop_first()) else { return false };
        if let Some(mut leg) = self.node.caller.legs.remove(id) {
            self.end_attempt(id, &mut leg);
            self.admit(id, leg);
        }
        true
    }

    fn attempt(&mut self, id: u64, mut leg: Leg) {
        let (origin, now) = (leg.origin, self.now);
        let server = match self.server_for(&leg) {
            Ok(server) => server,
            Err(error) => return self.end_leg(&leg, Answer::failure(error)),
        };
        let call = &self.route(&origin).call;
        (leg.server, leg.attempts) = (Some(server), leg.attempts + u32::from(leg.push_backs == 0));
        leg.timeout_at = origin.deadline.min(now + call.timeout.unwrap_or(Ns::NEVER));
        leg.hedge_at = now + call.hedge.unwrap_or(Ns::NEVER);
        self.node.caller.timeouts.add(leg.timeout_at, id);
        self.node.caller.hedges.add(leg.hedge_at, id);
        let reason = if leg.attempts > 1 { Reason::Retry } else { Reason::First };
        self.send(id, &mut leg, server, reason);
        self.node.caller.legs.insert(id, leg);
    }

    fn server_for(&mut self, leg: &Leg) -> Result<u16, Error> {
        let (route, me) = (self.route(&leg.origin), self.ctx.me());
        let link = &mut self.node.caller.links[usize::from(leg.origin.route)];
        if self.now >= leg.origin.deadline {
            return Err(Error::Timeout);
        }
        if let Some(server) = leg.server.filter(|_| leg.push_backs > 0) {
            return Ok(server);
        }
        if link.breaker.as_mut().is_some_and(|breaker| !breaker.admit(self.now)) {
            self.ctx.note(|| format!("{me}'s breaker for {} is open, so the call fails at once.", route.to));
            return Err(Error::Breaker);
        }
        if let Some(server) = leg.server.filter(|_| route.fan > 1 || leg.attempts == 0) {
            return Ok(server);
        }
        link.pick(route, leg.origin.subject.key, leg.tried, |bound| self.ctx.pick(bound)).ok_or_else(|| {
            self.ctx.note(|| format!("{me} knows no healthy server of {}.", route.to));
            Error::NoServer
        })
    }

    fn send(&mut self, id: u64, leg: &mut Leg, server: u16, reason: Reason) {
        let (route, Origin { call, subject, version, .. }) = (self.route(&leg.origin), leg.origin);
        leg.sent += 1;
        leg.tried.add(server);
        leg.in_flight[usize::from(reason == Reason::Hedge)] = Some((leg.sent, server));
        self.link(&leg.origin).peers[usize::from(server)].open += 1;
        if leg.push_backs == 0 || reason == Reason::Hedge {
            let counts = &mut self.node.counts;
            counts.attempts += 1;
            counts.retries += u64::from(reason == Reason::Retry);
            counts.hedges += u64::from(reason == Reason::Hedge);
        }
        let patience = if leg.timeout_at == Ns::NEVER { Ns::NEVER } else { leg.timeout_at - self.now };
        let tag = Tag { leg: id, number: leg.sent, call, subject };
        let items = leg.items_left.min(route.call.batch);
        let request = Request { tag, patience, items, version, via: route.via, reason };

        let me = self.ctx.me();
        let to = route.servers.node(server.into());
        self.ctx.note(|| match reason {
            Reason::Retry => format!("{me} retries {subject} at {to}: this is attempt {}.", leg.attempts),
            Reason::First | Reason::Hedge => format!("{me} sends {subject} to {to}."),
        });
        self.ctx.send(to, Msg::Request(request));
        if reason == Reason::Retry {
            self.ctx.headline(Rank::Turn, "retry", || {
                format!("{me} retries {subject}: attempt {}, at {to}", leg.attempts)
            });
        }
    }

    fn end_attempt(&mut self, id: u64, leg: &mut Leg) {
        self.node.caller.timeouts.remove(std::mem::replace(&mut leg.timeout_at, Ns::NEVER), id);
        self.node.caller.hedges.remove(std::mem::replace(&mut leg.hedge_at, Ns::NEVER), id);
        for (_, server) in std::mem::take(&mut leg.in_flight).into_iter().flatten() {
            self.link(&leg.origin).peers[usize::from(server)].open -= 1;
        }
    }

    pub(super) fn on_reply(&mut self, tag: Tag, answer: Answer) {
        let (id, me) = (tag.leg, self.ctx.me());
        let caller = &mut self.node.caller;
        let awaited = caller.legs.get_mut(id).filter(|leg| leg.origin.call == tag.call).and_then(|leg| {
            let mut flights = leg.in_flight.iter_mut();
            let (_, server) = flights.find(|flight| flight.is_some_and(|it| it.0 == tag.number))?.take()?;
            caller.links[usize::from(leg.origin.route)].peers[usize::from(server)].open -= 1;
            Some(leg.in_flight != [None; 2])
        });
        match awaited {
            None => {
                self.ctx.note(|| format!("{me} has stopped waiting for this answer. The work was wasted."))
            }
            Some(true) if answer.error.is_some() => {
                self.ctx.note(|| format!("{me} waits for the other copy."))
            }
            Some(_) => {
                if let Some(leg) = self.node.caller.legs.remove(id) {
                    self.conclude(id, leg, answer);
                }
            }
        }
    }

    pub(super) fn on_timeout(&mut self, id: u64) {
        let Some(leg) = self.node.caller.legs.remove(id) else { return };
        let me = self.ctx.me();
        self.ctx.note(|| format!("{me} stops waiting for {}.", leg.origin.subject));
        // A repeat of this topic would pull the step's other outcomes, such as an open breaker, into its column.
        if leg.attempts <= 1 {
            self.ctx.headline(Rank::Turn, "timeout", || {
                format!("{me} times out: no answer to {}", leg.origin.subject)
            });
        }

        if leg.is_admitted {
            return self.conclude(id, leg, Answer::failure(Error::Timeout));
        }
        self.link(&leg.origin).held_back.remove(id);
        self.end_leg(&leg, Answer::failure(Error::Timeout));
    }

    pub(super) fn on_retry(&mut self, id: u64) {
        if let Some(leg) = self.node.caller.legs.remove(id) {
            self.link(&leg.origin).pushed_back -= u32::from(leg.push_backs > 0);
            self.attempt(id, leg);
        }
    }

    pub(super) fn on_hedge(&mut self, id: u64) {
        let Some(mut leg) = self.node.caller.legs.remove(id) else { return };
        let (route, me) = (self.route(&leg.origin), self.ctx.me());
        let link = &mut self.node.caller.links[usize::from(leg.origin.route)];
        let server = match route.fan {
            1 => link.pick(route, leg.origin.subject.key, leg.tried, |bound| self.ctx.pick(bound)),
            _ => leg.server.map(|server| (server + 1) % route.servers.count),
        };
        if let Some(server) = server.filter(|_| link.may_send_again()) {
            self.ctx.note(|| format!("{me} has no answer to {} yet, and sends a copy.", leg.origin.subject));
            self.send(id, &mut leg, server, Reason::Hedge);
        }
        self.node.caller.legs.insert(id, leg);
    }

    /// Resends a request after a pause, because the server's queue was full. This costs neither an attempt nor a retry
    /// token.
    ///
    /// Per-caller limits alone do not bound the queue: timed-out requests stay in it, and there may be more callers
    /// than slots.
    fn hold_back(&mut self, id: u64, mut leg: Leg) {
        let ((first, longest), me) = (self.route(&leg.origin).offer_pauses, self.ctx.me());
        leg.push_backs += 1;
        self.link(&leg.origin).pushed_back += 1;
        let pause =
            backoff::pause(first, longest, Jitter::Full, leg.push_backs, |bound| self.ctx.pick(bound));
        self.ctx.note(|| format!("{me} holds {} back for {pause}.", leg.origin.subject));
        self.node.caller.retries.add(leg.origin.deadline.min(self.now + pause), id);
        self.node.caller.legs.insert(id, leg);
    }

    /// Handles the end of an attempt: ends the leg, fetches its next items, or retries.
    fn conclude(&mut self, id: u64, mut leg: Leg, answer: Answer) {
        self.end_attempt(id, &mut leg);
        if answer.error == Some(Error::NoRoom) {
            return self.hold_back(id, leg);
        }
        leg.push_backs = 0;
        let (Route { call, to, .. }, now, me) = (self.route(&leg.origin), self.now, self.ctx.me());
        if self.link(&leg.origin).record(answer.error.is_none(), now) {
            self.ctx
                .note(|| format!("{me} opens its breaker for {to}: too many attempts in a row have failed."));
            self.ctx.headline(Rank::Turn, ("breaker", to), || {
                format!("{me} opens its breaker: {to} keeps failing")
            });
        }
        if answer.error.is_none() && leg.items_left > call.batch {
            (leg.items_left, leg.attempts) = (leg.items_left - call.batch, 0);
            return self.attempt(id, leg);
        }
        if answer.error.is_none() || leg.attempts >= call.attempts {
            return self.end_leg(&leg, answer);
        }
        let draw = |bound| self.ctx.pick(bound);
        let pause = backoff::pause(call.backoff, call.backoff_max, call.jitter, leg.attempts, draw);
        if now + pause >= leg.origin.deadline {
            return self.end_leg(&leg, answer);
        }
        if !self.link(&leg.origin).may_send_again() {
            self.ctx.note(|| format!("{me} does not retry: its retry budget is used up."));
            self.ctx.headline(Rank::Turn, "budget", || format!("{me} does not retry: its budget is used up"));
            return self.end_leg(&leg, answer);
        }
        if pause == Ns::ZERO {
            return self.attempt(id, leg);
        }
        self.ctx.note(|| format!("{me} backs off for {pause} before attempt {}.", leg.attempts + 1));
        self.node.caller.retries.add(now + pause, id);
        self.node.caller.legs.insert(id, leg);
    }

    fn end_leg(&mut self, leg: &Leg, answer: Answer) {
        self.link(&leg.origin).under_way -= u32::from(leg.is_admitted);
        let attempts = leg.attempts.max(1);
        let Owner::Fan(id) = leg.origin.owner else { return self.end_call(leg.origin, answer, attempts) };
        let Some(fan) = self.node.caller.fans.get_mut(id) else { return };
        fan.answer.include(answer);
        fan.attempts = fan.attempts.max(attempts);
        match answer.error {
            None if fan.missing > 1 => fan.missing -= 1,
            Some(_) if fan.spare > 0 => fan.spare -= 1,
            error => {
                let Fan { origin, answer, attempts, .. } = *fan;
                self.node.caller.fans.remove(id);
                self.end_call(origin, Answer { error, ..answer }, attempts);
            }
        }
    }

    fn end_call(&mut self, origin: Origin, answer: Answer, attempts: u32) {
        let expiry = self.now + self.route(&origin).call.cache_ttl.unwrap_or(Ns::NEVER);
        if let (Some(cache), None) = (&mut self.link(&origin).cache, answer.error) {
            cache.put(origin.subject.key, expiry);
        }
        self.node.caller.results.push_back((origin, answer, attempts));
    }
}
