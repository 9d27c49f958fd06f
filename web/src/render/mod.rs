//! Draws scenes, as SVG or on a canvas, and charts.

pub mod canvas;
pub mod chart;
pub mod epoch;
pub mod layer;
pub(crate) mod target;
