//! Tests that released paths still name items that live in other crates. Most of the check happens at compile time.

use lightcone_protocols as old;
use lightcone_protocols::kit;
use lightcone_sim::protocol::Protocol;

/// Compiles only if both are one type.
fn same<T>(_: Option<T>, _: Option<T>) {}

#[test]
fn released_paths_name_the_same_types() {
    same(None::<old::raft::Log>, None::<kit::replicated::Log>);
    same(None::<old::consensus::raft::Digest>, None::<kit::digest::Digest>);
    same(None::<old::consensus::record::Record>, None::<kit::replicated::Record>);
    same(None::<old::consensus::quorum::Vote>, None::<kit::quorum::Vote>);
    same(None::<old::consensus::groups::Groups>, None::<old::transactions::groups::Groups>);
    same(None::<old::paxos::messages::Ballot>, None::<kit::synod::Ballot>);
    same(None::<old::two_phase_commit::messages::Decision>, None::<kit::commit::Decision>);
    same(None::<old::transactions::items::Key>, None::<kit::txn::items::Key>);
    same(None::<old::transactions::messages::Txn>, None::<kit::txn::outcome::Txn>);
    same(None::<old::hat::Ret>, None::<kit::txn::whole::Ret>);
    same(None::<old::hat::language::Op>, None::<kit::txn::whole::Op>);
    same(None::<old::common::list::List<u8>>, None::<old::list::List<u8>>);
    assert_eq!(old::transactions::TxnStore::NAME, "txn_store");
}
