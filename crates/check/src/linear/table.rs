//! A memoized transition table over interned states and calls.

use std::hash::{BuildHasher, Hash};

use foldhash::quality::FixedState;
use hashbrown::HashTable;

use super::sequential::{Sequential, StateAfter};

/// An arbitrary hash seed. Results do not depend on it.
const SEED: u64 = 0x51_7c_c1_b7_27_22_0a_95;
/// Marks an invalid transition in the table.
const INVALID_TRANSITION: u32 = u32::MAX;

pub(super) fn hash_of(item: &(impl Hash + ?Sized)) -> u64 {
    FixedState::with_seed(SEED).hash_one(item)
}

pub(super) struct Interner<T> {
    items: Vec<T>,
    table: HashTable<u32>,
}

impl<T> Default for Interner<T> {
    fn default() -> Interner<T> {
        Interner { items: Vec::new(), table: HashTable::new() }
    }
}

impl<T: Hash + Eq> Interner<T> {
    /// Interns an item. Returns its number, and whether it is new.
    pub fn number(&mut self, item: T) -> (u32, bool) {
        let hash = hash_of(&item);
        if let Some(&number) = self.table.find(hash, |&number| self.items[number as usize] == item) {
            return (number, false);
        }
        let number = self.items.len() as u32;
        self.items.push(item);
        let items = &self.items;
        self.table.insert_unique(hash, number, |&number| hash_of(&items[number as usize]));
        (number, true)
    }

    pub fn get(&self, number: u32) -> &T {
        &self.items[number as usize]
    }
}

/// A `Hint` with interned states.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Fact {
    pub needs: Option<u32>,
    pub leaves: StateAfter<u32>,
}

/// The search's view of a sequential type, with states and calls interned as numbers.
pub(super) trait Steps {
    /// Returns the state after a call, or `None` if the call is invalid in `state`.
    fn step(&mut self, state: u32, call: u32) -> Option<u32>;
    fn fact(&self, call: u32) -> Fact;
    /// Returns whether calls with `StateAfter::More` can lead from one state to another.
    fn leads(&self, from: u32, to: u32) -> bool;
    fn bytes(&self) -> u64;
}

pub(super) struct Table<'a, S: Sequential> {
    object: &'a S,
    states: Interner<S::State>,
    calls: Interner<S::Call>,
    facts: Vec<Fact>,
    /// Caches the next state, keyed by `state << 32 | call`.
    next: HashTable<(u64, u32)>,
    /// The approximate total size of the interned states.
    bytes: u64,
}

impl<'a, S: Sequential> Table<'a, S> {
    pub fn new(object: &'a S) -> Table<'a, S> {
        Table {
            object,
            states: Interner::default(),
            calls: Interner::default(),
            facts: Vec::new(),
            next: HashTable::new(),
            bytes: 0,
        }
    }

    pub fn state(&mut self, state: S::State) -> u32 {
        let size = self.object.size(&state) as u64;
        let (number, is_new) = self.states.number(state);
        if is_new {
            self.bytes += size + 8;
        }
        number
    }

    pub fn call(&mut self, call: S::Call) -> u32 {
        let hint = self.object.hint(&call);
        let (number, is_new) = self.calls.number(call);
        if is_new {
            let needs = hint.needs.map(|state| self.state(state));
            let leaves = match hint.leaves {
                StateAfter::Any => StateAfter::Any,
                StateAfter::In(state) => StateAfter::In(self.state(state)),
                StateAfter::Out(state) => StateAfter::Out(state.map(|state| self.state(state))),
                StateAfter::More => StateAfter::More,
                StateAfter::Same => StateAfter::Same,
                StateAfter::This(state) => StateAfter::This(self.state(state)),
                StateAfter::Maybe(state) => StateAfter::Maybe(self.state(state)),
            };
            self.facts.push(Fact { needs, leaves });
        }
        number
    }
}

impl<S: Sequential> Steps for Table<'_, S> {
    fn step(&mut self, state: u32, call: u32) -> Option<u32> {
        let key = u64::from(state) << 32 | u64::from(call);
        let hash = hash_of(&key);
        if let Some(&(_, next)) = self.next.find(hash, |&(known, _)| known == key) {
            return Some(next).filter(|&next| next != INVALID_TRANSITION);
        }
        let next = self.object.apply(self.states.get(state), self.calls.get(call));
        let next = next.map_or(INVALID_TRANSITION, |next| self.state(next));
        self.next.insert_unique(hash, (key, next), |(key, _)| hash_of(key));
        Some(next).filter(|&next| next != INVALID_TRANSITION)
    }

    fn fact(&self, call: u32) -> Fact {
        self.facts[call as usize]
    }

    fn leads(&self, from: u32, to: u32) -> bool {
        from == to || self.object.leads(self.states.get(from), self.states.get(to))
    }

    fn bytes(&self) -> u64 {
        self.bytes + 17 * self.next.capacity() as u64
    }
}
