//! Logs by key, as in Kafka: clients `send` messages, which get offsets, and `poll` them in order.
//!
//! The rules and their names are those of `jepsen.tests.kafka`, which Maelstrom uses. Offsets may be sparse, so a poll
//! skips a
//! message only if the history shows one in the gap.
//!
//! | anomaly | |
//! |---|---|
//! | `inconsistent-offsets` | two messages have one offset |
//! | `duplicate` | one message has two offsets |
//! | `G1a` | a failed send was polled |
//! | `unwritten-read` | the same, but the send began only after the poll. Jepsen calls this G1a too |
//! | `int-nonmonotonic-poll`, `int-poll-skip` | one poll goes backwards, or skips a message |
//! | `nonmonotonic-poll`, `poll-skip` | a client's next poll does so, while the key stays assigned |
//! | `nonmonotonic-send` | a client's sends to one key get falling offsets |
//! | `lost-write` | an acknowledged message was never polled, but a later one was |
//! | `unseen` | an acknowledged message was never polled |
//! | [`UNEXPECTED`] | a poll returned a message that was never sent. Jepsen does not look for this |

use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Unbounded};

use ecow::EcoString;
use serde_json::Value;

use super::wrong;
use crate::history::{History, OpStatus, Operation};
use crate::judge::BadHistory;
use crate::linear::objects::{shown, text, unknown, whole};
use crate::value::{elements, identity};
use crate::verdict::Evidence;

pub const UNEXPECTED: &str = "unexpected-message";

/// One example of each anomaly in a history. Causes come before their likely effects.
pub fn anomalies(history: &History) -> Result<Vec<Evidence>, BadHistory> {
    let steps = history.operations.iter().enumerate().map(|(at, operation)| steps(at, operation));
    let steps: Vec<Vec<LogCall<'_>>> = steps.collect::<Result<_, _>>()?;
    let mut checker = Checker { history, logs: BTreeMap::new(), found: Vec::new() };
    steps.iter().flatten().for_each(|step| checker.index(step));
    steps.iter().flatten().for_each(|step| checker.check_source(step));
    checker.check_clients(&steps);
    steps.iter().flatten().for_each(|step| checker.check_polled(step));
    Ok(checker.found)
}

#[derive(Clone, Copy)]
struct Sighting<'h> {
    /// The index of the operation in the history.
    at: usize,
    offset: Option<i128>,
    message: &'h Value,
}

fn message_with_offset(sighting: Sighting<'_>) -> String {
    let offset = sighting.offset.map_or(String::new(), |offset| format!(" at offset {offset}"));
    format!("{}{offset}", shown(sighting.message))
}

enum LogCall<'h> {
    Send(EcoString, Sighting<'h>),
    Poll(EcoString, Vec<Sighting<'h>>),
}

fn steps(at: usize, operation: &Operation) -> Result<Vec<LogCall<'_>>, BadHistory> {
    match &*operation.f {
        "send" | "poll" | "txn" => {}
        "assign" | "subscribe" | "crash" | "debug-topic-partitions" => return Ok(Vec::new()),
        f => return Err(wrong(Some(operation), unknown(f, "`send`, `poll`, `assign` and `crash`"))),
    }
    let value = if operation.outcome == OpStatus::Ok { &operation.told } else { &operation.asked };
    let form = || {
        let forms = r#"["send", key, [offset, message]] or ["poll", {key: [[offset, message], …]}]"#;
        wrong(Some(operation), format!("a list of {forms} is wanted, not {}", shown(value)))
    };
    let pair = |pair| match Value::as_array(pair).map(Vec::as_slice) {
        Some([offset, message]) => Some(Sighting { at, offset: whole(offset), message }),
        _ => None,
    };
    let is = |name: &Value, f: &str| name.as_str().is_some_and(|name| name.trim_start_matches(':') == f);
    let mut steps = Vec::new();
    for step in value.as_array().ok_or_else(form)? {
        match step.as_array().ok_or_else(form)?.as_slice() {
            [f, key, message] if is(f, "send") => {
                let sent = pair(message).unwrap_or(Sighting { at, offset: None, message });
                steps.push(LogCall::Send(text(key), sent));
            }
            [f] | [f, Value::Null] if is(f, "poll") => {}
            [f, Value::Object(keys)] if is(f, "poll") => {
                // Maelstrom accepts null for an empty list, as Go writes it.
                for (key, pairs) in keys.iter().filter(|(_, pairs)| !pairs.is_null()) {
                    let polled = pairs.as_array().and_then(|pairs| pairs.iter().map(pair).collect());
                    steps.push(LogCall::Poll(key.as_str().into(), polled.ok_or_else(form)?));
                }
            }
            _ => return Err(form()),
        }
    }
    Ok(steps)
}

#[derive(Default)]
struct Log<'h> {
    /// For each offset, the first send or poll that reported a message there.
    by_offset: BTreeMap<i128, Sighting<'h>>,
    /// For each message, the first send or poll that reported its offset.
    by_message: BTreeMap<EcoString, Sighting<'h>>,
    /// The operation that sent each message.
    senders: BTreeMap<EcoString, usize>,
    /// The first poll of each message.
    polls: BTreeMap<EcoString, usize>,
    /// The polled message with the highest offset.
    last_polled: Option<Sighting<'h>>,
}

struct Checker<'h> {
    history: &'h History,
    logs: BTreeMap<EcoString, Log<'h>>,
    found: Vec<Evidence>,
}

impl<'h> Checker<'h> {
    fn client(&self, at: usize) -> EcoString {
        self.history.client(&self.history.operations[at])
    }

    fn report(&mut self, anomaly: &'static str, operations: &[usize], text: impl Fn(&Self) -> String) {
        if self.found.iter().all(|found| found.anomaly != Some(anomaly)) {
            let mut operations: Vec<u32> = operations.iter().map(|&at| at as u32).collect();
            operations.sort_unstable();
            operations.dedup();
            self.found.push(Evidence { anomaly: Some(anomaly), text: text(self), operations, cycle: vec![] });
        }
    }

    fn index(&mut self, step: &LogCall<'h>) {
        match step {
            LogCall::Send(key, sent) => {
                self.logs.entry(key.clone()).or_default().senders.insert(identity(sent.message), sent.at);
                self.place(key, *sent);
            }
            LogCall::Poll(key, polled) => {
                for &polled in polled {
                    let log = self.logs.entry(key.clone()).or_default();
                    log.polls.entry(identity(polled.message)).or_insert(polled.at);
                    if log.last_polled.is_none_or(|last| last.offset < polled.offset) {
                        log.last_polled = Some(polled);
                    }
                    self.place(key, polled);
                }
            }
        }
    }

    /// Records a message's offset, and checks that offsets and messages map one to one.
    fn place(&mut self, key: &EcoString, new: Sighting<'h>) {
        let (Some(offset), Some(log)) = (new.offset, self.logs.get_mut(key)) else { return };
        let at_offset = *log.by_offset.entry(offset).or_insert(new);
        let of_message = *log.by_message.entry(identity(new.message)).or_insert(new);
        let both = |checker: &Self, old: Sighting<'_>| {
            let (one, other) = (checker.client(old.at), checker.client(new.at));
            format!("{one} saw {}, and {other} saw {}.", message_with_offset(old), message_with_offset(new))
        };
        if at_offset.message != new.message {
            self.report("inconsistent-offsets", &[at_offset.at, new.at], |checker| {
                format!("Two messages of key {key} have one offset: {}", both(checker, at_offset))
            });
        }
        if of_message.offset != new.offset {
            self.report("duplicate", &[of_message.at, new.at], |checker| {
                format!("One message of key {key} has two offsets: {}", both(checker, of_message))
            });
        }
    }

    fn check_source(&mut self, step: &LogCall<'h>) {
        let LogCall::Poll(key, polled) = step else { return };
        for &polled in polled {
            let text = |checker: &Self, but: &str| {
                format!(
                    "{} polled {} of key {key}, but {but}.",
                    checker.client(polled.at),
                    message_with_offset(polled)
                )
            };
            let operations = &self.history.operations;
            match self.logs[key].senders.get(&identity(polled.message)).copied() {
                None => self.report(UNEXPECTED, &[polled.at], |checker| text(checker, "nobody sent it")),
                Some(sender) if operations[sender].outcome == OpStatus::Fail => {
                    let (anomaly, blamed, but) = if operations[polled.at].is_before(&operations[sender]) {
                        ("unwritten-read", vec![polled.at], "nobody had sent it by then")
                    } else {
                        ("G1a", vec![sender, polled.at], "its send had failed")
                    };
                    self.report(anomaly, &blamed, |checker| text(checker, but));
                }
                Some(_) => {}
            }
        }
    }

    /// Checks that the offsets of each client's sends and polls increase, and that polls skip no message.
    fn check_clients(&mut self, steps: &[Vec<LogCall<'h>>]) {
        type Positions<'h> = BTreeMap<EcoString, Sighting<'h>>;
        let operations = &self.history.operations;
        // With `subscribe`, a key may be reassigned to another client and back between two polls.
        let subscribes = operations.iter().any(|operation| operation.f == "subscribe");
        let mut clients: BTreeMap<u32, (Positions<'h>, Positions<'h>)> = BTreeMap::new();
        for (operation, steps) in operations.iter().zip(steps) {
            let (sends, polls) = clients.entry(operation.process).or_default();
            if matches!(&*operation.f, "assign" | "subscribe") && operation.outcome != OpStatus::Fail {
                let keys: Vec<_> = elements(&operation.asked).unwrap_or_default().iter().map(text).collect();
                sends.retain(|key, _| keys.contains(key));
                polls.retain(|key, _| keys.contains(key));
            }
            for step in steps {
                match step {
                    LogCall::Send(_, sent) if sent.offset.is_none() => {}
                    LogCall::Send(key, sent) => {
                        if let Some(before) = sends.insert(key.clone(), *sent) {
                            self.check_sends(key, before, *sent);
                        }
                    }
                    LogCall::Poll(key, polled) => {
                        let before = polls.remove(key).filter(|_| !subscribes);
                        let all: Vec<_> = before.into_iter().chain(polled.iter().copied()).collect();
                        all.windows(2).for_each(|pair| self.check_polls(key, pair[0], pair[1]));
                        polls.extend(polled.last().map(|&last| (key.clone(), last)));
                    }
                }
            }
        }
    }

    fn check_sends(&mut self, key: &EcoString, before: Sighting<'h>, next: Sighting<'h>) {
        if next.offset <= before.offset {
            self.report("nonmonotonic-send", &[before.at, next.at], |checker| {
                let client = checker.client(next.at);
                format!(
                    "Offsets of key {key} do not rise: {client} sent {}, then {}.",
                    message_with_offset(before),
                    message_with_offset(next)
                )
            });
        }
    }

    fn check_polls(&mut self, key: &EcoString, before: Sighting<'h>, next: Sighting<'h>) {
        let (Some(from), Some(to)) = (before.offset, next.offset) else { return };
        let (back, skip, when) = match before.at == next.at {
            true => ("int-nonmonotonic-poll", "int-poll-skip", "in the same poll"),
            false => ("nonmonotonic-poll", "poll-skip", "in its next poll"),
        };
        let both = |checker: &Self| {
            let client = checker.client(next.at);
            format!(
                "{client} polled {} of key {key}, and {when} {}",
                message_with_offset(before),
                message_with_offset(next)
            )
        };
        let following = self.logs[key].by_offset.range((Excluded(from), Unbounded)).next();
        if to <= from {
            self.report(back, &[before.at, next.at], |checker| {
                format!("{}: offsets must rise.", both(checker))
            });
        } else if let Some((_, &skipped)) = following.filter(|&(&offset, _)| offset < to) {
            self.report(skip, &[skipped.at, before.at, next.at], |checker| {
                format!("{}: it skipped {}.", both(checker), message_with_offset(skipped))
            });
        }
    }

    fn check_polled(&mut self, step: &LogCall<'h>) {
        let &LogCall::Send(ref key, sent) = step else { return };
        let log = &self.logs[key];
        let is_acknowledged = self.history.operations[sent.at].outcome == OpStatus::Ok;
        if !is_acknowledged || log.polls.contains_key(&identity(sent.message)) {
            return;
        }
        let text = |checker: &Self| {
            format!(
                "{} sent {} to key {key}, but no poll returned it",
                checker.client(sent.at),
                message_with_offset(sent)
            )
        };
        if let Some(later) = log.last_polled.filter(|last| sent.offset.is_some() && sent.offset < last.offset)
        {
            self.report("lost-write", &[sent.at, later.at], |checker| {
                format!(
                    "{}, though {} polled {}.",
                    text(checker),
                    checker.client(later.at),
                    message_with_offset(later)
                )
            });
        }
        self.report("unseen", &[sent.at], |checker| format!("{}.", text(checker)));
    }
}
