//! The browser, chunks, workers, styles and small widgets. Nothing here knows about runs.

pub mod dom;
pub mod fetch;
pub mod hooks;
pub mod icons;
pub mod idle;
pub mod lazy;
pub mod parts;
pub mod site;
pub mod style;
pub mod task;
pub mod workers;

pub use lightcone_web_state::{memory, store};
