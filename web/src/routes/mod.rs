//! The routes. Each parses its URL and mounts its components. The routes of the labs are in `web/labs`.

pub mod address;
pub mod app;
pub mod bar;
pub mod embed;
pub mod failure;
pub mod first;
pub mod lab;
pub mod restored;
pub mod welcome;
