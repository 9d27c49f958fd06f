//! Measures availability: how servers handled the operations that clients requested.
//!
//! Availability is judged during partitions, for each running server (Gilbert and Lynch, *Brewer's Conjecture and the
//! Feasibility of Consistent, Available, Partition-Tolerant Web Services*, 2002, §2.3: every request received by a
//! non-failing node must result in a response). A finite run cannot show that a client would wait forever, so a
//! response later than a timeout (`patience`) counts as none. [`Level`] classifies the result, after Bailis et al.,
//! *Highly Available Transactions: Virtues and Limitations*, 2014, §4.
//!
//! For the quality of service as clients see it, regardless of the server, see [`service`].

pub mod service;

mod address;
mod conditions;

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

use ecow::EcoString;
use lightcone_sim::order::Key;
use lightcone_sim::{NodeId, Ns, Session};

use crate::runs::{RunHistory, history_of};
use address::Addresses;
use conditions::Conditions;
use service::{Answer, calls};

/// The outcome of an operation at the first server that the client contacted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fate {
    /// The operation completed, and the client got the response in time.
    Answered,
    /// The server rejected the operation in time.
    Refused,
    /// No response came in time, or the response came from a server on the other side of a partition.
    TooLate,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// An index into the operations of the run's history.
    pub operation: u32,
    pub server: NodeId,
    pub fate: Fate,
    /// Whether the client has been sticky so far: this server was the first one contacted for each of its operations.
    pub is_loyal: bool,
    /// Whether this server was connected to a majority of the servers throughout the request.
    pub in_majority: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Requests that went to this server first: the sum of the other three counts.
    pub asked: u32,
    pub answered: u32,
    pub refused: u32,
    pub too_late: u32,
}

/// A tally per server and kind of operation (`read`, `write`, `txn`, …).
pub type Tallies = BTreeMap<(NodeId, EcoString), Tally>;

/// Availability during a network partition, ordered from least to most available.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// None of the higher levels is met.
    Unavailable,
    /// Servers that are connected to a majority respond. Others need not.
    Majority,
    /// *Sticky* availability: a client that stays with one server gets responses, on either side of the partition.
    Sticky,
    /// *High* or *total* availability: every running server responds to every client.
    Total,
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Level::Unavailable => "unavailable",
            Level::Majority => "majority",
            Level::Sticky => "sticky",
            Level::Total => "total",
        })
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Availability {
    pub told: RunHistory,
    /// The requests whose server stayed up until the response or the timeout. Excludes operations that were never sent
    /// to a server, and those that had neither a response nor a timeout when the run ended.
    pub asked: Vec<Request>,
}

impl Availability {
    /// Examines the operations that began in `window` (true time). `patience` is the timeout for a response.
    pub fn new(session: &dyn Session, window: Range<Ns>, patience: Ns) -> Availability {
        let history = history_of(session, Key::end_of(session.trace().reached()));
        let mut conditions = Conditions::new(session.trace());
        let mut addresses = Addresses::default();
        let mut requests = Vec::new();
        for call in calls(session, &history, Ns::ZERO..window.end) {
            // Calls before the window are needed too: they show which servers the client has used.
            let Some(address) = addresses.next(session.trace(), history.ids[call.operation as usize]) else {
                continue;
            };
            if call.at < window.start || (call.answer.is_none() && call.waited < patience) {
                continue;
            }
            let (server, by) = (address.server, address.answered_by.unwrap_or(address.server));
            let until = call.at + call.waited.min(patience);
            let Some(stood) = conditions.of(server, by, call.at, until) else { continue };
            let fate = match call.answer.filter(|_| call.waited <= patience && stood.could_talk) {
                Some(Answer::Done) => Fate::Answered,
                Some(Answer::Refused) => Fate::Refused,
                None => Fate::TooLate,
            };
            let (operation, is_loyal, in_majority) = (call.operation, address.is_loyal, stood.in_majority);
            requests.push(Request { operation, server, fate, is_loyal, in_majority });
        }
        Availability { told: history, asked: requests }
    }

    pub fn tallies(&self) -> Tallies {
        let mut tallies = Tallies::new();
        for request in &self.asked {
            let tally = tallies.entry((request.server, self.kind(request).into())).or_default();
            tally.asked += 1;
            *match request.fate {
                Fate::Answered => &mut tally.answered,
                Fate::Refused => &mut tally.refused,
                Fate::TooLate => &mut tally.too_late,
            } += 1;
        }
        tallies
    }

    /// Returns the availability of one kind of operation, or of all if `kind` is `None`. Returns `None` if there were
    /// no such requests.
    ///
    /// The run can tell total from sticky availability only if some clients switch servers.
    pub fn level(&self, kind: Option<&str>) -> Option<Level> {
        let of_kind =
            || self.asked.iter().filter(|request| kind.is_none_or(|kind| self.kind(request) == kind));
        // Whether at least one request matches, and all matching requests were answered.
        let all = |counts: &dyn Fn(&Request) -> bool| {
            let mut such = of_kind().filter(|request| counts(request)).peekable();
            such.peek().is_some() && such.all(|request| request.fate == Fate::Answered)
        };
        of_kind().next()?;
        let is_split = of_kind().any(|request| !request.in_majority);
        Some(match () {
            () if all(&|_| true) => Level::Total,
            // If there is a minority side, sticky clients must have been answered there too.
            () if all(&|request| request.is_loyal)
                && (!is_split || all(&|request| request.is_loyal && !request.in_majority)) =>
            {
                Level::Sticky
            }
            () if all(&|request| request.in_majority) => Level::Majority,
            () => Level::Unavailable,
        })
    }

    fn kind(&self, request: &Request) -> &str {
        &self.told.history.operations[request.operation as usize].f
    }
}
