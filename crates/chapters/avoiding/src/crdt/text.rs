//! Collaborative text: a sequence of characters whose order is the same on all replicas.
//!
//! Each character has a permanent ID and a position that its author assigned. An erased character stays as a tombstone,
//! because concurrent insertions may refer to it. There are three ways to assign positions:
//!
//! - `rga`: a character is anchored after another, and the newest sibling comes first (Roh, Jeon, Kim and Lee,
//!   *Replicated abstract data types*, 2011). Words typed concurrently and backwards at one position interleave.
//! - `logoot`: a character has a fractional position between those of its neighbours (Weiss, Urso and Molli, *Logoot*,
//!   2009). Words typed concurrently at one position interleave (Kleppmann, Gomes, Mulligan and Beresford,
//!   *Interleaving anomalies in collaborative text editors*, 2019).
//! - `fugue`: a character is a left or right child of another in a tree, which avoids interleaving (Weidner and
//!   Kleppmann, *The Art of the Fugue*, 2023).

use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::causality::stamp::version::Dot;
use lightcone_sim::sorted::{Map, Set, sort};

use super::data::Type;

/// Identifies a character by the update that inserted it and its offset in that update.
pub type Id = (Dot, u32);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Text {
    letters: Map<Id, Letter>,
    /// The erased characters, each with an update that erased it.
    erased: Map<Id, Dot>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Letter {
    what: char,
    place: Place,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Place {
    /// RGA: the preceding character (`None` at the start) and a Lamport timestamp. Among siblings, the newest comes
    /// first.
    After(Option<Id>, u64),
    /// Fugue: the parent character (`None` for the root), and whether this is its left or right child.
    Beside(Option<Id>, Side),
    /// Logoot: the positions of the two neighbours. In a stored letter, the first path is the letter's own position.
    Between(Path, Path),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Side {
    Left,
    Right,
}

/// A Logoot position: a fraction with any number of digits. Each digit is tagged with its replica and update number, so
/// positions are unique.
pub type Path = Vec<(u32, NodeId, u32)>;

/// Maps a parent and a side to the child characters, each with its sort key.
type Children = Map<(Option<Id>, Side), Vec<(u64, Id)>>;

/// The radix of a `Path`'s digits.
const BASE: u32 = 1 << 16;

/// Returns a position between `left` and `right`. An empty path means no bound on that side.
fn between(left: &Path, right: &Path, by: Dot) -> Path {
    let (mut path, mut right) = (Path::new(), Some(right).filter(|right| !right.is_empty()));
    for index in 0.. {
        let low = left.get(index).copied();
        let high = right.and_then(|right| right.get(index)).copied();
        let (least, most) = (low.map_or(0, |low| low.0), high.map_or(BASE, |high| high.0));
        if most > least + 1 {
            path.push((least + 1, by.by, by.count as u32));
            break;
        }
        // No gap at this digit, so go one digit deeper. Once the prefix is less than `right`, that bound no longer
        // applies.
        let digit = low.or(high.filter(|high| high.0 == least)).unwrap_or((least, by.by, by.count as u32));
        path.push(digit);
        right = right.filter(|_| Some(digit) == high);
    }
    path
}

impl Text {
    /// The number of stored characters plus the number of erasures.
    pub fn size(&self) -> usize {
        self.letters.len() + self.erased.len()
    }

    /// Returns all characters in document order, including erased ones.
    fn order(&self) -> Vec<Id> {
        let mut numbered: Vec<(&Path, Id)> = Vec::new();
        let mut beside: Children = Map::new();
        for (id, letter) in &self.letters {
            match &letter.place {
                Place::Between(path, _) => numbered.push((path, *id)),
                // Invert the timestamp so that the newest sorts first.
                Place::After(other, time) => {
                    beside.or_default((*other, Side::Right)).push((u64::MAX - time, *id));
                }
                Place::Beside(other, side) => beside.or_default((*other, *side)).push((0, *id)),
            }
        }
        numbered.sort();
        let mut order = numbered.into_iter().map(|(_, id)| id).collect_vec();
        // In-order traversal. On the stack, `true` means emit the character, and `false` means expand its children.
        let mut next: Vec<(Option<Id>, bool)> = vec![(None, false)];
        while let Some((id, itself)) = next.pop() {
            if itself {
                order.extend(id);
                continue;
            }
            let mut on = |side| {
                let mut found = beside.remove(&(id, side)).unwrap_or_default();
                sort(&mut found);
                found.into_iter().rev().map(|(_, id)| (Some(id), false)).collect_vec()
            };
            let (left, right) = (on(Side::Left), on(Side::Right));
            next.extend(right);
            next.extend(id.map(|id| (Some(id), true)));
            next.extend(left);
        }
        order
    }

    fn shown(&self) -> Vec<Id> {
        let mut order = self.order();
        order.retain(|id| !self.erased.contains_key(id));
        order
    }

    pub fn read(&self) -> String {
        self.shown().iter().filter_map(|id| self.letters.get(id)).map(|letter| letter.what).collect()
    }

    /// Returns the position for an insertion before the visible character at `index`.
    pub(crate) fn place(&self, kind: Type, index: usize) -> Place {
        let (order, shown) = (self.order(), self.shown());
        let left = index.min(shown.len()).checked_sub(1).and_then(|index| shown.get(index)).copied();
        let after =
            left.and_then(|left| order.iter().position(|id| *id == left)).map_or(0, |place| place + 1);
        let right = order.get(after).copied();
        let path = |id: Option<Id>| match id.and_then(|id| self.letters.get(&id)).map(|letter| &letter.place)
        {
            Some(Place::Between(path, _)) => path.clone(),
            _ => Path::new(),
        };
        match kind {
            Type::Logoot => Place::Between(path(left), path(right)),
            Type::Fugue => {
                let is_right_of = |letter: &Letter| letter.place == Place::Beside(left, Side::Right);
                match right.filter(|_| self.letters.values().any(is_right_of)) {
                    Some(right) => Place::Beside(Some(right), Side::Left),
                    None => Place::Beside(left, Side::Right),
                }
            }
            _ => {
                let time = |letter: &Letter| if let Place::After(_, time) = letter.place { time } else { 0 };
                Place::After(left, self.letters.values().map(time).max().unwrap_or(0) + 1)
            }
        }
    }

    pub(crate) fn letters(&self, index: usize, count: usize) -> Set<Id> {
        self.shown().into_iter().skip(index).take(count).collect()
    }

    /// Inserts `text` at `place`, anchoring each further character after the previous one.
    pub fn insert(&mut self, by: Dot, place: &Place, text: &str) {
        let mut place = match place {
            Place::Between(left, right) => Place::Between(between(left, right, by), right.clone()),
            place => place.clone(),
        };
        for (number, what) in (0..).zip(text.chars()) {
            let id = (by, number);
            self.letters.insert(id, Letter { what, place: place.clone() });
            place = match place {
                Place::After(_, time) => Place::After(Some(id), time + 1),
                Place::Beside(..) => Place::Beside(Some(id), Side::Right),
                Place::Between(path, right) => Place::Between(between(&path, &right, by), right),
            };
        }
    }

    pub(crate) fn erase(&mut self, by: Dot, gone: &Set<Id>) {
        for id in gone {
            self.erased.get_or_insert(*id, by);
        }
    }

    pub(crate) fn merge(&mut self, other: &Text) {
        for (id, letter) in &other.letters {
            self.letters.get_or_insert(*id, letter.clone());
        }
        for (id, by) in &other.erased {
            self.erased.get_or_insert(*id, *by);
        }
    }

    /// Returns the delta: the insertions and erasures of updates that are not in `known`.
    pub(crate) fn since(&self, known: &Set<Dot>) -> Text {
        let letters = self.letters.iter().filter(|((dot, _), _)| !known.contains(dot));
        let erased = self.erased.iter().filter(|(_, dot)| !known.contains(dot));
        Text {
            letters: letters.map(|(id, letter)| (*id, letter.clone())).collect(),
            erased: erased.map(|(id, dot)| (*id, *dot)).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn there_is_always_a_number_in_between() {
        let dot = |node: u16, count| Dot { by: NodeId::server(node), count };
        let mut all = vec![between(&Path::new(), &Path::new(), dot(0, 1))];
        // Insert in turn at the start, at the end, and right after the first element.
        for count in 2..400_u64 {
            let nothing = Path::new();
            let index = match count % 3 {
                0 => 0,
                1 => all.len(),
                _ => 1,
            };
            let left = index.checked_sub(1).map_or(&nothing, |index| &all[index]);
            let right = all.get(index).unwrap_or(&nothing);
            let new = between(left, right, dot((count % 2) as u16, count));
            assert!(*left < new && (right.is_empty() || new < *right), "{left:?} < {new:?} < {right:?}");
            all.insert(index, new);
        }
    }
}
