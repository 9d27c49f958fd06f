//! Programs of others. What they print and expect was taken from the libraries at commit 1df9152.

#![allow(clippy::unwrap_used)]

mod exploring;
mod looking;
mod paths;
mod runs;
mod steps;

/// A hash as text: its first eight bytes.
fn short(hash: [u8; 32]) -> String {
    hash[..8].iter().map(|byte| format!("{byte:02x}")).collect()
}
