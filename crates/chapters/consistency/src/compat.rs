//! Aliases that keep the paths of earlier releases working. Our own code does not use them.

pub mod isolation {
    pub use lightcone_kit::txn::{items, language, progress};
}

pub mod isolation_messages {
    pub use lightcone_kit::txn::outcome::{
        AbortReason as Why, ActionResult as Did, Request, Ret, Txn, TxnOutcome as Outcome, listed, shown,
    };
}

pub mod hat {
    pub use lightcone_kit::txn::whole::{self as language, ActionResult as Did, Ret};
}

pub mod causal_replica {
    pub use crate::causal::replica::WaitingRequest as Asked;
}

pub mod isolation_levels {
    pub use crate::isolation::levels::LockRequest as Need;
}

pub mod isolation_monitors {
    pub use crate::isolation::monitors::ConstraintHolds as Kept;
}

pub mod isolation_store {
    pub use crate::isolation::store::OpenTxn as Open;
}

pub mod search {
    pub use crate::search::PartialResult as Gathered;
}

pub mod session {
    pub use crate::session::RequestId as Which;
}

pub mod session_client {
    pub use crate::session::client::CompletedOp as Done;
}
