//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.
//!
//! Each module here holds the old names of the module that it is named after, which exports them.

pub use crate::checksum as seal;
use crate::import::ExternalTrace;

pub mod link {
    pub use crate::checksum::{Seal, SealVerdict, ShortHash};
}

pub mod import {
    pub use crate::import::{ExternalTrace as Outside, ImportedRun as Opened};
}

pub mod picture {
    pub use crate::picture::PictureLayout as Laid;
}

impl ExternalTrace {
    #[doc(hidden)]
    pub fn heard(&self, event: u32, lane: u32) -> u32 {
        self.vector_entry(event, lane)
    }
}
