//! The coordinator: picks replicas, waits for a quorum, and substitutes for unresponsive ones.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::register::{Answer, Op, Ret};
use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId, Ns};

use super::facts::CoordinatorFact as Fact;
use super::{Dynamo, Msg, Params, Stamp, Timer, Written, replica};

/// All servers, beginning with the key's place on the ring. The first n are its preference list.
pub fn ring(key: &str, servers: usize) -> impl Iterator<Item = NodeId> {
    let index = key.bytes().map(usize::from).sum::<usize>();
    (index..index + servers).map(move |index| NodeId::server((index % servers) as u16))
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Coordinator {
    pub requests: Map<OpId, Request>,
    /// The servers that timed out, each with the monotonic time until which it is avoided. Failure detection is purely
    /// local (§4.8.3).
    pub silent: Map<NodeId, Ns>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    client: NodeId,
    pub(super) key: EcoString,
    /// The value to write, or `None` for a read.
    pub(super) written: Option<Written>,
    /// Maps each contacted server to the replica that it acts for: itself, unless it is a stand-in.
    pub(super) asked: Map<NodeId, NodeId>,
    /// The servers that have replied, with their values if this is a read.
    pub(super) answers: Map<NodeId, Option<Written>>,
    /// Whether the reply has been sent to the client.
    is_told: bool,
}

impl Request {
    pub(super) fn quorum(&self, params: &Params) -> usize {
        usize::from(if self.written.is_some() { params.w } else { params.r })
    }

    /// Answers the client with what the quorum has replied.
    fn succeed(&mut self, params: &Params, id: OpId, ctx: &mut Ctx<'_, Dynamo>) {
        ctx.report(Fact::Succeeds { params, id, request: self });
        let newest = self.newest();
        let version = newest.map(|newest| newest.stamp);
        let ret = match self.written {
            Some(_) => Ret::Ok,
            None => Ret::Value(newest.map(|newest| newest.value.clone())),
        };
        self.answer_client(id, ret, version, ctx);
    }

    pub(super) fn picture(&self, params: &Params) -> Picture {
        let n = usize::from(params.n);
        let (have, need) = (self.answers.len().min(n), self.quorum(params));
        if need == n {
            // With a quorum of n, the last reply ends the request, so a progress bar would never appear full.
            return Picture::value("quorum", Item::new(format!("{have} of {n}")));
        }

        // Stand-ins count too, so the answers need not be a majority of anything.
        Picture::count("quorum", have, need, n).with_verdict((have >= need).then_some("a quorum"))
    }

    pub(super) fn newest(&self) -> Option<&Written> {
        self.answers.values().flatten().max().max(self.written.as_ref())
    }

    fn answer_client(&mut self, id: OpId, ret: Ret, version: Option<Stamp>, ctx: &mut Ctx<'_, Dynamo>) {
        self.is_told = true;
        ctx.send(self.client, Msg::Answer(Answer { id, ret, version }));
    }

    /// Returns the replicas for which no reply has arrived, each with the server contacted: the replica itself or a
    /// stand-in.
    fn missing(&self) -> Map<NodeId, NodeId> {
        let homes = |answered| {
            let asked =
                self.asked.iter().filter(move |(node, _)| self.answers.contains_key(node) == answered);
            asked.map(|(&node, &home)| (home, node))
        };
        homes(false).filter(|(home, _)| !homes(true).any(|(other, _)| other == *home)).collect()
    }

    /// Sends the read or write to `node`, or executes it locally if `node` is the coordinator.
    fn ask(&mut self, id: OpId, node: NodeId, home: NodeId, params: &Params, ctx: &mut Ctx<'_, Dynamo>) {
        self.asked.insert(node, home);
        let key = self.key.clone();
        match self.written.clone() {
            Some(written) if node == ctx.me() => {
                replica::write(params, &key, &written, home, ctx);
                self.answers.insert(node, None);
            }
            Some(written) => ctx.send(node, Msg::Write { id, key, written, home }),
            None if node == ctx.me() => {
                self.answers.insert(node, replica::newest(&key, ctx));
            }
            None => ctx.send(node, Msg::Read(id, key)),
        }
    }
}

impl Coordinator {
    /// Any message shows that its sender is up.
    pub(super) fn hears_of(&mut self, node: NodeId) {
        self.silent.remove(&node);
    }

    pub(super) fn on_ask(
        &mut self,
        params: &Params,
        (client, id, op): (NodeId, OpId, &Op),
        ctx: &mut Ctx<'_, Dynamo>,
    ) {
        let written = match op {
            Op::Get(_) => None,
            Op::Put(_, value) => Some(Written { stamp: Stamp(ctx.now(), id), value: value.clone() }),
        };
        if ctx.stable().taken.contains(&id) || self.requests.contains_key(&id) {
            return ctx.report(Fact::IgnoresDuplicate);
        }
        if written.is_some() {
            ctx.report(Fact::Stamps);
            ctx.persist(|disk| {
                disk.taken.insert(id);
            });
        }

        let key = op.key().clone();
        let mut request =
            Request { client, key, written, asked: Map::new(), answers: Map::new(), is_told: false };
        let targets = self.targets(params, op.key(), ctx);
        ctx.report(Fact::Asks { params, op, request: &request, targets: &targets });
        for (node, home) in targets {
            if node != home {
                ctx.report(Fact::PassesOver { home, stand_in: node });
            }
            request.ask(id, node, home, params, ctx);
        }

        self.requests.insert(id, request);
        ctx.set_timer_after(Timer::Silent(id), params.timeout);
        self.look(params, id, ctx);
    }

    /// Returns the first servers to contact, each with the replica that it acts for. These are the preference list or,
    /// with a sloppy quorum, the first n servers believed healthy.
    fn targets(&self, params: &Params, key: &str, ctx: &Ctx<'_, Dynamo>) -> Vec<(NodeId, NodeId)> {
        let n = usize::from(params.n);
        let is_away = |node: &NodeId| {
            params.sloppy && self.silent.get(node).is_some_and(|&until| ctx.monotonic() < until)
        };
        let list = ring(key, ctx.server_count()).take(n).collect_vec();
        let healthy = ring(key, ctx.server_count()).filter(|node| !is_away(node));
        // Fall back on unresponsive servers if too few are healthy.
        let rest = ring(key, ctx.server_count()).filter(is_away);
        let targets = healthy.chain(rest).take(n).collect_vec();
        let mut absent = list.iter().filter(|node| !targets.contains(node));
        let home = |node: NodeId| {
            if list.contains(&node) { node } else { absent.next().copied().unwrap_or(node) }
        };
        targets.iter().copied().zip(targets.iter().copied().map(home)).collect_vec()
    }

    pub(super) fn on_answer(
        &mut self,
        params: &Params,
        id: OpId,
        (from, had): (NodeId, Option<Written>),
        ctx: &mut Ctx<'_, Dynamo>,
    ) {
        let Some(request) = self.requests.get_mut(&id) else {
            return ctx.report(Fact::IgnoresLateAnswer { from });
        };
        if !request.asked.contains_key(&from) || request.answers.contains_key(&from) {
            return ctx.report(Fact::IgnoresUnexpectedAnswer { from });
        }

        ctx.report(Fact::CountsAnswer);
        let was_told = request.is_told;
        request.answers.insert(from, had);
        self.look(params, id, ctx);
        if was_told {
            ctx.report(Fact::HasAnswered { client: id.client, from });
        }
    }

    /// Answers the client once there is a quorum, and finishes the request once all replicas have replied.
    fn look(&mut self, params: &Params, id: OpId, ctx: &mut Ctx<'_, Dynamo>) {
        let Some(request) = self.requests.get_mut(&id) else { return };
        if !request.is_told {
            if request.answers.len() >= request.quorum(params) {
                request.succeed(params, id, ctx);
            } else {
                ctx.report(Fact::LacksQuorum { params, id, request });
            }
        }

        if request.missing().is_empty() {
            ctx.report(Fact::Completes);
            ctx.cancel(Timer::Silent(id));
            self.finish(params, id, ctx);
        }
    }

    /// Handles a timeout. With a sloppy quorum, contacts the next servers on the ring as stand-ins. Otherwise, or if
    /// none is left, finishes the request.
    pub(super) fn on_silence(&mut self, params: &Params, id: OpId, ctx: &mut Ctx<'_, Dynamo>) {
        let Some(request) = self.requests.get_mut(&id) else { return };
        let missing = request.missing();
        let until = ctx.monotonic() + params.retry;
        self.silent.extend(missing.values().map(|&node| (node, until)));

        // A read can stop at its quorum, but a write should still reach n servers.
        let is_enough = request.is_told && request.written.is_none();
        let others = ring(&request.key, ctx.server_count())
            .filter(|node| params.sloppy && !is_enough && !request.asked.contains_key(node))
            .collect_vec();
        if others.is_empty() {
            ctx.report(Fact::GivesUp);
            self.finish(params, id, ctx);
            return ctx.report(Fact::HasEnded { missing: &missing });
        }

        ctx.report(Fact::TurnsToStandIns);
        for (&other, (&home, node)) in others.iter().zip(&missing) {
            ctx.report(Fact::AsksStandIn { silent: *node, stand_in: other });
            request.ask(id, other, home, params, ctx);
        }
        ctx.set_timer_after(Timer::Silent(id), params.timeout);
        self.look(params, id, ctx);
    }

    /// Ends a request: reports failure to the client if there was no quorum, and performs read repair.
    fn finish(&mut self, params: &Params, id: OpId, ctx: &mut Ctx<'_, Dynamo>) {
        let me = ctx.me();
        let Some(mut request) = self.requests.remove(&id) else { return };
        if !request.is_told {
            let come = request.answers.len();
            let quorum = request.quorum(params);
            ctx.report(Fact::Fails { params, id, request: &request });
            let ret = match request.written {
                // The outcome is unknown: a replica may have stored the write and may spread it later.
                Some(_) => Ret::NoAnswer,
                None => Ret::Refused(format!("{come} of {quorum} answered").into()),
            };
            request.answer_client(id, ret, None, ctx);
        }

        let Some(newest) = request.newest().filter(|_| params.read_repair && request.written.is_none())
        else {
            return;
        };
        for (&node, had) in &request.answers {
            if had.as_ref().is_none_or(|had| had < newest) {
                let home = request.asked.get(&node).copied().unwrap_or(node);
                ctx.report(Fact::Repairs { node, key: &request.key, value: &newest.value });
                if node == me {
                    replica::repair(params, &request.key, newest, home, ctx);
                } else {
                    ctx.send(node, Msg::Repair { key: request.key.clone(), written: newest.clone(), home });
                }
            }
        }
    }
}
