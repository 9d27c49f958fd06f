//! The overview's texts, by priority: the first violation, partitions and cuts, further violations, and leaders.

use lightcone_sim::protocol::Weight;

use crate::base::classes::Class;
use crate::base::palette::hue;
use crate::base::place::{PlacedText, at, px};
use crate::base::scene::{Geometry, Shape, Target};
use crate::base::text::grouped;
use crate::layout::bands::BandKind;
use crate::layout::geometry::{Area, Line};
use crate::layout::placer::nearby::{Label, Near};
use crate::layout::placer::occupancy::{Kind, Occupancy};
use crate::shapes::overview::marks::{self, APART, changes};
use crate::shapes::overview::viewport::Viewport;
use crate::shapes::pen::Pen;

/// The maximum number of visible bands that get a label. Further bands are only counted.
const MAX_BANDS: usize = 12;

pub(super) struct Words<'a> {
    viewport: &'a Viewport<'a>,
    occupancy: Occupancy,
    areas: Vec<Area>,
    left_out: Vec<String>,
    /// The texts that fade with the future.
    pub labels: Pen,
    pub violations: Pen,
}

/// Violations that are close together on one lane.
struct Ring {
    area: Area,
    /// An index into the run's violations.
    first: usize,
    count: usize,
}

impl<'a> Words<'a> {
    pub fn place(viewport: &'a Viewport<'a>) -> Words<'a> {
        let layout = viewport.layout;
        let (flow, em) = (layout.view.flow, layout.view.text_px);
        let (from, to) = (viewport.window.0.max(0.0), viewport.window.1.min(layout.length()));
        let mut occupancy =
            Occupancy::new(Area::between(flow, at(from, layout.lanes.from), at(to, layout.lanes.to)));
        for (lane, across) in viewport.lanes() {
            occupancy.add(Kind::Rule, Area::between(flow, at(from, across - em), at(to, across)), None);
            for (_, x) in marks::marked_faults(viewport, lane) {
                occupancy.take(Area::point(flow.xy(at(x, across))).padded(em * 0.55, em * 0.55));
            }
        }
        let rings = rings(viewport);
        rings.iter().for_each(|ring| occupancy.take(ring.area));

        let mut words = Words {
            viewport,
            occupancy,
            areas: Vec::new(),
            left_out: Vec::new(),
            labels: Pen::new(flow),
            violations: Pen::new(flow),
        };
        rings.iter().take(1).for_each(|ring| words.violation(ring));
        words.bands();
        words.note();
        rings.iter().skip(1).for_each(|ring| words.violation(ring));
        words.leaders();
        words
    }

    fn em(&self) -> f64 {
        self.viewport.layout.view.text_px
    }

    fn label(&mut self, near: Near, text: &str) -> Option<Label> {
        let label = self.occupancy.label(near, &PlacedText::unplaced(text, near.em, true))?;
        self.areas.push(label.area.padded(1.0, 1.0));
        Some(label)
    }

    /// Draws a ring of violations with its label. The run's first violation gets its whole sentence. Another ring gets
    /// its invariant's name, and a ring of several violations gets their count.
    fn violation(&mut self, &Ring { area, first, count }: &Ring) {
        let violation = &self.viewport.moment.trace.violations()[first];
        let target = Target::Event(violation.event);
        let centre = self.violations.flow.place(area.x, area.y);
        self.violations
            .circle(format!("violation {first}"), Class::Violation, centre, area.half.0)
            .target(target)
            .title(violation.text.clone());

        if first == 0 {
            match self.label(Near::required(area, (0.0, 1.0), self.em()), &violation.text) {
                Some(label) => {
                    self.violations.label("sentence", Class::ViolationText.name(), &label, None, Some(target))
                }
                None => self.left_out.push(violation.text.clone()),
            }
        }
        let short = if count > 1 { format!("{}×", grouped(count)) } else { violation.monitor.to_owned() };
        if (first > 0 || count > 1)
            && let Some(label) = self.label(Near::optional(area, (1.0, 1.0), self.em()), &short)
        {
            self.violations.label(
                &format!("violation {first} words"),
                Class::ViolationText.name(),
                &label,
                None,
                Some(target),
            );
        }
    }

    fn bands(&mut self) {
        let viewport = self.viewport;
        let layout = viewport.layout;
        let flow = layout.view.flow;
        let mut count = 0;
        let cuts = layout.bands.iter().filter(|band| band.kind != BandKind::Load);
        for band in cuts.filter(|band| viewport.moment.shows(band.from)) {
            let Some(strip) = band.strips.first() else { continue };
            let [(from, to), _] = band.span(strip, &layout.event_layout);
            if to < viewport.window.0 || from > viewport.window.1 {
                continue;
            }

            count += 1;
            let start = Area::point(flow.xy(at(from.max(viewport.window.0), strip.near.midpoint(strip.far))));
            let near = Near::required(start, flow.xy(at(1.0, 0.0)), self.em());
            match (count <= MAX_BANDS).then(|| self.label(near, &band.name)).flatten() {
                Some(label) => {
                    self.labels.label(&format!("band {}", band.entry), "band-name", &label, None, None)
                }
                None => self.left_out.push(band.name.clone()),
            }
        }
    }

    fn note(&mut self) {
        if self.left_out.is_empty() {
            return;
        }
        let Area { x, y, half, .. } = self.occupancy.bounds;
        let near = Near::required(Area::point((x, y - half.1)), (0.0, 1.0), self.em());
        if let Some(label) = self.label(near, &format!("{} left out", self.left_out.len())) {
            self.violations.left_out(&label.lines[0], &self.left_out);
        }
    }

    /// Labels the start of each leadership, where there is room.
    fn leaders(&mut self) {
        let viewport = self.viewport;
        let flow = viewport.layout.view.flow;
        let em = self.em();
        for (lane, across) in viewport.lanes() {
            let node = viewport.layout.nodes.at(lane);
            let Some(line) = viewport.moment.trace.lane(node) else { continue };
            for (index, from, _) in changes(line, viewport) {
                let status = line.statuses[index].1.filter(|status| status.weight == Weight::Thick);
                let Some(status) = status.filter(|_| (viewport.window.0..=viewport.known).contains(&from))
                else {
                    continue;
                };
                let words = PlacedText::unplaced(viewport.moment.session.role_words(status), em, true);

                // Put the label right beside its lane, unless it would run into the next lane.
                let (x, y) = flow.xy(at(from + 2.0, across + em * 0.5));
                let words = PlacedText { x, y: y + em * 0.86, ..words };
                let area = Area::of(&words);
                let is_narrow = flow.place(words.width(), 0.0).across <= viewport.layout.lanes.gap * 0.6;
                if is_narrow && self.occupancy.cheapest(&mut [(area, 0)].into_iter(), usize::MAX).is_some() {
                    self.occupancy.add(Kind::Text, area.padded(em, 0.0), None);
                    self.areas.push(area);
                    self.labels
                        .words(format!("{node} {index}"), "role-word", &words)
                        .hue(status.epoch.map(hue));
                }
            }
        }
    }

    /// Interrupts the messages' lines where they would run through a text. They are too many to avoid.
    pub fn interrupt(&self, shapes: &mut [Shape]) {
        for shape in shapes {
            let Geometry::Lines(lines) = &mut shape.geometry else { continue };
            for area in &self.areas {
                let mut outside = Vec::new();
                for &[x1, y1, x2, y2] in lines.iter() {
                    let Some(Line { from, to }) = area.clip(Line { from: (x1, y1), to: (x2, y2) }) else {
                        outside.push([x1, y1, x2, y2]);
                        continue;
                    };
                    let ends = [[x1, y1, from.0, from.1], [to.0, to.1, x2, y2]].map(|end| end.map(px));
                    outside.extend(ends.into_iter().filter(|end| end[..2] != end[2..]));
                }
                *lines = outside;
            }
        }
    }
}

fn rings(viewport: &Viewport<'_>) -> Vec<Ring> {
    let (view, moment) = (&viewport.layout.view, viewport.moment);
    let radius = view.text_px * 0.75;
    let mut rings: Vec<Ring> = Vec::new();
    for (first, violation) in moment.trace.violations().iter().enumerate() {
        let Some(event) = moment.trace.event(violation.event) else { continue };
        let Some(across) = viewport.layout.lanes.across(violation.event.node) else { continue };
        let along = viewport.x(event.key.instant());
        if event.key > moment.now && moment.hides_future
            || !(viewport.window.0..=viewport.window.1).contains(&along)
        {
            continue;
        }

        let is_near = |ring: &&mut Ring| {
            let centre = view.flow.place(ring.area.x, ring.area.y);
            centre.across == across && (centre.along - along).abs() < 2.0 * APART
        };
        let area = Area::point(view.flow.xy(at(along, across))).padded(radius, radius);
        match rings.iter_mut().find(is_near) {
            Some(ring) => ring.count += 1,
            None => rings.push(Ring { area, first, count: 1 }),
        }
    }
    rings
}
