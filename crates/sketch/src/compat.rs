//! Names from earlier releases, kept for compatibility. Lightcone's own code does not use them.

pub use crate::EditedText as Drawn;
