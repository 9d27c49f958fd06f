//! Chooses a focus when no subjects are given: all non-routine activity in the time span, or if that is too much, the
//! last notable events and their causes.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::sorted::{self, Map, Set};
use lightcone_sim::trace::EventKind;
use lightcone_sim::{Action, Ns};

use crate::content::focus::MOST_GROUPS;
use crate::content::focus::causes::ends;
use crate::content::focus::phases::{Phase, phases};
use crate::content::focus::search::Search;

/// Earlier notable events are added until this many message groups are in focus.
const ENOUGH_MESSAGE_GROUPS: usize = 6;

struct Choice {
    phases: Vec<Phase>,
    /// Each message's index into `phases`.
    place: Map<MsgId, usize>,
    chosen: Set<usize>,
}

impl Search<'_> {
    fn news(&self) -> Vec<MsgId> {
        self.messages().map(|(id, _)| id).filter(|&id| !self.is_routine(id)).collect()
    }

    /// The notable events of the span, such as faults, role changes, calls, returns and violations.
    fn notable_events(&self) -> Vec<EventId> {
        let mut told: Set<EventId> =
            self.trace.violations().iter().map(|violation| violation.event).collect();
        told.extend(
            self.ops().iter().map(ends).flat_map(|(called, returned)| returned.into_iter().chain([called])),
        );
        self.events(|id, event| {
            let is_plain = matches!(event.kind, EventKind::Local | EventKind::Written);
            is_plain || !event.kind.is_activation() || told.contains(&id) || self.changes_role(id)
        })
    }

    pub fn add_all(&mut self) {
        self.news().into_iter().for_each(|id| self.add_message(id));
        for id in self.notable_events() {
            self.add_event(id);
            // Include even a heartbeat if it caused a notable event, such as a role change.
            if self.time(id) > self.from {
                self.trace.received_at(id).for_each(|id| self.add_message(id));
            }
        }
        self.marks.ops.extend(self.ops().iter().map(|op| op.id));
        for entry in &self.session.scenario().script {
            self.add_entry(entry);
        }
    }

    pub fn add_highlight(&mut self) {
        let mut news = phases(self.session, self.news().into_iter());
        if news.len() <= MOST_GROUPS {
            self.add_all();
            if self.span.is_some()
                && phases(self.session, self.marks.messages.iter().copied()).len() <= MOST_GROUPS
            {
                return;
            }
            (self.marks, self.span) = Default::default();
        }
        if news.is_empty() {
            news = phases(self.session, self.messages().map(|(id, _)| id));
        }
        let places = news.iter().enumerate();
        let place =
            places.flat_map(|(place, phase)| phase.messages.iter().map(move |&id| (id, place))).collect();
        let mut choice = Choice { phases: news, place, chosen: Set::new() };
        if let Some(broken) =
            self.trace.violations().iter().find(|broken| self.holds(self.time(broken.event)))
        {
            for &event in [&broken.event].into_iter().chain(broken.evidence.iter().rev().take(3)) {
                self.add_causes(&mut choice, event, 3);
            }
        }
        for event in self.candidates(&choice) {
            if choice.chosen.len() >= ENOUGH_MESSAGE_GROUPS {
                break;
            }
            self.add_causes(&mut choice, event, MOST_GROUPS - 2);
        }
        self.add_surroundings();
    }

    /// Candidates for the focus: the notable events during the last message groups, then the events that sent those
    /// groups. Both lists are latest first.
    fn candidates(&self, choice: &Choice) -> Vec<EventId> {
        let recent = &choice.phases[choice.phases.len().saturating_sub(MOST_GROUPS)..];
        let sender = |phase: &Phase| self.trace.sender(*phase.messages.first()?);
        let since = recent.first().and_then(sender).map_or(self.from, |id| self.time(id));
        let notable = self.notable_events().into_iter().rev().take_while(|&id| self.time(id) >= since);
        let mut candidates: Vec<EventId> = notable.take(MOST_GROUPS).collect();
        candidates.extend(recent.iter().rev().filter_map(sender));
        if candidates.is_empty() {
            candidates.extend(self.trace.last_event(Key::end_of(self.to)));
        }
        candidates
    }

    /// Adds an event, the messages that it sends, and up to `most` messages that led to it. For each message, the rest
    /// of its group is added too.
    fn add_causes(&mut self, choice: &mut Choice, event: EventId, most: usize) {
        self.add_event(event);
        let chain = self.chain(event, self.from + Ns(1));
        let sent = self.trace.sends(event).map(|seq| MsgId::new(event.node, seq));
        let sent: Vec<MsgId> = sent.filter(|id| choice.place.contains_key(id)).collect();
        for (hop, id) in chain.into_iter().take(most).chain(sent).enumerate() {
            if choice.chosen.len() >= MOST_GROUPS {
                return;
            }
            let place = match choice.place.get(&id) {
                Some(&place) => place,
                // Include a routine message only if the event itself handled it.
                None if hop == 0 => {
                    choice.phases.extend(phases(self.session, [id].into_iter()));
                    choice.phases.len().saturating_sub(1)
                }
                None => continue,
            };
            if let Some(phase) = choice.phases.get(place).filter(|_| choice.chosen.insert(place)) {
                phase.messages.iter().for_each(|&id| self.add_message(id));
            }
        }
    }

    /// Adds context: the calls that begin or end in focus, and the script's last two faults in the span.
    fn add_surroundings(&mut self) {
        for op in self.ops() {
            let (called, returned) = ends(&op);
            if returned.into_iter().chain([called]).any(|id| self.marks.events.contains(&id)) {
                self.marks.ops.insert(op.id);
            }
        }
        let script = self.session.scenario().script.iter();
        let mut faults: Vec<_> = script
            .filter(|entry| self.holds(entry.at))
            .filter(|entry| {
                use Action::{Amnesia, Crash, Cut, Heal, Partition, Pause, Recover};
                matches!(
                    entry.action,
                    Crash { .. }
                        | Amnesia { .. }
                        | Recover { .. }
                        | Pause { .. }
                        | Cut { .. }
                        | Heal { .. }
                        | Partition { .. }
                )
            })
            .collect();
        sorted::sort_by_key(&mut faults, |entry| entry.at);
        for entry in faults.into_iter().rev().take(2) {
            self.add_entry(entry);
        }
    }
}
