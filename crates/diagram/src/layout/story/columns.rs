//! Shares the time axis out among a story's columns, and folds episodes until all fit. Lengths are in em.

use std::ops::Range;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Rank;
use lightcone_sim::scenario::Action;
use lightcone_sim::session::Session;
use lightcone_sim::sorted::Map;
use lightcone_sim::story::{Episode, Story};
use lightcone_sim::trace::FateKind;

use crate::base::text::width;
use crate::base::view::Flow;
use crate::content::cast::{Cast, holds_all};
use crate::layout::story::headings::Head;
use crate::layout::story::{Fold, Telling};

/// The length of an arrow: where there is room, and then in two steps before an episode folds for want of it.
const SLANTS: [f64; 3] = [5.4, 3.9, TIGHT];
const TIGHT: f64 = 3.1;
/// One step more while the reader chooses each message, and wants to see them all.
const BY_HAND: f64 = 2.0;

/// The least distance between two marks: on different lanes, and on one lane.
const APART: f64 = 0.3;
const ON_ONE_LANE: f64 = 1.2;

/// The margins before a column's first mark and after its last.
const LEAD: f64 = 1.0;
const TRAIL: f64 = 1.4;

/// The room for a violation's sentence or a note, and for a fault's word.
const SENTENCE: f64 = 8.0;
const FAULT: f64 = 1.0;
const FRESH_FAULT: f64 = 6.0;

/// The latest so many episodes, and as many earlier turns, may get a column. The others always share strips.
const CANDIDATES: usize = 10;

/// A column marks at most this many of its faults: the latest.
const FAULTS: usize = 6;

/// One episode, several that share a strip, or the time since the last outcome.
pub(super) struct Part {
    /// Indices into the story's episodes. Empty for the open column.
    pub episodes: Range<usize>,
    pub end: Key,
    pub fold: Fold,
    pub cast: Cast,
    pub head: Head,
    /// The length at which the label of its last message fits.
    label: f64,
}

/// A mark that needs a position of its own.
#[derive(Clone, Copy, Default)]
pub(super) struct Stop {
    /// `None` for the arrival at a crashed node.
    pub event: Option<EventId>,
    /// The sending of the message that arrives here.
    sent: Option<Key>,
    /// The least distance to the column's end.
    room: f64,
    pub x: f64,
}

pub(super) struct Plan<'a> {
    session: &'a dyn Session,
    story: &'a Story,
    pub episodes: Vec<Episode<'a>>,
    pub parts: Vec<Part>,
    pub slant: f64,

    flow: Flow,
    /// The least length of a column that shows states.
    states: Option<f64>,
    pub stops: Map<Key, Stop>,
    /// The position at which each part ends.
    pub ends: Vec<f64>,
}

impl<'a> Plan<'a> {
    /// Plans the columns with as few folds as possible, however long they get.
    pub fn new(session: &'a dyn Session, story: &'a Story, telling: &Telling, flow: Flow) -> Plan<'a> {
        let episodes = story.episodes(telling.now);
        let recent = episodes.len().saturating_sub(CANDIDATES);
        let turns = (0..recent).rev().filter(|&place| episodes[place].rank() >= Rank::Turn);
        let first_turn = turns.take(CANDIDATES).last().unwrap_or(recent);

        let mut parts: Vec<Part> = Vec::new();
        let mut after = Key::START;
        for (place, &episode) in episodes.iter().enumerate() {
            let is_candidate = place >= recent || place >= first_turn && episode.rank() >= Rank::Turn;
            let mut part = Part::new(place..place + 1, episode.end(), Fold::Strip);
            if is_candidate && episode.first() >= telling.from || telling.unfolded == Some(episode.first()) {
                part.fold = Fold::Open;
                part.cast = Cast::of(session, story, episode, after, telling.now);
                part.head = Head::new(episode.heading(session), flow);
                part.label = label_room(session, episode.event(), flow);
            }
            parts.push(part);
            after = episode.end();
        }

        let has_moved_on =
            after.at < telling.now.at || session.trace().step(after).is_some_and(|next| next <= telling.now);
        if has_moved_on || parts.is_empty() {
            let cast = Cast::open(session, story, after, telling.now);
            let fault = story.faults(telling.now).last().filter(|&&(at, _)| at > after);
            let head = fault.map(|&(_, event)| Head::of_fault(session, event, flow)).unwrap_or_default();
            parts.push(Part {
                cast,
                head,
                ..Part::new(episodes.len()..episodes.len(), telling.now, Fold::Open)
            });
        } else if let Some(last) = parts.last_mut() {
            last.end = telling.now;
            last.cast.add_stepped(session.trace(), telling.now);
        }

        let mut plan = Plan {
            session,
            story,
            episodes,
            parts,
            slant: SLANTS[0],
            flow,
            states: None,
            stops: Map::new(),
            ends: Vec::new(),
        };
        plan.place();
        plan
    }

    /// With a `length`, gives every column at least that, and no marks.
    pub fn of_states(mut self, length: Option<f64>) -> Plan<'a> {
        if length.is_some() {
            self.states = length;
            self.parts.iter_mut().for_each(|part| part.cast = Cast::default());
            self.place();
        }
        self
    }

    pub fn now(&self) -> Key {
        self.parts.last().map_or(Key::START, |last| last.end)
    }

    pub fn is_noted(&self, id: EventId) -> bool {
        self.session
            .scenario()
            .script
            .iter()
            .any(|entry| matches!(entry.action, Action::Note { event, .. } if event == id))
    }

    pub fn tighten(&mut self) {
        self.slant = TIGHT;
        self.place();
    }

    pub fn length(&self) -> f64 {
        self.ends.last().copied().unwrap_or_default()
    }

    /// Folds episodes until the story fits `room`, or only the newest and the unfolded one are left. Folds or
    /// tightens at `least` so many times, and returns how often it did.
    pub fn fit(&mut self, room: f64, telling: &Telling, least: usize) -> usize {
        let is_held = holds_all(self.session.trace(), telling.now);
        let is_by_hand = is_held && self.flow == Flow::LeftToRight && !telling.fills;

        let mut squeezes = 0;
        while self.length() > room || squeezes < least {
            match self.next_fold(telling.unfolded) {
                Some((0, place, fold)) if !telling.fills => self.parts[place].fold = fold,
                _ if let Some(shorter) = SLANTS.into_iter().find(|&it| it < self.slant) => {
                    self.slant = shorter
                }
                _ if is_by_hand && self.slant > BY_HAND => self.slant = BY_HAND,
                Some((_, place, fold)) => self.parts[place].fold = fold,
                None => break,
            }
            self.place();
            squeezes += 1;
        }
        squeezes
    }

    /// The fold that loses least, with its cost and its part. The set-up and the background cost nothing. Then old
    /// episodes give up their arrows and their headings before recent ones do, and lower ranks before higher ones.
    fn next_fold(&self, unfolded: Option<Key>) -> Option<(u8, usize, Fold)> {
        let mut newer = 0;
        let mut best = None;
        for (place, part) in self.parts.iter().enumerate().rev() {
            let Some(episode) = self.episodes.get(part.episodes.start).filter(|_| part.fold != Fold::Strip)
            else {
                continue;
            };
            let (cost, fold) = match (episode.rank(), part.fold) {
                (Rank::Background, Fold::Open) if newer >= 3 => (0, Fold::Narrow),
                (Rank::Background | Rank::Setup, Fold::Narrow) if newer >= 6 => (0, Fold::Strip),
                (Rank::Background, Fold::Narrow) if newer >= 3 => (2, Fold::Strip),
                (Rank::Setup, Fold::Open) => (0, Fold::Narrow),
                (Rank::Violation, Fold::Open) => (3, Fold::Narrow),
                (_, Fold::Open) => (if newer >= 2 { 1 } else { 3 }, Fold::Narrow),
                (Rank::Step, _) if newer >= 8 => (2, Fold::Strip),
                (Rank::Turn, _) if newer >= 9 => (2, Fold::Strip),
                _ => (4, Fold::Strip),
            };

            let choice = (cost, episode.rank(), place, fold);
            if newer > 0 && unfolded != Some(episode.first()) && best.is_none_or(|best| choice < best) {
                best = Some(choice);
            }
            newer += 1;
        }
        best.map(|(cost, _, place, fold)| (cost, place, fold))
    }

    /// Stretches or squeezes all columns to the length `room`.
    pub fn scale_to(&mut self, room: f64) {
        let factor = room / self.length();
        self.slant *= factor;
        self.ends.iter_mut().for_each(|end| *end *= factor);
        self.stops.iter_mut().for_each(|(_, stop)| stop.x *= factor);
    }

    /// Gives each column the length that its own marks and its heading need. So a later column moves no earlier one.
    fn place(&mut self) {
        self.parts.dedup_by(|next, strip| {
            let merges = next.fold == Fold::Strip && strip.fold == Fold::Strip;
            if merges {
                strip.episodes.end = next.episodes.end;
                strip.end = next.end;
            }
            merges
        });
        if self.states.is_some() {
            self.stops = Map::new()
        } else {
            self.collect_stops()
        }

        let mut stops: Vec<(Key, &mut Stop)> = self.stops.iter_mut().map(|(&at, stop)| (at, stop)).collect();
        let mut rest = &mut stops[..];
        let mut from = 0.0;
        self.ends.clear();
        for part in &self.parts {
            let own;
            (own, rest) = rest.split_at_mut(rest.partition_point(|(at, _)| *at <= part.end));

            let needed = space_out(own, if part.fold == Fold::Open { self.slant } else { TIGHT });
            let label = if part.fold == Fold::Open && self.slant >= TIGHT { part.label } else { 0.0 };
            let least = self.states.filter(|_| part.fold != Fold::Strip).unwrap_or(label);
            let length = needed.max(least).max(part.head.length(part.fold, self.flow));

            for (_, stop) in own {
                stop.x = from + stop.x * length / needed;
            }
            from += length;
            self.ends.push(from);
        }
    }

    fn collect_stops(&mut self) {
        let trace = self.session.trace();
        let mut stops: Map<Key, Stop> = Map::new();
        let mut add = |id: EventId, room: f64| {
            if let Some(event) = trace.event(id) {
                let stop = stops.or_default(event.key);
                stop.event = Some(id);
                stop.room = stop.room.max(room);
            }
        };

        let mut after = Key::START;
        for part in &self.parts {
            let is_within =
                |id: EventId| trace.event(id).is_some_and(|it| after < it.key && it.key <= part.end);
            let faults = self.story.faults(part.end).iter().rev().take_while(|&&(at, _)| at > after);
            faults
                .take(if part.fold == Fold::Strip { 1 } else { FAULTS })
                .for_each(|&(_, id)| add(id, FAULT));

            // A fault at the playhead has no later marks to make room for its name.
            if let Some(&(at, id)) = self.story.faults(part.end).last()
                && at.at == self.now().at
                && part.episodes.is_empty()
            {
                add(id, FRESH_FAULT);
            }

            match part.fold {
                Fold::Strip => {}
                Fold::Narrow => add(self.episodes[part.episodes.start].event(), 0.0),
                Fold::Open => {
                    part.cast.events.iter().chain(&part.cast.kept).for_each(|&id| add(id, 0.0));
                    let broken =
                        self.episodes.get(part.episodes.start).filter(|it| it.rank() == Rank::Violation);
                    broken.into_iter().for_each(|episode| add(episode.event(), SENTENCE));
                }
            }
            for entry in self.session.scenario().script.iter().filter(|_| part.fold != Fold::Strip) {
                if let Action::Note { event, .. } = entry.action
                    && is_within(event)
                {
                    add(event, SENTENCE);
                }
            }
            after = part.end;
        }

        for part in self.parts.iter().filter(|part| part.fold == Fold::Open) {
            let kept = part.cast.kept.iter().flat_map(|&id| trace.received_at(id));
            for id in part.cast.strong.iter().copied().chain(kept) {
                let sender = trace.sender(id).and_then(|sender| trace.event(sender));
                let Some((message, sender)) = trace.message(id).zip(sender) else { continue };
                let handled = trace.event(EventId { node: message.to, index: message.fate.event });
                let arrival = handled.map_or(Key::fate(message.fate.at, message.to, id), |event| event.key);

                if stops.contains_key(&arrival)
                    || arrival <= part.end && message.fate.kind == FateKind::ToCrashed
                {
                    stops.or_default(arrival).sent = Some(sender.key);
                } else if let Some(stop) = stops.get_mut(&sender.key) {
                    stop.room = stop.room.max(self.slant);
                }
            }
        }

        self.stops = stops;
    }
}

impl Part {
    fn new(episodes: Range<usize>, end: Key, fold: Fold) -> Part {
        Part { episodes, end, fold, cast: Cast::default(), head: Head::default(), label: 0.0 }
    }
}

fn label_room(session: &dyn Session, event: EventId, flow: Flow) -> f64 {
    let message = session.trace().received_at(event).next().filter(|_| flow == Flow::LeftToRight);
    message.and_then(|id| session.message(id)).map_or(0.0, |it| width(&it.label, 1.0).min(SENTENCE) + TIGHT)
}

/// Places a column's marks in their order, as closely as their arrows allow. Returns the column's length.
fn space_out(stops: &mut [(Key, &mut Stop)], slant: f64) -> f64 {
    let mut length = LEAD + TRAIL;
    for place in 0..stops.len() {
        let own = *stops[place].1;
        // An arrow from an earlier column has that column's margin too.
        let mut x = if own.sent.is_some() { slant - TRAIL } else { LEAD };
        for (at, earlier) in &stops[..place] {
            let shares_lane = earlier.event.map(|id| id.node) == own.event.map(|id| id.node);
            let gap = if own.sent == Some(*at) {
                slant
            } else if shares_lane {
                ON_ONE_LANE
            } else {
                APART
            };
            // A fault's word stands beside its mark.
            x = x.max(earlier.x + if earlier.room == FAULT { gap + FAULT } else { gap });
        }

        stops[place].1.x = x;
        length = length.max(x + own.room.max(TRAIL));
    }
    length
}
