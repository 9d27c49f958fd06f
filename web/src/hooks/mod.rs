//! Shared hooks: stores, keys, playback and sizes.

pub mod computing;
pub mod html;
pub mod keys;
pub mod latest;
pub mod layout;
pub mod measure;
pub mod media;
pub mod pausing;
pub mod playback;
pub mod reveal;
pub mod store;
pub mod throttle;
