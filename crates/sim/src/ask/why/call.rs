//! Explains a call: by the count that it waits for, by the ends of its messages, or by the step that has answered it.

use std::cmp::Reverse;

use super::Inquiry;
use super::count::only_up;
use super::parts::Stage;
use crate::ask::{Answer, Tone};
use crate::ids::{EventId, MsgId, NodeId, OpId};
use crate::protocol::Weight;
use crate::protocol::headline::Role;
use crate::sorted::{Map, Set};
use crate::story::exchange::{Exchange, Leg, causes, receiver};
use crate::story::round::progress;
use crate::story::{Heading, headlines_at, input};
use crate::trace::OpRecord;

/// The number of the run's events that are searched after a call's beginning, and again before the playhead.
const SEARCHED_EVENTS: usize = 3_000;
/// The number of a call's latest messages that are followed.
const FOLLOWED: usize = 200;

impl Inquiry<'_> {
    pub(super) fn record_of(self, call: OpId) -> Option<OpRecord> {
        self.trace.lane(call.client)?.ops.iter().rfind(|it| it.id == call).copied()
    }

    /// The call that begins or returns at an event.
    pub(super) fn call_with(self, event: EventId) -> Option<OpRecord> {
        let calls = &self.trace.lane(event.node)?.ops;
        calls.iter().rfind(|call| call.invoked == event.index || call.returned == Some(event.index)).copied()
    }

    pub(super) fn return_of(self, call: OpRecord) -> Option<EventId> {
        Some(EventId { node: call.id.client, index: call.returned? }).filter(|&id| self.key(id).is_some())
    }

    pub(super) fn latest_open_call(self) -> Option<OpRecord> {
        let latest =
            self.trace.lanes().filter(|&(node, _)| !self.is_down(node)).filter_map(|(node, lane)| {
                let known = self.trace.node_count_until(node, self.now);
                lane.ops[..lane.ops.partition_point(|call| call.invoked <= known)].last().copied()
            });
        latest.filter(|&call| self.return_of(call).is_none()).max_by_key(|&call| self.key(beginning(call)))
    }

    pub(super) fn call(self, call: OpRecord) -> Option<Answer> {
        let (request, result) = self.session.op(call.id)?;
        let Some(end) = self.return_of(call) else {
            let steps = self.steps_of(call)?;
            if self.has_crashed_since(beginning(call)) {
                return Some(self.ends(
                    &format!("{} crashed before “{request}” had an answer", self.name(call.id.client)),
                    &steps,
                ));
            }
            return Some(
                self.awaited_count(call, &steps)
                    .unwrap_or_else(|| self.ends(&format!("“{request}” waits"), &steps)),
            );
        };

        let then = self.at(self.key(end)?);
        let returns = format!("“{request}” returns “{}”", result?);
        let Some(reply) = input(self.trace, end) else {
            // The step that gives up may send the request of the next call.
            let mut steps = then.steps_of(call)?;
            steps.retain(|&step| step != end || step == beginning(call));
            return Some(then.ends(&returns, &steps));
        };

        // The deciding step is the last outcome on the way to the answer, or else the step that has sent the answer.
        let chain = || causes(self.trace, end);
        let step = chain().find(|&id| self.concludes(id)).or(self.trace.sender(reply))?;
        let mut answer = self.step_with(step, self.outcome_decision(step))?;
        answer.messages.extend(chain().take_while(|&id| id != step).filter_map(|id| input(self.trace, id)));
        answer.lanes.retain(|lane| lane.node != end.node);
        answer.add_lane(end.node, Tone::Plain, returns);
        Some(answer)
    }

    /// The steps of a call's attempts in order, and those of the servers' own retries.
    pub(super) fn steps_of(self, call: OpRecord) -> Option<Vec<EventId>> {
        let since = &self.trace.order()
            [self.trace.count_until(self.key(beginning(call))?) - 1..self.trace.count_until(self.now)];
        let (early, rest) = since.split_at(since.len().min(SEARCHED_EVENTS));
        let late = &rest[rest.len().saturating_sub(SEARCHED_EVENTS)..];

        let mut steps = Vec::new();
        let mut retries = Set::new();
        for &step in early.iter().chain(late) {
            let belongs = |id| match self.story.call_at(id) {
                Some(own) => own.id == call.id,
                None => self.story.origin(id).is_some_and(|origin| retries.contains(&origin)),
            };

            // A follower's election timer is no retry: the step that has set it neither asks nor counts.
            let takes_part = |setter: EventId| {
                retries.contains(&setter)
                    || !headlines_at(self.trace, setter).is_empty()
                    || input(self.trace, setter).is_some_and(|id| id.node == call.id.client)
            };
            if belongs(step) || self.sends_result(step, call) {
                steps.push(step);
            } else if self.story.origin(step) == Some(step)
                && self.trace.cause(step).is_some_and(|it| belongs(it) && takes_part(it))
            {
                retries.insert(step);
                steps.push(step);
            }
        }
        Some(steps)
    }

    /// Whether a step outside the call's waves answers it, as a commit does that a heartbeat has brought about.
    fn sends_result(self, step: EventId, call: OpRecord) -> bool {
        let client = call.id.client;
        let is_only_call = || {
            let calls = self.trace.lane(client).map_or(&[][..], |lane| &lane.ops);
            let mut others =
                calls.iter().filter(|it| it.id != call.id && self.key(beginning(**it)).is_some());
            others.all(|it| it.returned.is_some_and(|index| index <= call.invoked))
        };
        let is_result = |id| {
            receiver(self.trace, id) == Some(client)
                && self.session.call_of(id).map_or_else(is_only_call, |own| own == call.id)
        };
        self.concludes(step)
            && self.sent_at(step).any(is_result)
            && self.trace.happens_before(beginning(call), step)
    }

    /// Explains the open count among a call's steps, preferably at a node that the client has reached.
    fn awaited_count(self, call: OpRecord, steps: &[EventId]) -> Option<Answer> {
        let client = call.id.client;
        let mut counts = Map::new();
        let mut reached: Set<NodeId> = [client].into_iter().collect();
        for &step in steps {
            let headlines = headlines_at(self.trace, step);
            if let Some(count) = headlines.iter().rfind(|it| it.is_progress()) {
                counts.insert(step.node, (step, count.topic));
            }
            reached.extend(input(self.trace, step).filter(|id| id.node == client).map(|_| step.node));
        }

        // Once the result is sent, the count of a server that lags explains nothing.
        let has_result = self.results(steps).next().is_some();
        let relevant = counts.values().filter(|(step, _)| !has_result || step.node == client);

        // Nor does a bystander's, once the caller's server has given up an attempt.
        let has_setback = steps
            .iter()
            .any(|&step| headlines_at(self.trace, step).iter().any(|it| it.role == Role::Setback));
        let relevant = relevant.filter(|(step, _)| !has_setback || reached.contains(&step.node));
        let open = relevant.filter_map(|&(step, topic)| Some((self.still_open(step, topic)?, topic)));
        let (step, topic) = open.max_by_key(|&(step, _)| (reached.contains(&step.node), self.key(step)))?;
        self.shortfall(step, topic).or_else(|| {
            let wait = Heading::from(progress(self.session, step, topic)?);
            Some(self.wait_of(step.node, &self.named(wait.to_string()), steps))
        })
    }

    /// Explains a node's wait without a count. A message that it has missed says more than the others' fates.
    pub(super) fn wait_of(self, node: NodeId, opening: &str, steps: &[EventId]) -> Answer {
        let since =
            steps.first().and_then(|&first| self.key(first)).map_or(0, |at| self.trace.count_until(at));
        let latest = self.trace.order()[since..self.trace.count_until(self.now)].iter().rev().take(FOLLOWED);
        let legs = latest
            .flat_map(|&step| self.sent_at(step).rev())
            .filter_map(|id| Leg::of(self.trace, id, self.now));

        // Only the last attempt at each message counts.
        let mut seen = Set::new();
        let missed: Vec<Leg> = legs
            .filter(|leg| leg.to == node && !leg.id.node.is_client() && seen.insert(self.owned(leg.id)))
            .filter(|leg| leg.is_lost() && self.session.message(leg.id).is_some_and(|it| !it.routine))
            .collect();

        let mut answer = Answer::why_not(opening);
        match missed[..] {
            [] => return self.ends(opening, steps),
            [only] => self.add_missing(&mut answer, only),
            _ => {
                answer.add_sentence(&format!("Several messages to {} were lost", self.name(node)));
                for leg in missed {
                    self.add_part(
                        &mut answer,
                        &Exchange { reply: Some(leg), ..Exchange::empty(leg.id.node) },
                    );
                }
            }
        }
        self.last_exchanges(steps).iter().for_each(|exchange| self.add_part(&mut answer, exchange));
        answer
    }

    fn add_missing(self, answer: &mut Answer, leg: Leg) {
        answer.add_sentence(&format!("{} to {} {}", self.owned(leg.id), self.name(leg.to), self.fate(leg)));
        self.add_part(answer, &Exchange { reply: Some(leg), ..Exchange::empty(leg.id.node) });
        answer.events.extend(self.trace.sender(leg.id));
    }

    /// Names the leader that took a call and then lost its role. Later refusals only follow from that.
    fn add_deposed(self, answer: &mut Answer, steps: &[EventId]) -> Option<()> {
        let client = steps.first()?.node;
        let leads = |node, at| self.trace.status(node, at).is_some_and(|it| it.weight == Weight::Thick);
        let &taken = steps.iter().rfind(|&&step| {
            input(self.trace, step).is_some_and(|id| id.node == client)
                && self.key(step).is_some_and(|at| leads(step.node, at))
                && headlines_at(self.trace, step).iter().any(|it| it.is_progress())
        })?;

        if !leads(taken.node, self.now) {
            let since = if self.has_crashed_since(taken) { "crashed" } else { "stepped down" };
            answer.add_sentence(&format!("{} took the call, and then {since}", self.name(taken.node)));
            answer.events.push(taken);
        }
        Some(())
    }

    fn sent_at(self, step: EventId) -> impl DoubleEndedIterator<Item = MsgId> {
        self.trace.sends(step).map(move |seq| MsgId::new(step.node, seq))
    }

    /// The messages to the caller from those of a call's steps that conclude something.
    fn results(self, steps: &[EventId]) -> impl Iterator<Item = MsgId> {
        let client = steps.first().map(|step| step.node);
        let sent =
            steps.iter().filter(move |&&step| self.concludes(step)).flat_map(move |&step| self.sent_at(step));
        sent.filter(move |&id| receiver(self.trace, id) == client)
    }

    /// Whether a step has an outcome, or ends a wait.
    pub(super) fn concludes(self, step: EventId) -> bool {
        headlines_at(self.trace, step).iter().any(|it| it.rank.is_some() || it.role == Role::End)
    }

    /// Follows the messages of a call's steps to where they end.
    pub(super) fn ends(self, opening: &str, steps: &[EventId]) -> Answer {
        let exchanges = self.last_exchanges(steps);
        let mut answer = Answer::why_not(opening);
        let missing = self
            .results(steps)
            .filter_map(|id| Leg::of(self.trace, id, self.now))
            .filter(|it| it.handler.is_none());
        let result = missing.last().filter(|&it| !self.is_superseded(it, steps));
        if let Some(result) = result {
            self.add_missing(&mut answer, result);
        } else if exchanges.iter().any(|it| self.stage(it) == Stage::Refused) {
            self.add_deposed(&mut answer, steps);
        }
        for exchange in &exchanges {
            self.add_part(&mut answer, exchange);
        }

        let has_summary = result.is_some() || self.add_summary(&mut answer, &exchanges);
        if result.is_none() {
            self.add_outage(&mut answer, &exchanges);
        }
        if let Some(&last) =
            steps.iter().rfind(|step| !step.node.is_client()).or(steps.last()).filter(|_| !has_summary)
        {
            answer.add_sentence(&self.decision(last));
            answer.events.push(last);
        }
        answer
    }

    /// Whether a later answer of the same server has reached the caller.
    fn is_superseded(self, result: Leg, steps: &[EventId]) -> bool {
        let mut answers =
            steps.iter().filter(|step| step.node == result.to).filter_map(|&step| input(self.trace, step));
        answers.any(|id| id.node == result.id.node && id.seq > result.id.seq)
    }

    /// For each node: its latest request, in the attempt that has got furthest.
    fn last_exchanges(self, steps: &[EventId]) -> Vec<Exchange> {
        let sent: Vec<MsgId> = steps.iter().flat_map(|&step| self.sent_at(step)).collect();
        let mut replies = Set::new();
        let mut by_peer: Map<NodeId, Vec<Exchange>> = Map::new();
        for &id in &sent[sent.len().saturating_sub(FOLLOWED)..] {
            if !replies.contains(&id)
                && let Some(exchange) = Exchange::follow(self.trace, id, id.node, self.now)
            {
                let forms = Exchange::forms(self.trace, id, id.node, self.now);
                replies.extend(forms.filter_map(|it| Some(it.reply?.id.original())));
                by_peer.or_default(exchange.peer).push(exchange);
            }
        }

        let request = |exchange: &Exchange| exchange.request.map(|Leg { id, .. }| self.owned(id));
        let furthest = |all: &Vec<Exchange>| {
            // One step may send a request and a notice. A refusal of the request says more.
            let step = |it: &Exchange| self.trace.sender(it.request?.id);
            let last = all.last()?;
            if let Some(refused) = all.iter().rfind(|it| it.refusal.is_some() && step(it) == step(last)) {
                return Some(*refused);
            }
            let latest = request(last);

            // An answer that has come, such as a redirection, has ended the attempts up to it.
            let open = all.rsplit(Exchange::is_answered).next()?.iter().filter(|it| request(it) == latest);
            Some(*open.min_by_key(|it| Reverse(it.reach(self.trace, self.now))).unwrap_or(last))
        };
        by_peer
            .values()
            .filter_map(furthest)
            .map(|it| self.furthest_retry(it))
            .filter(|it| !it.peer.is_client() || self.stage(it) != Stage::Received)
            .collect()
    }

    /// Says so if fewer nodes are up than the run's latest count has needed, and the call has asked one of its voters.
    fn add_outage(self, answer: &mut Answer, exchanges: &[Exchange]) -> Option<()> {
        let (event, topic) = self.latest_count()?;
        let count = progress(self.session, event, topic)?.count?;
        exchanges.iter().find(|it| count.voters.contains(&it.peer))?;

        let down: Vec<NodeId> = count.voters.iter().copied().filter(|&voter| self.is_down(voter)).collect();
        let all = count.voters.len();
        let up = all - down.len();
        if (1..count.needed).contains(&up) && count.needed < all && !count.has_shape {
            let needed = match self.still_open(event, topic) {
                Some(_) => format!("{} needs {}", self.name(event.node), count.needed),
                None => format!("the last quorum needed {}", count.needed),
            };
            answer.add_sentence(&format!("{}; {needed}", only_up(up, all)));
            down.into_iter().for_each(|node| self.add_part(answer, &Exchange::empty(node)));
        }
        Some(())
    }
}

fn beginning(call: OpRecord) -> EventId {
    EventId { node: call.id.client, index: call.invoked }
}
