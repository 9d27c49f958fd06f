//! Finds the occurrences of a `Motif`.
//!
//! Each message of the run is tried as the pattern's first message. Every other item neighbours a matched one and so
//! has few candidates. The running time grows with the number of messages.

use lightcone_sim::ids::EventId;
use lightcone_sim::trace::Trace;

use crate::content::search::motif::Motif;

/// The maximum number of candidates to try for one choice of the pattern's first message. Only events with dozens of
/// messages need more.
const MAX_TRIES: u32 = 2_000;

/// The send and receive events of a message. For a local event, both are that event.
type Ends = (EventId, EventId);

struct Graph {
    by_sender: Vec<Ends>,
    by_receiver: Vec<Ends>,
    /// The events that send or receive, sorted.
    talkers: Vec<EventId>,
    /// All events, sorted.
    events: Vec<EventId>,
}

impl Graph {
    fn new(trace: &Trace, events: &[EventId]) -> Graph {
        let mut events = events.to_vec();
        events.sort();
        let incoming =
            |&to: &EventId| trace.received_at(to).filter_map(move |id| Some((trace.sender(id)?, to)));
        let by_receiver: Vec<Ends> =
            events.iter().flat_map(incoming).filter(|(from, to)| from != to).collect();
        let mut by_sender = by_receiver.clone();
        by_sender.sort();
        let mut talkers: Vec<EventId> = by_sender.iter().flat_map(|&(from, to)| [from, to]).collect();
        talkers.sort();
        talkers.dedup();
        Graph { by_sender, by_receiver, talkers, events }
    }

    /// The messages that an event sends, or those that it receives.
    fn messages(&self, event: EventId, sends: bool) -> &[Ends] {
        let all = if sends { &self.by_sender } else { &self.by_receiver };
        let own = |ends: &Ends| if sends { ends.0 } else { ends.1 };
        &all[all.partition_point(|ends| own(ends) < event)..all.partition_point(|ends| own(ends) <= event)]
    }

    /// The host's next (if `forward`) or previous event that sends or receives a message.
    fn next_with_message(&self, event: EventId, forward: bool) -> Option<EventId> {
        let index = match forward {
            true => self.talkers.partition_point(|&other| other <= event),
            false => self.talkers.partition_point(|&other| other < event).checked_sub(1)?,
        };
        self.talkers.get(index).copied().filter(|other| other.node == event.node)
    }

    fn is_local(&self, event: EventId) -> bool {
        self.events.binary_search(&event).is_ok() && self.talkers.binary_search(&event).is_err()
    }
}

struct Matcher<'a> {
    graph: &'a Graph,
    motif: &'a Motif,
    plan: Vec<usize>,
    /// The events matched to each item of the motif so far.
    placed: Vec<Option<Ends>>,
    /// The messages and local events used by earlier occurrences. `taken[i]` lists the receive events of the used
    /// messages that `graph.events[i]` sent.
    taken: Vec<Vec<EventId>>,
    tries: u32,
}

impl Matcher<'_> {
    /// The event matched to `item` on `lane`, if any.
    fn event(&self, item: usize, lane: usize) -> Option<EventId> {
        self.placed[item].map(|(from, to)| if self.motif.0[item].from == lane { from } else { to })
    }

    /// Tries to match step `step` of the plan to `ends`, and the later steps recursively. Backtracks and returns false
    /// on failure.
    fn place(&mut self, step: usize, ends: Ends) -> bool {
        let item = self.plan[step];
        self.tries += 1;
        if self.tries > MAX_TRIES || self.placed.contains(&Some(ends)) || self.is_taken(ends) {
            return false;
        }
        self.placed[item] = Some(ends);
        let is_found =
            self.fits(item)
                && self.plan.get(step + 1).copied().is_none_or(|next| {
                    self.candidates(next).into_iter().any(|ends| self.place(step + 1, ends))
                });
        if !is_found {
            self.placed[item] = None;
        }
        is_found
    }

    fn is_taken(&self, (from, to): Ends) -> bool {
        self.graph.events.binary_search(&from).is_ok_and(|index| self.taken[index].contains(&to))
    }

    /// The possible matches for `item`, given an already matched neighbour.
    fn candidates(&self, item: usize) -> Vec<Ends> {
        let own = self.motif.0[item];
        let neighbour = [own.from, own.to].into_iter().find_map(|lane| {
            let mut others = self.motif.neighbours(item, lane);
            others.find_map(|other| Some((lane, self.event(other, lane)?, other < item)))
        });
        let Some((lane, event, forward)) = neighbour else { return Vec::new() };
        if own.is_local() {
            let next = EventId { index: if forward { event.index + 1 } else { event.index - 1 }, ..event };
            return self.graph.is_local(next).then_some((next, next)).into_iter().collect();
        }
        let events = [Some(event), self.graph.next_with_message(event, forward)].into_iter().flatten();
        events.flat_map(|event| self.graph.messages(event, own.from == lane)).copied().collect()
    }

    /// Whether a matched item is consistent with the others: lanes and hosts correspond one to one, and neighbours are
    /// in order.
    fn fits(&self, item: usize) -> bool {
        let own = self.motif.0[item];
        [own.from, own.to].into_iter().all(|lane| {
            let host = self.event(item, lane).map(|event| event.node);
            let agrees = |other: usize, its: usize| {
                self.event(other, its).is_none_or(|event| (its == lane) == (Some(event.node) == host))
            };
            self.motif
                .0
                .iter()
                .enumerate()
                .all(|(other, its)| agrees(other, its.from) && agrees(other, its.to))
                && self
                    .motif
                    .neighbours(item, lane)
                    .all(|other| self.follows(lane, item.min(other), item.max(other)))
        })
    }

    /// Whether the second item follows the first on a lane, with no other message between them.
    fn follows(&self, lane: usize, first: usize, second: usize) -> bool {
        let (Some(one), Some(other)) = (self.event(first, lane), self.event(second, lane)) else {
            return true;
        };
        if one == other {
            // Within one event, receives come before sends.
            return self.motif.0[first].to == lane || self.motif.0[second].from == lane;
        }
        one < other && self.graph.next_with_message(one, true).is_none_or(|next| next >= other)
    }
}

/// The events of each occurrence that `is_wanted` accepts. Two occurrences share no message and no local event.
pub(super) fn occurrences(
    trace: &Trace,
    events: &[EventId],
    motif: &Motif,
    is_wanted: &dyn Fn(&[EventId]) -> bool,
) -> Vec<Vec<EventId>> {
    let graph = Graph::new(trace, events);
    let mut starts = graph.by_sender.clone();
    if motif.0.iter().all(|item| item.is_local()) {
        starts = graph
            .events
            .iter()
            .filter(|&&event| graph.is_local(event))
            .map(|&event| (event, event))
            .collect();
    }
    starts.sort_by_key(|&(from, _)| trace.event(from).map(|event| event.key));
    let (placed, taken) = (vec![None; motif.0.len()], vec![Vec::new(); events.len()]);
    let mut matcher = Matcher { graph: &graph, motif, plan: motif.plan(), placed, taken, tries: 0 };
    let mut found = Vec::new();
    for start in starts {
        matcher.tries = 0;
        if !matcher.place(0, start) {
            continue;
        }
        let all: Vec<Ends> = matcher.placed.iter_mut().filter_map(Option::take).collect();
        let own: Vec<EventId> = all.iter().flat_map(|&(from, to)| [from, to]).collect();
        if is_wanted(&own) {
            for (from, to) in all {
                if let Ok(index) = graph.events.binary_search(&from) {
                    matcher.taken[index].push(to);
                }
            }
            found.push(own);
        }
    }
    found
}
