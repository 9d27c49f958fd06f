//! Explains a client's call.
//!
//! A call that has its result is explained by the step that decided the result, such as the leader's commit. A call
//! that is waiting is explained by the count that it is waiting for or, if there is none, by where its messages ended
//! up.

use std::cmp::Reverse;

use super::Inquiry;
use super::count::only_up;
use super::parts::Stage;
use crate::NodeId;
use crate::ask::{Answer, Tone};
use crate::ids::{EventId, MsgId, OpId};
use crate::protocol::Weight;
use crate::protocol::headline::Role;
use crate::session::PendingItem;
use crate::sorted::{Map, Set};
use crate::story::exchange::{Exchange, Leg, causes, receiver};
use crate::story::round::progress;
use crate::story::{Heading, headlines_at, input};
use crate::trace::OpRecord;

/// Limits the search for a call's steps to this many events from its beginning, and as many again before the moment
/// being explained. In a very long wait, the events in between are skipped.
const SEARCHED_EVENTS: usize = 3_000;
/// The number of a call's latest messages to follow, and of the run's latest events to search for lost messages.
const MAX_LOOKBACK: usize = 200;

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
        latest
            .filter(|&call| self.return_of(call).is_none())
            .max_by_key(|&call| self.key(invocation_event(call)))
    }

    pub(super) fn call(self, call: OpRecord) -> Option<Answer> {
        let (request, result) = self.session.call_words(call.id)?;
        let Some(end) = self.return_of(call) else {
            let steps = self.steps_of(call)?;
            if self.has_crashed_since(invocation_event(call)) {
                return Some(self.ends(
                    &format!("{} crashed before “{request}” had an answer", self.name(call.id.client)),
                    &steps,
                ));
            }
            return Some(
                self.awaited_count(call, &steps)
                    .or_else(|| self.abandoned(&request, &steps))
                    .unwrap_or_else(|| self.ends(&format!("“{request}” waits"), &steps)),
            );
        };

        let then = self.at(self.key(end)?);
        let returns = format!("“{request}” returns “{}”", result?);
        let Some(reply) = input(self.trace, end) else {
            // The call ended without a reply: the client gave up, for example. Leave out that last step, because it may
            // already send the request of the client's next call.
            let mut steps = then.steps_of(call)?;
            steps.retain(|&step| step != end || step == invocation_event(call));
            return Some(then.ends(&returns, &steps));
        };

        // Walk back along the causes of the reply to the latest step that has an outcome or ends a wait, such as the
        // leader's commit. If there is none, explain the step that sent the reply.
        let chain = || causes(self.trace, end);
        let step = chain().find(|&id| self.concludes(id)).or(self.trace.sender(reply))?;
        let mut answer = self.step_with(step, self.outcome_decision(step))?;
        answer.messages.extend(chain().take_while(|&id| id != step).filter_map(|id| input(self.trace, id)));
        answer.lanes.retain(|lane| lane.node != end.node);
        answer.add_lane(end.node, Tone::Plain, returns);
        Some(answer)
    }

    /// The steps that worked on a call, in order: those in the waves of the client's attempts, those in the waves of
    /// retries that a server's timer started, and any other step that sent the result.
    pub(super) fn steps_of(self, call: OpRecord) -> Option<Vec<EventId>> {
        let since = &self.trace.order()
            [self.trace.count_until(self.key(invocation_event(call))?) - 1..self.trace.count_until(self.now)];
        let (early, rest) = since.split_at(since.len().min(SEARCHED_EVENTS));
        let late = &rest[rest.len().saturating_sub(SEARCHED_EVENTS)..];

        let mut steps = Vec::new();
        let mut retries = Set::new();
        for &step in early.iter().chain(late) {
            let belongs = |id| match self.story.call_at(id) {
                Some(own) => own.id == call.id,
                None => self.story.origin(id).is_some_and(|origin| retries.contains(&origin)),
            };

            // A timer that was set during the call counts as a retry only if the step that set it worked on the call:
            // it was itself a retry, reported something such as a count, or handled the client's message. This excludes
            // a follower's election timer, which the call's append merely happens to reset.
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

    /// Whether `step` sends the call's result to the client. Such a step can lie outside the call's waves: a leader may
    /// commit the entry only when a follower replies to a later heartbeat.
    fn sends_result(self, step: EventId, call: OpRecord) -> bool {
        let client = call.id.client;
        let is_only_call = || {
            let calls = self.trace.lane(client).map_or(&[][..], |lane| &lane.ops);
            let mut others =
                calls.iter().filter(|it| it.id != call.id && self.key(invocation_event(**it)).is_some());
            others.all(|it| it.returned.is_some_and(|index| index <= call.invoked))
        };
        let is_result = |id| {
            receiver(self.trace, id) == Some(client)
                && self.session.simulation().call_of(id).map_or_else(is_only_call, |own| own == call.id)
        };
        self.concludes(step)
            && self.sent_at(step).any(is_result)
            && self.trace.happens_before(invocation_event(call), step)
    }

    /// Explains a call by a count or wait that one of its steps reported and that is still open. Prefers the client and
    /// the nodes that got a message from it, and among those the latest report.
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

        // Once the result has been sent, a lagging server's count cannot be why the client is still waiting.
        let has_result = self.results(steps).next().is_some();
        let relevant = counts.values().filter(|(step, _)| !has_result || step.node == client);

        // Likewise, once a node has given up an attempt at the call, ignore the counts of servers that the client never
        // reached: they are only bystanders.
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

    /// Explains why `node` is waiting, if there is no count to go by. The answer begins with `opening`.
    ///
    /// The most direct reason is a request of this call that `node` lacks. Next come lost messages from servers to
    /// `node`. If there are none, the answer says where the call's messages ended up.
    pub(super) fn wait_of(self, node: NodeId, opening: &str, steps: &[EventId]) -> Answer {
        let mut answer = Answer::why_not(opening);
        if let Some(request) = self.missing_request(node, steps) {
            answer.add_sentence(&self.fate_sentence(request));
            self.add_part(&mut answer, &Exchange { request: Some(request), ..Exchange::empty(node) });
            return answer;
        }

        let missed = self.lost_from_servers(node, steps);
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

    /// The client's latest request to `node` that no server has got. A retry does not count if another attempt arrived.
    fn missing_request(self, node: NodeId, steps: &[EventId]) -> Option<Leg> {
        let client = steps.first()?.node;
        let sent = steps.iter().filter(|step| step.node == client).flat_map(|&step| self.sent_at(step));
        let (arrived, missing): (Vec<Leg>, Vec<Leg>) =
            sent.filter_map(|id| Leg::of(self.trace, id, self.now)).partition(|leg| leg.handler.is_some());

        let label = |leg: &Leg| Some(self.session.message(leg.id).filter(|it| !it.routine)?.label);
        let arrived: Set<String> = arrived.iter().filter_map(label).collect();
        missing.into_iter().rfind(|leg| leg.to == node && label(leg).is_some_and(|it| !arrived.contains(&it)))
    }

    /// The servers' messages to `node` that were lost since the call began. Those of other calls count too, because
    /// this call may wait for their locks.
    fn lost_from_servers(self, node: NodeId, steps: &[EventId]) -> Vec<Leg> {
        let since =
            steps.first().and_then(|&first| self.key(first)).map_or(0, |at| self.trace.count_until(at));
        let latest =
            self.trace.order()[since..self.trace.count_until(self.now)].iter().rev().take(MAX_LOOKBACK);
        let legs = latest
            .flat_map(|&step| self.sent_at(step).rev())
            .filter_map(|id| Leg::of(self.trace, id, self.now));

        // Consider only the latest message with each sender and label: a loss does not matter if a retry followed.
        let mut seen = Set::new();
        legs.filter(|leg| leg.to == node && !leg.id.node.is_client() && seen.insert(self.owned(leg.id)))
            .filter(|leg| leg.is_lost() && self.session.message(leg.id).is_some_and(|it| !it.routine))
            .collect()
    }

    fn fate_sentence(self, leg: Leg) -> String {
        format!("{} to {} {}", self.owned(leg.id), self.name(leg.to), self.fate(leg))
    }

    fn add_missing(self, answer: &mut Answer, leg: Leg) {
        answer.add_sentence(&self.fate_sentence(leg));
        self.add_part(answer, &Exchange { reply: Some(leg), ..Exchange::empty(leg.id.node) });
        answer.events.extend(self.trace.sender(leg.id));
    }

    /// If a leader accepted the call and has lost its role since, says so: `A took the call, and then crashed`. That is
    /// the real cause, and the refusals that the client gets afterward are only its consequence. Returns the step in which
    /// the leader accepted the call.
    fn add_deposed(self, answer: &mut Answer, steps: &[EventId]) -> Option<EventId> {
        let client = steps.first()?.node;
        let epoch =
            |node, at| Some(self.trace.status(node, at).filter(|it| it.weight == Weight::Thick)?.epoch);
        let &taken = steps.iter().rfind(|&&step| {
            input(self.trace, step).is_some_and(|id| id.node == client)
                && self.key(step).is_some_and(|at| epoch(step.node, at).is_some())
                && headlines_at(self.trace, step).iter().any(|it| it.is_progress())
        })?;

        let has_crashed = self.has_crashed_since(taken);
        if !has_crashed && epoch(taken.node, self.now) == epoch(taken.node, self.key(taken)?) {
            return None;
        }
        let since = if has_crashed { "crashed" } else { "stepped down" };
        answer.add_sentence(&format!("{} took the call, and then {since}", self.name(taken.node)));
        answer.events.push(taken);
        Some(taken)
    }

    /// Explains a call that nobody works on, because its leader is gone and its client has not asked again. What became of
    /// that leader's messages is then no longer the reason.
    fn abandoned(self, request: &str, steps: &[EventId]) -> Option<Answer> {
        let client = steps.first()?.node;
        let mut answer = Answer::why_not(&format!("“{request}” waits"));
        let taken = self.add_deposed(&mut answer, steps)?;
        let has_retried = steps.iter().any(|step| step.node == client && self.key(*step) > self.key(taken));
        if has_retried || self.results(steps).next().is_some() {
            return None;
        }

        let topic = headlines_at(self.trace, taken).iter().rfind(|it| it.is_progress())?.topic;
        let known = self.trace.node_count_until(taken.node, self.now);
        let mut later = self
            .trace
            .lane(taken.node)?
            .headlines
            .iter()
            .filter(|it| (taken.index..=known).contains(&it.event));
        let end = later
            .rfind(|it| it.topic == topic && it.role == Role::End)
            .map(|it| EventId { index: it.event, ..taken });
        let void = end.and_then(|end| {
            let position = headlines_at(self.trace, end)
                .iter()
                .position(|it| it.topic == topic && it.role == Role::End)?;
            Some(self.named(self.session.simulation().phrases(end).get(position)?.title()))
        });

        answer.events.extend(end);
        answer.add_sentence(void.as_deref().unwrap_or_default());
        answer.add_sentence(&format!("{} has not asked again", self.name(client)));
        answer.add_lane(
            taken.node,
            Tone::Failed,
            void.unwrap_or_else(|| "took the call, and has lost its role".to_owned()),
        );
        answer.add_lane(client, Tone::Plain, "has not asked again".to_owned());
        answer.messages.extend(input(self.trace, taken));
        Some(answer)
    }

    fn sent_at(self, step: EventId) -> impl DoubleEndedIterator<Item = MsgId> {
        self.trace.sends(step).map(move |seq| MsgId::new(step.node, seq))
    }

    /// The messages that may carry the call's result: those sent to the client by steps that have an outcome or end a
    /// wait.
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

    /// Explains a call by where its messages ended up. The answer begins with `opening`.
    ///
    /// If a result was sent but has not arrived, that is the reason. Otherwise the answer sums up the latest exchange
    /// with each node. If that yields no sentence either, it quotes the decision of the last server step.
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

        let has_summary = result.is_some()
            || self.add_summary(&mut answer, &exchanges)
            || self.add_own_delay(&mut answer, steps).is_some();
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

    /// Says so if the call waits for nobody but its client, which is paused, or has set a timer that is no time-out.
    fn add_own_delay(self, answer: &mut Answer, steps: &[EventId]) -> Option<()> {
        let client = steps.first()?.node;
        let last = *steps.last().filter(|step| step.node == client)?;
        let own_timer = |item| match item {
            PendingItem::Timer(id)
                if id.node == client && self.session.simulation().awaited(id).is_none() =>
            {
                self.session
                    .simulation()
                    .timer(id)
                    .filter(|_| self.trace.timer(id).is_some_and(|it| it.event == last.index))
            }
            _ => None,
        };

        let timer = self.session.pending(self.now).into_iter().find_map(|it| own_timer(it.what))?;
        let state = if self.is_paused(client) {
            "is paused".to_owned()
        } else {
            format!("waits for its timer “{timer}”")
        };
        let server = steps.iter().rfind(|step| !step.node.is_client());
        answer.add_sentence(&format!("{} {state}", self.name(client)));
        if let Some(&refusal) = server.filter(|&&step| self.refuses(step)) {
            answer.add_sentence(&self.decision(refusal));
        }
        answer.add_lane(client, Tone::Open, state);
        answer.events.push(last);
        Some(())
    }

    /// Whether the client has received a later message from the server that sent `result`. The fate of `result` then
    /// does not explain why the client is waiting.
    fn is_superseded(self, result: Leg, steps: &[EventId]) -> bool {
        let mut answers =
            steps.iter().filter(|step| step.node == result.to).filter_map(|&step| input(self.trace, step));
        answers.any(|id| id.node == result.id.node && id.seq > result.id.seq)
    }

    /// For each node to which the call's steps sent a request, the one exchange to show: that of the latest request or,
    /// if that request was sent several times, the attempt that got furthest.
    fn last_exchanges(self, steps: &[EventId]) -> Vec<Exchange> {
        let sent: Vec<MsgId> = steps.iter().flat_map(|&step| self.sent_at(step)).collect();
        let mut replies = Set::new();
        let mut by_peer: Map<NodeId, Vec<Exchange>> = Map::new();
        for &id in &sent[sent.len().saturating_sub(MAX_LOOKBACK)..] {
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
            // One step may send a node both a request and another message. If the node refused one of them, show the
            // refusal, even if it does not belong to the last message.
            let step = |it: &Exchange| self.trace.sender(it.request?.id);
            let last = all.last()?;
            if let Some(refused) = all.iter().rfind(|it| it.refusal.is_some() && step(it) == step(last)) {
                return Some(*refused);
            }
            let latest = request(last);

            // A reply that arrived, such as a redirect to the leader, settled the attempts up to that point. Compare
            // only the attempts after it.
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

    /// Appends `Only 1 of 3 is up; C needs 2` if too few voters are up to form a quorum. The quorum is taken from the
    /// run's latest count, which may belong to another call, so this call must have contacted one of its voters.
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

fn invocation_event(call: OpRecord) -> EventId {
    EventId { node: call.id.client, index: call.invoked }
}
