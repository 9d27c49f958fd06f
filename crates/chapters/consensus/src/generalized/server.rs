//! The server: adds commands to its history as an acceptor, and begins ballots as a leader.

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::replicated::Request;
use lightcone_building_blocks::synod::Ballot;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, NodeId};

use super::describe::{name, text};
use super::history::{History, Key};
use super::messages::{Accepted, Msg};
use super::{Generalized, Variant};
use crate::named;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// Acceptor: the highest ballot promised.
    pub promised: Option<Ballot>,
    /// Acceptor: its history, and the ballot in which it has accepted it.
    pub accepted: Option<Accepted>,
    /// Leader: the round of the last ballot that it began. Client: the number of its last command.
    pub last: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// Commands buffered until the next `Start` opens a ballot.
    pub waiting: Vec<Arc<Request>>,
    pub clients: Set<NodeId>,
    pub leader: Leader,
    /// The highest round that this server has seen.
    pub round: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Leader {
    #[default]
    Idle,
    /// Collects promises (phase 1).
    Preparing { ballot: Ballot, promises: Map<NodeId, Option<Accepted>> },
    /// The ballot is open, and the leader watches for collisions.
    Started {
        ballot: Ballot,
        /// Each acceptor's latest history in this ballot.
        accepted: Map<NodeId, History>,
    },
}

pub(super) struct Step<'a, 'c> {
    pub protocol: &'a Generalized,
    pub server: &'a mut Server,
    pub ctx: &'a mut Ctx<'c, Generalized>,
}

impl Generalized {
    /// The first server opens ballot 1 with an empty history. Phase 1 is skipped, since there is no lower ballot.
    pub(super) fn boot_server(&self, ctx: &mut Ctx<'_, Generalized>) -> Server {
        let mut server = Server::default();
        if ctx.me() == NodeId::server(0) && ctx.stable().last == 0 {
            let ballot = Ballot { round: 1, proposer: ctx.me() };
            ctx.persist(|disk| disk.last = 1);
            Step { protocol: self, server: &mut server, ctx }
                .start(Accepted { ballot, history: History::default() });
        }
        server
    }
}

impl Step<'_, '_> {
    fn send(&mut self, to: NodeId, msg: Msg) {
        if to == self.ctx.me() { self.on_message(to, &msg) } else { self.ctx.send(to, msg) }
    }

    fn broadcast(&mut self, msg: &Msg) {
        let peers = self.ctx.peers().collect_vec();
        for peer in peers {
            self.ctx.send(peer, msg.clone());
        }
        self.on_message(self.ctx.me(), msg);
    }

    pub(super) fn on_message(&mut self, from: NodeId, msg: &Msg) {
        let me = self.ctx.me();
        match msg {
            Msg::Propose { request, lead } => self.hear_proposal(from, request, *lead),
            Msg::Prepare { ballot } => {
                if self.may_take_part(from, *ballot) {
                    self.ctx.note(|| {
                        format!(
                            "{me} promises ballot {ballot}, stops adding commands, and reports its history."
                        )
                    });
                    let accepted = self.ctx.stable().accepted.clone();
                    self.send(from, Msg::Promise { ballot: *ballot, accepted });
                }
            }
            Msg::Promise { ballot, accepted } => self.promise(from, *ballot, accepted),
            Msg::Start(start) => self.accept_start(from, start),
            Msg::Accepted(accepted) => self.watch(from, accepted),
            Msg::Nack { promised } => {
                self.ctx.note(|| {
                    format!("{from} has promised ballot {promised}, so {me}'s next ballot must be higher.")
                });
                self.server.round = self.server.round.max(promised.round);
            }
        }
    }

    /// *Phase2bFast*: appends the command to the history if the promised ballot has started, and buffers it otherwise.
    fn hear_proposal(&mut self, from: NodeId, request: &Arc<Request>, lead: bool) {
        let me = self.ctx.me();
        self.server.clients.insert(from);
        if lead {
            self.ctx.note(|| format!("{from} has had no answer in time, and asks {me} to begin a ballot."));
        }

        let disk = self.ctx.stable();
        let open = disk.accepted.as_ref().filter(|accepted| Some(accepted.ballot) == disk.promised).cloned();
        match open {
            Some(mut accepted) => {
                let key = self.protocol.key(&request.op);
                if accepted.history.append(&key, request) {
                    self.ctx.persist(|disk| disk.accepted = Some(accepted.clone()));
                    self.declare_appended(&accepted.history, &key, request);
                } else {
                    self.ctx.note(|| {
                        format!(
                            "{me} already has {} in its history, and reports it again.",
                            named::call(&request.op)
                        )
                    });
                }
                self.send_accepted(&accepted, &[from]);
            }
            None => {
                self.ctx.note(|| {
                    format!(
                        "{me} is in no open ballot, and keeps {} until one starts.",
                        named::call(&request.op)
                    )
                });
                let is_new = self.server.waiting.iter().all(|other| other.id != request.id);
                self.server.waiting.extend(is_new.then(|| request.clone()));
            }
        }

        if lead {
            self.begin_ballot();
        }
    }

    /// Acceptors that put a command after the same predecessor share a topic, so each order gets its own column.
    fn declare_appended(&mut self, history: &History, key: &Key, request: &Request) {
        let me = self.ctx.me();
        let sequence = history.of(key);
        let previous = sequence.iter().rev().nth(1);
        let place = || match previous {
            Some(previous) => format!("after {}", name(&previous.op)),
            None if key.is_empty() => "as the first command".to_owned(),
            None => format!("as the first on {key}"),
        };

        self.ctx.note(|| format!("{me} adds {} to its history, {}.", name(&request.op), place()));
        let topic = ("accepted", request.id, previous.map(|previous| previous.id));
        self.ctx.headline(Rank::Step, topic, || format!("{me} accepts {}: {}", name(&request.op), place()));
    }

    fn send_accepted(&mut self, accepted: &Accepted, clients: &[NodeId]) {
        for &client in clients {
            self.ctx.send(client, Msg::Accepted(accepted.clone()));
        }
        self.send(accepted.ballot.proposer, Msg::Accepted(accepted.clone()));
    }

    /// Promises `ballot` and returns true, or sends a `Nack` and returns false if a higher ballot was promised.
    fn may_take_part(&mut self, from: NodeId, ballot: Ballot) -> bool {
        let me = self.ctx.me();
        self.server.round = self.server.round.max(ballot.round);
        let promised = self.ctx.stable().promised;
        if let Some(promised) = promised.filter(|&promised| promised > ballot) {
            self.ctx.note(|| format!("{me} rejects ballot {ballot}: it has promised ballot {promised}."));
            self.ctx.refusal(("start", ballot), || format!("{promised} is higher"));
            self.ctx.headline(Rank::Step, ("rejection", ballot), || {
                format!("{me} rejects {ballot}: it has promised {promised}")
            });
            self.send(from, Msg::Nack { promised });
            return false;
        }

        if promised != Some(ballot) {
            self.ctx.persist(|disk| disk.promised = Some(ballot));
        }
        true
    }

    /// Phase 1a. Runs after a collision, or at a client's request.
    fn begin_ballot(&mut self) {
        let me = self.ctx.me();
        let round = self.server.round.max(self.ctx.stable().last).saturating_add(1);
        let ballot = Ballot { round, proposer: self.ctx.me() };
        self.ctx.note(|| format!("{me} begins ballot {ballot}."));
        self.ctx.persist(|disk| disk.last = round);
        self.server.leader = Leader::Preparing { ballot, promises: Map::new() };
        self.broadcast(&Msg::Prepare { ballot });
    }

    /// Phase 2a, once a quorum has promised.
    fn promise(&mut self, from: NodeId, ballot: Ballot, accepted: &Option<Accepted>) {
        let me = self.ctx.me();
        let promises = match &mut self.server.leader {
            Leader::Preparing { ballot: mine, promises } if *mine == ballot => promises,
            _ => return self.ctx.note(|| format!("{me} no longer collects promises for ballot {ballot}.")),
        };

        promises.insert(from, accepted.clone());
        let have = promises.len();
        let quorum = self.protocol.quorums.classic;
        if have < quorum {
            self.ctx.note(|| format!("{me} has {have} of the {quorum} promises that ballot {ballot} needs."));
            let acceptors = self.ctx.servers();
            let count = || Count::new(acceptors, promises.keys().copied(), quorum);
            return self.ctx.count(("start", ballot), count, || {
                format!("{me} cannot start {ballot}: it has {have} of {quorum} promises needed")
            });
        }

        let promises = std::mem::take(promises);
        let history = self.history_to_start_with(&promises);
        let first = if self.protocol.is(Variant::AnyHistory) {
            "one acceptor's history"
        } else {
            "what may have been chosen"
        };
        self.ctx.note(|| {
            format!(
                "{me} has {have} promises. It starts ballot {ballot} with {first}, then the other commands."
            )
        });
        self.start(Accepted { ballot, history });
    }

    /// Returns the commands that may have been chosen (*ProvedSafe*), followed by all other commands in the promises.
    fn history_to_start_with(&mut self, promises: &Map<NodeId, Option<Accepted>>) -> History {
        let accepted = || promises.values().flatten();
        let last = accepted().map(|accepted| accepted.ballot).max();
        let in_last = accepted().filter(|accepted| Some(accepted.ballot) == last);
        let in_last = in_last.map(|accepted| &accepted.history).collect_vec();
        let mut history = match in_last.first() {
            // The broken variant takes one acceptor's history, although a different one may have been chosen.
            Some(&history) if self.protocol.is(Variant::AnyHistory) => history.clone(),
            _ => self.protocol.quorums.proved_safe(&in_last, promises.len()),
        };
        let proposed = accepted().flat_map(|accepted| accepted.history.iter());
        for (key, request) in
            proposed.flat_map(|(key, sequence)| sequence.iter().map(move |request| (key, request)))
        {
            history.append(key, request);
        }
        history
    }

    fn start(&mut self, start: Accepted) {
        self.server.leader = Leader::Started { ballot: start.ballot, accepted: Map::new() };
        let me = self.ctx.me();
        self.ctx.headline(Rank::Turn, ("start", start.ballot), || {
            let commands: usize = start.history.iter().map(|(_, sequence)| sequence.len()).sum();
            let order = match commands {
                0 => "with an empty history".to_owned(),
                1..=3 => format!("with {}", text(&start.history)),
                _ => format!("with {commands} commands in order"),
            };
            format!("{me} starts ballot {}: {order}", start.ballot)
        });
        self.broadcast(&Msg::Start(start));
    }

    /// Phase 2b: accepts the leader's history, then appends this acceptor's earlier and buffered commands.
    fn accept_start(&mut self, from: NodeId, start: &Accepted) {
        let me = self.ctx.me();
        let has_started =
            self.ctx.stable().accepted.as_ref().is_some_and(|accepted| accepted.ballot == start.ballot);
        if has_started {
            return self.ctx.note(|| format!("{me} has already started ballot {}.", start.ballot));
        }
        if !self.may_take_part(from, start.ballot) {
            return;
        }

        self.ctx.note(|| {
            format!("{me} adopts {from}'s history, and may add commands to it in ballot {}.", start.ballot)
        });
        let mut accepted = start.clone();
        let before = self.ctx.stable().accepted.clone().map(|accepted| accepted.history).unwrap_or_default();
        for (key, sequence) in before.iter() {
            for request in sequence.iter() {
                accepted.history.append(key, request);
            }
        }
        for request in std::mem::take(&mut self.server.waiting) {
            accepted.history.append(&self.protocol.key(&request.op), &request);
        }

        self.ctx.persist(|disk| disk.accepted = Some(accepted.clone()));
        let clients = self.server.clients.iter().copied().collect_vec();
        self.send_accepted(&accepted, &clients);
    }

    /// The leader looks for collisions in its ballot.
    fn watch(&mut self, from: NodeId, news: &Accepted) {
        let me = self.ctx.me();
        let ballot = news.ballot;
        let accepted = match &mut self.server.leader {
            Leader::Started { ballot: mine, accepted } if *mine == ballot => accepted,
            _ => return self.ctx.note(|| format!("{me} no longer leads ballot {ballot}.")),
        };

        let before = accepted.get(&from).cloned().unwrap_or_default();
        let is_longer = |key: &&Key| before.of(key).len() < news.history.of(key).len();
        let longer = news.history.iter().map(|(key, _)| key).filter(is_longer).cloned().collect_vec();
        // Histories only grow, so the message is stale if it extends no key's sequence.
        if longer.is_empty() {
            return self.ctx.note(|| format!("{me} finds no new command in {from}'s history."));
        }

        accepted.insert(from, news.history.clone());
        let quorums = self.protocol.quorums;
        let Some(key) = longer.into_iter().find(|key| quorums.have_collided(accepted, key)) else {
            return self
                .ctx
                .note(|| format!("{me} compares {from}'s history with the others, and sees no collision."));
        };

        let commands = || if key.is_empty() { "Commands".to_owned() } else { format!("Commands on {key}") };
        self.ctx.note(|| format!("{} have come in different orders: they collide.", commands()));
        self.ctx.headline(Rank::Turn, ("collision", ballot), || match key.is_empty() {
            true => format!("{me} sees a collision: the orders differ"),
            false => format!("{me} sees a collision: the orders on {key} differ"),
        });
        self.begin_ballot();
    }
}
