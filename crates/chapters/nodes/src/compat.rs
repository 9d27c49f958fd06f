//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.

pub mod transfer {
    pub use crate::transfer::Ledger as Books;
}
