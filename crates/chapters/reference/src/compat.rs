//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.

pub mod echo {
    pub use crate::echo::ProgramCounter as At;
}
