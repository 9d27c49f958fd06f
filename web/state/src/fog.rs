//! The document as one node sees it.

use lightcone_sim::ids::NodeId;

use crate::doc::OpenDocument;
use crate::run::Run;
use crate::view_state::ViewState;

impl ViewState {
    /// The node as which the reader sees the run.
    pub fn viewer(&self) -> Option<NodeId> {
        self.question?.viewer()
    }
}

impl OpenDocument {
    /// The document with `knowledge` in place of its run. It is only for drawing.
    pub fn in_fog(&self, knowledge: Run) -> OpenDocument {
        let mut doc = self.clone();
        doc.wants_story = self.is_story();
        doc.run = knowledge;
        doc.is_veiled = true;
        doc.touched = None;
        doc
    }
}
