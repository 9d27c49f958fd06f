//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.

pub mod ramp {
    pub use crate::ramp::{ItemRequest as Ask, VersionQuery as Wanted};
}

pub mod swim_members {
    pub use crate::swim::members::MemberUpdate as News;
}
