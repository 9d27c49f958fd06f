//! Draws the nodes of the cluster view: name, role, epoch, fault state, and a ring around the node that acted last.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::{Status, Weight};
use lightcone_sim::{NodeId, Session};

use crate::base::classes::Class;
use crate::base::palette::hue_in;
use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::{Anchor, Shape, Target};
use crate::base::text::{BOLD, bold_width, shorten, width};
use crate::base::view::Selected;
use crate::content::names::{abbreviation, name_of};
use crate::content::stale::has_ordered_epoch;
use crate::content::status::{Condition, clock_error, clock_label, condition};
use crate::layout::geometry::Area;
use crate::layout::placer::nearby::Near;
use crate::shapes::cluster::Painter;
use crate::shapes::pen::{CROSS, PAUSE, Pen};

struct Summary {
    name: String,
    status: Option<Status>,
    condition: Condition,
    /// Empty for an accurate clock.
    clock_error: String,
}

/// A text in or beside a node.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NodeText {
    Name,
    /// The name beside a node that has room for only a part of it.
    WholeName,
    Role,
    Epoch,
    Condition,
    Clock,
}

impl NodeText {
    fn key_and_class(self) -> (&'static str, &'static str) {
        match self {
            NodeText::Name => ("name", "node-name"),
            NodeText::WholeName => ("whole-name", "state-name"),
            NodeText::Role => ("role", "node-role"),
            NodeText::Epoch => ("epoch", "node-epoch"),
            NodeText::Condition => ("condition", "node-condition"),
            NodeText::Clock => ("clock", "node-condition"),
        }
    }
}

/// The amount of text that fits inside a server.
#[derive(Clone, Copy, PartialEq, Eq)]
enum DetailLevel {
    Name,
    /// The name, and one line for role and epoch.
    Role,
    /// Name, role and epoch on separate lines.
    All,
}

impl Summary {
    fn is_down(&self) -> bool {
        self.status.is_none()
    }
}

impl Painter<'_> {
    fn summary(&self, node: NodeId) -> Summary {
        let (trace, now) = (self.session.trace(), self.frame.now);
        Summary {
            name: name_of(self.session.scenario(), node),
            status: trace.status(node, now),
            condition: match condition(trace, node, now) {
                Condition::Healthy if trace.node_count_until(node, now) == 0 => Condition::NotStarted,
                Condition::Healthy if is_stale(self.session, node, now) => Condition::Stale,
                condition => condition,
            },
            clock_error: clock_error(trace, node, now),
        }
    }

    pub(super) fn nodes(&mut self, pen: &mut Pen) {
        let last = self.session.trace().last_event(self.frame.now);
        let nodes = self.places.nodes.clone();
        let summaries: Vec<Summary> = nodes.iter().map(|&(node, _)| self.summary(node)).collect();
        for (&(node, place), summary) in nodes.iter().zip(&summaries) {
            self.node(pen, node, place, summary, last);
        }

        // Place the labels of clocks and roles in a second pass, so that names and faults get the best positions.
        for (&own, summary) in nodes.iter().zip(&summaries) {
            if !own.0.is_client() && self.places.are_dots {
                self.left_out.push(self.title(summary));
                continue;
            }
            // Drop the word "clock" if space is short.
            let label = clock_label(&summary.clock_error);
            let is_long = bold_width(&label, self.view.text_px) > self.places.radius * 3.4;
            let clock = if is_long { &summary.clock_error } else { &label };
            self.beside(pen, own, NodeText::Clock, clock, summary);
            if let Some(status) =
                summary.status.filter(|_| !own.0.is_client() && self.room() == DetailLevel::Name)
            {
                self.beside(pen, own, NodeText::Role, &self.session.role_words(status), summary);
            }
        }
    }

    /// The square around a node and its rings.
    pub(super) fn area_of(&self, (node, place): (NodeId, Place)) -> Area {
        let half =
            if node.is_client() { self.places.client } else { (self.places.radius, self.places.radius) };
        let rings = if self.has_violated(node) { 10.0 } else { 2.0 };
        Area::upright(place.along, place.across, half.0 + rings, half.1 + rings)
    }

    fn node(&mut self, pen: &mut Pen, node: NodeId, place: Place, summary: &Summary, last: Option<EventId>) {
        let mut ring = |class: &str, more: f64| {
            self.outline(pen, (node, place), format!("{node}-{class}"), class.to_owned(), more)
                .target(Target::Lane(node));
        };
        if matches!(self.frame.selected, Some(Selected::Event(event)) if event.node == node) {
            ring("node-selected", 7.0);
        }
        if last.is_some_and(|last| last.node == node) {
            ring("node-acting", 4.0);
        }
        if self.has_violated(node) {
            ring(Class::Violation.name(), 10.0);
        }
        let weight = match summary.status.map(|status| status.weight) {
            Some(Weight::Thick) => "thick",
            Some(Weight::Dashed) => "dashed",
            Some(Weight::Thin) => "thin",
            None => "down",
        };
        let still = if summary.condition == Condition::Paused { " still" } else { "" };
        let epoch = hue_in(self.session, summary.status.and_then(|status| status.epoch));
        let client = if node.is_client() { " client" } else { "" };
        self.outline(
            pen,
            (node, place),
            node.to_string(),
            format!("{} {weight}{still}{client}", Class::Node),
            0.0,
        )
        .hue(epoch)
        .target(Target::Lane(node))
        .title(self.title(summary));
        if summary.condition == Condition::Stale {
            self.outline(pen, (node, place), format!("{node}-stale"), "node-stale".to_owned(), 0.0)
                .target(Target::Lane(node));
        }
        if node.is_client() || !self.places.are_dots {
            let first = pen.shapes.len();
            self.inside(pen, node, place, summary, epoch);
            let name = pen.shapes.get(first).and_then(Shape::words);
            if name.is_none_or(|name| name.content.replace(' ', "") != summary.name.replace(' ', "")) {
                self.beside(pen, (node, place), NodeText::WholeName, &summary.name, summary);
            }
            self.beside(pen, (node, place), NodeText::Condition, summary.condition.words(), summary);
        }
    }

    /// Draws a node's outline, enlarged by `more` px.
    fn outline<'a>(
        &self,
        pen: &'a mut Pen,
        (node, place): (NodeId, Place),
        key: String,
        class: String,
        more: f64,
    ) -> &'a mut Shape {
        if node.is_client() {
            let (width, height) = (self.places.client.0 + more, self.places.client.1 + more);
            let (one, other) = (
                at(place.along - width, place.across - height),
                at(place.along + width, place.across + height),
            );
            pen.rect(key, class, one, other, 6.0)
        } else {
            pen.circle(key, class, place, self.places.radius + more)
        }
    }

    fn inside(&self, pen: &mut Pen, node: NodeId, place: Place, summary: &Summary, epoch: Option<u8>) {
        let (text, radius) = (self.view.text_px, self.places.radius);
        let mut put = |part: NodeText, contents: &[&str], down: f64, size: f64| {
            let chord = (radius * radius - (down.abs() + size * 0.3).powi(2)).max(0.0).sqrt();
            let room = 2.0 * if node.is_client() { self.places.client.0 } else { chord } - text * 0.3;
            // Shrink a long name before truncating it.
            let is_long = part == NodeText::Name && bold_width(contents[0], size) > room;
            let size = if is_long { text } else { size };
            let fits = |content: &&&str| {
                width(content, size * if part == NodeText::Role { 1.0 } else { BOLD }) <= room
            };
            let whole = contents.iter().find(fits).map(|content| (*content).to_owned());
            let Some(content) = whole.or_else(|| shorten(contents.last()?, size * BOLD, room)) else {
                return;
            };
            let (x, y) = (place.along, place.across + down + size * 0.36);
            let words =
                PlacedText { x, y, anchor: Anchor::Middle, ..PlacedText::unplaced(content, size, false) };
            let epoch = if part == NodeText::Name { None } else { epoch };
            let (key, class) = part.key_and_class();
            pen.words(format!("{node}-{key}"), class, &words).hue(epoch).target(Target::Lane(node));
        };
        let size = self.room();
        if node.is_client() || size == DetailLevel::Name {
            return put(
                NodeText::Name,
                &[&summary.name],
                0.0,
                text * if node.is_client() { 1.1 } else { 1.25 },
            );
        }
        let up = if size == DetailLevel::All { (-1.05, 1.4) } else { (-0.75, 1.25) };
        put(NodeText::Name, &[&summary.name, &summary.name.replace(' ', "")], text * up.0, text * up.1);
        if let Some(status) = summary.status {
            let short = abbreviation(status.role);
            let epoch =
                status.epoch.map(|epoch| self.session.simulation().epoch_name(epoch)).unwrap_or_default();
            if size == DetailLevel::All {
                put(NodeText::Role, &[status.role, &short], text * 0.4, text);
                put(NodeText::Epoch, &[&epoch], text * 1.7, text * 1.05);
            } else {
                let both = [short.as_str(), " ", &epoch].concat();
                put(
                    NodeText::Role,
                    &[&self.session.role_words(status), both.trim_end(), &short],
                    text * 0.65,
                    text,
                );
            }
        }
        let mark = at(place.along, place.across + text * 0.9);
        if summary.is_down() {
            let way = pen.way().glyph(mark, CROSS, self.unit() * 1.3);
            pen.path(format!("{node}-cross"), Class::Crash, way).target(Target::Lane(node));
        } else if summary.condition == Condition::Paused {
            let mark = at(place.along + radius * 0.72, place.across - radius * 0.72);
            pen.circle(format!("{node}-held"), Class::HeldGround, mark, 9.0 * self.unit())
                .target(Target::Lane(node));
            let way = pen.way().glyph(mark, PAUSE, self.unit() * 1.3);
            pen.path(format!("{node}-bars"), Class::HeldBars, way).target(Target::Lane(node));
        }
    }

    fn room(&self) -> DetailLevel {
        match self.places.radius / self.view.text_px {
            size if size >= 2.7 => DetailLevel::All,
            size if size >= 1.8 => DetailLevel::Role,
            _ => DetailLevel::Name,
        }
    }

    /// Writes a text below a node. If the nodes are so small that only their names fit inside, writes it outside the
    /// ring instead.
    fn beside(
        &mut self,
        pen: &mut Pen,
        own: (NodeId, Place),
        part: NodeText,
        content: &str,
        summary: &Summary,
    ) {
        if content.is_empty() {
            return;
        }
        let (node, place) = own;
        let text = self.view.text_px;
        let (key, class) = part.key_and_class();
        let is_role = part == NodeText::Role;
        let outward = (place.along - self.places.centre.along, place.across - self.places.centre.across);
        let toward = if self.room() == DetailLevel::Name { outward } else { (0.0, 1.0) };
        let near = if is_role { Near::optional } else { Near::required }(self.area_of(own), toward, text);
        let Some(mut label) = self.occupancy.label(near, &PlacedText::unplaced(content, text, !is_role))
        else {
            return self.left_out.push(format!("{} {content}", summary.name));
        };

        let is_rival =
            |&other: &(NodeId, Place)| other.0 != node && self.area_of(other).distance_to(&label.area) < text;
        let has_rival = self.places.nodes.iter().any(is_rival);
        if label.leader.take().is_some() || has_rival {
            self.tie(pen, own, label.area, &format!("{key}-tie"));
        }
        let epoch = summary.status.and_then(|status| status.epoch).filter(|_| is_role);
        pen.label(
            &format!("{node}-{key}"),
            class,
            &label,
            hue_in(self.session, epoch),
            Some(Target::Lane(node)),
        );
    }

    fn has_violated(&self, node: NodeId) -> bool {
        let trace = self.session.trace();
        let has = |event: EventId| trace.event(event).is_some_and(|event| event.key <= self.frame.now);
        trace.violations().iter().any(|violation| violation.event.node == node && has(violation.event))
    }

    fn title(&self, summary: &Summary) -> String {
        let role = summary.status.map(|status| self.session.role_words(status)).unwrap_or_default();
        let parts =
            [summary.name.as_str(), &role, summary.condition.words(), &clock_label(&summary.clock_error)];
        parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", ")
    }

    pub(super) fn roles(&self) -> impl Iterator<Item = String> + '_ {
        self.places.nodes.iter().map(|&(node, _)| self.title(&self.summary(node)))
    }
}

/// Whether a node is still leader although another node has led a later epoch during its leadership.
fn is_stale(session: &dyn Session, node: NodeId, now: Key) -> bool {
    let trace = session.trace();
    let leads = |status: &Status| status.weight == Weight::Thick && has_ordered_epoch(session, status);
    let Some(own) = trace.status(node, now).filter(leads) else { return false };
    let place = |node| {
        trace.lane(node).map(|lane| {
            let count = trace.node_count_until(node, now);
            (lane, lane.statuses.partition_point(|&(from, _)| from <= count))
        })
    };
    let begins = |node, index: u32| trace.event(EventId { node, index }).map(|event| event.key.instant());
    let since =
        place(node).and_then(|(lane, place)| begins(node, lane.statuses.get(place.checked_sub(1)?)?.0));
    trace.nodes().iter().filter(|&other| other != node).any(|other| {
        let Some((lane, count)) = place(other) else { return false };
        // Ignore statuses that ended before this node became leader.
        let lasts = |place: &usize| {
            let end = lane.statuses.get(place + 1).and_then(|&(index, _)| begins(other, index));
            end.is_none_or(|end| Some(end) > since)
        };
        (0..count)
            .rev()
            .take_while(lasts)
            .filter_map(|place| lane.statuses[place].1)
            .any(|status| leads(&status) && status.role == own.role && status.epoch > own.epoch)
    })
}
