//! Aliases from earlier releases, kept for compatibility. Lightcone itself does not use them.

pub mod transfer {
    pub use crate::transfer::Ledger as Books;
}
