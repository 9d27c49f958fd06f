//! The invariants of a run. Unlike a state, a monitor remembers every committed transaction.

use itertools::Itertools;
use lightcone_building_blocks::hybrid::Hybrid;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_building_blocks::txn::items::{self, Items};
use lightcone_building_blocks::txn::outcome::Txn;
use lightcone_sim::exploration::explored;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};

use super::client::Client;
use super::explored::SERIAL;
use super::messages::{Entry, Fate};
use super::store::Store;
use super::{Cockroach, State};
use crate::groups::logs::Logs;
use crate::runner::Phase;
use crate::snapshots::{Reads, Snapshots};

pub(super) fn all() -> Vec<Box<dyn Monitor<Cockroach>>> {
    let mut all = explored::monitors::<Cockroach>();
    all.retain(|monitor| monitor.name() != SERIAL);
    all.push(Box::<Serial>::default());
    all
}

/// Checks a writer's reads when its record commits, even if its client never hears of that.
#[derive(Clone, Debug, Default)]
struct Serial {
    logs: Logs<Store>,
    /// The reads of the transactions that have begun to commit, and the event at which they did.
    committing: TreeMap<Txn, (Vec<(Items, items::Seen)>, EventId)>,
    snapshots: Snapshots<Hybrid>,
}

impl Monitor<Cockroach> for Serial {
    fn name(&self) -> &'static str {
        SERIAL
    }

    fn observe(&mut self, seen: Seen<'_, Cockroach>, report: &mut Report<'_>) {
        let (node, groups) = (seen.event.node, &seen.protocol.groups);
        if let Some(State::Client(client)) = seen.state {
            self.on_client(client, seen.event, report);
        } else if !node.is_client() {
            for (record, _) in self.logs.news(groups, node, &seen.stable.log) {
                if let Some(entry) = record.get::<Entry>() {
                    self.on_entry(groups.of(node), entry, seen.event, report);
                }
            }
        }
    }
}

impl Serial {
    fn on_client(&mut self, client: &Client, event: EventId, report: &mut Report<'_>) {
        let Client { runner, txn, last_reads, .. } = client;
        self.snapshots.on_reads(last_reads, &[], event, report);
        let id = Txn { client: runner.me, number: runner.txn };
        let is_committing = runner.program.is_some() && runner.phase == Phase::Commit;
        if is_committing && self.committing.get(&id).is_none_or(|(reads, _)| *reads != txn.read) {
            self.committing.insert(id, (txn.read.clone(), event));
        }
    }

    fn on_entry(&mut self, group: u16, entry: &Entry, event: EventId, report: &mut Report<'_>) {
        if let Entry::Record(txn, Fate::Committed(at)) = entry
            && !self.logs.stores.get(&group).is_some_and(|store| store.records.contains_key(txn))
        {
            let intents = self.logs.stores.values().flat_map(|store| store.intents.iter());
            let intents = intents.filter(|(_, intent)| intent.txn == *txn);
            let writes = intents.map(|(key, intent)| (key, &intent.value)).collect_vec();
            self.snapshots.on_commit(*at, writes.iter().copied(), event, report);
            if let Some((results, read)) = self.committing.remove(txn) {
                let own = writes.into_iter().map(|(key, _)| key.clone()).collect_vec();
                self.snapshots.on_reads(&Reads { at: *at, results }, &own, read, report);
            }
        }
        self.logs.stores.entry(group).or_default().take(entry);
    }
}
