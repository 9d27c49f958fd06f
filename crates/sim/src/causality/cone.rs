//! Future light cones: the part of a run that an event or a script edit can affect.
//!
//! Once a node enters a cone, it stays in it. The cone of an edit is computed from the two scripts and the two runs'
//! messages, never by comparing events. The light-cone law says that both runs are equal outside the cone; the tests
//! check this.

use crate::ids::{EntryId, EventId, MsgId};
use crate::scenario::plan::links_between;
use crate::scenario::{CHANCE_COPY, Entry, Target};
use crate::sorted::Map;
use crate::trace::{FateKind, Instant, MessageRecord, NEVER, Trace};
use crate::{NodeId, Nodes, Ns, Scenario};

/// A future cone, stored as the instant at which each node enters it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cone {
    nodes: Nodes,
    from: Vec<Instant>,
}

impl Cone {
    pub fn empty(nodes: Nodes) -> Cone {
        Cone { nodes, from: vec![NEVER; nodes.len()] }
    }

    /// The instant at which a node enters the cone, if it ever does.
    pub fn from(&self, node: NodeId) -> Option<Instant> {
        self.nodes.index(node).map(|index| self.from[index]).filter(|&from| from != NEVER)
    }

    pub fn contains(&self, node: NodeId, at: Instant) -> bool {
        self.nodes.index(node).is_some_and(|index| at >= self.from[index])
    }

    pub fn is_empty(&self) -> bool {
        self.from.iter().all(|&from| from == NEVER)
    }

    fn seed(&mut self, node: NodeId, at: Instant) {
        if let Some(index) = self.nodes.index(node) {
            self.from[index] = self.from[index].min(at);
        }
    }

    /// Extends the cone along all messages sent from inside it. Messages arrive after they are sent, so one pass in
    /// send order is enough. Stops early once every node is in the cone.
    fn close(&mut self, traces: &[&Trace]) {
        let Some(&begin) = self.from.iter().min() else { return };
        let at = |trace: &Trace, id: EventId| trace.event(id).map_or(NEVER, |event| event.key.instant());
        let from_begin = |trace: &&Trace| trace.order().partition_point(|&id| at(trace, id) < begin);
        let mut places: Vec<usize> = traces.iter().map(from_begin).collect();
        loop {
            let next = traces.iter().zip(&places).enumerate().filter_map(|(run, (trace, &index))| {
                let event = *trace.order().get(index)?;
                Some((at(trace, event), run, event))
            });
            let Some((sent, run, event)) = next.min_by_key(|&(sent, run, _)| (sent, run)) else { return };
            if self.from.iter().all(|&from| from <= sent) {
                return;
            }
            places[run] += 1;
            if self.contains(event.node, sent) {
                self.widen(traces[run], event);
            }
        }
    }

    /// Adds the receivers of an event's messages to the cone. Copies count too: they leave later, but have the same
    /// contents.
    fn widen(&mut self, trace: &Trace, event: EventId) {
        let Some(lane) = trace.lane(event.node) else { return };
        for seq in trace.sends(event) {
            let copies = lane.copies.range((seq, 0)..=(seq, u32::MAX)).map(|(_, copy)| copy);
            let message = lane.messages.get(seq as usize - 1);
            message.into_iter().chain(copies).filter(|message| arrives(message)).for_each(|message| {
                self.seed(message.to, message.fate.at);
            });
        }
    }

    /// The future cone of an event: the event and everything that it can affect.
    pub fn future(trace: &Trace, event: EventId) -> Cone {
        let mut cone = Cone::empty(trace.nodes());
        if let Some(record) = trace.event(event) {
            cone.seed(event.node, record.key.instant());
            cone.close(&[trace]);
        }
        cone
    }

    /// The cone that the edit from `old` to `new` can affect: see SPEC, "The light-cone law, exactly". `None` if seed,
    /// protocol, parameters, network, clocks, workload or nodes differ.
    pub fn of_edit((old, old_run): (&Scenario, &Trace), (new, new_run): (&Scenario, &Trace)) -> Option<Cone> {
        let changed = changed_entries(old, new)?;
        let mut cone = Cone::empty(old_run.nodes());
        for entry in changed {
            cone.seed_entry(entry, &[old_run, new_run]);
        }
        cone.close(&[old_run, new_run]);
        Some(cone)
    }

    /// Adds to the cone each node that a changed script entry affects directly, from the instant of that effect in
    /// either run.
    fn seed_entry(&mut self, entry: &Entry, runs: &[&Trace]) {
        let at = (entry.at, entry.rank);
        match entry.action.target() {
            Target::Node(node)
            | Target::Machine(node)
            | Target::Clock(node)
            | Target::Client(node, _)
            | Target::Links(_, Some(node)) => self.seed(node, at),
            Target::NodeUntil(node, until) => {
                self.seed(node, at);
                until.iter().for_each(|&until| self.seed(node, (until, 0)));
            }
            Target::Activation(event) => {
                for record in runs.iter().filter_map(|run| run.event(event)) {
                    self.seed(event.node, record.key.instant());
                }
            }
            Target::Groups(groups, one_way) => {
                links_between(&groups, one_way).for_each(|(_, to)| self.seed(to, at));
            }
            Target::Links(_, None) | Target::Everything => {
                self.nodes.iter().for_each(|node| self.seed(node, at));
            }
            Target::Copy(message) => {
                let copy = MsgId { copy: entry.copy_number(), ..message.original() };
                runs.iter().filter_map(|run| run.message(copy)).for_each(|record| self.seed_message(record));
                self.seed_forms(message, runs);
            }
            Target::Message(message) => {
                let named = runs.iter().filter_map(|run| run.message(message));
                named.for_each(|record| self.seed_message(record));
                self.seed_forms(message, runs);
            }
            Target::Timer(timer) => {
                for record in runs.iter().filter_map(|run| run.timer(timer)) {
                    self.seed(timer.node, record.due.min(record.natural));
                }
            }
            Target::Remark(_) => {}
        }
    }

    /// Adds the receivers of a message's scripted copies and forgeries to the cone. These depend on the original's
    /// fate, because only a message in flight can be copied.
    fn seed_forms(&mut self, message: MsgId, runs: &[&Trace]) {
        for lane in runs.iter().filter_map(|run| run.lane(message.node)) {
            let made = (message.seq, CHANCE_COPY + 1)..=(message.seq, u32::MAX);
            lane.copies.range(made).for_each(|(_, copy)| self.seed_message(copy));
        }
    }

    /// Adds a message's receiver to the cone, from the time at which the message arrives or, if it is lost, would have
    /// arrived.
    fn seed_message(&mut self, record: &MessageRecord) {
        self.seed(
            record.to,
            if arrives(record) { record.fate.at } else { record.fate.at.min(record.natural) },
        );
    }
}

fn arrives(message: &MessageRecord) -> bool {
    matches!(message.fate.kind, FateKind::Delivered | FateKind::ToCrashed)
        || (message.fate.kind == FateKind::InFlight && message.fate.at.0 < Ns::NEVER)
}

/// The entries that differ between two scripts; a modified entry appears in both versions. `None` if the scenarios
/// differ in more than script, names and end time.
pub(crate) fn changed_entries<'a>(old: &'a Scenario, new: &'a Scenario) -> Option<Vec<&'a Entry>> {
    if !old.is_same_world(new) {
        return None;
    }
    let entries = |scenario: &'a Scenario| -> Map<EntryId, &'a Entry> {
        scenario.script.iter().map(|entry| (entry.id, entry)).collect()
    };
    let (before, after) = (entries(old), entries(new));
    let removed = before.values().filter(|entry| after.get(&entry.id) != Some(entry));
    let added = after.values().filter(|entry| before.get(&entry.id) != Some(entry));
    Some(removed.chain(added).copied().collect())
}
