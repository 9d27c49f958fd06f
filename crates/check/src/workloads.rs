//! Workloads with their own validity rule: counter, bank, set, long fork, and Maelstrom's echo, unique ids and
//! [`kafka`].
//!
//! The rules are those of Jepsen's checkers of the same names (`jepsen.checker/counter`, `jepsen.checker/set`,
//! `jepsen.tests.bank`, `jepsen.tests.long-fork`). They check only a few properties, but scale to long histories.

pub mod kafka;
mod replies;

use std::collections::{BTreeMap, BTreeSet};

use ecow::EcoString;
use serde_json::Value;

use crate::history::{FINAL, History, OpStatus, Operation};
use crate::judge::{BadHistory, Question, Report};
use crate::linear::objects::{shown, text, unknown, whole};
use crate::model::Data;
use crate::value::{self, Notation, Numerals, identity};
use crate::verdict::{Evidence, Verdict};

pub fn judge(history: &History, question: &Question) -> Result<Report, BadHistory> {
    let mut report = Report::default();
    for &model in &question.models {
        let initial = question.initial.as_ref().filter(|initial| !initial.is_null());
        let verdict = match question.data {
            Data::Counter => by_key(history, |part| counter(part, initial))?,
            Data::Bank => by_key(history, |part| bank(part, initial))?,
            Data::Set => by_key(history, |part| set(part, initial))?,
            Data::LongFork => long_fork(history)?,
            Data::Echo => replies::echo(history)?,
            Data::UniqueIds => replies::unique_ids(history)?,
            Data::Kafka => {
                let found = kafka::anomalies(history)?;
                report.anomalies.extend(found.iter().filter_map(|evidence| evidence.anomaly));
                found.into_iter().next().map_or(Verdict::Holds(Vec::new()), Verdict::Violated)
            }
            data => return Err(wrong(None, format!("{data} is no workload with a rule of its own"))),
        };
        if let Some(anomaly) = verdict.anomaly().filter(|anomaly| !report.anomalies.contains(anomaly)) {
            report.anomalies.push(anomaly);
        }
        report.verdicts.push((model, verdict));
    }
    Ok(report)
}

/// Applies a rule to the operations of each key alone. Returns the first violation, else the first unknown verdict.
fn by_key(
    history: &History,
    rule: impl Fn(&History) -> Result<Verdict, BadHistory>,
) -> Result<Verdict, BadHistory> {
    let mut keys: BTreeMap<Option<&str>, Vec<u32>> = BTreeMap::new();
    for (operation, index) in history.operations.iter().zip(0..) {
        keys.entry(operation.key.as_deref()).or_default().push(index);
    }
    if keys.len() < 2 || keys.contains_key(&None) {
        return rule(history);
    }
    let mut part = History { processes: history.processes.clone(), ..History::default() };
    let mut verdict = Verdict::Holds(Vec::new());
    for places in keys.values() {
        part.operations = places.iter().map(|&index| history.operations[index as usize].clone()).collect();
        match rule(&part)? {
            Verdict::Violated(mut evidence) => {
                evidence.operations.iter_mut().for_each(|index| *index = places[*index as usize]);
                return Ok(Verdict::Violated(evidence));
            }
            unknown @ Verdict::Unknown(_) if verdict.holds().is_some() => verdict = unknown,
            _ => {}
        }
    }
    Ok(verdict)
}

fn wrong(operation: Option<&Operation>, text: String) -> BadHistory {
    BadHistory { index: operation.map(|operation| operation.index), text }
}

fn violated(anomaly: &'static str, operations: &[usize], text: String) -> Verdict {
    let operations = operations.iter().map(|&at| at as u32).collect();
    Verdict::Violated(Evidence { anomaly: Some(anomaly), text, operations, cycle: Vec::new() })
}

/// Returns whether a history marks some reads as final, as Maelstrom does. If so, the counter and set rules apply only
/// to those reads.
pub fn has_final_reads(history: &History) -> bool {
    history.operations.iter().any(is_final)
}

fn is_final(operation: &Operation) -> bool {
    operation.f == "read" && operation.asked == FINAL
}

/// Returns the successful reads with their indices. Fails if an operation is neither a read nor listed in `others`.
fn reads<'h>(history: &'h History, others: &[&str]) -> Result<Vec<(usize, &'h Operation)>, BadHistory> {
    let mut reads = Vec::new();
    for (at, operation) in history.operations.iter().enumerate() {
        if operation.f == "read" {
            reads.extend((operation.outcome == OpStatus::Ok).then_some((at, operation)));
        } else if !others.contains(&&*operation.f) {
            let known = format!("`read` and `{}`", others.join("`, `"));
            return Err(wrong(Some(operation), unknown(&operation.f, &known)));
        }
    }
    Ok(reads)
}

fn number(operation: Option<&Operation>, value: &Value) -> Result<i128, BadHistory> {
    whole(value).ok_or_else(|| wrong(operation, format!("a whole number is wanted, not {}", shown(value))))
}

#[derive(Clone, Copy, Default)]
struct Bounds {
    least: i128,
    most: i128,
}

/// Checks that each read is at least the sum of the adds that completed before it began, and at most the sum of those
/// invoked before it ended. Negative adds count the other way round.
fn counter(history: &History, initial: Option<&Value>) -> Result<Verdict, BadHistory> {
    let initial = initial.map_or(Ok(0), |initial| number(None, initial))?;
    let reads = reads(history, &["add"])?;
    let (numerals, has_finals) = (Numerals::of(history, "add"), has_final_reads(history));
    let mut judged = reads.iter().filter(|(_, read)| !has_finals || is_final(read));
    if let Some(&(at, read)) = judged.find(|(_, read)| numerals.differ_from(&read.told)) {
        let added = if read.told.is_string() { "numbers" } else { "texts" };
        let text = format!("{} read {}, but {added} were added.", history.client(read), shown(&read.told));
        return Ok(violated("wrong-sum", &[at], text));
    }
    if has_finals {
        return final_sums(history, initial);
    }
    // An `add` may take effect from its invocation on, and has certainly done so by its response.
    let mut begun = BTreeMap::new();
    let mut ended = BTreeMap::new();
    for add in history.operations.iter().filter(|add| add.f == "add") {
        let added = number(Some(add), &add.asked)?;
        if add.outcome == OpStatus::Fail {
            continue;
        }
        *begun.entry(add.began).or_insert(0) += added;
        if let Some(end) = add.ended.filter(|_| add.outcome == OpStatus::Ok) {
            *ended.entry(end).or_insert(0) += added;
        }
    }
    let (begun, ended) = (sums(&begun), sums(&ended));
    for (at, read) in reads {
        let result = number(Some(read), &read.told)?;
        let end = read.ended.unwrap_or(u32::MAX);
        let (sure, may) = (until(&ended, read.began), until(&begun, end));
        let bounds = Bounds { least: sure.most + may.least, most: sure.least + may.most };
        if !(initial + bounds.least..=initial + bounds.most).contains(&result) {
            let text = format!(
                "{} read {result}, but by what had been added it must be from {} to {}.",
                history.client(read),
                initial + bounds.least,
                initial + bounds.most
            );
            return Ok(violated("wrong-sum", &[at], text));
        }
    }
    Ok(Verdict::Holds(Vec::new()))
}

/// The maximum number of ranges of possible sums. Beyond it, the verdict is unknown.
const MAX_RANGES: usize = 10_000;

/// Checks that each final read returns the sum of all adds acknowledged before it, plus any subset of the uncertain
/// adds. This is the rule of Maelstrom's `pn-counter` workload.
fn final_sums(history: &History, initial: i128) -> Result<Verdict, BadHistory> {
    let mut adds = Vec::new();
    for add in history.operations.iter().filter(|add| add.f == "add" && add.outcome != OpStatus::Fail) {
        adds.push((add, number(Some(add), &add.asked)?));
    }
    let finals = history
        .operations
        .iter()
        .enumerate()
        .filter(|(_, read)| is_final(read) && read.outcome == OpStatus::Ok)
        .collect::<Vec<_>>();
    if finals.is_empty() {
        return Ok(Verdict::Unknown("no final read succeeded".to_owned()));
    }
    for (at, read) in finals {
        let result = number(Some(read), &read.told)?;
        let is_sure = |add: &Operation| add.outcome == OpStatus::Ok && add.is_before(read);
        let may_be = |add: &Operation| !is_sure(add) && read.ended.is_none_or(|ended| add.began < ended);
        let sure: i128 =
            initial + adds.iter().filter(|(add, _)| is_sure(add)).map(|(_, added)| added).sum::<i128>();
        let mut possible = vec![(sure, sure)];
        for (_, added) in adds.iter().filter(|(add, _)| may_be(add)) {
            if possible.len() > MAX_RANGES {
                break;
            }
            possible = joined(
                possible.iter().flat_map(|&(from, to)| [(from, to), (from + added, to + added)]).collect(),
            );
        }
        if possible.len() > MAX_RANGES {
            return Ok(Verdict::Unknown(
                "too many additions of unknown outcome make too many sums".to_owned(),
            ));
        }
        if !possible.iter().any(|&(from, to)| (from..=to).contains(&result)) {
            let range = |&(from, to): &(i128, i128)| {
                if from == to { from.to_string() } else { format!("{from} to {to}") }
            };
            let shown: Vec<String> = possible.iter().take(5).map(range).collect();
            let more = if possible.len() > 5 { ", …" } else { "" };
            let client = history.client(read);
            let text = format!(
                "The final read of {client} returned {result}, but all that was added makes {}{more}.",
                shown.join(" or ")
            );
            return Ok(violated("wrong-sum", &[at], text));
        }
    }
    Ok(Verdict::Holds(Vec::new()))
}

fn joined(mut ranges: Vec<(i128, i128)>) -> Vec<(i128, i128)> {
    ranges.sort_unstable();
    let mut joined: Vec<(i128, i128)> = Vec::new();
    for (from, to) in ranges {
        match joined.last_mut() {
            Some((_, end)) if from <= *end + 1 => *end = to.max(*end),
            _ => joined.push((from, to)),
        }
    }
    joined
}

/// Returns the prefix sums of the negative changes (`least`) and of the positive ones (`most`).
fn sums(changes: &BTreeMap<u32, i128>) -> Vec<(u32, Bounds)> {
    let mut sum = Bounds::default();
    let add = |(&at, &added): (&u32, &i128)| {
        sum = Bounds { least: sum.least + added.min(0), most: sum.most + added.max(0) };
        (at, sum)
    };
    changes.iter().map(add).collect()
}

/// Returns the prefix sums just before `moment`.
fn until(sums: &[(u32, Bounds)], moment: u32) -> Bounds {
    let next = sums.partition_point(|&(at, _)| at < moment);
    next.checked_sub(1).map_or(Bounds::default(), |last| sums[last].1)
}

/// Checks that every read shows only known accounts, the same total, and no negative balance. The accounts and the
/// total come from `initial`, or else from the first read.
fn bank(history: &History, initial: Option<&Value>) -> Result<Verdict, BadHistory> {
    let reads = reads(history, &["transfer"])?;
    let mut accounts: Option<BTreeSet<&str>> = None;
    let (mut total, numerals) = (initial.and_then(whole), Numerals::of(history, "transfer"));
    if let Some(Value::Object(balances)) = initial {
        accounts = Some(balances.keys().map(String::as_str).collect());
        total = Some(balances.values().filter_map(whole).sum());
    }
    for (at, read) in reads {
        let Value::Object(result) = &read.told else {
            let text = format!("`read` returns {{account: balance, …}}, not {}", shown(&read.told));
            return Err(wrong(Some(read), text));
        };
        let client = history.client(read);
        if let Some(balance) = result.values().find(|balance| numerals.differ_from(balance)) {
            let amounts = if balance.is_string() { "numbers" } else { "texts" };
            let text =
                format!("{client} read the balance {}, but {amounts} were transferred.", shown(balance));
            return Ok(violated("no-balance", &[at], text));
        }
        let balances: Option<Vec<i128>> = result.values().map(whole).collect();
        let Some(balances) = balances else {
            let text = format!("{client} read an account without a balance.");
            return Ok(violated("no-balance", &[at], text));
        };
        let known = accounts.get_or_insert_with(|| result.keys().map(String::as_str).collect());
        if let Some(account) = result.keys().find(|account| !known.contains(account.as_str())) {
            let text = format!("{client} read an account {account} that nobody knows.");
            return Ok(violated("unexpected-account", &[at], text));
        }
        let sum: i128 = balances.iter().sum();
        let total = *total.get_or_insert(sum);
        if sum != total {
            let text = format!("{client} read balances that add up to {sum}, but there is {total} in all.");
            return Ok(violated("wrong-total", &[at], text));
        }
        if balances.iter().any(|&balance| balance < 0) {
            let text = format!("{client} read that an account was overdrawn.");
            return Ok(violated("negative-balance", &[at], text));
        }
    }
    Ok(Verdict::Holds(Vec::new()))
}

/// Checks that the last read contains every element acknowledged before it began, and none that no client tried to add.
/// If some reads are marked as final, checks each of those instead.
fn set(history: &History, initial: Option<&Value>) -> Result<Verdict, BadHistory> {
    let reads = reads(history, &["add", "broadcast"])?;
    let finals: Vec<(usize, &Operation)> = reads.iter().copied().filter(|(_, read)| is_final(read)).collect();
    let last = reads.into_iter().max_by_key(|(_, read)| read.ended);
    let judged = if finals.is_empty() { last.into_iter().collect() } else { finals };
    if judged.is_empty() {
        return Ok(Verdict::Unknown("the set was never read".to_owned()));
    }
    let initial = initial.map_or(Ok(BTreeSet::new()), |initial| elements(None, initial))?;
    for (at, read) in judged {
        let verdict = whole_set(history, &initial, at, read)?;
        if !matches!(verdict, Verdict::Holds(_)) {
            return Ok(verdict);
        }
    }
    Ok(Verdict::Holds(Vec::new()))
}

fn elements(operation: Option<&Operation>, value: &Value) -> Result<BTreeSet<EcoString>, BadHistory> {
    Ok(list(operation, value)?.iter().map(identity).collect())
}

fn list<'v>(operation: Option<&Operation>, value: &'v Value) -> Result<&'v [Value], BadHistory> {
    value::elements(value)
        .ok_or_else(|| wrong(operation, format!("a list of elements is wanted, not {}", shown(value))))
}

fn whole_set(
    history: &History,
    initial: &BTreeSet<EcoString>,
    at: usize,
    read: &Operation,
) -> Result<Verdict, BadHistory> {
    let mut there = elements(Some(read), &read.told)?;
    let client = history.client(read);
    let which = if is_final(read) { "as a final read" } else { "last" };
    let is_add = |operation: &Operation| operation.f == "add" || operation.f == "broadcast";
    let adds = || history.operations.iter().enumerate().filter(|(_, operation)| is_add(operation));
    let lost = |&(_, add): &(usize, &Operation)| {
        add.outcome == OpStatus::Ok && add.is_before(read) && !there.contains(&identity(&add.asked))
    };
    if let Some((lost, add)) = adds().find(lost) {
        let notation = Notation::of(history);
        let name = |value: &Value| text(value).trim_start_matches([':', '\'']).to_owned();
        let alike = list(Some(read), &read.told)?.iter().find(|found| name(found) == name(&add.asked));
        let alike =
            alike.map_or(String::new(), |found| format!(" It found {} instead.", notation.short(found)));
        let text = format!(
            "{client} read the set {which} and did not find {}, which {} had added.{alike}",
            notation.short(&add.asked),
            history.client(add)
        );
        return Ok(violated("lost-element", &[lost, at], text));
    }
    for (_, add) in adds() {
        there.remove(&identity(&add.asked));
    }
    let is_unexpected = |element: &&Value| {
        let element = identity(element);
        there.contains(&element) && !initial.contains(&element)
    };
    Ok(match list(Some(read), &read.told)?.iter().find(is_unexpected) {
        Some(element) => {
            let element = Notation::of(history).short(element);
            let text = format!("{client} read {element}, which nobody ever tried to add.");
            violated("unexpected-element", &[at], text)
        }
        None => Verdict::Holds(Vec::new()),
    })
}

/// A multi-key read: its index in the history, and the values that it returned.
type Snapshot = (usize, BTreeMap<EcoString, Value>);

/// Checks that of any two reads of the same keys, one saw every write that the other saw. Assumes that each key is
/// written once.
fn long_fork(history: &History) -> Result<Verdict, BadHistory> {
    let mut written = BTreeSet::new();
    let mut groups: BTreeMap<Vec<EcoString>, Vec<Snapshot>> = BTreeMap::new();
    for (at, operation) in history.operations.iter().enumerate() {
        let has_result = operation.outcome == OpStatus::Ok && operation.told.is_array();
        let steps = steps(operation, if has_result { &operation.told } else { &operation.asked })?;
        if let [(true, key, _)] = &steps[..] {
            if !written.insert(key.clone()) {
                let reason =
                    format!("{key} is written twice, and then reads do not tell what they have seen");
                return Ok(Verdict::Unknown(reason));
            }
        } else if steps.iter().any(|&(is_write, ..)| is_write) {
            let text = "a transaction of this workload writes one key or reads several".to_owned();
            return Err(wrong(Some(operation), text));
        } else if operation.outcome == OpStatus::Ok {
            let found: BTreeMap<EcoString, Value> =
                steps.into_iter().map(|(_, key, value)| (key, value)).collect();
            groups.entry(found.keys().cloned().collect()).or_default().push((at, found));
        }
    }
    for group in groups.values_mut() {
        // Valid reads form a chain by inclusion, so it suffices to sort them by size and compare neighbours.
        group.sort_by_key(|(_, found)| found.values().filter(|value| !value.is_null()).count());
        for pair in group.windows(2) {
            let [(less, fewer), (more, others)] = pair else { continue };
            let missed = |(key, value): (&EcoString, &Value)| {
                (!value.is_null() && others.get(key).is_none_or(Value::is_null)).then(|| key.clone())
            };
            if fewer.iter().any(|(key, value)| {
                let other = others.get(key).unwrap_or(&Value::Null);
                !value.is_null() && !other.is_null() && value != other
            }) {
                return Ok(Verdict::Unknown(
                    "two reads found different values of a key that is written once".into(),
                ));
            }
            if let Some(only) = fewer.iter().find_map(missed) {
                return Ok(fork(history, (*less, fewer), (*more, others), &only));
            }
        }
    }
    Ok(Verdict::Holds(Vec::new()))
}

fn fork(
    history: &History,
    (less, fewer): (usize, &BTreeMap<EcoString, Value>),
    (more, others): (usize, &BTreeMap<EcoString, Value>),
    only: &EcoString,
) -> Verdict {
    let is_new = |key: &&EcoString| !others[*key].is_null() && fewer[*key].is_null();
    let other = others.keys().find(is_new).cloned().unwrap_or_default();
    let [one, two] = [less, more].map(|at| history.client(&history.operations[at]));
    let text = format!(
        "{one} saw the write of {only} and not that of {other}; {two} saw that of {other} and not that of {only}: so each came \
         before the other."
    );
    violated("long-fork", &[less.min(more), less.max(more)], text)
}

/// Parses a transaction into `(is_write, key, value)` steps.
fn steps(operation: &Operation, steps: &Value) -> Result<Vec<(bool, EcoString, Value)>, BadHistory> {
    let form = || {
        let text = format!("a list of [\"r\" or \"w\", key, value] is wanted, not {}", shown(steps));
        wrong(Some(operation), text)
    };
    let step = |step: &Value| match step.as_array().map(Vec::as_slice) {
        Some([Value::String(f), key, value]) if matches!(&**f, "r" | "w" | "read" | "write") => {
            Ok((f.starts_with('w'), text(key), value.clone()))
        }
        _ => Err(form()),
    };
    steps.as_array().ok_or_else(form)?.iter().map(step).collect()
}
