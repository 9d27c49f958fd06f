//! A server's updates, in the order assigned by the head (`Hist`, §3.1).

use std::hash::{Hash, Hasher};

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::digest::Digest;
use lightcone_building_blocks::stack::Stack;
use lightcone_sim::ids::OpId;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Update {
    /// The head numbers updates from 1.
    pub number: u64,
    pub id: OpId,
    pub key: EcoString,
    pub value: EcoString,
}

impl Update {
    pub(crate) fn short(&self) -> String {
        format!("{}={}", self.key, self.value)
    }
}

/// All updates of a server, oldest first. Clones share their common prefix.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    /// Each update with a digest of the history up to it. Only invariants look at digests.
    updates: Stack<(Update, Digest)>,
}

impl Hash for History {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // The last digest covers the whole history, so the updates themselves need no hashing.
        (self.updates.height() as u64, self.digest_at(self.updates.height())).hash(state);
    }
}

impl History {
    /// The number of the last update; 0 if there is none.
    pub fn last(&self) -> u64 {
        self.updates.last().map_or(0, |(update, _)| update.number)
    }

    pub fn len(&self) -> usize {
        self.updates.height()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(crate) fn append(&mut self, update: Update) {
        let before = self.digest_at(self.len());
        let client = u64::from(update.id.client.number());
        let digest = before.word(update.number).word(client).text(&update.key).text(&update.value);
        self.updates.push((update, digest));
    }

    pub(crate) fn after(&self, number: u64) -> Vec<Update> {
        // Numbers have gaps only in a broken variant.
        let mut index = self.len().min(usize::try_from(number).unwrap_or(usize::MAX));
        while index > 0 && self.updates.get(index - 1).is_some_and(|(update, _)| update.number > number) {
            index -= 1;
        }
        self.updates.span(index, usize::MAX).into_iter().map(|(update, _)| update.clone()).collect_vec()
    }

    pub fn get(&self, number: u64) -> Option<&Update> {
        let places = (0..self.len().min(usize::try_from(number).unwrap_or(usize::MAX))).rev();
        let mut updates = places.filter_map(|index| self.updates.get(index));
        let (update, _) = updates.find(|(update, _)| update.number <= number)?;
        Some(update).filter(|update| update.number == number)
    }

    pub(crate) fn newest(&self, key: &str) -> Option<&Update> {
        let updates = (0..self.len()).rev().filter_map(|index| self.updates.get(index));
        updates.map(|(update, _)| update).find(|update| update.key == key)
    }

    pub(crate) fn has(&self, id: OpId) -> bool {
        (0..self.len()).rev().filter_map(|index| self.updates.get(index)).any(|(update, _)| update.id == id)
    }

    pub fn span(&self, from: usize, to: usize) -> impl Iterator<Item = &Update> {
        self.updates.span(from, to).into_iter().map(|(update, _)| update)
    }

    pub(crate) fn digest_at(&self, len: usize) -> Digest {
        len.checked_sub(1).and_then(|index| self.updates.get(index)).map_or(Digest(0), |(_, digest)| *digest)
    }
}
