//! Checks that replicas execute one order, and tells the story of a primary that equivocates.

use itertools::Itertools;
use lightcone_building_blocks::one_log::OneCommandASlot;
use lightcone_building_blocks::replicated::{Command, Index};
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::fact::Phrase;
use lightcone_sim::sorted::{Map, Set};

use super::{Pbft, Proposal};
use crate::named;

/// The invariant *one command a slot*. Also reports a primary that gives one request different numbers, which no
/// single backup can see in its own pre-prepare.
#[derive(Clone)]
pub(super) struct OneOrder {
    slots: OneCommandASlot<Pbft>,
    liars: Set<NodeId>,
    /// The requests of lying primaries, by view and digest.
    requests: TreeMap<(u64, u64), Numbering>,
}

#[derive(Clone, Default)]
struct Numbering {
    /// The first number under which each backup accepted the request, and the event in which it did.
    backups: Map<NodeId, (Index, EventId)>,
    is_reported: bool,
}

impl OneOrder {
    pub(super) fn new() -> OneOrder {
        OneOrder {
            slots: OneCommandASlot::<Pbft>::new(|_, disk| Some(&disk.executed)),
            liars: Set::new(),
            requests: TreeMap::default(),
        }
    }

    fn compare_numbers(
        &mut self,
        seen: &Seen<'_, Pbft>,
        n: Index,
        proposal: &Proposal,
        report: &mut Report<'_>,
    ) {
        let backup = seen.event.node;
        let primary = seen.protocol.primary(proposal.view);
        if backup == primary || !self.liars.contains(&primary) || proposal.command == Command::NoOp {
            return;
        }

        let key = (proposal.view, proposal.digest.0);
        let mut numbering = self.requests.get(&key).cloned().unwrap_or_default();
        if numbering.is_reported {
            return;
        }
        let is_new = !numbering.backups.contains_key(&backup);
        numbering.backups.get_or_insert(backup, (n, seen.event));

        // One heading should name all backups. But a pre-prepare may be lost, so wait only until a backup goes on.
        let has_all = numbering.backups.len() + 1 == usize::from(seen.protocol.servers);
        let differs = !numbering.backups.values().map(|(n, _)| n).all_equal();
        if differs && (has_all || !is_new) {
            numbering.is_reported = true;
            let evidence = numbering.backups.values().map(|&(_, event)| event).collect();
            report.outcome(("equivocation", key), numbering.heading(primary, proposal, has_all), evidence);
        }
        if is_new || numbering.is_reported {
            self.requests.insert(key, numbering);
        }
    }
}

impl Numbering {
    /// `A tells D number 2, the others 1`. The smallest group of backups comes first.
    fn heading(&self, primary: NodeId, proposal: &Proposal, has_all: bool) -> Phrase {
        let mut by_number: Map<Index, Vec<NodeId>> = Map::new();
        for (&backup, &(n, _)) in self.backups.iter() {
            by_number.or_default(n).push(backup);
        }
        let groups = by_number.iter().sorted_by_key(|(_, backups)| backups.len()).collect_vec();
        let words =
            |&(n, backups): &(&Index, &Vec<NodeId>)| format!("{} number {n}", backups.iter().join(" and "));

        let first = words(&groups[0]);
        let rest = match groups[1..] {
            [(n, backups)] if has_all && backups.len() > 1 => format!("the others {n}"),
            _ => groups[1..].iter().map(words).join(", "),
        };
        let command = named::command(&proposal.command);
        let why =
            format!("{primary} equivocates: it gives {command} different numbers at different backups.");
        Phrase::new(primary, "tells", first).clause(rest).singular().explained(why)
    }
}

impl Monitor<Pbft> for OneOrder {
    fn name(&self) -> &'static str {
        self.slots.name()
    }

    fn observe(&mut self, seen: Seen<'_, Pbft>, report: &mut Report<'_>) {
        if seen.is_byzantine {
            self.liars.insert(seen.event.node);
        }
        if !self.liars.is_empty() {
            for (&n, proposal) in seen.stable.accepted.iter() {
                self.compare_numbers(&seen, n, proposal, report);
            }
        }
        self.slots.observe(seen, report);
    }
}
