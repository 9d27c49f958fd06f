//! The consistency map: which model implies which, what each forbids, and which stay available during a partition.
//!
//! Models and arrows are those of the map at jepsen.io/consistency, after Bailis, Davidson, Fekete, Ghodsi, Hellerstein and Stoica, *Highly
//! Available Transactions: Virtues and Limitations* (VLDB 2014), figure 2, and Viotti and Vukolić, *Consistency in Non-Transactional
//! Distributed Storage Systems* (2016). What can be had in a partition, and what stands in the way, is table 3 of the former.
//!
//! [`colours`] puts a report on the map. Not everything is judged of every history; what is known of one model says something of others,
//! along the arrows: what implies them and holds makes them hold, what they imply and is violated makes them violated. `Causal` on the map
//! is causal memory (CM): of the three causal models it alone implies PRAM.

use std::collections::BTreeSet;

use crate::judge::Report;
use crate::model::Model;
use crate::verdict::Verdict;

#[doc(hidden)]
pub use crate::compat::map::*;

/// What a model is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Family {
    /// Transactions, each of several operations on several objects.
    Transactions,
    /// Single operations on single objects.
    Objects,
    /// Both at once.
    Both,
}

/// Whether a system can keep a model and still answer while its network is cut.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Availability {
    /// Every server that a client can reach can answer it.
    Total,
    /// Every server can, as long as its clients stay with it.
    Sticky,
    /// Some servers must refuse or wait.
    Unavailable,
}

/// What a model asks for that cannot be had during a partition: the marks in table 3 of Bailis et al. 2014.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Obstacle {
    /// No update may be lost. Two sides that update the same thing do not know of each other.
    LostUpdate,
    /// No write skew. Two sides that each read what the other changes do not know of each other.
    WriteSkew,
    /// Reads must be recent. A side that is cut off does not know whether what it has is still the newest.
    Recency,
}

/// A model on the map.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Node {
    /// Which it is.
    pub model: Model,
    /// Its name, as people write it.
    pub name: &'static str,
    /// What it is about.
    pub family: Family,
    /// What it implies directly: whatever is as this model allows is as these allow.
    pub implies: &'static [Model],
    /// What may not happen, in a sentence.
    pub forbids: &'static str,
    /// The names in the literature of what it forbids and those that it implies need not. Transactions: Adya 1999 and Bailis et al. 2014;
    /// clients' sessions: the latter; causal: Bouajjani et al. 2017.
    pub phenomena: &'static [&'static str],
    /// Whether it can be had during a partition.
    pub availability: Availability,
    /// What stands in the way, if it cannot.
    pub obstacles: &'static [Obstacle],
    /// Why it can or cannot, in a sentence.
    pub why: &'static str,
    /// Where its middle is on the map: from the left, where models side by side are 2 apart, from 1 to [`WIDTH`] - 1, and from the top, where
    /// the strongest is in row 0 and the last row is [`HEIGHT`] - 1.
    pub at: (u8, u8),
}

/// How wide the map is, in halves of a model's place.
pub const WIDTH: u8 = 14;
/// How many rows the map has.
pub const HEIGHT: u8 = 6;

use Availability::{Sticky, Total, Unavailable};
use Obstacle::{LostUpdate, Recency, WriteSkew};

/// The map, the strongest model first: each stands before those that it implies.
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

/// What else follows from the definitions that histories are judged by, of models that are not on the map. The one order of writes that
/// explains a history under CCv keeps all four session guarantees for everybody. Transactions: what each level forbids (Adya 1999, and
/// [`crate::transactions`]), and more of time is a stronger level.
const BESIDE: &[(Model, Model)] = &[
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

/// Every direct implication that is known, on the map and beside it.
pub fn implications() -> impl Iterator<Item = (Model, Model)> {
    let on_map = MAP.iter().flat_map(|node| node.implies.iter().map(|&weaker| (node.model, weaker)));
    on_map.chain(BESIDE.iter().copied())
}

/// What is known of a model on the map.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Colour {
    /// Green: the history is as it allows.
    Holds,
    /// Red: it is not.
    Violated,
    /// Neither was found, nor follows from what was.
    Unknown,
}

/// A model on the map with what a report says of it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ColouredNode {
    /// The model.
    pub node: &'static Node,
    /// What is known of it.
    pub colour: Colour,
    /// Whose verdict says so: its own, or that of another from which it follows.
    pub because: Option<Model>,
}

/// Puts a report on the map, in the order of [`MAP`].
pub fn colours(report: &Report) -> Vec<ColouredNode> {
    let judged = |model: Model, wanted: bool| {
        let verdict = |verdict: &Verdict| verdict.holds() == Some(wanted);
        report.verdicts.iter().any(|(other, found)| *other == model && verdict(found))
    };
    let of = |node: &'static Node| {
        let stronger = || reached(node.model, |(strong, weak)| (weak, strong));
        let weaker = || reached(node.model, |implied| implied);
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

/// Whether every history that one model allows is allowed by another.
pub(crate) fn implies(strong: Model, weak: Model) -> bool {
    strong == weak || implications().any(|(from, to)| from == strong && implies(to, weak))
}

/// A model, and all that implications lead to from it, the nearest first.
fn reached(model: Model, way: impl Fn((Model, Model)) -> (Model, Model)) -> Vec<Model> {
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
