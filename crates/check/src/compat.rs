//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.
//!
//! Each module here holds the old names of the module that it is named after, which exports them.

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
