//! The pictures of state beside the nodes of a cluster.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::Form;
use lightcone_sim::sorted::Set;
use lightcone_sim::{NodeId, Session};

use crate::base::place::{Place, at};
use crate::base::scene::Anchor;
use crate::base::text::width;
use crate::base::view::View;
use crate::content::names::name_of;
use crate::content::state::cells::{Cell, call, cell};
use crate::content::state::contrast::compare;
use crate::content::state::survey::has_own_logs;
use crate::content::state::{LOG, chosen};
use crate::layout::geometry::Area;
use crate::layout::placer::nearby::Near;
use crate::layout::tail::cells::{GAP, LINE, PlacedPiece, arrange};
use crate::shapes::cluster::Painter;
use crate::shapes::pen::Pen;
use crate::shapes::state::signs::{Signs, extent};

/// The layouts to try in order, as (picture width in em, whether to show names, maximum number of pictures).
const FORMS: [(f64, bool, usize); 4] =
    [(13.0, true, usize::MAX), (8.0, true, usize::MAX), (8.0, false, 2), (6.0, false, 1)];

/// One picture in a node's block. `at` is the left edge and vertical centre of its pieces.
struct Line<'a> {
    name: &'a str,
    title: &'a str,
    placed: Vec<PlacedPiece>,
    at: (f64, f64),
}

/// The margin below the ring for state pictures, in px.
pub(super) fn margin(view: &View) -> f64 {
    let count = view.state.as_ref().map_or(usize::from(view.focus.is_some()), Vec::len);
    count.min(2) as f64 * LINE.0 * view.text_px
}

/// A node's named pictures, followed by the status of its latest call.
fn cells(session: &dyn Session, view: &View, node: NodeId, now: Key) -> Vec<(&'static str, Cell)> {
    let count = session.trace().node_count_until(node, now);
    let is_last = session.trace().last_event(now).is_some_and(|last| last.node == node);
    let base = count.saturating_sub(u32::from(is_last || view.focus.is_some())).max(1).min(count);
    let [own, before] = [count, base].map(|count| chosen(session, (node, count), view.named_state()));
    let pictures = own.iter().filter(|picture| !matches!(picture.form, Form::Span(_))).map(|picture| {
        let before = before.iter().find(|before| before.name == picture.name);
        (picture.name, cell(session, (node, now), picture, before))
    });
    pictures.chain(call(session, node, now).map(|call| ("", call))).collect()
}

impl Painter<'_> {
    pub(super) fn state(&mut self, pen: &mut Pen) {
        if margin(self.view) == 0.0 || self.places.are_dots {
            return;
        }
        let nodes = self.places.nodes.clone();
        let mut all: Vec<_> =
            nodes.iter().map(|&(node, _)| cells(self.session, self.view, node, self.frame.now)).collect();
        let names: Set<&str> = all.iter().flatten().map(|&(name, _)| name).collect();
        for &name in names.iter().filter(|&&name| name != LOG || !has_own_logs(self.session)) {
            let cells = nodes
                .iter()
                .zip(&mut all)
                .filter_map(|(&(node, _), own)| Some((node, &mut own.iter_mut().find(|it| it.0 == name)?.1)));
            compare(self.session, self.frame.now, name, &mut cells.collect::<Vec<_>>());
        }

        for ((node, place), mut cells) in nodes.into_iter().zip(all) {
            // The node's queue is drawn already.
            if self.view.state.is_none() && self.queue(node).is_some() {
                cells.retain(|(name, _)| !matches!(*name, "queue" | "workers"));
            }
            let found = FORMS.iter().filter(|_| !cells.is_empty()).find_map(|&form| {
                let (lines, size) = stack_pictures(&cells, form);
                Some((lines, self.occupancy_for((node, place), size)?))
            });
            for (name, _) in &cells[found.as_ref().map_or(0, |(lines, _)| lines.len())..] {
                let name = if name.is_empty() { "call" } else { name };
                self.left_out.push(format!("{}'s {name}", name_of(self.session.scenario(), node)));
            }
            let Some((lines, area)) = found else { continue };

            self.occupancy.take(area.padded(self.view.text_px * 0.4, 0.0));
            self.tie(pen, (node, place), area, "tie");
            let mut signs = Signs::new((area.x - area.half.0, area.y - area.half.1), self.view.text_px);
            signs.begin(format!("{node}-state"));
            for line in lines {
                if !line.name.is_empty() {
                    signs.text("state-heading", (0.0, line.at.1), Anchor::Start, line.name);
                }
                signs.cell(line.at, &line.placed, line.title);
            }
            pen.shapes.extend(signs.shapes());
        }
    }

    /// Draws a connector from a node to its pictures, since they may be close to another node too.
    pub(super) fn tie(
        &self,
        pen: &mut Pen,
        (node, place): (NodeId, Place),
        Area { x, y, half, .. }: Area,
        key: &str,
    ) {
        let end = at(place.along.clamp(x - half.0, x + half.0), place.across.clamp(y - half.1, y + half.1));
        let way = (end.along - place.along, end.across - place.across);
        let part = (self.places.edge(node, way) / way.0.hypot(way.1).max(1.0)).min(1.0);
        pen.line(
            format!("{node}-{key}"),
            "state-tie",
            at(place.along + way.0 * part, place.across + way.1 * part),
            end,
        );
    }

    /// Finds a free area of the given size (in em) beside a node, preferably outside the ring.
    pub(super) fn occupancy_for(
        &self,
        (node, place): (NodeId, Place),
        (wide, high): (f64, f64),
    ) -> Option<Area> {
        let text = self.view.text_px;
        let out = if place.along < self.places.centre.along - 1.0 { -1.0 } else { 1.0 };
        let mark = self.area_of((node, place)).padded(text * 0.4, text * 0.1);
        let near = Near { steps: 5, ..Near::optional(mark, (out, 0.0), text) };
        Some(self.occupancy.near(&near, (wide * text / 2.0, high * text / 2.0))?.0)
    }
}

/// Stacks pictures vertically. Also returns the total (width, height) in em.
fn stack_pictures<'a>(
    cells: &'a [(&'static str, Cell)],
    (room, named, most): (f64, bool, usize),
) -> (Vec<Line<'a>>, (f64, f64)) {
    let (mut lines, mut size) = (Vec::new(), (0.0, 0.0));
    for (name, cell) in cells.iter().take(most) {
        let name = if named { *name } else { "" };
        let placed = arrange(&[cell], (room, 2.0 * LINE.0), false).cells.remove(0);
        let (wide, half) = extent(&placed);
        let (x, half) = (if name.is_empty() { 0.0 } else { width(name, 1.0) + GAP }, half + 0.2);
        lines.push(Line { name, title: &cell.title, placed, at: (x, size.1 + half) });
        size = (f64::max(size.0, x + wide), size.1 + 2.0 * half);
    }
    (lines, size)
}
