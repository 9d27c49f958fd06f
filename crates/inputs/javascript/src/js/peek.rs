//! Looks at objects without reading them as a program does, so that it burns no fuel and leaves the heap as it is.

use ecow::EcoString;

use super::heap::Heap;
use super::value::Value;

impl Heap {
    /// Returns the hash of each item of an array, or `None` where `known_hash` has none. Items with equal hashes are
    /// equal.
    pub fn item_hashes(&self, array: usize) -> impl Iterator<Item = Option<u64>> {
        let base = self.slots[array].base;
        self.body(array).items.iter().map(move |item| self.known_hash(item, base))
    }

    /// A value's hash, unless the step has changed the value or it refers to a shared object.
    pub fn known_hash(&self, value: &Value, base: usize) -> Option<u64> {
        match self.follow(value, base) {
            Value::Live(object) => self.plain_tree(*object).map(|tree| tree.summary.hash),
            other => (!other.is_linked()).then(|| other.summary().hash),
        }
    }

    /// The entries of a map or a set of the server's own memory, if their keys are strings.
    pub fn peek_entries<'a>(&'a self, table: &'a Value) -> impl Iterator<Item = (&'a EcoString, &'a Value)> {
        let entries =
            self.body_of(table).into_iter().flat_map(|body| body.keys.iter().zip(body.items.iter()));
        entries.filter_map(|(key, item)| if let Value::Text(key) = key { Some((key, item)) } else { None })
    }

    /// An item of an array of the server's own memory.
    pub fn peek_item<'a>(&'a self, array: &'a Value, index: usize) -> Option<&'a Value> {
        self.body_of(array)?.items.get(index)
    }

    /// A field of an object of the server's own memory.
    pub fn peek_field<'a>(&'a self, object: &'a Value, name: &str) -> Option<&'a Value> {
        let body = self.body_of(object)?;
        body.items.get(body.keys.iter().position(|key| key.as_text() == Some(name))?)
    }
}
