//! The consistency map: which model implies which, what each forbids, and which stay available during a partition.
//!
//! Models and arrows follow the map at jepsen.io/consistency, after Bailis, Davidson, Fekete, Ghodsi, Hellerstein and
//! Stoica, *Highly Available Transactions: Virtues and Limitations* (VLDB 2014), figure 2, and Viotti and Vukolić,
//! *Consistency in Non-Transactional Distributed Storage Systems* (2016). Availability and its obstacles follow table 3
//! of Bailis et al.
//!
//! [`colours`] projects a report onto the map. Verdicts propagate to unchecked models: a model holds if a stronger one
//! holds, and is violated if a weaker one is violated. `Causal` on the map is causal memory (CM), the only one of the
//! three causal models that implies PRAM.

use std::collections::BTreeSet;

use crate::judge::Report;
use crate::model::Model;
use crate::verdict::Verdict;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Family {
    /// Transactions, each of several operations on several objects.
    Transactions,
    /// Single operations on single objects.
    Objects,
    Both,
}

/// Whether a system can guarantee a model and still respond during a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Availability {
    /// Every reachable server can respond.
    Total,
    /// Every server can respond, as long as clients do not switch servers.
    Sticky,
    /// Some servers must refuse or wait.
    Unavailable,
}

/// A guarantee that is unachievable during a partition (the marks in table 3 of Bailis et al. 2014).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Obstacle {
    /// Preventing lost updates: both sides of a partition may update the same item without noticing.
    LostUpdate,
    /// Preventing write skew: each side of a partition may change an item that the other side reads.
    WriteSkew,
    /// Recent reads: an isolated side cannot know whether its data is still current.
    Recency,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Node {
    pub model: Model,
    pub name: &'static str,
    pub family: Family,
    /// The weaker models that this one directly implies.
    pub implies: &'static [Model],
    pub forbids: &'static str,
    /// The anomalies that this model forbids and weaker ones may allow. The names are from Adya 1999 (transactions),
    /// Bailis et al. 2014 (transactions and sessions) and Bouajjani et al. 2017 (causal models).
    pub phenomena: &'static [&'static str],
    pub availability: Availability,
    pub obstacles: &'static [Obstacle],
    pub why: &'static str,
    /// The (column, row) of the node's centre. Columns run from 1 to [`WIDTH`] - 1, with neighbours 2 apart. Rows run
    /// from 0 (the strongest model) to [`HEIGHT`] - 1.
    pub at: (u8, u8),
}

/// The width of the map in columns. A model occupies two columns.
pub const WIDTH: u8 = 14;
pub const HEIGHT: u8 = 6;

use Availability::{Sticky, Total, Unavailable};
use Obstacle::{LostUpdate, Recency, WriteSkew};

/// The models on the map, strongest first: each precedes the models that it implies.
pub const MAP: &[Node] = &[
    Node {
        model: Model::StrictSerializable,
        name: "Strict serializable",
        family: Family::Both,
        implies: &[Model::Serializable, Model::Linearizable],
        forbids: "No transaction may miss what had been committed before it began.",
        phenomena: &["G1c-realtime", "G2-realtime"],
        availability: Unavailable,
        obstacles: &[LostUpdate, WriteSkew, Recency],
        why: "A side that is cut off knows neither what the other side changes nor whether what it has is still the newest.",
        at: (5, 0),
    },
    Node {
        model: Model::Serializable,
        name: "Serializable",
        family: Family::Transactions,
        implies: &[Model::RepeatableRead, Model::SnapshotIsolation],
        forbids: "Transactions may not do together what they could not have done one after another, in any order.",
        phenomena: &["G2"],
        availability: Unavailable,
        obstacles: &[LostUpdate, WriteSkew],
        why: "Two doctors on two sides each see that the other is on call, and both go home: neither side can know.",
        at: (2, 1),
    },
    Node {
        model: Model::Linearizable,
        name: "Linearizable",
        family: Family::Objects,
        implies: &[Model::Sequential],
        forbids: "Nobody may read an old value after the write of a newer one has ended, or after anybody has read that.",
        phenomena: &[],
        availability: Unavailable,
        obstacles: &[Recency],
        why: "A side that is cut off does not know whether what it has is still the newest.",
        at: (8, 1),
    },
    Node {
        model: Model::RepeatableRead,
        name: "Repeatable read",
        family: Family::Transactions,
        implies: &[Model::MonotonicAtomicView, Model::CursorStability],
        forbids: "What a transaction has read may not be changed by another before it is done, unless one could have come after the other.",
        phenomena: &["G2-item", "write-skew"],
        availability: Unavailable,
        obstacles: &[LostUpdate, WriteSkew],
        why: "Nobody can keep the other side from changing what was read on this one.",
        at: (1, 2),
    },
    Node {
        model: Model::SnapshotIsolation,
        name: "Snapshot isolation",
        family: Family::Transactions,
        implies: &[Model::MonotonicAtomicView],
        forbids: "A transaction may not see things as they were at different moments, and of two that change the same thing at once, one must fail.",
        phenomena: &["G-single", "lost-update"],
        availability: Unavailable,
        obstacles: &[LostUpdate],
        why: "Two sides that change the same thing at once do not know that one of them must fail.",
        at: (3, 2),
    },
    Node {
        model: Model::Sequential,
        name: "Sequential",
        family: Family::Objects,
        implies: &[Model::CausalMemory],
        forbids: "Clients may not disagree about the order in which things happened, however long ago that was.",
        phenomena: &[],
        availability: Unavailable,
        obstacles: &[],
        why: "If two clients on two sides each write something and then look for what the other wrote, both find nothing: one of them must have come first.",
        at: (8, 2),
    },
    Node {
        model: Model::CursorStability,
        name: "Cursor stability",
        family: Family::Transactions,
        implies: &[Model::ReadCommitted],
        forbids: "Of two transactions that read a value and write what follows from it, neither may undo the other's work unseen.",
        phenomena: &["G-cursor", "lost-update"],
        availability: Unavailable,
        obstacles: &[LostUpdate],
        why: "Two sides that each add to the same balance do not know of each other, and one sum is lost.",
        at: (1, 3),
    },
    Node {
        model: Model::MonotonicAtomicView,
        name: "Monotonic atomic view",
        family: Family::Transactions,
        implies: &[Model::ReadCommitted],
        forbids: "A reader that has seen one effect of a transaction may not miss the others after that.",
        phenomena: &["OTV"],
        availability: Total,
        obstacles: &[],
        why: "A server can keep a transaction's writes back until it has them all.",
        at: (3, 3),
    },
    Node {
        model: Model::CausalMemory,
        name: "Causal",
        family: Family::Objects,
        implies: &[Model::WritesFollowReads, Model::Pram],
        forbids: "Nobody may see the answer before the question.",
        phenomena: &[
            "CyclicCO",
            "WriteCOInitRead",
            "ThinAirRead",
            "WriteCORead",
            "WriteHBInitRead",
            "CyclicHB",
        ],
        availability: Sticky,
        obstacles: &[],
        why: "A server can keep a write back until it has what came before it; but its clients must stay, or find one that knows as much.",
        at: (8, 3),
    },
    Node {
        model: Model::ReadCommitted,
        name: "Read committed",
        family: Family::Transactions,
        implies: &[Model::ReadUncommitted],
        forbids: "Nobody may read what was taken back, or what a transaction wrote only on its way.",
        phenomena: &["G1a", "G1b", "G1c"],
        availability: Total,
        obstacles: &[],
        why: "A server can keep what a transaction writes to itself until it is committed.",
        at: (2, 4),
    },
    Node {
        model: Model::Pram,
        name: "PRAM",
        family: Family::Objects,
        implies: &[Model::MonotonicReads, Model::MonotonicWrites, Model::ReadYourWrites],
        forbids: "Nobody may see what one client wrote in another order than that in which it wrote it.",
        phenomena: &[],
        availability: Sticky,
        obstacles: &[],
        why: "A client must stay with a server that knows what it did.",
        at: (10, 4),
    },
    Node {
        model: Model::ReadUncommitted,
        name: "Read uncommitted",
        family: Family::Transactions,
        implies: &[],
        forbids: "Two transactions that write the same things may not each end up with a part of them.",
        phenomena: &["G0"],
        availability: Total,
        obstacles: &[],
        why: "Servers only have to put writes in the same order, which a time on each of them gives.",
        at: (2, 5),
    },
    Node {
        model: Model::WritesFollowReads,
        name: "Writes follow reads",
        family: Family::Objects,
        implies: &[],
        forbids: "What a client wrote after it had read something may not come before what it had read.",
        phenomena: &["MRWD"],
        availability: Total,
        obstacles: &[],
        why: "A server can keep a write back until it has what its client had read.",
        at: (6, 5),
    },
    Node {
        model: Model::MonotonicReads,
        name: "Monotonic reads",
        family: Family::Objects,
        implies: &[],
        forbids: "What a client has read once, its later reads may not forget.",
        phenomena: &["N-MR"],
        availability: Total,
        obstacles: &[],
        why: "Servers can show a write only once all of them have it.",
        at: (8, 5),
    },
    Node {
        model: Model::MonotonicWrites,
        name: "Monotonic writes",
        family: Family::Objects,
        implies: &[],
        forbids: "A client's writes may not take effect in another order than that in which it made them.",
        phenomena: &["N-MW"],
        availability: Total,
        obstacles: &[],
        why: "A server can keep a write back until it has its client's earlier ones.",
        at: (10, 5),
    },
    Node {
        model: Model::ReadYourWrites,
        name: "Read your writes",
        family: Family::Objects,
        implies: &[],
        forbids: "A client may not miss what it wrote itself.",
        phenomena: &["MYR"],
        availability: Sticky,
        obstacles: &[],
        why: "A client that must go to a server on the other side does not find there what it wrote on this one.",
        at: (12, 5),
    },
];

/// The (stronger, weaker) implications that involve models not on the map.
///
/// CCv implies all four session guarantees, because its single write order satisfies them for every client. Isolation
/// levels are ordered by the phenomena that they forbid (Adya 1999, and [`crate::transactions`]); adding session or
/// real-time order strengthens a level.
const OFF_MAP_IMPLICATIONS: &[(Model, Model)] = &[
    (Model::Sequential, Model::CausalConvergence),
    (Model::CausalMemory, Model::Causal),
    (Model::CausalConvergence, Model::Causal),
    (Model::CausalConvergence, Model::MrMwRywWfr),
    (Model::Causal, Model::WritesFollowReads),
    (Model::Causal, Model::MonotonicWrites),
    (Model::Pram, Model::MrMwRyw),
    (Model::MrMwRywWfr, Model::MrMwRyw),
    (Model::MrMwRywWfr, Model::MrWfr),
    (Model::MrMwRyw, Model::MrMw),
    (Model::MrMwRyw, Model::ReadYourWrites),
    (Model::MrMw, Model::MonotonicReads),
    (Model::MrMw, Model::MonotonicWrites),
    (Model::MrWfr, Model::MonotonicReads),
    (Model::MrWfr, Model::WritesFollowReads),
    (Model::StrictSerializable, Model::StrongSessionSerializable),
    (Model::StrictSerializable, Model::StrongSnapshotIsolation),
    (Model::StrongSessionSerializable, Model::Serializable),
    (Model::StrongSessionSerializable, Model::StrongSessionSnapshotIsolation),
    (Model::StrongSnapshotIsolation, Model::StrongSessionSnapshotIsolation),
    (Model::StrongSessionSnapshotIsolation, Model::SnapshotIsolation),
    (Model::StrongSessionSnapshotIsolation, Model::StrongSessionReadCommitted),
    (Model::StrongSessionReadCommitted, Model::ReadCommitted),
    (Model::SnapshotIsolation, Model::ConsistentView),
    (Model::ConsistentView, Model::CursorStability),
];

/// Returns every direct implication as (stronger, weaker), including models that are not on the map.
pub fn implications() -> impl Iterator<Item = (Model, Model)> {
    let on_map = MAP.iter().flat_map(|node| node.implies.iter().map(|&weaker| (node.model, weaker)));
    on_map.chain(OFF_MAP_IMPLICATIONS.iter().copied())
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Colour {
    Holds,
    Violated,
    /// The report neither contains nor implies a verdict.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ColouredNode {
    pub node: &'static Node,
    pub colour: Colour,
    /// The model whose verdict determines the colour: this model, or one related by implication.
    pub because: Option<Model>,
}

/// Returns the status of each model according to a report, in the order of [`MAP`].
pub fn colours(report: &Report) -> Vec<ColouredNode> {
    let judged = |model: Model, wanted: bool| {
        let verdict = |verdict: &Verdict| verdict.holds() == Some(wanted);
        report.verdicts.iter().any(|(other, found)| *other == model && verdict(found))
    };
    let of = |node: &'static Node| {
        let stronger = || reachable_models(node.model, |(strong, weak)| (weak, strong));
        let weaker = || reachable_models(node.model, |implied| implied);
        let holds = stronger().into_iter().find(|&model| judged(model, true)).map(|by| (Colour::Holds, by));
        let violated =
            || weaker().into_iter().find(|&model| judged(model, false)).map(|by| (Colour::Violated, by));
        match holds.or_else(violated) {
            Some((colour, by)) => ColouredNode { node, colour, because: Some(by) },
            None => ColouredNode { node, colour: Colour::Unknown, because: None },
        }
    };
    MAP.iter().map(of).collect()
}

/// Returns whether `weak` allows every history that `strong` allows.
pub(crate) fn implies(strong: Model, weak: Model) -> bool {
    strong == weak || implications().any(|(from, to)| from == strong && implies(to, weak))
}

/// Returns `model` and all models reachable from it by implications, nearest first. `way` sets the direction of each
/// edge.
fn reachable_models(model: Model, way: impl Fn((Model, Model)) -> (Model, Model)) -> Vec<Model> {
    let mut found = vec![model];
    let mut met = BTreeSet::from([model]);
    let mut at = 0;
    while let Some(&from) = found.get(at) {
        at += 1;
        let next = implications().map(&way).filter(|&(start, _)| start == from).map(|(_, end)| end);
        found.extend(next.filter(|&end| met.insert(end)));
    }
    found
}
