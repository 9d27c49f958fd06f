//! The kinds of faults that a promise can tolerate, and which of them a scenario has.

use std::fmt;

use super::Promises;
use crate::scenario::faults::RandomFaultKind;
use crate::scenario::{How, Latency, Network, Timing, postpone};
use crate::sorted::Set;
use crate::{Action, NodeId, Ns, Scenario};

/// The drift of an ordinary quartz clock, which every protocol here allows for.
const ORDINARY_DRIFT_PPM: i64 = 200;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Hazard {
    Loss,
    Duplicate,
    /// A message takes longer than [`Promises::latency`].
    Delay,
    Partition,
    /// A server stops.
    Crash,
    /// More servers than [`Promises::faulty`] stop, at once or in turn.
    ManyCrashes,
    /// A server that had stopped starts again.
    Restart,
    Amnesia,
    ClientCrash,
    ClientRestart,
    /// A node stands still or is slow.
    Pause,
    SlowDisk,
    /// A timer fires early, or not at all.
    Timer,
    /// A wall clock is wrong from the start, by more than [`Promises::skew`] and its own error bound.
    Skew,
    /// A wall clock is set during the run.
    Jump,
    Drift,
    Corruption,
    /// A server is byzantine.
    Lie,
    /// More servers than [`Promises::faulty`] are byzantine.
    ManyLiars,
}

const HAZARD_NAMES: [(Hazard, &str); 19] = [
    (Hazard::Loss, "lost messages"),
    (Hazard::Duplicate, "duplicates"),
    (Hazard::Delay, "late messages"),
    (Hazard::Partition, "partitions"),
    (Hazard::Crash, "crashes"),
    (Hazard::ManyCrashes, "crashes of many servers"),
    (Hazard::Restart, "restarts"),
    (Hazard::Amnesia, "lost disks"),
    (Hazard::ClientCrash, "crashes of clients"),
    (Hazard::ClientRestart, "restarts of clients"),
    (Hazard::Pause, "pauses"),
    (Hazard::SlowDisk, "slow disks"),
    (Hazard::Timer, "early timers"),
    (Hazard::Skew, "clock skew"),
    (Hazard::Jump, "clock jumps"),
    (Hazard::Drift, "clock drift"),
    (Hazard::Corruption, "corrupted messages"),
    (Hazard::Lie, "lies"),
    (Hazard::ManyLiars, "lies of many servers"),
];

impl Hazard {
    /// The name used in sentences: `lost disks`.
    pub const fn name(self) -> &'static str {
        HAZARD_NAMES[self as usize].1
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Hazards(u32);

impl Hazards {
    pub const NONE: Hazards = Hazards(0);
    pub const ALL: Hazards = Hazards((1 << HAZARD_NAMES.len()) - 1);
    /// An asynchronous system with crash-recovery: every kind but lost disks, corruption and lies.
    pub const ASYNCHRONOUS: Hazards =
        Hazards::ALL.without(&[Hazard::Amnesia, Hazard::Corruption, Hazard::Lie, Hazard::ManyLiars]);

    pub const fn of(mut hazards: &[Hazard]) -> Hazards {
        let mut bits = 0;
        while let [first, rest @ ..] = hazards {
            bits |= 1 << *first as u32;
            hazards = rest;
        }
        Hazards(bits)
    }

    pub const fn with(self, more: &[Hazard]) -> Hazards {
        Hazards(self.0 | Hazards::of(more).0)
    }

    pub const fn without(self, fewer: &[Hazard]) -> Hazards {
        self.beyond(Hazards::of(fewer))
    }

    pub const fn beyond(self, other: Hazards) -> Hazards {
        Hazards(self.0 & !other.0)
    }

    pub const fn has(self, hazard: Hazard) -> bool {
        self.0 & (1 << hazard as u32) != 0
    }

    pub const fn is_within(self, other: Hazards) -> bool {
        self.beyond(other).0 == 0
    }

    pub fn iter(self) -> impl Iterator<Item = Hazard> {
        HAZARD_NAMES.into_iter().map(|(hazard, _)| hazard).filter(move |&hazard| self.has(hazard))
    }

    fn add_if(&mut self, is_there: bool, hazard: Hazard) {
        self.0 |= u32::from(is_there) << hazard as u32;
    }
}

impl FromIterator<Hazard> for Hazards {
    fn from_iter<I: IntoIterator<Item = Hazard>>(hazards: I) -> Hazards {
        hazards.into_iter().fold(Hazards::NONE, |all, hazard| all.with(&[hazard]))
    }
}

impl fmt::Display for Hazards {
    /// Formats the hazards as an English list: `crashes, restarts and pauses`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = self.iter().map(Hazard::name).collect();
        match names.split_last() {
            None => f.write_str("no faults"),
            Some((only, [])) => f.write_str(only),
            Some((last, others)) => write!(f, "{} and {last}", others.join(", ")),
        }
    }
}

impl fmt::Debug for Hazards {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Promises {
    /// The kinds of faults that a scenario has: in its network, its clocks, its random faults and its script.
    pub fn hazards(&self, scenario: &Scenario) -> Hazards {
        let mut found = self.hazards_of_network(&scenario.network);
        for (&node, clock) in &scenario.clocks {
            let allowed = if self.time_server == Some(node) { Ns::ZERO } else { self.skew };
            found.add_if(Ns(clock.offset.unsigned_abs()) > allowed.max(clock.uncertainty), Hazard::Skew);
            found.add_if(clock.drift_ppm.abs() > ORDINARY_DRIFT_PPM, Hazard::Drift);
            found.add_if(clock.rate_ppm != 0, Hazard::Jump);
        }
        for fault in &scenario.faults {
            found = found.with(of_random_fault(fault.what));
            found.add_if(
                matches!(fault.what, RandomFaultKind::Crash | RandomFaultKind::Amnesia)
                    && fault.max.is_some(),
                Hazard::Restart,
            );
        }
        let (mut crashed, mut liars) = (Vec::new(), Vec::new());
        let postponements: Set<_> = postpone::pairs(&scenario.script).flatten().map(|it| it.id).collect();
        for entry in scenario.script.iter().filter(|entry| !postponements.contains(&entry.id)) {
            let kinds = Hazards::of(of_action(&entry.action));
            found.0 |= kinds.0;
            let (nodes, node) = match entry.action {
                Action::Crash { node } | Action::Amnesia { node } => (&mut crashed, node),
                Action::CrashInside { event, .. } => (&mut crashed, event.node),
                Action::Byzantine { node, .. } if kinds.has(Hazard::Lie) => (&mut liars, node),
                _ => continue,
            };
            if !node.is_client() && !nodes.contains(&node) {
                nodes.push(node);
            }
        }
        let few = usize::from(self.faulty.unwrap_or(scenario.nodes.saturating_sub(1) / 2));
        found.add_if(crashed.len() > few, Hazard::ManyCrashes);
        found.add_if(liars.len() > few, Hazard::ManyLiars);
        found
    }

    pub fn hazards_of_network(&self, network: &Network) -> Hazards {
        let away = network.places.iter().flat_map(|place| &place.away).copied().max().unwrap_or_default();
        let is_slow = |latency: &Latency| match network.timing {
            Timing::Asynchronous if self.is_in_order && !matches!(latency, Latency::Constant(_)) => true,
            Timing::Asynchronous => longest(latency).is_none_or(|longest| longest + away > self.latency),
            Timing::SemiSynchronous { unit, .. } => unit > self.latency,
            Timing::Synchronous { round } => round > self.latency,
        };
        let mut found = Hazards::NONE;
        found.add_if(network.loss_ppm > 0 || network.queue.is_some(), Hazard::Loss);
        found.add_if(network.duplicate_ppm > 0, Hazard::Duplicate);
        found.add_if(network.corrupt_ppm > 0, Hazard::Corruption);
        found.add_if(network.reorder.is_some() || network.bandwidth.is_some(), Hazard::Delay);
        found.add_if(is_slow(&network.latency), Hazard::Delay);
        for link in &network.links {
            let is_some = |ppm: Option<u32>| ppm.is_some_and(|ppm| ppm > 0);
            found.add_if(is_some(link.loss_ppm) || link.queue.is_some(), Hazard::Loss);
            found.add_if(is_some(link.duplicate_ppm), Hazard::Duplicate);
            found.add_if(is_some(link.corrupt_ppm), Hazard::Corruption);
            found.add_if(link.reorder.is_some() || link.bandwidth.is_some(), Hazard::Delay);
            found.add_if(link.latency.as_ref().is_some_and(is_slow), Hazard::Delay);
        }
        found
    }
}

/// `None`: the distribution has no bound.
fn longest(latency: &Latency) -> Option<Ns> {
    match latency {
        Latency::Constant(max) | Latency::Uniform { max, .. } => Some(*max),
        Latency::Empirical(measured) => measured.iter().copied().max(),
        Latency::Exponential { .. } | Latency::LogNormal { .. } | Latency::Pareto { .. } => None,
    }
}

/// A random fault can hit every server, so it also counts as `ManyCrashes` or `ManyLiars`.
fn of_random_fault(what: RandomFaultKind) -> &'static [Hazard] {
    match what {
        RandomFaultKind::Crash => &[Hazard::Crash, Hazard::ManyCrashes],
        RandomFaultKind::Amnesia => &[Hazard::Crash, Hazard::ManyCrashes, Hazard::Amnesia],
        RandomFaultKind::Pause | RandomFaultKind::Slow => &[Hazard::Pause],
        RandomFaultKind::Suspend => &[Hazard::Pause, Hazard::Drift],
        RandomFaultKind::Cut => &[Hazard::Partition],
        RandomFaultKind::Clock => &[Hazard::Jump],
        RandomFaultKind::Byzantine => &[Hazard::Lie, Hazard::ManyLiars],
    }
}

fn of_action(action: &Action) -> &'static [Hazard] {
    let crash = |node: NodeId| if node.is_client() { &[Hazard::ClientCrash] } else { &[Hazard::Crash] };
    match *action {
        Action::Crash { node } => crash(node),
        Action::CrashInside { event, .. } => crash(event.node),
        Action::Amnesia { node } if node.is_client() => &[Hazard::ClientCrash, Hazard::Amnesia],
        Action::Amnesia { .. } => &[Hazard::Crash, Hazard::Amnesia],
        Action::Recover { node } if node.is_client() => &[Hazard::ClientRestart],
        Action::Recover { .. } => &[Hazard::Restart],
        Action::Pause { vm: true, .. } => &[Hazard::Pause, Hazard::Drift],
        Action::Pause { .. } | Action::Slow { .. } => &[Hazard::Pause],
        Action::SlowDisk { .. } => &[Hazard::SlowDisk],
        Action::Cut { .. } | Action::Partition { .. } => &[Hazard::Partition],
        Action::Drop { .. } => &[Hazard::Loss],
        Action::Duplicate { .. } => &[Hazard::Duplicate],
        Action::Hold { .. } => &[Hazard::Delay],
        Action::HoldAll { .. } => &[Hazard::Delay, Hazard::Timer],
        Action::Rewrite { .. } => &[Hazard::Corruption],
        Action::Fire { .. } | Action::Suppress { .. } => &[Hazard::Timer],
        Action::Byzantine { how, .. } if how != How::Honest => &[Hazard::Lie],
        Action::Clock { drift_ppm: Some(_), offset: None, rate_ppm: None, .. } => &[Hazard::Drift],
        Action::Clock { drift_ppm: Some(_), .. } => &[Hazard::Drift, Hazard::Jump],
        Action::Clock { .. } => &[Hazard::Jump],
        _ => &[],
    }
}
