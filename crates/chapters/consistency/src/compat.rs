//! Released paths of what is in the kit. Our own code does not use them.

pub mod isolation {
    pub use lightcone_kit::txn::{items, language, progress};
}

pub mod isolation_messages {
    pub use lightcone_kit::txn::outcome::{Did, Outcome, Request, Ret, Txn, Why, listed, shown};
}

pub mod hat {
    pub use lightcone_kit::txn::whole::{self as language, Did, Ret};
}
