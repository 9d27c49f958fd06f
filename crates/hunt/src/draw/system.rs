//! Generates a random system: its size, options, clients, network, clocks and mix of faults.

use lightcone_sim::protocol::promise::{Guarantee, Hazard, Hazards, Promises};
use lightcone_sim::scenario::{ClockSpec, CutRule, Latency, Network, Reorder, Timing, WeightedOp, Workload};
use lightcone_sim::{Ns, Scenario};
use serde_json::Value;

use super::{Mix, MomentKind};
use crate::dice::Dice;
use crate::hunt::{Hunt, check_given};
use crate::script;

/// The usual limit on `until` for a freshly drawn system, before faults are added to it. Some get up to `LONG_RUN`.
const SHORT_RUN: Ns = Ns::s(5);
const LONG_RUN: Ns = Ns::s(20);

/// Returns a variation of the hunted scenario, its fault mix and its promises. A block's first run does not vary a
/// user's own scenario, apart from the seed.
pub(crate) fn system(hunt: &Hunt, seed: u64, is_first: bool, dice: &mut Dice) -> (Scenario, Mix, Promises) {
    let is_first = is_first && hunt.is_own;
    let (mut scenario, promises) =
        if is_first { (hunt.scenario.clone(), hunt.promises.clone()) } else { configuration(hunt, dice) };
    scenario.seed = seed;
    let hazards =
        if is_first && hunt.scope.is_beyond { Hazards::ALL } else { hazards(hunt, &promises, dice) };
    let mut long_span = None;
    if !is_first {
        scenario.faults.clear();
        // Keep the user's scripted faults in half of the runs. Always remove those of a default scenario.
        if !hunt.is_own || dice.percent(50) {
            scenario.script.retain(script::is_call);
        }
        let serves = promises
            .list
            .iter()
            .any(|promise| matches!(promise.guarantee, Guarantee::Service | Guarantee::ServiceDuringFaults));
        if !hunt.fixed.workload {
            clients(&mut scenario, &promises, serves, dice);
        }
        network(&mut scenario.network, &promises, hazards, dice);
        if hunt.is_sparing {
            let network = &mut scenario.network;
            (network.loss_ppm, network.duplicate_ppm, network.reorder) = (0, 0, None);
        }
        clocks(&mut scenario, &promises, hazards, dice);
        let usual = if serves && !hunt.fixed.workload { Ns::s(1) } else { scenario.until };
        // A long scenario suggests long timeouts, which only long faults trigger.
        long_span = (usual > SHORT_RUN && dice.percent(30)).then_some(usual.min(LONG_RUN));
        scenario.until = long_span.unwrap_or(usual.min(SHORT_RUN));
    }
    confine(&mut scenario, &promises, hazards);
    let ops = scenario.workload.ops.iter().map(|op| op.op.clone()).collect();
    let rare_ops =
        promises.rare_ops.iter().filter(|_| !hunt.fixed.workload).map(|&op| op.to_owned()).collect();
    let mut mix = Mix {
        hazards,
        kinds: Vec::new(),
        favourite: MomentKind::Any,
        calls: dice.one_of([0, 0, 2, 4, 8]),
        span: long_span.unwrap_or_else(|| Ns::ms(dice.one_of([100, 300, 500, 500, 800, 1_500]))),
        ops: [ops, rare_ops],
        first_entry: scenario.next_entry().0,
        sets_client_clocks: hunt.sets_client_clocks,
        is_clustered: false,
    };
    mix.draw_kinds(dice);
    (scenario, mix, promises)
}

/// Returns the hunted scenario with a random size and random options, and its promises.
pub(crate) fn configuration(hunt: &Hunt, dice: &mut Dice) -> (Scenario, Promises) {
    let drawn = (0..20).find_map(|_| draw_configuration(hunt, dice));
    drawn.unwrap_or_else(|| (hunt.scenario.clone(), hunt.promises.clone()))
}

/// Returns `None` if the protocol rejects the drawn combination.
fn draw_configuration(hunt: &Hunt, dice: &mut Dice) -> Option<(Scenario, Promises)> {
    let mut scenario = hunt.scenario.clone();
    if let Some(&nodes) =
        dice.pick(hunt.promises.sizes).filter(|&&nodes| !hunt.fixed.nodes && nodes != scenario.nodes)
    {
        // Start from the default scenario for this size, so that script, clocks and links name valid nodes.
        let usual = (hunt.entry.scenario)(Some(nodes));
        let workload = if hunt.fixed.workload { scenario.workload } else { usual.workload.clone() };
        scenario = Scenario { params: scenario.params, workload, ..usual };
    }
    let share = dice.one_of([20, 35, 50, 70]);
    for alternatives in &hunt.promises.options {
        let settings: Vec<_> =
            dice.pick(alternatives)?.split(' ').filter_map(|setting| setting.split_once('=')).collect();
        let is_free = settings.iter().all(|(key, _)| !hunt.fixed.params.iter().any(|fixed| fixed == key));
        if is_free && dice.percent(share) {
            scenario
                .params
                .extend(settings.into_iter().map(|(key, text)| (key.to_owned(), setting_value(text))));
        }
    }
    if scenario == hunt.scenario {
        return Some((scenario, hunt.promises.clone()));
    }
    check_given(&hunt.entry, &scenario).ok()?;
    let promises = (hunt.entry.start)(Scenario { script: Vec::new(), ..scenario.clone() })
        .ok()?
        .simulation()
        .promises()?;
    Some((scenario, promises))
}

/// Reads the value of a `KEY=VALUE` setting: JSON, a time with its unit, or plain text.
pub fn setting_value(text: &str) -> Value {
    let time = || text.parse::<Ns>().ok().map(|time| Value::from(time.0));
    serde_json::from_str(text).ok().or_else(time).unwrap_or_else(|| text.into())
}

/// Picks one of the protocol's promises at random, and returns the hazards that it tolerates. With `scope.is_beyond`,
/// adds some hazards that it does not tolerate.
fn hazards(hunt: &Hunt, promises: &Promises, dice: &mut Dice) -> Hazards {
    // Skip `ServiceDuringFaults`: `lasting_fault` draws the faults for that guarantee.
    let drawn = promises.list.iter().filter(|promise| promise.guarantee != Guarantee::ServiceDuringFaults);
    let promised: Vec<Hazards> = drawn.filter_map(|promise| promise.under).collect();
    let mut hazards = dice.pick(&promised).copied().unwrap_or(Hazards::NONE);
    let others: Vec<Hazard> = Hazards::ALL.beyond(hazards).iter().filter(|_| hunt.scope.is_beyond).collect();
    for _ in 0..dice.one_of([1, 1, 2, others.len()]) {
        hazards = hazards.with(dice.pick(&others).copied().as_slice());
    }
    hazards
}

/// Draws a workload. Clients call indefinitely only if service is judged; otherwise more calls just slow the run.
pub(crate) fn clients(scenario: &mut Scenario, promises: &Promises, serves: bool, dice: &mut Dice) {
    let ops: Vec<WeightedOp> = match dice.pick(&promises.workloads) {
        Some(ops) => {
            ops.iter().map(|&op| WeightedOp { op: op.to_owned(), weight: dice.one_of([1, 1, 3]) }).collect()
        }
        None if scenario.workload.ops.is_empty() => return,
        None => scenario.workload.ops.clone(),
    };
    scenario.script.retain(|entry| !script::is_call(entry));
    let (clients, every) = (dice.one_of([2, 3, 3, 4]), Ns::ms(dice.one_of([10, 30, 60, 120, 250, 600])));
    let count = (!serves).then(|| dice.between(1, 6) as u32);
    scenario.workload =
        Workload { clients, every, count, start: dice.ms(0, 100), ops, ..Workload::default() };
    scenario.clocks.retain(|node, _| !node.is_client() || node.number() < clients);
    scenario.names.retain(|node, _| !node.is_client() || node.number() < clients);
}

fn network(network: &mut Network, promises: &Promises, hazards: Hazards, dice: &mut Dice) {
    if network.timing != Timing::Asynchronous || !network.places.is_empty() && dice.percent(50) {
        return;
    }
    let (least, most) =
        dice.one_of([(10, 10), (10, 10), (10, 30), (10, 30), (1, 40), (1, 40), (2, 6), (3, 3), (10, 150)]);
    let most = if hazards.has(Hazard::Delay) { Ns::ms(most) } else { Ns::ms(most).min(promises.latency) };
    let min =
        if promises.is_in_order && !hazards.has(Hazard::Delay) { most } else { Ns::ms(least).min(most) };
    let latency = if min == most { Latency::Constant(min) } else { Latency::Uniform { min, max: most } };
    // `AtArrival` lets a delayed message survive a partition.
    *network = Network { latency, cut_rule: CutRule::AtArrival, ..Network::default() };
    let mut rate = |hazard, share, most: u64| {
        if hazards.has(hazard) && dice.percent(share) { dice.between(2, most) as u32 * 10_000 } else { 0 }
    };
    network.loss_ppm = rate(Hazard::Loss, 12, 20);
    network.duplicate_ppm = rate(Hazard::Duplicate, 8, 20);
    network.corrupt_ppm = rate(Hazard::Corruption, 30, 20);
    let ppm = rate(Hazard::Delay, 18, 30);
    network.reorder = (ppm > 0).then(|| Reorder { ppm, by: Ns::ms(dice.one_of([200, 700, 2_000])) });
}

/// Draws clock offsets within the protocol's assumed bounds, or beyond them if it tolerates skew.
pub(crate) fn clocks(scenario: &mut Scenario, promises: &Promises, hazards: Hazards, dice: &mut Dice) {
    let has_bounds = scenario.clocks.values().any(|clock| clock.uncertainty > Ns::ZERO);
    let is_skewed = hazards.has(Hazard::Skew) && dice.percent(25);
    let skew = if is_skewed { Ns::ms(dice.one_of([50, 300, 2_000])) } else { promises.skew };
    if !has_bounds && skew == Ns::ZERO {
        return;
    }
    for node in scenario.node_set().iter().filter(|&node| is_skewed || promises.time_server != Some(node)) {
        let uncertainty = if has_bounds { Ns::ms(dice.one_of([1, 1, 7, 30, 100])) } else { Ns::ZERO };
        let most = skew.max(uncertainty).0 / Ns::ms(1).0;
        let offset =
            if dice.percent(50) { dice.around_zero(most) } else { dice.one_of([-1, 1]) * most as i64 };
        let offset = offset * Ns::ms(1).0 as i64;
        scenario.clocks.insert(node, ClockSpec { offset, uncertainty, ..ClockSpec::default() });
    }
}

/// Removes the scenario's faults that are not within `hazards`.
fn confine(scenario: &mut Scenario, promises: &Promises, hazards: Hazards) {
    if promises.hazards(scenario).is_within(hazards) {
        return;
    }
    let whole = scenario.clone();
    scenario.script.retain(script::is_call);
    scenario.faults.clear();
    scenario.clocks.clear();
    let latency = Latency::Constant(promises.latency.min(Ns::ms(10)));
    scenario.network = Network { latency, ..Network::default() };
    let mut put_back = |change: &dyn Fn(&mut Scenario)| {
        let mut more = scenario.clone();
        change(&mut more);
        if promises.hazards(&more).is_within(hazards) {
            *scenario = more;
        }
    };
    put_back(&|more| more.network = whole.network.clone());
    put_back(&|more| more.clocks = whole.clocks.clone());
    put_back(&|more| more.faults = whole.faults.clone());
    for fault in script::faults(&whole) {
        put_back(&|more| more.script.extend(fault.iter().map(|&entry| entry.clone())));
    }
    scenario.script.sort_by_key(|entry| entry.id);
}
