//! Judges a finished run.
//!
//! Every fault that is found fails the run. With `--lenient`, a program that passes Maelstrom must pass here, so the
//! findings that Maelstrom overlooks are kept apart, in [`Judgement::stricter`].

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

pub(crate) use self::counter::CounterFigures;
pub use self::history::Calls;
pub use self::marks::{Mark, MarkResult};
pub use self::set::Element;
pub(crate) use self::set::{QUANTILES, SetFigures};
pub(crate) use self::stats::Stats;
pub use self::stats::Tally;
pub use self::transactions::{Bounds, model};
use crate::numbers;
use crate::record::{Ending, Problem, Record, Workload};

/// Maelstrom's `:valid?`. The variants go from best to worst, and combining verdicts keeps the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Validity {
    /// `true`
    Valid,
    /// `:unknown`
    Unknown,
    /// `false`
    Invalid,
}

#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// Anomalies that make the run invalid in Maelstrom. The report explains the first.
    pub failures: Vec<Evidence>,
    /// Anomalies that Maelstrom overlooks.
    pub stricter: Vec<Evidence>,
    /// The reason why the checker reached no verdict, such as "the run did not finish".
    pub doubt: Option<String>,
    /// The requested models that Lightcone has no check for, each with the models that it checked instead.
    pub substitutes: Vec<(String, Bounds)>,
    pub figures: Figures,
}

impl Findings {
    pub(crate) fn validity(&self, is_lenient: bool) -> Validity {
        match (self.failures.is_empty() && (is_lenient || self.stricter.is_empty()), &self.doubt) {
            (false, _) => Validity::Invalid,
            (true, Some(_)) => Validity::Unknown,
            (true, None) => Validity::Valid,
        }
    }
}

#[derive(Clone, Debug, Default)]
pub enum Figures {
    #[default]
    None,
    Set(SetFigures),
    Counter(CounterFigures),
}

#[derive(Clone, Debug)]
pub struct Judgement {
    pub calls: Calls,
    pub stats: Stats,
    pub workload: Findings,
    /// All anomalies that make the run invalid in Maelstrom: the workload's first, then those from `stats`.
    pub failures: Vec<Evidence>,
    /// Anomalies that Maelstrom overlooks. They make the run invalid, except with `--lenient`.
    pub stricter: Vec<Evidence>,
    /// The challenge's performance targets. They do not affect the verdict.
    pub marks: Vec<Mark>,
    pub validity: Validity,
    pub exit_code: u8,
}

/// Judges a run. An unfinished run is never valid, but checks that need a complete run, such as for lost writes, are
/// skipped.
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
    let is_lenient = record.test.lenient;
    let is_invalid = !failures.is_empty() || !is_lenient && record.problems.iter().any(Problem::is_fault);
    let validity = if is_invalid { Validity::Invalid } else { workload.validity(is_lenient) };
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

/// Runs Lightcone's checker. A malformed history gets an unknown verdict, as in Jepsen.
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

/// Builds evidence from indices into `History::operations`.
fn evidence(anomaly: &'static str, operations: &[usize], text: String) -> Evidence {
    let mut operations: Vec<u32> = operations.iter().map(|&index| index as u32).collect();
    operations.sort_unstable();
    operations.dedup();
    Evidence { anomaly: Some(anomaly), text, operations, cycle: Vec::new() }
}
