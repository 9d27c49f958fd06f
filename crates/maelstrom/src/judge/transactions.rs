//! Checks `txn-list-append` and `txn-rw-register` by Elle's rules.

use lightcone_check::{Budget, Data, Model, Verdict};

use super::{Calls, Findings, registers, verdict};
use crate::record::Record;

/// A small budget for finding anomalies that Maelstrom overlooks (`stricter`). That search is best effort.
const BEST_EFFORT_BUDGET: Budget = Budget { steps: 200_000, bytes: 1 << 28 };

/// Parses a name in `--consistency-models`. An Elle model that Lightcone lacks maps to the next weaker one.
pub fn model(name: &str) -> Option<Model> {
    Some(match name.trim().trim_start_matches(':') {
        "PL-1" | "strong-session-PL-1" | "strong-PL-1" => Model::ReadUncommitted,
        "strong-session-read-uncommitted" | "strong-read-uncommitted" => Model::ReadUncommitted,
        "PL-2" | "PL-2L" | "PL-MSR" | "monotonic-view" | "monotonic-snapshot-read" => Model::ReadCommitted,
        "strong-session-PL-2" | "strong-PL-2" | "strong-read-committed" => Model::StrongSessionReadCommitted,
        "PL-CS" => Model::CursorStability,
        "PL-2+" | "PL-FCV" | "PL-3U" | "forward-consistent-view" | "update-serializable" => {
            Model::ConsistentView
        }
        "update-atomic" => Model::ReadAtomic,
        "causal-cerone" | "parallel-snapshot-isolation" => Model::TxnCausal,
        "PL-2.99" => Model::RepeatableRead,
        "PL-SI" => Model::SnapshotIsolation,
        "PL-3" | "conflict-serializable" => Model::Serializable,
        "PL-SS" | "strong-serializable" => Model::StrictSerializable,
        name => name.parse().ok().filter(|model| Data::ListAppend.models().contains(model))?,
    })
}

fn models(record: &Record) -> Vec<Model> {
    let named: Vec<Model> = record.test.consistency_models.iter().filter_map(|name| model(name)).collect();
    if named.is_empty() { vec![Model::StrictSerializable] } else { named }
}

/// Whether Elle checks this model for the same cycles as read committed.
pub(super) fn is_checked_as_read_committed(model: Model) -> bool {
    use Model as M;
    let is_session = matches!(model, M::SessionReadAtomic | M::TransactionalCausal | M::SessionPrefix);
    is_session || matches!(model, M::MonotonicAtomicView | M::ReadAtomic | M::TxnCausal | M::Prefix)
}

/// Checks `txn-list-append`. A list that is read shows the order of the appends to its key, so Lightcone's checker can
/// stand in for Elle.
pub(super) fn check_lists(record: &Record, calls: &Calls) -> Findings {
    let mut findings = Findings::default();
    let check = |model| verdict(calls, Data::ListAppend, model, Budget::default());
    for model in models(record) {
        match check(model) {
            Verdict::Holds(_) => {}
            Verdict::Unknown(why) => findings.doubt = Some(why),
            Verdict::Violated(evidence) => {
                let escapes_elle = is_checked_as_read_committed(model)
                    && evidence.anomaly != Some("internal")
                    && check(Model::ReadCommitted).holds() != Some(false);
                if escapes_elle { &mut findings.stricter } else { &mut findings.failures }.push(evidence);
            }
        }
    }
    findings.failures.dedup();
    findings
}

/// Elle infers only part of a register's version order. Lightcone's checker tries all orders, and its extra findings go
/// into `stricter`.
pub(super) fn check_registers(record: &Record, calls: &Calls) -> Findings {
    let mut findings = Findings::default();
    for model in models(record) {
        if let Some(evidence) = registers::anomaly(&calls.history, model) {
            findings.failures.push(evidence);
        } else if let Verdict::Violated(evidence) =
            verdict(calls, Data::RwRegister, model, BEST_EFFORT_BUDGET)
        {
            findings.stricter.push(evidence);
        }
    }
    findings.failures.dedup();
    findings.stricter.dedup();
    findings
}
