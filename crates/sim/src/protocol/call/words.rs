//! Reads calls that exist only as text: the requests in scripts, and the answers of programs, sketches and logs.
//!
//! `docs/contributing/rust-protocols.md` lists the words.

use serde_json::Value;

use super::{Access, Answer, CallStatus, Request, TxnStep, TypedCall};
use crate::{Action, Scenario};

/// The verbs whose answer can be a value that a client has chosen.
const READ_VERBS: [&str; 6] = ["get", "read", "propose", "echo", "pop", "dequeue"];

impl TypedCall {
    /// Parses a request and its answer. `is_stored` says whether some client stores a given text as a value. If a read
    /// returns such a text, the text counts as the value read and not as a status, even if it is `ok` or `failed`.
    pub fn of_words(request: &str, answer: Option<&str>, is_stored: &dyn Fn(&str) -> bool) -> TypedCall {
        let answer = answer.map(|text| Answer::of_words(request, text, is_stored));
        TypedCall { request: Request::of_words(request), answer }
    }
}

impl Request {
    /// Reads an operation as scripts write it.
    pub fn of_words(text: &str) -> Request {
        let (verb, rest) = text.split_once(' ').unwrap_or((text, ""));
        let words: Vec<&str> = text.split_whitespace().collect();
        let is_change = |verb| matches!(verb, "add-server" | "add-learner" | "remove-server" | "leave-joint");

        match words[..] {
            ["get"] => Request::Get { key: None },
            ["get", key] => Request::Get { key: Some(key.into()) },
            ["put", key, value] => Request::Put { key: key.into(), value: value_of(value) },
            ["append", key, value] => Request::Append { key: key.into(), value: value_of(value) },
            ["cas", key, old, new] => {
                Request::Cas { key: key.into(), old: value_of(old), new: value_of(new) }
            }
            ["txn", ..] => Request::Txn(steps(rest, requested_value)),
            ["joint", verb, ..] | [verb, ..] if is_change(verb) => {
                Request::Members { removes: words.contains(&"remove-server") }
            }
            _ => Request::Other { verb: verb.into(), argument: (!rest.is_empty()).then_some(rest).into() },
        }
    }
}

impl CallStatus {
    /// Parses the status from an answer's text up to the first colon. Use it only if the answer cannot be a stored
    /// value.
    pub fn of_words(answer: &str) -> CallStatus {
        match answer.split_once(':').map_or(answer, |(word, _)| word) {
            "failed" => CallStatus::Failed,
            "refused" => CallStatus::Refused,
            "aborted" => CallStatus::Aborted,
            "no answer" => CallStatus::Unknown,
            _ => CallStatus::Ok,
        }
    }
}

impl Answer {
    /// Parses the answer `text`. Only the first word of `request` is used. See [`TypedCall::of_words`].
    pub(crate) fn of_words(request: &str, text: &str, is_stored: &dyn Fn(&str) -> bool) -> Answer {
        let verb = request.split(' ').next().unwrap_or_default();
        let status = CallStatus::of_words(text);
        if status != CallStatus::Ok || text == "ok" {
            return if READ_VERBS.contains(&verb) && is_stored(text) {
                Answer::value(text)
            } else {
                status.into()
            };
        }

        match (verb, text) {
            ("txn", _) => Answer::committed(steps(text, value_of)),
            ("propose", _) if is_stored(text) => Answer::value(text),
            ("propose", _) => Answer::value(text.strip_prefix("chosen ").unwrap_or(text)),
            _ => {
                let (part, all) = fraction(text).unwrap_or((1, 1));
                Answer::read((text != "nil").then_some(text)).covering(part, all)
            }
        }
    }
}

/// Whether a call of the script or of the workload stores this text.
pub(crate) fn is_stored_in(scenario: &Scenario, text: &str) -> bool {
    let scripted = scenario.script.iter().filter_map(|entry| match &entry.action {
        Action::Op { op, .. } => Some(op),
        _ => None,
    });
    let mut ops = scripted.chain(scenario.workload.ops.iter().map(|weighted| &weighted.op));
    ops.any(|op| Request::of_words(op).may_store(text))
}

/// Parses the fraction that begins a partial answer: `3/4: 5 found` gives `(3, 4)`.
fn fraction(text: &str) -> Option<(u32, u32)> {
    let (part, all) = text.split_once(": ")?.0.split_once('/')?;
    Some((part.parse().ok()?, all.parse().ok()?)).filter(|&(part, all)| part <= all && all > 0)
}

fn value_of(text: &str) -> Value {
    if text == "nil" { Value::Null } else { text.into() }
}

/// An increment such as `+10` becomes a number.
fn requested_value(text: &str) -> Value {
    if text.starts_with(['+', '-']) { text.parse::<i64>().ok().into() } else { value_of(text) }
}

/// Parses a transaction such as `r x, w y 2, r z [1 2], r t* [t1=4 t2=3]`. Skips the steps that access no data.
fn steps(text: &str, value_of: impl Fn(&str) -> Value) -> Vec<TxnStep> {
    let step = |text: &str| {
        let words: Vec<&str> = text.split_whitespace().collect();
        let [verb, key, ref rest @ ..] = words[..] else { return None };
        let access = match verb {
            "r" | "fetch" | "lock" => Access::Read,
            "w" => Access::Write,
            "append" => Access::Append,
            _ => return None,
        };
        let rest = rest.join(" ");
        let value = match rest.as_str() {
            "" if !key.ends_with('*') => Value::Null,
            items if key.ends_with('*') => parse_predicate_result(items, &value_of),
            list if list.starts_with('[') => elements(list),
            value => value_of(value),
        };
        Some(TxnStep::new(access, key, value))
    };
    text.split(',').filter_map(step).collect()
}

fn elements(text: &str) -> Value {
    text.trim_matches(['[', ']']).split_whitespace().map(Value::from).collect()
}

/// Parses the result of a predicate read, such as `[t1=4 t2=[1 2]]`, into a map.
fn parse_predicate_result(text: &str, value_of: impl Fn(&str) -> Value) -> Value {
    let mut rest = text.strip_prefix('[').and_then(|text| text.strip_suffix(']')).unwrap_or_default();
    let mut items = serde_json::Map::new();
    while let Some((key, after)) = rest.split_once('=') {
        let is_list = after.starts_with('[');
        let (value, after) = after.split_once(if is_list { ']' } else { ' ' }).unwrap_or((after, ""));
        items.insert(key.trim().to_owned(), if is_list { elements(value) } else { value_of(value) });
        rest = after;
    }
    Value::Object(items)
}
