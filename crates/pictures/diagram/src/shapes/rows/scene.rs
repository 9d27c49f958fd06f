//! Puts the layers of a story in order. Arrows, texts and states come in small groups, and a group that is complete keeps its
//! shapes. So a step draws only the latest ones, however long the picture is.

use lightcone_sim::Session;
use lightcone_sim::order::Key;

use super::{RowPainter, clocks, feet};
use crate::base::classes::LayerKind;
use crate::base::ink::Ink;
use crate::base::scene::Scene;
use crate::base::view::{Flow, Frame};
use crate::content::cast::NEVER;
use crate::layout::Layout;
use crate::layout::cache::LayerInputs;
use crate::layout::rows::RowLayout;
use crate::layout::rows::pieces::{Owner, Text, Way};
use crate::shapes::draw::{Painter, selection};
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;
use crate::shapes::{axis, bands, cones, cut_lines, fog, heads, marks, worldlines};

/// The number of arrows or of texts in a layer.
const GROUP: usize = 12;

impl Layout {
    pub(crate) fn scene_of_rows(&self, rows: &RowLayout, session: &dyn Session, frame: &Frame) -> Scene {
        let related = self.related(session, frame.selected);
        let moment = Moment { related: related.as_deref(), ..self.moment(session, frame.now) };
        let painter = RowPainter { layout: self, rows, moment: &moment };

        let mut body = Painter::new(self, &moment, frame);
        body.now("episodes", &|pen| painter.ground(pen));
        if rows.rows.shows_states {
            for (index, &(from, y, span)) in rows.pieces.states.iter().enumerate() {
                body.group("states", index, (from, span.end), &|pen| painter.states(pen, y, span));
            }
        } else {
            body.messages(&painter);
        }
        body.texts(&painter);
        body.now(LayerKind::Now.name(), &|pen| painter.playhead(pen));

        let mut heads = Painter::new(self, &moment, frame);
        heads.now(LayerKind::Heads.name(), &|pen| {
            match self.view.flow {
                Flow::TopToBottom => feet::names(pen, self, session, frame.now),
                Flow::LeftToRight => heads::heads(pen, self, session, frame.now),
            }
            if self.ink.has(Ink::PLAYHEAD) && !self.is_board() && !self.shows_states() {
                feet::folded_count(pen, self, moment.trace, frame.now);
            }
            heads::hidden_lanes(pen, self, session);
            heads::left_out(pen, self, &self.unplaced(session, frame));
        });
        heads.layers.extend(self.state_of(session, frame));
        self.scene_of(&moment, heads.layers, body.layers)
    }
}

impl Painter<'_> {
    /// Adds a layer that shows from the first of two moments, and does not change after the second.
    fn group(
        &mut self,
        name: &'static str,
        index: usize,
        (first, last): (Key, Key),
        draw: &dyn Fn(&mut Pen),
    ) {
        if first <= self.moment.now {
            self.cached(
                name,
                index,
                LayerInputs { now: Some(self.moment.now.min(last)), selected: None },
                draw,
            );
        }
    }

    fn messages(&mut self, rows: &RowPainter<'_>) {
        let Painter { layout, moment, .. } = *self;
        let Layout { lanes, event_layout, .. } = layout;
        let unit = layout.view.text_px / 12.0;
        let chunks = layout.chunks_in((0.0, layout.present_end(moment.now)));
        self.now(LayerKind::Current.name(), &|pen| {
            rows.latest_event(pen);
            axis::lanes_ahead(pen, layout, moment);
        });
        self.now(LayerKind::Cones.name(), &|pen| {
            if let Some(related) = moment.related.filter(|it| !layout.is_marked(it.selected)) {
                cones::cones(pen, layout, moment.trace, related, moment.now);
            }
        });
        for chunk in chunks.clone() {
            self.still("bands", chunk, true, false, &|pen| {
                bands::draw(pen, moment, &layout.bands, event_layout, chunk)
            });
            self.still(LayerKind::Lanes.name(), chunk, true, false, &|pen| {
                let marked = (&layout.lane_spans[..], &layout.stales[..]);
                worldlines::chunk(pen, moment, (lanes, event_layout), marked, chunk, unit);
            });
        }
        self.glow();
        self.now("clocks", &|pen| {
            rows.bars(pen);
            clocks::draw(pen, layout, moment);
            cut_lines::recorded(pen, layout, moment);
            rows.meshes(pen);
        });
        if moment.trace.viewer().is_some() {
            self.now("fog", &|pen| fog::cover(pen, layout, moment));
        }

        let groups = rows.rows.pieces.strokes.chunks(GROUP).zip(event_layout.arrows.chunks(GROUP));
        for (index, (strokes, arrows)) in groups.enumerate() {
            let first = strokes.iter().fold(NEVER, |first, it| first.min(it.from));
            // A late message's first stub gets a cross if the message is lost.
            let ends =
                strokes.iter().map(|it| if matches!(it.way, Way::Leaves { .. }) { NEVER } else { it.from });
            let last = ends.fold(first, Key::max);
            self.group(LayerKind::Arrows.name(), index, (first, last), &|pen| {
                rows.arrows(pen, strokes, arrows)
            });
        }
        self.now(LayerKind::UnderWay.name(), &|pen| rows.in_flight(pen));
        for chunk in chunks {
            self.still("marks", chunk, true, false, &|pen| {
                marks::chunk(pen, moment, (lanes, event_layout, &layout.folds), &[], chunk, unit);
            });
        }
        self.now("faults", &|pen| rows.rings(pen));
        self.now("selection", &|pen| selection(pen, layout, moment));
    }

    fn texts(&mut self, rows: &RowPainter<'_>) {
        self.now("grounds", &|pen| rows.text_grounds(pen));
        let all = rows.rows.pieces.texts.iter().enumerate();
        let (sentences, labels): (Vec<_>, Vec<_>) =
            all.partition(|(_, it)| matches!(it.owner, Owner::Margin));
        for (kind, texts) in [(LayerKind::Labels, labels), (LayerKind::Headings, sentences)] {
            for (index, group) in texts.chunks(GROUP).enumerate() {
                let changes = |(_, it): &(usize, &Text)| [it.shown.start, it.shown.end];
                let changes = || group.iter().flat_map(changes).filter(|&at| at < NEVER);
                let moments = (changes().fold(NEVER, Key::min), changes().fold(Key::START, Key::max));
                self.group(kind.name(), index, moments, &|pen| rows.texts(pen, group));
            }
        }
        self.now("tallies", &|pen| rows.tallies(pen));
    }
}
