//! Widgets that use the sandbox's stores.

pub mod fold;
pub mod kept_list;
pub mod lines;
pub(crate) mod pop;
pub(crate) mod unfold;
