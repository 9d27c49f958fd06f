//! Shared hooks: stores, media queries and sizes.

pub mod html;
pub mod latest;
pub mod layout;
pub mod measure;
pub mod media;
pub mod reveal;
pub mod store;
