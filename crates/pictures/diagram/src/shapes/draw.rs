//! Builds the scene for a layout and a playhead position.

use std::rc::Rc;

use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::session::PendingItem;
use lightcone_sim::trace::{Cause, EventKind};
use lightcone_sim::words::tooltip;

use crate::base::classes::LayerKind;
use crate::base::ink::Ink;
use crate::base::place::at;
use crate::base::scene::{Geometry, Layer, Scene, Target};
use crate::base::view::{Flow, Frame, Selected};
use crate::content::related::Related;
use crate::layout::Layout;
use crate::layout::cache::LayerInputs;
use crate::layout::geometry::Area;
use crate::layout::measures::CHUNK;
use crate::layout::shaft::Shaft;
use crate::shapes::annotations::{Depth, PresentLine};
use crate::shapes::moment::Moment;
use crate::shapes::pen::{Pen, TIMER};
use crate::shapes::{
    arrows, axis, bands, cones, cut_lines, describe, edges, fog, heads, intervals, last_event, lengths,
    marks, ops, state, through, worldlines,
};

impl Layout {
    /// The drawing state without a selection.
    pub(crate) fn moment<'a>(&'a self, session: &'a dyn Session, now: Key) -> Moment<'a> {
        Moment {
            session,
            trace: session.trace(),
            now,
            hides_future: self.view.hide_future,
            related: None,
            focus: self.folds.focus.as_ref(),
            finished: self.rows.as_ref().map(|_| &self.cache),
        }
    }

    /// Whether a mark decides a lab's question. Selecting it draws no light cones.
    pub(super) fn is_marked(&self, mark: Selected) -> bool {
        self.view.marked.map(Selected::Event) == Some(mark)
    }

    /// Draws the part of the run that is visible in `frame`.
    pub fn scene(&self, session: &dyn Session, frame: &Frame) -> Scene {
        if let Some(rows) = &self.rows {
            return self.scene_of_rows(rows, session, frame);
        }

        let related = self.related(session, frame.selected);
        let moment = Moment { related: related.as_deref(), ..self.moment(session, frame.now) };
        let mut painter = Painter::new(self, &moment, frame);
        painter.body();
        let mut layers = painter.layers;
        for window in frame.window.into_iter().chain(self.window()) {
            edges::drop_cut_words(&mut layers, self.view.flow, window);
        }
        let mut painter = Painter::new(self, &moment, frame);
        painter.now(LayerKind::Heads.name(), &|pen| {
            heads::heads(pen, self, session, frame.now);
            heads::hidden_lanes(pen, self, session);
            heads::left_out(pen, self, &self.unplaced(session, frame));
        });
        let mut heads = painter.layers;
        heads.extend(self.state_of(session, frame));
        self.scene_of(&moment, heads, layers)
    }

    pub(super) fn scene_of(&self, moment: &Moment<'_>, heads: Vec<Layer>, layers: Vec<Layer>) -> Scene {
        let (width, height) = self.view.flow.xy(at(self.event_layout.length, self.lanes.size));
        Scene {
            width: width.ceil(),
            height: height.ceil(),
            gutter: self.gutter,
            flow: self.view.flow,
            title: describe::title(moment.session),
            desc: describe::desc(moment, self),
            heads,
            layers,
        }
    }
}

pub(super) struct Painter<'a> {
    pub layout: &'a Layout,
    pub moment: &'a Moment<'a>,
    frame: &'a Frame,
    window: (f64, f64),
    pub layers: Vec<Layer>,
    /// Text layers, deferred until after the veil so that they stay readable.
    words: Vec<Layer>,
}

impl<'a> Painter<'a> {
    pub fn new(layout: &'a Layout, moment: &'a Moment<'a>, frame: &'a Frame) -> Painter<'a> {
        let window = frame.window.unwrap_or((0.0, layout.event_layout.length));
        Painter { layout, moment, frame, window, layers: Vec::new(), words: Vec::new() }
    }

    fn body(&mut self) {
        let (layout, moment) = (self.layout, self.moment);
        let (lanes, event_layout, unit) = (&layout.lanes, &layout.event_layout, layout.view.text_px / 12.0);
        let chunks = layout.chunks_in(self.window);
        let hides = moment.hides_future;
        let last = layout.last_event(moment.session, self.frame);
        let last_captions = last.map(|id| layout.captions_of_last(moment.session, id));
        let present = PresentLine::new(layout, moment).around(last_captions.as_deref());
        // The position along the axis at which drawing stops.
        let known = if hides { event_layout.axis.x_of(self.frame.now.instant()) } else { f64::INFINITY };
        if layout.window().is_some() {
            self.now("lanes-ahead", &|pen| axis::lanes_ahead(pen, layout, moment));
        }
        self.still(LayerKind::Cones.name(), 0, hides, true, &|pen| {
            if let Some(related) = moment.related.filter(|related| !layout.is_marked(related.selected)) {
                cones::cones(pen, layout, moment.trace, related, moment.now);
            }
        });
        for chunk in chunks.clone() {
            if layout.ink.has(Ink::AXIS) {
                self.on_axis(LayerKind::Axis.name(), chunk, &|pen| {
                    axis::numbers(pen, layout, (chunk, known))
                });
            }
            self.still("bands", chunk, hides, false, &|pen| {
                bands::draw(pen, moment, &layout.bands, event_layout, chunk)
            });
            self.still("ticks", chunk, hides, false, &|pen| {
                worldlines::ticks(pen, moment, layout, (chunk, known));
            });
            self.still(LayerKind::Lanes.name(), chunk, hides, false, &|pen| {
                let marked = (&layout.lane_spans[..], &layout.stales[..]);
                worldlines::chunk(pen, moment, (lanes, event_layout), marked, chunk, unit);
            });
        }
        self.glow();
        if !moment.session.sketch().cut_lines().is_empty() {
            self.now("cut-lines", &|pen| cut_lines::draw(pen, layout, moment));
        }
        let window = self.window;
        if !moment.session.sketch().annotations().is_empty() {
            self.now("sketch-annotations", &|pen| cut_lines::annotations(pen, layout, moment, window));
        }
        self.now("spans", &|pen| state::lanes::spans(pen, layout, moment, window));
        for chunk in chunks.clone() {
            self.bars(chunk, chunk == chunks.start, known, &present);
        }
        if moment.trace.viewer().is_some() {
            self.now("fog", &|pen| fog::cover(pen, layout, moment));
        }
        for chunk in event_layout.chunks_within(self.window) {
            let changes = self.is_split(chunk) || hides;
            let arrows = &event_layout.chunks[chunk];
            self.still(LayerKind::Arrows.name(), chunk, changes, true, &|pen| {
                arrows::chunk(pen, moment, lanes, event_layout, arrows, unit)
            });
        }
        for chunk in through::chunks(&layout.throughs, self.window) {
            self.still("through", chunk, hides, false, &|pen| {
                through::draw(pen, moment, &layout.throughs, chunk, unit);
            });
        }
        for chunk in chunks.clone() {
            self.upon_lanes(chunk, &present);
        }
        self.now(LayerKind::Veil.name(), &|pen| axis::veil(pen, layout, moment));
        // In a sketch the playhead stops exactly on events, where their texts are, so draw its line behind the texts.
        let is_sketch = moment.trace.is_sketch();
        if is_sketch {
            self.now(LayerKind::Now.name(), &|pen| axis::now(pen, layout, moment));
        }
        self.layers.append(&mut self.words);
        self.under_way();
        self.timers();
        self.now("intervals", &|pen| intervals::draw(pen, layout, moment));
        self.now(LayerKind::Current.name(), &|pen| {
            last.iter().for_each(|&id| last_event::emphasize(pen, layout, moment, id));
            last_event::in_scene(pen, layout, moment);
            draw_latest_event(pen, layout, moment);
        });
        self.now("selection", &|pen| selection(pen, layout, moment));
        if !is_sketch {
            self.now(LayerKind::Now.name(), &|pen| axis::now(pen, layout, moment));
        }
        self.now(LayerKind::LabelsAbove.name(), &|pen| {
            for chunk in chunks.clone().filter(|&chunk| present.touches(chunk)) {
                present.faults(pen, chunk, Depth::Above);
                present.labels(pen, chunk, Depth::Above);
            }
            present.last_labels(pen);
        });
    }

    /// Draws a chunk's bars, which lie below the arrows. The first visible chunk also draws those that start before it.
    fn bars(&mut self, chunk: usize, is_first: bool, known: f64, present: &PresentLine<'_>) {
        let (layout, moment) = (self.layout, self.moment);
        let hides = moment.hides_future;
        let viewport = ops::Viewport { known, text: layout.view.text_px };
        if layout.ink.has(Ink::AXIS) {
            self.on_axis(LayerKind::Breaks.name(), chunk, &|pen| axis::breaks(pen, layout, (chunk, known)));
        }
        let open = hides || present.has_open_op(chunk);
        if !layout.strips.is_empty() {
            self.with_words(["lengths", LayerKind::LengthWords.name()], chunk, hides, &|pen| {
                lengths::chunk(pen, moment, &layout.strips, chunk, known, layout.view.text_px);
            });
        }
        if is_first {
            self.still("ops-before", chunk, open, false, &|pen| {
                ops::reaching(pen, moment, &layout.bars, chunk, viewport);
            });
        }
        self.still("ops", chunk, open, false, &|pen| ops::chunk(pen, moment, &layout.bars, chunk, viewport));
    }

    /// Draws a chunk's marks and labels.
    fn upon_lanes(&mut self, chunk: usize, present: &PresentLine<'_>) {
        let (layout, moment) = (self.layout, self.moment);
        let (lanes, event_layout, unit) = (&layout.lanes, &layout.event_layout, layout.view.text_px / 12.0);
        let hides = moment.hides_future;
        self.still("marks", chunk, hides, true, &|pen| {
            marks::chunk(pen, moment, (lanes, event_layout, &layout.folds), &layout.pulses, chunk, unit);
        });
        let changes = hides || present.touches(chunk);
        self.still("faults", chunk, changes, false, &|pen| present.faults(pen, chunk, Depth::Below));
        // Away from the playhead's line and from pending calls, labels depend only on whether they are before or after
        // the line. In a focus, a label may stand in another chunk than its mark.
        let changes = changes || present.has_open_op(chunk) || layout.window().is_some();
        let now = if changes { Some(self.frame.now) } else { present.is_before(chunk).then_some(Key::START) };
        let inputs = LayerInputs { now, selected: self.frame.selected };
        self.cached(LayerKind::Labels.name(), chunk, inputs, &|pen| present.labels(pen, chunk, Depth::Below));
        self.words.extend(self.layers.pop());
    }

    /// Adds a layer with labels of the axis. When time runs down, omits the labels that the playhead's time label would
    /// cover.
    fn on_axis(&mut self, name: &'static str, chunk: usize, draw: &dyn Fn(&mut Pen)) {
        let (layout, moment) = (self.layout, self.moment);
        let pill = axis::pill(layout, moment, axis::present(layout, moment.now)[0].along).0;
        let is_near =
            layout.view.flow == Flow::TopToBottom && (pill.y - (chunk as f64 + 0.5) * CHUNK).abs() < CHUNK;
        self.still(name, chunk, moment.hides_future || is_near, false, &|pen| {
            draw(pen);
            pen.shapes.retain(|shape| shape.words().is_none_or(|words| !Area::of(&words).overlaps(&pill)));

            // A sketch without times has an axis only for editing.
            for shape in pen.shapes.iter_mut().filter(|_| !moment.session.sketch().has_own_times()) {
                shape.for_author().title = None;
            }
        });
    }

    /// Splits the output of `draw` into a shape layer and a deferred text layer.
    fn with_words(&mut self, names: [&'static str; 2], chunk: usize, by_now: bool, draw: &dyn Fn(&mut Pen)) {
        for (name, are_words) in names.into_iter().zip([false, true]) {
            self.still(name, chunk, by_now, false, &|pen| {
                draw(pen);
                pen.shapes.retain(|shape| matches!(shape.geometry, Geometry::Text { .. }) == are_words);
            });
        }
        self.words.extend(self.layers.pop());
    }

    /// Adds a cached layer. `by_now` and `by_selection` say whether it depends on the playhead and on the selection.
    pub fn still(
        &mut self,
        name: &'static str,
        chunk: usize,
        by_now: bool,
        by_selection: bool,
        draw: &dyn Fn(&mut Pen),
    ) {
        let drawn = LayerInputs {
            now: by_now.then_some(self.frame.now),
            selected: if by_selection { self.frame.selected } else { None },
        };
        self.cached(name, chunk, drawn, draw);
    }

    pub fn cached(&mut self, name: &'static str, chunk: usize, drawn: LayerInputs, draw: &dyn Fn(&mut Pen)) {
        let key = (name, chunk as u32);
        let before = self.layout.cache.borrow().layers.get(&key).cloned();
        let shapes = match before {
            Some((known, shapes)) if known == drawn => shapes,
            before => {
                let mut pen = Pen::new(self.layout.view.flow);
                draw(&mut pen);
                // Keep the old `Rc` if the shapes are unchanged, so that renderers can skip the layer.
                let shapes = match before {
                    Some((_, shapes)) if *shapes == pen.shapes => shapes,
                    _ => Rc::new(pen.shapes),
                };
                self.layout.cache.borrow_mut().layers.insert(key, (drawn, shapes.clone()));
                shapes
            }
        };
        self.layers.push(Layer { name, chunk: chunk as u32, shapes });
    }

    /// Adds a small layer that is redrawn for every frame.
    pub fn now(&mut self, name: &'static str, draw: &dyn Fn(&mut Pen)) {
        if let Some((drawn, _)) = self.layout.cache.borrow_mut().layers.get_mut(&(name, 0)) {
            drawn.now = None;
        }
        self.still(name, 0, true, true, draw);
    }

    /// Whether any of the chunk's messages may be in flight. Those are drawn in a separate layer.
    fn is_split(&self, chunk: usize) -> bool {
        let now = self.frame.now.instant();
        self.layout.event_layout.chunks[chunk].times.is_some_and(|(first, last)| first <= now && now <= last)
    }

    pub fn glow(&mut self) {
        let (layout, moment) = (self.layout, self.moment);
        let Some(cone) = &self.frame.glow else {
            return self.now(LayerKind::Glow.name(), &|_| {});
        };
        self.now(LayerKind::Glow.name(), &|pen| {
            cones::glow(pen, moment.trace, &layout.lanes, &layout.event_layout, cone)
        });
    }

    fn under_way(&mut self) {
        let (layout, moment) = (self.layout, self.moment);
        let unit = layout.view.text_px / 12.0;
        let chunks: Vec<usize> =
            layout.event_layout.chunks_within(self.window).filter(|&chunk| self.is_split(chunk)).collect();
        self.now(LayerKind::UnderWay.name(), &|pen| {
            for &chunk in &chunks {
                for &index in &layout.event_layout.chunks[chunk].arrows {
                    let arrow = &layout.event_layout.arrows[index as usize];
                    let is_left_out = arrow.folded && !layout.ink.has(Ink::BACKGROUND);
                    if moment.is_under_way(arrow) && !is_left_out {
                        arrows::under_way(pen, moment, &layout.lanes, &layout.event_layout, arrow, unit);
                    }
                }
            }
        });
    }

    /// Draws each pending timer as a faint mark at its due time.
    fn timers(&mut self) {
        let (layout, moment, window) = (self.layout, self.moment, self.window);
        self.now("timers", &|pen| {
            if moment.hides_future || !layout.ink.has(Ink::TIMERS) {
                return;
            }
            for pending in moment.session.pending(moment.now) {
                let (PendingItem::Timer(id), Some(due)) = (pending.what, pending.due) else { continue };
                let (Some(lane), Some(across)) = (layout.nodes.index(id.node), layout.lanes.across(id.node))
                else {
                    continue;
                };
                let x = layout.event_layout.axis.x_on(lane, due);
                if x > layout.event_layout.length || x < window.0 || x > window.1 {
                    continue;
                }
                let way = pen.way().glyph(at(x, across), TIMER, layout.view.text_px / 12.0);
                pen.path(id.to_string(), "timer-ghost", way).target(Target::Timer(id)).title(format!(
                    "{}: {}, due at {} unless it is cancelled",
                    id.node, pending.label, due.0
                ));
            }
        });
    }
}

/// Draws the latest event above the veil, which would cover half of its mark. If the event is folded, also draws the
/// message that it handled.
fn draw_latest_event(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let last = moment.trace.last_event(moment.now);
    let Some(id) = last.filter(|&id| moment.shows_event(id) && !layout.folds.is_aside(Target::Event(id)))
    else {
        return;
    };
    draw_folded_event(pen, layout, moment, id);
    let lane = layout.nodes.index(id.node).filter(|&lane| !layout.folds.is_quiet(lane, id.index));
    let (Some(lane), Some((x, y)), Some(event)) = (lane, layout.event_at(id), moment.trace.event(id)) else {
        return;
    };
    let unit = layout.view.text_px / 12.0;
    marks::event_mark(pen, moment, (lane, id, event), layout.view.flow.place(x, y), unit, "");
}

/// If the event is folded, draws it and the message that caused it.
fn draw_folded_event(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, id: EventId) {
    let unit = layout.view.text_px / 12.0;
    let (Some(lane), Some(event)) = (layout.nodes.index(id.node), moment.trace.event(id)) else { return };
    if !layout.folds.is_quiet(lane, id.index) {
        return;
    }
    let (Some(x), Some(across)) = (layout.event_layout.event(lane, id.index), layout.lanes.across(id.node))
    else {
        return;
    };
    if let Cause::Message(message) = event.cause {
        folded_message(pen, layout, moment, message, unit);
    }
    marks::event_mark(pen, moment, (lane, id, event), at(x, across), unit, "");
}

fn folded_message(
    pen: &mut Pen,
    layout: &Layout,
    moment: &Moment<'_>,
    id: lightcone_sim::ids::MsgId,
    unit: f64,
) {
    let Some(arrow) = layout.event_layout.arrow(moment.trace, id) else { return };
    if arrow.folded && !arrow.hidden && !moment.is_under_way(arrow) && moment.shows(arrow.over) {
        let known = arrows::as_far_as_known(moment, &layout.event_layout, *arrow);
        arrows::whole(pen, moment, &layout.lanes, &known, arrows::Style::plain(unit));
    }
}

/// Highlights the selection in gold, and expands it if it is folded.
pub(super) fn selection(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>) {
    let Some(related) = moment.related else { return };
    let unit = layout.view.text_px / 12.0;
    match related.selected {
        Selected::Event(id) if layout.is_story() && !moment.has_happened(id) => {}
        Selected::Event(id) => selected_event(pen, layout, moment, id, unit),
        Selected::Message(id) => selected_message(pen, layout, moment, related, id, unit),
    }
}

fn selected_event(pen: &mut Pen, layout: &Layout, moment: &Moment<'_>, id: EventId, unit: f64) {
    let Some(lane) = layout.nodes.index(id.node) else { return };
    let (Some(x), Some(across)) = (layout.event_layout.event(lane, id.index), layout.lanes.across(id.node))
    else {
        return;
    };
    draw_folded_event(pen, layout, moment, id);
    for seq in moment.trace.sends(id) {
        folded_message(pen, layout, moment, lightcone_sim::ids::MsgId::new(id.node, seq), unit);
    }
    let Some(event) = moment.trace.event(id) else { return };
    pen.circle("selected", "selected", at(x, across), 6.0 * unit)
        .target(Target::Event(id))
        .title(tooltip(moment.session, id));
    // Redraw distinctive marks, such as a crash, on top of the highlight.
    use EventKind::{Boot, Local, Message, Op, Written};
    if !matches!(event.kind, Boot | Message | Op | Local | Written) {
        marks::event_mark(pen, moment, (lane, id, event), at(x, across), unit, "");
    }
}

fn selected_message(
    pen: &mut Pen,
    layout: &Layout,
    moment: &Moment<'_>,
    related: &Related,
    id: lightcone_sim::ids::MsgId,
    unit: f64,
) {
    let Some(arrow) = layout.event_layout.arrow(moment.trace, id).filter(|arrow| !arrow.hidden) else {
        return;
    };
    let Some(shaft) = Shaft::of(arrow, &layout.lanes) else { return };
    let part = shaft.end_of(arrow, &layout.lanes);
    if moment.shows(arrow.over) {
        pen.line("selected", "selected-line", shaft.from, shaft.after(part)).target(Target::Message(id));
    }
    debug_assert!(related.is_selected(id));
    if arrow.folded {
        // Expand the whole folded series that this message represents.
        let lane = layout.nodes.index(id.node).unwrap_or(0);
        let stretch = layout.pulses.iter().find(|pulse| pulse.lane == lane && pulse.stretch.first == id);
        let count = stretch.map_or(1, |pulse| pulse.stretch.messages);
        for seq in id.seq..id.seq + count {
            folded_message(pen, layout, moment, lightcone_sim::ids::MsgId { seq, ..id }, unit);
        }
    } else if !moment.is_under_way(arrow) && moment.shows_arrow(arrow) {
        let known = arrows::as_far_as_known(moment, &layout.event_layout, *arrow);
        arrows::whole(
            pen,
            moment,
            &layout.lanes,
            &known,
            arrows::Style { more: " chosen", is_strong: false, unit },
        );
    }
}
