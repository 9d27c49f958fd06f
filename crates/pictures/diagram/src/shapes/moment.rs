//! The drawing state at a moment of a run: the facts known by then, and the selection's highlights.

use std::cell::RefCell;

use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::{Instant, Trace};

use crate::base::scene::Target;
use crate::base::view::Selected;
use crate::content::focus::Marks;
use crate::content::related::Related;
use crate::layout::cache::Cache;
use crate::layout::event_layout::Arrow;
use crate::shapes::pen::Pen;

pub(crate) struct Moment<'a> {
    pub session: &'a dyn Session,
    pub trace: &'a Trace,
    pub now: Key,
    /// Whether everything after `now` is omitted.
    pub hides_future: bool,
    pub related: Option<&'a Related>,
    /// If set, the focus rather than the selection decides which marks are dimmed.
    pub focus: Option<&'a Marks>,
    /// The cache for `draw_once`, which all playhead positions in one story share.
    pub finished: Option<&'a RefCell<Cache>>,
}

/// The strength with which a mark is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Emphasis {
    Normal,
    /// Outside the selection's light cones.
    Unrelated,
    InFocus,
    OutOfFocus,
    InStory,
}

impl Emphasis {
    /// The CSS classes to append to those of the mark.
    pub fn classes(self) -> &'static str {
        match self {
            Emphasis::Normal => "",
            Emphasis::Unrelated => " dim",
            Emphasis::InFocus => " in-focus",
            Emphasis::OutOfFocus => " dim aside",
            Emphasis::InStory => " in-story",
        }
    }

    pub fn is_strong(self) -> bool {
        matches!(self, Emphasis::InFocus | Emphasis::InStory)
    }
}

impl Moment<'_> {
    /// False if `at` lies in a hidden future.
    pub fn shows(&self, at: Instant) -> bool {
        !self.hides_future || at <= self.now.instant()
    }

    /// False if the event lies in a hidden future. Compares keys, since events at the playhead's instant may still be pending.
    pub fn shows_event(&self, id: EventId) -> bool {
        !self.hides_future || self.trace.event(id).is_none_or(|event| event.key <= self.now)
    }

    /// False if the message is sent in a hidden future.
    pub fn shows_arrow(&self, arrow: &Arrow) -> bool {
        self.shows(arrow.sent) && self.shows_event(EventId { node: arrow.id.node, index: arrow.event })
    }

    /// Draws a mark that looks the same at every later playhead position. A story caches its shapes, since building
    /// each tooltip costs a replay.
    pub fn draw_once(&self, pen: &mut Pen, mark: Target, draw: &dyn Fn(&mut Pen)) {
        let Some(cache) = self.finished else { return draw(pen) };
        if let Some(shapes) = cache.borrow().finished.get(&mark) {
            return pen.shapes.extend_from_slice(shapes);
        }

        let first = pen.shapes.len();
        draw(pen);
        cache.borrow_mut().finished.insert(mark, pen.shapes[first..].to_vec());
    }

    pub fn has_happened(&self, id: EventId) -> bool {
        self.trace.event(id).is_some_and(|event| event.key <= self.now)
    }

    /// Whether a message is in flight: sent, but neither arrived nor lost.
    pub fn is_under_way(&self, arrow: &Arrow) -> bool {
        let now = self.now.instant();
        if arrow.sent > now || arrow.over < now || arrow.is_in_fog {
            return false;
        }
        let sender = EventId { node: arrow.id.node, index: arrow.event };
        let to = self.trace.nodes().at(arrow.to);
        self.has_happened(sender) && (arrow.over > now || Key::fate(arrow.over, to, arrow.id) > self.now)
    }

    /// Dims an event outside the focus or the selection's light cones. A focus never dims faults.
    pub fn event_emphasis(&self, lane: usize, id: EventId) -> Emphasis {
        if let Some(focus) = self.focus {
            let is_fault = self.trace.event(id).is_some_and(|event| !event.kind.is_activation());
            return if is_fault || focus.events.contains(&id) || focus.context_events.contains(&id) {
                Emphasis::Normal
            } else {
                Emphasis::OutOfFocus
            };
        }
        match self.related {
            Some(related) if !related.has_event(lane, id) => Emphasis::Unrelated,
            _ => Emphasis::Normal,
        }
    }

    /// Emphasizes a message in focus, and dims one outside the focus or the selection's light cones.
    pub fn arrow_emphasis(&self, arrow: &Arrow) -> Emphasis {
        if let Some(focus) = self.focus {
            return match (focus.messages.contains(&arrow.id), focus.is_story) {
                (true, true) => Emphasis::InStory,
                (true, false) => Emphasis::InFocus,
                (false, _) if focus.context.contains(&arrow.id) => Emphasis::Normal,
                (false, _) => Emphasis::OutOfFocus,
            };
        }
        match self.related {
            Some(related) if !related.has_arrow(arrow) => Emphasis::Unrelated,
            _ => Emphasis::Normal,
        }
    }
}

impl Related {
    fn is_future(&self, lane: usize, index: u32) -> bool {
        self.future.get(lane).copied().flatten().is_some_and(|first| first <= index)
    }

    fn has_event(&self, lane: usize, id: EventId) -> bool {
        self.past.get(lane).is_some_and(|&last| id.index <= last) || self.is_future(lane, id.index)
    }

    fn has_arrow(&self, arrow: &Arrow) -> bool {
        let is_past = arrow.landed > 0
            && self.past.get(arrow.to).is_some_and(|&last| arrow.landed <= last)
            && self.past.get(arrow.from).is_some_and(|&last| arrow.event <= last);
        is_past || self.selected == Selected::Message(arrow.id) || self.is_future(arrow.from, arrow.event)
    }
}
