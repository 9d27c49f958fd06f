//! Converts a state picture into drawable pieces and a text description.

use lightcone_sim::ids::NodeId;
use lightcone_sim::order::Key;
use lightcone_sim::pictures::{Deadline, Form, Item, Picture, Standing};
use lightcone_sim::protocol::LogItem;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

use crate::base::palette::hue;
use crate::base::text::brief;
use crate::content::names::name_of;
use crate::content::state::after;

/// Counts above this are shown as text instead of dots.
const DOTS: u32 = 9;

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
    /// The first n pieces are a figure. The rest repeat it as text, and are dropped when space is short.
    Figure(usize),
    /// Aligned by log index. Holds each piece's index, and the number of entries before the first piece.
    Log(Vec<u64>, u64),
    /// In row-major order, under these column names.
    Table(&'static [&'static str]),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Piece {
    pub sign: Sign,
    pub hue: Option<u8>,
    /// Whether the piece differs from the previous state.
    pub changed: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Sign {
    /// A value in a box, and its version beside it.
    Chip(Item),
    /// Text, and its class.
    Text(String, &'static str),
    /// The remaining fraction of a countdown.
    Ring(f64),
    /// A clock's reading, in seconds.
    Face(f64),
    Dots {
        have: u32,
        need: u32,
        of: u32,
    },
}

/// CSS classes for a picture's content (`SAID`), annotations (`ASIDE`) and a client's call (`CALL`).
pub(crate) const SAID: &str = "state-text";
pub(crate) const ASIDE: &str = "state-aside";
pub(crate) const CALL: &str = "state-call";

impl Piece {
    /// An annotation, such as a count of omitted items.
    pub fn aside(text: impl Into<String>) -> Piece {
        Piece { sign: Sign::Text(text.into(), ASIDE), hue: None, changed: false }
    }
}

/// Converts a node's picture into a cell, and marks the pieces that differ from `before`.
pub(crate) fn cell(
    session: &dyn Session,
    (node, now): (NodeId, Key),
    picture: &Picture,
    before: Option<&Picture>,
) -> Cell {
    let (scenario, before) = (session.scenario(), before.map(|before| &before.form));
    let named = |text: &str| scenario.named_of_all(text.to_owned());
    let piece = |sign, changed| Piece { sign, hue: picture.epoch.map(hue), changed };
    let chip = |item: &Item, changed| {
        let item = Item::new(named(&item.text)).version(named(&item.version)).standing(item.standing);
        piece(Sign::Chip(item), changed)
    };
    let differs = before != Some(&picture.form);
    let (mut pieces, mut order) = match &picture.form {
        Form::Log { items, before: earlier } => {
            let entry = |item: &LogItem| {
                let standing = if item.committed { Standing::Firm } else { Standing::Tentative };
                let was = matches!(before, Some(Form::Log { items, .. }) if items.contains(item));
                Piece { hue: item.epoch.map(hue), ..chip(&Item::new(&item.text).standing(standing), !was) }
            };
            (
                items.iter().map(entry).collect(),
                Order::Log(items.iter().map(|item| item.index).collect(), *earlier),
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
                (0..columns.len()).map(move |place| (row.get(place), old.and_then(|old| old.get(place))))
            });
            let text = |(text, old): (Option<&String>, _)| {
                let said = named(text.map_or("", String::as_str));
                let changed = text != old && !said.is_empty();
                piece(Sign::Text(said, SAID), changed)
            };
            (cells.map(text).collect(), Order::Table(columns))
        }
        &Form::Count { have, need, of } => {
            let signs = count(have, need, of, picture.settled.as_deref()).into_iter().enumerate();
            (signs.map(|(place, sign)| piece(sign, differs && place == 0)).collect(), Order::Figure(1))
        }
        form => {
            let signs = timed(session, (node, now), form);
            let order = Order::Figure(if *form == Form::Clock { 2 } else { 1 });
            (signs.into_iter().map(|sign| piece(sign, false)).collect(), order)
        }
    };
    if pieces.is_empty() && !matches!(order, Order::Log(_, 1..)) {
        let changed = differs && before.is_some();
        (pieces, order) = (vec![Piece { changed, ..Piece::aside("empty") }], Order::Flow);
    }
    let title = format!("{}, {}: {}", name_of(scenario, node), picture.name, in_words(&pieces, &order));
    Cell { pieces, order, title }
}

/// Shows progress towards a quorum as dots and a verdict, such as `too few` or `a majority`.
/// A count that is over names its subject instead.
fn count(have: u32, need: u32, of: u32, settled: Option<&str>) -> Vec<Sign> {
    let verdict = match need {
        _ if have < need => "too few",
        _ if have >= of => "all",
        // Three of four is also the Byzantine quorum of 2f + 1, for which "majority" names the wrong rule.
        _ if need == of / 2 + 1 && of != 4 => "a majority",
        _ => "a quorum",
    };
    let figure = if of.max(have).max(need) <= DOTS {
        Sign::Dots { have, need, of: of.max(have).max(need) }
    } else {
        Sign::Text(format!("{have} of {of}, needs {need}"), SAID)
    };
    let words = settled.map_or_else(|| verdict.to_owned(), |subject| format!("of {subject}"));
    vec![figure, Sign::Text(words, SAID)]
}

/// Renders a clock or countdown from the node's own clock. Empty for other forms.
fn timed(session: &dyn Session, (node, now): (NodeId, Key), form: &Form) -> Vec<Sign> {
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
            let (sign, ms) = (if wall < 0 { "−" } else { "" }, wall.unsigned_abs() / 1_000_000);
            let time = format!("{sign}{}.{:03} s", ms / 1_000, ms % 1_000);
            let mut signs = vec![Sign::Face(wall as f64 / 1e9), Sign::Text(time, SAID)];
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

/// The status of a client's latest call after `count` of its events.
pub(crate) fn call(session: &dyn Session, node: NodeId, count: u32) -> Option<Cell> {
    let trace = session.trace();
    let ops = &trace.lane(node)?.ops;
    let op = ops[..ops.partition_point(|op| op.invoked <= count)].last()?;
    let (request, answer) = session.op(op.id)?;
    let returned = op.returned.filter(|&returned| returned <= count);
    let words = match answer.filter(|_| returned.is_some()) {
        Some(answer) => format!("{request}: {answer}"),
        None if trace.status(node, after(trace, node, count)).is_none() => format!("{request}: crashed"),
        None => format!("{request} waits"),
    };
    let title = format!("{}: {words}", name_of(session.scenario(), node));
    Some(Cell {
        pieces: vec![Piece { sign: Sign::Text(words, CALL), hue: None, changed: false }],
        order: Order::Flow,
        title,
    })
}

fn in_words(pieces: &[Piece], order: &Order) -> String {
    let is_log = matches!(order, Order::Log(..));
    let say = |(place, piece): (usize, &Piece)| {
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
                Order::Table(columns) => format!("{} {text}", columns[place % columns.len()]),
                _ => text.clone(),
            },
            Sign::Dots { have, need, of } => format!("{have} of {of}, needs {need}"),
            Sign::Ring(_) | Sign::Face(_) => return None,
        };
        Some(if piece.changed { said + " (changed)" } else { said })
    };
    let earlier =
        if let Order::Log(_, before @ 1..) = order { Some(format!("{before} earlier")) } else { None };
    earlier.into_iter().chain(pieces.iter().enumerate().filter_map(say)).collect::<Vec<_>>().join(", ")
}
