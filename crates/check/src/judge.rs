//! Dispatches each consistency model to its checker.

use std::fmt;

use serde_json::Value;

use crate::history::{History, OpStatus};
use crate::model::{Data, Model};
use crate::verdict::Verdict;
use crate::{objects, transactions, workloads};

/// How much may be spent on one model. A checker that has spent it answers [`Verdict::Unknown`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// Steps of a search: states that it meets.
    pub steps: u64,
    /// Bytes that it may hold, about.
    pub bytes: u64,
}

impl Default for Budget {
    /// Some seconds, and 1 GB.
    fn default() -> Budget {
        Budget { steps: 20_000_000, bytes: 1 << 30 }
    }
}

/// What is asked of a history.
#[derive(Clone, Debug)]
pub struct Question {
    /// What it is about.
    pub data: Data,
    /// What it is held to.
    pub models: Vec<Model>,
    /// What there was at the beginning; `None`: what is usual for the data.
    pub initial: Option<Value>,
    /// What each model may cost.
    pub budget: Budget,
}

impl Question {
    /// Holds a history to all models that are defined for its data.
    pub fn all(data: Data) -> Question {
        Question { data, models: data.models().to_vec(), initial: None, budget: Budget::default() }
    }
}

/// What there is to say of a history.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    /// A verdict for each model that was asked for, in that order.
    pub verdicts: Vec<(Model, Verdict)>,
    /// Phenomena that were met, by their names in the literature, each once.
    pub anomalies: Vec<&'static str>,
}

impl Report {
    /// Takes back that models hold if no operation succeeded: a test in which nothing worked has shown nothing.
    pub fn doubt_if_unanswered(&mut self, history: &History) {
        let has = |outcome| history.operations.iter().any(|operation| operation.outcome == outcome);
        if has(OpStatus::Ok) {
            return;
        }
        let why = if has(OpStatus::Fail) { "no operation succeeded" } else { "no operation was answered" };
        for (_, verdict) in self.verdicts.iter_mut().filter(|(_, verdict)| verdict.holds() != Some(false)) {
            *verdict = Verdict::Unknown(why.to_owned());
        }
    }
}

/// Why a history cannot be judged: an operation that its data does not have, a value of the wrong form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadHistory {
    /// The `index` of the operation, if it is about one.
    pub index: Option<u64>,
    /// What is wrong and what would be right.
    pub text: String,
}

impl fmt::Display for BadHistory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.index {
            Some(index) => write!(f, "operation {index}: {}", self.text),
            None => f.write_str(&self.text),
        }
    }
}

impl std::error::Error for BadHistory {}

/// Holds a history to models. A verdict that follows from another is not searched for.
pub fn judge(history: &History, question: &Question) -> Result<Report, BadHistory> {
    if let Some(model) = question.models.iter().find(|model| !question.data.models().contains(model)) {
        let known: Vec<&str> = question.data.models().iter().map(|model| model.name()).collect();
        let text = format!("{model} is not defined for {}; there are {}", question.data, known.join(", "));
        return Err(BadHistory { index: None, text });
    }
    match question.data {
        Data::ListAppend | Data::RwRegister => transactions::judge(history, question),
        Data::Kafka => workloads::judge(history, question),
        _ => objects::judge(history, question),
    }
}
