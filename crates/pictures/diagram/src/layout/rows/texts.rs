//! Writes the texts of one row where they are clear: its arrows' labels, its events' notes, and the names of walls. Lengths
//! are in em.

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::sorted;

use super::across::{Wall, longest_word};
use super::labels::{self, SHORT, Side, Spot};
use super::level;
use super::pass::Pass;
use super::pieces::{Owner, Stroke, Text, Way};
use super::row::{DOT, End, Form};
use super::taken::Kind;
use crate::content::cast::NEVER;
use crate::content::names::name_of;
use crate::layout::geometry::{Area, Line};

/// The air around a text, along and across its lines.
const AIR: (f64, f64) = (0.15, 0.06);
/// A label stands above its arrow, unless that costs more height than this.
const WORTH_FOR_ABOVE: f64 = 0.7;
/// A round's label serves the arrows that begin within this distance of its row.
const SHARED: f64 = 3.0;
/// Any other arrow is so much further from a label than its own.
const APART: f64 = 0.45;

impl Pass<'_> {
    /// A message's label. A stub whose sender's event is out of sight names the sender.
    pub(super) fn words_of(&self, id: MsgId, is_stub: bool) -> String {
        let message = self.excerpt.message(id);
        if is_stub && message.sender.is_none() && !message.words.is_empty() {
            return format!("from {}: {}", name_of(self.session.scenario(), id.node), message.words);
        }
        message.words.clone()
    }

    /// Labels one of the strokes, unless a label of their round is near. Each stub at a receiver has its own. Returns the round
    /// if it got a label that others can share.
    pub(super) fn add_label(
        &mut self,
        strokes: &[(Stroke, Vec<MsgId>)],
        coming: &[(Kind, Area)],
        extra: f64,
        form: Form,
    ) -> Option<Option<usize>> {
        let all = strokes.iter().map(|&(stroke, _)| stroke).filter(|it| it.line.from.0 != it.line.to.0);
        let (stubs, others): (Vec<Stroke>, Vec<Stroke>) =
            all.partition(|it| it.way == Way::Arrives || it.joins.is_some());
        for stub in stubs {
            self.label_one_of(&[stub], &self.words_of(stub.id, true), coming, extra, form)?;
        }

        let Some(first) = others.first() else { return Some(None) };
        let round = self.excerpt.message(first.id).round;
        let shares = |y: &f64| others.iter().all(|it| it.line.from.1 < y + SHARED && !self.has_rival(it.id));
        if self.labelled.get(&round).is_some_and(shares) {
            return Some(None);
        }
        let rivals: Vec<Stroke> = others.iter().copied().filter(|it| self.has_rival(it.id)).collect();
        let words = self.words_of(first.id, false);
        // A label tells most on a message that has an effect.
        let mut choice = if rivals.is_empty() { others } else { rivals };
        sorted::sort_by_key(&mut choice, |it| !self.excerpt.message(it.id).arrives);
        self.label_one_of(&choice, &words, coming, extra, form)?;
        Some(Some(round))
    }

    /// Whether a message's event sends other words to the same receiver. A bare arrow would then seem to have those.
    fn has_rival(&self, id: MsgId) -> bool {
        let own = self.excerpt.message(id);
        let mut others =
            own.sender.into_iter().flat_map(|event| self.sent_at(event)).map(|id| self.excerpt.message(id));
        others.any(|other| other.to == own.to && other.round != own.round)
    }

    fn label_one_of(
        &mut self,
        strokes: &[Stroke],
        words: &str,
        coming: &[(Kind, Area)],
        extra: f64,
        form: Form,
    ) -> Option<()> {
        if words.is_empty() {
            return Some(());
        }
        // Only a very long word is ever broken.
        let is_down = self.across.is_down;
        let has_room = |bay: &(f64, f64)| !is_down || longest_word(words) <= bay.1 - bay.0 + 1e-6;
        let is_short = strokes.iter().all(|it| {
            (it.line.to.0 - it.line.from.0).abs() < SHORT || !self.bays_along(it).iter().any(has_room)
        });
        let sides = match form {
            _ if !self.across.is_down => &[Side::Above, Side::Below][..],
            _ if is_short => &[Side::AtStart, Side::AtEnd][..],
            _ if extra < WORTH_FOR_ABOVE => &[Side::Above][..],
            Form::Apart | Form::Whole | Form::MarginNotes => &[Side::Above, Side::Below],
            _ => &[Side::Above, Side::Below, Side::AtEnd],
        };
        for (&side, stroke) in sides.iter().flat_map(|side| strokes.iter().map(move |stroke| (side, stroke)))
        {
            let (start, end) = (stroke.line.from.0, stroke.line.to.0);
            let before = self.bay_beside(start, (start - end).signum(), stroke.from);
            let mut bays = match side {
                Side::AtStart if start < end => {
                    Vec::from_iter(before.map(|bay| (bay.0, bay.1.min(start - 0.1))))
                }
                Side::AtStart => Vec::from_iter(before.map(|bay| (bay.0.max(start + 0.1), bay.1))),
                _ => self.bays_along(stroke),
            };
            bays.retain(|bay| has_room(bay) || form == Form::Crowded);

            let message = self.excerpt.message(stroke.id);
            let aura_of =
                |spot: &Spot<'_>, more| spot.area.padded(0.0, spot.area.distance_to_line(stroke.line) + more);
            let is_free = |aura: Area| self.taken.is_apart(Kind::Aura(message.round), &aura);
            let stays_free = |aura: Area| {
                coming.iter().all(|(kind, line)| *kind == Kind::Arrow(message.round) || !line.overlaps(&aura))
            };
            let is_apart = |spot: &Spot<'_>| match form {
                Form::Apart => is_free(aura_of(spot, APART)) && stays_free(aura_of(spot, APART)),
                Form::Whole | Form::MarginNotes => is_free(aura_of(spot, 0.0)),
                _ => true,
            };
            let forms: Vec<_> = bays.into_iter().map(|bay| (bay, self.forms(words, bay))).collect();
            let find = if self.across.is_down { labels::spots } else { level::spots };
            let mut spots = forms
                .iter()
                .flat_map(|(bay, forms)| forms.iter().flat_map(|lines| find(stroke.line, *bay, side, lines)));
            if let Some(spot) = spots.find(|spot| self.is_clear(spot, coming) && is_apart(spot)) {
                let is_call = stroke.id.node.is_client() || message.to.is_client();
                let class = if is_call { "label client in-story" } else { "label in-story" };
                self.write(&spot, class, Owner::Message(stroke.id), stroke.sent);
                self.taken.add(Kind::Aura(message.round), aura_of(&spot, APART));
                return Some(());
            }
        }
        self.lacks(words, form)
    }

    /// The bays that a stroke passes, from its start on.
    fn bays_along(&self, stroke: &Stroke) -> Vec<(f64, f64)> {
        let (start, end) = (stroke.line.from.0, stroke.line.to.0);
        let mut bays = self.across.bays(stroke.from);
        bays.retain(|bay| start.min(end) < bay.1 && bay.0 < start.max(end));
        sorted::sort_by(&mut bays, |one, other| (one.0 - start).abs() < (other.0 - start).abs());
        bays
    }

    pub(super) fn add_notes(&mut self, end: &End, y: f64, coming: &[(Kind, Area)], form: Form) -> Option<()> {
        let Some(id) = end.event else { return Some(()) };
        let (excerpt, inset) = (self.excerpt, self.half_of(id) - DOT);
        for note in excerpt.notes.get(&id).into_iter().flatten() {
            let x = self.across.x(note.node);
            let bays = [1.0, -1.0].into_iter().filter_map(|sign| self.bay_beside(x, sign, end.at));
            let bays =
                bays.map(|bay| if x < bay.0 { (bay.0 + inset, bay.1) } else { (bay.0, bay.1 - inset) });
            let mut forms: Vec<_> =
                bays.map(|bay| (bay, self.forms(&note.words, bay).swap_remove(0))).collect();
            forms.retain(|(_, lines)| lines.join(" ").len() <= note.words.len());
            sorted::sort_by_key(&mut forms, |(_, lines)| lines.len());

            let spots: Vec<_> =
                forms.iter().flat_map(|(bay, lines)| self.beside((x, y), *bay, lines)).collect();
            if !self.write_first_clear(spots, coming, note.class, Owner::Event(id), end.at) {
                (form >= Form::MarginNotes).then(|| self.margin_notes.push(&note.sentence))?;
            }
        }
        Some(())
    }

    /// Writes behind a wall how many messages it stops.
    pub(super) fn add_count(
        &mut self,
        stroke: Stroke,
        count: usize,
        coming: &[(Kind, Area)],
        form: Form,
    ) -> Option<()> {
        let Line { from, to } = stroke.line;
        let sign = (to.0 - from.0).signum();
        let lines = [format!("×{count}")];
        let bay = self.bay_beside(to.0, sign, stroke.from);
        let spots: Vec<_> = bay.into_iter().flat_map(|bay| self.beside(to, bay, &lines)).collect();
        if self.write_first_clear(spots, coming, "fault-word", Owner::Message(stroke.id), stroke.from) {
            return Some(());
        }
        self.lacks(&lines[0], form)
    }

    /// Returns false if a wall's name has no room beside it.
    pub(super) fn write_beside_wall(&mut self, wall: &Wall, at: Key) -> bool {
        let edges = [(wall.right, 1.0), (wall.left, -1.0)];
        let bays = edges.into_iter().filter_map(|(x, sign)| Some((x, self.bay_beside(x, sign, at)?)));
        let mut forms: Vec<_> =
            bays.map(|(x, bay)| (x, bay, self.forms(&wall.words, bay).swap_remove(0))).collect();
        forms.retain(|(.., lines)| {
            lines.join(" ") == wall.words && lines.len() <= 2 && self.in_flight.is_empty()
        });
        sorted::sort_by_key(&mut forms, |(.., lines)| lines.len());
        let y = self.row + 0.3;
        let spots: Vec<_> =
            forms.iter().flat_map(|(x, bay, lines)| self.beside((*x, y), *bay, lines)).collect();
        self.write_first_clear(spots, &[], "band-name", Owner::Margin, at)
    }

    fn forms(&self, words: &str, bay: (f64, f64)) -> Vec<Vec<String>> {
        if self.across.is_down {
            labels::forms(words, bay.1 - bay.0)
        } else {
            vec![level::form(words, bay.1 - bay.0)]
        }
    }

    fn beside<'s>(&self, point: (f64, f64), bay: (f64, f64), lines: &'s [String]) -> Vec<Spot<'s>> {
        if self.across.is_down {
            labels::beside(point, bay, lines).collect()
        } else {
            level::beside(point, bay, lines)
        }
    }

    fn write_first_clear(
        &mut self,
        spots: Vec<Spot<'_>>,
        coming: &[(Kind, Area)],
        class: &'static str,
        owner: Owner,
        from: Key,
    ) -> bool {
        let spot = spots.into_iter().find(|spot| self.is_clear(spot, coming));
        spot.inspect(|spot| self.write(spot, class, owner, from)).is_some()
    }

    fn is_clear(&self, spot: &Spot<'_>, coming: &[(Kind, Area)]) -> bool {
        let area = spot.area.padded(AIR.0, AIR.1);
        area.y - area.reach().1 >= self.ceiling
            && self.taken.is_clear_for_text(&area)
            && coming.iter().all(|(_, other)| !other.overlaps(&area))
    }

    pub(super) fn write(&mut self, spot: &Spot<'_>, class: &'static str, owner: Owner, from: Key) {
        self.taken.add(Kind::Text, spot.area.padded(AIR.0, AIR.1));
        self.pieces.texts.push(Text { lines: spot.texts(), class, owner, shown: from..NEVER });
    }

    /// Fails the row, unless it must be taken anyway. The author is then told of the text.
    fn lacks(&mut self, words: &str, form: Form) -> Option<()> {
        (form == Form::Crowded).then(|| self.pieces.unplaced.push(words.to_owned()))
    }
}
