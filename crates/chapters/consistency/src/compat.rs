//! Released paths and names. Our own code does not use them.

pub mod isolation {
    pub use lightcone_kit::txn::{items, language, progress};
}

pub mod isolation_messages {
    pub use lightcone_kit::txn::outcome::{Did, Outcome, Request, Ret, Txn, Why, listed, shown};
}

pub mod hat {
    pub use lightcone_kit::txn::whole::{self as language, Did, Ret};
}

pub mod causal_replica {
    pub use crate::causal::replica::WaitingRequest as Asked;
}
