//! The `Recording` type and its events.

use crate::recorded::order::{Order, Shift};
use crate::validate::BadScenario;
use crate::{Ns, pauses};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoggedEvent<'a> {
    /// The index of the event's host among the lanes.
    pub lane: u32,
    /// The timestamp in ns by the host's clock, if the log has one.
    pub at: Option<u64>,
    pub words: &'a str,
}

/// Optional metadata of a logged event, such as a tracing span has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Detail<'a> {
    pub event: u32,
    /// The duration in ns.
    pub lasted: Option<u64>,
    /// The index of the parent span, which waits for this one.
    pub parent: Option<u32>,
    pub failed: bool,
    /// One `key=value` per line.
    pub attributes: &'a str,
}

/// A message, as the indices of its sending and receiving events.
pub type Message = (u32, u32);

/// A log's events, in a total order consistent with happens-before.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recording {
    pub(super) lanes: Vec<String>,
    /// Whether the log has timestamps. If not, events are spaced one [`STEP`] apart.
    pub(super) is_timed: bool,
    pub(super) events: Vec<Event>,
    /// The corrections applied to lagging host clocks, in order of time. Event times already include them.
    pub(super) shifts: Vec<Shift>,
    /// The text of all events, concatenated.
    pub(super) words: String,
    /// Sorted by sending event, then by receiving event.
    pub(super) messages: Vec<Message>,
    /// Intervals on a lane, such as calls, sorted by their first event.
    pub(super) spans: Vec<Span>,
    /// Event metadata, sorted by event index. A tracing span is one event, at its start.
    pub(super) details: Vec<StoredDetail>,
    /// The attributes of all events, concatenated.
    pub(super) attributes: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct StoredDetail {
    pub event: u32,
    pub lasted: Option<Ns>,
    pub parent: Option<u32>,
    pub failed: bool,
    /// The end offset of this event's text in `Recording::attributes`.
    pub end: u32,
}

/// The indices of an interval's first and last events; `None` if it never ends.
pub type Span = (u32, Option<u32>);

/// One event. No two happen at one time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Event {
    pub lane: u16,
    pub at: Ns,
    /// The end offset of this event's text in `Recording::words`.
    pub end: u32,
}

/// The spacing of events in a log without timestamps.
pub const STEP: Ns = Ns::ms(10);

impl Recording {
    /// Builds a recording from a log. Each lane's events must be in order, but a receive may be listed before its send.
    /// Fails on a causal cycle, an unknown index, or a log that is too large.
    ///
    /// Timestamps are used if all events have one. If a message seems to arrive before it was sent, the receiver's
    /// clock is moved forward: from the start if constant offsets explain all messages, otherwise from that message on
    /// (Lamport 1978, the rule for physical clocks). So no arrow points back in time, and each lane keeps its order.
    pub fn new(
        lanes: Vec<String>,
        logged: &[LoggedEvent<'_>],
        messages: &[Message],
    ) -> Result<Recording, BadScenario> {
        pauses::at_once(Recording::with_pauses(lanes, logged, messages, &pauses::none))
    }

    /// Like `new`, but yields through `pause` between portions of work.
    pub(crate) async fn with_pauses(
        lanes: Vec<String>,
        logged: &[LoggedEvent<'_>],
        messages: &[Message],
        pause: &impl AsyncFn(),
    ) -> Result<Recording, BadScenario> {
        Recording::with_clocks(lanes, logged, messages, pause).await.map(|(recording, _)| recording)
    }

    /// Like `with_pauses`, but also returns how far each lane's clock was moved forward (zero without timestamps).
    pub async fn with_clocks(
        lanes: Vec<String>,
        logged: &[LoggedEvent<'_>],
        messages: &[Message],
        pause: &impl AsyncFn(),
    ) -> Result<(Recording, Vec<Ns>), BadScenario> {
        Recording::with_details(lanes, logged, &[], messages, pause).await
    }

    /// Like `with_clocks`, but with event metadata. Durations are dropped if the log has no timestamps.
    pub async fn with_details(
        lanes: Vec<String>,
        logged: &[LoggedEvent<'_>],
        details: &[Detail<'_>],
        messages: &[Message],
        pause: &impl AsyncFn(),
    ) -> Result<(Recording, Vec<Ns>), BadScenario> {
        let bytes: usize = logged.iter().map(|event| event.words.len()).sum();
        let more: usize = details.iter().map(|detail| detail.attributes.len()).sum();
        let fits = u16::try_from(lanes.len()).is_ok()
            && u32::try_from(bytes.max(more)).is_ok()
            && u32::try_from(logged.len()).is_ok();
        if !fits {
            return Err(BadScenario("this log is too large".to_owned()));
        }
        let known = |&(from, to): &Message| (from.max(to) as usize) < logged.len();
        if logged.iter().any(|event| event.lane as usize >= lanes.len()) || !messages.iter().all(known) {
            return Err(BadScenario(
                "this log refers to a host or an event that it does not have".to_owned(),
            ));
        }
        let order = Order::of(lanes.len(), logged, messages, pause).await?;
        let (mut events, mut words) = (Vec::with_capacity(logged.len()), String::with_capacity(bytes));
        let mut places = vec![0; logged.len()];
        for (&(event, at), index) in order.events.iter().zip(0..) {
            pauses::after(index as usize, pause).await;
            places[event as usize] = index;
            let LoggedEvent { lane, words: logged_words, .. } = logged[event as usize];
            words.push_str(logged_words);
            events.push(Event { lane: lane as u16, at, end: words.len() as u32 });
        }
        let mut messages: Vec<Message> =
            messages.iter().map(|&(from, to)| (places[from as usize], places[to as usize])).collect();
        pause().await;
        messages.sort_unstable();
        messages.dedup();
        let moved = order.moved.into_iter().map(Ns).collect();
        let is_timed = order.is_timed;
        let shifts = order.shifts;
        let mut recording =
            Recording { lanes, is_timed, shifts, events, words, messages, ..Recording::default() };
        pause().await;
        recording.keep_details(details, &places);
        Ok((recording, moved))
    }

    /// Stores event metadata. `places` maps indices in the log to indices in the total order.
    fn keep_details(&mut self, details: &[Detail<'_>], places: &[u32]) {
        let place = |event: u32| places.get(event as usize).copied();
        let mut sorted: Vec<(u32, &Detail<'_>)> =
            details.iter().filter_map(|detail| Some((place(detail.event)?, detail))).collect();
        sorted.sort_by_key(|&(event, _)| event);
        sorted.dedup_by_key(|&mut (event, _)| event);
        for (event, detail) in sorted {
            self.attributes.push_str(detail.attributes);
            self.details.push(StoredDetail {
                event,
                lasted: detail.lasted.filter(|_| self.is_timed).map(Ns),
                parent: detail.parent.and_then(place).filter(|&parent| parent != event),
                failed: detail.failed,
                end: self.attributes.len() as u32,
            });
        }
    }

    /// Builds a recording with intervals (client calls or faults, drawn as bars) and no messages.
    pub fn of_spans(
        lanes: Vec<String>,
        logged: &[LoggedEvent<'_>],
        spans: &[Span],
    ) -> Result<Recording, BadScenario> {
        let mut recording = Recording::new(lanes, logged, &[])?;
        // Events of one lane stay in their order.
        let mut lines: Vec<Vec<u32>> = vec![Vec::new(); recording.lanes.len()];
        for (event, place) in recording.events.iter().zip(0..) {
            lines[usize::from(event.lane)].push(place);
        }
        let mut lines: Vec<_> = lines.into_iter().map(Vec::into_iter).collect();
        let places: Vec<u32> = logged.iter().filter_map(|event| lines[event.lane as usize].next()).collect();
        let place = |event: u32| {
            let unknown = || BadScenario("this log refers to an event that it does not have".to_owned());
            places.get(event as usize).copied().ok_or_else(unknown)
        };
        for &(from, to) in spans {
            recording.spans.push((place(from)?, to.map(place).transpose()?));
        }
        recording.spans.sort_unstable();
        recording.spans.dedup_by_key(|&mut (from, _)| from);
        Ok(recording)
    }

    /// Names of the hosts.
    pub fn lanes(&self) -> &[String] {
        &self.lanes
    }

    pub fn len(&self) -> usize {
        self.events.len()
    }

    pub fn is_empty(&self) -> bool {
        self.events.is_empty()
    }

    /// Whether the log has timestamps. If not, only the order of events is known.
    pub fn is_timed(&self) -> bool {
        self.is_timed
    }

    /// The time of the last event or the end of the last span, whichever is later.
    pub fn end(&self) -> Ns {
        let last = self.events.last().map_or(Ns::ZERO, |event| event.at);
        let end = |known: &StoredDetail| Some(self.events[known.event as usize].at + known.lasted?);
        self.details.iter().filter_map(end).fold(last, Ns::max)
    }

    /// The time range to show first: the first request with a failure, or else the longest request. `None` if there are
    /// no requests.
    pub fn notable(&self) -> Option<(Ns, Ns)> {
        let failed = self.details.iter().find(|known| known.failed).and_then(|known| self.root(known));
        let roots = || self.details.iter().filter(|known| known.parent.is_none() && known.lasted.is_some());
        let request =
            failed.or_else(|| roots().max_by_key(|known| (known.lasted, std::cmp::Reverse(known.event))))?;
        let from = self.events[request.event as usize].at;
        Some((from, from + request.lasted?))
    }

    fn root<'a>(&'a self, mut known: &'a StoredDetail) -> Option<&'a StoredDetail> {
        // Bound the loop: a damaged trace may have a cycle of parents.
        for _ in 0..self.details.len() {
            match known.parent {
                Some(parent) => (known, _) = self.known(parent as usize)?,
                None => return Some(known).filter(|known| known.lasted.is_some()),
            }
        }
        None
    }

    /// The metadata and attributes of the event at this index of the total order.
    pub(super) fn known(&self, index: usize) -> Option<(&StoredDetail, &str)> {
        let found = self.details.binary_search_by_key(&index, |known| known.event as usize).ok()?;
        let from = found.checked_sub(1).map_or(0, |before| self.details[before].end as usize);
        let known = &self.details[found];
        Some((known, self.attributes.get(from..known.end as usize).unwrap_or_default()))
    }

    pub(super) fn words(&self, index: usize) -> &str {
        let from = index.checked_sub(1).map_or(0, |before| self.events[before].end as usize);
        self.words.get(from..self.events[index].end as usize).unwrap_or_default()
    }
}
