//! Finds the outcomes that a wrong clock has caused, by running the scenario again with that clock true.
//!
//! An outcome is the clock's doing if the other run lacks it. So is one that the clock's own timer has moved in time.
//! Any other shift may be chance, since a message's random delay depends on its number. So may a missing outcome, if
//! messages are lost at random and a drift has renumbered them.

use super::{Episode, Kind, Outcome, Story};
use crate::engine::Engine;
use crate::ids::{EventId, NodeId};
use crate::order::Key;
use crate::scenario::{Action, ClockSpec, Entry, Scenario, Target};
use crate::session::Session;
use crate::skew::Skew;
use crate::time::Ns;
use crate::trace::EventKind;

/// Each clock costs a run, and each outcome a replay. Beyond these limits, no clock is blamed.
const MAX_CLOCKS: usize = 3;
const MAX_EVENTS: u64 = 10_000;
const MAX_OUTCOMES: usize = 300;

/// An outcome that comes at most this much later with a true clock is the same outcome.
const SLACK: Ns = Ns::s(1);
const MIN_SHIFT: Ns = Ns::ms(5);

/// The outcomes of the run in which one node's clock is true.
#[derive(Debug)]
pub(super) struct TrueRun {
    node: NodeId,
    /// The span in which the two runs can be compared. It begins with the skew.
    from: Ns,
    until: Ns,
    titles: Vec<(Ns, String)>,
}

#[derive(Clone, Copy)]
pub(crate) struct Blame {
    pub skew: Skew,
    /// The outcome's time with a true clock. `None` if it does not happen then.
    pub otherwise: Option<Ns>,
}

impl Story {
    fn true_runs(&self, session: &dyn Session) -> &[TrueRun] {
        self.true_runs.get_or_init(|| {
            let trace = session.trace();
            let mut onsets: Vec<(Key, NodeId)> =
                trace.nodes().iter().filter_map(|node| Some((Skew::onset(trace, node)?, node))).collect();
            onsets.sort();
            onsets
                .iter()
                .rev()
                .take(MAX_CLOCKS)
                .filter_map(|&(onset, node)| TrueRun::of(session, node, onset.at))
                .collect()
        })
    }

    /// Says that the script's last wrong clock has changed no outcome, and why.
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
            Engine::start(with_true_clock(session.scenario(), node), session.blueprint()?.0).ok()?;
        run.run_until(session.trace().reached() + SLACK + SLACK, MAX_EVENTS);
        let story = Story::of(run.trace());

        // A story leaves out repeats and stragglers, so the declared outcomes are read from the lanes.
        let declared = run.trace().lanes().flat_map(|(node, lane)| {
            lane.headlines
                .iter()
                .filter(|it| it.rank.is_some())
                .map(move |it| EventId { node, index: it.event })
        });
        let declared = declared.filter_map(|id| Some((run.trace().event(id)?.at(), id, None)));
        let told = story.outcomes.iter().enumerate().map(|(place, it)| (it.at.at, it.event, Some(place)));
        let mut outcomes: Vec<_> = declared.chain(told).filter(|it| it.0 >= from).collect();
        outcomes.sort();

        let known = outcomes.get(MAX_OUTCOMES).map_or(run.trace().reached(), |it| it.0).since(SLACK);
        let misaimed = session
            .scenario()
            .script
            .iter()
            .filter(|it| it.at >= from && !has_same_target(it, [session, &*run]));
        let until = misaimed.map(|entry| entry.at).fold(known, Ns::min);

        let titles = outcomes.into_iter().take(MAX_OUTCOMES).flat_map(|(at, event, place)| {
            let phrases = match place {
                Some(place) => story.words(&*run, &story.outcomes[place]).into_iter().collect(),
                None => run.phrases(event),
            };
            phrases.into_iter().map(move |phrase| (at, phrase.title()))
        });
        Some(TrueRun { node, from, until, titles: titles.collect() })
    }
}

/// Keeps the clock's entries, so that the node's events keep their numbers.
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

/// An entry names a message or a timer by its number, which may mean another one in the other run.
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

impl Episode<'_> {
    /// The timer that has set the episode off by running out.
    pub fn timeout(self, session: &dyn Session) -> Option<EventId> {
        let origin = self.story.origin(self.event())?;
        let is_timer = session.trace().event(origin)?.kind == EventKind::Timer;
        (is_timer && crate::words::earliness(session, origin).is_none()).then_some(origin)
    }

    /// The wrong clock without which the heading's outcome would not happen, or not then.
    pub(crate) fn blame(self, session: &dyn Session) -> Option<Blame> {
        let lead = self.lead();
        let now = lead.at.at;
        self.story.true_runs(session).iter().filter(|run| (run.from..run.until).contains(&now)).find_map(
            |run| {
                let skew = Skew::of(session.trace(), run.node, lead.at)?;
                let title = self.phrase(session, lead).title();
                let same = run.titles.iter().filter(|it| it.1 == title && it.0 <= now + SLACK).map(|it| it.0);
                let otherwise = same.min_by_key(|at| at.0.abs_diff(now.0));

                let has_own_timer =
                    skew.drifts() && self.timeout(session).is_some_and(|id| id.node == run.node);
                let is_cause = match otherwise {
                    Some(at) => {
                        has_own_timer
                            && at.0.abs_diff(now.0) >= MIN_SHIFT.0
                            && !matches!(lead.kind, Kind::Stall { .. })
                    }
                    None => has_own_timer || !skew.drifts() || session.scenario().network.loss_ppm == 0,
                };
                is_cause.then_some(Blame { skew, otherwise })
            },
        )
    }

    /// The clock that the heading names. Of several consequences in a row, only the first and a violation name it.
    pub(super) fn named_clock(self, session: &dyn Session) -> Option<Skew> {
        let skew = self.blame(session)?.skew;
        let earlier = &self.story.outcomes[..self.story.outcomes.partition_point(|it| it.at < self.first())];
        let before = earlier.chunk_by(|_, next: &Outcome| next.joins).next_back();
        let is_first = before.is_none_or(|outcomes| Episode { outcomes, ..self }.blame(session).is_none());
        (is_first || matches!(self.lead().kind, Kind::Violation(_))).then_some(skew)
    }
}
