//! Translates EDN values to JSON so that equal values stay equal and distinct values stay distinct.
//!
//! JSON has no keywords, symbols, characters or sets, and only string keys. The parser marks such values. Once the
//! whole history
//! is known, each gets the plainest form that no other value in the history has:
//!
//! | EDN | usually | on a collision |
//! |---|---|---|
//! | `:a`, `\a`, `#uuid "a"` | `"a"` | `":a"`, `"\\a"`, `"#uuid a"` |
//! | the symbol `a`, the key `1`, `1/2` | `"a"`, `"1"`, `"1/2"` | `"'a"`, `"'1"`, `"'1/2"` |
//! | `#{2 1}` | `[1, 2]` | `{"#set": [1, 2]}` |

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::hash::{BuildHasher, Hash};

use foldhash::quality::FixedState;
use serde_json::{Value, json};

use crate::history::Operation;
use crate::value::SET;

/// The prefix of a string that encodes another EDN value. The value's EDN spelling follows.
const EDN_PREFIX: char = '\0';
/// Appended to a list to mark it as a set.
const END_OF_SET: &str = "\0";

pub(super) fn atom(spelling: &str) -> String {
    let mut marked = String::with_capacity(spelling.len() + 1);
    marked.push(EDN_PREFIX);
    marked + spelling
}

pub(super) fn text(text: String) -> String {
    if text.starts_with(EDN_PREFIX) { atom(&format!("\"{text}")) } else { text }
}

/// Encodes a tagged string or a namespaced map. Drops the tag of any other value, since Jepsen tags its records.
pub(super) fn tagged(tag: &str, value: Value) -> Value {
    match value {
        Value::String(text) if !text.starts_with(EDN_PREFIX) => atom(&format!("{tag} {text}")).into(),
        Value::Object(fields) if tag.starts_with("#:") => {
            Value::Object(fields.into_iter().map(|(key, value)| (qualified(&tag[2..], key), value)).collect())
        }
        other => other,
    }
}

/// Applies the namespace of a map such as `#:a{…}` to one of its keys: `:b` becomes `:a/b`, and `:_/b` becomes `:b`.
/// Symbols are treated like keywords.
fn qualified(namespace: &str, key: String) -> String {
    let Some(spelling) = key.strip_prefix(EDN_PREFIX) else { return key };
    let (colon, name) = spelling.split_at(usize::from(spelling.starts_with(':')));
    let is_other = |c: char| c.is_ascii_digit() || "\"\\#[{".contains(c);
    let is_name = !spelling.strip_prefix(['+', '-']).unwrap_or(spelling).starts_with(is_other)
        && !matches!(spelling, "null" | "true" | "false");
    match name.split_once('/') {
        None if is_name => atom(&format!("{colon}{namespace}/{name}")),
        Some(("_", name)) => atom(&format!("{colon}{name}")),
        _ => key,
    }
}

pub(super) fn set(mut elements: Vec<Value>) -> Value {
    elements.sort_by(order);
    elements.dedup();
    elements.push(END_OF_SET.into());
    Value::Array(elements)
}

pub(super) fn key(value: Value) -> String {
    if let Value::String(text) = value {
        return text;
    }
    let mut spelling = EDN_PREFIX.to_string();
    spell(&value, &mut spelling);
    spelling
}

/// Appends a value's EDN spelling to `to`. A map key that is already such a spelling is not quoted again, or each level
/// of nesting would double its length.
fn spell(value: &Value, to: &mut String) {
    let spell_text = |text: &str, to: &mut String| match text.strip_prefix(EDN_PREFIX) {
        Some(spelling) if !spelling.starts_with('"') => to.push_str(spelling),
        // Writing to a string cannot fail.
        _ => _ = write!(to, "{text:?}"),
    };
    match value {
        Value::String(text) => spell_text(text, to),
        Value::Array(values) => {
            let set = set_elements(values);
            to.push_str(if set.is_some() { "#{" } else { "[" });
            for (index, value) in set.unwrap_or(values).iter().enumerate() {
                to.extend((index > 0).then_some(' '));
                spell(value, to);
            }
            to.push(if set.is_some() { '}' } else { ']' });
        }
        Value::Object(fields) => {
            to.push('{');
            for (index, (key, value)) in fields.iter().enumerate() {
                to.extend((index > 0).then_some(' '));
                spell_text(key, to);
                to.push(' ');
                spell(value, to);
            }
            to.push('}');
        }
        other => to.push_str(&other.to_string()),
    }
}

pub(super) fn set_elements(values: &[Value]) -> Option<&[Value]> {
    values.split_last().filter(|(last, _)| **last == END_OF_SET).map(|(_, elements)| elements)
}

/// A total order on values, consistent with equality.
fn order(one: &Value, other: &Value) -> Ordering {
    let rank = |value: &Value| match value {
        Value::Null => (0, 0),
        Value::Bool(truth) => (1, i128::from(*truth)),
        Value::Number(number) => match number.as_i128() {
            Some(whole) => (2, whole),
            None => (3, number.as_f64().map_or(0, f64::to_bits).into()),
        },
        Value::String(_) => (4, 0),
        Value::Array(values) => (5, values.len() as i128),
        Value::Object(fields) => (6, fields.len() as i128),
    };
    rank(one).cmp(&rank(other)).then_with(|| match (one, other) {
        (Value::String(one), Value::String(other)) => one.cmp(other),
        (Value::Array(one), Value::Array(other)) => {
            first_difference(one.iter().zip(other).map(|(one, other)| order(one, other)))
        }
        (Value::Object(one), Value::Object(other)) => first_difference(
            one.iter().zip(other).map(|(one, other)| one.0.cmp(other.0).then_with(|| order(one.1, other.1))),
        ),
        _ => Ordering::Equal,
    })
}

fn first_difference(mut orders: impl Iterator<Item = Ordering>) -> Ordering {
    orders.find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
}

/// Returns an atom's spelling without its prefix or tag.
fn name(spelling: &str) -> &str {
    match spelling.split_once(' ') {
        Some((tag, text)) if tag.starts_with('#') && !tag.starts_with("#{") => text,
        _ => spelling.strip_prefix([':', '\\', '"']).unwrap_or(spelling),
    }
}

/// Strips the mark and prefix from an encoded atom. Other strings are unchanged.
pub(super) fn plain_text(mut text: String) -> String {
    if let Some(spelling) = text.strip_prefix(EDN_PREFIX) {
        text.drain(..text.len() - name(spelling).len());
    }
    text
}

/// Removes all marks without resolving collisions. Use it only for values that are never compared.
pub(super) fn plain(value: &mut Value) {
    Forms::default().apply(value);
}

/// Replaces the marked values in all arguments and results with their final JSON form.
pub(super) fn settle(operations: &mut [Operation]) {
    let values = || operations.iter().flat_map(|operation| [&operation.asked, &operation.told]);
    let mut census = Census::default();
    values().for_each(|value| census.count_marked(value));
    if census.atoms.is_empty() && !census.has_sets {
        return;
    }
    values().for_each(|value| _ = census.count_plain(value));
    let forms = census.forms();
    for operation in operations {
        forms.apply(&mut operation.asked);
        forms.apply(&mut operation.told);
    }
}

/// Gives each of some keys, as [`key`] spells them, the plainest name that no other of them has.
pub(super) fn names<'a>(keys: impl IntoIterator<Item = &'a str>) -> BTreeMap<String, String> {
    let (atoms, texts) = keys.into_iter().partition(|key| key.starts_with(EDN_PREFIX));
    Census { atoms, texts, ..Census::default() }.forms().atoms
}

#[derive(Default)]
struct Census<'a> {
    /// The distinct atoms, including their `EDN_PREFIX` prefix.
    atoms: BTreeSet<&'a str>,
    has_sets: bool,
    texts: BTreeSet<&'a str>,
    /// The hashes of all lists, if there are sets.
    lists: Vec<u64>,
}

impl<'a> Census<'a> {
    fn count_marked(&mut self, value: &'a Value) {
        match value {
            Value::String(text) if text == END_OF_SET => self.has_sets = true,
            Value::String(text) if text.starts_with(EDN_PREFIX) => _ = self.atoms.insert(text),
            Value::Array(values) => values.iter().for_each(|value| self.count_marked(value)),
            Value::Object(fields) => {
                self.atoms
                    .extend(fields.keys().map(String::as_str).filter(|key| key.starts_with(EDN_PREFIX)));
                fields.values().for_each(|value| self.count_marked(value));
            }
            _ => {}
        }
    }

    /// Collects the strings and list hashes in a value. Returns the value's hash, treating a set as the list of its
    /// elements.
    fn count_plain(&mut self, value: &'a Value) -> u64 {
        match value {
            Value::String(text) if !self.atoms.is_empty() => _ = self.texts.insert(text),
            Value::Object(fields) if !self.atoms.is_empty() => {
                self.texts.extend(fields.keys().map(String::as_str))
            }
            _ => {}
        }
        match value {
            Value::Array(values) => {
                let set = set_elements(values);
                let hash =
                    set.unwrap_or(values).iter().fold(0, |sum, value| mix_hash(sum, self.count_plain(value)));
                self.lists.extend((self.has_sets && set.is_none()).then_some(hash));
                hash
            }
            Value::Object(fields) => {
                fields.iter().fold(1, |sum, (key, value)| mix_hash(sum, (key, self.count_plain(value))))
            }
            atom => mix_hash(2, atom),
        }
    }

    fn forms(mut self) -> Forms {
        let (mut atoms, mut taken) = (BTreeMap::new(), BTreeSet::new());
        for marked in self.atoms {
            let spelling = &marked[EDN_PREFIX.len_utf8()..];
            let is_taken = |form: &str| self.texts.contains(form) || taken.contains(form);
            let mut form = if is_taken(name(spelling)) { spelling } else { name(spelling) }.to_owned();
            while is_taken(&form) {
                form.insert(0, '\'');
            }
            taken.insert(form.clone());
            atoms.insert(marked.to_owned(), form);
        }
        self.lists.sort_unstable();
        Forms { atoms, lists: self.lists }
    }
}

fn mix_hash(sum: u64, part: impl Hash) -> u64 {
    FixedState::with_seed(0).hash_one((sum, part))
}

#[derive(Default)]
struct Forms {
    /// Maps each marked spelling to its final form. An atom without an entry gets its plain name.
    atoms: BTreeMap<String, String>,
    /// The sorted hashes of all lists. A hash collision is harmless: the set merely gets the verbose `#set` form.
    lists: Vec<u64>,
}

impl Forms {
    fn text(&self, text: String) -> String {
        match text.starts_with(EDN_PREFIX).then(|| self.atoms.get(&text)).flatten() {
            Some(form) => form.clone(),
            None => plain_text(text),
        }
    }

    /// Converts a value to its final form. Returns the same hash as `Census::count_plain`.
    fn apply(&self, value: &mut Value) -> u64 {
        match value {
            Value::Array(values) => {
                let is_set = values.pop_if(|last| *last == END_OF_SET).is_some();
                let hash = values.iter_mut().fold(0, |sum, value| mix_hash(sum, self.apply(value)));
                if is_set && self.lists.binary_search(&hash).is_ok() {
                    let elements = value.take();
                    *value = json!({});
                    value[SET] = elements;
                }
                hash
            }
            Value::Object(fields) => std::mem::take(fields).into_iter().fold(1, |sum, (key, mut value)| {
                let sum = mix_hash(sum, (&key, self.apply(&mut value)));
                fields.insert(self.text(key), value);
                sum
            }),
            atom => {
                let hash = mix_hash(2, &*atom);
                if let Value::String(text) = atom {
                    *text = self.text(std::mem::take(text));
                }
                hash
            }
        }
    }
}
