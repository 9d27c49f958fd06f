//! Handles an unresponsive server: the election (§7.5.4), the termination rules (§7.5.3), and the return of a server.

use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId};

use super::facts::{Ground, TerminationFact as Fact};
use super::{Msg, OpenTxn, Phase, ThreePhaseCommit, Transactions, Txn, Variant, Waits};

impl ThreePhaseCommit {
    /// Handles a timeout. Servers that have not answered are presumed down.
    pub(super) fn on_silence(&self, all: &mut Transactions, txn: Txn, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        let Some(open) = all.get_mut(&txn) else { return };
        match open.waits.clone() {
            Waits::Votes(_) => self.decide(all, txn, false, Ground::VoteMissing, ctx),
            // Servers that have not acknowledged are down. They will ask for the decision when they restart.
            Waits::Acks(silent) => self.decide(all, txn, true, Ground::AcksMissing(&silent), ctx),
            Waits::States(states) => self.terminate(all, txn, &states, ctx),
            Waits::Others => self.ask_how_it_ended(open, txn, ctx),
            Waits::Coordinator(coordinator) => {
                if self.params.variant == Variant::DecideAlone {
                    let commits = ctx.stable().phases.get(&txn) == Some(&Phase::Committable);
                    ctx.report(Fact::DecidesAlone { txn, coordinator, commits });
                    return self.end(all, txn, commits, ctx);
                }

                ctx.report(Fact::Suspects { coordinator });
                open.down.insert(coordinator);
                self.elect(all, txn, ctx);
            }
        }
    }

    /// Elects the lowest server that is not presumed down as the new coordinator.
    fn elect(&self, all: &mut Transactions, txn: Txn, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        let Some(open) = all.get_mut(&txn) else { return };
        match ctx.servers().find(|server| !open.down.contains(server)) {
            Some(next) if next != ctx.me() => {
                ctx.send(next, Msg::Elected(txn));
                self.wait(open, txn, Waits::Coordinator(next), ctx);
            }
            _ => self.ask_states(open, txn, ctx),
        }
    }

    /// Starts the termination protocol as the new coordinator.
    fn ask_states(&self, open: &mut OpenTxn, txn: Txn, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        let me = ctx.me();
        ctx.report(Fact::TakesOver { txn, down: &open.down });
        for peer in ctx.peers().filter(|peer| !open.down.contains(peer)) {
            ctx.send(peer, Msg::StateRequest(txn));
        }

        let mine = ctx.stable().phases.get(&txn).copied().unwrap_or(Phase::Aborted);
        self.wait(open, txn, Waits::States(Map::from([(me, mine)])), ctx);
    }

    pub(super) fn on_elected(
        &self,
        all: &mut Transactions,
        from: NodeId,
        txn: Txn,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        let Some(open) = all.get_mut(&txn) else { return Self::send_decision(from, txn, ctx) };
        let me = ctx.me();
        match open.waits {
            Waits::Coordinator(_) => {
                open.down.extend(ctx.servers().filter(|server| *server < me));
                self.ask_states(open, txn, ctx);
            }
            Waits::Others => ctx.report(Fact::MayNotCoordinate { txn }),
            _ => ctx.report(Fact::CoordinatesAlready { txn }),
        }
    }

    pub(super) fn on_state_request(
        &self,
        all: &mut Transactions,
        from: NodeId,
        txn: Txn,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        let Some(phase) = ctx.stable().phases.get(&txn).copied() else {
            // This server has not voted, so no server can have committed and it is safe to abort.
            ctx.report(Fact::ReportsUnvoted { txn });
            Self::enter(txn, Phase::Aborted, ctx);
            return ctx.send(from, Msg::State(txn, Phase::Aborted));
        };

        if let Some(open) = all.get_mut(&txn) {
            // Only a waiting participant answers. A restarted server may have missed a decision, so its state must
            // not count.
            if !matches!(open.waits, Waits::Coordinator(_)) {
                return ctx.report(Fact::WithholdsState { txn });
            }

            ctx.report(Fact::Follows { txn, from });
            open.down.extend(ctx.servers().filter(|server| *server < from));
            self.wait(open, txn, Waits::Coordinator(from), ctx);
        }

        ctx.report(Fact::Reports { txn, phase });
        ctx.send(from, Msg::State(txn, phase));
    }

    pub(super) fn on_state(
        &self,
        all: &mut Transactions,
        from: NodeId,
        txn: Txn,
        phase: Phase,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        let Some(OpenTxn { waits: Waits::States(states), down, .. }) = all.get_mut(&txn) else {
            return ctx.report(Fact::IgnoresState { txn });
        };

        states.insert(from, phase);
        if states.len() + down.len() == ctx.server_count() {
            let states = states.clone();
            self.terminate(all, txn, &states, ctx);
        } else {
            ctx.report(Fact::LacksStates { from, phase });
        }
    }

    /// Applies the termination rules (§7.5.3) to the states of the live servers.
    fn terminate(
        &self,
        all: &mut Transactions,
        txn: Txn,
        states: &Map<NodeId, Phase>,
        ctx: &mut Ctx<'_, ThreePhaseCommit>,
    ) {
        let me = ctx.me();
        let is_any = |phase| states.values().any(|state| *state == phase);
        if is_any(Phase::Aborted) {
            self.decide(all, txn, false, Ground::OneAborted, ctx);
        } else if is_any(Phase::Committed) {
            self.decide(all, txn, true, Ground::OneCommitted, ctx);
        } else if !is_any(Phase::Committable) {
            self.decide(all, txn, false, Ground::AllUncertain, ctx);
        } else {
            ctx.report(Fact::FindsCommittable);
            let unaware = states.iter().filter(|(node, phase)| **node != me && **phase == Phase::Uncertain);
            let unaware = unaware.map(|(node, _)| *node).collect();
            self.pre_commit(all, txn, unaware, ctx);
        }
    }

    /// After a restart, asks all peers for the decision. The timer repeats this until one answers.
    pub(super) fn ask_how_it_ended(&self, open: &mut OpenTxn, txn: Txn, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        ctx.report(Fact::AsksForDecision { txn });
        for peer in ctx.peers() {
            ctx.send(peer, Msg::HowDidItEnd(txn));
        }
        self.wait(open, txn, Waits::Others, ctx);
    }

    /// Sends the decision if it is known. A server that has not voted aborts the transaction first.
    pub(super) fn send_decision(to: NodeId, txn: Txn, ctx: &mut Ctx<'_, ThreePhaseCommit>) {
        match ctx.stable().phases.get(&txn).copied() {
            Some(phase) if phase.is_final() => {
                ctx.report(Fact::TellsDecision { txn, phase, asker: to });
                ctx.send(to, Msg::Decide(txn, phase == Phase::Committed));
            }
            Some(_) => ctx.report(Fact::KnowsNoDecision { txn }),
            None => {
                ctx.report(Fact::TellsUnvoted { txn });
                Self::enter(txn, Phase::Aborted, ctx);
                ctx.send(to, Msg::Decide(txn, false));
            }
        }
    }
}
