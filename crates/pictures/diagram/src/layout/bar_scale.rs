//! The number of events that a full bar of the overview stands for.

use std::fmt;

use lightcone_sim::Ns;
use lightcone_sim::recorded::STEP;

use crate::base::text::grouped;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Scale {
    /// The events in a full bar, for servers and for clients. 0 if none are visible.
    pub full: [u32; 2],
    /// The time span of one bar, rounded.
    pub span: Ns,
    /// False if the run has no timestamps, in which case `span` measures events.
    pub(crate) is_timed: bool,
}

impl Scale {
    /// Formats a count as `4 in 44 ms`, or as `4 of 5 events` without timestamps.
    pub(crate) fn summary(&self, count: u32, noun: &str) -> String {
        let count = grouped(count as usize);
        match self.is_timed {
            true => format!("{count}{noun} in {}", self.span),
            false => format!("{count} of {} events", grouped((self.span.0 / STEP.0).max(1) as usize)),
        }
    }
}

impl fmt::Display for Scale {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.full {
            [servers, 0] => f.write_str(&self.summary(servers, " events")),
            [0, clients] => f.write_str(&self.summary(clients, " events")),
            [servers, clients] => {
                write!(f, "{} ({} for a client)", self.summary(servers, " events"), grouped(clients as usize))
            }
        }
    }
}
