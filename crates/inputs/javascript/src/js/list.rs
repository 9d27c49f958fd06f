//! A list whose copies share their parts, so that a step can extend a long log without copying it.

use std::num::NonZeroU64;
use std::sync::Arc;

use ecow::EcoVec;

use super::stop::Result;
use super::value::{Summary, Value};

const ITEMS_PER_CHUNK: usize = 32;

#[derive(Clone, Default)]
pub(crate) struct List {
    /// Each has exactly `ITEMS_PER_CHUNK` values. So equal lists have equal chunks, and equal hashes.
    chunks: Vec<Arc<Chunk>>,
    /// The values after the last full chunk. Clones of the list share them until one clone changes a value, which is
    /// rare in a list of an object's keys.
    tail: EcoVec<Value>,
    /// The list's cached hash. Set only while the list is known to hold just short values that are not objects, as an
    /// object's keys usually are.
    plain_hash: Option<NonZeroU64>,
}

#[derive(Clone)]
struct Chunk {
    values: EcoVec<Value>,
    /// `Some` while all values are frozen.
    summary: Option<Summary>,
}

impl List {
    pub fn with_capacity(capacity: usize) -> List {
        List { tail: EcoVec::with_capacity(capacity.min(ITEMS_PER_CHUNK)), ..List::default() }
    }

    pub fn len(&self) -> usize {
        self.chunks.len() * ITEMS_PER_CHUNK + self.tail.len()
    }

    /// The fuel for a copy of the list.
    pub fn weight(&self) -> usize {
        (self.chunks.len() + self.tail.len()) / 8
    }

    pub fn get(&self, index: usize) -> Option<&Value> {
        match self.chunks.get(index / ITEMS_PER_CHUNK) {
            Some(chunk) => chunk.values.get(index % ITEMS_PER_CHUNK),
            None => self.tail.get(index - self.chunks.len() * ITEMS_PER_CHUNK),
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = &Value> {
        self.chunks.iter().flat_map(|chunk| &chunk.values).chain(&self.tail)
    }

    pub fn position(&self, is_wanted: impl Fn(&Value) -> bool) -> Option<usize> {
        if self.chunks.is_empty() {
            self.tail.iter().position(is_wanted)
        } else {
            self.iter().position(is_wanted)
        }
    }

    /// Panics if the index `index` is out of range.
    pub fn set(&mut self, index: usize, value: Value) {
        self.plain_hash = None;
        match self.chunks.get_mut(index / ITEMS_PER_CHUNK) {
            Some(chunk) => {
                let chunk = Arc::make_mut(chunk);
                (chunk.values.make_mut()[index % ITEMS_PER_CHUNK], chunk.summary) = (value, None);
            }
            None => self.tail.make_mut()[index % ITEMS_PER_CHUNK] = value,
        }
    }

    pub fn push(&mut self, value: Value) {
        self.plain_hash = None;
        self.tail.push(value);
        if self.tail.len() == ITEMS_PER_CHUNK {
            self.chunks.push(Arc::new(Chunk { values: std::mem::take(&mut self.tail), summary: None }));
        }
    }

    pub fn truncate(&mut self, len: usize) {
        self.plain_hash = None;
        if let Some(chunk) = self.chunks.get(len / ITEMS_PER_CHUNK) {
            self.tail = chunk.values[..len % ITEMS_PER_CHUNK].into();
            self.chunks.truncate(len / ITEMS_PER_CHUNK);
        }
        self.tail.truncate(len - self.chunks.len() * ITEMS_PER_CHUNK);
    }

    /// Finds the first value at index `from` or later for which `Value::is_linked` holds. Returns its index and the
    /// value.
    pub fn next_linked(&self, mut from: usize) -> Option<(usize, &Value)> {
        if self.plain_hash.is_some() {
            return None;
        }
        loop {
            let chunk = self.chunks.get(from / ITEMS_PER_CHUNK);
            if chunk.and_then(|chunk| chunk.summary).is_none_or(|summary| summary.has_reference) {
                let rest = &chunk.map_or(&self.tail, |chunk| &chunk.values)[from % ITEMS_PER_CHUNK..];
                if let Some(offset) = rest.iter().position(Value::is_linked) {
                    return Some((from + offset, &rest[offset]));
                }
            }
            from += chunk?.values.len() - from % ITEMS_PER_CHUNK;
        }
    }

    /// The number of values that `summarize` would hash.
    pub fn changed(&self) -> usize {
        self.chunks.iter().filter(|chunk| chunk.summary.is_none()).count() * ITEMS_PER_CHUNK + self.tail.len()
    }

    /// Summarizes a list of frozen values, but skips the chunks that have not changed. Long strings burn fuel.
    pub fn summarize(&mut self, burn: &mut impl FnMut(usize) -> Result<()>) -> Result<Summary> {
        if let Some(hash) = self.plain_hash {
            return Ok(Summary::of(hash.get()));
        }

        let mut summary_of = |values: &[Value]| -> Result<Summary> {
            let mut summary = Summary::of(values.len() as u64);
            for value in values {
                burn(value.weight())?;
                summary = summary.then(value.summary());
            }
            Ok(summary)
        };
        let mut whole = summary_of(&self.tail)?;
        for chunk in &mut self.chunks {
            if chunk.summary.is_none() {
                let chunk = Arc::make_mut(chunk);
                chunk.summary = Some(summary_of(&chunk.values)?);
            }
            whole = whole.then(chunk.summary.unwrap_or_default());
        }

        if self.chunks.is_empty() && self.tail.iter().all(|value| value.is_primitive() && value.weight() == 0)
        {
            self.plain_hash = NonZeroU64::new(whole.hash);
        }
        Ok(whole)
    }
}

impl From<Vec<Value>> for List {
    fn from(values: Vec<Value>) -> List {
        values.into_iter().collect()
    }
}

impl FromIterator<Value> for List {
    fn from_iter<I: IntoIterator<Item = Value>>(values: I) -> List {
        let values = values.into_iter();
        let mut list = List::with_capacity(values.size_hint().0);
        values.for_each(|value| list.push(value));
        list
    }
}
