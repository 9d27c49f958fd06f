//! Chooses the events and messages of an excerpt. With an event comes the message that caused it.

use lightcone_sim::Session;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::story::{Episode, Story};
use lightcone_sim::trace::{EventKind, Trace};

use super::{Mesh, Span, Wanted};
use crate::base::ink::Ink;
use crate::base::view::View;
use crate::content::background::broadcast;
use crate::content::borders::{after_outcome, end_of_move, timeouts};
use crate::content::cast::{Cast, MESSAGES, NEVER, Thread, events_between, handler, key_of, sent};
use crate::content::focus::Marks;
use crate::content::waits::{Wait, waits};

/// Episodes can overlap in time, so a section looks for its marks in so many episodes before and after its own.
const NEIGHBOURS: usize = 2;
/// The most messages that are drawn in flight at the end of an excerpt.
const MAX_UNFINISHED: usize = 5;
/// The most steps that a section draws besides the marks of its episodes.
const MAX_STEPS: usize = 300;

#[derive(Default)]
pub(super) struct Chosen {
    pub events: Map<Key, EventId>,
    pub messages: Set<MsgId>,
    /// The moments at which links are cut or heal.
    pub link_changes: Vec<Key>,
    pub waits: Vec<Wait>,
    pub meshes: Vec<Mesh>,
    /// The messages of all `meshes`.
    meshed: Set<MsgId>,
}

fn changes_links(kind: EventKind) -> bool {
    matches!(kind, EventKind::Cut | EventKind::Heal)
}

/// Cuts a span at `borders`.
pub(crate) fn sections(span: Span, borders: Vec<Key>) -> impl Iterator<Item = Span> {
    let ends = borders.into_iter().chain([span.end]);
    ends.scan(span.after, |after, end| Some(Span { after: std::mem::replace(after, end), end }))
}

/// The moments within a span at which an episode or a move ends.
pub(crate) fn borders(session: &dyn Session, story: &Story, ink: Ink, span: Span) -> Vec<Key> {
    let Span { after, end } = span;
    let episodes = story.episodes(end);
    let first = episodes.partition_point(|it| it.end() <= after).saturating_sub(1);
    let of_episodes = (first..episodes.len())
        .map(|index| after_outcome(session, story, ink, episodes[index], episodes.get(index + 1).copied()));
    let of_moves = session.trace().move_groups().map(|moves| moves[0].just_before());
    let all: Set<Key> = of_episodes.chain(of_moves).filter(|&at| after < at && at < end).collect();
    all.iter().copied().collect()
}

impl Chosen {
    pub fn of(session: &dyn Session, story: &Story, wanted: Wanted<'_>, spans: &[Span]) -> Chosen {
        let (trace, Wanted { view, ink, subjects, .. }) = (session.trace(), wanted);
        let mut chosen = Chosen::default();
        let Some(last) = spans.last() else { return chosen };
        let episodes = story.episodes(last.end);
        for Span { after, end } in
            spans.iter().flat_map(|&span| sections(span, borders(session, story, ink, span)))
        {
            let own = episodes.partition_point(|it| it.end() <= after)
                ..episodes.partition_point(|it| it.end() <= end);
            let mut cast = Cast::kept(session, story, (&view.unfolded, ink), after, end);
            for &episode in
                episodes.iter().take(own.end + NEIGHBOURS).skip(own.start.saturating_sub(NEIGHBOURS))
            {
                let mut thread = Thread::of(session, episode, ink);
                thread.add_unanswered(session, episode.event());
                cast.add_episode(trace, episode, &thread);
            }
            for wait in episodes[own.clone()].iter().flat_map(|&episode| waits(session, episode)) {
                cast.add_wait(trace, &wait);
                if chosen.waits.iter().all(|known| (known.set, known.end) != (wait.set, wait.end)) {
                    chosen.waits.push(wait);
                }
            }
            cast.add_extras(session, story, episodes[own.clone()].iter().map(|it| it.rank()).max());
            chosen.add_meshes(session, view, &cast);
            chosen.add_section(session, &cast, &episodes[own], end);
            if ink.has(Ink::BACKGROUND) && after >= last.after {
                chosen.add_steps(session, story, Span { after, end });
            }
        }
        for subjects in subjects.iter() {
            let has_dot = |&&id: &&EventId| trace.event(id).is_some_and(|it| !changes_links(it.kind));
            chosen.events.extend(subjects.events.iter().filter(has_dot).map(|&id| (key_of(trace, id), id)));
            chosen.messages.extend(subjects.messages.iter().copied());
        }

        let ends = chosen.waits.iter().flat_map(|wait| [wait.set, wait.end]);
        chosen.events.extend(ends.map(|id| (key_of(trace, id), id)).collect::<Vec<_>>());
        chosen.complete(session, view, spans, last.end);
        chosen.add_folded_senders(trace, spans);
        chosen.thin_unfinished(trace, subjects, last.end);
        chosen
    }

    pub fn has(&self, trace: &Trace, event: EventId) -> bool {
        self.events.contains_key(&key_of(trace, event))
    }

    /// The first drawn event of the chain of messages that leads to `event`, and the length of that chain.
    pub fn origin(&self, trace: &Trace, event: EventId) -> (EventId, usize) {
        let cause =
            |&id: &EventId| trace.sender(trace.received_at(id).next()?).filter(|&it| self.has(trace, it));
        std::iter::successors(Some(event), cause).zip(0..).last().unwrap_or((event, 0))
    }

    fn add_meshes(&mut self, session: &dyn Session, view: &View, cast: &Cast) {
        let trace = session.trace();
        let mut senders = Set::new();
        for &id in cast.meshed.iter() {
            if !self.meshed.contains(&id)
                && trace.sender(id).is_some_and(|event| senders.insert(event))
                && let Some(mesh) = Mesh::around(session, id)
                && mesh.nodes.iter().all(|node| !view.hidden_nodes.contains(node))
            {
                self.meshed.extend(mesh.messages.iter().copied());
                self.meshes.push(mesh);
            }
        }
    }

    fn add_section(&mut self, session: &dyn Session, cast: &Cast, episodes: &[Episode<'_>], end: Key) {
        let trace = session.trace();
        let outcomes: Set<EventId> = episodes.iter().flat_map(|it| it.events().chain([it.event()])).collect();
        let kind = |id: MsgId| Some((session.message(id)?.label, trace.message(id)?.to));
        let replies: Set<_> = cast.strong.iter().filter_map(|&id| kind(id)).collect();

        for (&at, &event) in cast.events.iter() {
            if trace.event(event).is_some_and(|it| changes_links(it.kind)) {
                self.link_changes.push(at);
                continue;
            }
            if cast.kept.contains(&event) || outcomes.contains(&event) {
                self.events.insert(at, event);
            }

            // Without the rest of a broadcast, or the replies that a quorum did not need, nodes would seem left out.
            let is_of_round = |id: MsgId| {
                let is_reply =
                    || handler(trace, id, end).is_some() && kind(id).is_some_and(|it| replies.contains(&it));
                !cast.meshed.contains(&id)
                    && (broadcast(session, id).any(|other| cast.strong.contains(&other)) || is_reply())
            };
            let messages = trace.received_at(event).chain(sent(trace, event).take(MESSAGES));
            self.messages.extend(messages.filter(|&id| cast.strong.contains(&id) || is_of_round(id)));
        }
    }

    /// Adds each event of a section that a reader can step to, with its messages. Leaves out those for which a band or a count
    /// of timeouts stands.
    fn add_steps(&mut self, session: &dyn Session, story: &Story, Span { after, end }: Span) {
        let trace = session.trace();
        let repeats = trace.nodes().iter().flat_map(|node| timeouts(trace, node, after, end).skip(1));
        let repeats: Vec<EventId> = repeats.filter_map(|at| trace.last_event(at)).collect();
        let is_step = |&id: &EventId| {
            let is_silent = |kind| matches!(kind, EventKind::Boot) && trace.sends(id).is_empty();
            trace.event(id).is_some_and(|it| it.kind.is_activation() && !is_silent(it.kind))
                && !story.is_routine(session, id)
                && repeats.iter().all(|&timeout| !story.are_of_one_wave(timeout, id))
        };

        for id in events_between(trace, after, end).iter().copied().filter(is_step).take(MAX_STEPS) {
            let is_news =
                |id: &MsgId| !self.meshed.contains(id) && session.message(*id).is_some_and(|it| !it.routine);
            let messages: Vec<MsgId> = sent(trace, id).take(MESSAGES).filter(is_news).collect();
            if !messages.is_empty() || trace.received_at(id).all(|id| !self.meshed.contains(&id)) {
                self.events.insert(key_of(trace, id), id);
                self.messages.extend(messages);
            }
        }
    }

    /// Adds the events at both ends of each message, and the message that caused each event.
    fn complete(&mut self, session: &dyn Session, view: &View, spans: &[Span], end: Key) {
        let trace = session.trace();
        let is_shown = |event: &EventId| {
            let at = key_of(trace, *event);
            spans.iter().any(|span| span.has(at)) && !view.hidden_nodes.contains(&event.node)
        };
        let has_arrow = |id: &MsgId| {
            let nodes = [Some(id.node), trace.message(*id).map(|it| it.to)];
            trace.replaced_by(*id).is_none()
                && !self.meshed.contains(id)
                && !nodes.into_iter().flatten().any(|node| view.hidden_nodes.contains(&node))
                && session.message(*id).is_some_and(|it| !view.hidden_kinds.contains(it.kind))
        };

        let mut events: Vec<EventId> = std::mem::take(&mut self.events).values().copied().collect();
        let mut messages: Vec<MsgId> = std::mem::take(&mut self.messages).iter().copied().collect();
        while !events.is_empty() || !messages.is_empty() {
            for id in std::mem::take(&mut messages) {
                messages.extend(trace.replaced_by(id));
                let ends = trace.sender(id).into_iter().chain(handler(trace, id, end));
                let ends: Vec<EventId> = ends.filter(is_shown).collect();
                if !ends.is_empty() && has_arrow(&id) && self.messages.insert(id) {
                    events.extend(ends);
                }
            }
            for event in events.drain(..).filter(is_shown) {
                if !self.has(trace, event) {
                    self.events.insert(key_of(trace, event), event);
                    messages.extend(trace.received_at(event));
                }
            }
        }
    }

    /// Adds the sender of each message that crosses the edge of a fold, unless it is late. Its arrow is then whole.
    fn add_folded_senders(&mut self, trace: &Trace, spans: &[Span]) {
        for &id in self.messages.iter() {
            let Some((sender, handler)) = trace.sender(id).zip(handler(trace, id, NEVER)) else { continue };
            let [sent, handled] = [sender, handler].map(|event| key_of(trace, event));
            let next = spans.iter().find(|span| sent <= span.end);
            if next.is_some_and(|span| span.has(handled)) && handled <= end_of_move(trace, sent) {
                self.events.insert(sent, sender);
            }
        }
    }

    /// Leaves out the messages that are still in flight at the end, if they are many. They would bury the last outcome.
    fn thin_unfinished(&mut self, trace: &Trace, subjects: Option<&Marks>, end: Key) {
        let is_unfinished = |&id: &MsgId| {
            let is_free = trace.message(id).is_some_and(|it| !it.is_held() && (!it.by_hand || id.is_copy()));
            let is_subject = subjects.is_some_and(|it| it.messages.contains(&id));
            is_free
                && !is_subject
                && handler(trace, id, NEVER).is_some_and(|event| key_of(trace, event) > end)
        };
        if self.messages.iter().filter(|id| is_unfinished(id)).count() > MAX_UNFINISHED {
            self.messages = self.messages.iter().copied().filter(|id| !is_unfinished(id)).collect();
        }
    }
}
