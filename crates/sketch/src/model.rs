//! What a sketch holds, whichever language it was written in.

use std::fmt;

use lightcone_sim::ids::NodeId;
use lightcone_sim::recorded::STEP;
use lightcone_sim::time::Ns;

use crate::timeline::Timeline;
use crate::{foreign, parse};

const MAX_NODES: usize = 64;
const MAX_ITEMS: usize = 5_000;
/// The most bytes of a name, as in any scenario.
const MAX_NAME: usize = 40;
/// Longer labels and notes are shortened to so many characters.
const MAX_LABEL: usize = 240;

/// A time in a sketch, in tenths. It has no unit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Time(pub u32);

impl Time {
    /// The latest time.
    pub const MAX: Time = Time::whole(10_000);
    const TENTH: u64 = STEP.0 / 10;

    /// A time without tenths.
    pub const fn whole(time: u32) -> Time {
        Time(time * 10)
    }

    /// The time at this time of the run, rounded down to a tenth.
    pub fn of(at: Ns) -> Time {
        Time((at.0 / Time::TENTH).min(u64::from(Time::MAX.0)) as u32)
    }

    /// Its time in the run.
    pub fn ns(self) -> Ns {
        Ns(u64::from(self.0) * Time::TENTH)
    }

    /// The next whole time.
    #[must_use]
    pub fn next(self) -> Time {
        Time::whole(self.0 / 10 + 1)
    }
}

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 % 10 {
            0 => write!(f, "{}", self.0 / 10),
            tenths => write!(f, "{}.{tenths}", self.0 / 10),
        }
    }
}

/// A place on a lane. Points are ordered by time, then by lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Point {
    /// When.
    pub time: Time,
    /// The node, by its place in [`Sketch::nodes`].
    pub lane: usize,
}

impl Point {
    /// Its node in the run.
    pub fn node(self) -> NodeId {
        NodeId::server(self.lane as u16)
    }
}

/// One thing that a sketch shows. Items at the same point are one event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Item {
    /// A message.
    Message {
        /// Where it is sent.
        from: Point,
        /// Where it arrives, or would have.
        to: Point,
        /// Whether the network drops it.
        is_lost: bool,
        /// What stands on its arrow.
        label: String,
    },
    /// An event and its label.
    Event(Point, String),
    /// A node stops.
    Crash(Point),
    /// A node starts again.
    Recover(Point),
    /// A note at an event.
    Note(Point, String),
    /// An operation, drawn as a bar.
    Call {
        /// Where it is called.
        at: Point,
        /// When it returns, if it does.
        end: Option<Time>,
        /// `write x 1`
        request: String,
        /// `ok`, or the value that it read; empty if it does not return.
        result: String,
    },
    /// A cut and its label. It holds each node's events up to that node's point.
    Cut(Vec<Point>, String),
    /// No message passes between the sides.
    Partition {
        /// The lanes of each side.
        sides: Vec<Vec<usize>>,
        /// When it begins.
        from: Time,
        /// When it heals, if it does.
        end: Option<Time>,
    },
}

impl Item {
    /// Its points on lanes. Cuts and partitions have none: they are no events.
    pub fn points(&self) -> Vec<Point> {
        match *self {
            Item::Message { from, to, .. } => vec![from, to],
            Item::Event(at, _) | Item::Crash(at) | Item::Recover(at) | Item::Note(at, _) => vec![at],
            Item::Call { at, end, .. } => {
                [at].into_iter().chain(end.map(|time| Point { time, ..at })).collect()
            }
            Item::Cut(..) | Item::Partition { .. } => Vec::new(),
        }
    }

    fn end(&self) -> Time {
        let points = match self {
            Item::Partition { from, end, .. } => return end.unwrap_or(*from),
            Item::Cut(points, _) => points.clone(),
            _ => self.points(),
        };
        points.iter().map(|point| point.time).max().unwrap_or_default()
    }
}

/// An error or a warning about a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The line, from 1.
    pub line: usize,
    /// What is wrong, without a full stop.
    pub text: String,
}

impl fmt::Display for Remark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.text)
    }
}

impl std::error::Error for Remark {}

/// One of the sequence diagrams in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Diagram {
    /// Its title, or else the heading above it, or else its participants.
    pub name: String,
    /// Its first line, from 1.
    pub line: usize,
    /// Whether [`Sketch::read`] opens this one.
    pub is_chosen: bool,
}

/// A space-time diagram that somebody made up.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sketch {
    /// Its title; may be empty.
    pub title: String,
    /// The clocks that it shows: `lamport`, `vector`, or empty.
    pub clocks: &'static str,
    /// The names of the nodes, in the order of their lanes.
    pub nodes: Vec<String>,
    /// What it shows, each item with its line, from 1.
    pub items: Vec<(usize, Item)>,
    /// Lines that were skipped, or that may not mean what their author thinks.
    pub warnings: Vec<Remark>,
    end: Time,
}

impl Sketch {
    /// Reads a sketch, or a sequence diagram of Mermaid or PlantUML.
    pub fn read(text: &str) -> Result<Sketch, Remark> {
        Sketch::with_timeline(text).map(|(sketch, _)| sketch)
    }

    pub(crate) fn with_timeline(text: &str) -> Result<(Sketch, Timeline), Remark> {
        let text = text.trim_start_matches('\u{feff}');
        let mut sketch = foreign::read(text).unwrap_or_else(|| parse::read(text))?;
        if sketch.nodes.is_empty() {
            let text = "this sketch has no nodes. Write a message, such as `A -> B: hello`".to_owned();
            return Err(Remark { line: 1, text });
        }
        let timeline = Timeline::of(&sketch)?;
        sketch.warn_of_initial_values();
        Ok((sketch, timeline))
    }

    /// The latest time that it names.
    pub fn end(&self) -> Time {
        self.end
    }

    /// The first line that has something at a point.
    pub fn line_at(&self, point: Point) -> Option<usize> {
        self.items.iter().find(|(_, item)| item.points().contains(&point)).map(|(line, _)| *line)
    }

    pub(crate) fn push(&mut self, line: usize, item: Item) -> Result<(), String> {
        self.end = self.end.max(item.end());
        if self.items.len() == MAX_ITEMS || self.end > Time::MAX {
            return Err(format!("a sketch has at most {MAX_ITEMS} items, and ends by time {}", Time::MAX));
        }
        self.items.push((line, item));
        Ok(())
    }

    /// The lane of a node, whatever the case of its letters.
    pub(crate) fn lane(&self, name: &str) -> Option<usize> {
        let name = short_name(name).to_lowercase();
        self.nodes.iter().position(|known| known.to_lowercase() == name)
    }

    /// Adds a node and returns its lane.
    pub(crate) fn add_node(&mut self, name: &str) -> Result<usize, String> {
        if self.nodes.len() == MAX_NODES {
            return Err(format!("a sketch has at most {MAX_NODES} nodes"));
        }
        self.nodes.push(self.free_name(name));
        Ok(self.nodes.len() - 1)
    }

    /// This name, with a number before it if a node has it already.
    pub(crate) fn free_name(&self, name: &str) -> String {
        let mut names = [name.to_owned()].into_iter().chain((2..).map(|number| format!("({number}) {name}")));
        short_name(&names.find(|name| self.lane(name).is_none()).unwrap_or_default())
    }

    /// Where a note without a time stands: at the node's event in the previous item, or else at an event of its own.
    pub(crate) fn place_for_note(&self, lane: usize) -> Point {
        let points = match self.items.last() {
            None | Some((_, Item::Note(..))) => Vec::new(),
            Some((_, Item::Message { from, is_lost: true, .. })) => vec![*from],
            Some((_, item)) => item.points(),
        };
        points.into_iter().rfind(|point| point.lane == lane).unwrap_or(Point { time: self.end.next(), lane })
    }

    /// Many books start a register at 0, null or ⊥. The checker would call such a read a value that nobody wrote.
    fn warn_of_initial_values(&mut self) {
        const INITIAL: [&str; 11] =
            ["0", "null", "none", "undefined", "empty", "nothing", "⊥", "∅", "-", "_", "\"\""];
        let calls = self.items.iter().filter_map(|(line, item)| match item {
            Item::Call { request, result, .. } => Some((*line, request, result)),
            _ => None,
        });
        let warning = calls.clone().find_map(|(line, request, result)| {
            let (key, value, right) = match request.split(' ').collect::<Vec<_>>()[..] {
                [verb @ ("read" | "get"), key] => (key, result.as_str(), format!("{verb} {key} nil")),
                ["cas", key, old, new] if result != "failed" => (key, old, format!("cas {key} nil {new}")),
                _ => return None,
            };
            let writes_it =
                |other: &str| other.split(' ').nth(1) == Some(key) && other.rsplit(' ').next() == Some(value);
            let text = format!("nobody writes {value} to {key}. To read the initial value, write `{right}`");
            let is_initial = INITIAL.iter().any(|word| word.eq_ignore_ascii_case(value));
            (is_initial && !calls.clone().any(|(_, other, _)| writes_it(other)))
                .then_some(Remark { line, text })
        });
        self.warnings.extend(warning);
    }
}

/// A text on one line, with single spaces, and not too long.
pub(crate) fn label(text: &str) -> String {
    shortened(text, MAX_LABEL)
}

/// A piece of the input, for a message.
pub(crate) fn excerpt(text: &str) -> String {
    shortened(text, 40)
}

fn shortened(text: &str, most: usize) -> String {
    let words = text.split(|c: char| c.is_whitespace() || c.is_control()).filter(|word| !word.is_empty());
    let text = words.collect::<Vec<_>>().join(" ");
    match text.chars().nth(most) {
        Some(_) => text.chars().take(most - 1).chain(['…']).collect(),
        None => text,
    }
}

fn short_name(name: &str) -> String {
    let name = label(&name.replace(['"', '“', '”'], "'"));
    if name.len() <= MAX_NAME {
        return name;
    }
    let fits = name.char_indices().take_while(|(at, c)| at + c.len_utf8() + '…'.len_utf8() <= MAX_NAME);
    fits.map(|(_, c)| c).chain(['…']).collect()
}
