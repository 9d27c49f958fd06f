//! Compares a diagram's body with the texts that `Layout::texts` lists: each required text must be drawn, and each text
//! must be next to its own mark.

use lightcone_sim::Session;

use crate::audit::collisions::{DOTS, collisions, strong_arrows};
use crate::audit::reading::{AuditedShape, Written, marks, texts};
use crate::audit::{Finding, Kind, Report};
use crate::base::classes::{Class, first_class};
use crate::base::place::{Place, at};
use crate::base::scene::{Scene, Shape, Target, shapes};
use crate::base::view::Frame;
use crate::layout::Layout;
use crate::layout::geometry::{Area, Line};
use crate::layout::texts::{About, Owner, Text, Topic};

/// Distances that differ by less than this look equal, in px.
const DISTANCE_TOLERANCE_PX: f64 = 1.0;

pub(super) struct Body<'a> {
    scene: &'a Scene,
    layout: &'a Layout,
    window: (f64, f64),
    written: Vec<Written<'a>>,
    dots: Vec<AuditedShape<'a>>,
    arrows: Vec<AuditedShape<'a>>,
    bars: Vec<AuditedShape<'a>>,
    /// The messages' shafts, heads and dotted paths, routine and faint ones too.
    messages: Vec<AuditedShape<'a>>,
}

impl<'a> Body<'a> {
    pub fn read(scene: &'a Scene, layout: &'a Layout, window: (f64, f64)) -> Body<'a> {
        let in_sight = |area: Area| {
            let (from, to) = area.corners(scene.flow);
            to.along > window.0 + DISTANCE_TOLERANCE_PX && from.along < window.1 - DISTANCE_TOLERANCE_PX
        };
        let seen =
            |marks: Vec<AuditedShape<'a>>| marks.into_iter().filter(|mark| in_sight(mark.bounds())).collect();
        Body {
            scene,
            layout,
            window,
            written: texts(&scene.layers).into_iter().filter(|text| in_sight(text.area())).collect(),
            dots: seen(marks(&scene.layers, &DOTS)),
            arrows: seen(strong_arrows(&scene.layers)),
            bars: seen(marks(&scene.layers, &[Class::Op])),
            messages: shapes(scene)
                .filter(|it| it.has_any(&[Class::Arrow, Class::Ghost, Class::ArrowHead]))
                .map(AuditedShape::of)
                .collect(),
        }
    }

    pub fn audit(&self, session: &dyn Session, frame: &Frame) -> Report {
        let layout = self.layout;
        let pages = layout.page_spans(session, self.window);
        let mut texts: Vec<Text> = pages.into_iter().flat_map(|span| layout.texts(session, span)).collect();
        texts.extend(
            layout.last_event(session, frame).into_iter().flat_map(|id| layout.texts_of_last(session, id)),
        );

        let shares = |written: &Written<'_>, arrow: &Shape| {
            self.lies_along_last_arrow(written)
                || texts.iter().any(|text| self.stands_for(written, text) && self.is_of(text, arrow))
        };
        let bounds =
            Area::between(self.scene.flow, at(self.window.0, 0.0), at(self.window.1, layout.across()));
        let mut report = Report {
            findings: collisions(&self.written, &self.scene.layers, bounds, layout.view.text_px, &shares),
            tied: self.written.iter().filter(|text| text.leader.is_some()).count(),
            ..Report::default()
        };

        for text in texts.iter().filter(|text| self.is_due(text, session, frame)) {
            let mut candidates = self.written.iter().filter(|written| self.stands_for(written, text));
            if text.is_required() {
                let wording = text.pending(frame.now.instant()).unwrap_or(&text.wordings[0]);
                report.require(first_class(text.class), wording, candidates);
            } else if !matches!(text.topic, Topic::Repeat | Topic::Clock | Topic::Count) {
                report.optional += 1;
                report.optional_shown += usize::from(candidates.next().is_some());
            }
        }
        self.require_frames(session, frame, &mut report);

        for written in self
            .written
            .iter()
            .filter(|written| !written.shape.has(Class::Dim) && !self.lies_along_last_arrow(written))
        {
            let owners = texts.iter().filter(|text| self.stands_for(written, text));
            if owners.map(|text| self.is_at_its_mark(written, text)).max() == Some(false) {
                report.findings.push(Finding::new(
                    Kind::Misplaced,
                    written.shape.first_class(),
                    &written.content,
                ));
            }
        }
        report
    }

    /// Whether `written` is the last message's label and lies along its arrow. That arrow is drawn much heavier than
    /// the others, so they count as background for this label.
    fn lies_along_last_arrow(&self, written: &Written<'_>) -> bool {
        let area = written.area();
        let is_along = |arrow: &AuditedShape<'_>| {
            let (cos, sin) = Area::along(arrow.lines[0]).turn;
            (cos * area.turn.1 - sin * area.turn.0).abs() < 0.02 && arrow.distance(&area) < written.size / 2.0
        };
        written.shape.has(Class::Last)
            && self.arrows.iter().filter(|arrow| arrow.shape.has(Class::LastArrow)).any(is_along)
    }

    /// Checks that the name of each visible frame of a sketch is drawn. These names are not among the collected texts,
    /// since they have a margin of their own.
    fn require_frames(&self, session: &dyn Session, frame: &Frame, report: &mut Report) {
        for placed in self.layout.frames(session).0 {
            let is_hidden = self.layout.view.hide_future && placed.begins > frame.now.at;
            if !is_hidden && (self.window.0..self.window.1).contains(&placed.corners.0.along) {
                report.require(
                    "frame",
                    &placed.name,
                    self.written.iter().filter(|text| text.reads(&placed.name)),
                );
            }
        }
    }

    /// False if the text's mark lies in a hidden future, wholly or in part.
    fn is_due(&self, text: &Text, session: &dyn Session, frame: &Frame) -> bool {
        let now = frame.now.instant();
        let is_complete = self.layout.hidden_after().is_some_and(|end| end <= now.0);
        match (&text.about, &text.owner) {
            _ if !self.layout.view.hide_future => true,
            (&About::Event(_, id), _) => {
                session.trace().event(id).is_some_and(|event| event.key <= frame.now)
            }
            (_, Owner::Arrows(places)) if !is_complete => {
                places.iter().all(|&index| self.layout.event_layout.arrows[index as usize].over <= now)
            }
            _ => text.from <= now,
        }
    }

    /// Whether a shape is a part of the text, or of its mark.
    fn is_of(&self, text: &Text, shape: &Shape) -> bool {
        let Owner::Arrows(places) = &text.owner else { return shape.target == text.target };
        let mut ids = places.iter().map(|&index| self.layout.event_layout.arrows[index as usize].id);
        match shape.target {
            Some(Target::Message(id) | Target::Head(id)) => ids.any(|own| own == id),
            // The dotted part of an arrow in flight has no target, so recognize it by its key: the message's id and a
            // `g`.
            _ => shape.key.strip_suffix('g').is_some_and(|key| ids.any(|own| own.to_string() == key)),
        }
    }

    fn stands_for(&self, written: &Written<'_>, text: &Text) -> bool {
        written.shape.first_class() == first_class(text.class)
            && self.is_of(text, written.shape)
            && (text.target.is_some() || written.reads(&text.wordings[0]))
    }

    /// Whether the text, or the foot of its leader line, is as near to its own mark as to any other of that kind.
    fn is_at_its_mark(&self, written: &Written<'_>, text: &Text) -> bool {
        let flow = self.scene.flow;
        let area = written.leader.map_or(written.area(), |line| Area::point(line.from));
        let nearest = |marks: &[AuditedShape<'_>], is_own: bool| {
            let marks = marks.iter().filter(|mark| self.is_of(text, mark.shape) == is_own);
            marks.map(|mark| mark.distance(&area)).fold(f64::INFINITY, f64::min)
        };
        let nearest_dot = |counts: &dyn Fn(Place) -> bool| {
            let dots =
                self.dots.iter().map(AuditedShape::bounds).filter(|dot| counts(flow.place(dot.x, dot.y)));
            dots.map(|dot| area.distance((dot.x, dot.y))).fold(f64::INFINITY, f64::min)
        };

        let (own, other) = match (&text.owner, &text.about) {
            (Owner::Arrows(_), _) => (nearest(&self.messages, true), nearest(&self.arrows, false)),
            (Owner::Bars(_), About::Call { .. }) => (nearest(&self.bars, true), nearest(&self.bars, false)),
            (&Owner::Dot(dot) | &Owner::Tick(dot), About::Event(..)) => {
                (area.distance(flow.xy(dot)), nearest_dot(&|_| true))
            }
            (&Owner::Lane { from, until }, About::Event(..)) => {
                let stretch =
                    Line { from: flow.xy(from), to: flow.xy(at(until.min(self.window.1), from.across)) };
                (
                    area.distance_to_line(stretch),
                    nearest_dot(&|dot| (dot.across - from.across).abs() > DISTANCE_TOLERANCE_PX),
                )
            }
            _ => return true,
        };
        own <= other + DISTANCE_TOLERANCE_PX
    }
}
