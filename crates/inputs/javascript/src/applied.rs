//! Watches the entries that servers report with `reportApplied`: Raft's *state machine safety*.
//!
//! Entries are compared as text, in which the order of fields does not count. That text is made only for an entry
//! whose hash has changed, and the program is asked only if its server has changed.

use std::collections::BTreeMap;

use ecow::{EcoString, EcoVec};
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::Milestone;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};

use crate::declarations::Purpose;
use crate::js::{Heap, Kind, Result, Value, refuse, shorten};
use crate::protocol::{Disk, Own, State};
use crate::server::Server;
use crate::system::Snapshot;
use crate::watch::mistake;

pub(crate) const SAME_ENTRIES: &str = "state machine safety";
const REPORT_FUNCTION_NAME: &str = "reportApplied";

/// The maximum number of characters of an entry to quote in a violation's message.
const MAX_QUOTED_CHARS: usize = 120;

/// The applied entries that one server's `reportApplied` function has returned.
#[derive(Default)]
struct Entries {
    /// One for each entry: see `Heap::item_hashes`.
    hashes: Vec<Option<u64>>,
    /// The index and the text of each entry that is new, or may have changed, since the server's previous report.
    fresh: Vec<(usize, String)>,
}

impl Entries {
    fn read(heap: &mut Heap, report: &Value, earlier: &[Option<u64>]) -> Result<Entries> {
        let (list, count) = match heap.kind(report) {
            Some(Kind::Object) => (heap.field(report, "log")?, heap.field(report, "committed")?.as_index()),
            _ => (report.clone(), Some(usize::MAX)),
        };
        let (&Value::Live(array), Some(Kind::Array), Some(count)) = (&list, heap.kind(&list), count) else {
            return refuse(format!(
                "the function must return an array or `{{ log, committed }}`, but returns {}",
                heap.show(report, 40)
            ));
        };

        let hashes: Vec<_> = heap.item_hashes(array).take(count).collect();
        heap.burn(hashes.len() / 16)?;

        let mut fresh = Vec::new();
        for (index, hash) in hashes.iter().enumerate() {
            if hash.is_none() || earlier.get(index) != Some(hash) {
                let entry = heap.item(array, index)?.or_undefined();
                fresh.push((index, heap.words(&entry)?));
            }
        }
        Ok(Entries { hashes, fresh })
    }
}

fn describe_applied_entry(server: NodeId, index: usize, entry: &str) -> String {
    format!("{server} has applied {} as entry {}", shorten(entry, MAX_QUOTED_CHARS), index + 1)
}

/// Returns a violation's message if a server's list of applied entries has become shorter.
fn shrinkage_violation(server: NodeId, before: usize, after: usize) -> Option<String> {
    (after < before).then(|| {
        format!("{server} loses an entry that it has applied: its list shrinks from {before} to {after}.")
    })
}

impl Own {
    pub(crate) fn watches_applied(&self) -> bool {
        self.watched(Purpose::Applied).next().is_some()
    }

    /// Calls the server's `reportApplied` function. `earlier` holds the hashes of its previous report. If the function
    /// fails, the error is a message for the program's author.
    fn applied(
        &self,
        server: &Server,
        disk: &Disk,
        earlier: &[Option<u64>],
    ) -> std::result::Result<Entries, String> {
        let Some(slot) =
            server.slot(Purpose::Applied, REPORT_FUNCTION_NAME).filter(|_| server.failure.is_none())
        else {
            return Ok(Entries::default());
        };
        let entries = self.script.observe(
            (&self.world, Some(server.me), REPORT_FUNCTION_NAME),
            (server, &disk.stored),
            |machine| {
                let report = machine.call_slot(slot, &[])?;
                Entries::read(&mut machine.heap, &report, earlier)
            },
        );
        entries.map_err(|problem| mistake(&problem))
    }

    /// For the explorer: a milestone for each entry.
    pub(crate) fn applied_milestones(
        &self,
        server: &Server,
        disk: &Disk,
    ) -> std::result::Result<Vec<Milestone>, String> {
        let milestone = |(index, entry): (usize, String)| Milestone {
            property: SAME_ENTRIES,
            about: index as u64,
            text: describe_applied_entry(server.me, index, &entry),
            is: Value::text(entry).summary().hash,
        };
        Ok(self.applied(server, disk, &[])?.fresh.into_iter().map(milestone).collect())
    }

    /// For the explorer: returns a violation's message if a step has shortened the server's list of applied entries.
    pub(crate) fn lost_entries(&self, before: (&Server, &Disk), after: (&Server, &Disk)) -> Option<String> {
        if before == after || after.0.failure.is_some() {
            return None;
        }
        let earlier = self.applied(before.0, before.1, &[]).ok()?.hashes;
        let later = self.applied(after.0, after.1, &earlier).ok()?.hashes;
        shrinkage_violation(after.0.me, earlier.len(), later.len())
    }
}

#[derive(Clone, Default)]
pub(crate) struct SameEntries {
    /// For each log index, the entry that was applied there first, by any server, and the event that applied it.
    first: EcoVec<(EcoString, EventId)>,
    /// The state of each running server at its latest report, and that report's hashes.
    servers: BTreeMap<NodeId, (Snapshot, Vec<Option<u64>>)>,
    is_reported: bool,
}

impl SameEntries {
    /// Reads a server's applied entries, and compares them with all earlier reports. On a violation, returns its
    /// message and the earlier event that is contradicted, if there is one.
    fn conflict(&mut self, seen: &Seen<'_, Own>, server: &Server) -> Option<(String, Option<EventId>)> {
        let snapshot = Snapshot::new(Some(server), seen.stable);
        let earlier = match self.servers.get(&server.me) {
            Some((old, _)) if *old == snapshot => return None,
            Some((_, hashes)) => &hashes[..],
            None => &[],
        };
        let Entries { hashes, fresh } = match seen.protocol.applied(server, seen.stable, earlier) {
            Ok(entries) => entries,
            Err(sentence) => return Some((sentence, None)),
        };

        for (index, entry) in fresh {
            let Some((first, since)) = self.first.get(index) else {
                self.first.push((entry.into(), seen.event));
                continue;
            };
            if *first != entry {
                let shown = shorten(&entry, MAX_QUOTED_CHARS);
                let sentence = if index < earlier.len() {
                    format!("{}, but changes it to {shown}.", describe_applied_entry(server.me, index, first))
                } else {
                    format!(
                        "{}, but {} applies {shown} there.",
                        describe_applied_entry(since.node, index, first),
                        server.me
                    )
                };
                return Some((sentence, Some(*since)));
            }
        }
        if let Some(sentence) = shrinkage_violation(server.me, earlier.len(), hashes.len()) {
            return Some((sentence, Some(self.first[hashes.len()].1)));
        }

        self.servers.insert(server.me, (snapshot, hashes));
        None
    }
}

impl Monitor<Own> for SameEntries {
    fn name(&self) -> &'static str {
        SAME_ENTRIES
    }

    fn observe(&mut self, seen: Seen<'_, Own>, report: &mut Report<'_>) {
        let Some(server) = seen.state.and_then(State::server).filter(|server| server.failure.is_none())
        else {
            self.servers.remove(&seen.event.node);
            return;
        };
        if !self.is_reported
            && let Some((sentence, evidence)) = self.conflict(&seen, server)
        {
            self.is_reported = true;
            report.violated(sentence, evidence);
        }
    }
}
