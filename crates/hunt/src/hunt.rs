//! The configuration of a hunt: a scenario, and the parts of it that may vary.

use lightcone_sim::protocol::given::{Given, START};
use lightcone_sim::protocol::program;
use lightcone_sim::protocol::promise::{Guarantee, Hazards, Promises};
use lightcone_sim::validate::BadScenario;
use lightcone_sim::{NodeId, Ns, ProtocolEntry, Scenario};
use serde::{Deserialize, Serialize};

use crate::block::{BLOCK, Block};
use crate::shrink::Shrinker;
use crate::trial::{Finding, Scope};
use crate::{script, untimed};

/// The parts of a scenario that all runs of a hunt keep. The hunter draws the others.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FixedParts {
    pub params: Vec<String>,
    pub nodes: bool,
    /// Whether the clients and their calls are fixed.
    pub workload: bool,
}

impl FixedParts {
    /// Fixes the scenario's parameters, size and workload. If it has no calls, the hunter may add clients.
    pub fn all(scenario: &Scenario) -> FixedParts {
        let has_calls = !scenario.workload.ops.is_empty() || scenario.script.iter().any(script::is_call);
        FixedParts { params: scenario.params.keys().cloned().collect(), nodes: true, workload: has_calls }
    }

    /// Fixes the parts that differ from the protocol's default scenario.
    pub fn changed(entry: &ProtocolEntry, scenario: &Scenario) -> FixedParts {
        let (usual, defaults) = ((entry.scenario)(Some(scenario.nodes)), (entry.default_params)());
        let changed = scenario
            .params
            .iter()
            .filter(|(key, value)| usual.params.get(*key).or(defaults.get(key)) != Some(value));
        FixedParts {
            params: changed.map(|(key, _)| key.clone()).collect(),
            nodes: scenario.nodes != (entry.scenario)(None).nodes,
            workload: scenario.workload != usual.workload,
        }
    }
}

/// The kinds of runs that a hunt draws.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Strategy {
    /// Each seed gives a timed run and, after the first seeds of a block, also a run without time. Some also
    /// give a scaled run.
    #[default]
    Both,
    /// Realistic latencies and timeouts, with faults at chosen moments.
    Timed,
    /// Any order of messages and timers. See [`Hunt::can_ignore_time`].
    Untimed,
    /// Timed runs with faults of any length and bursts of calls. At the end, clients read at every running server.
    Scaled,
    /// Short runs without time, in which a few leaders follow random [cues](crate::Cue). Without leaders, the same as `Untimed`.
    Moves,
}

/// A search for a run of one protocol that breaks a promise.
#[derive(Clone, Debug)]
pub struct Hunt {
    pub(crate) entry: ProtocolEntry,
    pub(crate) scenario: Scenario,
    pub(crate) fixed: FixedParts,
    pub(crate) promises: Promises,
    pub(crate) scope: Scope,
    pub(crate) strategy: Strategy,
    /// Whether the user supplied the script or the workload. If so, runs build on them.
    pub(crate) is_own: bool,
    /// Whether to avoid storms (seconds of back-to-back faults) and random loss, duplication and reordering.
    pub(crate) is_sparing: bool,
    pub(crate) sets_client_clocks: bool,
    pub(crate) fails_runaways: bool,
}

/// Whether the first answers of a run change when the clients' clocks are a second ahead.
fn answers_depend_on_client_clocks(entry: &ProtocolEntry, scenario: &Scenario) -> bool {
    const EVENTS: u64 = 300;
    let answers = |offset: i64| {
        let mut scenario = scenario.clone();
        for client in (0..scenario.node_set().clients).map(NodeId::client) {
            let mut clock = scenario.clocks.remove(&client).unwrap_or_default();
            clock.offset = clock.offset.saturating_add(offset);
            scenario.clocks.insert(client, clock);
        }
        let until = scenario.until;
        let mut run = (entry.start)(scenario).ok()?;
        run.run_until(until, EVENTS);
        Some(run.trace().ops().map(|op| run.op(op.id)).collect::<Vec<_>>())
    };
    answers(0).zip(answers(Ns::s(1).0 as i64)).is_some_and(|(usual, ahead)| usual != ahead)
}

/// Fails if the initial state that a scenario gives its servers already breaks an invariant. Every run would fail,
/// through no fault of the protocol.
pub(crate) fn check_given(entry: &ProtocolEntry, scenario: &Scenario) -> Result<(), BadScenario> {
    if Given::of(scenario).is_none() {
        return Ok(());
    }
    let mut run = (entry.start)(Scenario { script: Vec::new(), ..scenario.clone() })?;
    run.run_until(Ns::ZERO, u64::MAX);
    run.trace().violations().first().map_or(Ok(()), |violation| {
        let text = violation.text.trim_end_matches('.');
        Err(BadScenario(format!("the given state breaks “{}” already: {text}", violation.monitor)))
    })
}

impl Hunt {
    /// A hunt within the faults that the protocol promises to tolerate.
    pub fn new(
        entry: &ProtocolEntry,
        mut scenario: Scenario,
        mut fixed: FixedParts,
    ) -> Result<Hunt, BadScenario> {
        scenario.forget_moves();
        check_given(entry, &scenario)?;
        if Given::of(&scenario).is_some() {
            fixed.nodes = true;
            fixed.params.push(START.to_owned());
        }
        if program::source(&scenario).is_some() {
            // A program's source is in its parameters, so they are fixed. The workload's operations stay too, but the
            // hunter may choose how many clients call them.
            fixed.params.extend(scenario.params.keys().cloned());
            (fixed.nodes, fixed.workload) = (true, scenario.script.iter().any(script::is_call));
        }
        let promises = (entry.start)(scenario.clone())?.simulation().promises();
        let promises = promises.ok_or_else(|| {
            BadScenario("a recording cannot be hunted: it has no protocol to run again".to_owned())
        })?;
        let is_own = fixed.workload || scenario.script != (entry.scenario)(Some(scenario.nodes)).script;
        Ok(Hunt {
            entry: *entry,
            sets_client_clocks: answers_depend_on_client_clocks(entry, &scenario),
            scenario,
            fixed,
            promises,
            scope: Scope { is_beyond: false, only: None },
            strategy: Strategy::Both,
            is_sparing: false,
            fails_runaways: false,
            is_own,
        })
    }

    /// With `true`, the hunt uses all kinds of faults, and also checks guarantees that are not promised.
    pub fn beyond(self, is_beyond: bool) -> Hunt {
        Hunt { scope: Scope { is_beyond, ..self.scope }, ..self }
    }

    /// With `true`, a run in which a program's messages or timers multiply or loop without end is a finding. Otherwise
    /// it stays unjudged.
    pub fn fail_runaways(self, fails_runaways: bool) -> Hunt {
        Hunt { fails_runaways, ..self }
    }

    pub fn only(self, guarantee: Guarantee) -> Hunt {
        Hunt { scope: Scope { only: Some(guarantee), ..self.scope }, ..self }
    }

    pub fn strategy(self, strategy: Strategy) -> Hunt {
        Hunt { strategy, ..self }
    }

    /// Whether the hunt checks a safety promise that holds under any delay of messages and timers, so that it may try
    /// them in any order. If not, all runs are timed.
    pub fn can_ignore_time(&self) -> bool {
        untimed::applies(self)
    }

    pub fn promises(&self) -> &Promises {
        &self.promises
    }

    /// Returns the scenario's own faults that no promise tolerates. Runs omit them unless `beyond` is set.
    pub fn left_out(&self) -> Hazards {
        let tolerated = self.promises.list.iter().filter_map(|promise| promise.under);
        let beyond = tolerated.fold(self.promises.hazards(&self.scenario), Hazards::beyond);
        if self.scope.is_beyond || !self.is_own { Hazards::NONE } else { beyond }
    }

    /// Creates block `number`, counted from 0. Its first seed is the scenario's plus `number` × [`BLOCK`].
    pub fn block(&self, number: u64) -> Block {
        Block::new(self.clone(), self.scenario.seed.wrapping_add(number.wrapping_mul(BLOCK)))
    }

    /// A block of runs that tries to break the same guarantee as `finding`, with its node count and parameters. It
    /// avoids storms and random loss, duplication and reordering.
    pub(crate) fn block_like(&self, finding: &Finding) -> Block {
        let Scenario { nodes, ref params, seed, .. } = finding.scenario;
        let usual = if nodes == self.scenario.nodes {
            self.scenario.clone()
        } else {
            (self.entry.scenario)(Some(nodes))
        };
        let all = (self.entry.default_params)().as_object().map(|params| params.keys().cloned().collect());
        let fixed = FixedParts { params: all.unwrap_or_default(), nodes: true, ..self.fixed };
        let scenario = Scenario { params: params.clone(), ..usual };
        Block::new(
            Hunt { scenario, fixed, is_sparing: true, strategy: Strategy::Timed, ..self.clone() }
                .only(finding.failure.guarantee),
            seed,
        )
    }

    pub fn shrinker(&self, finding: Finding) -> Shrinker {
        Shrinker::new(self.clone().fail_runaways(finding.failure.is_runaway()), finding)
    }

    pub fn shrink(&self, finding: Finding) -> Finding {
        let mut shrinker = self.shrinker(finding);
        while shrinker.step() {}
        shrinker.finish()
    }
}
