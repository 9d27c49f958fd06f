//! The site's search.

pub mod index;
pub mod results;
pub mod row;
pub mod search;
