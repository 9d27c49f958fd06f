//! What a recording holds.

use crate::pauses;
use crate::recorded::order::{Order, Shift};
use crate::time::Ns;
use crate::validate::BadScenario;

/// An event as a log tells of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoggedEvent<'a> {
    /// Whose: a place among the lanes.
    pub lane: u32,
    /// When, in ns by the clock of its host; `None`: the log does not say.
    pub at: Option<u64>,
    /// What happened.
    pub words: &'a str,
}

/// What a log tells of an event beside its words. Spans of a trace have all of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Detail<'a> {
    /// The event: a place among the events.
    pub event: u32,
    /// How many ns it took.
    pub lasted: Option<u64>,
    /// The event of which it is a part, and which waits for it.
    pub parent: Option<u32>,
    /// Whether it failed.
    pub failed: bool,
    /// What else is known of it, a line of `key=value` each.
    pub attributes: &'a str,
}

/// From which event another one heard, as places among the events.
pub type Message = (u32, u32);

/// What happened, in a total order that agrees with what happened before what.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recording {
    pub(super) lanes: Vec<String>,
    /// Whether the log says when things happened; else each event stands a [`STEP`] after the one before.
    pub(super) is_timed: bool,
    pub(super) events: Vec<Event>,
    /// Clocks that were behind, in order of time: the events stand where they happened, and not where these clocks had them.
    pub(super) shifts: Vec<Shift>,
    /// What happened at all events, one after the other.
    pub(super) words: String,
    /// By the event that sent them, and then by the one that heard.
    pub(super) messages: Vec<Message>,
    /// What lasted on its lane from one event to a later one, or until the end, by where it began.
    pub(super) spans: Vec<Span>,
    /// What is known of single events beside their words, by place. The spans of a trace are events, at their start.
    pub(super) details: Vec<StoredDetail>,
    /// All attributes, one after the other.
    pub(super) attributes: String,
}

/// A [`Detail`] as it is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct StoredDetail {
    pub event: u32,
    pub lasted: Option<Ns>,
    pub parent: Option<u32>,
    pub failed: bool,
    /// Where its attributes end.
    pub end: u32,
}

/// From which event to which something lasted; `None`: it was not over at the end.
pub type Span = (u32, Option<u32>);

/// One event. No two happen at one time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Event {
    pub lane: u16,
    pub at: Ns,
    /// Where its words end.
    pub end: u32,
}

/// From one event to the next where only their order is known: the n-th stands at n of these.
pub const STEP: Ns = Ns::ms(10);

impl Recording {
    /// What a log tells. The events of each lane stand in their order, and of two that a message joins neither need stand
    /// first. Fails if an event comes before itself, or if the log has more than can be held.
    ///
    /// Where all events have a time, it is that. Hosts' clocks differ, so that a message may seem to arrive before it was sent:
    /// then the receiver's clock counts as so much behind, from the beginning if a constant explains all of its messages, and
    /// else from that message on (Lamport 1978, the rule for physical clocks). So no arrow goes back in time, and each lane
    /// keeps its own order.
    pub fn new(
        lanes: Vec<String>,
        logged: &[LoggedEvent<'_>],
        messages: &[Message],
    ) -> Result<Recording, BadScenario> {
        pauses::at_once(Recording::with_pauses(lanes, logged, messages, &pauses::none))
    }

    /// The same, a portion at a time.
    pub async fn with_pauses(
        lanes: Vec<String>,
        logged: &[LoggedEvent<'_>],
        messages: &[Message],
        pause: &impl AsyncFn(),
    ) -> Result<Recording, BadScenario> {
        Recording::with_clocks(lanes, logged, messages, pause).await.map(|(recording, _)| recording)
    }

    /// The same, and by how much the clock of each lane had to be set forward: [`Ns::ZERO`] where it was right, or where there
    /// are no times.
    pub async fn with_clocks(
        lanes: Vec<String>,
        logged: &[LoggedEvent<'_>],
        messages: &[Message],
        pause: &impl AsyncFn(),
    ) -> Result<(Recording, Vec<Ns>), BadScenario> {
        Recording::with_details(lanes, logged, &[], messages, pause).await
    }

    /// The same, with what is known of events beside their words. Without times there are no lengths.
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
        for (&(event, at), place) in order.events.iter().zip(0..) {
            pauses::after(place as usize, pause).await;
            places[event as usize] = place;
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

    /// Keeps what is known of events, whose places in the total order are given.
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

    /// The same of a log without messages, of which some things lasted: calls of clients, or faults. They are drawn as bars.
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

    /// How many events there are.
    pub fn len(&self) -> usize {
        self.events.len()
    }

    /// Whether nothing happened.
    pub fn is_empty(&self) -> bool {
        self.events.is_empty()
    }

    /// Whether the log says when things happened; else only their order is known.
    pub fn is_timed(&self) -> bool {
        self.is_timed
    }

    /// When the last event happened, or all that lasted was over.
    pub fn end(&self) -> Ns {
        let last = self.events.last().map_or(Ns::ZERO, |event| event.at);
        let end = |known: &StoredDetail| Some(self.events[known.event as usize].at + known.lasted?);
        self.details.iter().filter_map(end).fold(last, Ns::max)
    }

    /// A stretch of time worth seeing first: the first request in which something failed, or else the one that took longest.
    /// `None`: there are no requests.
    pub fn notable(&self) -> Option<(Ns, Ns)> {
        let failed = self.details.iter().find(|known| known.failed).and_then(|known| self.root(known));
        let roots = || self.details.iter().filter(|known| known.parent.is_none() && known.lasted.is_some());
        let request =
            failed.or_else(|| roots().max_by_key(|known| (known.lasted, std::cmp::Reverse(known.event))))?;
        let from = self.events[request.event as usize].at;
        Some((from, from + request.lasted?))
    }

    /// The request of which a span is a part.
    fn root<'a>(&'a self, mut known: &'a StoredDetail) -> Option<&'a StoredDetail> {
        // A damaged trace may go round in a circle.
        for _ in 0..self.details.len() {
            match known.parent {
                Some(parent) => (known, _) = self.known(parent as usize)?,
                None => return Some(known).filter(|known| known.lasted.is_some()),
            }
        }
        None
    }

    /// What is known of an event beside its words, by its place in the total order, with its attributes.
    pub(super) fn known(&self, place: usize) -> Option<(&StoredDetail, &str)> {
        let found = self.details.binary_search_by_key(&place, |known| known.event as usize).ok()?;
        let from = found.checked_sub(1).map_or(0, |before| self.details[before].end as usize);
        let known = &self.details[found];
        Some((known, self.attributes.get(from..known.end as usize).unwrap_or_default()))
    }

    /// What happened at an event, by its place in the total order.
    pub(super) fn words(&self, place: usize) -> &str {
        let from = place.checked_sub(1).map_or(0, |before| self.events[before].end as usize);
        self.words.get(from..self.events[place].end as usize).unwrap_or_default()
    }
}
