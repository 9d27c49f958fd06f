//! Detects reads that miss an acknowledged write.

use lightcone_sim::Session;
use lightcone_sim::ids::{EventId, OpId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::call::{CallStatus, Request, Returned};
use lightcone_sim::trace::OpRecord;
use serde_json::Value;

struct Call {
    id: OpId,
    request: Request,
    invoked: Key,
    /// `None` unless the client has been told that the call succeeded.
    success: Option<(Key, Returned)>,
}

/// Each read with a write that it has missed. The write was acknowledged before the read began, and no other call
/// explains the value that the read returned.
pub(crate) fn missed_writes(session: &dyn Session, now: Key) -> Vec<(OpId, OpId)> {
    let calls: Vec<Call> = session.trace().ops().filter_map(|op| Call::of(session, op, now)).collect();
    let reads = calls.iter().filter(|call| matches!(call.request, Request::Get { key: Some(_) }));
    let writes = || calls.iter().filter(|call| written(&call.request).is_some());

    let pairs = reads.flat_map(|read| writes().map(move |write| (read, write)));
    pairs
        .filter(|(read, write)| misses(read, write, &calls))
        .map(|(read, write)| (read.id, write.id))
        .collect()
}

fn misses(read: &Call, write: &Call, calls: &[Call]) -> bool {
    let (Some((acknowledged, _)), Some((answered, Returned::Value(value)))) = (&write.success, &read.success)
    else {
        return false;
    };
    if read.request.key() != write.request.key() || *acknowledged > read.invoked {
        return false;
    }

    // The calls that may have taken effect between the write and the read.
    let between = calls.iter().filter(|other| {
        let is_earlier = other.success.as_ref().is_some_and(|(end, _)| *end < write.invoked);
        other.id != write.id && other.invoked < *answered && !is_earlier
    });
    let mut others = Vec::new();
    for other in between {
        match &other.request {
            // The effect of such a call is not known, so it may explain any value.
            Request::Txn(_) | Request::Other { .. } => return false,
            request if request.key() == write.request.key() => others.push(request),
            _ => {}
        }
    }
    !versions(value).iter().any(|version| can_follow(version, &write.request, &others))
}

/// The values that a read shows. A store that keeps concurrent writes returns several.
fn versions(value: &Value) -> Vec<String> {
    if let Value::Array(siblings) = value {
        return siblings.iter().map(text).collect();
    }
    let whole = text(value);
    let siblings = whole.split([' ', ',', '|']).filter(|it| !it.is_empty()).map(str::to_owned);
    siblings.chain([whole.clone()]).collect()
}

/// Whether a key can hold `value` after `write`, and then some of the `others`.
fn can_follow(value: &str, write: &Request, others: &[&Request]) -> bool {
    let is_append = |request: &Request| matches!(request, Request::Append { .. });
    let leaves = |request: &Request, value: &str| {
        written(request)
            .is_some_and(|own| if is_append(request) { value.ends_with(&own) } else { own == value })
    };
    let (appends, overwrites): (Vec<&Request>, Vec<&Request>) = others.iter().partition(|it| is_append(it));
    let endings: Vec<String> = appends.into_iter().filter_map(written).collect();

    // Undo the appends in every possible way, which leaves beginnings of the value.
    let mut beginnings = vec![value];
    let mut next = 0;
    while let Some(&beginning) = beginnings.get(next) {
        if leaves(write, beginning) || overwrites.iter().any(|other| leaves(other, beginning)) {
            return true;
        }
        for shorter in endings.iter().filter_map(|ending| beginning.strip_suffix(ending.as_str())) {
            if !beginnings.contains(&shorter) {
                beginnings.push(shorter);
            }
        }
        next += 1;
    }
    false
}

/// The value that a request stores or appends. `None` if it is no write.
fn written(request: &Request) -> Option<String> {
    match request {
        Request::Put { value, .. } | Request::Append { value, .. } | Request::Cas { new: value, .. } => {
            Some(text(value))
        }
        _ => None,
    }
}

/// A missing value is the empty text, to which an append adds.
fn text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

impl Call {
    /// `None` if the call has not begun by `now`, or is known to have had no effect.
    fn of(session: &dyn Session, op: &OpRecord, now: Key) -> Option<Call> {
        let by_now = |index| {
            let event = session.trace().event(EventId { node: op.id.client, index })?;
            Some(event.key).filter(|&key| key <= now)
        };
        let invoked = by_now(op.invoked)?;
        let call = session.typed_call(op.id)?;

        let success = match op.returned.and_then(by_now).zip(call.answer) {
            Some((end, answer)) if answer.status == CallStatus::Ok => Some((end, answer.returned)),
            Some((_, answer)) if answer.status != CallStatus::Unknown => return None,
            _ => None,
        };
        Some(Call { id: op.id, request: call.request, invoked, success })
    }
}
