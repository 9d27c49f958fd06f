//! 64-bit hashes of values and logs, for the explorer's milestones and for monitors that compare logs.

use std::hash::{DefaultHasher, Hash, Hasher};

/// Hashes a value to 64 bits with the standard library's default hasher.
pub fn digest(what: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    what.hash(&mut hasher);
    hasher.finish()
}

/// An incremental 64-bit hash, for example of a log prefix. Gives the same value on every machine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Digest(pub u64);

impl Digest {
    /// Mixes in one word, with one step of splitmix64.
    pub fn word(self, word: u64) -> Digest {
        let mut z = (self.0 ^ word.wrapping_mul(0xff51_afd7_ed55_8ccd)).wrapping_add(0x9e37_79b9_7f4a_7c15);
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        Digest(z ^ (z >> 31))
    }

    /// Mixes in the text's length, then its bytes, eight at a time.
    pub fn text(self, text: &str) -> Digest {
        text.as_bytes().chunks(8).fold(self.word(text.len() as u64), |digest, chunk| {
            digest.word(chunk.iter().rev().fold(0, |word, &byte| word << 8 | u64::from(byte)))
        })
    }
}
