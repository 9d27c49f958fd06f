//! Converts part of a run into a recording for the diagram.
//!
//! The runner sees a node's input and output, but not which input caused which output. A message sent right after
//! another arrived is drawn as its effect. The event's `cause` attribute says whether `in_reply_to` confirms this.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_sim::ids::EventId;
use lightcone_sim::recorded::{self, Detail, LoggedEvent, Lost, Recording};
use lightcone_sim::trace::FateKind;
use lightcone_sim::{Action, NodeId, Ns, Scenario, pauses};
use serde_json::Value;

use super::selection::{KEPT, Selection};
use super::story::{self, Diagnosis};
use super::{shortened, spread};
use crate::judge::Calls;
use crate::numbers;
use crate::record::{Fate, Loss, Message, MessageId, Nanos, PartyId, Record, Role};

/// A message sent within this time of a node's last event can be attributed to that event.
const AT_ONCE: Nanos = 2_000_000;
/// Tags the story's events, so that the page's search finds them.
pub(super) const IN_STORY: &str = "story=yes";

pub(super) struct RecordedStory {
    pub scenario: Scenario,
    /// The time of each event, in order, and whether it belongs to the story.
    pub times: Vec<(Nanos, bool)>,
    /// The event to look at first, and its time.
    pub focus: Option<(EventId, Nanos)>,
}

/// A lane of the diagram. By default, lanes are shown in the order of these variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Lane {
    Faults,
    /// A node or a service.
    Server(PartyId),
    /// The clients of one worker.
    Worker(u64),
    /// The clients that send `init` and `topology`.
    Setup,
}

struct Event {
    lane: Lane,
    at: Nanos,
    words: String,
    attributes: Vec<String>,
    lasted: Option<Nanos>,
    failed: bool,
    is_in_story: bool,
    /// The lost messages sent by this event, as (receiver, fate, time in flight).
    lost: Vec<(Lane, FateKind, Nanos)>,
    note: Option<String>,
}

impl Event {
    fn new(lane: Lane, at: Nanos, words: String) -> Event {
        let (attributes, lost) = (Vec::new(), Vec::new());
        Event {
            lane,
            at,
            words,
            attributes,
            lasted: None,
            failed: false,
            is_in_story: false,
            lost,
            note: None,
        }
    }
}

enum TimelineEvent {
    Sent(MessageId),
    Delivered(MessageId),
    /// A ready-made event, and the index of the operation that it ends, if any.
    Other(Event, Option<usize>),
}

struct Builder<'a> {
    record: &'a Record,
    /// The worker of each client that took part in the workload.
    workers: BTreeMap<PartyId, u64>,
    bodies: BTreeMap<MessageId, Value>,
    events: Vec<Event>,
    arrows: Vec<(u32, u32)>,
    /// For each message, the index of the event that sent it. `receipts` has the event that received it.
    sendings: BTreeMap<MessageId, usize>,
    receipts: BTreeMap<MessageId, usize>,
    /// Maps an operation whose reply is not drawn to the event that ends it.
    endings: BTreeMap<usize, usize>,
    /// Each server's last event that received or sent a message, and that message.
    latest: BTreeMap<Lane, (usize, MessageId)>,
}

/// Draws a selection. `remark` becomes a note at the start.
pub(super) fn draw(
    record: &Record,
    calls: &Calls,
    (selection, story): (&Selection, Option<&Diagnosis>),
    (title, remark): (&str, Option<&str>),
) -> Result<RecordedStory, String> {
    let workers =
        record.history.iter().filter_map(|it| Some((it.client?, record.worker(it.process?)))).collect();
    let body =
        |&id: &MessageId| Some((id, numbers::parse(&record.journal.get(id)?.body).unwrap_or_default()));
    let bodies = selection.messages.iter().filter_map(body).collect();
    let (events, arrows, sendings, receipts, endings, latest) = Default::default();
    let mut builder =
        Builder { record, workers, bodies, events, arrows, sendings, receipts, endings, latest };
    let mut happenings = builder.happenings(calls, selection, story);
    // Add a start event at time 0, because a recording measures time from its first event.
    let lanes = happenings.iter().map(|(_, it)| builder.lane_of(it));
    let start = Event::new(lanes.min().unwrap_or(Lane::Server(0)), 0, "start".to_owned());
    builder.events.push(Event { note: remark.map(str::to_owned), ..start });
    happenings.sort_by_key(|&(at, _)| at);
    builder.start_receivers(&happenings);
    for (at, happening) in happenings {
        match happening {
            TimelineEvent::Sent(id) => builder.send(id),
            TimelineEvent::Delivered(id) => builder.deliver(id, at),
            TimelineEvent::Other(event, operation) => {
                builder.endings.extend(operation.map(|index| (index, builder.events.len())));
                builder.events.push(event);
            }
        }
    }
    let focus = story.and_then(|story| builder.mark(calls, story));
    builder.finish(title, focus, story.map_or(&[][..], |story| &story.operations), calls)
}

fn label(body: &Value) -> String {
    numbers::unmarked(&lightcone_formats::maelstrom::label(body))
}

impl<'a> Builder<'a> {
    fn message(&self, id: MessageId) -> &'a Message {
        &self.record.journal.messages[id as usize]
    }

    fn lane(&self, party: PartyId) -> Lane {
        match self.record.parties[party as usize].role {
            Role::Node | Role::Service => Lane::Server(party),
            Role::Client { .. } => {
                self.workers.get(&party).map_or(Lane::Setup, |&worker| Lane::Worker(worker))
            }
        }
    }

    /// Returns the lane of the party that really sent `message`. A client talks only to its own node, so if `src` is a
    /// client and `dest` is another party, that node forwarded the message.
    fn sender(&self, message: &Message) -> Lane {
        match self.record.parties[message.src as usize].role {
            Role::Client { node } if node != message.dest => Lane::Server(node),
            _ => self.lane(message.src),
        }
    }

    fn lane_of(&self, happening: &TimelineEvent) -> Lane {
        match happening {
            TimelineEvent::Sent(id) => self.sender(self.message(*id)),
            TimelineEvent::Delivered(id) => self.lane(self.message(*id).dest),
            TimelineEvent::Other(event, _) => event.lane,
        }
    }

    fn happenings(
        &self,
        calls: &Calls,
        selection: &Selection,
        story: Option<&Diagnosis>,
    ) -> Vec<(Nanos, TimelineEvent)> {
        let record = self.record;
        let mut all = Vec::new();
        for &id in self.bodies.keys() {
            let message = self.message(id);
            let first = if let Fate::Delivered(at) = message.fate { Some(at) } else { None };
            all.push((message.sent, TimelineEvent::Sent(id)));
            let deliveries = first.into_iter().chain(message.copy_delivered);
            all.extend(deliveries.map(|at| (at.max(message.sent), TimelineEvent::Delivered(id))));
        }
        let mut add = |event: Event, operation| all.push((event.at, TimelineEvent::Other(event, operation)));
        for line in selection.lines.iter().map(|&at| &record.logs[at]) {
            let event = Event::new(Lane::Server(line.node), line.time, shortened(&line.text, KEPT));
            add(Event { attributes: vec!["from=stderr".to_owned()], ..event }, None);
        }
        if let Some((story, (at, node))) = story.and_then(|story| Some((story, story.crash?))) {
            let event = Event::new(Lane::Server(node), at, "aborts the run".to_owned());
            add(Event { failed: true, is_in_story: true, note: Some(story.sentence.clone()), ..event }, None);
        }
        let is_drawn = |id: Option<MessageId>| id.is_some_and(|id| self.bodies.contains_key(&id));
        for index in 0..calls.history.operations.len() {
            let [call, end] = calls.entries(record, index);
            let is_told = story.is_some_and(|story| story.operations.contains(&index));
            if is_told && !is_drawn(end.message) || is_drawn(call.message) && end.message.is_none() {
                let words = format!(
                    "{}: {}",
                    story::request(record, calls, index),
                    story::result(record, calls, index)
                );
                let event =
                    Event::new(Lane::Worker(record.worker(call.process.unwrap_or(0))), end.time, words);
                add(Event { failed: end.error.is_some(), ..event }, Some(index));
            }
        }
        let mut times: Vec<Nanos> = all.iter().map(|&(at, _)| at).collect();
        times.sort_unstable();
        for fault in &record.faults {
            let until = fault.until.unwrap_or(record.ended).max(fault.from);
            if times.get(times.partition_point(|&at| at < fault.from)).is_some_and(|&at| at <= until) {
                let event = Event::new(Lane::Faults, fault.from, story::fault(record, &fault.kind));
                all.push((
                    fault.from,
                    TimelineEvent::Other(Event { lasted: Some(until - fault.from), ..event }, None),
                ));
            }
        }
        all
    }

    /// Adds a start event to each lane that is sent a lost message before it has any event. Otherwise the lane would
    /// not exist yet at that time.
    fn start_receivers(&mut self, happenings: &[(Nanos, TimelineEvent)]) {
        let mut begun: BTreeSet<Lane> = self.events.iter().map(|event| event.lane).collect();
        for (_, happening) in happenings {
            begun.insert(self.lane_of(happening));
            let &TimelineEvent::Sent(id) = happening else { continue };
            let (message, lane) = (self.message(id), self.lane(self.message(id).dest));
            if matches!(message.fate, Fate::Lost(..)) && begun.insert(lane) {
                self.events.push(Event::new(lane, 0, "start".to_owned()));
            }
        }
    }

    /// Decides whether to draw message `id` as sent by the node's latest `event`, which received or sent message
    /// `before`. If so, returns the value for the event's `cause` attribute. Returns `None` if the message needs an
    /// event of its own.
    fn cause(&self, id: MessageId, (event, before): (usize, MessageId)) -> Option<&'static str> {
        let (message, earlier) = (self.message(id), self.message(before));
        let is_prompt = message.sent.saturating_sub(self.events[event].at) <= AT_ONCE;
        let is_receipt = self.receipts.get(&before) == Some(&event);
        let answered = &self.bodies[&id]["in_reply_to"];
        let answers =
            is_receipt && earlier.src == message.dest && self.bodies[&before]["msg_id"] == *answered;
        match () {
            () if !is_prompt => None,
            () if !answered.is_null() => answers.then_some("in_reply_to"),
            () if is_receipt => Some("inferred"),
            // Merge consecutive sends with the same label into one event.
            () => (label(&self.bodies[&id]) == label(&self.bodies[&before])).then_some("unknown"),
        }
    }

    fn send(&mut self, id: MessageId) {
        let message = self.message(id);
        let (lane, label, dest) =
            (self.sender(message), label(&self.bodies[&id]), self.record.name(message.dest));
        let is_lost = matches!(message.fate, Fate::Lost(..));
        let latest = self.latest.get(&lane).copied().filter(|_| !is_lost);
        let event = match latest.and_then(|latest| Some((latest.0, self.cause(id, latest)?))) {
            Some((event, cause)) => {
                self.events[event].attributes.push(format!("cause of sending to {dest}={cause}"));
                event
            }
            None => {
                let words = if is_lost {
                    format!("{label} to {dest}: {}", spread::loss(self.record, message))
                } else {
                    label
                };
                self.events.push(Event::new(lane, message.sent, words));
                // If the message was lost, do not merge later sends into this event: its label and note describe only
                // that message.
                if matches!(lane, Lane::Server(_)) && !is_lost {
                    self.latest.insert(lane, (self.events.len() - 1, id));
                }
                self.events.len() - 1
            }
        };
        self.sendings.insert(id, event);
        if let Fate::Lost(at, loss) = message.fate {
            let fate = match loss {
                Loss::Partition => FateKind::Cut,
                Loss::Down => FateKind::ToCrashed,
                Loss::Random | Loss::Overflow => FateKind::Dropped,
            };
            let to = self.lane(message.dest);
            self.events[event].lost.push((to, fate, at.saturating_sub(message.sent)));
            self.events[event].attributes.push(format!("body={}", shortened(&message.body, KEPT)));
        }
    }

    fn deliver(&mut self, id: MessageId, at: Nanos) {
        let (message, event) = (self.message(id), self.events.len());
        let lane = self.lane(message.dest);
        let copy = if self.receipts.contains_key(&id) { " (copy)" } else { "" };
        let attributes = vec![format!("body={}", shortened(&message.body, KEPT))];
        self.events.push(Event { attributes, ..Event::new(lane, at, label(&self.bodies[&id]) + copy) });
        self.arrows.push((self.sendings[&id] as u32, event as u32));
        self.receipts.insert(id, event);
        if matches!(lane, Lane::Server(_)) {
            self.latest.insert(lane, (event, id));
        }
    }

    /// Marks the story's events and attaches its sentences as notes. Returns the event to focus on.
    fn mark(&mut self, calls: &Calls, story: &Diagnosis) -> Option<usize> {
        let of_messages = story.messages.iter().flat_map(|id| [self.sendings.get(id), self.receipts.get(id)]);
        let of_operations = story.operations.iter().map(|index| self.endings.get(index));
        for &event in of_messages.chain(of_operations).flatten() {
            self.events[event].is_in_story = true;
        }
        let last_event = |id: MessageId| self.receipts.get(&id).or(self.sendings.get(&id)).copied();
        let end = |&index: &usize| {
            self.endings
                .get(&index)
                .copied()
                .or_else(|| last_event(calls.entries(self.record, index)[1].message?))
        };
        let last = story.operations.iter().filter_map(end).max().map(|event| (event, &story.sentence));
        let culprit = story.culprit.as_ref().and_then(|(id, sentence)| Some((last_event(*id)?, sentence)));
        for (event, sentence) in last.into_iter().chain(culprit) {
            self.events[event].note = Some(sentence.clone());
        }
        let crash = || self.events.iter().rposition(|event| event.failed && event.is_in_story);
        let focus = culprit.or(last).map(|(event, _)| event).or_else(crash)?;
        // Repeat the analysis as an attribute: attributes are visible when the page opens, but the note may be off
        // screen.
        self.events[focus].attributes.insert(0, format!("analysis={}", story.sentence));
        Some(focus)
    }

    /// Names a lane. A worker's lane is named after the Jepsen process numbers under which the worker ran the story's
    /// operations (`told`), as in `client 2, 7`. If it ran none of them, the worker's own number is used.
    fn name(&self, lane: Lane, told: &[usize], calls: &Calls) -> String {
        match lane {
            Lane::Faults => "faults".to_owned(),
            Lane::Setup => "setup".to_owned(),
            Lane::Server(party) => self.record.name(party).to_owned(),
            Lane::Worker(number) => {
                let processes = told.iter().filter_map(|&index| calls.entries(self.record, index)[0].process);
                let own: BTreeSet<u64> = processes.filter(|&it| self.record.worker(it) == number).collect();
                let own: Vec<String> = own.iter().map(u64::to_string).collect();
                format!("client {}", if own.is_empty() { number.to_string() } else { own.join(", ") })
            }
        }
    }

    fn finish(
        self,
        title: &str,
        focus: Option<usize>,
        told: &[usize],
        calls: &Calls,
    ) -> Result<RecordedStory, String> {
        let lanes_of =
            |event: &Event| event.lost.iter().map(|lost| lost.0).chain([event.lane]).collect::<Vec<_>>();
        let in_story: BTreeSet<Lane> =
            self.events.iter().filter(|it| it.is_in_story).flat_map(lanes_of).collect();
        let mut lanes = Vec::from_iter(self.events.iter().flat_map(lanes_of).collect::<BTreeSet<Lane>>());
        lanes.sort_by_key(|lane| *lane != Lane::Faults && !in_story.contains(lane));
        let places: BTreeMap<Lane, u32> = lanes.iter().copied().zip(0..).collect();
        let names: Vec<String> = lanes.iter().map(|&lane| self.name(lane, told, calls)).collect();
        let attributes = |event: &Event| -> String {
            let lost = event.lost.iter().map(|&(to, fate, after)| {
                Lost { to: &names[places[&to] as usize], fate, after: Ns(after) }.attribute()
            });
            let all = event
                .attributes
                .iter()
                .cloned()
                .chain(lost)
                .chain(event.is_in_story.then(|| IN_STORY.to_owned()));
            all.map(|line| line + "\n").collect()
        };
        let attributes: Vec<String> = self.events.iter().map(attributes).collect();
        let (mut logged, mut details, mut ids) = (Vec::new(), Vec::new(), Vec::new());
        let mut counts = vec![0; lanes.len()];
        for ((it, attributes), event) in self.events.iter().zip(&attributes).zip(0..) {
            let lane = places[&it.lane];
            counts[lane as usize] += 1;
            ids.push(EventId { node: NodeId::server(lane as u16), index: counts[lane as usize] });
            logged.push(LoggedEvent { lane, at: Some(it.at), words: &it.words });
            details.push(Detail { event, lasted: it.lasted, parent: None, failed: it.failed, attributes });
        }
        details.retain(|it| it.lasted.is_some() || it.failed || !it.attributes.is_empty());
        let recording =
            pauses::at_once(Recording::with_details(names, &logged, &details, &self.arrows, &pauses::none));
        let (recording, _) = recording.map_err(|bad| bad.to_string())?;
        let mut scenario =
            recorded::whole(&recorded::scenario(recording, title)).map_err(|bad| bad.to_string())?;
        for (it, &event) in self.events.iter().zip(&ids) {
            if let Some(note) = &it.note {
                // Notes are limited to 1,000 bytes, and a character takes up to 4.
                let text = if note.len() > 1_000 { shortened(note, 240) } else { note.clone() };
                scenario.push(Ns::ZERO, Action::Note { event, text });
            }
        }
        let times = self.events.iter().map(|it| (it.at, it.is_in_story)).collect();
        Ok(RecordedStory { scenario, times, focus: focus.map(|event| (ids[event], self.events[event].at)) })
    }
}
