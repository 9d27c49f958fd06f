//! The number of events that a full bar of the overview stands for.

use std::fmt;

use lightcone_sim::recorded::STEP;
use lightcone_sim::time::Ns;

use crate::base::text::grouped;

/// What a full bar stands for.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Scale {
    /// Events, on a server's lane and on a client's; 0 where there are none in sight.
    pub full: [u32; 2],
    /// The span of time that a bar is wide, as exactly as it matters.
    pub span: Ns,
    /// Whether that is a time; else it stands for so many events.
    pub(crate) is_timed: bool,
}

impl Scale {
    /// What a count stands for: `4 in 44 ms`, or where there are no times `4 of 5 events`.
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
