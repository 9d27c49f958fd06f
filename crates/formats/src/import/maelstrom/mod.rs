//! Imports the concatenated logs of Maelstrom nodes, as its libraries write them.
//!
//! | library | a message |
//! |---|---|
//! | Go | `2024/01/31 12:00:00 Received {c1 n0 {"type":"read","msg_id":1}}`, `… Sent {"src":"n0",…}` |
//! | Ruby | `Received {:src=>"c1", :dest=>"n0", :body=>{…}}`, `Sent {dest: "c1", …}` |
//! | Python | `Received` or `Sent`, and a dictionary on the next lines |
//! | JavaScript | `Got {"src":"c1",…}`, `Sending { src: 'n0', … }` over several lines |
//!
//! The logs have no clocks and no common ids. Each receive is matched with the earliest unmatched send of an equal
//! message. This never implies a false order, since the n-th receive follows at least n sends.

mod literal;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lightcone_sim::pauses;
use serde_json::Value;

use super::{BadTrace, Event, ExternalTrace, Lanes, counted};
use crate::maelstrom::label;
use crate::text::one_line;

/// The words before a message, and whether the node sent it.
const VERBS: [(&str, bool); 4] = [("Sent", true), ("Sending", true), ("Received", false), ("Got", false)];
/// The verb must start within this many bytes of the line's start, leaving room for a timestamp or log level.
const PREFIX: usize = 80;

struct LoggedMessage {
    is_sent: bool,
    src: String,
    dest: String,
    label: String,
    /// The key that matches a send with its receive.
    identity: String,
}

impl LoggedMessage {
    /// The node that wrote the log line, and the node that it sent the message to or received it from.
    fn ends(&self) -> (&str, &str) {
        if self.is_sent { (&self.src, &self.dest) } else { (&self.dest, &self.src) }
    }
}

pub(crate) fn has_message(text: &str) -> bool {
    let starts = std::iter::once(0).chain(text.match_indices('\n').map(|(at, _)| at + 1));
    starts.into_iter().any(|start| message(&text[start..]).is_some())
}

/// Parses a message that starts on the first line of `text`. Also returns the remaining text.
fn message(text: &str) -> Option<(LoggedMessage, &str)> {
    let starts = text.char_indices().take_while(|&(at, c)| at < PREFIX && c != '\n' && c != '{');
    let (mut rest, is_sent) = starts.into_iter().find_map(|(at, _)| {
        VERBS.iter().find_map(|&(verb, is_sent)| Some((text[at..].strip_prefix(verb)?, is_sent)))
    })?;
    rest = rest.trim_start_matches(':').trim_start();
    let inner = rest.strip_prefix('{')?;
    let (src, dest, body) = match literal::value(&mut rest) {
        Some(mut message) => (message["src"].take(), message["dest"].take(), message["body"].take()),
        // Go prints a struct without the names of its fields.
        None => {
            rest = inner;
            let fields = (literal::value(&mut rest)?, literal::value(&mut rest)?, literal::value(&mut rest)?);
            rest = rest.strip_prefix('}')?;
            fields
        }
    };
    let (Value::String(src), Value::String(dest), true) = (src, dest, body.is_object()) else { return None };
    // Node.js abbreviates nested values in its log, so match messages by their ids if they have any, and by the whole
    // body otherwise.
    let ids = ["msg_id", "in_reply_to"].map(|name| body[name].as_u64().unwrap_or(0));
    let content = if ids == [0, 0] { body.to_string() } else { format!("{} {ids:?}", body["type"]) };
    let identity = format!("{src} {dest} {content}");
    Some((LoggedMessage { is_sent, src, dest, label: label(&body), identity }, rest))
}

enum Line<'a> {
    Message(LoggedMessage),
    Other(&'a str),
}

async fn lines<'a>(text: &'a str, pause: &impl AsyncFn()) -> Vec<(u32, Line<'a>)> {
    let (mut lines, mut rest, mut number) = (Vec::new(), text, 1);
    while !rest.is_empty() {
        pauses::after(number as usize, pause).await;
        let found = message(rest);
        let (last_line, after) = {
            let end = found.as_ref().map_or(rest, |&(_, end)| end);
            end.split_once('\n').unwrap_or((end, ""))
        };
        match found {
            Some((logged, _)) => lines.push((number, Line::Message(logged))),
            None if last_line.trim().is_empty() => {}
            None => lines.push((number, Line::Other(last_line.trim()))),
        }
        number += rest[..rest.len() - after.len()].matches('\n').count() as u32;
        rest = after;
    }
    lines
}

/// Corrects the sender of forwarded requests. When Maelstrom's Raft forwards a request to the leader, `src` still names
/// the client rather than the forwarding node.
fn find_forwarders(lines: &mut [(u32, Line<'_>)]) {
    let is_client = |name: &str| name.strip_prefix('c').is_some_and(|number| number.parse::<u64>().is_ok());
    let (mut node, mut forwarders) = (None, BTreeMap::new());
    for (_, line) in lines.iter_mut() {
        let Line::Message(logged) = line else { continue };
        match &node {
            Some(node) if logged.is_sent && is_client(&logged.src) => {
                logged.src.clone_from(node);
                forwarders.insert(logged.identity.clone(), logged.src.clone());
            }
            _ => node = Some(logged.ends().0.to_owned()),
        }
    }
    for (_, line) in lines {
        if let Line::Message(logged) = line
            && let Some(forwarder) = forwarders.get(&logged.identity).filter(|_| !logged.is_sent)
        {
            logged.src.clone_from(forwarder);
        }
    }
}

#[derive(Default)]
struct Builder<'a> {
    lanes: Lanes,
    events: Vec<Event>,
    messages: Vec<(u32, u32)>,
    /// The nodes whose logs are in the input.
    nodes: BTreeSet<&'a str>,
    /// For each client, service or node without a log, the nodes that it talks to.
    partners: BTreeMap<&'a str, BTreeSet<&'a str>>,
    sendings: BTreeMap<&'a str, VecDeque<u32>>,
    receipts: Vec<(&'a str, u32)>,
}

impl<'a> Builder<'a> {
    fn event(&mut self, lane: &str, label: String, line: u32) -> u32 {
        self.events.push(Event { lane: self.lanes.index_of(lane), label, at: None, line });
        self.events.len() as u32 - 1
    }

    fn message(&mut self, logged: &'a LoggedMessage, line: u32) {
        let (node, other) = logged.ends();
        let sent = format!("{} to {}", logged.label, logged.dest);
        let received = format!("{} from {}", logged.label, logged.src);
        let Some(partners) = self.partners.get(other) else {
            let event = self.event(node, if logged.is_sent { sent } else { received }, line);
            match logged.is_sent {
                true => self.sendings.entry(&logged.identity).or_default().push_back(event),
                false => self.receipts.push((&logged.identity, event)),
            }
            return;
        };
        // The order in which a service saw different nodes' requests is unknown, so the service gets one lane per node.
        let other = if partners.len() > 1 { format!("{other} for {node}") } else { other.to_owned() };
        let (src, dest) = if logged.is_sent { (node, &*other) } else { (&*other, node) };
        let message = (self.event(src, sent, line), self.event(dest, received, line));
        self.messages.push(message);
    }

    /// Matches receives with sends. Returns warnings about the unmatched ones.
    fn join(&mut self) -> Vec<String> {
        let mut unsent = 0;
        for &(identity, receipt) in &self.receipts {
            match self.sendings.get_mut(identity).and_then(VecDeque::pop_front) {
                Some(sending) => self.messages.push((sending, receipt)),
                None => unsent += 1,
            }
        }
        let lost: Vec<u32> = self.sendings.values().flatten().copied().collect();
        lost.iter().for_each(|&event| self.events[event as usize].label += ", never received");
        let notes =
            [(lost.len(), "sent but never received"), (unsent, "received, but no log has the sending")];
        let note = |(count, what)| format!("{} {what}", counted(count, "message was", "messages were"));
        notes.into_iter().filter(|&(count, _)| count > 0).map(note).collect()
    }
}

pub(super) async fn read(text: &str, pause: &impl AsyncFn()) -> Result<ExternalTrace, BadTrace> {
    let mut lines = lines(text, pause).await;
    find_forwarders(&mut lines);
    let ends = || {
        lines.iter().filter_map(|(_, line)| match line {
            Line::Message(logged) => Some(logged.ends()),
            Line::Other(_) => None,
        })
    };
    let mut builder = Builder::default();
    for (node, _) in ends() {
        builder.nodes.insert(node);
        builder.lanes.index_of(node);
    }
    for (node, other) in ends().filter(|(_, other)| !builder.nodes.contains(other)) {
        builder.partners.entry(other).or_default().insert(node);
    }
    let Some((mut node, _)) = ends().next() else { return Ok(ExternalTrace::default()) };
    // `others` counts plain lines since the last message. `unsure` counts those that could belong to either of two
    // nodes' logs.
    let (mut others, mut unsure) = (0, 0);
    for (index, (number, line)) in lines.iter().enumerate() {
        pauses::after(index, pause).await;
        match line {
            Line::Other(text) => {
                builder.event(node, one_line(text), *number);
                others += 1;
            }
            Line::Message(logged) => {
                unsure += if logged.ends().0 == node { 0 } else { others };
                (node, others) = (logged.ends().0, 0);
                builder.message(logged, *number);
            }
        }
    }
    let mut notes = builder.join();
    if unsure > 0 {
        let lines = counted(unsure, "line", "lines");
        notes.push(format!("{lines} between the messages of two nodes went to the first node's lane"));
    }
    let trace = ExternalTrace::of_messages(builder.lanes, builder.events, builder.messages, pause).await?;
    Ok(ExternalTrace { notes, ..trace })
}
