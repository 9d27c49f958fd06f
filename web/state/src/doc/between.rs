//! Edits at a playhead that stands between two events of one instant, as within a synchronous round.

use lightcone_sim::order::Key;
use lightcone_sim::scenario::postpone::{ScriptChange, postpone, postponements};
use lightcone_sim::scenario::{Entry, Target};
use lightcone_sim::session::PendingItem;
use lightcone_sim::trace::{FateKind, Instant};
use lightcone_sim::{Action, Scenario};

use crate::doc::{Editing, OpenDocument};
use crate::gesture;
use crate::run::Run;

impl OpenDocument {
    /// The script without its postponements, which are no edits of the reader.
    pub fn own_entries(&self) -> Vec<&Entry> {
        let postponements = postponements(&*self.run.session());
        self.scenario.script.iter().filter(|entry| !postponements.contains(&entry.id)).collect()
    }

    /// Adds an entry at `start` that is the next thing to happen after the playhead. Returns the new playhead.
    pub(super) fn add_next(&self, scenario: &mut Scenario, start: Instant, action: Action) -> Key {
        let mut due = self.due_by(start);
        let is_target = |item: PendingItem| match (item, action.target()) {
            (PendingItem::Message { id, .. }, Target::Message(target) | Target::Copy(target)) => id == target,
            (PendingItem::Timer(id), Target::Timer(target)) => id == target,
            _ => false,
        };
        let own = due.iter().find(|(_, item)| is_target(*item)).map(|&(at, _)| at);

        // An entry that only changes a later step has no event of its own, so nothing needs to wait for it.
        let is_step = matches!(action, Action::Deliver { .. } | Action::Fire { .. });
        let is_eventless = matches!(
            action.target(),
            Target::Message(_)
                | Target::Copy(_)
                | Target::Timer(_)
                | Target::Activation(_)
                | Target::Remark(_)
        );
        if is_eventless && !is_step && !due.is_empty() {
            let at = match (own, &action) {
                (Some(at), Action::Hold { .. }) => self.end_postponement(scenario, &action).unwrap_or(at),
                _ => own.unwrap_or(start),
            };
            self.add(scenario, at, action);
            return self.now;
        }

        // The entry itself lets a postponed message or timer go on.
        due.retain(|&(at, item)| at < start || !is_target(item));
        self.add(scenario, start, action);
        for (at, item) in due {
            for change in postpone(&scenario.script, item, at, start) {
                match change {
                    ScriptChange::Add(at, action) => _ = self.add(scenario, at, action),
                    ScriptChange::Replace(entry) => replace(scenario, entry),
                }
            }
        }
        gesture::after(start)
    }

    /// The messages and timers that come after the playhead, but would not come after an entry at `start`.
    fn due_by(&self, start: Instant) -> Vec<(Instant, PendingItem)> {
        if !self.editing().has_times {
            return Vec::new();
        }

        let session = self.run.session();
        let trace = session.trace();
        // `Session::pending` leaves out the messages that arrive at the playhead's own instant.
        let messages = trace.messages().filter(|&(id, it)| {
            let is_sent =
                || trace.sender(id).and_then(|id| trace.event(id)).is_some_and(|it| it.key <= self.now);
            it.fate.at.0 == start.0
                && Key::fate(it.fate.at, it.to, id) > self.now
                && it.fate.kind != FateKind::Dropped
                && it.waits_from().is_none()
                && is_sent()
        });
        let messages = messages.map(|(id, it)| (it.fate.at, PendingItem::Message { id, to: it.to }));

        let timers =
            session.pending(self.now).into_iter().filter(|it| matches!(it.what, PendingItem::Timer(_)));
        let timers = timers.filter_map(|it| Some((it.due?, it.what)));
        messages.chain(timers).filter(|&(at, _)| at.0 == start.0 && at <= start).collect()
    }

    /// Removes the postponement of the message that `hold` is for, because a message can be held only once. Returns the
    /// instant at which the message is then due.
    fn end_postponement(&self, scenario: &mut Scenario, hold: &Action) -> Option<Instant> {
        let postponements = postponements(&*self.run.session());
        let is_own =
            |entry: &mut Entry| postponements.contains(&entry.id) && entry.action.target() == hold.target();
        scenario.script.extract_if(.., is_own).map(|entry| (entry.at, entry.rank)).min()
    }

    /// Computes the run of an edited scenario. First removes the postponements that the edit has made needless, or
    /// whose ids it has given to other messages: they would change the run.
    pub(super) fn run_of(&self, scenario: &mut Scenario) -> Result<Run, String> {
        let run = self.run.edited(scenario)?;
        if !self.editing().has_times || !Editing::of(scenario).has_times {
            return Ok(run);
        }

        let old = postponements(&*self.run.session());
        let new = postponements(&*run.session());
        let is_stale = |entry: &Entry| {
            let is_known = run.is_done() || entry.at <= run.reached();
            old.contains(&entry.id)
                && !new.contains(&entry.id)
                && self.scenario.script.contains(entry)
                && is_known
        };
        let count = scenario.script.len();
        scenario.script.retain(|entry| !is_stale(entry));
        if scenario.script.len() == count { Ok(run) } else { self.run.edited(scenario) }
    }
}

/// Replaces the entry that has the same id.
pub(super) fn replace(scenario: &mut Scenario, changed: Entry) {
    if let Some(entry) = scenario.script.iter_mut().find(|entry| entry.id == changed.id) {
        *entry = changed;
    }
}
