//! Fault models and workloads for `lightcone hunt`, shared by several protocols. In a workload's operations, `{c}`
//! becomes the client's number and `{n}` its count of operations.

use lightcone_sim::Ns;
use lightcone_sim::protocol::promise::{Hazard, Hazards};

/// The fail-stop model: servers may crash and restart, but messages arrive on time, so a silent server must be down.
pub const FAIL_STOP: Hazards = Hazards::of(&[
    Hazard::Crash,
    Hazard::ManyCrashes,
    Hazard::Restart,
    Hazard::ClientCrash,
    Hazard::Skew,
    Hazard::Jump,
]);

/// An asynchronous system, except that clocks measure durations correctly, as leases need.
pub const LEASES: Hazards = Hazards::ASYNCHRONOUS.without(&[Hazard::Drift, Hazard::Timer]);

/// An asynchronous system in which a node that crashes stays down.
pub const NO_RESTART: Hazards = Hazards::ASYNCHRONOUS.without(&[Hazard::Restart, Hazard::ClientRestart]);

/// The faults that a protocol tolerates with a lease of this length. A length of 0 means no lease.
pub fn with_lease(lease: Ns) -> Hazards {
    if lease == Ns::ZERO { Hazards::ASYNCHRONOUS } else { LEASES }
}

// Each value is written once, so that a checker can tell which write a read saw.

pub const REGISTERS: &[&str] = &["put x {c}00{n}", "get x", "get x", "put y {c}00{n}", "get y"];

/// Reads, writes and appends. An append that is executed twice leaves its text in the value twice, so a read reveals
/// it.
pub const STORE: &[&str] = &["put x {c}.{n}", "append x {c}.{n}", "get x", "get x", "put y {c}.{n}", "get y"];

/// Proposals for consensus. The values have no dot, so that nobody takes them for ballots such as `1.A`.
pub const PROPOSALS: &[&str] = &["propose v{c}_{n}"];

/// Transactions for the atomic commit protocols. In some of them, B votes no.
pub const COMMITS: &[&str] = &["run", "run", "run", "run no=B"];

/// Messages to broadcast.
pub const NEWS: &[&str] = &["news {c}.{n}"];

/// Transactions that read and append to two lists, `x` and `y`.
pub const TRANSACTIONS: &[&str] = &[
    "txn r x, append y {c}{n}",
    "txn r y, append x {c}{n}",
    "txn append x {c}{n}, append y {c}{n}",
    "txn r x, r y",
];

/// Transactions over two lists, with readers that keep their snapshot while writers commit.
pub const SLOW_READERS: &[&str] = &[
    "txn append x {c}{n}, append y {c}{n}",
    "txn append y {c}{n}, append x {c}{n}",
    "txn r x, wait 100ms, r y",
    "txn r y, wait 100ms, r x",
];

/// Transactions that each touch one list.
pub const ONE_ITEM: &[&str] = &["txn r x, append x {c}{n}", "txn r y, append y {c}{n}", "txn r x", "txn r y"];
