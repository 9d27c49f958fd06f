//! Extracts the client history from a simulated run.
//!
//! Operations and answers are text in scripts and on the diagram, and their words are those of history files, so that every
//! protocol with clients has a history:
//!
//! | an operation | in a history |
//! |---|---|
//! | `get x`, `put x 1`, `append x 1` | `read`, `write`, `append` of the key `x` |
//! | `read x`, `write x 1`, in a sketch | the same |
//! | `get` | `read`, of no key |
//! | `cas x 1 2` | `cas` of `x`, from 1 to 2 |
//! | `txn r x, w y 2, append z 3` | a transaction of these; steps that touch no item are left out |
//! | `propose v` | `propose` of v, which returns what was chosen (`chosen v`) |
//! | `VERB WORDS` | `VERB`, of no key |
//! | `add-server D`, `add-learner D`, `remove-server A`, `leave-joint` | left out: they are about the servers, not about the data |
//!
//! | an answer | what became of the operation |
//! |---|---|
//! | `ok`, `nil`, `1` | it took effect, and returned nothing, the initial value, 1 |
//! | `r x 1, w y 2, r z [1 2 3]` | a transaction committed and read this (of a list: its elements; of a predicate: `r t* [t1=4]`) |
//! | `failed`, `refused`, `aborted`, alone or with `: ` and a reason | it did not take effect |
//! | `no answer`, in the same way; or none | nobody knows |

use std::collections::BTreeMap;

use ecow::EcoString;
use lightcone_sim::ids::{EventId, NodeId, OpId};
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::OpRecord;
use serde_json::{Value, json};

use crate::history::{FINAL, History, OpStatus, Operation};
use crate::model::Data;

mod transactions;

#[doc(hidden)]
pub use crate::compat::runs::*;

/// A run's history, and which operation of the run each of its operations is.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RunHistory {
    /// The history.
    pub history: History,
    /// By place in the history.
    pub ids: Vec<OpId>,
    /// When its client was asked for it, which may be before it began.
    pub asked: Vec<Ns>,
}

/// What clients have asked and heard up to a moment.
///
/// A client does one thing after another: what it is asked for meanwhile waits, and has not begun. So an operation begins here
/// when it was asked for, or when the one before it had ended.
pub fn history_of(session: &dyn Session, now: Key) -> RunHistory {
    let mut calls = calls(session, now);
    // By client: when the last of its operations so far had ended.
    let mut free: BTreeMap<NodeId, Key> = BTreeMap::new();
    let mut ends = Vec::new();
    for (place, call) in calls.iter().enumerate() {
        let free = free.entry(call.id.client).or_insert(call.invoked);
        let began = match call.ended {
            // One that was answered before the one before it did not wait for that.
            Some(ended) if ended < *free => call.invoked,
            _ => call.invoked.max(*free),
        };
        *free = call.ended.map_or(*free, |ended| ended.max(*free));
        if is_about_servers(&call.op) {
            continue;
        }
        // At one moment a call can begin and end, and its end makes room for the next.
        ends.push((began, place, Side::Begins));
        ends.extend(call.ended.map(|key| (key, place, Side::Ends)));
    }
    ends.sort_unstable();
    let mut run = RunHistory::default();
    let mut places = vec![0; calls.len()];
    for (at, &(key, place, side)) in ends.iter().enumerate() {
        run.history.times.push(Some(key.at.0));
        let Call { id, invoked, op, ret, .. } = &mut calls[place];
        if side == Side::Ends {
            let operation = &mut run.history.operations[places[place]];
            operation.ended = (operation.outcome != OpStatus::Unknown).then_some(at as u32);
            continue;
        }
        places[place] = run.history.operations.len();
        let name = session.scenario().names.get(&id.client).filter(|_| session.trace().is_sketch());
        let process = process(&mut run.history.processes, name.unwrap_or(&id.client.to_string()));
        run.history.operations.push(operation(at as u32, process, op, ret.as_deref()));
        run.ids.push(*id);
        run.asked.push(invoked.at);
    }
    transactions::complete(&mut run.history.operations);
    run
}

/// Which end of a call.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Side {
    Begins,
    Ends,
}

/// An operation that was invoked on a client.
struct Call {
    id: OpId,
    invoked: Key,
    ended: Option<Key>,
    op: String,
    ret: Option<String>,
}

/// All calls up to `now`. Each client's calls are in the order of invocation.
fn calls(session: &dyn Session, now: Key) -> Vec<Call> {
    let trace = session.trace();
    let call = |record: &OpRecord| {
        let when = |index| {
            let event = trace.event(EventId { node: record.id.client, index })?;
            Some(event.key).filter(|&key| key <= now)
        };
        let (invoked, (op, ret)) = (when(record.invoked)?, session.op(record.id)?);
        let op = match op.split_once(' ').filter(|_| trace.is_sketch()) {
            Some(("read", rest)) => format!("get {rest}"),
            Some(("write", rest)) => format!("put {rest}"),
            _ => op,
        };
        let ended = record.returned.and_then(when);
        Some(Call { id: record.id, invoked, ended, op, ret: ret.filter(|_| ended.is_some()) })
    };
    trace.ops().filter_map(call).collect()
}

/// Whether an operation changes who serves the data, and not the data.
fn is_about_servers(op: &str) -> bool {
    let verb = op.split_whitespace().find(|&word| word != "joint");
    matches!(verb, Some("add-server" | "add-learner" | "remove-server" | "leave-joint"))
}

/// The place of a client among those met so far.
fn process(known: &mut Vec<EcoString>, name: &str) -> u32 {
    let place = known.iter().position(|other| other == name).unwrap_or_else(|| {
        known.push(name.into());
        known.len() - 1
    });
    place as u32
}

/// An operation and its answer, from their texts.
fn operation(at: u32, process: u32, op: &str, ret: Option<&str>) -> Operation {
    let (verb, rest) = op.split_once(' ').unwrap_or((op, ""));
    let words: Vec<&str> = rest.split_whitespace().collect();
    let (f, key, asked) = match (verb, &words[..]) {
        ("get", [key]) => ("read", Some(*key), Value::Null),
        ("get", []) => ("read", None, Value::Null),
        ("put", [key, value]) => ("write", Some(*key), value_of(value)),
        ("append", [key, value]) => ("append", Some(*key), value_of(value)),
        ("cas", [key, from, to]) => ("cas", Some(*key), json!([value_of(from), value_of(to)])),
        ("txn", _) => ("txn", None, transactions::requested_steps(rest)),
        _ => (verb, None, if rest.is_empty() { Value::Null } else { rest.into() }),
    };
    let outcome = outcome(ret);
    let told = match ret.filter(|_| outcome == OpStatus::Ok) {
        None => Value::Null,
        Some("ok") if f == "txn" => Value::Null,
        Some("ok") => asked.clone(),
        Some(text) if f == "txn" => transactions::returned_steps(text),
        Some(text) if f == "propose" => value_of(text.strip_prefix("chosen ").unwrap_or(text)),
        Some(text) => value_of(text),
    };
    let (index, key) = (u64::from(at), key.map(EcoString::from));
    Operation { index, process, f: f.into(), key, asked, told, outcome, began: at, ended: None }
}

/// What an answer says of an operation.
pub fn outcome(ret: Option<&str>) -> OpStatus {
    let word = ret.map(|text| text.split_once(':').map_or(text, |(word, _)| word));
    match word {
        None | Some("no answer") => OpStatus::Unknown,
        Some("failed" | "refused" | "aborted") => OpStatus::Fail,
        Some(_) => OpStatus::Ok,
    }
}

/// A value: `nil` is the one from the beginning.
fn value_of(text: &str) -> Value {
    if text == "nil" { Value::Null } else { text.into() }
}

/// What a history is about, as far as its operations tell.
pub fn data(history: &History) -> Option<Data> {
    let has = |f: &str| history.operations.iter().any(|operation| operation.f == f);
    let has_step = |name: &str| {
        let mut steps =
            history.operations.iter().filter_map(|operation| operation.asked.as_array()).flatten();
        steps.any(|step| step[0] == name)
    };
    let has_steps = |operation: &Operation| crate::read::is_transaction(&operation.asked);
    let reads = || history.operations.iter().filter(|read| read.f == "read" && read.outcome == OpStatus::Ok);
    let is_set = |read: &Operation| crate::value::elements(&read.told).is_some();
    // Nothing was written, so a register would return nil.
    let has_only_reads = reads().next().is_some() && history.operations.iter().all(|read| read.f == "read");
    let is_sum = |read: &Operation| read.told == 0 || read.told.is_i64() && read.asked == FINAL;
    // Other systems have operations called `send` and `poll`, without Jepsen's steps.
    let is_kafka = |operation: &Operation| matches!(operation.asked[0][0].as_str(), Some("send" | "poll"));
    Some(match () {
        () if history.operations.iter().any(is_kafka) => Data::Kafka,
        () if has("txn") && has_step("append") => Data::ListAppend,
        () if has("txn") && (has_step("read") || has_step("write")) => Data::MultiRegister,
        () if has("txn") => Data::RwRegister,
        () if has("broadcast") => Data::Set,
        () if has("add") && reads().any(is_set) => Data::Set,
        () if has("add") => Data::Counter,
        () if has("transfer") => Data::Bank,
        () if has("cas") && history.operations.iter().all(|operation| operation.key.is_none()) => {
            Data::CasRegister
        }
        () if has("append") || has("cas") => Data::Kv,
        () if has("read") && history.operations.iter().all(has_steps) => Data::LongFork,
        () if has_only_reads && reads().all(is_set) => Data::Set,
        () if has_only_reads && reads().all(is_sum) => Data::Counter,
        () if has_only_reads && reads().all(|read| read.told.is_object()) => Data::Bank,
        () if has("read") || has("write") => Data::RegisterMap,
        () if has("get") || has("put") => Data::Kv,
        () if has("acquire") || has("release") => Data::Mutex,
        () if has("push") || has("pop") => Data::Stack,
        () if has("enqueue") || has("dequeue") => Data::Queue,
        () if has("propose") => Data::Consensus,
        () if has("echo") => Data::Echo,
        () if has("generate") => Data::UniqueIds,
        () => return None,
    })
}
