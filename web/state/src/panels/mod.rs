//! The choices and sentences of panels and sheets. Their components are in `web/src/sandbox/panels`.

pub mod explore;
pub mod jump;
pub mod partition;
pub mod waiting;
