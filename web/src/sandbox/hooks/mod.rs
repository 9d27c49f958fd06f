//! Hooks that drive a run: keys, playback and computing.

pub mod computing;
pub mod keys;
pub(crate) mod pausing;
pub(crate) mod playback;
pub(crate) mod throttle;
