//! The server: votes as an acceptor, and counts votes as a learner.

use itertools::Itertools;
use lightcone_sim::protocol::Rank;
use lightcone_sim::sorted::Set;
use lightcone_sim::{Ctx, NodeId};

use super::coordinator::Coordinator;
use super::messages::{Msg, Timer, Vote, Votes};
use super::round::Round;
use super::{Fast, Recovery, Variant, peers};
use crate::paxos::messages::Value;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// Acceptor: the highest round that it has taken part in (*rnd*).
    pub round: Option<Round>,
    /// Acceptor: its last vote (*vrnd* and *vval*).
    pub vote: Option<Vote>,
    /// Coordinator: the number of the last ballot that it began, 0 at first.
    pub began: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// The first proposal that this server received.
    pub proposal: Option<Value>,
    pub clients: Set<NodeId>,
    /// The fast round, opened by `Any`, in which this server may vote for a client's proposal.
    pub any: Option<Round>,
    pub coordinator: Coordinator,
    /// The highest ballot number seen.
    pub highest: u32,
    pub votes: Votes,
    pub learned: Option<Value>,
}

pub(super) struct Step<'a, 'c> {
    pub fast: &'a Fast,
    pub server: &'a mut Server,
    pub ctx: &'a mut Ctx<'c, Fast>,
}

impl Fast {
    /// A server that voted before its restart sets the progress timer, so that it eventually learns the outcome.
    pub(super) fn boot_server(&self, ctx: &mut Ctx<'_, Fast>) -> Server {
        let mut server = Server::default();
        let mut step = Step { fast: self, server: &mut server, ctx };
        if let Some(vote) = step.ctx.stable().vote.clone() {
            let me = step.ctx.me();
            step.ctx.note(|| {
                format!("{me} finds its vote for {} on disk, and waits for the outcome.", vote.value)
            });
            step.server.proposal = Some(vote.value);
            step.wait();
        } else {
            step.begin_first_round();
        }
        server
    }
}

impl Step<'_, '_> {
    pub(super) fn wait(&mut self) {
        let least = self.fast.params.timeout;
        self.ctx.set_timer(Timer::Progress, least, least + least);
    }

    pub(super) fn broadcast(&mut self, msg: &Msg) {
        for peer in peers(self.ctx) {
            self.ctx.send(peer, msg.clone());
        }
        self.on_message(self.ctx.me(), msg);
    }

    pub(super) fn send(&mut self, to: NodeId, msg: Msg) {
        if to == self.ctx.me() { self.on_message(to, &msg) } else { self.ctx.send(to, msg) }
    }

    pub(super) fn on_message(&mut self, from: NodeId, msg: &Msg) {
        let me = self.ctx.me();
        if let Some(value) = self.server.learned.clone() {
            // The sender does not know the outcome yet, so tell it.
            if matches!(msg, Msg::Propose { .. } | Msg::Prepare { .. }) {
                self.ctx.note(|| format!("{me} has already learned {value}, and tells {from}."));
                self.send(from, Msg::Chosen { value });
            } else {
                self.ctx.note(|| format!("{me} has already learned {value}."));
            }
            return;
        }

        match msg {
            Msg::Propose { value } => self.hear_proposal(from, value),
            Msg::Prepare { round } => self.prepare(from, *round),
            Msg::Promise { round, vote } => self.promise(from, *round, vote),
            Msg::Any { round } => {
                if self.takes_part(from, *round) {
                    self.server.any = Some(*round);
                    if let Some(value) = self.server.proposal.clone() {
                        self.vote_for_proposal(&value);
                    } else if from != me {
                        self.ctx.note(|| {
                            format!("{me} may vote for the first proposal that reaches it in round {round}.")
                        });
                    }
                }
            }
            Msg::Accept { vote } => {
                if self.takes_part(from, vote.round) {
                    if self
                        .ctx
                        .stable()
                        .vote
                        .as_ref()
                        .is_none_or(|last| last.round != vote.round || last == vote)
                    {
                        self.ctx.note(|| {
                            format!(
                                "{me} has joined no round above {}, so it votes for {}.",
                                vote.round, vote.value
                            )
                        });
                    }
                    self.vote(vote.clone());
                }
            }
            Msg::Accepted { vote } => self.count(from, vote),
            Msg::Nack { round } => {
                self.ctx.note(|| {
                    format!("{from} has joined round {round}, so {me}'s next round must be higher.")
                });
                self.server.highest = self.server.highest.max(round.ballot.round);
            }
            Msg::Chosen { value } => {
                self.ctx.note(|| format!("{me} learns {value} from {from}, which knows the outcome."));
                self.learn(value);
            }
        }
    }

    fn hear_proposal(&mut self, from: NodeId, value: &Value) {
        self.server.clients.insert(from);
        if self.server.proposal.is_none() {
            self.server.proposal = Some(value.clone());
            self.wait();
        }

        let before = self.ctx.stable().vote.clone();
        self.vote_for_proposal(value);
        self.propose_if_free();
        if self.ctx.is_inspected() && self.ctx.stable().vote == before {
            let me = self.ctx.me();
            self.ctx.note(|| match &before {
                Some(Vote { round, value }) => {
                    format!("{me} has already voted for {value} in round {round}, and tells {from} so.")
                }
                None => format!("{me} is in no open fast round, so it waits for a coordinator."),
            });
        }

        // Resend the existing vote, since this client may not have received it.
        if let Some(vote) = before.filter(|before| self.ctx.stable().vote.as_ref() == Some(before)) {
            self.ctx.send(from, Msg::Accepted { vote });
        }
    }

    /// Phase 1b: unless this acceptor has joined a higher round, it joins `round` and reports its last vote (§2).
    fn prepare(&mut self, from: NodeId, round: Round) {
        if self.takes_part(from, round) {
            let me = self.ctx.me();
            let vote = self.ctx.stable().vote.clone();
            self.ctx.note(|| match &vote {
                Some(last) => {
                    format!(
                        "{me} joins round {round}, and reports its vote for {} in round {}.",
                        last.value, last.round
                    )
                }
                None => format!("{me} joins round {round}, and reports that it has not voted."),
            });
            self.send(from, Msg::Promise { round, vote });
        }
    }

    /// Joins `round` and returns true, or sends a `Nack` and returns false if this acceptor has joined a higher round.
    fn takes_part(&mut self, from: NodeId, round: Round) -> bool {
        let me = self.ctx.me();
        let highest = self.ctx.stable().round;
        if let Some(highest) = highest.filter(|&highest| highest > round) {
            self.ctx.note(|| format!("{me} rejects round {round}: it has joined round {highest}."));
            self.ctx.refusal(("proposal", round), || format!("round {highest} is higher"));
            self.ctx.headline(Rank::Step, ("rejection", round), || {
                format!("{me} rejects round {round}: it has joined {highest}")
            });
            self.send(from, Msg::Nack { round: highest });
            return false;
        }

        if highest != Some(round) {
            self.ctx.persist(|disk| disk.round = Some(round));
        }
        self.server.highest = self.server.highest.max(round.ballot.round);
        if self.server.proposal.is_some() && from != self.ctx.me() {
            // Restart the timer to give the other coordinator's round time to finish.
            self.wait();
        }
        true
    }

    /// In a fast round, the first proposal that an acceptor hears counts as if the coordinator had proposed it (§3.1).
    fn vote_for_proposal(&mut self, value: &Value) {
        let highest = self.ctx.stable().round;
        let voted = self.ctx.stable().vote.as_ref();
        let Some(round) = self.server.any.filter(|&any| highest == Some(any)) else { return };
        let has_voted = voted.is_some_and(|vote| vote.round == round);
        if !has_voted || self.fast.is(Variant::VoteTwice) {
            let me = self.ctx.me();
            self.ctx.note(|| {
                if has_voted {
                    format!("{me} has voted in round {round} already, and votes again, for {value}.")
                } else {
                    format!("In round {round}, {me} may vote for any value: {value} came first.")
                }
            });
            self.vote(Vote { round, value: value.clone() });
        }
    }

    /// Phase 2b: votes at most once per round, and persists the vote before sending it.
    pub(super) fn vote(&mut self, vote: Vote) {
        let me = self.ctx.me();
        let last = self.ctx.stable().vote.as_ref();
        let has_voted = last.is_some_and(|last| last.round == vote.round);
        if has_voted && last != Some(&vote) && !self.fast.is(Variant::VoteTwice) {
            return self.ctx.note(|| format!("{me} has voted in round {} already.", vote.round));
        }

        if last != Some(&vote) {
            self.ctx.persist(|disk| disk.vote = Some(vote.clone()));
            if vote.round.is_fast {
                self.ctx.headline(Rank::Step, ("vote", &vote), || {
                    format!("{me} votes for {}: in fast round {}", vote.value, vote.round)
                });
            }
        }

        let coordinator = vote.round.coordinator();
        let hears = |node: &NodeId| match self.fast.params.recovery {
            Recovery::Coordinated => *node == coordinator,
            Recovery::Uncoordinated => true,
        };
        let servers = self.ctx.peers().filter(hears).collect_vec();
        for to in servers.into_iter().chain(self.server.clients.iter().copied()) {
            self.ctx.send(to, Msg::Accepted { vote: vote.clone() });
        }
        self.count(me, &vote);
    }

    /// Counts a vote as a learner. A value is chosen once a quorum has voted for it in one round.
    fn count(&mut self, from: NodeId, vote: &Vote) {
        if self.server.learned.is_some() {
            return;
        }

        let same = self.server.votes.add(from, vote);
        let round = vote.round;
        let value = &vote.value;
        if same >= self.fast.quorums.of(round) {
            self.fast.declare_chosen(vote, same, self.ctx);
            self.learn(value);
            let is_coordinator = round.coordinator() == self.ctx.me();
            if is_coordinator && self.fast.params.recovery == Recovery::Coordinated {
                for peer in peers(self.ctx) {
                    self.ctx.send(peer, Msg::Chosen { value: value.clone() });
                }
            }
        } else if !self.recover(round) && from != self.ctx.me() {
            if round.is_fast {
                let me = self.ctx.me();
                self.ctx.toward(("collision", round), || {
                    format!("{me} sees too few votes: for {value} in round {round}")
                });
            }
            self.fast.declare_counted(vote, &self.server.votes, self.ctx);
        }
    }

    fn learn(&mut self, value: &Value) {
        self.server.learned = Some(value.clone());
        self.server.votes = Votes::default();
        self.server.coordinator = Coordinator::Idle;
        self.ctx.cancel(Timer::Progress);
    }
}
