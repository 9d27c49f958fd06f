//! Notices when the run of a [program] would fill the memory before it ends.
//!
//! The guard changes no event. It only makes `run_until` return early, and the caller decides whether to go on. A
//! correct program can also reach the guard's limits, so blame the program only if an [`Onset`] is found.

mod onset;

use std::fmt;

pub use self::onset::Onset;
use crate::order::{Key, MESSAGE, TIMER};
use crate::protocol::program;
use crate::trace::Trace;
use crate::{Ns, Scenario};

/// The number of events between two checks.
const CHECK_EVERY: u64 = 256;
const WINDOW: Ns = Ns::ms(1);
const MAX_IN_WINDOW: u64 = 50_000;
const MAX_MESSAGES: usize = 50_000;
const MAX_TIMERS: usize = 10_000;
/// Too many messages in flight are reported as `Runaway::TimerLoop` if the last event is a timer, and more than this
/// many events have happened within the current `WINDOW` of simulated time.
const BUSY_WINDOW: u64 = 1_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Runaway {
    TimerLoop,
    MessageLoop,
    Messages,
    Timers,
    /// Each message leads to several more, generation after generation.
    ForkingMessages,
    ForkingTimers,
}

impl Runaway {
    pub fn headline(self) -> &'static str {
        match self {
            Runaway::TimerLoop | Runaway::MessageLoop => "Time does not advance",
            Runaway::Messages | Runaway::ForkingMessages => "Messages multiply",
            Runaway::Timers | Runaway::ForkingTimers => "Timers multiply",
        }
    }
}

/// Writes the cause and its remedy, worded to follow a colon, without a final full stop.
impl fmt::Display for Runaway {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Runaway::TimerLoop => f.write_str(
                "time does not advance. Does a timer of 0 ms set itself again? Give it 1 ms or more",
            ),
            Runaway::MessageLoop => f.write_str(
                "time does not advance. Do messages answer each other without delay? End the exchange, or give the network a latency",
            ),
            Runaway::Messages => write!(
                f,
                "more than {MAX_MESSAGES} messages are on their way. Do messages or timers multiply? Pass on only what is new"
            ),
            Runaway::Timers => write!(
                f,
                "a node has more than {MAX_TIMERS} timers. Do timers multiply? Each name is a timer of its own"
            ),
            Runaway::ForkingMessages => {
                f.write_str("messages multiply. Each leads to several more. Pass on only what is new")
            }
            Runaway::ForkingTimers => f.write_str(
                "timers multiply. Each leads to several more. Does a retry start a second loop? Let each time-out start one retry at most",
            ),
        }
    }
}

pub(crate) struct Guard {
    /// The event count at which the next check is due.
    pub due: u64,
    /// The reason why the last call of `run_until` returned early.
    pub found: Option<Runaway>,
    /// The time and the event count at which the current window began.
    window: (Ns, u64),
    /// The number of timers at which `check_forks` next examines the trace. It rises after each check, because a check
    /// reads the whole trace.
    suspect_timers: usize,
}

impl Guard {
    /// Only programs are checked. A correct compiled protocol with a thousand nodes would exceed these limits.
    pub fn new(scenario: &Scenario) -> Guard {
        let due = if scenario.protocol == program::NAME { CHECK_EVERY } else { u64::MAX };
        Guard { due, found: None, window: (Ns::ZERO, 0), suspect_timers: onset::MANY_TIMERS }
    }

    /// Returns whether the run must stop after the event `last`. `timers` is the highest number of timers at any one
    /// node.
    pub fn check(&mut self, last: Key, events: u64, queue: impl Iterator<Item = Key>, timers: usize) -> bool {
        self.due = events + CHECK_EVERY;
        if last.at >= self.window.0 + WINDOW {
            self.window = (last.at, events);
        }

        let in_window = events - self.window.1;
        let is_stalled = in_window > MAX_IN_WINDOW;
        let is_flooded = queue.filter(|key| key.kind() == MESSAGE).count() > MAX_MESSAGES;
        self.found = if timers > MAX_TIMERS {
            Some(Runaway::Timers)
        } else if last.kind() == TIMER && (is_stalled || is_flooded && in_window > BUSY_WINDOW) {
            Some(Runaway::TimerLoop)
        } else if is_flooded {
            Some(Runaway::Messages)
        } else {
            is_stalled.then_some(Runaway::MessageLoop)
        };
        self.found.is_some()
    }

    /// Returns whether the run must stop because its timers multiply. This check stops the run long before
    /// `MAX_TIMERS`, which would take minutes to reach if each timer has a pending JavaScript promise.
    pub fn check_forks(&mut self, trace: &Trace, timers: usize) -> bool {
        if timers < self.suspect_timers {
            return false;
        }

        self.suspect_timers = timers + timers / 8;
        self.found = onset::of_timers(trace, onset::MANY_TIMERS).map(|onset| onset.runaway);
        self.found.is_some()
    }
}
