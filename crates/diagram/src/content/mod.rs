//! Stage 1, content: derives the data and text to show from a run and a view. Nothing here has a position.

pub(crate) mod borders;
pub(crate) mod cast;
pub mod critical;
pub mod differences;
pub(crate) mod flights;
pub mod focus;
pub(crate) mod fold;
pub mod groups;
pub(crate) mod index;
pub(crate) mod locals;
pub(crate) mod logs;
pub(crate) mod meshes;
pub(crate) mod names;
pub(crate) mod related;
pub(crate) mod rivals;
pub mod search;
pub(crate) mod sides;
pub mod slower;
pub(crate) mod stale;
pub(crate) mod stamps;
pub(crate) mod state;
pub(crate) mod status;
pub mod table;
pub(crate) mod titles;
pub(crate) mod two;
pub(crate) mod waits;
