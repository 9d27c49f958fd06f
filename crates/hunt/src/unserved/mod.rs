//! Explains a run in which no call succeeds, by experiment.
//!
//! 1. Repeat the run without its faults. If calls succeed then, the time-outs are not to blame.
//! 2. Double all time-outs until that serves no more calls.
//! 3. Take back each change that is not needed. The remaining time-outs are too short.

mod wait;

use std::cell::LazyCell;

use lightcone_sim::ids::{EventId, OpSource};
use lightcone_sim::measured::Measured;
use lightcone_sim::protocol::call::CallStatus;
use lightcone_sim::protocol::stretch;
use lightcone_sim::session::Progress;
use lightcone_sim::validate::MAX_UNTIL;
use lightcone_sim::{Action, Ns, ProtocolEntry, Scenario, Session};

use self::wait::Wait;

/// The event limit of one experiment.
const MAX_EVENTS: u64 = 30_000;
/// An experiment (a rerun with other time-outs) covers at most this much of the original run after its first call.
const SPAN: Ns = Ns::s(10);
/// After the part that repeats the original run, an experiment goes on for this many message delays: enough for an
/// election and a transaction.
const DELAYS: u64 = 60;
const MAX_DOUBLINGS: u32 = 8;

/// The reason why no call of a run succeeds, and a remedy that was tried.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Unserved {
    /// A sentence without its full stop. Names in it are enclosed in backticks.
    pub reason: String,
    /// The remedy, as `KEY=VALUE` for `--set`.
    pub settings: Vec<String>,
    /// The scenario with these settings.
    pub remedy: Scenario,
}

/// Explains why no call succeeds in a run that is computed up to `until`. Returns `None` if a call succeeds, if faults
/// are the cause, or if more time does not help.
pub fn unserved(session: &dyn Session, until: Ns, entry: &ProtocolEntry) -> Option<Unserved> {
    let trace = session.trace();
    if successes(session).any(|at| at <= until) {
        return None;
    }
    let calls = trace.ops().filter_map(|op| trace.event(EventId { node: op.id.client, index: op.invoked }));
    let first_call = calls.map(|call| call.at()).min().filter(|&at| at <= until)?;
    let allowed_latency = session.simulation().promises()?.latency;
    let latency = mean_latency(session)?;
    let is_slow = latency > allowed_latency.max((entry.scenario)(None).network.latency.usual());

    let scenario = Scenario { until, ..session.scenario().clone() };
    let entry = entry.carried(&scenario.params);
    let end = (until.min(first_call + SPAN) + Ns(latency.0.saturating_mul(DELAYS))).min(MAX_UNTIL);
    let calm = Experiment { entry, scenario: &without_faults(&scenario), end };
    let control = calm.run(&[], 1)?;
    // If calls succeed without the faults, the time-outs are not to blame. The same holds if they succeed only after
    // `until` on a network that is not slow: the original run then merely ended too early.
    if successes(&*control).any(|at| at <= until || !is_slow) {
        return None;
    }

    let waits = calm.waits(&*control);
    let real = Experiment { scenario: &scenario, ..calm };
    let (cure, caveat) = match real.cure(&waits) {
        Some(cure) => (cure, ""),
        None if real.scenario == calm.scenario => return None,
        None => (calm.cure(&waits)?, ", and the run's faults must go as well"),
    };

    let mut remedy = real.lengthened(&cure.waits, cure.factor);
    let mut settings: Vec<String> = cure.waits.iter().map(|wait| wait.setting(cure.factor)).collect();
    if cure.first_success > until {
        remedy.until = Ns::s(end.0.div_ceil(Ns::s(1).0));
        settings.push(format!("until={}", wait::exact(remedy.until)));
    }

    let names: Vec<String> = cure.waits.iter().map(Wait::in_words).collect();
    let culprit = match names.as_slice() {
        [] => format!("the run ({until}) is"),
        [one] => format!("{one} is"),
        [others @ .., last] => format!("{} and {last} are", others.join(", ")),
    };
    let reason = format!("{culprit} too short for messages that take {latency} on average{caveat}");
    Some(Unserved { reason, settings, remedy })
}

/// The times at which users' calls succeeded. Excludes aborted calls and operator commands.
fn successes(session: &dyn Session) -> impl Iterator<Item = Ns> {
    let commands =
        LazyCell::new(move || Measured::of(session).map(|run| run.operator_ops()).unwrap_or_default());
    session.trace().ops().filter_map(move |op| {
        let end = session.trace().event(EventId { node: op.id.client, index: op.returned? })?;
        let (call, _) = session.op(op.id)?;
        let is_ok = session.typed_call(op.id)?.status() == CallStatus::Ok;
        let is_command = matches!(op.id.source, OpSource::Entry(_))
            && commands.iter().any(|&verb| call.split(' ').next() == Some(verb));
        (is_ok && !is_command).then_some(end.at())
    })
}

fn mean_latency(session: &dyn Session) -> Option<Ns> {
    let mut sum = Ns::ZERO;
    let mut count = 0;
    for (id, message) in session.trace().messages() {
        if id.node != message.to && message.natural.0 != Ns::NEVER {
            sum = sum + message.natural.0.since(message.sent.0);
            count += 1;
        }
    }
    sum.0.checked_div(count).map(Ns)
}

fn without_faults(scenario: &Scenario) -> Scenario {
    let mut calm = scenario.clone();
    calm.script.retain(|entry| matches!(entry.action, Action::Op { .. }));
    calm.faults.clear();
    calm.network.loss_ppm = 0;
    calm.network.corrupt_ppm = 0;
    for link in &mut calm.network.links {
        link.loss_ppm = None;
        link.corrupt_ppm = None;
    }
    calm
}

#[derive(Clone, Copy)]
struct Experiment<'a> {
    entry: &'a ProtocolEntry,
    scenario: &'a Scenario,
    end: Ns,
}

/// A set of time-outs or other durations, and a factor by which to lengthen them so that calls succeed.
struct Cure {
    waits: Vec<Wait>,
    factor: u64,
    served: usize,
    first_success: Ns,
    is_safe: bool,
}

impl Cure {
    /// Whether `self` serves over a third more calls than `other`, or violates no invariant while `other` violates one.
    /// A smaller difference in calls served may be luck.
    fn is_clearly_better(&self, other: &Cure) -> bool {
        self.served * 3 > other.served * 4 || self.is_safe && !other.is_safe
    }
}

impl Experiment<'_> {
    fn lengthened(&self, waits: &[Wait], factor: u64) -> Scenario {
        let mut scenario = self.scenario.clone();
        for wait in waits {
            wait.lengthen(factor, &mut scenario, self.entry);
        }
        scenario
    }

    /// Returns `None` if the protocol refuses the longer waits, or if the event limit comes too early to tell anything.
    fn run(&self, waits: &[Wait], factor: u64) -> Option<Box<dyn Session>> {
        let scenario = Scenario { until: self.end, ..self.lengthened(waits, factor) };
        let mut session = (self.entry.start)(scenario).ok()?;
        let is_telling = session.run_until(self.end, MAX_EVENTS) == Progress::Done
            || session.trace().reached() >= self.scenario.until
            || successes(&*session).next().is_some();
        is_telling.then_some(session)
    }

    /// Returns the waits that can be lengthened: all parameters that are durations, and those timers of the run
    /// `control` that do not grow when the parameters do.
    fn waits(&self, control: &dyn Session) -> Vec<Wait> {
        let mut waits = Wait::params(self.scenario, self.entry);
        let grown = self.run(&waits, 4).map(|run| stretch::timers(&*run)).unwrap_or_default();
        let factors = stretch::factors(self.scenario).unwrap_or_default();
        for (name, &lasts) in stretch::timers(control).iter() {
            if grown.get(name).is_none_or(|&grown| grown < lasts + lasts) {
                let stretch =
                    factors.iter().find(|(other, _)| other == name).map_or(1, |&(_, factor)| factor);
                waits.push(Wait::Timer { name: name.clone(), lasts, stretch });
            }
        }
        waits
    }

    fn attempt(&self, waits: Vec<Wait>, factor: u64) -> Option<Cure> {
        let run = self.run(&waits, factor)?;
        let times: Vec<Ns> = successes(&*run).collect();
        let first_success = *times.iter().min()?;
        let is_safe = run.trace().violations().is_empty();
        Some(Cure { waits, factor, served: times.len(), first_success, is_safe })
    }

    fn cure(&self, waits: &[Wait]) -> Option<Cure> {
        let mut best = self.attempt(Vec::new(), 1);
        for doublings in 1..=MAX_DOUBLINGS {
            let longer = self.attempt(waits.to_vec(), 1 << doublings);
            if let Some(best) = &best
                && !longer.as_ref().is_some_and(|longer| longer.is_clearly_better(best))
            {
                break;
            }
            best = longer;
        }

        // Try to undo each change twice, once in each order, because a protocol may reject shortening one wait while
        // another is still long.
        let mut best = best?;
        for wait in waits.iter().rev().chain(waits) {
            let others: Vec<Wait> = best.waits.iter().filter(|&other| other != wait).cloned().collect();
            if others.len() < best.waits.len()
                && let Some(smaller) = self.attempt(others, best.factor)
                && !best.is_clearly_better(&smaller)
            {
                // Keep the higher `served` count as the baseline, so that several small drops in service cannot add up.
                best = Cure { served: best.served.max(smaller.served), ..smaller };
            }
        }
        Some(best)
    }
}
