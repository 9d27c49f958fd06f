//! The nested spans of a log from a tracing system.

use crate::Ns;
use crate::ids::EventId;

/// The spans of a log. The defaults are those of any other run.
pub trait Spans {
    fn lasted(&self, event: EventId) -> Option<Ns> {
        self.span(event)?.lasted
    }

    fn span(&self, _event: EventId) -> Option<SpanView<'_>> {
        None
    }

    /// The child spans of an event, in order.
    fn parts(&self, _event: EventId) -> Vec<EventId> {
        Vec::new()
    }
}

/// The metadata of a logged event, such as a tracing span has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SpanView<'a> {
    pub lasted: Option<Ns>,
    pub parent: Option<EventId>,
    pub failed: bool,
    /// One `key=value` per line.
    pub attributes: &'a str,
}
