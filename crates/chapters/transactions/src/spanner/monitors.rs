//! Timing invariants.

use lightcone_kit::readings::{RealTime, ms};
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::time::Ns;

use super::messages::Timestamp;
use super::{Spanner, State};

pub(super) const EXTERNAL_CONSISTENCY: &str = "external consistency";

/// A transaction that begins after another one was acknowledged has the greater timestamp (§4.1.2).
#[derive(Clone, Debug, Default)]
pub(super) struct ExternalConsistency(RealTime<Timestamp>);

impl Monitor<Spanner> for ExternalConsistency {
    fn name(&self) -> &'static str {
        EXTERNAL_CONSISTENCY
    }

    fn observe(&mut self, seen: Seen<'_, Spanner>, report: &mut Report<'_>) {
        let node = seen.event.node;
        let client = match seen.state {
            Some(State::Client(client)) => client,
            Some(State::Server(_)) => return,
            None => return self.0.forget(node),
        };
        if seen.asked.is_some() {
            self.0.begins(node);
        }
        let (told, at) = client.told;
        // Use `MIN` to skip the check: an aborted transaction has no timestamp, and with `behind` set, no real-time
        // order is promised.
        let at = at.filter(|_| seen.protocol.params.behind == Ns::ZERO).unwrap_or(Timestamp::MIN);
        // A read-only transaction skips commit wait, so later transactions may have lower timestamps.
        let counts = if client.has_only_read { Timestamp::MIN } else { at };
        let before = self.0.acknowledged(seen.event, told, &counts);
        if let Some((earlier, event)) = before.filter(|(earlier, _)| at != Timestamp::MIN && *earlier >= at) {
            let text = format!(
                "Another transaction was acknowledged before this one began, and has the timestamp \
                    {}, not less than {}.",
                ms(earlier),
                ms(at)
            );
            report.violated(text, [event]);
        }
    }
}
