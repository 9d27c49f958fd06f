//! Chapter 4: consensus and leader election.
//!
//! Each public module implements one protocol for the simulator, with its invariants and example scenarios. Read
//! `paxos/mod.rs` first for agreement on a single value, then `raft/mod.rs` for a replicated log.
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod ben_or;
pub mod bully;
pub mod chain;
pub mod commit;
pub mod corfu;
mod drawn;
pub mod fast;
pub mod generalized;
pub mod humming;
pub mod multi;
mod named;
pub mod paxos;
pub mod pbft;
pub mod raft;
pub mod vote;
pub mod vr;
pub mod zab;

lightcone_building_blocks::chapter! {
    link_raft + connections: raft::Raft => explored, // Raft is in the main module; its chunk holds the rest.
    run_paxos + connections: paxos::Paxos => explored,
    run_multi_paxos: multi::Multi => explored,
    run_fast_paxos: fast::Fast => explored,
    run_generalized_paxos: generalized::Generalized => explored,
    run_commit: commit::Commit => explored,
    run_vote: vote::Vote => explored,
    run_benor: ben_or::BenOr => explored,
    run_bully: bully::Bully => explored,
    run_vr: vr::Vr => explored,
    run_zab: zab::Zab => explored,
    run_chain: chain::Chain => explored,
    run_corfu: corfu::Corfu => explored,
    run_humming: humming::Humming => explored,
    run_pbft: pbft::Pbft => explored,
}
