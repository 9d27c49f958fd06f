//! Names from earlier releases, kept for compatibility. Lightcone's own code does not use them.

#[doc(hidden)]
pub use crate::{Capabilities as Askable, Query as Asked, RunQuestion as Asking};
