//! Follows an outcome back to the fault behind it: to the timeout that set it off, and to that timeout's cause.

use std::iter::successors;

use super::Inquiry;
use crate::ask::{Answer, Tone};
use crate::ids::{EventId, NodeId, TimerId};
use crate::order::Key;
use crate::skew::{Skew, reading, timestamp};
use crate::story::clocks::Blame;
use crate::story::exchange::causes;
use crate::story::{Episode, Kind, input};
use crate::trace::{Cause, EventKind};
use crate::why::{self, Silence};
use crate::words;

/// One timeout may only follow from another, as a new coordinator's does.
const MAX_TIMEOUTS: usize = 3;

/// The number of a node's latest events in which to look for a reading of its clock. Each costs a replay.
const SEARCHED: usize = 40;

impl Inquiry<'_> {
    pub(super) fn add_chain(self, answer: &mut Answer, episode: Episode<'_>) {
        match episode.blame(self.session) {
            Some(blame) => self.blame_clock(answer, episode, blame),
            None => _ = self.blame_silence(answer, episode),
        }
    }

    /// `A steps down, because C's timer ran out early, because C's clock runs 6 times as fast.`
    fn blame_clock(self, answer: &mut Answer, episode: Episode<'_>, Blame { skew, otherwise }: Blame) {
        let now = episode.lead().at;
        let mut clauses = vec![episode.heading(self.session).title];
        if let Some(at) = otherwise {
            let shift = timestamp(at.0.abs_diff(now.at.0) as i64);
            clauses[0] +=
                &format!(" {shift} {} than with a true clock", if now.at < at { "sooner" } else { "later" });
        }

        let timeout = self.deciding_timeout(episode, skew.node).filter(|_| skew.drifts());
        if let Some(timeout) = timeout {
            let how = match skew.drift_ppm {
                _ if timeout.node != skew.node => "",
                1.. => " early",
                _ => " late",
            };
            clauses.push(format!("{}'s timer ran out{how}", self.name(timeout.node)));
            self.light_way(answer, episode.event());
            answer.events.push(timeout);
        } else if let Some((step, words)) = self.wrong_reading(skew.node, episode.event()) {
            clauses.push(words);
            answer.events.push(step);
        }

        let cause = self.named(skew.in_full());
        clauses.push(cause.clone());
        answer.sentence = clauses.join(", because ") + ".";
        if otherwise.is_none() {
            let is_other = |&(_, id): &(Key, EventId)| {
                self.trace.event(id).is_some_and(|it| it.kind != EventKind::Clock)
            };
            let rest =
                if self.story.faults(now).iter().any(is_other) { " and the same other faults" } else { "" };
            answer.add_sentence(&format!("With a true clock{rest}, that does not happen here"));
        }

        answer.lanes.retain(|lane| lane.node != skew.node);
        answer.add_lane(skew.node, Tone::Failed, cause);
        let mut faults = self.story.faults(now).iter().map(|&(_, id)| id).filter(|id| id.node == skew.node);
        answer
            .events
            .extend(faults.rfind(|&id| self.trace.event(id).is_some_and(|it| it.kind == EventKind::Clock)));
    }

    /// The timer through which a node's drift has led to an episode: another node's wait for that node, or else the
    /// node's own first timer in the row of outcomes that its clock has changed.
    fn deciding_timeout(self, episode: Episode<'_>, node: NodeId) -> Option<EventId> {
        let waits_for_node = |&id: &EventId| {
            let setting = self.trace.cause(id).and_then(|set| input(self.trace, set));
            id != episode.event()
                && self.is_timeout(id)
                && setting.is_some_and(|message| message.node == node)
        };
        let direct = episode.timeout(self.session).filter(|id| id.node == node || waits_for_node(id));
        direct.or_else(|| {
            let latest = self.story.episodes(episode.end()).into_iter().rev().take(SEARCHED);
            let changed = latest
                .filter(|it| it.blame(self.session).is_some())
                .filter_map(|it| it.timeout(self.session));
            changed.filter(|&id| id.node == node && self.trace.happens_before(id, episode.event())).min()
        })
    }

    /// Whether a timer that waits for a message has run out at this event.
    fn is_timeout(self, id: EventId) -> bool {
        let Some(Cause::Timer(seq)) = self.trace.event(id).map(|it| it.cause) else { return false };
        self.session.awaited(TimerId { node: id.node, seq }).is_some()
            && words::earliness(self.session, id).is_none()
    }

    /// The node's last step before `effect` that has read its clock for an outcome. A timer may only wait for an earlier
    /// reading to pass, so a step without one is preferred.
    fn wrong_reading(self, node: NodeId, effect: EventId) -> Option<(EventId, String)> {
        let count = self.trace.node_count_until(node, self.key(effect)?);
        let steps = (1..=count).rev().take(SEARCHED).map(|index| EventId { node, index });
        let is_wrong = |&id: &EventId| self.key(id).and_then(|at| Skew::of(self.trace, node, at)).is_some();
        let readings =
            steps.filter(|&id| (id == effect || self.concludes(id)) && self.session.reads_clock(id));
        let step = readings.filter(is_wrong).min_by_key(|&id| input(self.trace, id).is_none())?;

        let at = self.key(step)?;
        let [own, real] = [reading(self.trace, node, at)?, at.at.0 as i64].map(timestamp);
        (own != real).then(|| (step, format!("{} read {own} when it was {real}", self.name(node))))
    }

    /// `C timed out, because the link from A to C was cut.`
    fn blame_silence(self, answer: &mut Answer, episode: Episode<'_>) -> Option<()> {
        let lead = episode.lead();
        let evidence = match lead.kind {
            Kind::Stall { .. } | Kind::Answer(_) => return None,
            Kind::Violation(place) => &self.trace.violations()[place].evidence[..],
            _ => &[],
        };
        let (effect, (timeout, silence)) = [lead.event]
            .iter()
            .chain(evidence.iter().take(MAX_TIMEOUTS))
            .find_map(|&id| Some((id, self.timeout_behind(id)?)))?;
        if answer.events.contains(&silence.event) {
            return None;
        }

        let chain = format!("{} timed out, because {}", self.name(timeout.node), silence.fault);
        answer.sentence += &format!(" Before that, {chain}.");
        self.light_way(answer, effect);
        answer.events.extend([timeout, silence.event]);
        if !answer.has_lane(silence.peer) {
            answer.messages.extend(silence.message);
            answer.add_lane(silence.peer, Tone::Failed, silence.fault);
        }
        Some(())
    }

    /// The latest timeout among an event's causes that a fault explains.
    fn timeout_behind(self, effect: EventId) -> Option<(EventId, Silence)> {
        let origins = successors(self.story.origin(effect), |&id| self.story.origin(self.trace.cause(id)?));
        origins
            .take_while(|&id| self.is_timeout(id))
            .take(MAX_TIMEOUTS)
            .find_map(|id| Some((id, why::silences(self.session, id)?.into_iter().next()?)))
    }

    /// Lights the messages from the timeout to its effect, and the timeout itself.
    fn light_way(self, answer: &mut Answer, effect: EventId) {
        answer.messages.extend(causes(self.trace, effect).filter_map(|id| input(self.trace, id)));
        answer.events.extend(causes(self.trace, effect).last());
    }
}
