//! The facts that the handlers report, each with its lines of the card, its sentence and its heading.

use lightcone_building_blocks::readings::ms;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Fact, Phrase, Teller};
use lightcone_sim::{LocalNs, NodeId, Ns};

use super::{HeldLease, LOCK_SERVICE, Lease, Params, STORAGE};

/// `holder` is `None` if the lock service has forgotten it in a crash.
pub(super) enum LockFact {
    Restarts,
    Refuses { holder: Option<NodeId> },
    TakesNextToken,
    Grants { from: NodeId, term: Ns, is_fenced: bool },
    IgnoresRelease { token: u32 },
    Frees { from: NodeId, was_held: bool },
    Expires { holder: Option<NodeId> },
}

impl Fact<Lease> for LockFact {
    fn tell(self, to: &mut Teller<'_, Lease>) {
        let me = to.me();
        let latest = *to.disk();
        match self {
            Self::Restarts => to.line("restart").decision(|| {
                format!("{me} waits for one lease period: a lease from before its crash may still be valid.")
            }),
            Self::Refuses { holder } => to.line("held").decision(|| match holder {
                Some(holder) => format!("{me} refuses: on its clock, {holder}'s lease has not ended."),
                None => format!("{me} refuses: a lease from before its crash may still be valid."),
            }),
            Self::TakesNextToken => _ = to.line("next-token"),
            Self::Grants { from, term, is_fenced } => {
                to.line("grant");
                to.decision(|| {
                    format!("The lock is free, so {me} grants {from} lease {latest}, for {term}.")
                });
                to.after_effects(1).line("time-lease").outcome(Rank::Step, ("lease", latest), || {
                    let token = if is_fenced { format!(", with token {latest}") } else { String::new() };
                    Phrase::new(from, "is", format!("granted lease {latest}"))
                        .continued(format!("for {term}{token}"))
                });
            }
            Self::IgnoresRelease { token } => {
                to.condition("current", false, || format!("{token} = {latest}"));
                to.decision(|| format!("{me} ignores the release: lease {token} is not its latest."));
            }
            Self::Frees { from, was_held } => {
                to.condition("current", true, || format!("{latest} = {latest}"));
                to.line("free").decision(|| match was_held {
                    true => format!("{me} frees the lock: {from} has released the latest lease, {latest}."),
                    false => format!("The lock is free already: lease {latest} has ended."),
                });
                to.after_effects(1).outcome(Rank::Step, ("release", latest), || {
                    Phrase::new(from, "releases", format!("lease {latest}")).because("the lock is free")
                });
            }
            Self::Expires { holder } => {
                to.line("expire").decision(|| {
                    "The lease expires: the lock is free, whatever its holder believes.".to_owned()
                });
                to.outcome(Rank::Turn, ("expiry", latest), || match holder {
                    Some(holder) => Phrase::new(format!("{holder}'s lease {latest}"), "expires", "")
                        .continued("on the service's clock"),
                    None => Phrase::new("The lock", "is", "free").because("one lease after restart"),
                });
            }
        }
    }
}

/// `greatest` is the greatest token before the step.
pub(super) enum StorageFact {
    Refuses { from: NodeId, token: u32 },
    Remembers { token: u32, is_fenced: bool },
    Accepts { from: NodeId, token: u32, greatest: u32, is_fenced: bool },
}

impl Fact<Lease> for StorageFact {
    fn tell(self, to: &mut Teller<'_, Lease>) {
        let me = to.me();
        match self {
            Self::Refuses { from, token } => {
                let greatest = to.disk();
                to.condition("stale", true, || format!("{token} < {greatest}")).line("refuse");
                to.decision(|| {
                    format!("{me} refuses the write: token {token} is older than token {greatest}.")
                });
                to.after_effects(1).outcome(Rank::Turn, ("stale", token), || {
                    Phrase::new(format!("{from}'s write"), "is", "refused")
                        .because(format!("token {token} is older than {greatest}"))
                });
            }
            Self::Remembers { token, is_fenced } => {
                let greatest = to.disk();
                let values =
                    || if is_fenced { format!("{token} < {greatest}") } else { "fencing".to_owned() };
                to.condition("stale", false, values).line("remember");
            }
            Self::Accepts { from, token, greatest, .. } if token < greatest => {
                to.line("accept").decision(|| {
                    format!(
                        "{me} accepts token {token} although it has seen token {greatest}: fencing is off."
                    )
                });
                to.outcome(Rank::Turn, ("stale", token), || {
                    Phrase::new(from, "writes", format!("on old lease {token}"))
                        .because(format!("after lease {greatest}'s write"))
                });
            }
            Self::Accepts { from, token, is_fenced, .. } => {
                to.line("accept").decision(|| match is_fenced {
                    true => format!("{me} accepts the write: it knows of no token greater than {token}."),
                    false => format!("{me} accepts the write: without fencing, any token will do."),
                });
                to.outcome(Rank::Step, ("lease", token), || {
                    Phrase::new(from, "writes", format!("on lease {token}"))
                        .because(format!("{me} accepts it"))
                        .singular()
                });
            }
        }
    }
}

pub(super) enum ClientFact<'a> {
    TakesCall { is_busy: bool },
    Asks,
    WaitsForLock,
    RepeatsRequest,
    Holds,
    GivesBack { token: u32 },
    IgnoresDuplicate { token: u32 },
    IgnoresAnswer,
    Prepares { params: &'a Params, held: HeldLease, now: LocalNs },
    Writes { token: u32 },
    HasWritten,
    RetriesWrite,
    IsFencedOff { token: u32 },
    GivesUp { held: HeldLease, now: LocalNs },
    Releases { token: u32 },
}

impl Fact<Lease> for ClientFact<'_> {
    fn tell(self, to: &mut Teller<'_, Lease>) {
        let me = to.me();
        match self {
            Self::TakesCall { is_busy } => to.decision(|| match is_busy {
                true => format!("{me} queues the call: its previous one is not finished."),
                false => format!("{me} needs the lock to write, and asks {LOCK_SERVICE} for it."),
            }),
            Self::Asks => _ = to.line("acquire"),
            Self::WaitsForLock => {
                to.decision(|| format!("{me} does not get the lock. It asks again only if it times out."));
            }
            Self::RepeatsRequest => {
                to.decision(|| format!("{me} has no lease yet, and repeats its request to {LOCK_SERVICE}."));
            }
            Self::Holds => _ = to.line("hold"),
            Self::GivesBack { token } => {
                to.line("give-back");
                to.decision(|| format!("{me} releases lease {token}: it is not waiting for this grant."));
            }
            Self::IgnoresDuplicate { token } => {
                to.decision(|| format!("{me} ignores the duplicate: it already has lease {token}."));
            }
            Self::IgnoresAnswer => {
                to.decision(|| format!("{me} ignores the answer: it is not waiting for it any more."));
            }
            Self::Prepares { params, held, now } => prepares(to, params, held, now),
            Self::Writes { token } => to.line("write").decision(|| {
                format!("{me} sends the write with token {token}, without checking its clock again.")
            }),
            Self::HasWritten => _ = to.line("written"),
            Self::RetriesWrite => _ = to.line("retry"),
            Self::IsFencedOff { token } => {
                to.line("refused");
                to.decision(|| format!("{me} gives up lease {token}: {STORAGE} has seen a greater token."));
            }
            Self::GivesUp { held: HeldLease { token, until, .. }, now } => {
                to.condition("over", true, || format!("{} ≥ {}", ms(now), ms(until)));
                to.line("give-up").decision(|| {
                    format!("{me} stops: its clock shows {}, and its lease ended at {}.", ms(now), ms(until))
                });
                to.outcome(Rank::Turn, ("stop", token), || {
                    Phrase::new(me, "gives", format!("up lease {token}"))
                        .because("it is over on its clock")
                        .singular()
                });
            }
            Self::Releases { token } => {
                to.line("release");
                to.decision(|| format!("{me} has nothing left to write, and releases lease {token}."));
            }
        }
    }
}

fn prepares(to: &mut Teller<'_, Lease>, params: &Params, held: HeldLease, now: LocalNs) {
    let me = to.me();
    let HeldLease { token, until, .. } = held;
    to.condition("over", false, || format!("{} ≥ {}", ms(now), ms(until)));
    to.line("prepare").decision(|| {
        format!("{me} may write: its clock shows {}, and its lease lasts until {}.", ms(now), ms(until))
    });

    // The check is worth telling if the clock has lost time: it leaves more of the lease than the writes can have.
    let spent = Ns(params.prepare.0.saturating_mul(u64::from(params.writes.saturating_sub(held.left))));
    let left = Ns(until.abs_diff(now));
    if left > params.lease.since(spent) {
        to.after_effects(1).outcome(Rank::Turn, ("trust", token), || {
            Phrase::new(me, "trusts", "its clock")
                .because(format!("{} ms of lease {token} left", left.0.div_ceil(1_000_000)))
                .singular()
        });
    }
}
