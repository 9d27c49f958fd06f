//! Recovery (§4.3): a restarted replica fetches its state from the others, and does not take part until it has it.
//!
//! The paper's rule is not enough: messages that the replica sent before its crash may still be in flight, and it has
//! forgotten them. So replicas track each other's restart counts, and ignore messages with an outdated count (Michael
//! et al., 2017). A recovering replica first asks the others for its own count, increments it, and then sends RECOVERY.

use lightcone_building_blocks::replicated::{Index, Log};
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, NodeId};

use super::facts::RecoveryFact as Fact;
use super::messages::{Body, Nonce, Restarts, Timer};
use super::replica::{Replica, Status, Step};
use super::{Variant, Vr};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Recovering {
    /// The value that answers must carry.
    pub nonce: Nonce,
    /// The replicas that have answered `AskRestarts`. `None` once f + 1 have.
    pub counted: Option<Set<NodeId>>,
    /// Each sender's RECOVERYRESPONSE: its view and, from a primary, the log and commit-number.
    pub responses: Map<NodeId, (u64, Option<(Log, Index)>)>,
}

impl Vr {
    /// Enters view 0 on the first start, and runs recovery on every later one.
    pub(super) fn boot_replica(&self, ctx: &mut Ctx<'_, Vr>) -> Replica {
        let is_first = ctx.stable().is_fresh;
        ctx.report(Fact::Boots);
        ctx.persist(|disk| (disk.is_fresh, disk.starts) = (false, disk.starts.saturating_add(1)));
        let mut replica = Replica::default();
        let mut step = Step { vr: self, replica: &mut replica, ctx };
        if is_first {
            step.enter(0);
            if step.is_primary() {
                step.commit_later();
            }
        } else {
            step.recover();
        }
        replica
    }
}

impl Step<'_, '_> {
    fn recover(&mut self) {
        let nonce = Nonce { clock: self.ctx.now(), starts: self.ctx.stable().starts };
        let recovering = Recovering { nonce, counted: Some(Set::new()), responses: Map::new() };
        self.replica.status = Status::Recovering(recovering);

        self.ctx.report(Fact::Restarts);
        self.ask_to_recover();
    }

    pub(super) fn recovery_is_late(&mut self) {
        if !matches!(self.replica.status, Status::Recovering(_)) {
            return self.ctx.report(Fact::StopsAsking);
        }

        self.ctx.report(Fact::AsksAgain);
        self.ask_to_recover();
    }

    fn ask_to_recover(&mut self) {
        let Status::Recovering(Recovering { nonce, counted, .. }) = &self.replica.status else { return };
        let nonce = *nonce;
        let question = match counted {
            Some(_) => Body::AskRestarts { nonce },
            None => Body::Recovery { nonce },
        };
        self.broadcast(&question);
        let patience = self.vr.params.commit_interval + self.vr.params.commit_interval;
        self.ctx.set_timer_after(Timer::Recovery, patience);
    }

    /// Merges a message's crash vector into this replica's. Returns false if the sender is known to have restarted
    /// since it sent the message.
    pub(super) fn counts(&mut self, from: NodeId, restarts: &Restarts) -> bool {
        if self.vr.is(Variant::CountOldMessages) {
            return true;
        }
        for node in self.ctx.servers() {
            if restarts.of(node) > self.replica.restarts.of(node) {
                self.ctx.report(Fact::ForgetsVotes);
                self.replica.restarts.set(node, restarts.of(node));
                self.forget_messages_of(node);
            }
        }
        restarts.of(from) == self.replica.restarts.of(from)
    }

    fn forget_messages_of(&mut self, node: NodeId) {
        self.replica.prepared.remove(&node);
        match &mut self.replica.status {
            Status::ViewChange { started, held, .. } => {
                started.remove(&node);
                held.remove(&node);
            }
            Status::Recovering(recovering) => _ = recovering.responses.remove(&node),
            Status::Normal => {}
        }
    }

    pub(super) fn ask_restarts(&mut self, from: NodeId, nonce: Nonce) {
        if matches!(self.replica.status, Status::Recovering(_)) {
            return self.ctx.report(Fact::CannotTellCount { from });
        }

        self.ctx.report(Fact::TellsCount { from, restarts: self.replica.restarts.of(from) });
        self.send_to_replica(from, Body::KnownRestarts { nonce });
    }

    /// Counts a reply to `AskRestarts`. After f + 1 replies, increments this replica's restart count and sends
    /// RECOVERY.
    pub(super) fn known_restarts(&mut self, from: NodeId, nonce: Nonce) {
        let f = self.f();
        let me = self.ctx.me();
        let recovering = match &mut self.replica.status {
            Status::Recovering(recovering) if nonce == recovering.nonce => recovering,
            _ => return self.ctx.report(Fact::IgnoresOldCount),
        };
        let Some(counted) = &mut recovering.counted else {
            return self.ctx.report(Fact::KnowsCount);
        };

        counted.insert(from);
        let answers = counted.len();
        if answers <= f {
            return self.ctx.report(Fact::LacksCounts { counted });
        }

        recovering.counted = None;
        let restarts = self.replica.restarts.of(me) + 1;
        self.replica.restarts.set(me, restarts);
        self.ctx.report(Fact::RaisesCount { answers, restarts });
        self.ask_to_recover();
    }

    /// "A replica j replies to a RECOVERY message only when its status is normal." Only the primary sends its log.
    pub(super) fn help_to_recover(&mut self, from: NodeId, nonce: Nonce) {
        let view = self.replica.view;
        if !self.is_normal() {
            return self.ctx.report(Fact::CannotRespond { from });
        }

        let state = self.is_primary().then(|| (self.replica.log.clone(), self.replica.commit));
        self.ctx.report(Fact::Responds { from, view, is_primary: state.is_some() });
        self.send_to_replica(from, Body::RecoveryResponse { view, nonce, state });
    }

    /// "The recovering replica waits to receive at least f + 1 RECOVERYRESPONSE messages from different replicas, all containing the
    /// nonce it sent in its RECOVERY message, including one from the primary of the latest view it learns of in these messages."
    pub(super) fn recovery_response(
        &mut self,
        from: NodeId,
        view: u64,
        nonce: Nonce,
        state: Option<&(Log, Index)>,
    ) {
        let f = self.f();
        let Status::Recovering(recovering) = &mut self.replica.status else {
            return self.ctx.report(Fact::IsNotRecovering);
        };
        let is_old = nonce != recovering.nonce;
        if is_old && !self.vr.is(Variant::NoNonce) {
            return self.ctx.report(Fact::IgnoresOldNonce);
        }

        let responses = &mut recovering.responses;
        if responses.get(&from).is_none_or(|(known, _)| *known <= view) {
            responses.insert(from, (view, state.cloned()));
        }
        let answers = responses.len();
        if answers <= f {
            return self.ctx.report(Fact::LacksResponses { is_old, recovering });
        }

        let latest = responses.values().map(|(view, _)| *view).max().unwrap_or_default();
        let primary = self.vr.primary(latest);
        let from_primary = responses.get(&primary).filter(|(view, _)| *view == latest);
        let Some((_, Some((log, commit)))) = from_primary.cloned() else {
            return self.ctx.report(Fact::LacksLog { is_old, answers, primary, latest });
        };

        self.ctx.report(Fact::Recovers { is_old, answers, primary, latest, log: &log });
        self.ctx.cancel(Timer::Recovery);
        self.replica.log = log;
        self.enter(latest);
        self.execute_to(commit);
    }
}
