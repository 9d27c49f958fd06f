//! Explains in a sentence why no valid order exists.

use serde_json::Value;

use super::constraints::{Link, Reason};
use super::evidence::Smallest;
use super::search::Call;
use crate::history::{History, OpStatus, Operation};
use crate::model::Model;
use crate::value::Notation;
use crate::verdict::{Edge, Evidence, Relation};

/// The maximum number of operations listed in one sentence.
const MAX_LISTED_OPERATIONS: usize = 8;

pub(super) fn explain(history: &History, calls: &[Call], smallest: &Smallest, model: Model) -> Evidence {
    let place = |at: u32| calls[at as usize].operation;
    let operations: Vec<u32> = smallest.left.iter().map(|&at| place(at)).collect();
    let story = Narrator {
        history,
        notation: Notation::of(history),
        witnesses: operations.iter().map(|&at| &history.operations[at as usize]).collect(),
        is_real: model == Model::Linearizable,
    };
    let phenomenon = story.impossible_read().or_else(|| story.old_read()).or_else(|| story.same_change());
    let phenomenon = phenomenon.or_else(|| story.two_texts()).or_else(|| story.holders());
    let (anomaly, text) = phenomenon.unzip();
    let text = story.wrong_cas().or(text).unwrap_or_else(|| story.lead().unwrap_or_default() + &story.all());
    let edge = |link: &Link| {
        let operation = |at: u32| &history.operations[place(at) as usize];
        let read = match link.why {
            Reason::Overwrote(read) => Some(operation(read as u32)),
            _ => None,
        };
        let (relation, text) = story.edge(operation(link.from), operation(link.to), link.why, read);
        let key = operation(link.to).key.clone().filter(|_| link.why != Reason::Ended);
        Edge { from: place(link.from), to: place(link.to), relation, key, text }
    };
    Evidence { anomaly, text, operations, cycle: smallest.cycle.iter().map(edge).collect() }
}

/// An anomaly's name, and the sentence that describes it.
type Phenomenon = (&'static str, String);

struct Narrator<'a> {
    history: &'a History,
    notation: Notation,
    witnesses: Vec<&'a Operation>,
    /// Whether the order must respect real time (linearizability), rather than only each client's own order.
    is_real: bool,
}

fn is_read(operation: &Operation) -> bool {
    matches!(&*operation.f, "read" | "get") && operation.outcome == OpStatus::Ok && !operation.told.is_array()
}

fn written(operation: &Operation) -> Option<&Value> {
    match &*operation.f {
        "write" | "put" => Some(&operation.asked),
        "cas" => operation.asked.get(1),
        _ => None,
    }
}

/// The value of a register right after an operation, if the operation shows it.
fn value_after(operation: &Operation) -> Option<&Value> {
    if is_read(operation) {
        Some(&operation.told)
    } else {
        written(operation).filter(|_| operation.outcome == OpStatus::Ok)
    }
}

/// Returns the object's name for use in a sentence. A numeric key becomes `key 3`, so that it is not mistaken for a
/// value.
fn object(operation: &Operation) -> String {
    match operation.key.as_deref() {
        Some(key) if key.parse::<i64>().is_ok() => format!("key {key}"),
        key => key.unwrap_or("it").to_owned(),
    }
}

impl Narrator<'_> {
    fn shown(&self, value: &Value) -> String {
        let text = self.notation.show(value);
        match text.char_indices().nth(40) {
            Some((end, _)) => format!("{}…", &text[..end]),
            None if text.is_empty() => "nothing".to_owned(),
            None => text,
        }
    }

    /// Formats a read's result with the object's name: `x = 1`.
    fn found(&self, read: &Operation) -> String {
        match (read.key.as_ref().map(|_| object(read)), &read.told) {
            (Some(key), Value::Null) => format!("nothing in {key}"),
            (Some(key), result) => format!("{key} = {}", self.shown(result)),
            (None, Value::Null) => "nothing".to_owned(),
            (None, result) => self.shown(result),
        }
    }

    /// Whether the model requires `one` to precede `other`, by real time or by the order within one client.
    fn is_before(&self, one: &Operation, other: &Operation) -> bool {
        one.is_before(other) && (self.is_real || one.process == other.process)
    }

    /// The operations that may have written the value read.
    fn writers<'s>(&'s self, read: &'s Operation) -> impl Iterator<Item = &'s Operation> {
        let wrote = |&operation: &&Operation| {
            operation.key == read.key && written(operation).is_some_and(|value| *value == read.told)
        };
        self.history.operations.iter().filter(wrote)
    }

    fn was_appended_to(&self, read: &Operation) -> bool {
        self.history.operations.iter().any(|one| one.f == "append" && one.key == read.key)
    }

    /// Describes a single read that is invalid regardless of the other results.
    fn impossible_read(&self) -> Option<Phenomenon> {
        let [read] = self.witnesses[..] else { return None };
        if !is_read(read) {
            return None;
        }
        let (client, found) = (self.history.client(read), self.found(read));
        let has_failed = |write: &Operation| write.outcome == OpStatus::Fail;
        Some(if self.was_appended_to(read) {
            (
                "unwritten-read",
                format!("{client} read {found}, and nothing that was written can have given that."),
            )
        } else if self.writers(read).any(|write| has_failed(write) && !read.is_before(write)) {
            ("aborted-read", format!("{client} read {found}, but the write of that had failed."))
        } else if !self.writers(read).all(has_failed) {
            ("future-read", format!("{client} read {found} before anybody had begun to write that."))
        } else if self.writers(read).next().is_some() {
            ("unwritten-read", format!("{client} read {found}, but nobody had written that by then."))
        } else {
            ("unwritten-read", format!("{client} read {found}, but nobody ever wrote that."))
        })
    }

    /// Describes a stale read. Applies if the last of `witnesses` is a read, exactly one of the others wrote or read a
    /// different value, and that operation precedes the read.
    fn old_read(&self) -> Option<Phenomenon> {
        let (&read, others) = self.witnesses.split_last()?;
        let shows_it = |one: &Operation| {
            is_read(one) && one.told == read.told
                || one.outcome == OpStatus::Ok && written(one).is_some_and(|value| *value == read.told)
        };
        let mut differ = others.iter().filter(|one| !shows_it(one));
        let (Some(&newer), None) = (differ.next(), differ.next()) else { return None };
        if !is_read(read) || !self.is_before(newer, read) || others.iter().any(|one| one.key != read.key) {
            return None;
        }
        let (client, object) = (self.history.client(read), object(read));
        let (who, whose) = if newer.process == read.process {
            ("it".into(), "its own".into())
        } else {
            let other = self.history.client(newer);
            (other.clone(), format!("{other}'s"))
        };
        let argument = self.shown(&newer.asked);
        let (name, after) = match &*newer.f {
            "write" | "put" => ("stale-read", format!("{whose} write of {argument} had ended")),
            "append" => ("stale-read", format!("{who} had appended {argument}")),
            "cas" if newer.outcome == OpStatus::Ok => {
                let [from, to] =
                    [0, 1].map(|at| newer.asked.get(at).map(|value| self.shown(value)).unwrap_or_default());
                ("stale-read", format!("{who} had changed {object} from {from} to {to}"))
            }
            "cas" => ("new-old-inversion", format!("{who} had found something else there")),
            _ if is_read(newer) => {
                ("new-old-inversion", format!("{who} had read {} already", self.shown(&newer.told)))
            }
            _ => return None,
        };
        let again = if self.was_appended_to(read) {
            "nothing can have brought that back".to_owned()
        } else if self.writers(read).next().is_some() {
            format!("nobody can have written {} again", self.shown(&read.told))
        } else {
            format!("no write can have restored that initial value of {object}")
        };
        Some((name, format!("{client} read {} after {after}, and {again}.", self.found(read))))
    }

    /// Describes a `cas` that succeeded although an earlier operation had left another value.
    fn wrong_cas(&self) -> Option<String> {
        let [earlier, cas] = self.witnesses[..] else { return None };
        let (value, from, to) = (value_after(earlier)?, cas.asked.get(0)?, value_after(cas)?);
        (self.is_real && cas.f == "cas" && earlier.is_before(cas) && value != from).then(|| {
            let [value, from, to] = [value, from, to].map(|value| self.shown(value));
            format!(
                "{}'s cas from {from} to {to} succeeded, but the value was {value}: {} before the cas began, and nobody \
                 can have written {from} in between.",
                self.history.client(cas),
                self.sentence(earlier)
            )
        })
    }

    /// Returns an opening sentence that names the first impossible reply and the last value known before it. Only for
    /// linearizability violations that involve at least three operations.
    fn lead(&self) -> Option<String> {
        let &last = self.witnesses.iter().max_by_key(|one| one.ended)?;
        if !self.is_real || self.witnesses.len() < 3 {
            return None;
        }
        let earlier = self.history.operations.iter().filter(|one| one.key == last.key && one.is_before(last));
        let latest = earlier.filter(|one| one.outcome == OpStatus::Ok).max_by_key(|one| one.began);
        let needed = if is_read(last) { Some(&last.told) } else { last.asked.get(0) };
        let value = latest.and_then(value_after).filter(|&value| Some(value) != needed);
        let value = value.map(|value| format!(": the last known value was {}", self.shown(value)));
        Some(format!("{}, which is impossible{}. ", self.sentence(last), value.unwrap_or_default()))
    }

    /// Describes two reads of a string whose results conflict: no appends can turn either result into the other.
    fn two_texts(&self) -> Option<Phenomenon> {
        let [one, other] = self.witnesses[..] else { return None };
        (is_read(one) && is_read(other) && one.key == other.key && self.was_appended_to(one)).then(|| {
            let [first, second] =
                [one, other].map(|read| format!("{} read {}", self.history.client(read), self.found(read)));
            let text = format!("{first}, and {second}: neither can have become the other.");
            ("incompatible-order", text)
        })
    }

    /// Describes a lost update: two successful `cas` operations from the same value.
    fn same_change(&self) -> Option<Phenomenon> {
        let changes = |one: &&&Operation| one.f == "cas" && one.outcome == OpStatus::Ok;
        let changed: Vec<&&Operation> = self.witnesses.iter().filter(changes).collect();
        let [one, other] = changed[..] else { return None };
        let from = one.asked.get(0)?;
        let is_same = self.witnesses.len() <= 3 && one.key == other.key && other.asked.get(0) == Some(from);
        is_same.then(|| {
            let (first, second, object) = (self.history.client(one), self.history.client(other), object(one));
            let text = format!(
                "{first} and {second} both changed {object} from {}, and nobody can have changed it back in between: one of the \
                 two changes was lost.",
                self.shown(from)
            );
            ("lost-update", text)
        })
    }

    fn holders(&self) -> Option<Phenomenon> {
        let last = self.witnesses.last()?;
        if self.witnesses.iter().any(|one| one.f != "acquire" || one.key != last.key) {
            return None;
        }
        let object = object(last);
        if let [one, other] = self.witnesses[..] {
            let (first, second) = (self.history.client(one), self.history.client(other));
            let text = format!(
                "{first} and {second} both acquired {object}, and nobody can have released it in between."
            );
            return Some(("two-holders", text));
        }
        let times = self.witnesses.len();
        let text = format!(
            "By then, {object} had been acquired {times} times, and it cannot have been released often enough."
        );
        Some(("two-holders", text))
    }

    /// The fallback description: lists the last `MAX_LISTED_OPERATIONS` witnesses in order.
    fn all(&self) -> String {
        let mut text = String::from("No order explains all that was returned: ");
        let (earlier, named) =
            self.witnesses.split_at(self.witnesses.len().saturating_sub(MAX_LISTED_OPERATIONS));
        if !earlier.is_empty() {
            text += &format!("after {} more, ", earlier.len());
        }
        for (at, &operation) in named.iter().enumerate() {
            let before = at.checked_sub(1).map(|before| named[before]);
            text += match before {
                None => "",
                Some(before) if self.is_before(before, operation) => ", then ",
                Some(_) if self.is_real => ", meanwhile ",
                Some(_) => "; ",
            };
            text += &self.sentence(operation);
        }
        text + "."
    }

    fn edge(
        &self,
        from: &Operation,
        to: &Operation,
        why: Reason,
        read: Option<&Operation>,
    ) -> (Relation, String) {
        let (first, second) = (self.sentence(from), self.sentence(to));
        match why {
            Reason::Ended if from.process == to.process => {
                (Relation::Session, format!("{first}, and then {second}"))
            }
            Reason::Ended => (Relation::RealTime, format!("{first}, and that had ended before {second}")),
            Reason::Read => {
                (Relation::WriteRead, format!("{second}, which {} had written", self.history.client(from)))
            }
            Reason::Overwrote(_) => {
                let reader = read.map(|read| self.history.client(read)).unwrap_or_default();
                (
                    Relation::WriteWrite,
                    format!("{first} before {second}, since {reader} read that after both"),
                )
            }
            Reason::Turn(_) => {
                (Relation::Causal, format!("{first} before {second}: what comes in first comes out first"))
            }
            Reason::Overwritten(_) => (Relation::ReadWrite, format!("{first} before {second}")),
        }
    }

    fn sentence(&self, operation: &Operation) -> String {
        let (client, object) = (self.history.client(operation), object(operation));
        let argument = || self.shown(&operation.asked);
        match (&*operation.f, operation.outcome) {
            ("read" | "get", _) => format!("{client} read {}", self.found(operation)),
            ("write" | "put", _) => format!("{client} wrote {} to {object}", argument()),
            ("append", _) => format!("{client} appended {} to {object}", argument()),
            ("cas", outcome) => {
                let did = if outcome == OpStatus::Ok { "changed" } else { "could not change" };
                let value =
                    |at: usize| operation.asked.get(at).map(|value| self.shown(value)).unwrap_or_default();
                format!("{client} {did} {object} from {} to {}", value(0), value(1))
            }
            ("acquire" | "release", _) => format!("{client} {}d {object}", operation.f),
            (f, _) => {
                let of =
                    if operation.asked.is_null() { String::new() } else { format!(" of {}", argument()) };
                let returned =
                    if operation.told == operation.asked || operation.told.is_null() && !of.is_empty() {
                        String::new()
                    } else {
                        format!(" returned {}", self.found(operation))
                    };
                format!("{client}'s {f}{of}{returned}")
            }
        }
    }
}
