//! Compares the checkers with the brute-force definitions on small random histories.

use std::collections::BTreeMap;

use lightcone_check::map::implications;
use lightcone_check::{
    Data, Evidence, History, Model, Operation, Question, Relation, Report, Verdict, judge, linear, memory,
};
use lightcone_test_data::{is_sample, sample};
use rand::{Rng, RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use serde_json::Value;

use super::definitions::{self, Op, OpStatus};
use super::map::follows;

/// The number of histories of each kind: with unique values per key, and with repeated values.
const HISTORIES: usize = 10_000;

fn random(rng: &mut impl Rng, is_differentiated: bool, is_impatient: bool) -> Vec<Op> {
    let (processes, keys) = (rng.random_range(2..=3), rng.random_range(1..=2));
    let mut next = [0; 2];
    let mut ops: Vec<Op> = (0..rng.random_range(3..=7))
        .map(|at| {
            let (process, is_write, key) =
                (rng.random_range(0..processes), rng.random_bool(0.5), rng.random_range(0..keys));
            next[key as usize] += u8::from(is_write);
            let value =
                if is_differentiated { next[key as usize] } else { rng.random_range(0..5_u8).div_ceil(2) };
            let outcome = match rng.random_range(0..12) {
                0 => OpStatus::Unknown,
                1 if is_write => OpStatus::Fail,
                _ => OpStatus::Ok,
            };
            Op { process, is_write, key, value, outcome, began: 2 * at, ended: 2 * at + 1 }
        })
        .collect();
    // Make operations overlap those of other clients and, if `is_impatient`, those of the same client.
    for i in 0..ops.len() {
        let is_next =
            |&j: &usize| ops[j].process == ops[i].process && !(is_impatient && rng.random_ratio(1, 3));
        let next = (i + 1..ops.len()).find(is_next).unwrap_or(ops.len());
        ops[i].ended = 2 * rng.random_range(i as u32..next as u32) + 1;
    }
    // Each read returns the initial value or any value written to its key, and rarely one that was never written.
    for i in 0..ops.len() {
        if !ops[i].is_write {
            let same_key = ops.iter().filter(|op| op.is_write && op.key == ops[i].key);
            let values: Vec<u8> = same_key.map(|op| op.value).chain([0]).collect();
            ops[i].value =
                if rng.random_ratio(1, 60) { 9 } else { values[rng.random_range(0..values.len())] };
        }
    }
    ops
}

fn history(ops: &[Op]) -> History {
    let value = |value: u8| if value == 0 { Value::Null } else { value.into() };
    let operation = |(at, op): (u32, &Op)| Operation {
        index: u64::from(2 * at),
        process: op.process.into(),
        f: if op.is_write { "write" } else { "read" }.into(),
        key: Some(["x", "y"][op.key as usize].into()),
        asked: if op.is_write { value(op.value) } else { Value::Null },
        told: if op.outcome == OpStatus::Ok { value(op.value) } else { Value::Null },
        outcome: match op.outcome {
            OpStatus::Ok => lightcone_check::OpStatus::Ok,
            OpStatus::Fail => lightcone_check::OpStatus::Fail,
            OpStatus::Unknown => lightcone_check::OpStatus::Unknown,
        },
        began: op.began,
        ended: (op.outcome != OpStatus::Unknown).then_some(op.ended),
    };
    History {
        operations: (0..).zip(ops).map(operation).collect(),
        processes: ["c1", "c2", "c3"].map(Into::into).to_vec(),
        times: vec![None; 2 * ops.len()],
    }
}

fn defined(model: Model, ops: &[Op]) -> Option<bool> {
    Some(match model {
        Model::Causal => definitions::causal(ops),
        Model::CausalMemory => definitions::causal_memory(ops),
        Model::CausalConvergence => definitions::causal_convergence(ops),
        Model::Pram => definitions::pram(ops),
        Model::MonotonicReads => definitions::sessions(ops, [true, false, false, false]),
        Model::MonotonicWrites => definitions::sessions(ops, [false, true, false, false]),
        Model::ReadYourWrites => definitions::sessions(ops, [false, false, true, false]),
        Model::WritesFollowReads => definitions::sessions(ops, [false, false, false, true]),
        Model::MrMw => definitions::sessions(ops, [true, true, false, false]),
        Model::MrWfr => definitions::sessions(ops, [true, false, false, true]),
        Model::MrMwRyw => definitions::sessions(ops, [true, true, true, false]),
        Model::MrMwRywWfr => definitions::sessions(ops, [true; 4]),
        _ => return None,
    })
}

#[track_caller]
fn contradicts_no_implication(report: &Report, ops: &[Op]) {
    let holds = |model: Model| report.verdicts.iter().find(|(other, _)| *other == model)?.1.holds();
    for (strong, weak) in implications() {
        assert_ne!((holds(strong), holds(weak)), (Some(true), Some(false)), "{strong}, not {weak}: {ops:?}");
    }
}

/// Asserts that the evidence alone violates the model, that it needs all its reads, and that its cycle is well formed.
#[track_caller]
fn shows(evidence: &Evidence, model: Model, ops: &[Op]) {
    let only = |operations: &[u32]| {
        let mut history = history(ops);
        let mut at = 0..;
        history.operations.retain(|_| operations.contains(&at.next().unwrap()));
        let question = Question { models: vec![model], ..Question::all(Data::RegisterMap) };
        judge(&history, &question).unwrap().verdicts[0].1.holds()
    };
    let shown = &evidence.operations;
    assert_eq!(only(shown), Some(false), "{model}: {evidence:?} {ops:?}");
    for read in shown.iter().filter(|&&index| !ops[index as usize].is_write) {
        let others: Vec<u32> = shown.iter().copied().filter(|index| index != read).collect();
        assert_eq!(only(&others), Some(true), "{model}: without {read}: {evidence:?} {ops:?}");
    }
    let next = evidence.cycle.iter().cycle().skip(1);
    for (edge, next) in evidence.cycle.iter().zip(next) {
        assert_eq!(edge.to, next.from, "{model}: {evidence:?}");
        assert!(shown.contains(&edge.to) && edge.from != edge.to, "{model}: {evidence:?} {ops:?}");
        let [from, to] = [edge.from, edge.to].map(|index| ops[index as usize]);
        let is_so = match edge.relation {
            Relation::Session => from.process == to.process && from.ended < to.began,
            Relation::WriteRead => {
                from.is_write && !to.is_write && (from.key, from.value) == (to.key, to.value)
            }
            Relation::ReadWrite => !from.is_write && to.is_write && from.key == to.key,
            Relation::WriteWrite => from.is_write && to.is_write && from.key == to.key,
            Relation::Causal => from.is_write && to.is_write,
            Relation::RealTime => false,
        };
        assert!(is_so, "{model}: {edge:?} {ops:?}");
    }
}

/// Computes each model's verdict by a direct search, and spot-checks that the inference in `judge` agrees.
fn searched(ops: &[Op]) -> Report {
    let (history, all) = (history(ops), Question::all(Data::RegisterMap));
    let (orders, views) = all.models.iter().partition(|&&model| linear::judges(model));
    let mut report = linear::judge(&history, &Question { models: orders, ..all.clone() }).unwrap();
    report
        .verdicts
        .extend(memory::judge(&history, &Question { models: views, ..all.clone() }).unwrap().verdicts);
    let holds = |report: &Report| Vec::from_iter(report.verdicts.iter().map(|(_, verdict)| verdict.holds()));
    // Compare with `judge` for only one history in ten, since the comparison doubles the work.
    if ops.iter().map(|op| op.began as usize + op.process as usize).sum::<usize>().is_multiple_of(10) {
        assert_eq!(holds(&judge(&history, &all).unwrap()), holds(&report), "{ops:?}");
    }
    report
}

fn agrees(is_differentiated: bool, seed: u64) {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut counts: BTreeMap<Model, [usize; 2]> = BTreeMap::new();
    for _ in sample(0..HISTORIES) {
        let ops = random(&mut rng, is_differentiated, false);
        let report = searched(&ops);
        contradicts_no_implication(&report, &ops);
        let known: u32 = rng.random();
        follows(&report, |verdict| known >> verdict & 1 == 1);
        for (model, verdict) in &report.verdicts {
            let Some(expected) = defined(*model, &ops) else { continue };
            assert_eq!(verdict.holds(), Some(expected), "{model}: {verdict:?} {ops:#?}");
            counts.entry(*model).or_default()[usize::from(expected)] += 1;
            if let Verdict::Violated(evidence) = verdict {
                shows(evidence, *model, &ops);
            }
        }
    }
    println!("violated and held: {counts:?}");
    for (model, [violated, held]) in counts {
        assert!(is_sample() || violated > 50 && held > 500, "{model}: {violated} violated, {held} held");
    }
}

#[test]
#[ignore = "heavy"]
fn heavy_verdicts_are_those_of_the_definitions_where_each_value_is_written_once() {
    agrees(true, 1);
}

#[test]
fn long_sweep_verdicts_are_those_of_the_definitions_where_values_are_written_again() {
    agrees(false, 2);
}

/// The definitions do not cover overlapping operations of one client, so only implications and evidence are checked.
#[test]
fn long_sweep_a_client_that_does_not_wait_for_answers_is_judged_by_what_it_did_after_one() {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(3);
    for is_differentiated in [true, false] {
        for _ in sample(0..HISTORIES / 4) {
            let ops = random(&mut rng, is_differentiated, true);
            let report = searched(&ops);
            contradicts_no_implication(&report, &ops);
            for (model, verdict) in &report.verdicts {
                if let Verdict::Violated(evidence) = verdict
                    && defined(*model, &[]).is_some()
                {
                    shows(evidence, *model, &ops);
                }
            }
        }
    }
}

/// Uses histories that no parser would produce: unknown clients, responses before invocations, and arbitrary values.
#[test]
fn sweep_any_history_is_judged_or_refused_in_a_short_sentence() {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(4);
    let (mut judged, mut refused) = (0, 0);
    for _ in sample(0..HISTORIES) {
        let mut value = || match rng.random_range(0..6) {
            0 => Value::Null,
            1 => "\u{7}a".into(),
            2 => f64::MAX.into(),
            3 => vec![1, 2].into(),
            _ => rng.random_range(0..2).into(),
        };
        let values: Vec<[Value; 2]> = (0..8).map(|_| [value(), value()]).collect();
        let initial = rng.random_bool(0.3).then(|| values[0][0].clone());
        let is_wild = rng.random_bool(0.5);
        let mut wild = |usual: u32| {
            if is_wild && rng.random_ratio(1, 10) { [0, 3, u32::MAX][rng.random_range(0..3)] } else { usual }
        };
        let mut began = 0;
        let operations = values.into_iter().map(|[asked, told]| {
            began += 1 + wild(1) % 4;
            Operation {
                index: u64::MAX,
                process: wild(began % 3),
                f: ["read", "write", "get", "put", "read", "write", "", "cas"]
                    [if is_wild { wild(1) as usize % 8 } else { began as usize % 2 }]
                .into(),
                key: ["x", ""].get(wild(0) as usize).map(|&key| key.into()),
                asked,
                told,
                outcome: [
                    lightcone_check::OpStatus::Ok,
                    lightcone_check::OpStatus::Fail,
                    lightcone_check::OpStatus::Unknown,
                ][wild(0) as usize % 3],
                began: wild(began),
                ended: Some(wild(began + 1)).filter(|&ended| ended != 0),
            }
        });
        let operations = operations.collect();
        let history = History { operations, processes: vec!["".into(); 3], times: Vec::new() };
        let models = Data::Register.models()[2..].to_vec();
        match judge(&history, &Question { models, initial, ..Question::all(Data::Register) }) {
            Ok(report) => judged += usize::from(report.verdicts.len() == 12),
            Err(error) => {
                let text = error.to_string();
                assert!(text.len() < 200 && !text.contains(char::is_control), "{text:?}");
                refused += 1;
            }
        }
    }
    assert!(
        is_sample() || judged > HISTORIES / 4 && refused > HISTORIES / 10,
        "{judged} judged, {refused} refused"
    );
}
