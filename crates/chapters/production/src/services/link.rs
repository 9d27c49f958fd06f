//! A caller's state for one dependency: its servers' health and load, and the retry budget, circuit breaker and cache.

use lightcone_building_blocks::load::balancer::{Candidates, shard};
use lightcone_building_blocks::load::breaker::Breaker;
use lightcone_building_blocks::load::budget::Budget;
use lightcone_building_blocks::load::cache::Cache;
use lightcone_building_blocks::load::chunked::Chunked;
use lightcone_sim::Ns;

use super::description::Load;
use super::system::Route;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Link {
    pub peers: Vec<Peer>,
    turn: u64,
    pub budget: Option<Budget>,
    pub breaker: Option<Breaker>,
    pub cache: Option<Cache>,
    pub under_way: u32,
    /// Legs queued behind the concurrency limit.
    pub held_back: Chunked<u64, ()>,
    /// The number of admitted legs that a full server has pushed back and that wait to be resent.
    pub pushed_back: u32,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Peer {
    /// The caller's unanswered requests.
    pub open: u32,
    pub reported_load: u32,
    /// Health checks since the last report, the one under way included.
    pub unanswered_checks: u32,
    pub is_unready: bool,
}

/// The servers that a leg has sent to. Servers that are 64 apart share a bit, so a few more may count as tried.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct TriedServers(u64);

impl TriedServers {
    pub fn add(&mut self, server: u16) {
        self.0 |= 1 << (server % 64);
    }

    fn has(self, server: usize) -> bool {
        (self.0 >> (server % 64)) & 1 == 1
    }
}

impl Peer {
    pub fn is_healthy(&self, route: &Route) -> bool {
        !self.is_unready && self.unanswered_checks <= route.call.check_misses
    }

    pub fn load(&self, route: &Route) -> u32 {
        if route.call.load == Load::Own { self.open } else { self.reported_load }
    }
}

impl Link {
    /// `turn` is where round robin begins: callers should not all begin with the same server.
    pub fn new(Route { call, servers, .. }: &Route, turn: u64) -> Link {
        Link {
            peers: vec![Peer::default(); servers.count.into()],
            turn,
            budget: call.budget_percent.map(|ppm| Budget::new(call.budget_tokens, ppm)),
            breaker: call.breaker.map(|failures| Breaker::new(failures, call.breaker_wait)),
            cache: call.cache.map(Cache::new),
            under_way: 0,
            held_back: Chunked::default(),
            pushed_back: 0,
        }
    }

    pub fn healthy(&self, route: &Route) -> usize {
        self.peers.iter().filter(|peer| peer.is_healthy(route)).count()
    }

    /// Spends a budget token on a retry or hedge. Returns false if the budget is exhausted.
    pub fn may_send_again(&mut self) -> bool {
        self.budget.as_mut().is_none_or(Budget::spend)
    }

    /// Tells the policies how an attempt ended. Returns whether that opened the breaker.
    pub fn record(&mut self, is_success: bool, now: Ns) -> bool {
        if is_success && let Some(budget) = &mut self.budget {
            budget.earn();
        }
        let Some(breaker) = &mut self.breaker else { return false };
        let was_open = breaker.is_open();
        breaker.record(is_success, now);
        breaker.is_open() && !was_open
    }

    /// The weights of the servers for a key: 0 for those that are unhealthy or outside its shard.
    fn weights<'a>(&'a self, route: &'a Route, key: u32) -> impl Fn(usize) -> u64 + 'a {
        let call = &route.call;
        let shard = call.shard.map(|size| shard(key, size.into(), self.peers.len(), call.shuffle));
        let ignores_health = call.check_every.is_none() || call.fail_open && self.healthy(route) == 0;
        move |server| {
            let is_usable = (ignores_health || self.peers[server].is_healthy(route))
                && shard.as_ref().is_none_or(|shard| shard.contains(&server));
            if is_usable { call.weights.get(server).map_or(1, |&weight| weight.into()) } else { 0 }
        }
    }

    fn pick_among(
        &self,
        route: &Route,
        key: u32,
        weight: impl Fn(usize) -> u64,
        draw: impl FnMut(u64) -> u64,
    ) -> Option<u16> {
        let load = |server: usize| self.peers[server].load(route).into();
        let candidates = Candidates { count: self.peers.len(), weight, load };
        candidates.pick(route.call.pick, key, self.turn, draw).map(|server| server as u16)
    }

    pub fn pick(
        &mut self,
        route: &Route,
        key: u32,
        tried: TriedServers,
        mut draw: impl FnMut(u64) -> u64,
    ) -> Option<u16> {
        self.turn += u64::from(tried == TriedServers::default());
        let weight = self.weights(route, key);
        if self.peers.len() == 1 {
            return (weight(0) > 0).then_some(0);
        }
        let untried = |server| if tried.has(server) { 0 } else { weight(server) };
        self.pick_among(route, key, untried, &mut draw).or_else(|| self.pick_among(route, key, &weight, draw))
    }

    pub fn pick_many(&mut self, route: &Route, key: u32, mut draw: impl FnMut(u64) -> u64) -> Vec<u16> {
        self.turn += 1;
        let mut weights: Vec<u64> = (0..self.peers.len()).map(self.weights(route, key)).collect();
        let usable: Vec<u16> =
            (0..route.servers.count).filter(|&server| weights[usize::from(server)] > 0).collect();
        if usable.len() <= route.fan.into() {
            return usable;
        }
        let next = |_| {
            let server = self.pick_among(route, key, |server| weights[server], &mut draw)?;
            weights[usize::from(server)] = 0;
            Some(server)
        };
        (0..route.fan).map_while(next).collect()
    }
}
