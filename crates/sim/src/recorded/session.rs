//! Plays a recording as a session, building its trace and logical clocks event by event.

use std::any::Any;
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use crate::causality::vectors::{Line, Vectors, ZERO};
use crate::clock::{Change, Clock};
use crate::hash::PortableHasher;
use crate::ids::{EntryId, EventId, MsgId, OpId, OpSource};
use crate::order::Key;
use crate::protocol::{LogItem, LogView, MsgView, Status, View, Weight};
use crate::recorded::events::{Recording, StoredDetail};
use crate::recorded::order::begins;
use crate::recorded::{Lost, check, store};
use crate::scenario::{ClockSpec, Features};
use crate::session::{
    Condition, EventExplanation, NodeView, Pending, PendingItem, Progress, SpanView, Spans,
};
use crate::trace::{
    Cause, EventKind, EventRecord, Fate, FateKind, Lane, MARK_EVERY, Mark, MessageRecord, NEVER, OpRecord,
    Trace,
};
use crate::validate::BadScenario;
use crate::{NodeId, Ns, Scenario, Session};

/// The status of every host: logs have no roles.
pub(super) const HOST: Status = Status { role: "", weight: Weight::Thin, epoch: None };

pub(super) struct Replay {
    scenario: Scenario,
    past: Arc<Past>,
    trace: Arc<Trace>,
}

/// A recording with lookup indexes.
struct Past {
    recording: Arc<Recording>,
    /// Each event's position on its lane, counted from 1.
    places: Vec<u32>,
    /// For each lane, the indices of its events in the recording.
    lanes: Vec<Vec<u32>>,
    /// The offset of each event's sent messages in `recording.messages`.
    sent: Vec<u32>,
    /// Indices into `recording.messages`, sorted by receiving event.
    incoming: Vec<u32>,
    /// The offset of each event's messages in `incoming`.
    incoming_starts: Vec<u32>,
    /// Maps an interval's first event to the interval's number on its lane, from 1. `ended` does so for its last event.
    begun: BTreeMap<u32, u32>,
    ended: BTreeMap<u32, u32>,
    /// Sorted (parent, child) pairs of spans.
    parts: Vec<(u32, u32)>,
}

impl Past {
    fn new(recording: Arc<Recording>) -> Past {
        let mut lanes = vec![Vec::new(); recording.lanes.len()];
        let place = |(event, index): (&super::events::Event, u32)| {
            let lane = &mut lanes[usize::from(event.lane)];
            lane.push(index);
            lane.len() as u32
        };
        let places = recording.events.iter().zip(0..).map(place).collect();
        let messages = &recording.messages;
        let sent = begins(recording.len(), messages.iter().map(|&(from, _)| from));
        let mut incoming: Vec<u32> = (0..messages.len() as u32).collect();
        incoming.sort_by_key(|&message| messages[message as usize].1);
        let incoming_starts = begins(recording.len(), messages.iter().map(|&(_, to)| to));
        let mut counts = vec![0u32; recording.lanes.len()];
        let (mut begun, mut ended) = (BTreeMap::new(), BTreeMap::new());
        for &(from, to) in &recording.spans {
            let count = &mut counts[usize::from(recording.events[from as usize].lane)];
            *count += 1;
            begun.insert(from, *count);
            ended.extend(to.map(|to| (to, *count)));
        }
        let part = |known: &StoredDetail| Some((known.parent?, known.event));
        let mut parts: Vec<(u32, u32)> = recording.details.iter().filter_map(part).collect();
        parts.sort_unstable();
        Past { places, lanes, sent, incoming, incoming_starts, begun, ended, parts, recording }
    }

    fn id(&self, event: usize) -> EventId {
        EventId { node: NodeId::server(self.recording.events[event].lane), index: self.places[event] }
    }

    fn at(&self, event: usize) -> Ns {
        self.recording.events[event].at
    }
}

impl Replay {
    pub fn start(scenario: Scenario) -> Result<Replay, BadScenario> {
        let recording = store::of(&scenario)?;
        check(&scenario, &recording)?;
        let trace = Trace {
            nodes: scenario.node_set(),
            lanes: clocks(&recording).into_iter().map(Lane::new).collect(),
            order: Vec::new(),
            violations: Vec::new(),
            findings: std::sync::OnceLock::new(),
            observed: Vec::new(),
            cuts: Vec::new(),
            held: Vec::new(),
            acted: scenario.script.iter().map(|entry| entry.id).collect(),
            reached: Ns::ZERO,
            is_timed: recording.is_timed,
            is_sketch: false,
            features: &Features::LOG,
            fog: None,
            moves: None,
            revised: None,
            marks: Vec::new(),
            vectors: Vectors::new(recording.lanes.len()),
        };
        Ok(Replay { scenario, past: Arc::new(Past::new(recording)), trace: Arc::new(trace) })
    }

    /// Reuses this replay for an edited scenario; `None` if the recording differs or the scenario ends too early.
    pub fn resumed(&self, scenario: &Scenario) -> Result<Option<Replay>, BadScenario> {
        if scenario.protocol != self.scenario.protocol
            || scenario.params != self.scenario.params
            || scenario.until < self.trace.reached
        {
            return Ok(None);
        }
        check(scenario, &self.past.recording)?;
        Ok(Some(Replay { scenario: scenario.clone(), past: self.past.clone(), trace: self.trace.clone() }))
    }

    /// An event's index in the recording; `None` if the trace does not have the event yet.
    fn index_of(&self, id: EventId) -> Option<usize> {
        self.trace.event(id)?;
        Some(self.past.lanes[usize::from(id.node.number())][id.index as usize - 1] as usize)
    }

    /// The recording's index of the event that sent a message.
    fn send_event_index(&self, id: MsgId) -> Option<usize> {
        self.index_of(EventId { node: id.node, index: self.trace.message(id)?.event })
    }

    fn name(&self, node: NodeId) -> &str {
        self.past.recording.lanes.get(usize::from(node.number())).map_or("", String::as_str)
    }
}

/// Builds the hosts' clocks, with the lag inferred from their messages.
fn clocks(recording: &Recording) -> Vec<Clock> {
    let mut clocks = vec![Clock::new(ClockSpec::default()); recording.lanes.len()];
    for shift in &recording.shifts {
        let offset = 0i64.saturating_sub_unsigned(shift.by.0);
        let clock = &mut clocks[usize::from(shift.lane)];
        if shift.from == Ns::ZERO {
            *clock = Clock::new(ClockSpec { offset, ..ClockSpec::default() });
        } else {
            clock.set((shift.from, 0), Change { offset: Some(offset), ..Change::default() }, EntryId::CHANCE);
        }
    }
    clocks
}

/// Appends the recording's next event to the trace.
fn append_event(trace: &mut Trace, past: &Past, event: usize) {
    let EventId { node, index } = past.id(event);
    let (lane, at) = (usize::from(node.number()), past.at(event));
    let [from, to] = [event, event + 1].map(|event| past.incoming_starts[event] as usize);
    let mut incoming: Vec<MsgId> =
        past.incoming[from..to].iter().map(|&message| mark_delivered(trace, past, message)).collect();
    let lamport = tick(trace, lane, &incoming);
    incoming.sort_unstable();
    // If the event receives several messages, use the key of the one that sorts last, so that the others have arrived
    // by then.
    let (key, kind, cause) = match incoming.pop() {
        Some(id) => (Key::message((at, 0), node, id), EventKind::Message, Cause::Message(id)),
        None => (Key::local(at, node, index), EventKind::Local, Cause::Local),
    };
    let sent = past.sent[event] as usize..past.sent[event + 1] as usize;
    let line = &mut trace.lanes[lane];
    line.also.extend(incoming.into_iter().map(|id| (index, id)));
    line.messages.extend(past.recording.messages[sent].iter().map(|&(_, to)| {
        let arrival = (past.at(to as usize), 0);
        MessageRecord {
            to: past.id(to as usize).node,
            event: index,
            sent: (at, 0),
            natural: arrival,
            fate: Fate { kind: FateKind::InFlight, at: arrival, lost: arrival, event: 0 },
            by_hand: false,
            arrived: Ns::NEVER,
        }
    }));
    line.messages.extend(lost(past, event));
    if let Some(&number) = past.begun.get(&(event as u32)) {
        let id = OpId { client: node, source: OpSource::Workload(number) };
        line.ops.push(OpRecord { id, invoked: index, returned: None });
    }
    if let Some(&number) = past.ended.get(&(event as u32)) {
        line.ops[number as usize - 1].returned = Some(index);
    }
    if index == 1 {
        line.statuses.push((1, Some(HOST)));
    }
    line.events.push(EventRecord {
        key,
        kind,
        cause,
        local: line.clock.wall(at, 0),
        lamport,
        activation: index,
        sent: line.messages.len() as u32,
        timers: 0,
    });
    trace.order.push(EventId { node, index });
    trace.reached = at;
    if trace.order.len().is_multiple_of(MARK_EVERY) {
        let counts = trace.lanes.iter().map(|lane| lane.events.len() as u32).collect();
        trace.marks.push(Mark { key, counts });
    }
}

fn lost(past: &Past, event: usize) -> impl Iterator<Item = MessageRecord> {
    let attributes = past.recording.known(event).map_or("", |(_, attributes)| attributes);
    Lost::all(attributes).filter_map(move |lost| {
        let lane = past.recording.lanes.iter().position(|name| name == lost.to)?;
        let (sent, after) = (past.at(event), lost.after.0.max(2));
        let arrival = (sent + Ns(after), 0);
        let end = if lost.fate == FateKind::ToCrashed { arrival } else { (sent + Ns(after / 2), 0) };
        Some(MessageRecord {
            to: NodeId::server(lane as u16),
            event: past.places[event],
            sent: (sent, 0),
            natural: arrival,
            fate: Fate { kind: lost.fate, at: arrival, lost: end, event: 0 },
            by_hand: false,
            arrived: Ns::NEVER,
        })
    })
}

/// Marks the recording's message at this index as delivered, and returns its ID.
fn mark_delivered(trace: &mut Trace, past: &Past, message: u32) -> MsgId {
    let (from, to) = past.recording.messages[message as usize];
    let sender = past.id(from as usize);
    let lane = &mut trace.lanes[usize::from(sender.node.number())];
    let before = sender.index.checked_sub(2).map_or(0, |event| lane.events[event as usize].sent);
    let seq = before + (message - past.sent[from as usize]) + 1;
    let fate = &mut lane.messages[seq as usize - 1].fate;
    (fate.kind, fate.event) = (FateKind::Delivered, past.places[to as usize]);
    MsgId::new(sender.node, seq)
}

/// Ticks the lane's logical clocks, merging those of all incoming messages. Returns the Lamport time.
pub(super) fn tick(trace: &mut Trace, lane: usize, incoming: &[MsgId]) -> u32 {
    let Trace { nodes, lanes, vectors, .. } = trace;
    let last_step = lanes[lane].events.iter().rev().find(|event| event.kind.is_activation());
    let mut lamport = last_step.map_or(0, |event| event.lamport);
    let before = lanes[lane].vectors.last().copied().unwrap_or(ZERO);
    lanes[lane].vectors.push(before);
    for id in incoming {
        let Some(sender) = nodes.index(id.node) else { continue };
        let sent = lanes[sender].events[lanes[sender].messages[id.seq as usize - 1].event as usize - 1];
        lamport = lamport.max(sent.lamport);
        let mine = Line { lane, roots: &lanes[lane].vectors };
        let vector =
            vectors.heard(mine, Line { lane: sender, roots: &lanes[sender].vectors }, sent.activation);
        lanes[lane].vectors.last_mut().into_iter().for_each(|last| *last = vector);
    }
    lamport + 1
}

impl Session for Replay {
    fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    fn trace(&self) -> &Trace {
        &self.trace
    }

    fn run_until(&mut self, until: Ns, max_events: u64) -> Progress {
        let past = &self.past;
        let until = until.min(self.scenario.until);
        let first = self.trace.order.len();
        let is_due = |event: &usize| past.recording.events.get(*event).is_some_and(|event| event.at <= until);
        if !is_due(&first) && self.trace.reached >= until {
            return Progress::Done;
        }
        let trace = Arc::make_mut(&mut self.trace);
        let last = first.saturating_add(usize::try_from(max_events).unwrap_or(usize::MAX));
        (first..last).take_while(is_due).for_each(|event| append_event(trace, past, event));
        if is_due(&trace.order.len()) {
            return Progress::More;
        }
        trace.reached = trace.reached.max(until);
        Progress::Done
    }

    fn as_any(&self) -> &dyn Any {
        self
    }

    fn spans(&self) -> &dyn Spans {
        self
    }

    fn node(&self, node: NodeId, now: Key) -> Option<NodeView> {
        let lane = self.trace.lane(node)?;
        let count = self.trace.node_count_until(node, now);
        let last = self.words(EventId { node, index: count });
        let mut view = View::default().field("host", self.name(node)).field("events", count);
        view = last.map(|last| view.clone().field("last", last)).unwrap_or(view);
        Some(NodeView {
            condition: Condition::Up,
            status: Some(HOST),
            view: Some(view),
            local: lane.clock.wall(now.at, now.rank),
            drift_ppm: 0,
        })
    }

    fn log(&self, node: NodeId, now: Key, before: u64, count: u64) -> Option<LogView> {
        // A recording of tracing spans has no log view, because spans overlap and nest.
        self.trace.lane(node).filter(|_| self.past.recording.details.is_empty())?;
        let length = u64::from(self.trace.node_count_until(node, now));
        let shown = before.min(length) + 1..=before.saturating_add(count).min(length);
        let item = |index: u64| {
            let text = self.words(EventId { node, index: index as u32 }).unwrap_or_default().to_owned();
            LogItem { index, epoch: None, text, committed: true }
        };
        Some(LogView { items: shown.map(item).collect(), length, shared: None })
    }

    fn pending(&self, now: Key) -> Vec<Pending> {
        let under_way = self.trace.messages().filter(|(_, message)| message.is_under_way(now.instant()));
        let mut pending: Vec<Pending> = under_way
            .map(|(id, message)| Pending {
                what: PendingItem::Message { id, to: message.to },
                due: Some(message.fate.at),
                doomed: !matches!(message.fate.kind, FateKind::InFlight | FateKind::Delivered),
                label: String::new(),
                epoch: None,
                routine: false,
            })
            .collect();
        pending.sort_by_key(|pending| (pending.due.unwrap_or(NEVER), pending.what));
        pending
    }

    fn explain(&self, event: EventId) -> Option<EventExplanation> {
        let title = format!("{}: {}", self.name(event.node), self.words(event)?);
        let incoming = self.trace.received_at(event).filter_map(|id| {
            let from = self.send_event_index(id)?;
            Some(format!("Heard from {}: {}", self.name(id.node), self.past.recording.words(from)))
        });
        let span = self.span(event).unwrap_or_default();
        let lasted = span.lasted.map(|length| format!("It took {length}."));
        let failed = span.failed.then(|| "It failed.".to_owned());
        let notes = lasted.into_iter().chain(failed).chain(incoming).collect();
        Some(EventExplanation { title, notes, ..EventExplanation::default() })
    }

    fn message(&self, id: MsgId) -> Option<MsgView> {
        let from = self.send_event_index(id)?;
        let sentence = format!("{}: {}", self.name(id.node), self.past.recording.words(from));
        Some(MsgView { kind: "message", label: String::new(), sentence, epoch: None, routine: false })
    }

    fn words(&self, event: EventId) -> Option<&str> {
        Some(self.past.recording.words(self.index_of(event)?))
    }

    fn op(&self, id: OpId) -> Option<(String, Option<String>)> {
        let OpSource::Workload(number) = id.source else { return None };
        let lane = self.trace.lane(id.client)?;
        let record = lane.ops.get(number.checked_sub(1)? as usize)?;
        let words = |index| self.words(EventId { node: id.client, index });
        let request = words(record.invoked)?;
        // Strip the repeated request from a line such as `write x 1: ok`.
        let answer = |logged: &str| logged.strip_prefix(request)?.strip_prefix(": ").map(str::to_owned);
        let logged = record.returned.and_then(words);
        Some((request.to_owned(), logged.map(|logged| answer(logged).unwrap_or_else(|| logged.to_owned()))))
    }

    fn hash_of(&self, event: EventId) -> [u8; 32] {
        let mut hasher = PortableHasher::default();
        self.hash_event(event, &mut hasher);
        hasher.finish_all()
    }

    fn hashes(&self, moments: &[Key]) -> Vec<[u8; 32]> {
        let (mut hasher, mut done) = (PortableHasher::default(), 0);
        let up_to = |&moment: &Key| {
            let count = self.trace.count_until(moment).max(done);
            self.trace.order[done..count].iter().for_each(|&event| self.hash_event(event, &mut hasher));
            done = count;
            hasher.clone().finish_all()
        };
        moments.iter().map(up_to).collect()
    }
}

impl Spans for Replay {
    fn span(&self, event: EventId) -> Option<SpanView<'_>> {
        let (known, attributes) = self.past.recording.known(self.index_of(event)?)?;
        let parent = known.parent.map(|parent| self.past.id(parent as usize));
        Some(SpanView { lasted: known.lasted, parent, failed: known.failed, attributes })
    }

    fn parts(&self, event: EventId) -> Vec<EventId> {
        let Some(index) = self.index_of(event) else { return Vec::new() };
        let parts = &self.past.parts;
        let first = parts.partition_point(|&(whole, _)| (whole as usize) < index);
        let own = parts[first..].iter().take_while(|&&(whole, _)| whole as usize == index);
        own.map(|&(_, part)| self.past.id(part as usize)).collect()
    }
}

impl Replay {
    fn hash_event(&self, event: EventId, hasher: &mut PortableHasher) {
        let Some(record) = self.trace.event(event) else { return };
        (event, record.key, record.kind, record.lamport, self.words(event)).hash(hasher);
        self.trace.vector(event).hash(hasher);
        hasher.write_u8(0);
    }
}
