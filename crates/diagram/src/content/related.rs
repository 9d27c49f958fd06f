//! The causal past and future of the selection.

use lightcone_sim::cone::Cone;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::trace::Trace;

use crate::base::view::Selected;

/// The past and future light cones of the selection.
#[derive(Clone, Debug)]
pub(crate) struct Related {
    pub selected: Selected,
    /// By lane: the index of the last event in the past cone, or 0 if there is none.
    pub past: Vec<u32>,
    pub future: Cone,
}

impl Related {
    pub fn new(trace: &Trace, selected: Selected) -> Option<Related> {
        let (past_of, future_of) = match selected {
            Selected::Event(event) => (event, Some(event)),
            Selected::Message(id) => {
                let message = trace.message(id)?;
                let landed = EventId { node: message.to, index: message.fate.event };
                let sent = EventId { node: id.node, index: message.event };
                (sent, (message.fate.event > 0).then_some(landed))
            }
        };
        trace.event(past_of)?;
        let future = match future_of {
            Some(event) => Cone::future(trace, event),
            None => Cone::empty(trace.nodes()),
        };
        Some(Related { selected, past: trace.past(past_of), future })
    }

    pub fn is_selected(&self, id: MsgId) -> bool {
        self.selected == Selected::Message(id)
    }
}
