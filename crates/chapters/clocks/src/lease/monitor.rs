//! The invariant of a lock.

use lightcone_sim::NodeId;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};

use super::{Lease, STORAGE, State};

/// Checks that the storage accepts no write under an older lease after one under a newer lease.
#[derive(Clone, Debug, Default)]
pub(super) struct OneHolder {
    taken: u32,
    /// The token, client and storage event of the accepted write with the greatest token.
    greatest: Option<(u32, NodeId, EventId)>,
}

impl Monitor<Lease> for OneHolder {
    fn name(&self) -> &'static str {
        "writes in lease order"
    }

    fn observe(&mut self, seen: Seen<'_, Lease>, report: &mut Report<'_>) {
        if seen.event.node != STORAGE {
            return;
        }
        let (last, taken) = match seen.state {
            Some(State::Storage(last, taken, _)) => (*last, *taken),
            _ => (None, 0),
        };
        let is_new = std::mem::replace(&mut self.taken, taken) < taken;
        let Some((token, from)) = last.filter(|_| is_new) else { return };
        match self.greatest {
            Some((greatest, other, event)) if token < greatest => {
                let text = format!(
                    "{from} writes under lease {token}, although {other} has already written under the later lease {greatest}."
                );
                report.violated(text, [event]);
            }
            _ => self.greatest = Some((token, from, seen.event)),
        }
    }
}
