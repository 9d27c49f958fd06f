//! The facts of a view change and of its timer (§4.4).

use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Phrase, Teller};

use super::{ReplicaFact, with_count};
use crate::named;
use crate::pbft::view_change::outcome;
use crate::pbft::{NewView, Pbft, Replica, Variant, ViewChange};

pub(in crate::pbft) enum ViewChangeFact<'a> {
    StartsTimer,
    TimesOut { view: u64 },
    Leaves { view: u64 },
    IgnoresOldVote,
    IgnoresRepeat { from: NodeId, change: &'a ViewChange },
    Joins { view: u64 },
    CountsVote { view: u64 },
    LacksVotes { have: usize },
    Begins { have: usize },
    IgnoresNewView { view: u64 },
    RejectsNewView { from: NodeId, view: u64, is_proven: bool },
    AcceptsNewView { view: u64, is_right: bool },
    Enters { new: &'a NewView },
    PreparesAgain,
}

impl ReplicaFact for ViewChangeFact<'_> {
    fn tell(self, pbft: &Pbft, replica: &Replica, to: &mut Teller<'_, Pbft>) {
        let me = to.me();
        let disk = to.disk();
        let quorum = pbft.quorum();

        match self {
            Self::StartsTimer => _ = to.line(if disk.is_changing { "time-view" } else { "time-request" }),
            Self::TimesOut { view } => {
                let primary = pbft.primary(view);
                to.line("suspect").decision(|| {
                    let reason = match (disk.is_changing, primary == me) {
                        (true, _) => format!("View {view} has not begun in time"),
                        (false, true) => {
                            format!(
                                "{me}, the primary, lacks a request that another replica reports as executed"
                            )
                        }
                        (false, false) => {
                            format!(
                                "{me} times out waiting for a request to be executed, and suspects the primary, {primary}"
                            )
                        }
                    };
                    format!("{reason}. {me} asks for view {}.", view + 1)
                });
            }
            Self::Leaves { view } => {
                to.line("leave").after_effects(1).outcome(Rank::Turn, ("view change", view), || {
                    let suspect = pbft.primary(view.saturating_sub(1));
                    Phrase::new(me, "asks", format!("for view {view}"))
                        .continued(format!("to replace {suspect}"))
                });
                to.line("double");
                stops_timer(to, replica);
                to.line("send-view-change");
            }
            Self::IgnoresOldVote => {
                let own = disk.view;
                let state = if disk.is_changing { "already asks for" } else { "is already in" };
                to.decision(|| format!("{me} does not count the view-change: it {state} view {own}."));
            }
            Self::IgnoresRepeat { from, change } => to.decision(|| {
                format!("{me} already knows that {from} asks for view {} or later.", change.view)
            }),
            Self::Joins { view } => to.line("count-view-change").line("join").decision(|| {
                format!(
                    "More than f replicas ask for view {view} or later, and at most f may lie: \
                     {me} joins them."
                )
            }),
            Self::CountsVote { view } => count_votes(to.line("count-view-change"), pbft, replica, view),
            Self::LacksVotes { have } => {
                to.condition("view-changes", false, || format!("{have} ≥ {quorum}"));
            }
            Self::Begins { have } => {
                to.condition("view-changes", true, || format!("{have} ≥ {quorum}"));
                to.line("derive").line("send-new-view");
            }
            Self::IgnoresNewView { view } => {
                age_condition(to, view, true);
                to.decision(|| {
                    format!("{me} ignores the new-view: it is already in view {view}, or beyond it.")
                });
            }
            Self::RejectsNewView { from, view, is_proven } => {
                age_condition(to, view, false);
                proof_conditions(to, is_proven, false);
                to.decision(|| {
                    format!(
                        "{me} rejects {from}'s new-view: its requests do not follow from its view-changes."
                    )
                });
                to.outcome(Rank::Turn, ("rejected view", view), || {
                    Phrase::new(me, "rejects", format!("view {view}")).because("its proof does not fit")
                });
            }
            Self::AcceptsNewView { view, is_right } => {
                age_condition(to, view, false);
                if !pbft.is(Variant::TrustNewPrimary) {
                    proof_conditions(to, true, true);
                } else if !is_right {
                    to.decision(|| {
                        format!("The new-view does not follow from its proof, but {me} does not check it.")
                    });
                }
                to.line("follow");
            }
            Self::Enters { new } => {
                to.line("enter").after_effects(1);
                stops_timer(to, replica);
                enters(to, pbft, new);
            }
            Self::PreparesAgain => _ = to.line("prepare-again"),
        }
    }
}

fn stops_timer(to: &mut Teller<'_, Pbft>, replica: &Replica) {
    if replica.is_timing {
        to.line("time-afresh").after_effects(1);
    }
}

fn age_condition(to: &mut Teller<'_, Pbft>, view: u64, is_old: bool) {
    to.condition("old-new-view", is_old, || format!("view {view} old or active"));
}

fn proof_conditions(to: &mut Teller<'_, Pbft>, is_proven: bool, is_right: bool) {
    to.condition("unproven", !is_proven, || "“V is no quorum”".to_owned());
    if is_proven {
        to.condition("wrong", !is_right, || "“V does not yield O”".to_owned());
    }
}

/// Tells of a request for `view` that does not make this replica change its own view.
fn count_votes(to: &mut Teller<'_, Pbft>, pbft: &Pbft, replica: &Replica, view: u64) {
    let me = to.me();
    let primary = pbft.primary(view);
    let quorum = pbft.quorum();
    let asking = || replica.view_changes.iter().filter(|(_, it)| it.view == view).map(|(node, _)| *node);
    let have = asking().count();

    if view > to.disk().view {
        let needed = pbft.faulty() + 1;
        to.decision(|| {
            format!("{me} does not join yet: it takes f + 1 = {needed} replicas that want a later view.")
        });
    } else {
        to.bookkeeping(|| {
            format!(
                "{me} counts {have} for view {view}, and {primary} needs {quorum} view-changes to begin it."
            )
        });
    }

    if primary == me {
        let voters = to.servers();
        let count = || Count::new(voters, asking(), quorum);
        to.count(("new view", view), count, || {
            Phrase::new(format!("view {view}"), "has", "not begun")
                .because(format!("{me} has {have} of {quorum} votes needed"))
        });
    }
}

fn enters(to: &mut Teller<'_, Pbft>, pbft: &Pbft, new: &NewView) {
    let me = to.me();
    let view = new.view;
    let primary = pbft.primary(view);

    to.decision(|| {
        let kept = match &new.commands[..] {
            [] => "No request is carried over".to_owned(),
            few @ ([_] | [_, _] | [_, _, _]) => {
                let mut numbered =
                    few.iter().map(|(n, command)| format!("{} as number {n}", named::command(command)));
                format!("It carries over {}", numbered.join(", "))
            }
            many => format!("It carries over {} requests", many.len()),
        };
        format!("{me} enters view {view}, with {primary} as its primary. {kept}.")
    });

    if pbft.is(Variant::TrustNewPrimary)
        && let Some((_, omitted)) = outcome(&new.proofs).1.get(new.commands.len())
    {
        return to.outcome(Rank::Turn, ("false view", view), || {
            let reason = format!("{primary} has omitted {}", named::command(omitted));
            Phrase::new(me, "enters", format!("view {view}")).because(reason)
        });
    }
    to.outcome(Rank::Turn, ("new view", view), || {
        if primary == me {
            with_count(Phrase::new(me, "begins", format!("view {view}")), new.proofs.len(), pbft)
        } else {
            Phrase::new(me, "enters", format!("view {view}")).because(format!("{primary} is the primary"))
        }
    });
}
