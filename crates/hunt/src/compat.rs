//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.

pub use crate::{FixedParts as Fixed, HuntResult as Outcome};
