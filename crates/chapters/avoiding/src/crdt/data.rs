//! The data types: how an update changes one, and how two states of one merge.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_sim::ids::NodeId;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::stamp::version::Dot;
use serde::{Deserialize, Serialize};

use super::latest::{Cell, LatestMap};
use super::replica::News;
use super::text::{Id, Place, Text};

/// The types. `Sum`, `LastArrival` and `Mean` are wrong: each breaks one law of merging.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Type {
    /// A set. Of an addition and a removal that did not know each other, the addition wins.
    #[default]
    AddWins,
    /// A set from which an element is removed for ever.
    TwoPhase,
    /// A register that keeps all values of which none replaced another.
    MultiValue,
    /// A register that keeps the latest value.
    LastWriterWins,
    /// Keys with values. Each key is a multi-value register.
    Map,
    /// A number that goes up and down.
    Counter,
    /// A text. A letter stands after another one, and the latest comes first.
    Rga,
    /// A text. A letter has a number between those of its neighbours.
    Logoot,
    /// A text. Text typed together stays together.
    Fugue,
    /// A number. Merging adds both: the same news twice counts twice (not idempotent).
    Sum,
    /// A register. Merging takes the other one's value (not commutative).
    LastArrival,
    /// A number. Merging takes the mean (not associative).
    Mean,
    /// Keys with values. The latest change of a key wins, and a removed key leaves a tombstone.
    LastWriterWinsMap,
}

impl Type {
    /// In words.
    pub fn name(self) -> &'static str {
        match self {
            Type::AddWins | Type::TwoPhase => "a set",
            Type::MultiValue | Type::LastWriterWins | Type::LastArrival => "a register",
            Type::Map | Type::LastWriterWinsMap => "a map",
            Type::Rga | Type::Logoot | Type::Fugue => "a text",
            Type::Counter | Type::Sum | Type::Mean => "a counter",
        }
    }

    /// Whether merging keeps the three laws.
    pub fn is_lawful(self) -> bool {
        !matches!(self, Type::Sum | Type::LastArrival | Type::Mean)
    }
}

/// What an update does, with all that it must say to have the same effect everywhere.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Adds to a number.
    Count(i64),
    /// Writes a register at this time.
    Write(u64, EcoString),
    /// Removes the entries of these updates, and adds one.
    Replace(Set<Dot>, Option<Entry>),
    /// Adds an element.
    Include(EcoString),
    /// Removes an element for ever.
    Exclude(EcoString),
    /// Types a text at a place.
    Type(Place, EcoString),
    /// Erases letters.
    Erase(Set<Id>),
    /// Writes a key at this time, or removes it.
    Set(u64, EcoString, Option<EcoString>),
}

impl Change {
    /// When it was made, where the type asks for that.
    pub fn time_mut(&mut self) -> Option<&mut u64> {
        match self {
            Change::Write(time, _) | Change::Set(time, ..) => Some(time),
            _ => None,
        }
    }
}

/// An element of a set, a value of a register, or a key's value.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Entry {
    /// The element or key; empty in a register.
    pub key: EcoString,
    /// The value; empty in a set.
    pub value: EcoString,
}

/// A state of the data.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Data {
    /// What each replica has added and taken away.
    Counts(Map<NodeId, (i64, i64)>),
    /// The latest value, its time and who wrote it.
    Latest(Option<(u64, NodeId, EcoString)>),
    /// What is there, by the update that added it.
    Entries(Map<Dot, Entry>),
    /// All that was ever added, and all that was ever removed, with an update that did it.
    Phases(Map<EcoString, Dot>, Map<EcoString, Dot>),
    /// A number, for the types that are wrong.
    Number(i64),
    /// A text.
    Text(Text),
    /// The latest change of each key.
    LatestByKey(LatestMap),
}

impl Data {
    /// An empty state.
    pub fn new(kind: Type) -> Data {
        match kind {
            Type::AddWins | Type::MultiValue | Type::Map => Data::Entries(Map::new()),
            Type::TwoPhase => Data::Phases(Map::new(), Map::new()),
            Type::LastWriterWins | Type::LastArrival => Data::Latest(None),
            Type::Counter => Data::Counts(Map::new()),
            Type::Rga | Type::Logoot | Type::Fugue => Data::Text(Text::default()),
            Type::Sum | Type::Mean => Data::Number(0),
            Type::LastWriterWinsMap => Data::LatestByKey(LatestMap::default()),
        }
    }

    /// The updates whose entries have this key.
    pub fn entries_of(&self, key: &str) -> Set<Dot> {
        match self {
            Data::Entries(entries) => {
                entries.iter().filter(|(_, entry)| entry.key == key).map(|(dot, _)| *dot).collect()
            }
            _ => Set::new(),
        }
    }

    /// The time of the latest change, where the type keeps it.
    pub fn time(&self) -> u64 {
        match self {
            Data::Latest(Some((time, ..))) => *time,
            Data::LatestByKey(map) => map.time(),
            _ => 0,
        }
    }

    /// Does what an update says.
    pub fn apply(&mut self, dot: Dot, change: &Change) {
        match (self, change) {
            (Data::Counts(counts), Change::Count(by)) => {
                let (added, taken) = counts.or_default(dot.by);
                if *by >= 0 { *added += by } else { *taken -= by }
            }
            (Data::Number(number), Change::Count(by)) => *number += by,
            (Data::Latest(latest), Change::Write(time, value)) => {
                let written = Some((*time, dot.by, value.clone()));
                if written > *latest {
                    *latest = written;
                }
            }
            (Data::Entries(entries), Change::Replace(gone, entry)) => {
                entries.retain(|dot, _| !gone.contains(dot));
                entries.extend(entry.clone().map(|entry| (dot, entry)));
            }
            (Data::Text(text), Change::Type(place, typed)) => text.insert(dot, place, typed),
            (Data::Text(text), Change::Erase(gone)) => text.erase(dot, gone),
            (Data::LatestByKey(map), Change::Set(time, key, value)) => {
                map.set(key, &Cell { time: *time, dot, value: value.clone() });
            }
            (Data::Phases(added, _), Change::Include(element)) => {
                added.get_or_insert(element.clone(), dot);
            }
            (Data::Phases(_, removed), Change::Exclude(element)) => {
                removed.get_or_insert(element.clone(), dot);
            }
            _ => {}
        }
    }

    /// Merges another replica's state, or a part of it. `mine` are the updates that this one has seen: an entry that only one of
    /// the two has, though the other has seen its update, was removed there.
    pub fn merge(&mut self, kind: Type, mine: &Set<Dot>, news: &News) {
        match (self, &news.data) {
            (Data::Counts(counts), Data::Counts(other)) => {
                for (node, (added, taken)) in other {
                    let count = counts.or_default(*node);
                    *count = (count.0.max(*added), count.1.max(*taken));
                }
            }
            (Data::Latest(latest), Data::Latest(other)) => {
                let takes = if kind == Type::LastArrival { other.is_some() } else { *other > *latest };
                if takes {
                    latest.clone_from(other);
                }
            }
            (Data::Entries(entries), Data::Entries(other)) => {
                entries.retain(|dot, _| {
                    other.contains_key(dot) || news.kept.contains(dot) || !news.seen.contains(dot)
                });
                let unseen = other.iter().filter(|(dot, _)| !mine.contains(dot));
                entries.extend(unseen.map(|(dot, entry)| (*dot, entry.clone())));
            }
            (Data::Phases(added, removed), Data::Phases(also_added, also_removed)) => {
                for (mine, theirs) in [(added, also_added), (removed, also_removed)] {
                    for (element, dot) in theirs {
                        mine.get_or_insert(element.clone(), *dot);
                    }
                }
            }
            (Data::Text(text), Data::Text(other)) => text.merge(other),
            (Data::LatestByKey(map), Data::LatestByKey(other)) => map.merge(other),
            (Data::Number(number), Data::Number(other)) if kind == Type::Mean => {
                *number = (*number + other).div_euclid(2);
            }
            (Data::Number(number), Data::Number(other)) => *number += other,
            _ => {}
        }
    }

    /// What updates other than these have changed, and of the entries that they made those that are still there.
    pub fn since(&self, seen: &Set<Dot>, known: &Set<Dot>) -> (Data, Set<Dot>) {
        let mut kept = Set::new();
        let data = match self {
            Data::Counts(counts) => {
                let changed: Set<NodeId> =
                    seen.iter().filter(|dot| !known.contains(*dot)).map(|dot| dot.by).collect();
                let counts = counts.iter().filter(|(node, _)| changed.contains(node));
                Data::Counts(counts.map(|(node, count)| (*node, *count)).collect())
            }
            Data::Entries(entries) => {
                kept = entries.keys().filter(|dot| known.contains(dot)).copied().collect();
                let fresh = entries.iter().filter(|(dot, _)| !known.contains(dot));
                Data::Entries(fresh.map(|(dot, entry)| (*dot, entry.clone())).collect())
            }
            Data::Phases(added, removed) => {
                let fresh = |elements: &Map<EcoString, Dot>| {
                    let fresh = elements.iter().filter(|(_, dot)| !known.contains(dot));
                    fresh.map(|(element, dot)| (element.clone(), *dot)).collect()
                };
                Data::Phases(fresh(added), fresh(removed))
            }
            Data::Text(text) => Data::Text(text.since(known)),
            Data::LatestByKey(map) => Data::LatestByKey(map.since(known)),
            // One value: there is no smaller part.
            Data::Latest(_) | Data::Number(_) => self.clone(),
        };
        (data, kept)
    }

    /// What a client reads.
    pub fn read(&self, kind: Type) -> EcoString {
        let listed = |values: Set<String>, nothing: &str| match values.is_empty() {
            true => nothing.into(),
            false => values.into_iter().join(", ").into(),
        };
        match self {
            Data::Counts(counts) => {
                counts.values().map(|(added, taken)| added - taken).sum::<i64>().to_string().into()
            }
            Data::Number(number) => number.to_string().into(),
            Data::Text(text) => text.read().into(),
            Data::Latest(latest) => latest.as_ref().map_or("nothing".into(), |(_, _, value)| value.clone()),
            Data::LatestByKey(map) => {
                listed(map.values().map(|(key, value)| format!("{key}: {value}")).collect(), "empty")
            }
            Data::Phases(added, removed) => {
                let left = added.keys().filter(|element| !removed.contains_key(*element));
                listed(left.map(EcoString::to_string).collect(), "empty")
            }
            Data::Entries(entries) => {
                let entry = |entry: &Entry| match kind {
                    Type::Map => format!("{}: {}", entry.key, entry.value),
                    Type::MultiValue => entry.value.to_string(),
                    _ => entry.key.to_string(),
                };
                let nothing = if kind == Type::MultiValue { "nothing" } else { "empty" };
                listed(entries.values().map(entry).collect(), nothing)
            }
        }
    }

    /// How many things a replica has to keep, those that are there no more included.
    pub fn size(&self) -> usize {
        match self {
            Data::Counts(counts) => counts.len(),
            Data::Number(_) => 1,
            Data::Text(text) => text.size(),
            Data::LatestByKey(map) => map.size(),
            Data::Latest(latest) => usize::from(latest.is_some()),
            Data::Entries(entries) => entries.len(),
            Data::Phases(added, removed) => added.len() + removed.len(),
        }
    }
}
