//! The workload: when clients call, what, and with which keys.

use lightcone_sim::scenario::{WeightedOp, Workload, WorkloadMode};
use lightcone_sim::{Ns, ProtocolEntry, Scenario};
use yew::prelude::*;

use crate::sandbox::panels::setup::row::{Form, no_number};
use crate::state::words;

const MODES: [(&str, &str); 4] = [
    ("asked", "only when asked"),
    ("closed", "closed loop: after each answer"),
    ("open", "open loop: at even intervals"),
    ("poisson", "open loop: at random (Poisson)"),
];

const KEY_DISTRIBUTIONS: [(&str, &str); 4] = [
    ("", "as written"),
    ("uniform", "uniform: all alike"),
    ("zipf", "Zipf: a few are popular"),
    ("hot", "one hot key"),
];

pub fn workload(form: &Form<'_>, entry: &'static ProtocolEntry) -> Html {
    let workload = &form.scenario.workload;
    if entry.info.ops.is_empty() && workload.ops.is_empty() {
        return Html::default();
    }
    let mode = match workload.mode {
        _ if workload.ops.is_empty() => "asked",
        WorkloadMode::Closed => "closed",
        WorkloadMode::Open => "open",
        WorkloadMode::Poisson(_) => "poisson",
    };
    html! {
        <>
            <h3>{ "Load" }</h3>
            { form.pick("calls", &MODES, mode, move |new, mode| set_mode(&mut new.workload, mode, entry)) }
            if mode != "asked" {
                { pace(form) }
                { form.row("operations", "what is called, such as: 9 * get x; put x {n}", format_operations(&workload.ops), |new, text| {
                    new.workload.ops = parse_operations(text);
                    Ok(())
                }) }
                { keys(form) }
            }
        </>
    }
}

fn set_mode(workload: &mut Workload, mode: &str, entry: &ProtocolEntry) {
    if mode == "asked" {
        return workload.ops.clear();
    }
    if workload.ops.is_empty() {
        workload.ops = parse_operations(entry.info.ops.first().unwrap_or(&""));
    }
    if workload.every == Ns::ZERO && mode != "poisson" {
        workload.every = Ns::ms(100);
    }
    workload.clients = workload.clients.max(1);
    workload.count = workload.count.filter(|_| mode != "poisson");
    workload.mode = match mode {
        "closed" => WorkloadMode::Closed,
        "open" => WorkloadMode::Open,
        _ => WorkloadMode::Poisson(20),
    };
}

fn pace(form: &Form<'_>) -> Html {
    let workload = &form.scenario.workload;
    let every = |new: &mut Scenario, text: &str| words::time(text).map(|every| new.workload.every = every);
    match workload.mode {
        WorkloadMode::Poisson(rate) => form.row(
            "calls a second",
            "of all clients together, on average",
            rate.to_string(),
            |new, text| number(text).map(|rate| new.workload.mode = WorkloadMode::Poisson(rate)),
        ),
        WorkloadMode::Open => form.row("a call every", "of each client", workload.every.to_string(), every),
        WorkloadMode::Closed => {
            form.row("think time", "from an answer to the next call", workload.every.to_string(), every)
        }
    }
}

fn number(text: &str) -> Result<u32, String> {
    let number = text.trim().parse().ok().filter(|&number| number > 0);
    number.ok_or_else(|| no_number(text, "a whole number above 0, such as 100"))
}

/// Operations in one line: `9 * get x; put x {n}`.
fn format_operations(ops: &[WeightedOp]) -> String {
    let one =
        |op: &WeightedOp| if op.weight == 1 { op.op.clone() } else { format!("{} * {}", op.weight, op.op) };
    ops.iter().map(one).collect::<Vec<_>>().join("; ")
}

fn parse_operations(text: &str) -> Vec<WeightedOp> {
    let one = |text: &str| {
        let weighted = text.split_once('*').and_then(|(weight, op)| Some((weight.trim().parse().ok()?, op)));
        let (weight, op) = weighted.unwrap_or((1, text));
        WeightedOp { op: op.trim().to_owned(), weight }
    };
    text.split(';').filter(|text| !text.trim().is_empty()).map(one).collect()
}

fn keys(form: &Form<'_>) -> Html {
    let ops = &form.scenario.workload.ops;
    let present = ops.iter().find_map(|op| split_around_random_key(&op.op)).map_or("", |(_, key, _)| key);
    let mut parts = present.split(':').map(str::to_owned);
    let [kind, count, hot] = ["", "100", "90"].map(|usual| parts.next().unwrap_or_else(|| usual.to_owned()));
    let kind = KEY_DISTRIBUTIONS.iter().find(|known| known.0 == kind).map_or("", |known| known.0);
    let [(count_1, hot_1), (count_2, hot_2)] = [(), ()].map(|()| (count.clone(), hot.clone()));
    html! {
        <>
            { form.pick("keys", &KEY_DISTRIBUTIONS, kind, move |new, kind| set_keys(new, kind, &count_1, &hot_1)) }
            if !kind.is_empty() {
                { form.row("how many keys", "keys are numbered from 1", count, move |new, text| {
                    number(text).map(|count| set_keys(new, kind, &count.to_string(), &hot_2))
                }) }
            }
            if kind == "hot" {
                { form.row("hot key, %", "the share of the calls that go to key 1", hot, move |new, text| {
                    let hot = number(text.trim().trim_end_matches('%')).ok().filter(|&hot| hot <= 100);
                    let hot = hot.ok_or_else(|| no_number(text, "a share from 1 to 100 %"))?;
                    set_keys(new, kind, &count_2, &hot.to_string());
                    Ok(())
                }) }
            }
        </>
    }
}

/// Splits an operation around its random key: (prefix, key without braces, suffix).
fn split_around_random_key(op: &str) -> Option<(&str, &str, &str)> {
    let at = KEY_DISTRIBUTIONS[1..].iter().find_map(|(kind, _)| op.find(&format!("{{{kind}:")))?;
    let (key, after) = op[at + 1..].split_once('}')?;
    Some((&op[..at], key, after))
}

/// Sets each operation's random key. If an operation has none yet, the key is appended to its second word: `put
/// x{zipf:100} 1`.
fn set_keys(scenario: &mut Scenario, kind: &str, count: &str, hot: &str) {
    let key = match kind {
        "" => String::new(),
        "hot" => format!("{{hot:{count}:{hot}}}"),
        _ => format!("{{{kind}:{count}}}"),
    };
    for WeightedOp { op, .. } in &mut scenario.workload.ops {
        let second = op.match_indices(' ').nth(1).map_or(op.len(), |(at, _)| at);
        let keyed = match split_around_random_key(op) {
            Some((before, _, after)) => format!("{before}{key}{after}"),
            None if op.contains(' ') => format!("{}{key}{}", &op[..second], &op[second..]),
            None => format!("{op} {key}"),
        };
        keyed.trim().clone_into(op);
    }
}
