//! Re-exports that keep released paths working for items in `lightcone_kit`. Our own code does not use them.

pub mod two_phase_commit_messages {
    pub use lightcone_kit::commit::{Decision, Op, Vote};
}

pub mod groups {
    pub use crate::groups::HasLog as Logged;
}

pub mod groups_asking {
    pub use crate::groups::asking::{MessageText as Words, PendingRequests as Asking};
}

pub mod single_writer {
    pub use crate::single_writer::Topic as About;
}

pub mod spanner_leader {
    pub use crate::spanner::leader::{LeaderState as Office, UndecidedTxn as Deciding};
}

pub mod spanner_locks {
    pub use crate::spanner::locks::HeldLocks as Held;
}

pub mod three_phase_commit {
    pub use crate::three_phase_commit::{CommitResult as Outcome, OpenTxn as Open};
}

pub mod two_phase_commit_coordinator {
    pub use crate::two_phase_commit::coordinator::TxnPhase as Open;
}
