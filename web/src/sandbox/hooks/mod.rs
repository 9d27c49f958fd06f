//! Hooks that drive a run: keys, playback and computing.

pub mod computing;
pub mod keys;
pub mod pausing;
pub mod playback;
pub mod throttle;
