//! Exponential back-off with jitter (Brooker, "Exponential Backoff And Jitter", 2015).

use lightcone_sim::Ns;
use serde::Deserialize;

/// The part of a back-off pause that is random.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Jitter {
    /// No jitter: callers that failed together retry together.
    None,
    /// The pause is between half and all of the back-off.
    Equal,
    /// The pause is between zero and the full back-off.
    Full,
}

/// Returns the pause before a retry: `first`, doubled for each further failure, capped at `most`, then jittered.
/// `draw(n)` returns a random number below `n`.
pub fn pause(first: Ns, most: Ns, jitter: Jitter, failures: u32, draw: impl FnOnce(u64) -> u64) -> Ns {
    let whole = first.0.saturating_mul(1 << failures.saturating_sub(1).min(63)).min(most.0);
    Ns(match jitter {
        Jitter::None => whole,
        Jitter::Equal => whole - draw(whole / 2 + 1),
        Jitter::Full => draw(whole.saturating_add(1)),
    })
}
