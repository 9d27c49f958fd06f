//! The causal past and future of the selection.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::trace::Trace;

use crate::base::view::Selected;

/// The past and future light cones of the selection.
#[derive(Clone, Debug)]
pub(crate) struct Related {
    pub selected: Selected,
    /// By lane: the index of the last event in the past cone, or 0 if there is none.
    pub past: Vec<u32>,
    /// By lane: the index of the first event in the future cone. A selected event is in both cones.
    pub future: Vec<Option<u32>>,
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

        let first_on = |node| match future_of? {
            event if event.node == node => Some(event.index),
            event => trace.first_after(event, node),
        };
        let future = trace.nodes().iter().map(first_on).collect();
        Some(Related { selected, past: trace.past(past_of), future })
    }

    pub fn is_selected(&self, id: MsgId) -> bool {
        self.selected == Selected::Message(id)
    }
}
