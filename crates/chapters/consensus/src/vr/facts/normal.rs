//! The facts of normal operation (§4.1).

use lightcone_building_blocks::replicated::{Command, Entry, Index, Request};
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase, Teller};

use super::quorum;
use crate::named;
use crate::vr::describe::operations;
use crate::vr::{Replica, Vr};

pub(in crate::vr) enum NormalFact<'a> {
    IsNotPrimary,
    AnswersFromTable,
    HasLogged,
    Logs { replica: &'a Replica, request: &'a Request, op: Index },
    IgnoresOldView { from: NodeId, view: u64, mine: u64, op: Option<Index> },
    HearsPrimary { view: u64, mine: u64 },
    FindsGap { op: Index, last: Index },
    Confirms { op: Index, last: Index, entry: &'a Entry },
    LearnsCommit { from: NodeId, commit: Index },
    IgnoresConfirmation { view: u64 },
    CountsConfirmation { replica: &'a Replica, op: Index },
    Commits { replica: &'a Replica, op: Index },
    SkipsHeartbeat,
    Resends { op: Index },
    SendsHeartbeat { commit: Index },
}

impl Fact<Vr> for NormalFact<'_> {
    fn tell(self, to: &mut Teller<'_, Vr>) {
        let me = to.me();
        let all = to.servers().count();

        match self {
            Self::IsNotPrimary => to
                .line("not-primary")
                .decision(|| format!("{me} ignores the request: it is not the primary.")),
            Self::AnswersFromTable => to.line("executed").decision(|| {
                format!("{me} does not execute the request: by its client-table, the number is not new.")
            }),
            Self::HasLogged => to.line("logged").decision(|| {
                format!("{me} has this request in its log already, and still waits for the backups.")
            }),
            Self::Logs { replica, request, op } => {
                to.line("log-request").line("send-prepare").decision(|| {
                    format!(
                        "{me} logs {} as operation {op}, and sends it to the backups.",
                        named::call(&request.op)
                    )
                });
                let backups = to.servers().count() as u32 - 1;
                count_confirmations(to.after_effects(backups), replica, op);
            }
            Self::IgnoresOldView { from, view, mine, op } => {
                to.condition("old-view", true, || format!("{view} < {mine}"));
                to.decision(|| format!("{me} ignores {from}: view {view} is older than {me}'s view {mine}."));
                if let Some(op) = op {
                    to.refusal(("op", view, op), || format!("view {view} is old"));
                }
            }
            Self::HearsPrimary { view, mine } => {
                to.condition("old-view", false, || format!("{view} < {mine}"));
            }
            Self::FindsGap { op, last } => {
                to.condition("gap", true, || format!("{op} > {last} + 1")).line("get-missing");
            }
            Self::Confirms { op, last, entry } => {
                to.condition("gap", false, || format!("{op} > {last} + 1"));
                if op > last {
                    to.line("append").decision(|| {
                        let command = named::command(&entry.command);
                        format!("{me} logs {command} as operation {op}, and confirms it.")
                    });
                } else {
                    to.decision(|| format!("{me} has operation {op} already, and confirms it again."));
                }
                to.line("send-ok").after_effects(1).line("execute");
            }
            Self::LearnsCommit { from, commit } => to
                .line("execute")
                .decision(|| format!("{me} hears from {from}, which has committed {}.", operations(commit))),
            Self::IgnoresConfirmation { view } => {
                to.decision(|| format!("{me} ignores it: it is not the primary of view {view}."))
            }
            Self::CountsConfirmation { replica, op } => {
                to.line("count-ok");
                if op <= replica.commit {
                    return to.decision(|| format!("{me} has committed all of that already."));
                }

                let have = confirmers(me, replica, op).count();
                if have < quorum(to) || op > replica.log.last_index() {
                    // The same confirmation may commit an earlier operation.
                    to.bookkeeping(|| {
                        let operation = operation(replica, op);
                        format!("{me} cannot commit {operation} yet: it counts {have} of {all}.")
                    });
                    count_confirmations(to, replica, op);
                }
            }
            Self::Commits { replica, op } => {
                to.line("commit").decision(|| {
                    let have = confirmers(me, replica, op).count();
                    let earlier = if op > replica.commit.next() { " and all before it" } else { "" };
                    format!(
                        "{me} commits {}{earlier}: {have} of {all} have logged it, which is a majority.",
                        operation(replica, op)
                    )
                });
                for op in (replica.commit.next().0..=op.min(replica.log.last_index()).0).map(Index) {
                    to.after_effects(1).settling(question(replica, op));
                    to.outcome(Rank::Step, ("op", replica.view, op), || {
                        let have = confirmers(me, replica, op).count();
                        Phrase::new(me, "commits", operation(replica, op))
                            .because(format!("it counts {have} of {all}"))
                            .or_they(format!("each counts {have} of {all}"))
                    });
                }
            }
            Self::SkipsHeartbeat => {
                to.decision(|| format!("{me} sends nothing: it is no longer the primary."))
            }
            Self::Resends { op } => to
                .line("resend")
                .decision(|| format!("{me} sends operation {op} again: too few backups have confirmed it.")),
            Self::SendsHeartbeat { commit } => to
                .line("heartbeat")
                .decision(|| format!("{me} tells the backups that it has committed {}.", operations(commit))),
        }
    }
}

fn count_confirmations(to: &mut Teller<'_, Vr>, replica: &Replica, op: Index) {
    let me = to.me();
    let all = to.servers().count();
    let voters = to.servers();
    let needed = quorum(to);

    let count = || Count::new(voters, confirmers(me, replica, op), needed);
    to.awaiting(question(replica, op)).count(("op", replica.view, op), count, || {
        let operation = operation(replica, op);
        let reason = format!("it counts {} of {all}", confirmers(me, replica, op).count());
        let cannot = |deed: String| Phrase::new(me, "cannot", deed).because(&reason).singular();
        cannot(format!("commit {operation}")).once_settled(cannot(format!("commit its copy of {operation}")))
    });
}

/// The primary, and the backups whose confirmation of `op` has reached it. Other backups may have `op` too.
fn confirmers(primary: NodeId, replica: &Replica, op: Index) -> impl Iterator<Item = NodeId> {
    let backups = replica.prepared.iter().filter(move |(_, prepared)| **prepared >= op);
    backups.map(|(backup, _)| *backup).chain([primary])
}

/// Identifies the request at `op` across views and op-numbers.
fn question(replica: &Replica, op: Index) -> Option<&Command> {
    replica.log.get(op).map(|entry| &entry.command)
}

fn operation(replica: &Replica, op: Index) -> String {
    replica.log.get(op).map(|entry| named::command(&entry.command)).text_or("an operation")
}
