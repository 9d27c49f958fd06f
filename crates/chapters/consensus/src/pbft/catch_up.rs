//! Checkpoints (§4.3) and retransmission.
//!
//! The paper assumes that messages are resent until they arrive (§2). Here a stalled replica broadcasts its progress,
//! and the others resend the messages that it lacks.

use itertools::Itertools;
use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::replicated::{Command, Index};
use lightcone_sim::NodeId;

use super::Pbft;
use super::facts::CatchUpFact as Fact;
use super::messages::{Msg, Proposal, digest};
use super::replica::{Replica, Stable, Step};

/// The maximum number of requests to retransmit at once.
const MAX_AT_ONCE: u32 = 16;

impl Step<'_, '_> {
    pub(super) fn take_checkpoint(&mut self, n: Index) {
        let digest = self.disk().executed.last_digest();
        self.report(Fact::TakesCheckpoint);
        self.broadcast(&Msg::Checkpoint { n, digest });
        self.checkpoint(self.ctx.me(), n, digest);
    }

    /// Records a replica's checkpoint. Once a quorum reports the same digest, the checkpoint is *stable*, and messages
    /// up to it are discarded.
    pub(super) fn checkpoint(&mut self, from: NodeId, n: Index, digest: Digest) {
        if self.replica.checkpoints.get(&from).is_some_and(|(known, _)| *known >= n) {
            return self.report(Fact::IgnoresCheckpoint { from });
        }

        self.replica.checkpoints.insert(from, (n, digest));
        let same = self.replica.checkpoints.values().filter(|known| **known == (n, digest)).count();
        let quorum = self.pbft.quorum();
        let stable = self.disk().checkpoint;
        if n <= stable {
            return self.report(Fact::HasStableCheckpoint { stable });
        }
        if same < quorum {
            return self.report(Fact::LacksCheckpoints { n, digest, same });
        }

        self.report(Fact::Stabilizes { n, same });
        self.ctx.persist(|disk| {
            disk.checkpoint = n;
            for numbers in [&mut disk.accepted, &mut disk.prepared] {
                let later = numbers.iter_from(&n.next());
                *numbers = later.map(|(n, proposal)| (*n, proposal.clone())).collect();
            }
        });

        for votes in [&mut self.replica.prepares, &mut self.replica.commits] {
            let later = votes.iter().filter(|((number, _), _)| *number > n);
            *votes = later.map(|(who, what)| (*who, *what)).collect();
        }
        self.propose_waiting();
    }

    /// Broadcasts this replica's progress to request retransmission, and repeats its `ViewChange` if one is pending.
    pub(super) fn say_status(&mut self) {
        let view = self.disk().view;
        let executed = self.disk().executed.last_index();
        self.broadcast(&Msg::Status { view, executed });
        if self.disk().is_changing {
            let change = self.own_view_change(view);
            self.broadcast(&Msg::ViewChange(change));
        }
    }

    /// Handles a `Status` by resending the messages that its sender lacks.
    pub(super) fn status(&mut self, from: NodeId, view: u64, executed: Index) {
        self.report(Fact::AnswersStatus { from, view, executed });

        let disk = self.disk();
        let Stable { view: mine, is_changing, .. } = *disk;
        if executed < disk.executed.last_index() {
            let entries = disk.executed.entries_from(executed.next(), MAX_AT_ONCE);
            let commands = entries.into_iter().map(|entry| entry.command).collect_vec();
            self.commit_done(from, view, executed.next(), &commands);
            self.ctx.send(from, Msg::Executed { n: executed.next(), commands });
        }

        if is_changing || view < mine {
            // This replica has left the sender's view, or is leaving it. Resend that view's messages anyway. This is
            // safe, since they were sent before, and replicas still in the view need them if the view change finds too
            // little support.
            self.say_again(from, view, executed);
            return self.show_view(from);
        }
        if view > mine {
            return;
        }
        self.say_again(from, view, executed);
    }

    /// Sends a `Commit` in `view` for each executed request that this replica did not prepare in that view. An executed
    /// request is committed in every view, and this may be the only honest replica that knows of it.
    fn commit_done(&mut self, to: NodeId, view: u64, first: Index, commands: &[Command]) {
        for (command, n) in commands.iter().zip(first.0..).map(|(command, n)| (command, Index(n))) {
            let disk = self.disk();
            let is_repeated = [&disk.accepted, &disk.prepared]
                .iter()
                .all(|numbers| numbers.get(&n).is_some_and(|known| known.view == view));
            if !is_repeated {
                self.ctx.send(to, Msg::Commit { view, n, digest: digest(command) });
            }
        }
    }

    /// Resends this replica's messages of `view` for the requests after `executed`.
    fn say_again(&mut self, to: NodeId, view: u64, executed: Index) {
        let proposals = self.disk().accepted.iter_from(&executed.next()).take(MAX_AT_ONCE as usize);
        let proposals = proposals.filter(|(_, proposal)| proposal.view == view);
        let proposals = proposals.map(|(n, proposal)| (*n, proposal.clone())).collect_vec();
        let was_primary = self.pbft.primary(view) == self.ctx.me();
        for (n, Proposal { digest, command, .. }) in proposals {
            let is_prepared = self.disk().prepared.get(&n).is_some_and(|known| known.view == view);
            if was_primary {
                self.ctx.send(to, Msg::PrePrepare { view, n, digest, command });
            } else {
                self.ctx.send(to, Msg::Prepare { view, n, digest });
            }
            if is_prepared {
                self.ctx.send(to, Msg::Commit { view, n, digest });
            }
        }
    }

    /// Records the requests that another replica claims to have executed, and executes those with f + 1 matching
    /// reports.
    pub(super) fn reported(&mut self, from: NodeId, first: Index, commands: &[Command]) {
        let executed = self.disk().executed.last_index();
        for (command, n) in commands.iter().zip(first.0..) {
            if n > executed.0 && n <= executed.0 + u64::from(MAX_AT_ONCE) {
                self.replica.reports.insert((Index(n), from), command.clone());
            }
        }

        let next = executed.next();
        self.report(Fact::RecordsReports { from, first, commands });
        self.execute();

        let executed = self.disk().executed.last_index();
        if executed >= next {
            self.report(Fact::CatchesUp { next, executed });
        } else if first == next {
            self.report(Fact::LacksReports { next });
        }

        let open = self.replica.reports.iter().filter(|((n, _), _)| *n > executed);
        self.replica.reports = open.map(|(who, command)| (*who, command.clone())).collect();
    }
}

impl Replica {
    /// Returns the command that f + 1 replicas claim to have executed at `n`. At least one of them is honest.
    pub(super) fn vouched(&self, pbft: &Pbft, n: Index) -> Option<Command> {
        let reports = self.reports.range((n, NodeId::server(0))..(n.next(), NodeId::server(0)));
        let reports = reports.map(|(_, command)| command).collect_vec();
        let count = |command: &Command| reports.iter().filter(|other| **other == command).count();
        reports.iter().find(|command| count(command) > pbft.faulty()).map(|command| (*command).clone())
    }
}
