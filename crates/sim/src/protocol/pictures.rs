//! A node's state as a few general kinds of pictures. A protocol describes them, and the diagram draws them.

use crate::protocol::LogItem;
use crate::time::{LocalNs, Ns};

/// One part of a node's state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Picture {
    /// What it is, in a word or two: `log`, `election timer`. Pictures of one name share a column, and labs ask for them by it.
    pub name: &'static str,
    /// What it shows.
    pub form: Form,
    /// The epoch that gives it its colour; `None`: it has none.
    pub epoch: Option<u64>,
}

/// The kinds of pictures.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Form {
    /// The end of a log.
    Log {
        /// Its last entries, oldest first.
        items: Vec<LogItem>,
        /// How many entries stand before them.
        before: u64,
    },
    /// One value.
    Value(Item),
    /// A set of values, or a map: `x=1`, `y=2`.
    Set(Vec<Item>),
    /// Rows of a few cells each.
    Table {
        /// The columns' names.
        columns: &'static [&'static str],
        /// The rows, each with a cell for each column.
        rows: Vec<Vec<String>>,
    },
    /// The time that is left until a moment.
    Countdown(Deadline),
    /// The node's wall clock, with its own correction.
    Clock,
    /// A count against a quorum.
    Count {
        /// How many the node has.
        have: u32,
        /// How many it needs.
        need: u32,
        /// How many there are.
        of: u32,
    },
    /// A span of time on the lane, such as a commit wait. It lasts as long as the protocol describes it with this text.
    Span(String),
}

/// The end of a countdown.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Deadline {
    /// The timer that [`Protocol::describe_timer`](crate::protocol::Protocol::describe_timer) calls so. While it is not set,
    /// nothing is drawn.
    Timer(String),
    /// A time on the node's wall clock, and how long the whole countdown is.
    Wall(LocalNs, Ns),
    /// A time on the node's monotonic clock, and how long the whole countdown is.
    Monotonic(Ns, Ns),
}

/// A value, alone or in a set.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Item {
    /// What it says: `milk`, `x=1`.
    pub text: String,
    /// Its version, ballot or tags, which stand small beside it; empty if it has none.
    pub version: String,
    /// How certain it is.
    pub standing: Standing,
}

/// How certain a value is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Standing {
    /// Stored, committed, alive.
    #[default]
    Firm,
    /// Proposed, locked, suspected.
    Tentative,
    /// Removed, aborted, dead.
    Gone,
}

impl Item {
    /// A firm value without a version.
    pub fn new(text: impl ToString) -> Item {
        Item { text: text.to_string(), version: String::new(), standing: Standing::Firm }
    }

    /// The same with a version.
    #[must_use]
    pub fn version(self, version: impl ToString) -> Item {
        Item { version: version.to_string(), ..self }
    }

    /// The same with another standing.
    #[must_use]
    pub fn standing(self, standing: Standing) -> Item {
        Item { standing, ..self }
    }
}

impl Picture {
    /// A picture without a colour.
    pub fn new(name: &'static str, form: Form) -> Picture {
        Picture { name, form, epoch: None }
    }

    /// One value.
    pub fn value(name: &'static str, item: Item) -> Picture {
        Picture::new(name, Form::Value(item))
    }

    /// A set of values.
    pub fn set(name: &'static str, items: impl IntoIterator<Item = Item>) -> Picture {
        Picture::new(name, Form::Set(items.into_iter().collect()))
    }

    /// A count against a quorum: the node has `have` and needs `need` of `of`.
    pub fn count(name: &'static str, have: usize, need: usize, of: usize) -> Picture {
        Picture::new(name, Form::Count { have: have as u32, need: need as u32, of: of as u32 })
    }

    /// A countdown to the timer with this description.
    pub fn timer(name: &'static str, timer: String) -> Picture {
        Picture::new(name, Form::Countdown(Deadline::Timer(timer)))
    }

    /// The same in an epoch's colour.
    #[must_use]
    pub fn of_epoch(self, epoch: u64) -> Picture {
        Picture { epoch: Some(epoch), ..self }
    }
}
