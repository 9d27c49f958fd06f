//! Released paths of what is in the kit. Our own code does not use them.

pub mod two_phase_commit_messages {
    pub use lightcone_kit::commit::{Decision, Op, Vote};
}
