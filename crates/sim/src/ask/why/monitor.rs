//! Explains what monitors report. A monitor watches all nodes at once, so it can see a violated invariant, or an
//! outcome that no node knows of yet.

use super::Inquiry;
use super::step::MAX_EVENTS;
use crate::ask::{Answer, Tone};
use crate::ids::EventId;
use crate::monitor::Violation;
use crate::order::Key;
use crate::protocol::headline::Observed;
use crate::story::round::{latest_headlines, progress};
use crate::story::{Heading, input};
use crate::trace::EventKind;
use crate::{rules, words};

impl Inquiry<'_> {
    /// Explains an outcome that only a monitor sees, such as a Paxos value being chosen before any node has learned it.
    /// If a node is counting toward the same outcome, the answer also gives the size of its quorum, unless size alone
    /// does not define it, as in a grid.
    pub(super) fn observed(self, seen: &Observed) -> Answer {
        let heading = || Heading::from(seen.phrase.clone()).to_string();
        let mut answer = Answer::why(&self.named(seen.phrase.decision.clone().unwrap_or_else(heading)));
        self.add_evidence(&mut answer, seen.event, &seen.evidence, Inquiry::sending);

        let count = self.trace.nodes().iter().find_map(|node| {
            let (step, count) = latest_headlines(self.trace, node, self.now)
                .find(|(_, it)| it.is_progress() && [it.topic, it.question.id].contains(&seen.topic))?;
            progress(self.session, step, count.topic)?.count
        });
        if let Some(count) = count.filter(|it| !it.has_shape) {
            answer.add_sentence(&format!("A quorum is {} of {}", count.needed, count.voters.len()));
            let asker =
                input(self.trace, seen.event).and_then(|id| self.trace.sender(id)).unwrap_or(seen.event);
            let mut others = self.exchanges_of(asker);
            others.retain(|it| !answer.has_lane(it.peer));
            others.iter().for_each(|it| self.add_part(&mut answer, it));

            // The summary does not say which moment it describes, so it may mention only failures that still hold at
            // the playhead. "C is down" would be false if C has recovered since.
            others.retain(|it| {
                self.stage(it).tone() == Tone::Failed && self.stage(it) == self.at(self.playhead).stage(it)
            });
            self.add_summary(&mut answer, &others);
        }
        answer
    }

    /// Explains a violated invariant. If it was detected at a call's return, as a stale read is, the answer also
    /// explains how the call got its result.
    pub(super) fn violation(self, violation: &Violation) -> Answer {
        let mut answer = Answer::why(&self.named(violation.text.clone()));
        if let Some(call) = self.call_with(violation.event).and_then(|call| self.call(call)) {
            answer.add_sentence(&call.sentence);
            answer = Answer { title: answer.title, sentence: answer.sentence, ..call };
        } else {
            answer.add_sentence(&self.note(violation.event).unwrap_or_default());
            self.add_fault(&mut answer, violation.event);
        }
        self.add_root(&mut answer, violation);
        self.add_evidence(&mut answer, violation.event, &violation.evidence, Inquiry::deed);
        answer
    }

    /// Names what made a violation possible: the rule that is off, or else the latest fault that no protocol tolerates
    /// for sure, on a node whose steps have led to the violation.
    fn add_root(self, answer: &mut Answer, violation: &Violation) {
        if let Some(rule) = self.session.simulation().missing_rule(rules::variant(self.session.scenario())) {
            return answer.sentence += &format!(" The rule “{rule}” is off.");
        }

        let effects = || violation.evidence.iter().chain([&violation.event]);
        let fault = |&(_, id): &(Key, EventId)| {
            let (weight, words) = match self.trace.event(id)?.kind {
                EventKind::Amnesia => (2, "lost its disk"),
                EventKind::Byzantine => (2, "began to lie"),
                EventKind::Pause => (1, "was paused"),
                _ => return None,
            };
            let step = (id.index + 1..)
                .map(|index| EventId { index, ..id })
                .map_while(|it| Some((it, self.trace.event(it)?)));
            let (next, _) = step.into_iter().find(|(_, event)| event.kind.is_activation())?;
            effects()
                .any(|&it| it == next || self.trace.happens_before(next, it))
                .then_some((weight, id, words))
        };
        if let Some((_, id, words)) =
            self.story.faults(self.now).iter().filter_map(fault).max_by_key(|it| it.0)
        {
            answer.sentence += &format!(" Before that, {} {words}.", self.name(id.node));
            answer.add_lane(id.node, Tone::Failed, words.to_owned());
            answer.events.push(id);
        }
    }

    /// Highlights `event` and the steps that the monitor cites as evidence. Each node's lane describes the last of its
    /// steps in that list, in the words that `deed` returns.
    fn add_evidence(
        self,
        answer: &mut Answer,
        event: EventId,
        evidence: &[EventId],
        deed: fn(Self, EventId) -> Option<String>,
    ) {
        let steps = evidence.iter().chain([&event]).rev().take(MAX_EVENTS);
        for &step in steps.filter(|&&it| self.key(it).is_some()) {
            answer.add_lane(
                step.node,
                Tone::Plain,
                deed(self, step).unwrap_or_else(|| words::title(self.session, step)),
            );
            answer.events.push(step);
            answer.messages.extend(input(self.trace, step));
        }
    }
}
