//! What a search through every schedule needs of the simulation.

pub mod current;
pub mod explored;
mod monitors;
pub mod single_step;
