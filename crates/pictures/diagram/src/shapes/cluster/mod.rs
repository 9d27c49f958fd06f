//! The cluster view at one moment: a ring of servers, the clients, messages in flight, and network cuts.

mod nodes;
mod queues;
mod state;
mod words;

use std::rc::Rc;

use lightcone_sim::ids::MsgId;
use lightcone_sim::trace::FateKind;
use lightcone_sim::{NodeId, Session};

use crate::base::classes::{Class, LayerKind};
use crate::base::palette::hue_in;
use crate::base::place::{Place, at};
use crate::base::scene::{Layer, Target};
use crate::base::view::{Flow, Frame, Selected, View};
use crate::content::flights::{Flight, State, flights};
use crate::content::names::name_of;
use crate::layout::cluster::cuts::{Cut, Form, cuts, meets};
use crate::layout::cluster::places::Places;
use crate::layout::geometry::Area;
use crate::layout::lanes;
use crate::layout::placer::occupancy::Occupancy;
use crate::layout::shaft::Shaft;
use crate::shapes::arrows::head;
use crate::shapes::describe;
use crate::shapes::notices::Notices;
use crate::shapes::pen::{LOST, PAUSE, Pen};

/// A pair of (the viewport size in em above which text is enlarged, the maximum enlargement factor).
const LARGER: (f64, f64) = (36.0, 1.35);

/// A picture of the cluster at one moment. Its shapes use the same classes and targets as those of a `Scene`.
#[derive(Clone, Debug, PartialEq)]
pub struct Cluster {
    pub title: String,
    /// A description for screen readers.
    pub desc: String,
    /// In painter's order.
    pub layers: Vec<Layer>,
}

impl Cluster {
    /// The style rules that a cluster needs beyond those of the diagram.
    pub const CSS: &str = include_str!("cluster.css");
}

/// Draws the cluster at the playhead. `room` is (width, height) in px.
pub fn cluster(session: &dyn Session, view: &View, frame: &Frame, room: (f64, f64)) -> Cluster {
    let shown = lanes::shown(session.trace().nodes(), view);
    // Enlarge the text in a large viewport.
    let larger = (room.0.min(room.1) / (view.text_px * LARGER.0)).clamp(1.0, LARGER.1);
    let view = &View { text_px: view.text_px * larger, ..view.clone() };

    let mut notices = Notices::empty(room.0, view.text_px);
    notices.add_remarks(session, view, frame.now, &|node| name_of(session.scenario(), node));
    notices.add_violation(session, frame.now);
    let room = (room.0, room.1 - notices.height());

    let places = Places::new(&shown, (room.0, room.1 - state::margin(view)), view.text_px);
    let mut flights = flights(session, view, frame.now);
    flights.retain(|flight| {
        let content = session.message(flight.id);
        let is_hidden = content.is_none_or(|content| view.hidden_kinds.contains(content.kind));
        !is_hidden && places.of(flight.id.node).is_some() && places.of(flight.to).is_some()
    });
    let cuts = cuts(session, &places, frame.now);
    let routes = Routes { places: &places, unit: view.text_px / 12.0 };
    for flight in &mut flights {
        let mut spans = session.trace().cuts().iter();
        let is_blocked = flight.is_cut
            || spans.any(|cut| {
                (cut.sender, cut.receiver) == (flight.id.node, flight.to)
                    && (cut.from..cut.to).contains(&frame.now.instant())
            });
        if is_blocked && let Some(Shaft { from, to }) = routes.of(flight) {
            flight.reach = meets(&cuts, from, to);
        }
        if flight.is_cut {
            flight.part = flight.part.min(flight.reach);
        }
    }

    let occupancy =
        Occupancy::new(Area::upright(room.0 / 2.0, room.1 / 2.0, room.0 / 2.0 - 4.0, room.1 / 2.0 - 2.0));
    let mut painter =
        Painter { session, view, frame, room, places, occupancy, left_out: Vec::new(), layers: Vec::new() };
    painter.take_marks(&cuts, &flights);
    painter.layer("cuts", |painter, pen| painter.cuts(pen, &cuts));
    painter.layer("flights", |painter, pen| painter.flights(pen, &flights));
    painter.layer("cut-names", |painter, pen| painter.names_of_cuts(pen, &cuts));
    painter.layer(LayerKind::Nodes.name(), |painter, pen| painter.nodes(pen));
    painter.layer("queues", |painter, pen| painter.queues(pen));
    painter.layer(LayerKind::State.name(), |painter, pen| painter.state(pen));
    painter.layer(LayerKind::Labels.name(), |painter, pen| {
        painter.labels(pen, &flights);
        painter.last_event_caption(pen);
        painter.note(pen);
        pen.shapes.extend(notices.shapes(room.1));
    });

    Cluster {
        title: describe::title(session),
        desc: notices.desc + &painter.desc(&flights, &cuts),
        layers: painter.layers,
    }
}

pub(crate) struct Painter<'a> {
    session: &'a dyn Session,
    view: &'a View,
    frame: &'a Frame,
    room: (f64, f64),
    places: Places,
    occupancy: Occupancy,
    /// The texts and state pictures that found no place.
    left_out: Vec<String>,
    layers: Vec<Layer>,
}

/// The sideways offset of messages from the line between two nodes, in px at a 12 px font.
const SIDE: f64 = 6.0;

struct Routes<'a> {
    places: &'a Places,
    /// The font size divided by 12 px.
    unit: f64,
}

impl Routes<'_> {
    /// A message's path between the edges of two nodes. It is offset to the right to separate the two directions, and
    /// farther for copies.
    fn of(&self, flight: &Flight) -> Option<Shaft> {
        let (from, to) = (self.places.of(flight.id.node)?, self.places.of(flight.to)?);
        let (dx, dy) = (to.along - from.along, to.across - from.across);
        let length = dx.hypot(dy).max(1e-9);
        let side = self.unit * SIDE * if flight.id.is_copy() { 2.2 } else { 1.0 };
        let (nx, ny) = (-dy / length * side, dx / length * side);
        let air = 3.0 * self.unit;
        let (out, short) =
            (self.places.edge(flight.id.node, (dx, dy)) + air, self.places.edge(flight.to, (dx, dy)) + air);
        let on = |part: f64| at(from.along + dx * part + nx, from.across + dy * part + ny);
        Some(Shaft { from: on((out / length).min(0.5)), to: on((1.0 - short / length).max(0.5)) })
    }
}

struct Track {
    shaft: Shaft,
    /// The message's current position.
    here: Place,
}

impl Painter<'_> {
    fn layer(&mut self, name: &'static str, draw: impl FnOnce(&mut Self, &mut Pen)) {
        let mut pen = Pen::new(Flow::LeftToRight);
        draw(self, &mut pen);
        self.layers.push(Layer { name, chunk: 0, shapes: Rc::new(pen.shapes) });
    }

    /// The font size divided by 12 px.
    fn unit(&self) -> f64 {
        self.view.text_px / 12.0
    }

    fn track(&self, flight: &Flight) -> Option<Track> {
        let shaft = Routes { places: &self.places, unit: self.unit() }.of(flight)?;
        Some(Track { shaft, here: shaft.after(flight.part) })
    }

    fn cuts(&mut self, pen: &mut Pen, cuts: &[Cut]) {
        for cut in cuts {
            match &cut.form {
                Form::Sides(lines) => {
                    let way = lines
                        .iter()
                        .fold(pen.way(), |way, &[from, middle, to]| way.to(from).curve(middle, to));
                    for class in ["parting", "parting-edge"] {
                        pen.path(format!("{class}-{}", cut.entry), class, way.clone())
                            .target(Target::Entry(cut.entry))
                            .title(cut.name.clone());
                    }
                }
                Form::Links(links) => links.iter().for_each(|&link| self.cut_link(pen, cut, link, links)),
            }
        }
    }

    /// Draws a bar across a cut link. A one-way cut gets a bar across that direction's path only, and a two-way cut
    /// gets one centred bar.
    fn cut_link(
        &mut self,
        pen: &mut Pen,
        cut: &Cut,
        (from, to): (NodeId, NodeId),
        links: &[(NodeId, NodeId)],
    ) {
        let is_both = links.contains(&(to, from));
        if is_both && to < from {
            return;
        }
        let flight = Flight {
            id: MsgId::new(from, 0),
            to,
            part: 0.5,
            reach: 1.0,
            is_cut: true,
            state: State::UnderWay,
        };
        let Some(Track { mut shaft, .. }) = self.track(&flight) else { return };
        if is_both {
            let middle = |end: f64| shaft.beside(end, 0.0, -SIDE * self.unit());
            shaft = Shaft { from: middle(0.0), to: middle(1.0) };
        }
        let (key, size) =
            (format!("{}-{from}-{to}", cut.entry), (if is_both { 11.0 } else { 6.5 }) * self.unit());
        pen.line(format!("link-{key}"), "cut-link", shaft.from, shaft.to);
        pen.line(
            format!("bar-{key}"),
            "cut-bar",
            shaft.beside(0.5, 0.0, size),
            shaft.beside(0.5, 0.0, -size),
        )
        .target(Target::Entry(cut.entry))
        .title(cut.name.clone());
    }

    fn flights(&mut self, pen: &mut Pen, flights: &[Flight]) {
        for flight in flights {
            if let Some(track) = self.track(flight) {
                self.flight(pen, flight, &track);
            }
        }
    }

    fn flight(&self, pen: &mut Pen, flight: &Flight, Track { shaft, here }: &Track) {
        let (shaft, here, key, unit) = (*shaft, *here, flight.id.to_string(), self.unit());
        let content = self.session.message(flight.id);
        let epoch = hue_in(self.session, content.as_ref().and_then(|content| content.epoch));
        let routine = content.as_ref().is_some_and(|content| content.routine);
        let client = flight.id.node.is_client() || flight.to.is_client();
        let mut more = String::new();
        for (is, word) in [(flight.id.is_copy(), " copy"), (routine, " routine"), (client, " client")] {
            more.push_str(if is { word } else { "" });
        }
        let target = Target::Message(flight.id);
        if self.frame.selected == Some(Selected::Message(flight.id)) {
            pen.line(format!("{key}s"), "selected-line", shaft.from, here);
        }
        pen.line(&key, format!("{} {}{more}", Class::Arrow, flight.name()), shaft.from, here)
            .hue(epoch)
            .target(target)
            .title(self.tooltip(flight));
        if matches!(flight.state, State::UnderWay | State::Held) {
            pen.line(
                format!("{key}g"),
                format!("{}{more}", Class::Ghost),
                here,
                shaft.after(flight.reach.max(flight.part)),
            )
            .hue(epoch)
            .target(target);
        }
        // A larger hit area for touch.
        pen.circle(format!("{key}t"), "reach", here, 13.0 * unit).target(target).title(self.tooltip(flight));
        match flight.state {
            State::Held => {
                pen.circle(format!("{key}o"), format!("{}{more}", Class::HeldGround), here, 8.0 * unit)
                    .hue(epoch)
                    .target(target);
                let bars = pen.way().glyph(here, PAUSE, unit * 1.15);
                pen.path(format!("{key}p"), format!("{}{more}", Class::HeldBars), bars)
                    .hue(epoch)
                    .target(target);
            }
            State::Lost(FateKind::Dropped | FateKind::Cut) => {
                let way = pen.way().glyph(here, LOST, unit * 1.2);
                pen.path(format!("{key}x"), Class::Cross, way).target(target);
            }
            State::UnderWay | State::Landed | State::Lost(_) => {
                let open = if matches!(flight.state, State::Lost(_)) { "open" } else { "solid" };
                let size = unit * if routine { 1.1 } else { 1.6 };
                let least = shaft.part(8.5 * size).min(1.0);
                head(
                    pen,
                    &format!("{key}h"),
                    &format!("{} {open}{more}", Class::ArrowHead),
                    shaft,
                    flight.part.max(least),
                    size,
                )
                .hue(epoch)
                .target(target);
            }
        }
    }

    fn tooltip(&self, flight: &Flight) -> String {
        let name = |node| name_of(self.session.scenario(), node);
        let what = self.session.message(flight.id).map(|content| content.label).unwrap_or_default();
        format!("{}: {what}, {} to {}, {}", flight.id, name(flight.id.node), name(flight.to), flight.words())
    }

    fn desc(&self, flights: &[Flight], cuts: &[Cut]) -> String {
        let mut sentences =
            vec![format!("Servers in a ring, and the messages between them, at {}", self.frame.now.at)];
        sentences.extend(self.roles());
        sentences.extend(self.queues_in_words());
        sentences.extend(flights.iter().take(20).map(|flight| self.tooltip(flight)));
        sentences.extend(cuts.iter().map(|cut| cut.name.clone()));
        sentences.join(". ")
    }
}

impl Flight {
    fn name(&self) -> &'static str {
        match self.state {
            State::UnderWay => "in-flight",
            State::Held => Class::Held.name(),
            State::Landed => "delivered",
            State::Lost(fate) => fate.name(),
        }
    }

    fn words(&self) -> &'static str {
        match self.state {
            State::UnderWay => "under way",
            State::Held => "held",
            State::Landed => "has arrived",
            State::Lost(FateKind::Cut) => "cut off",
            State::Lost(FateKind::ToCrashed) => "came to a node that is down",
            State::Lost(_) => "lost",
        }
    }
}
