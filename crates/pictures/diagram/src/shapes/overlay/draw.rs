//! Builds the scene for two overlaid runs.

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;

use crate::base::classes::{Class, LayerKind};
use crate::base::place::{Place, at, px};
use crate::base::scene::{Geometry, Layer, Scene, Shape, Target};
use crate::base::text::grouped;
use crate::base::view::{Flow, Frame, Selected};
use crate::content::two::{RunPair, Side};
use crate::layout::bands::Band;
use crate::layout::event_layout::{Arrow, Chunk, events_in};
use crate::layout::overlay::{Overlay, first_of, lift};
use crate::layout::pages::place_overlaid;
use crate::layout::pulses::pulses_in;
use crate::layout::shaft::Shaft;
use crate::shapes::annotations::{Depth, PresentLine};
use crate::shapes::describe::name_of_scale;
use crate::shapes::marks::{CROWDED, event_mark, pulse_mark};
use crate::shapes::moment::Moment;
use crate::shapes::overlay::{heads, lanes};
use crate::shapes::pen::Pen;
use crate::shapes::{arrows, axis, bands, describe, ops};

const SIDES: [Side; 3] = [Side::Both, Side::First, Side::Second];

/// A layer's name for a side. [`Layer::is_of_second_run`] relies on the prefix `other-`.
fn name(layer: Part, side: Side) -> &'static str {
    let names = match layer {
        Part::Bands => ["bands", "own-bands", "other-bands"],
        Part::Lanes => ["lanes", "own-lanes", "other-lanes"],
        Part::Arrows => [LayerKind::Arrows.name(), "own-arrows", "other-arrows"],
        Part::Ops => ["ops", "own-ops", "other-ops"],
        Part::Marks => ["marks", "own-marks", "other-marks"],
        Part::Labels => [LayerKind::Labels.name(), "own-labels", "other-labels"],
        Part::UnderWay => [LayerKind::UnderWay, LayerKind::FirstRunUnderWay, LayerKind::SecondRunUnderWay]
            .map(LayerKind::name),
        Part::LabelsAbove => [LayerKind::LabelsAbove.name(), "own-said", "other-said"],
    };
    names[side as usize]
}

/// The layers that exist once per side.
#[derive(Clone, Copy)]
enum Part {
    Bands,
    Lanes,
    Arrows,
    Ops,
    Marks,
    Labels,
    UnderWay,
    LabelsAbove,
}

impl Overlay {
    /// Draws both runs at the playhead. `frame.selected` refers to the run `side`.
    pub fn scene(&self, two: RunPair<'_>, frame: &Frame, side: Side) -> Scene {
        let moment = |session| Moment {
            finished: None,
            focus: None,
            session,
            trace: session.trace(),
            now: frame.now,
            hides_future: self.first.view.hide_future,
            related: None,
        };
        let window = frame.window.unwrap_or((0.0, self.first.event_layout.length));
        let moments = [moment(two.first), moment(two.second)];
        let context = Context { overlay: self, two, moments: &moments, frame, window };
        let mut stack = Stack { overlay: self, now: frame.now, names: two.names, layers: Vec::new() };
        context.body(&mut stack, side);
        let layers = stack.layers;
        let mut pen = Pen::new(self.first.view.flow);
        // Heads are drawn in screen coordinates.
        pen.flow = Flow::LeftToRight;
        heads::draw(&mut pen, two, [&self.first, &self.second], frame.now);
        let heads = vec![Layer { name: LayerKind::Heads.name(), chunk: 0, shapes: Rc::new(pen.shapes) }];
        let (width, height) =
            self.first.view.flow.xy(at(self.first.event_layout.length, self.first.lanes.size));
        Scene {
            width: width.ceil(),
            height: height.ceil(),
            gutter: self.first.gutter,
            flow: self.first.view.flow,
            title: format!(
                "{}, {} and {} over one another",
                describe::title(two.first),
                two.names[0],
                two.names[1]
            ),
            desc: self.desc(two, frame.now),
            heads,
            layers,
        }
    }

    fn desc(&self, two: RunPair<'_>, now: Key) -> String {
        let [first, second] = two.names;
        let (one, other) = self.common.only_until(two.first.trace(), two.second.trace(), now);
        let both = two.first.trace().count_until(now).saturating_sub(one);
        let so_far = format!(
            "Two runs over one another in {}. At {}, {} events have happened in both, {} only in {first}, {} only in {second}.",
            name_of_scale(self.first.view.scale),
            now.at,
            grouped(both),
            grouped(one),
            grouped(other),
        );
        let parting = self.common.parting().at.filter(|at| !self.first.view.hide_future || *at <= now);
        match parting {
            Some(at) => format!("{so_far} They diverge at {}.", at.at),
            None => so_far,
        }
    }
}

struct Context<'a> {
    overlay: &'a Overlay,
    two: RunPair<'a>,
    moments: &'a [Moment<'a>; 2],
    frame: &'a Frame,
    window: (f64, f64),
}

impl Context<'_> {
    fn body(&self, stack: &mut Stack<'_>, chosen: Side) {
        let overlay = self.overlay;
        let (layout, moment) = (&*overlay.first, &self.moments[0]);
        let hides = moment.hides_future;
        let known =
            if hides { layout.event_layout.axis.x_of(self.frame.now.instant()) } else { f64::INFINITY };
        let chunks = layout.chunks_in(self.window);
        let presents =
            [PresentLine::new(layout, moment), PresentLine::new(&overlay.second, &self.moments[1])];
        for chunk in chunks.clone() {
            stack.layer(LayerKind::Axis.name(), chunk, hides, &|pen| {
                axis::numbers(pen, layout, (chunk, known))
            });
            stack.sides(Part::Bands, chunk, hides, &|pen, side| {
                let (own, moment) = (self.own_bands(side), self.moment(side));
                bands::draw(pen, moment, own, &overlay.layout(side).event_layout, chunk);
            });
            stack.sides(Part::Lanes, chunk, hides, &|pen, side| {
                lanes::draw(pen, (overlay.layout(side), self.moment(side)), &overlay.rails, side, chunk);
            });
        }
        for chunk in chunks.clone() {
            self.bars(stack, (chunk, chunk == chunks.start), known);
        }
        for chunk in self.chunks_of_arrows() {
            let changes = hides || self.is_split(chunk);
            stack.sides(Part::Arrows, chunk, changes, &|pen, side| self.arrows(pen, side, chunk));
        }
        for chunk in chunks.clone() {
            stack.sides(Part::Marks, chunk, hides, &|pen, side| self.marks(pen, side, chunk));
        }
        let line = self.present();
        stack.layer(LayerKind::Veil.name(), 0, true, &|pen| axis::veil_behind(pen, layout, moment, &line));
        for chunk in chunks.clone() {
            let changes = hides
                || presents.iter().any(|present| {
                    present.touches(chunk) || present.is_before(chunk) || present.has_open_op(chunk)
                });
            stack.sides(Part::Labels, chunk, changes, &|pen, side| {
                self.labels(pen, side, &presents, chunk, Depth::Below);
            });
        }
        let split: Vec<usize> = self.chunks_of_arrows().filter(|&chunk| self.is_split(chunk)).collect();
        stack.sides(Part::UnderWay, 0, true, &|pen, side| self.under_way(pen, side, &split));
        stack.layer(if chosen == Side::Second { "other-selection" } else { "selection" }, 0, true, &|pen| {
            self.selection(pen, chosen);
        });
        stack.layer(LayerKind::Now.name(), 0, true, &|pen| axis::now_along(pen, layout, moment, &line));
        stack.sides(Part::LabelsAbove, 0, true, &|pen, side| {
            for chunk in chunks.clone() {
                self.labels(pen, side, &presents, chunk, Depth::Above);
            }
        });
    }

    fn bars(&self, stack: &mut Stack<'_>, (chunk, is_first): (usize, bool), known: f64) {
        let overlay = self.overlay;
        let layout = &*overlay.first;
        let hides = self.moments[0].hides_future;
        let viewport = ops::Viewport { known, text: layout.view.text_px };
        stack.layer(LayerKind::Breaks.name(), chunk, hides, &|pen| axis::breaks(pen, layout, (chunk, known)));
        // Always redraw: whether a bar is open depends on the playhead.
        stack.sides(Part::Ops, chunk, true, &|pen, side| {
            let bars = &overlay.bars[side as usize];
            if is_first {
                ops::reaching(pen, self.moment(side), bars, chunk, viewport);
            }
            ops::chunk(pen, self.moment(side), bars, chunk, viewport);
        });
    }

    fn moment(&self, side: Side) -> &Moment<'_> {
        &self.moments[usize::from(side == Side::Second)]
    }

    fn own_bands(&self, side: Side) -> &[Band] {
        let (both, own) = self.overlay.first.bands.split_at(self.overlay.bands);
        match side {
            Side::Both => both,
            Side::First => own,
            Side::Second => &self.overlay.second.bands,
        }
    }

    fn chunks_of_arrows(&self) -> impl Iterator<Item = usize> + use<> {
        let (one, other) = (&self.overlay.first.event_layout, &self.overlay.second.event_layout);
        let mut chunks: Vec<usize> =
            one.chunks_within(self.window).chain(other.chunks_within(self.window)).collect();
        chunks.sort();
        chunks.dedup();
        chunks.into_iter()
    }

    fn is_split(&self, chunk: usize) -> bool {
        let now = self.frame.now.instant();
        [&self.overlay.first, &self.overlay.second].into_iter().any(|layout| {
            let times = layout.event_layout.chunks.get(chunk).and_then(|chunk| chunk.times);
            times.is_some_and(|(first, last)| first <= now && now <= last)
        })
    }

    /// The chunk, restricted to the messages of one side.
    fn own_arrows(&self, side: Side, chunk: usize) -> Option<Chunk> {
        let layout = self.overlay.layout(side);
        let all = layout.event_layout.chunks.get(chunk)?;
        let is_own = |arrow: &Arrow| match side {
            Side::Second => true,
            side => self.overlay.side_of_message(self.two, Side::First, arrow.id) == side,
        };
        let own: Vec<u32> = all
            .arrows
            .iter()
            .copied()
            .filter(|&index| is_own(&layout.event_layout.arrows[index as usize]))
            .collect();
        let drawn = own.iter().filter(|&&index| !layout.event_layout.arrows[index as usize].folded).count();
        Some(Chunk { arrows: own, drawn, ..all.clone() })
    }

    fn arrows(&self, pen: &mut Pen, side: Side, chunk: usize) {
        let (layout, moment) = (self.overlay.layout(side), self.moment(side));
        if let Some(own) = self.own_arrows(side, chunk) {
            let unit = layout.view.text_px / 12.0;
            arrows::chunk(pen, moment, &layout.lanes, &layout.event_layout, &own, unit);
        }
    }

    fn under_way(&self, pen: &mut Pen, side: Side, chunks: &[usize]) {
        let (layout, moment) = (self.overlay.layout(side), self.moment(side));
        let unit = layout.view.text_px / 12.0;
        for own in chunks.iter().filter_map(|&chunk| self.own_arrows(side, chunk)) {
            let arrows = own.arrows.iter().map(|&index| &layout.event_layout.arrows[index as usize]);
            for arrow in arrows.filter(|arrow| moment.is_under_way(arrow)) {
                arrows::under_way(pen, moment, &layout.lanes, &layout.event_layout, arrow, unit);
            }
        }
    }

    fn marks(&self, pen: &mut Pen, side: Side, chunk: usize) {
        let (layout, moment) = (self.overlay.layout(side), self.moment(side));
        let unit = layout.view.text_px / 12.0;
        let is_dense = layout.event_layout.chunks.get(chunk).is_some_and(Chunk::is_dense);
        for (lane, (node, line)) in moment.trace.lanes().enumerate() {
            let Some(across) = layout.lanes.across_at(lane) else { continue };
            let place = |x: f64| at(x, across + lift(side, unit));
            let events = events_in(&layout.event_layout, lane, chunk);
            let crowded = events.end().saturating_sub(*events.start()) > CROWDED;
            let mut last = f64::NEG_INFINITY;
            for index in events {
                let id = EventId { node, index };
                let (Some(x), Some(event)) =
                    (layout.event_layout.event(lane, index), line.events.get(index as usize - 1))
                else {
                    continue;
                };
                let is_own = self.overlay.common.has(id) == (side == Side::Both);
                let hidden = !is_own || layout.folds.is_quiet(lane, index);
                let crowded = event.kind.is_activation() && (is_dense || crowded && x - last < 1.0);
                if hidden || crowded || !moment.shows_event(id) {
                    continue;
                }
                last = x;
                event_mark(pen, moment, (lane, id, event), place(x), unit, "");
            }
            for pulse in pulses_in(&layout.pulses, chunk).iter().filter(|pulse| pulse.lane == lane) {
                let is_own = self.overlay.common.has(first_of(pulse)) == (side == Side::Both);
                let known = layout.event_layout.axis.x_of(moment.now.instant());
                let is_known = !moment.hides_future || pulse.x <= known;
                if is_own && !is_dense && moment.shows(pulse.stretch.from) && is_known {
                    pulse_mark(pen, moment, pulse, at(pulse.x, across + pulse.lift), unit);
                }
            }
        }
    }

    fn labels(&self, pen: &mut Pen, side: Side, presents: &[PresentLine<'_>; 2], chunk: usize, depth: Depth) {
        self.place_words(chunk);
        let present = &presents[usize::from(side == Side::Second)];
        if depth == Depth::Above && !present.touches(chunk) {
            return;
        }
        let mut all = Pen::new(pen.flow);
        present.faults(&mut all, chunk, depth);
        present.labels(&mut all, chunk, depth);
        let from = if side == Side::Second { Side::Second } else { Side::First };
        // A leader line has no target, and takes the side of its text.
        for parts in all.shapes.chunk_by(|one, next| one.text_key() == next.text_key()) {
            let target = parts.iter().find_map(|part| part.target);
            if target.map_or(from, |target| self.side_of(from, target)) == side {
                pen.shapes.extend_from_slice(parts);
            }
        }
    }

    /// Returns `Side::Both` if the target is common to both runs, and `from` otherwise.
    fn side_of(&self, from: Side, target: Target) -> Side {
        match target {
            Target::Event(id) => self.overlay.side_of(from, id),
            Target::Message(id) | Target::Head(id) => {
                let pulses = self.overlay.layout(from).pulses.iter();
                let pulse = pulses.into_iter().find(|pulse| pulse.stretch.first == id);
                match pulse {
                    Some(pulse) => self.overlay.side_of(from, first_of(pulse)),
                    None => self.overlay.side_of_message(self.two, from, id),
                }
            }
            Target::Entry(id) | Target::Begin(id) | Target::End(id) => {
                let both = &self.overlay.first.bands[..self.overlay.bands];
                if both.iter().any(|band| band.entry == id) { Side::Both } else { from }
            }
            Target::Op(id) if self.overlay.bars[Side::Both as usize].all().iter().any(|bar| bar.id == id) => {
                Side::Both
            }
            Target::Lane(_) | Target::Timer(_) | Target::Op(_) | Target::Now => from,
        }
    }

    fn place_words(&self, chunk: usize) {
        let runs = [(&*self.overlay.first, self.two.first), (&*self.overlay.second, self.two.second)];
        place_overlaid(runs, &|event: EventId| self.overlay.common.has(event), chunk);
    }

    /// The playhead's line. On the logical scale it passes through the first run's position on each lane, then the
    /// second's.
    fn present(&self) -> Vec<Place> {
        let now = self.frame.now;
        let (one, other) =
            (axis::present(&self.overlay.first, now), axis::present(&self.overlay.second, now));
        let is_plain = one.len() != other.len() || one.len() <= 2;
        if is_plain {
            return one;
        }
        let count = one.len();
        let pick = |(place, (mine, theirs)): (usize, (Place, Place))| match place {
            _ if place == count - 1 => vec![theirs],
            _ if place % 2 == 1 => vec![mine, Place { along: mine.along, across: mine.across + self.half() }],
            0 => vec![mine],
            _ => vec![Place { along: theirs.along, across: theirs.across - self.half() }, theirs],
        };
        one.into_iter().zip(other).enumerate().flat_map(pick).collect()
    }

    /// Half the length of the playhead's straight segment across a lane.
    fn half(&self) -> f64 {
        self.overlay.first.lanes.gap * 0.22
    }

    fn selection(&self, pen: &mut Pen, chosen: Side) {
        let (layout, moment) = (self.overlay.layout(chosen), self.moment(chosen));
        let unit = layout.view.text_px / 12.0;
        match self.frame.selected {
            Some(Selected::Event(id)) => {
                let (Some((x, y)), Some(event)) = (self.overlay.event_at(chosen, id), moment.trace.event(id))
                else {
                    return;
                };
                let index = layout.view.flow.place(x, y);
                pen.circle("selected", "selected", index, 7.0 * unit).target(Target::Event(id));
                if let Some(lane) = layout.nodes.index(id.node) {
                    event_mark(pen, moment, (lane, id, event), index, unit, "");
                }
            }
            Some(Selected::Message(id)) => {
                let arrow = layout.event_layout.arrow(moment.trace, id);
                let shaft = arrow.and_then(|arrow| Some((arrow, Shaft::of(arrow, &layout.lanes)?)));
                let Some((arrow, shaft)) = shaft.filter(|(arrow, _)| moment.shows(arrow.over)) else {
                    return;
                };
                let end = shaft.after(shaft.end_of(arrow, &layout.lanes));
                pen.line("selected", "selected-line", shaft.from, end).target(Target::Message(id));
                if !moment.is_under_way(arrow) {
                    let known = arrows::as_far_as_known(moment, &layout.event_layout, *arrow);
                    arrows::whole(pen, moment, &layout.lanes, &known, arrows::Style::plain(unit));
                }
            }
            None => {}
        }
        let side = match self.frame.selected {
            Some(Selected::Event(id)) => self.overlay.side_of(chosen, id),
            Some(Selected::Message(id)) => self.overlay.side_of_message(self.two, chosen, id),
            None => Side::Both,
        };
        style_for_side(&mut pen.shapes, side, self.two.names);
    }
}

struct Stack<'a> {
    overlay: &'a Overlay,
    now: Key,
    names: [&'a str; 2],
    layers: Vec<Layer>,
}

impl Stack<'_> {
    fn sides(&mut self, part: Part, chunk: usize, by_now: bool, draw: &dyn Fn(&mut Pen, Side)) {
        for side in SIDES {
            let names = self.names;
            self.layer(name(part, side), chunk, by_now, &|pen| {
                draw(pen, side);
                style_for_side(&mut pen.shapes, side, names);
            });
        }
    }

    /// Adds a layer. Redraws it if `by_now` says that it depends on the playhead, and otherwise uses the cache.
    fn layer(&mut self, name: &'static str, chunk: usize, by_now: bool, draw: &dyn Fn(&mut Pen)) {
        let key = (name, chunk as u32);
        let now = by_now.then_some(self.now);
        let before = self.overlay.drawn.borrow().get(&key).cloned();
        let shapes = match before {
            Some((None, shapes)) if !by_now => shapes,
            before => {
                let mut pen = Pen::new(self.overlay.first.view.flow);
                draw(&mut pen);
                // Keep the old `Rc` if the shapes are unchanged, so that renderers can skip the layer.
                let shapes = match before {
                    Some((_, shapes)) if *shapes == pen.shapes => shapes,
                    _ => Rc::new(pen.shapes),
                };
                self.overlay.drawn.borrow_mut().insert(key, (now, shapes.clone()));
                shapes
            }
        };
        self.layers.push(Layer { name, chunk: chunk as u32, shapes });
    }
}

/// Replaces the shapes' epoch hue with the CSS class of `side`. For shapes that only one run has, also adds that run's
/// name to the tooltips and turns event dots into triangles.
fn style_for_side(shapes: &mut [Shape], side: Side, names: [&str; 2]) {
    for shape in shapes {
        shape.epoch = None;
        shape.class.push(' ');
        shape.class.push_str(side.class());
        let name = match side {
            Side::Both => continue,
            Side::First => names[0],
            Side::Second => names[1],
        };
        if let Some(title) = &mut shape.title {
            *title = format!("Only in {name}: {title}");
        }
        let is_event = matches!(shape.target, Some(Target::Event(_))) && shape.has(Class::Event);
        if let Geometry::Circle { cx, cy, r } = shape.geometry
            && is_event
        {
            // The triangle points up for the first run and down for the second, matching their sides of the lane.
            let (r, up) = (px(r + 1.2), if side == Side::First { -1.0 } else { 1.0 });
            let (tip, foot) = (px(up * r), px(-2.0 * up * r));
            shape.geometry = Geometry::Path(format!("M{cx} {}l{r} {foot}h{}z", px(cy + tip), px(-2.0 * r)));
        }
    }
}
