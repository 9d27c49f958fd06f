//! Edits that make clients call: once at a chosen server, or steadily as traffic.

use lightcone_formats::link::is_quiet;
use lightcone_sim::ids::{EventId, OpId, OpSource};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;
use lightcone_sim::scenario::{Entry, WeightedOp};
use lightcone_sim::session::Condition;
use lightcone_sim::trace::{EventRecord, Instant, Trace};
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use crate::calls::verbs;
use crate::doc::{Intervention, OpenDocument};
use crate::run::{Run, fitted};
use crate::servers::with_joining_server;
use crate::{gesture, words};

/// A run is extended to last this long after a call, or after its traffic begins.
const RUN_TIME_AFTER_CALL: Ns = Ns::s(3);
/// The maximum number of steps that `outcome_of` searches for the last message of a call without a result.
const MAX_STEPS: usize = 500;
/// The pause between a client's calls in a run that has no workload of its own.
const DEFAULT_CALL_INTERVAL: Ns = Ns::ms(400);

impl OpenDocument {
    /// Has the client that `spare_client` chooses call `op` at `server`. The story view pauses at the call's first
    /// beat, so that the reader can inject a fault before the call completes. Other views play to the call's outcome.
    pub(super) fn call_in_script(&mut self, op: String, server: NodeId, is_still: bool) {
        let mut scenario = (*self.scenario).clone();
        if let Some(larger) = with_joining_server(&scenario, &op) {
            if self.keeps_past(&larger, NodeId::server(scenario.nodes)) {
                scenario = larger;
            } else {
                return self.banners.complain_of_playhead(
                    "One more server would change what has happened so far. Add it earlier in the run.",
                );
            }
        }

        let Some(client) = self.spare_client(server) else {
            return self.banners.complain_of_playhead(
                "No client is up to make this call. Recover one, or add one under Set-up.",
            );
        };
        scenario.workload.clients = scenario.workload.clients.max(client.number() + 1);

        let at = self.next_instant(gesture::here(&*self.run.session(), &scenario.script, self.now));
        self.seat(&mut scenario, client, server, at);
        let action = Action::Op { client, op, node: Some(server) };
        let sentence = words::action(&action, &scenario, &*self.run.session());
        let call = OpId { client, source: OpSource::Entry(self.add(&mut scenario, at, action)) };
        if !self.edit(scenario) {
            return;
        }

        self.reach(at.0 + RUN_TIME_AFTER_CALL);
        let from = std::mem::replace(&mut self.now, gesture::after(at));
        self.say(sentence + ".");
        let is_held = gesture::holds_all(&*self.run.session(), self.now);
        let opening =
            self.run.story().opening_of(self.run.session().trace(), call).filter(|_| self.is_story());
        let stop = opening.or_else(|| self.outcome_of(call)).filter(|&stop| !is_held && stop > self.now);
        self.play_to(stop.unwrap_or(self.now), is_still);
        self.record_press(from);
    }

    /// The moment at which playback of a call stops: its result, or earlier if an invariant breaks or its client
    /// acquires a lock. A lock gets a stop because the result comes only after its release. For a call that returns at
    /// once or never, its last message stands in for the result.
    fn outcome_of(&self, call: OpId) -> Option<Key> {
        let story = self.run.story();
        let session = self.run.session();
        let trace = session.trace();
        let holds =
            |at: Key| trace.status(call.client, at).is_some_and(|status| status.weight == Weight::Thick);

        let invoked = EventId { node: call.client, index: trace.ops().find(|op| op.id == call)?.invoked };
        let mut steps = std::iter::successors(Some(self.now), |&at| trace.step(at)).take(MAX_STEPS);
        let last_message = || steps.find(|&at| !story.is_unfinished(trace, invoked, at));
        let result = story.result_of(call).filter(|&at| at > self.now).or_else(last_message);

        let lock =
            story.main_beats().into_iter().find(|&beat| beat > self.now && holds(beat) && !holds(self.now));
        let violations =
            trace.violations().iter().filter_map(|violation| Some(trace.event(violation.event)?.key));
        violations.filter(|&at| at > self.now).chain(lock).chain(result).min()
    }

    /// Chooses the client for a call. Prefers an idle client that need not move to `server`'s side of a partition, then
    /// a new client, then any that is up.
    fn spare_client(&self, server: NodeId) -> Option<NodeId> {
        let session = self.run.session();
        let trace = session.trace();
        let is_up = |node| {
            trace.node_count_until(node, self.now) == 0
                || session.node(node, self.now).is_some_and(|state| state.condition == Condition::Up)
        };
        let clients = trace.nodes().iter().filter(|&node| node.is_client() && is_up(node));
        let obstacles = |client| (is_busy(trace, client, self.now), self.must_move(client, server));

        match clients.min_by_key(|&client| obstacles(client)) {
            Some(client) if obstacles(client) == (false, false) => Some(client),
            best => self.further_client().or(best),
        }
    }

    /// The id of an additional client, if adding one leaves the past unchanged. An active workload would make it call
    /// from the start of the run.
    fn further_client(&self) -> Option<NodeId> {
        let mut larger = (*self.scenario).clone();
        let client = NodeId::client(larger.workload.clients);
        larger.workload.clients += 1;
        self.keeps_past(&larger, client).then_some(client)
    }

    /// Whether `larger` has the same events up to the playhead, and its `added` node has sent nothing.
    fn keeps_past(&self, larger: &Scenario, added: NodeId) -> bool {
        let Ok(run) = Run::whole(&fitted(Scenario { until: self.now.at, ..larger.clone() })) else {
            return false;
        };

        let old = self.run.session();
        let new = run.session();
        let is_same =
            |node| events_until(old.trace(), node, self.now) == events_until(new.trace(), node, self.now);
        let is_silent = new.trace().lane(added).is_some_and(|lane| lane.messages.is_empty());
        is_silent && old.trace().nodes().iter().all(is_same)
    }

    /// If `entry` is a partition that is in force at the playhead: its groups, and the index of the group with
    /// `server`.
    fn side<'a>(&self, entry: &'a Entry, server: NodeId) -> Option<(&'a [Vec<NodeId>], usize)> {
        let Action::Partition { groups, .. } = &entry.action else { return None };
        gesture::cuts(self.run.session().trace(), self.now).find(|cut| cut.entry == entry.id)?;
        Some((groups, groups.iter().position(|group| group.contains(&server))?))
    }

    /// Whether `client` must change sides now to reach `server`, rather than be placed on its side retroactively. That
    /// is so if its link to `server` is cut, it is on another side, or it is on no side and has used its links since a
    /// partition began.
    fn must_move(&self, client: NodeId, server: NodeId) -> bool {
        let session = self.run.session();
        let trace = session.trace();
        let has_talked = |since: Ns| {
            let mut own = trace.messages().filter(|(id, message)| id.node == client || message.to == client);
            own.any(|(_, message)| message.sent <= self.now.instant() && message.fate.at.0 > since)
        };
        let is_elsewhere = |entry: &Entry| {
            self.side(entry, server).is_some_and(|(groups, side)| {
                let own = groups.iter().position(|group| group.contains(&client));
                own.map_or_else(|| has_talked(entry.at), |own| own != side)
            })
        };
        gesture::cuts(trace, self.now).any(|cut| cut.sender == client && cut.receiver == server)
            || self.scenario.script.iter().any(is_elsewhere)
    }

    /// Puts `client` on the side of `server` in every partition that is in force. Otherwise the client would just call
    /// a server on the other side.
    fn seat(&self, scenario: &mut Scenario, client: NodeId, server: NodeId, at: Instant) {
        let must_move = self.must_move(client, server);
        if must_move {
            self.add(scenario, at, Action::Heal { from: Some(client), to: None });
            self.add(scenario, at, Action::Heal { from: None, to: Some(client) });
        }

        for (index, entry) in self.scenario.script.iter().enumerate() {
            let Some((_, side)) = self.side(entry, server) else { continue };
            let mut partition = entry.action.clone();
            if let Action::Partition { groups, .. } = &mut partition {
                groups.iter_mut().for_each(|group| group.retain(|&node| node != client));
                groups[side].push(client);
                groups.retain(|group| !group.is_empty());
            }

            if must_move {
                self.add(scenario, at, partition);
            } else {
                scenario.script[index].action = partition;
            }
        }
    }

    /// Whether clients call by themselves at the playhead.
    pub fn has_traffic(&self) -> bool {
        let paces = self.scenario.script.iter().filter_map(|entry| match entry.action {
            Action::Load { percent, client: None, until: None, .. } => {
                Some(((entry.at, entry.rank), percent))
            }
            _ => None,
        });
        let pace = paces.filter(|&(at, _)| at <= self.now.instant()).max();
        !is_quiet(&self.scenario)
            && !self.scenario.workload.ops.is_empty()
            && pace.is_none_or(|(_, percent)| percent > 0)
    }

    /// Switches the traffic on or off from the playhead on.
    pub(super) fn toggle_traffic(&mut self) {
        let is_on = !self.has_traffic();
        if self.has_traffic_begun() {
            let percent = if is_on { 100 } else { 0 };
            return self.act(Intervention::Now(Action::Load {
                percent,
                client: None,
                over: None,
                until: None,
            }));
        }

        let mut scenario = (*self.scenario).clone();
        let workload = &mut scenario.workload;
        workload.count = (!is_on).then_some(0);
        workload.start = self.now.at + Ns::ms(1);
        if workload.ops.is_empty() {
            workload.ops = verbs(&self.scenario)
                .into_iter()
                .map(|verb| WeightedOp { op: verb.template, weight: 1 })
                .collect();
            workload.every = DEFAULT_CALL_INTERVAL;
        }

        if self.edit(scenario) {
            self.reach(self.now.at + RUN_TIME_AFTER_CALL);
            self.say(if is_on {
                "Clients call by themselves from here on."
            } else {
                "Clients call only when you ask."
            });
        }
    }

    fn has_traffic_begun(&self) -> bool {
        let session = self.run.session();
        let trace = session.trace();
        let mut calls = trace.ops().filter(|call| matches!(call.id.source, OpSource::Workload(_)));
        calls.any(|call| {
            trace
                .event(EventId { node: call.id.client, index: call.invoked })
                .is_some_and(|event| event.key <= self.now)
        })
    }
}

fn events_until(trace: &Trace, node: NodeId, now: Key) -> Option<&[EventRecord]> {
    trace.lane(node)?.events.get(..trace.node_count_until(node, now) as usize)
}

fn is_busy(trace: &Trace, client: NodeId, now: Key) -> bool {
    let count = trace.node_count_until(client, now);
    let mut calls = trace.lane(client).into_iter().flat_map(|lane| &lane.ops);
    calls.any(|call| call.invoked <= count && call.returned.is_none_or(|returned| returned > count))
}
