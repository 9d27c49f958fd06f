//! Explains a counter's wrong sum by the faults before the final read.
//!
//! Delta values are not unique, so a message body cannot show which add it carries. We assume that each add travels in
//! its node's next message to the reading node. Lost messages are blamed only if their deltas sum exactly to the read's
//! error.

use std::collections::BTreeMap;

use super::faults;
use super::story::Diagnosis;
use crate::judge::Calls;
use crate::record::{Fate, FaultKind, Message, MessageId, PartyId, Record};

struct LostDelta {
    /// The operation index of the add.
    add: usize,
    delta: i64,
    message: MessageId,
}

pub(super) fn explain(record: &Record, calls: &Calls, read: usize, story: &mut Diagnosis) -> Option<()> {
    let reader = calls.node(record, read)?;
    let name = record.name(reader);
    let sum: i64 = calls.succeeded("add").filter_map(|(_, add)| add.asked.as_i64()).sum();
    let missing = sum.checked_sub(calls.history.operations[read].told.as_i64()?)?;
    let lost = lost_deltas(record, calls, reader);
    if let Some(first) = lost.first().filter(|_| lost.iter().map(|it| it.delta).sum::<i64>() == missing) {
        let (message, origin) = (record.journal.get(first.message)?, calls.node_name(record, first.add));
        story.messages.extend(calls.entries(record, first.add).iter().filter_map(|entry| entry.message));
        story.blame(
            first.message,
            format!("{origin} got a delta of {}. Then {}", first.delta, faults::lost(record, message)),
        );
        story.causes.extend(faults::behind(record, message));
        story.causes.push(format!(
            "The deltas whose next message to {name} was lost add up to {missing}: exactly what {name} lacks."
        ));
        return Some(());
    }
    let kills = |kind: &FaultKind| matches!(kind, FaultKind::Kill(nodes) if nodes.contains(&reader));
    story
        .causes
        .extend(record.faults.iter().rfind(|it| kills(&it.kind)).map(|it| faults::meanwhile(record, it)));
    let all = record.between_nodes().filter(|(_, it)| is_lost(it));
    let (id, message) = all.max_by_key(|(_, it)| it.dest == reader)?;
    story.messages.push(id);
    story
        .causes
        .push(format!("Lost messages may be the cause. For example, {}", faults::lost(record, message)));
    story.causes.extend(faults::behind(record, message));
    Some(())
}

fn is_lost(message: &Message) -> bool {
    matches!(message.fate, Fate::Lost(..))
}

fn lost_deltas(record: &Record, calls: &Calls, reader: PartyId) -> Vec<LostDelta> {
    let inbound = record.between_nodes().filter(|(_, it)| it.dest == reader);
    let inbound: BTreeMap<_, _> = inbound.map(|(id, it)| ((it.src, id), it)).collect();
    let lost = calls.succeeded("add").filter_map(|(add, operation)| {
        let (origin, request) = (calls.node(record, add)?, calls.entries(record, add)[0].message?);
        let (&(_, message), next) = inbound.range((origin, request)..=(origin, MessageId::MAX)).next()?;
        let delta = operation.asked.as_i64()?;
        (delta != 0 && is_lost(next)).then_some(LostDelta { add, delta, message })
    });
    lost.collect()
}
