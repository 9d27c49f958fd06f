//! Aliases from earlier releases, kept for compatibility. Lightcone itself does not use them.

pub mod echo {
    pub use crate::echo::ProgramCounter as At;
}
