//! The engine needs the names of roles, fields and invariants as `&'static str`. This pool leaks a program's strings to
//! make such names.
//!
//! The pool takes only strings and identifiers that occur in a program's source, and its size is capped, so a run
//! cannot fill the memory with names.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, OnceLock, PoisonError};

use ecow::EcoString;

/// The longest name, in bytes.
pub(crate) const LONGEST: usize = 80;
const MAX_POOL_SIZE: usize = 50_000;

/// Returns the pool's copy of `item`, or `None` if the pool is full.
fn intern_in_pool<T: Ord + ?Sized>(pool: &Mutex<BTreeSet<&'static T>>, item: Box<T>) -> Option<&'static T> {
    let mut pool = pool.lock().unwrap_or_else(PoisonError::into_inner);
    if !pool.contains(&*item) && pool.len() < MAX_POOL_SIZE {
        let kept: &'static T = Box::leak(item);
        pool.insert(kept);
        return Some(kept);
    }
    pool.get(&*item).copied()
}

pub(crate) fn lasting(name: &str) -> &'static str {
    static NAMES: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    intern_in_pool(&NAMES, crate::js::shorten(name, 2 * LONGEST).into()).unwrap_or("…")
}

pub(crate) fn lasting_list(names: Vec<&'static str>) -> &'static [&'static str] {
    static LISTS: Mutex<BTreeSet<&'static [&'static str]>> = Mutex::new(BTreeSet::new());
    intern_in_pool(&LISTS, names.into()).unwrap_or_default()
}

/// The strings and identifiers in one program's source. Each enters the pool when it is first needed.
#[derive(Default)]
pub(crate) struct Words(BTreeMap<EcoString, OnceLock<&'static str>>);

impl Words {
    pub fn of<'a>(words: impl Iterator<Item = &'a EcoString>) -> Words {
        Words(
            words.filter(|word| word.len() <= LONGEST).map(|word| (word.clone(), OnceLock::new())).collect(),
        )
    }

    /// Returns the pool's copy of `word`. Returns `None` if it is not in the source, as for a string computed at run
    /// time.
    pub fn get(&self, word: &str) -> Option<&'static str> {
        self.0.get(word).map(|name| *name.get_or_init(|| lasting(word)))
    }
}
