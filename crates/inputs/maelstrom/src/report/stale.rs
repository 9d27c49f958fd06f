//! Finds the stale replies from `seq-kv` and `lww-kv` that led to a wrong result.
//!
//! The journal lists a service's replies in the order in which it handled the requests, so replaying them gives each
//! key's newest value.

use std::collections::BTreeMap;

use serde_json::Value;

use super::story::Diagnosis;
use super::{excerpt, moment};
use crate::judge::Calls;
use crate::numbers;
use crate::record::{MessageId, PartyId, Record};

/// For each service: its name, a phrase for where its stale replies come from, and a sentence on why they are allowed.
const SERVICES: [(&str, &str, &str); 2] = [
    (
        "seq-kv",
        "an old state",
        "Sequential consistency allows that. A node sees the newest state after it writes a value that is new.",
    ),
    (
        "lww-kv",
        "an outdated replica",
        "Each request to lww-kv goes to one of two replicas, which never merge.",
    ),
];
/// The maximum number of stale replies to report.
const MAX_REPORTED_REPLIES: usize = 3;

/// A reply that shows a key's value to a node.
struct Reply {
    node: PartyId,
    key: String,
    id: MessageId,
    stale: Option<Stale>,
}

struct Stale {
    request: MessageId,
    /// The request that wrote the newest value.
    write: MessageId,
    old: String,
    newest: String,
}

/// Finds the last operation in `suspects` that relied on stale replies, and adds those to the story. Returns `None` if
/// there is no such operation.
pub(super) fn explain(
    record: &Record,
    calls: &Calls,
    suspects: &[usize],
    story: &mut Diagnosis,
) -> Option<()> {
    SERVICES.into_iter().find_map(|(service, source, rule)| {
        let replies = replies(record, record.parties.iter().position(|it| it.name == service)? as PartyId);
        let found = suspects.iter().rev().map(|&it| stale_replies_during(record, calls, it, &replies)).find(|it| !it.is_empty())?;
        for (reply, Stale { request, write, old, newest }) in found.into_iter().take(MAX_REPORTED_REPLIES) {
            let (node, key, at) = (record.name(reply.node), excerpt(&reply.key), moment(record.journal.get(reply.id)?.sent));
            story.messages.extend([write, request]);
            story.blame(reply.id, format!(
                "{service} answered {node} from {source} at {at}: key {key} was {old} there, but its newest value was {newest}."
            ));
        }
        story.causes.push(rule.to_owned());
        Some(())
    })
}

/// Takes the last reply for each key that the operation's node got during the operation, and returns the stale ones.
/// For a final read, replies from before the operation count too.
fn stale_replies_during<'a>(
    record: &Record,
    calls: &Calls,
    index: usize,
    replies: &'a [Reply],
) -> Vec<(&'a Reply, &'a Stale)> {
    let ([call, end], node) = (calls.entries(record, index), calls.node(record, index));
    let span = if call.is_final { 0..=end.time } else { call.time..=end.time };
    let own = replies
        .iter()
        .filter(|it| Some(it.node) == node && span.contains(&record.journal.messages[it.id as usize].sent));
    let mut latest = BTreeMap::new();
    latest.extend(own.map(|reply| (&reply.key, reply)));
    latest.into_values().filter_map(|reply| Some((reply, reply.stale.as_ref()?))).collect()
}

fn replies(record: &Record, service: PartyId) -> Vec<Reply> {
    let mut requests: BTreeMap<(PartyId, String), (MessageId, Value)> = BTreeMap::new();
    // By key: the newest value as JSON, and the request that wrote it.
    let mut values: BTreeMap<String, (String, MessageId)> = BTreeMap::new();
    let mut replies = Vec::new();
    for (id, message) in
        (0..).zip(&record.journal.messages).filter(|(_, it)| [it.src, it.dest].contains(&service))
    {
        let body = numbers::parse(&message.body).unwrap_or_default();
        if message.dest == service {
            requests.insert((message.src, body["msg_id"].to_string()), (id, body));
            continue;
        }
        let Some((request, fields)) = requests.remove(&(message.dest, body["in_reply_to"].to_string()))
        else {
            continue;
        };
        let key = fields["key"].to_string();
        let value = match body["type"].as_str() {
            Some("read_ok") => body["value"].to_string(),
            Some("error") if body["code"] == 20 => "missing".to_owned(),
            // A `cas` that changes nothing is a read, and can succeed on an old state.
            Some("cas_ok") if fields["from"] == fields["to"] && values.contains_key(&key) => {
                fields["to"].to_string()
            }
            Some(kind @ ("write_ok" | "cas_ok")) => {
                let value = fields[if kind == "cas_ok" { "to" } else { "value" }].to_string();
                values.insert(key.clone(), (value.clone(), request));
                value
            }
            _ => continue,
        };
        let newer = values.get(&key).filter(|(newest, _)| *newest != value);
        let stale = newer.map(|(newest, write)| Stale {
            request,
            write: *write,
            old: excerpt(&value),
            newest: excerpt(newest),
        });
        replies.push(Reply { node: message.dest, key, id, stale });
    }
    replies
}
