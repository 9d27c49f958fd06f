//! Chooses the *cast* of a story's column: the events and messages that it draws. These are the marks of its episode,
//! the reader's own calls, notes and edits, and all other events that are not routine. A *strong* message is emphasized
//! and may get a label. The others are faint.

use lightcone_sim::ids::{EventId, MsgId, OpSource};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Rank;
use lightcone_sim::scenario::Target;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::story::{Episode, Story};
use lightcone_sim::trace::{EventKind, Trace};
use lightcone_sim::words::earliness;
use lightcone_sim::{NodeId, Ns, Session};

use crate::base::ink::Ink;
use crate::content::focus::phases;
use crate::content::rivals::is_split_vote;
use crate::content::state;
use crate::content::waits::Wait;

/// The maximum numbers of messages and of outcomes that an episode adds to a column. The latest are kept.
pub(crate) const MESSAGES: usize = 64;
const OUTCOMES: usize = 16;

/// The maximum number of marks with `Reason::Kept` in a column. The latest stay.
const MAX_KEPT_MARKS: usize = 48;

/// On each side of the playhead, a cast adds up to `MAX_EXTRA_EVENTS` non-routine events, out of the nearest `MAX_SEARCHED_EVENTS` events.
const MAX_EXTRA_EVENTS: usize = 32;
const MAX_SEARCHED_EVENTS: usize = 300;

pub(crate) const NEVER: Key = Key::end_of(Ns::NEVER);

/// The reason why an event is drawn, from the least important to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reason {
    /// The event is not routine.
    Extra,
    /// The event is an outcome, or it sends or receives a message or broadcast that led to one.
    Episode,
    /// The event is a fault, or the reader's own call, note or edit.
    Kept,
}

/// The events and messages to draw for the time span that begins after `after` and ends at `end`.
#[derive(Clone, Debug)]
pub(crate) struct Cast {
    after: Key,
    end: Key,
    pub events: Map<Key, (EventId, Reason)>,
    /// The messages that get labels. All others are faint.
    pub strong: Set<MsgId>,
    /// The messages of all-to-all phases for which a band stands.
    pub meshed: Set<MsgId>,
}

/// The messages that led to an episode.
#[derive(Default)]
pub(crate) struct Thread {
    strong: Vec<MsgId>,
    /// The rest of each broadcast, which the quorum did not need.
    faint: Vec<MsgId>,
    /// The nodes that take part in an all-to-all phase. Empty if the episode has none.
    pub mesh: Vec<NodeId>,
    /// The messages of that phase.
    meshed: Vec<MsgId>,
}

impl Thread {
    pub fn of(session: &dyn Session, episode: Episode<'_>, ink: Ink) -> Thread {
        let trace = session.trace();
        let mut strong: Vec<MsgId> =
            episode.messages().skip(episode.messages().count().saturating_sub(MESSAGES)).collect();
        // A message that the outcome's event sends is strong if it is a refusal, or if it changes its receiver's role,
        // as the decision of 2PC does.
        let refuses =
            |id| session.message(id).is_some_and(|it| session.simulation().legend().is_refusal(&it.label));
        strong.extend(sent(trace, episode.event()).take(MESSAGES).filter(|&id| {
            episode.rank() != Rank::Setup
                && (refuses(id) || handler(trace, id, NEVER).is_some_and(|event| changes_role(trace, event)))
        }));

        // In a split vote, each vote matters.
        if ink.has(Ink::RIVALS) && is_split_vote(trace, episode) {
            let voters: Vec<EventId> = strong.iter().filter_map(|&id| handler(trace, id, NEVER)).collect();
            strong.extend(voters.into_iter().flat_map(|id| sent(trace, id)));
            strong.retain(|&id| !refuses(id));
        }

        let senders: Set<EventId> = strong.iter().filter_map(|&id| trace.sender(id)).collect();
        let broadcasts = senders.into_iter().flat_map(|id| sent(trace, id));
        let faint = broadcasts.filter(|id| !strong.contains(id)).take(MESSAGES).collect();

        let mut thread = Thread { strong, faint, ..Thread::default() };
        thread.thin_meshes(session, episode.event().node);
        thread
    }

    /// If `outcome` is a timeout, adds the requests that were sent when its timer was set.
    pub fn add_unanswered(&mut self, session: &dyn Session, outcome: EventId) {
        let trace = session.trace();
        let is_timeout = trace.event(outcome).is_some_and(|event| event.kind == EventKind::Timer);
        let Some(asked) = trace.cause(outcome).filter(|_| is_timeout) else { return };
        let requests = sent(trace, asked).take(MESSAGES);
        self.strong.extend(requests.filter(|&id| session.message(id).is_some_and(|it| !it.routine)));
    }

    /// Makes the messages of all-to-all phases faint, except edited ones and those to `node`, the heading's node. Only
    /// messages sent in reaction to a message count, so the vote requests of rivals that each timed out are no such
    /// phase.
    fn thin_meshes(&mut self, session: &dyn Session, node: NodeId) {
        let trace = session.trace();
        let is_relayed =
            |id: &MsgId| trace.sender(*id).is_some_and(|it| trace.received_at(it).next().is_some());
        let all = phases(session, self.strong.iter().chain(&self.faint).copied().filter(is_relayed));

        for id in all.into_iter().filter(|phase| phase.is_mesh()).flat_map(|phase| phase.messages) {
            let Some(message) = trace.message(id) else { continue };
            self.mesh.extend([id.node, message.to]);
            self.meshed.push(id);
            if message.to != node && !message.by_hand {
                self.faint.extend(self.strong.extract_if(.., |own| *own == id));
            }
        }
    }
}

impl Cast {
    /// A cast of the faults, and of the reader's calls, notes and edits. Also adds the `unfolded` events, the messages
    /// between them, and the messages that they sent and no node handled.
    pub fn kept(
        session: &dyn Session,
        story: &Story,
        (unfolded, ink): (&Set<EventId>, Ink),
        after: Key,
        end: Key,
    ) -> Cast {
        let trace = session.trace();
        let mut cast = Cast { after, end, events: Map::new(), strong: Set::new(), meshed: Set::new() };
        for &(_, id) in story.faults(end).iter().rev().take(MAX_KEPT_MARKS) {
            cast.add(trace, id, Reason::Kept);
        }

        for id in own_calls(trace, end) {
            cast.add(trace, id, Reason::Kept);
            sent(trace, id).for_each(|message| cast.add_strong(trace, message, Reason::Episode));
        }
        for entry in &session.scenario().script {
            match entry.action.target() {
                // A move that limits whom a node reaches also drops later heartbeats. Do not draw those as edits.
                Target::Message(id)
                    if ink.has(Ink::MOVE_TITLES) && session.message(id).is_some_and(|it| it.routine) => {}
                Target::Timer(id) if ink.has(Ink::MOVE_TITLES) => {
                    let Some(timer) = trace.timer(id).filter(|it| it.fired) else { continue };
                    let event = EventId { node: id.node, index: timer.over };
                    cast.add(trace, event, Reason::Kept);
                    sent(trace, event).for_each(|message| cast.add_strong(trace, message, Reason::Episode));
                }
                Target::Message(id) | Target::Copy(id) => cast.add_strong(trace, id, Reason::Kept),
                Target::Remark(id) | Target::Activation(id) => cast.add(trace, id, Reason::Kept),
                Target::Timer(id) => {
                    let end = trace.timer(id).map(|timer| EventId { node: id.node, index: timer.over });
                    cast.keep(trace, end.into_iter().filter(|&end| earliness(session, end).is_some()));
                }
                _ => {}
            }
        }

        let too_old = cast.events.keys().nth_back(MAX_KEPT_MARKS).copied();
        cast.events.retain(|&at, _| Some(at) > too_old);

        let is_unfolded = |&id: &MsgId| handler(trace, id, NEVER).is_none_or(|it| unfolded.contains(&it));
        for &id in unfolded.iter().take(2 * MESSAGES) {
            cast.add(trace, id, Reason::Kept);
            cast.strong.extend(sent(trace, id).take(MESSAGES).filter(is_unfolded));
            cast.strong.extend(trace.received_at(id).filter(|message| message.is_copy()));
        }
        cast
    }

    /// Adds the events that an author has chosen, as kept marks. Skips cut and heal events: a partition has one on
    /// every lane, and is already kept once as a fault.
    pub fn keep(&mut self, trace: &Trace, events: impl Iterator<Item = EventId>) {
        let has_dot = |&id: &EventId| {
            trace.event(id).is_some_and(|it| !matches!(it.kind, EventKind::Cut | EventKind::Heal))
        };
        events.filter(has_dot).for_each(|id| self.add(trace, id, Reason::Kept));
    }

    /// Adds the marks of an episode, which may end in another column.
    pub fn add_episode(&mut self, trace: &Trace, episode: Episode<'_>, thread: &Thread) {
        let outcomes = episode.events().skip(episode.events().count().saturating_sub(OUTCOMES));
        outcomes.chain([episode.event()]).for_each(|id| self.add(trace, id, Reason::Episode));
        thread.strong.iter().for_each(|&id| self.add_strong(trace, id, Reason::Episode));
        self.meshed.extend(thread.meshed.iter().copied());
        thread.faint.iter().for_each(|&id| self.add_message(trace, id, Reason::Episode));
    }

    /// Adds the events at both ends of a timer's bar, and the message whose handler set the timer.
    pub fn add_wait(&mut self, trace: &Trace, wait: &Wait) {
        [wait.set, wait.end].into_iter().for_each(|id| self.add(trace, id, Reason::Episode));
        trace.received_at(wait.set).for_each(|id| self.add_strong(trace, id, Reason::Episode));
    }

    /// Adds the non-routine events around `now`. The search is limited, so this returns the first later moment that was
    /// not searched, or `NEVER`.
    ///
    /// Also makes a non-routine message strong if no strong message has its kind yet. `rank` is that of the column's
    /// episode. For a set-up or background episode, only the messages of the script's own calls can become strong.
    pub fn add_extras(&mut self, session: &dyn Session, story: &Story, now: Key, rank: Option<Rank>) -> Key {
        let trace = session.trace();
        let is_extra = |&id: &EventId| {
            trace.event(id).is_some_and(|event| {
                event.kind.is_activation()
                    && (event.kind != EventKind::Boot || !trace.sends(id).is_empty())
                    && !self.events.contains_key(&event.key)
                    && !story.is_routine(session, id)
            })
        };
        let now = now.min(self.end).max(self.after);
        let past = events_between(trace, self.after, now).iter().rev().take(MAX_SEARCHED_EVENTS).copied();
        let future = events_between(trace, now, self.end);
        let mut ahead = future.iter().take(MAX_SEARCHED_EVENTS).copied().filter(is_extra);
        let mut extras: Vec<EventId> = past
            .filter(is_extra)
            .take(MAX_EXTRA_EVENTS)
            .chain(ahead.by_ref().take(MAX_EXTRA_EVENTS))
            .collect();
        let unseen = ahead.next().or(future.get(MAX_SEARCHED_EVENTS).copied());
        // Also look past the column's end: a routine step in this column may send a message whose receipt in the next
        // column is not routine.
        extras.extend(
            events_between(trace, self.end, NEVER).iter().take(MAX_EXTRA_EVENTS).copied().filter(is_extra),
        );

        for id in extras {
            self.add(trace, id, Reason::Extra);
            trace.received_at(id).for_each(|message| self.add_message(trace, message, Reason::Extra));
        }

        let kind = |&id: &MsgId| session.message(id).filter(|it| !it.routine).map(|it| it.kind);
        let told: Set<&str> = self.strong.iter().filter(|_| rank.is_some()).filter_map(kind).collect();
        let calls: Vec<EventId> = own_calls(trace, self.end).collect();
        for &(id, _) in self.events.values() {
            if rank.is_none_or(|rank| rank > Rank::Background)
                || calls.iter().any(|&call| story.are_of_one_wave(call, id))
            {
                let messages = trace.received_at(id).chain(sent(trace, id).take(MESSAGES));
                self.strong.extend(messages.filter(|id| kind(id).is_some_and(|kind| !told.contains(kind))));
            }
        }
        unseen.map_or(NEVER, |id| key_of(trace, id))
    }

    fn add(&mut self, trace: &Trace, id: EventId, reason: Reason) {
        let at = key_of(trace, id);
        if self.after < at && at <= self.end {
            let (_, known) = self.events.get_or_insert(at, (id, reason));
            *known = reason.max(*known);
        }
    }

    fn add_message(&mut self, trace: &Trace, id: MsgId, reason: Reason) {
        for event in trace.sender(id).into_iter().chain(handler(trace, id, NEVER)) {
            self.add(trace, event, reason);
        }
    }

    fn add_strong(&mut self, trace: &Trace, id: MsgId, reason: Reason) {
        self.strong.insert(id);
        self.add_message(trace, id, reason);
    }
}

/// The events at which the script's latest calls up to `end` begin.
fn own_calls(trace: &Trace, end: Key) -> impl Iterator<Item = EventId> {
    trace.lanes().flat_map(move |(node, lane)| {
        let count = trace.node_count_until(node, end);
        let latest = lane.ops[..lane.ops.partition_point(|call| call.invoked <= count)]
            .iter()
            .rev()
            .take(MAX_KEPT_MARKS);
        let scripted = latest.filter(|call| matches!(call.id.source, OpSource::Entry(_)));
        scripted.map(move |call| EventId { node, index: call.invoked })
    })
}

fn changes_role(trace: &Trace, event: EventId) -> bool {
    let role =
        |count| trace.status(event.node, state::after(trace, event.node, count)).map(|status| status.role);
    role(event.index - 1) != role(event.index)
}

/// The events after `after` and up to `end`.
pub(crate) fn events_between(trace: &Trace, after: Key, end: Key) -> &[EventId] {
    trace.order().get(trace.count_until(after)..trace.count_until(end)).unwrap_or_default()
}

/// An event's moment, or the start if the run lacks the event.
pub(crate) fn key_of(trace: &Trace, id: EventId) -> Key {
    trace.event(id).map_or(Key::START, |event| event.key)
}

pub(crate) fn is_by_hand(trace: &Trace, event: EventId) -> bool {
    trace.received_at(event).any(|id| trace.message(id).is_some_and(|message| message.by_hand))
}

pub(crate) fn sent(trace: &Trace, event: EventId) -> impl Iterator<Item = MsgId> + use<> {
    trace.sends(event).map(move |seq| MsgId::new(event.node, seq))
}

/// The event that has handled a message by `now`.
pub(crate) fn handler(trace: &Trace, id: MsgId, now: Key) -> Option<EventId> {
    let message = trace.message(id)?;
    let event = EventId { node: message.to, index: message.fate.event };
    (trace.event(event)?.key <= now).then_some(event)
}

/// Whether the network holds all messages at `now`, so that the reader chooses which to deliver.
pub(crate) fn holds_all(trace: &Trace, now: Key) -> bool {
    trace.held_spans().iter().any(|&(from, to)| from <= now.instant() && now.instant() < to)
}
