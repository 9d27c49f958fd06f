//! The page's state in small stores: the current document and playhead, view settings, and the selection. Nothing here
//! simulates, and nothing here draws.

mod cell;
pub mod gesture;
pub mod look;
pub mod opening;
pub mod pick;
pub mod preferences;
pub mod run;
pub mod search;
pub mod verdict;
pub mod work;

pub use self::cell::{Store, Subscription};
