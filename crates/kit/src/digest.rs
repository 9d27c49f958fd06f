//! Hashes: numbers for what has no number of its own. Milestones are about numbers, and monitors compare logs by them.

use std::hash::{DefaultHasher, Hash, Hasher};

/// The same number for equal values, and other numbers for others, but for a chance of one in 2^64.
pub fn digest(what: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    what.hash(&mut hasher);
    hasher.finish()
}

/// A 64-bit hash that grows word by word, such as that of a log up to an entry. It is the same on every machine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Digest(pub u64);

impl Digest {
    /// One step of splitmix64 over what came before and one more word.
    pub fn word(self, word: u64) -> Digest {
        let mut z = (self.0 ^ word.wrapping_mul(0xff51_afd7_ed55_8ccd)).wrapping_add(0x9e37_79b9_7f4a_7c15);
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        Digest(z ^ (z >> 31))
    }

    /// The text's length, then its bytes, eight at a time.
    pub fn text(self, text: &str) -> Digest {
        text.as_bytes().chunks(8).fold(self.word(text.len() as u64), |digest, chunk| {
            digest.word(chunk.iter().rev().fold(0, |word, &byte| word << 8 | u64::from(byte)))
        })
    }
}
