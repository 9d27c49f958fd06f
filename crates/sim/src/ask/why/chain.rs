//! Follows an outcome back to the fault behind it: to the timeout that set it off, and to that timeout's cause.

use std::iter::successors;

use super::Inquiry;
use crate::ask::{Answer, Tone};
use crate::ids::{EventId, NodeId, TimerId};
use crate::skew::{reading, timestamp};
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

        let timeout = episode.timeout(self.session).filter(|_| skew.drifts());
        if let Some(timeout) = timeout.filter(|&id| id.node == skew.node || id != episode.event()) {
            let how = match skew.drift_ppm {
                _ if timeout.node != skew.node => "",
                1.. => " early",
                _ => " late",
            };
            clauses.push(format!("{}'s timer ran out{how}", self.name(timeout.node)));
            self.light_way(answer, episode.event());
        } else if let Some((step, words)) = self.wrong_reading(skew.node, episode.event()) {
            clauses.push(words);
            answer.events.push(step);
        }

        let cause = self.named(skew.in_full());
        clauses.push(cause.clone());
        answer.sentence = clauses.join(", because ") + ".";
        answer.add_sentence(if otherwise.is_none() {
            "With a true clock, that does not happen here"
        } else {
            ""
        });

        answer.lanes.retain(|lane| lane.node != skew.node);
        answer.add_lane(skew.node, Tone::Failed, cause);
        let mut faults = self.story.faults(now).iter().map(|&(_, id)| id).filter(|id| id.node == skew.node);
        answer
            .events
            .extend(faults.rfind(|&id| self.trace.event(id).is_some_and(|it| it.kind == EventKind::Clock)));
    }

    /// The node's last step before `effect` that has read its clock and sent something, or is the effect itself.
    fn wrong_reading(self, node: NodeId, effect: EventId) -> Option<(EventId, String)> {
        let count = self.trace.node_count_until(node, self.key(effect)?);
        let mut steps = (1..=count).rev().take(SEARCHED).map(|index| EventId { node, index });
        let step = steps
            .find(|&id| (id == effect || !self.trace.sends(id).is_empty()) && self.session.reads_clock(id))?;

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
        let is_timeout = |id: &EventId| {
            let Some(Cause::Timer(seq)) = self.trace.event(*id).map(|it| it.cause) else { return false };
            self.session.awaited(TimerId { node: id.node, seq }).is_some()
                && words::earliness(self.session, *id).is_none()
        };
        let origins = successors(self.story.origin(effect), |&id| self.story.origin(self.trace.cause(id)?));
        origins
            .take_while(is_timeout)
            .take(MAX_TIMEOUTS)
            .find_map(|id| Some((id, why::silences(self.session, id)?.into_iter().next()?)))
    }

    /// Lights the messages from the timeout to its effect, and the timeout itself.
    fn light_way(self, answer: &mut Answer, effect: EventId) {
        answer.messages.extend(causes(self.trace, effect).filter_map(|id| input(self.trace, id)));
        answer.events.extend(causes(self.trace, effect).last());
    }
}
