//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.
//!
//! Each module here holds the old names of the module that it is named after, which exports them.

pub use crate::{Counterexample as Found, Growth as Growing, Intervention as Deed};

pub mod linear {
    pub use crate::linear::ClientEvent as Seen;
}

pub mod story {
    pub use crate::story::ReplayError as Untold;
}

pub mod valency {
    pub use crate::valency::AdversaryStuck as AtAnEnd;
}
