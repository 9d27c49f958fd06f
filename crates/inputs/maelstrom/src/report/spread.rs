//! Explains a lost element: which nodes knew it, and where it stopped spreading.
//!
//! Messages between nodes have no fixed format. So a message counts as carrying an element if its sender knew the
//! element and the number appears in one of the `ElementFields`. The report says "with 7 in it", which is true whatever
//! the number meant.

use std::collections::BTreeMap;

use super::carriers::ElementFields;
use super::story::{Diagnosis, names};
use super::{faults, moment, stale};
use crate::judge::Calls;
use crate::record::{Fate, FaultKind, Loss, Message, MessageId, Nanos, PartyId, Record};

/// The maximum number of messages to draw, separately for delivered and for lost ones.
const MAX_DRAWN_MESSAGES: usize = 6;

/// Adds to `story` the reasons why an element was lost. The story's first operation must be the element's add, and its
/// last a read that lacks the element.
pub(super) fn explain(record: &Record, calls: &Calls, story: &mut Diagnosis) -> Option<()> {
    let (&add, &read) = (story.operations.first()?, story.operations.last()?);
    let value = calls.history.operations[add].asked.as_i64()?;
    let (origin, reader) = (calls.node(record, add)?, calls.node(record, read)?);
    let (began, asked) = (calls.entries(record, add)[0].time, calls.entries(record, read)[0].time);
    let last_reads: BTreeMap<PartyId, usize> =
        calls.succeeded("read").filter_map(|(index, _)| Some((calls.node(record, index)?, index))).collect();
    let has_it = |node: &PartyId| {
        let elements = calls.history.operations[last_reads[node]].told.as_array();
        elements.is_some_and(|elements| elements.contains(&value.into()))
    };
    let (having, lacking): (Vec<PartyId>, Vec<PartyId>) = last_reads.keys().copied().partition(has_it);
    let (having, without) = (names(record, &having), names(record, &lacking));
    story.causes.push(format!("In their last reads, {having} had {value}; {without} did not."));
    stale::explain(record, calls, &[read], story);
    let carriers = ElementFields::infer(record, calls);
    let spread = Spread::of(record, |message| carriers.carries(message, value), (origin, began), asked);
    story.messages.extend(spread.first_receipts.iter().take(MAX_DRAWN_MESSAGES));
    let cut: Vec<&Attempts> = spread.stopped(&lacking);
    story.messages.extend(cut.iter().take(MAX_DRAWN_MESSAGES).map(|attempts| attempts.last));
    let killed = |node: PartyId, since: Nanos| {
        let kills = |kind: &FaultKind| matches!(kind, FaultKind::Kill(nodes) if nodes.contains(&node));
        let kill =
            record.faults.iter().find(|fault| (since..asked).contains(&fault.from) && kills(&fault.kind))?;
        Some(format!("{} was killed at {}, and lost its memory.", record.name(node), moment(kill.from)))
    };
    let name = record.name(reader);
    if let Some(&(since, receipt)) = spread.known.get(&reader) {
        let src =
            receipt.and_then(|id| record.journal.get(id)).map_or("its client", |it| record.name(it.src));
        let sentence = format!("{name} got a message with {value} in it from {src} at {}.", moment(since));
        story.messages.extend(receipt);
        story.culprit = receipt.map(|id| (id, sentence.clone()));
        story.causes.push(sentence);
        story
            .causes
            .push(killed(reader, since).unwrap_or_else(|| format!("So look at what {name} did with it.")));
    } else if let Some(attempts) = cut.iter().find(|it| it.dest == reader).or(cut.first()) {
        story.blame(attempts.last, attempts.sentence(record, value)?);
        story.causes.extend(killed(attempts.src, began));
        story.causes.extend(match cut.len() - 1 {
            0 => None,
            1 => Some("It was also lost on one other link.".to_owned()),
            others => Some(format!("It was also lost on {others} other links.")),
        });
    } else if !carriers.are_known
        && record.between_nodes().any(|(_, it)| it.src == origin && it.sent >= began)
    {
        story.causes.push(format!("Lightcone cannot tell which of the nodes' messages carry {value}."));
        let lost =
            record.between_nodes().filter(|(_, it)| it.sent >= began && matches!(it.fate, Fate::Lost(..)));
        if let Some((id, message)) = lost.min_by_key(|(_, it)| !lacking.contains(&it.dest)) {
            story.blame(id, faults::lost(record, message));
        }
        story.causes.extend(killed(origin, began));
    } else if record.journal.omitted() == 0 {
        story.causes.push(match spread.links.is_empty() {
            true => format!("{} sent no message with {value} in it to any node.", record.name(origin)),
            false => format!("No node sent {name} a message with {value} in it."),
        });
        story.causes.extend(killed(origin, began));
    }
    if record.journal.omitted() > 0 {
        let end = moment(record.journal.messages.last()?.sent);
        story.causes.push(format!("The run had too many messages: those after {end} were not examined."));
    }
    Some(())
}

/// The attempts to send the element over one link.
struct Attempts {
    src: PartyId,
    dest: PartyId,
    count: usize,
    last: MessageId,
    are_all_lost: bool,
}

impl Attempts {
    fn sentence(&self, record: &Record, value: i64) -> Option<String> {
        let last = record.journal.get(self.last)?;
        let (src, dest, at, what) =
            (record.name(self.src), record.name(self.dest), moment(last.sent), loss(record, last));
        let sent = match self.count {
            1 => format!("{src} sent {dest} a message with {value} in it at {at}, but {what}"),
            count => format!(
                "{src} sent {dest} {count} messages with {value} in them, and none arrived. The last left at {at}, but {what}"
            ),
        };
        Some(if record.journal.omitted() == 0 {
            format!("{sent}. {src} never sent it to {dest} again.")
        } else {
            sent + "."
        })
    }
}

/// Describes why a message did not arrive, such as "the partition cut it".
pub(super) fn loss(record: &Record, message: &Message) -> String {
    let dest = record.name(message.dest);
    match message.fate {
        Fate::Lost(_, Loss::Partition) => "the partition cut it".to_owned(),
        Fate::Lost(_, Loss::Random) => "the network lost it".to_owned(),
        Fate::Lost(_, Loss::Down) => format!("{dest} was down"),
        Fate::Lost(_, Loss::Overflow) => format!("too many messages were waiting for {dest}"),
        Fate::InFlight | Fate::Delivered(_) => "it was still on its way".to_owned(),
    }
}

struct Spread {
    /// The time at which each party learned the element, and the message that brought it (`None` for the origin).
    known: BTreeMap<PartyId, (Nanos, Option<MessageId>)>,
    /// The message ids in `known`, sorted.
    first_receipts: Vec<MessageId>,
    links: BTreeMap<(PartyId, PartyId), Attempts>,
}

impl Spread {
    fn of(
        record: &Record,
        carries: impl Fn(&Message) -> bool,
        (origin, began): (PartyId, Nanos),
        until: Nanos,
    ) -> Spread {
        let (mut known, mut links) = (BTreeMap::from([(origin, (began, None))]), BTreeMap::new());
        for (message, id) in record.journal.messages.iter().zip(0..).take_while(|(it, _)| it.sent < until) {
            let &Message { src, dest, sent, .. } = message;
            let knows = known.get(&src).is_some_and(|&(since, _)| since <= sent);
            // Parsing is slow, so skip links that have already delivered the element.
            let is_settled = links.get(&(src, dest)).is_some_and(|it: &Attempts| !it.are_all_lost)
                && known[&dest].0 <= sent;
            if !knows || is_settled || record.is_client(dest) || !carries(message) {
                continue;
            }
            let attempts = links.entry((src, dest)).or_insert(Attempts {
                src,
                dest,
                count: 0,
                last: id,
                are_all_lost: true,
            });
            (attempts.count, attempts.last) = (attempts.count + 1, id);
            if let Fate::Delivered(at) = message.fate
                && at < until
            {
                attempts.are_all_lost = false;
                let since = known.entry(dest).or_insert((at, Some(id)));
                *since = (*since).min((at, Some(id)));
            }
        }
        let mut first_receipts: Vec<MessageId> = known.values().filter_map(|&(_, receipt)| receipt).collect();
        first_receipts.sort_unstable();
        Spread { known, first_receipts, links }
    }

    /// Returns the links to `lacking` nodes on which every attempt was lost, ordered by their last attempt.
    fn stopped(&self, lacking: &[PartyId]) -> Vec<&Attempts> {
        let mut stopped: Vec<_> =
            self.links.values().filter(|it| it.are_all_lost && lacking.contains(&it.dest)).collect();
        stopped.sort_by_key(|attempts| attempts.last);
        stopped
    }
}
