//! Released paths of what is in the kit. Our own code does not use them.

pub mod raft {
    pub use lightcone_kit::digest::Digest;
    pub use lightcone_kit::replicated::{
        Change, Changes, Command, Config, Entry, Index, LastMembers, Log, Machine, Members, Op, Outcome,
        Refused, Request, Ret, Sent, Serial, Snapshot, Term,
    };
}

pub mod paxos_messages {
    pub use lightcone_kit::synod::Ballot;
}
