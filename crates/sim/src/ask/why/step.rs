//! Explains one step or one message.
//!
//! The answer begins with the decision that the handler reported. It then adds what led there: the earlier step that
//! set the deciding field, the replies that the node had collected, or the fault behind a timeout.

use super::Inquiry;
use super::parts::Stage;
use crate::ask::{Answer, Tone};
use crate::ids::{EventId, MsgId, TimerId};
use crate::protocol::fact::Phrase;
use crate::protocol::headline::Role;
use crate::story::exchange::{Exchange, Leg, sent_in, step_end, step_start};
use crate::story::{Episode, Heading, Kind, headlines_at, input};
use crate::trace::{Cause, FateKind};
use crate::{rules, why, words};

/// The most events of an episode, or of a monitor's evidence, that an answer examines. Each one needs a replay.
pub(super) const MAX_EVENTS: usize = 16;

impl Inquiry<'_> {
    pub(super) fn event(self, id: EventId) -> Option<Answer> {
        let key = self.key(id)?;
        if let Some(call) = self.call_with(id) {
            return self.call(call).or_else(|| self.step(id));
        }

        let headlines = headlines_at(self.trace, id);
        let count = headlines.last().filter(|_| headlines.iter().all(|it| it.is_progress()));
        let Some(count) = count.and_then(|it| self.count(id, it.topic, key)) else { return self.step(id) };
        if !matches!(self.trace.event(step_start(self.trace, id))?.cause, Cause::Timer(_)) {
            return Some(count);
        }

        // This step is both a timeout and a count, as when a Raft candidate times out and counts its own vote. If the
        // election stalls at this step, the story shows the count, so explain the stall and add the fault behind the
        // timeout. Otherwise explain the timeout.
        let is_own_stall =
            |it: &Episode<'_>| it.event() == id && matches!(it.lead().kind, Kind::Stall { .. });
        match self.story.each_episode(self.now).rfind(is_own_stall) {
            Some(stall) => {
                let mut answer = self.episode(stall)?;
                self.at(key).add_fault(&mut answer, id);
                Some(answer)
            }
            None => self.step(id),
        }
    }

    pub(super) fn message(self, id: MsgId) -> Option<Answer> {
        let sender = self.trace.sender(id).filter(|&it| self.key(it).is_some())?;
        self.trace.message(id).filter(|it| it.sent <= self.now.instant())?;
        let leg = Leg::exactly(self.trace, id, self.now)?;
        let fate = format!("{} to {} {}", self.owned(id), self.name(leg.to), self.fate(leg));

        let mut answer = if leg.is_lost() && !self.refuses(step_end(self.trace, sender, self.now)) {
            let mut answer = Answer::why_not(&fate);
            let by_script = self.trace.message(id)?.by_hand && leg.fate == FateKind::Dropped;
            answer.add_sentence(if by_script { "An edit of the run has changed its fate" } else { "" });
            answer
        } else {
            self.step(sender)?
        };
        if leg.handler.is_none() {
            answer.lanes.retain(|lane| lane.node != leg.to);
            self.add_part(&mut answer, &Exchange { request: Some(leg), ..Exchange::empty(leg.to) });
        }
        answer.messages.push(id);
        Some(answer)
    }

    /// Explains a step as of the moment when it happened, ignoring later events.
    pub(super) fn step(self, event: EventId) -> Option<Answer> {
        self.step_with(event, None)
    }

    /// Explains a step, beginning with the sentence `decision`. A step can make several decisions, so a caller passes
    /// the one that the user asked about. `None` selects the step's first.
    pub(super) fn step_with(self, event: EventId, decision: Option<String>) -> Option<Answer> {
        let step = step_end(self.trace, event, self.now);
        let then = self.at(self.key(step)?);
        let is_chosen = decision.is_some();
        let decision = decision.unwrap_or_else(|| then.decision(step));
        let mut answer = Answer::why(&decision);
        answer.events.push(event);
        answer.messages.extend(input(self.trace, step));

        if then.refuses(step) {
            answer.add_lane(step.node, Tone::Failed, then.refusal(step));
            let exchange =
                input(self.trace, step).and_then(|id| Exchange::follow(self.trace, id, id.node, then.now));
            answer.messages.extend(exchange.and_then(|it| it.reply).map(|reply| reply.id));
        }
        then.add_purpose(&mut answer, step, &decision);
        then.add_deciding_field(&mut answer, step, &decision);
        then.add_replies(&mut answer, step);
        then.add_fault(&mut answer, step);
        then.add_trigger(&mut answer, step);

        // A step can have several outcomes, but the decision above covers only the first or the last of them. Add the
        // heading of the other one.
        if !is_chosen
            && self.note(step).is_some()
            && self.outcome_decision(step).as_ref() != Some(&decision)
            && let [first, .., last] = &self.outcomes(step)[..]
        {
            let other = if last.decision.is_some() || first.decision.is_some() { first } else { last };
            answer.add_sentence(&self.named(Heading::from(other.clone()).to_string()));
        }
        Some(answer)
    }

    pub(super) fn refuses(self, step: EventId) -> bool {
        let asker = input(self.trace, step).map(|id| id.node);
        let is_no = |id| self.trace.message(id).map(|it| it.to) == asker && self.is_refusal_by_label(id);
        headlines_at(self.trace, step).iter().any(|it| it.role == Role::Refusal)
            || sent_in(self.trace, step, self.now).any(is_no)
    }

    /// The first note that the step's handler reported. `None` for an event of an imported log or a sketch.
    ///
    /// On a slow disk, a step is split into several events, so this tries the step's first event and then `step`
    /// itself. It skips the engine's own closing note, "Then A writes to its disk…", which is not a decision.
    pub(super) fn note(self, step: EventId) -> Option<String> {
        [step_start(self.trace, step), step].into_iter().find_map(|id| {
            let mut notes = self.session.explain(id).filter(|_| self.session.words(id).is_none())?.notes;
            notes.truncate(notes.len().saturating_sub(self.trace.begins_write(id).into()));
            notes.into_iter().next()
        })
    }

    /// The sentence in which the handler explained the step's first outcome.
    pub(super) fn outcome_decision(self, step: EventId) -> Option<String> {
        Some(self.session.scenario().named(self.outcome(step)?.decision?))
    }

    fn outcome(self, step: EventId) -> Option<Phrase> {
        self.outcomes(step).into_iter().next()
    }

    fn outcomes(self, step: EventId) -> Vec<Phrase> {
        let headlines = headlines_at(self.trace, step);
        if headlines.iter().all(|it| it.rank.is_none()) {
            return Vec::new();
        }
        headlines
            .iter()
            .zip(self.session.simulation().phrases(step))
            .filter_map(|(it, phrase)| it.rank.and(Some(phrase)))
            .collect()
    }

    /// One sentence about the step: its note, or else the heading of its first outcome, or else a generic description
    /// of what triggered it and what it sent. For a fault, it describes the fault.
    pub(super) fn decision(self, step: EventId) -> String {
        let own =
            self.note(step).or_else(|| Some(self.named(Heading::from(self.outcome(step)?).to_string())));
        let Some(event) = self.trace.event(step) else { return String::new() };
        match own {
            _ if !event.kind.is_activation() => words::decision(self.session, step, 0),
            Some(decision) => decision,
            None => words::step(self.session, step, event),
        }
    }

    /// Appends the purpose of the rule that the step applied, as written in the protocol's pseudocode.
    ///
    /// A purpose states a guarantee, such as "any later leader has this entry". It is left out once a node has lost its
    /// disk or lied, or an invariant has been violated, because the guarantee may then be false.
    fn add_purpose(self, answer: &mut Answer, step: EventId, decision: &str) {
        let is_sound = self.story.is_sound(self.now)
            && self.trace.violations().iter().all(|it| self.key(it.event).is_none());
        if let Some(purpose) = rules::purpose(self.session, step, decision).filter(|_| is_sound) {
            answer.sentence = format!("{} {purpose}", answer.sentence);
        }
    }

    /// If the step's rule depends on a field of the node's state, names and highlights the earlier step that set that
    /// field. For example, A refuses C a vote because B's request reached A first.
    fn add_deciding_field(self, answer: &mut Answer, step: EventId, decision: &str) -> Option<()> {
        let change = why::last_change(
            self.session,
            step_start(self.trace, step),
            rules::deciding_field(self.session, step, decision)?,
        )?;
        answer.add_sentence(&change.text);
        answer.events.push(change.event);

        let message = input(self.trace, change.event)?;
        answer.messages.push(message);
        answer.add_lane(
            message.node,
            Tone::Plain,
            format!("its {} reached {} first", self.label(message), self.name(step.node)),
        );
        Some(())
    }

    /// If this step concludes a set of requests, describes on each peer's lane what became of its request and reply.
    fn add_replies(self, answer: &mut Answer, step: EventId) -> Option<()> {
        let last = input(self.trace, step).and_then(|id| Exchange::ending_with(self.trace, id, self.now));
        let round = self.round_ending_at(step);
        let exchanges = match (&round, self.asking_step(step, last)) {
            (Some(round), _) => round.exchanges(),
            (None, Some(asking)) => self.exchanges_of(asking),
            (None, None) => {
                self.similar_exchanges(last.filter(|_| self.concludes(step))?.request?.id, step)?
            }
        };

        if let Some(last) = last
            && let Some(voter) = exchanges.iter().find(|it| it.peer == last.peer)
        {
            let last = Exchange { refusal: voter.refusal.filter(|_| voter.is_answered()), ..last };
            if round.is_some() && self.stage(&last) == Stage::Answered {
                answer.add_exchange(
                    &last,
                    Tone::Done,
                    format!("its {} ended the wait", self.label(last.reply?.id)),
                );
            } else {
                self.add_part(answer, &last);
            }
        }
        if let Some(round) = &round {
            self.add_counted(answer, round, &exchanges);
        }

        for exchange in exchanges.iter().filter(|it| it.peer != step.node || it.last_leg().is_some()) {
            // If a reply triggered this step, the exchanges that were still incomplete played no part in the decision.
            // Describe them on their lanes, but do not highlight their messages.
            if last.is_some() && !exchange.is_answered() {
                let stage = self.stage(exchange);
                answer.add_lane(exchange.peer, stage.tone(), self.part(exchange, stage));
            } else {
                self.add_part(answer, exchange);
            }
        }
        Some(())
    }

    /// Finds the earlier step that sent the requests which `step` concludes. If `step` is a timeout, that is the step
    /// that set the timer. Otherwise it is the step that sent the request of `last`, the exchange whose reply `step`
    /// handles. A step that only replied to a message asked for nothing, and does not count.
    fn asking_step(self, step: EventId, last: Option<Exchange>) -> Option<EventId> {
        let start = step_start(self.trace, step);
        if let Cause::Timer(seq) = self.trace.event(start)?.cause {
            self.session.simulation().awaited(TimerId { node: step.node, seq })?;
            return self.trace.cause(start).filter(|&it| !self.only_replies(it));
        }
        self.trace.sender(last?.request?.id).filter(|&it| !self.only_replies(it))
    }

    fn only_replies(self, step: EventId) -> bool {
        let asker = input(self.trace, step).map(|id| id.node);
        sent_in(self.trace, step, self.now).all(|id| self.trace.message(id).map(|it| it.to) == asker)
    }

    /// If the step is a timeout that faults explain, adds those faults to the answer.
    pub(super) fn add_fault(self, answer: &mut Answer, step: EventId) -> Option<()> {
        let silences = why::silences(self.session, step_start(self.trace, step))?;
        if !answer.add_sentence(&why::reason(self.session, step.node, &silences)?.text) {
            let others = if silences.len() > 1 { ", among other faults" } else { "" };
            answer.sentence += &format!(" Before that, {}{others}.", silences[0].fault);
        }

        answer.add_silences(silences);
        Some(())
    }

    /// Fills in the lanes of the step's own node and of the sender of its message, if they have no text yet.
    fn add_trigger(self, answer: &mut Answer, step: EventId) {
        let start = step_start(self.trace, step);
        if let Some(id) = input(self.trace, step).filter(|id| id.node != step.node) {
            answer.add_lane(id.node, Tone::Plain, format!("sent {}", self.label(id)));
        }

        let timer = || match self.trace.event(start)?.cause {
            Cause::Timer(seq) => Some(format!(
                "its timer “{}” fired",
                self.session.simulation().timer(TimerId { node: step.node, seq })?
            )),
            _ => None,
        };
        if let Some(text) = timer().or_else(|| self.deed(step)) {
            answer.add_lane(step.node, Tone::Plain, text);
        }
    }

    /// A short lane text for what the step did: its first outcome, or else what it sent, or else the start of its note.
    pub(super) fn deed(self, step: EventId) -> Option<String> {
        let is_own = |it: &Phrase| it.subject == step.node.to_string() && !it.verb.is_empty();
        let outcome =
            self.outcome(step).map(|it| self.named(if is_own(&it) { it.deed() } else { it.title() }));
        outcome.or_else(|| self.sending(step)).or_else(|| self.brief_note(step))
    }

    /// An episode can join the same outcome at several nodes, as in `B and C vote yes`, while the sentence explains
    /// only one of them. This adds a lane text for each of the others.
    pub(super) fn add_other_nodes(self, answer: &mut Answer, episode: Episode<'_>) {
        for step in episode.events().take(MAX_EVENTS) {
            if !answer.has_lane(step.node)
                && let Some(deed) = self.outcome(step).and_then(|_| self.deed(step))
            {
                answer.add_lane(step.node, Tone::Plain, deed);
                answer.messages.extend(input(self.trace, step));
            }
        }
    }
}
