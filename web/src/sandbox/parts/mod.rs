//! Widgets that use the sandbox's stores.

pub(crate) mod choice;
pub mod fold;
pub mod kept_list;
pub mod lines;
pub(crate) mod pop;
pub mod reading;
pub(crate) mod unfold;
