//! The three phases of a replica (§4.2).

use std::sync::Arc;

use itertools::Itertools;
use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::replicated::{ApplyResult, Command, Index, Log, Machine, Request, Serial};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId};

use super::facts::{CatchUpFact, OrderFact as Fact, VoteFact};
use super::messages::{Msg, NewView, Proposal, Timer, ViewChange, digest};
use super::{CHECKPOINT, Pbft, Variant, WINDOW};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The current view or, during a view change, the requested view.
    pub view: u64,
    /// Whether the replica is waiting for the `NewView` of `view`. Until then it accepts no proposals.
    pub is_changing: bool,
    /// The last accepted `NewView`, kept for replicas that missed it.
    pub new_view: Option<Arc<NewView>>,
    /// Proposals received from this view's primary, by number.
    pub accepted: TreeMap<Index, Proposal>,
    /// Prepared proposals by sequence number, each from the latest view in which it was prepared.
    pub prepared: TreeMap<Index, Proposal>,
    pub executed: Log,
    /// The last stable checkpoint (§4.3): a quorum has executed all requests up to this number.
    pub checkpoint: Index,
    /// Client only: the serial of its latest request.
    pub serial: Serial,
}

/// Maps a sequence number and a voter to the view and digest voted for.
pub type Votes = Map<(Index, NodeId), (u64, Digest)>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    pub me: NodeId,
    pub machine: Machine,
    /// Requests received but not yet executed.
    pub waiting: Map<(NodeId, Serial), Arc<Request>>,
    /// The prepare votes, including this replica's own.
    pub prepares: Votes,
    /// The commit votes, including this replica's own.
    pub commits: Votes,
    /// The last checkpoint of each replica.
    pub checkpoints: Map<NodeId, (Index, Digest)>,
    /// The last view that each replica asked for.
    pub view_changes: Map<NodeId, Arc<ViewChange>>,
    /// The commands that other replicas claim to have executed.
    pub reports: Map<(Index, NodeId), Command>,
    /// The number of view changes since the last progress. Each doubles the timeout, up to a limit.
    pub attempts: u32,
    /// Whether `Timer::Primary` is set.
    pub is_timing: bool,
    /// Whether `Timer::Repeat` is set.
    pub is_repeating: bool,
}

pub(super) struct Step<'a, 'c> {
    pub pbft: &'a Pbft,
    pub replica: &'a mut Replica,
    pub ctx: &'a mut Ctx<'c, Pbft>,
}

/// A backup's reason not to accept a pre-prepare, in the order of the checks.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Objection {
    OtherView,
    NotFromPrimary,
    OutsideWindow,
    WrongDigest,
    NumberTaken,
}

impl Stable {
    pub(super) fn is_numbered(&self, request: &Arc<Request>) -> bool {
        let is_same =
            |proposal: &Proposal| matches!(&proposal.command, Command::Client(other) if other == request);
        self.accepted.values().any(is_same)
    }
}

impl Replica {
    fn new(me: NodeId) -> Replica {
        Replica {
            me,
            machine: Machine::default(),
            waiting: Map::new(),
            prepares: Map::new(),
            commits: Map::new(),
            checkpoints: Map::new(),
            view_changes: Map::new(),
            reports: Map::new(),
            attempts: 0,
            is_timing: false,
            is_repeating: false,
        }
    }

    /// The replicas that back `proposal` in the prepare phase. The primary's pre-prepare counts as its prepare.
    pub(super) fn backers(&self, pbft: &Pbft, n: Index, proposal: &Proposal) -> impl Iterator<Item = NodeId> {
        let primary = pbft.primary(proposal.view);
        let senders = votes(&self.prepares, n, (proposal.view, proposal.digest));
        senders.filter(move |&node| node != primary).chain([primary])
    }
}

impl Pbft {
    pub(super) fn boot_replica(&self, ctx: &mut Ctx<'_, Pbft>) -> Replica {
        let mut replica = Replica::new(ctx.me());
        let mut step = Step { pbft: self, replica: &mut replica, ctx };
        step.report(CatchUpFact::Boots);
        step.restore();
        replica
    }
}

impl Step<'_, '_> {
    pub(super) fn disk(&self) -> &Stable {
        self.ctx.stable()
    }

    pub(super) fn broadcast(&mut self, msg: &Msg) {
        for peer in self.ctx.peers().collect_vec() {
            self.ctx.send(peer, msg.clone());
        }
    }

    pub(super) fn is_primary(&self) -> bool {
        self.pbft.primary(self.disk().view) == self.ctx.me()
    }

    fn view(&self) -> Option<u64> {
        (!self.disk().is_changing).then_some(self.disk().view)
    }

    /// Whether `n` lies between the low and high water marks (§4.2).
    fn is_in_window(&self, n: Index) -> bool {
        let low = self.disk().checkpoint.0;
        n.0 > low && n.0 <= low + WINDOW
    }

    fn restore(&mut self) {
        for entry in self.disk().executed.entries_from(Index(1), u32::MAX) {
            self.perform(&entry.command);
        }

        let disk = self.disk();
        if *disk == Stable::default() {
            return;
        }

        // Restore this replica's own prepare and commit votes.
        let me = self.ctx.me();
        let view = disk.view;
        let vote = |(n, proposal): (&Index, &Proposal)| ((*n, me), (proposal.view, proposal.digest));
        let prepares = disk.accepted.iter().map(vote).collect();
        let commits = disk.prepared.iter().map(vote).collect();
        self.replica.prepares = prepares;
        self.replica.commits = commits;
        if self.disk().is_changing {
            let change = self.own_view_change(view);
            self.replica.view_changes.insert(me, change);
        }

        self.report(CatchUpFact::Restores);
        self.say_status();
        self.set_timers();
    }

    pub(super) fn on(&mut self, event: Event<'_, Pbft>) {
        match event {
            Event::Message { from, msg } => self.on_message(from, msg),
            Event::Timer(Timer::Primary) => self.on_no_progress(),
            Event::Timer(Timer::Repeat) => {
                self.replica.is_repeating = false;
                self.report(CatchUpFact::AsksAgain);
                self.say_status();
            }
            // Only clients get these events.
            Event::Timer(Timer::Retry) | Event::Op { .. } => {}
        }
        self.set_timers();
    }

    fn on_message(&mut self, from: NodeId, msg: &Msg) {
        match msg {
            Msg::Request(request) => self.request(from, request),
            // Clients may only send requests.
            _ if from.is_client() => {}
            Msg::PrePrepare { view, n, digest, command } => {
                self.pre_prepare(
                    from,
                    *n,
                    Proposal { view: *view, digest: *digest, command: command.clone() },
                );
            }
            Msg::Prepare { view, n, digest } => self.on_prepare(from, *view, *n, *digest),
            Msg::Commit { view, n, digest } => self.on_commit(from, *view, *n, *digest),
            Msg::Checkpoint { n, digest } => self.checkpoint(from, *n, *digest),
            Msg::ViewChange(change) => self.view_change(from, change),
            Msg::NewView(new) => self.new_view(from, new),
            Msg::Status { view, executed } => self.status(from, *view, *executed),
            Msg::Executed { n, commands } => self.reported(from, *n, commands),
            // Replies are for clients.
            Msg::Reply { .. } => {}
        }
    }

    fn may_count(&self, view: u64, n: Index) -> bool {
        view >= self.disk().view && self.is_in_window(n)
    }

    fn on_prepare(&mut self, from: NodeId, view: u64, n: Index, digest: Digest) {
        let primary = self.pbft.primary(view);
        if from == primary {
            return self.report(VoteFact::IgnoresPrimary { from, view });
        }
        if !self.may_count(view, n) {
            return self.report(VoteFact::IgnoresStalePrepare { from, view, n });
        }

        count(&mut self.replica.prepares, (n, from), (view, digest));
        self.report(VoteFact::RecordsPrepare { from, view, n, digest });
        self.advance(n);
    }

    fn on_commit(&mut self, from: NodeId, view: u64, n: Index, digest: Digest) {
        if !self.may_count(view, n) {
            return self.report(VoteFact::IgnoresStaleCommit { view, n });
        }

        count(&mut self.replica.commits, (n, from), (view, digest));
        self.report(VoteFact::RecordsCommit { from, view, n, digest });
        self.execute();
    }

    /// Handles a request from a client, or one forwarded by a backup (§4.1).
    fn request(&mut self, from: NodeId, request: &Arc<Request>) {
        if let Some(outcome) = self.replica.machine.executed(request) {
            self.report(Fact::RepliesAgain { request });
            return self.reply(request, outcome);
        }

        self.replica.waiting.insert((request.client, request.serial), request.clone());

        let view = self.disk().view;
        let primary = self.pbft.primary(view);
        if self.disk().is_changing {
            self.report(Fact::KeepsRequest { view });
        } else if self.is_primary() {
            self.report(Fact::TakesRequest { request });
            self.propose_waiting();
        } else if from.is_client() {
            self.report(Fact::Forwards { primary });
            self.ctx.send(primary, Msg::Request(request.clone()));
        } else {
            self.report(Fact::AwaitsPrimary { view, primary });
        }
    }

    /// At the primary, assigns sequence numbers to all waiting requests that have none.
    pub(super) fn propose_waiting(&mut self) {
        let Some(view) = self.view().filter(|_| self.is_primary()) else { return };
        let disk = self.disk();
        let last = disk.accepted.get_max().map_or(Index(0), |(n, _)| *n);
        let mut n = last.max(disk.checkpoint).max(disk.executed.last_index());
        let fresh =
            self.replica.waiting.values().filter(|request| !disk.is_numbered(request)).cloned().collect_vec();

        for request in fresh {
            n = n.next();
            if !self.is_in_window(n) {
                return self.report(Fact::LacksRoom { n });
            }

            let command = Command::Client(request);
            let proposal = Proposal { view, digest: digest(&command), command };
            self.report(Fact::Numbers { n, proposal: &proposal });
            self.ctx.persist(|disk| _ = disk.accepted.insert(n, proposal.clone()));

            let Proposal { digest, command, .. } = proposal;
            self.broadcast(&Msg::PrePrepare { view, n, digest, command });
            self.advance(n);
        }
    }

    /// Checks a pre-prepare (§4.2).
    fn objection(&self, from: NodeId, n: Index, proposal: &Proposal) -> Option<Objection> {
        if self.view() != Some(proposal.view) {
            Some(Objection::OtherView)
        } else if from != self.pbft.primary(proposal.view) {
            Some(Objection::NotFromPrimary)
        } else if !self.is_in_window(n) {
            Some(Objection::OutsideWindow)
        } else if digest(&proposal.command) != proposal.digest {
            Some(Objection::WrongDigest)
        } else {
            self.disk().accepted.get(&n).map(|_| Objection::NumberTaken)
        }
    }

    /// Accepts the primary's proposal for `n`, unless this backup has already accepted one for `n` in this view (§4.2).
    fn pre_prepare(&mut self, from: NodeId, n: Index, proposal: Proposal) {
        if let Some(objection) = self.objection(from, n, &proposal) {
            return self.report(Fact::Rejects { from, n, proposal: &proposal, objection });
        }

        if let Command::Client(request) = &proposal.command
            && self.replica.machine.executed(request).is_none()
        {
            self.replica.waiting.insert((request.client, request.serial), request.clone());
        }

        self.report(Fact::Accepts { from, n, proposal: &proposal });
        self.ctx.persist(|disk| _ = disk.accepted.insert(n, proposal.clone()));
        self.prepare(proposal.view, n, proposal.digest);
    }

    pub(super) fn prepare(&mut self, view: u64, n: Index, digest: Digest) {
        self.replica.prepares.insert((n, self.ctx.me()), (view, digest));
        self.broadcast(&Msg::Prepare { view, n, digest });
        self.advance(n);
    }

    /// Broadcasts `Commit` once request `n` is *prepared*: the primary and the agreeing backups form a quorum (§4.2).
    pub(super) fn advance(&mut self, n: Index) {
        let disk = self.disk();
        let Some(proposal) = disk.accepted.get(&n).filter(|_| !disk.is_changing).cloned() else { return };
        let is_known = disk.prepared.get(&n).is_some_and(|known| known.view == proposal.view);
        let Proposal { view, digest, .. } = proposal;
        let have = self.replica.backers(self.pbft, n, &proposal).count();
        let quorum = self.pbft.quorum();

        // If this replica has already executed the request, send `Commit` without waiting for a quorum of prepares. The
        // request is committed in every view, and no other replica may be able to confirm that.
        let is_done =
            disk.executed.entries_from(n, 1).first().is_some_and(|done| done.command == proposal.command);
        if !is_known && (have >= quorum || is_done) {
            self.report(VoteFact::Prepares { n, proposal: &proposal, have });
            self.ctx.persist(|disk| _ = disk.prepared.insert(n, proposal.clone()));
            self.replica.commits.insert((n, self.ctx.me()), (view, digest));
            self.broadcast(&Msg::Commit { view, n, digest });
        } else if !is_known {
            self.report(VoteFact::LacksPrepares { have });
        }

        self.execute();
    }

    /// Returns request `n` if it is *committed-local*: prepared here, with a quorum of matching commits (§4.2).
    fn committed(&self, n: Index) -> Option<Command> {
        let Proposal { view, digest, command } = self.disk().prepared.get(&n)?;
        let enough = votes(&self.replica.commits, n, (*view, *digest)).count() >= self.pbft.quorum();
        (enough || self.pbft.is(Variant::NoCommit)).then(|| command.clone())
    }

    pub(super) fn execute(&mut self) {
        let before = self.disk().executed.last_index();
        loop {
            let n = self.disk().executed.last_index().next();
            let committed = self.committed(n);
            let is_committed = committed.is_some();
            let Some(command) = committed.or_else(|| self.replica.vouched(self.pbft, n)) else { break };

            self.report(VoteFact::Executes { n, command: &command, is_committed });
            self.ctx.persist(|disk| disk.executed.push(command.clone()));

            let outcome = self.perform(&command);
            if let (Command::Client(request), Some(outcome)) = (&command, outcome) {
                // Also drop this client's earlier requests. It may have abandoned them in a restart, and no primary
                // will propose them.
                let done = self
                    .replica
                    .waiting
                    .range((request.client, Serial(0))..(request.client, request.serial.next()));
                for key in done.map(|(key, _)| *key).collect_vec() {
                    self.replica.waiting.remove(&key);
                }
                self.reply(request, outcome);
            }

            if n.0.is_multiple_of(CHECKPOINT) {
                self.take_checkpoint(n);
            }
        }

        if self.disk().executed.last_index() > before {
            // Progress was made: restart the timeout if still waiting.
            self.report(VoteFact::ResetsTimeout);
            self.replica.attempts = 0;
            self.replica.is_timing = false;
            self.ctx.cancel(Timer::Primary);
        }
    }

    fn perform(&mut self, command: &Command) -> Option<ApplyResult> {
        match command {
            Command::Client(request) => Some(self.replica.machine.execute(request)),
            Command::NoOp | Command::Members(_) | Command::Record(_) => None,
        }
    }

    fn reply(&mut self, request: &Request, outcome: ApplyResult) {
        let reply = Msg::Reply { view: self.disk().view, serial: request.serial, outcome };
        self.ctx.send(request.client, reply);
    }
}

pub(super) fn votes(votes: &Votes, n: Index, what: (u64, Digest)) -> impl Iterator<Item = NodeId> + '_ {
    let all = votes.range((n, NodeId::server(0))..(n.next(), NodeId::server(0)));
    all.filter(move |(_, said)| **said == what).map(|((_, node), _)| *node)
}

/// Records a vote. An existing vote is only replaced by one from a later view.
fn count(votes: &mut Votes, who: (Index, NodeId), (view, digest): (u64, Digest)) {
    if votes.get(&who).is_none_or(|(before, _)| *before < view) {
        votes.insert(who, (view, digest));
    }
}
