//! A cache of keys that evicts the least recently used one.

use lightcone_sim::Ns;

use super::chunked::Chunked;

/// An LRU set of keys with expiry times.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Cache {
    capacity: u32,
    /// Each key's last use and expiry.
    entries: Chunked<u32, (u64, Ns)>,
    by_use: Chunked<u64, u32>,
    uses: u64,
}

impl Cache {
    pub fn new(capacity: u32) -> Cache {
        Cache { capacity, ..Cache::default() }
    }

    /// Looks a key up. A hit counts as a use.
    pub fn hit(&mut self, key: u32, now: Ns) -> bool {
        let expiry = self.entries.get_mut(key).map(|entry| entry.1).filter(|&expiry| now < expiry);
        expiry.map(|expiry| self.put(key, expiry)).is_some()
    }

    pub fn put(&mut self, key: u32, expiry: Ns) {
        if let Some((last_use, _)) = self.entries.remove(key) {
            self.by_use.remove(last_use);
        }
        self.uses += 1;
        self.entries.insert(key, (self.uses, expiry));
        self.by_use.insert(self.uses, key);
        if self.entries.len() > self.capacity as usize
            && let Some((_, oldest)) = self.by_use.pop_first()
        {
            self.entries.remove(oldest);
        }
    }
}
