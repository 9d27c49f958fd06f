//! The marks that the reader clicks or points at.

use std::rc::Rc;

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::{NodeId, Ns};

use crate::pick::Pick;

pub enum Click {
    Pick(Option<Pick>),
    /// Opens a node's menu. Holds the clicked time if the click was on the node's lane.
    Menu(NodeId, Option<Ns>),
    Message(MsgId),
    Go(Key),
    Nothing,
}

/// The focus links of a lab's step that name marks of the diagram.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FocusLinks {
    /// The subjects of each focus link. The lab sets them.
    pub subjects: Rc<[Vec<String>]>,
    /// The index of the focus link under the pointer. The lab sets it.
    pub in_text: Option<usize>,
    /// The index of the focus link whose mark is under the pointer. The diagram sets it.
    pub in_diagram: Option<usize>,
}
