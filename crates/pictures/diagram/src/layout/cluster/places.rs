//! Places the nodes of the cluster view: servers in a ring, and clients beside it (landscape) or below it (portrait).

use lightcone_sim::NodeId;

use crate::base::place::{Place, at};
use crate::layout::geometry::turn;

/// The maximum radius of a server, in em.
const MAX_RADIUS_EM: f64 = 3.5;

/// The minimum radius that fits a name, in em.
const MIN_NAMED_RADIUS_EM: f64 = 1.2;

/// The radius of a server drawn as a dot, as a fraction of the distance between neighbours.
const DOT_RADIUS_SHARE: f64 = 0.4;

/// Half the width and half the height of a client, in em.
const CLIENT_HALF_SIZE_EM: (f64, f64) = (2.4, 1.3);

/// The maximum aspect ratio of the ring.
const MAX_ASPECT_RATIO: f64 = 1.9;

/// The maximum radius as a fraction of the distance between neighbours, which leaves room for messages.
const MAX_RADIUS_SHARE: f64 = 0.34;

#[derive(Clone, Debug)]
pub(crate) struct Places {
    /// Servers in the order of the ring, clients after them.
    pub nodes: Vec<(NodeId, Place)>,
    pub servers: usize,
    pub centre: Place,
    /// Half the width and half the height of the ring.
    pub reach: (f64, f64),
    /// The radius of a server.
    pub radius: f64,
    /// Whether there are so many servers that each is an unlabelled dot.
    pub are_dots: bool,
    /// Half the width and half the height of a client.
    pub client: (f64, f64),
}

impl Places {
    pub fn new(nodes: &[NodeId], (width, height): (f64, f64), text: f64) -> Places {
        let (clients, servers): (Vec<NodeId>, Vec<NodeId>) = nodes.iter().partition(|node| node.is_client());
        // Reserve a line of text at the top and at the bottom.
        let (top, bottom) = (text * 2.0, text * 2.4);
        let (mut wide, mut high) = (width, (height - top - bottom).max(text * 8.0));
        // Use spare width to set the clients apart, so that their messages are visible.
        let apart = text * 1.4 + ((width - high) * 0.2).clamp(0.0, text * 6.0);
        let (across, down) =
            (text * CLIENT_HALF_SIZE_EM.0 * 2.0 + apart, text * (CLIENT_HALF_SIZE_EM.1 * 2.0 + 1.6));
        let is_column = width > high;
        match (clients.is_empty(), is_column) {
            (true, _) => {}
            (false, true) => wide -= across,
            (false, false) => high -= down,
        }
        let mut places = Places {
            nodes: Vec::new(),
            servers: servers.len(),
            centre: at(wide / 2.0, top + high / 2.0),
            reach: (0.0, 0.0),
            radius: text * MAX_RADIUS_EM,
            are_dots: false,
            client: (text * CLIENT_HALF_SIZE_EM.0, text * CLIENT_HALF_SIZE_EM.1),
        };
        // Binary search for the largest radius that keeps neighbours apart. Larger servers shrink the ring.
        let (mut least, mut most) = (text * MIN_NAMED_RADIUS_EM, text * MAX_RADIUS_EM);
        for step in 0..10 {
            let radius = if step == 0 { most } else { (least + most) / 2.0 };
            places.size(radius, (wide, high), text);
            if radius <= places.nearest() * MAX_RADIUS_SHARE { least = radius } else { most = radius }
        }
        places.size(least, (wide, high), text);
        if places.nearest() < places.radius * 2.0 {
            places.are_dots = true;
            places.radius = (places.nearest() * DOT_RADIUS_SHARE).max(1.0);
        }
        let on_ring = |(index, node)| (node, places.on_ring(f64::from(index), 1.0));
        places.nodes = (0..).zip(servers).map(on_ring).collect();
        let count = clients.len().max(1) as f64;
        let (first, step) = if is_column {
            let apart = (high / count).min(text * 7.0);
            places.client.1 = places.client.1.min(apart / 2.0 - 2.0).max(text * 0.6);
            let x = width - places.client.0 - text * 0.8;
            (at(x, places.centre.across - apart * (count - 1.0) / 2.0), (0.0, apart))
        } else {
            let apart = ((width - text * 2.0) / count).min(text * 12.0);
            places.client.0 = places.client.0.min(apart / 2.0 - 3.0).max(text);
            let y = height - bottom - places.client.1;
            (at(places.centre.along - apart * (count - 1.0) / 2.0, y), (apart, 0.0))
        };
        places.nodes.extend(
            (0..)
                .map(f64::from)
                .zip(clients)
                .map(|(index, node)| (node, at(first.along + step.0 * index, first.across + step.1 * index))),
        );
        places
    }

    /// Sets the server radius, and fits the ring into the remaining space.
    fn size(&mut self, radius: f64, (width, height): (f64, f64), text: f64) {
        let down = (height / 2.0 - radius - text * 1.4).max(text);
        let across = (width / 2.0 - radius - text * 1.2).max(text);
        self.reach = (across.min(down * MAX_ASPECT_RATIO), down.min(across * MAX_ASPECT_RATIO));
        self.radius = radius;
    }

    /// The point at the (fractional) server index `place` on the ring, with its distance from the centre scaled by
    /// `out`.
    pub fn on_ring(&self, place: f64, out: f64) -> Place {
        if self.servers < 2 && place == 0.0 {
            return self.centre;
        }
        // Put two servers side by side. With more, put the first at the top.
        let start = if self.servers == 2 { 0.75 } else { 0.0 };
        let (sin, cos) = around(start + place / self.servers.max(1) as f64);
        at(self.centre.along + self.reach.0 * out * sin, self.centre.across - self.reach.1 * out * cos)
    }

    /// The smallest distance between neighbours on the ring.
    fn nearest(&self) -> f64 {
        let pair =
            |index: usize| distance(self.on_ring(index as f64, 1.0), self.on_ring(index as f64 + 1.0, 1.0));
        if self.servers < 2 {
            f64::INFINITY
        } else {
            (0..self.servers).map(pair).fold(f64::INFINITY, f64::min)
        }
    }

    pub fn of(&self, node: NodeId) -> Option<Place> {
        self.nodes.iter().find(|(other, _)| *other == node).map(|&(_, place)| place)
    }

    /// The distance from a node's centre to its edge in the direction (dx, dy).
    pub fn edge(&self, node: NodeId, (dx, dy): (f64, f64)) -> f64 {
        if !node.is_client() {
            return self.radius;
        }
        let (width, height) = self.client;
        let length = dx.hypot(dy).max(1e-9);
        (width * length / dx.abs().max(1e-9)).min(height * length / dy.abs().max(1e-9))
    }
}

pub(crate) fn distance(one: Place, other: Place) -> f64 {
    (one.along - other.along).hypot(one.across - other.across)
}

/// The sine and cosine of an angle given as a fraction of a full turn.
pub(crate) fn around(part: f64) -> (f64, f64) {
    let quarters = (part - part.floor()) * 4.0;
    let (sin, cos) = turn((quarters - quarters.floor()) * 90.0);
    match quarters as u8 {
        0 => (sin, cos),
        1 => (cos, -sin),
        2 => (-sin, -cos),
        _ => (-cos, sin),
    }
}

#[cfg(test)]
mod tests {
    use lightcone_sim::Nodes;

    use super::*;

    fn places(servers: u16, clients: u16, room: (f64, f64), text: f64) -> Places {
        let nodes: Vec<NodeId> = Nodes { servers, clients }.iter().collect();
        Places::new(&nodes, room, text)
    }

    #[test]
    fn nobody_touches_another_or_leaves_the_room() {
        let wide = [((1050.0, 640.0), 12.0), ((1050.0, 640.0), 18.0), ((700.0, 330.0), 12.0)];
        let phone = [((390.0, 460.0), 12.0), ((320.0, 400.0), 12.0)];
        let crowds = (1..=9).flat_map(|servers| [0, 1, 3].map(|clients| (servers, clients)));
        for (servers, clients) in crowds {
            for (room, text) in wide.into_iter().chain(phone) {
                stands_apart(&places(servers, clients, room, text), room);
            }
        }
    }

    fn stands_apart(places: &Places, room: (f64, f64)) {
        for (index, &(node, here)) in places.nodes.iter().enumerate() {
            let half = if node.is_client() { places.client } else { (places.radius, places.radius) };
            assert!(here.along - half.0 >= 0.0 && here.along + half.0 <= room.0, "{places:?} in {room:?}");
            assert!(here.across - half.1 >= 0.0 && here.across + half.1 <= room.1, "{places:?} in {room:?}");
            let others = places.nodes[index + 1..].iter().filter(|(other, _)| !other.is_client());
            for &(_, there) in others {
                assert!(distance(here, there) > places.radius * 2.0, "{places:?} in {room:?}");
            }
        }
    }

    #[test]
    fn a_crowd_is_dots_that_keep_apart() {
        for (servers, are_dots) in [(9, false), (30, false), (200, true), (500, true)] {
            let crowd = places(servers, 1, (1050.0, 640.0), 12.0);
            assert_eq!(crowd.are_dots, are_dots, "{servers}");
            stands_apart(&crowd, (1050.0, 640.0));
        }
        let crowd = places(1_000, 1, (1050.0, 640.0), 12.0);
        assert!(crowd.are_dots && crowd.radius == 1.0);
    }

    #[test]
    fn two_stand_side_by_side_and_of_five_the_first_at_the_top() {
        let two = places(2, 0, (600.0, 400.0), 12.0);
        assert!((two.nodes[0].1.across - two.nodes[1].1.across).abs() < 1e-6);
        assert!(two.nodes[0].1.along < two.nodes[1].1.along);
        let five = places(5, 0, (600.0, 400.0), 12.0);
        let top = five.nodes[0].1;
        assert!(
            (top.along - 300.0).abs() < 1e-6
                && five.nodes.iter().all(|(_, place)| place.across >= top.across)
        );
    }
}
