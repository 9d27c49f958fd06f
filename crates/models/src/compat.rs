//! Released names. Our own code does not use them.

#[doc(hidden)]
pub use crate::{Capabilities as Askable, Query as Asked, RunQuestion as Asking};
