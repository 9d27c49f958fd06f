//! Aliases for names from earlier releases, kept for compatibility. Lightcone itself does not use them.

pub mod chapter {
    pub use crate::chapter::ChapterEntry as Listed;
}

pub mod connection {
    pub use crate::connection::ConnectionDefaults as Usual;
}

pub mod model {
    pub use crate::model::ScenarioSearch as OfRuns;
}

pub mod one_log {
    pub use crate::one_log::LogState as Shown;
}

pub mod replicated {
    pub use crate::replicated::ApplyResult as Outcome;
}

pub mod txn_language {
    pub use crate::txn::language::ReadMode as How;
}

pub mod txn_outcome {
    pub use crate::txn::outcome::{AbortReason as Why, ActionResult as Did, TxnOutcome as Outcome};
}

pub mod txn_whole {
    pub use crate::txn::whole::ActionResult as Did;
}
