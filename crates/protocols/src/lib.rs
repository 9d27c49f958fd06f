//! The protocols, one module each: a pure state machine from its paper, with its invariants, its client and its view.
//!
//! A new protocol is a new module here and one line in `protocols!` below. Where a scenario is to be able to carry its
//! messages over connections, the line says that, too: `run_NAME + connections: module::Type`.

use lightcone_sim::protocol::Protocol;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::run::Run;
use lightcone_sim::scenario::Scenario;
use lightcone_sim::session::Session;
use lightcone_sim::validate::BadScenario;

pub mod avoiding_consensus;
pub mod clocks;
pub mod common;
pub mod consensus;
pub mod consistency;
pub mod nodes;
pub mod reference;
pub mod transactions;

// Each protocol is also found without its chapter.
pub use avoiding_consensus::gossip;
pub use clocks::{
    bank, berkeley, chat, cristian, itc, last_write_wins, lease, mutex, stopwatch, truetime, versions,
};
pub use common::{chunk, client, connection, fifo, hybrid, list, register, switch, tree};
use common::{digest, hunted, readings, recorded, stack, words};
pub use consensus::{
    ben_or, bully, chain, commit, corfu, fast, generalized, humming, multi, paxos, pbft, raft, vote, vr, zab,
};
pub use consistency::{abd, backup, causal, dynamo, hat, search, session, single};
pub use nodes::{counter, floodmin, metrics, oral, ping, stream, transfer, two_generals};
pub use transactions::two_phase_commit;

chunk::protocols! {
    link_raft: raft::Raft, // The page begins with it.
    run_paxos + connections: paxos::Paxos,
    run_multi_paxos: multi::Multi,
    run_fast_paxos: fast::Fast,
    run_generalized_paxos: generalized::Generalized,
    run_commit: commit::Commit,
    run_2pc + connections: two_phase_commit::TwoPhaseCommit,
    run_3pc: transactions::three_phase_commit::ThreePhaseCommit,
    run_single_writer: transactions::single_writer::SingleWriter,
    run_percolator: transactions::percolator::Percolator,
    run_saga: transactions::saga::Saga,
    run_shards: transactions::shards::Shards,
    run_spanner: transactions::spanner::Spanner,
    run_cockroach: transactions::cockroach::Cockroach,
    run_calvin: transactions::calvin::Calvin,
    run_cerberus: transactions::cerberus::Cerberus,
    run_vote: vote::Vote,
    run_benor: ben_or::BenOr,
    run_bully: bully::Bully,
    run_vr: vr::Vr,
    run_zab: zab::Zab,
    run_chain: chain::Chain,
    run_corfu: corfu::Corfu,
    run_humming: humming::Humming,
    run_pbft: pbft::Pbft,
    run_generals + connections: two_generals::TwoGenerals,
    run_gossip: gossip::Gossip,
    run_broadcast: avoiding_consensus::broadcast::Broadcast,
    run_epidemic: avoiding_consensus::epidemic::Epidemic,
    run_plumtree: avoiding_consensus::plumtree::Plumtree,
    run_push_sum: avoiding_consensus::push_sum::PushSum,
    run_swim: avoiding_consensus::swim::Swim,
    run_crdt: avoiding_consensus::crdt::Crdt,
    run_ramp: avoiding_consensus::ramp::Ramp,
    run_calm: avoiding_consensus::calm::Calm,
    run_ping + connections: ping::Ping,
    run_floodmin: floodmin::FloodMin,
    run_oral: oral::Oral,
    run_transfer: transfer::Transfer,
    run_versions: versions::Versions,
    run_itc: itc::Itc,
    run_counter: counter::Counter,
    run_mutex: mutex::Mutex,
    run_bank: bank::Bank,
    run_stream: stream::Stream,
    run_metrics: metrics::Metrics,
    run_cristian: cristian::Cristian,
    run_berkeley: berkeley::Berkeley,
    run_truetime: truetime::TrueTime,
    run_stopwatch: stopwatch::Stopwatch,
    run_lease: lease::Lease,
    run_lww: last_write_wins::LastWriteWins,
    run_chat + connections: chat::Chat,
    run_single: single::Single,
    run_backup: backup::Backup,
    run_abd: abd::Abd,
    run_session: session::Session,
    run_dynamo: dynamo::Dynamo,
    run_causal: causal::Causal,
    run_search: search::Search,
    run_txn_store: transactions::TxnStore,
    run_hat: hat::Hat,
    run_tcommit: reference::tcommit::TCommit,
    run_two_phase: reference::two_phase::TwoPhase,
    run_paxos_commit: reference::paxos_commit::PaxosCommit,
    run_paxos_tla: reference::paxos_tla::PaxosTla,
    run_lamport_mutex: reference::lamport_mutex::LamportMutex,
    run_chang_roberts: reference::chang_roberts::ChangRoberts,
    run_echo: reference::echo::Echo,
}

/// A protocol of the list above.
pub trait Registered: Protocol {
    /// [`Run::start`] as this crate has compiled it. Other crates call this to save compiling it again.
    fn start_run(scenario: Scenario) -> Result<Run<Self>, BadScenario>;

    /// The protocol with the parameters of a scenario, compiled here for the same reason.
    fn configured(scenario: &Scenario) -> Result<Self, BadScenario>;

    /// [`lightcone_sim::registry::start`], likewise.
    fn start_session(scenario: Scenario) -> Result<Box<dyn Session>, BadScenario>;

    /// Parameters as a scenario has them, likewise.
    fn params_json(params: &Self::Params) -> serde_json::Result<serde_json::Value>;
}

/// Every protocol, in the order in which it is offered.
///
/// Never inlined: every caller, including some seventy test programs, would compile the runs of all protocols again.
#[inline(never)]
pub fn all() -> &'static [ProtocolEntry] {
    ALL
}

/// The protocol of this name, or what runs recordings; one that is in a chunk has no more than its names until that has been
/// fetched.
#[inline(never)]
pub fn find(name: &str) -> Option<&'static ProtocolEntry> {
    let known = || all().iter().find(|entry| entry.name == name);
    chunk::fetched(name).or_else(known).or_else(|| recorded::find(name))
}
