//! The acceptor: it votes once, and reports its vote to a recovery.

use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, NodeId};

use super::{Msg, Value, Variant, Vote};

impl Vote {
    pub(super) fn is_liar(&self, acceptor: NodeId) -> bool {
        acceptor.number() + self.params.liars >= self.nodes.servers
    }

    pub(super) fn learners(&self) -> impl Iterator<Item = NodeId> + use<> {
        let all = self.nodes.clients;
        let some = if self.params.learners == 0 { all } else { self.params.learners.min(all) };
        (0..some).map(NodeId::client)
    }

    pub(super) fn send_vote(&self, value: Value, ctx: &mut Ctx<'_, Vote>) {
        for learner in self.learners() {
            ctx.send(learner, Msg::Vote(value));
        }
    }

    pub(super) fn on_propose(&self, value: Value, ctx: &mut Ctx<'_, Vote>) {
        let value = if self.params.variant == Variant::Foregone { Value::Water } else { value };
        let me = ctx.me();
        let disk = ctx.stable().clone();
        if disk.is_closed {
            return ctx.note(|| format!("{me} ignores {value}: it has promised to vote no more."));
        }

        match disk.votes.first() {
            Some(_) if disk.votes.contains(&value) => {
                return ctx.note(|| format!("{me} has voted for {value} already."));
            }
            Some(first) if !self.is_liar(me) => {
                return ctx.note(|| format!("{me} refuses {value}: its one vote went to {first}."));
            }
            Some(first) => {
                ctx.note(|| format!("{me} lies: it voted for {first}, and votes for {value} as well."))
            }
            None if self.params.variant == Variant::Foregone => {
                ctx.note(|| format!("{me} votes for {value}, whatever was proposed."))
            }
            None => ctx.note(|| format!("{me} hears of {value} first, and gives it its only vote.")),
        }

        // Persist before sending, or the acceptor could vote again after a crash.
        ctx.persist(|disk| disk.votes.push(value));
        match disk.votes.first() {
            Some(first) => ctx.headline(Rank::Turn, ("lie", value), || {
                format!("{me} votes again: for {value}, after {first}")
            }),
            None => ctx.headline(Rank::Step, ("vote", value), || match self.params.variant {
                Variant::FirstHeard => format!("{me} votes for {value}: the first that it heard"),
                Variant::Foregone => format!("{me} votes for {value}: whatever was proposed"),
            }),
        }
        self.send_vote(value, ctx);
    }

    pub(super) fn on_ask(&self, from: NodeId, ctx: &mut Ctx<'_, Vote>) {
        let me = ctx.me();
        if !ctx.stable().is_closed {
            ctx.note(|| format!("{me} promises to vote no more, so that its report stays true."));
            ctx.persist(|disk| disk.is_closed = true);
            ctx.headline(Rank::Step, "closed", || format!("{me} stops voting: and reports to {from}"));
        } else {
            ctx.note(|| format!("{me} has already stopped voting, and repeats its report."));
        }

        let vote = ctx.stable().votes.first().copied();
        ctx.send(from, Msg::Report(vote));
    }
}
