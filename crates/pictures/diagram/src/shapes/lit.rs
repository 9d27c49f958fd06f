//! Highlights for search results and for a request's critical path.
//!
//! These shapes are drawn on top of a scene, and do not depend on the playhead.

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Ns, Session};

use crate::base::classes::LayerKind;
use crate::base::palette::lane_hue;
use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::{Layer, Shape, Target};
use crate::base::text::{brief, shorten, width};
use crate::base::view::Flow;
use crate::content::critical::{CriticalPath, Section, critical_path};
use crate::layout::Layout;
use crate::shapes::pen::Pen;

/// Extra CSS rules for the highlights, for both themes.
pub const CSS: &str = include_str!("lit.css");

pub const LAYER: &str = LayerKind::Lit.name();

/// The layer that highlights a request and its critical path. `None` if the event has no critical path.
pub fn layer(layout: &Layout, session: &dyn Session, request: EventId) -> Option<Layer> {
    let found = critical_path(session, request)?;
    let shapes = path(layout, session, &found, (0.0, layout.length()));
    Some(Layer { name: LAYER, chunk: 0, shapes: Rc::new(shapes) })
}

/// With more visible search results than this, they are drawn as ticks instead of rings.
const MAX_RINGS: usize = 250;

/// The minimum distance between ticks on a lane, in px.
const MIN_TICK_GAP_PX: f64 = 2.5;

/// Marks the search results inside `window`. `found` must be in run order.
pub fn hits(layout: &Layout, session: &dyn Session, found: &[EventId], window: (f64, f64)) -> Vec<Shape> {
    let trace = session.trace();
    let (first, last) = (layout.time_at(window.0), layout.time_at(window.1));
    let at_of = |id: &EventId| trace.event(*id).map_or(Ns::ZERO, |event| event.at());
    let begin = found.partition_point(|id| at_of(id) < first);
    let end = found.partition_point(|id| at_of(id) <= last).max(begin);
    let mut pen = Pen::new(layout.view.flow);
    let unit = layout.view.text_px / 12.0;
    let place = |id: EventId| {
        let key = trace.event(id)?.key;
        Some(at(layout.x_on(id.node, key.instant()), layout.lanes.across(id.node)?))
    };
    if end - begin <= MAX_RINGS {
        for &id in &found[begin..end] {
            if let Some(place) = place(id) {
                pen.circle(format!("hit {id}"), "hit", place, 8.0 * unit).target(Target::Event(id));
            }
        }
        return pen.shapes;
    }
    let mut ends: Map<NodeId, f64> = Map::new();
    let mut ticks = Vec::new();
    for &id in &found[begin..end] {
        let Some(place) = place(id) else { continue };
        let before = ends.get(&id.node).copied();
        if before.is_none_or(|before| place.along - before >= MIN_TICK_GAP_PX) {
            ends.insert(id.node, place.along);
            let tick = |by: f64| at(place.along, place.across + by * unit);
            ticks.push((tick(-9.0), tick(9.0)));
        }
    }
    pen.lines("hits", "hit-ticks", &ticks);
    pen.shapes
}

/// The approximate limit on the spans drawn per request. Spans nearest the root come first.
const MAX_DRAWN_SPANS: usize = 2_000;

/// Draws a request and its critical path, and fades everything else.
pub fn path(layout: &Layout, session: &dyn Session, path: &CriticalPath, window: (f64, f64)) -> Vec<Shape> {
    let mut pen = Pen::new(layout.view.flow);
    let (from, to) = (window.0.max(0.0), window.1.min(layout.length()));
    let (near, far) = (layout.lanes.from, layout.lanes.to);
    pen.rect("veil", "lit-veil", at(from, near), at(to.max(from), far), 0.0);
    for &node in layout.lanes.shown() {
        let across = layout.lanes.across(node).unwrap_or(near);
        pen.line(format!("lane {node}"), "lit-lane", at(from, across), at(to.max(from), across));
    }
    let rows = Rows::new(layout, session, path.request);
    rows.draw(&mut pen, session);
    let ends: Vec<(Place, Place)> =
        path.sections.iter().filter_map(|section| rows.section(&mut pen, section)).collect();
    for (place, pair) in ends.windows(2).enumerate() {
        if (pair[0].1.across - pair[1].0.across).abs() > 1.0 {
            pen.line(format!("link {place}"), "critical-link", pair[0].1, pair[1].0);
        }
    }
    rows.names(&mut pen, session);
    rows.labels(&mut pen, session, path);
    pen.shapes
}

struct Bar {
    event: EventId,
    from: Ns,
    to: Ns,
    row: usize,
}

/// The spans of one request, nested below their lanes.
struct Rows<'a> {
    layout: &'a Layout,
    bars: Vec<Bar>,
    counts: Map<NodeId, usize>,
}

impl<'a> Rows<'a> {
    fn new(layout: &'a Layout, session: &dyn Session, request: EventId) -> Rows<'a> {
        let mut rows = Rows { layout, bars: Vec::new(), counts: Map::new() };
        let mut next = vec![(request, None)];
        let mut index = 0;
        // Go breadth-first, so that each child can be placed below its parent.
        while let Some(&(event, parent)) = next.get(index) {
            index += 1;
            rows.add(session, event, parent);
            if next.len() < MAX_DRAWN_SPANS {
                next.extend(session.spans().parts(event).into_iter().map(|part| (part, Some(event))));
            }
        }
        rows
    }

    fn add(&mut self, session: &dyn Session, event: EventId, parent: Option<EventId>) {
        let (Some(record), Some(lasted)) = (session.trace().event(event), session.spans().lasted(event))
        else {
            return;
        };
        let (from, to) = (record.at(), record.at() + lasted);
        let outer = self.bars.iter().find(|bar| Some(bar.event) == parent && bar.event.node == event.node);
        let mut row = outer.map_or(0, |outer| outer.row + 1);
        let is_taken = |row: usize| {
            let here = self.bars.iter().filter(|bar| bar.row == row && bar.event.node == event.node);
            here.into_iter().any(|bar| bar.from < to && from < bar.to)
        };
        while is_taken(row) {
            row += 1;
        }
        let count = self.counts.or_default(event.node);
        *count = (*count).max(row + 1);
        self.bars.push(Bar { event, from, to, row });
    }

    /// A row's (near, far) edges across the lanes. The rows divide the space below their lane equally, but are no
    /// taller than a label needs.
    fn edges(&self, node: NodeId, row: usize) -> Option<(f64, f64)> {
        let text = self.layout.view.text_px;
        let lane = self.layout.lanes.across(node)?;
        let count = self.counts.get(&node).copied().unwrap_or(1) as f64;
        let height = ((self.layout.lanes.below(lane) - text * 0.6) / count).clamp(3.0, text * 1.7);
        let near = lane + text * 0.4 + row as f64 * height;
        Some((near, near + height - 1.0))
    }

    fn x(&self, time: Ns) -> f64 {
        self.layout.x_of((time, 0))
    }

    fn draw(&self, pen: &mut Pen, session: &dyn Session) {
        for bar in &self.bars {
            let Some((near, far)) = self.edges(bar.event.node, bar.row) else { continue };
            let (from, to) = (self.x(bar.from), self.x(bar.to).max(self.x(bar.from) + 1.0));
            let words = session.words(bar.event).unwrap_or_default();
            let title = format!("{words}: {}", bar.to.since(bar.from));
            let failed = session.spans().span(bar.event).is_some_and(|span| span.failed);
            pen.rect(format!("span {}", bar.event), "request-span", at(from, near), at(to, far), 0.0)
                .hue(Some(self.hue(bar.event.node)))
                .target(Target::Event(bar.event))
                .title(title.clone());
            if failed {
                pen.rect(format!("failed {}", bar.event), "request-failed", at(from, near), at(to, far), 0.0);
            }
        }
    }

    /// Labels the spans. Call this after drawing the bars, so that they do not cover the text.
    fn names(&self, pen: &mut Pen, session: &dyn Session) {
        for bar in &self.bars {
            self.name(pen, session, bar);
        }
    }

    fn name(&self, pen: &mut Pen, session: &dyn Session, bar: &Bar) {
        let text = self.layout.view.text_px;
        let Some((near, far)) = self.edges(bar.event.node, bar.row) else { return };
        if self.layout.view.flow != Flow::LeftToRight || far - near < text * 1.05 {
            return;
        }
        let (from, to) = (self.x(bar.from), self.x(bar.to));
        let words = session.words(bar.event).unwrap_or_default();
        let whole = format!("{words} {}", brief(bar.to.since(bar.from)));
        let Some(content) = shorten(&whole, text, to - from - text * 0.7) else { return };
        let words = PlacedText {
            x: from + text * 0.35,
            y: far - text * 0.4,
            ..PlacedText::unplaced(content, text, false)
        };
        pen.words(format!("name {}", bar.event), "request-name", &words);
    }

    /// Labels the path's messages at their midpoints, skipping labels that would overlap.
    fn labels(&self, pen: &mut Pen, session: &dyn Session, path: &CriticalPath) {
        let text = self.layout.view.text_px;
        let mut taken: Vec<(f64, f64, f64)> = Vec::new();
        for section in &path.sections {
            let Some(message) = section.message else { continue };
            let lane = |node| self.layout.lanes.across(node);
            let (Some(from), Some(to)) = (lane(message.node), lane(section.event.node)) else { continue };
            let Some(content) = session.message(message).map(|message| message.label) else { continue };
            let flow = self.layout.view.flow;
            let (x, y) = flow.xy(at((self.x(section.from) + self.x(section.to)) / 2.0, (from + to) / 2.0));
            let (x, wide) = (x + text * 0.6, width(&content, text));
            let is_free = |&(from, to, line): &(f64, f64, f64)| {
                x + wide < from || to < x || (y - line).abs() > text * 1.2
            };
            if taken.iter().all(is_free) {
                taken.push((x, x + wide, y));
                let words =
                    PlacedText { x, y: y + text * 0.35, ..PlacedText::unplaced(content, text, false) };
                pen.words(format!("says {message} {}", section.from.0), "path-label", &words);
            }
        }
    }

    fn hue(&self, node: NodeId) -> u8 {
        lane_hue(self.layout.nodes.index(node).unwrap_or(0))
    }

    /// Draws one section of the critical path, and returns its end points.
    fn section(&self, pen: &mut Pen, section: &Section) -> Option<(Place, Place)> {
        let node = section.event.node;
        let (from, to) = (self.x(section.from), self.x(section.to));
        let title = format!("{}: {}", section.what, section.to.since(section.from));
        let key = format!("{} {}", section.event, section.from.0);
        if let Some(bar) = self.bars.iter().find(|bar| bar.event == section.event) {
            let (near, far) = self.edges(node, bar.row)?;
            let high = ((far - near) * 0.3).clamp(2.0, 4.0);
            pen.rect(format!("{key} wash"), "critical-wash", at(from, near), at(to, far), 0.0)
                .hue(Some(self.hue(node)));
            let line = far - high;
            pen.rect(key, "critical", at(from, line), at(to.max(from + 1.0), far), 0.0)
                .target(Target::Event(section.event))
                .title(title);
            let middle = far - high / 2.0;
            return Some((at(from, middle), at(to, middle)));
        }
        let begin = section.message.map_or(node, |message| message.node);
        let lane = |node| self.layout.lanes.across(node);
        let (begin, end) = (at(from, lane(begin)?), at(to, lane(node)?));
        let class = if section.message.is_some() { "critical-way" } else { "critical-way wait" };
        let target = section.message.map_or(Target::Event(section.event), Target::Message);
        pen.line(key, class, begin, end).target(target).title(title);
        Some((begin, end))
    }
}
