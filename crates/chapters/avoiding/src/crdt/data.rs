//! The data types, with their update and merge rules.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::causality::stamp::version::Dot;
use lightcone_sim::sorted::{Map, Set};
use serde::{Deserialize, Serialize};

use super::latest::{Cell, LatestMap};
use super::replica::News;
use super::text::{Id, Place, Text};

/// The kind of CRDT. `Sum`, `LastArrival` and `Mean` are deliberately wrong: each breaks one merge law.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Type {
    /// A set in which an addition wins over a concurrent removal.
    #[default]
    AddWins,
    /// A set in which a removed element can never be added again.
    TwoPhase,
    /// A register that keeps the values of all concurrent writes.
    MultiValue,
    LastWriterWins,
    /// A map of multi-value registers.
    Map,
    /// A counter that supports increments and decrements (a PN-counter).
    Counter,
    /// Text in which each character is anchored after another. Among siblings, the newest comes first.
    Rga,
    /// Text in which each character has a fractional position between those of its neighbours.
    Logoot,
    /// Text in which concurrently typed passages do not interleave.
    Fugue,
    /// A counter that merges by adding. Not idempotent: a duplicate counts twice.
    Sum,
    /// A register that merges by taking the incoming value. Not commutative.
    LastArrival,
    /// A counter that merges by taking the mean. Not associative.
    Mean,
    /// Keys with values. The latest change of a key wins, and a removed key leaves a tombstone.
    LastWriterWinsMap,
}

impl Type {
    pub fn name(self) -> &'static str {
        match self {
            Type::AddWins | Type::TwoPhase => "a set",
            Type::MultiValue | Type::LastWriterWins | Type::LastArrival => "a register",
            Type::Map | Type::LastWriterWinsMap => "a map",
            Type::Rga | Type::Logoot | Type::Fugue => "a text",
            Type::Counter | Type::Sum | Type::Mean => "a counter",
        }
    }

    /// Whether merging is associative, commutative and idempotent.
    pub fn is_lawful(self) -> bool {
        !matches!(self, Type::Sum | Type::LastArrival | Type::Mean)
    }
}

/// The effect of an update, with the metadata that makes it the same on every replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    Count(i64),
    /// Writes a register: timestamp and value.
    Write(u64, EcoString),
    /// Removes the entries that the given updates added, and optionally adds an entry.
    Replace(Set<Dot>, Option<Entry>),
    Include(EcoString),
    /// Removes an element from a two-phase set permanently.
    Exclude(EcoString),
    /// Inserts text.
    Type(Place, EcoString),
    Erase(Set<Id>),
    /// Writes a map key: timestamp, key and value. `None` removes the key.
    Set(u64, EcoString, Option<EcoString>),
}

impl Change {
    pub(crate) fn time_mut(&mut self) -> Option<&mut u64> {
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

/// The state of a CRDT. Several types can share one representation.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Data {
    /// Each replica's total increments and decrements.
    Counts(Map<NodeId, (i64, i64)>),
    /// The timestamp, writer and value of the latest write.
    Latest(Option<(u64, NodeId, EcoString)>),
    /// The live entries, keyed by the update that added them.
    Entries(Map<Dot, Entry>),
    /// The added and the removed elements of a two-phase set, each with an update that added or removed it.
    Phases(Map<EcoString, Dot>, Map<EcoString, Dot>),
    /// The value of the deliberately wrong counters `Sum` and `Mean`.
    Number(i64),
    Text(Text),
    LatestByKey(LatestMap),
}

impl Data {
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

    pub(crate) fn entries_of(&self, key: &str) -> Set<Dot> {
        match self {
            Data::Entries(entries) => {
                entries.iter().filter(|(_, entry)| entry.key == key).map(|(dot, _)| *dot).collect()
            }
            _ => Set::new(),
        }
    }

    pub fn time(&self) -> u64 {
        match self {
            Data::Latest(Some((time, ..))) => *time,
            Data::LatestByKey(map) => map.time(),
            _ => 0,
        }
    }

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

    /// Merges another replica's state or delta. `mine` holds the updates that this replica has seen. If one side has
    /// seen an entry's update but lacks the entry, it has removed the entry.
    pub(crate) fn merge(&mut self, kind: Type, mine: &Set<Dot>, news: &News) {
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

    /// Returns a pair: the changes made by updates outside `known`, and the updates in `known` whose entries have not
    /// been removed.
    pub(crate) fn since(&self, seen: &Set<Dot>, known: &Set<Dot>) -> (Data, Set<Dot>) {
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
            // A single value has no smaller delta.
            Data::Latest(_) | Data::Number(_) => self.clone(),
        };
        (data, kept)
    }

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

    /// The number of stored items, including tombstones.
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
