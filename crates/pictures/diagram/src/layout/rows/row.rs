//! Tries one row for some ends of arrows and their events: whether their dots, arrows, label and notes are all clear
//! there. Lengths are in em.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::sorted;
use lightcone_sim::trace::FateKind;

use super::is_restart;
use super::labels::{Side, Spot, beside, forms, spots};
use super::pass::Pass;
use super::pieces::{Owner, Stroke, Text, Way};
use super::taken::Kind;
use crate::base::text::{BOLD, width};
use crate::content::names::name_of;
use crate::layout::geometry::{Area, Line};

/// Half the size of a dot or a cross, and of a dot with a violation's ring.
const DOT: f64 = 0.42;
const RING: f64 = 0.9;
/// The distance between a cross or a pause sign and the lane that its message misses.
const SHORT_OF_LANE: f64 = 1.4;
/// The height below a row that texts leave to the arrows that begin in it.
const AHEAD: f64 = 4.0;
/// The air around a text, along and across its lines.
const AIR: (f64, f64) = (0.15, 0.06);
/// A label stands above its arrow, unless that costs more height than this.
const WORTH_FOR_ABOVE: f64 = 0.7;
/// A round's label serves the arrows that begin within this distance of its row.
const SHARED: f64 = 3.0;

/// An event, the end of an arrow, or both.
#[derive(Clone, Copy, Debug)]
pub(super) struct End {
    pub at: Key,
    pub event: Option<EventId>,
    pub message: Option<MsgId>,
}

/// The ways to draw a row, from the best to the worst. Each also allows what those before it allow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Form {
    /// Arrows run from their senders, unless their messages are late.
    Whole,
    /// A note may stand in the margin.
    MarginNotes,
    /// Arrows arrive as stubs, and a label may stand level below its arrow's end.
    Stub,
    /// Lost messages are stubs too, and texts leave no room for the messages that are still in flight.
    Tight,
    /// The row is taken even if it is not clear.
    Crowded,
}

impl Pass<'_> {
    /// Adds the row's pieces if all are clear. `extra` is the row's distance from the highest possible one.
    pub(super) fn try_row(&mut self, ends: &[End], y: f64, extra: f64, form: Form) -> bool {
        let counts = (self.taken.count(), self.pieces.strokes.len(), self.pieces.texts.len());
        let is_clear = self.add_row(ends, y, extra, form).is_some();
        if !is_clear {
            self.taken.truncate(counts.0);
            self.pieces.strokes.truncate(counts.1);
            self.pieces.texts.truncate(counts.2);
            self.margin_notes.clear();
        }
        is_clear
    }

    fn add_row(&mut self, ends: &[End], y: f64, extra: f64, form: Form) -> Option<()> {
        let check = |is_clear: bool| (is_clear || form == Form::Crowded).then_some(());
        for id in ends.iter().filter_map(|end| end.event).filter(|&id| !is_restart(self.session.trace(), id))
        {
            let half = self.half_of(id);
            let dot = Area::upright(self.across.x(id.node), y, half, half);
            check(self.taken.is_clear_for_dot(&dot))?;
            self.taken.add(Kind::Dot, dot);
        }

        let strokes = self.strokes(ends, y, form);
        for (stroke, _) in strokes.iter().filter(|(stroke, _)| stroke.line.from.0 != stroke.line.to.0) {
            check(self.taken.is_clear_for_arrow(stroke.line))?;
            let (kind, tip) = tip_of(stroke);
            check(
                self.taken.is_clear_of_texts(&tip)
                    && (kind == Kind::Arrow || self.taken.is_clear_for_dot(&tip)),
            )?;
            self.taken.add(Kind::Arrow, Area::along(stroke.line));
            self.taken.add(kind, tip);
        }
        self.pieces.strokes.extend(strokes.iter().map(|&(stroke, _)| stroke));

        // Texts leave room for the arrows that end later.
        let leaving: Vec<Line> =
            ends.iter().filter_map(|end| end.event).flat_map(|id| self.leaving(id, y)).collect();
        check(leaving.iter().all(|&line| self.taken.is_clear_of_texts(&Area::along(line))))?;
        let passing = self
            .in_flight
            .iter()
            .filter(|&&id| form < Form::Tight && ends.iter().all(|end| end.message != Some(id)));
        let mut coming: Vec<Area> = passing
            .filter_map(|&id| self.way_of(id, y + 0.4))
            .chain(leaving.iter().copied())
            .map(Area::along)
            .collect();

        let round = self.add_label(&strokes, &coming, extra, form)?;
        coming.extend(
            leaving.iter().map(|line| {
                Area::enclosing([line.from, (line.to.0, y + AHEAD)].into_iter().map(Area::point))
            }),
        );
        for end in ends {
            self.add_notes(end, y, &coming, form)?;
        }
        for &(stroke, count) in strokes.iter().filter(|(_, count)| *count > 1) {
            self.add_count(stroke, count, &coming, form)?;
        }
        self.labelled.extend(round.map(|round| (round, y)));
        Some(())
    }

    /// Half the size of an event's mark. A recovery shares its mark with the boot that follows.
    fn half_of(&self, id: EventId) -> f64 {
        let is_own = |other: EventId| {
            other == id || other == EventId { index: id.index + 1, ..id } && is_restart(self.trace(), other)
        };
        if self.trace().violations().iter().any(|violation| is_own(violation.event)) { RING } else { DOT }
    }

    /// The line from a message's sender to its receiver's lane at `y`.
    fn way_of(&self, id: MsgId, y: f64) -> Option<Line> {
        let message = self.excerpt.message(id);
        let from = (self.across.x(id.node), *self.pieces.events.get(&message.sender?)?);
        Some(Line { from, to: (self.across.x(message.to), y.max(from.1 + self.hop)) })
    }

    /// The flattest lines that the messages of an event at `y` can take.
    fn leaving(&self, event: EventId, y: f64) -> Vec<Line> {
        let others = self.sent_at(event).map(|id| self.excerpt.message(id).to).filter(|&to| to != event.node);
        others
            .map(|to| Line { from: (self.across.x(event.node), y), to: (self.across.x(to), y + self.hop) })
            .collect()
    }

    /// The row's strokes, from the longest to the shortest. Messages that one wall stops share one, which counts them.
    fn strokes(&self, ends: &[End], y: f64, form: Form) -> Vec<(Stroke, usize)> {
        let mut strokes: Vec<(Stroke, usize)> = Vec::new();
        for stroke in ends.iter().filter_map(|end| self.stroke(end, y, form)) {
            let is_twin = |(other, _): &&mut (Stroke, usize)| {
                (other.way, stroke.way) == (Way::Lost, Way::Lost)
                    && (other.line.from, other.line.to.0) == (stroke.line.from, stroke.line.to.0)
            };
            match strokes.iter_mut().find(is_twin) {
                Some((_, count)) => *count += 1,
                None => strokes.push((stroke, 1)),
            }
        }
        let length = |(stroke, _): &(Stroke, usize)| (stroke.line.to.0 - stroke.line.from.0).abs();
        sorted::sort_by(&mut strokes, |one, other| length(one) > length(other));
        strokes
    }

    fn stroke(&self, end: &End, y: f64, form: Form) -> Option<Stroke> {
        let id = end.message?;
        let (message, record) = (self.excerpt.message(id), self.trace().message(id)?);
        let (sender, receiver) = (self.across.x(id.node), self.across.x(message.to));
        let whole = self.way_of(id, y).map(|line| Line { to: (receiver, y), ..line });
        let stroke = |way, line| Stroke { id, way, line, joins: None, from: end.at };
        if sender == receiver {
            return whole.filter(|_| end.event.is_some()).map(|line| stroke(Way::Whole, line));
        }

        let sign = (receiver - sender).signum();
        let stub = |way, to: (f64, f64), joins| {
            let bay = self.bay_beside(to.0, -sign, end.at)?;
            let room = if sign > 0.0 { to.0 - bay.0 } else { bay.1 - to.0 };
            let long = (width(&self.words_of(id, true), BOLD) + 2.2).min(room - 0.35).max(1.0);
            // A label of many lines needs more width the more it leans.
            let drop = long / if form >= Form::Tight { 32.0 } else { 8.0 };
            Some(Stroke { joins, ..stroke(way, Line { from: (to.0 - sign * long, to.1 - drop), to }) })
        };
        let lands = end.event.is_some() || !message.is_late && record.fate.kind == FateKind::ToCrashed;
        if lands && (message.is_late || form >= Form::Stub) {
            let left = self.pieces.strokes.iter().rfind(|it| it.id == id).map(|it| it.line.to);
            return stub(Way::Arrives, (receiver, y), left.or(whole.map(|it| it.from)));
        }

        let whole = whole?;
        let short = receiver - sign * SHORT_OF_LANE.min(self.across.gap * 0.3).max(0.8);
        let short = whole.point((short - sender) / (receiver - sender));
        let (way, to) = match self.across.wall_between(sender, receiver, end.at) {
            _ if lands => (Way::Whole, whole.to),
            Some((near, _)) if record.fate.kind == FateKind::Cut && !message.is_late => {
                (Way::Lost, (near, y))
            }
            _ if message.is_late => (Way::Leaves { is_held: record.by_hand || record.is_held() }, short),
            _ => (Way::Lost, short),
        };
        if form >= Form::Tight {
            stub(way, (to.0, y), Some(whole.from))
        } else {
            Some(stroke(way, Line { to, ..whole }))
        }
    }

    /// The bay around `x`, or else the next one: on its left if `sign` is negative.
    fn bay_beside(&self, x: f64, sign: f64, now: Key) -> Option<(f64, f64)> {
        let mut bays = self.across.bays(now).into_iter();
        if sign < 0.0 { bays.rfind(|bay| bay.0 < x) } else { bays.find(|bay| bay.1 > x) }
    }

    /// A message's label. A stub whose sender's event is out of sight names the sender.
    fn words_of(&self, id: MsgId, is_stub: bool) -> String {
        let message = self.excerpt.message(id);
        if is_stub && message.sender.is_none() && !message.words.is_empty() {
            return format!("{} from {}", message.words, name_of(self.session.scenario(), id.node));
        }
        message.words.clone()
    }

    /// Labels one of the strokes, unless a label of their round is near. Each stub at a receiver has its own. Returns the round
    /// if it got a label that others can share.
    fn add_label(
        &mut self,
        strokes: &[(Stroke, usize)],
        coming: &[Area],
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
        if self.labelled.get(&round).is_some_and(|y| others.iter().all(|it| it.line.from.1 < y + SHARED)) {
            return Some(None);
        }
        self.label_one_of(&others, &self.words_of(first.id, false), coming, extra, form)?;
        Some(Some(round))
    }

    fn label_one_of(
        &mut self,
        strokes: &[Stroke],
        words: &str,
        coming: &[Area],
        extra: f64,
        form: Form,
    ) -> Option<()> {
        let from = strokes.iter().map(|stroke| stroke.from).min()?;
        let sides = match form {
            _ if extra < WORTH_FOR_ABOVE => &[Side::Above][..],
            Form::Whole | Form::MarginNotes => &[Side::Above, Side::Below],
            _ => &[Side::Above, Side::Below, Side::AtEnd],
        };
        for (&side, stroke) in sides.iter().flat_map(|side| strokes.iter().map(move |stroke| (side, stroke)))
        {
            let (start, end) = (stroke.line.from.0, stroke.line.to.0);
            let mut bays = self.across.bays(stroke.from);
            bays.retain(|bay| start.min(end) < bay.1 && bay.0 < start.max(end));
            sorted::sort_by(&mut bays, |one, other| (one.0 - start).abs() < (other.0 - start).abs());

            for bay in bays {
                let forms = forms(words, bay.1 - bay.0);
                let spots = forms.iter().flat_map(|lines| spots(stroke.line, bay, side, lines));
                let class = if stroke.id.node.is_client() || self.excerpt.message(stroke.id).to.is_client() {
                    "label client in-story"
                } else {
                    "label in-story"
                };
                if words.is_empty()
                    || self.write_first_clear(spots, coming, class, Owner::Message(stroke.id), from)
                {
                    return Some(());
                }
            }
        }
        self.lacks(words, form)
    }

    fn add_notes(&mut self, end: &End, y: f64, coming: &[Area], form: Form) -> Option<()> {
        let Some(id) = end.event else { return Some(()) };
        let (excerpt, inset) = (self.excerpt, self.half_of(id) - DOT);
        for note in excerpt.notes.get(&id).into_iter().flatten() {
            let x = self.across.x(note.node);
            let bays = [1.0, -1.0].into_iter().filter_map(|sign| self.bay_beside(x, sign, end.at));
            let bays =
                bays.map(|bay| if x < bay.0 { (bay.0 + inset, bay.1) } else { (bay.0, bay.1 - inset) });
            let mut forms: Vec<_> =
                bays.map(|bay| (bay, forms(&note.words, bay.1 - bay.0).swap_remove(0))).collect();
            forms.retain(|(_, lines)| lines.join(" ").len() <= note.words.len());
            sorted::sort_by_key(&mut forms, |(_, lines)| lines.len());

            let spots = forms.iter().flat_map(|(bay, lines)| beside((x, y), *bay, lines));
            if !self.write_first_clear(spots, coming, note.class, Owner::Event(id), end.at) {
                (form >= Form::MarginNotes).then(|| self.margin_notes.push(&note.sentence))?;
            }
        }
        Some(())
    }

    /// Writes behind a wall how many messages it stops.
    fn add_count(&mut self, stroke: Stroke, count: usize, coming: &[Area], form: Form) -> Option<()> {
        let Line { from, to } = stroke.line;
        let sign = (to.0 - from.0).signum();
        let lines = [format!("×{count}")];
        let bay = self.bay_beside(to.0, sign, stroke.from);
        let spots = bay.into_iter().flat_map(|bay| beside(to, bay, &lines));
        if self.write_first_clear(spots, coming, "fault-word", Owner::Message(stroke.id), stroke.from) {
            return Some(());
        }
        self.lacks(&lines[0], form)
    }

    fn write_first_clear<'s>(
        &mut self,
        mut spots: impl Iterator<Item = Spot<'s>>,
        coming: &[Area],
        class: &'static str,
        owner: Owner,
        from: Key,
    ) -> bool {
        let is_clear = |spot: &Spot<'_>| {
            let area = spot.area.padded(AIR.0, AIR.1);
            area.y - area.reach().1 >= self.ceiling
                && self.taken.is_clear_for_text(&area)
                && coming.iter().all(|line| !line.overlaps(&area))
        };
        let Some(spot) = spots.find(is_clear) else { return false };
        self.taken.add(Kind::Text, spot.area.padded(AIR.0, AIR.1));
        self.pieces.texts.push(Text { lines: spot.texts(), class, owner, from });
        true
    }

    /// Fails the row, unless it must be taken anyway. The author is then told of the text.
    fn lacks(&mut self, words: &str, form: Form) -> Option<()> {
        (form == Form::Crowded).then(|| self.pieces.unplaced.push(words.to_owned()))
    }
}

/// The head of a stroke, or the sign at its end.
fn tip_of(stroke: &Stroke) -> (Kind, Area) {
    let (shaft, (x, y)) = (Area::along(stroke.line), stroke.line.to);
    match stroke.way {
        Way::Lost => (Kind::Dot, Area::upright(x, y, DOT, DOT)),
        Way::Leaves { .. } => (Kind::Dot, Area::upright(x, y, 0.58, 0.58)),
        _ => (
            Kind::Arrow,
            Area { x: x - 0.75 * shaft.turn.0, y: y - 0.75 * shaft.turn.1, half: (0.3, 0.26), ..shaft },
        ),
    }
}
