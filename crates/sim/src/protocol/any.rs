//! Type-erased protocol values, so that the code that stores and copies them is compiled once.
//!
//! The generic items here are compiled for each type of each protocol.

use std::any::Any;
use std::fmt::Display;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// A state or a disk.
pub(crate) trait Value: Any + Send + Sync {
    fn copy(&self) -> Box<dyn Value>;
}

impl<T: Any + Clone + Send + Sync> Value for T {
    fn copy(&self) -> Box<dyn Value> {
        Box::new(self.clone())
    }
}

/// An operation or its result.
pub(crate) trait Text: Any + Display + Send + Sync {}

impl<T: Any + Display + Send + Sync> Text for T {}

pub(crate) fn shared<T: Text>(value: T) -> Arc<dyn Text> {
    Arc::new(value)
}

/// A type-erased `Vec` of messages or timers. Boxing each item instead would take 10 % more memory.
pub(crate) trait Column: Any + Send + Sync {
    fn get(&self, index: usize) -> Option<&dyn Any>;
    fn push_copy(&mut self, value: &dyn Any);
    /// Overwrites the value at `index`, or appends if `index` is past the end.
    fn put_copy(&mut self, index: usize, value: &dyn Any);
    fn is_at(&self, index: usize, value: &dyn Any) -> bool;
    fn hash_at(&self, index: usize, hasher: &mut dyn Hasher);
    /// Like `hash_at`, but without a virtual call for each field. Used for prefetching.
    fn read_at(&self, index: usize, reader: &mut Reader);
    fn clear(&mut self);
}

impl<T: Any + Clone + Eq + Hash + Send + Sync> Column for Vec<T> {
    fn get(&self, index: usize) -> Option<&dyn Any> {
        if index < self.len() { Some(&self.as_slice()[index]) } else { None }
    }

    fn push_copy(&mut self, value: &dyn Any) {
        push(self, cast::<T>(value).clone());
    }

    fn put_copy(&mut self, index: usize, value: &dyn Any) {
        match self.get_mut(index) {
            Some(old) => old.clone_from(cast(value)),
            None => self.push_copy(value),
        }
    }

    fn is_at(&self, index: usize, value: &dyn Any) -> bool {
        self.as_slice()[index] == *cast::<T>(value)
    }

    fn hash_at(&self, index: usize, mut hasher: &mut dyn Hasher) {
        self.as_slice()[index].hash(&mut hasher);
    }

    fn read_at(&self, index: usize, reader: &mut Reader) {
        self.as_slice()[index].hash(reader);
    }

    fn clear(&mut self) {
        Vec::clear(self);
    }
}

impl dyn Column {
    pub fn at(&self, index: usize) -> &dyn Any {
        self.get(index).expect("only indices of values are handed out")
    }

    pub fn extend(&mut self, from: &dyn Column, places: std::ops::Range<usize>) {
        places.for_each(|index| self.push_copy(from.at(index)));
    }
}

/// A dummy hasher that only touches its input, to bring a value into the CPU caches.
#[derive(Default)]
pub(crate) struct Reader(u64);

impl Hasher for Reader {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        self.0 ^= bytes.first().map_or(0, |&byte| u64::from(byte));
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

pub(crate) type NewColumn = fn() -> Box<dyn Column>;

pub(crate) fn column<T: Any + Clone + Eq + Hash + Send + Sync>() -> Box<dyn Column> {
    Box::new(Vec::<T>::new())
}

pub(crate) fn push<T: Any>(column: &mut dyn Any, value: T) {
    let Some(column) = column.downcast_mut::<Vec<T>>() else { wrong_type() };
    column.push(value);
}

pub(crate) fn cast<T: Any>(value: &dyn Any) -> &T {
    let Some(value) = value.downcast_ref() else { wrong_type() };
    value
}

pub(crate) fn cast_some<T: Any>(value: Option<&dyn Any>) -> Option<&T> {
    Some(cast(value?))
}

pub(crate) fn cast_mut<T: Any>(value: &mut dyn Any) -> &mut T {
    let Some(value) = value.downcast_mut() else { wrong_type() };
    value
}

#[cold]
fn wrong_type() -> ! {
    panic!("a value was handed to another protocol than the one that made it")
}
