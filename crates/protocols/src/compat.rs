//! Re-exports that keep released paths working. Code in this repository uses the chapters' paths instead.

pub use lightcone_kit::{client, connection, fifo, hybrid, list, register, switch, tree};

pub use crate::avoiding_consensus::gossip;
pub use crate::clocks::{
    bank, berkeley, chat, cristian, itc, last_write_wins, lease, mutex, stopwatch, truetime, versions,
};
pub use crate::consensus::{
    ben_or, bully, chain, commit, corfu, fast, generalized, humming, multi, paxos, pbft, raft, vote, vr, zab,
};
pub use crate::consistency::{abd, backup, causal, dynamo, hat, search, session, single};
pub use crate::nodes::{counter, floodmin, metrics, oral, ping, stream, transfer, two_generals};
pub use crate::transactions::two_phase_commit;

/// Code that several protocols share: see [`kit`](crate::kit).
pub mod common {
    pub use super::{client, connection, fifo, hybrid, list, register, switch, tree};
    pub use crate::chunk;
}

pub(crate) mod of_consensus {
    pub use lightcone_kit::{one_log, quorum, synod};
    pub use lightcone_transactions::groups;

    pub mod record {
        pub use lightcone_kit::replicated::Record;
    }
}

pub(crate) mod of_transactions {
    pub use lightcone_consistency::isolation::*;
}
