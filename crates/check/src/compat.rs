//! Names from earlier releases, kept for compatibility. Lightcone's own code does not use them.
//!
//! Each submodule is re-exported by the crate's module of the same name.

pub use crate::OpStatus as Outcome;

pub mod availability {
    pub use crate::availability::Request as Asked;
}

pub mod runs {
    pub use crate::runs::{RunHistory as Told, history_of as told};
}

pub mod history {
    pub use crate::history::OpStatus as Outcome;
}

pub mod linear {
    pub use crate::linear::StateAfter as Leaves;
}

pub mod map {
    pub use crate::map::ColouredNode as Coloured;
}

pub mod staleness {
    pub use crate::staleness::ReadAge as Aged;
}
