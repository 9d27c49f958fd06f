//! The drawing state at a moment of a run: the facts known by then, and the selection's highlights.

use lightcone_sim::ids::{EventId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::trace::{Instant, Trace};

use crate::base::view::Selected;
use crate::content::focus::Marks;
use crate::content::related::Related;
use crate::layout::event_layout::Arrow;

/// A run is always drawn at a particular moment.
pub(crate) struct Moment<'a> {
    pub session: &'a dyn Session,
    pub trace: &'a Trace,
    pub now: Key,
    /// Whether what is not known yet is left out.
    pub hides_future: bool,
    pub related: Option<&'a Related>,
    /// What is in focus. Then that alone decides what is dim.
    pub focus: Option<&'a Marks>,
}

/// The class of a message in focus.
pub(crate) const IN_FOCUS: &str = " in-focus";

/// The classes of a mark that is not in the focus.
pub(crate) const ASIDE: &str = " dim aside";

impl Moment<'_> {
    /// Whether something that shows at this instant is drawn at all.
    pub fn shows(&self, at: Instant) -> bool {
        !self.hides_future || at <= self.now.instant()
    }

    /// Whether an event is drawn at all. Of those at one instant, some may be still to come.
    pub fn shows_event(&self, id: EventId) -> bool {
        !self.hides_future || self.trace.event(id).is_none_or(|event| event.key <= self.now)
    }

    /// Whether a message is drawn at all: once the event that sends it has happened.
    pub fn shows_arrow(&self, arrow: &Arrow) -> bool {
        self.shows(arrow.sent) && self.shows_event(EventId { node: arrow.id.node, index: arrow.event })
    }

    /// Whether an event has happened.
    pub fn has_happened(&self, id: EventId) -> bool {
        self.trace.event(id).is_some_and(|event| event.key <= self.now)
    }

    /// Whether a message has set out and is neither there nor lost.
    pub fn is_under_way(&self, arrow: &Arrow) -> bool {
        let now = self.now.instant();
        if arrow.sent > now || arrow.over < now {
            return false;
        }
        let sender = EventId { node: arrow.id.node, index: arrow.event };
        let to = self.trace.nodes().at(arrow.to);
        self.has_happened(sender) && (arrow.over > now || Key::fate(arrow.over, to, arrow.id) > self.now)
    }

    /// ` dim` for what has nothing to do with the focus or the selection. Faults are never out of focus.
    pub fn dim_event(&self, lane: usize, id: EventId) -> &'static str {
        if let Some(focus) = self.focus {
            let is_fault = self.trace.event(id).is_some_and(|event| !event.kind.is_activation());
            return if is_fault || focus.events.contains(&id) { "" } else { ASIDE };
        }
        match self.related {
            Some(related) if !related.has_event(self.trace, lane, id) => " dim",
            _ => "",
        }
    }

    /// ` dim` for a message that has nothing to do with the focus or the selection.
    pub fn dim_arrow(&self, arrow: &Arrow) -> &'static str {
        if let Some(focus) = self.focus {
            return if focus.messages.contains(&arrow.id) { IN_FOCUS } else { ASIDE };
        }
        match self.related {
            Some(related) if !related.has_arrow(self.trace, arrow) => " dim",
            _ => "",
        }
    }
}

impl Related {
    fn has_event(&self, trace: &Trace, lane: usize, id: EventId) -> bool {
        self.past.get(lane).is_some_and(|&last| id.index <= last)
            || trace.event(id).is_some_and(|event| self.future.contains(id.node, event.key.instant()))
    }

    fn has_arrow(&self, trace: &Trace, arrow: &Arrow) -> bool {
        let is_past = arrow.landed > 0
            && self.past.get(arrow.to).is_some_and(|&last| arrow.landed <= last)
            && self.past.get(arrow.from).is_some_and(|&last| arrow.event <= last);
        let sender: NodeId = trace.nodes().at(arrow.from);
        is_past || self.selected == Selected::Message(arrow.id) || self.future.contains(sender, arrow.sent)
    }
}
