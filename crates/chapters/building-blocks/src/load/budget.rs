//! A retry budget as a token bucket: successes earn parts of a token, and each retry costs a whole one (Brooker, "Fixing
//! retries with token buckets and circuit breakers", 2022).

const UNITS_PER_TOKEN: u64 = 1_000_000;

/// A caller's tokens, in millionths.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Budget {
    balance: u64,
    most: u64,
    earned_ppm: u32,
}

impl Budget {
    /// Creates a full bucket. Each success adds `earned_ppm` millionths of a token.
    pub fn new(tokens: u32, earned_ppm: u32) -> Budget {
        let most = u64::from(tokens) * UNITS_PER_TOKEN;
        Budget { balance: most, most, earned_ppm }
    }

    pub fn earn(&mut self) {
        self.balance = (self.balance + u64::from(self.earned_ppm)).min(self.most);
    }

    /// Pays for a retry. Returns whether there was a token.
    pub fn spend(&mut self) -> bool {
        self.balance.checked_sub(UNITS_PER_TOKEN).map(|rest| self.balance = rest).is_some()
    }

    pub fn tokens(&self) -> usize {
        (self.balance / UNITS_PER_TOKEN) as usize
    }
}
