//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.

pub use crate::EditedText as Drawn;
