//! Goes through an excerpt once, and gives each item its row. Nothing later moves it. Lengths are in em.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::sorted::{self, Map, Set};
use lightcone_sim::trace::{FateKind, Instant, Trace};
use lightcone_sim::{NodeId, Session};

use super::across::Across;
use super::is_restart;
use super::pieces::{Pieces, Way};
use super::row::{self, End, Form};
use super::taken::Taken;
use crate::content::excerpt::{Excerpt, Item, Sentence, States};

/// The least height of an arrow, and the least distance between two dots on a lane.
const HOP: f64 = 1.2;
const DOT: f64 = 0.7;
/// Where time runs across, hops and steps are so much longer: a label is wider than it is high.
const SIDEWAYS: f64 = 2.0;
/// An arrow of the least height looks flat beyond this width.
const WIDE: f64 = 9.0;
/// The distance between the rows that are tried, and the number of tries.
const STEP: f64 = 0.2;
const TRIES: u32 = 45;
/// Keeping other arrows away from a label is worth so many tries.
const TRIES_APART: u32 = 13;
/// The least height of a deciding timer's bar.
const WAIT: f64 = 2.5;
/// The room above and below a move's thin line.
const AROUND_RULE: f64 = 0.25;
/// The number of later items among which a row looks for the rest of its round.
const LOOK_AHEAD: usize = 64;
/// Without a margin, a sentence waits for at most so many rows. The arrows that are still in flight then arrive as stubs.
const MAX_WAITED: usize = 8;

pub(super) struct Pass<'a> {
    pub session: &'a dyn Session,
    pub excerpt: &'a Excerpt,
    pub across: &'a Across,
    spread: f64,
    dot: f64,
    pub pieces: Pieces,
    pub taken: Taken,
    /// No later event lies above this row.
    pub row: f64,
    /// The present move's thin line. No text reaches above it.
    pub ceiling: f64,
    pub margin_floor: f64,
    /// Where time runs across, the titles of moves have their own lines. This is where the latest one ends.
    pub title_floor: f64,
    /// The row of each round's latest label.
    pub labelled: Map<usize, f64>,
    /// The messages whose sender has its row, and whose arrow has not.
    pub in_flight: Vec<MsgId>,
    /// The late messages that have their first stub and will get a second one, with the end of the first.
    pub held: Map<MsgId, (f64, f64)>,
    /// The row of each lane's latest mark, or a little more if that has a ring.
    pub lanes: Map<NodeId, f64>,
    /// The notes of the present row that have no room beside their dots.
    pub margin_notes: Vec<&'a Sentence>,
    /// The moment of the latest row, if no message led to it.
    began: Option<Key>,
    /// The walls that have begun by then have their names.
    named_until: Option<Instant>,
    /// Without a margin, the sentences that wait for the arrows beside them to end.
    waiting: Vec<(Key, &'a Sentence)>,
}

impl<'a> Pass<'a> {
    pub fn new(session: &'a dyn Session, excerpt: &'a Excerpt, across: &'a Across, spread: f64) -> Pass<'a> {
        Pass {
            session,
            excerpt,
            across,
            spread,
            dot: DOT * spread.sqrt(),
            pieces: Pieces::default(),
            taken: Taken::default(),
            row: 0.0,
            ceiling: 0.0,
            margin_floor: 0.0,
            title_floor: 0.0,
            labelled: Map::new(),
            in_flight: Vec::new(),
            held: Map::new(),
            lanes: Map::new(),
            margin_notes: Vec::new(),
            began: None,
            named_until: None,
            waiting: Vec::new(),
        }
    }

    pub fn trace(&self) -> &'a Trace {
        self.session.trace()
    }

    /// The least height of an arrow that is so wide. A picture with room to spare gives more to the wide ones.
    pub fn hop(&self, width: f64) -> f64 {
        let for_width = (self.spread - 1.0).min(1.0) * (width.abs() / WIDE - 1.0).clamp(0.0, 1.5);
        HOP * if self.across.is_down { self.spread + for_width } else { self.spread * SIDEWAYS }
    }

    pub fn floor(&self) -> f64 {
        self.taken.floor().max(self.margin_floor).max(self.title_floor).max(self.row)
    }

    pub fn run(mut self) -> Pieces {
        let items = &self.excerpt.items;
        let (mut placed, mut waited) = (Set::new(), 0);
        for (index, (at, item)) in items.iter().enumerate() {
            match item {
                _ if placed.contains(&index) => continue,
                Item::Move(title) => self.begin_move(*at, title),
                Item::Fold(words) => self.end_fold(*at, words),
                Item::States(states) => self.add_states(*at, states),
                Item::Mesh(mesh) => self.add_mesh(*at, mesh),
                Item::Links => self.change_links(*at),
                Item::Sentence(_) => self.tell(*at, item.sentences(), self.row),
                Item::Event(..) | Item::End(_) => {
                    let round = self.round_from(index, &placed);
                    placed.extend(round.iter().copied());
                    let ends: Vec<End> = round.into_iter().filter_map(|index| self.end_of(index)).collect();
                    let y = self.place(&ends, !item.sentences().is_empty());
                    self.tell(*at, item.sentences(), y);
                }
            }
            self.pieces.floors.push((*at, self.taken.floor().max(self.title_floor).max(self.row)));
            waited = if self.waiting.is_empty() { 0 } else { waited + 1 };
            if self.in_flight.is_empty() || waited > MAX_WAITED {
                self.write_waiting();
            }
        }

        self.write_waiting();
        self.pieces.length = self.floor() + AROUND_RULE;
        self.add_bars();

        let mut floors = std::mem::take(&mut self.pieces.floors);
        sorted::sort_by_key(&mut floors, |&(at, _)| at);
        let mut lowest = 0.0_f64;
        for (_, y) in &mut floors {
            lowest = lowest.max(*y);
            *y = lowest;
        }
        Pieces { floors, spread: self.spread, ..self.pieces }
    }

    fn begin_move(&mut self, at: Key, title: &str) {
        self.write_waiting();
        let is_first = self.pieces.rules.is_empty() && self.taken.count() == 0;
        self.ceiling = if is_first { self.margin_floor } else { self.floor() + AROUND_RULE * self.spread };
        self.pieces.rules.push((at, self.ceiling));
        self.pieces.rows.push((at, self.ceiling));

        self.margin_floor = self.ceiling + AROUND_RULE / 2.0;
        self.row = self.margin_row();
        self.write_title(self.row, title, at);
        self.began = Some(at);
    }

    fn add_states(&mut self, at: Key, states: &States) {
        let top = self.floor();
        self.pieces.rules.push((at, top));

        self.margin_floor = top + AROUND_RULE / 2.0;
        let y = self.margin_row();
        states.title.iter().for_each(|(title, from)| self.write_title(y, title, *from));
        let y = if self.across.is_down { self.margin_row() } else { y };
        states.outcome.iter().for_each(|outcome| self.write_sentence(y, outcome, at));

        let top = if self.across.margin == 0.0 { self.floor() } else { top };
        self.pieces.states.push((at, top, states.span));
        self.pieces.rows.push((at, top));
        self.row = top + self.across.states_length;
    }

    fn end_fold(&mut self, at: Key, words: &str) {
        self.write_waiting();
        if self.pieces.rules.last().is_none_or(|&(start, _)| start < at) {
            self.margin_floor = self.floor() + if self.taken.count() == 0 { 0.0 } else { 2.0 * AROUND_RULE };
        }
        self.row = self.margin_row();
        self.pieces.rows.push((at, self.row));
        self.write_line(self.row, "episode-detail", words, at);
        self.name_walls(at);
    }

    /// A wall begins or ends below all that is drawn.
    fn change_links(&mut self, at: Key) {
        self.row = self.row.max(self.taken.floor() + AROUND_RULE);
        self.pieces.rows.push((at, self.row));
        self.name_walls(at);
    }

    /// Writes the name of each new wall beside its upper end, or else in the margin.
    fn name_walls(&mut self, at: Key) {
        let named = self.named_until.replace(at.instant());
        for wall in self.across.walls_at(at).filter(|wall| Some(wall.from) > named) {
            // A wall that has just begun is drawn as far as its name.
            self.pieces.rows.push((at, self.row + HOP));
            if !self.write_beside_wall(wall, at) {
                self.write_line(self.row.max(self.margin_row()), "band-name", &wall.words, at);
            }
        }
    }

    fn tell(&mut self, at: Key, sentences: impl IntoIterator<Item = &'a Sentence>, y: f64) {
        for sentence in sentences {
            if self.across.margin == 0.0 {
                self.waiting.push((at, sentence));
            } else {
                self.write_sentence(y.max(self.margin_row()), sentence, at);
            }
        }
    }

    fn write_waiting(&mut self) {
        for (index, (at, sentence)) in std::mem::take(&mut self.waiting).into_iter().enumerate() {
            // With gaps between the sentences, the lanes would look dashed.
            let y = if index == 0 { self.margin_row() } else { self.next_line() };
            self.write_sentence(y, sentence, at);
        }
    }

    fn end_of(&self, index: usize) -> Option<End> {
        let is_drawn = |id: &MsgId| self.excerpt.messages.contains_key(id);
        match self.excerpt.items[index] {
            (at, Item::Event(id, _)) => {
                Some(End { at, event: Some(id), message: self.trace().received_at(id).find(is_drawn) })
            }
            (at, Item::End(id)) => Some(End { at, event: None, message: Some(id) }),
            _ => None,
        }
    }

    /// The item at `first`, and the later ends of its round that can share its row. They may pass other arrivals, but no
    /// timer, call, fault or outcome.
    fn round_from(&self, first: usize, placed: &Set<usize>) -> Vec<usize> {
        let kind = |end: End| {
            let message = self.excerpt.message(end.message?);
            let is_sent = message.sender.is_none_or(|event| self.pieces.events.contains_key(&event));
            let is_stub = message.is_late && end.event.is_some();
            is_sent.then_some((message.round, is_stub))
        };
        let own = self.end_of(first).and_then(kind);
        let mut round = vec![first];
        if own.is_none() {
            return round;
        }

        let mut busy: Set<_> =
            self.end_of(first).and_then(|end| end.event).map(|id| id.node).into_iter().collect();
        for index in (first + 1..self.excerpt.items.len()).take(LOOK_AHEAD).filter(|it| !placed.contains(it))
        {
            let is_plain =
                |end: &End| end.message.is_some() && self.excerpt.items[index].1.sentences().is_empty();
            let Some(end) = self.end_of(index).filter(is_plain) else { break };
            if end.event.is_none_or(|id| busy.insert(id.node)) && kind(end) == own {
                round.push(index);
            }
        }
        round
    }

    /// Places ends in one row, or else each in its own. If no row is clear for an arrow, it arrives as a late one does.
    fn place(&mut self, ends: &[End], has_sentence: bool) -> f64 {
        let mut least = ends.iter().map(|end| self.least_row(end)).fold(self.row, f64::max);
        if has_sentence && self.across.margin > 0.0 {
            least = least.max(self.margin_row());
        }

        let drawn = self.pieces.strokes.len();
        let mut found =
            self.first_clear(ends, least, Form::Apart).or_else(|| self.first_clear(ends, least, Form::Whole));
        if found.is_none() && ends.len() > 1 {
            return ends.iter().map(|&end| self.place(&[end], false)).fold(least, f64::max);
        }
        for form in [Form::MarginNotes, Form::Stub, Form::Tight] {
            found = found.or_else(|| self.first_clear(ends, least, form));
        }
        let y = found.unwrap_or_else(|| {
            let y = self.floor().max(least) + 2.0 * HOP;
            self.try_row(ends, y, y - least, Form::Crowded);
            y
        });

        for stroke in &self.pieces.strokes[drawn..] {
            self.held.remove(&stroke.id);
            if matches!(stroke.way, Way::Leaves { .. }) && self.excerpt.message(stroke.id).arrives {
                self.held.insert(stroke.id, stroke.line.to);
            }
        }
        for end in ends {
            self.pieces.rows.push((end.at, y));
            self.in_flight.retain(|&id| Some(id) != end.message);
            if let Some(id) = end.event {
                self.pieces.events.insert(id, y);
                self.lanes.insert(id.node, y + self.half_of(id) - row::DOT);
                self.in_flight.extend(self.sent_at(id).collect::<Vec<_>>());
            }
        }
        let notes = std::mem::take(&mut self.margin_notes);
        self.tell(ends[0].at, notes, y);
        self.began = ends.first().filter(|end| end.message.is_none()).map(|end| end.at);
        self.row = self.row.max(y);
        y
    }

    fn first_clear(&mut self, ends: &[End], least: f64, form: Form) -> Option<f64> {
        let length = if self.across.is_down { STEP } else { STEP * SIDEWAYS };
        let extras =
            (0..if form == Form::Apart { TRIES_APART } else { TRIES }).map(|step| f64::from(step) * length);
        extras
            .into_iter()
            .find(|&extra| self.try_row(ends, least + extra, extra, form))
            .map(|extra| least + extra)
    }

    /// An event lies a dot after its lane's last event, and a row after its message left.
    fn least_row(&self, end: &End) -> f64 {
        let message = end.message.map(|id| self.excerpt.message(id));
        let left = end.message.and_then(|id| self.way_of(id, 0.0)).map_or(0.0, |way| way.to.1);
        let left = end.message.and_then(|id| self.held.get(&id)).map_or(left, |(_, y)| y + HOP);
        let Some(id) = end.event else {
            let record = end.message.and_then(|id| self.trace().message(id));
            let crash =
                record.filter(|it| it.fate.kind == FateKind::ToCrashed).and_then(|it| self.lanes.get(&it.to));
            return crash.map_or(left, |y| left.max(y + HOP));
        };

        if is_restart(self.trace(), id)
            && let Some(&recovery) = self.pieces.events.get(&EventId { index: id.index - 1, ..id })
        {
            return recovery;
        }
        let step = self.dot + self.half_of(id) - row::DOT;
        let on_lane = self.lanes.get(&id.node).map_or(self.dot, |y| y + step);
        // A timer, a call or a fault comes visibly after what went before, unless they begin together.
        let is_later = message.is_none() && self.began.is_none_or(|before| before.at < end.at.at);
        let waited = self.excerpt.waits.iter().filter(|wait| wait.end == id);
        let waited = waited
            .filter_map(|wait| self.pieces.events.get(&wait.set))
            .fold(0.0, |most, y| (y + WAIT).max(most));
        left.max(on_lane).max(waited).max(if is_later { self.row + step } else { 0.0 })
    }

    /// The drawn messages that an event sends.
    pub fn sent_at(&self, event: EventId) -> impl Iterator<Item = MsgId> {
        let (node, sends) = (event.node, self.trace().sends(event));
        let [first, last] =
            [sends.clone().next(), sends.last()].map(|seq| MsgId::new(node, seq.unwrap_or(0)));
        self.excerpt.messages.range(first..=MsgId { copy: u32::MAX, ..last }).map(|(&id, _)| id)
    }
}
