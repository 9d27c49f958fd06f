//! The server: an acceptor, and a replica that executes the chosen commands.

use itertools::Itertools;
use lightcone_building_blocks::replicated::{
    ApplyResult, Command, Index, Log, Machine, Request, Sent, Serial,
};
use lightcone_building_blocks::synod::Ballot;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::{Ctx, NodeId};

use super::facts::{AcceptorFact, LearnerFact};
use super::leader::Role;
use super::messages::{Answer, Msg, Promise, Proposal, Reply, Timer};
use super::{Lease, Multi, Variant};

/// The maximum number of commands in a reply to `Ask`.
const MAX_AT_ONCE: u32 = 64;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The server accepts no proposal below this ballot, in any slot.
    pub promised: Option<Ballot>,
    /// The last accepted proposal of each slot that is not in `chosen` yet.
    pub accepted: TreeMap<Index, Proposal>,
    /// The chosen commands, from slot 1 and without gaps. Their ballots are not needed.
    pub chosen: Log,
    /// Client only: the serial of its latest request.
    pub serial: Serial,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    pub role: Role,
    pub executed: Index,
    pub machine: Machine,
    /// The highest round that this server has seen.
    pub round: u32,
    pub lease: Lease,
}

pub(super) struct Step<'a, 'c> {
    pub multi: &'a Multi,
    pub server: &'a mut Server,
    pub ctx: &'a mut Ctx<'c, Multi>,
}

impl Multi {
    pub(super) fn boot_server(&self, ctx: &mut Ctx<'_, Multi>) -> Server {
        let mut server = Server::default();
        let mut step = Step { multi: self, server: &mut server, ctx };
        step.ctx.report(LearnerFact::Boots);
        step.execute();
        // The server may have granted a lease just before it crashed, so assume that it did.
        if self.has_leases() && step.disk().promised.is_some() {
            step.ctx.report(AcceptorFact::AssumesLease);
            step.server.lease.heard = Some(step.ctx.monotonic());
        }
        step.wait_for_leader();
        server
    }
}

impl Step<'_, '_> {
    pub(super) fn disk(&self) -> &Stable {
        self.ctx.stable()
    }

    /// Returns the first slot whose chosen command this server does not know.
    pub(super) fn first_open(&self) -> Index {
        self.disk().chosen.last_index().next()
    }

    pub(super) fn keeps_to_another(&self, candidate: NodeId) -> bool {
        self.server.keeps_to_another(self.multi, self.ctx.me(), self.ctx.monotonic(), candidate)
    }

    pub(super) fn wait_for_leader(&mut self) {
        let params = &self.multi.params;
        self.ctx.set_timer(Timer::Leader, params.leader_timeout_min, params.leader_timeout_max);
    }

    pub(super) fn on_message(&mut self, from: NodeId, msg: &Msg) {
        match msg {
            Msg::Request(request) => self.request(from, request),
            Msg::Prepare { ballot, from: first } => self.prepare(from, *ballot, *first),
            Msg::Promise { ballot, promise } => self.promise(from, *ballot, promise),
            Msg::Accept { slot, proposal, chosen } => self.accept(from, *slot, proposal, *chosen),
            Msg::Accepted { ballot, slot } => self.accepted(from, *ballot, *slot),
            Msg::Nack { promised } => self.nack(from, *promised),
            Msg::Heartbeat { ballot, chosen, sent } => {
                if self.follows(from, *ballot, None) {
                    if sent.0.is_some() {
                        self.ctx.report(AcceptorFact::GrantsLease);
                        self.server.lease.heard = Some(self.ctx.monotonic());
                        self.ctx.send(from, Msg::Following { ballot: *ballot, sent: *sent });
                    }
                    self.learn_up_to(from, *ballot, *chosen);
                }
            }
            Msg::Ask { from: first } => {
                self.ctx.report(LearnerFact::IsAsked);
                let entries = self.disk().chosen.entries_from(*first, MAX_AT_ONCE);
                let commands = entries.into_iter().map(|entry| entry.command).collect_vec();
                if !commands.is_empty() {
                    self.ctx.send(from, Msg::Chosen { from: *first, commands });
                }
            }
            Msg::Chosen { from: first, commands } => self.catch_up(*first, commands),
            Msg::Following { ballot, sent: Sent(Some(sent)) } => {
                if let Role::Leader { ballot: mine, .. } = &self.server.role
                    && mine == ballot
                {
                    let answered = self.server.lease.answered.or_default(from);
                    *answered = (*answered).max(*sent);
                }
            }
            // `Reply` is for clients, and `Following` without a send time grants no lease.
            Msg::Reply(_) | Msg::Following { .. } => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer) {
        match timer {
            Timer::Leader => self.try_to_lead(),
            Timer::Heartbeat => self.heartbeat(),
            // Only clients set this timer.
            Timer::Retry => {}
        }
    }

    /// Phase 1b: "If an acceptor receives a prepare request with number n greater than that of any prepare request to which it has
    /// already responded, then it responds to the request with a promise" (§2.2).
    fn prepare(&mut self, from: NodeId, ballot: Ballot, first: Index) {
        if self.keeps_to_another(from) {
            return self.ctx.report(AcceptorFact::KeepsLease { ballot });
        }
        if !self.follows(from, ballot, None) {
            return;
        }
        let promise = self.what_it_knows(first);
        self.ctx.report(AcceptorFact::Promises { ballot, reported: promise.accepted.len() });
        self.ctx.send(from, Msg::Promise { ballot, promise });
    }

    pub(super) fn what_it_knows(&self, first: Index) -> Promise {
        let disk = self.disk();
        let chosen = disk.chosen.entries_from(first, u32::MAX).into_iter().map(|entry| entry.command);
        let accepted = disk.accepted.iter().filter(|(slot, _)| **slot >= first);
        Promise {
            chosen: chosen.collect_vec(),
            accepted: accepted.map(|(slot, proposal)| (*slot, proposal.clone())).collect_vec(),
        }
    }

    /// Phase 2b: an acceptor accepts "unless it has already responded to a prepare request having a number greater than n" (§2.2).
    fn accept(&mut self, from: NodeId, slot: Index, proposal: &Proposal, chosen: Index) {
        let ballot = proposal.ballot;
        if !self.follows(from, ballot, Some(slot)) {
            return;
        }

        let is_open = slot >= self.first_open();
        self.ctx.report(AcceptorFact::Accepts { is_open });
        if is_open {
            self.ctx.persist(|disk| _ = disk.accepted.insert(slot, proposal.clone()));
        }
        self.ctx.send(from, Msg::Accepted { ballot, slot });
        self.learn_up_to(from, ballot, chosen);
    }

    /// Promises `ballot`, follows its leader and returns true. If a higher ballot was already promised, returns false
    /// instead and sends a `Nack`, which saves the leader from waiting (§2.2). Only an `Accept` has a `slot`.
    fn follows(&mut self, leader: NodeId, ballot: Ballot, slot: Option<Index>) -> bool {
        let promised = self.disk().promised;
        let keeps_promise = !self.multi.is(Variant::AcceptOldBallot);
        if let Some(promised) = promised.filter(|&promised| promised > ballot && keeps_promise) {
            self.ctx.report(AcceptorFact::Rejects { ballot, slot, promised });
            self.ctx.send(leader, Msg::Nack { promised });
            return false;
        }

        self.ctx.report(AcceptorFact::Follows { ballot });
        if promised.is_none_or(|promised| promised < ballot) {
            self.ctx.persist(|disk| disk.promised = Some(ballot));
        }
        self.server.round = self.server.round.max(ballot.round);
        self.follow(Some(ballot.proposer));
        true
    }

    /// Learns the slots up to `chosen`. A proposal that this server accepted in the leader's `ballot` must be the
    /// chosen one. The commands of the other slots are requested from the leader.
    fn learn_up_to(&mut self, leader: NodeId, ballot: Ballot, chosen: Index) {
        let known = |slot: &Index| {
            let proposal = self.disk().accepted.get(slot)?;
            (*slot <= chosen && proposal.ballot == ballot).then(|| proposal.command.clone())
        };
        let slots = std::iter::successors(Some(self.first_open()), |slot| Some(slot.next()));
        let commands = slots.map_while(|slot| known(&slot)).collect_vec();
        if !commands.is_empty() {
            self.ctx.report(LearnerFact::LearnsAccepted);
        }
        self.learn(self.first_open(), &commands);
        let from = self.first_open();
        if from <= chosen {
            self.ctx.report(LearnerFact::Asks);
            self.ctx.send(leader, Msg::Ask { from });
        }
    }

    /// Handles the reply to an `Ask`. The reply may be so late that this server has since become leader, and even been
    /// replaced.
    fn catch_up(&mut self, first: Index, commands: &[Command]) {
        let open = self.first_open();
        self.ctx.report(LearnerFact::CatchesUp);
        self.learn(first, commands);
        // The broken variant does not compare the learned commands with its own proposals.
        if self.first_open() > open && !self.multi.is(Variant::OverruledLeaderStays) {
            self.check_proposals(open);
        }
    }

    /// Appends and executes chosen commands that start at slot `first`. Skips known slots, and does nothing if there
    /// would be a gap.
    pub(super) fn learn(&mut self, first: Index, commands: &[Command]) {
        let open = self.first_open();
        let known = open.0.saturating_sub(first.0);
        let new = commands.get(usize::try_from(known).unwrap_or(usize::MAX)..).unwrap_or_default();
        if first > open || new.is_empty() {
            return;
        }

        let skips_gaps = self.multi.is(Variant::SkipGaps) && matches!(self.server.role, Role::Leader { .. });
        self.ctx.report(LearnerFact::Records { new, skips_gaps });
        self.ctx.persist(|disk| {
            for command in new {
                disk.accepted.remove(&disk.chosen.last_index().next());
                disk.chosen.push(command.clone());
            }
        });
        self.execute();
    }

    pub(super) fn execute(&mut self) {
        let next = self.server.executed.next();
        for entry in self.disk().chosen.entries_from(next, u32::MAX) {
            self.server.executed = self.server.executed.next();
            if let Command::Client(request) = &entry.command {
                let outcome = self.server.machine.execute(request);
                self.answer_if_asked(request, outcome);
            }
        }
    }

    fn answer_if_asked(&mut self, request: &Request, outcome: ApplyResult) {
        if let Role::Leader { asked, .. } = &mut self.server.role
            && asked.remove(&(request.client, request.serial))
        {
            self.ctx.report(LearnerFact::Answers);
            self.reply(request.client, request.serial, Answer::Outcome(outcome));
        }
    }

    pub(super) fn reply(&mut self, client: NodeId, serial: Serial, answer: Answer) {
        self.ctx.send(client, Msg::Reply(Reply { serial, answer }));
    }
}
