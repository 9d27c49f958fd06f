//! Names from earlier releases, kept for compatibility. Lightcone's own code does not use them.
//!
//! Each submodule is re-exported by the crate's module of the same name.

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
