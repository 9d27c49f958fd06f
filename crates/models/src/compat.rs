//! Released names. Our own code does not use them.

#[doc(hidden)]
pub use crate::{Query as Asked, RunQuestion as Asking};
