//! The marks that cover a stretch of time: the bars of timers, calls and lasting states, and the band of a phase in which all tell all.
//! Lengths are in em.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::skew::Skew;

use super::labels::{Spot, half_size};
use super::pass::Pass;
use super::pieces::{Bar, MeshBand, Owner};
use super::row::DOT;
use crate::base::scene::Target;
use crate::base::text::{BOLD, wrap_evenly};
use crate::content::cast::{NEVER, key_of};
use crate::content::excerpt::Mesh;
use crate::layout::geometry::Area;

/// The distance by which a band reaches beyond its lanes and its label.
const OVERHANG: f64 = 0.5;
/// The width of a band's label where time runs across.
const LABEL_ACROSS: f64 = 5.5;

impl Pass<'_> {
    /// Adds a band below all that is drawn. Later events lie below it.
    pub(super) fn add_mesh(&mut self, from: Key, mesh: &Mesh) {
        let lanes = mesh.nodes.iter().map(|&node| (self.across.x(node), 0.0));
        let lanes = Area::enclosing(lanes.map(Area::point));
        let room = if self.across.is_down { 2.0 * lanes.half.0 } else { LABEL_ACROSS };
        let lines = wrap_evenly(&mesh.words, BOLD, room.max(LABEL_ACROSS));
        let half = half_size(&lines);
        let half = if self.across.is_down { half } else { (half.1, half.0) };

        let top = self.taken.floor().max(self.row) + OVERHANG / 2.0;
        let label = Area::upright(lanes.x, top + OVERHANG + half.1, half.0, half.1);
        let spot = Spot::centred(label, &lines, self.across.is_down);
        self.write(&spot, "label in-story", Owner::Margin, mesh.begins.min(from));
        let area = Area { half: (lanes.half.0, half.1), ..label }.padded(OVERHANG, OVERHANG);
        self.pieces.meshes.push(MeshBand {
            area,
            label: label.padded(0.2, 0.1),
            messages: mesh.messages.clone(),
            from: mesh.begins.min(from),
        });
        self.row = area.y + area.half.1 + DOT;
        self.pieces.rows.push((from, self.row));
    }

    /// Adds the bars of deciding timers, of lasting states, and of calls that overlap or stall.
    pub(super) fn add_bars(&mut self) {
        let trace = self.trace();
        let row = |id: EventId| self.pieces.events.get(&id).copied();
        // If an event is not drawn, a bar begins or ends at the next row.
        let row_near = |id: EventId| {
            let later = || self.pieces.rows.iter().find(|(at, _)| *at >= key_of(trace, id)).map(|&(_, y)| y);
            row(id).or_else(later).unwrap_or(self.pieces.length)
        };
        let bar = |class, (begin, end): (EventId, Option<EventId>), from, title| Bar {
            class,
            x: self.across.x(begin.node),
            top: row_near(begin),
            bottom: end.map_or(self.pieces.length, row_near),
            from,
            target: None,
            title,
        };

        let mut bars = Vec::new();
        for wait in self.excerpt.waits.iter().filter(|wait| row(wait.end).is_some()) {
            let from = key_of(trace, wait.end);
            let is_wrong = Skew::of(trace, wait.set.node, from).is_some_and(Skew::drifts);
            let class = if is_wrong { "timer-bar wrong-clock" } else { "timer-bar" };
            bars.push(bar(class, (wait.set, Some(wait.end)), from, wait.wordings[0].clone()));
        }
        for span in &self.excerpt.lasting {
            bars.push(bar(
                "state-span",
                (span.begin, span.end),
                key_of(trace, span.begin),
                span.words.clone(),
            ));
        }

        let calls = self.excerpt.calls.iter().map(|call| {
            let own = bar("op", (call.begin, call.end), key_of(trace, call.begin), call.words.clone());
            (Bar { target: Some(Target::Op(call.id)), ..own }, call.stalls)
        });
        let calls: Vec<(Bar, Option<Key>)> = calls.filter(|(call, _)| call.top < call.bottom).collect();
        for (call, stalls) in &calls {
            let others = calls.iter().map(|(other, _)| other).filter(|other| other.x != call.x);
            let overlapping = others.filter(|other| other.top < call.bottom && call.top < other.bottom);
            let from =
                overlapping.map(|other| other.from.max(call.from)).chain(*stalls).fold(NEVER, Key::min);
            bars.extend((from < NEVER).then(|| Bar { from, ..call.clone() }));
        }
        self.pieces.bars = bars.into_iter().flat_map(|bar| self.interrupted(bar)).collect();
    }

    /// The parts of a bar between the sentences that lie across the lanes.
    fn interrupted(&self, mut bar: Bar) -> Vec<Bar> {
        let mut parts = Vec::new();
        for (_, ground) in self.pieces.grounds.iter().filter(|(shown, _)| shown.end == NEVER) {
            if bar.top < ground.y && ground.y < bar.bottom {
                parts.push(Bar { bottom: ground.y - ground.half.1, ..bar.clone() });
                bar.top = ground.y + ground.half.1;
            }
        }
        parts.push(bar);
        parts.retain(|part| part.bottom - part.top > DOT);
        parts
    }
}
