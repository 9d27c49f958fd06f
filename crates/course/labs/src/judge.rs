//! Evaluates predicates on a run.

use lightcone_check::{Question, runs};
use lightcone_diagram::focus::has_label;
use lightcone_sim::ids::{EntryId, EventId, MsgId};
use lightcone_sim::monitor::is_named;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::View;
use lightcone_sim::scenario::Entry;
use lightcone_sim::scenario::postpone::postponements;
use lightcone_sim::session::Condition as Runs;
use lightcone_sim::trace::{Cause, FateKind, OpRecord};
use lightcone_sim::{Action, NodeId, Ns, Session};

use crate::checkers::checker;
use crate::history::missed_writes;
use crate::predicate::{
    Bound, Condition, Copies, Done, FateWord, Field, Judged, Log, Measured, Operation, Predicate, Role,
    Runs as RunsWord, Sent,
};
use crate::{causal, changes};

pub fn end(session: &dyn Session) -> Key {
    Key::end_of(session.scenario().until)
}

/// Judges a run that a reader may have changed.
#[derive(Clone, Copy)]
pub struct Judge<'a> {
    pub(crate) session: &'a dyn Session,
    pub(crate) given: &'a [Entry],
}

impl std::fmt::Debug for Judge<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Judge").field("given", &self.given.len()).finish_non_exhaustive()
    }
}

impl<'a> Judge<'a> {
    /// `session` must have run to its end. `given` is the lab's own script: all other entries count as the reader's
    /// changes.
    pub fn new(session: &'a dyn Session, given: &'a [Entry]) -> Judge<'a> {
        Judge { session, given }
    }

    pub fn holds(&self, predicate: &Predicate, now: Key) -> bool {
        match predicate {
            Predicate::All(parts) => parts.iter().all(|part| self.holds(part, now)),
            Predicate::Any(parts) => parts.iter().any(|part| self.holds(part, now)),
            Predicate::Not(part) => !self.holds(part, now),
            Predicate::At(moment) => self.holds(&moment.that, Key::end_of(moment.time)),
            Predicate::Ever(part) => self.first(part, now).is_some(),
            Predicate::Always(part) => self.moments(now).all(|moment| self.holds(part, moment)),
            Predicate::Violated(name) => self.violations(now).any(|monitor| is_named(monitor, name)),
            Predicate::Safe(safe) => self.violations(now).next().is_none() == *safe,
            Predicate::Role(role) => self.role(role, now),
            Predicate::Condition(condition) => self.condition(condition, now),
            Predicate::Field(field) => self.field(field, now),
            Predicate::Log(log) => self.log(log, now),
            Predicate::Copies(copies) => self.copies(copies, now),
            Predicate::Sent(sent) => self.sent(sent, now),
            Predicate::Operation(operation) => self.operation(operation, now),
            Predicate::AcknowledgedWriteLost(lost) => missed_writes(self.session, now).is_empty() != *lost,
            Predicate::Judged(judged) => self.judged(judged, now),
            Predicate::Measured(measured) => self.measured(measured, now),
            Predicate::Done(done) => self.done(done, now),
            Predicate::HappensBefore(claim) => causal::happens_before(self.session.trace(), claim, now),
            Predicate::Concurrent(places) => causal::concurrent(self.session.trace(), places, now),
            Predicate::Lamport(claim) => causal::lamport(self.session.trace(), claim, now),
            Predicate::ConsistentCut(claim) => causal::consistent_cut(self.session.trace(), claim, now),
            Predicate::Added(bound) => bound.admits(self.changes()),
        }
    }

    pub fn first(&self, predicate: &Predicate, now: Key) -> Option<Key> {
        self.moments(now).find(|&moment| self.holds(predicate, moment))
    }

    pub(crate) fn moments(&self, now: Key) -> impl Iterator<Item = Key> + use<'a> {
        let trace = self.session.trace();
        let keys = trace.order().iter().filter_map(|&id| trace.event(id).map(|event| event.key));
        keys.take_while(move |&key| key <= now)
    }

    pub(crate) fn violations(&self, now: Key) -> impl Iterator<Item = &'static str> + use<'a> {
        let trace = self.session.trace();
        let shown = move |event: EventId| trace.event(event).is_some_and(|event| event.key <= now);
        trace.violations().iter().filter(move |found| shown(found.event)).map(|found| found.monitor)
    }

    fn role(&self, role: &Role, now: Key) -> bool {
        Bound { at_least: role.at_least, at_most: role.at_most }.admits(self.with_role(role, now))
    }

    pub(crate) fn with_role(&self, role: &Role, now: Key) -> usize {
        let trace = self.session.trace();
        let with_role = |node: NodeId| {
            let status = trace.status(node, now)?;
            let fits = status.role == role.is && role.epoch.is_none_or(|epoch| status.epoch == Some(epoch));
            fits.then_some(status.epoch)
        };
        let nodes = trace.nodes().iter().filter(|&node| role.node.is_none_or(|only| only == node));
        let epochs: Vec<Option<u64>> = nodes.filter_map(with_role).collect();
        let of_one = |epoch: &Option<u64>| epochs.iter().filter(|other| *other == epoch).count();
        if role.same_epoch { epochs.iter().map(of_one).max().unwrap_or(0) } else { epochs.len() }
    }

    fn condition(&self, condition: &Condition, now: Key) -> bool {
        let runs = match condition.is {
            RunsWord::Up => Runs::Up,
            RunsWord::Paused => Runs::Paused,
            RunsWord::Down => Runs::Down,
        };
        self.session.node(condition.node, now).is_some_and(|node| node.condition == runs)
    }

    pub(crate) fn view(&self, node: NodeId, now: Key) -> Option<View> {
        self.session.node(node, now)?.view
    }

    fn field(&self, field: &Field, now: Key) -> bool {
        let view = self.view(field.node, now);
        let mut found = view.iter().flat_map(|view| &view.fields).filter(|found| found.name == field.name);
        found.any(|found| {
            field.is.as_ref().is_none_or(|is| *is == found.value)
                && field.contains.as_ref().is_none_or(|part| found.value.contains(part.as_str()))
        })
    }

    /// A view with the node's log. For a node that is down, it is the log on its disk.
    fn view_of_log(&self, node: NodeId, now: Key) -> Option<View> {
        self.view(node, now).or_else(|| {
            let on_disk = self.session.log(node, now, 0, u32::MAX.into())?;
            let log_before = on_disk.length.saturating_sub(on_disk.items.len() as u64);
            Some(View { log: on_disk.items, log_before, ..View::default() })
        })
    }

    fn log(&self, log: &Log, now: Key) -> bool {
        let Some(view) = self.view_of_log(log.node, now) else { return false };
        let epochs = || view.log.iter().map(|item| item.epoch.unwrap_or(0));
        let says =
            |view: &View| view.log.iter().map(|item| (item.epoch, item.text.clone())).collect::<Vec<_>>();
        log.epochs.as_ref().is_none_or(|wanted| epochs().eq(wanted.iter().copied()))
            && log.contains.as_ref().is_none_or(|text| view.log.iter().any(|item| item.text == *text))
            && log.length.is_none_or(|length| view.log_before + view.log.len() as u64 == length)
            && log.same_as.is_none_or(|other| {
                self.view_of_log(other, now).is_some_and(|other| says(&other) == says(&view))
            })
    }

    fn copies(&self, copies: &Copies, now: Key) -> bool {
        let logs = self.session.trace().nodes().iter().filter_map(|node| self.view_of_log(node, now));
        let items = logs.flat_map(|view| view.log).filter(|item| item.text == copies.of);
        let entries: Vec<_> = items.map(|item| (item.index, item.epoch)).collect();
        let most = entries.iter().map(|entry| entries.iter().filter(|other| *other == entry).count()).max();
        Bound { at_least: copies.at_least, at_most: copies.at_most }.admits(most.unwrap_or(0))
    }

    fn sent(&self, sent: &Sent, now: Key) -> bool {
        Bound { at_least: sent.at_least, at_most: sent.at_most }.admits(self.messages(sent, now).len())
    }

    pub(crate) fn messages(&self, sent: &Sent, now: Key) -> Vec<MsgId> {
        let instant = now.instant();
        let messages = self.session.trace().messages().filter(|(id, message)| {
            message.sent <= instant
                && sent.from.is_none_or(|from| from == id.node)
                && sent.to.is_none_or(|to| to == message.to)
                && sent.fate.is_none_or(|fate| message.fate_at(instant) == kind(fate))
                && sent.slower_than.is_none_or(|time| message.fate.at.0.since(message.sent.0) > time)
        });
        let says = |id| {
            if sent.kind.is_none() && sent.label.is_none() {
                return true;
            }
            self.session.message(id).is_some_and(|view| {
                sent.kind.as_ref().is_none_or(|kind| *kind == view.kind)
                    && sent.label.as_ref().is_none_or(|part| has_label(self.session, id, part))
            })
        };
        messages.map(|(id, _)| id).filter(|&id| says(id)).collect()
    }

    fn operation(&self, wanted: &Operation, now: Key) -> bool {
        Bound { at_least: wanted.at_least, at_most: wanted.at_most }.admits(self.calls(wanted, now).len())
    }

    pub(crate) fn calls(&self, wanted: &Operation, now: Key) -> Vec<&'a OpRecord> {
        let trace = self.session.trace();
        let by_now = |node, index| trace.event(EventId { node, index }).is_some_and(|event| event.key <= now);
        let ops = trace.ops().filter(|op| by_now(op.id.client, op.invoked));
        let ops = ops.filter(|op| wanted.client.is_none_or(|client| client == op.id.client));
        let ops = ops.filter(|op| wanted.answered_by.is_none_or(|node| self.answerer(op, now) == Some(node)));
        let ops = ops.filter(|op| wanted.caused.as_ref().is_none_or(|sent| self.has_caused(op, sent, now)));
        let ops = ops.filter(|op| wanted.misses.as_ref().is_none_or(|write| self.misses(op, write, now)));
        ops.filter(|op| {
            let answered = op.returned.is_some_and(|index| by_now(op.id.client, index));
            let Some((text, answer)) = self.session.op(op.id) else { return false };
            let at = |index| trace.event(EventId { node: op.id.client, index }).map(|event| event.at());
            let lasted = || Some(at(op.returned?)?.since(at(op.invoked)?));
            let (spoken, result) = self.session.call_words(op.id).unwrap_or_default();
            let names = [text.as_str(), &spoken, trace.written_call(op.id).unwrap_or(&text)];
            wanted.is.as_deref().is_none_or(|is| names.contains(&is))
                && wanted.contains.as_deref().is_none_or(|part| names.iter().any(|it| it.contains(part)))
                && wanted.within.is_none_or(|most| answered && lasted().is_some_and(|lasted| lasted <= most))
                && wanted.answered.is_none_or(|wanted| wanted == answered)
                && wanted
                    .answer
                    .as_ref()
                    .is_none_or(|is| answered && [&answer, &result].contains(&&Some(is.clone())))
        })
        .collect()
    }

    /// The sender of the message with which a call has returned by `now`.
    fn answerer(&self, call: &OpRecord, now: Key) -> Option<NodeId> {
        let event = self.session.trace().event(EventId { node: call.id.client, index: call.returned? })?;
        match event.cause {
            Cause::Message(id) if event.key <= now => Some(id.node),
            _ => None,
        }
    }

    fn has_caused(&self, call: &OpRecord, sent: &Sent, now: Key) -> bool {
        let trace = self.session.trace();
        let invocation = EventId { node: call.id.client, index: call.invoked };
        let is_caused = |&id: &MsgId| {
            std::iter::successors(trace.sender(id), |&event| trace.cause(event)).any(|it| it == invocation)
        };
        let count = self.messages(sent, now).into_iter().filter(is_caused).count();
        Bound { at_least: sent.at_least, at_most: sent.at_most }.admits(count)
    }

    fn misses(&self, read: &OpRecord, write: &Operation, now: Key) -> bool {
        let missed = missed_writes(self.session, now);
        let writes = self.calls(write, now).into_iter().filter(|it| missed.contains(&(read.id, it.id)));
        Bound { at_least: write.at_least, at_most: write.at_most }.admits(writes.count())
    }

    fn judged(&self, wanted: &Judged, now: Key) -> bool {
        let history = runs::whole_history_of(self.session, now).history;
        let Some(data) = runs::data(&history) else { return false };
        let question = Question { models: vec![wanted.model], ..Question::all(data) };
        let report = checker().and_then(|judge| judge(&history, &question).ok());
        report.is_some_and(|report| {
            report.verdicts.iter().all(|(_, verdict)| verdict.holds() == Some(wanted.is))
        })
    }

    fn measured(&self, wanted: &Measured, now: Key) -> bool {
        wanted.what.of(self.session, now).is_some_and(|share| {
            wanted.at_least.is_none_or(|least| share >= least)
                && wanted.at_most.is_none_or(|most| share <= most)
        })
    }

    pub(crate) fn added(&self) -> impl Iterator<Item = &'a Entry> + use<'a> {
        let given = self.given;
        let postponements = postponements(self.session);
        let script = self.session.scenario().script.iter();
        script.filter(move |entry| !given.contains(entry) && !postponements.contains(&entry.id))
    }

    /// The times of the first and the last entry that the reader has added or removed, apart from notes.
    pub(crate) fn edit_times(&self) -> Option<(Ns, Ns)> {
        let removed = self.given.iter().filter(|entry| !self.session.scenario().script.contains(entry));
        let edits = self.added().chain(removed).filter(|entry| !matches!(entry.action, Action::Note { .. }));
        let times: Vec<Ns> = edits.map(|entry| entry.at).collect();
        Some((*times.iter().min()?, *times.iter().max()?))
    }

    pub(crate) fn changes(&self) -> usize {
        changes::count(self.added().filter(|entry| !self.is_step(entry))) + self.reorderings()
    }

    fn done(&self, done: &Done, now: Key) -> bool {
        Bound { at_least: done.at_least, at_most: done.at_most }.admits(self.count_changes(done, now))
    }

    /// Counts the reader's entries that match `done` and have taken effect by `now`.
    pub(crate) fn count_changes(&self, done: &Done, now: Key) -> usize {
        let acted = |id: EntryId| self.session.trace().has_acted(id);
        let entries = self.added().filter(|entry| (entry.at, entry.rank) <= now.instant() && acted(entry.id));
        let is_meant = |entry: &&Entry| {
            entry.action.name() == done.what
                && done.node.is_none_or(|node| entry.action.target().concerns(node))
        };
        entries.filter(is_meant).count()
    }
}

fn kind(fate: FateWord) -> FateKind {
    match fate {
        FateWord::InFlight => FateKind::InFlight,
        FateWord::Delivered => FateKind::Delivered,
        FateWord::Dropped => FateKind::Dropped,
        FateWord::Cut => FateKind::Cut,
        FateWord::ToCrashed => FateKind::ToCrashed,
    }
}
