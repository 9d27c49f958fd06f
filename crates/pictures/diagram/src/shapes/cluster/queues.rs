//! The queue beside a server: a box for each request that waits, and a dot for each busy worker.

use lightcone_sim::NodeId;
use lightcone_sim::protocol::numbers::Reading;

use crate::base::classes::Class;
use crate::base::place::{PlacedText, at};
use crate::base::scene::Target;
use crate::base::text::{bold_width, grouped};
use crate::content::names::name_of;
use crate::layout::geometry::Area;
use crate::shapes::cluster::Painter;
use crate::shapes::pen::Pen;

/// The maximum number of queue slots and of workers drawn. The label has the exact counts.
const MAX_DRAWN_SLOTS: usize = 10;
const MAX_DRAWN_WORKERS: usize = 4;

/// The width of a queue slot and of a worker, in em.
const SLOT_WIDTH_EM: f64 = 0.6;
const WORKER_WIDTH_EM: f64 = 0.85;

impl Painter<'_> {
    /// A node's (queue depth, busy workers). `None` if it is down or has no queue.
    pub(super) fn queue(&self, node: NodeId) -> Option<(usize, usize)> {
        self.session.trace().status(node, self.frame.now)?;
        let gauges = self.session.simulation().gauges(node, self.frame.now);
        let level = |name: &str| match gauges.iter().find(|gauge| gauge.name == name)?.reading {
            Reading::Level(level) => Some(level as usize),
            _ => None,
        };
        Some((level("depth")?, level("busy workers").unwrap_or(0)))
    }

    /// Draws each queue, with a label if there is room. The size is fixed, so that a queue does not move as it fills.
    pub(super) fn queues(&mut self, pen: &mut Pen) {
        let text = self.view.text_px;
        let wide = MAX_DRAWN_SLOTS as f64 * SLOT_WIDTH_EM + MAX_DRAWN_WORKERS as f64 * WORKER_WIDTH_EM + 0.3;
        for (node, place) in self.places.nodes.clone() {
            let Some(queue) = (!self.places.are_dots).then(|| self.queue(node)).flatten() else { continue };
            let found =
                [2.4, 1.1].into_iter().find_map(|high| self.occupancy_for((node, place), (wide, high)));
            let Some(area) = found else {
                self.left_out.push(self.queue_words(node, queue));
                continue;
            };
            self.occupancy.take(area);
            self.tie(pen, (node, place), area, "queue-tie");
            self.boxes(pen, node, area, queue);
            if area.half.1 > text {
                let whole = format!("{} wait, {} busy", grouped(queue.0), queue.1);
                let fits = bold_width(&whole, text) <= wide * text;
                let content = if fits { whole } else { format!("{} wait", grouped(queue.0)) };
                let (x, y) = (area.x - area.half.0, area.y + text);
                let words = PlacedText { x, y, ..PlacedText::unplaced(content, text, true) };
                pen.words(format!("{node}-queue-text"), "state-text", &words).target(Target::Lane(node));
            }
        }
    }

    fn boxes(&self, pen: &mut Pen, node: NodeId, area: Area, (depth, busy): (usize, usize)) {
        let text = self.view.text_px;
        let (left, top) = (area.x - area.half.0, area.y - area.half.1);
        let head = left + MAX_DRAWN_SLOTS as f64 * SLOT_WIDTH_EM * text;
        pen.rect(format!("{node}-queue"), Class::Queue, at(left, top), at(head, top + text * 1.1), 2.0)
            .target(Target::Lane(node))
            .title(self.queue_words(node, (depth, busy)));
        let class = if depth > MAX_DRAWN_SLOTS { "queued long" } else { "queued" };
        for index in 0..depth.min(MAX_DRAWN_SLOTS) {
            let right = head - index as f64 * SLOT_WIDTH_EM * text;
            let (one, other) =
                (at(right - SLOT_WIDTH_EM * text + 1.0, top + 2.0), at(right - 1.0, top + text * 1.1 - 2.0));
            pen.rect(format!("{node}-queued-{index}"), class, one, other, 1.0);
        }
        for worker in 0..busy.min(MAX_DRAWN_WORKERS) {
            let centre = at(head + (worker as f64 + 0.8) * WORKER_WIDTH_EM * text, top + text * 0.55);
            pen.circle(format!("{node}-worker-{worker}"), "stay-works", centre, text * 0.35);
        }
    }

    fn queue_words(&self, node: NodeId, (depth, busy): (usize, usize)) -> String {
        format!("{}: {depth} in the queue, {busy} being worked on", name_of(self.session.scenario(), node))
    }

    pub(super) fn queues_in_words(&self) -> impl Iterator<Item = String> + '_ {
        let nodes = self.places.nodes.iter().filter(|_| !self.places.are_dots);
        nodes.filter_map(|&(node, _)| Some(self.queue_words(node, self.queue(node)?)))
    }
}
