//! Answers “Why?” and “Why not?” from the nodes' own decisions and the fates of their messages. No cause is inferred.
//!
//! Something that still waits is explained as of the playhead, and anything else as of its own moment.

mod call;
mod chain;
mod count;
mod monitor;
mod parts;
mod step;

use super::{Answer, LaneAnswer, Subject, Tone};
use crate::ids::{EventId, MsgId, NodeId};
use crate::order::Key;
use crate::session::Session;
use crate::story::{Episode, Kind, Story};
use crate::trace::{EventKind, Trace};
use crate::words;

/// A further sentence is left out if the answer would have more characters than these.
const SENTENCE_CHARS: usize = 180;
const LANE_CHARS: usize = 90;
const LABEL_CHARS: usize = 24;

/// A run as of a moment.
#[derive(Clone, Copy)]
struct Inquiry<'a> {
    session: &'a dyn Session,
    trace: &'a Trace,
    story: &'a Story,
    now: Key,
    playhead: Key,
}

pub(super) fn answer(session: &dyn Session, story: &Story, subject: Subject, now: Key) -> Option<Answer> {
    let inquiry = Inquiry { session, trace: session.trace(), story, now, playhead: now };
    let mut answer = match subject {
        Subject::Present => inquiry.present(),
        Subject::Episode(first) => match episode_at(story, first, now) {
            Some(episode) => inquiry.episode(episode),
            None if first <= now => {
                let then = inquiry.at(first);
                then.open_count(None).map(|answer| then.dated(answer)).or_else(|| then.present())
            }
            None => None,
        },
        Subject::Event(id) => inquiry.event(id),
        Subject::Message(id) => inquiry.message(id),
    }?;

    answer.lanes.sort_by_key(|lane| lane.node);
    answer.messages.sort();
    answer.messages.dedup();
    answer.events.sort();
    answer.events.dedup();
    Some(answer)
}

/// The earliest episode that begins at `first`. The search goes back from `now`, which is usually near.
fn episode_at(story: &Story, first: Key, now: Key) -> Option<Episode<'_>> {
    let since = story.each_episode(now).rev().take_while(|it| it.first() >= first);
    since.last().filter(|it| it.first() == first)
}

impl<'a> Inquiry<'a> {
    fn present(self) -> Option<Answer> {
        if let Some(outcome) = self.story.outcome_of_move(self.session, self.now) {
            return self.episode(outcome);
        }

        let last = self.trace.last_event(self.now)?;
        let episode = self.story.each_episode(self.now).next_back();
        let end = episode.map(Episode::end);

        // The caption tells of the step at the playhead, unless a stall or a monitor has something to say there.
        if let Some(stall) = episode.filter(|_| end >= self.key(last)).and_then(Episode::closing_stall) {
            return self.episode(stall);
        }
        let is_of_heading = episode.is_some_and(|it| {
            end >= self.key(last) && (it.event() == last || !matches!(it.lead().kind, Kind::Declared(_)))
        });
        let is_decision = self.key(last)?.at == self.now.at
            && !self.story.is_routine(self.session, last)
            && self.note(last).is_some();
        if is_decision && !is_of_heading {
            let of_outcome = self.outcome_decision(last).filter(|_| self.call_with(last).is_none());
            return if of_outcome.is_some() { self.step_with(last, of_outcome) } else { self.event(last) };
        }
        if end >= self.key(last) {
            // An answer may come from another node than the heading's.
            let call = self.call_with(last).filter(|_| !is_of_heading);
            return call.and_then(|call| self.call(call)).or_else(|| self.episode(episode?));
        }

        let own_call = self.story.call_at(last).filter(|&call| self.return_of(call).is_none());
        if let Some(call) = own_call.or_else(|| self.latest_open_call()) {
            return self.call(call);
        }
        self.open_count(end)
            .or_else(|| self.fault(last))
            .or_else(|| self.episode(episode?))
            .or_else(|| self.event(last))
    }

    /// Explains a fault at the playhead. An earlier heading would answer another question.
    fn fault(self, event: EventId) -> Option<Answer> {
        self.trace.event(event).filter(|it| !it.kind.is_activation() && it.at() == self.now.at)?;
        let mut answer = self.step(event)?;
        if self.trace.event(event)?.kind == EventKind::Clock
            && let Some(sentence) = self.story.idle_skew(self.session, self.now)
        {
            return Some(Answer { sentence, ..answer });
        }
        answer.add_sentence("The scenario causes this");
        answer.add_sentence(&self.session.explain(event)?.sentence);
        Some(answer)
    }

    /// Explains the latest count, if it is still open and was made after `since`.
    fn open_count(self, since: Option<Key>) -> Option<Answer> {
        let (event, topic) = self.latest_count().filter(|&(event, _)| self.key(event) > since)?;
        self.shortfall(self.still_open(event, topic)?, topic)
    }

    fn episode(self, episode: Episode<'_>) -> Option<Answer> {
        let lead = episode.lead();
        let then = self.at(lead.at);
        let answer = match lead.kind {
            Kind::Stall { call, progress } => {
                progress.and_then(|it| self.count(lead.event, it.topic, lead.at)).or_else(|| {
                    let heading = || episode.heading(self.session).to_string();
                    let answer = match call.and_then(|id| self.record_of(id)) {
                        None => {
                            then.unanswered(lead.event, &episode.heading(self.session), progress.is_some())
                        }
                        Some(call) if progress.is_some() => {
                            then.wait_of(lead.event.node, &heading(), &then.steps_of(call)?)
                        }
                        Some(call) if self.return_of(call).is_some() => then.call(call)?,
                        Some(call) => return self.call(call),
                    };
                    Some(if self.now > episode.end() { then.dated(answer) } else { answer })
                })
            }
            Kind::Observed { place, .. } => Some(then.observed(&self.trace.observed[place])),
            Kind::Violation(place) => Some(then.violation(&self.trace.violations()[place])),
            Kind::Answer(call) => self.call(self.record_of(call)?),
            Kind::Declared(_) | Kind::Leads | Kind::StepsDown => None,
        };
        let mut answer = answer.or_else(|| {
            let mut answer = self.step_with(lead.event, episode.decision(self.session))?;
            self.add_like_deeds(&mut answer, episode);
            Some(answer)
        })?;
        self.add_chain(&mut answer, episode);
        Some(answer)
    }

    fn at(self, now: Key) -> Inquiry<'a> {
        Inquiry { now, ..self }
    }

    /// `None` unless the event has happened.
    fn key(self, event: EventId) -> Option<Key> {
        Some(self.trace.event(event)?.key).filter(|&key| key <= self.now)
    }

    fn is_down(self, node: NodeId) -> bool {
        self.trace.status(node, self.now).is_none() && self.trace.node_count_until(node, self.now) > 0
    }

    fn has_crashed_since(self, event: EventId) -> bool {
        let statuses = self.trace.lane(event.node).map_or(&[][..], |lane| &lane.statuses);
        let known = self.trace.node_count_until(event.node, self.now);
        let later = &statuses[statuses.partition_point(|&(index, _)| index < event.index)..];
        later.iter().take_while(|&&(index, _)| index <= known).any(|(_, status)| status.is_none())
    }

    fn name(self, node: NodeId) -> String {
        words::name(self.session.scenario(), node)
    }

    fn named(self, text: String) -> String {
        self.session.scenario().named_of_all(text)
    }

    fn label(self, id: MsgId) -> String {
        let label = self.session.message(id).map(|it| it.label).filter(|it| !it.is_empty());
        format!("“{}”", clipped(label.unwrap_or_else(|| id.to_string()).replace(['“', '”'], ""), LABEL_CHARS))
    }

    /// Gives the moment of a wait that has ended since.
    fn dated(self, answer: Answer) -> Answer {
        Answer {
            sentence: format!("At {}, {}", words::moment(self.trace, self.now.at), answer.sentence),
            ..answer
        }
    }
}

impl Answer {
    fn why(sentence: &str) -> Answer {
        Answer { title: "Why?".to_owned(), sentence: words::with_full_stop(sentence), ..Answer::default() }
    }

    fn why_not(sentence: &str) -> Answer {
        Answer { title: "Why not?".to_owned(), ..Answer::why(sentence) }
    }

    /// Returns whether the sentence had room.
    fn add_sentence(&mut self, sentence: &str) -> bool {
        let longer = format!("{} {}", self.sentence, words::with_full_stop(sentence));
        let fits = !sentence.is_empty() && longer.chars().count() <= SENTENCE_CHARS;
        if fits {
            self.sentence = longer;
        }
        fits
    }

    /// A lane keeps its first words.
    fn add_lane(&mut self, node: NodeId, tone: Tone, text: String) {
        if !self.has_lane(node) {
            self.lanes.push(LaneAnswer { node, tone, text: clipped(text, LANE_CHARS) });
        }
    }

    fn has_lane(&self, node: NodeId) -> bool {
        self.lanes.iter().any(|lane| lane.node == node)
    }
}

fn clipped(text: String, most: usize) -> String {
    if text.chars().count() <= most { text } else { text.chars().take(most - 1).chain(['…']).collect() }
}
