//! Protocols that bring a small system of their own ([`lightcone_sim::explored::Modelled`]): one line each.

use crate::from_run::Entry;
use crate::model::Model;

macro_rules! systems {
    ($($protocol:ty,)*) => {
        /// What `lightcone explore` knows by their names.
        pub(crate) const MODELS: &[Model] = &[$(Model::registered::<$protocol>()),*];
        /// What the page can ask about their runs.
        pub(crate) const ENTRIES: &[Entry] = &[$(Entry::of::<$protocol>()),*];
    };
}

systems! {
    lightcone_protocols::bully::Bully,
    lightcone_protocols::avoiding_consensus::broadcast::Broadcast,
    lightcone_protocols::avoiding_consensus::plumtree::Plumtree,
    lightcone_protocols::avoiding_consensus::swim::Swim,
    lightcone_protocols::avoiding_consensus::crdt::Crdt,
    lightcone_protocols::avoiding_consensus::epidemic::Epidemic,
    lightcone_protocols::avoiding_consensus::ramp::Ramp,
    lightcone_protocols::avoiding_consensus::calm::Calm,
    lightcone_protocols::transactions::three_phase_commit::ThreePhaseCommit,
    lightcone_protocols::transactions::single_writer::SingleWriter,
    lightcone_protocols::transactions::percolator::Percolator,
    lightcone_protocols::transactions::saga::Saga,
    lightcone_protocols::transactions::shards::Shards,
    lightcone_protocols::transactions::spanner::Spanner,
    lightcone_protocols::transactions::cockroach::Cockroach,
    lightcone_protocols::transactions::calvin::Calvin,
    lightcone_protocols::transactions::cerberus::Cerberus,
    lightcone_protocols::fast::Fast,
    lightcone_protocols::generalized::Generalized,
    lightcone_protocols::commit::Commit,
    lightcone_protocols::vr::Vr,
    lightcone_protocols::zab::Zab,
    lightcone_protocols::chain::Chain,
    lightcone_protocols::corfu::Corfu,
    lightcone_protocols::humming::Humming,
    lightcone_protocols::pbft::Pbft,
}
