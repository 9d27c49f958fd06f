//! The keys of objects, maps and sets.
//!
//! A deleted key leaves a hole until its object is frozen, so that the other keys keep their indices while a loop
//! iterates over them.

use std::collections::BTreeMap;

use super::classes::private_name;
use super::heap::Heap;
use super::stop::{Result, refuse};
use super::value::{Body, Kind, Value};

/// An object, map or set gets a hash index once its lookups have made more than this many comparisons per key.
const MAX_COMPARISONS_PER_KEY: usize = 8;
const MAX_UNINDEXED_KEYS: usize = 32;

/// The number that a key such as `"7"` stands for. Objects list such keys first.
pub(super) fn index_in(key: &str) -> Option<usize> {
    if !key.as_bytes().first()?.is_ascii_digit() {
        return None;
    }
    let is_plain = key.bytes().all(|byte| byte.is_ascii_digit()) && (key == "0" || !key.starts_with('0'));
    key.parse::<u32>().ok().filter(|&number| is_plain && number < u32::MAX).map(|number| number as usize)
}

impl Body {
    pub(super) fn is_private(&self, key: &Value) -> bool {
        self.shape.class.is_some() && private_name(key).is_some()
    }

    /// The indices of the keys, in the order in which JavaScript lists them.
    pub(super) fn order(&self) -> Vec<usize> {
        let rank = |key: &Value| key.as_text().filter(|_| self.kind == Kind::Object).and_then(index_in);
        let keys = self.keys.iter().enumerate().filter(|(_, key)| !key.is_hole() && !self.is_private(key));
        let mut ranked: Vec<_> = keys.map(|(index, key)| (rank(key).unwrap_or(usize::MAX), index)).collect();
        ranked.sort_unstable();
        ranked.into_iter().map(|(_, index)| index).collect()
    }
}

impl Heap {
    pub fn object(&mut self, fields: &[(&str, Value)]) -> Result<Value> {
        let object = self.make_object(fields.len())?;
        for (key, value) in fields {
            self.insert(object, Value::text(*key), value.clone())?;
        }
        Ok(Value::Live(object))
    }

    pub fn size(&self, table: usize) -> usize {
        self.places(table) - self.slots[table].removed
    }

    pub(super) fn find(&mut self, table: usize, key: &Value) -> Result<Option<usize>> {
        let (slot, keys) = (&self.slots[table], &self.body(table).keys);
        let len = keys.len();
        if let Some(index) = &slot.index {
            let found = index.get(&normalize_key(key).summary().hash).copied();
            let found = found
                .filter(|&position| keys.get(position).is_some_and(|other| self.is_same(table, other, key)));
            self.burn(2 + key.weight())?;
            return Ok(found);
        }
        let found = match key.as_text() {
            Some(name) => {
                keys.position(|other| matches!(other, Value::Text(other) if other.as_str() == name))
            }
            None => keys.position(|other| self.is_same(table, other, key)),
        };
        let compared = found.unwrap_or(len);
        if len > MAX_UNINDEXED_KEYS && slot.compared > MAX_COMPARISONS_PER_KEY * len {
            let mut index = BTreeMap::new();
            for position in 0..len {
                let key = self.key_at(table, position)?.unwrap_or_default();
                self.burn(2 + key.weight())?;
                index.insert(key.summary().hash, position);
            }
            self.slots[table].index = Some(index);
        }
        self.slots[table].compared += compared;
        self.burn(compared / 8 + compared * key.weight())?;
        Ok(found)
    }

    pub(super) fn lookup(&mut self, table: usize, key: &Value) -> Result<Option<Value>> {
        self.find(table, key)?.map(|index| self.item(table, index)).transpose()
    }

    /// A field of a plain object, or `undefined`.
    pub fn field(&mut self, value: &Value, name: &str) -> Result<Value> {
        match (value, self.kind(value)) {
            (Value::Live(object), Some(Kind::Object | Kind::Error)) => {
                Ok(self.lookup(*object, &Value::text(name))?.unwrap_or_default())
            }
            _ => Ok(Value::Undefined),
        }
    }

    pub fn insert(&mut self, table: usize, key: Value, value: Value) -> Result<()> {
        if let Some(position) = self.find(table, &key)? {
            self.body_mut(table)?.items.set(position, value);
            return Ok(());
        }
        if key.as_text() == Some("__proto__") && self.body(table).kind == Kind::Object {
            return refuse("`__proto__` cannot be a key. Use a Map");
        }
        let (key, position) = (normalize_key(&key), self.places(table));
        if let Some(index) = &mut self.slots[table].index {
            index.insert(key.summary().hash, position);
        }
        let body = self.body_mut(table)?;
        body.keys.push(key);
        body.items.push(value);
        self.burn(1)
    }

    pub(super) fn add_member(&mut self, set: usize, member: &Value) -> Result<()> {
        self.insert(set, member.clone(), normalize_key(member))
    }

    pub(super) fn remove(&mut self, table: usize, index: usize) -> Result<()> {
        let body = self.body_mut(table)?;
        body.keys.set(index, Value::Hole);
        body.items.set(index, Value::Hole);
        self.slots[table].removed += 1;
        Ok(())
    }

    /// The keys and values of an object, map or set, in JavaScript's order. Other values have none.
    pub fn entries(&mut self, value: &Value) -> Result<Vec<(Value, Value)>> {
        let &Value::Live(table) = value else { return Ok(Vec::new()) };
        self.burn(self.places(table))?;
        let order = self.body(table).order();
        let entry = |index| Ok((self.key_at(table, index)?.unwrap_or_default(), self.item(table, index)?));
        order.into_iter().map(entry).collect()
    }
}

/// Makes -0 and 0 the same key.
fn normalize_key(key: &Value) -> Value {
    key.as_number().map_or_else(|| key.clone(), |number| Value::Number(number + 0.0))
}
