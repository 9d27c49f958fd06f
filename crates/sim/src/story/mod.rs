//! Cuts a run into episodes, as a textbook's figure would.
//!
//! An *outcome* is an event that a teacher would name. Protocols tell theirs in facts and monitors. Leadership,
//! answers, violations and stalls are derived. An *episode* is an outcome with the messages that led to it. A *wave* is
//! all that one call, timer or boot sets off.
//!
//! Each outcome depends only on its past, so one [`Story`] serves every position of the playhead. Only the clock that a
//! heading names comes from a comparison with another run.

mod beats;
pub(crate) mod clocks;
pub(crate) mod contrast;
mod cut;
pub(crate) mod exchange;
mod headings;
mod moves;
pub(crate) mod round;
mod routine;
mod stall;
mod tally;
pub(crate) mod waiting;
mod waves;

use std::cell::OnceCell;

pub(crate) use self::cut::{headlines_at, input};
pub use self::headings::Heading;
pub use self::tally::{Part, Tally};
use self::waves::{WaveId, Waves};
use crate::fact::Phrase;
use crate::ids::{EventId, MsgId, OpId};
use crate::order::Key;
use crate::protocol::Rank;
use crate::protocol::headline::Role;
use crate::time::Ns;
use crate::trace::{OpRecord, Trace};

/// The outcomes of a run, as far as it was computed when the story was cut.
#[derive(Debug)]
pub struct Story {
    outcomes: Vec<Outcome>,
    /// The moment and an event of each fault, and of each fault's end.
    faults: Vec<(Key, EventId)>,
    /// The moment of the first lost disk or lie.
    unsound_since: Option<Key>,
    waves: Waves,
    true_runs: OnceCell<Vec<clocks::TrueRun>>,
}

#[derive(Debug)]
pub(crate) struct Outcome {
    /// A stall is known only when its last message is lost, which may be after `event`.
    pub at: Key,
    pub event: EventId,
    pub kind: Kind,
    rank: Rank,
    /// `None` for a violation at a fault.
    wave: Option<WaveId>,
    /// Whether it extends the episode of the previous outcome.
    joins: bool,
    messages: Vec<MsgId>,
    phrase: OnceCell<Phrase>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Declared(Declaration),
    Observed {
        /// An index into the outcomes that the monitors have seen.
        place: usize,
        topic: u64,
    },
    Leads,
    StepsDown,
    Answer(OpId),
    /// An index into the trace's violations.
    Violation(usize),
    /// Nothing of a wave is in flight, and its call or else its candidate still waits.
    Stall {
        call: Option<OpId>,
        progress: Option<Declaration>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Declaration {
    /// An index into its event's headlines.
    place: usize,
    pub topic: u64,
    /// For a topic that spreads: the number of servers that it has reached, with this one.
    reached: Option<usize>,
    role: Role,
    /// The question that it takes for open.
    awaits: Option<u64>,
    /// Whether an earlier outcome has settled its question.
    is_settled: bool,
}

/// One column of a story: an outcome, those that joined it, and the messages that led there.
#[derive(Clone, Copy, Debug)]
pub struct Episode<'a> {
    story: &'a Story,
    /// Never empty.
    outcomes: &'a [Outcome],
}

impl Story {
    /// Takes one pass over the trace, and replays nothing.
    pub fn of(trace: &Trace) -> Story {
        cut::cut(trace)
    }

    /// Whether the run has no outcome.
    pub fn is_empty(&self) -> bool {
        self.outcomes.is_empty()
    }

    /// The episodes as known at `now`. All but the last are closed: no later event changes them.
    pub fn episodes(&self, now: Key) -> Vec<Episode<'_>> {
        self.each_episode(now).collect()
    }

    /// Like [`Story::episodes`], for a caller that needs only the latest few of a long run.
    pub(crate) fn each_episode(&self, now: Key) -> impl DoubleEndedIterator<Item = Episode<'_>> {
        let known = &self.outcomes[..self.outcomes.partition_point(|outcome| outcome.at <= now)];
        known.chunk_by(|_, next| next.joins).map(|outcomes| Episode { story: self, outcomes })
    }

    /// Whether no node has lost its disk or lied up to `now`.
    pub(crate) fn is_sound(&self, now: Key) -> bool {
        self.unsound_since.is_none_or(|since| now < since)
    }

    /// A moment just after the outcomes that precede any call or fault, once the messages of their waves have arrived.
    /// `None` without such outcomes, or if they go on into the second half of the run, as periodic rounds do.
    pub fn end_of_setup(&self, trace: &Trace) -> Option<Key> {
        let is_early = |at: &Key| at.at.0 <= trace.reached().0 / 2;
        let setup = &self.outcomes[..self.outcomes.iter().take_while(|it| it.rank == Rank::Setup).count()];
        let last = Some(setup.last()?.at).filter(is_early)?;

        let ends = setup.iter().filter_map(|outcome| self.waves[outcome.wave?].end());
        Some(Key::end_of(ends.filter(is_early).fold(last, Key::max).at + Ns(1)))
    }

    /// One event for each fault and each fault's end up to `now`, in order.
    pub fn faults(&self, now: Key) -> &[(Key, EventId)] {
        &self.faults[..self.faults.partition_point(|&(at, _)| at <= now)]
    }

    /// The moments at which a clicker stops, in order: each fault, each episode's end, and each turn within one.
    pub fn stops(&self) -> Vec<Key> {
        let mut stops: Vec<Key> = self.faults.iter().map(|&(at, _)| at).collect();
        for (place, outcome) in self.outcomes.iter().enumerate() {
            let goes_on = self.outcomes.get(place + 1).is_some_and(|next| next.joins);
            if !goes_on || outcome.rank >= Rank::Turn && !matches!(outcome.kind, Kind::Observed { .. }) {
                stops.push(outcome.at);
            }
        }

        stops.sort();
        stops.dedup();
        stops
    }

    /// The moment at which a call has its first result: its answer, or its stall.
    pub fn result_of(&self, call: OpId) -> Option<Key> {
        Some(self.outcomes.iter().find(|outcome| outcome.call() == Some(call))?.at)
    }

    /// Whether the wave of `event` goes on at `now`: it has messages in flight, or its call waits without a loss.
    pub fn is_unfinished(&self, trace: &Trace, event: EventId, now: Key) -> bool {
        self.waves.id_of(event).is_some_and(|id| self.waves[id].is_unfinished(trace, now))
    }

    pub fn are_of_one_wave(&self, one: EventId, other: EventId) -> bool {
        self.waves.id_of(one) == self.waves.id_of(other)
    }

    /// The call of which an event's wave is an attempt.
    pub(crate) fn call_at(&self, event: EventId) -> Option<OpRecord> {
        self.waves[self.waves.id_of(event)?].call
    }

    /// The call, timer or boot that has set off an event's wave.
    pub(crate) fn origin(&self, event: EventId) -> Option<EventId> {
        Some(self.waves[self.waves.id_of(event)?].first)
    }

    pub(crate) fn outcomes_at(&self, at: Key) -> &[Outcome] {
        let later = &self.outcomes[self.outcomes.partition_point(|outcome| outcome.at < at)..];
        &later[..later.partition_point(|outcome| outcome.at == at)]
    }
}

impl Outcome {
    fn call(&self) -> Option<OpId> {
        match self.kind {
            Kind::Answer(call) => Some(call),
            Kind::Stall { call, .. } => call,
            _ => None,
        }
    }
}

impl<'a> Episode<'a> {
    /// The moment of its first outcome, which identifies the episode.
    pub fn first(self) -> Key {
        self.outcomes[0].at
    }

    /// The moment of its last outcome.
    pub fn end(self) -> Key {
        self.outcomes[self.outcomes.len() - 1].at
    }

    pub fn rank(self) -> Rank {
        self.outcomes.iter().map(|outcome| outcome.rank).fold(Rank::Setup, Rank::max)
    }

    /// The event that the heading is about.
    pub fn event(self) -> EventId {
        self.lead().event
    }

    /// The moment at which the heading's outcome happens. A monitor may see it before any node knows of it.
    pub fn onset(self) -> Key {
        let lead = self.lead();
        let is_sighting =
            |it: &&Outcome| matches!(it.kind, Kind::Observed { .. }) && it.kind.has_topic_of(lead.kind);
        self.outcomes.iter().find(is_sighting).map_or(lead.at, |it| it.at.min(lead.at))
    }

    /// The events of all its outcomes.
    pub fn events(self) -> impl Iterator<Item = EventId> + 'a {
        self.outcomes.iter().map(|outcome| outcome.event)
    }

    /// The messages that led to its outcomes. A violation's evidence may belong to an earlier episode too.
    pub fn messages(self) -> impl Iterator<Item = MsgId> + 'a {
        self.outcomes.iter().flat_map(|outcome| outcome.messages.iter().copied())
    }

    /// The calls that are answered or stall in it.
    pub fn calls(self) -> impl Iterator<Item = OpId> + 'a {
        self.outcomes.iter().filter_map(Outcome::call)
    }

    /// The call whose answer is all that the heading says.
    pub fn bare_answer(self) -> Option<OpId> {
        if let Kind::Answer(call) = self.lead().kind { Some(call) } else { None }
    }

    /// The episode reduced to its last outcome, if that is a stall.
    pub(crate) fn closing_stall(self) -> Option<Episode<'a>> {
        let last = self.outcomes.last().filter(|it| matches!(it.kind, Kind::Stall { .. }))?;
        Some(Episode { outcomes: std::slice::from_ref(last), ..self })
    }

    /// The first outcome of the highest rank, preferably at an event that declares several. An answer only repeats
    /// what led to it. A monitor's outcome gives way once a node tells of its topic.
    pub(crate) fn lead(self) -> &'a Outcome {
        let is_news = |outcome: &Outcome| match outcome.kind {
            Kind::Answer(_) | Kind::Stall { call: None, progress: None } => false,
            Kind::Observed { topic, .. } => {
                !self.outcomes.iter().any(|it| matches!(it.kind, Kind::Declared(own) if own.topic == topic))
            }
            _ => true,
        };
        let by_event = self.outcomes.chunk_by(|one, next| one.event == next.event);
        let weighed = by_event.flat_map(|all| {
            let declared = all.iter().filter(|it| matches!(it.kind, Kind::Declared(_))).count();
            all.iter().map(move |it| (it, (is_news(it), it.rank, declared)))
        });
        weighed.rev().max_by_key(|&(_, weight)| weight).map_or(&self.outcomes[0], |(lead, _)| lead)
    }
}
