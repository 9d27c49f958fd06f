//! Interval tree clocks (Almeida, Baquero and Fonte, *Interval Tree Clocks: A Logical Clock for Dynamic Systems*,
//! OPODIS 2008): a logical clock for processes that join and leave, without global IDs.
//!
//! The live processes partition the interval from 0 to 1. A [`Stamp`] consists of an [`Id`], the part that a process
//! owns, and [`Events`], a counter for each point of the interval. An event raises the counter somewhere in the
//! process's own part, so stamps compare pointwise. A fork splits a part in two, and a join merges two parts.
//!
//! Trees are immutable and shared, so clones are cheap. They are kept in normal form (§5.2), so equal values have equal
//! trees. Operations are recursive, and each unjoined fork can add a level: a program that keeps forking must limit
//! [`Id::depth`].

use std::fmt;
use std::sync::Arc;

use super::Relation;

/// The part of an interval that a process owns: none, all, or a part of each half.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Id {
    Zero,
    One,
    /// The left and right halves. Never both `Zero` or both `One`.
    Halves(Arc<(Id, Id)>),
}

impl Id {
    fn halves(left: Id, right: Id) -> Id {
        match (&left, &right) {
            (Id::Zero, Id::Zero) => Id::Zero,
            (Id::One, Id::One) => Id::One,
            _ => Id::Halves(Arc::new((left, right))),
        }
    }

    /// Splits the identity into two disjoint parts, both non-empty unless it is `Zero` (§5.3.2).
    fn split(&self) -> (Id, Id) {
        match self {
            Id::Zero => (Id::Zero, Id::Zero),
            Id::One => (Id::halves(Id::One, Id::Zero), Id::halves(Id::Zero, Id::One)),
            Id::Halves(halves) => match &**halves {
                (Id::Zero, right) => {
                    let (one, other) = right.split();
                    (Id::halves(Id::Zero, one), Id::halves(Id::Zero, other))
                }
                (left, Id::Zero) => {
                    let (one, other) = left.split();
                    (Id::halves(one, Id::Zero), Id::halves(other, Id::Zero))
                }
                (left, right) => (Id::halves(left.clone(), Id::Zero), Id::halves(Id::Zero, right.clone())),
            },
        }
    }

    /// The union of two identities (§5.3.3). Tolerates overlap, which live stamps from one seed never have.
    fn sum(&self, other: &Id) -> Id {
        match (self, other) {
            (Id::Zero, id) | (id, Id::Zero) => id.clone(),
            (Id::One, _) | (_, Id::One) => Id::One,
            (Id::Halves(one), Id::Halves(two)) => Id::halves(one.0.sum(&two.0), one.1.sum(&two.1)),
        }
    }

    /// Whether the identities share a point. Never true for two live processes.
    pub fn overlaps(&self, other: &Id) -> bool {
        match (self, other) {
            (Id::Zero, _) | (_, Id::Zero) => false,
            (Id::One, _) | (_, Id::One) => true,
            (Id::Halves(one), Id::Halves(two)) => one.0.overlaps(&two.0) || one.1.overlaps(&two.1),
        }
    }

    pub fn depth(&self) -> u32 {
        match self {
            Id::Zero | Id::One => 0,
            Id::Halves(halves) => 1 + halves.0.depth().max(halves.1.depth()),
        }
    }

    /// The number of leaves.
    pub fn size(&self) -> u32 {
        match self {
            Id::Zero | Id::One => 1,
            Id::Halves(halves) => halves.0.size() + halves.1.size(),
        }
    }

    /// Whether the tree is in normal form (§5.2).
    pub fn is_normal(&self) -> bool {
        match self {
            Id::Zero | Id::One => true,
            Id::Halves(halves) => {
                !matches!(**halves, (Id::Zero, Id::Zero) | (Id::One, Id::One))
                    && halves.0.is_normal()
                    && halves.1.is_normal()
            }
        }
    }
}

/// The event tree: a counter for each point of the interval.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Events {
    /// A constant count over the whole interval.
    Flat(u32),
    /// A base count, plus additions for the left and right halves. In normal form, one half has a minimum of 0.
    Raised(u32, Arc<(Events, Events)>),
}

impl Events {
    /// Builds a node from a base count and two halves, in normal form.
    fn raised(base: u32, left: Events, right: Events) -> Events {
        if let (Events::Flat(one), Events::Flat(other)) = (&left, &right)
            && one == other
        {
            return Events::Flat(base + one);
        }
        let least = left.base().min(right.base());
        Events::Raised(base + least, Arc::new((left.sink(least), right.sink(least))))
    }

    /// The root's count, which in normal form is the minimum over the whole interval.
    fn base(&self) -> u32 {
        match self {
            Events::Flat(base) | Events::Raised(base, _) => *base,
        }
    }

    fn top(&self) -> u32 {
        match self {
            Events::Flat(count) => *count,
            Events::Raised(base, halves) => base + halves.0.top().max(halves.1.top()),
        }
    }

    fn lift(&self, by: u32) -> Events {
        match self {
            Events::Flat(base) => Events::Flat(base + by),
            Events::Raised(base, halves) => Events::Raised(base + by, Arc::clone(halves)),
        }
    }

    fn sink(&self, by: u32) -> Events {
        match self {
            Events::Flat(base) => Events::Flat(base - by),
            Events::Raised(base, halves) => Events::Raised(base - by, Arc::clone(halves)),
        }
    }

    /// The two halves, relative to the base count.
    fn halves(&self) -> (Events, Events) {
        match self {
            Events::Flat(_) => (Events::Flat(0), Events::Flat(0)),
            Events::Raised(_, halves) => (**halves).clone(),
        }
    }

    /// Whether this count is at most `other`'s at every point of the interval (§5.3.1).
    pub fn leq(&self, other: &Events) -> bool {
        self.leq_above(0, other, 0)
    }

    fn leq_above(&self, mine: u32, other: &Events, its: u32) -> bool {
        if mine + self.base() > its + other.base() {
            return false;
        }
        match (self, other) {
            (Events::Flat(_), _) => true,
            (Events::Raised(base, halves), Events::Flat(count)) => {
                let low = |half: &Events| half.leq_above(mine + base, &Events::Flat(*count), its);
                low(&halves.0) && low(&halves.1)
            }
            (Events::Raised(base, halves), Events::Raised(other_base, others)) => {
                let (mine, its) = (mine + base, its + other_base);
                (mine <= its && Arc::ptr_eq(halves, others))
                    || (halves.0.leq_above(mine, &others.0, its) && halves.1.leq_above(mine, &others.1, its))
            }
        }
    }

    /// The higher count at each point (§5.3.3).
    fn join(&self, other: &Events) -> Events {
        match (self, other) {
            (Events::Flat(one), Events::Flat(two)) => Events::Flat(*one.max(two)),
            (Events::Raised(one, halves), Events::Raised(two, others)) if Arc::ptr_eq(halves, others) => {
                Events::Raised(*one.max(two), Arc::clone(halves))
            }
            _ => {
                let (low, high) = if self.base() <= other.base() { (self, other) } else { (other, self) };
                let by = high.base() - low.base();
                let ((left, right), (others_left, others_right)) = (low.halves(), high.halves());
                Events::raised(
                    low.base(),
                    left.join(&others_left.lift(by)),
                    right.join(&others_right.lift(by)),
                )
            }
        }
    }

    /// Simplifies the tree by raising counts within `id`, never above the existing maximum (§5.3.4, `fill`).
    fn fill(&self, id: &Id) -> Events {
        match (id, self) {
            (Id::One, _) => Events::Flat(self.top()),
            (Id::Zero, _) | (_, Events::Flat(_)) => self.clone(),
            (Id::Halves(ids), Events::Raised(base, halves)) => match &**ids {
                (Id::One, right) => {
                    let right = halves.1.fill(right);
                    Events::raised(*base, Events::Flat(halves.0.top().max(right.base())), right)
                }
                (left, Id::One) => {
                    let left = halves.0.fill(left);
                    let low = left.base();
                    Events::raised(*base, left, Events::Flat(halves.1.top().max(low)))
                }
                (left, right) => Events::raised(*base, halves.0.fill(left), halves.1.fill(right)),
            },
        }
    }

    /// Increments the count somewhere within `id`, where the tree grows least (§5.3.4, `grow`). `None` if `id` is
    /// `Zero`.
    fn grow(&self, id: &Id) -> Option<(Events, Cost)> {
        match (id, self) {
            (Id::Zero, _) => None,
            // `fill` has run before, so a fully owned subtree is flat.
            (Id::One, _) => Some((Events::Flat(self.top() + 1), Cost::default())),
            (Id::Halves(ids), _) => {
                let (left, right) = self.halves();
                let on_the_left = left.grow(&ids.0);
                let on_the_right = right.grow(&ids.1);
                let (left, right, cost) = match (on_the_left, on_the_right) {
                    (Some((left, cost)), None) => (left, right, cost),
                    (Some((left, cost)), Some((_, other))) if cost < other => (left, right, cost),
                    (_, Some((right, cost))) => (left, right, cost),
                    (None, None) => return None,
                };
                let split = u32::from(matches!(self, Events::Flat(_)));
                let cost = Cost { splits: cost.splits + split, depth: cost.depth + 1 };
                Some((Events::raised(self.base(), left, right), cost))
            }
        }
    }

    /// The number of tree nodes.
    pub fn size(&self) -> u32 {
        match self {
            Events::Flat(_) => 1,
            Events::Raised(_, halves) => 1 + halves.0.size() + halves.1.size(),
        }
    }

    /// Whether the tree is in normal form (§5.2).
    pub fn is_normal(&self) -> bool {
        match self {
            Events::Flat(_) => true,
            Events::Raised(_, halves) => {
                let (left, right) = &**halves;
                let flat = matches!((left, right), (Events::Flat(_), Events::Flat(_))) && left == right;
                !flat && left.base().min(right.base()) == 0 && left.is_normal() && right.is_normal()
            }
        }
    }
}

/// The cost of `grow`, ordered first by the number of leaves split (the paper's large constant N), then by depth.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Cost {
    splits: u32,
    depth: u32,
}

/// A process's identity and the events that it knows.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Stamp {
    id: Id,
    events: Events,
}

impl Stamp {
    /// The initial stamp, which owns the whole interval and has no events.
    pub const fn seed() -> Stamp {
        Stamp { id: Id::One, events: Events::Flat(0) }
    }

    pub fn id(&self) -> &Id {
        &self.id
    }

    pub fn events(&self) -> &Events {
        &self.events
    }

    /// Whether the stamp has no identity, as in a message.
    pub fn is_anonymous(&self) -> bool {
        self.id == Id::Zero
    }

    /// Splits the identity for a new process. Both stamps keep the same events.
    pub fn fork(&self) -> (Stamp, Stamp) {
        let (one, other) = self.id.split();
        let with = |id| Stamp { id, events: self.events.clone() };
        (with(one), with(other))
    }

    /// Returns an anonymous copy to send in a message.
    pub fn peek(&self) -> Stamp {
        Stamp { id: Id::Zero, events: self.events.clone() }
    }

    /// Records a new local event. An anonymous stamp cannot record events, and is returned unchanged.
    pub fn event(&self) -> Stamp {
        let filled = self.events.fill(&self.id);
        let events = if filled == self.events {
            self.events.grow(&self.id).map_or(filled, |(grown, _)| grown)
        } else {
            filled
        };
        Stamp { id: self.id.clone(), events }
    }

    /// Merges identities and events: used to receive a message, or to take over from a process that leaves.
    pub fn join(&self, other: &Stamp) -> Stamp {
        Stamp { id: self.id.sum(&other.id), events: self.events.join(&other.events) }
    }

    /// Whether `other` includes all events of this stamp.
    pub fn leq(&self, other: &Stamp) -> bool {
        self.events.leq(&other.events)
    }

    pub fn compare(&self, other: &Stamp) -> Relation {
        Relation::of(self.leq(other), other.leq(self))
    }

    /// The number of integers in the stamp's written form.
    pub fn size(&self) -> u32 {
        self.id.size() + self.events.size()
    }

    /// Whether both trees are in normal form. True of every stamp that this module returns.
    pub fn is_normal(&self) -> bool {
        self.id.is_normal() && self.events.is_normal()
    }
}

// `Display` and `Debug` use the paper's notation. An ID is `0`, `1` or `(left,right)`, an event tree is `n` or
// `(n,left,right)`, and a stamp is `(id,events)`.

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Id::Zero => f.write_str("0"),
            Id::One => f.write_str("1"),
            Id::Halves(halves) => write!(f, "({},{})", halves.0, halves.1),
        }
    }
}

impl fmt::Display for Events {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Events::Flat(count) => write!(f, "{count}"),
            Events::Raised(base, halves) => write!(f, "({base},{},{})", halves.0, halves.1),
        }
    }
}

impl fmt::Display for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "({},{})", self.id, self.events)
    }
}

impl fmt::Debug for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Debug for Events {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Debug for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
