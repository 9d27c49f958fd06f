//! Finds room for captions among a chunk's marks and arrows.

use std::rc::Rc;

use lightcone_sim::clock::Segment;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::Violation;
use lightcone_sim::scenario::Action;
use lightcone_sim::session::Session;
use lightcone_sim::trace::Instant;

use crate::base::palette::hue;
use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::Target;
use crate::base::text::grouped;
use crate::base::view::Flow;
use crate::content::names::name_of;
use crate::content::status::tells_clocks;
use crate::layout::captions::whole::Owner;
use crate::layout::event_layout::{Arrow, events_between};
use crate::layout::labels::{Area, Caption, CaptionTarget, Line, OVER_LANE, OVER_MARK, Occupancy, REMARK};
use crate::layout::measures::CHUNK;
use crate::layout::numbers::{digits_of, seconds_text};
use crate::layout::proposals::{blocks, by_pulse, by_tick, leader};
use crate::layout::pulses::{Pulse, pulses_in};
use crate::layout::shaft::Shaft;
use crate::layout::ticks::ticks_of;
use crate::layout::{Layout, bars};

/// The maximum number of arrows that may cross a caption. Message labels do not get this allowance, since they would
/// seem to belong to the crossing arrow.
pub(crate) const CROSSINGS: usize = 3;

pub(crate) struct Writer<'a> {
    pub layout: &'a Layout,
    pub session: &'a dyn Session,
    /// The chunk in which the span begins.
    pub chunk: usize,
    /// The range of the axis to place captions in: a chunk, or the focus window.
    pub span: (f64, f64),
    /// The position at which a hidden future begins, or infinity.
    pub horizon: f64,
    pub text: f64,
    pub occupancy: Occupancy,
    pub captions: Vec<Caption>,
    /// Returns true for events to skip because the other run of an overlay labels them.
    pub has_caption: Option<&'a dyn Fn(EventId) -> bool>,
}

impl<'a> Writer<'a> {
    pub fn new(layout: &'a Layout, session: &'a dyn Session, chunk: usize) -> Writer<'a> {
        Writer::between(layout, session, (chunk as f64 * CHUNK, (chunk + 1) as f64 * CHUNK))
    }

    pub fn between(layout: &'a Layout, session: &'a dyn Session, (from, to): (f64, f64)) -> Writer<'a> {
        let to = to.min(layout.event_layout.length);
        let text = layout.view.text_px;
        let flow = layout.view.flow;
        let (left, top) = flow.xy(at(from, layout.lanes.from - text * 0.3));
        let (right, bottom) = flow.xy(at(to, layout.lanes.to + text * 0.3));
        let occupancy = Occupancy::new((left, top, right, bottom));
        Writer {
            layout,
            session,
            chunk: (from / CHUNK) as usize,
            span: (from, to),
            horizon: layout.horizon(),
            text,
            occupancy,
            captions: Vec::new(),
            has_caption: None,
        }
    }

    /// False if `at` lies in the hidden future, which must not influence the captions.
    pub fn is_known(&self, at: Instant) -> bool {
        self.layout.hidden_after().is_none_or(|end| at.0 <= end)
    }

    pub fn flow(&self) -> Flow {
        self.layout.view.flow
    }

    fn area(&self, along: f64, across: f64, half_along: f64, half_across: f64) -> Area {
        let (x, y) = self.flow().xy(at(along, across));
        let (dx, dy) = self.flow().xy(at(half_along, half_across));
        Area::upright(x, y, dx, dy)
    }

    pub fn take_obstacles(&mut self) {
        let unit = self.text / 12.0;
        let layout = self.layout;
        let (from, to) = self.span;
        for (lane, (node, line)) in self.session.trace().lanes().enumerate() {
            let Some(across) = layout.lanes.across_at(lane) else { continue };
            self.occupancy.take_softly(
                self.area((from + to) / 2.0, across + 1.0, (to - from) / 2.0, 4.0 * unit),
                OVER_LANE,
            );
            for index in events_between(&layout.event_layout, lane, self.span) {
                let event = &line.events[index as usize - 1];
                let is_dim = event.kind.is_activation()
                    && layout.folds.is_aside(Target::Event(EventId { node, index }));
                if is_dim || layout.folds.is_quiet(lane, index) || !self.is_known(event.key.instant()) {
                    continue;
                }
                if let Some(x) = layout.event_layout.event(lane, index) {
                    self.occupancy.take_softly(self.area(x, across, 6.0 * unit, 6.0 * unit), OVER_MARK);
                }
            }
        }
        for cut in layout.cut_lines(self.session) {
            self.occupancy.take_text(&cut.verdict);
        }
        for words in
            layout.annotations(self.session, self.span).iter().flat_map(|annotation| &annotation.words)
        {
            self.occupancy.take_text(words);
        }
        for pulse in self.own_pulses() {
            if let Some(across) = layout.lanes.across_at(pulse.lane) {
                self.occupancy.take(self.area(pulse.x, across + pulse.lift, 8.0 * unit, 7.0 * unit));
            }
        }
        for bar in layout.bars.within(from, to).iter().filter(|bar| bar.to > from && !bar.is_aside) {
            if !self.is_known(bar.called) {
                continue;
            }
            let (a, b) = (bar.from.max(from), bars::reach(self.session, bar, self.text, to).min(to));
            let (near, far) = (bar.near, bar.far);
            self.occupancy.take(self.area(
                (a + b) / 2.0,
                (near + far) / 2.0,
                (b - a) / 2.0,
                (far - near) / 2.0,
            ));
        }
        for (one, other) in layout.strips.iter().filter_map(|strip| strip.within((from, to))) {
            let (long, high) = ((other.along - one.along) / 2.0, (other.across - one.across) / 2.0);
            self.occupancy.take(self.area(one.along + long, one.across + high, long, high));
        }
        // In a focus window, captions may cover the zigzag of an axis break.
        let breaks = if layout.window().is_some() { &[][..] } else { &layout.event_layout.axis.breaks };
        for gap in breaks.iter().filter(|gap| gap.to > from && gap.from < to.min(self.horizon)) {
            let middle = (gap.from + gap.to) / 2.0;
            let half = (layout.lanes.to - layout.lanes.from) / 2.0;
            self.occupancy.take_softly(self.area(middle, layout.lanes.from + half, 7.0, half), OVER_LANE);
        }
        for chunk in layout.event_layout.chunks_within(self.span) {
            for &place in &layout.event_layout.chunks[chunk].arrows {
                let arrow = &layout.event_layout.arrows[place as usize];
                let is_seen = !arrow.folded && !layout.folds.is_aside(Target::Message(arrow.id));
                if is_seen && arrow.x0 < to && arrow.x1 > from {
                    self.take_arrow(arrow, unit);
                }
            }
        }
    }

    /// The marks of folded routine messages to label. Empty if there is a focus.
    fn own_pulses(&self) -> &'a [Pulse] {
        if self.layout.folds.focus.is_some() { &[] } else { pulses_in(&self.layout.pulses, self.chunk) }
    }

    /// The straight pieces of an arrow as it is drawn.
    pub fn path(&self, arrow: &Arrow) -> Vec<Line> {
        let Some(shaft) = Shaft::of(arrow, &self.layout.lanes) else { return Vec::new() };
        let end = shaft.after(self.seen_part(arrow));
        let way: &[Place] = match self.bow(arrow, shaft) {
            Some(peak) => {
                let side =
                    at(arrow.x0 * 0.75 + arrow.x1 * 0.25, (shaft.from.across + peak.across * 3.0) / 4.0);
                &[shaft.from, side, peak, at(arrow.x0 * 0.25 + arrow.x1 * 0.75, side.across), shaft.to]
            }
            // The rest of a held message's path is drawn too.
            None if arrow.held && !self.layout.view.hide_future => &[shaft.from, end, shaft.to],
            None => &[shaft.from, end],
        };
        way.windows(2)
            .map(|pair| Line { from: self.flow().xy(pair[0]), to: self.flow().xy(pair[1]) })
            .collect()
    }

    fn take_arrow(&mut self, arrow: &Arrow, unit: f64) {
        self.path(arrow).into_iter().for_each(|line| self.occupancy.cross(line));
        let Some(shaft) = Shaft::of(arrow, &self.layout.lanes).filter(|_| arrow.from != arrow.to) else {
            return;
        };
        let part = self.seen_part(arrow);
        let end = shaft.after(part);
        let tip = if part < 1.0 { end } else { shaft.after(1.0 - 8.0 * unit / shaft.length().max(16.0)) };
        self.occupancy.take_softly(self.area(tip.along, tip.across, 5.0 * unit, 5.0 * unit), OVER_MARK);
    }

    /// The apex of the arc, for a message that a node sends to itself.
    pub fn bow(&self, arrow: &Arrow, shaft: Shaft) -> Option<Place> {
        let across = shaft.from.across - self.layout.lanes.gap * 0.25;
        (arrow.from == arrow.to).then(|| at((arrow.x0 + arrow.x1) / 2.0, across))
    }

    pub fn add(&mut self, caption: Caption) {
        self.captions.push(caption);
    }

    pub fn violations(&mut self) {
        let trace = self.session.trace();
        let mut violations: Vec<_> = trace.violations().iter().enumerate().collect();
        let named = self.layout.folds.focus.as_ref().map(|focus| &focus.violations);
        violations.sort_by_key(|(number, _)| named.is_some_and(|named| !named.contains(number)));
        let mut told: Vec<&Violation> = Vec::new();
        for (number, violation) in violations {
            let Some((lane, x)) = self.event_here(violation.event) else { continue };
            let from = trace.event(violation.event).map(|event| event.key.instant()).unwrap_or_default();
            if let Some(across) = self.layout.lanes.across_at(lane) {
                let ring = 11.0 * self.text / 12.0;
                self.occupancy.take(self.area(x, across, ring, ring));
            }
            // Show at most one text per event and per invariant. The ring's tooltip has the rest.
            if told.iter().any(|told| told.event == violation.event || told.monitor == violation.monitor) {
                continue;
            }
            told.push(violation);
            let key = format!("violation-{number}");
            let target = Some(Target::Event(violation.event));
            self.block(&key, "violation-text", (lane, x, violation.event), &violation.text, from, target);
        }
    }

    /// Keeps a sketch's texts off the edges of its frames and the flags of its notes.
    pub fn take_sketch_marks(&mut self) {
        for (one, other) in self.layout.frames(self.session).0.iter().map(|frame| frame.corners) {
            let half = (other.across - one.across) / 2.0;
            for along in [one.along, other.along] {
                self.occupancy.take_softly(self.area(along, one.across + half, 1.0, half), OVER_LANE);
            }
        }
        for entry in &self.session.scenario().script {
            if let Action::Note { event, .. } = entry.action {
                self.take_flag(event);
            }
        }
    }

    fn take_flag(&mut self, event: EventId) {
        let (Some((x, y)), half) = (self.layout.event_at(event), self.text * 0.4) else { return };
        self.occupancy.take(Area::upright(x + half, y - 2.0 * half, half, half));
    }

    pub fn notes(&mut self) {
        for entry in &self.session.scenario().script {
            let Action::Note { event, text } = &entry.action else { continue };
            let Some((lane, x)) = self.event_here(*event) else { continue };
            let from =
                self.session.trace().event(*event).map(|event| event.key.instant()).unwrap_or_default();
            let target = Some(Target::Entry(entry.id));
            self.take_flag(*event);
            self.block(&format!("note-{}", entry.id), "note-text", (lane, x, *event), text, from, target);
        }
    }

    pub fn remarks(&mut self) {
        let layout = self.layout;
        let Some(focus) = layout.folds.focus.as_ref().filter(|focus| !focus.remarks.is_empty()) else {
            return;
        };
        // The playhead usually rests at the end of the focus.
        if let Some(end) = layout.view.focus.as_ref().and_then(|focus| focus.to) {
            let line = self.area(layout.x_of((end, u32::MAX)), 0.0, 1.0, layout.lanes.size);
            self.occupancy.take_softly(line, OVER_LANE);
        }
        for (number, &(id, ref text)) in focus.remarks.iter().enumerate() {
            let Some(((lane, _), dot)) = self.event_here(id).zip(layout.event_at(id)) else { continue };
            let caption = Caption {
                key: format!("{REMARK}-{number}"),
                class: REMARK,
                hue: None,
                target: Some(Target::Event(id)),
                words: PlacedText::unplaced(text, self.text, false),
                block: None,
                leader: None,
                from: self.session.trace().event(id).map(|event| event.key.instant()).unwrap_or_default(),
                about: CaptionTarget::Event(lane, id),
            };
            self.place_whole(&caption, Owner::Event(dot));
        }
    }

    /// An event's lane index and position along the axis, if this writer should label it.
    pub fn event_here(&self, event: EventId) -> Option<(usize, f64)> {
        if self.has_caption.is_some_and(|has_caption| has_caption(event)) {
            return None;
        }
        let record =
            self.session.trace().event(event).filter(|record| self.is_known(record.key.instant()))?;
        if record.kind.is_activation() && self.layout.folds.is_aside(Target::Event(event)) {
            return None;
        }
        let lane = self.session.trace().nodes().index(event.node)?;
        let x = self.layout.event_layout.event(lane, event.index)?;
        (x >= self.span.0 && x < self.span.1).then_some((lane, x))
    }

    /// Places wrapped text beside an event, truncated if it does not fit.
    fn block(
        &mut self,
        key: &str,
        class: &'static str,
        (lane, x, event): (usize, f64, EventId),
        text: &str,
        from: Instant,
        target: Option<Target>,
    ) {
        let Some(across) = self.layout.lanes.across_at(lane) else { return };
        let words = PlacedText::unplaced(text, self.text, class == "violation-text");
        let event_at = self.flow().xy(at(x, across));
        let caption = Caption {
            key: key.to_owned(),
            class,
            hue: None,
            target,
            words: words.clone(),
            block: None,
            leader: None,
            from,
            about: CaptionTarget::Event(lane, event),
        };
        if self.session.trace().is_sketch() && self.place_whole(&caption, Owner::Event(event_at)) {
            return;
        }
        // Prefer moving the text to covering an arrow, and covering an arrow to truncating the text.
        let attempts = blocks(self.flow(), x, across, &words);
        let is_near = |block: &&Vec<PlacedText>| {
            let area = Area::around(block);
            (area.x - event_at.0).abs() + area.half.0 <= self.text * 16.0
                && block.iter().all(|line| !line.content.ends_with('…'))
        };
        let clear = match self.layout.window() {
            Some(_) => self.occupancy.place_sentence(&words, event_at),
            None => attempts
                .iter()
                .find_map(|blocks| self.occupancy.place_block(blocks.iter().filter(is_near), 0)),
        };
        let placed = clear
            .or_else(|| attempts.iter().find_map(|blocks| self.occupancy.place_block(blocks, usize::MAX)));
        let Some(placed) = placed else { return };
        let block = (Area::around(&placed), Rc::from(text));
        let leader = leader(event_at, &placed, self.text);
        for (place, words) in placed.into_iter().enumerate() {
            self.add(Caption {
                key: format!("{key}~{place}"),
                words,
                block: Some(block.clone()),
                leader: leader.filter(|_| place == 0),
                ..caption
            });
        }
    }

    /// Labels each fold of routine messages with its number of rounds.
    pub fn pulses(&mut self) {
        let layout = self.layout;
        for pulse in self.own_pulses() {
            let Some(across) = layout.lanes.across_at(pulse.lane) else { continue };
            let content = format!("×{}", grouped(pulse.stretch.rounds as usize));
            let words = PlacedText::unplaced(content, self.text, false);
            let proposals = by_pulse(self.flow(), pulse.x, across + pulse.lift, &words);
            let Some(words) = self.occupancy.place(proposals, CROSSINGS) else { continue };
            self.add(Caption {
                key: format!("pulse-{}", pulse.stretch.first),
                class: "pulse-count",
                hue: pulse.stretch.epoch.map(hue),
                target: Some(Target::Message(pulse.stretch.first)),
                words,
                leader: None,
                block: None,
                from: pulse.stretch.to,
                about: CaptionTarget::Other,
            });
        }
    }

    /// Labels some ticks of inaccurate clocks with their local time.
    pub fn clocks(&mut self) {
        let layout = self.layout;
        if !tells_clocks(self.session.trace(), &layout.view) {
            return;
        }
        let view = (&layout.view, layout.space.px_per_s);
        for (node, line) in self.session.trace().lanes() {
            let Some(across) = layout.lanes.across(node) else { continue };
            let runs_true = |segment: &Segment| segment.pace() == 1.0 && segment.offset == 0;
            if line.clock.segments().iter().all(runs_true) {
                continue;
            }
            let chunks = self.chunk..(self.span.1 / CHUNK).ceil() as usize;
            let ticks = chunks.map(|chunk| ticks_of(line, &layout.event_layout, view, chunk));
            let ticks = ticks.flat_map(|(ticks, step)| ticks.into_iter().map(move |tick| (tick, step)));
            let mut last = f64::NEG_INFINITY;
            // A label with the clock's name is long, so any tick with room may take it.
            let is_named = layout.view.is_live() && self.flow() == Flow::LeftToRight;
            let name = name_of(self.session.scenario(), node);
            for (tick, step) in ticks.filter(|(tick, _)| tick.is_long || is_named) {
                let content = if is_named {
                    format!("{name}'s clock: {}", seconds_text(tick.local, digits_of(step)))
                } else {
                    seconds_text(tick.local, digits_of(step * 5.0))
                };
                let words = PlacedText::unplaced(content, self.text, false);
                if tick.x - last < (self.text * 12.0).max(words.width() * 2.0) {
                    continue;
                }
                let Some(words) = self.occupancy.place(by_tick(self.flow(), tick.x, across, &words), 0)
                else {
                    continue;
                };
                last = tick.x;
                self.add(Caption {
                    key: format!("clock-{node}-{}", tick.x as i64),
                    class: "tick-number",
                    hue: None,
                    target: Some(Target::Lane(node)),
                    words,
                    leader: None,
                    block: None,
                    from: (layout.event_layout.axis.time_at(tick.x), 0),
                    about: CaptionTarget::Other,
                });
            }
        }
    }
}
