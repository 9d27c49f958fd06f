//! Checks `txn-list-append` and `txn-rw-register` by Elle's rules.

use lightcone_check::{Budget, Data, Evidence, Model, Question, Verdict};

use super::{Calls, Findings, evidence, registers, verdict};
use crate::record::Record;

/// A small budget for finding anomalies that Maelstrom overlooks (`stricter`). That search is best effort.
const BEST_EFFORT_BUDGET: Budget = Budget { steps: 200_000, bytes: 1 << 28 };

/// The models of Lightcone that lie around one of Elle's. They are equal if Lightcone has that model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bounds {
    /// A run that violates this model violates Elle's.
    pub weaker: Model,
    /// A run that satisfies this model satisfies Elle's.
    pub stronger: Model,
}

/// Parses a name in `--consistency-models`.
pub fn model(name: &str) -> Option<Bounds> {
    use Model as M;
    let same = |model| (model, model);
    let (weaker, stronger) = match name.trim().trim_start_matches(':') {
        "PL-1" => same(M::ReadUncommitted),
        "PL-2" => same(M::ReadCommitted),
        "strong-session-PL-2" => same(M::StrongSessionReadCommitted),
        "PL-CS" => same(M::CursorStability),
        "PL-2+" => same(M::ConsistentView),
        "causal-cerone" => same(M::TxnCausal),
        "PL-2.99" => same(M::RepeatableRead),
        "PL-SI" => same(M::SnapshotIsolation),
        "PL-3" | "conflict-serializable" => same(M::Serializable),
        "PL-SS" | "strong-serializable" => same(M::StrictSerializable),
        "strong-session-PL-1" | "strong-session-read-uncommitted" => {
            (M::ReadUncommitted, M::StrongSessionReadCommitted)
        }
        "strong-PL-1" | "strong-read-uncommitted" => (M::ReadUncommitted, M::StrongSnapshotIsolation),
        "strong-PL-2" | "strong-read-committed" => {
            (M::StrongSessionReadCommitted, M::StrongSnapshotIsolation)
        }
        "PL-2L" | "monotonic-view" => (M::ReadCommitted, M::ConsistentView),
        "PL-MSR" | "monotonic-snapshot-read" => (M::ReadCommitted, M::SnapshotIsolation),
        "PL-FCV" | "forward-consistent-view" => (M::ConsistentView, M::SnapshotIsolation),
        "PL-3U" | "update-serializable" => (M::ConsistentView, M::Serializable),
        "update-atomic" => (M::ReadAtomic, M::SnapshotIsolation),
        "parallel-snapshot-isolation" => (M::TxnCausal, M::SnapshotIsolation),
        name => same(name.parse().ok().filter(|model| Data::ListAppend.models().contains(model))?),
    };
    Some(Bounds { weaker, stronger })
}

/// The models to look for violations of.
fn models(record: &Record) -> Vec<Model> {
    let named = record.test.consistency_models.iter().filter_map(|name| model(name));
    let named: Vec<Model> = named.map(|bounds| bounds.weaker).collect();
    if named.is_empty() { vec![Model::StrictSerializable] } else { named }
}

/// Records the requested models that Lightcone lacks. Such a model passes only if a stronger one holds.
fn check_substitutes(record: &Record, calls: &Calls, data: Data, findings: &mut Findings) {
    for name in &record.test.consistency_models {
        let Some(bounds) = model(name).filter(|bounds| bounds.weaker != bounds.stronger) else { continue };
        let (name, Bounds { weaker, stronger }) = (name.trim_start_matches(':'), bounds);
        findings.substitutes.push((name.to_owned(), bounds));
        if findings.failures.is_empty()
            && verdict(calls, data, stronger, Budget::default()).holds() != Some(true)
        {
            findings.doubt.get_or_insert_with(|| {
                format!(
                    "{name} is undecided, because the run passed only the weaker {weaker}, and not {stronger}"
                )
            });
        }
    }
}

/// Reports a reply that is no answer to its transaction, such as one with other steps.
fn wrong_reply(calls: &Calls, data: Data) -> Option<Evidence> {
    let question = Question { models: Vec::new(), ..Question::all(data) };
    let bad = lightcone_check::judge(&calls.history, &question).err()?;
    let operation =
        calls.history.operations.iter().position(|operation| Some(operation.index) == bad.index)?;
    Some(evidence("wrong-reply", &[operation], format!("A transaction got a wrong reply: {}.", bad.text)))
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
    findings.stricter.extend(wrong_reply(calls, Data::ListAppend));
    check_substitutes(record, calls, Data::ListAppend, &mut findings);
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
    findings.stricter.extend(wrong_reply(calls, Data::RwRegister));
    check_substitutes(record, calls, Data::RwRegister, &mut findings);
    findings
}
