//! The facts that the handlers report, each with its lines of the card, its sentence and its heading.

use lightcone_building_blocks::words::servers;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::protocol::fact::{Count, Fact, Phrase, Teller};
use lightcone_sim::sorted::Map;

use super::account::{Recording, SnapshotTotals};
use super::messages::{Part, Snapshot, Total};
use super::{Bank, Method};

pub(super) enum AccountFact<'a> {
    CannotPay,
    Pays { payee: NodeId, amount: u64, balance: u64 },
    Credits { amount: u64, balance: u64 },
    RecordsInFlight { snapshot: Snapshot, from: NodeId, amount: u64, index: usize },
    QueuesCall,
    Records { snapshot: Snapshot, via: Option<NodeId>, balance: u64, with_markers: bool },
    ClosesChannel { from: NodeId, recording: &'a Recording },
    LacksMarkers { recording: &'a Recording },
    KeepsOwnPart,
    ReportsPart { snapshot: Snapshot },
    LacksParts { snapshot: Snapshot, parts: &'a Map<NodeId, Part> },
    Counts { result: &'a SnapshotTotals, method: Method },
}

impl Fact<Bank> for AccountFact<'_> {
    fn tell(self, to: &mut Teller<'_, Bank>) {
        let me = to.me();
        match self {
            Self::CannotPay => {
                to.decision(|| format!("{me} pays nothing: it has no money, or there is no other account."));
            }
            Self::Pays { payee, amount, balance } => {
                to.line("pay").decision(|| format!("{me} pays {amount} to {payee} and has {balance} left."));
            }
            Self::Credits { amount, balance } => {
                to.line("credit")
                    .decision(|| format!("{me} adds {amount} to its balance, and has {balance}."));
            }
            Self::RecordsInFlight { snapshot, from, amount, index: place } => {
                to.line("in-flight").decision(|| {
                    format!(
                        "{me} records the {amount} as on its way: it has recorded its balance for {snapshot}, and \
                         {from}'s marker has not arrived yet."
                    )
});
                to.outcome(Rank::Step, ("in flight", snapshot, from, place), || {
                    Phrase::new(me, "records", format!("{amount} in flight"))
                        .because(format!("ahead of {from}'s marker"))
                });
            }
            Self::QueuesCall => {
                to.line("queue-call");
                to.decision(|| format!("{me} starts the next snapshot when its current one is complete."));
            }
            Self::Records { snapshot, via, balance, with_markers } => {
                records(to, snapshot, via, balance, with_markers);
            }
            Self::ClosesChannel { from, recording } => to.line("later-marker").decision(|| {
                let came: u64 = recording.part.channels.get(&from).into_iter().flatten().sum();
                format!("{from}'s marker ends the recording of that channel: {came} was on its way.")
            }),
            Self::LacksMarkers { recording: Recording { snapshot, open, .. } } => {
                let peers = to.servers().filter(|&peer| peer != me);
                let count = || Count::all_but(peers, open.iter().copied());
                to.count(("count", snapshot), count, || {
                    Phrase::new(me, "is", "still recording")
                        .because(format!("no marker from {}", servers(open)))
                });
            }
            Self::KeepsOwnPart => _ = to.line("report"),
            Self::ReportsPart { snapshot } => to.line("report").decision(|| {
                format!("{me}'s part of {snapshot} is complete: it reports to {}.", snapshot.initiator)
            }),
            Self::LacksParts { snapshot, parts } => {
                let have = parts.len();
                let all = to.servers().count();
                to.line("gather").condition("all-parts", false, || format!("{have} = {all}"));
                to.bookkeeping(|| format!("{me} has {have} of the {all} parts of {snapshot}."));

                let accounts = to.servers();
                let count = || Count::new(accounts, parts.keys().copied(), all);
                to.count(("count", snapshot), count, || {
                    Phrase::new(snapshot, "is", "incomplete")
                        .because(format!("{me} has {have} of {all} parts"))
                });
            }
            Self::Counts { result: SnapshotTotals { snapshot, total, balances, on_the_way }, method } => {
                let Total { counted, issued } = total;
                to.line("gather").condition("all-parts", true, || format!("{0} = {0}", balances.len()));
                to.line("count")
                    .decision(|| format!("{me} has all parts of {snapshot}, and counts {total}."));
                to.outcome(Rank::Step, ("count", snapshot), || {
                    Phrase::new(me, "counts", format!("{counted} of {issued}")).because(match method {
                        Method::ChandyLamport => format!("{} + {on_the_way} in flight", counted - on_the_way),
                        Method::Naive => "the balances only".to_owned(),
                    })
                });
            }
        }
    }
}

/// `via` is the sender of the first marker, if a marker is the cause.
fn records(
    to: &mut Teller<'_, Bank>,
    snapshot: Snapshot,
    via: Option<NodeId>,
    balance: u64,
    with_markers: bool,
) {
    let me = to.me();
    let topic = ("record", snapshot, me);
    let records = || Phrase::new(me, "records", balance);
    match via {
        Some(from) => {
            to.line("first-marker").line("record").line("send").decision(|| {
                format!(
                    "This is {me}'s first marker of {snapshot}: it records its balance, {balance}, and the \
                     channel from {from} as empty."
                )
            });
            to.outcome(Rank::Step, topic, || {
                records().because("at its first marker").or_they("at their first markers")
            });
        }
        None if snapshot.initiator == me => {
            let then = if with_markers {
                "sends a marker on every channel"
            } else {
                "asks the others to record theirs"
            };
            to.line("begin").line("record").line("send");
            to.decision(|| format!("{me} records its balance, {balance}, and {then}."));
            to.outcome(Rank::Step, topic, || {
                Phrase::new(me, "starts", format!("snapshot {snapshot}"))
                    .because(format!("it records {balance}"))
                    .singular()
            });
        }
        None => {
            to.line("write-down").line("record");
            to.decision(|| format!("{me} records its balance, {balance}, and no payments in flight."));
            to.outcome(Rank::Step, topic, || {
                records().because("its balance only").or_they("their balances only")
            });
        }
    }
}

/// The facts of starts, channels and clients.
pub(super) enum NodeFact {
    Starts,
    StaysOut,
    DoesNothing,
    ReceivesInOrder,
    Asks { server: NodeId },
    Learns { total: Total },
}

impl Fact<Bank> for NodeFact {
    fn tell(self, to: &mut Teller<'_, Bank>) {
        let me = to.me();
        match self {
            Self::Starts => _ = to.line("first-start"),
            Self::StaysOut => {
                let lost = if me.is_client() { "its channels" } else { "its balance and its channels" };
                to.line("stay-out");
                to.decision(|| format!("{me} has lost {lost} in the crash, and takes no further part."));
                to.outcome(Rank::Turn, "restart", || {
                    Phrase::new(me, "stays", "out")
                        .because("it has lost its channels")
                        .or_they("they have lost their channels")
                });
            }
            Self::DoesNothing => {
                to.decision(|| format!("{me} does nothing: it has taken no part since its crash."));
            }
            Self::ReceivesInOrder => _ = to.line("fifo"),
            Self::Asks { server } => {
                to.decision(|| format!("{me} asks {server} to take a snapshot."));
            }
            Self::Learns { total } => {
                to.decision(|| format!("{me} learns that the snapshot counts {total}."));
            }
        }
    }
}
