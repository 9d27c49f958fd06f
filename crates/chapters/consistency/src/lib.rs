//! Chapter 2: replicated stores and their consistency and isolation guarantees. Each protocol has its own module. Read
//! `single` first, the unreplicated baseline, and then `backup` and `abd`.
//!
//! This crate is internal to Lightcone: its names can change in any release.

pub mod abd;
pub mod backup;
pub mod causal;
pub mod dynamo;
pub mod hat;
pub mod isolation;
pub mod search;
pub mod session;
pub mod single;

lightcone_building_blocks::chapter! {
    run_single: single::Single,
    run_backup: backup::Backup,
    run_abd: abd::Abd,
    run_session: session::Session,
    run_dynamo: dynamo::Dynamo,
    run_causal: causal::Causal,
    run_search: search::Search,
    run_txn_store: isolation::TxnStore => explored,
    run_hat: hat::Hat,
}
