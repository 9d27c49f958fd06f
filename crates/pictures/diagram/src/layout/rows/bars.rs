//! The marks that cover a stretch of time: the bars of timers and calls, and the band of a phase in which all tell all.
//! Lengths are in em.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;

use super::labels::{Spot, half_size};
use super::pass::Pass;
use super::pieces::{Bar, MeshBand, Owner};
use super::row::DOT;
use crate::base::text::{BOLD, wrap_evenly};
use crate::content::cast::key_of;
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
        self.write(&spot, "label in-story", Owner::Margin, from);
        let area = Area { half: (lanes.half.0, half.1), ..label }.padded(OVERHANG, OVERHANG);
        self.pieces.meshes.push(MeshBand {
            area,
            label: label.padded(0.2, 0.1),
            message: mesh.messages[0],
            from,
        });
        self.row = area.y + area.half.1 + DOT;
        self.pieces.rows.push((from, self.row));
    }

    /// Adds the bars of deciding timers, and of calls that overlap.
    pub(super) fn add_bars(&mut self) {
        let trace = self.trace();
        let row = |id: EventId| self.pieces.events.get(&id).copied();
        let mut bars = Vec::new();
        for wait in &self.excerpt.waits {
            let (x, from) = (self.across.x(wait.set.node), key_of(trace, wait.end));
            // If the timer was set in a folded part, the bar begins at that part's line.
            let after_set = self.pieces.rows.iter().find(|(at, _)| *at >= key_of(trace, wait.set));
            let top = row(wait.set).or(after_set.map(|&(_, y)| y)).unwrap_or(0.0);
            bars.extend(row(wait.end).map(|bottom| Bar { class: "timer-bar", x, top, bottom, from }));
        }

        let calls = self.excerpt.events().filter_map(|id| {
            let calls = &trace.lane(id.node)?.ops;
            let call = calls.get(calls.binary_search_by_key(&id.index, |call| call.invoked).ok()?)?;
            let bottom = row(EventId { index: call.returned?, ..id })?;
            Some(Bar {
                class: "op",
                x: self.across.x(id.node),
                top: row(id)?,
                bottom,
                from: key_of(trace, id),
            })
        });
        let calls: Vec<Bar> = calls.filter(|call| call.top < call.bottom).collect();
        let overlaps = |one: &&Bar| {
            calls.iter().any(|other| other.x != one.x && other.top < one.bottom && one.top < other.bottom)
        };
        bars.extend(calls.iter().filter(overlaps).cloned());
        self.pieces.bars = bars.into_iter().flat_map(|bar| self.interrupted(bar)).collect();
    }

    /// The parts of a bar between the sentences that lie across the lanes.
    fn interrupted(&self, mut bar: Bar) -> Vec<Bar> {
        let mut parts = Vec::new();
        for (_, ground) in &self.pieces.grounds {
            if bar.top < ground.y && ground.y < bar.bottom {
                parts.push(Bar { bottom: ground.y - ground.half.1, ..bar });
                bar.top = ground.y + ground.half.1;
            }
        }
        parts.push(bar);
        parts.retain(|part| part.bottom - part.top > DOT);
        parts
    }
}
