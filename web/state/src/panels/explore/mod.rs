//! The question that the panel *Explore* asks, and its answer in words.

pub mod form;
pub mod outcome;
