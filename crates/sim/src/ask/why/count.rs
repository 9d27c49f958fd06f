//! Explains a node's count of replies: why it falls short of a quorum, or which voters completed it.

use super::Inquiry;
use super::parts::Stage;
use crate::ask::{Answer, Tone};
use crate::ids::{EventId, MsgId};
use crate::order::Key;
use crate::protocol::headline::Role;
use crate::story::exchange::{Exchange, receiver, sent_in, sent_since};
use crate::story::round::{Round, is_of_kind, latest_headlines, progress};
use crate::story::{Heading, headlines_at, input};

/// The number of a node's latest messages to search for retries, or for similar requests to other peers.
const MAX_SEARCHED_MESSAGES: usize = 200;

impl<'a> Inquiry<'a> {
    /// Explains why the count reported at `event` falls short: as of `self.now` if its node is still waiting, and
    /// otherwise as of `moment`, with that time stated.
    pub(super) fn count(self, event: EventId, topic: u64, moment: Key) -> Option<Answer> {
        let then = self.at(moment);
        let present = self.still_open(event, topic).and_then(|latest| self.shortfall(latest, topic));
        present.or_else(|| Some(then.dated(then.shortfall(event, topic)?)))
    }

    /// If the node that reported a count or wait at `event` is still waiting for `topic`, returns the step of its
    /// latest report. `None` if it has since reached the outcome, given up, crashed, or changed its role or epoch.
    pub(super) fn still_open(self, event: EventId, topic: u64) -> Option<EventId> {
        let mut latest = None;
        for (step, headline) in latest_headlines(self.trace, event.node, self.now) {
            let is_of_topic = headline.topic == topic && headline.role != Role::Refusal;
            if headline.role == Role::Setback || is_of_topic && !headline.is_progress() {
                return None;
            }
            latest = latest.or(is_of_topic.then_some(step));
            if is_of_topic && step == event {
                break;
            }
        }

        let statuses = &self.trace.lane(event.node)?.statuses;
        let known = self.trace.node_count_until(event.node, self.now);
        let (changed, _) = statuses[..statuses.partition_point(|&(index, _)| index <= known)].last()?;
        latest.filter(|step| *changed <= step.index)
    }

    /// The step and the topic of the latest count or wait that any node has reported.
    pub(super) fn latest_count(self) -> Option<(EventId, u64)> {
        let of_node = |node| latest_headlines(self.trace, node, self.now).find(|(_, it)| it.is_progress());
        let (event, headline) =
            self.trace.nodes().iter().filter_map(of_node).max_by_key(|&(event, _)| self.key(event))?;
        Some((event, headline.topic))
    }

    pub(super) fn round(self, event: EventId, topic: u64) -> Option<Round<'a>> {
        Round::of(self.session, self.story, event, topic, self.now)
    }

    /// Explains which replies a count still lacks, and what became of each: `C cannot commit get x: it counts 1 of 3,
    /// and needs 1 more.` `None` if `event` reported only a wait, or if the count may be out of date.
    pub(super) fn shortfall(self, event: EventId, topic: u64) -> Option<Answer> {
        let round = self.round(event, topic)?;
        let mut exchanges = round.exchanges();
        let tally = round.tally(self.session, &exchanges);
        let phrase = progress(self.session, event, topic)?;

        // If enough replies have arrived since the count, the node may have reached its quorum without reporting it.
        // Give no answer rather than claim that it is still waiting.
        let is_later = |it: &&Exchange| {
            let step = it.reply.and_then(|reply| reply.handler);
            self.stage(it) == Stage::Answered && step.is_some_and(|step| step.index > event.index)
        };
        if exchanges.iter().filter(is_later).count() >= tally.missing().max(1) {
            return None;
        }

        let counter =
            if phrase.subject == event.node.to_string() { "it".to_owned() } else { event.node.to_string() };
        let share = format!("{} of {}", round.count.counted.len(), exchanges.len());
        let phrase = match tally.missing() {
            missing if missing == 0 || tally.has_shape => phrase,
            missing => phrase.because(format!("{counter} counts {share}, and needs {missing} more")),
        };
        let mut answer = Answer::why_not(&self.named(Heading::from(phrase).to_string()));
        answer.events.push(event);
        self.add_counted(&mut answer, &round, &exchanges);

        exchanges.retain(|it| !answer.has_lane(it.peer));
        for exchange in &exchanges {
            match self.stage(exchange) {
                Stage::Answered => {
                    let text = format!("{}, which has not counted", self.part(exchange, Stage::Answered));
                    answer.add_exchange(exchange, Tone::Open, text);
                }
                _ => self.add_part(&mut answer, exchange),
            }
        }

        let all = round.count.voters.len();
        let up = round.count.voters.iter().filter(|&&voter| !self.is_down(voter)).count();
        let down = exchanges.iter().filter(|it| self.stage(it) == Stage::Down).count();
        let all_refuse = exchanges.iter().all(|it| it.refusal.is_some()) && up == all;
        if up > 0 && all - down < tally.needed && tally.needed < all && !tally.has_shape {
            answer.add_sentence(&format!("{}; {} are needed", only_up(up, all), tally.needed));
        } else if let Some(reason) = tally.reason(self.session, self.now).filter(|_| all_refuse) {
            answer.add_sentence(&self.named(reason));
        } else {
            self.add_cause(&mut answer, &exchanges);
        }

        // If the counting node is itself paused, it cannot retry, so say that. The summary has already said it if a
        // reply is waiting for that node.
        let waits_for_counter = |it: &Exchange| it.reply.is_some() && self.stage(it) == Stage::Paused;
        if self.is_paused(event.node) && !exchanges.iter().any(waits_for_counter) {
            answer.add_sentence(&format!("{} is paused", self.name(event.node)));
        }
        Some(answer)
    }

    /// Writes the lane texts of the voters that were counted, and of those that were never asked. The caller describes
    /// the remaining voters.
    pub(super) fn add_counted(self, answer: &mut Answer, round: &Round<'_>, exchanges: &[Exchange]) {
        for exchange in exchanges {
            let is_own = exchange.peer == round.event.node;
            if round.count.counted.contains(&exchange.peer) {
                let text = match exchange.reply {
                    Some(reply) => format!("counted: it sent {}", self.label(reply.id)),
                    None if is_own => "counts itself".to_owned(),
                    None => "counted".to_owned(),
                };
                answer.add_exchange(exchange, Tone::Done, text);
            } else if !is_own && self.stage(exchange) == Stage::NotAsked {
                answer.add_lane(
                    exchange.peer,
                    Tone::Open,
                    format!("{} has not asked it", self.name(round.event.node)),
                );
            } else if is_own
                && self.stage(exchange) == Stage::NotAsked
                && self.still_open(round.event, round.topic).is_some()
            {
                answer.add_lane(exchange.peer, Tone::Open, "has not counted itself".to_owned());
            }
        }
    }

    /// The round that this step completes, with an outcome or by ending a wait. The round's count is the last one on
    /// the same topic that the node reported before this step.
    pub(super) fn round_ending_at(self, step: EventId) -> Option<Round<'a>> {
        let mut ends = headlines_at(self.trace, step)
            .iter()
            .rev()
            .filter(|it| it.rank.is_some() || it.role == Role::End);
        ends.find_map(|end| {
            let (count, _) = latest_headlines(self.trace, step.node, self.now)
                .find(|(id, it)| id.index < step.index && it.topic == end.topic)?;

            // A count from before a crash is void. And if this step handles a message from a voter that was already
            // counted, that message belongs to a later phase, so it did not complete this round.
            let round = self.round(count, end.topic).filter(|_| !self.has_crashed_since(count))?;
            input(self.trace, step).is_none_or(|id| !round.count.counted.contains(&id.node)).then_some(round)
        })
    }

    /// The exchanges that `step` began, one for each server to which it sent a message. Of several messages to one
    /// server, takes the first that has a reply, or else the first. A retry replaces it if that got further.
    pub(super) fn exchanges_of(self, step: EventId) -> Vec<Exchange> {
        let mut exchanges: Vec<Exchange> = Vec::new();
        let all = sent_in(self.trace, step, self.now)
            .filter_map(|id| Exchange::follow(self.trace, id, step.node, self.now));
        for exchange in all.filter(|it| !it.peer.is_client()) {
            match exchanges.iter_mut().find(|it| it.peer == exchange.peer) {
                Some(first) if first.reply.is_none() && exchange.reply.is_some() => *first = exchange,
                Some(_) => {}
                None => exchanges.push(exchange),
            }
        }
        exchanges.into_iter().map(|it| self.furthest_retry(it)).collect()
    }

    /// Returns whichever got furthest: the exchange `first`, or a later retry of its request.
    ///
    /// Looks only for retries that belong to no call. A periodic timer, such as a leader's heartbeat, may send them, so
    /// they cannot be found among a call's steps.
    pub(super) fn furthest_retry(self, first: Exchange) -> Exchange {
        let retries = || {
            let request = first.request.filter(|_| !first.is_answered())?;
            let model = self.session.message(request.id)?;
            let is_retry = move |&id: &MsgId| {
                receiver(self.trace, id) == Some(request.to)
                    && self.trace.sender(id).is_some_and(|it| self.story.call_at(it).is_none())
                    && self
                        .session
                        .message(id)
                        .is_some_and(|it| is_of_kind(&it, &model) && it.label == model.label)
            };
            let later = sent_since(self.trace, self.trace.sender(request.id)?, self.now)
                .rev()
                .take(MAX_SEARCHED_MESSAGES);
            Some(
                later
                    .filter(is_retry)
                    .filter_map(move |id| Exchange::follow(self.trace, id, id.node, self.now)),
            )
        };

        let attempts = retries().into_iter().flatten().chain([first]);
        attempts.max_by_key(|it| it.reach(self.trace, self.now)).unwrap_or(first)
    }

    /// For each server, the exchange of the latest request before `step` with the same kind and epoch as `model`.
    ///
    /// This finds a round whose requests were not sent in one step, as when a Raft leader sends appends to each
    /// follower at that follower's pace. `None` if `model` has no epoch, or fewer than two servers got such a request.
    pub(super) fn similar_exchanges(self, model: MsgId, step: EventId) -> Option<Vec<Exchange>> {
        let model = self.session.message(model).filter(|it| it.epoch.is_some())?;
        let before = self.key(EventId { index: step.index - 1, ..step })?;
        let sent =
            sent_since(self.trace, EventId { index: 1, ..step }, before).rev().take(MAX_SEARCHED_MESSAGES);
        let of_peer = |peer| {
            let mut on_link = sent.clone().filter(|&id| receiver(self.trace, id) == Some(peer));
            let request =
                on_link.find(|&id| self.session.message(id).is_some_and(|it| is_of_kind(&it, &model)))?;
            Exchange::follow(self.trace, request, step.node, self.now)
        };
        let exchanges: Vec<Exchange> =
            self.trace.nodes().iter().filter(|it| !it.is_client()).filter_map(of_peer).collect();
        (exchanges.len() > 1).then_some(exchanges)
    }

    /// Explains a stall that has neither a call nor a usable count, such as a candidate's, by what became of the
    /// requests that the node sent.
    ///
    /// `is_declared` says that the protocol supplied the heading. Otherwise the heading's reason is a lost message,
    /// which the summary may name again, so the reason is left out if any exchange has failed.
    pub(super) fn unanswered(self, step: EventId, heading: &Heading, is_declared: bool) -> Answer {
        let mut exchanges = self.exchanges_of(step);
        if let Some(origin) =
            self.story.origin(step).filter(|it| it.node == step.node && exchanges.is_empty())
        {
            exchanges = self.exchanges_of(origin);
        }

        let repeats = !is_declared && exchanges.iter().any(|it| self.stage(it).tone() == Tone::Failed);
        let mut answer = Answer::why_not(&if repeats { heading.title.clone() } else { heading.to_string() });
        for exchange in &exchanges {
            self.add_part(&mut answer, exchange);
        }
        self.add_cause(&mut answer, &exchanges);
        answer.events.push(step);
        answer
    }
}

pub(super) fn only_up(up: usize, all: usize) -> String {
    format!("Only {up} of {all} {} up", if up == 1 { "is" } else { "are" })
}
