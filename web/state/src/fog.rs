//! The document as one node sees it.

use lightcone_sim::ids::NodeId;

use crate::look::Look;
use crate::run::Run;
use crate::work::Work;

impl Look {
    /// The node as which the reader sees the run.
    pub fn viewer(&self) -> Option<NodeId> {
        self.question?.viewer()
    }
}

impl Work {
    /// The document with `knowledge` in place of its run. It is only for drawing.
    pub fn in_fog(&self, knowledge: Run) -> Work {
        let mut work = self.clone();
        work.wants_story = self.is_story();
        work.run = knowledge;
        work.is_veiled = true;
        work.touched = None;
        work
    }
}
