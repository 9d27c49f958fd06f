//! Extends the explanation of an episode back to its root cause: a wrong clock, or the fault behind the timeout that
//! started it.
//!
//! "C steps down because B's term is newer" is true, but does not say why B began a new term. This file adds "Before
//! that, B timed out, because C's “heartbeat” was lost."

use super::Inquiry;
use super::step::MAX_EVENTS;
use crate::ask::{Answer, Tone};
use crate::ids::{EventId, TimerId};
use crate::order::Key;
use crate::skew::{Skew, reading, reading_before, timestamp};
use crate::story::clocks::Blame;
use crate::story::exchange::causes;
use crate::story::{Episode, Kind, input};
use crate::trace::{Cause, EventKind};
use crate::why::{self, Silence};
use crate::{NodeId, words};

/// The number of latest events to search for a node's reading of its clock, and of latest episodes to search for its
/// timer. Each one needs a replay.
const MAX_LOOKBACK: usize = 40;

impl Inquiry<'_> {
    pub(super) fn add_chain(self, answer: &mut Answer, episode: Episode<'_>) {
        match episode.blame(self.session) {
            Some(blame) => self.blame_clock(answer, episode, blame),
            None => _ = self.blame_silence(answer, episode),
        }
    }

    /// Rewrites the answer to blame a wrong clock: `A steps down, because C's timer ran out early, because C's clock
    /// runs 6 times as fast.`
    ///
    /// `otherwise` is the time of the same outcome in a second run with that clock corrected, or `None` if it has not
    /// happened there 1 s later.
    fn blame_clock(self, answer: &mut Answer, episode: Episode<'_>, Blame { mut skew, otherwise }: Blame) {
        let now = episode.lead().at;
        let mut faults = self.story.faults(now).iter().copied().filter(|(_, id)| id.node == skew.node);
        let setting =
            faults.rfind(|&(_, id)| self.trace.event(id).is_some_and(|it| it.kind == EventKind::Clock));
        answer.events.extend(setting.map(|(_, id)| id));

        // If the outcome also happens with a correct clock, the existing explanation still holds: keep it, and blame
        // the clock only for the shift in time. If not, start again from the heading.
        let mut clauses = vec![otherwise.map_or_else(
            || episode.heading(self.session).title,
            |at| {
                let shift = timestamp(at.0.abs_diff(now.at.0) as i64);
                format!(
                    "{} It comes {shift} {}",
                    answer.sentence,
                    if now.at < at { "sooner" } else { "later" }
                )
            },
        )];

        // The size of a correction follows from the clock's error, whichever timer has asked for the time.
        if reading_before(self.trace, skew.node, now) != reading(self.trace, skew.node, now) {
            skew.drift_ppm = 0;
        }
        let timeout = self.deciding_timeout(episode, skew.node).filter(|_| skew.drifts());
        if let Some(timeout) = timeout {
            let how = match skew.drift_ppm {
                _ if timeout.node != skew.node => "",
                1.. => " early",
                _ => " late",
            };
            clauses.push(format!("{}'s timer ran out{how}", self.name(timeout.node)));
            self.highlight_causes(answer, episode.event());
            answer.events.push(timeout);
        } else if let Some((step, words)) = self.wrong_reading(skew.node, episode.event()) {
            clauses.push(words);
            answer.events.push(step);
        }

        let cause = self.named(skew.in_full());
        let start = self.story.origin(episode.event()).and_then(|id| self.key(id));
        let has_jumped = !skew.drifts() && setting.is_some_and(|(at, _)| start < Some(at));
        clauses.push(if has_jumped {
            format!("{}'s clock jumped in between", self.name(skew.node))
        } else {
            cause.clone()
        });
        answer.sentence = clauses.join(", because ") + ".";
        if otherwise.is_none() {
            let is_other = |&(_, id): &(Key, EventId)| {
                self.trace.event(id).is_some_and(|it| it.kind != EventKind::Clock)
            };
            let rest =
                if self.story.faults(now).iter().any(is_other) { " and the same other faults" } else { "" };
            answer.add_sentence(&format!("With a true clock{rest}, that does not happen here"));
        }

        answer.lanes.retain(|lane| lane.node != skew.node || lane.tone != Tone::Plain);
        answer.add_lane(skew.node, Tone::Failed, cause);
    }

    /// Finds the timeout through which the clock drift of `node` led to the episode.
    ///
    /// Normally this is the timer that started the episode's wave. It must be either the node's own timer, or another
    /// node's timer that waited for it, such as a follower's election timer when the leader's clock is slow. Failing
    /// that, it is the node's earliest timer that happened before the episode and started a recent episode that is also
    /// blamed on a clock.
    fn deciding_timeout(self, episode: Episode<'_>, node: NodeId) -> Option<EventId> {
        let waits_for_node = |&id: &EventId| {
            let setting = self.trace.cause(id).and_then(|set| input(self.trace, set));
            id != episode.event()
                && self.is_timeout(id)
                && setting.is_some_and(|message| message.node == node)
        };
        let direct = episode.timeout(self.session).filter(|id| id.node == node || waits_for_node(id));
        direct.or_else(|| {
            let latest = self.story.each_episode(episode.end()).rev().take(MAX_LOOKBACK);
            let changed = latest
                .filter(|it| it.blame(self.session).is_some())
                .filter_map(|it| it.timeout(self.session));
            changed.filter(|&id| id.node == node && self.trace.happens_before(id, episode.event())).min()
        })
    }

    /// Whether the event is a real timeout: its timer was waiting for a message, and was not fired early as a fault.
    fn is_timeout(self, id: EventId) -> bool {
        let Some(Cause::Timer(seq)) = self.trace.event(id).map(|it| it.cause) else { return false };
        self.session.simulation().awaited(TimerId { node: id.node, seq }).is_some()
            && words::earliness(self.session, id).is_none()
    }

    /// Finds the step in which `node` acted on a wrong clock reading, and describes it:
    /// `A read 1018 ms when it was 18 ms`. The step is either `effect` itself, or an earlier one that has an outcome or
    /// ends a wait.
    ///
    /// The latest step that handled a message is preferred. A step that a timer triggered may only be waiting for an
    /// earlier timestamp to pass, as in Spanner's commit wait, and then the earlier reading is the one that matters.
    fn wrong_reading(self, node: NodeId, effect: EventId) -> Option<(EventId, String)> {
        let count = self.trace.node_count_until(node, self.key(effect)?);
        let steps = (1..=count).rev().take(MAX_LOOKBACK).map(|index| EventId { node, index });
        let is_wrong =
            |&id: &EventId| self.key(id).and_then(|at| Skew::before(self.trace, node, at)).is_some();
        let readings = steps
            .filter(|&id| (id == effect || self.concludes(id)) && self.session.simulation().reads_clock(id));
        let step = readings.filter(is_wrong).min_by_key(|&id| input(self.trace, id).is_none())?;

        let at = self.key(step)?;
        let [own, real] = [reading_before(self.trace, node, at)?, at.at.0 as i64].map(timestamp);
        (own != real).then(|| (step, format!("{} read {own} when it was {real}", self.name(node))))
    }

    /// If a fault caused the timeout that started the episode, appends `Before that, C timed out, because the link from
    /// A to C was cut.` Adds nothing if the answer already points to one of those faults.
    fn blame_silence(self, answer: &mut Answer, episode: Episode<'_>) -> Option<()> {
        let lead = episode.lead();
        let evidence = match lead.kind {
            Kind::Stall { .. } | Kind::Answer(_) => return None,
            Kind::Violation(index) => &self.trace.violations()[index].evidence[..],
            _ => &[],
        };
        let (effect, (timeout, silences)) = [lead.event]
            .iter()
            .chain(evidence.iter().take(MAX_EVENTS))
            .find_map(|&id| Some((id, self.timeout_behind(id)?)))?;
        if silences.iter().any(|it| answer.events.contains(&it.event)) {
            return None;
        }

        let faults = match &silences[..] {
            [one] => one.fault.clone(),
            [one, other] => format!("{} and {}", one.fault, other.fault),
            all => format!("faults kept it from hearing {} servers", all.len()),
        };
        answer.sentence += &format!(" Before that, {} timed out, because {faults}.", self.name(timeout.node));
        self.highlight_causes(answer, effect);
        answer.events.push(timeout);
        answer.add_silences(silences);
        Some(())
    }

    /// The timeout that started the wave of `effect`, with the faults that explain it. `None` if there are no such
    /// faults.
    ///
    /// Also `None` if the node heard from any server while its timer ran, unless `effect` is the timeout itself. The
    /// node may then be retrying because of what it heard, such as a refusal, and blaming a fault would be a guess.
    fn timeout_behind(self, effect: EventId) -> Option<(EventId, Vec<Silence>)> {
        let timeout = self.story.origin(effect).filter(|&id| self.is_timeout(id))?;
        let mut meanwhile =
            (self.trace.cause(timeout)?.index + 1..timeout.index).map(|index| EventId { index, ..timeout });
        if timeout != effect
            && meanwhile.any(|id| input(self.trace, id).is_some_and(|it| !it.node.is_client()))
        {
            return None;
        }
        Some((timeout, why::silences(self.session, timeout).filter(|all| !all.is_empty())?))
    }

    /// Highlights the chain of messages that led to `effect`, and the event that started the chain.
    fn highlight_causes(self, answer: &mut Answer, effect: EventId) {
        answer.messages.extend(causes(self.trace, effect).filter_map(|id| input(self.trace, id)));
        answer.events.extend(causes(self.trace, effect).last());
    }
}

impl Answer {
    pub(super) fn add_silences(&mut self, silences: Vec<Silence>) {
        for silence in silences {
            self.events.push(silence.event);
            if !self.has_lane(silence.peer) {
                self.messages.extend(silence.message);
                self.add_lane(silence.peer, Tone::Failed, silence.fault);
            }
        }
    }
}
