//! The causal past and future of the selection.

use lightcone_sim::cone::Cone;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::trace::Trace;

use crate::base::view::Selected;

/// What an event can have changed and been changed by.
#[derive(Clone, Debug)]
pub(crate) struct Related {
    pub selected: Selected,
    /// By lane: the last event in the past cone, by index; 0: none.
    pub past: Vec<u32>,
    pub future: Cone,
}

impl Related {
    /// The cones of what is selected; `None` if there is no such thing in this run.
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

    /// Whether this message is the selected one.
    pub fn is_selected(&self, id: MsgId) -> bool {
        self.selected == Selected::Message(id)
    }
}
