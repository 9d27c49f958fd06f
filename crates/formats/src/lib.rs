//! Reads and writes scenarios and runs: permalinks and saved files, JSON lines and their schemas, pictures, and other
//! tools' formats. Start with `export/mod.rs` for output, or `import/mod.rs` for logs and traces of real systems.

pub mod checksum;
pub mod csv;
pub mod drawing;
pub mod evidence;
pub mod export;
mod hosts;
pub mod import;
pub mod lines;
pub mod link;
pub mod maelstrom;
pub mod page;
pub mod picture;
pub mod schema;
pub mod slides;
mod spans;
#[doc(hidden)]
pub mod text;
pub mod zip;
