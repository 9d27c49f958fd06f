//! Labels beside events: logical clock values and log text.

use lightcone_sim::ids::EventId;
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::session::Session;

use crate::base::place::{PlacedText, at};
use crate::base::scene::{Anchor, Target};
use crate::base::text::shorten;
use crate::base::view::{Flow, Labels, Stamps};
use crate::content::stamps::stamp;
use crate::layout::Layout;
use crate::layout::captions::writer::{CROSSINGS, Writer};
use crate::layout::event_layout::events_between;
use crate::layout::labels::{Caption, CaptionTarget};
use crate::layout::measures::CHUNK;
use crate::layout::proposals::by;

impl Writer<'_> {
    pub(crate) fn stamps(&mut self) {
        let (layout, session, stamps) = (self.layout, self.session, self.layout.view.stamps);
        if stamps == Stamps::None {
            return;
        }
        // Holding this borrow is safe: `at_events` does not use the cache.
        let mut cache = layout.cache.borrow_mut();
        self.at_events("stamp", &mut |event, _| {
            stamp(session, &mut cache.ghosts, event, stamps).into_iter().collect()
        });
    }

    /// Labels events with their log text. The text is truncated to end before the second following event or, if there
    /// is no room for that, before the next event.
    pub(crate) fn log_words(&mut self) {
        let (layout, session, text) = (self.layout, self.session, self.text);
        if !is_recorded(session.scenario()) || layout.view.labels == Labels::None {
            return;
        }
        self.at_events("log-word", &mut |event, (lane, x)| {
            // A fold is labelled by its first event.
            let has_label = !layout.folds.is_quiet(lane, event.index) && !is_named(layout, session, event);
            let Some(words) = session.caption(event).filter(|_| has_label) else { return Vec::new() };
            let last = layout.folds.bunch(lane, event.index).map_or(event.index, |bunch| bunch.last);
            let room = |after: u32| match layout.view.flow {
                Flow::LeftToRight => {
                    layout.event_layout.event(lane, last + after).map_or(CHUNK, |next| next - x)
                }
                Flow::TopToBottom => layout.lanes.gap,
            };
            let short = |after| shorten(words, text, room(after) - text * 1.3);
            let mut shorts: Vec<String> = [2, 1].into_iter().filter_map(short).collect();
            shorts.dedup();
            shorts
        });
    }

    /// Whether the event belongs to a sketch with horizontal lanes, and shows both a name and a timestamp.
    fn is_paired(&self, event: EventId) -> bool {
        self.session.trace().is_sketch()
            && self.flow() == Flow::LeftToRight
            && self.layout.view.stamps != Stamps::None
            && self.session.caption(event).is_some()
    }

    /// Labels each event with the first text from `words` that fits.
    fn at_events(
        &mut self,
        class: &'static str,
        words: &mut dyn FnMut(EventId, (usize, f64)) -> Vec<String>,
    ) {
        let (layout, is_close) = (self.layout, class == "stamp");
        for (lane, (node, _)) in self.session.trace().lanes().enumerate() {
            let Some(across) = layout.lanes.across_at(lane) else { continue };
            for index in events_between(&layout.event_layout, lane, self.span) {
                let event = EventId { node, index };
                let Some((_, x)) = self.event_here(event) else { continue };
                let placed = words(event, (lane, x)).into_iter().find_map(|content| {
                    let words = PlacedText::unplaced(content, self.text, false);
                    // Keep a timestamp close, or it would seem to belong to another event.
                    let (own, _) = self.flow().xy(at(x, across));
                    let is_near = |words: &PlacedText| !is_close || (words.x - own).abs() < words.size;
                    let proposals = by(self.flow(), x, across, &words).into_iter().flatten().filter(is_near);
                    let paired = self.is_paired(event).then(|| above_or_below((x, across), &words, is_close));
                    let paired = paired.and_then(|paired| self.occupancy.place(paired, CROSSINGS));
                    paired.or_else(|| self.occupancy.place(proposals, CROSSINGS))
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
                    about: CaptionTarget::Event(lane, event),
                });
            }
        }
    }
}

/// Candidate positions for a timestamp below its event, or for a name above it. In one row, it would be unclear which
/// name goes with which timestamp.
fn above_or_below((x, y): (f64, f64), words: &PlacedText, is_clock: bool) -> Vec<PlacedText> {
    let places: &[_] = match is_clock {
        true => &[(0.0, 1.5, Anchor::Middle), (0.0, 2.75, Anchor::Middle)],
        false => &[(0.0, -0.75, Anchor::Middle), (0.3, -0.75, Anchor::Start), (-0.3, -0.75, Anchor::End)],
    };
    let moved = |&(dx, dy, anchor): &(f64, f64, Anchor)| PlacedText {
        x: x + dx * words.size,
        y: y + dy * words.size,
        anchor,
        ..words.clone()
    };
    places.iter().map(moved).collect()
}

/// Whether an event's strip shows its name, so that the event needs no label.
pub(crate) fn is_named(layout: &Layout, session: &dyn Session, event: EventId) -> bool {
    let found = layout.strips.binary_search_by_key(&event, |strip| strip.event);
    let (flow, text) = (layout.view.flow, layout.view.text_px);
    found.is_ok_and(|place| layout.strips[place].name(session, flow, text, f64::INFINITY).is_some())
}
