//! Predicates over runs.

use lightcone_check::Model;
use lightcone_sim::ids::NodeId;
use lightcone_sim::time::Ns;
use serde::{Deserialize, Serialize, Serializer};

use crate::blocks::{maybe_write, maybe_written, write, written};
use crate::measure::Measure;
use crate::place::Place;
use crate::quantity::Quantity;

/// Something that is so, or not, in a run up to a moment. Written as TOML: `{ violated = "agreement" }`.
///
/// The moment is the end of the run, unless [`Predicate::At`], [`Predicate::Ever`] or [`Predicate::Always`] move it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Predicate {
    /// All of these.
    All(Vec<Predicate>),
    /// At least one of these.
    Any(Vec<Predicate>),
    /// Not this.
    Not(Box<Predicate>),
    /// This, at another moment: `at = { time = "2s", that = … }`.
    At(Moment),
    /// This, after some event up to the moment.
    Ever(Box<Predicate>),
    /// This, after every event up to the moment.
    Always(Box<Predicate>),
    /// The invariant of this name was violated.
    Violated(String),
    /// No invariant was violated (`safe = true`), or one was.
    Safe(bool),
    /// So many nodes that are up have this role: `role = { is = "leader", at-least = 2, same-epoch = true }`.
    Role(Role),
    /// A node is up, paused or down: `condition = { node = "C", is = "down" }`.
    Condition(Condition),
    /// A field of a node's state (or one of several of that name), as the inspector shows it: `field = { node = "B", name = "votedFor", is = "A" }`.
    Field(Field),
    /// A node's log: `log = { node = "B", epochs = [1, 1, 4] }`.
    Log(Log),
    /// So many messages were sent: `sent = { kind = "AppendEntries", from = "C", fate = "dropped", at-least = 1 }`.
    Sent(Sent),
    /// So many operations were called: `operation = { is = "put x 1", answer = "ok" }`.
    Operation(Operation),
    /// A client was told that its write succeeded, and a later read of the same key, with no other write beside it, did
    /// not return it.
    AcknowledgedWriteLost(bool),
    /// What clients have seen so far is as a model allows, or is not: `judged = { model = "linearizable", is = false }`. A search
    /// that finds no answer in reasonable time makes neither true.
    Judged(Judged),
    /// A share of clients' calls, in percent: `measured = { what = { answered = { is = "get" } }, at-least = 90 }`.
    Measured(Measured),
    /// One event could have caused another: `happens-before = { first = "A:3", then = "got A#2" }`. See [`Place`].
    HappensBefore(HappensBefore),
    /// None of these events could have caused another of them: `concurrent = ["A:3", "B:5"]`.
    Concurrent(Vec<Place>),
    /// An event's Lamport clock: `lamport = { event = "A:3", is = 4 }`, `lamport = { event = "A:3", less-than = "B:5" }`.
    Lamport(Lamport),
    /// A cut is consistent, given the last event of each line that has some in it:
    /// `consistent-cut = { last = ["A:3", "B:5"] }`.
    ConsistentCut(ConsistentCut),
    /// The reader has so many entries of this kind in the script, that acted: `done = { what = "crash", node = "C" }`.
    Done(Done),
    /// The reader has made so many changes: `added = { at-most = 2 }`. The script entries of one gesture count once.
    Added(Bound),
}

/// See [`Predicate::At`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Moment {
    /// When: the end of this instant.
    #[serde(deserialize_with = "written", serialize_with = "write")]
    pub time: Ns,
    /// What.
    pub that: Box<Predicate>,
}

/// How many: at least one, if nothing is said.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Bound {
    /// At least so many.
    pub at_least: Option<u32>,
    /// At most so many.
    pub at_most: Option<u32>,
}

impl Bound {
    /// Whether so many are within the bounds.
    pub fn admits(self, count: usize) -> bool {
        let least = self.at_least.unwrap_or(u32::from(self.at_most.is_none()));
        count >= least as usize && self.at_most.is_none_or(|most| count <= most as usize)
    }
}

/// See [`Predicate::Role`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Role {
    /// The role, in the protocol's word.
    pub is: String,
    /// This node alone; absent: any.
    #[serde(default, deserialize_with = "maybe_written")]
    pub node: Option<NodeId>,
    /// Count those of one epoch only, whichever has most.
    #[serde(default)]
    pub same_epoch: bool,
    /// Of this epoch only.
    pub epoch: Option<u64>,
    /// At least so many.
    pub at_least: Option<u32>,
    /// At most so many.
    pub at_most: Option<u32>,
}

/// Whether a node runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Runs {
    /// It runs.
    Up,
    /// It stands still.
    Paused,
    /// It is down.
    Down,
}

/// See [`Predicate::Condition`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Condition {
    /// Which node.
    #[serde(deserialize_with = "written")]
    pub node: NodeId,
    /// What.
    pub is: Runs,
}

/// See [`Predicate::Field`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Field {
    /// Whose.
    #[serde(deserialize_with = "written")]
    pub node: NodeId,
    /// The field's name.
    pub name: String,
    /// It is exactly this.
    pub is: Option<String>,
    /// This is part of it.
    pub contains: Option<String>,
}

/// See [`Predicate::Log`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Log {
    /// Whose.
    #[serde(deserialize_with = "written")]
    pub node: NodeId,
    /// The epochs of its entries, oldest first.
    pub epochs: Option<Vec<u64>>,
    /// It has an entry that reads like this.
    pub contains: Option<String>,
    /// It has so many entries.
    pub length: Option<u64>,
    /// It is the same as this node's.
    #[serde(default, deserialize_with = "maybe_written")]
    pub same_as: Option<NodeId>,
}

/// See [`Predicate::Sent`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Sent {
    /// The message's type, in the protocol's word.
    pub kind: Option<String>,
    /// This is part of its label.
    pub label: Option<String>,
    /// Who sent it.
    #[serde(default, deserialize_with = "maybe_written")]
    pub from: Option<NodeId>,
    /// To whom.
    #[serde(default, deserialize_with = "maybe_written")]
    pub to: Option<NodeId>,
    /// What became of it by then.
    pub fate: Option<FateWord>,
    /// Its way takes longer than this.
    #[serde(default, deserialize_with = "maybe_written", serialize_with = "maybe_write")]
    pub slower_than: Option<Ns>,
    /// At least so many.
    pub at_least: Option<u32>,
    /// At most so many.
    pub at_most: Option<u32>,
}

/// What became of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FateWord {
    /// On its way, or held.
    InFlight,
    /// Handled by its receiver.
    Delivered,
    /// Lost by chance or by hand.
    Dropped,
    /// Stopped by a cut of its link.
    Cut,
    /// Arrived at a node that was down.
    ToCrashed,
}

/// See [`Predicate::Operation`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Operation {
    /// What was asked, as the protocol writes it.
    pub is: Option<String>,
    /// A part of that.
    pub contains: Option<String>,
    /// Who asked.
    #[serde(default, deserialize_with = "maybe_written")]
    pub client: Option<NodeId>,
    /// Whether an answer came.
    pub answered: Option<bool>,
    /// The answer.
    pub answer: Option<String>,
    /// The answer came no later than this after the call.
    #[serde(default, deserialize_with = "maybe_written", serialize_with = "maybe_write")]
    pub within: Option<Ns>,
    /// At least so many.
    pub at_least: Option<u32>,
    /// At most so many.
    pub at_most: Option<u32>,
}

/// See [`Predicate::Judged`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Judged {
    /// The model, by its name as `lightcone check` has it.
    #[serde(deserialize_with = "written", serialize_with = "write_name")]
    pub model: Model,
    /// Whether it allows the history (`is = false`: it does not).
    #[serde(default = "default_true")]
    pub is: bool,
}

fn write_name<S: Serializer>(model: &Model, to: S) -> Result<S::Ok, S::Error> {
    to.serialize_str(model.name())
}

/// See [`Predicate::Measured`]. Where there are no such calls, it is not so.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", try_from = "WrittenMeasured")]
pub struct Measured {
    /// What is measured.
    pub what: Measure,
    /// At least so much.
    pub at_least: Option<f64>,
    /// At most so much.
    pub at_most: Option<f64>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
struct WrittenMeasured {
    what: Measure,
    at_least: Option<f64>,
    at_most: Option<f64>,
    about: Option<f64>,
    tolerance: Option<f64>,
}

impl TryFrom<WrittenMeasured> for Measured {
    type Error = &'static str;

    fn try_from(it: WrittenMeasured) -> Result<Measured, &'static str> {
        let (at_least, at_most) = bounds((it.at_least, it.at_most), it.about, it.tolerance)?;
        Ok(Measured { what: it.what, at_least, at_most })
    }
}

/// The least and the most that a number may be.
type Ends = (Option<f64>, Option<f64>);

/// The ends that are given, or those within a tolerance in percent around a number.
pub(crate) fn bounds(ends: Ends, about: Option<f64>, tolerance: Option<f64>) -> Result<Ends, &'static str> {
    match (ends, about, tolerance.unwrap_or(10.0)) {
        (_, None, _) if tolerance.is_none() => Ok(ends),
        ((None, None), Some(about), percent @ 0.0..) => {
            let end = |sign: f64| Some(((about + sign * about.abs() * percent / 100.0) * 1e6).round() / 1e6);
            Ok((end(-1.0), end(1.0)))
        }
        _ => Err("give `at-least` and `at-most`, or else `about` and a `tolerance` in percent"),
    }
}

/// See [`Predicate::HappensBefore`]. Both events have happened.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HappensBefore {
    /// What may be the cause.
    pub first: Place,
    /// What may be the effect.
    pub then: Place,
    /// Whether it is so (`is = false`: it is not).
    #[serde(default = "default_true")]
    pub is: bool,
}

/// See [`Predicate::Lamport`]. The events have happened, and tick clocks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Lamport {
    /// Which event.
    pub event: Place,
    /// Its clock is exactly this.
    pub is: Option<u32>,
    /// Its clock is less than this event's.
    pub less_than: Option<Place>,
}

/// See [`Predicate::ConsistentCut`]. The events have happened.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConsistentCut {
    /// The last event of each line that is in the cut; lines not named have none in it.
    pub last: Vec<Place>,
    /// Whether it is so (`is = false`: it is not).
    #[serde(default = "default_true")]
    pub is: bool,
}

fn default_true() -> bool {
    true
}

/// See [`Predicate::Done`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Done {
    /// What the entry does: `crash`, `partition`, `drop`, … as scripts write it.
    pub what: String,
    /// To or at this node.
    #[serde(default, deserialize_with = "maybe_written")]
    pub node: Option<NodeId>,
    /// At least so many.
    pub at_least: Option<u32>,
    /// At most so many.
    pub at_most: Option<u32>,
}

/// Names in a predicate that only the run can tell to be right.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Name<'a> {
    /// Of an invariant.
    Monitor(&'a str),
    /// Of a node.
    Node(NodeId),
    /// Of what an entry does.
    Deed(&'a str),
    /// Those in a quantity.
    Quantity(&'a Quantity),
}

impl Predicate {
    /// All names in it.
    pub(crate) fn names(&self) -> Vec<Name<'_>> {
        let of = |places: &[Place]| -> Vec<Name<'_>> {
            places.iter().map(|place| Name::Node(place.node())).collect()
        };
        let one = |node: &Option<NodeId>| node.iter().map(|&node| Name::Node(node)).collect();
        match self {
            Predicate::All(parts) | Predicate::Any(parts) => {
                parts.iter().flat_map(Predicate::names).collect()
            }
            Predicate::Not(part) | Predicate::Ever(part) | Predicate::Always(part) => part.names(),
            Predicate::At(moment) => moment.that.names(),
            Predicate::Violated(name) => vec![Name::Monitor(name)],
            Predicate::Role(role) => one(&role.node),
            Predicate::Condition(condition) => vec![Name::Node(condition.node)],
            Predicate::Field(field) => vec![Name::Node(field.node)],
            Predicate::Log(log) => one(&log.same_as).into_iter().chain([Name::Node(log.node)]).collect(),
            Predicate::Sent(sent) => [sent.from, sent.to].iter().flat_map(one).collect(),
            Predicate::Operation(operation) => one(&operation.client),
            Predicate::Measured(Measured { what: Measure::Quantity(quantity), .. }) => {
                vec![Name::Quantity(quantity)]
            }
            Predicate::Measured(measured) => one(&measured.what.calls().client),
            Predicate::HappensBefore(claim) => of(&[claim.first, claim.then]),
            Predicate::Concurrent(places) => of(places),
            Predicate::Lamport(claim) => {
                claim.less_than.iter().chain([&claim.event]).flat_map(|&place| of(&[place])).collect()
            }
            Predicate::ConsistentCut(claim) => of(&claim.last),
            Predicate::Done(done) => one(&done.node).into_iter().chain([Name::Deed(&done.what)]).collect(),
            Predicate::Safe(_)
            | Predicate::AcknowledgedWriteLost(_)
            | Predicate::Judged(_)
            | Predicate::Added(_) => Vec::new(),
        }
    }
}
