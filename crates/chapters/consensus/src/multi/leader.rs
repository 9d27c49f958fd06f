//! The leader: phase 1 once for all slots, then phase 2 for each command (§3).

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::replicated::{Command, Index, Request, Sent, Serial};
use lightcone_building_blocks::synod::Ballot;
use lightcone_sim::NodeId;
use lightcone_sim::sorted::{Map, Set};

use super::Variant;
use super::facts::{BallotFact, LeaderFact};
use super::messages::{Answer, Msg, Promise, Proposal, Timer};
use super::server::Step;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Follower {
        leader: Option<NodeId>,
    },
    /// Wants to lead, and collects promises (phase 1).
    Preparing {
        ballot: Ballot,
        /// The first slot covered by the `Prepare`.
        first: Index,
        /// The promises received, including this server's own.
        promises: Map<NodeId, Promise>,
    },
    /// Leads (phase 2).
    Leader {
        ballot: Ballot,
        /// Proposals that are not in the chosen log yet, by slot.
        pending: Map<Index, Pending>,
        /// The client requests that this leader must answer once they are executed.
        asked: Set<(NodeId, Serial)>,
        /// The last slot inherited from earlier leaders. Clients may already have received replies for slots up to this
        /// one.
        inherited: Index,
    },
}

impl Default for Role {
    fn default() -> Role {
        Role::Follower { leader: None }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Pending {
    pub command: Command,
    /// The servers that have accepted the command, including the leader.
    pub accepted: Set<NodeId>,
    /// Whether the proposal was already pending at the last heartbeat. If so, the next heartbeat resends it.
    pub overdue: bool,
}

impl Step<'_, '_> {
    /// Phase 1a: starts a new ballot after the leader timeout.
    pub(super) fn try_to_lead(&mut self) {
        let (me, from) = (self.ctx.me(), self.first_open());
        if self.keeps_to_another(me) {
            self.ctx.report(BallotFact::KeepsLease);
            return self.wait_for_leader();
        }
        let promised = self.disk().promised.map_or(0, |ballot| ballot.round);
        let ballot = Ballot { round: self.server.round.max(promised).saturating_add(1), proposer: me };
        self.ctx.report(BallotFact::Prepares { ballot, from });
        self.server.round = ballot.round;
        // Persist this server's own promise, which also keeps it from reusing the ballot.
        self.ctx.persist(|disk| disk.promised = Some(ballot));
        let own = self.what_it_knows(from);
        self.server.role = Role::Preparing { ballot, first: from, promises: Map::from([(me, own)]) };
        self.wait_for_leader();
        for peer in self.multi.peers(self.ctx.me()) {
            self.ctx.send(peer, Msg::Prepare { ballot, from });
        }
        self.count_promises();
    }

    pub(super) fn promise(&mut self, from: NodeId, ballot: Ballot, promise: &Promise) {
        if let Role::Preparing { ballot: mine, promises, .. } = &mut self.server.role
            && *mine == ballot
            && !from.is_client()
        {
            self.ctx.report(BallotFact::CountsPromise);
            promises.insert(from, promise.clone());
            self.count_promises();
        } else {
            self.ctx.report(BallotFact::IgnoresPromise);
        }
    }

    fn count_promises(&mut self) {
        let Role::Preparing { ballot, first, ref promises } = self.server.role else { return };
        if !self.multi.can_elect(|node| promises.contains_key(&node)) {
            return self.ctx.report(BallotFact::LacksPromises { multi: self.multi, ballot, promises });
        }

        self.ctx.report(BallotFact::HasPromises { promises });
        self.lead(ballot, first, &promises.clone());
    }

    /// Becomes leader. Proposes the reported commands again, and fills gaps with 'a special "no-op" command that leaves
    /// the state unchanged' (§3).
    fn lead(&mut self, ballot: Ballot, first: Index, promises: &Map<NodeId, Promise>) {
        // `promise.chosen` starts at `first`, even if this server has learned more slots since its `Prepare`.
        for promise in promises.values() {
            self.learn(first, &promise.chosen);
        }
        let mut found: Map<Index, &Proposal> = Map::new();
        let open = self.first_open();
        for (slot, proposal) in promises.values().flat_map(|promise| &promise.accepted) {
            let is_newer = found.get(slot).is_none_or(|other| other.ballot < proposal.ballot);
            if *slot >= open && is_newer {
                found.insert(*slot, proposal);
            }
        }

        self.ctx.report(BallotFact::Leads { multi: self.multi, ballot, promises, found: &found });
        if self.multi.is(Variant::IgnoreAccepted) {
            found = Map::new();
        }
        let last = found.keys().last().copied().unwrap_or(open.prev());
        self.server.role = Role::Leader { ballot, pending: Map::new(), asked: Set::new(), inherited: last };
        self.server.lease.answered = Map::new();
        self.ctx.cancel(Timer::Leader);
        self.ctx.set_timer_after(Timer::Heartbeat, self.multi.params.heartbeat_interval);

        for slot in (open.0..=last.0).map(Index) {
            let command = found.get(&slot).map_or(Command::NoOp, |proposal| proposal.command.clone());
            self.ctx.report(BallotFact::FinishesSlot { is_reported: found.contains_key(&slot) });
            self.propose(slot, command);
        }
        self.send_heartbeats();
    }

    /// Phase 2a.
    fn propose(&mut self, slot: Index, command: Command) {
        let (me, chosen) = (self.ctx.me(), self.disk().chosen.last_index());
        let Role::Leader { ballot, pending, .. } = &mut self.server.role else { return };
        let proposal = Proposal { ballot: *ballot, command: command.clone() };
        let own = Pending { command, accepted: Set::from([me]), overdue: false };

        self.ctx.report(LeaderFact::Proposes { multi: self.multi, ballot: *ballot, slot, pending: &own });
        pending.insert(slot, own);
        self.ctx.persist(|disk| _ = disk.accepted.insert(slot, proposal.clone()));
        for peer in self.multi.peers(self.ctx.me()) {
            self.ctx.send(peer, Msg::Accept { slot, proposal: proposal.clone(), chosen });
        }
        self.choose();
    }

    /// Proposes a command for the next slot. Nothing happens if this server does not lead.
    pub(super) fn propose_next(&mut self, command: Command) {
        let Role::Leader { pending, .. } = &self.server.role else { return };
        // The chosen log may have grown past the last pending slot. Never reuse a chosen slot.
        let last = pending.keys().last().copied();
        let open = self.first_open();
        self.propose(last.map_or(open, |last| last.next().max(open)), command);
    }

    pub(super) fn accepted(&mut self, from: NodeId, ballot: Ballot, slot: Index) {
        if let Role::Leader { ballot: mine, pending, .. } = &mut self.server.role
            && *mine == ballot
            && !from.is_client()
            && let Some(pending) = pending.get_mut(&slot)
        {
            let was_chosen = self.multi.have_chosen(&pending.accepted);
            pending.accepted.insert(from);
            self.ctx.report(LeaderFact::CountsAccepted {
                multi: self.multi,
                ballot,
                slot,
                pending,
                was_chosen,
            });
            self.choose();
        } else {
            self.ctx.report(LeaderFact::IgnoresAccepted);
        }
    }

    /// Moves proposals accepted by a quorum into the chosen log, up to the first gap.
    fn choose(&mut self) {
        let (multi, open) = (self.multi, self.first_open());
        let Role::Leader { pending, .. } = &mut self.server.role else { return };
        let (mut slot, mut chosen) = (open, Vec::new());
        if self.multi.is(Variant::SkipGaps) {
            // The broken variant jumps to the first slot with a quorum, skipping open slots.
            let mut ready = pending.iter().filter(|(_, pending)| multi.have_chosen(&pending.accepted));
            slot = ready.next().map_or(open, |(slot, _)| *slot);
        }
        let first = slot;
        while pending.get(&slot).is_some_and(|pending| multi.have_chosen(&pending.accepted)) {
            chosen.extend(pending.remove(&slot).map(|pending| pending.command));
            slot = slot.next();
        }
        if !chosen.is_empty() {
            self.ctx.report(LeaderFact::Chooses { first, last: slot.prev() });
            self.learn(open, &chosen);
        }
    }

    /// Steps down if a command just learned, in slot `first` or later, differs from this leader's pending proposal,
    /// which means that a higher ballot has won. If the leader stayed, its next `chosen` index would make followers
    /// learn the losing proposal.
    pub(super) fn check_proposals(&mut self, first: Index) {
        let Role::Leader { ballot, pending, .. } = &self.server.role else { return };
        let chosen = &self.disk().chosen;
        let overruled = pending.iter().find(|(slot, proposed)| {
            **slot >= first && chosen.get(**slot).is_some_and(|entry| entry.command != proposed.command)
        });
        let Some((&slot, _)) = overruled else { return self.choose() };
        self.ctx.report(BallotFact::IsOverruled { ballot: *ballot, slot });
        self.follow(None);
    }

    pub(super) fn heartbeat(&mut self) {
        let open = self.first_open();
        let Role::Leader { ballot, pending, .. } = &mut self.server.role else { return };
        // Drop proposals for slots that were learned from other servers.
        let chosen = pending.keys().copied().take_while(|&slot| slot < open).collect_vec();
        for slot in chosen.iter() {
            pending.remove(slot);
        }
        let (ballot, mut again) = (*ballot, Vec::new());
        for (slot, pending) in pending.iter_mut() {
            if std::mem::replace(&mut pending.overdue, true) {
                again.push((*slot, pending.command.clone(), pending.accepted.clone()));
            }
        }
        let chosen = self.disk().chosen.last_index();
        for (slot, command, accepted) in again {
            for peer in self.multi.peers(self.ctx.me()).into_iter().filter(|peer| !accepted.contains(peer)) {
                let proposal = Proposal { ballot, command: command.clone() };
                self.ctx.report(LeaderFact::Resends);
                self.ctx.send(peer, Msg::Accept { slot, proposal, chosen });
            }
        }
        self.ctx.set_timer_after(Timer::Heartbeat, self.multi.params.heartbeat_interval);
        self.ctx.report(LeaderFact::SendsHeartbeats);
        self.send_heartbeats();
    }

    fn send_heartbeats(&mut self) {
        let Role::Leader { ballot, .. } = &self.server.role else { return };
        let sent = Sent(self.multi.has_leases().then(|| self.ctx.monotonic()));
        let heartbeat = Msg::Heartbeat { ballot: *ballot, chosen: self.disk().chosen.last_index(), sent };
        for peer in self.multi.peers(self.ctx.me()) {
            self.ctx.send(peer, heartbeat.clone());
        }
    }

    pub(super) fn nack(&mut self, from: NodeId, promised: Ballot) {
        self.server.round = self.server.round.max(promised.round);
        let mine = match self.server.role {
            Role::Preparing { ballot, .. } | Role::Leader { ballot, .. } => Some(ballot),
            Role::Follower { .. } => None,
        };
        let Some(mine) = mine.filter(|&mine| promised > mine) else {
            return self.ctx.report(BallotFact::IgnoresNack { mine, promised });
        };

        self.ctx.report(BallotFact::IsOutbid { mine, promised, from });
        self.follow(None);
    }

    pub(super) fn follow(&mut self, leader: Option<NodeId>) {
        if let Role::Leader { ballot, .. } = self.server.role {
            self.ctx.cancel(Timer::Heartbeat);
            self.ctx.report(BallotFact::StepsDown { ballot, leader });
        }
        self.server.role = Role::Follower { leader };
        self.wait_for_leader();
    }

    pub(super) fn request(&mut self, from: NodeId, request: &Arc<Request>) {
        let serial = request.serial;
        let known = self.server.machine.executed(request);
        let has_lease = self.server.reads_by_lease(self.multi, self.ctx.me(), self.ctx.monotonic());
        let reads_at_once = has_lease || self.multi.is(Variant::ReadAtOnce);
        let hint = match &mut self.server.role {
            Role::Leader { asked, pending, .. } => {
                if let Some(outcome) = known {
                    self.ctx.report(LeaderFact::AnswersAgain);
                    return self.reply(from, serial, Answer::Outcome(outcome));
                }
                if reads_at_once && request.op.is_read() {
                    self.ctx.report(LeaderFact::Reads { has_lease });
                    // Without a lease (variant `read-at-once`), this read can be stale: another server may lead by now.
                    let ret = self.server.machine.read(&request.op);
                    return self.reply(
                        from,
                        serial,
                        Answer::Outcome(lightcone_building_blocks::replicated::ApplyResult::Done(ret)),
                    );
                }
                asked.insert((request.client, serial));
                let is_under_way = |pending: &Pending| match &pending.command {
                    Command::Client(other) => other.id == request.id,
                    _ => false,
                };
                if pending.values().any(is_under_way) {
                    return self.ctx.report(LeaderFact::HasProposedAlready);
                }
                self.ctx.report(LeaderFact::TakesRequest);
                return self.propose_next(Command::Client(request.clone()));
            }
            Role::Follower { leader } => *leader,
            Role::Preparing { .. } => None,
        };
        self.ctx.report(LeaderFact::Redirects);
        self.reply(from, serial, Answer::NotLeader { hint });
    }
}
