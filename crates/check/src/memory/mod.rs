//! Checks register histories against the three forms of causal consistency, PRAM, and the session guarantees.
//!
//! These models need no single total order. Instead, each client's reads must be consistent with its earlier
//! observations; `rules` has the definitions and citations. The check takes polynomial time if it is known which write
//! each read saw. If a value was written to a key more than once, `sources` searches within the budget for an
//! assignment of reads to writes that explains the history.
//!
//! In all models:
//!
//! - A write with an unknown outcome took effect if a client read it. Later operations of the writer need not follow
//!   it.
//! - A failed operation did not take effect.
//! - Reading a value that was never written is a violation.

mod evidence;
mod graph;
mod meter;
mod registers;
mod rules;
mod sources;
mod views;

use std::collections::BTreeSet;

use crate::history::History;
use crate::judge::{BadHistory, Budget, Question, Report};
use crate::model::Model;
use crate::verdict::Verdict;

use meter::{Exhausted, Meter};
use registers::Registers;
use rules::{Guarantees, ResolvedHistory, Rule};

/// Checks a register history against each requested model, with a separate search for each.
pub fn judge(history: &History, question: &Question) -> Result<Report, BadHistory> {
    if question.models.is_empty() {
        return Ok(Report::default());
    }
    let checker = Checker::new(history, question)?;
    let verdicts = question.models.iter().map(|&model| (model, checker.hold(model, question.budget)));
    let verdicts: Vec<_> = verdicts.collect();
    Ok(Report { anomalies: checker.anomalies(&verdicts, question.budget), verdicts })
}

pub(crate) struct Checker<'a> {
    history: &'a History,
    registers: Registers,
}

impl<'a> Checker<'a> {
    pub fn new(history: &'a History, question: &Question) -> Result<Checker<'a>, BadHistory> {
        Ok(Checker { history, registers: Registers::new(history, question.initial.as_ref())? })
    }

    pub fn hold(&self, model: Model, budget: Budget) -> Verdict {
        match rule(model) {
            Some(rule) => hold(self.history, &self.registers, rule, budget),
            None => Verdict::Unknown(format!("{model} is not judged by an order for each process")),
        }
    }

    /// Returns the anomalies behind these verdicts. Ignores models that this module does not check.
    pub fn anomalies(&self, verdicts: &[(Model, Verdict)], budget: Budget) -> Vec<&'static str> {
        let own = verdicts.iter().filter(|(model, _)| rule(*model).is_some());
        let mut anomalies: BTreeSet<_> = own.filter_map(|(_, verdict)| verdict.anomaly()).collect();
        let is_causal = |(model, _): &(Model, Verdict)| {
            matches!(rule(*model), Some(Rule::Causal | Rule::Memory | Rule::Convergence))
        };
        let holds = |wanted| {
            verdicts.iter().any(|(model, verdict)| *model == wanted && verdict.holds() == Some(true))
        };
        let has_none = holds(Model::CausalMemory) && holds(Model::CausalConvergence);
        if verdicts.iter().any(is_causal) && !has_none {
            // Also list the bad patterns (Bouajjani et al.) that no verdict mentions. They are only extra detail, so
            // skip them if the budget runs out.
            anomalies.extend(patterns(&self.registers, &mut Meter::new(budget)).unwrap_or_default());
        }
        anomalies.into_iter().collect()
    }
}

fn rule(model: Model) -> Option<Rule> {
    let sessions = |initials: &str| {
        Rule::Sessions(Guarantees {
            monotonic_reads: initials.contains("mr"),
            monotonic_writes: initials.contains("mw"),
            read_your_writes: initials.contains("ryw"),
            writes_follow_reads: initials.contains("wfr"),
        })
    };
    Some(match model {
        Model::Causal => Rule::Causal,
        Model::CausalMemory => Rule::Memory,
        Model::CausalConvergence => Rule::Convergence,
        Model::Pram => Rule::Pram,
        Model::MonotonicReads => sessions("mr"),
        Model::MonotonicWrites => sessions("mw"),
        Model::ReadYourWrites => sessions("ryw"),
        Model::WritesFollowReads => sessions("wfr"),
        Model::MrMw | Model::MrWfr | Model::MrMwRyw | Model::MrMwRywWfr => sessions(model.name()),
        _ => return None,
    })
}

fn hold(history: &History, registers: &Registers, rule: Rule, budget: Budget) -> Verdict {
    let mut meter = Meter::new(budget);
    match sources::contradiction(registers, rule, &mut meter) {
        Ok(None) => Verdict::Holds(Vec::new()),
        Ok(Some(operations)) => Verdict::Violated(evidence::of(history, registers, rule, operations)),
        Err(spent) => Verdict::Unknown(meter.reason(spent)),
    }
}

/// Returns all bad patterns of the causal models that occur. Returns none if a read has several possible sources.
fn patterns(registers: &Registers, meter: &mut Meter) -> Result<Vec<&'static str>, Exhausted> {
    let options = registers.sources();
    if options.iter().any(|options| options.len() > 1) {
        return Ok(Vec::new());
    }
    let is_thin = |&(read, _): &(u32, _)| options[read as usize].is_empty();
    let thin: BTreeSet<u32> = registers.reads().filter(is_thin).map(|(read, _)| read).collect();
    let others = registers.operations().map(|(operation, _)| operation).filter(|other| !thin.contains(other));
    let others = registers.only(&others.collect());
    let sources: Vec<Option<u32>> =
        others.sources().iter().map(|options| options.first().copied().flatten()).collect();
    let mut found = ResolvedHistory::new(&others, &sources, meter)?.patterns(meter)?;
    found.extend((!thin.is_empty()).then_some("ThinAirRead"));
    Ok(found)
}
