//! Compares failing runs.

use lightcone_sim::scenario::{CutRule, Entry, Latency, LinkSpec, Network, Timing};
use lightcone_sim::{Action, Ns};

use crate::script;
use crate::trial::{Failure, Trial};

pub(super) const ORDINARY_LATENCY: Ns = Ns::ms(10);

/// The size of a run, compared field by field in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Size {
    pub weight: Weight,
    has_workload: bool,
    clients: u16,
    pub calls: usize,
    /// Parameters, wrong clocks, and other departures from the simplest system.
    details: usize,
    /// Tenths of a second up to the failure.
    time: u64,
    /// Events up to the failure.
    pub events: usize,
    /// Whole seconds from the failure to the run's end.
    tail: u64,
}

/// The part of the size that no random edit may raise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Weight {
    /// The number of kinds of faults in the run that the violated guarantee does not tolerate.
    broken_assumptions: usize,
    /// Whether the script fires a timer early. Readers doubt a failure that needs this, so no edit may add an early
    /// timer to a run that has none.
    pub has_early_timer: bool,
    /// Scripted faults, plus messages hit by random network faults.
    pub faults: usize,
    /// Whether the network has random faults that script entries could replace.
    pub has_chance: bool,
    servers: u16,
}

pub(super) fn has_chance(network: &Network) -> bool {
    let is_random =
        |link: &LinkSpec| link.loss_ppm > Some(0) || link.duplicate_ppm > Some(0) || link.reorder.is_some();
    network.loss_ppm > 0
        || network.duplicate_ppm > 0
        || network.reorder.is_some()
        || network.links.iter().any(is_random)
}

impl Size {
    pub fn of(trial: &Trial, failure: &Failure) -> Size {
        let scenario = &trial.scenario;
        let network = &scenario.network;
        let is_ordinary = network.timing != Timing::Asynchronous
            || matches!(network.latency, Latency::Constant(latency) if latency <= ORDINARY_LATENCY);
        let oddities = [!is_ordinary, network.cut_rule != CutRule::InFlight, network.corrupt_ppm > 0];
        let holds = scenario.script.iter().filter(|entry| matches!(entry.action, Action::Hold { .. }));
        let lanes = trial.session.trace().lanes();

        Size {
            weight: Weight::of(trial, failure),
            has_workload: !scenario.workload.ops.is_empty(),
            clients: scenario.workload.clients,
            calls: scenario.script.iter().filter(|entry| script::is_call(entry)).count(),
            details: scenario.params.len()
                + scenario.clocks.len()
                + network.links.len()
                + holds.count()
                + oddities.into_iter().filter(|&is_odd| is_odd).count(),
            time: failure.at.0 / Ns::ms(100).0,
            events: lanes
                .map(|(_, lane)| lane.events.partition_point(|event| event.at() <= failure.at))
                .sum(),
            tail: scenario.until.since(failure.at).0 / Ns::s(1).0,
        }
    }
}

impl Weight {
    fn of(trial: &Trial, failure: &Failure) -> Weight {
        let scenario = &trial.scenario;
        let has_chance = has_chance(&scenario.network);
        let pinned = has_chance.then(|| script::pin_chance(&*trial.session, scenario, failure.at));
        let fires_early = |entry: &Entry| match entry.action {
            Action::Fire { timer } => {
                trial.session.trace().timer(timer).is_none_or(|it| entry.at < it.natural.0)
            }
            _ => false,
        };

        Weight {
            broken_assumptions: failure.beyond.map_or(0, |beyond| beyond.iter().count()),
            has_early_timer: scenario.script.iter().any(fires_early),
            faults: script::count_faults(pinned.as_ref().unwrap_or(scenario)) + scenario.faults.len(),
            has_chance,
            servers: scenario.nodes,
        }
    }
}
