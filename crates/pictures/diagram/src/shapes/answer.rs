//! Draws the `Answer` to a reader's question about the run: writes its text at the lanes' ends, and highlights its
//! events and messages.

use std::rc::Rc;

use lightcone_sim::Session;
use lightcone_sim::ask::{Answer, LaneAnswer, Tone};
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;

use crate::base::classes::{Class, LayerKind};
use crate::base::place::{PlacedText, at};
use crate::base::scene::{Layer, Scene, Shape, Target};
use crate::base::text::{BOLD, LEADING, widest, wrap_bold};
use crate::base::view::{Flow, Selected};
use crate::content::names::name_of;
use crate::layout::Layout;
use crate::layout::tail::EDGE;
use crate::shapes::arrows::{self, Style};
use crate::shapes::moment::Moment;
use crate::shapes::pen::{CROSS, Pen};

const TICK: &str = "m-6 0l4 5l8 -10";

/// The room for a row's sign, in em.
const SIGN_WIDTH_EM: f64 = 1.3;

/// The words of one lane, or of several lanes with the same answer. Lengths are in px.
struct Row<'a> {
    answer: &'a LaneAnswer,
    lines: Vec<String>,
    /// The number of `lines` that have room.
    shown: usize,
    left: f64,
    middle: f64,
}

impl Layout {
    /// Adds `answer` to a scene of this layout, whose view must come from [`View::asking`](crate::View::asking).
    pub fn draw_answer(&self, session: &dyn Session, answer: &Answer, now: Key, scene: &mut Scene) {
        let shapes = Rc::new(self.lights(session, answer, now, scene));
        let below_arrows = scene.layers.iter().position(|layer| layer.is(LayerKind::Arrows));
        scene
            .layers
            .insert(below_arrows.unwrap_or(scene.layers.len()), Layer { name: "answer", chunk: 0, shapes });

        self.draw_order(session, answer, now, &mut scene.layers);

        if let Some(tail) =
            scene.heads.last_mut().filter(|it| it.is(LayerKind::Tail) && self.view.has_room_for_answer())
        {
            Rc::make_mut(&mut tail.shapes).extend(self.answers_at_lanes(session, answer));
        }
    }

    /// A wide stroke under each of the answer's arrows, and a disc under each of its events. Adds folded arrows.
    fn lights(&self, session: &dyn Session, answer: &Answer, now: Key, scene: &Scene) -> Vec<Shape> {
        let moment = self.moment(session, now);
        let mut pen = Pen::new(self.view.flow);
        let drawn_as = |&id| self.event_layout.arrow(moment.trace, id).map_or(id, |arrow| arrow.id);
        for &id in answer.messages.iter().map(drawn_as).collect::<Set<_>>().iter() {
            let unfolded = self.folded_arrow(&moment, id);
            let drawn = scene.layers.iter().flat_map(|layer| layer.shapes.iter());
            let shaft = drawn
                .chain(&unfolded)
                .find(|shape| shape.target == Some(Target::Message(id)) && shape.has(Class::Arrow));

            pen.shapes.extend(shaft.map(|shaft| Shape {
                key: format!("{id}-lit"),
                class: "answer-way".to_owned(),
                title: None,
                ..shaft.clone()
            }));
            pen.shapes.extend(unfolded);
        }

        let is_folded = |&id| self.is_story() && !self.draws(moment.trace, Selected::Event(id));
        for id in answer.events.iter().filter(|&id| moment.shows_event(*id) && !is_folded(id)) {
            if let Some((x, y)) = self.event_at(*id) {
                pen.circle(
                    id.to_string(),
                    "answer-event",
                    self.view.flow.place(x, y),
                    0.8 * self.view.text_px,
                );
            }
        }
        pen.shapes
    }

    fn folded_arrow(&self, moment: &Moment<'_>, id: MsgId) -> Vec<Shape> {
        let mut pen = Pen::new(self.view.flow);
        if let Some(arrow) = self.event_layout.arrow(moment.trace, id).filter(|it| it.folded && !it.hidden)
            && !moment.is_under_way(arrow)
            && moment.shows(arrow.over)
        {
            arrows::whole(&mut pen, moment, &self.lanes, arrow, Style::plain(self.view.text_px / 12.0));
        }
        pen.shapes
    }

    fn answers_at_lanes(&self, session: &dyn Session, answer: &Answer) -> Vec<Shape> {
        let em = self.view.text_px;
        let (left, top) = self.view.flow.xy(at(self.gutter + self.tail.top, 0.0));
        let line = |text: &str, x: f64, y: f64| PlacedText {
            x: left + x,
            y: top + y,
            ..PlacedText::unplaced(text, em, true)
        };
        let mut pen = Pen::new(Flow::LeftToRight);
        pen.words("answer", "answer-title", &line(&answer.title, EDGE * em, 1.2 * em));

        let lanes =
            self.lanes.shown().iter().filter_map(|&node| answer.lanes.iter().find(|it| it.node == node));
        let rows = match self.view.flow {
            Flow::LeftToRight => self.rows_beside(lanes.collect()),
            _ if self.gap_for_answers().is_some() => lanes.map(|answer| self.row_at_foot(answer)).collect(),
            Flow::TopToBottom => self.rows_below(session, lanes.collect()),
        };
        for Row { answer, mut lines, shown, left: x, middle } in rows {
            if shown < lines.len() {
                lines.truncate(shown);
                lines[shown - 1].push('…');
            }

            let first = middle - (shown - 1) as f64 * LEADING * em / 2.0;
            let (tone, glyph) = match answer.tone {
                Tone::Done => ("done", Some(TICK)),
                Tone::Failed => ("failed", Some(CROSS)),
                Tone::Open => ("unsettled", None),
                _ => ("neutral", None),
            };
            let key = format!("{}-sign", answer.node);
            let place = at(left + x + 0.4 * em, top + first);
            if let Some(glyph) = glyph {
                let way = pen.way().glyph(place, glyph, em / 17.0);
                pen.path(key, format!("answer-sign {tone}"), way);
            } else if answer.tone == Tone::Open {
                pen.circle(key, "answer-sign", place, 0.25 * em);
            }

            for (number, text) in lines.iter().enumerate() {
                let words = line(text, x + SIGN_WIDTH_EM * em, first + (0.36 + LEADING * number as f64) * em);
                pen.words(format!("{}-answer~{number}", answer.node), format!("answer-text {tone}"), &words)
                    .title(format!("{}: {}", name_of(session.scenario(), answer.node), answer.text));
            }
        }
        pen.shapes
    }

    /// Centres each row on its lane. Of two rows that would overlap, the longer one is cut.
    fn rows_beside<'a>(&self, lanes: Vec<&'a LaneAnswer>) -> Vec<Row<'a>> {
        let row = |answer: &'a LaneAnswer| Row {
            middle: self.lanes.across(answer.node).unwrap_or_default(),
            ..self.row(answer, &answer.text, self.tail.size)
        };
        let mut rows: Vec<Row<'_>> = lanes.into_iter().map(row).collect();

        for next in 1..rows.len() {
            let most =
                (2.0 * (rows[next].middle - rows[next - 1].middle) / (LEADING * self.view.text_px)) as usize;
            cut_to(&mut rows[next - 1..=next], most);
        }
        rows
    }

    /// Centres a row below its lane.
    fn row_at_foot<'a>(&self, answer: &'a LaneAnswer) -> Row<'a> {
        let em = self.view.text_px;
        let row = self.row(answer, &answer.text, self.lanes.gap + 1.5 * EDGE * em);
        let shown = row.shown.min(((self.tail.size - self.tail.top) / (LEADING * em)) as usize).max(1);
        let wide = (widest(&row.lines) * BOLD + SIGN_WIDTH_EM) * em;
        let left = self.lanes.across(answer.node).unwrap_or_default() - wide / 2.0;
        Row { shown, left, middle: (0.25 + shown as f64 * LEADING / 2.0) * em, ..row }
    }

    /// Lists the answers, each after the names of all lanes that have it.
    fn rows_below<'a>(&self, session: &dyn Session, mut lanes: Vec<&'a LaneAnswer>) -> Vec<Row<'a>> {
        let mut rows = Vec::new();
        while let Some(&first) = lanes.first() {
            let alike = lanes.extract_if(.., |it| it.text == first.text);
            let names: Vec<String> = alike.map(|it| name_of(session.scenario(), it.node)).collect();
            let room = self.lanes.size.min(self.space.across_px.max(24.0 * self.view.text_px));
            rows.push(self.row(first, &format!("{}: {}", names.join(", "), first.text), room));
        }

        let leading = LEADING * self.view.text_px;
        let mut top = 1.4 * leading;
        cut_to(&mut rows, ((self.tail.size - self.tail.top - top) / leading) as usize);
        for row in &mut rows {
            row.middle = top + row.shown as f64 * leading / 2.0;
            top += row.shown as f64 * leading;
        }
        rows
    }

    fn row<'a>(&self, answer: &'a LaneAnswer, text: &str, room: f64) -> Row<'a> {
        let em = self.view.text_px;
        let lines = wrap_bold(text, em, room - (2.0 * EDGE + SIGN_WIDTH_EM) * em);
        Row { answer, shown: lines.len().max(1), lines, left: EDGE * em, middle: 0.0 }
    }
}

/// Shortens the longest rows until all together have `most` lines. Each keeps one.
fn cut_to(rows: &mut [Row<'_>], most: usize) {
    for _ in most.max(rows.len())..rows.iter().map(|row| row.shown).sum() {
        if let Some(longest) = rows.iter_mut().max_by_key(|row| row.shown) {
            longest.shown -= 1;
        }
    }
}
