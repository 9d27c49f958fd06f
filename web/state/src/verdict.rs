//! The consistency verdict that the reader has selected.

use std::rc::Rc;

use lightcone_check::runs::RunHistory;
use lightcone_check::{Model, Verdict};

#[derive(Clone, Debug)]
pub struct SharedHistory(pub Rc<RunHistory>);

impl PartialEq for SharedHistory {
    fn eq(&self, other: &SharedHistory) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

#[derive(Clone, Debug)]
pub struct Chosen {
    pub observed: SharedHistory,
    pub model: Model,
    pub verdict: Rc<Verdict>,
}

impl PartialEq for Chosen {
    fn eq(&self, other: &Chosen) -> bool {
        self.observed == other.observed
            && self.model == other.model
            && Rc::ptr_eq(&self.verdict, &other.verdict)
    }
}
