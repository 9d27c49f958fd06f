//! How scenarios and runs enter and leave: permalinks, saved files, JSON lines and their schemas, other tools' formats.

pub mod checksum;
mod compat;
pub mod export;
mod hosts;
pub mod import;
pub mod lines;
pub mod link;
pub mod maelstrom;
pub mod page;
pub mod picture;
pub mod schema;
mod spans;
mod text;

#[doc(hidden)]
pub use self::compat::seal;
