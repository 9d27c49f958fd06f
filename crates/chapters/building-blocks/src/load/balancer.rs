//! Load balancing: picks one of several servers.

use crate::digest::Digest;
use serde::Deserialize;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Pick {
    /// Round robin.
    Turn,
    Random,
    /// The least loaded server, with ties broken at random.
    Least,
    /// The less loaded of two random ones (Mitzenmacher, *The Power of Two Choices in Randomized Load Balancing*, 1996).
    Two,
    /// By the request's key, with rendezvous hashing.
    Hash,
    /// The first eligible server. The others are spares.
    First,
}

/// The servers to pick from, numbered from 0.
#[derive(Debug)]
pub struct Candidates<W, L> {
    pub count: usize,
    /// A server's weight. With 0 it is never picked.
    pub weight: W,
    pub load: L,
}

impl<W: Fn(usize) -> u64, L: Fn(usize) -> u64> Candidates<W, L> {
    /// Picks a server by `rule`; `None` if all weights are 0. `turn` counts the caller's picks, for round robin.
    /// `draw(n)` returns a random number below `n`.
    pub fn pick(&self, rule: Pick, key: u32, turn: u64, mut draw: impl FnMut(u64) -> u64) -> Option<usize> {
        let mut eligible = (0..self.count).filter(|&server| (self.weight)(server) > 0);
        let compare = |&one: &usize, &other: &usize| {
            ((self.load)(one) * (self.weight)(other)).cmp(&((self.load)(other) * (self.weight)(one)))
        };
        match rule {
            Pick::First => eligible.next(),
            Pick::Hash => eligible.max_by_key(|&server| score(key, server)),
            Pick::Turn => self.weighted(|_| true, |total| turn % total),
            Pick::Random => self.weighted(|_| true, draw),
            Pick::Least => {
                let least = eligible.min_by(compare)?;
                self.weighted(|server| compare(&server, &least).is_eq(), draw)
            }
            Pick::Two => {
                let first = self.weighted(|_| true, &mut draw)?;
                let second = self.weighted(|server| server != first, draw).unwrap_or(first);
                Some(std::cmp::min_by(first, second, compare))
            }
        }
    }

    /// Picks by weight among the servers that satisfy `is_in`. Each server gets a range of numbers as long as its
    /// weight. `point` receives the total weight and returns a number below it, which selects the server.
    fn weighted(&self, is_in: impl Fn(usize) -> bool, point: impl FnOnce(u64) -> u64) -> Option<usize> {
        let mut servers = (0..self.count).filter(|&server| is_in(server));
        let total: u64 = servers.clone().map(&self.weight).sum();
        let mut left = (total > 0).then(|| point(total))?;
        servers.find(|&server| left.checked_sub((self.weight)(server)).map(|rest| left = rest).is_none())
    }
}

fn score(key: u32, server: usize) -> Digest {
    Digest(u64::from(key)).word(0).word(server as u64)
}

/// Returns the `size` servers, out of `count`, that a key may use. With `shuffle`, the subset is chosen per key
/// (MacCárthaigh, "Shuffle Sharding", 2014). Otherwise the key maps to one of several fixed groups.
pub fn shard(key: u32, size: usize, count: usize, shuffle: bool) -> Vec<usize> {
    let size = size.clamp(1, count.max(1));
    if !shuffle {
        let first = key as usize % (count / size).max(1) * size;
        return (first..first + size).collect();
    }
    let mut servers: Vec<usize> = (0..count).collect();
    lightcone_sim::sorted::sort_by_key(&mut servers, |&server| score(key, server));
    servers.truncate(size);
    servers
}
