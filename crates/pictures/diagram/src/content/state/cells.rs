//! Converts a state picture into drawable pieces and a text description.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::{Deadline, Form, Item, Picture, Standing};
use lightcone_sim::protocol::{self, LogItem, Weight};
use lightcone_sim::skew::{Skew, timestamp};
use lightcone_sim::trace::{OpRecord, Trace};
use lightcone_sim::{NodeId, Ns, Session};

use crate::base::ink::Ink;
use crate::base::palette::{hue, ordinal};
use crate::base::text::brief;
use crate::content::names::name_of;
use crate::content::rivals::rival_hue;
use crate::content::state::after;

pub(crate) const DELETED: &str = "deleted";

/// Counts above this are shown as text instead of dots.
const MAX_DOTS: u32 = 9;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Cell {
    pub pieces: Vec<Piece>,
    pub order: Order,
    /// A text description of the whole picture.
    pub title: String,
}

/// The arrangement of a cell's pieces.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Order {
    /// One after another, in lines.
    Flow,
    /// A call whose result matters more than its request. Holds the form to shorten: `get x → 3`.
    Call(String),
    /// One line that is never folded, such as a count. Holds its shorter forms, longest first.
    Figure(Vec<Vec<Piece>>),
    /// Aligned by log index. Holds each piece's place in the log, and the log's length.
    Log(Vec<Entry>, u64),
    /// In row-major order, under these column names.
    Table(&'static [&'static str]),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Piece {
    pub sign: Sign,
    pub hue: Option<u8>,
    /// Whether the piece differs from the previous state.
    pub changed: bool,
    pub contrast: Contrast,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Entry {
    pub index: u64,
    /// The number of entries before this one.
    pub before: u64,
}

/// The relation of a piece to the other nodes' pictures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Contrast {
    #[default]
    Same,
    /// Another node lacks the piece, or shows it differently, such as tentative instead of committed.
    Differs,
    /// Another log has another entry at this index.
    Conflicts,
    /// The first conflict between two logs.
    Fork,
}

/// The importance of a piece. If a cell is too small, the pieces of the lowest rank are the first to be replaced by a
/// count such as `+3`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Rank {
    is_fork: bool,
    changed: bool,
    pub contrast: Contrast,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Sign {
    /// A value in a box, and its version beside it.
    Chip(Item),
    /// Text, and its class.
    Text(String, &'static str),
    /// The remaining fraction of a countdown.
    Ring(f64),
    /// A clock face, with the number of turns that its long hand has made.
    Face(f64),
    Dots {
        have: u32,
        need: u32,
        of: u32,
    },
}

/// CSS classes for a picture's content (`SAID`), annotations (`ASIDE`) and a client's call (`CALL_CLASS`).
pub(crate) const SAID: &str = "state-text";
pub(crate) const ASIDE: &str = "state-aside";
const CALL_CLASS: &str = "state-call";

impl Piece {
    fn new(sign: Sign, epoch: Option<u64>, changed: bool) -> Piece {
        Piece { sign, hue: epoch.map(hue), changed, contrast: Contrast::Same }
    }

    /// A piece such as `+3`, which replaces items that do not fit. It is marked as changed if one of them has changed.
    pub fn fold(count: u64, changed: bool) -> Piece {
        Piece::new(Sign::Text(format!("+{count}"), ASIDE), None, changed)
    }

    pub fn rank(&self) -> Rank {
        Rank { is_fork: self.contrast == Contrast::Fork, changed: self.changed, contrast: self.contrast }
    }
}

impl Cell {
    /// The parts that are kept or folded as a whole: a table's rows, or single pieces.
    pub fn items(&self) -> std::slice::Chunks<'_, Piece> {
        self.pieces.chunks(if let Order::Table(columns) = self.order { columns.len().max(1) } else { 1 })
    }

    /// Empty unless the cell is a log.
    pub fn entries(&self) -> impl Iterator<Item = (&Entry, &Piece)> {
        let entries = if let Order::Log(entries, _) = &self.order { &entries[..] } else { &[] };
        entries.iter().zip(&self.pieces)
    }

    pub fn entry(&self, index: u64) -> Option<&Piece> {
        self.entries().find(|(entry, _)| entry.index == index).map(|(_, piece)| piece)
    }

    pub fn log_length(&self) -> u64 {
        if let Order::Log(_, length) = self.order { length } else { 0 }
    }
}

pub(super) fn log_piece(session: &dyn Session, item: &LogItem, changed: bool) -> Piece {
    let standing = if item.committed { Standing::Firm } else { Standing::Tentative };
    let text = session.scenario().named_of_all(session.simulation().words_if_call(item.text.clone()));

    // In a run that is played by moves, the logs are short, so there is room to show each entry's term.
    let has_terms = Ink::of_run(session.trace()).has(Ink::RIVALS)
        && session.simulation().legend().sentence("term").is_some();
    let version = item.epoch.filter(|_| has_terms).map(|term| format!("t{term}")).unwrap_or_default();
    Piece::new(
        Sign::Chip(Item::new(text).version(version).standing(standing)),
        ordinal(session, item.epoch),
        changed,
    )
}

/// Converts a node's picture into a cell, and marks the pieces that differ from `before`.
pub(crate) fn cell(
    session: &dyn Session,
    (node, now): (NodeId, Key),
    picture: &Picture,
    before: Option<&Picture>,
) -> Cell {
    let (scenario, before) = (session.scenario(), before.map(|before| &before.form));
    let named = |text: &str| scenario.named_of_all(session.simulation().words_if_call(text.to_owned()));
    let colour = colour(session, (node, now), picture.epoch);
    let piece = |sign, changed| Piece::new(sign, colour, changed);
    let chip = |item: &Item, changed| {
        let item = Item::new(named(&item.text)).version(named(&item.version)).standing(item.standing);
        piece(Sign::Chip(item), changed)
    };
    let differs = before != Some(&picture.form);
    let (mut pieces, mut order) = match &picture.form {
        Form::Log { items, before: earlier } => {
            let was = |item| matches!(before, Some(Form::Log { items, .. }) if items.contains(item));
            let entries =
                items.iter().zip(*earlier..).map(|(item, before)| Entry { index: item.index, before });
            (
                items.iter().map(|item| log_piece(session, item, !was(item))).collect(),
                Order::Log(entries.collect(), earlier + items.len() as u64),
            )
        }
        Form::Value(item) if item.text.is_empty() => (Vec::new(), Order::Flow),
        Form::Value(item) => (vec![chip(item, differs)], Order::Flow),
        Form::Set(items) => {
            let was = |item| !differs || matches!(before, Some(Form::Set(items)) if items.contains(item));
            (items.iter().map(|item| chip(item, !was(item))).collect(), Order::Flow)
        }
        Form::Table { columns, rows } => {
            let old = if let Some(Form::Table { rows, .. }) = before { &rows[..] } else { &[] };
            let cells = rows.iter().flat_map(|row| {
                // Match the old row by equality, or else by its first cell.
                let old =
                    old.iter().find(|old| *old == row).or(old.iter().find(|old| old.first() == row.first()));
                (0..columns.len())
                    .map(move |position| (row.get(position), old.and_then(|old| old.get(position))))
            });
            let text = |(text, old): (Option<&String>, _)| {
                let said = named(text.map_or("", String::as_str));
                let changed = text != old && !said.is_empty();
                piece(Sign::Text(said, SAID), changed)
            };
            (cells.map(text).collect(), Order::Table(columns))
        }
        &Form::Count { have, need, of } => {
            let [figure, verdict] = count(have, need, of, picture);
            let figure = piece(figure, differs);
            let fraction =
                piece(Sign::Text(format!("{have}/{}", if of == 0 { need } else { of }), SAID), differs);
            (vec![figure.clone(), piece(verdict, false)], Order::Figure(vec![vec![figure], vec![fraction]]))
        }
        form => {
            let mut signs = clock_signs(session, (node, now), form);
            if picture.name == super::READING {
                signs = signs.into_iter().skip(1).take(1).collect();
            }
            let pieces: Vec<Piece> = signs.into_iter().map(|sign| piece(sign, false)).collect();
            let shorter = match &pieces[..] {
                [face, time, ..] if *form == Form::Clock => {
                    vec![vec![face.clone(), time.clone()], vec![time.clone()]]
                }
                _ => vec![pieces.iter().take(1).cloned().collect()],
            };
            (pieces, Order::Figure(shorter))
        }
    };
    if pieces.is_empty() && !matches!(order, Order::Log(_, 1..)) {
        let changed = differs && before.is_some();
        let word = if matches!(picture.form, Form::Value(_)) { "none" } else { "empty" };
        (pieces, order) = (vec![Piece::new(Sign::Text(word.to_owned(), ASIDE), None, changed)], Order::Flow);
    }
    let title = format!("{}, {}: {}", name_of(scenario, node), picture.name, in_words(&pieces, &order));
    Cell { pieces, order, title }
}

/// The number that selects the hue for `epoch` in a node's picture. The node's current epoch gets the hue of the node's
/// lane, which may be a rival candidate's hue.
fn colour(session: &dyn Session, (node, now): (NodeId, Key), epoch: Option<u64>) -> Option<u64> {
    let trace = session.trace();
    let present = trace.status(node, now).filter(|status| epoch.is_some() && status.epoch == epoch);
    let rival =
        present.and_then(|_| rival_hue(session, EventId { node, index: trace.node_count_until(node, now) }));
    rival.map(u64::from).or_else(|| ordinal(session, epoch))
}

/// Shows progress towards a quorum as dots and a verdict, such as `too few` or `a majority`. If `picture.settled` is
/// set, the verdict is replaced by the thing that was counted: `of entry 2`.
fn count(have: u32, need: u32, of: u32, picture: &Picture) -> [Sign; 2] {
    let verdict = match need {
        _ if have < need => "too few",
        _ if of == 0 => "enough",
        _ if have >= of => "all",
        // Three of four is also the Byzantine quorum of 2f + 1, for which "majority" names the wrong rule.
        _ if need == of / 2 + 1 && of != 4 => "a majority",
        _ => "a quorum",
    };
    let figure = if of.max(have).max(need) <= MAX_DOTS {
        Sign::Dots { have, need, of: of.max(have).max(need) }
    } else if of == 0 {
        Sign::Text(format!("{have}, needs {need}"), SAID)
    } else {
        Sign::Text(format!("{have} of {of}, needs {need}"), SAID)
    };
    let verdict = picture.verdict.unwrap_or(verdict);
    let words =
        picture.settled.as_ref().map_or_else(|| verdict.to_owned(), |subject| format!("of {subject}"));
    [figure, Sign::Text(words, SAID)]
}

/// Renders a clock or countdown from the node's own clock. Empty for other forms.
fn clock_signs(session: &dyn Session, (node, now): (NodeId, Key), form: &Form) -> Vec<Sign> {
    let trace = session.trace();
    let Some(reading) = trace.lane(node).map(|lane| lane.clock.read(now.at, now.rank)) else {
        return Vec::new();
    };
    let (left, whole) = match *form {
        Form::Countdown(Deadline::Wall(end, whole)) => {
            (Ns(end.saturating_sub(reading.wall).max(0) as u64), whole)
        }
        Form::Countdown(Deadline::Monotonic(end, whole)) => (end.since(reading.monotonic), whole),
        Form::Clock => {
            let wall = reading.wall.saturating_add(trace.correction(node, now).unwrap_or(0));
            let class = if Skew::of(trace, node, now).is_some() { "state-text wrong-clock" } else { SAID };
            // The long hand turns once in 4 s, so that a difference of a whole second is visible.
            let mut signs = vec![Sign::Face(wall as f64 / 4e9), Sign::Text(timestamp(wall), class)];
            if reading.uncertainty > Ns::ZERO {
                signs.push(Sign::Text(format!("±{}", brief(reading.uncertainty)), ASIDE));
            }
            return signs;
        }
        _ => return Vec::new(),
    };
    let words = if left == Ns::ZERO { "over".to_owned() } else { brief(left) };
    vec![Sign::Ring((left.0 as f64 / whole.0.max(1) as f64).min(1.0)), Sign::Text(words, ASIDE)]
}

/// The entries that a server's replicated log held at `before` and has lost by `now`. Never empty.
pub(crate) fn lost_entries(
    session: &dyn Session,
    node: NodeId,
    before: Key,
    now: Key,
) -> Option<Vec<String>> {
    const LAST_ENTRIES: u64 = 16;

    // Reading a log costs a replay, so read it only if the node has a headline of rank `Turn` in this time span.
    let trace = session.trace();
    let [first, last] = [before, now].map(|moment| trace.node_count_until(node, moment));
    let headlines = &trace.lane(node)?.headlines;
    let since = headlines[headlines.partition_point(|it| it.event <= first)..].iter();
    since.take_while(|it| it.event <= last).find(|it| it.rank == Some(protocol::Rank::Turn))?;

    let skipped = session
        .log(node, before, 0, 0)
        .filter(|log| log.shared.is_some())?
        .length
        .saturating_sub(LAST_ENTRIES);
    let old = session.log(node, before, skipped, LAST_ENTRIES)?;
    let new = session.log(node, now, skipped, LAST_ENTRIES)?;
    // An entry that a snapshot has absorbed is not lost.
    let is_lost = |item: &&LogItem| match new.items.iter().find(|own| own.index == item.index) {
        Some(own) => own.text != item.text && item.epoch.is_some() && own.epoch != item.epoch,
        None => new.shared.is_some_and(|shared| item.index > shared.applied) && new.length < old.length,
    };

    let lost: Vec<String> = old.items.iter().filter(is_lost).map(|item| item.text.clone()).collect();
    (!lost.is_empty()).then_some(lost)
}

/// The [lost entries](lost_entries), struck out.
pub(crate) fn deleted(session: &dyn Session, node: NodeId, before: Key, now: Key) -> Option<Cell> {
    let lost = lost_entries(session, node, before, now)?;
    let items = lost.iter().map(|text| Item::new(text).standing(Standing::Gone));
    let picture = Picture::new(DELETED, Form::Set(items.collect()));
    Some(cell(session, (node, now), &picture, Some(&picture)))
}

/// The status of a client's latest call at `now`.
pub(crate) fn call(session: &dyn Session, node: NodeId, now: Key) -> Option<Cell> {
    let trace = session.trace();
    let count = trace.node_count_until(node, now);
    let ops = &trace.lane(node)?.ops;
    let op = ops[..ops.partition_point(|op| op.invoked <= count)].last()?;
    let (request, answer) = session.call_words(op.id)?;
    let returned = op.returned.filter(|&returned| returned <= count);
    let is_down = || trace.status(node, after(trace, node, count)).is_none();
    let result = answer.filter(|_| returned.is_some()).or_else(|| is_down().then(|| "crashed".to_owned()));

    let (words, order) = match result.as_deref() {
        Some("ok") => (format!("{request}: ok"), Order::Flow),
        Some(result) => (format!("{request}: {result}"), Order::Call(format!("{request} → {result}"))),
        None => match granted(trace, op, now) {
            Some(role) => (format!("{request}: {role}"), Order::Flow),
            None => (format!("{request} waits"), Order::Flow),
        },
    };
    let title = format!("{}: {words}", name_of(session.scenario(), node));
    Some(Cell { pieces: vec![Piece::new(Sign::Text(words, CALL_CLASS), None, false)], order, title })
}

/// The role of the node that holds a lock or a lease for an open call. That is the client itself, or the server whose lane
/// the call has made dashed, and which has got a thick one since.
fn granted(trace: &Trace, call: &OpRecord, now: Key) -> Option<&'static str> {
    let client = call.id.client;
    let with = |weight, node, at| trace.status(node, at).filter(|it| it.weight == weight);
    let server = || {
        let request = trace.sends(EventId { node: client, index: call.invoked }).next()?;
        let request = trace.message(MsgId::new(client, request))?;
        let asked = trace.event(EventId { node: request.to, index: request.fate.event })?.key;
        with(Weight::Thin, request.to, trace.step_back(asked)?)?;
        let waiting = with(Weight::Dashed, request.to, asked)?;
        with(Weight::Thick, request.to, now).filter(|it| it.epoch.is_some() && it.epoch == waiting.epoch)
    };
    Some(with(Weight::Thick, client, now).or_else(server)?.role)
}

fn in_words(pieces: &[Piece], order: &Order) -> String {
    let is_log = matches!(order, Order::Log(..));
    let say = |(index, piece): (usize, &Piece)| {
        let said = match &piece.sign {
            Sign::Chip(item) => {
                let standing = match item.standing {
                    Standing::Tentative if is_log => "(not committed)",
                    Standing::Tentative => "(tentative)",
                    Standing::Gone => "(gone)",
                    _ => "",
                };
                let parts = [item.text.as_str(), &item.version, standing];
                parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
            }
            Sign::Text(text, _) if text.is_empty() => return None,
            Sign::Text(text, _) => match order {
                Order::Table(columns) => format!("{} {text}", columns[index % columns.len()]),
                _ => text.clone(),
            },
            Sign::Dots { have, need, of } => format!("{have} of {of}, needs {need}"),
            Sign::Ring(_) | Sign::Face(_) => return None,
        };
        Some(if piece.changed { said + " (changed)" } else { said })
    };
    let before = if let Order::Log(_, length) = order { length - pieces.len() as u64 } else { 0 };
    let earlier = (before > 0).then(|| format!("{before} earlier"));
    earlier.into_iter().chain(pieces.iter().enumerate().filter_map(say)).collect::<Vec<_>>().join(", ")
}
