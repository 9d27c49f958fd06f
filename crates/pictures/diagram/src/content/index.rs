//! An index of a whole run, built once for the overview.

use lightcone_sim::ids::EventId;
use lightcone_sim::sorted;
use lightcone_sim::trace::{EventKind, FateKind, Instant, Trace};

/// A node's crash, amnesia, pause, recovery or resumption.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fault {
    pub at: Instant,
    pub id: EventId,
    pub kind: EventKind,
}

#[derive(Debug, Default)]
pub(crate) struct Index {
    /// By sender: the send times of lost messages, sorted.
    pub lost: Vec<Vec<Instant>>,
    /// By lane, in order.
    pub faults: Vec<Vec<Fault>>,
}

impl Index {
    /// Scans every event and message once.
    pub fn new(trace: &Trace) -> Index {
        let mut index = Index::default();
        for (node, line) in trace.lanes() {
            let is_lost = |kind| matches!(kind, FateKind::Dropped | FateKind::Cut | FateKind::ToCrashed);
            let all = line.messages.iter().chain(line.copies.iter().map(|(_, copy)| copy));
            let mut lost: Vec<Instant> =
                all.filter(|message| is_lost(message.fate.kind)).map(|message| message.sent).collect();
            sorted::sort(&mut lost);
            index.lost.push(lost);
            let events = line.events.iter().zip(1..).filter(|(event, _)| {
                matches!(
                    event.kind,
                    EventKind::Crash
                        | EventKind::Amnesia
                        | EventKind::Recover
                        | EventKind::Pause
                        | EventKind::Resume
                )
            });
            let fault = |(event, index): (&lightcone_sim::trace::EventRecord, u32)| Fault {
                at: event.key.instant(),
                id: EventId { node, index },
                kind: event.kind,
            };
            index.faults.push(events.map(fault).collect());
        }
        index
    }
}
