//! Questions that a reader asks about a run, and their answers. Each answer is computed from the trace.

mod clocks;
mod edit;
mod endings;
mod knowledge;
mod order;
mod sees;
mod why;

use std::fmt;
use std::str::FromStr;

pub use self::edit::{are_related, patch_between, patched, rule_patch};
pub use self::endings::Endings;
pub use self::knowledge::{Knowledge, WholeRun};
use crate::ids::{EventId, MsgId, NodeId};
use crate::order::Key;
use crate::session::Session;
use crate::story::Story;

/// A question has a text for links and labs: `why`, `why A:12`, `as A`, `clocks` or `order A:3 B:2`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Question {
    /// The reason why the subject has happened, or still waits.
    Why(Subject),
    /// The part of the run that this node can know.
    AsSeenBy(NodeId),
    /// The causal order of two events.
    Order(EventId, EventId),
    /// The order of the latest events by their nodes' own clocks.
    Clocks,
}

/// The subject of [`Question::Why`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Subject {
    /// The decision at the playhead, or else the attempt that is under way, or else the latest episode.
    Present,
    /// The episode with this [first moment](crate::story::Episode::first). At another moment, such as the end of a
    /// series of timeouts, the attempt that was then under way.
    Episode(Key),
    /// An outcome, a count, a refusal, a timeout, or the beginning of a call.
    Event(EventId),
    Message(MsgId),
}

/// All texts have the scenario's names for the nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Answer {
    /// The question in a few words, such as `Why not?`.
    pub title: String,
    /// One or two sentences.
    pub sentence: String,
    pub lanes: Vec<LaneAnswer>,
    /// The messages that a picture draws and lights, folded ones too.
    pub messages: Vec<MsgId>,
    /// The events that a picture draws and rings.
    pub events: Vec<EventId>,
    /// The events that the sentence calls by a letter. A picture shows the past and the future of the first.
    pub names: Vec<(EventId, String)>,
}

/// A few words at the end of a node's lane.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LaneAnswer {
    pub node: NodeId,
    pub tone: Tone,
    pub text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Tone {
    /// The node has done its part.
    Done,
    /// The node refused or was down, or a message was lost.
    Failed,
    /// The node's part is still open, or unknown.
    Open,
    /// The text is a fact without a judgement.
    Plain,
}

impl Question {
    /// The node whose [`Knowledge`] a picture shows in place of the whole run.
    pub fn viewer(self) -> Option<NodeId> {
        if let Question::AsSeenBy(node) = self { Some(node) } else { None }
    }

    /// The answer as it is true at `now`. `story` was cut from the trace of `session`. `None` if the run lacks the
    /// question's subject, or a subject of [`Question::Why`] has not happened yet.
    pub fn answer(self, session: &dyn Session, story: &Story, now: Key) -> Option<Answer> {
        match self {
            Question::Why(subject) => why::answer(session, story, subject, now),
            Question::AsSeenBy(node) => sees::answer(session, node, now),
            Question::Order(one, other) => order::answer(session, one, other),
            Question::Clocks => clocks::answer(session, story, now),
        }
    }
}

impl fmt::Display for Question {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Question::Why(Subject::Present) => f.write_str("why"),
            Question::Why(Subject::Episode(first)) => write!(f, "why {first}"),
            Question::Why(Subject::Event(id)) => write!(f, "why {id}"),
            Question::Why(Subject::Message(id)) => write!(f, "why {id}"),
            Question::AsSeenBy(node) => write!(f, "as {node}"),
            Question::Order(one, other) => write!(f, "order {one} {other}"),
            Question::Clocks => f.write_str("clocks"),
        }
    }
}

impl FromStr for Question {
    type Err = String;

    fn from_str(text: &str) -> Result<Question, String> {
        parse(text).ok_or_else(|| {
            format!("“{text}” is not a question. Write one like “why”, “why A:12”, “why A#7”, “as A”, “clocks” or “order A:3 B:2”")
        })
    }
}

fn parse(text: &str) -> Option<Question> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let (verb, names) = words.split_first()?;
    Some(match (verb.to_ascii_lowercase().as_str(), names) {
        ("why", []) => Question::Why(Subject::Present),
        ("why", [name]) => {
            let mark = name.parse().map(Subject::Event).or(name.parse().map(Subject::Message));
            Question::Why(mark.or(name.parse().map(Subject::Episode)).ok()?)
        }
        ("as", [node]) => Question::AsSeenBy(node.parse().ok()?),
        ("order", [one, other]) => Question::Order(one.parse().ok()?, other.parse().ok()?),
        ("clocks", []) => Question::Clocks,
        _ => return None,
    })
}
