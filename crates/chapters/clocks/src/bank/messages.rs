//! Payments, snapshots, and their messages.

use std::fmt;

use lightcone_building_blocks::fifo::Again;
use lightcone_building_blocks::operations;
use lightcone_sim::NodeId;
use lightcone_sim::ids::OpId;
use lightcone_sim::sorted::Map;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Snapshot {
    /// The initiator's sequence number, from 1.
    pub number: u32,
    pub initiator: NodeId,
}

impl fmt::Display for Snapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.initiator, self.number)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Flow {
    pub payments: u32,
    pub amount: u64,
}

impl Flow {
    pub(super) fn add(&mut self, amount: u64) {
        self.payments += 1;
        self.amount += amount;
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ledger {
    pub balance: u64,
    /// Payments sent, by receiver.
    pub paid: Map<NodeId, Flow>,
    /// Payments received, by payer.
    pub got: Map<NodeId, Flow>,
}

/// One account's part of a snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Part {
    pub books: Ledger,
    /// The payments recorded as in flight to this account, by payer.
    pub channels: Map<NodeId, Vec<u64>>,
}

impl Part {
    pub(crate) fn on_the_way(&self) -> u64 {
        self.channels.values().flatten().sum()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Body {
    Pay(u64),
    /// Marks the cut on this channel: messages sent after the marker are not part of the snapshot.
    Marker(Snapshot),
    /// Naive method only: asks the receiver to record its balance.
    WriteDown(Snapshot),
    Report(Snapshot, Part),
    /// Client to account: take a snapshot.
    Take(OpId),
    Counted(OpId, Total),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Pay,
    /// Retransmits unacknowledged messages.
    Again,
}

impl From<Again> for Timer {
    fn from(_: Again) -> Timer {
        Timer::Again
    }
}

/// The only client operation: asks an account to initiate a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Take;

operations! {
    Take { "snapshot" => Take }
    usage: "write `snapshot`: accounts pay by themselves, and there is nothing else to ask for",
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Total {
    /// The recorded balances plus the money recorded as in flight.
    pub counted: u64,
    pub issued: u64,
}

impl fmt::Display for Total {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Total { counted, issued } = *self;
        write!(f, "{counted} of {issued}")?;
        if counted < issued {
            write!(f, ", {} too little", issued - counted)
        } else if counted > issued {
            write!(f, ", {} too much", counted - issued)
        } else {
            Ok(())
        }
    }
}
