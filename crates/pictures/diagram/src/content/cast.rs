//! Finds the *cast* of a section of a story: the events that it may draw. These are the marks of its episode, the reader's
//! own calls, notes and edits, and other events that are not routine. A *strong* message among them must have an arrow.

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

/// The maximum numbers of messages and of outcomes that an episode adds to a section. The latest are kept.
pub(crate) const MESSAGES: usize = 64;
const OUTCOMES: usize = 16;

/// The maximum number of kept events in a section. The latest stay.
const MAX_KEPT_MARKS: usize = 48;

/// A cast has so many other events that are not routine, from among the first `MAX_SEARCHED_EVENTS` of its section.
const MAX_EXTRA_EVENTS: usize = 32;
const MAX_SEARCHED_EVENTS: usize = 300;

pub(crate) const NEVER: Key = Key::end_of(Ns::NEVER);

/// The events and messages to draw for the time span that begins after `after` and ends at `end`.
#[derive(Clone, Debug)]
pub(crate) struct Cast {
    after: Key,
    end: Key,
    pub events: Map<Key, EventId>,
    /// The events that always have a dot: faults, and the reader's own calls, notes and edits.
    pub kept: Set<EventId>,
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
    /// The messages of its all-to-all phases.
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
        let mut cast =
            Cast { after, end, events: Map::new(), kept: Set::new(), strong: Set::new(), meshed: Set::new() };
        for &(_, id) in story.faults(end).iter().rev().take(MAX_KEPT_MARKS) {
            cast.keep(trace, id);
        }

        for id in own_calls(trace, end) {
            cast.keep(trace, id);
            sent(trace, id).for_each(|message| cast.add_strong(trace, message));
        }
        for entry in &session.scenario().script {
            match entry.action.target() {
                // A move that limits whom a node reaches also drops later heartbeats. Do not draw those as edits.
                Target::Message(id)
                    if ink.has(Ink::MOVE_TITLES) && session.message(id).is_some_and(|it| it.routine) => {}
                Target::Timer(id) if ink.has(Ink::MOVE_TITLES) => {
                    let Some(timer) = trace.timer(id).filter(|it| it.fired) else { continue };
                    let event = EventId { node: id.node, index: timer.over };
                    cast.keep(trace, event);
                    sent(trace, event).for_each(|message| cast.add_strong(trace, message));
                }
                Target::Message(id) | Target::Copy(id) => {
                    cast.strong.insert(id);
                    ends(trace, id).for_each(|event| cast.keep(trace, event));
                }
                Target::Remark(id) | Target::Activation(id) => cast.keep(trace, id),
                Target::Timer(id) => {
                    let end = trace.timer(id).map(|timer| EventId { node: id.node, index: timer.over });
                    let early = end.filter(|&end| earliness(session, end).is_some());
                    early.into_iter().for_each(|end| cast.keep(trace, end));
                }
                _ => {}
            }
        }

        let too_old = cast.events.keys().nth_back(MAX_KEPT_MARKS).copied();
        cast.events.retain(|&at, _| Some(at) > too_old);
        cast.kept = cast.kept.iter().copied().filter(|&id| Some(key_of(trace, id)) > too_old).collect();

        let is_unfolded = |&id: &MsgId| handler(trace, id, NEVER).is_none_or(|it| unfolded.contains(&it));
        for &id in unfolded.iter().take(2 * MESSAGES) {
            cast.keep(trace, id);
            cast.strong.extend(sent(trace, id).take(MESSAGES).filter(is_unfolded));
            cast.strong.extend(trace.received_at(id).filter(|message| message.is_copy()));
        }
        cast
    }

    /// Adds the marks of an episode, which may end in another section.
    pub fn add_episode(&mut self, trace: &Trace, episode: Episode<'_>, thread: &Thread) {
        let outcomes = episode.events().skip(episode.events().count().saturating_sub(OUTCOMES));
        outcomes.chain([episode.event()]).for_each(|id| self.add(trace, id));
        thread.strong.iter().for_each(|&id| self.add_strong(trace, id));
        self.meshed.extend(thread.meshed.iter().copied());
        thread.faint.iter().for_each(|&id| self.add_message(trace, id));
    }

    /// Adds the events at both ends of a timer's bar, and the message whose handler set the timer.
    pub fn add_wait(&mut self, trace: &Trace, wait: &Wait) {
        [wait.set, wait.end].into_iter().for_each(|id| self.add(trace, id));
        trace.received_at(wait.set).for_each(|id| self.add_strong(trace, id));
    }

    /// Adds the other events that are not routine.
    ///
    /// Also makes a non-routine message strong if no strong message has its kind yet. `rank` is that of the section's
    /// episode. For a set-up or background episode, only the messages of the script's own calls can become strong.
    pub fn add_extras(&mut self, session: &dyn Session, story: &Story, rank: Option<Rank>) {
        let trace = session.trace();
        let is_extra = |&id: &EventId| {
            trace.event(id).is_some_and(|event| {
                event.kind.is_activation()
                    && (event.kind != EventKind::Boot || !trace.sends(id).is_empty())
                    && !self.events.contains_key(&event.key)
                    && !story.is_routine(session, id)
            })
        };
        let own = events_between(trace, self.after, self.end).iter().take(MAX_SEARCHED_EVENTS);
        let mut extras: Vec<EventId> = own.copied().filter(is_extra).take(MAX_EXTRA_EVENTS).collect();
        // Also look past the section's end: a routine step in this section may send a message whose receipt in the next
        // section is not routine.
        extras.extend(
            events_between(trace, self.end, NEVER).iter().take(MAX_EXTRA_EVENTS).copied().filter(is_extra),
        );

        for id in extras {
            self.add(trace, id);
            trace.received_at(id).for_each(|message| self.add_message(trace, message));
        }

        let kind = |&id: &MsgId| session.message(id).filter(|it| !it.routine).map(|it| it.kind);
        let told: Set<&str> = self.strong.iter().filter(|_| rank.is_some()).filter_map(kind).collect();
        let calls: Vec<EventId> = own_calls(trace, self.end).collect();
        for &id in self.events.values() {
            if rank.is_none_or(|rank| rank > Rank::Background)
                || calls.iter().any(|&call| story.are_of_one_wave(call, id))
            {
                let messages = trace.received_at(id).chain(sent(trace, id).take(MESSAGES));
                self.strong.extend(messages.filter(|id| kind(id).is_some_and(|kind| !told.contains(kind))));
            }
        }
    }

    fn add(&mut self, trace: &Trace, id: EventId) {
        let at = key_of(trace, id);
        if self.after < at && at <= self.end {
            self.events.insert(at, id);
        }
    }

    fn keep(&mut self, trace: &Trace, id: EventId) {
        self.add(trace, id);
        self.kept.insert(id);
    }

    fn add_message(&mut self, trace: &Trace, id: MsgId) {
        ends(trace, id).for_each(|event| self.add(trace, event));
    }

    fn add_strong(&mut self, trace: &Trace, id: MsgId) {
        self.strong.insert(id);
        self.add_message(trace, id);
    }
}

/// The events that send and handle a message.
fn ends(trace: &Trace, id: MsgId) -> impl Iterator<Item = EventId> + use<> {
    trace.sender(id).into_iter().chain(handler(trace, id, NEVER))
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
