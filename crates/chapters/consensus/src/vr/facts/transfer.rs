//! The facts of state transfer (§5.2).

use lightcone_building_blocks::replicated::{Entry, Index, Log};
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Fact, Phrase, Teller};

use super::{dropped, enters};
use crate::vr::Vr;
use crate::vr::describe::operations;

pub(in crate::vr) enum TransferFact<'a> {
    KeepsLog {
        view: u64,
        commit: Index,
    },
    CutsLog {
        view: u64,
        commit: Index,
        old: &'a Log,
    },
    AsksForMissing {
        after: Index,
    },
    IsNotServing {
        view: u64,
    },
    SendsState {
        from: NodeId,
        after: Index,
    },
    IgnoresState {
        is_outdated: bool,
        after: Index,
        last: Index,
    },
    TakesState {
        from: NodeId,
        view: u64,
        old: &'a Log,
        after: Index,
        entries: &'a [Entry],
        is_new_view: bool,
    },
}

impl Fact<Vr> for TransferFact<'_> {
    fn tell(self, to: &mut Teller<'_, Vr>) {
        let me = to.me();
        match self {
            Self::KeepsLog { view, commit } => {
                to.line("missed").decision(|| {
                    format!(
                        "{me} has missed the beginning of view {view}. It asks for the log after its \
                         commit-number, {commit} (VR Revisited, §5.2)."
                    )
                });
                to.outcome(Rank::Turn, ("missed", view), || {
                    Phrase::new(me, "has", format!("missed view {view}"))
                        .because("it keeps its log, and asks")
                        .or_they("they keep their logs, and ask")
                });
            }
            Self::CutsLog { view, commit, old } => {
                to.line("missed").decision(|| {
                    let missed = format!("{me} has missed the beginning of view {view}");
                    match dropped(old, commit, &[]) {
                        Some(dropped) => {
                            format!("{missed}, and discards {dropped} before it has that view's log.")
                        }
                        None => format!("{missed}, and enters the view without its log."),
                    }
                });
                to.line("truncate").decision(|| {
                    format!(
                        "{me} cuts its log back to its commit-number, {commit}, and asks for the rest \
                         (VR Revisited, §5.2)."
                    )
                });
                to.after_effects(1).outcome(Rank::Turn, ("missed", view), || {
                    match dropped(old, commit, &[]) {
                        Some(dropped) => Phrase::new(me, "discards", dropped).because("it seems uncommitted"),
                        None => Phrase::new(me, "enters", format!("view {view}"))
                            .because("without that view's log"),
                    }
                });
            }
            Self::AsksForMissing { after } => to.decision(|| {
                format!("{me} lacks operations after number {after}, and asks for them (VR Revisited, §5.2).")
            }),
            Self::IsNotServing { view } => {
                to.decision(|| format!("{me} does not answer: it is not serving in view {view}."))
            }
            Self::SendsState { from, after } => {
                to.line("send-state").decision(|| format!("{me} sends {from} its log after number {after}."))
            }
            Self::IgnoresState { is_outdated, after, last } => {
                to.condition("stale-state", true, || {
                    if is_outdated { "“v is old”".to_owned() } else { format!("{after} > {last}") }
                });
                to.decision(|| format!("{me} ignores it: its view or its log has changed since it asked."));
            }
            Self::TakesState { from, view, old, after, entries, is_new_view } => {
                let last = old.last_index();
                let received = Index(after.0 + entries.len() as u64);
                let op = if is_new_view { received } else { received.max(last) };

                to.condition("stale-state", false, || format!("{after} > {last}"));
                if is_new_view {
                    to.line("replace").after_effects(1).outcome(Rank::Step, ("view", view), || {
                        enters(me, view, from, dropped(old, after, entries))
                    });
                } else if op > last {
                    to.outcome(Rank::Step, ("state", view, op), || {
                        Phrase::new(me, "catches", "up").continued(format!("with {from}'s log"))
                    });
                }
                to.line("take-state").decision(|| {
                    let deed = if is_new_view && last > after {
                        "replaces the end of its log with"
                    } else {
                        "completes its log from"
                    };
                    format!("{me} {deed} {from}'s: it has {} in view {view}.", operations(op))
                });
            }
        }
    }
}
