//! Collects the texts of a page as data, before any of them has a place. The placer and the audit both read this list.

mod bars;
mod events;
mod messages;
mod sketch;

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::Instant;
use lightcone_sim::{Ns, Session};

use crate::base::place::Place;
use crate::base::scene::Target;
use crate::layout::Layout;
use crate::layout::event_layout::Chunk;
use crate::layout::measures::CHUNK;
use crate::layout::tail::cells::PlacedPiece;

#[derive(Clone, Debug)]
pub(crate) struct Text {
    /// The key of the shape for the text's first line. The keys of further lines and of the leader line append `~` and
    /// a suffix to it.
    pub key: String,
    pub class: &'static str,
    pub kind: TextKind,
    /// Alternative wordings, from long to short. The placer uses the longest that fits.
    pub wordings: Vec<String>,
    pub owner: Owner,
    pub need: Need,
    pub topic: Topic,
    /// The font size in em.
    pub size: f64,
    pub is_bold: bool,
    /// Whether its event has both a name, which stands above the lane, and a timestamp, which stands below.
    pub is_paired: bool,
    pub hue: Option<u8>,
    pub target: Option<Target>,
    /// The instant from which the text applies.
    pub from: Instant,
    pub about: About,
    /// The range of the axis over which the text is true. The placer keeps the text's middle within it if it can.
    pub during: (f64, f64),
    /// The name of a series of texts that say nearly the same, such as one clock's readings, and a distance in em. An
    /// optional text keeps that distance from the others in its series.
    pub series: Option<(String, f64)>,
    /// For a quorum count: the pieces to draw in place of each wording, with their width in em.
    pub figures: Vec<(f64, Vec<PlacedPiece>)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TextKind {
    Plain,
    Violation,
    /// The label of the message that the last event handled.
    LastLabel,
    /// A label that says how its message was edited.
    EditedLabel,
    /// The label of a lost message, which stands at its cross.
    LostLabel,
}

/// The mark that a text belongs to.
#[derive(Clone, Debug)]
pub(crate) enum Owner {
    /// An event's dot.
    Dot(Place),
    /// A point on a lane that the text must line up with. Used for a timestamp or a clock's reading.
    Tick(Place),
    /// A stretch of a lane, such as the time in a role.
    Lane { from: Place, until: f64 },
    /// Indices into the layout's arrows. Any one of them may carry the text.
    Arrows(Vec<u32>),
    /// Rectangles, each given by two opposite corners. The text stands in or beside one of them.
    Bars(Vec<(Place, Place)>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Need {
    /// The text must be shown in full, however far from its mark. If that is impossible, the picture shows a notice.
    Required,
    /// The text may be placed a little away from its mark, with a short leader line. Otherwise it is omitted.
    Wanted,
    /// The text is shown only if it fits right at its mark. Otherwise only the mark's tooltip has it.
    Optional,
}

impl Need {
    fn required_if(condition: bool) -> Need {
        if condition { Need::Required } else { Need::Optional }
    }
}

/// Among texts with the same `Need`, earlier topics are placed first. Short texts come early, since they must be
/// closest to their marks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Topic {
    Stamp,
    Fault,
    Name,
    Call,
    Duration,
    Fold,
    Role,
    Message,
    Band,
    Count,
    Sentence,
    Repeat,
    Clock,
}

/// A text's subject. The text appears, fades and changes with it.
#[derive(Clone, Debug)]
pub(crate) enum About {
    /// A lane index and an event.
    Event(usize, EventId),
    /// An index into the layout's arrows.
    Arrow(u32),
    /// An operation, which reads as `pending` until it returns.
    Call {
        pending: String,
        returned: Option<Instant>,
    },
    Other,
}

impl Text {
    fn new(key: String, class: &'static str, topic: Topic, wording: String, owner: Owner) -> Text {
        Text {
            key,
            class,
            kind: TextKind::Plain,
            wordings: vec![wording],
            owner,
            need: Need::Optional,
            topic,
            size: 1.0,
            is_bold: false,
            is_paired: false,
            hue: None,
            target: None,
            from: (Ns::ZERO, 0),
            about: About::Other,
            during: (f64::NEG_INFINITY, f64::INFINITY),
            series: None,
            figures: Vec::new(),
        }
    }

    pub fn is_required(&self) -> bool {
        self.need == Need::Required
    }

    /// The wording of a call that is pending at `now`.
    pub fn pending(&self, now: Instant) -> Option<&str> {
        let About::Call { pending, returned } = &self.about else { return None };
        (self.from <= now && returned.is_none_or(|returned| returned > now)).then_some(pending)
    }
}

struct Collector<'a> {
    layout: &'a Layout,
    session: &'a dyn Session,
    /// The page's range along the axis.
    span: (f64, f64),
    /// Whether the reader sees the whole page at once: it is the window of a focus, or a sketch.
    is_figure: bool,
    texts: Vec<Text>,
}

impl<'a> Collector<'a> {
    fn new(layout: &'a Layout, session: &'a dyn Session, span: (f64, f64)) -> Collector<'a> {
        let is_figure = layout.window() == Some(span) || session.trace().is_sketch();
        Collector { layout, session, span, is_figure, texts: Vec::new() }
    }

    fn holds(&self, along: f64) -> bool {
        (self.span.0..self.span.1).contains(&along)
    }

    fn chunk(&self) -> usize {
        (self.span.0 / CHUNK) as usize
    }
}

impl Layout {
    /// The texts of the page `span`. They do not depend on the playhead.
    pub(crate) fn texts(&self, session: &dyn Session, span: (f64, f64)) -> Vec<Text> {
        let mut collector = Collector::new(self, session, span);
        collector.violations();
        collector.notes();
        collector.faults();
        collector.bands();
        collector.calls();
        collector.state_spans();
        collector.stays();
        collector.sketch_marks();

        if self.event_layout.chunks.get(collector.chunk()).is_some_and(Chunk::is_dense) {
            collector.density();
        } else {
            collector.messages();
            collector.roles();
            collector.writes();
            collector.stamps_and_names();
            collector.counts();
            collector.pulses();
            collector.clocks();
        }

        collector.texts.retain(|text| text.wordings.first().is_some_and(|whole| !whole.trim().is_empty()));
        collector.texts
    }

    /// The texts that are required while `event` is the last one: the role that it takes, and its message's label.
    pub(crate) fn texts_of_last(&self, session: &dyn Session, event: EventId) -> Vec<Text> {
        let collector = Collector::new(self, session, (0.0, f64::INFINITY));
        let texts = [collector.role(event), collector.last_message(event)].into_iter().flatten();
        texts.map(|text| Text { need: Need::Required, ..text }).collect()
    }

    /// The end of the focus, if the future is hidden. Later events must not influence the texts.
    pub(crate) fn hidden_after(&self) -> Option<Ns> {
        self.view.focus.as_ref().filter(|_| self.view.hide_future)?.to
    }

    /// False if `at` lies after `hidden_after`.
    pub(crate) fn is_known(&self, at: Instant) -> bool {
        self.hidden_after().is_none_or(|end| at.0 <= end)
    }

    /// The position of `hidden_after` along the axis, or infinity.
    pub(crate) fn horizon(&self) -> f64 {
        self.hidden_after().map_or(f64::INFINITY, |end| self.event_layout.axis.x_of((end, 0)))
    }
}
