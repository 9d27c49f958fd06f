//! Searches for a total order of operations in which each returns what it would in a sequential execution.
//!
//! - **Linearizable**: the order respects real time, so an operation that ended before another began comes first
//!   (Herlihy and Wing, *Linearizability: A Correctness Condition for Concurrent Objects*, 1990). The property is
//!   compositional, so each key is checked separately.
//! - **Sequential**: the order respects each process's own order (Lamport, *How to Make a Multiprocessor Computer That
//!   Correctly Executes Multiprocess Programs*, 1979). It must cover all objects together, and finding it is NP-hard
//!   (Gibbons and Korach, *Testing Shared Memories*, 1997), so the verdict on a long history may be unknown.
//!
//! A failed operation did not take effect. Only a `cas` that failed with [`crate::history::CAS_MISMATCH`] says something
//! about the value. An operation with an unknown outcome may take effect at any time after it began, even after later
//! operations of its process, or never.
//!
//! Each key is a separate object. An `initial` of the form `{key: value, …}` gives each object its own initial value.
//!
//! [`judge`] supports the types in [`Data`]; [`hold`] takes any [`Sequential`] type.

mod constraints;
mod evidence;
mod fifo;
mod needs;
pub mod objects;
mod parts;
mod search;
mod sequential;
mod story;
mod table;
mod visited;

pub use sequential::{Answer, Hint, Sequential, StateAfter};

use serde_json::Value;

use crate::history::History;
use crate::judge::{BadHistory, Budget, Question, Report};
use crate::model::{Data, Model};
use crate::value::Numerals;
use crate::verdict::{Point, Verdict};
use constraints::{Constraints, constraints};
use objects::{Consensus, ExactCounter, MultiRegister, Mutex, Queue, Register, Set, Stack, Texts};
use parts::Parts;
use search::{Call, Search, SearchResult};
use table::Steps;

pub fn judges(model: Model) -> bool {
    matches!(model, Model::Linearizable | Model::Sequential)
}

pub fn judge(history: &History, question: &Question) -> Result<Report, BadHistory> {
    let mut report = Report::default();
    for &model in &question.models {
        let verdict = hold_data(history, question, model, question.budget)?;
        if let Verdict::Violated(evidence) = &verdict {
            let is_new = |name: &&str| !report.anomalies.contains(name);
            report.anomalies.extend(evidence.anomaly.filter(is_new));
        }
        report.verdicts.push((model, verdict));
    }
    Ok(report)
}

/// Checks a history against one model. `part` is the budget for the search. Minimizing the evidence may use all of
/// `question.budget`.
pub(crate) fn hold_data(
    history: &History,
    question: &Question,
    model: Model,
    part: Budget,
) -> Result<Verdict, BadHistory> {
    let (initial, budget) = (question.initial.as_ref(), [part, question.budget]);
    match question.data {
        Data::Register | Data::RegisterMap => {
            hold_within(history, &Register { has_cas: false }, model, initial, budget)
        }
        Data::CasRegister => hold_within(history, &Register { has_cas: true }, model, initial, budget),
        Data::MultiRegister => hold_within(history, &MultiRegister, model, initial, budget),
        Data::Kv => hold_within(history, &Texts::of(history), model, initial, budget),
        Data::Queue => {
            let is_filled =
                initial.is_some_and(|initial| !initial.is_null() && *initial != Value::Array(Vec::new()));
            hold_within(history, &Queue { is_filled }, model, initial, budget)
        }
        Data::Stack => hold_within(history, &Stack, model, initial, budget),
        Data::Mutex => hold_within(history, &Mutex, model, initial, budget),
        Data::Consensus => hold_within(history, &Consensus, model, initial, budget),
        Data::Set => hold_within(history, &Set, model, initial, budget),
        Data::Counter => {
            hold_within(history, &ExactCounter(Numerals::of(history, "add")), model, initial, budget)
        }
        Data::ListAppend
        | Data::RwRegister
        | Data::Bank
        | Data::LongFork
        | Data::Echo
        | Data::UniqueIds
        | Data::Kafka => {
            let text = format!("{} has no sequential type; there are models for transactions", question.data);
            Err(BadHistory { index: None, text })
        }
    }
}

/// Checks a history against [`Model::Linearizable`] or [`Model::Sequential`], with `object` as the specification of
/// each key.
pub fn hold<S: Sequential>(
    history: &History,
    object: &S,
    model: Model,
    initial: Option<&Value>,
    budget: Budget,
) -> Result<Verdict, BadHistory> {
    hold_within(history, object, model, initial, [budget; 2])
}

/// Like `hold`, but with separate budgets for the verdict and for its evidence.
fn hold_within<S: Sequential>(
    history: &History,
    object: &S,
    model: Model,
    initial: Option<&Value>,
    [mut budget, for_evidence]: [Budget; 2],
) -> Result<Verdict, BadHistory> {
    if !judges(model) {
        let text = format!("{model} is no model of one order; there are linearizable and sequential");
        return Err(BadHistory { index: None, text });
    }
    let mut parts = Parts::read(history, object, model, initial)?;
    let whole = budget;
    let judged = if model == Model::Linearizable {
        each(&mut parts, &mut budget, for_evidence)?
    } else {
        together(&mut parts, &mut budget)
    };
    Ok(match judged {
        Judgement::Holds(points) => Verdict::Holds(points),
        Judgement::Violated(object, end) => {
            parts.forget()?;
            let (calls, begin) = match object {
                Some(object) => (parts.of(object, end), vec![parts.begin[object]]),
                None => (parts.calls.clone(), parts.begin.clone()),
            };
            let spent = whole.steps - budget.steps;
            let plain = evidence::smallest(&mut parts.table, &calls, &begin, spent, for_evidence);
            let evidence = match model {
                Model::Linearizable => {
                    evidence::anchored(&mut parts.table, &calls, &plain, spent, for_evidence).unwrap_or(plain)
                }
                _ => plain,
            };
            Verdict::Violated(story::explain(history, &calls, &evidence, model))
        }
        Judgement::Unknown(SearchResult::TooLarge) => {
            Verdict::Unknown(format!("it takes more than {} MB to find out", whole.bytes >> 20))
        }
        Judgement::Unknown(_) => {
            Verdict::Unknown(format!("it takes more than {} steps to find out", whole.steps))
        }
    })
}

enum Judgement {
    Holds(Vec<Point>),
    /// No valid order exists. Holds the offending object (`None`: all objects together) and, if known, the position of
    /// the first response that makes the history invalid.
    Violated(Option<usize>, Option<u32>),
    Unknown(SearchResult),
}

/// Checks each object separately. If several fail, reports the earliest violation.
fn each(
    parts: &mut Parts<'_, impl Sequential>,
    budget: &mut Budget,
    for_evidence: Budget,
) -> Result<Judgement, BadHistory> {
    let mut points = Vec::new();
    let mut worst: Option<(usize, u32)> = None;
    let mut open: Vec<usize> = (0..parts.begin.len()).collect();
    let mut unknown = None;
    // The first pass splits the budget evenly, so that one hard object cannot hide a violation in another.
    for is_last in [false, true] {
        let mut left = Vec::new();
        for (at, &object) in open.iter().enumerate() {
            let calls = parts.of(object, worst.map(|(_, end)| end));
            let share = if is_last { budget.steps } else { budget.steps / (open.len() - at) as u64 };
            let mut mine = Budget { steps: share, ..*budget };
            let begin = [parts.begin[object]];
            let found = find(&mut parts.table, &calls, &begin, &mut mine);
            budget.steps -= share - mine.steps;
            match found {
                SearchResult::Order(order) => points.extend(real_time(&calls, &order)),
                SearchResult::None => {
                    parts.forget()?;
                    let calls = parts.of(object, worst.map(|(_, end)| end));
                    let end = evidence::first_end(
                        &mut parts.table,
                        &calls,
                        &begin,
                        share - mine.steps,
                        for_evidence,
                    );
                    worst = Some((object, end));
                }
                too_much => {
                    unknown = Some(too_much);
                    left.push(object);
                }
            }
        }
        open = left;
        if open.is_empty() || worst.is_some() {
            break;
        }
    }
    if let Some((object, end)) = worst {
        return Ok(Judgement::Violated(Some(object), Some(end)));
    }
    Ok(match unknown.filter(|_| !open.is_empty()) {
        Some(unknown) => Judgement::Unknown(unknown),
        None => {
            points.sort_by_key(|point| point.after);
            Judgement::Holds(points)
        }
    })
}

/// Checks all objects together. Tries each one alone first, which is cheap and may already find a violation.
fn together(parts: &mut Parts<'_, impl Sequential>, budget: &mut Budget) -> Judgement {
    if parts.begin.len() > 1 {
        for object in 0..parts.begin.len() {
            let (calls, begin) = (parts.of(object, None), [parts.begin[object]]);
            let mut share = Budget { steps: budget.steps / 4 / parts.begin.len() as u64, ..*budget };
            let before = share.steps;
            let found = find(&mut parts.table, &calls, &begin, &mut share);
            budget.steps -= before - share.steps;
            if found == SearchResult::None {
                return Judgement::Violated(Some(object), None);
            }
        }
    }
    match find(&mut parts.table, &parts.calls, &parts.begin, budget) {
        SearchResult::Order(order) => {
            let operation = |at: u32| parts.calls[at as usize].operation;
            let point = |(after, at)| Point { after, operation: operation(at) };
            Judgement::Holds((0..).zip(order).map(point).collect())
        }
        SearchResult::None => Judgement::Violated(None, None),
        too_much => Judgement::Unknown(too_much),
    }
}

/// Searches for a valid order of the calls. Tries a short plain search first, then derives ordering constraints and
/// searches again.
fn find(steps: &mut dyn Steps, calls: &[Call], begin: &[u32], budget: &mut Budget) -> SearchResult {
    let required = vec![true; calls.len()];
    let search = Search::new(steps, calls, begin, &required);
    let share = budget.steps.min((1_000 + 4 * calls.len() as u64) * search.cost());
    let mut short = Budget { steps: share, ..*budget };
    let found = search.run(&mut short);
    budget.steps -= share - short.steps;
    if found != SearchResult::TooLong {
        return found;
    }
    match constraints(steps, calls, begin, &required, budget) {
        Constraints::Cycle(..) => SearchResult::None,
        constraints => Search::new(steps, calls, begin, &required).with(constraints).run(budget),
    }
}

/// Returns the earliest possible linearization point for each call in `order`.
fn real_time(calls: &[Call], order: &[u32]) -> Vec<Point> {
    let mut after = 0;
    let point = |&at: &u32| {
        let call = &calls[at as usize];
        after = call.began.max(after);
        Point { after, operation: call.operation }
    };
    order.iter().map(point).collect()
}
