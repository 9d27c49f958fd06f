//! Workloads that are judged by their replies alone: Maelstrom's `echo` and `unique-ids`.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{violated, wrong};
use crate::history::{History, OpStatus};
use crate::judge::BadHistory;
use crate::linear::objects::shown;
use crate::value::{Notation, identity};
use crate::verdict::Verdict;

fn check_only_function(history: &History, f: &str) -> Result<(), BadHistory> {
    history.operations.iter().find(|operation| operation.f != f).map_or(Ok(()), |other| {
        let name: String = other.f.chars().filter(|c| !c.is_control()).take(40).collect();
        Err(wrong(Some(other), format!("there is no `{name}` here; there is only `{f}`")))
    })
}

/// Checks that every request gets its value back. As in Maelstrom, a missing response is a violation.
pub(super) fn echo(history: &History) -> Result<Verdict, BadHistory> {
    check_only_function(history, "echo")?;
    for (at, operation) in history.operations.iter().enumerate() {
        let reply = &operation.told;
        // Maelstrom records the whole body of the reply.
        let body = || reply.get("echo").or_else(|| reply.get(":echo"));
        let echoed: &Value = if *reply == operation.asked { reply } else { body().unwrap_or(reply) };
        let (anomaly, result) = match operation.outcome {
            OpStatus::Ok if *echoed == operation.asked => continue,
            OpStatus::Ok => ("wrong-echo", format!("got {} back", shown(echoed))),
            OpStatus::Fail => ("no-echo", "got an error".to_owned()),
            OpStatus::Unknown => ("no-echo", "got no valid reply".to_owned()),
        };
        let text = format!("{} sent {} and {result}.", history.client(operation), shown(&operation.asked));
        return Ok(violated(anomaly, &[at], text));
    }
    Ok(Verdict::Holds(Vec::new()))
}

pub(super) fn unique_ids(history: &History) -> Result<Verdict, BadHistory> {
    check_only_function(history, "generate")?;
    let mut owners = BTreeMap::new();
    for (at, operation) in history.operations.iter().enumerate() {
        if operation.outcome != OpStatus::Ok {
            continue;
        }
        if let Some(first) = owners.insert(identity(&operation.told), at) {
            let id = Notation::of(history).short(&operation.told);
            let (one, other) = (history.client(&history.operations[first]), history.client(operation));
            let text = match one == other {
                true => format!("{one} got the id {id} twice."),
                false => format!("{one} and {other} both got the id {id}."),
            };
            return Ok(violated("duplicate-id", &[first, at], text));
        }
    }
    Ok(Verdict::Holds(Vec::new()))
}
