//! Checks a history of single operations against several models, using implications between them to avoid long
//! searches.
//!
//! A model holds if a stronger one does, and is violated if a weaker one is. The cheapest model to decide varies with
//! the history. So every model first gets a short search, and only those still undecided get the whole budget.

use std::collections::BTreeMap;

use crate::history::History;
use crate::judge::{BadHistory, Budget, Question, Report};
use crate::model::{Data, Model};
use crate::verdict::{Point, Verdict};
use crate::{linear, map, memory, workloads};

/// The base budget of a short search. Each operation adds `STEPS_PER_OPERATION`.
const SHORT_STEPS: u64 = 200_000;
const STEPS_PER_OPERATION: u64 = 20;

pub(crate) fn judge(history: &History, question: &Question) -> Result<Report, BadHistory> {
    let asked = || question.data.models().iter().copied().filter(|model| question.models.contains(model));
    let mut judge = Judge { history, question, registers: None, verdicts: BTreeMap::new() };
    let steps = SHORT_STEPS + STEPS_PER_OPERATION * history.operations.len() as u64;
    let short = Budget { steps: steps.min(question.budget.steps), ..question.budget };
    for model in asked() {
        // Search even if a violation is implied: the model's own evidence is more informative.
        if !judge.infer(model, true) {
            judge.search(model, short)?;
        }
    }
    for model in asked().rev() {
        judge.consult_others(model, short);
        if judge.holds(model).is_none() && short != question.budget {
            judge.search(model, question.budget)?;
        }
    }
    asked().for_each(|model| _ = judge.infer(model, true) || judge.infer(model, false));
    judge.report()
}

struct Judge<'a> {
    history: &'a History,
    question: &'a Question,
    registers: Option<memory::Checker<'a>>,
    /// Includes models that were not requested, but checked to decide others.
    verdicts: BTreeMap<Model, Verdict>,
}

impl<'a> Judge<'a> {
    fn holds(&self, model: Model) -> Option<bool> {
        self.verdicts.get(&model)?.holds()
    }

    fn implies(&self, strong: Model, weak: Model) -> bool {
        if weak != Model::Valid {
            return map::implies(strong, weak);
        }
        // Linearizability implies the workload's own rule (`Model::Valid`) only if all operations have a key or none
        // has. If only some do, the set and counter rules treat the whole history as one object.
        let mut keys = self.history.operations.iter().map(|operation| operation.key.is_some());
        strong == Model::Linearizable && keys.next().is_none_or(|first| keys.all(|other| other == first))
    }

    /// Returns whether `model` is known to hold (if `holds` is true) or to be violated (if false). If that follows from
    /// another model's verdict, records a verdict for `model`.
    fn infer(&mut self, model: Model, holds: bool) -> bool {
        if let Some(known) = self.holds(model) {
            return known == holds;
        }
        let reason = self.verdicts.iter().find(|&(&other, verdict)| {
            verdict.holds() == Some(holds)
                && if holds {
                    model != Model::Valid && self.implies(other, model)
                } else {
                    self.implies(model, other)
                }
        });
        let verdict = match reason {
            None => return false,
            // An order that respects real time also respects each process's order.
            Some((_, Verdict::Holds(points))) if model == Model::Sequential => {
                Verdict::Holds((0..).zip(points).map(|(after, point)| Point { after, ..*point }).collect())
            }
            Some((_, Verdict::Holds(_))) => Verdict::Holds(Vec::new()),
            Some((_, violated)) => violated.clone(),
        };
        self.verdicts.insert(model, verdict);
        true
    }

    /// Tries to decide a model by short searches on related models, even unrequested ones.
    fn consult_others(&mut self, model: Model, short: Budget) {
        let others = [
            Model::Linearizable,
            Model::Valid,
            Model::CausalConvergence,
            Model::CausalMemory,
            Model::Sequential,
        ];
        for other in others.into_iter().filter(|other| self.question.data.models().contains(other)) {
            if self.infer(model, true) || self.infer(model, false) {
                return;
            }
            let is_related = self.implies(other, model) || self.implies(model, other);
            if is_related && !self.verdicts.contains_key(&other) {
                // Ignore errors: a history that is malformed for `other` may be fine for `model`.
                let _ = self.search(other, short);
            }
        }
        let _ = self.infer(model, true) || self.infer(model, false);
    }

    fn search(&mut self, model: Model, budget: Budget) -> Result<(), BadHistory> {
        let verdict = if linear::judges(model) {
            linear::hold_data(self.history, self.question, model, budget)?
        } else if model == Model::Valid {
            let question = Question { models: vec![model], ..self.question.clone() };
            workloads::judge(self.history, &question)?.verdicts.swap_remove(0).1
        } else {
            self.registers()?.hold(model, budget)
        };
        self.verdicts.insert(model, verdict);
        Ok(())
    }

    fn registers(&mut self) -> Result<&memory::Checker<'a>, BadHistory> {
        let registers = match self.registers.take() {
            Some(registers) => registers,
            None => memory::Checker::new(self.history, self.question)?,
        };
        Ok(self.registers.insert(registers))
    }

    fn report(mut self) -> Result<Report, BadHistory> {
        let Question { data, models, budget, .. } = self.question;
        let verdicts = models.iter().filter_map(|model| Some((*model, self.verdicts.get(model)?.clone())));
        let verdicts: Vec<(Model, Verdict)> = verdicts.collect();
        let of = |is_linear: bool| {
            let verdicts = verdicts.iter().filter(move |(model, _)| linear::judges(*model) == is_linear);
            verdicts.map(|(_, verdict)| verdict.anomaly())
        };
        let others = match data {
            Data::Register | Data::RegisterMap if of(false).next().is_some() => {
                self.registers()?.anomalies(&verdicts, *budget)
            }
            _ => of(false).flatten().collect(),
        };
        let mut anomalies = Vec::new();
        for anomaly in of(true).flatten().chain(others) {
            if !anomalies.contains(&anomaly) {
                anomalies.push(anomaly);
            }
        }
        Ok(Report { verdicts, anomalies })
    }
}
