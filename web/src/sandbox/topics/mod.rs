//! The site's search.

pub mod results;
pub mod search;
