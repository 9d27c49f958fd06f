//! A node's state as a few general kinds of pictures. A protocol describes them, and the diagram draws them.

use crate::protocol::LogItem;
use crate::{LocalNs, Ns};

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Picture {
    /// A short name: `log`, `election timer`. Pictures with the same name share a column, and labs select pictures by
    /// name.
    pub name: &'static str,
    pub form: Form,
    /// The epoch that sets the picture's colour; `None`: no colour.
    pub epoch: Option<u64>,
    /// For a `Form::Count` that has finished: the thing that was counted, such as `entry 2`. It is shown instead of
    /// `too few` or `a majority`, because a finished count does not show which nodes are still reachable.
    pub settled: Option<String>,
    /// For a `Form::Count`: the text to show instead of the default `too few` or `a majority`.
    pub verdict: Option<&'static str>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Form {
    /// The end of a log.
    Log {
        /// Oldest first.
        items: Vec<LogItem>,
        /// The number of entries omitted before `items`.
        before: u64,
    },
    Value(Item),
    /// A set of values, or a map: `x=1`, `y=2`.
    Set(Vec<Item>),
    Table {
        columns: &'static [&'static str],
        rows: Vec<Vec<String>>,
    },
    Countdown(Deadline),
    /// The node's wall clock, with its own correction.
    Clock,
    /// Progress towards a quorum of `need` out of `of`. `of` is 0 if the number of voters is unknown.
    Count {
        have: u32,
        need: u32,
        of: u32,
    },
    /// A labelled interval on the node's lane, such as a commit wait. It lasts as long as the protocol keeps returning
    /// a span with the same text.
    Span(String),
}

/// The end of a countdown.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Deadline {
    /// The timer that [`Words::describe_timer`](crate::protocol::Words::describe_timer) describes with this text.
    /// While the timer is not set, nothing is drawn.
    Timer(String),
    /// A time on the node's wall clock, and how long the whole countdown is.
    Wall(LocalNs, Ns),
    /// A time on the node's monotonic clock, and how long the whole countdown is.
    Monotonic(Ns, Ns),
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Item {
    /// For example `milk` or `x=1`.
    pub text: String,
    /// A version, ballot or tags, shown in small type beside the text; may be empty.
    pub version: String,
    pub standing: Standing,
}

/// The certainty of a value, which affects how it is drawn.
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
    /// A final, negative outcome, such as the decision to abort.
    Refused,
}

/// A protocol's guide to its diagram. `columns`, `progress` and `others` hold pairs: the name of a picture or field,
/// and a sentence that explains it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Legend {
    /// The pictures at the lanes' ends until the reader chooses others, most important first. If empty, the diagram
    /// takes the first two pictures.
    pub columns: &'static [(&'static str, &'static str)],
    /// The pictures that share one line below a node's `columns`. That line shows the last picture in this list that
    /// the node currently has.
    pub progress: &'static [(&'static str, &'static str)],
    /// The pictures and fields that appear only on request.
    pub others: &'static [(&'static str, &'static str)],
    /// A message label or a role counts as a refusal if it begins with one of these words: `abort`, `nack`.
    pub refusals: &'static [&'static str],
}

impl Legend {
    pub const EMPTY: Legend = Legend { columns: &[], progress: &[], others: &[], refusals: &[] };

    /// The names of the pictures that are shown by default: `columns`, then `progress`.
    pub fn shown(self) -> impl Iterator<Item = &'static str> {
        self.columns.iter().chain(self.progress).map(|&(name, _)| name)
    }

    /// The sentence that explains a picture or field.
    pub fn sentence(self, name: &str) -> Option<&'static str> {
        let mut all = self.columns.iter().chain(self.progress).chain(self.others);
        all.find(|entry| entry.0 == name).map(|entry| entry.1)
    }

    pub fn is_refusal(self, label: &str) -> bool {
        self.refusals.iter().any(|&word| label.split(' ').next() == Some(word))
    }
}

impl Item {
    pub fn new(text: impl ToString) -> Item {
        Item { text: text.to_string(), version: String::new(), standing: Standing::Firm }
    }

    #[must_use]
    pub fn version(self, version: impl ToString) -> Item {
        Item { version: version.to_string(), ..self }
    }

    #[must_use]
    pub fn standing(self, standing: Standing) -> Item {
        Item { standing, ..self }
    }
}

impl Picture {
    pub fn new(name: &'static str, form: Form) -> Picture {
        Picture { name, form, epoch: None, settled: None, verdict: None }
    }

    pub fn value(name: &'static str, item: Item) -> Picture {
        Picture::new(name, Form::Value(item))
    }

    pub fn set(name: &'static str, items: impl IntoIterator<Item = Item>) -> Picture {
        Picture::new(name, Form::Set(items.into_iter().collect()))
    }

    pub fn count(name: &'static str, have: usize, need: usize, of: usize) -> Picture {
        Picture::new(name, Form::Count { have: have as u32, need: need as u32, of: of as u32 })
    }

    pub fn timer(name: &'static str, timer: String) -> Picture {
        Picture::new(name, Form::Countdown(Deadline::Timer(timer)))
    }

    #[must_use]
    pub fn of_epoch(self, epoch: u64) -> Picture {
        Picture { epoch: Some(epoch), ..self }
    }

    #[must_use]
    pub fn with_verdict(self, verdict: Option<&'static str>) -> Picture {
        Picture { verdict, ..self }
    }

    #[must_use]
    pub fn settled(self, subject: Option<String>) -> Picture {
        Picture { settled: subject, ..self }
    }
}
