//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.

pub mod bank_account {
    pub use crate::bank::account::SnapshotTotals as Counting;
}

pub mod bank_messages {
    pub use crate::bank::messages::Ledger as Books;
}

pub mod itc {
    pub use crate::itc::ProcessState as Life;
}

pub mod versions_object {
    pub use crate::versions::object::PutResult as Outcome;
}
