//! Re-exports that keep released paths working for items defined in `lightcone_kit`. Not used within this project.

pub mod raft {
    pub use lightcone_kit::digest::Digest;
    pub use lightcone_kit::replicated::{
        ApplyResult as Outcome, Change, Changes, Command, Config, Entry, Index, LastMembers, Log, Machine,
        Members, Op, Refused, Request, Ret, Sent, Serial, Snapshot, Term,
    };
}

pub mod paxos_messages {
    pub use lightcone_kit::synod::Ballot;
}

pub mod zab {
    pub use crate::zab::{ClientRequest as Ask, LeaderState as Leading};
}
