//! Places the spans of time that a protocol describes, such as a commit wait, as bars beside the lanes.

use std::ops::RangeInclusive;
use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::Picture;
use lightcone_sim::{NodeId, Session};

use crate::content::state::after;
use crate::layout::Layout;

/// The maximum number of events in a window for which spans are shown. Each event costs a replay, and with more events
/// the bars would be too short to see.
const MAX_WINDOW_EVENTS: usize = 6_000;

/// The number of events before the window to search for a span's start.
const MAX_LOOKBACK_EVENTS: u32 = 200;

#[derive(Debug)]
pub(crate) struct Span {
    pub picture: Picture,
    pub begin: EventId,
    /// The index of the event that ends the span, if known.
    pub end: Option<u32>,
    /// The row, counted from the lane outwards.
    pub level: usize,
    /// `from` and `to` run along the time axis. `middle` is the across coordinate.
    pub from: f64,
    pub to: f64,
    pub middle: f64,
}

impl Layout {
    /// The state spans that overlap `window`, ignoring events after `until`.
    pub(crate) fn spans(&self, session: &dyn Session, window: (f64, f64), until: Option<Key>) -> Vec<Span> {
        if self.tail.survey.spans.is_empty() {
            return Vec::new();
        }
        let in_sight = |&node: &NodeId| {
            let xs = &self.event_layout.events[self.nodes.index(node)?];
            let known = until.map_or(u32::MAX, |until| session.trace().node_count_until(node, until));
            let [first, last] = [window.0, window.1].map(|edge| xs.partition_point(|&x| x <= edge) as u32);
            // The first event after the window may end a span.
            Some((node, first.max(1)..=(last + 1).min(xs.len() as u32).min(known)))
        };
        let lanes: Vec<_> = self.lanes.shown().iter().filter_map(in_sight).collect();
        if lanes.iter().map(|(_, events)| events.clone().count()).sum::<usize>() > MAX_WINDOW_EVENTS {
            return Vec::new();
        }
        let mut all = Vec::new();
        for (node, events) in lanes {
            let lane = self.nodes.index(node).unwrap_or(0);
            let known = until.map_or(self.event_layout.end, |until| self.frontier(lane, until));
            let mut spans = self.spans_of(session, node, events);
            for span in &mut spans {
                span.to = span
                    .end
                    .and_then(|end| self.event_layout.event(lane, end))
                    .unwrap_or(known)
                    .max(span.from + 2.0);
            }
            all.extend(spans.into_iter().filter(|span| span.to > window.0));
        }
        all
    }

    fn spans_of(&self, session: &dyn Session, node: NodeId, events: RangeInclusive<u32>) -> Vec<Span> {
        let (lane, across) = (self.nodes.index(node).unwrap_or(0), self.lanes.across(node).unwrap_or(0.0));
        let mut spans: Vec<Span> = Vec::new();
        for index in events {
            let lasting = self.lasting(session, node, index);
            for span in spans.iter_mut().filter(|span| span.end.is_none() && !lasting.contains(&span.picture))
            {
                span.end = Some(index);
            }
            for picture in lasting.iter() {
                let open = || spans.iter().filter(|span| span.end.is_none());
                if open().any(|span| span.picture == *picture) {
                    continue;
                }
                let level = (0..spans.len()).find(|&level| open().all(|span| span.level != level));
                let level = level.unwrap_or(spans.len());
                let earlier = (index.saturating_sub(MAX_LOOKBACK_EVENTS).max(1)..index).rev();
                let first =
                    earlier.take_while(|&index| self.lasting(session, node, index).contains(picture)).last();
                let begin = EventId { node, index: first.unwrap_or(index) };
                let from = self.event_layout.event(lane, begin.index).unwrap_or(0.0);
                // Offset the bar so that it does not hide the lane's events.
                let middle = across - self.view.text_px * (1.05 + 1.5 * level as f64);
                let picture = picture.clone();
                spans.push(Span { picture, begin, end: None, level, from, to: from, middle });
            }
        }
        spans
    }

    fn lasting(&self, session: &dyn Session, node: NodeId, index: u32) -> Rc<Vec<Picture>> {
        let mut known = self.tail.spans.borrow_mut();
        if let Some(pictures) = known.get(&(node, index)) {
            return pictures.clone();
        }
        let mut pictures = session.simulation().pictures(node, after(session.trace(), node, index));
        pictures.retain(|picture| self.tail.survey.spans.contains(&picture.name));
        known.get_or_insert((node, index), Rc::new(pictures)).clone()
    }
}
