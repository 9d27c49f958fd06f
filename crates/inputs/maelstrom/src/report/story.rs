//! A failure as a story: one sentence, the operations that prove it, and the messages that explain it.

use lightcone_check::{Evidence, OpStatus};
use serde_json::Value;

use super::{deltas, excerpt, faults, moment, shortened, spread, stale};
use crate::judge::{Calls, Figures, Judgement};
use crate::record::{Ending, Error, Fate, FaultKind, MessageId, Nanos, PartyId, Record, Workload};

/// The maximum number of operations in a story. The last ones are kept, because they show the failure best.
const MAX_OPERATIONS: usize = 8;
/// The maximum number of related messages to show per operation, or before a crash.
const MAX_RELATED_MESSAGES: usize = 8;

/// The explanation of a failure, or of an anomaly that Maelstrom overlooks.
#[derive(Clone, Debug, Default)]
pub(super) struct Diagnosis {
    pub sentence: String,
    /// The indices of the operations that prove the failure.
    pub operations: Vec<usize>,
    /// A line for each operation, and for each step of a cycle.
    pub proof: Vec<String>,
    pub causes: Vec<String>,
    pub messages: Vec<MessageId>,
    /// The message that is most to blame, with a sentence about it.
    pub culprit: Option<(MessageId, String)>,
    /// The time and node of the failure that aborted the run.
    pub crash: Option<(Nanos, PartyId)>,
}

impl Diagnosis {
    /// Explains the crash, or else the first anomaly. Returns `None` if nothing went wrong.
    pub fn of(record: &Record, judgement: &Judgement) -> Option<Diagnosis> {
        if record.ending == Ending::Aborted {
            return Diagnosis::of_crash(record);
        }
        let (evidence, calls) =
            (judgement.failures.first().or(judgement.stricter.first())?, &judgement.calls);
        let operations = operations(evidence);
        let mut story = Diagnosis {
            sentence: sentence(evidence),
            proof: proof(record, calls, evidence),
            messages: operations
                .iter()
                .flat_map(|&it| calls.entries(record, it))
                .filter_map(|it| it.message)
                .collect(),
            operations,
            ..Diagnosis::default()
        };
        let is_set = matches!(record.test.workload, Workload::Broadcast | Workload::GSet);
        if is_set && matches!(evidence.anomaly, Some("lost" | "missing")) {
            spread::explain(record, calls, &mut story);
        } else {
            story.add_context(record, calls);
            let wrong_sum = match &judgement.workload.figures {
                Figures::Counter(figures) => figures.wrong_reads.first().copied(),
                _ => None,
            };
            let suspects = wrong_sum.map_or_else(|| story.operations.clone(), |read| vec![read]);
            if stale::explain(record, calls, &suspects, &mut story).is_none()
                && let Some(read) = wrong_sum
            {
                deltas::explain(record, calls, read, &mut story);
            }
        }
        story.add_lag(record, calls);
        story.messages.retain(|&id| record.journal.get(id).is_some());
        Some(story)
    }

    /// Adds a cause and its message. The first such message is the culprit.
    pub fn blame(&mut self, message: MessageId, sentence: String) {
        self.messages.push(message);
        self.culprit.get_or_insert_with(|| (message, sentence.clone()));
        self.causes.push(sentence);
    }

    /// Adds a busy machine as a possible cause of a timeout. Does so only if the runner's lag was high, and its worst
    /// delay was at least a tenth of the time that the timed-out operation took.
    fn add_lag(&mut self, record: &Record, calls: &Calls) {
        let is_doubtful = |&index: &usize| {
            let [call, end] = calls.entries(record, index);
            end.error == Some(Error::Timeout) && record.lag.max >= end.time.saturating_sub(call.time) / 10
        };
        if record.lag.is_high() && self.operations.iter().any(is_doubtful) {
            let lag = moment(record.lag.max);
            self.causes.push(format!("This machine was too busy, which may explain the timeout: the runner itself was up to {lag} late."));
        }
    }

    fn of_crash(record: &Record) -> Option<Diagnosis> {
        let problem = record.problems.last()?;
        let messages = (0..record.journal.messages.len()).rev().filter(|&id| {
            let message = &record.journal.messages[id];
            message.sent <= problem.time && [message.src, message.dest].contains(&problem.node)
        });
        Some(Diagnosis {
            sentence: shortened(&problem.sentence, 400),
            messages: messages.take(MAX_RELATED_MESSAGES).map(|id| id as MessageId).collect(),
            crash: Some((problem.time, problem.node)),
            ..Diagnosis::default()
        })
    }

    /// Adds the messages that each operation's node exchanged during the operation, and the overlapping faults.
    fn add_context(&mut self, record: &Record, calls: &Calls) {
        let all = &record.journal.messages;
        for &index in &self.operations {
            let ([call, end], Some(node)) = (calls.entries(record, index), calls.node(record, index)) else {
                continue;
            };
            let first = all.partition_point(|message| message.sent < call.time);
            let meanwhile =
                all.iter().zip(0..).skip(first).take_while(|(message, _)| message.sent <= end.time);
            let own = meanwhile.filter(|(it, _)| {
                let ends = [it.src, it.dest];
                ends.contains(&node)
                    && ends.iter().all(|&party| !record.is_client(party) || Some(party) == call.client)
            });
            self.messages.extend(own.map(|(_, id): (_, MessageId)| id).take(MAX_RELATED_MESSAGES));
        }
        let lost = self.messages.iter().filter_map(|&id| Some((id, record.journal.get(id)?)));
        if let Some((_, message)) = lost.into_iter().find(|(_, it)| matches!(it.fate, Fate::Lost(..))) {
            self.causes.push(faults::lost(record, message));
        }
        let times =
            || self.operations.iter().flat_map(|&it| calls.entries(record, it)).map(|entry| entry.time);
        let (Some(from), Some(to)) = (times().min(), times().max()) else { return };
        let faults =
            record.faults.iter().filter(|it| it.from <= to && it.until.is_none_or(|until| until >= from));
        self.causes.extend(faults.take(3).map(|it| faults::meanwhile(record, it)));
    }
}

pub(super) fn sentence(evidence: &Evidence) -> String {
    let text = shortened(&evidence.text, 600);
    if text.ends_with(['.', '…']) { text } else { text + "." }
}

fn operations(evidence: &Evidence) -> Vec<usize> {
    let ends = evidence.cycle.iter().flat_map(|edge| [edge.from, edge.to]);
    let mut all: Vec<usize> =
        evidence.operations.iter().copied().chain(ends).map(|index| index as usize).collect();
    all.sort_unstable();
    all.dedup();
    all.split_off(all.len().saturating_sub(MAX_OPERATIONS))
}

/// A line for each operation of the evidence, and for each step of its cycle.
pub(super) fn proof(record: &Record, calls: &Calls, evidence: &Evidence) -> Vec<String> {
    let line = |index: usize| {
        let (operation, [call, end]) = (&calls.history.operations[index], calls.entries(record, index));
        let name = if call.f == "txn" { format!("T{} of ", operation.index) } else { String::new() };
        let (client, node) = (calls.history.client(operation), calls.node_name(record, index));
        let (from, to) = (moment(call.time), moment(end.time));
        let (request, result) = (request(record, calls, index), result(record, calls, index));
        format!("{from} to {to}  {name}{client} at {node}: {request} → {result}")
    };
    let omitted = evidence.operations.len().saturating_sub(MAX_OPERATIONS);
    let omitted = (omitted > 0).then(|| format!("({omitted} earlier, which results.edn lists)"));
    let steps = evidence.cycle.iter().take(MAX_OPERATIONS).map(|edge| shortened(&edge.text, 200));
    omitted.into_iter().chain(operations(evidence).into_iter().map(line)).chain(steps).collect()
}

/// Formats a request, such as `final read` or `cas key 3 [1,2]`.
pub(super) fn request(record: &Record, calls: &Calls, index: usize) -> String {
    let (operation, [call, _]) = (&calls.history.operations[index], calls.entries(record, index));
    let argument = match call.f {
        "poll" => None,
        // Omit the steps of a successful transaction, because its result lists them.
        "txn" if operation.outcome == OpStatus::Ok => None,
        "send" => Some(format!("{} to key {}", operation.asked[0][2], operation.asked[0][1])),
        _ => (!operation.asked.is_null()).then_some(excerpt(&operation.asked.to_string())),
    };
    let key = operation.key.as_ref().map(|key| format!("key {key}"));
    let words = [call.is_final.then(|| "final".to_owned()), Some(call.f.to_owned()), key, argument];
    words.into_iter().flatten().collect::<Vec<_>>().join(" ")
}

/// Formats a result, such as `ok`, `[1,2]` or `timeout`.
pub(super) fn result(record: &Record, calls: &Calls, index: usize) -> String {
    let (operation, [call, end]) = (&calls.history.operations[index], calls.entries(record, index));
    let shown = |value: &Value| excerpt(&value.to_string());
    match (&end.error, call.f) {
        (Some(Error::Timeout), _) => "timeout".to_owned(),
        (Some(Error::Interrupted), _) => "interrupted".to_owned(),
        (Some(Error::Malformed(why)), _) => format!("malformed reply: {}", shortened(why, 200)),
        (Some(Error::Rpc { code, name, text }), _) => {
            let text = text.as_ref().map_or(String::new(), |text| format!(": {}", excerpt(text)));
            format!("error {code} ({name}){text}")
        }
        (None, _) if operation.outcome != OpStatus::Ok => "no result".to_owned(),
        (None, "echo") => shown(&operation.told["echo"]),
        (None, "send") => format!("offset {}", shown(&operation.told[0][2][0])),
        (None, "poll") => shown(&operation.told[0][1]),
        (None, "read" | "generate" | "txn") => shown(&operation.told),
        (None, _) if operation.told == operation.asked => "ok".to_owned(),
        (None, _) => shown(&operation.told),
    }
}

/// Formats a list such as `n0, n1 and n2`. A long list ends in "and N others".
pub(super) fn names(record: &Record, parties: &[PartyId]) -> String {
    let mut names: Vec<String> = parties.iter().take(6).map(|&party| record.name(party).to_owned()).collect();
    if parties.len() > 6 {
        names[5] = format!("{} others", parties.len() - 5);
    }
    match names.split_last() {
        None => "no node".to_owned(),
        Some((last, [])) => last.clone(),
        Some((last, others)) => format!("{} and {last}", others.join(", ")),
    }
}

pub(super) fn fault(record: &Record, kind: &FaultKind) -> String {
    let percent = |share: &f64| (share * 100.0).round();
    match kind {
        FaultKind::Partition { shape: "majorities-ring", cut } if !cut.is_empty() => {
            "partition into overlapping majorities".to_owned()
        }
        FaultKind::Partition { shape, cut } => {
            let Some(&(one, other)) = cut.first() else { return "partition that cuts no link".to_owned() };
            let mut senders: Vec<PartyId> =
                cut.iter().filter(|link| link.1 == other).map(|link| link.0).collect();
            let mut receivers: Vec<PartyId> =
                cut.iter().filter(|link| link.0 == one).map(|link| link.1).collect();
            senders.sort_unstable();
            receivers.sort_unstable();
            let (senders, receivers) = (names(record, &senders), names(record, &receivers));
            match *shape {
                "one-way" => format!("one-way cut ({senders} to {receivers})"),
                _ => format!("partition ({senders} from {receivers})"),
            }
        }
        FaultKind::Kill(nodes) => format!("{} killed", names(record, nodes)),
        FaultKind::Pause(nodes) => format!("{} paused", names(record, nodes)),
        FaultKind::Loss(share) => format!("{}% of messages lost", percent(share)),
        FaultKind::Duplicate(share) => format!("{}% of messages copied", percent(share)),
        FaultKind::Reorder(share) => format!("{}% of messages delayed", percent(share)),
    }
}
