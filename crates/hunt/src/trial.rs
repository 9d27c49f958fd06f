//! Plays one run, and judges it on the protocol's promises.

use lightcone_check::Model;
use lightcone_sim::ids::EventId;
use lightcone_sim::protocol::program;
use lightcone_sim::protocol::promise::{Guarantee, Hazards, Promise, Promises};
use lightcone_sim::runaway::Onset;
use lightcone_sim::session::Progress;
use lightcone_sim::validate::{BadScenario, MAX_UNTIL};
use lightcone_sim::{Ns, Scenario, Session};

use crate::hunt::Hunt;
use crate::runaway::NO_RUNAWAY;
use crate::untimed::Steps;
use crate::{convergence, history, model_name, script, service};

const MAX_EVENTS: u64 = 200_000;

/// The minimum number of events that `play_to_onset` simulates between two checks for the start of a runaway (messages
/// or timers that multiply or loop without end).
const MIN_EVENTS_BETWEEN_CHECKS: u64 = 200;

/// A run is computed in slices of this length, so that it can end soon after a failure.
const SLICE: Ns = Ns::ms(100);

/// The minimum time that a run continues after its last fault.
const MIN_TIME_AFTER_FAULTS: Ns = Ns::ms(300);

/// The time that clients wait on a lossy network before the run is repeated with the network healed.
const LOSSY_NETWORK_WAIT: Ns = Ns::s(2);

/// A guarantee that a run has broken.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Failure {
    pub guarantee: Guarantee,
    pub text: String,
    pub at: Ns,
    pub event: Option<EventId>,
    /// The run's faults that the guarantee does not tolerate. `None` if the guarantee is not promised with these
    /// parameters at all. An empty set means a bug: see [`Failure::is_promised`].
    pub beyond: Option<Hazards>,
}

pub(crate) fn is_liveness(guarantee: Guarantee) -> bool {
    matches!(guarantee, Guarantee::Service | Guarantee::ServiceDuringFaults)
        || model_name::converging_field(guarantee).is_some()
}

impl Failure {
    /// Whether the protocol promises that this cannot happen.
    pub fn is_promised(&self) -> bool {
        self.beyond == Some(Hazards::NONE)
    }

    /// Whether the failure shows in the clients' history, rather than in the servers' state.
    pub fn is_of_clients(&self) -> bool {
        matches!(self.guarantee, Guarantee::Model(_) | Guarantee::Service | Guarantee::ServiceDuringFaults)
            && model_name::converging_field(self.guarantee).is_none()
    }

    /// Whether the failure is that something did not happen in time.
    pub fn is_of_liveness(&self) -> bool {
        is_liveness(self.guarantee)
    }

    /// Describes the protocol's assumption that the run broke. `None` means that it broke none, so the failure is a
    /// bug.
    pub fn excuse(&self) -> Option<String> {
        let guarantee = self.guarantee;
        match self.beyond {
            Some(Hazards::NONE) => None,
            Some(beyond) => Some(format!(
                "The faults of this run include {beyond}. The protocol does not promise “{guarantee}” then."
            )),
            None => Some(format!("With these parameters, the protocol does not promise “{guarantee}”.")),
        }
    }
}

/// A failure, and the scenario that repeats it.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Finding {
    pub scenario: Scenario,
    pub failure: Failure,
    /// If this is a run without time (see `untimed`), its steps, which the shrinker needs.
    pub(crate) steps: Option<Steps>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Judgement {
    pub failure: Option<Failure>,
    /// The reason why a guarantee could not be judged, if any.
    pub unjudged: Option<String>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Scope {
    /// Whether to include guarantees that are not promised under the run's faults.
    pub is_beyond: bool,
    pub only: Option<Guarantee>,
}

/// Judges a completed run. A broken promise takes priority. If there is none, the failure may concern a guarantee that
/// is not promised under this run's faults: see [`Failure::excuse`].
pub fn judge(session: &dyn Session) -> Judgement {
    let within = judge_in(session, Scope { is_beyond: false, only: None });
    let failure = within.failure.or_else(|| judge_in(session, Scope { is_beyond: true, only: None }).failure);
    Judgement { failure, ..within }
}

pub(crate) fn judge_in(session: &dyn Session, scope: Scope) -> Judgement {
    let Some(promises) = session.simulation().promises() else { return Judgement::default() };
    let scenario = session.scenario();
    Case { session, scenario, promises: &promises, hazards: promises.hazards(scenario) }.judge(scope)
}

/// Finds the earliest failure up to `until`, ignoring invariants. Includes guarantees that are not promised under the
/// run's faults, and checks `models` in addition to the protocol's own.
pub fn judge_history(session: &dyn Session, until: Ns, models: &[Model]) -> Judgement {
    let Some(promises) = session.simulation().promises() else { return Judgement::default() };
    let promises = models.iter().fold(promises, |promises, model| promises.model(model.name(), None));
    let scenario = &Scenario { until, ..session.scenario().clone() };
    let case = Case { session, scenario, promises: &promises, hazards: promises.hazards(scenario) };

    case.judge_each(
        promises.list.iter().filter(|one| !matches!(one.guarantee, Guarantee::Invariant(_))),
        |_| true,
    )
}

/// Judges a run up to `until` on the models that the protocol promises with its parameters. A consistency model counts
/// whatever the faults. Convergence counts only under the faults that it tolerates, since others may never end.
pub fn judge_models(session: &dyn Session, until: Ns) -> Judgement {
    let Some(promises) = session.simulation().promises() else { return Judgement::default() };
    let scenario = &Scenario { until, ..session.scenario().clone() };
    let case = Case { session, scenario, promises: &promises, hazards: promises.hazards(scenario) };

    let is_promised_model =
        |one: &&Promise| matches!(one.guarantee, Guarantee::Model(_)) && one.under.is_some();
    case.judge_each(promises.list.iter().filter(is_promised_model), |guarantee| !is_liveness(guarantee))
}

struct Case<'a> {
    session: &'a dyn Session,
    /// The session's scenario, perhaps with an earlier end.
    scenario: &'a Scenario,
    promises: &'a Promises,
    hazards: Hazards,
}

impl Case<'_> {
    fn is_judged(&self, guarantee: Guarantee, under: Option<Hazards>, scope: Scope) -> bool {
        scope.only.is_none_or(|only| only == guarantee)
            && (scope.is_beyond || under.is_some_and(|under| self.hazards.is_within(under)))
    }

    fn failure(&self, guarantee: Guarantee, under: Option<Hazards>, (text, at, event): Evidence) -> Failure {
        Failure { guarantee, text, at, event, beyond: under.map(|under| self.hazards.beyond(under)) }
    }

    fn broken_invariant(&self, scope: Scope) -> Option<Failure> {
        let trace = self.session.trace();
        trace.violations().iter().find_map(|violation| {
            let (guarantee, under) =
                (Guarantee::Invariant(violation.monitor), self.promises.of_invariant(violation.monitor));
            let at = trace.event(violation.event).filter(|_| self.is_judged(guarantee, under, scope))?.at();
            Some(self.failure(guarantee, under, (violation.text.clone(), at, Some(violation.event))))
        })
    }

    fn is_service_judged(&self, scope: Scope) -> bool {
        let mut promises = self.promises.list.iter();
        promises
            .any(|one| one.guarantee == Guarantee::Service && self.is_judged(one.guarantee, one.under, scope))
    }

    fn converging_field(&self, scope: Scope) -> Option<&'static str> {
        let mut judged =
            self.promises.list.iter().filter(|one| self.is_judged(one.guarantee, one.under, scope));
        judged.find_map(|one| model_name::converging_field(one.guarantee))
    }

    /// Finds the earliest failure of these promises. `is_beyond` picks those that count under any faults.
    fn judge_each<'a>(
        &self,
        promises: impl Iterator<Item = &'a Promise>,
        is_beyond: fn(Guarantee) -> bool,
    ) -> Judgement {
        let mut all = Judgement::default();
        for &Promise { guarantee, .. } in promises {
            let one = self.judge(Scope { is_beyond: is_beyond(guarantee), only: Some(guarantee) });
            all.failure = all.failure.into_iter().chain(one.failure).min_by_key(|failure| failure.at);
            all.unjudged = all.unjudged.or(one.unjudged);
        }
        all
    }

    fn judge(&self, scope: Scope) -> Judgement {
        let mut judgement = Judgement { failure: self.broken_invariant(scope), unjudged: None };
        for promise in self.promises.list.iter().filter(|one| self.is_judged(one.guarantee, one.under, scope))
        {
            let field = model_name::converging_field(promise.guarantee);
            let evidence = match promise.guarantee {
                _ if judgement.failure.is_some() => break,
                _ if field.is_some() => field.and_then(|field| {
                    convergence::violation(self.session, self.scenario, self.promises, field)
                }),
                Guarantee::Model(model) => history::violation(self.session, model, self.scenario.until)
                    .unwrap_or_else(|why| {
                        judgement.unjudged = Some(format!("{model}: {why}"));
                        None
                    }),
                Guarantee::Service => service::violation(self.session, self.scenario, self.promises),
                Guarantee::ServiceDuringFaults => {
                    service::violation_during_faults(self.session, self.scenario, self.promises)
                }
                _ => None,
            };
            judgement.failure =
                evidence.map(|evidence| self.failure(promise.guarantee, promise.under, evidence));
        }
        judgement
    }
}

/// A failure's description, time and event.
pub(crate) type Evidence = (String, Ns, Option<EventId>);

pub(crate) struct Trial {
    pub session: Box<dyn Session>,
    /// The session's scenario, which ends where the run was stopped.
    pub scenario: Scenario,
    pub promises: Promises,
    hazards: Hazards,
    fails_runaways: bool,
    /// Whether this is a program's run that was stopped at a limit.
    pub is_endless: bool,
}

impl Trial {
    fn start(hunt: &Hunt, scenario: Scenario) -> Result<Trial, BadScenario> {
        let session = (hunt.entry.start)(scenario.clone())?;
        let promises = session.simulation().promises().unwrap_or_default();
        Ok(Trial {
            hazards: promises.hazards(&scenario),
            session,
            scenario,
            promises,
            fails_runaways: hunt.fails_runaways,
            is_endless: false,
        })
    }

    /// The events so far, with slow steps counted as several.
    pub fn work(&self) -> u64 {
        self.session.trace().order().len() as u64 + self.session.simulation().effort()
    }

    fn case(&self) -> Case<'_> {
        Case {
            session: &*self.session,
            scenario: &self.scenario,
            promises: &self.promises,
            hazards: self.hazards,
        }
    }

    /// Simulates until an invariant breaks, `is_enough` returns true, or the scenario ends. Then judges the run.
    fn play(mut self, scope: Scope, is_enough: impl Fn(&Trial, Ns) -> bool) -> (Trial, Judgement) {
        if scope.only == Some(NO_RUNAWAY) {
            return self.play_to_onset();
        }

        let mut now = Ns::ZERO;
        while now < self.scenario.until
            && self.case().broken_invariant(scope).is_none()
            && !is_enough(&self, now)
        {
            now = (now + SLICE).min(self.scenario.until);
            let left = MAX_EVENTS.saturating_sub(self.work());
            if self.session.run_until(now, left) == Progress::More {
                return self.stop(scope);
            }
        }
        self.scenario.until = now;
        let judgement = self.case().judge(scope);
        (self, judgement)
    }

    /// Plays a run only until a runaway (messages or timers that multiply or loop without end) begins to show. This
    /// keeps each attempt cheap when the shrinker shrinks a runaway.
    fn play_to_onset(mut self) -> (Trial, Judgement) {
        loop {
            let work = self.work();
            let progress = self.session.run_until(self.scenario.until, MIN_EVENTS_BETWEEN_CHECKS + work / 4);
            let failure = Onset::find_early(self.session.trace())
                .and_then(|onset| Failure::of_onset(&*self.session, onset));
            if failure.is_some()
                || progress == Progress::Done
                || self.session.simulation().runaway().is_some()
                || work >= MAX_EVENTS
            {
                return (self, Judgement { failure, unjudged: None });
            }
        }
    }

    /// Ends a run that has reached a limit.
    fn stop(mut self, scope: Scope) -> (Trial, Judgement) {
        self.scenario.until = self.session.trace().reached();
        self.is_endless = program::source(&self.scenario).is_some();

        let unjudged = Some(match self.session.simulation().runaway() {
            Some(runaway) => runaway.to_string(),
            None if self.is_endless => format!(
                "the run has more than {MAX_EVENTS} events. Do messages or timers multiply? Slow handlers count as several events"
            ),
            None => format!("the run has more than {MAX_EVENTS} events"),
        });

        let mut failure = self.case().broken_invariant(scope);
        if failure.is_none() && self.is_endless && self.fails_runaways {
            failure = Failure::of_runaway(&*self.session);
        }
        (self, Judgement { failure, unjudged })
    }

    pub fn as_written(
        hunt: &Hunt,
        scenario: Scenario,
        scope: Scope,
    ) -> Result<(Trial, Judgement), BadScenario> {
        Ok(Trial::start(hunt, scenario)?.play(scope, |_, _| false))
    }

    pub fn until(
        hunt: &Hunt,
        scenario: Scenario,
        is_enough: impl Fn(&Trial, Ns) -> bool,
    ) -> Result<(Trial, Judgement), BadScenario> {
        Ok(Trial::start(hunt, scenario)?.play(hunt.scope, is_enough))
    }

    /// Plays a scenario to its end, and further until all faults are over, all clients have been served, and servers have converged.
    pub fn until_served(hunt: &Hunt, scenario: Scenario) -> Result<(Trial, Judgement), BadScenario> {
        Trial::until_served_in(hunt, scenario, hunt.scope)
    }

    pub fn until_served_in(
        hunt: &Hunt,
        scenario: Scenario,
        scope: Scope,
    ) -> Result<(Trial, Judgement), BadScenario> {
        let calm = script::last_fault(&scenario);
        let least = scenario.until.max(calm + MIN_TIME_AFTER_FAULTS).min(MAX_UNTIL);
        let is_lasting = scope.only == Some(Guarantee::ServiceDuringFaults);
        // Ignore replies that were already in flight when a lasting fault began: they do not show that service
        // continues.
        let (since, grace) = if is_lasting {
            (calm + MIN_TIME_AFTER_FAULTS, service::quorum_grace(&scenario))
        } else {
            (calm, service::GRACE)
        };
        let until = least.max(since + grace).min(MAX_UNTIL);
        // Allow extra time if convergence is promised: it is due only after the last call, and the workload may go on
        // after the last fault.
        let converges =
            hunt.promises.list.iter().any(|one| model_name::converging_field(one.guarantee).is_some());
        let until = if converges { (until + service::GRACE).min(MAX_UNTIL) } else { until };
        let trial = Trial::start(hunt, Scenario { until, ..scenario })?;
        let field = trial.case().converging_field(scope);
        let waits = is_lasting || trial.case().is_service_judged(scope);
        let network = trial.promises.hazards_of_network(&trial.scenario.network);
        let is_unsettled = |Trial { session, .. }: &Trial| {
            let differ =
                |field| convergence::difference(&**session, field, session.trace().reached()).is_some();
            waits && !service::are_all_served(&**session, since) || field.is_some_and(differ)
        };
        let most = if network == Hazards::NONE { until } else { calm + LOSSY_NETWORK_WAIT };
        let (trial, judgement) =
            trial.play(scope, |trial, now| now >= least && (now >= most || !is_unsettled(trial)));
        if judgement.failure.is_none()
            && !trial.is_endless
            && network != Hazards::NONE
            && is_unsettled(&trial)
        {
            // Random network faults never end, so the system cannot heal. Turn those before `calm` into script entries,
            // and rerun without the later ones.
            let pinned = script::pin_chance(&*trial.session, &trial.scenario, calm);
            let rest = trial.promises.hazards_of_network(&pinned.network);
            if rest == Hazards::NONE {
                return Trial::until_served_in(hunt, Scenario { until: least, ..pinned }, scope)
                    .or(Ok((trial, judgement)));
            }
        }
        Ok((trial, judgement))
    }
}
