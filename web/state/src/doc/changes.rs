//! Lists the changes that *Both endings* can take back, to compare the run with and without one of them.

use std::cmp::Reverse;

use lightcone_sim::ask::{are_related, patch_between, rule_patch};
use lightcone_sim::scenario::Entry;
use lightcone_sim::{Action, Scenario, rules};
use serde_json::{Value, json};

use crate::doc::OpenDocument;
use crate::run::is_same_run;
use crate::words;
use lightcone_sim::sorted;

/// The maximum number of script entries that `changes` lists.
const MAX_ENTRIES: usize = 30;

impl OpenDocument {
    /// The scenario before the last edit. `None` if that edit left the run the same, or replaced it with an unrelated
    /// one.
    pub fn before_last_edit(&self) -> Option<&Scenario> {
        let before = &*self.history().past.last()?.scenario;
        (!is_same_run(before, &self.scenario) && are_related(before, &self.scenario)).then_some(before)
    }

    /// The name of each change, and the patch that takes it back. The change that the reader most likely wants to
    /// compare comes first: the last fault or setting, rather than the later calls and steps that showed its effect.
    pub fn changes(&self) -> Vec<(String, Value)> {
        (self.editing().changes)(self)
    }

    pub(super) fn changes_of_script(&self) -> Vec<(String, Value)> {
        let session = self.run.session();
        let mut entries: Vec<&Entry> =
            self.own_entries().into_iter().filter(|it| !self.is_step(it)).collect();
        sorted::sort_by_key(&mut entries, |it| (is_call(it), it.at > self.now.at, Reverse((it.at, it.rank))));
        entries.truncate(MAX_ENTRIES);

        let mut changes: Vec<(String, Value)> =
            rules::sign(&*session).zip(rule_patch(&*session)).into_iter().collect();
        let faults = changes.len() + entries.iter().filter(|it| !is_call(it) && it.at <= self.now.at).count();
        changes.extend(entries.iter().map(|entry| {
            let action = words::action(&entry.action, &self.scenario, &*session);
            (format!("{}: {action}", words::clock(entry.at)), self.patch_without(entry))
        }));
        changes.dedup_by(|one, other| one.1 == other.1);

        if let Some(before) = self.before_last_edit() {
            let patch = patch_between(&self.scenario, before);
            let listed = changes.iter().position(|(_, it)| *it == patch).map(|index| changes.remove(index));
            let index = if self.has_only_gone_on(before) { faults.min(changes.len()) } else { 0 };
            changes.insert(index, listed.unwrap_or(("The last edit".to_owned(), patch)));
        }
        changes
    }

    /// Whether the last edit has added script entries, and each is a call or satisfies `is_step`.
    fn has_only_gone_on(&self, before: &Scenario) -> bool {
        let is_added = |entry: &&Entry| before.script.iter().all(|it| it.id != entry.id);
        let added: Vec<&Entry> = self.own_entries().into_iter().filter(is_added).collect();
        !added.is_empty() && added.iter().all(|entry| is_call(entry) || self.is_step(entry))
    }

    /// Whether an entry only steps through the run or annotates it: a note, a `HoldAll`, or the reader's choice of the
    /// next message or timer while all are held.
    fn is_step(&self, entry: &Entry) -> bool {
        let session = self.run.session();
        let is_chosen =
            session.trace().held_spans().iter().any(|(from, to)| (from.0..=to.0).contains(&entry.at));
        match entry.action {
            Action::Note { .. } | Action::HoldAll { .. } => true,
            Action::Deliver { .. } | Action::Fire { .. } => is_chosen,
            _ => false,
        }
    }

    /// The patch that removes `entry`. A delay consists of a hold and a delivery of one message, so both are removed
    /// together.
    fn patch_without(&self, entry: &Entry) -> Value {
        let delayed = |entry: &Entry| match entry.action {
            Action::Hold { message, .. } | Action::Deliver { message } => Some(message),
            _ => None,
        };
        // Postponements go with the only entry that they wait for.
        let own = self.own_entries();
        let is_alone = own.iter().all(|it| it.id == entry.id || it.at != entry.at || it.rank == 0);
        let belongs = |it: &&Entry| {
            let waits_for_it = is_alone && entry.rank > 0 && it.at == entry.at && !own.contains(it);
            it.id == entry.id || waits_for_it || delayed(it).is_some() && delayed(it) == delayed(entry)
        };
        json!({ "without": self.scenario.script.iter().filter(belongs).map(|it| it.id.0).collect::<Vec<_>>() })
    }
}

fn is_call(entry: &Entry) -> bool {
    matches!(entry.action, Action::Op { .. })
}
