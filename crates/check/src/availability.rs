//! Measures availability: how servers handled requested operations, and the outcome for each client.
//!
//! Whether a design is available is a question about partitions, and is asked of each server that runs (Gilbert and Lynch,
//! *Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web Services*, 2002, §2.3: every
//! request that a node receives which has not failed must result in a response). A run cannot show that somebody would wait for
//! ever, so there is a patience: an answer later than that is none. [`Level`] says how available, after Bailis et al.,
//! *Highly Available Transactions: Virtues and Limitations*, 2014, §4.
//!
//! How good a service is to those who use it is another question, and servers do not matter for it: see [`service`].

pub mod service;

mod address;
mod conditions;

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

use ecow::EcoString;
use lightcone_sim::ids::NodeId;
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

use crate::runs::{RunHistory, history_of};
use address::Addresses;
use conditions::Conditions;
use service::{Answer, calls};

/// What became of an operation at the server that was asked first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fate {
    /// It was done, and its client heard of it in time.
    Answered,
    /// The server said no in time.
    Refused,
    /// There was no answer in time; or there was one, but from a server that this one could not talk with: the client had gone
    /// to the other side of a partition for it.
    TooLate,
}

#[doc(hidden)]
pub use crate::compat::availability::*;

/// An operation, and the server that was asked first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// The operation, as a place in the run's history.
    pub operation: u32,
    /// The server.
    pub server: NodeId,
    /// What became of it.
    pub fate: Fate,
    /// Whether the client had asked this server first for all that it wanted before.
    pub is_loyal: bool,
    /// Whether more than half of the servers could talk with each other all the while, this one among them.
    pub in_majority: bool,
}

/// What a server did with operations of a kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// How many it was asked for first.
    pub asked: u32,
    /// Of these: done, and answered in time.
    pub answered: u32,
    /// Refused in time.
    pub refused: u32,
    /// The rest.
    pub too_late: u32,
}

/// What each server did with each kind of operation: `read`, `write`, `txn`, …
pub type Tallies = BTreeMap<(NodeId, EcoString), Tally>;

/// How available something is while the network is partitioned. What comes later is more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// None of the others.
    Unavailable,
    /// Servers answer that can talk with more than half of all; others need not.
    Majority,
    /// A client that stays with one server is answered (*sticky* availability), whichever side that is on; one that changes
    /// need not be.
    Sticky,
    /// Every server that runs answers everybody (*high*, or *total* availability).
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

/// What servers did with all that they were asked for in a window of a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Availability {
    /// The run's history.
    pub told: RunHistory,
    /// Operations that a server was asked for which ran until it had answered, or until the patience was over. Those whose
    /// patience outlasts the run are left out, and so is what never came to a server.
    pub asked: Vec<Request>,
}

impl Availability {
    /// Looks at the operations that were begun in a window of true time.
    pub fn new(session: &dyn Session, window: Range<Ns>, patience: Ns) -> Availability {
        let history = history_of(session, Key::end_of(session.trace().reached()));
        let mut conditions = Conditions::new(session.trace());
        let mut addresses = Addresses::default();
        let mut requests = Vec::new();
        for call in calls(session, &history, Ns::ZERO..window.end) {
            // Those before the window tell where a client has been.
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

    /// What each server did with each kind of operation.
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

    /// How available operations of a kind were, or all of them; `None`: no server was asked for any.
    ///
    /// A run shows only what it has: that clients which change their server are answered too is known only where some do.
    pub fn level(&self, kind: Option<&str>) -> Option<Level> {
        let of_kind =
            || self.asked.iter().filter(|request| kind.is_none_or(|kind| self.kind(request) == kind));
        // Whether there are such, and all are answered.
        let all = |counts: &dyn Fn(&Request) -> bool| {
            let mut such = of_kind().filter(|request| counts(request)).peekable();
            such.peek().is_some() && such.all(|request| request.fate == Fate::Answered)
        };
        of_kind().next()?;
        let is_split = of_kind().any(|request| !request.in_majority);
        Some(match () {
            () if all(&|_| true) => Level::Total,
            // Where there is a smaller side, that is where it shows.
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
