//! The drawing area of an illustration, and the marks that all kinds of illustration share. *Along* is x here, and
//! *across* is y.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::illustration::Tone;
use lightcone_sim::{NodeId, Session};

use crate::base::place::{Place, PlacedText, at};
use crate::base::scene::{Anchor, Shape, Target};
use crate::base::text::{BOLD, bold_width, shorten};
use crate::base::view::{Flow, PRESENTER_TEXT_PX};
use crate::content::names::name_of;
use crate::layout::geometry::Area;
use crate::layout::placer::costs::FLAW;
use crate::layout::placer::occupancy::{Kind, Occupancy};
use crate::shapes::pen::Pen;

/// The height of a line of text, in em.
const LINE_HEIGHT_EM: f64 = 1.3;

pub(super) struct Canvas<'a> {
    pub session: &'a dyn Session,
    pub now: Key,
    pub pen: Pen,
    pub width: f64,
    /// The height above the caption.
    pub height: f64,
    /// The font size in px.
    pub em: f64,
    /// Whether a picture that is too tall may scroll. False at the presenter's font size, where the picture is drawn
    /// more tightly instead.
    pub scrolls: bool,
    /// The texts so far, and the marks that `free` has placed.
    pub occupancy: Occupancy,
}

pub(super) fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Active => "active",
        Tone::Alarm => "alarm",
        _ => "plain",
    }
}

pub(super) fn between(from: Place, to: Place, share: f64) -> Place {
    at(from.along + (to.along - from.along) * share, from.across + (to.across - from.across) * share)
}

pub(super) fn distance(from: Place, to: Place) -> f64 {
    (to.along - from.along).hypot(to.across - from.across)
}

impl<'a> Canvas<'a> {
    /// Chooses a font size from `least_px` up to 1.5 times that, as large as leaves the canvas `height_em` high and 50
    /// em wide.
    pub fn new(
        session: &'a dyn Session,
        now: Key,
        (width, height): (f64, f64),
        least_px: f64,
        height_em: f64,
    ) -> Self {
        let em = (width / 50.0).min(height / height_em).floor().min(least_px * 1.5).max(least_px);
        let width = width.max(20.0 * em);
        let occupancy = Occupancy::new(Area::upright(width / 2.0, height / 2.0, width / 2.0, height / 2.0));
        Canvas {
            session,
            now,
            pen: Pen::new(Flow::LeftToRight),
            width,
            height,
            em,
            scrolls: least_px < PRESENTER_TEXT_PX,
            occupancy,
        }
    }

    /// Takes the first of `places` at which a box of this size covers nothing.
    pub fn free(&mut self, places: &[Place], (width, height): (f64, f64)) -> Option<Place> {
        let x = |place: &Place| place.along.min(self.width - width / 2.0 - 0.1).max(width / 2.0 + 0.1);
        let mut areas =
            places.iter().map(|place| (Area::upright(x(place), place.across, width / 2.0, height / 2.0), 0));
        let (area, _) = self.occupancy.cheapest(&mut areas, FLAW)?;
        self.occupancy.take(area);
        Some(at(area.x, area.y))
    }

    /// Writes a text at the first of `places` that is free, or not at all.
    pub fn optional_text(&mut self, class: &str, places: &[Place], text: &str) {
        if let Some(place) = self.free(places, (self.text_width(text) + 0.3 * self.em, 1.04 * self.em)) {
            self.text(class, place, Anchor::Middle, text);
        }
    }

    /// Makes the canvas at least `height` px tall. Call it before placing anything, since growing forgets which areas
    /// are taken.
    pub fn grow_to(&mut self, height: f64) {
        if height > self.height {
            self.height = height;
            self.occupancy =
                Occupancy::new(Area::upright(self.width / 2.0, height / 2.0, self.width / 2.0, height / 2.0));
        }
    }

    /// Divides the height within the (top, bottom) margins into rows of `least..=most` em, and grows it if they do not
    /// fit. Returns the y at which the centred rows begin, and their height. Margins are in em.
    pub fn rows(&mut self, count: usize, (least, most): (f64, f64), (top, bottom): (f64, f64)) -> (f64, f64) {
        let (count, em) = (count.max(1) as f64, self.em);
        self.grow_to((count * least + top + bottom) * em);
        let room = self.height - (top + bottom) * em;
        let row = (room / count).min(most * em);
        (top * em + (room - row * count) / 2.0, row)
    }

    pub fn name(&self, node: NodeId) -> String {
        name_of(self.session.scenario(), node)
    }

    pub fn is_down(&self, node: NodeId) -> bool {
        let trace = self.session.trace();
        trace.node_count_until(node, self.now) > 0 && trace.status(node, self.now).is_none()
    }

    pub fn text_width(&self, text: &str) -> f64 {
        bold_width(text, self.em)
    }

    pub fn shortened(&self, text: &str, room: f64) -> String {
        shorten(text, self.em * BOLD, room + 0.1).unwrap_or_default()
    }

    /// Returns the next shape's key, and its classes with the prefix that they have in the stylesheet.
    fn identity(&self, classes: &str) -> (String, String) {
        let classes: Vec<String> = classes.split_whitespace().map(|class| format!("il-{class}")).collect();
        (self.pen.shapes.len().to_string(), classes.join(" "))
    }

    /// Adds a line of text that is centred vertically on `place`. Centred text is moved to stay within the room.
    pub fn text(&mut self, class: &str, place: Place, anchor: Anchor, text: &str) {
        if text.is_empty() {
            return;
        }
        let half = if anchor == Anchor::Middle { self.text_width(text).min(self.width) / 2.0 } else { 0.0 };
        let (x, y) = (place.along.min(self.width - half).max(half), place.across + 0.35 * self.em);
        let (key, class) = self.identity(class);
        let words = PlacedText { x, y, anchor, ..PlacedText::unplaced(text, self.em, true) };
        self.occupancy.add(Kind::Text, Area::of(&words), None);
        self.pen.words(key, class, &words);
    }

    /// Adds the lines of one text, from `first` downwards.
    pub fn lines(&mut self, class: &str, first: Place, anchor: Anchor, lines: &[String]) {
        let start = self.pen.shapes.len();
        for (row, line) in lines.iter().enumerate() {
            self.text(
                class,
                at(first.along, first.across + row as f64 * LINE_HEIGHT_EM * self.em),
                anchor,
                line,
            );
        }
        for (row, shape) in self.pen.shapes[start..].iter_mut().enumerate() {
            shape.key = format!("{start}~{row}");
        }
    }

    pub fn line(&mut self, class: &str, places: &[Place]) -> &mut Shape {
        let path = places[1..].iter().fold(self.pen.way().to(places[0]), |path, &place| path.line(place));
        let (key, class) = self.identity(class);
        self.pen.path(key, class, path)
    }

    pub fn circle(&mut self, class: &str, centre: Place, radius: f64) -> &mut Shape {
        let (key, class) = self.identity(class);
        self.pen.circle(key, class, centre, radius)
    }

    pub fn rect(&mut self, class: &str, centre: Place, (width, height): (f64, f64), rx: f64) -> &mut Shape {
        let corner = |side: f64| at(centre.along + side * width, centre.across + side * height);
        let (key, class) = self.identity(class);
        self.pen.rect(key, class, corner(-0.5), corner(0.5), rx.min(width.abs() / 2.0))
    }

    /// Adds a labelled box, which is solid unless its tone is plain. The box of a node that is down is dashed.
    pub fn tile(&mut self, centre: Place, width: f64, label: &str, tone: Tone, node: Option<NodeId>) {
        let (class, ink) = match tone {
            _ if node.is_some_and(|node| self.is_down(node)) => ("box down".to_owned(), "muted"),
            Tone::Plain => ("box".to_owned(), "name"),
            tone => (format!("solid {}", tone_class(tone)), "inverse"),
        };
        let tile = self.rect(&class, centre, (width, 2.0 * self.em), 0.45 * self.em);
        tile.title(label).target = node.map(Target::Lane);
        self.text(ink, centre, Anchor::Middle, &self.shortened(label, width - 0.3 * self.em));
    }
}
