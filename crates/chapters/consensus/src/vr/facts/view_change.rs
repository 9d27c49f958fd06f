//! The facts of a view change (§4.2).

use lightcone_building_blocks::replicated::{Index, Log};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase, Teller};
use lightcone_sim::sorted::{Map, Set};

use super::{dropped, enters, quorum};
use crate::vr::describe::operations;
use crate::vr::{Held, Replica, Status, Variant, Vr};

pub(in crate::vr) enum ViewChangeFact<'a> {
    TimesOut { vr: &'a Vr, replica: &'a Replica, view: u64 },
    KeepsView { view: u64, mine: u64 },
    Joins { replica: &'a Replica, from: NodeId, view: u64 },
    Leaves,
    IgnoresVote { view: u64, mine: u64 },
    CountsVote { from: NodeId, view: u64 },
    LacksVotes { view: u64, started: &'a Set<NodeId> },
    HasSentLog { others: usize },
    SendsLog { view: u64, others: usize, primary: NodeId },
    LacksLogs { view: u64, held: &'a Map<NodeId, Held> },
    Begins { vr: &'a Vr, view: u64, logs: usize, who: NodeId, best: &'a Held },
    IgnoresStart { view: u64, mine: u64 },
    Enters { from: NodeId, view: u64, old: &'a Log, log: &'a Log, commit: Index },
}

impl Fact<Vr> for ViewChangeFact<'_> {
    fn tell(self, to: &mut Teller<'_, Vr>) {
        let me = to.me();
        let f = quorum(to) - 1;
        let voters = to.servers();
        let waits = |view: u64| Phrase::new(me, "waits", format!("for view {view}"));

        match self {
            Self::TimesOut { vr, replica, view } => {
                // The script can fire this timer at any time, so it is no proof of silence.
                let why = |suspicion: &str| match replica.status {
                    Status::Normal => format!("{suspicion} {}", vr.primary(replica.view)),
                    _ => format!("no news of view {}", replica.view),
                };
                to.line("timeout").decision(|| {
                    format!(
                        "{me} starts a view change to view {view}, whose primary is {}: {} (VR Revisited, §4.2).",
                        vr.primary(view),
                        why("it suspects")
                    )
                });

                // A replica that is cut off tries one view after another, and that is one outcome.
                to.outcome(Rank::Turn, ("view change", replica.last_normal), || {
                    Phrase::new(me, "asks", format!("for view {view}"))
                        .because(why("it suspects"))
                        .or_they(why("they suspect"))
                });
            }
            Self::KeepsView { view, mine } => {
                to.condition("later-view", false, || format!("{view} > {mine}"));
            }
            Self::Joins { replica, from, view } => {
                let mine = replica.view;
                to.condition("later-view", true, || format!("{view} > {mine}"));
                to.bookkeeping(|| {
                    format!("{from} wants view {view}, so {me} joins the change, and accepts nothing more in view {mine}.")
                });

                if replica.is_primary() {
                    to.outcome(Rank::Turn, ("step down", mine), || {
                        Phrase::new(me, "steps", "down").because(format!("{from} wants view {view}"))
                    });
                } else if matches!(replica.status, Status::Recovering(_)) {
                    to.outcome(Rank::Turn, ("early vote", view), || {
                        Phrase::new(me, "votes", format!("for view {view}"))
                            .because("it has not recovered")
                            .or_they("they have not recovered")
                    });
                }
            }
            Self::Leaves => _ = to.line("leave").after_effects(2).line("send-start"),
            Self::IgnoresVote { view, mine } => {
                ignores(to, view, mine);
                to.refusal(("view", view), || {
                    format!("view {view} {}", if view == mine { "has begun" } else { "is old" })
                });
            }
            Self::CountsVote { from, view } => {
                to.bookkeeping(|| format!("{me} counts {from} among those that want view {view}."))
            }
            Self::LacksVotes { view, started } => {
                let others = started.len();
                let all = to.servers().count();
                to.condition("enough-started", false, || format!("{others} ≥ {f}"));
                let count = || Count::new(voters, started.iter().copied().chain([me]), f + 1);
                to.count(("view", view), count, || {
                    waits(view).because(format!("it counts {} of {all} votes", others + 1)).singular()
                });
            }
            Self::HasSentLog { others } => {
                to.condition("enough-started", true, || format!("{others} ≥ {f}"));
            }
            Self::SendsLog { view, others, primary } => {
                to.condition("enough-started", true, || format!("{others} ≥ {f}")).line("send-log");
                if primary != me {
                    to.decision(|| {
                        format!(
                            "Most replicas want view {view}, so {me} sends its log to that view's primary, \
                             {primary}."
                        )
                    });
                    to.after_effects(1).waits(("view", view), || {
                        waits(view).because(format!("no start-view from {primary}"))
                    });
                }
            }
            Self::LacksLogs { view, held } => {
                let logs = held.len();
                to.condition("enough-logs", false, || format!("{logs} ≥ {}", f + 1));
                to.bookkeeping(|| {
                    format!("{me} has {logs} of the {} logs that it needs to begin view {view}.", f + 1)
                });
                let count = || Count::new(voters, held.keys().copied(), f + 1);
                to.count(("view", view), count, || {
                    waits(view).because(format!("it has {logs} of {} logs", f + 1)).singular()
                });
            }
            Self::Begins { vr, view, logs, who, best } => {
                let Held { log, last_normal, .. } = best;
                to.condition("enough-logs", true, || format!("{logs} ≥ {}", f + 1));
                to.line("pick").decision(|| {
                    let length = operations(log.last_index());
                    let choice = if vr.is(Variant::LongestLog) { "longest" } else { "most recent" };
                    format!(
                        "{me} has {logs} logs, and begins view {view} with the {choice}: {who}'s, {length} as of \
                         view {last_normal}."
                    )
                });
                to.after_effects(1).line("begin").outcome(Rank::Turn, ("view", view), || {
                    let whose = if who == me { "its own".to_owned() } else { format!("{who}'s") };
                    let empty = if log.last_index() == Index(0) { " empty" } else { "" };
                    Phrase::new(me, "begins", format!("view {view}"))
                        .continued(format!("with {whose}{empty} log"))
                        .singular()
                });
            }
            Self::IgnoresStart { view, mine } => ignores(to.line("late-start"), view, mine),
            Self::Enters { from, view, old, log, commit } => {
                let op = log.last_index();
                to.line("adopt").decision(|| {
                    format!(
                        "{me} enters view {view} as a backup, and takes {from}'s log: {}.",
                        operations(op)
                    )
                });
                to.after_effects(2).outcome(Rank::Step, ("view", view), || {
                    enters(me, view, from, dropped(old, Index(0), &log.entries_from(Index(1), u32::MAX)))
                });
                if op > commit {
                    to.line("confirm");
                }
            }
        }
    }
}

fn ignores(to: &mut Teller<'_, Vr>, view: u64, mine: u64) {
    let me = to.me();
    to.decision(|| match view == mine {
        true => format!("{me} ignores it: view {view} has begun already."),
        false => format!("{me} ignores it: view {view} is older than {me}'s view {mine}."),
    });
}
