//! The client's facts (§4.1).

use lightcone_building_blocks::replicated::{ApplyResult, Ret, Serial};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Fact, Phrase, Teller};

use crate::pbft::{Pbft, Variant};

pub(in crate::pbft) enum ClientFact<'a> {
    NumbersRequest,
    AsksAll,
    IgnoresReply { serial: Serial },
    LacksReplies { from: NodeId, have: usize, enough: usize },
    Believes { pbft: &'a Pbft, from: NodeId, serial: Serial, outcome: &'a ApplyResult, have: usize },
}

impl Fact<Pbft> for ClientFact<'_> {
    fn tell(self, to: &mut Teller<'_, Pbft>) {
        let me = to.me();
        match self {
            Self::NumbersRequest => _ = to.line("serial"),
            Self::AsksAll => to
                .line("retry")
                .decision(|| format!("{me} has too few replies, and sends the request to all replicas.")),
            Self::IgnoresReply { serial } => to
                .line("late-reply")
                .decision(|| format!("{me} ignores the reply: it no longer waits for request {serial}.")),
            Self::LacksReplies { from, have, enough } => {
                to.condition("replies", false, || format!("{have} ≥ {enough}"));
                to.decision(|| format!("{from} could be faulty: {me} waits for {enough} matching replies."));
            }
            Self::Believes { pbft, from, serial, outcome, have } => {
                to.condition("replies", true, || format!("{have} ≥ {}", pbft.replies_needed()));
                to.line("believe").decision(|| match (outcome, have) {
                    (ApplyResult::Stale { .. }, _) => {
                        format!(
                            "{me} has used serial {serial} before, so it sends the request again with a \
                             later one."
                        )
                    }
                    (_, 1) => format!("{me} accepts the first reply, and trusts {from} not to lie."),
                    _ => format!(
                        "{me} accepts the result: {have} replicas agree, and at most {} may lie.",
                        pbft.faulty()
                    ),
                });
                if pbft.is(Variant::FirstReply)
                    && let ApplyResult::Done(value @ Ret::Value(_)) = outcome
                {
                    to.outcome(Rank::Turn, ("first reply", me, serial), || {
                        Phrase::new(me, "reads", value).because(format!("it trusts {from}'s reply"))
                    });
                }
            }
        }
    }
}
