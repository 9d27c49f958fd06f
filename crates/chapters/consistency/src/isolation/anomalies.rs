//! Names the anomaly of a committing transaction: a lost update, read skew or a phantom (Berenson et al., 1995). The
//! store cannot, because it does not remember reads. Weak levels allow these, so they are outcomes, not violations.

use lightcone_building_blocks::txn::items::{Items, Seen as Values};
use lightcone_building_blocks::txn::language::ReadMode;
use lightcone_building_blocks::txn::outcome::{Request, TxnOutcome, shown};
use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Report, Seen};
use lightcone_sim::protocol::fact::Phrase;
use lightcone_sim::sorted::Map;

use super::disk::Disk;
use super::levels::Level;
use super::messages::Answer;
use super::store::Store;
use super::{State, TxnStore};

#[derive(Clone, Debug, Default)]
pub(super) struct Anomalies {
    commits: u32,
    /// The items of each client's read in flight.
    asked: Map<NodeId, Items>,
    open: Map<NodeId, Reader>,
}

/// An open transaction, with its latest read of each item or predicate.
#[derive(Clone, Debug, Default)]
struct Reader {
    txn: u32,
    done: u32,
    reads: Vec<Read>,
    anomaly: Option<Anomaly>,
}

#[derive(Clone, Debug)]
struct Read {
    items: Items,
    values: Values,
    event: EventId,
    /// The first commit that has changed these items since, with all its writes.
    missed: Option<(NodeId, Values)>,
}

#[derive(Clone, Debug)]
struct Anomaly {
    name: &'static str,
    reason: String,
    /// The read that became outdated.
    read: EventId,
}

impl Anomalies {
    pub(super) fn observe(&mut self, seen: &Seen<'_, TxnStore>, report: &mut Report<'_>) {
        // Snapshots rule out all three.
        if seen.protocol.params.level == Level::SnapshotIsolation {
            return;
        }
        match seen.state {
            Some(State::Client(client)) => {
                self.asked.remove(&client.me);
                if let Some(Request::Read(how, items)) =
                    client.running.as_ref().and_then(|txn| txn.asked.as_ref())
                    && *how != ReadMode::LookingBack
                {
                    self.asked.insert(client.me, items.clone());
                }
            }
            Some(State::Store(store)) => {
                self.note_ends(store, seen.stable, report);
                self.note_reads(store, seen.event);
            }
            _ => {}
        }
    }

    fn note_ends(&mut self, store: &Store, disk: &Disk, report: &mut Report<'_>) {
        let mut writes = Values::new();
        let mut writer = None;
        if std::mem::replace(&mut self.commits, disk.commits) != disk.commits {
            for (key, versions) in disk.items.iter() {
                if let Some(version) = versions.last().filter(|version| version.commit == disk.commits) {
                    writes.insert(key.clone(), version.value.clone());
                    writer = Some(version.by);
                }
            }
        }

        let mut ended = Vec::new();
        for (client, reader) in self.open.iter_mut() {
            if store.open.get(client).is_none_or(|open| open.txn != reader.txn) {
                ended.push(*client);
            } else if let Some(writer) = writer {
                reader.miss(writer, &writes);
            }
        }
        for client in ended {
            let Some(reader) = self.open.remove(&client) else { continue };
            let is_committed = disk.ended.get(&client) == Some(&(reader.txn, TxnOutcome::Committed));
            let lost = reader.lost_update(&writes).filter(|_| writer == Some(client));
            if let Some(Anomaly { name, reason, read }) = lost.or(reader.anomaly).filter(|_| is_committed) {
                let heading = Phrase::new(client, "commits", name).because(reason);
                report.outcome(("anomaly", client, reader.txn), heading, vec![read]);
            }
        }
    }

    fn note_reads(&mut self, store: &Store, event: EventId) {
        for (client, open) in store.open.iter() {
            let reader = self.open.or_default(*client);
            reader.txn = open.txn;
            if std::mem::replace(&mut reader.done, open.done) != open.done
                && let (Some(Answer::Read(values)), Some(items)) = (&open.answer, self.asked.get(client))
            {
                reader.add(Read { items: items.clone(), values: values.clone(), event, missed: None });
            }
        }
    }
}

impl Reader {
    fn miss(&mut self, writer: NodeId, writes: &Values) {
        for read in self.reads.iter_mut().filter(|read| read.missed.is_none()) {
            if writes.iter().any(|(key, value)| read.items.has(key) && read.values.get(key) != Some(value)) {
                read.missed = Some((writer, writes.clone()));
            }
        }
    }

    fn add(&mut self, read: Read) {
        if self.anomaly.is_none() {
            self.anomaly = self.reads.iter().find_map(|earlier| earlier.clash(&read));
        }
        self.reads.retain(|earlier| match &earlier.items {
            Items::One(key) => !read.items.has(key),
            all => *all != read.items,
        });
        self.reads.push(read);
    }

    fn lost_update(&self, writes: &Values) -> Option<Anomaly> {
        self.reads.iter().find_map(|read| {
            let (Items::One(key), Some((by, theirs))) = (&read.items, &read.missed) else { return None };
            let reason = format!("with {key}={}, over {by}'s {key}={}", writes.get(key)?, theirs.get(key)?);
            Some(Anomaly { name: "a lost update", reason, read: read.event })
        })
    }
}

impl Read {
    /// The anomaly, if `later` sees a write of the commit that this read has missed.
    fn clash(&self, later: &Read) -> Option<Anomaly> {
        let (by, writes) = self.missed.as_ref()?;
        let mut visible = writes.iter().filter(|(key, value)| later.values.get(*key) == Some(*value));
        let (name, reason) = visible.find_map(|(key, value)| {
            if !self.items.has(key) {
                let old = writes.keys().find(|old| self.items.has(old))?;
                let before = shown(self.values.get(old));
                return Some((
                    "with read skew",
                    format!("it saw the old {old}={before} and {by}'s {key}={value}"),
                ));
            }
            let is_repeated = matches!(self.items, Items::All(_)) && self.items == later.items;
            (is_repeated && self.values.get(key).is_none())
                .then(|| ("with a phantom", format!("only its second query saw {by}'s {key}")))
        })?;
        Some(Anomaly { name, reason, read: self.event })
    }
}
