//! Draws a story in rows up to a moment: its moves, arrows and texts. `feet.rs` draws the lanes' names, roles and states.

pub(super) mod feet;

use std::rc::Rc;

use lightcone_sim::order::Key;
use lightcone_sim::trace::FateKind;

use crate::base::classes::Class;
use crate::base::palette::hue_in;
use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::{Layer, Target};
use crate::layout::Layout;
use crate::layout::event_layout::Arrow;
use crate::layout::geometry::Area;
use crate::layout::rows::RowLayout;
use crate::layout::rows::pieces::{Owner, Stroke, Way};
use crate::layout::shaft::Shaft;
use crate::layout::story::states::{Snapshot, StateColumnLayout};
use crate::layout::tail::cells::{BOX, flow};
use crate::shapes::arrows::{self, Style, refusal};
use crate::shapes::moment::{Emphasis, Moment};
use crate::shapes::pen::Pen;
use crate::shapes::state::signs::Signs;
use crate::shapes::states;

/// Half the width of a bar on a lane, in em.
const HALF_BAR: f64 = 0.28;
/// The part of its way that a message in flight has covered.
const FLOWN: f64 = 0.62;
/// The arc of a message to its own sender is drawn as for this gap, in em. It then stays in the strip that texts leave free.
const ARC_GAP: f64 = 2.0;

pub(super) struct RowPainter<'a> {
    pub layout: &'a Layout,
    pub rows: &'a RowLayout,
    pub moment: &'a Moment<'a>,
}

impl RowPainter<'_> {
    fn em(&self) -> f64 {
        self.layout.view.text_px
    }

    fn place(&self, (x, y): (f64, f64)) -> Place {
        at(y * self.em(), x * self.em())
    }

    fn corners(&self, area: &Area) -> [Place; 2] {
        [-1.0, 1.0].map(|side| self.place((area.x + side * area.half.0, area.y + side * area.half.1)))
    }

    fn shows(&self, from: Key) -> bool {
        from <= self.moment.now
    }

    /// Draws what lies below the lanes: the moves' thin lines, the present move's tint, and the bars.
    pub fn ground(&self, pen: &mut Pen) {
        let pieces = &self.rows.pieces;
        let across = |y: f64| [at(y * self.em(), 0.0), at(y * self.em(), self.layout.lanes.size)];
        let rules: Vec<f64> =
            pieces.rules.iter().filter(|(from, _)| self.shows(*from)).map(|&(_, y)| y).collect();
        for (index, &y) in rules.iter().enumerate().filter(|&(_, &y)| y > 0.0) {
            pen.line(format!("rule-{index}"), "episode-border", across(y)[0], across(y)[1]);
        }
        let floor = pieces.floors.iter().rfind(|(from, _)| self.shows(*from)).map(|&(_, y)| y + 0.2);
        if let (&[_, .., top], Some(floor), true) = (&rules[..], floor, self.rows.rows.is_revealed) {
            pen.rect("present", "episode-present", across(top)[0], across(floor)[1], 0.0);
        }

        let now = self.layout.x_of(self.moment.now.instant()) / self.em();
        for (index, bar) in pieces.bars.iter().enumerate().filter(|(_, bar)| self.shows(bar.from)) {
            let corners = [(bar.x - HALF_BAR, bar.top), (bar.x + HALF_BAR, bar.bottom.min(now).max(bar.top))];
            pen.rect(
                format!("bar-{index}"),
                bar.class,
                self.place(corners[0]),
                self.place(corners[1]),
                HALF_BAR * self.em(),
            );
        }
    }

    /// Marks the event of the present move's latest outcome, which a slide's title tells.
    pub fn latest_outcome(&self, pen: &mut Pen) {
        if let Some(id) = self.layout.outcome_at(self.moment.now).filter(|_| self.rows.rows.is_revealed)
            && self.moment.trace.violations().iter().all(|violation| violation.event != id)
            && let Some((x, y)) = self.layout.event_at(id)
        {
            pen.circle("last-ring", Class::LastRing, pen.flow.place(x, y), self.em() / 1.5);
        }
    }

    /// A layer for each picture of all nodes' states.
    pub fn states(&self, columns: &StateColumnLayout) -> impl Iterator<Item = Layer> {
        let shown = (0..).zip(&self.rows.pieces.states).filter(|(_, (from, ..))| self.shows(*from));
        shown.map(move |(chunk, &(_, y, span))| {
            let snapshot =
                Snapshot { from: y * self.em(), before: span.after, now: span.end.min(self.moment.now) };
            let shapes = Rc::new(states::column(self.layout, columns, self.moment.session, snapshot));
            Layer { name: "states", chunk, shapes }
        })
    }

    pub fn meshes(&self, pen: &mut Pen) {
        for (index, mesh) in self.rows.pieces.meshes.iter().enumerate().filter(|(_, it)| self.shows(it.from))
        {
            let [one, other] = self.corners(&mesh.label);
            pen.rect(format!("mesh-ground-{index}"), "text-ground", one, other, 0.3 * self.em());
            let [one, other] = self.corners(&mesh.area);
            let epoch = self.moment.trace.status(mesh.message.node, mesh.from).and_then(|it| it.epoch);
            pen.rect(format!("mesh-{index}"), "episode-mesh", one, other, 0.5 * self.em())
                .hue(hue_in(self.moment.session, epoch));
        }
    }

    /// Draws the dashed lines that lead to stubs.
    pub fn joins(&self, pen: &mut Pen) {
        for (index, (stroke, arrow)) in self.strokes().enumerate() {
            if let Some(from) = stroke.joins {
                pen.line(
                    format!("{}~join-{index}", stroke.id),
                    "late-join",
                    self.place(from),
                    self.place(stroke.line.from),
                )
                .hue(arrow.epoch)
                .target(Target::Message(stroke.id));
            }
        }
    }

    fn strokes(&self) -> impl Iterator<Item = (&Stroke, &Arrow)> {
        let all = self.rows.pieces.strokes.iter().zip(&self.layout.event_layout.arrows);
        all.filter(|(stroke, _)| self.shows(stroke.from))
    }

    fn style(&self) -> Style<'static> {
        Style { more: Emphasis::InStory.classes(), is_strong: true, unit: self.em() / 12.0 }
    }

    /// Draws the messages that have left and not yet arrived: a first part, and a dotted rest.
    pub fn in_flight(&self, pen: &mut Pen) {
        let all = self.rows.pieces.strokes.iter().zip(&self.layout.event_layout.arrows);
        for (stroke, arrow) in
            all.filter(|(it, arrow)| self.shows(it.sent) && !self.shows(it.from) && arrow.from != arrow.to)
        {
            let shaft = Shaft { from: self.place(stroke.line.from), to: self.place(stroke.line.to) };
            let tip = shaft.after(shaft.short_of_lanes(FLOWN, &self.layout.lanes));
            arrows::leaving(pen, self.moment, arrow, Shaft { to: tip, ..shaft }, self.style());
            let class =
                [Class::Ghost.name(), if arrow.client { " client" } else { "" }, self.style().more].concat();
            pen.line(format!("{}g", stroke.id), class, tip, shaft.to)
                .hue(arrow.epoch)
                .target(Target::Message(stroke.id));
        }
    }

    pub fn arrows(&self, pen: &mut Pen) {
        let style = self.style();
        let lanes = &self.layout.lanes;
        let mut narrow = lanes.clone();
        narrow.gap = ARC_GAP * self.em();
        for (stroke, arrow) in self.strokes() {
            let first = pen.shapes.len();
            let is_lost = matches!(arrow.fate, FateKind::Dropped | FateKind::Cut | FateKind::ToCrashed);
            match stroke.way {
                Way::Leaves { .. } if is_lost && self.moment.shows(arrow.over) => {
                    arrows::whole(
                        pen,
                        self.moment,
                        lanes,
                        &Arrow { held: false, fate: FateKind::Dropped, ..*arrow },
                        style,
                    );
                }
                Way::Leaves { is_held: false } => {
                    let shaft = Shaft { from: self.place(stroke.line.from), to: self.place(stroke.line.to) };
                    arrows::leaving(pen, self.moment, arrow, shaft, style);
                }
                _ if arrow.from == arrow.to => arrows::whole(pen, self.moment, &narrow, arrow, style),
                _ => arrows::whole(pen, self.moment, lanes, arrow, style),
            }
            // Both stubs of a late message would have the same keys.
            for shape in pen.shapes[first..].iter_mut().filter(|_| matches!(stroke.way, Way::Leaves { .. })) {
                shape.key.push_str("~leaves");
            }
        }
    }

    pub fn rings(&self, pen: &mut Pen) {
        for (number, violation) in self.moment.trace.violations().iter().enumerate() {
            let y = self
                .rows
                .pieces
                .events
                .get(&violation.event)
                .filter(|_| self.moment.has_happened(violation.event));
            if let Some((y, across)) = y.zip(self.layout.lanes.across(violation.event.node)) {
                pen.circle(
                    format!("ring-{number}"),
                    Class::Violation,
                    at(y * self.em(), across),
                    self.em() / 1.2,
                )
                .target(Target::Event(violation.event))
                .title(format!("{} is broken: {}", violation.monitor, violation.text));
            }
        }
    }

    pub fn texts(&self, pen: &mut Pen) {
        let (pieces, em) = (&self.rows.pieces, self.em());
        for (index, (_, area)) in pieces.grounds.iter().enumerate().filter(|(_, (from, _))| self.shows(*from))
        {
            let [one, other] = self.corners(area);
            pen.rect(format!("ground-{index}"), "text-ground", one, other, 0.0);
        }

        for (index, text) in pieces.texts.iter().enumerate().filter(|(_, text)| self.shows(text.from)) {
            let (target, hue, refusal) = match text.owner {
                Owner::Message(id) => {
                    let arrow = self.layout.event_layout.arrow(self.moment.trace, id);
                    let label = self.moment.session.message(id).map(|it| it.label).unwrap_or_default();
                    (Some(Target::Message(id)), arrow.and_then(|it| it.epoch), refusal(self.moment, &label))
                }
                Owner::Event(id) => (Some(Target::Event(id)), None, ""),
                Owner::Margin => (None, None, ""),
            };
            for (row, line) in text.lines.iter().enumerate() {
                let key = if row == 0 { format!("text-{index}") } else { format!("text-{index}~{row}") };
                let words = PlacedText { x: line.x * em, y: line.y * em, size: em, ..line.clone() };
                pen.words(key, [text.class, refusal].concat(), &words).hue(hue).target = target;
            }
        }

        let mut signs = Signs::new((0.0, 0.0), em);
        for (index, tally) in pieces.tallies.iter().enumerate().filter(|(_, tally)| self.shows(tally.from)) {
            signs.begin(format!("tally-{index}"));
            signs.cell(tally.at, &flow(&tally.cell, (f64::INFINITY, BOX)), &tally.cell.title);
            signs.lead_to(Some(Target::Event(tally.event)));
        }
        pen.shapes.extend(signs.shapes());
    }
}
