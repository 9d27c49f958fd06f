//! Names of earlier releases, kept for programs that use them. Lightcone's own code does not.

pub use crate::{AnswerView as Outcome, CellQuery as Asks, CheckReport as Checked, NewTerms as Explained};
