//! The life of a server's process: restarts and deploys, injected faults, health checks and feature flags.

use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{NodeId, Ns};

use super::Step;
use super::description::{Health, Tier};
use super::link::Link;
use super::message::{Msg, Timer};
use super::op::{Change, Share};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The most recently deployed version, or `None` if the server still runs the tier's initial version.
    pub(super) version: Option<u16>,
    /// At a flag service: one bit for each flag that is off.
    pub(super) flags_off: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Process {
    pub phase: Phase,
    pub version: u16,
    deploy: Option<Deploy>,
    /// The time at which the last restart finished.
    cold_since: Option<Ns>,
    pub is_drained: bool,
    pub slow_percent: Option<u32>,
    pub fail: Share,
    pub hang: Share,
    /// The flag service's last answer, and when it came.
    flags: Option<(u32, Ns)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) enum Phase {
    #[default]
    Up,
    Draining,
    Starting,
    Baking,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Check {
    from: NodeId,
    route: u8,
    arrived: Ns,
    /// The time at which the caller gives up.
    expiry: Ns,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Deploy {
    call: OpId,
    change: Change,
    version: u16,
    previous: u16,
    /// The server's counts of successes and failures when it began to bake.
    baseline: Option<(u64, u64)>,
}

impl Process {
    pub fn new(version: u16) -> Process {
        Process { version, ..Process::default() }
    }

    pub fn is_starting(&self) -> bool {
        self.phase == Phase::Starting
    }

    /// Scales a work time by any injected slowdown and by the cold-start penalty, which decays linearly.
    pub fn stretched(&self, time: Ns, tier: &Tier, now: Ns) -> Ns {
        let times = |time: Ns, percent: u64| Ns(time.0.saturating_mul(percent) / 100);
        let time = self.slow_percent.map_or(time, |percent| times(time, percent.into()));
        match self.cold_since.map_or(Ns::ZERO, |since| since + tier.cold - now) {
            Ns::ZERO => time,
            left => times(time, 100 + u64::from(tier.cold_percent - 100) * left.0 / tier.cold.0.max(1)),
        }
    }

    pub fn flags_off(&self, tier: &Tier, now: Ns) -> u32 {
        let fresh = self.flags.filter(|&(_, at)| tier.flags_expire.is_none_or(|age| now < at + age));
        fresh.map_or(if tier.flags_default { 0 } else { u32::MAX }, |(off, _)| off)
    }
}

impl Step<'_, '_> {
    pub(super) fn version(&self) -> u16 {
        self.node.process.version
    }

    /// Initializes a node at boot. Only a boot at time 0 skips start-up and warm-up.
    pub(super) fn begin(&mut self) {
        let tier = &self.role.tier;
        self.connect();
        if self.now > Ns::ZERO && tier.start + tier.cold > Ns::ZERO {
            self.enter(Phase::Starting, tier.start);
        }
        (0..self.role.routes.len() as u8).for_each(|route| self.check_health(route));
        self.poll_flags();
    }

    fn connect(&mut self) {
        let turn = self.ctx.me().number().into();
        self.node.caller.links = self.role.routes.iter().map(|route| Link::new(route, turn)).collect();
    }

    fn enter(&mut self, phase: Phase, span: Ns) {
        self.node.process.phase = phase;
        self.ctx.set_timer_after(Timer::Phase, span);
    }

    /// Restarts the process, which loses its requests, calls, caches and flags.
    pub(super) fn restart(&mut self) {
        self.fail_all();
        self.connect();
        let caller = &mut self.node.caller;
        (caller.legs, caller.fans, caller.results) = Default::default();
        [&mut caller.timeouts, &mut caller.retries, &mut caller.hedges].into_iter().for_each(|it| it.clear());
        self.node.process.flags = None;
        if let Some(Deploy { version, .. }) =
            self.node.process.deploy.filter(|it| it.version != self.version())
        {
            self.ctx.persist(|disk| disk.version = Some(version));
            self.node.process.version = version;
        }
        self.enter(Phase::Starting, self.role.tier.start);
    }

    pub(super) fn on_phase_over(&mut self) {
        let (me, version, process) = (self.ctx.me(), self.version(), &mut self.node.process);
        match process.phase {
            Phase::Up => {}
            Phase::Draining => {
                self.ctx.note(|| format!("{me} stops its process to install the new version."));
                self.restart();
            }
            Phase::Starting => {
                self.ctx.note(|| format!("{me} is up with version {version}."));
                if process.deploy.is_some() {
                    self.ctx
                        .headline(Rank::Turn, ("deploy", version), || format!("{me} runs version {version}"));
                }
                (process.phase, process.cold_since) = (Phase::Up, Some(self.now));
                match &mut process.deploy {
                    Some(Deploy { change: Change::Rollout(_), baseline: baseline @ None, .. }) => {
                        *baseline = Some((self.node.counts.successes, self.node.counts.failures));
                        self.enter(Phase::Baking, self.role.tier.bake);
                    }
                    _ => self.confirm_deploy(),
                }
                self.poll_flags();
            }
            Phase::Baking => {
                process.phase = Phase::Up;
                self.confirm_deploy();
            }
        }
    }

    fn confirm_deploy(&mut self) {
        let Some(Deploy { call, change, previous, baseline, .. }) = self.node.process.deploy.take() else {
            return;
        };
        let (me, counts) = (self.ctx.me(), &self.node.counts);
        let is_bad = baseline.is_some_and(|(successes, failures)| {
            let failed = counts.failures - failures;
            let all = failed + counts.successes - successes;
            self.ctx.note(|| format!("{me} has failed {failed} of {all} requests with the new version."));
            failed * 1_000_000 > all * u64::from(self.role.tier.halt_percent)
        });
        self.ctx.send(call.client, Msg::Changed { call, change, previous, is_bad });
    }

    pub(super) fn on_change(&mut self, call: OpId, change: Change) {
        let me = self.ctx.me();
        self.ctx.note(|| format!("{me} carries out the operator's change, and confirms it when it is made."));

        let previous = self.version();
        let process = &mut self.node.process;
        match change {
            Change::Slow(percent) => process.slow_percent = Some(percent).filter(|&percent| percent != 100),
            Change::Fail(share) => process.fail = share,
            Change::Hang(share) => process.hang = share,
            Change::Drain(is_drained) => process.is_drained = is_drained,
            Change::Restart => self.restart(),
            Change::Flag(name, is_on) => {
                let index = self.system.flags.iter().position(|flag| flag == name.as_str());
                let bit = index.map_or(0, |index| 1 << index);
                self.ctx.persist(|disk| disk.flags_off = disk.flags_off & !bit | if is_on { 0 } else { bit });
            }
            Change::Deploy(version) | Change::Rollout(version) => {
                if process.deploy.is_none_or(|deploy| (deploy.call, deploy.change) != (call, change)) {
                    process.deploy = Some(Deploy { call, change, version, previous, baseline: None });
                    match self.role.tier.drain {
                        drain if drain == Ns::ZERO || process.is_starting() => self.restart(),
                        drain => self.enter(Phase::Draining, drain),
                    }
                }
                return;
            }
        }
        self.ctx.send(call.client, Msg::Changed { call, change, previous, is_bad: false });
    }

    pub(super) fn check_health(&mut self, number: u8) {
        let (route, me) = (&self.role.routes[usize::from(number)], self.ctx.me());
        let Some(every) = route.call.check_every else { return };
        for (peer, server) in
            self.node.caller.links[usize::from(number)].peers.iter_mut().zip(route.servers.iter())
        {
            if peer.unanswered_checks == route.call.check_misses {
                self.ctx.note(|| format!("{me} takes {server} out: it has missed its health checks."));
            }
            peer.unanswered_checks = peer.unanswered_checks.saturating_add(1);
            self.ctx.send(server, Msg::Check(number));
        }
        self.ctx.set_timer_after(Timer::Check(number), every);
    }

    pub(super) fn on_check(&mut self, from: NodeId, route: u8) {
        if !self.role.tier.queue_checks {
            return self.report_health(from, route);
        }
        let routes = &self.system.roles[self.system.role_of(from)].routes;
        let Some(call) = routes.get(usize::from(route)).map(|route| &route.call) else { return };
        let patience = Ns(call.check_every.unwrap_or_default().0 * u64::from(call.check_misses));
        self.node.server.checks.push_back(Check {
            from,
            route,
            arrived: self.now,
            expiry: self.now + patience,
        });
    }

    /// Answers the oldest waiting health check if its turn has come, or drops it if it has expired. Returns whether it did either.
    pub(super) fn take_check(&mut self) -> bool {
        let Some(&Check { from, route, arrived, expiry }) = self.node.server.checks.front() else {
            return false;
        };
        if self.now < expiry {
            if !self.is_turn_of(arrived) {
                return false;
            }
            self.report_health(from, route);
        }
        self.node.server.checks.pop_front();
        true
    }

    fn report_health(&mut self, from: NodeId, route: u8) {
        let (node, me) = (&self.node, self.ctx.me());
        let mut links = node.caller.links.iter().zip(&self.role.routes);
        let is_deep = self.role.tier.health == Health::Deep;
        let lost = links.find(|(link, route)| is_deep && link.healthy(route) == 0);
        if let Some((_, route)) = lost {
            self.ctx.note(|| format!("{me} reports itself unhealthy, because {} is.", route.to));
        }
        let is_up = matches!(node.process.phase, Phase::Up | Phase::Baking) && !node.process.is_drained;
        let load = node.server.load() as u32;
        self.ctx.send(from, Msg::Report { route, load, is_ready: is_up && lost.is_none() });
    }

    pub(super) fn on_report(&mut self, from: NodeId, number: u8, load: u32, is_ready: bool) {
        let Some(route) = self.role.routes.get(usize::from(number)) else { return };
        let Some(index) = route.servers.index_of(from) else { return };
        let (peer, me) = (&mut self.node.caller.links[usize::from(number)].peers[index], self.ctx.me());
        if peer.is_healthy(route) != is_ready {
            self.ctx.note(|| format!("{me} takes {from} {}.", if is_ready { "back in" } else { "out" }));
        }
        (peer.reported_load, peer.unanswered_checks, peer.is_unready) = (load, 0, !is_ready);
    }

    pub(super) fn poll_flags(&mut self) {
        let Some(service) = self.role.flag_service else { return };
        let server = service.node(self.ctx.pick(service.count.into()) as usize);
        self.ctx.send(server, Msg::AskFlags);
        self.ctx.set_timer_after(Timer::Flags, self.role.tier.flags_every);
    }

    pub(super) fn on_ask_flags(&mut self, from: NodeId) {
        if !self.node.process.is_starting() {
            self.ctx.send(from, Msg::Flags(self.ctx.stable().flags_off));
        }
    }

    pub(super) fn on_flags(&mut self, off: u32) {
        self.node.process.flags = Some((off, self.now));
    }
}
