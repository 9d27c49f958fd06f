//! Names from earlier releases, kept for compatibility. Lightcone's own code does not use them.
//!
//! Each submodule is re-exported by the crate's module of the same name.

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
