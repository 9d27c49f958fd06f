//! Aliases from earlier releases, kept for compatibility. Lightcone itself does not use them.

pub use crate::{AnswerView as Outcome, CellQuery as Asks, CheckReport as Checked, NewTerms as Explained};
