//! Tests the isolation checkers against histories with known verdicts, against brute-force definitions, and on
//! malformed histories.

mod definitions;
mod files;
mod histories;
#[path = "../../../../../tests/bench-check/src/lists.rs"]
mod store;
mod stories;

use std::collections::BTreeMap;

use lightcone_check::{Data, Evidence, History, Model, Question, Relation, Verdict, judge};
use lightcone_test_data::{is_sample, sample};

use self::histories::{Source, shown};

/// Asserts that the evidence is well formed: its edges form a cycle of a kind that the model forbids.
fn check(history: &History, model: Model, evidence: &Evidence) {
    let Evidence { anomaly, text, operations, cycle } = evidence;
    let told = || format!("{model}: {evidence:?}\n{}", shown(history));
    assert!(anomaly.is_some() && !text.is_empty() && !operations.is_empty(), "{}", told());
    assert!(
        operations.iter().all(|&operation| (operation as usize) < history.operations.len()),
        "{}",
        told()
    );
    for (edge, next) in cycle.iter().zip(cycle.iter().cycle().skip(1)) {
        assert!(edge.to == next.from && edge.from != edge.to && !edge.text.is_empty(), "{}", told());
        let (from, to) = (&history.operations[edge.from as usize], &history.operations[edge.to as usize]);
        match edge.relation {
            Relation::Session => assert!(from.process == to.process && from.is_before(to), "{}", told()),
            Relation::RealTime => assert!(from.is_before(to), "{}", told()),
            _ => assert!(edge.key.is_some(), "{}", told()),
        }
    }
    let missed = cycle.iter().filter(|edge| edge.relation == Relation::ReadWrite).count();
    let most = match model {
        _ if *anomaly == Some("lost-update") => 2,
        Model::ReadUncommitted | Model::ReadCommitted | Model::StrongSessionReadCommitted => 0,
        Model::ConsistentView => 1,
        _ => usize::MAX,
    };
    assert!(missed <= most, "{}", told());
}

/// (stronger, weaker) pairs among the models that this crate checks. They are taken from
/// <https://jepsen.io/consistency>, and from `models` in Elle's `src/elle/consistency_model.clj` (jepsen-io/elle at
/// ccdee6f).
const IMPLICATIONS: &[(Model, Model)] = &[
    (Model::ReadCommitted, Model::ReadUncommitted),
    (Model::MonotonicAtomicView, Model::ReadCommitted),
    (Model::CursorStability, Model::ReadCommitted),
    (Model::ConsistentView, Model::CursorStability),
    (Model::RepeatableRead, Model::MonotonicAtomicView),
    (Model::RepeatableRead, Model::CursorStability),
    (Model::SnapshotIsolation, Model::MonotonicAtomicView),
    (Model::SnapshotIsolation, Model::Prefix),
    (Model::Serializable, Model::RepeatableRead),
    (Model::Serializable, Model::SnapshotIsolation),
    (Model::StrongSessionReadCommitted, Model::ReadCommitted),
    (Model::StrongSessionSnapshotIsolation, Model::SnapshotIsolation),
    (Model::StrongSessionSnapshotIsolation, Model::StrongSessionReadCommitted),
    (Model::StrongSessionSerializable, Model::Serializable),
    (Model::StrongSessionSerializable, Model::StrongSessionSnapshotIsolation),
    (Model::StrongSnapshotIsolation, Model::StrongSessionSnapshotIsolation),
    (Model::StrictSerializable, Model::SnapshotIsolation),
    (Model::StrictSerializable, Model::Serializable),
    (Model::StrictSerializable, Model::StrongSessionSerializable),
    (Model::StrictSerializable, Model::StrongSnapshotIsolation),
    (Model::ReadAtomic, Model::MonotonicAtomicView),
    (Model::TxnCausal, Model::ReadAtomic),
    (Model::Prefix, Model::TxnCausal),
];

#[track_caller]
fn agree(data: Data, seed: u64, count: usize) {
    let mut source = Source::new(data, seed);
    let mut seen: BTreeMap<&str, [usize; 2]> = BTreeMap::new();
    for number in sample(0..count) {
        let history = source.history();
        let report = judge(&history, &Question::all(data)).unwrap();
        let defined = definitions::verdicts(data, &history);
        let mut judged = BTreeMap::new();
        for (model, verdict) in &report.verdicts {
            let holds = defined[model.name()];
            seen.entry(model.name()).or_default()[usize::from(holds)] += 1;
            assert_eq!(verdict.holds(), Some(holds), "{model} of history {number}:\n{}", shown(&history));
            if let Verdict::Violated(evidence) = verdict {
                check(&history, *model, evidence);
            }
            judged.insert(*model, holds);
        }
        for (stronger, weaker) in IMPLICATIONS {
            assert!(!judged[stronger] || judged[weaker], "{stronger} but not {weaker}:\n{}", shown(&history));
        }
    }
    for (model, [violated, holds]) in seen {
        assert!(
            is_sample() || violated > count / 100 && holds > count / 100,
            "{model}: {violated} violated, {holds} hold"
        );
    }
}

#[test]
fn sweep_lists_are_judged_as_the_definitions_say() {
    agree(Data::ListAppend, 1, 4_000);
}

#[test]
fn sweep_registers_are_judged_as_the_definitions_say() {
    agree(Data::RwRegister, 2, 4_000);
}

#[test]
fn histories_of_no_sense_are_judged_or_refused() {
    for data in [Data::ListAppend, Data::RwRegister] {
        let mut source = Source::new(data, 3);
        let (mut judged, mut refused) = (0, 0);
        for _ in 0..5_000 {
            match judge(&source.nonsense(), &Question::all(data)) {
                Ok(_) => judged += 1,
                Err(error) => refused += usize::from(!error.to_string().is_empty()),
            }
        }
        assert!(judged > 100 && refused > 100 && judged + refused == 5_000, "{judged} {refused}");
    }
}
