//! Labels beside events: logical clock values and log text.

use std::sync::OnceLock;

use lightcone_sim::causality::logical::Ghosts;
use lightcone_sim::ids::EventId;
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::session::Session;

use crate::captions::{About, CROSSINGS, Caption, Writer};
use crate::lengths::is_named;
use crate::marks::events_in;
use crate::pen::{Words, at};
use crate::proposals::by;
use crate::scene::Target;
use crate::text::shorten;
use crate::view::{Flow, Labels, Stamps, View};
use crate::weave::CHUNK;

/// Formats dotted version vectors and interval tree clocks.
pub type ClockFormatter = fn(&dyn Session, &mut Ghosts, EventId, Stamps) -> Option<String>;

/// The formatter is large and rarely needed, so the page loads it on demand.
static FORMATTER: OnceLock<ClockFormatter> = OnceLock::new();

/// Installs the formatter for dotted version vectors and interval tree clocks, usually [`format_logical_clock`].
pub fn with_ghosts(formatter: ClockFormatter) {
    FORMATTER.get_or_init(|| formatter);
}

/// Whether these stamps can be formatted: some need [`with_ghosts`] first.
pub fn can_format(stamps: Stamps) -> bool {
    !matches!(stamps, Stamps::Dotted | Stamps::Tree) || FORMATTER.get().is_some()
}

/// Formats the dotted version vector or interval tree clock of an event.
pub fn format_logical_clock(
    session: &dyn Session,
    ghosts: &mut Ghosts,
    event: EventId,
    stamps: Stamps,
) -> Option<String> {
    match stamps {
        Stamps::Dotted => Some(ghosts.of(session.trace(), event)?.dotted.to_string()),
        Stamps::Tree => Some(ghosts.tree(session.trace(), event)?.to_string()),
        _ => None,
    }
}

/// The logical clocks that have been computed for a run.
pub(crate) type ClockCache = Option<Box<Ghosts>>;

/// What a logical clock shows at an event, as its paper writes it; `None` for what ticks no clock.
fn stamp(session: &dyn Session, ghosts: &mut ClockCache, event: EventId, stamps: Stamps) -> Option<String> {
    let trace = session.trace();
    let record = trace.event(event).filter(|record| record.kind.is_activation())?;
    match stamps {
        Stamps::None => None,
        Stamps::Lamport => Some(record.lamport.to_string()),
        Stamps::Vector => {
            let entries: Vec<String> = trace.vector(event).iter().map(u32::to_string).collect();
            Some(format!("[{}]", entries.join(" ")))
        }
        Stamps::Dotted | Stamps::Tree => {
            FORMATTER.get()?(session, ghosts.get_or_insert_with(Box::default), event, stamps)
        }
    }
}

/// How long stamps are at most, in heights of text: so far apart events stand, so that each has room for its own.
pub(crate) fn width(session: &dyn Session, view: &View) -> f64 {
    let nodes = session.trace().nodes().len() as f64;
    match view.stamps {
        Stamps::None => 0.0,
        Stamps::Lamport => 2.0,
        // More than a screen shows at once is cut to what finds room.
        Stamps::Vector => (nodes * 1.05 + 1.0).min(12.0),
        Stamps::Dotted | Stamps::Tree => 12.0,
    }
}

/// How much of what a log says of an event finds room at the natural zoom, in heights of text.
pub(crate) const LOG_WORDS: f64 = 9.0;

impl Writer<'_> {
    /// What a logical clock shows at each event that has room for it.
    pub(crate) fn stamps(&mut self) {
        let (layout, session, stamps) = (self.layout, self.session, self.layout.view.stamps);
        if stamps == Stamps::None {
            return;
        }
        // No caption is looked up while others are written.
        let mut cache = layout.cache.borrow_mut();
        self.at_events("stamp", &mut |event, _| {
            stamp(session, &mut cache.ghosts, event, stamps).into_iter().collect()
        });
    }

    /// What a log says of its events: as much as there is room for up to the one after the next, or to the next.
    pub(crate) fn log_words(&mut self) {
        let (layout, session, text) = (self.layout, self.session, self.text);
        if !is_recorded(session.scenario()) || layout.view.labels == Labels::None {
            return;
        }
        self.at_events("log-word", &mut |event, (lane, x)| {
            // A fold is labelled by its first event.
            let has_label = !layout.folds.is_quiet(lane, event.index) && !is_named(layout, session, event);
            let Some(words) = session.words(event).filter(|_| has_label) else { return Vec::new() };
            let last = layout.folds.bunch(lane, event.index).map_or(event.index, |bunch| bunch.last);
            let room = |after: u32| match layout.view.flow {
                Flow::LeftToRight => layout.weave.event(lane, last + after).map_or(CHUNK, |next| next - x),
                Flow::TopToBottom => layout.lanes.gap,
            };
            let short = |after| shorten(words, text, room(after) - text * 1.3);
            let mut shorts: Vec<String> = [2, 1].into_iter().filter_map(short).collect();
            shorts.dedup();
            shorts
        });
    }

    /// Writes beside each event the first of its words that finds room.
    fn at_events(
        &mut self,
        class: &'static str,
        words: &mut dyn FnMut(EventId, (usize, f64)) -> Vec<String>,
    ) {
        let (layout, is_close) = (self.layout, class == "stamp");
        for (lane, (node, _)) in self.session.trace().lanes().enumerate() {
            let Some(across) = layout.lanes.across_at(lane) else { continue };
            for index in events_in(&layout.weave, lane, self.chunk) {
                let event = EventId { node, index };
                let Some((_, x)) = self.event_here(event) else { continue };
                let placed = words(event, (lane, x)).into_iter().find_map(|content| {
                    let words = Words::unplaced(content, self.text, false);
                    // Farther away it would be read as another event's.
                    let (own, _) = self.flow().xy(at(x, across));
                    let is_near = |words: &Words| !is_close || (words.x - own).abs() < words.size;
                    let proposals = by(self.flow(), x, across, &words).into_iter().flatten().filter(is_near);
                    self.ground.place(proposals, CROSSINGS)
                });
                let Some(words) = placed else { continue };
                let from = self.session.trace().event(event).map(|record| record.key.instant());
                self.add(Caption {
                    key: format!("{class}-{event}"),
                    class,
                    hue: None,
                    target: Some(Target::Event(event)),
                    words,
                    leader: None,
                    block: None,
                    from: from.unwrap_or_default(),
                    about: About::Event(lane, event),
                });
            }
        }
    }
}
