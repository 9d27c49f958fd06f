//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.

pub mod queue {
    pub use crate::queue::DeliveryResult as Outcome;
}
