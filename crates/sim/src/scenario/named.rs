//! Script entries that select their timer or message by description instead of by ID.
//!
//! ```json
//! { "at": "100ms", "do": "fire", "timer": { "node": "B", "purpose": "election timeout" } }
//! { "at": "105ms", "do": "drop", "message": { "from": "B", "to": "A", "kind": "RequestVote" } }
//! ```
//!
//! IDs are assigned only during a run. So the entries are resolved in order of time, each by running the scenario with
//! the entries resolved before it.

use serde::Deserialize;
use serde_json::Value;

use crate::ids::excerpt;
use crate::order::Key;
use crate::scenario::entry::{Fields, Read};
use crate::scenario::{Entry, Target, node_names, shorthand};
use crate::session::{Pending, PendingItem, Progress};
use crate::validate::{BadScenario, bad, check_entry, read_draft};
use crate::{Action, NodeId, Ns, ProtocolEntry, Scenario, Session, sorted};

/// The maximum number of entries that select their target by description.
pub const MAX_NAMED: usize = 1_000;
/// The total event budget of the runs that resolve a script.
pub const MAX_EVENTS: u64 = 2_000_000;

/// The entries of a script whose targets have no ids yet.
#[derive(Clone, Debug, Default)]
pub struct NamedEntries {
    pub(crate) entries: Vec<NamedEntry>,
    /// The original JSON, kept if it refers to nodes by name. Such names can be resolved only once the protocol has
    /// supplied them.
    pub(crate) written: Option<Value>,
}

#[derive(Clone, Debug)]
pub(crate) struct NamedEntry {
    /// The entry, with a placeholder as its target.
    pub entry: Entry,
    pub description: Description,
}

/// A timer or a message, as a person describes it.
#[derive(Clone, Debug)]
pub(crate) struct Description {
    /// The timer's node, or the message's sender.
    node: NodeId,
    /// The message's receiver; `None`: it is a timer.
    receiver: Option<NodeId>,
    /// The timer's purpose, or the message's kind; `None`: any.
    label: Option<String>,
    /// Selects the n-th match, counted from 1.
    nth: u32,
}

impl Description {
    /// Takes the description out of an entry that has one, and leaves a placeholder.
    pub fn take(entry: &mut Value) -> Read<Option<Description>> {
        let is_timer = entry.get("timer").is_some();
        let (field, placeholder) = if is_timer { ("timer", "A@1") } else { ("message", "A#1") };
        let Some(Value::Object(object)) = entry.get_mut(field) else { return Ok(None) };
        let mut fields = Fields::new(field.to_owned(), std::mem::take(object));
        entry[field] = placeholder.into();
        let mut node = |name| fields.id(name).and_then(|node| fields.must(name, node));
        let (node, receiver) =
            if is_timer { (node("node")?, None) } else { (node("from")?, Some(node("to")?)) };
        let label = fields.text(if is_timer { "purpose" } else { "kind" })?;
        let nth = fields.whole("nth", 1, u32::MAX.into())?.map_or(1, |nth| nth as u32);
        fields.end().map(|()| Some(Description { node, receiver, label, nth }))
    }

    /// A pending timer's purpose or message's kind; `None` if its nodes do not match the description.
    fn label_of(&self, run: &dyn Session, pending: &Pending) -> Option<String> {
        match (pending.what, self.receiver) {
            (PendingItem::Timer(id), None) if id.node == self.node => Some(pending.label.clone()),
            (PendingItem::Message { id, to }, Some(receiver)) if id.node == self.node && to == receiver => {
                run.message(id).map(|view| view.kind.to_owned())
            }
            _ => None,
        }
    }

    /// The timers or messages pending at `now` that match the description, oldest first. A timer's purpose may be
    /// abbreviated to its first words.
    fn candidates(&self, run: &dyn Session, now: Key) -> Vec<Pending> {
        let wanted = self.label.as_deref().unwrap_or_default().to_ascii_lowercase();
        let labelled = |pending| Some((self.label_of(run, &pending)?.to_ascii_lowercase(), pending));
        let mut all: Vec<(String, Pending)> = run.pending(now).into_iter().filter_map(labelled).collect();
        sorted::sort_by_key(&mut all, |(_, pending)| pending.what);
        let is_exact = self.receiver.is_some() || all.iter().any(|(label, _)| *label == wanted);
        let fits = |label: &str| {
            self.label.is_none() || if is_exact { label == wanted } else { label.starts_with(&wanted) }
        };
        all.into_iter().filter(|(label, _)| fits(label)).map(|(_, pending)| pending).collect()
    }

    fn missing(&self, run: &dyn Session, at: Ns) -> String {
        let label = self.label.as_ref().map_or(String::new(), |label| format!(" `{}`", excerpt(label)));
        let nth = if self.nth > 1 { format!(" number {}", self.nth) } else { String::new() };
        let sentence = match self.receiver {
            None => format!("{} has no timer{label}{nth} at {at}", self.node),
            Some(to) => format!("no message{label}{nth} is on its way from {} to {to} at {at}", self.node),
        };
        let pending = run.pending(Key::end_of(at));
        let labels = pending.iter().filter_map(|pending| self.label_of(run, pending));
        let labels: Vec<String> = labels.take(8).map(|label| format!("`{label}`")).collect();
        match labels.is_empty() {
            true => format!("{sentence}; `lightcone state` lists the timers and messages of a moment"),
            false => format!("{sentence} for this entry; there is {}", labels.join(", ")),
        }
    }
}

impl NamedEntries {
    /// Resolves node names in the script, clocks, links and places, and adds those parts to a
    /// [fitted](crate::protocol::Info::fit) scenario. [`NamedEntries::resolve`] calls this first.
    ///
    /// # Errors
    /// One of these parts is invalid, or a name is unknown.
    pub fn resolve_nodes(&mut self, scenario: &mut Scenario) -> Result<(), BadScenario> {
        let Some(mut written) = self.written.take() else { return Ok(()) };
        node_names::to_ids(&mut written, scenario);
        let bad_ids = node_names::bad_ids(&mut written);

        let (whole, named) = read_draft(written).map_err(|BadScenario(why)| {
            let names: Vec<&str> = scenario.names.values().take(20).map(String::as_str).collect();
            let is_about_name = !names.is_empty() && bad_ids.iter().any(|bad| why.contains(&bad.to_string()));
            BadScenario(if is_about_name {
                format!("{why}, and the names are {}", names.join(", "))
            } else {
                why
            })
        })?;
        (scenario.script, scenario.clocks) = (whole.script, whole.clocks);
        (scenario.network.links, scenario.network.places) = (whole.network.links, whole.network.places);
        *self = named;
        Ok(())
    }

    /// Completes the steps of loading that need the protocol: converts times in parameters to nanoseconds, finds the
    /// described targets, and adds their entries to the script.
    ///
    /// # Errors
    /// The scenario is invalid, a description has no match at its entry's time, or a limit is exceeded.
    pub fn resolve(mut self, scenario: &mut Scenario, protocol: &ProtocolEntry) -> Result<(), BadScenario> {
        self.resolve_nodes(scenario)?;
        shorthand::params_to_ns(scenario, protocol);
        if self.entries.len() > MAX_NAMED {
            return bad(format!("at most {MAX_NAMED} script entries may describe their target; use ids"));
        }
        sorted::sort_by_key(&mut self.entries, |named| (named.entry.at, named.entry.rank));
        let (first, mut budget) = (scenario.script.len(), MAX_EVENTS);
        for named in self.entries {
            check_entry(&named.entry)?;
            let Entry { id, at, .. } = named.entry;
            // Run at least up to the entry's time, even if `--until` has set an earlier end.
            let mut run = (protocol.start)(Scenario { until: scenario.until.max(at), ..scenario.clone() })?;
            if run.run_until(at, budget) == Progress::More {
                if let Some(runaway) = run.simulation().runaway() {
                    return bad(format!("script entry {id}: the run stops before it: {runaway}"));
                }
                return bad(format!(
                    "script entry {id}: finding the described targets takes more than {MAX_EVENTS} events; use ids"
                ));
            }
            budget = budget.saturating_sub(run.trace().order().len() as u64);
            let resolved = named.resolve(run.as_ref(), &scenario.script[first..]);
            scenario.script.push(resolved.map_err(|why| BadScenario(format!("script entry {id}: {why}")))?);
        }
        Ok(())
    }
}

impl NamedEntry {
    /// Returns the entry with its target's ID filled in. Simultaneous entries act in list order.
    fn resolve(&self, run: &dyn Session, earlier: &[Entry]) -> Read<Entry> {
        let Entry { at, rank, .. } = self.entry;
        let same_time: Vec<&Entry> = earlier.iter().filter(|entry| entry.at == at).collect();
        let rank = same_time.iter().map(|entry| entry.rank).fold(rank, u32::max);
        if rank == 0
            && at > Ns::ZERO
            && let Some(target) = self.find(run, Key::end_of(at - Ns(1)), &same_time)
        {
            return self.with(target, 0);
        }
        // The target may have been created at exactly this time: rank the entry after the events there.
        let (now, trace) = (Key::end_of(at), run.trace());
        let target = self.find(run, now, &same_time).ok_or_else(|| self.description.missing(run, at))?;
        let last = trace.last_event(now).and_then(|id| trace.event(id)).filter(|event| event.at() == at);
        self.with(target, last.map_or(rank, |event| rank.max(event.key.rank + 1)))
    }

    /// Finds the target at `now`, skipping targets taken by simultaneous entries of the same kind.
    fn find(&self, run: &dyn Session, now: Key, same_time: &[&Entry]) -> Option<PendingItem> {
        let is_taken = |what: PendingItem| {
            let target = match what {
                PendingItem::Timer(id) => Target::Timer(id),
                PendingItem::Message { id, .. } => Target::Message(id),
            };
            let mut actions = same_time.iter().map(|entry| &entry.action);
            actions.any(|action| action.name() == self.entry.action.name() && action.target() == target)
        };
        let is_held_before = |pending: &Pending| {
            let touches = run.scenario().script.iter().filter(|entry| entry.at <= self.entry.at);
            let PendingItem::Message { id, .. } = pending.what else { return false };
            let last = touches.filter(|entry| entry.action.target() == Target::Message(id));
            let last = last.max_by_key(|entry| (entry.at, entry.rank, entry.id));
            last.is_some_and(|entry| matches!(entry.action, Action::Hold { .. }))
        };
        let suits = |pending: &Pending| match self.entry.action {
            Action::Hold { .. } => !is_held_before(pending),
            Action::Release { .. } => is_held_before(pending),
            _ => true,
        };
        let candidates = self.description.candidates(run, now).into_iter().filter(suits);
        let mut free = candidates.map(|pending| pending.what).filter(|&what| !is_taken(what));
        free.nth(self.description.nth as usize - 1)
    }

    fn with(&self, target: PendingItem, rank: u32) -> Read<Entry> {
        let mut entry = serde_json::to_value(&self.entry).map_err(|error| error.to_string())?;
        match target {
            PendingItem::Timer(id) => entry["timer"] = id.to_string().into(),
            PendingItem::Message { id, .. } => entry["message"] = id.to_string().into(),
        }
        entry["rank"] = rank.into();
        Entry::deserialize(entry).map_err(|error| error.to_string())
    }
}
