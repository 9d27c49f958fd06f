//! Finds the outcomes that a wrong clock caused, so that a heading can add `C's clock is fast`. The method is to run
//! the scenario again with that one clock corrected (a *true run*), and to compare the outcomes.
//!
//! The clock is blamed for an outcome in two cases:
//!
//! - The outcome does not happen in the true run.
//! - The outcome happens at another time, the clock drifts, and a timer of the clock's own node set the outcome off.
//!
//! Other shifts in time may be chance: drift can change the order in which messages are sent, and a message's random
//! delay depends on its sequence number. Random loss depends on that number too. So if the clock drifts and the network
//! loses messages at random, even a missing outcome is blamed on the clock only if the node's own timer set it off.

use super::{Episode, Kind, Outcome, Story};
use crate::engine::Engine;
use crate::ids::EventId;
use crate::order::Key;
use crate::scenario::{ClockSpec, Entry, Network, Target};
use crate::skew::Skew;
use crate::trace::EventKind;
use crate::{Action, NodeId, Ns, Scenario, Session, sorted};

/// Each wrong clock costs another run, and each outcome a replay. Clocks, events and outcomes beyond these three limits
/// are not examined, so no clock is blamed there.
const MAX_CLOCKS: usize = 3;
const MAX_EVENTS: u64 = 10_000;
const MAX_OUTCOMES: usize = 300;

/// An outcome of the true run with the same title counts as the same outcome if it comes earlier, or at most this much
/// later.
const MAX_OUTCOME_DELAY: Ns = Ns::s(1);
const MIN_SHIFT: Ns = Ns::ms(5);

/// The outcomes of a rerun in which the clock of `node` is correct.
#[derive(Debug)]
pub(super) struct TrueRun {
    node: NodeId,
    /// The two runs can be compared in `from..until`. `from` is the time at which the clock first goes wrong.
    from: Ns,
    until: Ns,
    titles: Vec<(Ns, String)>,
}

#[derive(Clone, Copy)]
pub(crate) struct Blame {
    pub skew: Skew,
    /// The time of the outcome in the true run. `None` if the true run lacks the outcome.
    pub otherwise: Option<Ns>,
}

impl Story {
    fn true_runs(&self, session: &dyn Session) -> &[TrueRun] {
        self.true_runs.get_or_init(|| {
            let trace = session.trace();
            let mut onsets: Vec<(Key, NodeId)> =
                trace.nodes().iter().filter_map(|node| Some((Skew::onset(trace, node)?, node))).collect();
            sorted::sort(&mut onsets);
            onsets
                .iter()
                .rev()
                .take(MAX_CLOCKS)
                .filter_map(|&(onset, node)| TrueRun::of(session, node, onset.at))
                .collect()
        })
    }

    /// A sentence which explains that a wrong clock has had no effect. It is about the clock that went wrong last, if
    /// that happened after the start. `None` if either run has had an outcome between then and `now`.
    pub(crate) fn idle_skew(&self, session: &dyn Session, now: Key) -> Option<String> {
        let trace = session.trace();
        let run = self.true_runs(session).first().filter(|run| Ns::ZERO < run.from && now.at < run.until)?;
        let skew = Skew::of(trace, run.node, now)?;
        let is_quiet = self.outcomes.iter().all(|it| it.at.at < run.from || it.at > now)
            && run.titles.iter().all(|&(at, _)| at > now.at);

        let reason = if skew.drifts() {
            "no timer has decided anything"
        } else {
            "an offset changes only timestamps, as timers use the monotonic clock"
        };
        is_quiet.then(|| {
            session.scenario().named_of_all(format!("{}, with no outcome yet: {reason}.", skew.in_full()))
        })
    }
}

impl TrueRun {
    fn of(session: &dyn Session, node: NodeId, from: Ns) -> Option<TrueRun> {
        let mut run: Box<dyn Session> =
            Engine::start(with_true_clock(session.scenario(), node), session.simulation().blueprint()?.0)
                .ok()?;
        run.run_until(session.trace().reached() + MAX_OUTCOME_DELAY + MAX_OUTCOME_DELAY, MAX_EVENTS);
        let story = Story::of(run.trace());

        // A story leaves out repeats and stragglers, so read the declared outcomes from the trace as well. Otherwise an
        // outcome would seem to be missing from the true run, and the clock would be blamed wrongly.
        let declared = run.trace().lanes().flat_map(|(node, lane)| {
            lane.headlines
                .iter()
                .filter(|it| it.rank.is_some())
                .map(move |it| EventId { node, index: it.event })
        });
        let declared = declared.filter_map(|id| Some((run.trace().event(id)?.at(), id, None)));
        let told =
            story.outcomes.iter().enumerate().map(|(position, it)| (it.at.at, it.event, Some(position)));
        let mut outcomes: Vec<_> = declared.chain(told).filter(|it| it.0 >= from).collect();
        sorted::sort(&mut outcomes);

        let known =
            outcomes.get(MAX_OUTCOMES).map_or(run.trace().reached(), |it| it.0).since(MAX_OUTCOME_DELAY);
        let misaimed = session
            .scenario()
            .script
            .iter()
            .filter(|it| it.at >= from && !has_same_target(it, [session, &*run]));
        let until = misaimed.map(|entry| entry.at).fold(known, Ns::min);

        let titles = outcomes.into_iter().take(MAX_OUTCOMES).flat_map(|(at, event, position)| {
            let phrases = match position {
                Some(position) => story.words(&*run, &story.outcomes[position]).into_iter().collect(),
                None => run.simulation().phrases(event),
            };
            phrases.into_iter().map(move |phrase| (at, phrase.title()))
        });
        Some(TrueRun { node, from, until, titles: titles.collect() })
    }
}

/// The scenario with the clock of `node` corrected. The script's clock entries are neutralised instead of removed, so
/// that the node's events keep their indices.
fn with_true_clock(scenario: &Scenario, node: NodeId) -> Scenario {
    let mut scenario = scenario.clone();
    if let Some(spec) = scenario.clocks.get_mut(&node) {
        *spec = ClockSpec { offset: 0, drift_ppm: 0, rate_ppm: 0, ..*spec };
    }
    for entry in &mut scenario.script {
        if let Action::Clock { node: own, offset, drift_ppm, rate_ppm, .. } = &mut entry.action
            && *own == node
        {
            (*offset, *drift_ppm, *rate_ppm) = (Some(0), None, None);
        }
    }
    scenario
}

/// Whether a script entry affects the same message or timer in both runs. An entry names its target by sequence number,
/// and in the true run that number may belong to a different one. The runs cannot be compared after such an entry.
fn has_same_target(entry: &Entry, runs: [&dyn Session; 2]) -> bool {
    match entry.action.target() {
        Target::Message(id) | Target::Copy(id) => {
            let [one, other] = runs.map(|run| run.trace().message(id).map(|it| (it.to, it.sent.0)));
            one == other
        }
        Target::Timer(id) => {
            let [one, other] = runs.map(|run| run.trace().timer(id).map(|it| (it.event, it.fired)));
            one == other
        }
        _ => true,
    }
}

fn has_random_loss(network: &Network) -> bool {
    network.loss_ppm > 0 || network.links.iter().any(|link| link.loss_ppm > Some(0))
}

impl Episode<'_> {
    /// The timeout that started the wave of the lead outcome. `None` if something else started it, or if a fault fired
    /// the timer early.
    pub fn timeout(self, session: &dyn Session) -> Option<EventId> {
        let origin = self.story.origin(self.event())?;
        let is_timer = session.trace().event(origin)?.kind == EventKind::Timer;
        (is_timer && crate::words::earliness(session, origin).is_none()).then_some(origin)
    }

    /// The wrong clock without which the lead outcome would not have happened, or would have happened at another time.
    pub(crate) fn blame(self, session: &dyn Session) -> Option<Blame> {
        let lead = self.lead();
        let now = lead.at.at;
        self.story.true_runs(session).iter().filter(|run| (run.from..run.until).contains(&now)).find_map(
            |run| {
                let skew = Skew::before(session.trace(), run.node, lead.at)?;
                let title = self.phrase(session, lead).title();
                let same = run
                    .titles
                    .iter()
                    .filter(|it| it.1 == title && it.0 <= now + MAX_OUTCOME_DELAY)
                    .map(|it| it.0);
                let otherwise = same.min_by_key(|at| at.0.abs_diff(now.0));

                let has_own_timer =
                    skew.drifts() && self.timeout(session).is_some_and(|id| id.node == run.node);
                let is_cause = match otherwise {
                    Some(at) => {
                        has_own_timer
                            && at.0.abs_diff(now.0) >= MIN_SHIFT.0
                            && !matches!(lead.kind, Kind::Stall { .. })
                    }
                    None => has_own_timer || !skew.drifts() || !has_random_loss(&session.scenario().network),
                };
                is_cause.then_some(Blame { skew, otherwise })
            },
        )
    }

    /// The wrong clock that the heading should mention. When several episodes in a row are blamed on a clock, only the
    /// first mentions it, to avoid repetition. A violation always does.
    pub(super) fn named_clock(self, session: &dyn Session) -> Option<Skew> {
        let skew = self.blame(session)?.skew;
        let earlier = &self.story.outcomes[..self.story.outcomes.partition_point(|it| it.at < self.first())];
        let before = earlier.chunk_by(|_, next: &Outcome| next.joins).next_back();
        let is_first = before.is_none_or(|outcomes| Episode { outcomes, ..self }.blame(session).is_none());
        (is_first || matches!(self.lead().kind, Kind::Violation(_))).then_some(skew)
    }
}
