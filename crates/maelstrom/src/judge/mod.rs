//! Judges a finished run by Maelstrom's rules.
//!
//! A program that passes there must pass here, so the rules keep Maelstrom's blind spots. What Lightcone finds beyond them is in
//! [`Judgement::stricter`], and counts only with `--strict`.

mod counter;
mod cycles;
mod history;
mod marks;
mod registers;
mod set;
mod stats;
mod transactions;

use lightcone_check::workloads::kafka;
use lightcone_check::{Budget, Data, Evidence, Model, Question, Verdict};

pub use self::counter::CounterFigures;
pub use self::history::Calls;
pub use self::marks::{Mark, MarkResult};
pub use self::set::{Element, QUANTILES, SetFigures};
pub use self::stats::{Stats, Tally};
pub use self::transactions::model;
use crate::numbers;
use crate::record::{Ending, Record, Workload};

/// Maelstrom's `:valid?`. When verdicts are combined, the greatest wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Validity {
    /// `true`
    Valid,
    /// `:unknown`
    Unknown,
    /// `false`
    Invalid,
}

/// What the checker of a workload found.
#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// What makes the run invalid in Maelstrom. The first is the one to tell.
    pub failures: Vec<Evidence>,
    /// What is wrong, though Maelstrom lets it pass.
    pub stricter: Vec<Evidence>,
    /// Why the checker cannot tell, as a clause.
    pub doubt: Option<String>,
    /// What it measured.
    pub figures: Figures,
}

impl Findings {
    /// The verdict by Maelstrom's rules.
    pub fn validity(&self) -> Validity {
        match (self.failures.is_empty(), &self.doubt) {
            (false, _) => Validity::Invalid,
            (true, Some(_)) => Validity::Unknown,
            (true, None) => Validity::Valid,
        }
    }
}

/// The measurements of a workload.
#[derive(Clone, Debug, Default)]
pub enum Figures {
    /// It has none.
    #[default]
    None,
    /// Of broadcast and g-set.
    Set(SetFigures),
    /// Of the counters.
    Counter(CounterFigures),
}

/// The verdict on a run, with its reasons.
#[derive(Clone, Debug)]
pub struct Judgement {
    /// The operations that the evidence refers to.
    pub calls: Calls,
    /// The counts of operations and messages.
    pub stats: Stats,
    /// The result of the workload's own checker.
    pub workload: Findings,
    /// All that makes the run invalid in Maelstrom: the workload's failures, then those of [`Judgement::stats`].
    pub failures: Vec<Evidence>,
    /// All that is wrong, though Maelstrom lets it pass.
    pub stricter: Vec<Evidence>,
    /// The marks of the challenge. They do not change the verdict.
    pub marks: Vec<Mark>,
    /// The verdict.
    pub validity: Validity,
    /// Maelstrom's exit code.
    pub exit_code: u8,
}

/// Judges a run. One that did not finish is never valid, and nothing that it had yet to do counts against it.
pub fn judge(record: &Record) -> Judgement {
    let calls = Calls::of(record);
    let is_finished = record.ending == Ending::Finished;
    let stats = Stats::of(record, &calls);
    let mut workload = check_workload(record, &calls, is_finished);
    for evidence in workload.failures.iter_mut().chain(&mut workload.stricter) {
        evidence.text = numbers::unmarked(&evidence.text);
    }
    let mut failures = workload.failures.clone();
    if is_finished {
        failures.extend(stats.failures(record, &calls));
    } else {
        workload.doubt = Some("the run did not finish".to_owned());
    }
    let stricter = workload.stricter.clone();
    let is_invalid = !failures.is_empty() || record.test.strict && !stricter.is_empty();
    let validity = if is_invalid { Validity::Invalid } else { workload.validity() };
    let exit_code = match validity {
        _ if record.ending == Ending::Aborted => 255,
        Validity::Valid => 0,
        Validity::Invalid => 1,
        Validity::Unknown => 2,
    };
    let marks = marks::of(record, &stats, &workload.figures);
    Judgement { calls, stats, workload, failures, stricter, marks, validity, exit_code }
}

fn check_workload(record: &Record, calls: &Calls, is_finished: bool) -> Findings {
    let by = |data, model| {
        let mut findings = Findings::default();
        match verdict(calls, data, model, Budget::default()) {
            Verdict::Holds(_) => {}
            Verdict::Violated(evidence) => findings.failures.push(evidence),
            Verdict::Unknown(why) => findings.doubt = Some(why),
        }
        findings
    };
    match record.test.workload {
        Workload::Echo => by(Data::Echo, Model::Valid),
        Workload::UniqueIds => by(Data::UniqueIds, Model::Valid),
        Workload::LinKv => by(Data::CasRegister, Model::Linearizable),
        Workload::Broadcast | Workload::GSet => set::check(record, calls, is_finished),
        Workload::GCounter | Workload::PnCounter => counter::check(record, calls),
        Workload::TxnListAppend => transactions::check_lists(record, calls),
        Workload::TxnRwRegister => transactions::check_registers(record, calls),
        Workload::Kafka => check_kafka(calls, is_finished),
    }
}

/// The verdict of Lightcone's checker. A history that it refuses has an unknown verdict, as in Jepsen.
fn verdict(calls: &Calls, data: Data, model: Model, budget: Budget) -> Verdict {
    let question = Question { data, models: vec![model], initial: None, budget };
    match lightcone_check::judge(&calls.history, &question) {
        Ok(mut report) => report.verdicts.swap_remove(0).1,
        Err(bad) => Verdict::Unknown(bad.to_string()),
    }
}

fn check_kafka(calls: &Calls, is_finished: bool) -> Findings {
    let mut found = match kafka::anomalies(&calls.history) {
        Ok(found) => found,
        Err(bad) => return Findings { doubt: Some(bad.to_string()), ..Findings::default() },
    };
    found.retain(|evidence| is_finished || !matches!(evidence.anomaly, Some("unseen" | "lost-write")));
    let (stricter, failures) = found.into_iter().partition(|found| found.anomaly == Some(kafka::UNEXPECTED));
    Findings { failures, stricter, ..Findings::default() }
}

/// Evidence that consists of these operations, as places in the history.
fn evidence(anomaly: &'static str, operations: &[usize], text: String) -> Evidence {
    let mut operations: Vec<u32> = operations.iter().map(|&place| place as u32).collect();
    operations.sort_unstable();
    operations.dedup();
    Evidence { anomaly: Some(anomaly), text, operations, cycle: Vec::new() }
}
