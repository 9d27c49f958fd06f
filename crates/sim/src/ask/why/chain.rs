//! Follows an outcome back to the fault behind it: to the timeout that set it off, and to that timeout's cause.

use super::Inquiry;
use super::step::MOST_EVENTS;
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
        let mut faults = self.story.faults(now).iter().copied().filter(|(_, id)| id.node == skew.node);
        let setting =
            faults.rfind(|&(_, id)| self.trace.event(id).is_some_and(|it| it.kind == EventKind::Clock));
        answer.events.extend(setting.map(|(_, id)| id));

        // With a true clock, a shifted outcome has the same reason.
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
            let latest = self.story.each_episode(episode.end()).rev().take(SEARCHED);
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
        let (effect, (timeout, silences)) = [lead.event]
            .iter()
            .chain(evidence.iter().take(MOST_EVENTS))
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
        self.light_way(answer, effect);
        answer.events.push(timeout);
        answer.add_silences(silences);
        Some(())
    }

    /// The timeout that has set an event off, if faults explain it. A node that asks again although it has heard from
    /// somebody may have other reasons.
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

    /// Lights the messages from the timeout to its effect, and the timeout itself.
    fn light_way(self, answer: &mut Answer, effect: EventId) {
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
