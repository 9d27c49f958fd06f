//! The verdict on what clients saw that the reader has chosen.

use std::rc::Rc;

use lightcone_check::runs::RunHistory;
use lightcone_check::{Model, Verdict};

/// A history, compared by identity.
#[derive(Clone, Debug)]
pub struct SharedHistory(pub Rc<RunHistory>);

impl PartialEq for SharedHistory {
    fn eq(&self, other: &SharedHistory) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// A verdict that is looked into, with the history that it is about.
#[derive(Clone, Debug)]
pub struct Chosen {
    /// The history.
    pub observed: SharedHistory,
    /// What it was held to.
    pub model: Model,
    /// What came of it.
    pub verdict: Rc<Verdict>,
}

impl PartialEq for Chosen {
    fn eq(&self, other: &Chosen) -> bool {
        self.observed == other.observed
            && self.model == other.model
            && Rc::ptr_eq(&self.verdict, &other.verdict)
    }
}
