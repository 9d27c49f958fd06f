//! Finds the event that decides a predicate, and the diagram elements that show it.

use lightcone_sim::Ns;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::{Cause, OpRecord, Trace};

use crate::judge::Judge;
use crate::place::Place;
use crate::predicate::{Field, Operation, Predicate, Role};

/// The maximum number of moments sampled before a binary search. In a short run, every event is sampled.
const SAMPLES: usize = 128;
/// The maximum number of messages shown in a causal chain.
const MAX_CHAIN_MESSAGES: usize = 4;
const MAX_SHOWN_CALLS: usize = 3;
const MAX_SHOWN_MESSAGES: usize = 8;

/// A leaf of a predicate, with its value at `now`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fact<'p> {
    pub predicate: &'p Predicate,
    pub holds: bool,
    pub now: Key,
    /// The time of the enclosing `at` predicate, if any.
    pub time: Option<Ns>,
}

impl Judge<'_> {
    /// The facts that give a predicate its value.
    pub(crate) fn facts<'p>(&self, predicate: &'p Predicate, now: Key, time: Option<Ns>) -> Vec<Fact<'p>> {
        let holds = self.holds(predicate, now);
        let fact = Fact { predicate, holds, now, time };
        match predicate {
            Predicate::All(parts) | Predicate::Any(parts) => {
                let reasons = parts.iter().filter(|part| self.holds(part, now) == holds);
                reasons.flat_map(|part| self.facts(part, now, time)).collect()
            }
            Predicate::Not(part) => self.facts(part, now, time),
            Predicate::At(moment) => self.facts(&moment.that, Key::end_of(moment.time), Some(moment.time)),
            Predicate::Ever(_) | Predicate::Always(_) => match self.witness(predicate, now) {
                Some((part, moment)) => self.facts(part, moment, None),
                None => vec![fact],
            },
            _ => vec![fact],
        }
    }

    /// For an `ever` or `always`, returns the inner predicate and the first moment at which it holds (`ever`) or fails
    /// (`always`).
    fn witness<'p>(&self, predicate: &'p Predicate, now: Key) -> Option<(&'p Predicate, Key)> {
        let (part, wanted) = match predicate {
            Predicate::Ever(part) => (&**part, true),
            Predicate::Always(part) => (&**part, false),
            _ => return None,
        };
        Some((part, self.moments(now).find(|&moment| self.holds(part, moment) == wanted)?))
    }

    /// Returns the event at which a fact took its current value. `None` if it never changed, or no single event decides
    /// it.
    pub(crate) fn since(&self, fact: Fact<'_>) -> Option<(EventId, Key)> {
        use Predicate::{Added, Always, Ever, Measured};
        if matches!(fact.predicate, Ever(_) | Always(_) | Measured(_) | Added(_)) {
            return None;
        }
        let trace = self.session.trace();
        let events = &trace.order()[..trace.count_until(fact.now)];
        let key = |id: EventId| trace.event(id).map_or(Key::START, |event| event.key);
        let differs = |id: &EventId| self.holds(fact.predicate, key(*id)) != fact.holds;
        let stride = events.len().div_ceil(SAMPLES).max(1);
        let before = (0..events.len()).step_by(stride).rev().find(|&index| differs(&events[index]))?;
        let stretch = &events[before..events.len().min(before + stride)];
        let id = *events.get(before + stretch.partition_point(differs))?;
        // Ignore the change from "no state" to a node's initial state at startup.
        (key(id).at > Ns::ZERO || trace.cause(id).is_some()).then(|| (id, key(id)))
    }

    /// Like `since`, but if the fact is false, finds the event that produced the value, role or answer that the run has
    /// instead.
    pub(crate) fn came_about(&self, fact: Fact<'_>) -> Option<(EventId, Key)> {
        match self.instead(fact) {
            Some(actual) => self.since(Fact { predicate: &actual, holds: true, ..fact }),
            None => self.since(fact),
        }
    }

    /// For a false fact, a predicate that describes the run's actual value, role or answer.
    fn instead(&self, fact: Fact<'_>) -> Option<Predicate> {
        Some(match fact.predicate {
            _ if fact.holds => return None,
            Predicate::Field(field) => {
                let actual =
                    self.view(field.node, fact.now)?.fields.into_iter().find(|it| it.name == field.name)?;
                Predicate::Field(Field { is: Some(actual.value), contains: None, ..field.clone() })
            }
            Predicate::Role(role) => {
                let status = self.session.trace().status(role.node?, fact.now)?;
                let is = status.role.to_string();
                Predicate::Role(Role {
                    is,
                    epoch: status.epoch,
                    at_least: None,
                    at_most: None,
                    ..role.clone()
                })
            }
            Predicate::Operation(wanted) if wanted.at_least.or(wanted.at_most).is_none() => {
                let answered = Operation { answered: Some(true), ..wanted.whatever_the_answer() };
                let count = Some(self.calls(&answered, fact.now).len() as u32).filter(|&count| count > 0)?;
                Predicate::Operation(Operation { at_least: Some(count), ..answered })
            }
            _ => return None,
        })
    }

    /// Returns the focus subjects that illustrate a fact within a time range.
    pub(crate) fn evidence(&self, fact: Fact<'_>, (from, to): (Ns, Ns)) -> Vec<String> {
        let trace = self.session.trace();
        let events = |places: &[Place]| places.iter().map(ToString::to_string).collect();
        let named = match fact.predicate {
            Predicate::Violated(name) if fact.holds => vec![format!("violation {name}")],
            Predicate::Safe(safe) if *safe != fact.holds => vec!["violation".to_owned()],
            Predicate::Sent(sent) => {
                let is_within =
                    |id: &_| trace.message(*id).is_some_and(|it| (from..=to).contains(&it.sent.0));
                let messages = self.messages(sent, fact.now).into_iter().filter(is_within);
                return messages.take(MAX_SHOWN_MESSAGES).map(|id| id.to_string()).collect();
            }
            Predicate::Operation(wanted) => return self.calls_shown(wanted, fact.now, (from, to)),
            Predicate::HappensBefore(claim) => return events(&[claim.first, claim.then]),
            Predicate::Concurrent(places) => return events(places),
            Predicate::ConsistentCut(claim) => return events(&claim.last),
            Predicate::Lamport(claim) => {
                events(&Vec::from_iter(claim.less_than.into_iter().chain([claim.event])))
            }
            _ => Vec::new(),
        };
        let decisive = self.since(fact).filter(|(_, key)| (from..=to).contains(&key.at));
        named
            .into_iter()
            .chain(decisive.into_iter().flat_map(|(id, _)| with_causes(trace, id, from)))
            .collect()
    }

    /// Returns focus subjects for the matching calls. If none match, ignores the conditions on the answer.
    fn calls_shown(&self, wanted: &Operation, now: Key, (from, to): (Ns, Ns)) -> Vec<String> {
        let trace = self.session.trace();
        let event = |op: &OpRecord, index| EventId { node: op.id.client, index };
        let at = |op: &OpRecord, index| trace.event(event(op, index)).map_or(Ns::ZERO, |event| event.at());
        let is_within =
            |op: &&OpRecord| at(op, op.invoked) <= to && op.returned.is_none_or(|end| at(op, end) >= from);
        let text = |op: &OpRecord| self.session.op(op.id).map(|(text, _)| text).unwrap_or_default();
        let texts: Vec<String> = trace.ops().filter(is_within).map(text).collect();
        let mut calls = self.calls(wanted, now);
        if calls.is_empty() {
            calls = self.calls(&wanted.whatever_the_answer(), now);
        }
        calls.sort_by_key(|op| std::cmp::Reverse(at(op, op.invoked)));
        let subjects = |op: &OpRecord| match op.returned {
            // The call's text is ambiguous, so select its events instead.
            Some(end) if texts.iter().filter(|other| other.starts_with(&text(op))).count() > 1 => {
                let path = with_causes(trace, event(op, end), from.max(at(op, op.invoked)));
                path.into_iter().chain([event(op, op.invoked).to_string()]).collect()
            }
            _ => vec![format!("call {}", text(op))],
        };
        calls.into_iter().filter(is_within).take(MAX_SHOWN_CALLS).flat_map(subjects).collect()
    }

    /// Returns a predicate's value at `now` if the run up to `seen` already reveals it.
    ///
    /// The absence of an event reveals nothing: `safe` holds from the start, but is not visible.
    pub(crate) fn visible(&self, predicate: &Predicate, now: Key, seen: Key) -> Option<bool> {
        let holds = self.holds(predicate, now);
        let is_visible = match predicate {
            _ if now <= seen && self.facts(predicate, now, None).iter().all(|fact| fact.now <= seen) => true,
            Predicate::All(parts) | Predicate::Any(parts) => {
                let mut values = parts.iter().map(|part| self.visible(part, now, seen));
                let needs_all = matches!(predicate, Predicate::All(_)) == holds;
                if needs_all {
                    values.all(|value| value.is_some())
                } else {
                    values.any(|value| value == Some(holds))
                }
            }
            Predicate::Not(part) => self.visible(part, now, seen).is_some(),
            Predicate::At(moment) => self.visible(&moment.that, Key::end_of(moment.time), seen).is_some(),
            Predicate::Ever(_) | Predicate::Always(_) => self.witness(predicate, seen).is_some(),
            _ => self.is_settled(Fact { predicate, holds, now, time: None }, seen),
        };
        is_visible.then_some(holds)
    }

    fn is_settled(&self, fact: Fact<'_>, seen: Key) -> bool {
        let since = self.since(fact).map(|(_, key)| key);
        let has_come_about = since.is_some_and(|key| key <= seen);
        let scenario = self.session.scenario();
        match fact.predicate {
            Predicate::Operation(wanted) => {
                let calls = self.calls(&wanted.whatever_the_answer(), fact.now).len();
                let answered = Operation { answered: Some(true), ..wanted.whatever_the_answer() };
                let are_all_over = calls > 0 && self.calls(&answered, seen).len() == calls;
                are_all_over
                    || (has_come_about
                        && wanted.answered != Some(false)
                        && fact.holds == wanted.at_most.is_none())
            }
            Predicate::Sent(sent) => has_come_about && fact.holds == sent.at_most.is_none(),
            Predicate::Judged(judged) => has_come_about && judged.is != fact.holds,
            // A later fault could change a node's state again.
            Predicate::Role(_)
            | Predicate::Condition(_)
            | Predicate::Field(_)
            | Predicate::Log(_)
            | Predicate::Copies(_) => {
                let is_later = |at: Ns| since.is_some_and(|key| at > key.at);
                has_come_about
                    && scenario.faults.is_empty()
                    && !scenario.script.iter().any(|entry| is_later(entry.at))
            }
            _ => has_come_about,
        }
    }
}

impl Operation {
    pub(crate) fn whatever_the_answer(&self) -> Operation {
        Operation {
            answered: None,
            answer: None,
            within: None,
            answered_by: None,
            misses: None,
            ..self.clone()
        }
    }
}

/// Returns focus subjects for an event and the last few messages that led to it, sent at `from` or later.
pub(crate) fn with_causes(trace: &Trace, event: EventId, from: Ns) -> Vec<String> {
    let message = |id: EventId| match trace.event(id)?.cause {
        Cause::Message(message) => {
            Some(message).filter(|&id| trace.message(id).is_some_and(|it| it.sent.0 >= from))
        }
        _ => None,
    };
    let chain = std::iter::successors(message(event), |&later| message(trace.sender(later)?));
    std::iter::once(event.to_string())
        .chain(chain.take(MAX_CHAIN_MESSAGES).map(|id| id.to_string()))
        .collect()
}
