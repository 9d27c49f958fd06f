//! Feedback on a failed attempt at a task: describes the outcome, then suggests a fix.

use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::find_named;
use lightcone_sim::scenario::Entry;
use lightcone_sim::trace::Cause;
use lightcone_sim::{Ns, ProtocolEntry};

use crate::choosing::continued;
use crate::evidence::Fact;
use crate::judge::{Judge, end};
use crate::lab::Task;
use crate::missing::{clause, count, noun};
use crate::predicate::{Bound, Field, Operation, Predicate, Role};
use crate::runs::Runs;

/// The maximum number of problems reported.
const MAX_REPORTED_PROBLEMS: usize = 2;
const DELETED_ENTRY_FEEDBACK: &str = "You have deleted a fault or a call that belongs to the task. Start again, and reach the goal with it in place.";

impl Judge<'_> {
    /// Returns feedback sentences for the reader. Empty if the run reaches the task's goal. If the reader has left
    /// *Choose the next message* on, the run is judged with that mode switched off after their last entry: see
    /// [`continued`].
    pub fn feedback(&self, task: &Task, registry: &[ProtocolEntry]) -> Vec<String> {
        match continued(self.session.scenario(), self.given).map(|scenario| Runs::new(registry).of(&scenario))
        {
            None => self.feedback_on_whole_run(task, registry),
            Some(Ok(run)) => Judge::new(&*run, self.given).feedback_on_whole_run(task, registry),
            Some(Err(why)) => vec![sentence(&why)],
        }
    }

    fn feedback_on_whole_run(&self, task: &Task, registry: &[ProtocolEntry]) -> Vec<String> {
        let now = end(self.session);
        if self.holds(&task.when, now) {
            return Vec::from_iter(
                self.rests_on_deletion(task, registry).then(|| DELETED_ENTRY_FEEDBACK.to_owned()),
            );
        }
        let is_late = self.is_late(task, registry);
        if let (Some(true), Some(late)) = (is_late, &task.late) {
            return vec![late.clone()];
        }
        if let Some(miss) = task.misses.iter().find(|miss| self.holds(&miss.when, now)) {
            return vec![miss.say.clone()];
        }
        let facts = self.facts(&task.when, now, None);
        let mut happened: Vec<String> = facts.iter().filter_map(|&fact| self.happened(fact)).collect();
        happened.dedup();
        happened.truncate(MAX_REPORTED_PROBLEMS);
        let sentences = match is_late {
            Some(is_late) => {
                let (verdict, when) = if is_late { ("Too late", "earlier") } else { ("Too early", "later") };
                let why = happened.first().map(|happened| format!(": {happened}")).unwrap_or_default();
                vec![format!("{verdict}{why}."), format!("Make the same change {when}.")]
            }
            None => happened.iter().map(|text| sentence(text)).chain(self.advice(&task.when)).collect(),
        };
        sentences.into_iter().map(|text| self.session.scenario().named(text)).collect()
    }

    /// Retries the reader's changes at the solution's times. If they then solve the task, returns whether the reader
    /// was too late (`true`) or too early (`false`). Otherwise returns `None`.
    fn is_late(&self, task: &Task, registry: &[ProtocolEntry]) -> Option<bool> {
        let mut own: Vec<&Entry> = self.added().filter(|entry| !self.is_step(entry)).collect();
        own.sort_by_key(|entry| entry.at);
        let mut solution: Vec<&Entry> = task.solution.iter().collect();
        solution.sort_by_key(|entry| entry.at);
        let (old, new) =
            own.iter().zip(&solution).map(|(own, due)| (own.at, due.at)).find(|(old, new)| old != new)?;
        let mut moved = self.session.scenario().clone();
        for (own, due) in own.iter().zip(&solution) {
            let entry = moved.script.iter_mut().find(|entry| entry.id == own.id)?;
            (entry.at, entry.rank) = (due.at, due.rank);
        }
        let run = Runs::new(registry).of(&moved).ok()?;
        Judge::new(&*run, self.given).holds(&task.when, end(&*run)).then_some(old > new)
    }

    /// Describes a fact in the past tense, with its time and cause.
    fn happened(&self, fact: Fact<'_>) -> Option<String> {
        let since = self.came_about(fact);
        let then = since.map(|(id, key)| self.when(key.at, &self.cause(id))).unwrap_or_default();
        let by = fact.time.map_or_else(|| "in the end".to_owned(), |time| format!("at {time}"));
        let state = |whose: String, value: String| match since {
            Some(_) => format!("{whose} became {value}{then}"),
            None => format!("{whose} was {value} {by}"),
        };
        match fact.predicate {
            Predicate::Role(Role { node: Some(node), .. }) => {
                let status = self.session.trace().status(*node, since.map_or(fact.now, |(_, key)| key));
                Some(status.map_or_else(
                    || format!("{node} was down {by}"),
                    |it| state(node.to_string(), self.session.role_words(it)),
                ))
            }
            Predicate::Field(Field { node, name, .. }) => {
                let view = self.view(*node, since.map_or(fact.now, |(_, key)| key))?;
                let value = view.fields.into_iter().find(|field| field.name == *name)?.value;
                Some(state(
                    format!("{node}'s “{name}”"),
                    if value.is_empty() { "empty".to_owned() } else { format!("“{value}”") },
                ))
            }
            Predicate::Operation(wanted) => self.answered(wanted, fact),
            Predicate::Violated(_) | Predicate::Safe(_) => {
                Some(match (since, self.violations(fact.now).next()) {
                    (Some(_), Some(first)) => {
                        let name = match fact.predicate {
                            Predicate::Violated(name) => {
                                find_named(&self.session.simulation().declared_monitors(), name)
                                    .unwrap_or(name)
                            }
                            _ => first,
                        };
                        format!("the invariant “{name}” broke{then}")
                    }
                    (None, Some(other)) => format!("the invariant “{other}” broke instead"),
                    (_, None) if self.session.simulation().monitors().is_empty() => {
                        "there are no invariants to check".to_owned()
                    }
                    (_, None) => "all invariants held".to_owned(),
                })
            }
            Predicate::Sent(sent) if fact.holds && sent.at_most.is_none() => {
                let id = *self.messages(sent, fact.now).first()?;
                let (message, label) = (self.session.trace().message(id)?, self.session.message(id)?.label);
                Some(format!("{} sent “{label}” to {}{}", id.node, message.to, self.when(message.sent.0, "")))
            }
            Predicate::Measured(measured) => {
                let number = measured.what.of(self.session, fact.now).filter(|number| number.is_finite())?;
                Some(format!("your run came to {} {}", measured.what.in_words(number), measured.what.unit()))
            }
            _ => None,
        }
    }

    fn answered(&self, wanted: &Operation, fact: Fact<'_>) -> Option<String> {
        let mut calls = self.calls(wanted, fact.now);
        if wanted.at_least.max(wanted.at_most).is_some() && !calls.is_empty() {
            return Some(format!("the run had {} of the calls that count", calls.len()));
        }
        if calls.is_empty() {
            calls = self.calls(&wanted.whatever_the_answer(), fact.now);
        }
        let call = calls.last()?;
        let (client, (text, answer)) = (call.id.client, self.session.call_words(call.id)?);
        let returned =
            call.returned.and_then(|index| self.session.trace().event(EventId { node: client, index }));
        Some(match returned.filter(|event| event.key <= fact.now).zip(answer) {
            Some((event, answer)) => {
                format!("{client} got the answer “{answer}” to “{text}”{}", self.when(event.at(), ""))
            }
            None => format!("{client} still waited for an answer to “{text}” at {}", fact.now.at),
        })
    }

    /// Formats a time and its cause as the end of a sentence. If the time precedes the reader's first change, writes
    /// "before your change" instead of the cause, since the reader did not bring the event about.
    fn when(&self, at: Ns, cause: &str) -> String {
        let is_earlier = self.edit_times().is_some_and(|(first, _)| at < first);
        format!(" at {at}{}", if is_earlier { ", before your change" } else { cause })
    }

    /// The message that caused an event, as the end of a sentence.
    fn cause(&self, id: EventId) -> String {
        let Some(Cause::Message(message)) = self.session.trace().event(id).map(|event| event.cause) else {
            return String::new();
        };
        let label = self.session.message(message).map(|view| view.label).unwrap_or_default();
        format!(", when {}'s “{label}” arrived", message.node)
    }

    /// Returns advice for the reader: first on their own changes, then on the run.
    fn advice(&self, goal: &Predicate) -> Vec<String> {
        let (mut orders, mut goals) = (Vec::new(), Vec::new());
        for part in self.missing_parts(goal, end(self.session)) {
            match part.predicate {
                Predicate::Added(bound) => {
                    let (allowed, is_one) = count(*bound, !part.holds);
                    let made = self.changes();
                    orders.push(format!(
                        "Make {allowed} change{}. You made {made}.",
                        if is_one { "" } else { "s" }
                    ));
                }
                Predicate::Done(done)
                    if (Bound { at_least: done.at_least, at_most: done.at_most }) == Bound::default() =>
                {
                    let at = done.node.map(|node| format!(" at {node}")).unwrap_or_default();
                    let with = if part.holds { "without" } else { "with" };
                    orders.push(format!("Do it {with} “{}”{at}.", noun(&done.what)));
                }
                Predicate::Ever(goal) if !part.holds && part.time.is_none() => {
                    goals.push(format!("{} at some moment", clause(self.session, goal, true)));
                }
                _ => {
                    let by = part.time.filter(|_| !matches!(part.predicate, Predicate::Done(_)));
                    let by = by.map(|time| format!(" at {time}")).unwrap_or_default();
                    goals.push(format!("{}{by}", clause(self.session, part.predicate, !part.holds)));
                }
            }
        }
        orders
            .extend((!goals.is_empty()).then(|| format!("Change the run so that {}.", goals.join(", and "))));
        orders
    }
}

fn sentence(clause: &str) -> String {
    let is_client = clause.chars().nth(1).is_some_and(|second| second.is_ascii_digit());
    let mut letters = clause.chars();
    let first = letters.next().map(|first| if is_client { first } else { first.to_ascii_uppercase() });
    first.into_iter().chain(letters).chain(['.']).collect()
}
