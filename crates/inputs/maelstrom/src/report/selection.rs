//! Chooses the messages and lines of standard error that a picture shows.

use lightcone_formats::maelstrom::repeats_message;

use super::story::Diagnosis;
use crate::record::{Message, MessageId, Nanos, Record};

/// The maximum number of messages in `messages.svg`, and of stderr lines in any SVG.
const FIRST_MESSAGES: usize = 40;
const FEW_LINES: usize = 6;
/// A stderr line belongs to a message if the sender logged it within this time of sending.
const MAX_LOG_TIME_DISTANCE: Nanos = 5_000_000;
/// Message bodies and stderr lines are truncated to this many characters.
pub(super) const KEPT: usize = 200;

#[derive(Clone, Debug, Default)]
pub(super) struct Selection {
    /// Sorted by id.
    pub messages: Vec<MessageId>,
    /// Sorted indices into `Record::logs`.
    pub lines: Vec<usize>,
}

impl Selection {
    pub fn beginning(record: &Record) -> Selection {
        let all = &record.journal.messages;
        let first = all.partition_point(|message| Some(message.sent) < record.began);
        Selection::with_lines(
            record,
            (first..all.len()).take(FIRST_MESSAGES).map(|id| id as MessageId).collect(),
        )
    }

    pub fn of(record: &Record, story: &Diagnosis) -> Selection {
        let mut selection = Selection::with_lines(record, story.messages.clone());
        if let Some((_, node)) = story.crash {
            selection.lines =
                own_lines(record).rev().filter(|&at| record.logs[at].node == node).take(FEW_LINES).collect();
            selection.lines.reverse();
        }
        selection
    }

    fn with_lines(record: &Record, mut messages: Vec<MessageId>) -> Selection {
        messages.sort_unstable();
        messages.dedup();
        let is_near = |&at: &usize| {
            let line = &record.logs[at];
            let mut all = messages.iter().filter_map(|&id| record.journal.get(id));
            all.any(|it| it.src == line.node && it.sent.abs_diff(line.time) <= MAX_LOG_TIME_DISTANCE)
        };
        let lines =
            (0..record.logs.len()).filter(is_near).filter(|&at| !repeats_message(&record.logs[at].text));
        Selection { lines: lines.take(FEW_LINES).collect(), messages }
    }

    /// Selects about `bytes` of messages and stderr lines: those closest in time to the story, or the earliest if there
    /// is no story.
    pub fn within(record: &Record, story: Option<&Diagnosis>, bytes: usize) -> Selection {
        let (all, mut messages) =
            (&record.journal.messages, story.map_or(Vec::new(), |it| it.messages.clone()));
        let mut moments: Vec<Nanos> = messages.iter().map(|&id| all[id as usize].sent).collect();
        moments.extend(story.and_then(|it| it.crash).map(|(time, _)| time));
        moments.sort_unstable();
        let distance = |time: Nanos| {
            let next = moments.partition_point(|&moment| moment < time);
            let around = moments[next.saturating_sub(1)..].iter().take(2);
            around.map(|moment| moment.abs_diff(time)).min().unwrap_or(time)
        };
        // Estimate a message's size in bytes. The last term is a penalty for the time it takes to parse a long body.
        let cost = |it: &Message| 190 + it.body.len().min(KEPT) * 3 / 2 + it.body.len() / 50;
        let candidates = all.iter().enumerate().map(|(id, it)| (distance(it.sent), id, cost(it)));
        messages.extend(nearest(candidates.collect(), bytes * 4 / 5).map(|id| id as MessageId));
        messages.sort_unstable();
        messages.dedup();
        let line =
            |at: usize| (distance(record.logs[at].time), at, 20 + record.logs[at].text.len().min(KEPT));
        let mut lines: Vec<usize> = nearest(own_lines(record).map(line).collect(), bytes / 5).collect();
        lines.sort_unstable();
        Selection { messages, lines }
    }

    /// Describes the selection, such as "the first 40 of 900 messages".
    pub fn describe(&self, record: &Record, has_story: bool) -> String {
        let (kept, all) = (self.messages.len(), record.journal.clients.sent + record.journal.servers.sent);
        let messages = match (kept as u64 >= all, has_story) {
            (true, _) => format!("all {kept} messages"),
            (false, true) => format!("the {kept} of {all} messages that are nearest to the story"),
            (false, false) => format!("the first {kept} of {all} messages"),
        };
        let has_all_lines = record.logs_omitted == 0 && own_lines(record).nth(self.lines.len()).is_none();
        if has_all_lines { messages } else { messages + ", and a part of standard error" }
    }
}

/// Returns the indices of the stderr lines that do not merely repeat a message.
fn own_lines(record: &Record) -> impl DoubleEndedIterator<Item = usize> {
    (0..record.logs.len()).filter(|&at| !repeats_message(&record.logs[at].text))
}

/// Takes `(distance, index, cost)` items, nearest first, until the budget is spent. Returns their indices.
fn nearest(mut items: Vec<(Nanos, usize, usize)>, mut budget: usize) -> impl Iterator<Item = usize> {
    items.sort_unstable();
    items.into_iter().map_while(move |(_, position, cost)| {
        budget = budget.checked_sub(cost)?;
        Some(position)
    })
}
