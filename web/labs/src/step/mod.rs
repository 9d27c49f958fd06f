//! The parts of a step that a lab, a slide and a review all show.

pub mod charts;
pub(crate) mod controls;
pub mod focus_links;
pub mod keys;
pub mod prose;
pub mod sandbox;
pub mod table;
