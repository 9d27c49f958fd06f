//! Predicates over runs.

use lightcone_check::Model;
use lightcone_sim::{NodeId, Ns};
use serde::{Deserialize, Serialize, Serializer};

use crate::blocks::{maybe_write, maybe_written, write, written};
use crate::measure::Measure;
use crate::place::Place;
use crate::quantity::Quantity;

/// A condition on a run up to a moment. In TOML: `{ violated = "agreement" }`.
///
/// The moment is the end of the run, unless [`Predicate::At`], [`Predicate::Ever`] or [`Predicate::Always`] changes it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Predicate {
    All(Vec<Predicate>),
    Any(Vec<Predicate>),
    Not(Box<Predicate>),
    /// Evaluates the inner predicate at a fixed time: `at = { time = "2s", that = … }`.
    At(Moment),
    /// The inner predicate held after at least one event so far.
    Ever(Box<Predicate>),
    /// The inner predicate held after every event so far.
    Always(Box<Predicate>),
    /// The invariant of this name was violated.
    Violated(String),
    /// With `true`, no invariant was violated. With `false`, at least one was.
    Safe(bool),
    /// Counts the running nodes with a role: `role = { is = "leader", at-least = 2, same-epoch = true }`.
    Role(Role),
    /// A node is up, paused or down: `condition = { node = "C", is = "down" }`.
    Condition(Condition),
    /// Tests a node's field as the inspector shows it: `field = { node = "B", name = "votedFor", is = "A" }`. If
    /// several fields have that name, any may match.
    Field(Field),
    /// A node's log: `log = { node = "B", epochs = [1, 1, 4] }`.
    Log(Log),
    /// Counts the logs that hold one and the same entry: `copies = { of = "x=1", at-least = 2 }`.
    Copies(Copies),
    /// Counts matching messages: `sent = { kind = "AppendEntries", from = "C", fate = "dropped", at-least = 1 }`.
    Sent(Sent),
    /// Counts matching client operations: `operation = { is = "put x 1", answer = "ok" }`.
    Operation(Operation),
    /// A read missed an earlier acknowledged write of its key, and no other call explains its value.
    AcknowledgedWriteLost(bool),
    /// Checks the clients' history against a consistency model: `judged = { model = "linearizable", is = false }`. If
    /// the checker gives up, the predicate is false for either value of `is`.
    Judged(Judged),
    /// Bounds a metric: `measured = { what = { answered = { is = "get" } }, at-least = 90 }`.
    Measured(Measured),
    /// One event could have caused another: `happens-before = { first = "A:3", then = "got A#2" }`. See [`Place`].
    HappensBefore(HappensBefore),
    /// The events are pairwise concurrent: `concurrent = ["A:3", "B:5"]`.
    Concurrent(Vec<Place>),
    /// An event's Lamport clock: `lamport = { event = "A:3", is = 4 }`, `lamport = { event = "A:3", less-than = "B:5" }`.
    Lamport(Lamport),
    /// The cut that ends at these events is consistent: `consistent-cut = { last = ["A:3", "B:5"] }`.
    ConsistentCut(ConsistentCut),
    /// Counts the reader's script entries of one kind that took effect: `done = { what = "crash", node = "C" }`.
    Done(Done),
    /// Counts the reader's changes: `added = { at-most = 2 }`. The script entries of one gesture count once.
    Added(Bound),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Moment {
    /// Events at exactly this time are included.
    #[serde(deserialize_with = "written", serialize_with = "write")]
    pub time: Ns,
    pub that: Box<Predicate>,
}

/// Inclusive bounds on a count. With neither bound, the count must be at least one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Bound {
    pub at_least: Option<u32>,
    pub at_most: Option<u32>,
}

impl Bound {
    pub(crate) fn admits(self, count: usize) -> bool {
        let least = self.at_least.unwrap_or(u32::from(self.at_most.is_none()));
        count >= least as usize && self.at_most.is_none_or(|most| count <= most as usize)
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Role {
    pub is: String,
    /// `None` matches any node.
    #[serde(default, deserialize_with = "maybe_written")]
    pub node: Option<NodeId>,
    /// Count only the largest group of nodes that share an epoch.
    #[serde(default)]
    pub same_epoch: bool,
    pub epoch: Option<u64>,
    pub at_least: Option<u32>,
    pub at_most: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Runs {
    Up,
    Paused,
    Down,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Condition {
    #[serde(deserialize_with = "written")]
    pub node: NodeId,
    pub is: Runs,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Field {
    #[serde(deserialize_with = "written")]
    pub node: NodeId,
    pub name: String,
    pub is: Option<String>,
    pub contains: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Log {
    #[serde(deserialize_with = "written")]
    pub node: NodeId,
    /// The epochs of the log's entries, oldest first.
    pub epochs: Option<Vec<u64>>,
    /// The exact text of an entry that the log must contain.
    pub contains: Option<String>,
    pub length: Option<u64>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub same_as: Option<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Copies {
    /// The entry's exact text. Of several entries with this text, the one with the most copies counts.
    pub of: String,
    pub at_least: Option<u32>,
    pub at_most: Option<u32>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Sent {
    pub kind: Option<String>,
    /// A substring of the message's label.
    pub label: Option<String>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub from: Option<NodeId>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub to: Option<NodeId>,
    /// The message's state at the moment of evaluation.
    pub fate: Option<FateWord>,
    /// Only messages whose latency exceeds this.
    #[serde(default, deserialize_with = "maybe_written", serialize_with = "maybe_write")]
    pub slower_than: Option<Ns>,
    pub at_least: Option<u32>,
    pub at_most: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FateWord {
    /// Includes held messages.
    InFlight,
    /// Handled by its receiver.
    Delivered,
    /// Lost at random or dropped by the script.
    Dropped,
    Cut,
    ToCrashed,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Operation {
    /// The exact request text, such as `put x 1`.
    pub is: Option<String>,
    pub contains: Option<String>,
    #[serde(default, deserialize_with = "maybe_written")]
    pub client: Option<NodeId>,
    pub answered: Option<bool>,
    pub answer: Option<String>,
    /// The maximum time from call to answer.
    #[serde(default, deserialize_with = "maybe_written", serialize_with = "maybe_write")]
    pub within: Option<Ns>,
    /// The sender of the message with which the call returned.
    #[serde(default, deserialize_with = "maybe_written", skip_serializing_if = "Option::is_none")]
    pub answered_by: Option<NodeId>,
    /// Counts the messages that the call has caused, through a chain of messages and timers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caused: Option<Box<Sent>>,
    /// The call is a read that misses such a write, as in [`Predicate::AcknowledgedWriteLost`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub misses: Option<Box<Operation>>,
    pub at_least: Option<u32>,
    pub at_most: Option<u32>,
}

impl Operation {
    fn nodes(&self) -> Vec<NodeId> {
        let of_messages = self.caused.iter().flat_map(|sent| [sent.from, sent.to]);
        let own = [self.client, self.answered_by].into_iter().chain(of_messages).flatten();
        own.chain(self.misses.iter().flat_map(|write| write.nodes())).collect()
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Judged {
    /// The consistency model, named as in `lightcone check`.
    #[serde(deserialize_with = "written", serialize_with = "write_name")]
    pub model: Model,
    #[serde(default = "default_true")]
    pub is: bool,
}

fn write_name<S: Serializer>(model: &Model, to: S) -> Result<S::Ok, S::Error> {
    to.serialize_str(model.name())
}

/// See [`Predicate::Measured`]. False if no calls match.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", try_from = "WrittenMeasured")]
pub struct Measured {
    pub what: Measure,
    pub at_least: Option<f64>,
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

/// Inclusive lower and upper bounds.
type Ends = (Option<f64>, Option<f64>);

/// Returns the explicit bounds, or `about` ± `tolerance` percent (10 by default).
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

/// See [`Predicate::HappensBefore`]. False unless both events have happened.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HappensBefore {
    pub first: Place,
    pub then: Place,
    #[serde(default = "default_true")]
    pub is: bool,
}

/// See [`Predicate::Lamport`]. False unless the events have happened and have Lamport clocks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Lamport {
    pub event: Place,
    pub is: Option<u32>,
    pub less_than: Option<Place>,
}

/// See [`Predicate::ConsistentCut`]. False unless all the events have happened.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConsistentCut {
    /// Each node's last event in the cut. Nodes that are not listed have no events in it.
    pub last: Vec<Place>,
    #[serde(default = "default_true")]
    pub is: bool,
}

fn default_true() -> bool {
    true
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Done {
    /// The action's name in scripts: `crash`, `partition`, `drop`, …
    pub what: String,
    #[serde(default, deserialize_with = "maybe_written")]
    pub node: Option<NodeId>,
    pub at_least: Option<u32>,
    pub at_most: Option<u32>,
}

/// A name in a predicate that must be validated after parsing.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Name<'a> {
    Monitor(&'a str),
    Node(NodeId),
    /// The name of a script action.
    Deed(&'a str),
    Quantity(&'a Quantity),
}

impl Predicate {
    /// The consistency models whose violation helps to give this predicate the value `holds`.
    pub(crate) fn violated_models(&self, holds: bool) -> Vec<Model> {
        match self {
            Predicate::All(parts) | Predicate::Any(parts) => {
                parts.iter().flat_map(|part| part.violated_models(holds)).collect()
            }
            Predicate::Not(that) => that.violated_models(!holds),
            Predicate::At(Moment { that, .. }) | Predicate::Ever(that) | Predicate::Always(that) => {
                that.violated_models(holds)
            }
            Predicate::Judged(judged) if judged.is != holds => vec![judged.model],
            Predicate::AcknowledgedWriteLost(lost) if *lost == holds => vec![Model::Linearizable],
            Predicate::Operation(call) if holds && call.misses.is_some() => vec![Model::Linearizable],
            _ => Vec::new(),
        }
    }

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
            Predicate::Operation(operation) => operation.nodes().into_iter().map(Name::Node).collect(),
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
            | Predicate::Copies(_)
            | Predicate::AcknowledgedWriteLost(_)
            | Predicate::Judged(_)
            | Predicate::Added(_) => Vec::new(),
        }
    }
}
