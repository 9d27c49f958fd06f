//! The document as one node sees it.

use lightcone_sim::NodeId;

use crate::doc::OpenDocument;
use crate::run::Run;
use crate::view_state::ViewState;

impl ViewState {
    /// The node from whose point of view the run is shown, if any.
    pub fn viewer(&self) -> Option<NodeId> {
        self.question?.viewer()
    }
}

impl OpenDocument {
    /// A copy of the document, only for drawing, whose run is replaced by `knowledge`: the part of the run that one
    /// node can know.
    pub fn in_fog(&self, knowledge: Run) -> OpenDocument {
        let mut doc = self.clone();
        doc.playback.wants_story = self.is_story();
        doc.run = knowledge;
        doc.presenting.is_veiled = true;
        doc.touched = None;
        doc
    }
}
