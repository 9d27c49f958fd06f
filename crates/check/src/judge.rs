//! Dispatches each consistency model to its checker.

use std::fmt;

use serde_json::Value;

use crate::history::{History, OpStatus};
use crate::model::{Data, Model};
use crate::verdict::Verdict;
use crate::{objects, transactions, workloads};

/// The resource limits for checking one model. A checker that exceeds them returns [`Verdict::Unknown`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// The maximum number of search steps (visited states).
    pub steps: u64,
    /// The approximate memory limit.
    pub bytes: u64,
}

impl Default for Budget {
    /// A few seconds of search, and 1 GB.
    fn default() -> Budget {
        Budget { steps: 20_000_000, bytes: 1 << 30 }
    }
}

#[derive(Clone, Debug)]
pub struct Question {
    pub data: Data,
    pub models: Vec<Model>,
    /// The initial state, or `None` for the data type's default.
    pub initial: Option<Value>,
    pub budget: Budget,
}

impl Question {
    pub fn all(data: Data) -> Question {
        Question { data, models: data.models().to_vec(), initial: None, budget: Budget::default() }
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    /// One verdict per requested model, in the order requested.
    pub verdicts: Vec<(Model, Verdict)>,
    /// The anomalies found, by their names in the literature, without duplicates.
    pub anomalies: Vec<&'static str>,
}

impl Report {
    /// If no operation succeeded, changes every verdict except violations to `Unknown`: such a test proves nothing.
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

/// An error for a history that cannot be checked, for example because of an unsupported operation or a malformed value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadHistory {
    /// The `index` of the offending operation, if any.
    pub index: Option<u64>,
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

/// Checks a history against the models in `question`. Skips the search for any verdict that another verdict implies.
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
