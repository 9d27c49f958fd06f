//! Membership changes (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §4). A client requests them like any
//! other operation, and the cluster keeps serving meanwhile.
//!
//! A configuration is a log entry. Each server uses the latest one in its log, **committed or not** (§4.1). Two rules
//! ensure that concurrent majorities overlap:
//!
//! - A leader starts no change until the previous one is committed.
//! - A leader starts no change until it has committed an entry of its own term. The dissertation lacks this rule.
//!   Without it, two successive leaders can each make a change that the other does not know. Ongaro reported this in
//!   2015 (raft-dev, *Bug in single-server membership changes*).
//!
//! These rules allow adding or removing one voter at a time. Larger changes go through a joint configuration, which
//! needs majorities of both the old and the new voters (§4.3).
//!
//! A removed server gets no more heartbeats, and starts elections. With `check_quorum`, the others ignore it (§4.2.3).

use std::sync::Arc;

use lightcone_building_blocks::quorum::{Vote, majority, reached_by};
use lightcone_building_blocks::replicated::{
    Command, Config, Index, Log, Members, Op, Refused, Request, Term,
};
use lightcone_sim::NodeId;
use lightcone_sim::sorted::Set;

use super::facts::{Delay, ExtensionFact as Fact};
use super::messages::{Answer, Msg, Reply};
use super::server::Step;
use super::state::Role;
use super::{Raft, Variant};

impl Raft {
    /// A server's configuration: "a server always uses the latest configuration in its log" (§6 of the paper).
    pub(super) fn config<'a>(&'a self, log: &'a Log) -> &'a Config {
        log.members().map_or(&self.first_config, |(_, members)| &members.config)
    }

    /// Returns the configuration to display, or `None` if it is still the default of all servers.
    pub(super) fn shown_config<'a>(&'a self, log: &'a Log) -> Option<&'a Config> {
        (self.params.members > 0 || log.members().is_some()).then(|| self.config(log))
    }
}

impl Step<'_, '_> {
    pub(super) fn config(&self) -> &Config {
        self.raft.config(self.log())
    }

    /// Returns the other servers that receive the log, including learners.
    pub(super) fn peers(&self) -> Vec<NodeId> {
        let config = self.config();
        if config.outgoing.is_empty() && config.learners.is_empty() {
            return self.others(&config.voters);
        }
        self.others(&config.members())
    }

    /// Returns the other voters, including the outgoing ones of a joint configuration.
    pub(super) fn voting_peers(&self) -> Vec<NodeId> {
        let config = self.config();
        self.others(&config.voters.iter().chain(&config.outgoing).copied().collect())
    }

    fn others(&self, servers: &Set<NodeId>) -> Vec<NodeId> {
        // A configuration may name servers that do not exist in this run. Skip them.
        servers.iter().copied().filter(|&server| server != self.me() && self.exists(server)).collect()
    }

    fn exists(&self, server: NodeId) -> bool {
        usize::from(server.number()) < self.ctx.server_count()
    }

    /// Whether this server may call elections: one that is being removed "might still be needed until the C<sub>new</sub> entry is
    /// committed" (§4.2.2).
    pub(super) fn may_lead(&self) -> bool {
        // commitIndex is reset by a restart, so it may be too low. But every configuration before the latest must be
        // committed, since a change begins only after the previous one commits (§4.1).
        let before_latest = self.log().members().map_or(Index(0), |(index, _)| index.prev());
        let committed = self.log().members_at(self.server.commit_index.max(before_latest));
        let committed = committed.map_or(&*self.raft.first_config, |(_, members)| &members.config);
        self.config().is_voter(self.me()) || committed.is_voter(self.me())
    }
}

/// The leader's side.
impl Step<'_, '_> {
    /// Returns the highest index stored by a majority. May return `None` if that index is already committed. A leader
    /// that is being removed "does not count itself in majorities" (§6 of the paper).
    pub(super) fn stored_by_majority(&self) -> Option<Index> {
        let (me, config, last) = (self.me(), self.config(), self.log().last_index());
        let Role::Leader { progress } = &self.server.role else { return None };
        let stored = |server: NodeId| match progress.get(usize::from(server.number())) {
            Some(_) if server == me => last,
            progress => progress.map_or(Index(0), |progress| progress.match_index),
        };
        if self.raft.is(Variant::RemovedLeaderCounts) && !config.voters.contains(&me) {
            let servers = config.voters.iter().copied().chain([me]);
            return reached_by(servers.map(stored).collect(), majority(config.voters.len()));
        }
        // Most replies commit nothing, so do a cheap count before the sort in `reached`.
        let is_ahead = |server| Some(stored(server) > self.server.commit_index);
        if config.vote(is_ahead) == Vote::Won { config.reached(stored) } else { None }
    }

    /// Appends a new request to the leader's log. A membership change that must wait is answered with `NotYet`.
    pub(super) fn accept(&mut self, from: NodeId, request: &Arc<Request>) {
        let next = match &request.op {
            // Every server named in the change must exist in this run.
            Op::Members(changes) if changes.servers().all(|server| self.exists(server)) => {
                changes.after(self.config())
            }
            Op::Members(_) => Err(Refused::NoVoters),
            Op::LeaveJoint => self.config().leave_joint(),
            _ => return self.append_as_leader(Command::Client(request.clone())),
        };
        if let Some(delay) = self.not_yet(request) {
            self.ctx.report(Fact::PostponesChange { delay });
            let (serial, answer) = (request.serial, Answer::NotYet);
            return self.ctx.send(from, Msg::Reply(Reply { serial, answer }));
        }
        match next {
            Ok(config) => self.append_config(config, request.clone(), self.term()),
            // Log the invalid change as an ordinary request. The state machine records its failure, so a retry cannot
            // succeed later.
            Err(_) => self.append_as_leader(Command::Client(request.clone())),
        }
    }

    /// Returns the reason why a membership change must wait, or `None` if it may start.
    fn not_yet(&self, request: &Request) -> Option<Delay> {
        let (log, committed) = (self.log(), self.server.commit_index);
        let under_way = log.members().filter(|(index, members)| *index > committed || !members.is_done());
        let has_committed = log.term_at(committed) == Some(self.term());
        // Each of these broken variants skips one rule.
        let several = self.raft.is(Variant::SeveralChangesAtOnce);
        let early = self.raft.is(Variant::ChangeBeforeCommit);
        match under_way {
            Some((_, members)) if members.request.id == request.id => Some(Delay::AlreadyUnderWay),
            Some((_, members)) if !several || members.config.is_joint() => Some(Delay::LastChangeUncommitted),
            _ if !has_committed && !early => Some(Delay::NoCommitInTerm),
            _ => None,
        }
    }

    fn append_config(&mut self, config: Config, request: Arc<Request>, accepted: Term) {
        self.ctx.report(Fact::ChangesMembers { config: &config });
        self.append_as_leader(Command::Members(Arc::new(Members { config, request, accepted })));
    }

    /// Once the latest configuration is committed, the leader leaves a joint configuration (§4.3), or steps down if it
    /// is not a voter (§4.2.2).
    pub(super) fn finish_change(&mut self) {
        let Some((index, members)) = self.log().members().cloned() else { return };
        if !self.is_leader() || index > self.server.commit_index {
            return;
        }
        if !members.is_done() {
            if let Ok(config) = members.config.leave_joint() {
                self.append_config(config, members.request.clone(), members.accepted);
            }
        } else if !members.config.is_voter(self.me()) {
            self.ctx.report(Fact::IsRemoved);
            self.become_follower(None);
        }
    }
}
