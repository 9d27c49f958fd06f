//! Text that several people edit: letters, in an order on which all replicas agree.
//!
//! Each letter has a name that never changes, and a place that its author gave it. What is erased keeps its place, because others may
//! have typed beside it. Three ways to give places:
//!
//! - `rga`: a letter stands after another one, and the latest comes first (Roh, Jeon, Kim and Lee, *Replicated abstract data types*,
//!   2011). Two people who type from back to front at one place get their letters mixed.
//! - `logoot`: a letter has a number between those of its neighbours (Weiss, Urso and Molli, *Logoot*, 2009). Two people who type at one
//!   place get their letters mixed (Kleppmann, Gomes, Mulligan and Beresford, *Interleaving anomalies in collaborative text editors*,
//!   2019).
//! - `fugue`: a letter stands to the left or the right of another one, in a tree, so that what was typed together stays together
//!   (Weidner and Kleppmann, *The Art of the Fugue*, 2023).

use itertools::Itertools;
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::{Map, Set, sort};
use lightcone_sim::stamp::version::Dot;

use super::data::Type;

/// A letter's name: the update that typed it, and which of its letters it is.
pub type Id = (Dot, u32);

/// A text with all that was ever in it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Text {
    /// All letters.
    letters: Map<Id, Letter>,
    /// Those that are gone, with an update that erased them.
    erased: Map<Id, Dot>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Letter {
    what: char,
    place: Place,
}

/// Where a letter stands.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Place {
    /// After this letter, or at the beginning. Of several, the one with the latest Lamport time comes first.
    After(Option<Id>, u64),
    /// On this side of that letter; or at the beginning, where there was none.
    Beside(Option<Id>, Side),
    /// Between two numbers.
    Between(Path, Path),
}

/// A side of a letter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Side {
    /// Before it.
    Left,
    /// After it.
    Right,
}

/// A number with as many digits as it needs. Each digit says who made it, so that no two numbers are equal.
pub type Path = Vec<(u32, NodeId, u32)>;

/// Letters by the one beside which they stand, and the side; each with what decides their order.
type Children = Map<(Option<Id>, Side), Vec<(u64, Id)>>;

/// Digits are less than this.
const BASE: u32 = 1 << 16;

/// A number between two others, or beyond the one, or below the other, where they are empty.
fn between(left: &Path, right: &Path, by: Dot) -> Path {
    let (mut path, mut right) = (Path::new(), Some(right).filter(|right| !right.is_empty()));
    for place in 0.. {
        let low = left.get(place).copied();
        let high = right.and_then(|right| right.get(place)).copied();
        let (least, most) = (low.map_or(0, |low| low.0), high.map_or(BASE, |high| high.0));
        if most > least + 1 {
            path.push((least + 1, by.by, by.count as u32));
            break;
        }
        // There is no room at this digit. Once it is below that of the greater number, the next ones may be anything.
        let digit = low.or(high.filter(|high| high.0 == least)).unwrap_or((least, by.by, by.count as u32));
        path.push(digit);
        right = right.filter(|_| Some(digit) == high);
    }
    path
}

impl Text {
    /// How many letters are kept, and how many erasures.
    pub fn size(&self) -> usize {
        self.letters.len() + self.erased.len()
    }

    /// All letters in order, those that are gone included.
    fn order(&self) -> Vec<Id> {
        let mut numbered: Vec<(&Path, Id)> = Vec::new();
        let mut beside: Children = Map::new();
        for (id, letter) in &self.letters {
            match &letter.place {
                Place::Between(path, _) => numbered.push((path, *id)),
                // The latest first.
                Place::After(other, time) => {
                    beside.or_default((*other, Side::Right)).push((u64::MAX - time, *id));
                }
                Place::Beside(other, side) => beside.or_default((*other, *side)).push((0, *id)),
            }
        }
        numbered.sort();
        let mut order = numbered.into_iter().map(|(_, id)| id).collect_vec();
        // Through the tree: what stands to the left of a letter, the letter, and what stands to the right. `true`: the letter itself.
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

    /// What a reader sees, letter by letter.
    fn shown(&self) -> Vec<Id> {
        let mut order = self.order();
        order.retain(|id| !self.erased.contains_key(id));
        order
    }

    /// What a reader sees.
    pub fn read(&self) -> String {
        self.shown().iter().filter_map(|id| self.letters.get(id)).map(|letter| letter.what).collect()
    }

    /// Where something stands that is typed before the letter at an index.
    pub fn place(&self, kind: Type, index: usize) -> Place {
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

    /// The letters from an index on.
    pub fn letters(&self, index: usize, count: usize) -> Set<Id> {
        self.shown().into_iter().skip(index).take(count).collect()
    }

    /// An update types a text at a place. Each letter follows the one before.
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

    /// An update erases letters.
    pub fn erase(&mut self, by: Dot, gone: &Set<Id>) {
        for id in gone {
            self.erased.get_or_insert(*id, by);
        }
    }

    /// Adds all that another replica knows.
    pub fn merge(&mut self, other: &Text) {
        for (id, letter) in &other.letters {
            self.letters.get_or_insert(*id, letter.clone());
        }
        for (id, by) in &other.erased {
            self.erased.get_or_insert(*id, *by);
        }
    }

    /// What other updates than these have typed and erased.
    pub fn since(&self, known: &Set<Dot>) -> Text {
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
        // Always at the beginning, always at the end, and always right after the first.
        for count in 2..400_u64 {
            let nothing = Path::new();
            let place = match count % 3 {
                0 => 0,
                1 => all.len(),
                _ => 1,
            };
            let left = place.checked_sub(1).map_or(&nothing, |place| &all[place]);
            let right = all.get(place).unwrap_or(&nothing);
            let new = between(left, right, dot((count % 2) as u16, count));
            assert!(*left < new && (right.is_empty() || new < *right), "{left:?} < {new:?} < {right:?}");
            all.insert(place, new);
        }
    }
}
