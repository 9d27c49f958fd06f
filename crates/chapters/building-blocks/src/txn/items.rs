//! The store's contents: items by their keys, and predicates over them.

use std::fmt;
use std::str::FromStr;

use ecow::EcoString;
use itertools::Itertools;
use lightcone_sim::protocol::call::{Access, TxnStep};
use lightcone_sim::sorted::Map;
use serde_json::Value as Json;

use crate::list::List;
use crate::tree::TreeMap;

const KEY_LENGTH: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(EcoString);

/// The target of a read or lock: one item, or a predicate that covers all present and future keys with a prefix.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Items {
    /// A single key: `x`.
    One(Key),
    /// All keys with this prefix: `t*`.
    All(EcoString),
}

impl Items {
    pub fn has(&self, key: &Key) -> bool {
        match self {
            Items::One(one) => one == key,
            Items::All(beginning) => key.0.starts_with(beginning.as_str()),
        }
    }

    pub fn among(&self, all: &TreeMap<Key, Value>) -> Seen {
        let found: Vec<(&Key, &Value)> = match self {
            Items::One(key) => all.get(key).map(|value| (key, value)).into_iter().collect_vec(),
            Items::All(_) => all.iter().filter(|(key, _)| self.has(key)).collect_vec(),
        };
        found.into_iter().map(|(key, value)| (key.clone(), value.clone())).collect()
    }

    /// Describes a read of these items as a `TxnStep` of a `call::Answer`. `seen` holds the values read.
    pub(crate) fn read_step<V>(&self, seen: &Map<Key, V>, convert: fn(&V) -> Json) -> TxnStep {
        let value: Json = match self {
            Items::One(key) => seen.get(key).map(convert).into(),
            Items::All(_) => seen.iter().map(|(key, value)| (key.to_string(), convert(value))).collect(),
        };
        TxnStep::new(Access::Read, self, value)
    }

    /// The key or prefix without trailing digits: see [`Key::part`].
    pub fn about(&self) -> &str {
        match self {
            Items::One(key) => key.part().0,
            Items::All(beginning) => beginning.trim_end_matches(|c: char| c.is_ascii_digit()),
        }
    }

    /// Whether some key could match both `self` and `others`.
    pub fn meet(&self, others: &Items) -> bool {
        match (self, others) {
            (Items::One(key), items) | (items, Items::One(key)) => items.has(key),
            (Items::All(one), Items::All(other)) => {
                one.starts_with(other.as_str()) || other.starts_with(one.as_str())
            }
        }
    }
}

impl Key {
    /// The index of the server that stores this key. Alphabetically adjacent keys go to different servers.
    pub fn shard(&self, servers: u16) -> u16 {
        let sum: usize = self.0.bytes().map(usize::from).sum();
        (sum % usize::from(servers.max(1))) as u16
    }
}

impl Key {
    /// Splits the key into a base name and its trailing number, which defaults to 1: `ann2` gives `("ann", 2)`. In
    /// Cerberus, `ann2` is the part of the entity `ann` that the second store holds.
    pub fn part(&self) -> (&str, u16) {
        let about = self.0.trim_end_matches(|c: char| c.is_ascii_digit());
        (about, self.0[about.len()..].parse().unwrap_or(1).max(1))
    }
}

impl FromStr for Key {
    type Err = String;

    fn from_str(text: &str) -> Result<Key, String> {
        let is_word = text.starts_with(|c: char| c.is_ascii_lowercase())
            && text.chars().all(|c| c.is_ascii_alphanumeric())
            && text.len() <= KEY_LENGTH;
        if is_word { Ok(Key(text.into())) } else { Err(format!("`{text}` is no key such as `x` or `t1`")) }
    }
}

impl FromStr for Items {
    type Err = String;

    fn from_str(text: &str) -> Result<Items, String> {
        match text.strip_suffix('*') {
            Some(beginning) => beginning.parse().map(|Key(beginning)| Items::All(beginning)),
            None => text.parse().map(Items::One),
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Display for Items {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Items::One(key) => key.fmt(f),
            Items::All(beginning) => write!(f, "{beginning}*"),
        }
    }
}

/// An item's value. Items that were never written are absent from the store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Value {
    Number(i64),
    List(List<i64>),
}

impl Value {
    pub(crate) fn number(&self) -> i64 {
        if let Value::Number(number) = self { *number } else { 0 }
    }

    pub(crate) fn for_history(&self) -> Json {
        match self {
            Value::Number(number) => number.to_string().into(),
            Value::List(list) => list.iter().map(ToString::to_string).collect(),
        }
    }

    /// Appends an element. A number is replaced by a new list.
    pub fn with(self, element: i64) -> Value {
        let mut list = if let Value::List(list) = self { list } else { List::new() };
        list.push_back(element);
        Value::List(list)
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Number(number) => number.fmt(f),
            Value::List(list) => {
                write!(f, "[{}]", list.iter().join(" "))
            }
        }
    }
}

/// The keys and values that a read returned.
pub type Seen = Map<Key, Value>;

/// An integrity constraint over the sum of items: `x + y >= 0`. Missing items count as 0.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Constraint {
    /// The terms of the sum; `true` subtracts the term.
    terms: Vec<(bool, Items)>,
    relation: Relation,
    bound: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Relation {
    Equal,
    AtLeast,
    AtMost,
}

impl Constraint {
    pub(crate) fn items(&self) -> impl Iterator<Item = &Items> {
        self.terms.iter().map(|(_, items)| items)
    }

    pub fn sum<'a>(&self, seen: impl Iterator<Item = (&'a Key, &'a Value)>) -> i64 {
        seen.fold(0, |sum, (key, value)| {
            let terms = self.terms.iter().filter(|(_, items)| items.has(key));
            terms.fold(sum, |sum: i64, (minus, _)| {
                let number = value.number();
                if *minus { sum.saturating_sub(number) } else { sum.saturating_add(number) }
            })
        })
    }

    pub fn holds<'a>(&self, seen: impl Iterator<Item = (&'a Key, &'a Value)>) -> bool {
        let sum = self.sum(seen);
        match self.relation {
            Relation::Equal => sum == self.bound,
            Relation::AtLeast => sum >= self.bound,
            Relation::AtMost => sum <= self.bound,
        }
    }
}

impl FromStr for Constraint {
    type Err = String;

    fn from_str(text: &str) -> Result<Constraint, String> {
        let wrong = || format!("`{text}` is no constraint such as `x + y >= 0` or `t* <= 8`");
        let words: Vec<&str> = text.split_whitespace().collect();
        let (sum, [relation, bound]) = words.split_last_chunk().ok_or_else(wrong)?;
        let relation = match *relation {
            "=" => Relation::Equal,
            ">=" => Relation::AtLeast,
            "<=" => Relation::AtMost,
            _ => return Err(wrong()),
        };
        let (first, rest) = sum.split_first().ok_or_else(wrong)?;
        let mut terms = vec![(false, first.parse()?)];
        for pair in rest.chunks(2) {
            match pair {
                ["+", items] => terms.push((false, items.parse()?)),
                ["-", items] => terms.push((true, items.parse()?)),
                _ => return Err(wrong()),
            }
        }
        Ok(Constraint { terms, relation, bound: bound.parse().map_err(|_| wrong())? })
    }
}

impl fmt::Display for Constraint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, (minus, items)) in self.terms.iter().enumerate() {
            match (index, minus) {
                (0, _) => write!(f, "{items}")?,
                (_, false) => write!(f, " + {items}")?,
                (_, true) => write!(f, " - {items}")?,
            }
        }
        let relation = match self.relation {
            Relation::Equal => "=",
            Relation::AtLeast => ">=",
            Relation::AtMost => "<=",
        };
        write!(f, " {relation} {}", self.bound)
    }
}
