//! The store's contents: items by their keys, and predicates over them.

use std::fmt;
use std::str::FromStr;

use ecow::EcoString;
use itertools::Itertools;
use lightcone_sim::sorted::Map;

use crate::list::List;
use crate::tree::TreeMap;

/// How long a key is at most.
const KEY_LENGTH: usize = 16;

/// An item's key: a word.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(EcoString);

/// What is read or locked: one item, or, by a predicate, all that there are or will be whose keys begin alike.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Items {
    /// `x`.
    One(Key),
    /// `t*`: a predicate.
    All(EcoString),
}

impl Items {
    /// Whether an item is one of them.
    pub fn has(&self, key: &Key) -> bool {
        match self {
            Items::One(one) => one == key,
            Items::All(beginning) => key.0.starts_with(beginning.as_str()),
        }
    }

    /// What these are, of all that there is.
    pub fn among(&self, all: &TreeMap<Key, Value>) -> Seen {
        let found: Vec<(&Key, &Value)> = match self {
            Items::One(key) => all.get(key).map(|value| (key, value)).into_iter().collect_vec(),
            Items::All(_) => all.iter().filter(|(key, _)| self.has(key)).collect_vec(),
        };
        found.into_iter().map(|(key, value)| (key.clone(), value.clone())).collect()
    }

    /// What they are about: see [`Key::part`].
    pub fn about(&self) -> &str {
        match self {
            Items::One(key) => key.part().0,
            Items::All(beginning) => beginning.trim_end_matches(|c: char| c.is_ascii_digit()),
        }
    }

    /// Whether something can be one of these and one of those.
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
    /// On which of so many servers it is, from 0: where items are spread over several. Neighbours in the alphabet are apart.
    pub fn shard(&self, servers: u16) -> u16 {
        let sum: usize = self.0.bytes().map(usize::from).sum();
        (sum % usize::from(servers.max(1))) as u16
    }
}

impl Key {
    /// What it is about, and which part of that it is, from 1: `ann2` is the second part of `ann`.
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

/// What an item is. One that was never written is not there.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Value {
    /// A register.
    Number(i64),
    /// A list, to which transactions append.
    List(List<i64>),
}

impl Value {
    /// As a number; a list has none.
    pub fn number(&self) -> i64 {
        if let Value::Number(number) = self { *number } else { 0 }
    }

    /// With one more element; what was no list becomes one.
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

/// What was seen of some items.
pub type Seen = Map<Key, Value>;

/// An integrity constraint over the sum of items: `x + y >= 0`. What is not there counts nothing.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Constraint {
    /// Whether to subtract, and what.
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
    /// What it speaks of.
    pub fn items(&self) -> impl Iterator<Item = &Items> {
        self.terms.iter().map(|(_, items)| items)
    }

    /// The sum.
    pub fn sum<'a>(&self, seen: impl Iterator<Item = (&'a Key, &'a Value)>) -> i64 {
        seen.fold(0, |sum, (key, value)| {
            let terms = self.terms.iter().filter(|(_, items)| items.has(key));
            terms.fold(sum, |sum: i64, (minus, _)| {
                let number = value.number();
                if *minus { sum.saturating_sub(number) } else { sum.saturating_add(number) }
            })
        })
    }

    /// Whether it is so.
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
        for (place, (minus, items)) in self.terms.iter().enumerate() {
            match (place, minus) {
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
