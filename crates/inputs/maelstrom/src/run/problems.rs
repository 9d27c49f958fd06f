//! Mistakes of the program under test, and their error messages.

use std::mem::{Discriminant, discriminant};
use std::time::Duration;

use super::limits::{self, MIB};
use super::wire::BadLine;
use crate::record::{Nanos, PartyId, Problem};

#[derive(Debug)]
pub(super) enum Mistake {
    CannotStart(String),
    /// A description of the exit, and advice if the working directory may be the cause.
    Exited(String, Option<String>),
    SilentAtStart(&'static str, Duration),
    NotFlushed(&'static str, Duration),
    SlowStart(&'static str, Duration),
    NoNewline,
    BadHandshake(&'static str, String),
    LogLine,
    BadJson,
    NoAddress(&'static str),
    BadBody,
    ExtraKey(String),
    TextAfterMessage,
    LongLine,
    UnknownSource(String),
    UnknownDestination(String),
    NotSwapped,
    NoInReplyTo,
    WrongInReplyTo(u64),
    Malformed(&'static str, String),
    NeverAnswered(&'static str),
    Unread,
    Flood,
    UnknownRequest(&'static str),
    ServiceFull(&'static str),
    LogFull,
    HistoryFull,
}

impl From<BadLine> for Mistake {
    fn from(bad: BadLine) -> Mistake {
        match bad {
            BadLine::Text => Mistake::LogLine,
            BadLine::Syntax => Mistake::BadJson,
            BadLine::Address(key) => Mistake::NoAddress(key),
            BadLine::Body => Mistake::BadBody,
            BadLine::Key(key) => Mistake::ExtraKey(key),
        }
    }
}

impl Mistake {
    /// Whether Maelstrom drops all later output of a node that does this.
    fn silences(&self) -> bool {
        use Mistake::*;
        matches!(
            self,
            LogLine
                | BadJson
                | NoAddress(_)
                | BadBody
                | ExtraKey(_)
                | UnknownSource(_)
                | UnknownDestination(_)
        )
    }

    /// Whether the message breaks Maelstrom's protocol, though Maelstrom goes on reading the node's output.
    fn is_bad_message(&self) -> bool {
        use Mistake::*;
        matches!(
            self,
            TextAfterMessage
                | NotSwapped
                | NoInReplyTo
                | WrongInReplyTo(_)
                | Malformed(..)
                | UnknownRequest(_)
        )
    }

    #[rustfmt::skip]
    fn sentence(&self, node: &str) -> String {
        use Mistake::*;
        match self {
            CannotStart(why) => format!("{node} did not start: {why}"),
            Exited(how, Some(advice)) => format!("{node} {how}. {advice}"),
            Exited(how, None) => format!("{node} {how}. A node must keep running and reading its input until the test ends."),
            SilentAtStart(kind, waited) => format!(
                "{node} did not answer `{kind}` within {} s. It must print a message of type `{kind}_ok` on standard output, \
                 and flush it.", waited.as_secs_f64()),
            NotFlushed(kind, waited) => format!(
                "{node} answered `{kind}` only after {} s had passed and its input was closed. Flush standard output after each \
                 message, and handle each line as it arrives. If the program is slow to start, or this machine is \
                 busy, raise --init-timeout.",
                waited.as_secs_f64()),
            SlowStart(kind, waited) => format!(
                "{node} answered `{kind}` only after {} s had passed, though other nodes were in time. This machine may be too \
                 busy: raise --init-timeout.", waited.as_secs_f64()),
            NoNewline => format!("{node} printed text without a newline. End each message with one, and then flush."),
            BadHandshake(kind, why) => format!("{node} did not accept `{kind}`: {why}."),
            LogLine => format!(
                "{node} printed a line on standard output that is not a message. Print logs on standard error."),
            BadJson => format!(
                "{node} printed a line that is not valid JSON. Print each message as one JSON object on one line."),
            NoAddress(key) => format!(
                "{node} printed a message without a string in `{key}`. A message has `src`, `dest` and `body`."),
            BadBody => format!("{node} printed a message whose `body` is not a JSON object."),
            ExtraKey(key) => format!(
                "{node} printed a message with `{}` beside `src`, `dest` and `body`. Put other fields into the body.", quote(key)),
            TextAfterMessage => format!(
                "{node} printed more text after a message, on the same line; that text is ignored. Write each message and its \
                 newline in one piece, under a lock if there are threads."),
            LongLine => format!(
                "{node} printed a line of more than {} MiB, which is dropped. End each message with a newline.", limits::MAX_LINE_BYTES / MIB),
            UnknownSource(name) => format!(
                "{node} sent a message from `{}`, which does not exist. Use the `node_id` of `init` as `src`.", quote(name)),
            UnknownDestination(name) => format!(
                "{node} sent a message to `{}`, which does not exist. The nodes' names are in the `node_ids` of `init`.", quote(name)),
            NotSwapped => format!(
                "{node} sent itself a reply in a client's name. A reply swaps the request's `src` and `dest`."),
            NoInReplyTo => format!(
                "{node} sent a client a message without `in_reply_to`, so the client ignores it. Copy the request's `msg_id` into \
                 the reply's `in_reply_to`."),
            WrongInReplyTo(expected) => format!(
                "{node} sent a client a reply whose `in_reply_to` matches no request, so the client ignores it. The request's \
                 `msg_id` was the number {expected}."),
            Malformed(kind, why) => format!(
                "{node} sent a malformed reply to `{kind}`: {why}. The operation's outcome counts as unknown."),
            NeverAnswered(kind) => format!(
                "No `{kind}` request was ever answered; the first went to {node}. Unless a fault or another problem \
                 explains that, check that the program handles `{kind}`, and flushes standard output after each message."),
            Unread => format!(
                "{node} has {} MiB of unread messages, so further ones are lost. It has stopped reading its input, or a sender \
                 floods it.", limits::MAX_UNREAD_BYTES / MIB),
            Flood => format!(
                "{node} sent a message while {} MiB of messages were on their way, so it is lost. Look for messages that nodes \
                 forward or retry without end.", limits::MAX_IN_FLIGHT_BYTES / MIB),
            UnknownRequest(service) => format!(
                "{node} sent {service} a message of a type that it does not know, and gets no reply. The key-value services know \
                 `read`, `write` and `cas`; lin-tso knows `ts`."),
            ServiceFull(service) => format!(
                "{node} wrote to {service}, which is full at {} MiB and answers with error 11.", limits::MAX_SERVICE_BYTES / MIB),
            LogFull => format!(
                "{node} wrote more than {} MiB to standard error. Its log file ends there.", limits::MAX_LOG_FILE_BYTES / MIB),
            HistoryFull => format!(
                "The history reached {} MiB with a reply from {node}, so the run ends early. Lower --rate or --time-limit.",
                limits::MAX_HISTORY_BYTES / MIB),
        }
    }
}

/// Truncates a line to `limits::MAX_QUOTE_BYTES` bytes and replaces control characters.
pub(super) fn quote(line: &str) -> String {
    let end =
        (0..=line.len().min(limits::MAX_QUOTE_BYTES)).rfind(|&end| line.is_char_boundary(end)).unwrap_or(0);
    let start = line[..end].replace(char::is_control, " ");
    if end < line.len() { start + "…" } else { start }
}

/// The first mistake of each kind, and how often the kind occurred.
pub(super) struct Problems {
    names: Vec<String>,
    kinds: Vec<Discriminant<Mistake>>,
    pub list: Vec<Problem>,
}

impl Problems {
    pub fn new(nodes: &[String]) -> Problems {
        Problems { names: nodes.to_vec(), kinds: Vec::new(), list: Vec::new() }
    }

    pub fn add<'a>(
        &mut self,
        time: Nanos,
        node: PartyId,
        mistake: Mistake,
        lines: impl IntoIterator<Item = &'a str>,
    ) {
        if let Some(index) = self.kinds.iter().position(|&kind| kind == discriminant(&mistake)) {
            self.list[index].count += 1;
            return;
        }
        self.kinds.push(discriminant(&mistake));
        self.list.push(Problem {
            time,
            node,
            sentence: mistake.sentence(&self.names[node as usize]),
            lines: lines.into_iter().map(quote).collect(),
            count: 1,
            silences: mistake.silences(),
            is_bad_message: mistake.is_bad_message(),
        });
    }
}
